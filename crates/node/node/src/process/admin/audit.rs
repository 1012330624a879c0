//! Records operator commands in the audit trail. It wraps the whole admin service, so a new command is recorded unless
//! [`READ_ONLY`] lists it. A command runs to its end when the operator hangs up, and its response is sent after its record.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::ReloadResponse;
use crate::lifecycle::host::Host;
use crate::lifecycle::supervisor::Supervisor;
use audit_record::{Event, NotRecorded, Record, Recorder as _, Resource};
use futures::future::BoxFuture;
use operation::{Call, Details, Fault, FaultKind, ResourceArn};
use state_machine::{AccountId, Replica as _, cluster};
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll};
use tonic::body::Body;
use tonic::server::NamedService;
use tonic::transport::server::UdsConnectInfo;
use tonic::{Code, Status};
use tower::{Service, ServiceExt as _};

/// The commands that change nothing and reveal no credential.
const READ_ONLY: [&str; 22] = [
    "ExplainDenial",
    "FollowEvents",
    "FollowRegionRequests",
    "GetAuditTrails",
    "GetClosure",
    "GetSupportBundle",
    "GetTime",
    "ListAccountDetails",
    "ListAccounts",
    "ListBackups",
    "ListCredentials",
    "ListKeys",
    "ListLostWrites",
    "ListPeers",
    "ListQuotas",
    "ListRates",
    "ListRegions",
    "ListSeals",
    "ListUndeliveredEvents",
    "ReportAccessKeys",
    "ReportStoredBytes",
    "Status",
];

/// What a command adds to its record. Its request has it as an extension. Nothing else of a request or response is recorded.
#[derive(Clone, Default)]
pub(super) struct Entry(Arc<EntryFields>);

#[derive(Default)]
struct EntryFields {
    details: Details,
    account: OnceLock<AccountId>,
    is_dry_run: AtomicBool,
    restarts: AtomicBool,
}

impl Entry {
    /// The entry of a command's request, and its message.
    pub(super) fn split<T>(request: tonic::Request<T>) -> (Self, T) {
        (request.extensions().get::<Self>().cloned().unwrap_or_default(), request.into_inner())
    }

    /// Adds a value that is no secret.
    pub(super) fn set(&self, name: &'static str, value: impl ToString) -> &Self {
        self.0.details.set(name, value.to_string().chars().take(limits::OPERATOR_VALUE_CHARS_MAX).collect());
        self
    }

    /// Names the account that the command is about. It gets the record, too.
    pub(super) fn account(&self, account: &AccountId) -> &Self {
        let _ = self.0.account.set(account.clone());
        self.set("account", account)
    }

    /// Names the resource that the command is about. Its owner gets the record, too.
    pub(super) fn resource(&self, arn: &ResourceArn) {
        self.0.details.add_resource(arn);
        if let Some(owner) = arn.owner() {
            self.account(&owner);
        }
    }

    /// Names the options of a reload.
    pub(super) fn set_reloaded(&self, response: &ReloadResponse) {
        self.set("reloaded", response.reloaded.join(" ")).set("needRestart", response.need_restart.join(" "));
    }

    /// Marks the command as read-only.
    pub(super) fn dry_run(&self) {
        self.0.is_dry_run.store(true, Ordering::Relaxed);
    }

    /// Restarts the nodes of the process once the command is recorded.
    pub(super) fn restart_afterwards(&self) {
        self.0.restarts.store(true, Ordering::Relaxed);
    }
}

/// Wraps the admin service `S`, and records its commands in the audit trail.
#[derive(Clone)]
pub(super) struct Audited<S> {
    pub(super) service: S,
    pub(super) host: Arc<Host>,
    pub(super) supervisor: Arc<Supervisor>,
}

impl<S: NamedService> NamedService for Audited<S> {
    const NAME: &'static str = S::NAME;
}

