//! PutTargets: adds targets to a rule, or replaces those with the same ids. A new target gets later events only.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutTargets.html>

use crate::forwarding::TargetBus;
use crate::limits::{TARGETS_BYTES_MAX, TARGETS_MAX};
use crate::tables::state::{InputTransformer, PutTargetsCommand};
use crate::tables::{FORMAT, TargetKey, TargetRecord, TargetSettings};
use crate::{EventBridge, EventsError, bus, rule, tables, target_input};
use operation::{Call, Conditions};
use prost::Message as _;
use proto::events::v1::{PutTargetsRequest, PutTargetsResponse, Target};
use state_machine::delivery::Progress;
use state_machine::{AccountId, Applied, Arn, Command, Refusal, Table, Timestamp, View, Writes, kind, table_size};
use std::collections::BTreeSet;
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: PutTargetsRequest,
) -> Result<PutTargetsResponse, EventsError> {
    let PutTargetsRequest { rule: name, event_bus_name, targets } = request;
    let name = name.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(&call, event_bus_name.as_deref())?;
    let arns: Vec<String> = targets.iter().filter_map(|target| target.arn.clone()).collect();
    let targets = targets.into_iter().map(|target| events.settings(&call, &owner, target));
    let targets = targets.collect::<Result<Vec<_>, _>>()?;

    let own_targets = arns.iter().filter_map(|arn| arn.parse().ok());
    let own_targets: Vec<Arn> = own_targets.filter(|arn: &Arn| call.owns(arn)).collect();
    let without_role = targets.iter().filter(|target| target.role_arn.is_empty());
    let buses: Vec<TargetBus> = without_role.filter_map(|target| TargetBus::parse(&target.arn)).collect();
    let conditions = |key: &str| (key == "events:TargetArn").then(|| arns.clone());

    let decide = |view: &dyn View| {
        let rule = (&owner, bus.as_str(), name.as_str());
        let (stored_rule, mut permit) =
            events.permitted_rule(view, &call, "events:PutTargets", rule, Conditions::of(&conditions))?;
        targets.iter().try_for_each(|target| events.check_pass_role(view, &call, &target.role_arn))?;

        // A rule must not give its caller a target that the caller may not use directly.
        for target in &buses {
            permit = permit.and(events.permit_forwarding(view, &call, target)?);
        }
        for target in &own_targets {
            if let Some(direct) = events.targets.permit(view, &call, target)? {
                permit = permit.and(direct);
            }
        }

        stored_rule.ok_or_else(|| rule::unknown(&bus, &name))?;
        let account = owner.to_string();
        Ok((permit, PutTargetsCommand { account, bus: bus.clone(), rule: name.clone(), targets: targets.clone() }))
    };
    events.change(&call, decide).await?;
    Ok(PutTargetsResponse { failed_entry_count: Some(0), failed_entries: Vec::new() })
}

impl EventBridge {
    /// Validates a target and returns its settings. `owner` is the account of the rule's bus.
    fn settings(&self, call: &Call, owner: &AccountId, target: Target) -> Result<TargetSettings, EventsError> {
        let arn: Arn = target.arn().parse().map_err(|_| EventsError::arn(target.arn()))?;
        let is_bus = TargetBus::parse(target.arn()).is_some();
        if is_bus {
            check_bus_target(call, &target)?;
        }

        // A development cluster accepts all of AWS's targets, also those to which it cannot deliver.
        if self.host.is_dev() {
            check_required(&target, &arn)?;
        } else {
            check_supported(&target)?;
            if !is_bus {
                self.check_known(call, &arn)?;
            }
        }

        let parameters = parameters(&target);
        let transformer = target.input_transformer.map(|transformer| InputTransformer {
            paths: transformer.input_paths_map.into_iter().collect(),
            template: transformer.input_template.unwrap_or_default(),
        });
        let retries = target.retry_policy.unwrap_or_default();
        let number = |number: Option<i32>| number.and_then(|number| number.try_into().ok());
        let settings = TargetSettings {
            id: target.id.unwrap_or_default(),
            arn: target.arn.unwrap_or_default(),
            role_arn: target.role_arn.unwrap_or_default(),
            input: target.input.unwrap_or_default(),
            input_path: target.input_path.unwrap_or_default(),
            input_transformer: transformer,
            retries_max: number(retries.maximum_retry_attempts),
            event_age_max: number(retries.maximum_event_age_in_seconds),
            parameters,
            put_by: bus::other_account(call, owner),
        };
        target_input::check(&settings)?;
        Ok(settings)
    }

    /// Rejects a target that is not the caller's own, or to which this cluster cannot deliver.
    fn check_known(&self, call: &Call, arn: &Arn) -> Result<(), EventsError> {
        if call.owns(arn) && self.targets.knows(arn.as_str(), call.caller.account.as_str()) {
            return Ok(());
        }
        Err(EventsError::invalid(format!(
            "{arn} is not a target in {}. Targets are event buses and topics, and the webhooks, functions and commands \
             in the nodes' configuration.",
            call.region
        )))
    }
}

