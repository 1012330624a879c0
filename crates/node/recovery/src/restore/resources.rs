//! Restores single resources of an account from a backup, into the running cluster.
//!
//! `selection` lists those of a path or an account. `values` moves secrets and parameters, and `keys` KMS keys.

use super::audit::RestoreLog;
use super::guard_comparison::wider_access;
use super::selection::is_left_alone;
use crate::Host;
use crate::Past;
use crate::RestoreError;
use crate::messages::{RestoreResourcesResponse, RestoredResource, progress::Stage};
use operation::{Body, Call, Fault, Handlers};
use secretsmanager::WholeSecret;
use serde_json::Value;
use ssm::WholeParameter;
use state_machine::account::{self, AccountState};
use state_machine::{AccountId, Region, Replica as _};

/// The resources to restore.
pub enum Wanted {
    /// A secret, by name or ARN.
    Secret(String),
    /// A parameter, by name.
    Parameter(String),
    /// A KMS key, by id, ARN or alias.
    Key(String),
    /// The parameters below a path.
    Path(String),
    /// Every key, secret and parameter of the account.
    All,
    /// What the dry run of a path or an account has reported, and no more.
    Confirmed(RestoreResourcesResponse),
}

/// The operations of all services, on the tables of the backup and on the present ones.
#[derive(Clone)]
pub struct RestoreContext<'a> {
    /// The running cluster.
    pub host: &'a dyn Host,
    /// The account that owns the resources.
    pub account: AccountId,
    /// The cluster's Region.
    pub region: Region,
    /// The tables of the backup or snapshot file.
    pub past: &'a Past,
    /// The operations on the backup's tables.
    pub then: &'a Handlers,
    /// The operations on the running cluster.
    pub now: &'a Handlers,
    /// Where each restore is recorded.
    pub log: RestoreLog<'a>,
}

/// What became of a resource.
#[derive(Default)]
pub(crate) struct Restored {
    pub(crate) outcome: &'static str,
    /// The guards and other parts of a secret or parameter that are not as they were.
    pub(crate) differences: Vec<String>,
    /// This field and the following ones are as in [`RestoredResource`].
    pub(crate) replaces_value: bool,
    pub(crate) is_behind_rotation: bool,
    pub(crate) state_before: Option<String>,
}

/// The outcome for a resource that did not change since the backup.
pub(crate) const UNCHANGED: &str = "unchanged";

/// Restores resources. Returns what happened to each. `ignores_guards` applies to a single secret or parameter.
///
/// # Errors
/// When the backup has no such resource, or it cannot be restored. Of several resources, the others are restored anyway, and
/// the response has the errors. Also when the audit record cannot be kept.
pub async fn restore_resources(
    context: &RestoreContext<'_>,
    wanted: Wanted,
    ignores_guards: bool,
) -> Result<RestoreResourcesResponse, RestoreError> {
    check_not_closed(context.host, &context.account).await?;
    let (kind, name, outcome) = match &wanted {
        Wanted::Key(id) => ("key", id, context.restore_key(id, true).await.map(Restored::from)),
        Wanted::Parameter(id) => {
            ("parameter", id, context.restore_value::<WholeParameter>(id, ignores_guards, None).await)
        }
        Wanted::Secret(id) => ("secret", id, context.restore_value::<WholeSecret>(id, ignores_guards, None).await),
        Wanted::Path(path) => return context.restore_each(context.select_path(path).await?).await,
        Wanted::All => return context.restore_each(context.select_account().await?).await,
        Wanted::Confirmed(preview) => return context.restore_each(context.select_confirmed(preview)?).await,
    };
    context.record(kind, name, &outcome)?;

    let outcome = outcome.map_err(|cause| RestoreError::Resource {
        kind,
        name: name.clone(),
        account: context.account.clone(),
        saved_at: context.past.saved_at.as_millis(),
        cause: Box::new(cause),
    })?;
    Ok(context.response(vec![restored(kind, name, Ok(outcome))]))
}

/// Rejects a closed account. Nobody could use or delete what comes back, and it would count as shredded.
pub(crate) async fn check_not_closed(host: &dyn Host, account: &AccountId) -> Result<(), RestoreError> {
    if account::state(&*host.replica().read().await?, account.as_str()) == AccountState::Closed {
        return Err(RestoreError::ClosedAccount(account.clone()));
    }
    Ok(())
}

fn restored(kind: &str, name: &str, outcome: Result<Restored, RestoreError>) -> RestoredResource {
    let resource = RestoredResource { kind: kind.to_owned(), name: name.to_owned(), ..RestoredResource::default() };
    match outcome {
        Ok(Restored { outcome, differences, replaces_value, is_behind_rotation, state_before }) => RestoredResource {
            outcome: outcome.into(),
            differences,
            replaces_value,
            is_behind_rotation,
            state_before,
            ..resource
        },
        Err(cause) => RestoredResource { outcome: cause.to_string(), failed: true, ..resource },
    }
}

