//! Keys shared with other accounts through AWS RAM. Such a key has a second policy, AWS_RAM, which only RAM changes.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_GetKeyPolicy.html>

use crate::key::Key;
use crate::key_name::{KeyName, KeyPath};
use crate::tables::Principal;
use crate::{Kms, KmsError, key_policy, tables};
use access::policy::PolicyText;
use operation::share::SharedResource;
use operation::{Call, Conditions, Permit};
use state_machine::{AccountId, View};

/// The name of RAM's policy.
pub(crate) const POLICY_NAME: &str = "AWS_RAM";

/// The key as a RAM resource.
pub(crate) fn resource(account: &AccountId, key_id: &str) -> SharedResource {
    SharedResource::new(account, "kms", format!("key/{key_id}"))
}

/// The policy as authorization reads it. `None` if the key is not shared.
pub(crate) fn policy(view: &dyn View, key: &Key) -> Option<String> {
    resource(&key.account, &key.record.key_id).policy(view, |principal| principal.id.clone())
}

/// True if the resource is a customer managed key. AWS managed keys cannot be shared.
pub fn is_shareable(view: &dyn View, resource: &SharedResource) -> bool {
    let key_id = resource.name.strip_prefix("key/");
    let key = key_id.and_then(|key_id| tables::key(view, &resource.owner, key_id));
    key.is_some_and(|key| key.managed_by.is_empty())
}

impl Kms {
    /// The permission to share the key with this ARN, which is the permission to change its policies.
    ///
    /// # Errors
    /// [`KmsError`]
    pub fn permit_sharing(
        &self,
        view: &dyn View,
        call: &Call,
        arn: &str,
    ) -> Result<(Permit, SharedResource), KmsError> {
        let name = KeyName::Key(KeyPath::parse(arn, call)?);
        let conditions = |condition: &str| key_policy::name_condition(Some(POLICY_NAME), condition);
        let (key, permit) = self.permitted_key(view, call, "kms:PutKeyPolicy", &name, Conditions::of(&conditions))?;
        Ok((permit, resource(&key.account, &key.record.key_id)))
    }

    /// The policy as AWS shows it, with the ARNs of its principals.
    pub(crate) fn shown_ram_policy(&self, view: &dyn View, call: &Call, key: &Key) -> Result<String, KmsError> {
        let name =
            |principal: &operation::Principal| self.principal_name(view, call, &Principal::from(principal.clone()));
        let text = resource(&key.account, &key.record.key_id).policy(view, name).ok_or(KmsError::NoSuchPolicy)?;
        Ok(PolicyText::parse(&text).expect("the policy of a share is JSON").pretty().to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{describe_key, encrypt, get_key_policy, list_key_policies};
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestKms, policy as policy_of};
    use expect_test::expect;
    use proto::kms::v1::{DescribeKeyRequest, EncryptRequest, GetKeyPolicyRequest, ListKeyPoliciesRequest};

    fn encrypt(test: &TestKms, call: &Call, key_id: &str) -> Result<(), &'static str> {
        let key_id = Some(format!("arn:aws:kms:us-east-1:{ACCOUNT}:key/{key_id}"));
        let request = EncryptRequest { key_id, plaintext: Some(vec![1].into()), ..EncryptRequest::default() };
        test.run_as(call, encrypt::run, request).map(drop).map_err(|fault| fault.code)
    }

    #[test]
    fn a_share_adds_to_the_key_policy_and_denials_win() {
        let test = TestKms::new();
        let key = test.create_key();
        let other = test.create_key();
        let call = || test.call(OTHER_ACCOUNT);
        assert_eq!(encrypt(&test, &call(), &key), Err("AccessDeniedException"));
        test.share_with(OTHER_ACCOUNT, std::slice::from_ref(&key));
        assert_eq!(encrypt(&test, &call(), &key), Ok(()));
        assert_eq!(encrypt(&test, &call(), &other), Err("AccessDeniedException"), "it is in no share");
        let arn = format!("arn:aws:kms:us-east-1:{ACCOUNT}:key/{key}");
        let describe = DescribeKeyRequest { key_id: Some(arn), ..DescribeKeyRequest::default() };
        let denied = test.run_as(&call(), describe_key::run, describe).expect_err("the share allows Encrypt alone");
        assert_eq!(denied.code, "AccessDeniedException");

        // The other account needs a policy of its own as well.
        let ann = test.create_principal(OTHER_ACCOUNT, "user/ann", &[]);
        assert_eq!(encrypt(&test, &test.call_by(&ann), &key), Err("AccessDeniedException"));
        let allow =
            r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "kms:*", "Resource": "*"}}"#;
        let ann = test.create_principal(OTHER_ACCOUNT, "user/ann", &[allow]);
        assert_eq!(encrypt(&test, &test.call_by(&ann), &key), Ok(()));

        test.put_policy(&key, &policy_of(&[("Allow", ACCOUNT, "kms:*"), ("Deny", OTHER_ACCOUNT, "kms:Encrypt")]));
        assert_eq!(encrypt(&test, &call(), &key), Err("AccessDeniedException"));
    }

    #[test]
    fn the_owner_reads_the_second_policy() {
        let test = TestKms::new();
        let key = test.create_key();
        let list = || {
            let request = ListKeyPoliciesRequest { key_id: Some(key.clone()), ..ListKeyPoliciesRequest::default() };
            test.run(list_key_policies::run, request).expect("listed").policy_names
        };
        assert_eq!(list(), ["default"]);
        test.share_with(OTHER_ACCOUNT, std::slice::from_ref(&key));
        assert_eq!(list(), ["default", "AWS_RAM"]);
        let request = GetKeyPolicyRequest { key_id: Some(key), policy_name: Some(POLICY_NAME.to_owned()) };
        let response = test.run(get_key_policy::run, request).expect("read");
        assert_eq!(response.policy_name(), POLICY_NAME);
        expect![[r#"
            {
              "Version" : "2012-10-17",
              "Statement" : [ {
                "Effect" : "Allow",
                "Principal" : {
                  "AWS" : [ "arn:aws:iam::444455556666:root" ]
                },
                "Action" : [ "kms:Encrypt" ],
                "Resource" : "*"
              } ]
            }"#]]
        .assert_eq(response.policy());
    }

    #[test]
    fn a_deleted_key_is_in_no_share() {
        let test = TestKms::new();
        let key = test.create_key();
        test.share_with(OTHER_ACCOUNT, std::slice::from_ref(&key));
        let resource = resource(&ACCOUNT.parse().expect("an account"), &key);
        assert!(is_shareable(&test.tables(), &resource));
        test.schedule_deletion(&key, 7);
        test.pass_days(7);
        assert!(!is_shareable(&test.tables(), &resource));
        assert_eq!(resource.policy(&test.tables(), |principal| principal.id.clone()), None);
    }
}
