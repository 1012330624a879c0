//! Rotation of a secret. Its function creates a new version, sets it in the database or service, tests it, and makes it current.
//!
//! The leader runs one step at a time from the due queue. A step is identified by version, step and number of failures,
//! so a late result of a previous leader changes nothing. As in AWS, functions may run a step twice.
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/rotate-secrets_how.html>
//!
//! `docs/decisions/0065-a-rotation-is-a-row-of-the-due-queue.md` has the reasons.

use crate::limits::{ROTATION_FAILURES_MAX, ROTATION_RETRY_MILLIS};
use crate::rotation_schedule::{Window, next_window, retry_window, window_after_missed};
use crate::secret_event::ROTATION_ABANDONED;
use crate::secret_id::arn_of_record;
use crate::stages::{self, CURRENT, PENDING};
use crate::tables::state::{
    BeginRotationCommand, Rotation, RotationRules, RotationRun, RotationStep, RunRotationStepCommand, StepOutcome,
    Version,
};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, secret_event, version_validity};
use access::quota::{self, Quota};
use operation::ResourceArn;
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, due, kind};

/// Whether a version has AWSPENDING, but not AWSCURRENT.
pub(crate) fn is_pending(versions: &[Version]) -> bool {
    let pending = stages::holder(versions, PENDING);
    pending.is_some_and(|version| !version.stages.iter().any(|stage| stage == CURRENT))
}

/// Whether an unfinished rotation prevents a rotation to the version `new`. A cancelled rotation does so only if its
/// function has put a value. Terraform relies on this: it cancels a rotation to change its rules.
///
/// <https://github.com/hashicorp/terraform-provider-aws/pull/41088>
pub(crate) fn is_blocked(record: &SecretRecord, new: &str) -> bool {
    let rotation = record.rotation.as_ref().filter(|rotation| rotation.enabled);
    let run = rotation.and_then(|rotation| rotation.run.as_ref());
    if run.is_some_and(|run| run.version_id == new) {
        return false;
    }

    let is_empty_leftover = |version: &Version| rotation.is_none() && version.lacks_value && version.version_id != new;
    is_pending(&record.versions) && !stages::holder(&record.versions, PENDING).is_some_and(is_empty_leftover)
}

/// Rejects a change by the function of a rotation that has ended. `token` is empty for other callers.
pub(crate) fn check_token(record: &SecretRecord, token: &str) -> Result<(), SecretsError> {
    let run = record.rotation.as_ref().and_then(|rotation| rotation.run.as_ref());
    let is_valid = token.is_empty() || run.is_some_and(|run| run.token == token);
    if is_valid { Ok(()) } else { Err(SecretsError::OtherRotation) }
}

/// Computes the next window after a rotation or manual change at `at`.
pub(crate) fn set_window(rotation: &mut Rotation, at: Timestamp) {
    set_window_by(next_window, rotation, at);
}

/// Sets the window that `compute` finds in the rules.
fn set_window_by(compute: fn(&RotationRules, Timestamp) -> Option<Window>, rotation: &mut Rotation, at: Timestamp) {
    let window = rotation.rules.as_ref().and_then(|rules| compute(rules, at));
    rotation.window_opens_at = window.map_or(0, |window| window.opens.as_millis());
    rotation.window_closes_at = window.map_or(0, |window| window.closes.as_millis());
}

