//! Starts operations: evaluates the template of a request, checks the stack's status, and records what is to be done.

use crate::actor::Actor;
use crate::change_set::{self, ChangeSet};
use crate::definition::{CURRENT, Definition, STABLE, Submitted};
use crate::draft::{Draft, Event};
use crate::inheritance::TemplateOrigin;
use crate::limits::{ATTEMPTS_MAX, RUN_TIME};
use crate::preview::{self, Changes};
use crate::service::{Decision, earlier_reply};
use crate::tables::{OperationRecord, PutStackReply};
use crate::{CloudFormation, StackError, Work};
use futures::future::select;
use operation::{Call, Conditions, Permit, Tag, one, random_uuid, tag};
use proto::Enumeration as _;
use proto::cloudformation::v1::{OnFailure, StackStatus as Status};
use state_machine::{ProposeError, View};
use std::pin::pin;
use std::sync::Arc;

/// A request with a template: CreateStack, UpdateStack or CreateChangeSet.
pub(crate) struct Deployment {
    pub action: &'static str,
    pub stack: String,
    /// True if it is for a new stack.
    pub is_new: bool,
    pub role_arn: Option<String>,
    pub change_set: Option<String>,
    pub token: Option<String>,
    pub submitted: Submitted,
}

/// A deployment whose template is valid.
pub(crate) struct Evaluated {
    pub draft: Draft,
    pub definition: Definition,
    pub changes: Changes,
    /// True if it would change nothing.
    pub is_empty: bool,
    /// Empty for none.
    pub role_arn: String,
}

/// A stack that a deployment may change.
struct Target {
    permit: Permit,
    draft: Draft,
    role_arn: String,
    actor: Call,
}

impl CloudFormation {
    /// Evaluates a deployment, and proposes the change that `finish` makes of it. Then it waits a moment for the operation, if one has begun.
    pub(crate) async fn deploy<F>(
        self: &Arc<Self>,
        call: Call,
        deployment: Deployment,
        finish: F,
    ) -> Result<PutStackReply, StackError>
    where
        F: Fn(&dyn View, &Call, Evaluated) -> Result<(Draft, PutStackReply), StackError> + Send + Sync + 'static,
    {
        let service = self.clone();
        let account = call.caller.account.clone();
        let deploying = async move {
            for _ in 0..ATTEMPTS_MAX {
                let decision = service.evaluate(&call, &deployment, &finish).await?;
                match service.propose(&call, decision).await {
                    Err(StackError::Contended | StackError::NotProposed(ProposeError::Reauthorize)) => {}
                    result => return result,
                }
            }
            Err(StackError::Contended)
        };

        let reply = self.spawn(&account, Work::Evaluation, deploying).await??;
        if reply.change_set_arn.is_empty() {
            self.run_first(&reply).await;
        }
        Ok(reply)
    }

    async fn evaluate<F>(
        self: &Arc<Self>,
        call: &Call,
        deployment: &Deployment,
        finish: &F,
    ) -> Result<Decision, StackError>
    where
        F: Fn(&dyn View, &Call, Evaluated) -> Result<(Draft, PutStackReply), StackError>,
    {
        let view = self.host.read().await?;
        if let Some(reply) = earlier_reply(&*view, call) {
            return Ok(Decision::Done(reply));
        }

        let Target { permit, draft, role_arn, actor } = self.target(&*view, call, deployment)?;
        if is_retry(&draft, deployment.action, deployment.token.as_deref())? {
            return Ok(Decision::Done(draft.reply()));
        }
        check_status(&draft, deployment)?;

        let previous = draft.get::<Definition>(&*view, CURRENT)?.unwrap_or_default();
        let slots = draft.all(&*view)?;
        // Only a role that this request passes counts for inherited secrets. One that is stored in the stack does not.
        let entitled = if deployment.role_arn.is_some() { &actor } else { call };
        let origin = self.template_origin(&*view, call, deployment);
        let inheritance = self.inheritance(entitled, &deployment.submitted, origin, &previous, &slots).await;

        let reader = self.account(actor, None);
        let submitted = deployment.submitted.clone();
        let (definition, stack) = self.define(&reader, &draft, submitted, &previous, inheritance).await?;
        let changes = preview::changes(&reader, &stack, &slots).await?;
        let is_same = definition.is_equivalent(&previous);
        let is_empty = changes.0.is_empty() && is_same && role_arn == draft.record.role_arn && !has_failed(&draft);

        if draft.record.revision == 0 {
            call.details.set_created(&draft.arn());
        }
        let (draft, reply) = finish(&*view, call, Evaluated { draft, definition, changes, is_empty, role_arn })?;
        Ok(Decision::Change(permit, Box::new(draft), reply))
    }

