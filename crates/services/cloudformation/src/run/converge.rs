//! Brings each resource to the state of the current definition: the first phase of a creation, an update, and the rollback of an update.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/using-cfn-updating-stacks-update-behaviors.html>

use super::claims::settings_of;
use super::runner::{Pause, Run};
use crate::StackError;
use crate::definition::{CURRENT, Definition};
use crate::limits::{FAST_POLLS_MILLIS, GENERATED_NAME_CHARS_MAX, PART_BYTES_MAX, POLL_PAUSE, SLOW_POLL_MILLIS};
use crate::preview::learn;
use crate::shown::HIDDEN;
use crate::slot::{Instance, Slot, Stage};
use anyhow::{anyhow, ensure};
use proto::cloudformation::v1::{ResourceStatus as Status, StackStatus};
use provision::custody::{self, Custody};
use provision::{Physical, managed};
use template::{Hashes, Identity, Known, Problem, Resource, Stack, TypeName, Version};

/// Why a resource has not reached its state.
pub(super) enum Halt {
    Pause(Pause),
    /// The step has failed permanently.
    Failure(anyhow::Error),
    /// No further step may begin.
    Cancelled(String),
}

impl From<Pause> for Halt {
    fn from(pause: Pause) -> Self {
        Self::Pause(pause)
    }
}

impl From<StackError> for Halt {
    fn from(cause: StackError) -> Self {
        Self::Pause(cause.into())
    }
}

impl From<anyhow::Error> for Halt {
    fn from(cause: anyhow::Error) -> Self {
        Self::Failure(cause)
    }
}

impl From<Problem> for Halt {
    fn from(problem: Problem) -> Self {
        Self::Failure(problem.into())
    }
}

/// The resource that is worked on.
pub(super) struct Task<'a> {
    pub stack: &'a Stack,
    pub definition: &'a mut Definition,
    pub resource: &'a Resource,
    pub known: &'a mut Known,
    pub slot: Slot,
    /// [`Run::new_parameters`]
    pub new_parameters: &'a [String],
}

impl Run {
    pub(super) async fn converge(&mut self) -> Result<(), Pause> {
        let mut definition = self.definition(CURRENT).await?;
        let stack = definition.stack(&self.draft)?;
        let mut known = stack.known();
        let new_parameters = &self.new_parameters(&definition).await?;
        if !self.is_rollback() {
            self.invalidate_duplicates(&stack);
        }

        for resource in stack.resources() {
            let slot = self.slots.remove(&resource.id).unwrap_or_default();
            let mut task =
                Task { stack: &stack, definition: &mut definition, resource, known: &mut known, slot, new_parameters };
            let failure = match self.converge_resource(&mut task).await {
                Ok(()) => None,
                Err(Halt::Pause(pause)) => return Err(pause),
                Err(Halt::Cancelled(reason)) => Some(reason),
                Err(Halt::Failure(cause)) => Some(self.record_failure(&mut task, &cause)?),
            };
            // A slot without a status is new, and no step has begun for it.
            if !task.slot.status.is_empty() {
                self.slots.insert(resource.id.clone(), task.slot);
            }
            if let Some(reason) = failure {
                return self.fail(&reason).await;
            }
        }

        match self.cancellation() {
            Some(reason) => self.fail(&reason).await,
            None => self.succeed(&definition, &stack, &known).await,
        }
    }

    pub(super) async fn definition(&self, name: &str) -> Result<Definition, StackError> {
        Ok(self.draft.get(&*self.service.host.read().await?, name)?.unwrap_or_default())
    }

    /// Why the operation has to stop.
    fn cancellation(&mut self) -> Option<String> {
        let now = self.refresh_time().as_millis();
        let is_rollback = self.is_rollback();
        let operation = self.draft.operation();
        if is_rollback {
            return None;
        }
        if !operation.cancellation.is_empty() {
            return Some(operation.cancellation.clone());
        }
        let has_timed_out = operation.deadline != 0 && operation.deadline < now;
        has_timed_out.then(|| "Stack creation time exceeded the specified timeout".to_owned())
    }

