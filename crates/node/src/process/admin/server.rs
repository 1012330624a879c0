//! Serves the admin socket.

use crate::base::limits;
use crate::base::messages::v1::admin_service_server::{AdminService, AdminServiceServer};
use crate::base::messages::v1::{
    AddRegionRequest, AddRegionResponse, ChangeCredentialRequest, ChangeCredentialResponse, CreateJoinTokenRequest,
    CreateJoinTokenResponse, CreateRootCredentialRequest, CreateRootCredentialResponse, CreateUserRequest,
    CreateUserResponse, ExplainDenialRequest, ExplainDenialResponse, FollowEventsRequest, FollowEventsResponse,
    FollowRegionRequestsRequest, FollowRegionRequestsResponse, GiveShareRequest, GiveShareResponse, InitRequest,
    InitResponse, JoinRequest, JoinResponse, ListAccountsRequest, ListAccountsResponse, ListBackupsRequest,
    ListBackupsResponse, ListCredentialsRequest, ListCredentialsResponse, ListKeysRequest, ListKeysResponse,
    ListPeersRequest, ListPeersResponse, ListQuotasRequest, ListQuotasResponse, ListSealsRequest, ListSealsResponse,
    ListUndeliveredEventsRequest, ListUndeliveredEventsResponse, MakeToken, MigrateSealsRequest, MigrateSealsResponse,
    NodeRecord, RebuildRequest, RebuildResponse, RecoverRequest, RecoverResponse, RemoveRequest, RemoveResponse,
    RenewNodeCertificateRequest, RenewNodeCertificateResponse, RestoreBackupRequest, RestoreResourcesRequest,
    RestoreResourcesResponse, RestoreSnapshotRequest, RestoreSnapshotResponse, RotateClusterCaRequest,
    RotateClusterCaResponse, RotateKeyringRequest, RotateKeyringResponse, RunBackupRequest, RunBackupResponse,
    SaveSnapshotRequest, SetQuotaProfileRequest, SetQuotaProfileResponse, SetQuotaRequest, SetQuotaResponse,
    ShredRequest, ShredResponse, StatusRequest, StatusResponse, TransferRequest, TransferResponse,
};
use crate::base::messages::v1::{ChangeTimeRequest, GetTimeRequest, GetTimeResponse};
use crate::base::messages::v1::{
    ListRatesRequest, ListRatesResponse, ReloadRequest, ReloadResponse, SetRateRequest, SetRateResponse,
};
use crate::base::messages::v1::{ReconnectRequest, ReconnectResponse};
use crate::lifecycle::host::Host;
use crate::lifecycle::start::bootstrap::BootstrapOptions;
use crate::lifecycle::start::restore::RestoreOptions;
use crate::lifecycle::supervisor::Supervisor;
use crate::process::reload;
use crate::state::member::Member;
use crate::state::peers::join_token::{self, JoinToken};
use crate::state::peers::records;
use crate::tasks::{membership::status, snapshot_file};
use crate::{Folder, Hosted, NodeError};
use crypto::sha256;
use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use replica::{AccountId, NodeId, Replica as _, cluster};
use std::os::unix::fs::PermissionsExt as _;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::UnixListener;
use tokio_stream::wrappers::UnixListenerStream;
use tonic::{Request, Response, Status, Streaming};

struct Admin {
    host: Arc<Host>,
    supervisor: Arc<Supervisor>,
}

/// Serves the socket of one node until the host has ended.
///
/// # Errors
/// When the socket cannot be made.
pub(crate) fn serve(host: &Arc<Host>, supervisor: Arc<Supervisor>) -> Result<(), NodeError> {
    let path = supervisor.folder.admin_socket();
    // A socket file outlives its process. The folder's lock proves that this process has ended.
    Folder::remove(&path)?;
    if path.as_os_str().len() > limits::SOCKET_PATH_BYTES_MAX {
        let reason = format!("the path of a socket has at most {} bytes", limits::SOCKET_PATH_BYTES_MAX);
        return Err(NodeError::Folder { path, reason });
    }
    let listener = UnixListener::bind(&path).map_err(NodeError::file("cannot listen on", &path))?;
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600))
        .map_err(NodeError::file("cannot protect", &path))?;
    let ended = host.ended.clone().cancelled_owned();
    let server = tonic::transport::Server::builder()
        .add_service(AdminServiceServer::new(Admin { host: host.clone(), supervisor }))
        .serve_with_incoming_shutdown(UnixListenerStream::new(listener), ended);
    host.tasks.spawn(async move {
        if let Err(cause) = server.await {
            tracing::error!(%cause, "the admin socket failed");
        }
        let _ = Folder::remove(&path);
    });
    Ok(())
}

