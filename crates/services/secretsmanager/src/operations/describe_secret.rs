//! DescribeSecret: a secret without its values. Also works if it is scheduled for deletion.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_DescribeSecret.html>

use crate::secret_id::SecretId;
use crate::{SecretsError, SecretsManager, secret};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{DescribeSecretRequest, DescribeSecretResponse};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: DescribeSecretRequest,
) -> Result<DescribeSecretResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let view = secrets.host.read().await?;
    let mut permitted = secrets.readable(&*view, &call, "secretsmanager:DescribeSecret", &id, Conditions::NONE)?;

    // LastAccessedDate includes the reads that this node has not written to the tables yet.
    secrets.reads.add_to(id.account(), &mut permitted.record);
    let cross_account_primary = permitted.record.shown_primary(&*view);
    Ok(DescribeSecretResponse { cross_account_primary, ..secret::described(&*view, &permitted.arn, permitted.record) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{create_secret, delete_secret};
    use crate::tests::{TOKEN, TOKEN_2, TOKEN_3, TestSecrets, create_request};
    use expect_test::{Expect, expect};
    use proto::secretsmanager::v1::{CreateSecretRequest, DeleteSecretRequest, Tag};

    fn check(test: &TestSecrets, id: &str, expected: Expect) {
        expected.assert_eq(&test.response(run, DescribeSecretRequest { secret_id: Some(id.to_owned()) }));
    }

    /// AWS shows the default key by the name that a request gave it, and leaves it out if none did. Otherwise Terraform would
    /// find a difference each time.
    #[test]
    fn the_default_key_is_shown_if_a_request_named_it() {
        let alias = "alias/aws/secretsmanager";
        for (given, shown) in [(None, None), (Some(""), None), (Some(alias), Some(alias))] {
            let test = TestSecrets::new();
            let request =
                CreateSecretRequest { kms_key_id: given.map(str::to_owned), ..create_request("a", TOKEN, "1") };
            test.run(create_secret::run, request).expect("made");
            let described = test.run(run, DescribeSecretRequest { secret_id: Some("a".to_owned()) }).expect("there");
            assert_eq!(described.kms_key_id.as_deref(), shown, "{given:?}");
        }
    }

    #[test]
    fn a_secret_is_described_as_aws_does() {
        // The optional fields are shown if they are set.
        let test = TestSecrets::new();
        let key = test.create_key();
        let tags = vec![Tag { key: Some("Team".to_owned()), value: Some("blue".to_owned()) }];
        let full = CreateSecretRequest {
            description: Some("d".to_owned()),
            kms_key_id: Some(key.clone()),
            tags,
            ..create_request("full", TOKEN, "1")
        };
        test.run(create_secret::run, full).expect("made");
        test.put("full", TOKEN_2, "2");
        let described = test.run(run, DescribeSecretRequest { secret_id: Some("full".to_owned()) }).expect("there");
        assert_eq!((described.kms_key_id(), described.description()), (key.as_str(), "d"));
        assert_eq!(described.tags[0].value(), "blue");

        // Otherwise they are omitted. So is the first of three versions, which has no staging label left.
        test.create("plain", "1");
        test.put("plain", TOKEN_2, "2");
        test.put("plain", TOKEN_3, "3");
        check(
            &test,
            "plain",
            expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:plain-<suffix>",
              "Name": "plain",
              "LastChangedDate": 1700000000.123,
              "VersionIdsToStages": {
                "00000000-0000-4000-8000-000000000002": [
                  "AWSPREVIOUS"
                ],
                "00000000-0000-4000-8000-000000000003": [
                  "AWSCURRENT"
                ]
              },
              "CreatedDate": 1700000000.123
            }"#]],
        );

        // A secret that is scheduled for deletion also has a DeletedDate.
        let delete = DeleteSecretRequest { secret_id: Some("plain".to_owned()), ..Default::default() };
        test.run(delete_secret::run, delete).expect("marked");
        check(
            &test,
            "plain",
            expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:plain-<suffix>",
              "Name": "plain",
              "LastChangedDate": 1700000000.123,
              "DeletedDate": 1700000000.123,
              "VersionIdsToStages": {
                "00000000-0000-4000-8000-000000000002": [
                  "AWSPREVIOUS"
                ],
                "00000000-0000-4000-8000-000000000003": [
                  "AWSCURRENT"
                ]
              },
              "CreatedDate": 1700000000.123
            }"#]],
        );

        check(&test, "nobody", expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret."]);
    }
}
