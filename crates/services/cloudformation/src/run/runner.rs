//! Executes a stack's creation, update or deletion in time slices, called runs.
//!
//! A run commits before and after each step, which changes one resource. So any node can continue with the next run.

use crate::actor::{Actor, Fence};
use crate::draft::{Draft, Event, shortened};
use crate::limits::{RETRY_MILLIS_MAX, RUN_TIME};
use crate::slot::Slot;
use crate::tables::state::Step;
use crate::tables::{self, RunStackCommand};
use crate::{CloudFormation, StackError, Work};
use access::Caller;
use access::tag::{STACK_PREFIX, Tag};
use operation::{Call, Fault};
use proto::Enumeration as _;
use proto::cloudformation::v1::{ResourceStatus, StackStatus as Status};
use provision::{Account, CallError};
use state_machine::{AccountId, Timestamp, cluster, feature_level};
use std::collections::BTreeMap;
use std::sync::Arc;

/// One node's work on a stack operation, for a limited time.
pub(super) struct Run {
    pub service: Arc<CloudFormation>,
    pub draft: Draft,
    /// By logical id. A slot is taken out while a step works on it.
    pub slots: BTreeMap<String, Slot>,
    /// The call whose permissions the steps have, or why there is none.
    actor: Result<Call, String>,
    /// The caller who started the operation, if it uses a role.
    origin: Option<Arc<Caller>>,
    /// The deadline of this run, by the node's clock.
    ends_at: Timestamp,
}

/// Why a run ends before its operation.
pub(super) enum Pause {
    /// The next run begins after this many milliseconds.
    For(u64),
    Failed(StackError),
}

impl From<StackError> for Pause {
    fn from(cause: StackError) -> Self {
        Self::Failed(cause)
    }
}

impl CloudFormation {
    /// Continues the operation of a stack, on the leader.
    pub(crate) async fn continue_due(self: Arc<Self>, command: RunStackCommand) -> Result<RunStackCommand, Fault> {
        let account: AccountId = command.account.parse().expect("a command names an account");
        let running = self.spawn(&account, Work::Run, self.clone().run(account.clone(), command.id.clone()));
        Ok(RunStackCommand { pause_millis: running.await?, ..command })
    }

    /// Continues an operation. Returns the milliseconds until the next run.
    pub(crate) async fn run(self: Arc<Self>, account: AccountId, id: String) -> u64 {
        let running = async {
            let Some(mut run) = Run::load(self, &account, &id).await? else { return Ok(()) };
            // The commit raises the stack's revision, which the commits and writes of any other run depend on.
            run.commit().await?; // stops an earlier run
            run.phases().await
        };
        match running.await {
            Ok(()) | Err(Pause::Failed(StackError::Contended | StackError::NotProposed(_))) => 0,
            Err(Pause::For(millis)) => millis,
            Err(Pause::Failed(cause)) => {
                tracing::warn!(%account, stack = id, ?cause, "failed to continue the operation of a stack");
                crate::limits::SLOW_POLL_MILLIS
            }
        }
    }
}

impl Run {
    async fn load(service: Arc<CloudFormation>, account: &AccountId, id: &str) -> Result<Option<Self>, StackError> {
        let view = service.host.read().await?;
        let now = service.runtime.now();
        let Some(record) = tables::stack(&*view, account, id).filter(|record| record.is_running()) else {
            return Ok(None);
        };

        let draft = Draft::of(&*view, &service.host, account, record, now);
        let origin = draft.get::<Actor>(&*view, "")?.and_then(|actor| actor.call(&draft.region));
        let starter = origin.as_ref().map(|call| &*call.caller);
        let actor = match draft.record.role_arn.as_str() {
            "" => origin.clone().ok_or_else(|| "the caller is not known".to_owned()),
            role_arn => service.assume(&*view, &draft.arn(), role_arn, starter).map_err(|cause| cause.to_string()),
        };
        let origin = origin.map(|call| call.caller).filter(|_| !draft.record.role_arn.is_empty());

        let slots = draft.all(&*view)?;
        let ends_at = now.plus_millis(RUN_TIME.as_secs() * 1_000);
        drop(view);
        Ok(Some(Self { service, draft, slots, actor, origin, ends_at }))
    }

    async fn phases(&mut self) -> Result<(), Pause> {
        while self.draft.record.is_running() {
            match self.draft.record.state() {
                Status::CreateInProgress | Status::UpdateInProgress | Status::UpdateRollbackInProgress => {
                    self.converge().await?
                }
                _ => self.clean_up().await?,
            }
        }
        Ok(())
    }