#[tonic::async_trait]
impl AdminService for Admin {
    async fn init(&self, request: Request<InitRequest>) -> Result<Response<InitResponse>, Status> {
        let InitRequest { dev, account, without_credential } = request.into_inner();
        let account = parse_account(&account)?;
        let supervisor = self.supervisor.clone();
        // A bootstrap continues when the operator hangs up: half of one is useless.
        finish(async move { supervisor.init(BootstrapOptions { dev, account, without_credential }).await }).await
    }

    async fn join(&self, request: Request<JoinRequest>) -> Result<Response<JoinResponse>, Status> {
        let token = request.into_inner().token;
        let supervisor = self.supervisor.clone();
        finish(async move { supervisor.join(&token).await }).await
    }

    async fn give_share(&self, request: Request<GiveShareRequest>) -> Result<Response<GiveShareResponse>, Status> {
        let supervisor = self.supervisor.clone();
        finish(async move { supervisor.give_share(&request.get_ref().share).await }).await
    }

    async fn list_seals(&self, _request: Request<ListSealsRequest>) -> Result<Response<ListSealsResponse>, Status> {
        Ok(Response::new(self.supervisor.seals().await))
    }

    async fn migrate_seals(
        &self,
        request: Request<MigrateSealsRequest>,
    ) -> Result<Response<MigrateSealsResponse>, Status> {
        let member = self.member()?.clone();
        finish(async move { member.migrate_seals(request.get_ref().config.as_ref()).await }).await
    }

    async fn rebuild(&self, _request: Request<RebuildRequest>) -> Result<Response<RebuildResponse>, Status> {
        let supervisor = self.supervisor.clone();
        finish(async move { supervisor.rebuild().await }).await
    }

    async fn recover(&self, request: Request<RecoverRequest>) -> Result<Response<RecoverResponse>, Status> {
        if !request.get_ref().confirmed {
            let (_, plan) = self.supervisor.plan_recovery().await.map_err(refusal)?;
            return Ok(Response::new(RecoverResponse { plan: Some(plan), incarnation: String::new() }));
        }
        let (plan, incarnation) = self.supervisor.recover().await.map_err(refusal)?;
        // The socket closes after this answer.
        self.host.stop();
        Ok(Response::new(RecoverResponse { plan: Some(plan), incarnation: incarnation.to_string() }))
    }

    async fn create_join_token(
        &self,
        request: Request<CreateJoinTokenRequest>,
    ) -> Result<Response<CreateJoinTokenResponse>, Status> {
        let response = self.member()?.join_token(request.into_inner()).await.map_err(refusal)?;
        Ok(Response::new(response))
    }

    async fn create_root_credential(
        &self,
        request: Request<CreateRootCredentialRequest>,
    ) -> Result<Response<CreateRootCredentialResponse>, Status> {
        let account = match request.get_ref().account.as_str() {
            "" => self.member()?.new_account().await.map_err(refusal)?,
            account => parse_account(account)?,
        };
        let credential = self.member()?.root_credential(&account).await.map_err(refusal)?;
        Ok(Response::new(CreateRootCredentialResponse { credential: Some(credential) }))
    }

    async fn create_user(&self, request: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        let credential = self.member()?.create_user(request.get_ref()).await.map_err(refusal)?;
        Ok(Response::new(CreateUserResponse { credential: Some(credential) }))
    }

    async fn list_accounts(
        &self,
        _request: Request<ListAccountsRequest>,
    ) -> Result<Response<ListAccountsResponse>, Status> {
        Ok(Response::new(self.member()?.list_accounts().await.map_err(refusal)?))
    }

