//! The executor against the failures that a real cluster does not produce on demand.

use super::*;
use crate::kit::Mock;
use crate::plan::{Plan, Write};
use crate::{Kind, Note};
use api::{CallError, Request, rejected};
use futures::FutureExt as _;
use proto::ssm::v1::PutParameterRequest;
use serde_json::{Value, json};

fn plan(name: &str, writes: usize) -> Plan {
    let write = Write::new("version", PutParameterRequest { name: Some(name.to_owned()), ..Default::default() });
    Plan { writes: vec![write; writes], ..Plan::new(Kind::Parameter, name) }
}

/// Responds as a node does. A write fails with the code that is its name, if that ends with `Exception`.
fn node(request: Request<'_>) -> Result<Value, CallError> {
    let mut results = Vec::new();
    for (write, number) in request.body["Writes"].as_array().into_iter().flatten().zip(1..) {
        let name = write["PutParameter"]["Name"].as_str().unwrap();
        match (name.ends_with("Exception"), request.body["DryRun"] == true) {
            (false, _) => results.push(json!({})),
            (true, true) => results.push(json!({"Error": {"Code": name, "Message": "m"}})),
            (true, false) => return Err(rejected(name, format!("Write {number}, PutParameter: m"))),
        }
    }
    Ok(json!({"Results": results}))
}

/// Returns the report, and each call after the probe: the number of writes of a batch, `dry`, or `single`.
fn run(
    respond: impl Fn(Request<'_>) -> Result<Value, CallError> + Send + Sync,
    plans: &[Plan],
    after_failure: AfterFailure,
) -> (Report, String) {
    let api = Mock::new(respond);
    let destination = Destination::connect(&api).now_or_never().unwrap().unwrap();
    let plans: Vec<&Plan> = plans.iter().collect();
    let report = destination.write(&plans, after_failure, &|_| {}).now_or_never().unwrap();

    let shown = |(_, body): &(String, Value)| match body["Writes"].as_array() {
        Some(_) if body["DryRun"] == true => "dry".to_owned(),
        Some(writes) => writes.len().to_string(),
        None => "single".to_owned(),
    };
    let calls = api.calls.lock().unwrap();
    assert_eq!(calls[0].1, json!({"DryRun": true}), "the probe has no value");
    (report, calls[1..].iter().map(shown).collect::<Vec<_>>().join(" "))
}

fn done(report: &Report) -> Vec<bool> {
    report.outcomes.iter().map(|outcome| *outcome == Outcome::Done).collect()
}

#[test]
fn only_a_plan_that_exceeds_a_batch_is_split() {
    let (report, calls) =
        run(node, &[plan("a", 600), plan("b", 400), plan("c", 1), plan("d", 1200)], AfterFailure::Stop);
    assert_eq!((done(&report), calls.as_str()), (vec![true; 4], "1000 1 1000 200"));
}

#[test]
fn a_failure_stops_the_batch_or_only_its_plan() {
    let plans = [plan("a", 2), plan("AccessDeniedException", 1), plan("b", 1), plan("LimitExceededException", 1)];
    let (report, calls) = run(node, &plans, AfterFailure::Stop);
    assert_eq!((done(&report), calls.as_str()), (vec![false; 4], "5"));

    let (report, calls) = run(node, &plans, AfterFailure::Continue);
    assert_eq!((done(&report), calls.as_str()), (vec![true, false, true, false], "5 dry 3"));
    let Outcome::Failed(failure) = &report.outcomes[1] else { panic!("it has failed") };
    assert_eq!(failure.to_string(), "PutParameter: AccessDeniedException: m");
}

#[test]
fn a_replicated_secret_goes_by_single_calls() {
    let (report, calls) = run(node, &[plan("a", 1), plan("UnsupportedOperationException", 2)], AfterFailure::Stop);
    assert_eq!((done(&report), calls.as_str()), (vec![true; 2], "3 dry 1 2 single single"));
    assert!(matches!(report.notes[..], [Note::Apart(_)]));
}

#[test]
fn an_old_node_after_the_probe_leads_to_single_calls() {
    let upgrading = |request: Request<'_>| match request.body.get("Writes") {
        Some(_) => Err(rejected("UnknownOperationException", "")),
        None => node(request),
    };
    let (report, calls) = run(upgrading, &[plan("a", 1), plan("b", 1)], AfterFailure::Stop);
    assert_eq!((done(&report), calls.as_str()), (vec![true; 2], "2 single single"));
    assert_eq!(report.notes, [Note::SingleCalls]);
}

#[test]
fn a_batch_that_takes_too_long_is_halved() {
    let slow = |request: Request<'_>| match request.body["Writes"].as_array() {
        Some(writes) if writes.len() > 2 => Err(rejected("RequestEntityTooLargeException", "")),
        _ => node(request),
    };
    let (report, calls) = run(slow, &[plan("a", 1), plan("b", 1), plan("c", 1), plan("d", 1)], AfterFailure::Stop);
    assert_eq!((done(&report), calls.as_str()), (vec![true; 4], "4 2 2"));
    assert_eq!(report.notes, [Note::Batches]);
}

#[test]
fn a_batch_without_a_response_is_not_done() {
    let silent = |request: Request<'_>| match request.body.get("Writes") {
        Some(_) => Err(CallError::NoAnswer(String::new())),
        None => node(request),
    };
    let (report, calls) = run(silent, &[plan("a", 1000), plan("b", 1)], AfterFailure::Continue);
    assert!(matches!(report.outcomes[..], [Outcome::Failed(_), Outcome::NotTried]));
    assert_eq!(calls, "1000");
}