/// Starts a rotation to the version of `run`. The version has no value yet, unless it is left from an earlier rotation.
pub(crate) fn begin(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    account: &AccountId,
    record: &mut SecretRecord,
    run: RotationRun,
) -> Result<(), SecretsError> {
    record.check_not_destroyed(&run.version_id)?;
    if stages::version(&record.versions, &run.version_id).is_none() {
        record.versions.push(Version {
            version_id: run.version_id.clone(),
            created_at: at.as_millis(),
            kms_key_id: record.kms_key_id.clone(),
            lacks_value: true,
            by_rotation: true,
            ..Version::default()
        });
        stages::attach(&mut record.versions, &run.version_id, PENDING);
        stages::check_number(&record.versions, quota::limit(view, account, Quota::SecretStages))?;
        stages::make_room(view, writes, at, account, record)?;
        record.revision += 1;
    }

    let event = if run.is_test { "TestRotationStarted" } else { "RotationStarted" };
    secret_event::emit(view, writes, at, account, record, event);
    version_validity::forget(record, &run.version_id);
    record.rotation.get_or_insert_default().run = Some(run);
    record.changed_at = at.as_millis();
    Ok(())
}

/// True if the version `new` ends an unfinished rotation of the secret.
pub(crate) fn is_abandoned(record: &SecretRecord, new: &str) -> bool {
    let Some(rotation) = record.rotation.as_ref().filter(|rotation| rotation.enabled) else { return false };
    match &rotation.run {
        Some(run) => !run.is_test && run.version_id != new,
        // A failed rotation, which the next window would continue.
        None => {
            let pending = stages::holder(&record.versions, PENDING);
            is_pending(&record.versions) && pending.is_some_and(|version| version.version_id != new)
        }
    }
}

/// Ends an unfinished rotation because a caller adds the version `new` by hand. As in AWS, the version of the rotation
/// loses AWSPENDING, so that the next rotation can start. A test of the function goes on, because it changes nothing.
///
/// <https://docs.aws.amazon.com/secretsmanager/latest/userguide/cloudtrail_log_entries.html>
pub(crate) fn abandon(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    account: &AccountId,
    record: &mut SecretRecord,
    new: &str,
) {
    if is_abandoned(record, new) {
        let rotation = record.rotation.as_mut().expect("the secret rotates");
        rotation.run = None;
        rotation.failure = String::new();
        stages::detach(&mut record.versions, PENDING);
        secret_event::emit(view, writes, at, account, record, ROTATION_ABANDONED);
    }
}

/// Replaces the due commands of the `previous` record with those of the new one.
pub(crate) fn reschedule(
    writes: &mut Writes,
    account: &AccountId,
    previous: Option<&SecretRecord>,
    record: Option<&SecretRecord>,
) {
    let old_step = previous.and_then(|previous| step(account, previous));
    let new_step = record.and_then(|record| step(account, record));
    due::replace(writes, old_step, new_step, |command| command.due_at);

    let old_begin = previous.and_then(|previous| begin_command(account, previous));
    let new_begin = record.and_then(|record| begin_command(account, record));
    due::replace(writes, old_begin, new_begin, |command| command.due_at);
}

/// The command for the next step of the running rotation.
fn step(account: &AccountId, record: &SecretRecord) -> Option<RunRotationStepCommand> {
    let run = record.rotation.as_ref()?.run.as_ref().filter(|_| record.deletion_due_at == 0)?;
    Some(RunRotationStepCommand {
        account: account.to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        version_id: run.version_id.clone(),
        step: run.step,
        failures: run.failures,
        due_at: run.due_at,
        outcome: None,
    })
}

/// The command that starts the next scheduled rotation. None starts during another rotation. Replicas follow the
/// rotation of their primary secret.
fn begin_command(account: &AccountId, record: &SecretRecord) -> Option<BeginRotationCommand> {
    let rotation = record.rotation.as_ref().filter(|rotation| rotation.enabled && rotation.run.is_none())?;
    let is_scheduled = rotation.window_opens_at != 0 && record.deletion_due_at == 0 && !record.is_replica();
    is_scheduled.then(|| BeginRotationCommand {
        account: account.to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        due_at: rotation.window_opens_at,
        version_id: String::new(),
        token: String::new(),
    })
}