    async fn list_credentials(
        &self,
        request: Request<ListCredentialsRequest>,
    ) -> Result<Response<ListCredentialsResponse>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        let credentials = self.member()?.list_credentials(&account).await.map_err(refusal)?;
        Ok(Response::new(ListCredentialsResponse { credentials }))
    }

    async fn change_credential(
        &self,
        request: Request<ChangeCredentialRequest>,
    ) -> Result<Response<ChangeCredentialResponse>, Status> {
        let request = request.get_ref();
        let changed = self.member()?.change_credential(&request.access_key_id, request.change()).await;
        let account = changed.map_err(refusal)?.to_string();
        Ok(Response::new(ChangeCredentialResponse { account }))
    }

    async fn status(&self, _request: Request<StatusRequest>) -> Result<Response<StatusResponse>, Status> {
        let mut status = self.supervisor.status();
        if let (Some(member), Some(membership)) = (self.supervisor.member(), &mut status.membership) {
            membership.voters = member.voters().await;
        }
        Ok(Response::new(status))
    }

    async fn list_peers(&self, _request: Request<ListPeersRequest>) -> Result<Response<ListPeersResponse>, Status> {
        Ok(Response::new(ListPeersResponse { peers: status::of_peers(self.member()?).await }))
    }

    async fn transfer(&self, request: Request<TransferRequest>) -> Result<Response<TransferResponse>, Status> {
        let leader = self
            .member()?
            .transfer(Some(request.get_ref().node_id).filter(|id| *id != 0).map(NodeId))
            .await
            .map_err(refusal)?;
        Ok(Response::new(TransferResponse { leader_id: leader.0 }))
    }

    async fn rotate_keyring(
        &self,
        _request: Request<RotateKeyringRequest>,
    ) -> Result<Response<RotateKeyringResponse>, Status> {
        let version = self.member()?.rotate_keyring().await.map_err(refusal)?;
        Ok(Response::new(RotateKeyringResponse { version }))
    }

    async fn shred(&self, _request: Request<ShredRequest>) -> Result<Response<ShredResponse>, Status> {
        Ok(Response::new(self.member()?.shred().await.map_err(refusal)?))
    }

    async fn remove(&self, request: Request<RemoveRequest>) -> Result<Response<RemoveResponse>, Status> {
        let RemoveRequest { node_id, force } = request.into_inner();
        self.member()?.remove(NodeId(node_id), force).await.map_err(refusal)?;
        Ok(Response::new(RemoveResponse { successor_ids: self.member()?.successors(NodeId(node_id)).await }))
    }

    async fn list_quotas(&self, request: Request<ListQuotasRequest>) -> Result<Response<ListQuotasResponse>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        let listed = self.member()?.list_quotas(&account).await.map_err(refusal)?;
        Ok(Response::new(listed))
    }

    async fn list_keys(&self, request: Request<ListKeysRequest>) -> Result<Response<ListKeysResponse>, Status> {
        let page = self.member()?.list_keys(&request.get_ref().from).await.map_err(refusal)?;
        Ok(Response::new(page))
    }

    async fn explain_denial(
        &self,
        request: Request<ExplainDenialRequest>,
    ) -> Result<Response<ExplainDenialResponse>, Status> {
        // The home Region seals the messages of all Regions.
        let home = self.host.client_port.home.member().map_or_else(|| self.member(), Ok)?;
        let document = home.explain_denial(&request.get_ref().message).map_err(refusal)?;
        Ok(Response::new(ExplainDenialResponse { document }))
    }

    async fn set_quota(&self, request: Request<SetQuotaRequest>) -> Result<Response<SetQuotaResponse>, Status> {
        let SetQuotaRequest { account, name, limit } = request.into_inner();
        let account = parse_account(&account)?;
        self.member()?.set_quota(&account, &name, limit).await.map_err(refusal)?;
        Ok(Response::new(SetQuotaResponse {}))
    }

    async fn set_quota_profile(
        &self,
        request: Request<SetQuotaProfileRequest>,
    ) -> Result<Response<SetQuotaProfileResponse>, Status> {
        self.member()?.set_quota_profile(&request.get_ref().profile).await.map_err(refusal)?;
        Ok(Response::new(SetQuotaProfileResponse {}))
    }

    async fn list_rates(&self, request: Request<ListRatesRequest>) -> Result<Response<ListRatesResponse>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        Ok(Response::new(self.member()?.list_rates(&account).await.map_err(refusal)?))
    }

    async fn set_rate(&self, request: Request<SetRateRequest>) -> Result<Response<SetRateResponse>, Status> {
        let SetRateRequest { account, name, calls_per_second } = request.into_inner();
        self.member()?.set_rate(&parse_account(&account)?, &name, calls_per_second).await.map_err(refusal)?;
        Ok(Response::new(SetRateResponse {}))
    }

    type SaveSnapshotStream = snapshot_file::Pieces;

    async fn save_snapshot(
        &self,
        _request: Request<SaveSnapshotRequest>,
    ) -> Result<Response<Self::SaveSnapshotStream>, Status> {
        let pieces = snapshot_file::save(self.member()?.clone()).await.map_err(refusal)?;
        Ok(Response::new(pieces))
    }

    async fn restore_snapshot(
        &self,
        request: Request<Streaming<RestoreSnapshotRequest>>,
    ) -> Result<Response<RestoreSnapshotResponse>, Status> {
        let (supervisor, mut pieces) = (self.supervisor.clone(), request.into_inner());
        let RestoreSnapshotRequest { force, keep_ca, .. } = pieces.message().await?.unwrap_or_default();
        // Continues when the operator hangs up, as a bootstrap does.
        finish(async move { supervisor.restore(RestoreOptions { force, keep_ca }, pieces).await }).await
    }

    async fn run_backup(&self, _request: Request<RunBackupRequest>) -> Result<Response<RunBackupResponse>, Status> {
        if self.supervisor.config().backup.is_none() {
            return Err(Status::failed_precondition("this node has no [backup] configured"));
        }
        let backup = self.member()?.run_backup().await.map_err(refusal)?;
        Ok(Response::new(RunBackupResponse { backup: Some(backup) }))
    }

    async fn list_backups(
        &self,
        _request: Request<ListBackupsRequest>,
    ) -> Result<Response<ListBackupsResponse>, Status> {
        Ok(Response::new(self.supervisor.list_backups().await.map_err(refusal)?))
    }

    async fn restore_backup(
        &self,
        request: Request<RestoreBackupRequest>,
    ) -> Result<Response<RestoreSnapshotResponse>, Status> {
        let (supervisor, RestoreBackupRequest { at, force, keep_ca }) = (self.supervisor.clone(), request.into_inner());
        finish(async move { supervisor.restore_backup(at, RestoreOptions { force, keep_ca }).await }).await
    }

    async fn restore_resources(
        &self,
        request: Request<RestoreResourcesRequest>,
    ) -> Result<Response<RestoreResourcesResponse>, Status> {
        let (supervisor, member) = (self.supervisor.clone(), self.member()?.clone());
        finish(async move { supervisor.restore_resources(&member, request.into_inner()).await }).await
    }

    async fn renew_certificate(
        &self,
        _request: Request<RenewNodeCertificateRequest>,
    ) -> Result<Response<RenewNodeCertificateResponse>, Status> {
        let ends_at = self.member()?.renew_certificate().await.map_err(refusal)?;
        Ok(Response::new(RenewNodeCertificateResponse { ends_at }))
    }

    async fn rotate_ca(
        &self,
        _request: Request<RotateClusterCaRequest>,
    ) -> Result<Response<RotateClusterCaResponse>, Status> {
        let rotated = self.member()?.rotate_ca().await.map_err(refusal)?;
        Ok(Response::new(rotated))
    }

    type FollowRegionRequestsStream = BoxStream<'static, Result<FollowRegionRequestsResponse, Status>>;

    async fn follow_region_requests(
        &self,
        _request: Request<FollowRegionRequestsRequest>,
    ) -> Result<Response<Self::FollowRegionRequestsStream>, Status> {
        let requested = self.host.client_port.region_requests.follow();
        let changes = stream::unfold(requested, |mut requested| async move {
            requested.changed().await.ok()?;
            let regions = requested.borrow_and_update().iter().cloned().collect();
            Some((Ok(FollowRegionRequestsResponse { regions }), requested))
        });
        // The socket closes when its last call has ended.
        Ok(Response::new(changes.take_until(self.host.ended.clone().cancelled_owned()).boxed()))
    }

    type FollowEventsStream = BoxStream<'static, Result<FollowEventsResponse, Status>>;

    async fn follow_events(
        &self,
        request: Request<FollowEventsRequest>,
    ) -> Result<Response<Self::FollowEventsStream>, Status> {
        let events = super::events::follow(self.member()?.clone(), request.get_ref());
        Ok(Response::new(events.take_until(self.host.ended.clone().cancelled_owned()).boxed()))
    }

    type ListUndeliveredEventsStream = BoxStream<'static, Result<ListUndeliveredEventsResponse, Status>>;

    async fn list_undelivered_events(
        &self,
        _request: Request<ListUndeliveredEventsRequest>,
    ) -> Result<Response<Self::ListUndeliveredEventsStream>, Status> {
        Ok(Response::new(super::events::undelivered(self.member()?.clone()).boxed()))
    }

    async fn reload(&self, _request: Request<ReloadRequest>) -> Result<Response<ReloadResponse>, Status> {
        Ok(Response::new(reload::reload(&self.host).map_err(refusal)?))
    }

    async fn reconnect(&self, request: Request<ReconnectRequest>) -> Result<Response<ReconnectResponse>, Status> {
        let members = self.member()?.reconnect(&request.get_ref().addresses).await.map_err(refusal)?;
        Ok(Response::new(ReconnectResponse { members }))
    }

    async fn get_time(&self, _request: Request<GetTimeRequest>) -> Result<Response<GetTimeResponse>, Status> {
        Ok(Response::new(self.member()?.describe_time()))
    }

    async fn change_time(&self, request: Request<ChangeTimeRequest>) -> Result<Response<GetTimeResponse>, Status> {
        Ok(Response::new(self.member()?.change_time(request.into_inner()).await.map_err(refusal)?))
    }

    async fn add_region(&self, request: Request<AddRegionRequest>) -> Result<Response<AddRegionResponse>, Status> {
        let (host, hosted) = (self.host.clone(), hosted(request.into_inner())?);
        finish(async move {
            let Some(supervisor) = host.add_region(hosted)? else { return Ok(AddRegionResponse {}) };
            let started = match supervisor.restart().await {
                Ok(()) => serve(&host, supervisor.clone()),
                failed => failed,
            };
            if started.is_err() {
                host.remove_region(&supervisor.config().region);
            }
            started.map(|()| AddRegionResponse {})
        })
        .await
    }
}

