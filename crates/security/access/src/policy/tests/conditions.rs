//! Condition operators.

use super::{allow, allows};
use std::cell::Cell;

/// Evaluates `"operator": {"a:b": policy}` for these values of `a:b`, in an Allow and in a Deny.
/// Returns whether the Allow applies, and whether the Deny does. So `(false, true)` means that it fails closed.
fn holds(operator: &str, policy: &str, request: Option<&[&str]>) -> (bool, bool) {
    let values = |key: &str| request.filter(|_| key == "a:b").map(|all| all.iter().map(ToString::to_string).collect());
    let condition = format!(r#""Condition": {{"{operator}": {{"a:b": {policy}}}}}"#);
    let allowed = allows(&allow(&condition), &values);

    let deny = format!(
        r#"{{"Version": "2012-10-17", "Statement": [{{"Effect": "Allow", "Action": "*", "Resource": "*"}},
            {{"Effect": "Deny", "Action": "*", "Resource": "*", {condition}}}]}}"#
    );
    (allowed, !allows(&deny, &values))
}

/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html>
#[test]
fn every_operator_compares_as_documented() {
    // Rows: the operator, the value in the policy, the value in the request, whether the condition holds.
    for (operator, policy, value, expected) in [
        ("StringEquals", r#""a""#, "a", true),
        ("StringEquals", r#""a""#, "A", false),
        ("StringEquals", r#"["x", "a"]"#, "a", true),
        ("StringEquals", r#""a*""#, "a*", true),
        ("StringEquals", r#""a*""#, "ab", false),
        ("StringEquals", "true", "true", true),
        ("StringEquals", "12", "12", true),
        ("StringNotEquals", r#"["x", "a"]"#, "a", false),
        ("StringNotEquals", r#"["x", "a"]"#, "b", true),
        ("StringEqualsIgnoreCase", r#""Straße""#, "STRAßE", true),
        ("StringNotEqualsIgnoreCase", r#""a""#, "A", false),
        ("StringLike", r#""a*c?""#, "abcd", true),
        ("StringLike", r#""A*""#, "abcd", false),
        ("StringNotLike", r#""a*""#, "abcd", false),
        ("NumericEquals", r#""10""#, "10.0", true),
        ("NumericEquals", "10", "10", true),
        ("NumericEquals", r#""0""#, "-0", true),
        ("NumericNotEquals", r#""10""#, "10", false),
        ("NumericLessThan", r#""10""#, "9.5", true),
        ("NumericLessThan", r#""10""#, "10", false),
        ("NumericLessThanEquals", r#""10""#, "10", true),
        ("NumericGreaterThan", r#""-1""#, "0", true),
        ("NumericGreaterThan", r#""9""#, "10", true),
        ("NumericGreaterThanEquals", r#""10""#, "9", false),
        ("DateEquals", r#""2020-01-01""#, "2020-01-01T00:00:00Z", true),
        ("DateEquals", r#""2020-01""#, "2020-01-01T01:00:00+01:00", true),
        ("DateEquals", r#""2020-01-01T00:00Z""#, "1577836800", true),
        ("DateEquals", r#""2020-01-01T00:00:00""#, "1577836800", true),
        ("DateEquals", "1577836800", "2019-12-31T19:00:00-05:00", true),
        ("DateNotEquals", r#""2020-01-01""#, "2020-01-01T00:00:00.5Z", true),
        ("DateLessThan", r#""2020-01-01T00:00:01Z""#, "2020-01-01T00:00:00Z", true),
        ("DateLessThanEquals", r#""2020-01-01T00:00:00Z""#, "2020-01-01T00:00:00Z", true),
        ("DateGreaterThan", r#""2020-01-01T00:00:00Z""#, "2020-01-01T00:00:00Z", false),
        ("DateGreaterThanEquals", r#""2020-01-01T00:00:00Z""#, "2020-01-01T00:00:00Z", true),
        ("Bool", r#""true""#, "true", true),
        ("Bool", "false", "false", true),
        ("Bool", r#""False""#, "false", true),
        ("Bool", r#""true""#, "false", false),
        ("BinaryEquals", r#""QmluYXJ5""#, "QmluYXJ5", true),
        ("BinaryEquals", r#""QmluYXJ5""#, "QmluYXI=", false),
        ("IpAddress", r#""203.0.113.0/24""#, "203.0.113.255", true),
        ("IpAddress", r#""203.0.113.77/24""#, "203.0.113.1", true),
        ("IpAddress", r#""203.0.113.0/24""#, "203.0.114.0", false),
        ("IpAddress", r#""203.0.113.0/24""#, "203.0.113.0/16", false),
        ("IpAddress", r#""203.0.113.7""#, "203.0.113.7", true),
        ("IpAddress", r#""203.0.113.7""#, "203.0.113.6", false),
        ("IpAddress", r#""0.0.0.0/0""#, "203.0.113.6", true),
        ("IpAddress", r#""0.0.0.0/0""#, "2001:db8::1", false),
        ("IpAddress", r#""::/0""#, "203.0.113.6", false),
        ("IpAddress", r#"["203.0.113.0/24", "2001:DB8:1234:5678::/64"]"#, "2001:db8:1234:5678::9", true),
        ("IpAddress", r#""2001:DB8:1234:5678::/64""#, "2001:db8:1234:5679::9", false),
        // A dual-stack socket shows IPv4 addresses like this.
        ("IpAddress", r#""203.0.113.0/24""#, "::ffff:203.0.113.9", true),
        ("NotIpAddress", r#""203.0.113.0/24""#, "203.0.113.9", false),
        ("NotIpAddress", r#""203.0.113.0/24""#, "203.0.114.9", true),
        (
            "ArnLike",
            r#""arn:aws:sns:*:111122223333:finance-*""#,
            "arn:aws:sns:us-east-2:111122223333:finance-a:b",
            true,
        ),
        (
            "ArnEquals",
            r#""arn:aws:sns:*:111122223333:finance-*""#,
            "arn:aws:sns:us-east-2:111122223333:finance-a",
            true,
        ),
        // ARNs are compared field by field, so the `*` of the Region cannot skip the other account.
        (
            "ArnLike",
            r#""arn:aws:someservice:*:111122223333:finance/*""#,
            "arn:aws:someservice:us-east-2:999999999999:store/abc:111122223333:finance/document.txt",
            false,
        ),
        ("ArnLike", r#""*""#, "arn:aws:sns:us-east-2:111122223333:x", true),
        ("ArnLike", r#""arn:aws:SNS:*:*:*""#, "arn:aws:sns:us-east-2:111122223333:x", false),
        ("ArnNotLike", r#""arn:aws:sns:*:*:*""#, "arn:aws:sns:us-east-2:111122223333:x", false),
        ("ArnNotEquals", r#""arn:aws:sns:*:*:*""#, "arn:aws:sqs:us-east-2:111122223333:x", true),
        ("Null", r#""true""#, "a", false),
        ("Null", r#""false""#, "a", true),
        ("Null", r#"["true", "false"]"#, "a", true),
    ] {
        assert_eq!(holds(operator, policy, Some(&[value])), (expected, expected), "{operator} {policy} {value}");
    }
}

/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html#Conditions_IfExists>
#[test]
fn a_missing_key_fails_operators_that_are_not_negated() {
    for (operator, policy, expected) in [
        ("StringEquals", r#""a""#, false),
        ("StringEqualsIfExists", r#""a""#, true),
        ("StringNotEquals", r#""a""#, true),
        ("StringNotEqualsIfExists", r#""a""#, true),
        ("NotIpAddress", r#""10.0.0.0/8""#, true),
        ("ArnNotLike", r#""*""#, true),
        ("BoolIfExists", r#""true""#, true),
        ("Bool", r#""false""#, false),
        ("NumericLessThan", r#""1""#, false),
        ("ForAllValues:StringEquals", r#""a""#, true),
        ("ForAnyValue:StringEquals", r#""a""#, false),
        ("ForAllValues:StringEqualsIfExists", r#""a""#, true),
        ("ForAnyValue:StringNotEquals", r#""a""#, false),
        ("Null", r#""true""#, true),
        ("Null", r#""false""#, false),
    ] {
        assert_eq!(holds(operator, policy, None), (expected, expected), "{operator}");
        assert_eq!(holds(operator, policy, Some(&[])), (expected, expected), "{operator} without values");
    }
}

/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition_examples-multi-valued-context-keys.html>
#[test]
fn set_operators_compare_every_value() {
    for (operator, policy, values, expected) in [
        ("ForAllValues:StringEquals", r#"["a", "b"]"#, &["a", "b", "a"] as &[&str], true),
        ("ForAllValues:StringEquals", r#"["a", "b"]"#, &["a", "c"], false),
        ("ForAnyValue:StringEquals", r#"["a", "b"]"#, &["c", "b"], true),
        ("ForAnyValue:StringEquals", r#"["a", "b"]"#, &["c"], false),
        ("ForAllValues:StringNotLike", r#""key1*""#, &["key1:hr", "key1:personnel"], false),
        ("ForAllValues:StringNotLike", r#""key1*""#, &["key2:audit"], true),
        ("ForAllValues:StringNotLike", r#""key1*""#, &["key1:hr", "key2:audit"], false),
        ("ForAnyValue:StringNotLike", r#""key1*""#, &["key1:hr", "key2:audit"], true),
        ("ForAnyValue:NumericLessThan", "5", &["7", "3"], true),
    ] {
        assert_eq!(holds(operator, policy, Some(values)), (expected, expected), "{operator} {policy} {values:?}");
    }
}

/// Undefined cases and values that cannot be compared never allow a request.
#[test]
fn in_doubt_an_allow_fails_and_a_deny_holds() {
    for (operator, policy, values) in [
        // Several values without a set operator.
        ("StringEquals", r#""a""#, &["a", "b"] as &[&str]),
        ("StringNotEquals", r#""a""#, &["a", "b"]),
        // Values that do not parse as the operator's type.
        ("NumericLessThan", r#""5""#, &["few"]),
        ("NumericNotEquals", r#""5""#, &["five"]),
        ("Bool", r#""true""#, &["1"]),
        ("DateLessThan", r#""2020-01-01""#, &["yesterday"]),
        ("DateLessThan", r#""2020-01-01""#, &["2019-01-01T00:00:00-99:99"]),
        ("IpAddress", r#""10.0.0.0/8""#, &["localhost"]),
        ("NotIpAddress", r#""10.0.0.0/8""#, &["localhost"]),
        ("ArnNotLike", r#""arn:aws:iam::111122223333:role/a""#, &["a"]),
        // AWS documents an empty text as no value: then ForAllValues holds and ForAnyValue fails.
        ("ForAllValues:StringEquals", r#""a""#, &[""]),
    ] {
        assert_eq!(holds(operator, policy, Some(values)), (false, true), "{operator} {policy} {values:?}");
    }

    assert_eq!(holds("ForAnyValue:StringLike", r#""*""#, Some(&[""])), (false, true));
    // No doubt here: the condition fails whether or not the empty string counts as a value.
    assert_eq!(holds("ForAnyValue:StringLike", r#""a""#, Some(&[""])), (false, false));
}

/// The work of a request is bounded. Beyond the limit, the request is denied.
#[test]
fn a_request_that_costs_too_much_is_rejected() {
    // Ten patterns on a long value stay within `POLICY_STEPS_MAX`.
    let value = "a".repeat(8_192);
    let few = format!("[{}]", [r#""*ab*""#; 10].join(","));
    assert_eq!(holds("StringNotLike", &few, Some(&[&value])), (true, true));
    assert_eq!(holds("StringLike", &few, Some(&[&value])), (false, false));

    // A thousand exceed it, so the operator and its negation both fail closed.
    for pattern in ["*ab*", "*${a:b}b*", "*a?b*"] {
        let many = format!("[{}]", vec![format!("{pattern:?}"); 1_000].join(","));
        assert_eq!(holds("StringNotLike", &many, Some(&[&value])), (false, true), "{pattern}");
        assert_eq!(holds("StringLike", &many, Some(&[&value])), (false, true), "{pattern}");
    }

    // Copying the values of variables counts too.
    let many = format!("[{}]", vec![r#""${a:b}b""#; 1_000].join(","));
    assert_eq!(holds("StringNotEquals", &many, Some(&[&value])), (false, true));

    // Many short values count as much as a long one.
    let values = vec!["a"; 2_000];
    let many = format!("[{}]", vec![r#""b""#; 1_000].join(","));
    assert_eq!(holds("ForAllValues:StringNotEquals", &many, Some(&values)), (false, true));
}

/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-logic-multiple-context-keys-or-values.html>
#[test]
fn all_conditions_of_a_statement_must_hold() {
    let keys = |key: &str| match key {
        "kms:ViaService" => Some(vec!["ssm.us-east-1.amazonaws.com".to_owned()]),
        "aws:SourceIp" => Some(vec!["10.1.2.3".to_owned()]),
        _ => None,
    };
    for (condition, expected) in [
        (
            r#"{"StringEquals": {"kms:viaservice": "ssm.us-east-1.amazonaws.com"}, "IpAddress": {"AWS:SourceIP": "10.0.0.0/8"}}"#,
            true,
        ),
        (r#"{"StringEquals": {"kms:ViaService": "x"}, "IpAddress": {"aws:SourceIp": "10.0.0.0/8"}}"#, false),
        (r#"{"StringEquals": {"kms:ViaService": "ssm.us-east-1.amazonaws.com", "aws:username": "Bob"}}"#, false),
        ("{}", true),
    ] {
        assert_eq!(allows(&allow(&format!(r#""Condition": {condition}"#)), &keys), expected, "{condition}");
    }
}

/// The keys of a request cannot override those of the principal.
#[test]
fn keys_of_the_principal_cannot_be_forged() {
    // The caller is Alice, but the request claims "Bob" for every key.
    let forged = |_: &str| Some(vec!["Bob".to_owned()]);
    for key in ["aws:username", "aws:PrincipalTag/None", "aws:PrincipalTag/Team", "aws:userid", "aws:PrincipalArn"] {
        let policy = allow(&format!(r#""Condition": {{"StringEquals": {{"{key}": "Bob"}}}}"#));
        assert!(!allows(&policy, &forged), "{key}");
    }
}

/// Every look-up copies the values, so the work limit must stop the look-ups long before the 1,000th statement.
#[test]
fn long_lists_of_values_are_looked_up_a_few_times() {
    for condition in
        [r#""StringEquals": {"a:b": "y"}"#, r#""Null": {"a:b": "true"}"#, r#""StringEquals": {"a:c": "${a:b}"}"#]
    {
        let statement =
            format!(r#"{{"Effect": "Allow", "Action": "*", "Resource": "*", "Condition": {{{condition}}}}}"#);
        let policy = format!(r#"{{"Version": "2012-10-17", "Statement": [{}]}}"#, vec![statement; 1_000].join(","));

        let looked_up = Cell::new(0);
        let keys = |key: &str| {
            looked_up.set(looked_up.get() + 1);
            Some(vec!["x".to_owned(); if key == "a:b" { 100_000 } else { 1 }])
        };
        assert!(!allows(&policy, &keys));
        assert!(looked_up.get() < 20, "{condition}");
    }
}

#[test]
fn for_any_value_if_exists_fails_closed_without_the_key() {
    for operator in ["ForAnyValue:StringEqualsIfExists", "ForAnyValue:StringNotLikeIfExists"] {
        assert_eq!(holds(operator, r#""a""#, None), (false, true), "{operator}");
        assert_eq!(holds(operator, r#""a""#, Some(&[])), (false, true), "{operator} without values");
    }
    assert_eq!(holds("ForAnyValue:StringEqualsIfExists", r#""a""#, Some(&["a", "b"])), (true, true));
    assert_eq!(holds("ForAnyValue:StringEqualsIfExists", r#""a""#, Some(&["b"])), (false, false));
}
