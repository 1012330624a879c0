//! GetKeyPolicy: the text of a key's policy.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_GetKeyPolicy.html>

use crate::key_name::{KeyName, KeyPath};
use crate::{Kms, KmsError, key_policy, sharing};
use operation::{Call, Conditions};
use proto::kms::v1::{GetKeyPolicyRequest, GetKeyPolicyResponse};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: GetKeyPolicyRequest,
) -> Result<GetKeyPolicyResponse, KmsError> {
    let name = KeyName::Key(KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?);
    let policy_name = request.policy_name.as_deref();
    let conditions = |condition: &str| key_policy::name_condition(policy_name, condition);
    let view = kms.host.read().await?;
    let key = kms.checked_key(&*view, &call, "kms:GetKeyPolicy", &name, Conditions::of(&conditions))?;

    // A key that is shared through RAM has a second policy, named `AWS_RAM`.
    let name = policy_name.unwrap_or(key_policy::NAME);
    let policy = if name == sharing::POLICY_NAME {
        kms.shown_ram_policy(&*view, &call, &key)?
    } else {
        key_policy::check_name(policy_name)?;
        kms.shown_policy(&*view, &call, &key)
    };
    Ok(GetKeyPolicyResponse { policy: Some(policy), policy_name: Some(name.to_owned()) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};

    fn request(key_id: &str, policy_name: Option<&str>) -> GetKeyPolicyRequest {
        GetKeyPolicyRequest { key_id: Some(key_id.to_owned()), policy_name: policy_name.map(str::to_owned) }
    }

    /// Compares the policy of a key. An empty `key_id` stands for a new customer managed key.
    fn check(key_id: &str, expected: Expect) {
        let test = TestKms::new();
        let key_id = if key_id.is_empty() { test.create_key() } else { test.describe(key_id).key_id.expect("named") };
        let response = test.run(run, request(&key_id, None)).expect("read");
        assert_eq!(response.policy_name.as_deref(), Some("default"));
        expected.assert_eq(response.policy());
    }

    #[test]
    fn a_key_without_a_policy_has_the_default_one() {
        check(
            "",
            expect![[r#"
            {
              "Version" : "2012-10-17",
              "Id" : "key-default-1",
              "Statement" : [ {
                "Sid" : "Enable IAM User Permissions",
                "Effect" : "Allow",
                "Principal" : {
                  "AWS" : "arn:aws:iam::111122223333:root"
                },
                "Action" : "kms:*",
                "Resource" : "*"
              } ]
            }"#]],
        );
    }

    #[test]
    fn the_policy_of_an_aws_managed_key_can_be_read() {
        check(
            "alias/aws/secretsmanager",
            expect![[r#"
            {
              "Version" : "2012-10-17",
              "Id" : "auto-secretsmanager-1",
              "Statement" : [ {
                "Sid" : "Allow access through AWS Secrets Manager for all principals in the account that are authorized to use AWS Secrets Manager",
                "Effect" : "Allow",
                "Principal" : {
                  "AWS" : "*"
                },
                "Action" : [ "kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*", "kms:CreateGrant", "kms:DescribeKey" ],
                "Resource" : "*",
                "Condition" : {
                  "StringEquals" : {
                    "kms:ViaService" : "secretsmanager.us-east-1.amazonaws.com",
                    "kms:CallerAccount" : "111122223333"
                  }
                }
              }, {
                "Sid" : "Allow direct access to key metadata to the account",
                "Effect" : "Allow",
                "Principal" : {
                  "AWS" : "arn:aws:iam::111122223333:root"
                },
                "Action" : [ "kms:Describe*", "kms:Get*", "kms:List*", "kms:RevokeGrant" ],
                "Resource" : "*"
              } ]
            }"#]],
        );
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let key = test.create_key();
        let response = |key_id: &str, name| test.response(run, request(key_id, name));
        expect!["NotFoundException: No such policy exists"].assert_eq(&response(&key, Some("other")));
        expect!["NotFoundException: No such policy exists"].assert_eq(&response(&key, Some("AWS_RAM")));
        expect!["NotFoundException: Key 'arn:aws:kms:us-east-1:111122223333:key/<key id>' does not exist"]
            .assert_eq(&response("1234abcd-12ab-34cd-56ef-1234567890ab", None));
    }
}
