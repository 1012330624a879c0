//! Restores single resources of an account from a backup, into the running cluster.
//!
//! `value_restore` moves secrets and parameters, and `key_restore` KMS keys.

use super::guard_comparison::wider_access;
use super::past_replica::Past;
use super::restore_record::RestoreLog;
use crate::NodeError;
use crate::base::messages::v1::{RestoreResourcesResponse, RestoredResource, progress::Stage};
use crate::state::member::Member;
use operation::{Body, Call, Fault, Handlers};
use secretsmanager::WholeSecret;
use serde_json::{Value, json};
use ssm::WholeParameter;
use state_machine::{AccountId, Region, Replica as _};

/// Rows of a page when a whole account is restored.
const PAGE: u64 = 50;

/// The resources to restore.
pub(crate) enum Wanted {
    /// A secret, by name or ARN.
    Secret(String),
    /// A parameter, by name.
    Parameter(String),
    /// A KMS key, by id, ARN or alias.
    Key(String),
    /// Every key, secret and parameter of the account.
    All,
}

/// The operations of all services, on the tables of the backup and on the present ones.
#[derive(Clone)]
pub(crate) struct RestoreContext<'a> {
    pub(crate) member: &'a Member,
    pub(crate) account: AccountId,
    pub(crate) region: Region,
    pub(crate) past: &'a Past,
    /// The operations on the backup's tables.
    pub(crate) then: &'a Handlers,
    /// The operations on the running cluster.
    pub(crate) now: &'a Handlers,
    pub(crate) log: RestoreLog<'a>,
}

/// What became of a resource.
pub(super) struct Restored {
    pub(super) outcome: &'static str,
    /// The guards and other parts of a secret or parameter that are not as they were.
    pub(super) differences: Vec<String>,
}

/// The outcome for a resource that did not change since the backup.
pub(super) const UNCHANGED: &str = "unchanged";

/// Restores resources. Returns what happened to each. `ignores_guards` applies to a single secret or parameter.
///
/// # Errors
/// When the backup has no such resource, or it cannot be restored. With [`Wanted::All`], the other resources are restored anyway, and
/// the response has the errors. Also when the audit record cannot be kept.
pub(crate) async fn restore_resources(
    moments: &RestoreContext<'_>,
    wanted: Wanted,
    ignores_guards: bool,
) -> Result<RestoreResourcesResponse, NodeError> {
    let (kind, name, outcome) = match &wanted {
        Wanted::Key(id) => ("key", id, moments.restore_key(id, true).await.map(Restored::from)),
        Wanted::Parameter(id) => ("parameter", id, moments.restore_value::<WholeParameter>(id, ignores_guards).await),
        Wanted::Secret(id) => ("secret", id, moments.restore_value::<WholeSecret>(id, ignores_guards).await),
        Wanted::All => return Ok(moments.response(moments.restore_all().await.map_err(NodeError::Refused)?)),
    };
    moments.record(kind, name, &outcome).map_err(NodeError::Refused)?;

    let account = &moments.account;
    let from = super::time(moments.past.saved_at.as_millis());
    let rejected = |cause: String| {
        let cause = cause.trim_end_matches('.');
        format!(
            "{kind} {name} of account {account}, from the backup of {from}: {cause}. --account and --at choose others"
        )
    };
    let outcome = outcome.map_err(|cause| NodeError::Refused(rejected(cause)))?;
    Ok(moments.response(vec![restored(kind, name, Ok(outcome))]))
}

fn restored(kind: &str, name: &str, outcome: Result<Restored, String>) -> RestoredResource {
    let resource = RestoredResource { kind: kind.to_owned(), name: name.to_owned(), ..RestoredResource::default() };
    match outcome {
        Ok(Restored { outcome, differences }) => RestoredResource { outcome: outcome.into(), differences, ..resource },
        Err(cause) => RestoredResource { outcome: cause, failed: true, ..resource },
    }
}

impl From<&'static str> for Restored {
    fn from(outcome: &'static str) -> Self {
        Self { outcome, differences: Vec::new() }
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

    /// Keys first, since secrets and parameters may be encrypted with them.
    async fn restore_all(&self) -> Result<Vec<RestoredResource>, String> {
        let mut all = Vec::new();
        let keys = kms::customer_keys(&*self.past.local(), &self.account);
        let secrets = self.names("secretsmanager", "ListSecrets", "SecretList").await?;
        let parameters = self.names("ssm", "DescribeParameters", "Parameters").await?;

        let total = keys.len() + secrets.len() + parameters.len();
        let progress = self.member.stages.begin(Stage::RestoringResources, Some(total as u64));
        for (kind, names) in [("key", keys), ("secret", secrets), ("parameter", parameters)] {
            for name in names {
                let outcome = match kind {
                    "key" => self.restore_key(&name, false).await.map(Restored::from),
                    "secret" => self.restore_value::<WholeSecret>(&name, false).await,
                    _ => self.restore_value::<WholeParameter>(&name, false).await,
                };
                self.record(kind, &name, &outcome)?;
                all.push(restored(kind, &name, outcome));
                progress.add(1);
            }
        }

        if all.is_empty() {
            return Err(format!("the backup has no keys, secrets or parameters of the account {}", self.account));
        }
        Ok(all)
    }

    fn response(&self, resources: Vec<RestoredResource>) -> RestoreResourcesResponse {
        // Also for an unchanged value: an interrupted run may have restored it, and has reported nothing.
        let has_value = resources.iter().any(|resource| resource.kind != "key" && !resource.failed);
        // The local view is current: the restore of a value has passed a read barrier.
        let wider_access =
            if has_value { wider_access(&*self.past.local(), &*self.member.node.local()) } else { Vec::new() };
        RestoreResourcesResponse { saved_at: self.past.saved_at.as_millis(), resources, wider_access }
    }

    /// Keeps an audit record, unless nothing had to be changed.
    fn record(&self, kind: &str, name: &str, outcome: &Result<Restored, String>) -> Result<(), String> {
        match outcome {
            Ok(done) if done.outcome == UNCHANGED => Ok(()),
            Ok(_) => self.log.record(kind, name, None),
            Err(cause) => self.log.record(kind, name, Some(cause)),
        }
    }

    /// The names of all resources that an operation listed at that time.
    async fn names(&self, service: &str, operation: &str, member: &str) -> Result<Vec<String>, String> {
        let mut names = Vec::new();
        let mut request = json!({ "MaxResults": PAGE });
        loop {
            let page = self.call_past(service, operation, &request).await.map_err(describe_fault)?;
            let listed = page[member].as_array().into_iter().flatten();
            names.extend(listed.filter_map(|resource| Some(resource["Name"].as_str()?.to_owned())));
            if page["NextToken"].is_null() {
                return Ok(names);
            }
            request["NextToken"] = page["NextToken"].clone();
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
    pub(super) fn operator_call(&self) -> Call {
        Call::by_service("backup", &self.region, self.account.clone(), self.member.clock.now()).delegated()
    }

    /// `action` is a service and its operation.
    pub(super) async fn call(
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

pub(crate) fn describe_fault(fault: Fault) -> String {
    if fault.message.is_empty() { fault.code.to_owned() } else { format!("{}: {}", fault.code, fault.message) }
}
