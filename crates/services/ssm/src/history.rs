//! The versions of a parameter, for audit records and for a person's [history](access_history).

use crate::selector::Reference;
use crate::tables::{self, ParameterRecord, ParameterType};
use crate::{Ssm, SsmError};
use access_history::{Stored, Versions};
use operation::{Call, Fault, ResourceArn, ValueAccess, ValueVersion};
use state_machine::{AccountId, View, cluster};
use std::collections::BTreeSet;

/// Adds a version to the call's audit record. A write learns its `number` only from its commit.
pub(crate) fn record_version(
    call: &Call,
    arn: &ResourceArn,
    number: Option<u64>,
    r#type: ParameterType,
    access: ValueAccess,
) {
    let value_type = match r#type {
        ParameterType::Unspecified | ParameterType::String => "String",
        ParameterType::StringList => "StringList",
        ParameterType::SecureString => "SecureString",
    };
    call.details.add_version(arn, ValueVersion { id: number.map(|number| number.to_string()), value_type, access });
}

impl Ssm {
    /// Says which of the `known` versions of a parameter are in use: the newest one, and those with a label.
    ///
    /// # Errors
    /// Those of DescribeParameters.
    pub fn stored_versions(&self, view: &dyn View, call: &Call, arn: &str, known: &[&str]) -> Result<Stored, Fault> {
        self.check_review(view, call)?;
        let Reference { account, name, .. } = Reference::parse(arn, call)?;
        if account != call.caller.account {
            return Err(SsmError::validation(format!("A parameter belongs to the account {account}.")).into());
        }
        let Some(parameter) = tables::parameter(view, &account, name.as_str()) else { return Ok(Stored::Missing) };

        let numbers: BTreeSet<u64> = parameter.labels.values().copied().chain([parameter.newest_version()]).collect();
        let oldest =
            numbers.first().and_then(|number| tables::previous_version(view, &account, &parameter.name, *number));
        let written_at = oldest.as_ref().or(parameter.newest.as_ref()).map_or(0, |version| version.modified_at);

        let in_use: BTreeSet<String> = numbers.iter().map(u64::to_string).collect();
        let has_ended = |number: u64| !numbers.contains(&number) && !may_be_copied(view, &account, &parameter, number);
        Ok(Stored::Found(Versions {
            ended: known.iter().filter(|number| number.parse().is_ok_and(has_ended)).map(ToString::to_string).collect(),
            in_use,
            in_use_since: (written_at.saturating_sub(cluster::ahead(view)) / 1_000).cast_signed(),
        }))
    }
}

/// True if the newest version is likely to have the value of version `number`: the parameter was created again, or its only later
/// write has changed how it is stored, which needs the value again.
fn may_be_copied(view: &dyn View, account: &AccountId, parameter: &ParameterRecord, number: u64) -> bool {
    let Some(newest) = parameter.newest.as_ref().filter(|newest| newest.version > 1) else { return true };
    let previous =
        tables::previous_version(view, account, &parameter.name, number).filter(|_| number + 1 == newest.version);
    previous.is_some_and(|previous| {
        previous.r#type != newest.r#type || previous.key_id != newest.key_id || previous.advanced != newest.advanced
    })
}
