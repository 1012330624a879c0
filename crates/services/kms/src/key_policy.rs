//! Key policies: the policy text of every key, and the checks of new policies.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/key-policies.html>

use crate::key::{Key, authorize_on_key};
use crate::key_name::{KeyName, KeyPath};
use crate::limits::KEY_POLICY_BYTES_MAX;
use crate::tables::{KeyRecord, Principal};
use crate::{Kms, KmsError, managed_key, service_key, sharing};
use access::Denied;
use access::policy::{Malformed, Policy, PolicyKind, PolicyText};
use operation::{Call, Conditions, one};
use state_machine::{AccountId, Partition, Region, View, Writes, access_version};
use std::borrow::Cow;

/// The name of the policy that key owners can change.
pub(crate) const NAME: &str = "default";

/// A policy that a key can have.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct AcceptedPolicy {
    /// [`KeyRecord::policy`]
    pub(crate) text: String,
    /// [`KeyRecord::policy_principals`]
    pub(crate) principals: Vec<Principal>,
}

/// The key policy as authorization reads it: the custom one, or AWS's default.
pub(crate) fn text<'a>(key: &'a Key, region: &Region) -> Cow<'a, str> {
    let record = &key.record;
    let root = || key.account.root_arn(&Partition::of(region));
    if !record.policy.is_empty() {
        return Cow::Borrowed(&record.policy);
    }
    // Of the keys that services manage, only those of `service_key` store a usage. AWS managed keys are symmetric.
    if !record.managed_by.is_empty() && !record.key_usage.is_empty() {
        return service_key::policy(&record.managed_by, region, &root()).into();
    }
    if !record.managed_by.is_empty() {
        return managed_key::policy(&record.managed_by, region, &key.account, &root()).into();
    }

    let before = r#"{
  "Version" : "2012-10-17",
  "Id" : "key-default-1",
  "Statement" : [ {
    "Sid" : "Enable IAM User Permissions",
    "Effect" : "Allow",
    "Principal" : {
      "AWS" : ""#;
    let after = r#""
    },
    "Action" : "kms:*",
    "Resource" : "*"
  } ]
}"#;
    [before, root().as_str(), after].concat().into()
}

/// A stored policy of the key, with the ARNs that its users and roles had in place of their unique ids.
pub(crate) fn with_arns(key: &Key, stored: &str) -> String {
    let mut text = stored.to_owned();
    for principal in key.record.policy_principals.iter().filter(|principal| !principal.arn.is_empty()) {
        text = text.replace(&format!("\"{}\"", principal.id), &format!("\"{}\"", principal.arn));
    }
    text
}

/// The error for a document that is not a valid key policy.
fn malformed(error: Malformed) -> KmsError {
    const NO_PRINCIPAL: &str = "Policy contains a statement with no principal.";
    let reason = match error {
        Malformed::NoPrincipal => NO_PRINCIPAL.to_owned(),
        // An empty list of principals.
        Malformed::Principal(_, name) if name.is_empty() => NO_PRINCIPAL.to_owned(),
        Malformed::Principal(..) => "Policy contains a statement with one or more invalid principals.".to_owned(),
        // AWS returns no message.
        Malformed::Syntax(_) => String::new(),
        error => error.to_string(),
    };
    KmsError::MalformedPolicy { reason }
}

/// Rejects `ForAllValues` with a key that has one value, because the condition then also holds without the key.
///
/// <https://docs.aws.amazon.com/kms/latest/developerguide/conditions-kms.html#set-operators>
fn check_set_operators(policy: &Policy) -> Result<(), KmsError> {
    for key in policy.keys_of_for_all_values() {
        let (kind, value) = match key {
            _ if key.starts_with("kms:EncryptionContext:") => (":EncryptionContext", "encryption context"),
            _ if key.starts_with("aws:RequestTag/") => ("", "tag"),
            _ => continue,
        };
        let reason = format!(
            "OverlyPermissiveCondition{kind}: Using the ForAllValues set operator with a single-valued condition key matches \
             requests without the specified {value} or with an unspecified {value}. To fix, remove ForAllValues."
        );
        return Err(KmsError::MalformedPolicy { reason });
    }
    Ok(())
}

/// Rejects policy names that key owners cannot change.
pub(crate) fn check_name(name: Option<&str>) -> Result<(), KmsError> {
    match name {
        None | Some(NAME) => Ok(()),
        Some(sharing::POLICY_NAME) => Err(KmsError::RamPolicy),
        Some(_) => Err(KmsError::NoSuchPolicy),
    }
}

/// The condition key `kms:PolicyName` of a request.
pub(crate) fn name_condition(name: Option<&str>, condition: &str) -> Option<Vec<String>> {
    if condition == "kms:PolicyName" { one(name.unwrap_or(NAME)) } else { None }
}

