//! What the operator can do about policies: reset them, and assign the organizations that they test.

mod organizations;
mod reset;

use anyhow::Result;
use client::Client;
use serde_json::{Value, json};
use uuid::Uuid;

pub(crate) const ORGANIZATION: &str = "o-a1b2c3d4e5";
const OWNER: &str = "444455556666";

fn policy(statements: &[Value]) -> String {
    json!({"Version": "2012-10-17", "Statement": statements}).to_string()
}

/// AWS's usual statement.
pub(crate) fn deny_outsiders() -> Value {
    let condition = json!({"StringNotEquals": {"aws:PrincipalOrgID": ORGANIZATION}});
    json!({"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*", "Condition": condition})
}

/// Returns the ARN of the new secret.
pub(crate) async fn create_secret(client: &Client, name: &str) -> Result<String> {
    let request = json!({"Name": name, "SecretString": "v", "ClientRequestToken": Uuid::new_v4().to_string()});
    let created = client.call("secretsmanager", "CreateSecret", &request).await?;
    Ok(string(&created["ARN"]))
}

pub(crate) async fn put_policy(client: &Client, secret: &str, statements: &[Value]) -> Result<()> {
    let request = json!({"SecretId": secret, "ResourcePolicy": policy(statements)});
    client.call("secretsmanager", "PutResourcePolicy", &request).await?;
    Ok(())
}

/// Fails for any other error than a denial.
pub(crate) async fn can_read(client: &Client, secret: &str) -> Result<bool> {
    match client.call("secretsmanager", "GetSecretValue", &json!({"SecretId": secret})).await {
        Ok(_) => Ok(true),
        Err(error) if error.is("AccessDenied") => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Checks that a command has failed with this in its message.
#[track_caller]
pub(crate) fn assert_rejected(outcome: Result<Value>, expected: &str) {
    let message = outcome.expect_err(expected).root_cause().to_string();
    assert!(message.contains(expected), "{message}");
}

fn string(value: &Value) -> String {
    value.as_str().expect("the response has this string").to_owned()
}