    fn template_origin(&self, view: &dyn View, call: &Call, deployment: &Deployment) -> TemplateOrigin {
        if !deployment.submitted.uses_previous_template {
            return TemplateOrigin::Supplied;
        }
        match self.lookup(view, call, "cloudformation:GetTemplate", &deployment.stack, Conditions::NONE) {
            Ok(_) => TemplateOrigin::Readable,
            Err(_) => TemplateOrigin::Hidden,
        }
    }

    fn target(&self, view: &dyn View, call: &Call, deployment: &Deployment) -> Result<Target, StackError> {
        let Deployment { action, stack, role_arn, change_set, submitted, .. } = deployment;
        let tags: &[Tag] = submitted.tags.as_deref().unwrap_or_default();
        let conditions = |key: &str| match key {
            "cloudformation:RoleArn" => one(role_arn.as_ref()?),
            "cloudformation:ChangeSetName" => one(change_set.as_ref()?),
            _ => tag::condition(tags, key),
        };
        let (mut permit, draft) = match self.lookup(view, call, action, stack, Conditions::of(&conditions))? {
            (permit, Some(draft)) => (permit, draft),
            (permit, None) if deployment.is_new && !stack.starts_with("arn:") => {
                (permit, Draft::new(view, &self.host, &call.caller.account, stack, call.received_at)?)
            }
            (_, None) => return Err(StackError::Invalid(format!("Stack [{stack}] does not exist"))),
        };
        if let Some(role_arn) = role_arn {
            permit = permit.and(self.pass_role(view, call, &draft.arn(), role_arn)?);
        }

        // A caller who may only create change sets must not use the role stored in the stack.
        let may_use_role = role_arn.is_some()
            || change_set.is_none()
            || ["cloudformation:ExecuteChangeSet", "cloudformation:UpdateStack"]
                .into_iter()
                .any(|action| self.lookup(view, call, action, stack, Conditions::of(&conditions)).is_ok());
        let role_arn = role_arn.as_ref().unwrap_or(&draft.record.role_arn).clone();
        let actor = if role_arn.is_empty() || !may_use_role {
            call.clone()
        } else {
            self.assume(view, &draft.arn(), &role_arn, Some(&call.caller))?
        };
        Ok(Target { permit, draft, role_arn, actor })
    }

    /// As [`Self::change`], for a change that starts an operation.
    pub(crate) async fn start(
        self: &Arc<Self>,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<Decision, StackError>,
    ) -> Result<PutStackReply, StackError> {
        let reply = self.change(call, decide).await?;
        self.run_first(&reply).await;
        Ok(reply)
    }

    /// Takes the first steps of an operation on this node. The leader takes over what is left.
    async fn run_first(self: &Arc<Self>, reply: &PutStackReply) {
        let Ok(arn) = reply.stack_arn.parse::<state_machine::Arn>() else { return };
        let account = arn.account().parse().expect("a stack has an account");
        let id = arn.resource().rsplit('/').next().unwrap_or_default();
        let running = self.spawn(&account, Work::Run, self.clone().run(account.clone(), id.to_owned()));
        select(pin!(running), self.runtime.pause(RUN_TIME)).await;
    }

    /// Finds a stack for an operation without a template, and gives it the role of the request.
    pub(crate) fn lookup_and_set_role(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        stack: &str,
        role_arn: Option<&str>,
    ) -> Result<(Permit, Option<Draft>), StackError> {
        let conditions = |key: &str| role_arn.filter(|_| key == "cloudformation:RoleArn").and_then(one);
        let (mut permit, mut draft) = self.lookup(view, call, action, stack, Conditions::of(&conditions))?;
        if let Some((draft, role_arn)) = draft.as_mut().zip(role_arn) {
            permit = permit.and(self.pass_role(view, call, &draft.arn(), role_arn)?);
            role_arn.clone_into(&mut draft.record.role_arn);
        }
        Ok((permit, draft))
    }
}

/// True if the stack's last operation had this ClientRequestToken.
pub(crate) fn is_retry(draft: &Draft, action: &str, token: Option<&str>) -> Result<bool, StackError> {
    match draft.record.operation.as_ref().filter(|operation| Some(operation.token.as_str()) == token) {
        Some(operation) if operation.action != action => Err(StackError::TokenUsed),
        last => Ok(last.is_some()),
    }
}

/// True after an operation that failed and was not rolled back.
pub(crate) fn has_failed(draft: &Draft) -> bool {
    matches!(draft.record.state(), Status::CreateFailed | Status::UpdateFailed)
}

