//! Statements that can never apply. The evaluator is the judge of those that can.

use super::{ACCOUNT, KEY, alice, parse};
use crate::policy::{Decision, Denial, Policies, PolicyKind, Request, decide, ineffective_statements};
use proptest::prelude::*;
use serde_json::{Value, json};

const SECRET: &str = "arn:aws:secretsmanager:us-east-1:111122223333:secret:db-AbCdEf";
const PARAMETER: &str = "arn:aws:ssm:us-east-1:111122223333:parameter/shop/db";
const ALIAS: &str = "arn:aws:kms:us-east-1:111122223333:alias/app";
const NAMES_ALIAS: &str = "its Resource names an alias, but calls are authorized on the ARN of the key";
const OTHER_TYPE: &str = "its Resource matches nothing that its actions are authorized on";
const UNKNOWN: &str = "its Action matches no known action";

/// A policy with one statement, which is a Deny unless it says otherwise.
fn document(kind: PolicyKind, mut statement: Value) -> String {
    if statement["Effect"].is_null() {
        statement["Effect"] = "Deny".into();
    }
    if kind != PolicyKind::Identity {
        statement["Principal"] = json!({ "AWS": "*" });
    }
    json!({ "Version": "2012-10-17", "Statement": statement }).to_string()
}

/// Each row is a statement and its cause, which is empty if the statement can apply.
fn check(kind: PolicyKind, arn: Option<&str>, rows: &[(Value, &str)]) {
    for (statement, cause) in rows {
        let expected = (!cause.is_empty()).then(|| format!("Statement 1 can never apply: {cause}."));
        let sentences = ineffective_statements(&document(kind, statement.clone()), kind, arn);
        assert_eq!(sentences, Vec::from_iter(expected), "{statement}");
    }
}

fn deny(action: &str, resource: &str) -> Value {
    json!({ "Action": action, "Resource": resource })
}

#[test]
fn ineffective_statements_of_key_policies() {
    let other_action = "its Action matches no action that this key's policy decides";
    let rows = [
        (deny("kms:Decrypt", ALIAS), NAMES_ALIAS),
        (deny("*", "arn:aws:kms:*:*:alias/*"), NAMES_ALIAS),
        (deny("kms:*", SECRET), "its Resource does not match this key"),
        (deny("kms: Decrypt", "*"), "its Action has a space, and matches no action"),
        (deny("kms:Decrpyt", "*"), UNKNOWN),
        (deny("kms:ReEncrypt", "*"), UNKNOWN),
        (deny("kms:ListKeys", "*"), other_action),
        (deny("s3:GetObject", "*"), other_action),
        (json!({ "Action": "kms:Decrypt" }), "it has no Resource"),
        (json!({ "Resource": "*" }), "it has no Action"),
        (
            json!({ "NotAction": "kms:*", "Resource": "*" }),
            "its NotAction excludes every action that this policy decides",
        ),
        (deny("KMS:de?rypt", KEY), ""),
        (deny("kms:SynchronizeMultiRegionKey", "*"), ""),
        (deny("kms:Decrypt", "arn:aws:kms:us-east-1:111122223333"), ""),
        (deny("kms:Decrypt", "arn:aws:kms:*:key/*"), ""),
        (json!({ "Action": ["kms: Decrypt", "kms:Encrypt"], "Resource": [ALIAS, KEY] }), ""),
        (json!({ "NotAction": "kms:Decrpyt", "NotResource": ALIAS }), ""),
    ];
    check(PolicyKind::Key, Some(KEY), &rows);
    check(PolicyKind::Key, None, &rows);

    let other_key = deny("kms:Decrypt", "arn:aws:kms:us-east-1:111122223333:key/other");
    check(PolicyKind::Key, Some(KEY), &[(other_key.clone(), "its Resource does not match this key")]);
    check(PolicyKind::Key, None, &[(other_key, "")]);
}

#[test]
fn ineffective_statements_of_secrets_and_parameters() {
    let read = "secretsmanager:GetSecretValue";
    let excluded = "its NotResource excludes every resource that this policy covers";
    let rows = [
        (deny(read, SECRET.trim_end_matches("-AbCdEf")), "its Resource does not match this secret"),
        (
            deny("secretsmanager:BatchGetSecretValue", "*"),
            "its Action matches no action that this secret's policy decides",
        ),
        (json!({ "Action": read, "NotResource": SECRET.replace("us-east-1", "*") }), excluded),
        // These two apply to a replica.
        (deny(read, &SECRET.replace("us-east-1", "eu-west-1")), ""),
        (json!({ "Action": read, "NotResource": SECRET }), ""),
    ];
    check(PolicyKind::Resource, Some(SECRET), &rows);

    let rows = [
        (deny("ssm:GetParameter", &format!("{PARAMETER}/*")), "its Resource does not match this parameter"),
        (json!({ "Action": "ssm:*", "NotResource": PARAMETER }), excluded),
        (deny("ssm:Get*", "arn:aws:ssm:*:*:parameter/shop/*"), ""),
    ];
    check(PolicyKind::Resource, Some(PARAMETER), &rows);

    // The policy of an event bus also covers its rules.
    let bus = "arn:aws:events:us-east-1:111122223333:event-bus/a";
    check(PolicyKind::Resource, Some(bus), &[(deny("events:PutRule", "arn:aws:events:*:*:rule/a/*"), "")]);
}

