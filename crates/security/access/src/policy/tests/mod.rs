//! Table-driven tests of the policy language, and their fixtures. Tests link to their rule in AWS's documentation.

mod conditions;
mod decisions;
mod ineffective;
mod language;
mod patterns;
mod principals;
mod reference;

use super::{Decision, Policies, Policy, PolicyKind, Principal, PrincipalKind, Request, decide};

const ACCOUNT: &str = "111122223333";
const OTHER_ACCOUNT: &str = "444455556666";
const ALICE_ID: &str = "AIDACKCEVSQ6C2EXAMPLE";
const KEY: &str = "arn:aws:kms:us-east-1:111122223333:key/1234abcd";

/// The IAM user Alice, with these principal tags.
fn alice(tags: &[(String, String)]) -> Principal<'_> {
    Principal {
        account: ACCOUNT,
        kind: PrincipalKind::User,
        arn: "arn:aws:iam::111122223333:user/team/Alice",
        user_id: ALICE_ID,
        tags,
    }
}

fn parse(kind: PolicyKind, text: &str) -> Policy {
    Policy::parse(kind, text).unwrap_or_else(|error| panic!("{error:?} in {text}"))
}

/// A policy with one statement that allows everything, restricted by a JSON member such as `"Condition": {...}`.
fn allow(member: &str) -> String {
    statement("Allow", member)
}

// As `allow`, with any effect. Returns a whole policy.
fn statement(effect: &str, member: &str) -> String {
    let text =
        r#"{"Version": "2012-10-17", "Statement": {"Effect": "EFFECT", "Action": "*", "Resource": "*", MEMBER}}"#;
    text.replace("EFFECT", effect).replace("MEMBER", member)
}

/// True if Alice may encrypt with this policy alone.
fn allows(policy: &str, keys: &dyn super::Keys) -> bool {
    // The `*` lets tests check that the value of a variable is not read as a wildcard.
    let tags = [("Team".to_owned(), "Blue*".to_owned())];
    let principal = alice(&tags);
    let request =
        Request { principal: &principal, action: "kms:Encrypt", resource: KEY, resource_account: ACCOUNT, keys };
    let identity = [parse(PolicyKind::Identity, policy).into()];
    decide(&request, &Policies { identity: &identity, ..Policies::default() }) == Decision::Allowed
}
