//! Wildcards, variables and case.

use super::{allow, allows, parse, statement};
use crate::policy::{Decision, Policies, PolicyKind, Request, decide};
use proptest::prelude::*;

/// A simple recursive wildcard matcher, as the oracle for the real one.
fn naive(pattern: &[char], value: &[char]) -> bool {
    match (pattern, value) {
        ([], []) => true,
        (['*', rest @ ..], _) => naive(rest, value) || (!value.is_empty() && naive(pattern, &value[1..])),
        (['?', rest @ ..], [_, value @ ..]) => naive(rest, value),
        ([letter, rest @ ..], [other, value @ ..]) => letter == other && naive(rest, value),
        _ => false,
    }
}

// True if the real matcher accepts the value in a StringLike condition.
fn like(pattern: &str, value: &str) -> bool {
    let policy = allow(&format!(r#""Condition": {{"StringLike": {{"a:b": "{pattern}"}}}}"#));
    allows(&policy, &|_: &str| Some(vec![value.to_owned()]))
}

#[test]
fn wildcards_match_as_the_plainest_matcher_does() {
    for (pattern, value) in [
        ("*", ""),
        ("?", ""),
        ("?", "é"),
        ("a*", "a"),
        ("*a", "ba"),
        ("a*a", "a"),
        ("*ab*ab*", "abab"),
        ("*ab*ab*", "aba"),
        ("*?b", "b"),
        ("*?b", "ab"),
        ("*a?c*", "abbabc"),
        ("*a?c*", "aabac"),
        ("a**b", "ab"),
        ("*aab", "aaab"),
        ("??*", "a"),
    ] {
        let letters = |text: &str| text.chars().collect::<Vec<_>>();
        assert_eq!(like(pattern, value), naive(&letters(pattern), &letters(value)), "{pattern} {value}");
    }
}

proptest! {
    #[test]
    fn wildcards_match_as_the_plainest_matcher_does_anywhere(pattern in "[ab*?]{0,9}", value in "[ab]{0,12}") {
        let letters = |text: &str| text.chars().collect::<Vec<_>>();
        prop_assert_eq!(like(&pattern, &value), naive(&letters(&pattern), &letters(&value)));
    }
}

/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_variables.html>
#[test]
fn variables_are_text_and_never_patterns() {
    // Alice's tag Team is `Blue*`.
    // Rows: the operator, the value in the policy, the value in the request, whether the request is allowed.
    for (operator, pattern, value, expected) in [
        ("StringLike", "${aws:username}", "Alice", true),
        ("StringEquals", "x-${aws:username}-y", "x-Alice-y", true),
        ("StringEquals", "${AWS:UserName}", "Alice", true),
        ("StringEquals", "${ aws:username }", "Alice", true),
        ("StringLike", "${aws:PrincipalTag/Team}", "Blue*", true),
        ("StringLike", "${aws:PrincipalTag/team}", "Blue*", true),
        ("StringLike", "${aws:PrincipalTag/Team}", "Blueberry", false),
        ("StringLike", "${aws:PrincipalTag/Team}*", "Blue*berry", true),
        // These variables are escapes for literal characters.
        ("StringLike", "${*}${?}${$}", "*?$", true),
        ("StringLike", "${*}", "x", false),
        ("StringEquals", "${*}", "*", true),
        // A variable without a value matches nothing, not even the empty text.
        ("StringLike", "${aws:PrincipalTag/None}*", "x", false),
        // The quoted string is the variable's default value.
        ("StringLike", "${aws:PrincipalTag/None, 'x'}", "x", true),
        ("StringLike", "${aws:PrincipalTag/None, '*'}", "x", false),
        ("StringLike", "${aws:PrincipalTag/None, ''}*", "x", true),
        ("StringLike", "${aws:PrincipalTag/Team, 'x'}", "x", false),
        ("StringNotLike", "${aws:PrincipalTag/None}", "x", false),
        ("StringNotLike", "${aws:username}", "x", true),
        ("StringEqualsIgnoreCase", "${aws:username}", "ALICE", true),
        ("StringEquals", "${aws:username}", "ALICE", false),
        ("ArnLike", "${aws:PrincipalArn}", "arn:aws:iam::111122223333:user/team/Alice", true),
        ("ArnLike", "arn:aws:iam::${aws:PrincipalAccount}:user/*", "arn:aws:iam::111122223333:user/Bob", true),
        // A key with several values cannot be used as a variable.
        ("StringEquals", "${aws:TagKeys}", "a", false),
    ] {
        let policy = allow(&format!(r#""Condition": {{"{operator}": {{"a:b": "{pattern}"}}}}"#));
        let keys = |key: &str| match key {
            "a:b" => Some(vec![value.to_owned()]),
            "aws:TagKeys" => Some(vec!["a".to_owned(), "b".to_owned()]),
            _ => None,
        };
        assert_eq!(allows(&policy, &keys), expected, "{operator} {pattern} {value}");
    }
}

#[test]
fn an_undefined_variable_closes_a_statement() {
    let keys = |key: &str| (key == "a:b").then(|| vec!["x".to_owned()]);
    // Alice has no tag "None", so the variable is undefined.
    let condition =
        |operator: &str| format!(r#""Condition": {{"{operator}": {{"a:b": "${{aws:PrincipalTag/None}}"}}}}"#);
    // Builds a policy of an Allow for everything and the statement of the policy `second`.
    let both = |second: &str| {
        let first = r#"{"Effect": "Allow", "Action": "*", "Resource": "*"}"#;
        let second =
            second.split_once("\"Statement\": ").and_then(|(_, rest)| rest.strip_suffix('}')).expect("one statement");
        format!(r#"{{"Version": "2012-10-17", "Statement": [{first}, {second}]}}"#)
    };

    // The variable equals nothing, so this Deny does not apply.
    assert!(allows(&both(&statement("Deny", &condition("StringEquals"))), &keys));

    // A negated condition fails closed: the Deny applies, and the Allow does not.
    assert!(!allows(&both(&statement("Deny", &condition("StringNotEquals"))), &keys));
    assert!(!allows(&allow(&condition("StringNotEquals")), &keys));
}

#[test]
fn only_the_latest_version_has_variables() {
    let tags = [];
    let principal = super::alice(&tags);
    for (version, value, expected) in
        [("2012-10-17", "Alice", true), ("2008-10-17", "Alice", false), ("2008-10-17", "${aws:username}", true)]
    {
        let policy = format!(
            r#"{{"Version": "{version}", "Statement": {{"Effect": "Allow", "Principal": "*", "Action": "*", "Resource": "*",
                "Condition": {{"StringEquals": {{"a:b": "${{aws:username}}"}}}}}}}}"#
        );
        let keys = |_: &str| Some(vec![value.to_owned()]);
        let request = Request {
            principal: &principal,
            action: "kms:Encrypt",
            resource: super::KEY,
            resource_account: super::ACCOUNT,
            keys: &keys,
        };
        let policy = parse(PolicyKind::Key, &policy);
        let decision = decide(&request, &Policies { resource: Some(&policy), ..Policies::default() });
        assert_eq!(decision == Decision::Allowed, expected, "{version} {value}");
    }
}

/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_action.html>,
/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_resource.html>
#[test]
fn actions_ignore_case_and_resources_do_not() {
    for (element, value, expected) in [
        ("Action", "kms:Encrypt", true),
        ("Action", "KMS:encrypt", true),
        ("Action", "kms:Enc*", true),
        ("Action", "kms:?ncrypt", true),
        ("Action", "kms:Decrypt", false),
        ("Action", "kms:Encrypt?", false),
        ("NotAction", "kms:ENCRYPT", false),
        ("NotAction", "kms:Decrypt", true),
        ("Resource", "arn:aws:kms:us-east-1:111122223333:key/1234abcd", true),
        ("Resource", "arn:aws:kms:us-east-1:111122223333:key/1234ABCD", false),
        ("Resource", "arn:aws:kms:*:111122223333:key/*", true),
        ("Resource", "arn:aws:kms:*:444455556666:key/*", false),
        // A `*` matches colons too.
        ("Resource", "arn:aws:kms:*", true),
        ("Resource", "arn:aws:kms:*:*:key/${aws:username}", false),
        ("NotResource", "arn:aws:kms:*:*:key/*", false),
        ("NotResource", "arn:aws:kms:*:*:alias/*", true),
        ("NotResource", "arn:aws:kms:*:*:key/${aws:PrincipalTag/None}", false),
    ] {
        let other = if element.ends_with("Action") { "Resource" } else { "Action" };
        let policy = format!(
            r#"{{"Version": "2012-10-17", "Statement": {{"Effect": "Allow", "{element}": "{value}", "{other}": "*"}}}}"#
        );
        assert_eq!(allows(&policy, &|_: &str| None), expected, "{element} {value}");
    }
}

/// Returns whether an Allow with this element applies to the key, and whether a Deny does.
fn applies(element: &str, value: &str, keys: &dyn crate::policy::Keys) -> (bool, bool) {
    let statement = |effect: &str| format!(r#"{{"Effect": "{effect}", "Action": "*", "{element}": "{value}"}}"#);
    let policy = |statements: &str| format!(r#"{{"Version": "2012-10-17", "Statement": [{statements}]}}"#);
    let with_deny = format!(r#"{{"Effect": "Allow", "Action": "*", "Resource": "*"}}, {}"#, statement("Deny"));
    (allows(&policy(&statement("Allow")), keys), !allows(&policy(&with_deny), keys))
}

#[test]
fn missing_fields_of_a_short_arn_only_take_access_away() {
    const FAILS_CLOSED: [(bool, bool); 2] = [(false, true), (false, true)];
    const MATCHES: [(bool, bool); 2] = [(true, true), (false, false)];
    const DIFFERS: [(bool, bool); 2] = [(false, false), (true, true)];
    for (arn, expected) in [
        ("arn:aws:kms:us-east-1:111122223333", FAILS_CLOSED),
        ("arn:aws:kms:us-east-1:111122223333:", FAILS_CLOSED),
        ("arn:aws:kms:*:111122223333", FAILS_CLOSED),
        ("arn:aws:kms:us-east-1", FAILS_CLOSED),
        ("arn:aws:kms:us-east-1:", FAILS_CLOSED),
        ("arn:aws:kms:", FAILS_CLOSED),
        ("arn:aws:kms:us-*", MATCHES),
        ("arn:aws:kms:*abcd", MATCHES),
        ("arn:aws:kms:us-east-1:444455556666", DIFFERS),
        ("arn:aws:kms:us-east-1:1111", DIFFERS),
        ("arn:aws:kms:us-east-1:111122223333:key", DIFFERS),
        ("arn:aws:ssm:us-east-1", DIFFERS),
    ] {
        assert_eq!(
            ["Resource", "NotResource"].map(|element| applies(element, arn, &|_: &str| None)),
            expected,
            "{arn}"
        );
    }
}

#[test]
fn a_condition_rejects_a_short_arn() {
    let text = super::allow(r#""Condition": {"ArnLike": {"aws:SourceArn": "arn:aws:sns:us-east-1:111122223333"}}"#);
    assert!(crate::policy::Policy::parse(crate::policy::PolicyKind::Identity, &text).is_err());
}

#[test]
fn a_withheld_variable_in_a_resource_fails_closed() {
    for element in ["Resource", "NotResource"] {
        let keys = |_: &str| crate::policy::withheld();
        assert_eq!(applies(element, "arn:aws:kms:*:*:key/${a:b}", &keys), (false, true), "{element}");
    }
}
