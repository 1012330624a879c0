//! RotateSecret: rotates a secret at once or tests its rotation function, and sets the rotation schedule.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_RotateSecret.html>
//!
//! The ClientRequestToken becomes the id of the new version. A request with the token of an earlier rotation succeeds and
//! changes nothing.

use crate::secret_id::{SecretId, arn_of_record};
use crate::service::{Changed, Permitted};
use crate::tables::state::{RotateSecretCommand, RotationRun};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, request_token, rotation, rotation_schedule, stages};
use operation::{Call, Conditions, Tag, one};
use proto::secretsmanager::v1::{ExternalSecretRotationMetadataItem, RotateSecretRequest, RotateSecretResponse};
use state_machine::{AccountId, Applied, Arn, Command, Refusal, Timestamp, View, Writes, cluster, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: RotateSecretRequest,
) -> Result<RotateSecretResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let partner_metadata: Vec<Tag> = request.external_secret_rotation_metadata.into_iter().map(metadata).collect();
    let partner_role = request.external_secret_rotation_role_arn.unwrap_or_default();
    let version_id = request_token::required(request.client_request_token)?;
    let rules = request.rotation_rules.map(rotation_schedule::parse).transpose()?;
    let function = request.rotation_lambda_arn;
    let immediately = request.rotate_immediately.unwrap_or(true);

    let requested = Requested {
        function: function.as_deref(),
        modifies_rules: rules.is_some(),
        immediately,
        partner_role: &partner_role,
    };
    let find = |view: &dyn View| find(&secrets, view, &call, &id, requested);
    let rotation_token = operation::random_uuid().to_string();
    let command = |record: &SecretRecord| RotateSecretCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        version_id: version_id.clone(),
        token: rotation_token.clone(),
        function: function.clone().filter(|arn| !arn.is_empty()),
        rules: rules.clone(),
        is_test: !immediately,
        partner_metadata: partner_metadata.clone(),
        partner_role: partner_role.clone(),
        seen_function: record.rotation.as_ref().map(|rotation| rotation.function.clone()).unwrap_or_default(),
    };

    let Changed { arn, name, reply: () } = secrets.change(&call, find, command).await.map_err(to_modelled_error)?;
    Ok(RotateSecretResponse { arn: Some(arn), name: Some(name), version_id: Some(version_id) })
}

/// AWS's model has no ResourceExistsException for this operation.
fn to_modelled_error(error: SecretsError) -> SecretsError {
    match error {
        SecretsError::TokenInUse { .. } => SecretsError::InvalidRequest(error.to_string()),
        error => error,
    }
}

fn metadata(item: ExternalSecretRotationMetadataItem) -> Tag {
    Tag { key: item.key.unwrap_or_default(), value: item.value.unwrap_or_default() }
}

/// The members of the request that are condition keys.
#[derive(Clone, Copy)]
struct Requested<'a> {
    function: Option<&'a str>,
    modifies_rules: bool,
    immediately: bool,
    /// Empty without one.
    partner_role: &'a str,
}

/// The secret, if the caller may rotate it now with its own function and rules. A policy can demand or forbid that
/// a request names the function, and both requests have the same effect.
pub(super) fn find_rotatable(
    secrets: &SecretsManager,
    view: &dyn View,
    call: &Call,
    id: &SecretId,
) -> Result<Permitted, SecretsError> {
    let function = id.find(view).and_then(|record| record.rotation).map(|rotation| rotation.function);
    let requested =
        Requested { function: function.as_deref(), modifies_rules: false, immediately: true, partner_role: "" };
    find(secrets, view, call, id, Requested { function: None, ..requested })
        .or_else(|_| find(secrets, view, call, id, requested))
}