impl<S> Service<http::Request<Body>> for Audited<S>
where
    S: Service<http::Request<Body>, Response = http::Response<Body>, Error = Infallible, Future: Send>,
    S: Clone + Send + Sync + 'static,
{
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, mut request: http::Request<Body>) -> Self::Future {
        let command = request.uri().path().rsplit('/').next().unwrap_or_default().to_owned();
        if READ_ONLY.contains(&command.as_str()) {
            return Box::pin(self.service.clone().oneshot(request));
        }

        let user = request.extensions().get::<UdsConnectInfo>().and_then(|info| info.peer_cred);
        let operator = user.map_or_else(|| "unknown".to_owned(), |user| format!("uid:{}", user.uid()));
        let this = self.clone();
        let entry = Entry::default();
        request.extensions_mut().insert(entry.clone());

        let task = tokio::spawn(async move {
            // A restart waits for this lock, so that the command is recorded first.
            let _running = this.supervisor.commands.read().await;
            let Ok(response) = this.service.clone().oneshot(request).await;
            let failure = Status::from_header_map(response.headers()).filter(|status| status.code() != Code::Ok);
            let recorded = this.record(&command, &operator, &entry, failure).await;
            if entry.0.restarts.load(Ordering::Relaxed) {
                this.host.stop();
            }
            recorded.map(|()| response).unwrap_or_else(|cause| {
                tracing::error!(command, %cause, "failed to record an operator command");
                Status::internal(format!("the command has run, but its result is withheld: {cause}")).into_http()
            })
        });
        Box::pin(async {
            Ok(task.await.unwrap_or_else(|_| Status::internal("the node failed; see its log").into_http()))
        })
    }
}

/// Records a reload by SIGHUP. The sender of a signal is unknown.
pub(crate) async fn record_hang_up(host: &Arc<Host>, outcome: &Result<ReloadResponse, NodeError>) {
    let entry = Entry::default();
    let failure = match outcome {
        Ok(response) => {
            entry.set_reloaded(response);
            None
        }
        Err(cause) => Some(Status::unknown(cause.to_string())),
    };
    let audited = Audited { service: (), host: host.clone(), supervisor: host.supervisors()[0].clone() };
    if let Err(cause) = audited.record("Reload", "signal", &entry, failure).await {
        tracing::error!(%cause, "failed to record a reload");
    }
}

impl<S> Audited<S> {
    /// Writes the record for the cluster's first account, and for the account that the command is about.
    async fn record(
        &self,
        command: &str,
        operator: &str,
        entry: &Entry,
        failure: Option<Status>,
    ) -> Result<(), NotRecorded> {
        if entry.0.is_dry_run.load(Ordering::Relaxed) {
            return Ok(());
        }

        let config = self.supervisor.config();
        let recorder = self.host.client_port.recorder();
        let default_account =
            if recorder.has_trail(&config.region()) { first_account(&self.supervisor).await } else { None };
        let Some(default_account) = default_account else {
            tracing::info!(
                command,
                operator,
                failed = failure.is_some(),
                "ran an operator command on a node without an audit trail"
            );
            return Ok(());
        };

        entry.set("node", &config.name);
        let error = failure.map(|status| Fault::new(FaultKind::State, "CommandFailed", status.message()));
        let other_account = entry.0.account.get().filter(|account| **account != default_account).cloned();
        let used = entry.0.details.take_resources();
        for account in [default_account].into_iter().chain(other_account) {
            let service_call = Call::by_service("lockstep", &config.region(), account, self.supervisor.clock.now());
            let call = Call {
                via: None,
                user_agent: "lockstep operator".to_owned(),
                details: entry.0.details.clone(),
                ..service_call
            };
            let request = None;
            let response = None;
            let resources = Resource::list(&used);
            let event =
                Event { service: "lockstep", operation: command, request, response, resources, error: error.as_ref() };
            recorder.record(&Record::of_operator(&call, operator, event))?;
        }
        Ok(())
    }
}

/// The account with which the cluster was made. A node that has just joined learns it with its first log entries.
async fn first_account(supervisor: &Supervisor) -> Option<AccountId> {
    let member = supervisor.member()?;
    let known = async {
        loop {
            if let Some(cluster) = cluster::record(&member.node.local()) {
                return cluster.default_account.parse().ok();
            }
            tokio::time::sleep(node_base::limits::ADMISSION_RETRY).await;
        }
    };
    tokio::time::timeout(limits::FIRST_ENTRIES_TIMEOUT, known).await.ok()?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_commands_that_read_are_not_recorded() {
        let service = include_str!("../../../../../../proto/state/lockstep/node/v1/admin.proto");
        for command in READ_ONLY {
            assert!(service.contains(&format!("rpc {command}(")), "{command} is no command");
            assert!(
                ["Explain", "Follow", "Get", "List", "Report", "Status"].iter().any(|verb| command.starts_with(verb))
            );
        }
    }
}
