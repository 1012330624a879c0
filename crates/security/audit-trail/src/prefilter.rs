//! Narrows a search without parsing records.

use memchr::memmem::Finder;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The first such member of a record is the caller's, if that has one.
const ACCESS_KEY_MEMBER: &str = "\"accessKeyId\":\"";

/// Selects the records that have any of these. A keeper of release 0.3.0 ignores it, so the caller has to check each record.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Prefilter {
    /// Parts of a record's JSON.
    pub substrings: Vec<String>,
    /// Parts that match in any case of their ASCII letters. A keeper of release 0.4.0 ignores them.
    #[serde(default)]
    pub caseless_substrings: Vec<String>,
    /// Access keys that signed.
    pub access_keys: BTreeSet<String>,
}

impl Prefilter {
    /// Returns the test for a record's line.
    pub(crate) fn matcher(&self) -> impl Fn(&[u8]) -> bool {
        let finders: Vec<Finder<'_>> = self.substrings.iter().map(Finder::new).collect();
        let lower_case = self.caseless_substrings.iter().map(|part| part.to_ascii_lowercase());
        let caseless: Vec<Finder<'static>> = lower_case.map(|part| Finder::new(&part).into_owned()).collect();
        let has_caseless = move |line: &[u8]| {
            let line = if caseless.is_empty() { Vec::new() } else { line.to_ascii_lowercase() };
            caseless.iter().any(|finder| finder.find(&line).is_some())
        };

        let member = Finder::new(ACCESS_KEY_MEMBER);
        move |line| {
            finders.iter().any(|finder| finder.find(line).is_some())
                || access_key(&member, line).is_some_and(|key| self.access_keys.contains(key))
                || has_caseless(line)
        }
    }
}

fn access_key<'a>(member: &Finder<'_>, line: &'a [u8]) -> Option<&'a str> {
    let rest = &line[member.find(line)? + ACCESS_KEY_MEMBER.len()..];
    std::str::from_utf8(&rest[..memchr::memchr(b'"', rest)?]).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_substring_or_the_callers_key_selects_a_record() {
        let prefilter = Prefilter {
            substrings: vec!["ann".to_owned()],
            caseless_substrings: vec!["Bob".to_owned()],
            access_keys: ["K1".to_owned()].into(),
        };
        let lines = [r#"{"userName":"ann"}"#, r#"{"accessKeyId":"K1"}"#, r#"{"accessKeyId":"K12"}"#, "Ann", "bOB"];
        assert_eq!(lines.map(|line| prefilter.matcher()(line.as_bytes())), [true, true, false, false, true]);
    }
}