fn rotation_warning(secret: &RestoredResource) -> String {
    let name = &secret.name;
    if secret.replaces_value {
        format!(
            "secret {name} goes back behind a rotation, so its password may no longer work. The newer value stays as AWSPREVIOUS"
        )
    } else {
        format!(
            "secret {name} may go back behind a rotation: it is unknown whether one ran between the backup and its deletion"
        )
    }
}

impl From<&'static str> for Restored {
    fn from(outcome: &'static str) -> Self {
        Self { outcome, ..Self::default() }
    }
}

impl RestoreContext<'_> {
    /// The same for another account.
    pub(crate) fn of_account(&self, account: &AccountId) -> Self {
        Self {
            account: account.clone(),
            log: RestoreLog { account: account.clone(), ..self.log.clone() },
            ..self.clone()
        }
    }

    /// Restores each selected resource, also after one has failed.
    async fn restore_each(&self, selection: Vec<RestoredResource>) -> Result<RestoreResourcesResponse, RestoreError> {
        let progress = self.host.stages().begin(Stage::RestoringResources, Some(selection.len() as u64));
        let mut resources = Vec::new();
        for selected in selection {
            let resource = if is_left_alone(&selected) { selected } else { self.restore_selected(&selected).await? };
            resources.push(resource);
            progress.add(1);
        }
        Ok(self.response(resources))
    }

    async fn restore_selected(&self, selected: &RestoredResource) -> Result<RestoredResource, RestoreError> {
        let RestoredResource { kind, name, state_before, .. } = selected;
        let outcome = match kind.as_str() {
            "key" => self.restore_key(name, false).await.map(Restored::from),
            "secret" => self.restore_value::<WholeSecret>(name, false, state_before.as_deref()).await,
            _ => self.restore_value::<WholeParameter>(name, false, state_before.as_deref()).await,
        };
        self.record(kind, name, &outcome)?;
        Ok(restored(kind, name, outcome))
    }

    fn response(&self, resources: Vec<RestoredResource>) -> RestoreResourcesResponse {
        // Also for an unchanged value: an interrupted run may have restored it, and has reported nothing.
        let has_value = resources.iter().any(|resource| resource.kind != "key" && !resource.failed);
        // The local view is current: the restore of a value has passed a read barrier.
        let wider_access =
            if has_value { wider_access(&*self.past.local(), &*self.host.replica().local()) } else { Vec::new() };
        let saved_at = self.past.saved_at.as_millis();
        let warnings = resources.iter().filter(|resource| resource.is_behind_rotation).map(rotation_warning).collect();
        RestoreResourcesResponse { saved_at, resources, wider_access, warnings }
    }

    /// Keeps an audit record, unless nothing had to be changed.
    fn record(&self, kind: &str, name: &str, outcome: &Result<Restored, RestoreError>) -> Result<(), RestoreError> {
        match outcome {
            Ok(done) if done.outcome == UNCHANGED => Ok(()),
            Ok(_) => self.log.record(kind, name, None),
            Err(cause) => self.log.record(kind, name, Some(&cause.to_string())),
        }
    }

    /// Calls an operation on the backup's tables.
    pub(crate) async fn call_past(&self, service: &str, operation: &str, request: &Value) -> Result<Value, Fault> {
        self.call(self.then, self.operator_call(), (service, operation), request).await
    }

    /// Calls an operation on the running cluster.
    pub(crate) async fn call_present(&self, service: &str, operation: &str, request: &Value) -> Result<Value, Fault> {
        self.call(self.now, self.operator_call(), (service, operation), request).await
    }

    /// A new call for the account.
    pub(crate) fn operator_call(&self) -> Call {
        Call::by_service("backup", &self.region, self.account.clone(), self.host.clock().now()).delegated()
    }

    /// `action` is a service and its operation.
    pub(crate) async fn call(
        &self,
        handlers: &Handlers,
        call: Call,
        action: (&str, &str),
        request: &Value,
    ) -> Result<Value, Fault> {
        let handler = handlers.iter().find(|handler| handler.name() == action).expect("the operation is built");
        let request = serde_json::to_vec(request).expect("a value is JSON");
        let prepared = handler.read(Body::Json(&request));
        let prepared = prepared.map_err(|_| Fault::validation(format!("{} does not take this resource", action.1)))?;

        let response = prepared.run(call).await?;
        Ok(proto::read_document(&response.json()).expect("a response is JSON"))
    }
}