/// Returns the parameters for the target's service, encoded.
fn parameters(target: &Target) -> Vec<u8> {
    let parameters = Target {
        id: None,
        arn: None,
        role_arn: None,
        input: None,
        input_path: None,
        input_transformer: None,
        retry_policy: None,
        dead_letter_config: target.dead_letter_config.clone().filter(|config| config.arn.is_some()),
        ..target.clone()
    };
    parameters.encode_to_vec()
}

/// Checks a target that is a bus. Rejects any input other than the event, and a role that the caller cannot pass.
fn check_bus_target(call: &Call, target: &Target) -> Result<(), EventsError> {
    let inputs = [
        ("Input", target.input.is_some()),
        ("InputPath", target.input_path.is_some()),
        ("InputTransformer", target.input_transformer.is_some()),
    ];
    check_parameters(target, &inputs)?;

    let Some(role) = target.role_arn.as_deref().filter(|role| !role.is_empty()) else { return Ok(()) };
    let arn: Arn = role.parse().map_err(|_| EventsError::arn(role))?;
    if arn.service() != "iam" || !arn.resource().starts_with("role/") {
        return Err(EventsError::arn(role));
    }
    if arn.account() != call.caller.account.as_str() {
        return Err(EventsError::invalid("Cross-account pass role is not allowed."));
    }
    Ok(())
}

/// Rejects a target without a member that AWS requires for its service.
fn check_required(target: &Target, arn: &Arn) -> Result<(), EventsError> {
    let needs_role = ["batch", "codebuild", "codepipeline", "ecs", "kinesis", "states"].contains(&arn.service());
    if needs_role && target.role_arn().is_empty() {
        return Err(EventsError::invalid(format!("RoleArn is required for target {arn}.")));
    }
    let is_fifo_queue = arn.service() == "sqs" && arn.resource().strip_suffix(".fifo").is_some();
    if is_fifo_queue && target.sqs_parameters.is_none() {
        let reason = format!("Parameter(s) SqsParameters must be specified for target: {}.", target.id());
        return Err(EventsError::invalid(reason));
    }
    Ok(())
}

/// Rejects parameters for unsupported types of targets.
fn check_supported(target: &Target) -> Result<(), EventsError> {
    let unsupported = [
        ("KinesisParameters", target.kinesis_parameters.is_some()),
        ("RunCommandParameters", target.run_command_parameters.is_some()),
        ("EcsParameters", target.ecs_parameters.is_some()),
        ("BatchParameters", target.batch_parameters.is_some()),
        ("SqsParameters", target.sqs_parameters.is_some()),
        ("HttpParameters", target.http_parameters.is_some()),
        ("RedshiftDataParameters", target.redshift_data_parameters.is_some()),
        ("SageMakerPipelineParameters", target.sage_maker_pipeline_parameters.is_some()),
        ("DeadLetterConfig", target.dead_letter_config.as_ref().is_some_and(|config| config.arn.is_some())),
        ("AppSyncParameters", target.app_sync_parameters.is_some()),
    ];
    check_parameters(target, &unsupported)
}

/// Rejects a target that has one of these members.
fn check_parameters(target: &Target, unsupported: &[(&str, bool)]) -> Result<(), EventsError> {
    let id = target.id();
    match unsupported.iter().find(|(_, is_given)| *is_given) {
        Some((member, _)) => Err(EventsError::invalid(format!("Parameter(s) {member} not valid for target: {id}."))),
        None => Ok(()),
    }
}

impl Command for PutTargetsCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 5;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let Self { account, bus, rule, targets } = self;
        let account: AccountId = account.parse().expect("a command names an account");
        rule::existing(view, &account, &bus, &rule)?;

        let existing_targets = tables::targets(view, &account, &bus, &rule);
        let ids = existing_targets
            .iter()
            .filter_map(|target| target.settings.as_ref())
            .chain(&targets)
            .map(|target| &target.id);
        if ids.collect::<BTreeSet<_>>().len() > TARGETS_MAX {
            return Err(EventsError::Limit.into());
        }

        let mut writes = Writes::new();
        for settings in targets {
            let bus = bus.clone();
            let rule = rule.clone();
            let id = settings.id.clone();
            let key = TargetKey { account: account.clone(), bus, rule, id };
            // A replaced target keeps its progress in the event log.
            let previous = key.get(view);
            let new =
                || TargetRecord { format: FORMAT, progress: Some(Progress::from_now(view)), ..TargetRecord::default() };
            let record = TargetRecord { settings: Some(settings), ..previous.clone().unwrap_or_else(new) };
            key.put(&mut writes, previous.as_ref(), &record);
        }

        if !table_size::fits(view, &writes, &account, Table::EventTargets, TARGETS_BYTES_MAX) {
            return Err(EventsError::Limit.into());
        }
        Ok(writes.into())
    }
}
