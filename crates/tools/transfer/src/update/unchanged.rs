//! The values that a job leaves as they are. They have no write, so no condition notices a colleague who changes one meanwhile.

use super::job::{Action, Row};
use crate::Error;
use crate::place::{Contents, Entry, Keep, Layout, Place};

/// Values that were equal to their sources when they were read.
pub(super) struct Unchanged<'a> {
    place: Place<'a>,
    /// With the digests of the values.
    expected: Contents,
}

impl<'a> Unchanged<'a> {
    /// `None` if there are none, and for members: the write of their secret is conditional on all of them.
    pub fn of(place: &Place<'a>, current: &Contents, rows: &[Row]) -> Option<Self> {
        if place.layout == Layout::Members {
            return None;
        }

        let mut expected = Contents::default();
        for row in rows.iter().filter(|row| row.action == Action::Unchanged) {
            expected.insert(&row.name, current.entries[&row.name].clone(), Keep::Digest);
        }
        // The same kind of read as before needs no further permission.
        let mut place = place.clone();
        if place.only.is_some() {
            place.only = Some(expected.names());
        }
        (!expected.entries.is_empty()).then_some(Self { place, expected })
    }

    /// Reads them again. Returns the full names of those that differ now, or are gone.
    pub async fn overtaken(&self) -> Result<Vec<String>, Error> {
        let current = self.place.read(Keep::Digest, &|_| {}).await?;
        let differs = |(name, expected): &(&String, &Entry)| {
            current
                .entries
                .get(*name)
                .is_none_or(|now| now.value != expected.value || now.value_type != expected.value_type)
        };
        Ok(self.expected.entries.iter().filter(differs).map(|(name, _)| self.place.full_name(name)).collect())
    }
}

#[cfg(test)]
mod tests {
    use crate::kit::Mock;
    use crate::place::Place;
    use crate::update::{Input, Options, import};
    use crate::{Error, Kind};
    use futures::FutureExt as _;
    use serde_json::json;
    use std::sync::atomic::{AtomicBool, Ordering};

    /// Imports `a=1` and `b=1` where `a` is 1. From the write on, `a` has the value `meanwhile`.
    fn import_beside(meanwhile: &str) -> Result<(), Error> {
        let is_written = AtomicBool::new(false);
        let node = Mock::new(|request: api::Request<'_>| {
            let value = if is_written.load(Ordering::Relaxed) { meanwhile } else { "1" };
            let stored = json!({"Name": "/app/a", "Type": "String", "Version": 1, "Value": value});
            let reads = request.body["Reads"].as_array().into_iter().flatten();
            let operations = reads.flat_map(|read| read.as_object().unwrap().keys());
            let mut results: Vec<_> = operations.map(|name| json!({name: {"Parameters": [stored]}})).collect();
            if request.body.get("Writes").is_some() {
                is_written.store(true, Ordering::Relaxed);
                results.push(json!({"Version": 1}));
            }
            Ok(json!({"Results": results, "ChangeId": "7f3a"}))
        });

        let input =
            |name: &str| Input { name: name.into(), value: "1".into(), value_type: None, origin: String::new() };
        let place = Place::new(Kind::Parameter, "/app", &node)?;
        let job = import(&place, vec![input("a"), input("b")], &Options::default(), &|_| {}).now_or_never().unwrap()?;
        job.run(&|_| {}).now_or_never().unwrap()?.check()
    }

    #[test]
    fn a_value_that_a_colleague_has_changed_is_not_reported_as_unchanged() {
        assert!(import_beside("1").is_ok());
        assert_eq!(
            import_beside("2").unwrap_err().to_string(),
            "somebody else has changed /app/a meanwhile. The other values were stored. The change id is 7f3a."
        );
    }
}
