//! The least IAM policy of a tool.

use super::names::Tool;
use anyhow::{Result, bail};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const PARAMETER_ACTIONS: &[&str] =
    &["ssm:DeleteParameters", "ssm:GetParameter", "ssm:GetParametersByPath", "ssm:PutParameter"];
const SECRET_ACTIONS: &[&str] = &["secretsmanager:CreateSecret", "secretsmanager:DeleteSecret"];

/// A new key counts as having the tags of its request, so `kms:TagResource` can depend on the key's tag like the others. A condition on
/// the request's tag would let the caller tag any key, and then use it.
const KEY_ACTIONS: &[&str] = &["kms:DescribeKey", "kms:ListResourceTags", "kms:ScheduleKeyDeletion", "kms:TagResource"];

/// Returns the policy for the account of `caller_arn`.
pub fn document(tool: &Tool, region: &str, caller_arn: &str) -> Result<Value> {
    let parts: Vec<&str> = caller_arn.split(':').collect();
    let ["arn", partition, _, _, account, ..] = parts[..] else { bail!("the caller's ARN is invalid: {caller_arn}") };
    let arn = |service: &str, resource: String| format!("arn:{partition}:{service}:{region}:{account}:{resource}");
    let prefix = tool.prefix();
    let resource_tag = format!("aws:ResourceTag/{prefix}");
    let request_tag = format!("aws:RequestTag/{prefix}");

    let parameters = json!({
        "Sid": "OwnParameters",
        "Effect": "Allow",
        "Action": union(PARAMETER_ACTIONS, tool.parameter_actions),
        "Resource": [arn("ssm", format!("parameter/{prefix}")), arn("ssm", format!("parameter/{prefix}/*"))],
    });
    let secrets = json!({
        "Sid": "OwnSecrets",
        "Effect": "Allow",
        "Action": union(SECRET_ACTIONS, tool.secret_actions),
        "Resource": arn("secretsmanager", format!("secret:{prefix}/*")),
    });
    let keys = json!({
        "Sid": "OwnKeys",
        "Effect": "Allow",
        "Action": union(KEY_ACTIONS, tool.key_actions),
        "Resource": "*",
        "Condition": { "Null": { resource_tag: "false" }, "StringEquals": { "aws:RequestedRegion": region } },
    });
    let new_keys = json!({
        "Sid": "CreateOwnKeys",
        "Effect": "Allow",
        "Action": "kms:CreateKey",
        "Resource": "*",
        "Condition": { "Null": { request_tag: "false" } },
    });
    let key_ids = json!({ "Sid": "FindKeysAfterACrash", "Effect": "Allow", "Action": "kms:ListKeys", "Resource": "*" });

    Ok(json!({ "Version": "2012-10-17", "Statement": [parameters, secrets, keys, new_keys, key_ids] }))
}

fn union(of_sandbox: &[&'static str], of_load: &[&'static str]) -> BTreeSet<&'static str> {
    of_sandbox.iter().chain(of_load).copied().collect()
}
