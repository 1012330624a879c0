//! Every operation on a secret that is scheduled for deletion.

use super::callers::body;
use super::{ACCOUNT, TestSecrets};
use crate::{SecretsError, SecretsManager};
use expect_test::expect;
use serde_json::json;
use testkit::Listed;

#[test]
fn a_secret_that_is_scheduled_for_deletion_is_not_used_or_changed() {
    let refusal = SecretsError::MarkedForDeletion.to_string();
    let responses = testkit::each(|operation: &Listed<SecretsManager>| {
        let test = TestSecrets::new();
        let arn = test.create("a", "value");
        testkit::one("DeleteSecret", &test.service(), test.call(ACCOUNT), json!({"SecretId": arn})).expect("scheduled");
        let response = operation.run(test.service(), test.call(ACCOUNT), body(operation.name, &arn));
        response.map_err(|fault| fault.message.replace(&arn, "<arn>"))
    });

    // Every operation must fail with MarkedForDeletion, except those listed below. A name alone means success.
    // BatchGetSecretValue is listed because it reports the error inside its response.
    let others = responses.into_iter().filter(|(_, response)| response.as_ref().err() != Some(&refusal));
    let shown = others.map(|(operation, response)| match response {
        Ok(_) => operation.to_owned(),
        Err(text) => format!("{operation}: {text}"),
    });
    expect![[r#"
        BatchGetSecretValue
        CreateSecret
        DeleteSecret
        DescribeSecret
        DestroySecretVersion: You can't destroy the version with AWSCURRENT. Put a new value or rotate the secret first.
        GetRandomPassword
        ListSecretVersionAuthors
        ListSecretVersionIds
        ListSecrets
        RestoreSecret
        StopReplicationToReplica: The secret <arn> isn't a replica.
        Watch"#]]
    .assert_eq(&shown.collect::<Vec<_>>().join("\n"));
}