fn hosted(request: AddRegionRequest) -> Result<Hosted, Status> {
    let AddRegionRequest { region, name, zone, data_dir, peers } = request;
    let peers = peers.parse().map_err(|_| Status::invalid_argument("the address for peers is not one"))?;
    Ok(Hosted { region, name, zone, data_dir: data_dir.into(), peers })
}

impl Admin {
    fn member(&self) -> Result<&Arc<Member>, Status> {
        self.supervisor.member().ok_or_else(|| Status::failed_precondition(self.supervisor.without_member()))
    }
}

async fn finish<T: Send + 'static>(
    work: impl Future<Output = Result<T, NodeError>> + Send + 'static,
) -> Result<Response<T>, Status> {
    let done = tokio::spawn(work).await.map_err(|_| Status::internal("the node failed; see its log"))?;
    done.map(Response::new).map_err(refusal)
}

fn parse_account(text: &str) -> Result<AccountId, Status> {
    text.parse().map_err(|_| Status::invalid_argument("an account is twelve digits"))
}

fn refusal(cause: NodeError) -> Status {
    tracing::warn!(%cause, "refused an operator");
    Status::failed_precondition(cause.to_string())
}

impl Member {
    async fn join_token(&self, request: CreateJoinTokenRequest) -> Result<CreateJoinTokenResponse, NodeError> {
        let CreateJoinTokenRequest { valid_seconds, replaces, nodes } = request;
        let nodes = nodes.max(1);
        let nodes_max = if replaces == 0 { limits::JOIN_TOKEN_NODES_MAX } else { 1 };
        if nodes > nodes_max {
            return Err(NodeError::Refused(format!("this token can admit at most {nodes_max} nodes")));
        }
        let belongs = |record: NodeRecord| record.belongs();
        if replaces != 0 && !records::node(&self.node.local(), NodeId(replaces)).is_some_and(belongs) {
            return Err(NodeError::Refused(format!("there is no node {replaces}")));
        }
        let valid = match valid_seconds {
            0 => limits::JOIN_TOKEN_VALID_DEFAULT,
            seconds => Duration::from_secs(seconds),
        };
        if valid > limits::JOIN_TOKEN_VALID_MAX {
            let text = format!("a join token is good for at most {} seconds", limits::JOIN_TOKEN_VALID_MAX.as_secs());
            return Err(NodeError::Refused(text));
        }
        let millis = u64::try_from(valid.as_millis()).expect("a week in milliseconds fits");
        let expires_at = self.time().plus_millis(millis);
        let peers = self.node.members().into_iter().map(|member| member.peer_addr).collect();
        let cluster = cluster::record(&self.node.local());
        let ca_fingerprint = sha256(&cluster.map(|cluster| cluster.ca_certificate).unwrap_or_default());
        let (dev, region, secret) = (self.identity.dev, self.identity.region.clone(), crypto::random_bytes());
        let token = JoinToken { peers, ca_fingerprint, secret, dev, region, nodes };
        for secret in token.secrets() {
            let command = MakeToken { token_id: join_token::id(&secret), expires_at: expires_at.as_millis(), replaces };
            self.propose(command).await?;
        }
        Ok(CreateJoinTokenResponse { token: token.to_text(), expires_at: expires_at.as_millis() })
    }
}
