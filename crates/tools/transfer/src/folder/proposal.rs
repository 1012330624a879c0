//! The writes to a folder between their preview and their commit. Each is conditional on the version that was read.

use super::Error;
use super::listing::{self, Listing};
use crate::execute::write_values;
use crate::limits::STANDARD_BYTES_MAX;
use crate::place::Place;
use crate::plan::item_json;
use crate::record::sha256_hex;
use api::{CallError, Condition};
use proto::ssm::v1::{DeleteParameterRequest, ParameterTier, ParameterType, PutParameterRequest};
use proto::values::WRITES_MAX;
use proto::values::v1::{Write, WriteResult};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// One atomic write. It contains values, so it has no Debug.
pub struct Proposal {
    pub(super) steps: Vec<Step>,
    /// The folder from which the steps were derived.
    pub(super) listing: Listing,
    /// True if a new parameter is a conflict, because the folder is meant to end up empty.
    covers_folder: bool,
}

/// The write to one parameter.
pub struct Step {
    /// The full name.
    pub name: String,
    /// What happens to it.
    pub action: Action,
}

/// What a step does. An update keeps the parameter's type, tier, key and other settings.
pub enum Action {
    /// Creates a SecureString.
    Create {
        /// In plaintext.
        value: String,
    },
    /// Stores a new version.
    Update {
        /// In plaintext.
        value: String,
        /// The earlier version that has this value, in a rollback.
        restored_version: Option<u64>,
    },
    /// Deletes the parameter with all of its versions.
    Delete,
}

impl Action {
    /// `create`, `update` or `delete`.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Create { .. } => "create",
            Self::Update { .. } => "update",
            Self::Delete => "delete",
        }
    }
}

impl Step {
    fn unconditional_write(&self) -> Write {
        let name = Some(self.name.clone());
        let (Action::Create { value } | Action::Update { value, .. }) = &self.action else {
            return Write::default().with_delete_parameter(DeleteParameterRequest { name });
        };

        let mut request = PutParameterRequest { name, value: Some(value.clone()), ..Default::default() };
        if matches!(self.action, Action::Create { .. }) {
            request.set_type(ParameterType::SecureString);
        } else {
            request.overwrite = Some(true);
            // Without a tier, the account's default applies, and could make the parameter advanced for good.
            request.tier = (value.len() <= STANDARD_BYTES_MAX).then_some(ParameterTier::IntelligentTiering.into());
        }
        Write::default().with_put_parameter(request)
    }
}

impl Proposal {
    pub(super) fn new(listing: Listing) -> Self {
        Self { steps: Vec::new(), listing, covers_folder: false }
    }

    /// Proposes to delete all parameters below the path. It needs no permission to read them.
    ///
    /// # Errors
    /// If the folder is empty, or cannot be listed.
    pub async fn deletion(place: &Place<'_>) -> Result<Self, Error> {
        let listing = listing::list(place).await?;
        if listing.is_empty() {
            return Err(Error::Empty);
        }
        let steps = listing.keys().map(|name| Step { name: name.clone(), action: Action::Delete }).collect();
        Ok(Self { steps, listing, covers_folder: true })
    }

    /// At most one for each parameter.
    pub fn steps(&self) -> &[Step] {
        &self.steps
    }

    /// The version that a step replaces or deletes. `None` for a new parameter.
    pub fn current_version(&self, step: &Step) -> Option<u64> {
        self.listing.get(&step.name).map(|stamp| stamp.number)
    }

    /// Equal for two proposals with the same writes to the same versions. It is a digest of values, so it is only for those who may read them.
    pub fn fingerprint(&self) -> String {
        let describe = |step: &Step| {
            let written_at_ms = self.listing.get(&step.name).map(|stamp| stamp.written_at_ms);

            // A node of another version may check the fingerprint, so the order of the members is fixed: the condition comes last.
            let mut write = item_json(step.unconditional_write());
            write["IfMatch"] = self.condition(step).token().into();
            json!([write, written_at_ms])
        };
        sha256_hex(&self.steps.iter().map(describe).collect::<Value>().to_string())
    }

    /// Has the server try all writes, and changes nothing. Returns the error of each step that would fail.
    ///
    /// # Errors
    /// If the call fails as a whole.
    pub async fn dry_run(&self, place: &Place<'_>) -> Result<Vec<(&Step, CallError)>, Error> {
        self.check_size()?;
        let results = self.send(place, true).await.map_err(rejection)?;

        let mut failures = Vec::new();
        for (step, result) in self.steps.iter().zip(results) {
            failures.extend(result.error.map(|error| (step, api::rejected(error.code(), error.message()))));
        }
        Ok(failures)
    }

    /// As [`Self::dry_run`].
    ///
    /// # Errors
    /// With every write that would fail.
    pub async fn check(&self, place: &Place<'_>) -> Result<(), Error> {
        let failures = self.dry_run(place).await?;
        if failures.is_empty() { Ok(()) } else { Err(failed_steps(&failures)) }
    }

    /// Makes all writes or none. Returns the new version for each step, which is `None` for a deletion.
    ///
    /// # Errors
    /// [`Error::Conflict`] is not retried: that would overwrite a change that the user has not seen.
    pub async fn commit(&self, place: &Place<'_>) -> Result<Vec<Option<u64>>, Error> {
        self.check_size()?;
        self.check_still_current(place).await?;
        match self.send(place, false).await {
            Ok(results) => Ok(results.iter().map(|result| result.version.map(i64::cast_unsigned)).collect()),
            Err(error) => Err(self.failed_commit(error)),
        }
    }