/// Raises the access version if the key's policy can depend on tags and aliases, so that proposals in flight are
/// authorized again. For the apply of commands that change tags or aliases.
pub(crate) fn conditions_changed(view: &dyn View, writes: &mut Writes, account: &AccountId, record: &KeyRecord) {
    // AWS's own policies have no such conditions.
    if !record.policy.is_empty() {
        access_version::raise(view, writes, account);
    }
}

impl Kms {
    /// Reads a document that will be a key's policy. Every user and role in it must exist. They are stored by their unique ids.
    pub(crate) fn accept_policy(
        &self,
        view: &dyn View,
        call: &Call,
        document: &str,
    ) -> Result<AcceptedPolicy, KmsError> {
        if document.len() > KEY_POLICY_BYTES_MAX {
            return Err(KmsError::PolicyTooLong);
        }

        let accepted = self.host.accept_policy(view, call, PolicyKind::Key, document).map_err(malformed)?;
        accepted.policy.check_complete().map_err(malformed)?;
        check_set_operators(&accepted.policy)?;
        // Unique ids can be longer than the ARNs that they replace.
        if accepted.text.len() > KEY_POLICY_BYTES_MAX {
            return Err(KmsError::PolicyTooLong);
        }

        let principals = accepted.principals.into_iter().map(Principal::from).collect();
        Ok(AcceptedPolicy { text: accepted.text, principals })
    }

    /// The policy of a key as AWS shows it, reformatted. Users and roles appear with their ARNs, deleted ones with
    /// their unique ids.
    pub(crate) fn shown_policy(&self, view: &dyn View, call: &Call, key: &Key) -> String {
        let stored = text(key, &call.region);
        let Some(mut text) = PolicyText::parse(&stored) else { return stored.into_owned() };
        let principals = &key.record.policy_principals;
        text.rename_principals(|name| {
            let principal = principals.iter().find(|principal| principal.id == name)?;
            Some(self.principal_name(view, call, principal))
        });
        text.pretty().to_string()
    }