fn find(
    secrets: &SecretsManager,
    view: &dyn View,
    call: &Call,
    id: &SecretId,
    requested: Requested<'_>,
) -> Result<Permitted, SecretsError> {
    let Requested { function, modifies_rules, immediately, partner_role } = requested;
    let conditions = |key: &str| match key {
        "secretsmanager:RotationLambdaARN" => Some(function_arn_variants(secrets, call, id, function?)),
        "secretsmanager:RotateImmediately" => one(immediately),
        "secretsmanager:ModifyRotationRules" => one(modifies_rules),
        "secretsmanager:ExternalSecretRotationRoleArn" if !partner_role.is_empty() => one(partner_role),
        _ => None,
    };
    let secret =
        secrets.permitted(view, call, "secretsmanager:RotateSecret", id, Conditions::of(&conditions))?.changeable()?;

    let current_function = secret.record.rotation.as_ref().map(|rotation| rotation.function.as_str());
    let function = function.filter(|arn| !arn.is_empty()).or(current_function).filter(|arn| !arn.is_empty());
    let function = function.ok_or(SecretsError::NoRotationFunction)?;
    let arn: Arn = function.parse().map_err(|_| SecretsError::FunctionNotInvocable)?;
    if !secrets.functions.knows(function, id.account()) {
        // A development cluster accepts functions that only AWS has. It never calls them, so the caller needs no permission for them.
        let is_accepted = arn.service() == "lambda" && cluster::is_dev(view);
        return if is_accepted { Ok(secret) } else { Err(SecretsError::FunctionNotInvocable) };
    }

    // The caller must be allowed to invoke the function, because it can use other secrets, such as an administrator's.
    let invocation = secrets.host.permit_function(view, call, &arn)?;
    Ok(Permitted { permit: secret.permit.and(invocation), ..secret })
}

/// The ARN of a function as it was given and, if that differs, as it is written in this Region. A condition holds for both.
fn function_arn_variants(secrets: &SecretsManager, call: &Call, id: &SecretId, function: &str) -> Vec<String> {
    let known = function.parse::<Arn>().ok().filter(|_| secrets.functions.knows(function, id.account()));
    // The second of `function_arns` is the one in the call's Region.
    let local = known.map(|arn| call.function_arns(&arn)[1].to_string()).filter(|local| local != function);
    std::iter::once(function.to_owned()).chain(local).collect()
}