    /// Checks that a further step may begin.
    pub(super) fn check_step_may_begin(&mut self) -> Result<(), Halt> {
        self.pause_if_out_of_time()?;
        self.cancellation().map_or(Ok(()), |reason| Err(Halt::Cancelled(reason)))
    }

    pub(super) fn is_rollback(&self) -> bool {
        self.draft.record.state() == StackStatus::UpdateRollbackInProgress
    }

    /// Resolves the `ssm` references of a resource. Each is read once for a definition, so that every run and the rollback see one value.
    async fn resolve(&mut self, task: &mut Task<'_>) -> Result<(), Halt> {
        if task.stack.references(task.resource, task.known)?.is_empty() {
            return Ok(());
        }

        let values = &mut task.definition.references;
        let count = values.len();
        provision::resolve_public(&self.account()?, task.stack, task.resource, task.known, values).await?;
        if values.len() > count {
            self.draft.put(CURRENT, task.definition)?;
            self.commit().await?;
        }
        Ok(())
    }

    /// Creates, updates, replaces or keeps one resource, so that it matches the definition.
    async fn converge_resource(&mut self, task: &mut Task<'_>) -> Result<(), Halt> {
        let resource = task.resource;
        let is_rollback = self.is_rollback();
        resource.kind.aws_name.clone_into(&mut task.slot.kind);
        if is_rollback && task.slot.restore() {
            self.set_status(&resource.id, &mut task.slot, Status::UpdateComplete, "")?;
            self.commit().await?;
        }

        // A failure is held back, because it does not matter if the resource is skipped or kept.
        let resolved = match self.resolve(task).await {
            Err(Halt::Pause(pause)) => return Err(pause.into()),
            resolved => resolved,
        };
        let hashes = task.stack.hashes(resource, task.known)?;
        let is_untouched = match is_rollback {
            true => self.prior(&resource.id).await?.is_none(),
            // A reference with a version always has the same value. If it can no longer be read, nothing has changed.
            false => {
                resolved.is_err()
                    && hashes.has_all_attributes()
                    && task.stack.references(resource, task.known)?.iter().all(|reference| has_version(reference))
            }
        };

        match &task.slot.live {
            Some(_) if is_rollback && self.draft.operation().skipped.contains(&resource.id) => {}
            // Ignore what references resolve to now. Release 0.2.0 did not store their values, so they may differ.
            Some(live) if is_untouched && live.physical.version.is_written_as(&hashes) => {
                let version = live.physical.version.clone();
                self.keep(task, version).await?;
            }
            _ if resolved.is_err() => return resolved,
            Some(live) if task.slot.creating.is_none() && live.changes_requiring_replacement(&hashes).is_empty() => {
                self.update(task, hashes).await?
            }
            _ => self.create(task, hashes).await?,
        }
        Ok(learn(task.stack, resource, task.slot.live.as_ref().expect("the resource exists now"), task.known)?)
    }

    async fn create(&mut self, task: &mut Task<'_>, hashes: Hashes) -> Result<(), Halt> {
        let id = &task.resource.id;
        let is_replacement = task.slot.live.is_some();
        let (running, done) = if is_replacement {
            (Status::UpdateInProgress, Status::UpdateComplete)
        } else {
            (Status::CreateInProgress, Status::CreateComplete)
        };

        // Commit the intent before any write, so that a later run continues with the same name and step id.
        if task.slot.creating.is_none() {
            self.check_step_may_begin()?;
            task.slot.creating = Some(self.plan_creation(task, hashes.clone()).await?);
            let reason = "Requested update requires the creation of a new physical resource; hence creating one.";
            self.set_status(id, &mut task.slot, running, if is_replacement { reason } else { "" })?;
            self.begin_step().await?;
        }

        if task.slot.creating.as_ref().is_some_and(|new| new.stage == Stage::Begun) {
            self.delete_failed_creations(task).await?;
            self.send_create_calls(task, hashes).await?;
        }

        self.wait_until_ready(task, running).await?;
        managed::identify(
            &self.account()?,
            &mut task.slot.creating.as_mut().expect("the step has its resource").physical,
        )
        .await?;

        let created = task.slot.creating.clone().expect("the step has its resource");
        self.follow_target(&created.physical).await?;

        let new = task.slot.creating.take().expect("the step has its resource");
        task.slot.replace(Instance { stage: Stage::Complete, ..new });
        self.end_step(task, done).await
    }