impl Command for BeginRotationCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 14;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let due_at = Timestamp::from_millis(self.due_at);
        let mut writes = Writes::new();
        if at < due_at {
            return Ok(writes.into());
        }

        let Self { version_id, token, .. } = self.clone();
        // The due row has no version id or token. The leader generated them when it prepared the command.
        due::cancel(&mut writes, due_at, &Self { version_id: String::new(), token: String::new(), ..self.clone() });
        let Ok(record) = tables::changeable_secret(view, &account, &self.name, &self.suffix) else {
            return Ok(writes.into());
        };
        if begin_command(&account, &record).is_none_or(|command| command.due_at != self.due_at) {
            return Ok(writes.into());
        }

        let mut changed = record.clone();
        let rotation = changed.rotation.get_or_insert_default();
        if at.as_millis() >= rotation.window_closes_at {
            // The whole window was missed, and a rotation may only start within one.
            set_window_by(window_after_missed, rotation, at);
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
            return Ok(writes.into());
        }

        set_window(rotation, at);
        // Reuses the version that an unfinished rotation left. The database may already have its password.
        let leftover = stages::holder(&record.versions, PENDING).filter(|_| is_pending(&record.versions));
        let version_id = leftover.map_or(version_id, |version| version.version_id.clone());
        let run = RotationRun { version_id, due_at: at.as_millis(), token, ..RotationRun::default() };
        match begin(view, &mut writes, at, &account, &mut changed, run) {
            Ok(()) => tables::put_secret(&mut writes, &account, Some(&record), &changed),
            // The secret has reached its quota of versions. The next window tries again.
            Err(_) => {
                let mut skipped = record.clone();
                set_window_by(retry_window, skipped.rotation.get_or_insert_default(), at);
                tables::put_secret(&mut writes, &account, Some(&record), &skipped);
            }
        }
        Ok(writes.into())
    }
}

impl Command for RunRotationStepCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 13;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let Some(outcome) = self.outcome.clone() else { return Ok(writes.into()) };
        let scheduled = Self { outcome: None, ..self };
        due::cancel(&mut writes, Timestamp::from_millis(scheduled.due_at), &scheduled);

        let record = tables::changeable_secret(view, &account, &scheduled.name, &scheduled.suffix);
        let is_current_step = |record: &SecretRecord| step(&account, record).as_ref() == Some(&scheduled);
        if let Some(record) = record.ok().filter(is_current_step) {
            let mut changed = record.clone();
            let event = advance(at, &mut changed, &outcome);
            if let Some(event) = event {
                secret_event::emit(view, &mut writes, at, &account, &changed, event);
            }

            // The end of a test can remove its version from the record.
            for gone in record.versions.iter().filter(|version| !changed.versions.contains(version)) {
                if stages::version(&changed.versions, &gone.version_id).is_none() {
                    tables::delete_version(&mut writes, &account, &record.name, &gone.version_id);
                }
            }
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }
        Ok(writes.into())
    }
}