    /// Rejects the policy of `key` if it would not let the caller change it again. The key need not be stored yet.
    pub(crate) fn check_lockout(&self, view: &dyn View, call: &Call, key: &Key) -> Result<(), KmsError> {
        let name = KeyName::Key(KeyPath::new(&call.region, &key.account, &key.record.key_id));
        // The caller must be able to change the default policy. RAM manages the other one.
        let conditions = |condition: &str| name_condition(Some(NAME), condition);
        let response =
            authorize_on_key(view, call, &name, Some(key), Conditions::of(&conditions), |resource, conditions| {
                self.host.check(view, call, "kms:PutKeyPolicy", resource, conditions)
            });
        response.map_err(|denied| match denied {
            Denied::Credential => denied.into(),
            _ => KmsError::MalformedPolicy {
                reason: "The new key policy will not allow you to update the key policy in the future.".to_owned(),
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{delete_alias, enable_key, untag_resource};
    use crate::tests::{ACCOUNT, TestKms};
    use expect_test::{Expect, expect};
    use operation::FaultKind;
    use proto::kms::v1::{DeleteAliasRequest, EnableKeyRequest, UntagResourceRequest};

    fn statement(members: &str) -> String {
        format!(r#"{{"Statement": {{"Effect": "Allow", "Action": "kms:*", "Resource": "*", {members}}}}}"#)
    }

    fn check(document: &str, expected: Expect) {
        let test = TestKms::new();
        let accepted = test.service().accept_policy(&test.tables(), &test.call(ACCOUNT), document);
        expected.assert_eq(&accepted.map_or_else(|error| format!("{error:?}"), |accepted| accepted.text));
    }

    #[test]
    fn a_document_is_held_to_the_language() {
        check(
            &statement(r#""Principal": {"AWS": ["111122223333", "arn:aws:iam::444455556666:root"]}"#),
            expect![[
                r#"{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*","Principal":{"AWS":["111122223333","arn:aws:iam::444455556666:root"]}}}"#
            ]],
        );
        check(
            &statement(r#""Principal": "*", "Condition": {"Bool": {"aws:SecureTransport": "true"}}"#),
            expect![[
                r#"{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*","Principal":"*","Condition":{"Bool":{"aws:SecureTransport":"true"}}}}"#
            ]],
        );
        check("{", expect![[r#"MalformedPolicy { reason: "" }"#]]);
        check("{}", expect![[r#"MalformedPolicy { reason: "" }"#]]);
        check(&statement(r#""Principal": "*", "Conditon": {}"#), expect![[r#"MalformedPolicy { reason: "" }"#]]);
        for no_principal in [r#""Sid": "a""#, r#""Principal": {}"#, r#""Principal": {"AWS": []}"#] {
            check(
                &statement(no_principal),
                expect![[r#"MalformedPolicy { reason: "Policy contains a statement with no principal." }"#]],
            );
        }
    }

    #[test]
    fn for_all_values_is_rejected_with_a_single_valued_condition_key() {
        for (key, expected) in [
            ("kms:EncryptionContext:App", true),
            ("kms:encryptioncontext:App", true),
            ("aws:RequestTag/Team", true),
            ("kms:EncryptionContextKeys", false),
        ] {
            let test = TestKms::new();
            let condition =
                format!(r#""Principal": "*", "Condition": {{"ForAllValues:StringEquals": {{"{key}": "a"}}}}"#);
            let accepted = test.service().accept_policy(&test.tables(), &test.call(ACCOUNT), &statement(&condition));
            let is_rejected = accepted.is_err_and(|error| error.to_string().starts_with("OverlyPermissiveCondition"));
            assert_eq!(is_rejected, expected, "{key}");
        }
    }

    #[test]
    fn a_policy_must_not_be_too_long_as_sent_or_as_stored() {
        check(&" ".repeat(KEY_POLICY_BYTES_MAX + 1), expect!["PolicyTooLong"]);
        let numbers = "1e300,".repeat(1_000);
        let numbers = format!(r#""Principal": "*", "Condition": {{"NumericEquals": {{"kms:x": [{numbers} 1]}}}}"#);
        check(&statement(&numbers), expect!["PolicyTooLong"]);
    }

    #[test]
    fn invalid_and_unknown_principals_are_rejected() {
        for principal in ["arn:aws:iam::111122223333:role/none", "AIDACKCEVSQ6C2EXAMPLE", "1111", "arn:aws:iam::1:root"]
        {
            for element in ["Principal", "NotPrincipal"] {
                check(
                    &statement(&format!(r#""{element}": {{"AWS": "{principal}"}}"#)),
                    expect![[
                        r#"MalformedPolicy { reason: "Policy contains a statement with one or more invalid principals." }"#
                    ]],
                );
            }
        }
    }

    /// A policy that lets the account disable the key while the condition is met.
    fn conditional_policy(condition: &str) -> String {
        let statement = r#"{"Effect": "Allow", "Principal": {"AWS": "*"}, "Resource": "*", "Action": "#;
        format!(
            r#"{{"Statement": [{statement}"kms:*Key", "Condition": {condition}}},
                {statement}["kms:*Alias", "kms:*Resource"]}}]}}"#
        )
    }

    #[test]
    fn no_change_is_authorized_by_previous_tags_and_aliases() {
        for condition in [
            r#"{"Null": {"aws:ResourceTag/Team": "false"}}"#,
            r#"{"ForAnyValue:StringEquals": {"kms:ResourceAliases": "alias/a"}}"#,
        ] {
            let test = TestKms::new();
            let key = test.create_key();
            test.tag(&key, &["team"]);
            test.create_alias("alias/a", &key);
            test.put_policy(&key, &conditional_policy(condition));
            test.disable(&key);
            // This node lags: in its own tables the condition is still met.
            test.freeze_local();
            if condition.contains("Tag") {
                let untag = UntagResourceRequest { key_id: Some(key.clone()), tag_keys: vec!["team".to_owned()] };
                test.run(untag_resource::run, untag).expect("untagged");
            } else {
                let delete = DeleteAliasRequest { alias_name: Some("alias/a".to_owned()) };
                test.run(delete_alias::run, delete).expect("deleted");
            }
            let enable = || test.run(enable_key::run, EnableKeyRequest { key_id: Some(key.clone()) });
            assert_eq!(enable().expect_err("not met any more").kind, FaultKind::Denied, "{condition}");
        }
    }

    #[test]
    fn aws_default_policies_are_valid() {
        let test = TestKms::new();
        let region = "us-east-1".parse().expect("a Region");
        let managed = ["ssm", "acm", "ebs", "rds", "s3", "sns"].map(|service| format!("alias/aws/{service}"));
        for key_id in [test.create_key()].into_iter().chain(managed) {
            let key_id = test.describe(&key_id).key_id.expect("named");
            let path = KeyPath::new(&region, &ACCOUNT.parse().expect("an account"), &key_id);
            let key = Key::find(&test.tables(), path).expect("there");
            let text = text(&key, &region);
            assert!(Policy::parse(PolicyKind::Key, &text).is_ok(), "{key_id}");
            assert_eq!(test.service().shown_policy(&test.tables(), &test.call(ACCOUNT), &key), text, "{key_id}");
        }
    }
}
