//! Customer aliases: their names, the permissions to change them, and the quota per key.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/alias-about.html>

pub(crate) mod previous_keys;

use crate::key_name::{AliasPath, KeyName, KeyPath};
use crate::{Kms, KmsError, conditions, tables};
use access::quota::{self, Quota};
use operation::{Call, Conditions, Permit, Resource};
use state_machine::{AccountId, View, cluster};

const PREFIX: &str = "alias/";
pub(crate) const RESERVED: &str = "alias/aws/";

/// Reads the name of an alias that a request moves or deletes. AWS lists no InvalidAliasNameException for these requests.
pub(crate) fn parse_existing(text: Option<&str>, call: &Call) -> Result<AliasPath, KmsError> {
    parse(text, call).map_err(|error| match error {
        KmsError::InvalidAliasName => {
            // This error means that the name is only the prefix.
            let alias = AliasPath::new(&call.region, &call.caller.account, PREFIX);
            KmsError::AliasNotFound { arn: alias.arn.to_string() }
        }
        error => error,
    })
}

/// Reads the name of a new alias.
pub(crate) fn parse(text: Option<&str>, call: &Call) -> Result<AliasPath, KmsError> {
    let text = text.unwrap_or_default();
    let invalid = |message: String| Err(KmsError::Validation { message });
    let Some(name) = text.strip_prefix(PREFIX) else {
        return invalid(
            "Alias must start with the prefix \"alias/\". Please see \
             https://docs.aws.amazon.com/kms/latest/developerguide/kms-alias.html"
                .to_owned(),
        );
    };

    if text.starts_with(RESERVED) {
        return Err(KmsError::AliasReserved);
    }
    if name.is_empty() {
        return Err(KmsError::InvalidAliasName);
    }
    if name.contains(':') {
        return invalid(format!("{text} contains invalid characters for an alias"));
    }
    Ok(AliasPath::new(&call.region, &call.caller.account, text))
}

impl Kms {
    /// The permission to do `action` to the alias. The caller also needs it for each of `keys`.
    pub(crate) fn permit_alias(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        alias: &AliasPath,
        keys: &[&KeyPath],
    ) -> Result<Permit, KmsError> {
        for key in keys {
            let name = KeyName::Key((*key).clone());
            let _found = self.checked_key(view, call, action, &name, Conditions::NONE)?;
        }

        let conditions = |condition: &str| conditions::of_call(call, condition);
        Ok(self.host.permit(view, call, action, Resource::untagged(&alias.arn), Conditions::of(&conditions))?)
    }

    /// Adds the quota and the usage to [`KmsError::AliasQuota`], as in AWS's message. The error from apply does not
    /// carry them.
    pub(crate) fn with_alias_usage(&self, key: &KeyPath, error: KmsError) -> KmsError {
        if error != KmsError::AliasQuota {
            return error;
        }
        let (used, limit) = usage(&*self.host.replica.local(), &key.account, &key.key_id);
        // This node may not have applied the last alias yet.
        KmsError::AliasesPerKey { limit, used: used.max(limit) }
    }
}

/// The key that the alias names as of `view`.
pub(crate) fn target(view: &dyn View, call: &Call, alias: &AliasPath) -> Option<KeyPath> {
    let record = tables::alias(view, &alias.account, &alias.name)?;
    Some(KeyPath::new(&call.region, &alias.account, &record.target_key_id))
}

/// Rejects another alias if the key has reached its quota.
pub(crate) fn check_quota(view: &dyn View, account: &AccountId, key_id: &str) -> Result<(), KmsError> {
    let (used, limit) = usage(view, account, key_id);
    if used >= limit { Err(KmsError::AliasQuota) } else { Ok(()) }
}

/// The number of aliases of the key, and their limit.
fn usage(view: &dyn View, account: &AccountId, key_id: &str) -> (u64, u64) {
    let aliases = state_machine::scan_all(view, tables::key_alias_rows(account, key_id).as_bytes()).len();
    (aliases as u64, quota::limit(view, account, Quota::KmsAliasesPerKey))
}

/// The ARN of an alias of this cluster, for the errors of apply.
pub(crate) fn arn(view: &dyn View, account: &AccountId, name: &str) -> String {
    AliasPath::new(&cluster::region(view), account, name).arn.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::call_of;
    use expect_test::{Expect, expect};
    use operation::Fault;

    fn check(text: &str, expected: Expect) {
        let read = match parse(Some(text), &call_of("111122223333")) {
            Ok(path) => path.arn.to_string(),
            Err(error) => {
                let fault = Fault::from(error);
                format!("{}: {}", fault.code, fault.message)
            }
        };
        expected.assert_eq(&read);
    }

    #[test]
    fn names_follow_aws_rules() {
        check("alias/my-key_1/x", expect!["arn:aws:kms:us-east-1:111122223333:alias/my-key_1/x"]);
        check("alias/aws", expect!["arn:aws:kms:us-east-1:111122223333:alias/aws"]);
        let no_prefix = expect![
            r#"ValidationException: Alias must start with the prefix "alias/". Please see https://docs.aws.amazon.com/kms/latest/developerguide/kms-alias.html"#
        ];
        check("mine", no_prefix);
        check(
            "alias/",
            expect![
                "InvalidAliasNameException: The request was rejected because the specified alias name is not valid."
            ],
        );
        let existing = parse_existing(Some("alias/"), &call_of("111122223333"));
        let arn = "arn:aws:kms:us-east-1:111122223333:alias/".to_owned();
        assert_eq!(existing, Err(KmsError::AliasNotFound { arn }));
        check("alias/aws/", expect!["NotAuthorizedException: "]);
        check("alias/aws/ssm", expect!["NotAuthorizedException: "]);
        check("alias/a:b", expect!["ValidationException: alias/a:b contains invalid characters for an alias"]);
    }
}
