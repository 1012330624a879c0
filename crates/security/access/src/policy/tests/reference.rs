//! Compares decisions with a second evaluator, written in Python from AWS's documentation: `tests/python/policy_reference.py`.
//!
//! The seed comes from the commit. `LOCKSTEP_TEST_SEED` replaces it, and `LOCKSTEP_POLICY_PAIRS` makes a longer run.

#[path = "../../../../../../tests/src/seed.rs"]
mod seed;

use crate::policy::{Decision, Denial, Policies, Policy, PolicyKind, Principal, PrincipalKind, Request, decide};
use serde_json::Value;
use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};
use std::sync::Arc;

// Default number of decisions to compare. Each is a pair of a request and its policies.
const PAIRS: u64 = 20_000;

fn env_number(variable: &str) -> Option<u64> {
    std::env::var(variable).ok().map(|text| text.parse().unwrap_or_else(|_| panic!("{variable} is a number")))
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("{value} is a text"))
}

fn list<T>(value: &Value, read: impl Fn(&Value) -> T) -> Vec<T> {
    value.as_array().unwrap_or_else(|| panic!("{value} is a list")).iter().map(read).collect()
}

fn identity(value: &Value) -> Arc<Policy> {
    Arc::new(super::parse(PolicyKind::Identity, &value.to_string()))
}

/// Numbers of requests.
#[derive(Default)]
struct Counts {
    compared: u64,
    allowed: u64,
}

/// Decides the requests in one line of the script's output, and asserts that the reference agrees.
fn compare(line: &str, counts: &mut Counts) {
    let case: Value = serde_json::from_str(line).expect("the reference prints JSON");
    let given = &case["policies"];
    let optional = |name: &str| Some(&given[name]).filter(|value| !value.is_null());
    let identities = list(&given["identity"], identity);
    let boundary = optional("boundary").map(identity);
    let session = optional("session").map(|policies| list(policies, identity));
    let controls = list(&given["service_control"], |level| list(level, identity));
    let kind = if given["is_key"] == true { PolicyKind::Key } else { PolicyKind::Resource };
    let resource = optional("resource").map(|policy| super::parse(kind, &policy.to_string()));
    let policies = Policies {
        endpoint: None,
        identity: &identities,
        boundary: boundary.as_deref(),
        session: session.as_deref(),
        service_control: &controls,
        resource: resource.as_ref(),
        shared: None,
        grantee: optional("grantee").map(text),
    };

    for request in case["requests"].as_array().expect("a list of requests") {
        let decision = our_decision(request, &policies);
        assert_eq!(decision, text(&request["expected"]), "{request}\nwith {given}");
        counts.compared += 1;
        if decision == "allowed" {
            counts.allowed += 1;
        }
    }
}

// Our decision on a request, in the words of the reference.
fn our_decision(request: &Value, policies: &Policies<'_>) -> &'static str {
    let given = &request["principal"];
    // "behind" is the ARN of the role or user that a session belongs to.
    let kind = match text(&given["kind"]) {
        "root" => PrincipalKind::Root,
        "user" => PrincipalKind::User,
        "session" => PrincipalKind::RoleSession { role: text(&given["behind"]) },
        "federated" => PrincipalKind::FederatedUser { user: text(&given["behind"]), user_id: "" },
        "service" => PrincipalKind::Service,
        other => panic!("no principal is a {other}"),
    };
    let tags = given["tags"].as_object().expect("tags are an object").iter();
    let tags: Vec<_> = tags.map(|(key, value)| (key.clone(), text(value).to_owned())).collect();
    let principal = Principal {
        account: text(&given["account"]),
        kind,
        arn: text(&given["arn"]),
        user_id: text(&given["user_id"]),
        tags: &tags,
    };

    let keys = |key: &str| {
        let mut given = request["keys"].as_object()?.iter();
        let (_, values) = given.find(|(name, _)| name.eq_ignore_ascii_case(key))?;
        Some(list(values, |value| text(value).to_owned()))
    };
    let request = Request {
        principal: &principal,
        action: text(&request["action"]),
        resource: text(&request["resource"]),
        resource_account: text(&request["resource_account"]),
        keys: &keys,
    };
    match decide(&request, policies) {
        Decision::Allowed => "allowed",
        Decision::Denied(Denial::Explicit(_)) => "explicit",
        Decision::Denied(Denial::Implicit(_)) => "implicit",
    }
}

#[test]
fn decisions_agree_with_the_reference() {
    let seed = seed::seed();
    let pairs = env_number("LOCKSTEP_POLICY_PAIRS").unwrap_or(PAIRS);
    println!("LOCKSTEP_TEST_SEED={seed}");

    // The script prints one line for each random set of policies, with requests and their expected decisions.
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/python/policy_reference.py");
    let python = std::env::var("LOCKSTEP_TEST_PYTHON").unwrap_or_else(|_| "python3".to_owned());
    let mut reference = Command::new(python)
        .args([script, &seed.to_string(), &pairs.to_string()])
        .stdout(Stdio::piped())
        .spawn()
        .expect("Python starts");

    let lines = BufReader::new(reference.stdout.take().expect("a pipe")).lines();
    let mut counts = Counts::default();
    for line in lines {
        compare(&line.expect("the reference prints UTF-8"), &mut counts);
    }
    let Counts { compared, allowed } = counts;
    assert!(reference.wait().expect("the reference ends").success());

    // Each line has 8 requests: `REQUESTS_PER_POLICY` in the script.
    assert_eq!(compared, pairs.next_multiple_of(8));
    // More than 5% must be allowed. Agreement on denials alone would prove little.
    assert!(allowed * 20 > compared, "{allowed} of {compared} were allowed");
    println!("{compared} decisions agree, {allowed} of them allowed");
}
