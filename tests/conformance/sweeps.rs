//! Every operation is authorized, and a Deny holds for every spelling of a resource's name.
//!
//! A sweep calls every operation, collects the violations as findings, and fails at its end if there are any.
//! The operations come from AWS's model, so a new one joins both sweeps. It fails them until its request reaches
//! authorization. `sweeps/requests.toml` has the requests and resources, `sweeps/rules.toml` the exceptions with their reasons.
//!
//! An operation that can be a step of WriteValues or GetValues is also called as one, and must get the verdict of the single call.

mod audit;
mod caller;
mod closure;
mod fixture;
mod lost_writes;
mod plan;
mod rules;
mod spellings;
mod state;
mod storage;
mod subscriber;
mod suspension;
mod sweep;

use crate::requests::{Entrance, FIRST_WRITE, Outcome, Outcomes};
use anyhow::{Context, Result, ensure};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use plan::{Case, Request};
use serde_json::{Value, json};
use sweep::Sweep;

/// Maximum number of calls in flight.
const CONCURRENCY: usize = 12;

#[tokio::test]
async fn a_user_without_policies_is_denied_every_operation() -> Result<()> {
    let mut sweep = Sweep::start().await?;
    let requests = sweep.requests.clone();
    for of_service in requests.chunk_by(|a, b| a.service.name == b.service.name) {
        for request in of_service {
            call_without_policies(&mut sweep, request).await?;
        }
        sweep.check_state(of_service[0].service.name, false).await?;
    }
    sweep.finish()
}

/// Adds a finding unless the call is denied or needs no permission. A call that succeeds must change nothing.
async fn call_without_policies(sweep: &mut Sweep, request: &Request) -> Result<()> {
    let label = request.label();
    let body = sweep.plan.body(request, &mut sweep.fixture)?;
    if access::token_rights(request.service.name, request.operation.name).is_none() {
        sweep.findings.push(format!("NO RIGHTS OF TOKENS {label}: add it to crates/security/access/src/actions.rs"));
    }

    let outcomes = sweep.fixture.user.call_everywhere(request, &body).await?;
    sweep.check_entrances(&label, &outcomes);
    let outcome = outcomes.single();
    if !sweep.rules.is_denial(&label, outcome) && !sweep.rules.needs_no_permission.has(&label) {
        sweep.findings.push(format!("NOT DENIED {label} {body}: {}", summary(outcome)));
    }
    if outcome.is_ok() {
        sweep.check_state(&label, false).await?;
    }
    Ok(())
}

#[tokio::test]
async fn a_step_needs_a_bearer_token_for_both_services() -> Result<()> {
    let mut sweep = Sweep::start().await?;
    let by_token = json!({"StringEquals": {"lockstep:AuthType": "BearerToken"}});
    let deny = json!({"Effect": "Deny", "Action": "*", "Resource": "*", "Condition": by_token});
    sweep.fixture.allow_all_but(deny).await?;

    let mut requests = sweep.requests.clone();
    requests.retain(|request| Entrance::steps().any(|step| step == request.label()));
    for request in &requests {
        call_with_tokens(&mut sweep, request).await?;
    }
    sweep.check_state("a call with a bearer token", false).await?;
    sweep.finish()
}

/// Calls a step with tokens that must be denied. With a valid one, it only reads or makes a dry run.
async fn call_with_tokens(sweep: &mut Sweep, request: &Request) -> Result<()> {
    const BOTH: &[&str] = &["ssm", "secretsmanager"];
    let label = request.label();
    let body = sweep.plan.body(request, &mut sweep.fixture)?;

    // Policies see that a step has a token.
    let outcomes = sweep.fixture.user.with_token(BOTH).call_everywhere(request, &body).await?;
    sweep.check_entrances(&label, &outcomes);
    if !sweep.rules.is_denial(&label, outcomes.single()) {
        sweep.findings.push(format!("NOT DENIED {label} with a token: {}", summary(outcomes.single())));
    }

    let root = &sweep.fixture.root;
    for &entrance in Entrance::all_of(&label).iter().filter(|entrance| **entrance != Entrance::Single) {
        for services in [&["ssm"][..], &["secretsmanager"], &["kms", "lockstep"]] {
            let outcome = root.with_token(services).call_at(entrance, request, &body).await?;
            if !outcome.as_ref().is_err_and(|error| error.message.contains("is not valid for the service")) {
                sweep.findings.push(format!("TOKEN OF {services:?} {label} as {entrance:?}: {}", summary(&outcome)));
            }
        }

        if entrance != Entrance::Write {
            let signed = root.call_at(entrance, request, &body).await?.err();
            let with_token = root.with_token(BOTH).call_at(entrance, request, &body).await?.err();
            if with_token != signed {
                sweep.findings.push(format!("VALID TOKEN {label} as {entrance:?}: {with_token:?}, not {signed:?}"));
            }
        }
    }
    Ok(())
}