    /// Proposes the changes of the draft.
    pub(super) async fn commit(&mut self) -> Result<(), StackError> {
        // A step that a suspension has denied must not start a rollback. A later run repeats it, as after a crash.
        if !state_machine::account::is_active(&*self.service.host.replica.local(), self.draft.account.as_str()) {
            return Err(StackError::Contended);
        }

        let command = self.draft.command(None);
        self.service.host.propose_without_call::<_, StackError>(command).await?;
        faults::point("cloudformation.run.committed");
        Ok(())
    }

    /// Reads the cluster's time for the next changes.
    pub(super) fn refresh_time(&mut self) -> Timestamp {
        self.draft.now = cluster::time(&*self.service.host.replica.local(), self.service.runtime.now());
        self.draft.now
    }

    /// Ends the run if its time is up.
    pub(super) fn pause_if_out_of_time(&self) -> Result<(), Pause> {
        if self.service.runtime.now() < self.ends_at { Ok(()) } else { Err(Pause::For(0)) }
    }

    /// True if an earlier run has begun a step and not ended it.
    pub(super) fn has_step(&self) -> bool {
        self.draft.record.step_id().is_some()
    }

    /// Milliseconds since the step has begun, or since its account was resumed.
    /// 0 without a step.
    pub(super) fn step_age(&mut self) -> u64 {
        let began_at = self.draft.operation().step.as_ref().map_or(u64::MAX, |step| step.began_at);
        let account = state_machine::account::record(&*self.service.host.replica.local(), self.draft.account.as_str());
        self.refresh_time().as_millis().saturating_sub(began_at.max(account.state_since))
    }

    /// Begins a step by committing the draft, which must already contain the step's intent.
    pub(super) async fn begin_step(&mut self) -> Result<(), StackError> {
        self.draft.operation().step =
            Some(Step { id: crypto::random_bytes::<16>().to_vec(), began_at: self.draft.now.as_millis() });
        self.commit().await
    }

    /// A client for the step that has begun.
    pub(super) fn account(&self) -> anyhow::Result<Account> {
        self.account_with(Vec::new())
    }

    /// As [`Self::account`]. What it creates gets the tags that name the stack and this logical id.
    pub(super) fn creating_account(&self, id: &str) -> anyhow::Result<Account> {
        if feature_level::of(&*self.service.host.replica.local()) < feature_level::STACK_TAGS {
            return self.account();
        }
        let tags = [
            ("logical-id", id.to_owned()),
            ("stack-id", self.draft.arn().to_string()),
            ("stack-name", self.draft.record.name.clone()),
        ];
        self.account_with(tags.map(|(name, value)| Tag { key: format!("{STACK_PREFIX}{name}"), value }).into())
    }

    fn account_with(&self, stack_tags: Vec<Tag>) -> anyhow::Result<Account> {
        let actor = self.actor.clone().map_err(anyhow::Error::msg)?;
        let record = &self.draft.record;
        let step = record.step_id().map(|id| Fence {
            id,
            stack_id: record.id.clone(),
            revision: record.revision,
            origin: self.origin.clone(),
        });
        Ok(self.service.account(Call { stack_tags, ..actor }, step))
    }

    /// Ends the run if a later attempt at the step can succeed.
    pub(super) fn pause_if_retryable(&mut self, cause: &anyhow::Error) -> Result<(), Pause> {
        let is_transient = matches!(cause.downcast_ref(), Some(CallError::NoAnswer(_)));
        if is_transient && self.step_age() < RETRY_MILLIS_MAX { Err(Pause::For(0)) } else { Ok(()) }
    }

    /// Adds an event of a resource.
    pub(super) fn emit(
        &mut self,
        id: &str,
        kind: &str,
        physical_id: &str,
        status: ResourceStatus,
        reason: &str,
    ) -> Result<(), StackError> {
        self.refresh_time();
        self.draft.emit(Event {
            logical_id: id.to_owned(),
            physical_id: physical_id.to_owned(),
            kind: kind.to_owned(),
            status: status.aws_name().to_owned(),
            reason: shortened(reason),
            ..Event::default()
        })
    }

    /// Sets the status of a resource, with an event, and writes its slot.
    pub(super) fn set_status(
        &mut self,
        id: &str,
        slot: &mut Slot,
        status: ResourceStatus,
        reason: &str,
    ) -> Result<(), StackError> {
        self.emit(id, &slot.kind, slot.physical_id(), status, reason)?;
        status.aws_name().clone_into(&mut slot.status);
        slot.reason = shortened(reason);
        slot.updated_at = self.draft.now.as_millis();
        self.draft.put(id, slot)
    }
}