    /// The resource that is about to be created, with its name if that is generated.
    async fn plan_creation(&mut self, task: &mut Task<'_>, hashes: Hashes) -> anyhow::Result<Instance> {
        let stack = task.stack;
        let resource = task.resource;
        let Task { definition, known, slot, .. } = task;
        if resource.has_generated_name() {
            stack.name(resource, &generated_name(&self.draft.record.name, resource), known)?;
        }

        let account = self.account()?;
        provision::resolve(&account, stack, resource, known, definition.references.clone()).await?;
        let wanted = stack.wanted(resource, known)?;
        let mut physical = Physical::new(&wanted, check_size(wanted.version(hashes))?);

        let is_taken =
            |live: &Instance| resource.kind.identity() == Identity::Name && live.physical.name == physical.name;
        ensure!(
            !slot.live.as_ref().is_some_and(is_taken),
            "CloudFormation cannot update a stack when a custom-named resource requires replacing. Rename {} and update the stack again.",
            physical.name
        );
        custody::check_creation(&self.secrets(task, &wanted, |_| true))?;

        let existing = managed::inspect_new(&account, &wanted, &mut physical).await?;
        self.claim(task, &mut physical, &existing).await?;
        let policies = resource.policies;
        let dependencies = resource.dependencies.clone();
        Ok(Instance { physical, physical_id: String::new(), policies, dependencies, stage: Stage::Begun })
    }

    /// Deletes what a failed creation has left, if that was not rolled back. It can have the name of the new resource.
    async fn delete_failed_creations(&mut self, task: &mut Task<'_>) -> Result<(), Halt> {
        while let Some(at) = task.slot.obsolete.iter().position(|remains| remains.stage == Stage::Made) {
            let shared = settings_of(self.slots.values().chain([&task.slot]).flat_map(Slot::in_use));
            managed::delete(&self.account()?, &task.slot.obsolete[at].physical, &shared).await?;
            task.slot.obsolete.remove(at);
            self.draft.put(&task.resource.id, &task.slot)?;
            self.commit().await?;
        }
        Ok(())
    }

    /// Makes the calls that create the resource. Its stage is `Made` as soon as it exists, also after an error.
    async fn send_create_calls(&self, task: &mut Task<'_>, hashes: Hashes) -> anyhow::Result<()> {
        let account = self.creating_account(&task.resource.id)?;
        let stack = task.stack;
        let resource = task.resource;
        let Task { definition, known, slot, .. } = task;
        let new = slot.creating.as_mut().expect("the step has its resource");
        learn(stack, resource, new, known)?;
        provision::resolve(&account, stack, resource, known, definition.references.clone()).await?;
        let wanted = stack.wanted(resource, known)?;

        // Release 0.2.0 begins a step before it resolves references.
        if new.physical.name.is_empty() || (new.physical.lacks_arn() && wanted.arn.is_some()) {
            new.physical = Physical::new(&wanted, Version::default());
        }
        new.physical.version = check_size(wanted.version(hashes))?;

        let (attributes, outcome) = match managed::create(&account, &wanted).await {
            Ok(attributes) => (Some(attributes), Ok(())),
            Err(cause) => (account.written(), Err(cause)),
        };
        if let Some(attributes) = attributes {
            new.physical.learn(attributes);
            new.stage = Stage::Made;
            learn(stack, resource, new, known)?;
            new.physical_id = stack.physical_id(resource, known).unwrap_or_else(|| new.physical.name.clone());
        }
        outcome?;

        let secrets = self.value_secrets(task, &wanted);
        let new = task.slot.creating.as_mut().expect("the step has its resource");
        Custody { secrets: &secrets, prior: None, is_rollback: false }
            .record(&account, &wanted, &mut new.physical)
            .await
    }