    fn check_size(&self) -> Result<(), Error> {
        if self.steps.len() > WRITES_MAX { Err(Error::TooManyWrites(self.steps.len())) } else { Ok(()) }
    }

    /// Finds what the conditions cannot: a parameter that was created again with the same version number, and a new name. A preview
    /// can stay open for long. After this check, only a write in the moment before the commit goes unnoticed.
    async fn check_still_current(&self, place: &Place<'_>) -> Result<(), Error> {
        let current = listing::list(place).await?;
        let mut names: BTreeSet<&String> = self.steps.iter().map(|step| &step.name).collect();
        if self.covers_folder {
            names.extend(current.keys());
        }

        names.retain(|name| current.get(*name) != self.listing.get(*name));
        if names.is_empty() { Ok(()) } else { Err(Error::Conflict(names.into_iter().cloned().collect())) }
    }

    async fn send(&self, place: &Place<'_>, is_dry: bool) -> Result<Vec<WriteResult>, CallError> {
        write_values(place.api, self.steps.iter().map(|step| self.write(step)).collect(), is_dry).await
    }

    fn write(&self, step: &Step) -> Write {
        step.unconditional_write().with_if_match(self.condition(step).token())
    }

    fn condition(&self, step: &Step) -> Condition {
        self.current_version(step).map_or(Condition::Absent, |number| Condition::Version(number.to_string()))
    }

    /// Says that nothing was written only after an error that proves it.
    fn failed_commit(&self, error: CallError) -> Error {
        if let CallError::Refused { message, .. } = &error
            && let Some((number, _)) = message.strip_prefix("Write ").and_then(|rest| rest.split_once(", "))
            && let Some(step) = number.parse::<usize>().ok().and_then(|number| self.steps.get(number.checked_sub(1)?))
        {
            return failed_steps(&[(step, error)]);
        }

        let final_codes = ["RequestEntityTooLarge", "TooManyUpdates", "UnknownOperation", "UnsupportedOperation"];
        if final_codes.iter().any(|code| error.is(code)) { rejection(error) } else { Error::Unconfirmed(error) }
    }
}

/// The error for a call that has failed as a whole, and has written nothing.
fn rejection(error: CallError) -> Error {
    if error.is("UnknownOperation") {
        return Error::Unsupported;
    }
    Error::Rejected { failures: vec![error.to_string()], cause: error }
}

fn failed_steps(failures: &[(&Step, CallError)]) -> Error {
    let Some((_, cause)) = failures.iter().find(|(_, cause)| !cause.is("PreconditionFailed")) else {
        return Error::Conflict(failures.iter().map(|(step, _)| step.name.clone()).collect());
    };
    let failures = failures.iter().map(|(step, cause)| format!("{}: {cause}", step.name)).collect();
    Error::Rejected { failures, cause: cause.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::listing::Stamp;

    fn deletion_of_one() -> Proposal {
        let listing = Listing::from([("/app/a".to_owned(), Stamp { number: 7, written_at_ms: 1 })]);
        Proposal { steps: vec![Step { name: "/app/a".to_owned(), action: Action::Delete }], ..Proposal::new(listing) }
    }

    #[test]
    fn every_write_has_a_condition() {
        let proposal = deletion_of_one();
        let update = Action::Update { value: "v".to_owned(), restored_version: None };
        let create = Action::Create { value: "v".to_owned() };
        for (name, action, token) in
            [("/app/a", Action::Delete, "7"), ("/app/a", update, "7"), ("/app/b", create, "none")]
        {
            assert_eq!(proposal.write(&Step { name: name.to_owned(), action }).if_match(), token);
        }
    }

    #[test]
    fn fingerprint_is_that_of_earlier_versions() {
        let mut proposal = deletion_of_one();
        let update = Action::Update { value: "v".to_owned(), restored_version: None };
        proposal.steps.push(Step { name: "/app/a".to_owned(), action: update });
        proposal.steps.push(Step { name: "/app/b".to_owned(), action: Action::Create { value: "v".to_owned() } });

        let hashed = concat!(
            r#"[[{"DeleteParameter":{"Name":"/app/a"},"IfMatch":"7"},1],"#,
            r#"[{"PutParameter":{"Name":"/app/a","Value":"v","Overwrite":true,"Tier":"Intelligent-Tiering"},"IfMatch":"7"},1],"#,
            r#"[{"PutParameter":{"Name":"/app/b","Value":"v","Type":"SecureString"},"IfMatch":"none"},null]]"#,
        );
        assert_eq!(proposal.fingerprint(), sha256_hex(hashed));
    }

    #[test]
    fn a_commit_without_a_final_error_is_unconfirmed() {
        let proposal = deletion_of_one();
        let failed = |code: &str, message: &str| proposal.failed_commit(api::rejected(code, message));
        assert!(matches!(failed("PreconditionFailedException", "Write 1, DeleteParameter: no"), Error::Conflict(_)));
        assert!(matches!(failed("TooManyUpdates", ""), Error::Rejected { .. }));
        assert!(matches!(failed("ServiceUnavailable", ""), Error::Unconfirmed(_)));
        assert!(matches!(proposal.failed_commit(CallError::NoAnswer(String::new())), Error::Unconfirmed(_)));
    }
}