fn check_status(draft: &Draft, deployment: &Deployment) -> Result<(), StackError> {
    match draft.record.state() {
        // The draft of a stack that does not exist yet.
        Status::Unspecified => Ok(()),
        Status::ReviewInProgress if deployment.is_new && deployment.change_set.is_some() => Ok(()),
        _ if deployment.is_new => Err(StackError::Exists(format!("Stack [{}]", draft.record.name))),
        _ => check_updatable(draft),
    }
}

pub(crate) fn check_updatable(draft: &Draft) -> Result<(), StackError> {
    let is_stable = matches!(
        draft.record.state(),
        Status::CreateComplete | Status::UpdateComplete | Status::UpdateRollbackComplete
    );
    if is_stable || has_failed(draft) { Ok(()) } else { Err(wrong_status(draft, "updated")) }
}

pub(crate) fn wrong_status(draft: &Draft, verb: &str) -> StackError {
    StackError::Invalid(format!(
        "Stack:{} is in {} state and can not be {verb}.",
        draft.arn(),
        draft.record.state().aws_name()
    ))
}

/// The operation of a request.
pub(crate) fn operation(action: &str, token: Option<&str>, on_failure: OnFailure) -> OperationRecord {
    let id = random_uuid().to_string();
    let action = action.to_owned();
    let token = token.unwrap_or_default().to_owned();
    OperationRecord { id, action, token, on_failure: on_failure.into(), ..OperationRecord::default() }
}

/// What a request asks for after a failure.
pub(crate) fn on_failure(given: Option<OnFailure>, disables_rollback: Option<bool>) -> Result<OnFailure, StackError> {
    match (given, disables_rollback) {
        (Some(_), Some(true)) => {
            Err(StackError::invalid("Only one of DisableRollback and OnFailure can be specified."))
        }
        (Some(given), _) => Ok(given),
        (None, Some(true)) => Ok(OnFailure::DoNothing),
        (None, _) => Ok(OnFailure::Rollback),
    }
}

impl Draft {
    /// Begins an operation with the rights of `call`. Deletes all change sets except the one that it executes.
    pub(crate) fn begin(
        &mut self,
        view: &dyn View,
        call: &Call,
        operation: OperationRecord,
        status: Status,
    ) -> Result<(), StackError> {
        for other in self.all::<ChangeSet>(view)?.values().filter(|other| other.arn != operation.change_set) {
            change_set::delete(self, other);
        }
        self.record.operation = Some(operation);
        self.put("", &Actor::of(view, &self.host.authority, call))?;
        self.set_status(status, "User Initiated")
    }

    /// Begins the creation or update that leads to `definition`.
    pub(crate) fn deploy(
        &mut self,
        view: &dyn View,
        call: &Call,
        operation: OperationRecord,
        definition: &Definition,
    ) -> Result<(), StackError> {
        let is_new = matches!(self.record.state(), Status::Unspecified | Status::ReviewInProgress);
        if self.record.state() == Status::CreateFailed && operation.on_failure != i32::from(OnFailure::DoNothing) {
            return Err(StackError::invalid(
                "This stack is in the state CREATE_FAILED. To update it, use the disable-rollback parameter.",
            ));
        }

        // After a failure without a rollback, the prior states are still needed to return to the last stable definition.
        if !has_failed(self) {
            self.delete_all::<provision::Prior>(view);
        }
        self.record.updated_at = if is_new && operation.change_set.is_empty() { 0 } else { self.now.as_millis() };
        self.begin(view, call, operation, if is_new { Status::CreateInProgress } else { Status::UpdateInProgress })?;

        for (logical_id, kind) in definition.skipped.clone() {
            let status = "CREATE_COMPLETE".to_owned();
            let reason = "Skipped: Lockstep does not have this type".to_owned();
            self.emit(Event { logical_id, kind, status, reason, ..Event::default() })?;
        }
        self.adopt(definition)
    }

    /// Makes `definition` the one to work towards. Until the operation ends, the stack also keeps its other imports.
    pub(crate) fn adopt(&mut self, definition: &Definition) -> Result<(), StackError> {
        self.record.description.clone_from(&definition.description);
        self.record.tags = definition.tags.clone().into_iter().map(|(key, value)| Tag { key, value }).collect();
        self.record.imports.extend(definition.imports.clone());
        self.put(CURRENT, definition)
    }

    /// Returns the status in which a rollback begins, and reverts to the last stable definition if there is one.
    pub(crate) fn prepare_rollback(&mut self, view: &dyn View) -> Result<Status, StackError> {
        match self.get::<Definition>(view, STABLE)? {
            Some(stable) => self.adopt(&stable).map(|()| Status::UpdateRollbackInProgress),
            None => Ok(Status::RollbackInProgress),
        }
    }
}