/// Updates the record after a step. Returns the final event if the rotation ends.
fn advance(at: Timestamp, record: &mut SecretRecord, outcome: &StepOutcome) -> Option<&'static str> {
    let rotation = record.rotation.as_mut().expect("a rotation runs");
    // The run ends here, unless it is put back below for a retry or for the next step.
    let mut run = rotation.run.take().expect("a rotation runs");
    rotation.failure.clone_from(&outcome.failure);
    // A step that has failed may not have come as far as the cause of the last warning.
    if run.step() == RotationStep::Set && (outcome.succeeded || !outcome.warning.is_empty()) {
        rotation.warning.clone_from(&outcome.warning);
    }

    let has_stage = |stage: &str| {
        stages::holder(&record.versions, stage).is_some_and(|version| version.version_id == run.version_id)
    };
    let is_current = has_stage(CURRENT);
    let is_pending = has_stage(PENDING);

    if run.is_test {
        if is_pending {
            stages::detach(&mut record.versions, PENDING);
        }
        // A caller with the same token may have given the version a value or a label.
        let is_unused = |version: &Version| version.lacks_value && version.stages.is_empty();
        record.versions.retain(|version| version.version_id != run.version_id || !is_unused(version));
        record.revision += 1;
        record.changed_at = at.as_millis();
        return Some(if outcome.succeeded { "TestRotationSucceeded" } else { "TestRotationFailed" });
    }

    if !is_pending && !is_current {
        return Some(ROTATION_ABANDONED); // the secret was changed meanwhile
    }

    let is_last = run.step() == RotationStep::Finish;
    // The last step counts as successful only if the function has really moved AWSCURRENT.
    let succeeded = outcome.succeeded && (!is_last || is_current);
    if !succeeded {
        run.failures += 1;
        if run.failures > ROTATION_FAILURES_MAX {
            set_window_by(retry_window, rotation, at);
            return Some("RotationFailed");
        }
        run.due_at = at.plus_millis(ROTATION_RETRY_MILLIS << run.failures).as_millis();
        rotation.run = Some(run);
        return None;
    }

    if is_last {
        rotation.rotated_at = at.as_millis();
        set_window(rotation, at);
        stages::detach(&mut record.versions, PENDING);
        record.revision += 1;
        record.changed_at = at.as_millis();
        if let Some(statement) = run.statement {
            version_validity::record_rotation(record, statement);
        }
        return Some("RotationSucceeded");
    }

    if run.step() == RotationStep::Set {
        run.statement.clone_from(&outcome.statement);
    }

    let next = match run.step() {
        RotationStep::Create => RotationStep::Set,
        RotationStep::Set => RotationStep::Test,
        RotationStep::Test | RotationStep::Finish => RotationStep::Finish,
    };
    rotation.run = Some(RotationRun { step: next.into(), failures: 0, due_at: at.as_millis(), ..run });
    None
}

/// The event of a step with this outcome, before apply: the end of the run, or `RotationFailed` for a step that will be
/// retried.
pub(crate) fn event_of(
    view: &dyn View,
    command: &RunRotationStepCommand,
    outcome: &StepOutcome,
) -> Option<&'static str> {
    let account: AccountId = command.account.parse().expect("a command names an account");
    let mut record = tables::changeable_secret(view, &account, &command.name, &command.suffix).ok()?;
    if step(&account, &record).as_ref() != Some(command) {
        return None; // another node has done the step
    }
    if let Some(final_event) = advance(Timestamp::from_millis(command.due_at), &mut record, outcome) {
        return Some(final_event);
    }
    let will_retry = record.rotation?.run?.failures > command.failures;
    will_retry.then_some("RotationFailed")
}

/// The rotation, its run and the secret's ARN for a step; `None` if the step is outdated.
pub(crate) fn current_step(
    view: &dyn View,
    command: &RunRotationStepCommand,
) -> Option<(Rotation, RotationRun, ResourceArn)> {
    let account: AccountId = command.account.parse().expect("a command names an account");
    let record = tables::changeable_secret(view, &account, &command.name, &command.suffix).ok()?;
    let is_current_step =
        step(&account, &record).is_some_and(|step| step == RunRotationStepCommand { outcome: None, ..command.clone() });
    let rotation = record.rotation.clone().filter(|_| is_current_step)?;
    let run = rotation.run.clone()?;
    let arn = arn_of_record(&state_machine::cluster::region(view), &account, &record);
    Some((rotation, run, arn))
}

/// True if the step's version has AWSCURRENT. Also true if the secret is gone or can no longer be changed.
pub(crate) fn is_current(view: &dyn View, command: &RunRotationStepCommand) -> bool {
    let account: AccountId = command.account.parse().expect("a command names an account");
    let Ok(record) = tables::changeable_secret(view, &account, &command.name, &command.suffix) else { return true };
    stages::holder(&record.versions, CURRENT).is_some_and(|version| version.version_id == command.version_id)
}