#[tokio::test]
async fn a_deny_holds_for_every_spelling_of_a_resource() -> Result<()> {
    let mut sweep = Sweep::start().await?;
    let mut cases = Vec::new();
    for request in sweep.requests.clone() {
        cases.extend(sweep.plan.cases(&request, &mut sweep.fixture)?);
    }
    cases.retain(|case| !sweep.rules.not_authorized_on.has(&case.label));
    ensure!(cases.len() > 250, "only {} members name a resource", cases.len());

    // Cases that create resources run last. Otherwise a wrong spelling in a later call could name a new resource.
    cases.sort_by_key(|case| sweep.rules.creates.has(&case.label));
    let group_key = |case: &Case| (case.request.service.name, sweep.rules.creates.has(&case.label));
    let groups: Vec<&[Case]> = cases.chunk_by(|a, b| group_key(a) == group_key(b)).collect();

    let mut denied = audit::Denied::default();
    for group in groups {
        for case in group {
            sweep.avoid_rate_limit().await?;
            call_with_deny(&mut sweep, case, &mut denied).await.with_context(|| case.label.clone())?;
        }
        sweep.check_state(group[0].request.service.name, false).await?;
    }

    sweep.findings.extend(denied.check_records(&sweep.cluster)?);
    sweep.finish()
}

/// Denies the resource that one member names, and calls the operation with every spelling of that member.
///
/// Everything else is allowed, so that the denial of another resource in the request hides nothing.
async fn call_with_deny(sweep: &mut Sweep, case: &Case, denied: &mut audit::Denied) -> Result<()> {
    let Case { request, label, pointer, .. } = case;
    let body = sweep.plan.body(request, &mut sweep.fixture)?;
    let resource = sweep.plan.resource(case, &sweep.fixture);
    sweep.fixture.deny(&resource).await?;

    // The exact name must be denied, or the other spellings prove nothing.
    let exact = sweep.fixture.user.call_everywhere(request, &body).await?;
    sweep.check_entrances(label, &exact);
    if !sweep.rules.is_denial(label, exact.single()) {
        sweep.findings.push(format!("NOT DENIED {label} {body}: {}", summary(exact.single())));
        return sweep.check_state(label, false).await;
    }
    if Entrance::all_of(&request.label()).contains(&Entrance::Write) {
        call_after_allowed_write(sweep, case, &body).await?;
    }
    denied.add(&sweep.fixture.account.id, request, &resource.denied);

    // Send the same request with every other spelling.
    let name = body.pointer(pointer).and_then(Value::as_str).context("the member is a string")?;
    let spellings = spellings::of(name, &resource);
    let user = &sweep.fixture.user;
    let calls = spellings.iter().map(|spelling| {
        let mut body = body.clone();
        *body.pointer_mut(pointer).expect("the request has the member") = json!(spelling.text);
        async move { user.call_everywhere(request, &body).await }
    });
    let all_outcomes: Vec<Outcomes> = stream::iter(calls).buffered(CONCURRENCY).try_collect().await?;

    // A spelling may succeed only if it names another resource, or none.
    let creates = sweep.rules.creates.has(label);
    let may_name_another = creates || sweep.rules.ignores_unknown.has(label);
    // A response with the denied ARN, or with the account's secret value, has reached the denied resource.
    let markers = [format!("{}\"", resource.denied), sweep.fixture.account.value()];
    let mut accepted = Vec::new();
    for (spelling, outcomes) in spellings.iter().zip(&all_outcomes) {
        let call = format!("{label} by {} {}", spelling.kind, json!(spelling.text));
        sweep.check_entrances(&call, outcomes);
        if outcomes.0.iter().any(|(_, outcome)| outcome.is_ok()) {
            accepted.push(spelling.kind.as_str());
        }

        for (entrance, outcome) in &outcomes.0 {
            let is_harmless = match outcome {
                Ok(response) => {
                    let response = response.to_string();
                    may_name_another && !markers.iter().any(|marker| response.contains(marker))
                }
                // Any other error comes from the resource's state, after authorization.
                Err(error) => sweep.rules.is_denial(label, outcome) || sweep.rules.rejects_name(label, &error.code),
            };
            if !is_harmless {
                sweep.findings.push(format!("DENY PASSED {call} as {entrance:?}: {}", summary(outcome)));
            }
        }
    }

    if accepted.is_empty() {
        return Ok(());
    }
    sweep.check_state(&format!("{label} by one of {accepted:?}"), creates).await
}

/// Sends a denied write after an allowed one, in one call. Adds a finding unless the call fails at that step and changes nothing.
async fn call_after_allowed_write(sweep: &mut Sweep, case: &Case, body: &Value) -> Result<()> {
    let Case { request, label, .. } = case;
    let outcome = sweep.fixture.user.call_at(Entrance::SecondWrite, request, body).await?;
    let is_second = outcome.as_ref().is_err_and(|error| error.message.starts_with("Write 2,"));
    if !is_second || !sweep.rules.is_denial(label, &outcome) {
        sweep.findings.push(format!("NOT DENIED {label} as the second write: {}", summary(&outcome)));
    }

    let first = sweep.fixture.account.call("ssm", "GetParameter", &json!({"Name": FIRST_WRITE})).await?;
    if !first.as_ref().is_err_and(|error| error.code == "ParameterNotFound") {
        sweep.findings.push(format!("CHANGED by the write before {label}: {}", summary(&first)));
    }
    Ok(())
}

/// Returns the start of an outcome, for a finding.
fn summary(outcome: &Outcome) -> String {
    match outcome {
        Ok(response) => format!("succeeded with {:.160}", response.to_string()),
        Err(error) => format!("{}: {:.240}", error.code, error.message.replace('\n', " ")),
    }
}