    /// Returns when the new resource is ready.
    async fn wait_until_ready(&mut self, task: &mut Task<'_>, running: Status) -> Result<(), Halt> {
        loop {
            let new = task.slot.creating.as_ref().expect("the step has its resource");
            let Some(reason) = managed::awaited(&self.account()?, &new.physical).await? else { return Ok(()) };
            if task.slot.reason != crate::draft::shortened(&reason) {
                self.set_status(&task.resource.id, &mut task.slot, running, &reason)?;
                self.commit().await?;
            }

            if let Some(cause) = self.cancellation() {
                return Err(anyhow!("Resource creation cancelled: {cause}").into());
            }
            if self.step_age() > FAST_POLLS_MILLIS {
                return Err(Pause::For(SLOW_POLL_MILLIS).into());
            }
            self.pause_if_out_of_time()?;
            self.service.runtime.pause(POLL_PAUSE).await;
        }
    }

    pub(super) async fn end_step(&mut self, task: &mut Task<'_>, status: Status) -> Result<(), Halt> {
        self.set_status(&task.resource.id, &mut task.slot, status, "")?;
        self.draft.operation().step = None;
        Ok(self.commit().await?)
    }

    /// Ends the step in the draft, unless it can be retried. Returns the reason for the stack.
    fn record_failure(&mut self, task: &mut Task<'_>, cause: &anyhow::Error) -> Result<String, Pause> {
        self.pause_if_retryable(cause)?;
        let reason = without_secrets(format!("{cause:#}"), task.stack.secrets(task.resource, task.known));
        let (status, verb) =
            if task.slot.live.is_some() { (Status::UpdateFailed, "update") } else { (Status::CreateFailed, "create") };
        task.slot.abandon();
        self.set_status(&task.resource.id, &mut task.slot, status, &reason)?;
        self.draft.operation().step = None;
        Ok(format!("The following resource(s) failed to {verb}: [{}]. ", task.resource.id))
    }
}

/// True if a dynamic reference ends with a version number, as in `{{resolve:ssm:name:3}}`.
fn has_version(reference: &str) -> bool {
    reference.trim_end_matches('}').rsplit(':').next().is_some_and(|version| version.parse::<u64>().is_ok())
}

/// Fails if the properties of a resource exceed their size limit.
pub(super) fn check_size(version: Version) -> anyhow::Result<Version> {
    let bytes: usize = version.members.values().map(|value| value.to_string().len()).sum();
    ensure!(bytes <= PART_BYTES_MAX / 4, "its properties have more than the limit of {} bytes", PART_BYTES_MAX / 4);
    Ok(version)
}

/// A name as AWS generates it, such as `shop-Role-4KQ1ZB7C0XWD`.
fn generated_name(stack: &str, resource: &Resource) -> String {
    const DIGITS: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    let suffix: String = crypto::random_bytes::<12>()
        .into_iter()
        .map(|byte| char::from(DIGITS[usize::from(byte) % DIGITS.len()]))
        .collect();

    // The CDK takes the name of a secret from the first two parts of its ARN.
    if resource.kind.name == TypeName::Secret {
        return format!("{}-{suffix}", resource.id);
    }

    // Parameter Store reserves some prefixes, which the name of a stack can have.
    let stack = if resource.kind.name == TypeName::Parameter { "CFN" } else { stack };

    // Stack name and logical id share what the suffix and two hyphens leave. Each gets half, or what the other spares.
    let room = GENERATED_NAME_CHARS_MAX - suffix.len() - 2;
    let stack = &stack[..stack.len().min(room - resource.id.len().min(room / 2))];
    format!("{stack}-{}-{suffix}", &resource.id[..resource.id.len().min(room - stack.len())])
}

/// Redacts secrets from a status reason, because the errors of services can quote the values of a request.
fn without_secrets(mut reason: String, mut secrets: Vec<String>) -> String {
    // Longest first: redacting a secret inside a longer one would leave the rest of that one visible.
    secrets.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
    for secret in secrets.iter().filter(|secret| !secret.is_empty()) {
        // A short secret would also match the stars of another one.
        reason = reason.split(HIDDEN).map(|part| part.replace(secret, HIDDEN)).collect::<Vec<_>>().join(HIDDEN);
    }
    reason
}