impl Command for RotateSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 11;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;
        if rotation::is_blocked(&record, &self.version_id) {
            return Err(SecretsError::RotationUnderWay.into());
        }

        match stages::version(&record.versions, &self.version_id) {
            // The request is a retry.
            Some(version) if version.by_rotation => return Ok(Writes::new().into()),
            Some(_) => {
                let arn = arn_of_record(&cluster::region(view), &account, &record).to_string();
                return Err(SecretsError::TokenInUse { token: self.version_id, arn }.into());
            }
            None => {}
        }

        let mut changed = record.clone();
        let rotation = changed.rotation.get_or_insert_default();
        // The caller was authorized for `seen_function`. If the secret has another one by now, the request starts over.
        if self.function.is_none() && rotation.function != self.seen_function {
            return Err(SecretsError::Contended.into());
        }

        rotation.enabled = true;
        rotation.function = self.function.unwrap_or_else(|| rotation.function.clone());
        rotation.rules = self.rules.or_else(|| rotation.rules.clone());
        if !self.partner_metadata.is_empty() {
            rotation.partner_metadata = self.partner_metadata;
        }
        if !self.partner_role.is_empty() {
            rotation.partner_role = self.partner_role;
        }
        rotation::set_window(rotation, at);

        let mut writes = Writes::new();
        let run = RotationRun {
            version_id: self.version_id,
            due_at: at.as_millis(),
            is_test: self.is_test,
            token: self.token,
            ..RotationRun::default()
        };
        rotation::begin(view, &mut writes, at, &account, &mut changed, run)?;
        tables::put_secret(&mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::update_secret_version_stage::run_for_rotation;
    use crate::operations::{
        cancel_rotate_secret, create_secret, describe_secret, get_secret_value, put_secret_value, update_secret,
        update_secret_version_stage,
    };
    use crate::tests::{
        ACCOUNT, FUNCTION, OTHER_ACCOUNT, OTHER_FUNCTION, TOKEN, TOKEN_2, TOKEN_3, TestFunctions, TestSecrets,
        create_request,
    };
    use expect_test::expect;
    use proto::secretsmanager::v1::{
        CancelRotateSecretRequest, DescribeSecretRequest, GetSecretValueRequest, PutSecretValueRequest,
        RotationRulesType, UpdateSecretRequest, UpdateSecretVersionStageRequest,
    };
    use state_machine::event_log;
    use std::sync::atomic::Ordering;

    const HOUR: u64 = 3_600_000;
    const DAY: u64 = 24 * HOUR;
    const TOKEN_4: &str = "00000000-0000-4000-8000-000000000004";

    fn test() -> (TestSecrets, Arc<TestFunctions>) {
        let functions = Arc::<TestFunctions>::default();
        let test = TestSecrets::with_functions(functions.clone());
        test.create("a", "1");
        (test, functions)
    }

    fn request(token: &str) -> RotateSecretRequest {
        RotateSecretRequest {
            secret_id: Some("a".to_owned()),
            client_request_token: Some(token.to_owned()),
            rotation_lambda_arn: Some(FUNCTION.to_owned()),
            rotation_rules: Some(RotationRulesType { automatically_after_days: Some(10), ..Default::default() }),
            ..RotateSecretRequest::default()
        }
    }

    fn stages(test: &TestSecrets) -> Vec<String> {
        let versions = test.record("a").expect("there").versions;
        versions.iter().map(|version| version.stages.join(" ")).collect()
    }

    /// Asserts that `steps` rotation steps are due, one after the other, and then nothing. Runs them.
    #[track_caller]
    fn run_last_steps(test: &TestSecrets, steps: usize) {
        for _ in 0..steps {
            assert_eq!(test.run_due(test.now()), 1);
        }
        assert_eq!(test.run_due(test.now()), 0);
    }

    fn advance_clock(test: &TestSecrets, millis: u64) {
        test.set_time(test.now().plus_millis(millis));
    }

    /// The change that the function makes in createSecret.
    fn put(test: &TestSecrets, token: &str) {
        let request = PutSecretValueRequest {
            secret_id: Some("a".to_owned()),
            client_request_token: Some(token.to_owned()),
            secret_string: Some("2".to_owned()),
            version_stages: vec!["AWSPENDING".to_owned()],
            ..PutSecretValueRequest::default()
        };
        test.run(put_secret_value::run, request).expect("put");
    }

    /// The change that the function makes in finishSecret.
    fn move_current(from: &str, to: &str) -> UpdateSecretVersionStageRequest {
        UpdateSecretVersionStageRequest {
            secret_id: Some("a".to_owned()),
            version_stage: Some("AWSCURRENT".to_owned()),
            remove_from_version_id: Some(from.to_owned()),
            move_to_version_id: Some(to.to_owned()),
        }
    }

    fn events(test: &TestSecrets) -> Vec<String> {
        let name = |(_, event): (u64, event_log::EventRecord)| {
            let detail: serde_json::Value = serde_json::from_str(&event.detail).expect("JSON");
            detail["eventName"].as_str().expect("a name").to_owned()
        };
        let events = event_log::read(&test.tables(), 0, 100).into_iter().filter(|(_, event)| event.is_on_bus());
        events.filter(|(_, event)| event.detail_type != crate::label_event::DETAIL_TYPE).map(name).collect()
    }

    #[test]
    fn a_rotation_runs_its_four_steps_and_the_schedule_begins_the_next() {
        let (test, functions) = test();
        test.run(run, request(TOKEN_2)).expect("begun");
        assert_eq!(stages(&test), ["AWSCURRENT", "AWSPENDING"]);
        let pending = GetSecretValueRequest {
            secret_id: Some("a".to_owned()),
            version_stage: Some("AWSPENDING".to_owned()),
            version_id: None,
        };
        expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret value for staging label: AWSPENDING"]
            .assert_eq(&test.response(get_secret_value::run, pending.clone()));
        assert_eq!(test.run_due(test.now()), 1);
        put(&test, TOKEN_2);
        assert_eq!(test.run(get_secret_value::run, pending).expect("put").secret_string(), "2");
        assert_eq!((test.run_due(test.now()), test.run_due(test.now())), (1, 1));
        test.run(update_secret_version_stage::run, move_current(TOKEN, TOKEN_2)).expect("moved");
        run_last_steps(&test, 1);
        let steps = ["createSecret", "setSecret", "testSecret", "finishSecret"].map(|step| format!("{step} {TOKEN_2}"));
        assert_eq!(*functions.steps.lock().expect("sound"), steps);
        assert_eq!(stages(&test), ["AWSPREVIOUS", "AWSCURRENT"]);
        let described = DescribeSecretRequest { secret_id: Some("a".to_owned()) };
        let described = test.run(describe_secret::run, described).expect("described");
        assert_eq!((described.rotation_enabled, described.rotation_lambda_arn()), (Some(true), FUNCTION));
        assert_eq!(described.last_rotated_date.expect("rotated").seconds, 1_700_000_000);
        assert_eq!(events(&test), ["RotationStarted", "RotationSucceeded"]);

        advance_clock(&test, 9 * DAY);
        assert_eq!(test.run_due(test.now()), 0);
        advance_clock(&test, DAY);
        assert_eq!(test.run_due(test.now()), 1);
        assert_eq!(stages(&test), ["AWSPREVIOUS", "AWSCURRENT", "AWSPENDING"]);
    }

    #[test]
    fn a_function_inside_of_the_node_changes_the_secret_itself() {
        let (test, functions) = test();
        functions.is_inside.store(true, Ordering::Relaxed);
        test.run(run, request(TOKEN_2)).expect("begun");
        run_last_steps(&test, 4);
        let read = GetSecretValueRequest { secret_id: Some("a".to_owned()), ..GetSecretValueRequest::default() };
        assert_eq!(test.run(get_secret_value::run, read).expect("there").secret_string(), "2");
        assert_eq!(stages(&test), ["AWSPREVIOUS", "AWSCURRENT"]);
        let events = test.events();
        let changes = ["PutSecretValue ", "PutSecretValue ResourceExistsException", "UpdateSecretVersionStage "];
        assert!(changes.iter().all(|change| events.iter().any(|event| event == change)), "{events:?}");
        let runs: Vec<_> = events.iter().filter(|event| event.starts_with("Rotation")).collect();
        assert_eq!(runs, ["RotationStarted ", "RotationSucceeded "]);
    }

    #[test]
    fn a_function_inside_of_the_node_reads_no_secret_of_another_account() {
        let (test, functions) = test();
        functions.is_inside.store(true, Ordering::Relaxed);
        test.put("a", TOKEN_3, "arn:aws:secretsmanager:us-east-1:444455556666:secret:b");
        test.run(run, request(TOKEN_2)).expect("begun");
        assert_eq!(test.run_due(test.now()), 1);
        assert_eq!(stages(&test), ["AWSPREVIOUS", "AWSCURRENT", "AWSPENDING"]);
        assert!(test.record("a").expect("there").versions[2].lacks_value, "the step has failed");
    }

    #[test]
    fn a_step_that_fails_is_tried_again_and_its_version_goes_on_in_the_next_window() {
        let (test, functions) = test();
        functions.fails.store(true, Ordering::Relaxed);
        test.run(run, request(TOKEN_2)).expect("begun");
        for pause in [0, 60, 120, 240, 480, 960] {
            advance_clock(&test, pause * 1_000);
            assert_eq!((test.run_due(test.now()), test.run_due(test.now())), (1, 0), "after {pause} s");
        }
        assert_eq!(events(&test), ["RotationStarted", "RotationFailed"]);
        let failures = test.events().into_iter().filter(|event| event == "RotationFailed FunctionFailed");
        assert_eq!(failures.count(), 6, "the trail has every try");
        expect!["InvalidRequestException: A previous rotation isn't complete. That rotation will be reattempted."]
            .assert_eq(&test.response(run, request(TOKEN_3)));
        advance_clock(&test, DAY);
        assert_eq!((test.run_due(test.now()), test.run_due(test.now())), (1, 1));
        assert_eq!(functions.steps.lock().expect("sound").last().expect("called"), &format!("createSecret {TOKEN_2}"));
    }

    #[test]
    fn a_schedule_that_begins_later_tests_the_function_alone() {
        let (test, functions) = test();
        test.run(run, RotateSecretRequest { rotate_immediately: Some(false), ..request(TOKEN_2) }).expect("set");
        run_last_steps(&test, 1);
        assert_eq!(*functions.steps.lock().expect("sound"), [format!("testSecret {TOKEN_2}")]);
        assert_eq!(stages(&test), ["AWSCURRENT"]);
        assert_eq!(events(&test), ["TestRotationStarted", "TestRotationSucceeded"]);
    }

    #[test]
    fn a_value_put_during_a_test_stays() {
        let rows: [(&[&str], &str); 3] =
            [(&[], "AWSPREVIOUS, AWSCURRENT"), (&["mine"], "AWSCURRENT, mine"), (&["AWSPENDING"], "AWSCURRENT, ")];
        for (labels, expected) in rows {
            let (test, _) = test();
            test.run(run, RotateSecretRequest { rotate_immediately: Some(false), ..request(TOKEN_2) }).expect("set");
            let put = PutSecretValueRequest {
                secret_id: Some("a".to_owned()),
                client_request_token: Some(TOKEN_2.to_owned()),
                secret_string: Some("2".to_owned()),
                version_stages: labels.iter().map(|label| (*label).to_owned()).collect(),
                ..PutSecretValueRequest::default()
            };
            test.run(put_secret_value::run, put).expect("put");
            assert_eq!(test.run_due(test.now()), 1);
            assert_eq!(stages(&test).join(", "), expected);
            let version_id = Some(TOKEN_2.to_owned());
            let read = GetSecretValueRequest { secret_id: Some("a".to_owned()), version_id, version_stage: None };
            assert_eq!(test.run(get_secret_value::run, read).expect("it stays").secret_string(), "2");
        }
    }

    #[test]
    fn a_cancelled_rotation_leaves_its_version_which_blocks_the_next_if_it_has_a_value() {
        let rows = [
            (false, Ok(()), "AWSCURRENT, , AWSPENDING"),
            (true, Err("InvalidRequestException"), "AWSCURRENT, AWSPENDING"),
        ];
        for (has_value, expected, left) in rows {
            let (test, _) = test();
            test.run(run, request(TOKEN_2)).expect("begun");
            if has_value {
                put(&test, TOKEN_2);
            }
            let cancel = CancelRotateSecretRequest { secret_id: Some("a".to_owned()) };
            let cancelled = test.run(cancel_rotate_secret::run, cancel).expect("cancelled");
            assert_eq!(cancelled.version_id(), TOKEN_2);
            advance_clock(&test, 100 * DAY);
            assert_eq!(test.run_due(test.now()), 0, "nothing waits");
            assert_eq!(test.run(run, request(TOKEN_2)).expect_err("cancelled").code, "InvalidRequestException");
            let next = test.run(run, request(TOKEN_3)).map(drop).map_err(|fault| fault.code);
            assert_eq!((next, stages(&test).join(", ").as_str()), (expected, left));
        }
    }

    /// The times are 14 November, 22:13, and days later.
    #[test]
    fn no_rotation_starts_outside_of_its_window() {
        let (test, functions) = test();
        functions.is_inside.store(true, Ordering::Relaxed);
        let days = Some(10);
        let duration = Some("3h".to_owned());
        let rules = Some(RotationRulesType { automatically_after_days: days, duration, schedule_expression: None });
        test.run(run, RotateSecretRequest { rotation_rules: rules, ..request(TOKEN_2) }).expect("begun");
        run_last_steps(&test, 4);
        let window_closes_at = || {
            let rotation = test.record("a").expect("there").rotation.expect("it rotates");
            (rotation.window_closes_at - 1_699_920_000_000) / HOUR
        };
        assert_eq!(window_closes_at(), 10 * 24 + 3);
        advance_clock(&test, 11 * DAY);
        assert_eq!((test.run_due(test.now()), test.run_due(test.now())), (1, 0), "the window has closed");
        assert_eq!((functions.steps.lock().expect("sound").len(), window_closes_at()), (4, 12 * 24 + 3));
        advance_clock(&test, 2 * HOUR);
        assert_eq!((test.run_due(test.now()), window_closes_at()), (1, 22 * 24 + 3));
        assert_eq!(stages(&test), ["AWSPREVIOUS", "AWSCURRENT", "AWSPENDING"]);
    }

    #[test]
    fn a_retried_request_starts_no_second_rotation() {
        let (test, functions) = test();
        functions.is_inside.store(true, Ordering::Relaxed);
        let first = test.run(run, request(TOKEN_2)).expect("begun");
        for _ in 0..5 {
            let before = test.state();
            assert_eq!(test.run(run, request(TOKEN_2)), Ok(first.clone()));
            assert_eq!(test.state(), before);
            test.run_due(test.now());
        }
        assert_eq!(stages(&test), ["AWSPREVIOUS", "AWSCURRENT"]);
        assert_eq!(functions.steps.lock().expect("sound").len(), 4);
        let fault = test.run(run, request(TOKEN)).expect_err("a caller has made this version");
        assert_eq!(fault.code, "InvalidRequestException");
    }

    #[test]
    fn an_update_can_give_the_new_version_its_value() {
        let (test, functions) = test();
        test.run(run, request(TOKEN_2)).expect("begun");
        let update = UpdateSecretRequest {
            secret_id: Some("a".to_owned()),
            client_request_token: Some(TOKEN_2.to_owned()),
            secret_string: Some("2".to_owned()),
            ..UpdateSecretRequest::default()
        };
        test.run(update_secret::run, update).expect("updated");
        assert_eq!(stages(&test), ["AWSPREVIOUS", "AWSPENDING AWSCURRENT"]);
        run_last_steps(&test, 4);
        assert_eq!((functions.steps.lock().expect("sound").len(), stages(&test)[1].as_str()), (4, "AWSCURRENT"));
        assert_eq!(events(&test), ["RotationStarted", "RotationSucceeded"]);
    }

    #[test]
    fn a_value_put_by_hand_ends_the_rotation() {
        let put = |test: &TestSecrets| test.put("a", TOKEN_3, "by hand");
        let update = |test: &TestSecrets| {
            let request = UpdateSecretRequest {
                secret_id: Some("a".to_owned()),
                client_request_token: Some(TOKEN_3.to_owned()),
                secret_string: Some("by hand".to_owned()),
                ..UpdateSecretRequest::default()
            };
            test.run(update_secret::run, request).expect("updated");
        };
        let changes: [fn(&TestSecrets); 2] = [put, update];

        // In the tables of a lagging node, the secret does not rotate yet.
        for change in changes {
            let (test, _) = test();
            test.freeze_local();
            test.run(run, request(TOKEN_2)).expect("begun");
            change(&test);
            assert_eq!(test.events().iter().filter(|event| *event == "RotationAbandoned ").count(), 1);
        }

        // A rotation has four steps. A failed one waits for its next window.
        for (steps_before, fails) in [(0, false), (1, false), (3, false), (1, true)] {
            for change in changes {
                let (test, functions) = test();
                functions.is_inside.store(true, Ordering::Relaxed);
                test.run(run, request(TOKEN_2)).expect("begun");
                (0..steps_before).for_each(|_| assert_eq!(test.run_due(test.now()), 1));
                let token = test.record("a").and_then(|record| record.rotation?.run).expect("it runs").token;
                functions.fails.store(fails, Ordering::Relaxed);
                if fails {
                    // The first attempt and all five retries fail.
                    for _ in 0..6 {
                        assert_eq!(test.run_due(test.now().plus_millis(HOUR)), 1);
                    }
                }
                change(&test);
                assert_eq!(stages(&test), ["AWSPREVIOUS", "", "AWSCURRENT"]);
                assert_eq!(test.run_due(test.now()), 0, "no step is left");
                assert_eq!(events(&test).last().map(String::as_str), Some("RotationAbandoned"));
                assert_eq!(test.events().iter().filter(|event| *event == "RotationAbandoned ").count(), 1);
                let late = |secrets, call, request| run_for_rotation(secrets, call, request, token.clone());
                let fault = test.run(late, move_current(TOKEN_3, TOKEN_2)).expect_err("the rotation has ended");
                assert_eq!((fault.code, stages(&test)[2].as_str()), ("InvalidParameterException", "AWSCURRENT"));
                test.run(run, request(TOKEN_4)).expect("nothing is in the way of the next rotation");
            }
        }
    }

    #[test]
    fn a_change_by_hand_ends_the_rotation() {
        let (test, _) = test();
        test.run(run, request(TOKEN_2)).expect("begun");
        let detach = UpdateSecretVersionStageRequest {
            secret_id: Some("a".to_owned()),
            version_stage: Some("AWSPENDING".to_owned()),
            remove_from_version_id: Some(TOKEN_2.to_owned()),
            move_to_version_id: None,
        };
        test.run(update_secret_version_stage::run, detach).expect("detached");
        test.run_due(test.now());
        assert_eq!(events(&test), ["RotationStarted", "RotationAbandoned"]);
    }

    #[test]
    fn a_secret_needs_a_function_that_can_be_called() {
        let (test, _) = test();
        let unknown = RotateSecretRequest { rotation_lambda_arn: Some(format!("{FUNCTION}2")), ..request(TOKEN_2) };
        expect!["AccessDeniedException: Secrets Manager cannot invoke the specified Lambda function. The nodes' configuration names no function with this ARN."]
            .assert_eq(&test.response(run, unknown));
        expect!["InvalidRequestException: No Lambda rotation function ARN is associated with this secret."]
            .assert_eq(&test.response(run, RotateSecretRequest { rotation_lambda_arn: None, ..request(TOKEN_2) }));
        assert_eq!(stages(&test), ["AWSCURRENT"]);
    }

    #[test]
    fn a_development_cluster_accepts_functions_that_only_aws_has() {
        let (test, functions) = test();
        test.become_dev();
        let request = |token: &str, immediately| RotateSecretRequest {
            rotation_lambda_arn: Some("arn:aws:lambda:us-east-1:444455556666:function:on-aws".to_owned()),
            rotate_immediately: Some(immediately),
            ..request(token)
        };
        test.run(run, request(TOKEN_2, false)).expect("set");
        run_last_steps(&test, 1);
        assert_eq!(stages(&test), ["AWSCURRENT"]);
        test.run(run, request(TOKEN_3, true)).expect("begun");
        for pause in [0, 60, 120, 240, 480, 960] {
            advance_clock(&test, pause * 1_000);
            assert_eq!((test.run_due(test.now()), test.run_due(test.now())), (1, 0), "after {pause} s");
        }
        assert_eq!(events(&test), ["TestRotationStarted", "TestRotationFailed", "RotationStarted", "RotationFailed"]);
        assert_eq!(stages(&test), ["AWSCURRENT", "AWSPENDING"]);
        let read = GetSecretValueRequest { secret_id: Some("a".to_owned()), ..GetSecretValueRequest::default() };
        assert_eq!(test.run(get_secret_value::run, read).expect("there").secret_string(), "1");
        assert!(functions.steps.lock().expect("sound").is_empty());
        let no_function =
            RotateSecretRequest { rotation_lambda_arn: Some("rotate".to_owned()), ..request(TOKEN_4, true) };
        assert_eq!(test.run(run, no_function).expect_err("no ARN").code, "AccessDeniedException");
    }

    #[test]
    fn a_function_of_another_account_is_not_called() {
        let (test, functions) = test();
        let other = test.call(OTHER_ACCOUNT);
        test.run_as(&other, create_secret::run, create_request("a", TOKEN, "1")).expect("made");
        let rejected =
            test.run_as(&other, run, request(TOKEN_2)).map(drop).expect_err("the function of the first account");
        assert!(rejected.message.starts_with("Secrets Manager cannot invoke"), "{rejected:?}");
        test.run_due(test.now());
        assert!(functions.steps.lock().expect("sound").is_empty());
    }

    #[test]
    fn a_caller_needs_the_permission_to_invoke_the_function() {
        let (test, _) = test();
        let rotate = |name: &str, actions: &str| {
            let policy = format!(
                r#"{{"Version": "2012-10-17", "Statement": {{"Effect": "Allow", "Action": [{actions}], "Resource": "*"}}}}"#
            );
            let call = test.call_by(&test.create_principal(ACCOUNT, name, &[&policy]));
            test.run_as(&call, run, request(TOKEN_2)).map(drop)
        };
        let rejected = rotate("user/ann", r#""secretsmanager:*""#).expect_err("no permission for the function");
        assert!(rejected.message.contains("lambda:InvokeFunction on resource: arn:aws:lambda:"), "{rejected:?}");
        assert_eq!(stages(&test), ["AWSCURRENT"]);
        rotate("user/bob", r#""secretsmanager:RotateSecret", "lambda:InvokeFunction""#).expect("allowed");
    }

    #[test]
    fn a_lagging_node_invokes_no_function_that_the_caller_may_not() {
        let (test, functions) = test();
        let policy = format!(
            r#"{{"Version": "2012-10-17", "Statement": [
                {{"Effect": "Allow", "Action": "secretsmanager:RotateSecret", "Resource": "*"}},
                {{"Effect": "Allow", "Action": "lambda:InvokeFunction", "Resource": "{FUNCTION}"}}
            ]}}"#
        );
        let call = test.call_by(&test.create_principal(ACCOUNT, "user/ann", &[&policy]));
        let set = |token: &str, function: &str| {
            let function = Some(function.to_owned());
            let immediately = Some(false);
            let request = RotateSecretRequest {
                rotation_lambda_arn: function,
                rotate_immediately: immediately,
                ..request(token)
            };
            test.run(run, request).expect("set");
            assert_eq!(test.run_due(test.now()), 1, "the test of the function");
        };
        set(TOKEN_2, FUNCTION);
        test.freeze_local();
        set(TOKEN_3, OTHER_FUNCTION);
        let kept = RotateSecretRequest { rotation_lambda_arn: None, ..request(TOKEN_4) };
        let rejected = test.run_as(&call, run, kept).map(drop).expect_err("the secret has another function by now");
        assert!(rejected.message.contains(OTHER_FUNCTION), "{rejected:?}");
        assert_eq!((test.run_due(test.now()), functions.steps.lock().expect("sound").len()), (0, 2));
    }
}