#[test]
fn ineffective_statements_of_trust_policies() {
    let other_action = "its Action matches no action that this role's policy decides";
    let rows = [
        (json!({ "Action": "sts:AsumeRole" }), UNKNOWN),
        (json!({ "Action": "sts:GetFederationToken" }), other_action),
        (json!({ "Action": "sts:TagSession" }), ""),
        (json!({ "Action": "sts:AssumeRoleWithSAML" }), ""),
    ];
    check(PolicyKind::Trust, None, &rows);
}

#[test]
fn ineffective_statements_of_identity_policies() {
    let allow = |resource: &str| json!({ "Effect": "Allow", "Action": "ssm:GetParameter", "Resource": resource });
    let rows = [
        (deny("kms:Decrypt", ALIAS), NAMES_ALIAS),
        (deny("ssm:GetParamter", "*"), UNKNOWN),
        (deny("s3: GetObject", "*"), "its Action has a space, and matches no action"),
        (deny("secretsmanager:*", PARAMETER), OTHER_TYPE),
        (deny("secretsmanager:BatchGetSecretValue", SECRET), OTHER_TYPE),
        (deny("ssm:GetParameter", "arn:aws:ssm:*:*:/shop/*"), OTHER_TYPE),
        (allow("arn:aws:ssm:*:*:${aws:username}"), ""),
        (allow("arn:aws:ssm:*:*:document/${aws:username}"), OTHER_TYPE),
        (allow("arn:aws:ssm:us-east-1:111122223333"), OTHER_TYPE),
        (deny("kms:DeleteAlias", ALIAS), ""),
        (deny("secretsmanager:ListSecrets", "arn:aws:secretsmanager:*:*:secret:*"), ""),
        (deny("sns:Publish", "arn:aws:sns:*:*:alerts"), ""),
        (deny("ssm:SendCommand", "arn:aws:ec2:*:*:instance/*"), ""),
        (deny("s3:GetObject", "arn:aws:s3:::bucket/*"), ""),
        (json!({ "NotAction": "kms:*", "Resource": "arn:aws:s3:::bucket/*" }), ""),
    ];
    check(PolicyKind::Identity, None, &rows);
}

#[test]
fn ineffective_statements_have_their_number_and_sid() {
    let statement = |sid, action| json!({ "Sid": sid, "Effect": "Deny", "Action": action, "Resource": "*" });
    let text = json!({ "Statement": [statement("A", "kms:Sign"), statement("B", "kms:Sing")] }).to_string();
    let expected = format!("Statement 2 (\"B\") can never apply: {UNKNOWN}.");
    assert_eq!(ineffective_statements(&text, PolicyKind::Identity, None), [expected]);
}

#[test]
fn ineffective_statements_says_what_it_did_not_check() {
    let invalid = "The policy was not checked, because it is not valid: EOF while parsing an object at line 1 column 1";
    assert_eq!(ineffective_statements("{", PolicyKind::Key, None), [invalid]);

    let text = document(PolicyKind::Identity, json!({ "Action": vec!["iam:*q"; 10_000], "Resource": "*" }));
    let too_many = "Statement 1 and those after it were not checked: the policy has too many patterns.";
    assert_eq!(ineffective_statements(&text, PolicyKind::Identity, None), [too_many]);
}

/// Replaces parts of `text` from byte `start` on by wildcards or a wrong letter, or removes them.
fn mutations(text: &'static str, start: usize) -> impl Strategy<Value = String> {
    let edit = (start..text.len(), 0..20_usize, prop::sample::select(vec!["*", "?", "x", ""]));
    prop::collection::vec(edit, 0..3).prop_map(move |edits| {
        let mut text = text.to_owned();
        for (at, length, replacement) in edits {
            text.replace_range(at.min(text.len())..(at + length).min(text.len()), replacement);
        }
        text
    })
}

proptest! {
    #[test]
    fn ineffective_statements_never_deny_a_request(
        action in mutations("kms:Decrypt", "kms:".len()),
        resource in mutations(KEY, "arn:aws:kms:".len()),
        action_element in prop::sample::select(vec!["Action", "NotAction"]),
        resource_element in prop::sample::select(vec!["Resource", "NotResource"]),
    ) {
        let statement = json!({ action_element: action, resource_element: resource });
        let principal = alice(&[]);
        let keys = |_: &str| None::<Vec<String>>;
        let request =
            Request { principal: &principal, action: "kms:Decrypt", resource: KEY, resource_account: ACCOUNT, keys: &keys };
        let identity = [parse(PolicyKind::Identity, &document(PolicyKind::Identity, statement.clone())).into()];
        let decision = decide(&request, &Policies { identity: &identity, ..Policies::default() });

        if matches!(decision, Decision::Denied(Denial::Explicit(_))) {
            for (kind, arn) in [(PolicyKind::Identity, None), (PolicyKind::Key, None), (PolicyKind::Key, Some(KEY))] {
                let sentences = ineffective_statements(&document(kind, statement.clone()), kind, arn);
                prop_assert!(sentences.is_empty(), "{:?}", sentences);
            }
        }
    }
}
