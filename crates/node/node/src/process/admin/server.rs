//! Serves the admin socket.

use super::audit::{Audited, Entry};
use super::support_bundle;
use crate::base::limits;
use crate::base::messages::v1::admin_service_server::{AdminService, AdminServiceServer};
use crate::base::messages::v1::{AcceptAuditLossRequest, AcceptAuditLossResponse};
use crate::base::messages::v1::{AccountStateRequest, AccountStateResponse};
use crate::base::messages::v1::{
    AddRegionRequest, AddRegionResponse, ChangeCredentialRequest, ChangeCredentialResponse, CreateJoinTokenRequest,
    CreateJoinTokenResponse, CreateRootCredentialRequest, CreateRootCredentialResponse, CreateUserRequest,
    CreateUserResponse, ExplainDenialRequest, ExplainDenialResponse, FollowEventsRequest, FollowEventsResponse,
    FollowRegionRequestsRequest, FollowRegionRequestsResponse, GiveShareRequest, GiveShareResponse, InitRequest,
    InitResponse, JoinRequest, JoinResponse, ListAccountsRequest, ListAccountsResponse, ListBackupsRequest,
    ListBackupsResponse, ListCredentialsRequest, ListCredentialsResponse, ListKeysRequest, ListKeysResponse,
    ListPeersRequest, ListPeersResponse, ListQuotasRequest, ListQuotasResponse, ListSealsRequest, ListSealsResponse,
    ListUndeliveredEventsRequest, ListUndeliveredEventsResponse, MigrateSealsRequest, MigrateSealsResponse,
    RebuildRequest, RebuildResponse, RecoverRequest, RecoverResponse, RemoveRequest, RemoveResponse,
    RenewNodeCertificateRequest, RenewNodeCertificateResponse, RestoreBackupRequest, RestoreResourcesRequest,
    RestoreResourcesResponse, RestoreSnapshotRequest, RestoreSnapshotResponse, RotateClusterCaRequest,
    RotateClusterCaResponse, RotateKeyringRequest, RotateKeyringResponse, RunBackupRequest, RunBackupResponse,
    SaveSnapshotRequest, SetQuotaProfileRequest, SetQuotaProfileResponse, SetQuotaRequest, SetQuotaResponse,
    ShredRequest, ShredResponse, StatusRequest, StatusResponse, TransferRequest, TransferResponse,
};
use crate::base::messages::v1::{ChangeRegionRequest, ListRegionsRequest, ListRegionsResponse, RegionReport};
use crate::base::messages::v1::{ChangeTimeRequest, GetTimeRequest, GetTimeResponse};
use crate::base::messages::v1::{CloseAccountRequest, ClosureReport};
use crate::base::messages::v1::{
    ConnectCopy, ConnectCopyRequest, ConnectCopyResponse, LostWritesRequest, LostWritesResponse, RotateAuditKeyRequest,
    RotateAuditKeyResponse,
};
use crate::base::messages::v1::{
    DrillSiteRequest, PromoteRequest, PromoteResponse, PromoteSiteRequest, PromoteSiteResponse, PromotionPlan,
    SwitchOverRequest, SwitchOverResponse,
};
use crate::base::messages::v1::{GetAuditTrailsRequest, GetAuditTrailsResponse};
use crate::base::messages::v1::{
    GetSupportBundleRequest, GetSupportBundleResponse, restore_resources_request::Resource,
};
use crate::base::messages::v1::{
    ListAccountDetailsRequest, ListAccountDetailsResponse, ResetPolicyRequest, ResetPolicyResponse, SetAccountRequest,
    SetAccountResponse,
};
use crate::base::messages::v1::{
    ListRatesRequest, ListRatesResponse, ReloadRequest, ReloadResponse, SetRateRequest, SetRateResponse,
};
use crate::base::messages::v1::{ReconnectRequest, ReconnectResponse};
use crate::base::messages::v1::{ReportAccessKeysRequest, ReportAccessKeysResponse};
use crate::base::messages::v1::{ReportStoredBytesRequest, ReportStoredBytesResponse};
use crate::lifecycle::host::Host;
use crate::lifecycle::start::bootstrap::BootstrapOptions;
use crate::lifecycle::start::restore::RestoreOptions;
use crate::lifecycle::supervisor::Supervisor;
use crate::process::accept;
use crate::process::reload;
use crate::state::member::Member;
use crate::tasks::cluster::membership::status;
use crate::tasks::identities::other_regions;
use crate::tasks::regions;
use crate::{DataDirectory, Hosted, NodeError};
use node_audit::{fetch, holes, key};
use node_backup::{inheritance, snapshot_file};

use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use state_machine::{AccountId, NodeId, Replica as _};
use std::os::unix::fs::PermissionsExt as _;
use std::sync::Arc;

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
    let path = supervisor.directory.admin_socket();
    // A socket file outlives its process. The directory's lock proves that the previous owner has ended.
    DataDirectory::remove(&path)?;
    if path.as_os_str().len() > limits::SOCKET_PATH_BYTES_MAX {
        let reason = format!("the path of a socket has at most {} bytes", limits::SOCKET_PATH_BYTES_MAX);
        return Err(NodeError::DataDirectory { path, reason });
    }

    let listener = UnixListener::bind(&path).map_err(NodeError::file("cannot listen on", &path))?;
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600))
        .map_err(NodeError::file("cannot protect", &path))?;

    let ended = host.ended.clone().cancelled_owned();
    let service = AdminServiceServer::new(Admin { host: host.clone(), supervisor: supervisor.clone() })
        .max_decoding_message_size(limits::ADMIN_REQUEST_BYTES_MAX);
    let connections = UnixListenerStream::new(listener).then(accept::pause_on_error).boxed();
    let server = tonic::transport::Server::builder()
        .add_service(Audited { service, host: host.clone(), supervisor })
        .serve_with_incoming_shutdown(connections, ended);
    host.tasks.spawn(async move {
        if let Err(cause) = server.await {
            tracing::error!(%cause, "failed to serve the admin socket");
        }
        let _ = DataDirectory::remove(&path);
    });
    Ok(())
}

#[tonic::async_trait]
impl AdminService for Admin {
    async fn init(&self, request: Request<InitRequest>) -> Result<Response<InitResponse>, Status> {
        let (entry, InitRequest { dev, account, without_credential }) = Entry::split(request);
        let options =
            BootstrapOptions { dev, account: parse_account(&account)?, without_credential, mac_keys: Vec::new() };
        let response = self.supervisor.init(options).await.map_err(command_failed)?;
        if let Some(credential) = &response.root_credential {
            entry.set("accessKeyId", &credential.access_key_id);
        }
        Ok(Response::new(response))
    }

    async fn join(&self, request: Request<JoinRequest>) -> Result<Response<JoinResponse>, Status> {
        respond(self.supervisor.join(&request.get_ref().token).await)
    }

    async fn give_share(&self, request: Request<GiveShareRequest>) -> Result<Response<GiveShareResponse>, Status> {
        respond(self.supervisor.give_share(&request.get_ref().share).await)
    }

    async fn list_seals(&self, _request: Request<ListSealsRequest>) -> Result<Response<ListSealsResponse>, Status> {
        Ok(Response::new(self.supervisor.seals().await))
    }

    async fn migrate_seals(
        &self,
        request: Request<MigrateSealsRequest>,
    ) -> Result<Response<MigrateSealsResponse>, Status> {
        let (entry, MigrateSealsRequest { config }) = Entry::split(request);
        let migrated = self.supervisor.migrate_seals(self.member()?, config.as_ref()).await.map_err(command_failed)?;
        entry.set("seals", migrated.kinds.join(" "));
        Ok(Response::new(migrated))
    }

    async fn rebuild(&self, request: Request<RebuildRequest>) -> Result<Response<RebuildResponse>, Status> {
        let (entry, RebuildRequest { accept_loss }) = Entry::split(request);
        entry.set("acceptLoss", accept_loss);
        match self.supervisor.rebuild(accept_loss).await {
            Err(NodeError::Unconfirmed(reason)) => Err(Status::aborted(reason)),
            rebuilt => respond(rebuilt),
        }
    }

    async fn recover(&self, request: Request<RecoverRequest>) -> Result<Response<RecoverResponse>, Status> {
        let (entry, RecoverRequest { confirmed }) = Entry::split(request);
        if !confirmed {
            entry.dry_run();
            let (_, plan) = self.supervisor.plan_recovery().await.map_err(command_failed)?;
            return Ok(Response::new(RecoverResponse { plan: Some(plan), incarnation: String::new() }));
        }

        let (plan, incarnation) = self.supervisor.recover().await.map_err(command_failed)?;
        // The socket closes after this response.
        entry.set("incarnation", incarnation).restart_afterwards();
        Ok(Response::new(RecoverResponse { plan: Some(plan), incarnation: incarnation.to_string() }))
    }

    async fn promote(&self, request: Request<PromoteRequest>) -> Result<Response<PromoteResponse>, Status> {
        let (entry, PromoteRequest { node_id }) = Entry::split(request);
        entry.set("nodeId", node_id);
        respond(self.member()?.promote(NodeId(node_id)).await.map(|()| PromoteResponse {}))
    }

    async fn switch_over(&self, request: Request<SwitchOverRequest>) -> Result<Response<SwitchOverResponse>, Status> {
        let (entry, SwitchOverRequest { site }) = Entry::split(request);
        entry.set("site", &site);
        respond(self.member()?.switch_over(&site).await)
    }

    async fn drill_site(&self, _request: Request<DrillSiteRequest>) -> Result<Response<PromotionPlan>, Status> {
        respond(self.member()?.drill_site().await)
    }

    async fn promote_site(
        &self,
        request: Request<PromoteSiteRequest>,
    ) -> Result<Response<PromoteSiteResponse>, Status> {
        let (entry, PromoteSiteRequest { confirmed }) = Entry::split(request);
        if !confirmed {
            entry.dry_run();
        }

        let mut plan = self.member()?.plan_promotion().await.map_err(command_failed)?;
        // The first node is the one whose log the cluster would continue.
        plan.newer_backup_at =
            inheritance::backup_after(&self.member()?.state, &self.supervisor.config(), plan.nodes[0].last_change_at)
                .await;

        let mut incarnation = String::new();
        if confirmed {
            incarnation = self.member()?.promote_site(&plan).await.map_err(command_failed)?.to_string();
            entry.set("site", &plan.site).set("incarnation", &incarnation);
        }
        Ok(Response::new(PromoteSiteResponse { plan: Some(plan), incarnation }))
    }

    async fn create_join_token(
        &self,
        request: Request<CreateJoinTokenRequest>,
    ) -> Result<Response<CreateJoinTokenResponse>, Status> {
        let (entry, request) = Entry::split(request);
        entry.set("nodes", request.nodes.max(1)).set("replaces", request.replaces);
        if request.read_replica || !request.site.is_empty() {
            entry.set("readReplica", request.read_replica).set("site", &request.site);
        }
        respond(self.member()?.join_token(request).await)
    }

    async fn create_root_credential(
        &self,
        request: Request<CreateRootCredentialRequest>,
    ) -> Result<Response<CreateRootCredentialResponse>, Status> {
        let (entry, request) = Entry::split(request);
        let account = match request.account.as_str() {
            "" => self.member()?.new_account().await.map_err(command_failed)?,
            account => parse_account(account)?,
        };
        entry.account(&account);
        let credential = self.member()?.root_credential(&account).await.map_err(command_failed)?;
        entry.set("accessKeyId", &credential.access_key_id);
        Ok(Response::new(CreateRootCredentialResponse { credential: Some(credential) }))
    }

    async fn create_user(&self, request: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        let (entry, request) = Entry::split(request);
        entry
            .account(&parse_account(&request.account)?)
            .set("userName", &request.name)
            .set("admin", request.is_administrator);
        let credential = self.member()?.create_user(&request).await.map_err(command_failed)?;
        entry.set("accessKeyId", &credential.access_key_id);
        Ok(Response::new(CreateUserResponse { credential: Some(credential) }))
    }

    async fn list_accounts(
        &self,
        _request: Request<ListAccountsRequest>,
    ) -> Result<Response<ListAccountsResponse>, Status> {
        Ok(Response::new(self.member()?.list_accounts().await.map_err(command_failed)?))
    }

    async fn list_account_details(
        &self,
        _request: Request<ListAccountDetailsRequest>,
    ) -> Result<Response<ListAccountDetailsResponse>, Status> {
        respond(self.member()?.list_account_details().await)
    }

    async fn set_account(&self, request: Request<SetAccountRequest>) -> Result<Response<SetAccountResponse>, Status> {
        let (entry, SetAccountRequest { account, name, organization }) = Entry::split(request);
        let account = parse_account(&account)?;
        entry.account(&account);
        if let Some(name) = &name {
            entry.set("name", name);
        }
        if let Some(organization) = &organization {
            entry.set("organization", organization);
        }
        respond(self.member()?.set_account(&account, name, organization).await)
    }

    async fn reset_policy(
        &self,
        request: Request<ResetPolicyRequest>,
    ) -> Result<Response<ResetPolicyResponse>, Status> {
        let (entry, ResetPolicyRequest { arn, force }) = Entry::split(request);
        entry.set("arn", &arn).set("force", force);
        let member = self.member()?;
        let arn = member.resource_with_policy(&arn).map_err(|cause| Status::invalid_argument(cause.to_string()))?;
        entry.resource(&arn);
        respond(member.reset_policy(&arn, force).await)
    }

    async fn list_credentials(
        &self,
        request: Request<ListCredentialsRequest>,
    ) -> Result<Response<ListCredentialsResponse>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        let credentials = self.member()?.list_credentials(&account).await.map_err(command_failed)?;
        Ok(Response::new(ListCredentialsResponse { credentials }))
    }

    async fn report_access_keys(
        &self,
        request: Request<ReportAccessKeysRequest>,
    ) -> Result<Response<ReportAccessKeysResponse>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        let keys = self.member()?.report_access_keys(&account).await.map_err(command_failed)?;
        Ok(Response::new(ReportAccessKeysResponse { keys }))
    }

    async fn change_credential(
        &self,
        request: Request<ChangeCredentialRequest>,
    ) -> Result<Response<ChangeCredentialResponse>, Status> {
        let (entry, request) = Entry::split(request);
        entry.set("change", request.change().as_str_name().trim_start_matches("CREDENTIAL_CHANGE_"));
        let account =
            self.member()?.change_credential(&request.access_key_id, request.change()).await.map_err(command_failed)?;
        entry.account(&account).set("accessKeyId", &request.access_key_id);

        let unchecked =
            |cause| Status::unavailable(format!("changed the key, but failed to check other Regions: {cause}"));
        let other_regions = other_regions::confirm(self.member()?, &account).await.map_err(unchecked)?;
        Ok(Response::new(ChangeCredentialResponse { account: account.to_string(), other_regions }))
    }

    async fn close_account(&self, request: Request<CloseAccountRequest>) -> Result<Response<ClosureReport>, Status> {
        let (entry, CloseAccountRequest { account, force }) = Entry::split(request);
        let account = parse_account(&account)?;
        entry.account(&account).set("force", force);
        let report = self.member()?.close_account(&account, force).await.map_err(command_failed)?;
        entry.set("dependents", report.dependents.len()).set("rejected", report.is_rejected);
        Ok(Response::new(report))
    }

    async fn get_closure(&self, request: Request<AccountStateRequest>) -> Result<Response<ClosureReport>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        self.member()?.closure_report(&account).await.map(Response::new).map_err(command_failed)
    }

    async fn suspend_account(
        &self,
        request: Request<AccountStateRequest>,
    ) -> Result<Response<AccountStateResponse>, Status> {
        let (entry, AccountStateRequest { account }) = Entry::split(request);
        let account = parse_account(&account)?;
        entry.account(&account);
        self.member()?.suspend_account(&account).await.map(Response::new).map_err(command_failed)
    }

    async fn revoke_account_sessions(
        &self,
        request: Request<AccountStateRequest>,
    ) -> Result<Response<AccountStateResponse>, Status> {
        let (entry, AccountStateRequest { account }) = Entry::split(request);
        let account = parse_account(&account)?;
        entry.account(&account);
        self.member()?.revoke_account_sessions(&account).await.map(Response::new).map_err(command_failed)
    }

    async fn resume_account(
        &self,
        request: Request<AccountStateRequest>,
    ) -> Result<Response<AccountStateResponse>, Status> {
        let (entry, AccountStateRequest { account }) = Entry::split(request);
        let account = parse_account(&account)?;
        entry.account(&account);
        self.member()?.resume_account(&account).await.map(Response::new).map_err(command_failed)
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
        let (entry, TransferRequest { node_id }) = Entry::split(request);
        let leader =
            self.member()?.transfer(Some(node_id).filter(|id| *id != 0).map(NodeId)).await.map_err(command_failed)?;
        entry.set("leaderId", leader);
        Ok(Response::new(TransferResponse { leader_id: leader.0 }))
    }

    async fn rotate_keyring(
        &self,
        _request: Request<RotateKeyringRequest>,
    ) -> Result<Response<RotateKeyringResponse>, Status> {
        let version = self.member()?.rotate_keyring().await.map_err(command_failed)?;
        Ok(Response::new(RotateKeyringResponse { version }))
    }

    async fn shred(&self, _request: Request<ShredRequest>) -> Result<Response<ShredResponse>, Status> {
        Ok(Response::new(self.member()?.shred().await.map_err(command_failed)?))
    }

    async fn remove(&self, request: Request<RemoveRequest>) -> Result<Response<RemoveResponse>, Status> {
        let (entry, RemoveRequest { node_id, force }) = Entry::split(request);
        entry.set("nodeId", node_id).set("force", force);
        self.member()?.remove(NodeId(node_id), force).await.map_err(command_failed)?;
        Ok(Response::new(RemoveResponse { successor_ids: self.member()?.successors(NodeId(node_id)).await }))
    }

    async fn list_quotas(&self, request: Request<ListQuotasRequest>) -> Result<Response<ListQuotasResponse>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        let listed = self.member()?.list_quotas(&account).await.map_err(command_failed)?;
        Ok(Response::new(listed))
    }

    async fn report_stored_bytes(
        &self,
        _: Request<ReportStoredBytesRequest>,
    ) -> Result<Response<ReportStoredBytesResponse>, Status> {
        Ok(Response::new(self.member()?.report_stored_bytes().await.map_err(command_failed)?))
    }

    async fn list_keys(&self, request: Request<ListKeysRequest>) -> Result<Response<ListKeysResponse>, Status> {
        let page = self.member()?.list_keys(&request.get_ref().from).await.map_err(command_failed)?;
        Ok(Response::new(page))
    }

    async fn explain_denial(
        &self,
        request: Request<ExplainDenialRequest>,
    ) -> Result<Response<ExplainDenialResponse>, Status> {
        // The home Region seals the messages of all Regions.
        let home = self.host.client_port.home.member().map_or_else(|| self.member(), Ok)?;
        let document = home.explain_denial(&request.get_ref().message).map_err(command_failed)?;
        Ok(Response::new(ExplainDenialResponse { document }))
    }

    async fn set_quota(&self, request: Request<SetQuotaRequest>) -> Result<Response<SetQuotaResponse>, Status> {
        let (entry, SetQuotaRequest { account, name, limit }) = Entry::split(request);
        let account = parse_account(&account)?;
        entry.account(&account).set("name", &name).set("limit", or_default(limit));
        self.member()?.set_quota(&account, &name, limit).await.map_err(command_failed)?;
        Ok(Response::new(SetQuotaResponse {}))
    }

    async fn set_quota_profile(
        &self,
        request: Request<SetQuotaProfileRequest>,
    ) -> Result<Response<SetQuotaProfileResponse>, Status> {
        let (entry, SetQuotaProfileRequest { profile }) = Entry::split(request);
        entry.set("profile", &profile);
        self.member()?.set_quota_profile(&profile).await.map_err(command_failed)?;
        Ok(Response::new(SetQuotaProfileResponse {}))
    }

    async fn list_rates(&self, request: Request<ListRatesRequest>) -> Result<Response<ListRatesResponse>, Status> {
        let account = parse_account(&request.get_ref().account)?;
        Ok(Response::new(self.member()?.list_rates(&account).await.map_err(command_failed)?))
    }

    async fn set_rate(&self, request: Request<SetRateRequest>) -> Result<Response<SetRateResponse>, Status> {
        let (entry, SetRateRequest { account, name, calls_per_second }) = Entry::split(request);
        let account = parse_account(&account)?;
        entry.account(&account).set("name", &name).set("callsPerSecond", or_default(calls_per_second));
        self.member()?.set_rate(&account, &name, calls_per_second).await.map_err(command_failed)?;
        Ok(Response::new(SetRateResponse {}))
    }

    type SaveSnapshotStream = snapshot_file::Pieces;

    async fn save_snapshot(
        &self,
        _request: Request<SaveSnapshotRequest>,
    ) -> Result<Response<Self::SaveSnapshotStream>, Status> {
        if let Some(pieces) = self.supervisor.save_without_start().await.map_err(command_failed)? {
            return Ok(Response::new(pieces));
        }
        let pieces = snapshot_file::save(self.member()?.state.clone()).await.map_err(command_failed)?;
        Ok(Response::new(pieces))
    }

    async fn restore_snapshot(
        &self,
        request: Request<Streaming<RestoreSnapshotRequest>>,
    ) -> Result<Response<RestoreSnapshotResponse>, Status> {
        let (entry, mut pieces) = Entry::split(request);
        // The first message has the options. The file follows in the others.
        let RestoreSnapshotRequest { force, keep_ca, accept_damage, .. } = pieces.message().await?.unwrap_or_default();
        entry.set("force", force).set("keepCa", keep_ca).set("acceptDamage", accept_damage);
        respond(self.supervisor.restore(RestoreOptions { force, keep_ca, is_copy: false, accept_damage }, pieces).await)
    }

    async fn run_backup(&self, _request: Request<RunBackupRequest>) -> Result<Response<RunBackupResponse>, Status> {
        if self.supervisor.config().backup.is_none() {
            return Err(Status::failed_precondition("this node has no [backup] configured"));
        }
        let backup = node_backup::run_backup(&self.member()?.state).await.map_err(command_failed)?;
        Ok(Response::new(RunBackupResponse { backup: Some(backup) }))
    }

    async fn list_backups(
        &self,
        _request: Request<ListBackupsRequest>,
    ) -> Result<Response<ListBackupsResponse>, Status> {
        Ok(Response::new(self.supervisor.list_backups().await.map_err(command_failed)?))
    }

    async fn restore_backup(
        &self,
        request: Request<RestoreBackupRequest>,
    ) -> Result<Response<RestoreSnapshotResponse>, Status> {
        let (entry, RestoreBackupRequest { at, force, keep_ca }) = Entry::split(request);
        entry.set("at", or_default(at)).set("force", force).set("keepCa", keep_ca);
        respond(self.supervisor.restore_backup(at, RestoreOptions { force, keep_ca, ..Default::default() }).await)
    }

    async fn restore_resources(
        &self,
        request: Request<RestoreResourcesRequest>,
    ) -> Result<Response<RestoreResourcesResponse>, Status> {
        respond(self.supervisor.restore_resources(self.member()?, audited_restore(request), false).await)
    }

    async fn restore_resources_from(
        &self,
        request: Request<RestoreResourcesRequest>,
    ) -> Result<Response<RestoreResourcesResponse>, Status> {
        self.restore_resources(request).await
    }

    async fn restore_path(
        &self,
        request: Request<RestoreResourcesRequest>,
    ) -> Result<Response<RestoreResourcesResponse>, Status> {
        self.restore_resources(request).await
    }

    /// It has an audit record, unlike other dry runs, because it decrypts values.
    async fn preview_restore(
        &self,
        request: Request<RestoreResourcesRequest>,
    ) -> Result<Response<RestoreResourcesResponse>, Status> {
        respond(self.supervisor.restore_resources(self.member()?, audited_restore(request), true).await)
    }

    async fn restore_copy(
        &self,
        request: Request<RestoreBackupRequest>,
    ) -> Result<Response<RestoreSnapshotResponse>, Status> {
        let (entry, RestoreBackupRequest { at, .. }) = Entry::split(request);
        entry.set("at", or_default(at));
        respond(self.supervisor.restore_backup(at, RestoreOptions { is_copy: true, ..Default::default() }).await)
    }

    async fn connect_copy(
        &self,
        _request: Request<ConnectCopyRequest>,
    ) -> Result<Response<ConnectCopyResponse>, Status> {
        respond(self.member()?.propose(ConnectCopy {}).await.map(|()| ConnectCopyResponse {}))
    }

    async fn list_lost_writes(
        &self,
        request: Request<LostWritesRequest>,
    ) -> Result<Response<LostWritesResponse>, Status> {
        // Run in a separate task, so that a hang-up does not unlock the temporary database while it is in use.
        let supervisor = self.supervisor.clone();
        let member = self.member()?.clone();
        let listed = tokio::spawn(async move { supervisor.merge_lost_writes(&member, request.get_ref(), true).await });
        respond(listed.await.map_err(|_| Status::internal("the node failed; see its log"))?)
    }

    async fn merge_lost_writes(
        &self,
        request: Request<LostWritesRequest>,
    ) -> Result<Response<LostWritesResponse>, Status> {
        let (entry, request) = Entry::split(request);
        entry.set("ignoreRevocations", request.ignore_revocations).set("trustNames", request.trust_names);
        let merged =
            self.supervisor.merge_lost_writes(self.member()?, &request, false).await.map_err(command_failed)?;
        entry.set("sources", merged.sources.iter().map(|source| source.name.as_str()).collect::<Vec<_>>().join(" "));
        Ok(Response::new(merged))
    }

    async fn discard_lost_writes(
        &self,
        request: Request<LostWritesRequest>,
    ) -> Result<Response<LostWritesResponse>, Status> {
        let (entry, request) = Entry::split(request);
        entry.set("sources", request.sources.join(" "));
        respond(self.supervisor.discard_lost_writes(self.member()?, &request).await)
    }

    async fn rotate_audit_key(
        &self,
        request: Request<RotateAuditKeyRequest>,
    ) -> Result<Response<RotateAuditKeyResponse>, Status> {
        let fingerprint = key::rotate_audit_key(&self.member()?.state, &self.supervisor.config().region())
            .await
            .map_err(command_failed)?;
        Entry::split(request).0.set("fingerprint", &fingerprint);
        Ok(Response::new(RotateAuditKeyResponse { fingerprint }))
    }

    async fn renew_certificate(
        &self,
        _request: Request<RenewNodeCertificateRequest>,
    ) -> Result<Response<RenewNodeCertificateResponse>, Status> {
        let ends_at = self.member()?.renew_certificate().await.map_err(command_failed)?;
        Ok(Response::new(RenewNodeCertificateResponse { ends_at }))
    }

    async fn rotate_ca(
        &self,
        _request: Request<RotateClusterCaRequest>,
    ) -> Result<Response<RotateClusterCaResponse>, Status> {
        let rotated = self.member()?.rotate_ca().await.map_err(command_failed)?;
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
        // End the stream with the host, because the socket's shutdown waits for all calls.
        Ok(Response::new(changes.take_until(self.host.ended.clone().cancelled_owned()).boxed()))
    }

    type FollowEventsStream = BoxStream<'static, Result<FollowEventsResponse, Status>>;

    async fn follow_events(
        &self,
        request: Request<FollowEventsRequest>,
    ) -> Result<Response<Self::FollowEventsStream>, Status> {
        if state_machine::forks::is_lost_event(&self.member()?.node.local(), request.get_ref().after) {
            return Err(Status::failed_precondition(
                "this position is one of lost writes: read the events again without it",
            ));
        }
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

    async fn reload(&self, request: Request<ReloadRequest>) -> Result<Response<ReloadResponse>, Status> {
        let reloaded = reload::reload(&self.host).map_err(command_failed)?;
        Entry::split(request).0.set_reloaded(&reloaded);
        Ok(Response::new(reloaded))
    }

    async fn reconnect(&self, request: Request<ReconnectRequest>) -> Result<Response<ReconnectResponse>, Status> {
        let (entry, ReconnectRequest { addresses }) = Entry::split(request);
        entry.set("addresses", addresses.join(" "));
        let members = self.member()?.reconnect(&addresses).await.map_err(command_failed)?;
        Ok(Response::new(ReconnectResponse { members }))
    }

    async fn accept_audit_loss(
        &self,
        request: Request<AcceptAuditLossRequest>,
    ) -> Result<Response<AcceptAuditLossResponse>, Status> {
        let (entry, request) = Entry::split(request);
        entry.set("holes", request.holes.join("; "));
        if request.holes.is_empty() {
            entry.dry_run();
        }
        respond(holes::accept_loss(self.member()?, &request.holes).await.map(|holes| AcceptAuditLossResponse { holes }))
    }

    async fn get_audit_trails(
        &self,
        _request: Request<GetAuditTrailsRequest>,
    ) -> Result<Response<GetAuditTrailsResponse>, Status> {
        respond(fetch::all_trails(self.member()?).await.map(|()| GetAuditTrailsResponse {}))
    }

    async fn get_time(&self, _request: Request<GetTimeRequest>) -> Result<Response<GetTimeResponse>, Status> {
        Ok(Response::new(self.member()?.describe_time()))
    }

    async fn change_time(&self, request: Request<ChangeTimeRequest>) -> Result<Response<GetTimeResponse>, Status> {
        let (entry, request) = Entry::split(request);
        entry.set("change", request.change().as_str_name().trim_start_matches("TIME_CHANGE_"));
        respond(self.member()?.change_time(request).await)
    }

    async fn list_regions(
        &self,
        _request: Request<ListRegionsRequest>,
    ) -> Result<Response<ListRegionsResponse>, Status> {
        let member = self.member()?;
        respond(regions::commands::list(member).await.map_err(NodeError::from))
    }

    async fn change_region(&self, request: Request<ChangeRegionRequest>) -> Result<Response<RegionReport>, Status> {
        let (entry, request) = Entry::split(request);
        entry.set("region", &request.region);
        entry.set("change", request.change().as_str_name().trim_start_matches("REGION_CHANGE_"));
        respond(regions::commands::change(self.member()?, &request).await.map_err(NodeError::from))
    }

    async fn get_support_bundle(
        &self,
        _request: Request<GetSupportBundleRequest>,
    ) -> Result<Response<GetSupportBundleResponse>, Status> {
        Ok(Response::new(support_bundle::collect(&self.host, &self.supervisor).await))
    }

    async fn add_region(&self, request: Request<AddRegionRequest>) -> Result<Response<AddRegionResponse>, Status> {
        let added = self.host.add_region(hosted(request.into_inner())?).map_err(command_failed)?;
        let Some(supervisor) = added else { return Ok(Response::new(AddRegionResponse {})) };
        let started = supervisor.restart().await.and_then(|()| serve(&self.host, supervisor.clone()));
        if started.is_err() {
            self.host.remove_region(&supervisor.config().region);
        }
        respond(started.map(|()| AddRegionResponse {}))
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

fn respond<T>(done: Result<T, NodeError>) -> Result<Response<T>, Status> {
    done.map(Response::new).map_err(command_failed)
}

/// Adds the source and the resources of a restore to its audit record, and returns its message.
fn audited_restore(request: Request<RestoreResourcesRequest>) -> RestoreResourcesRequest {
    let (entry, request) = Entry::split(request);
    entry.set("at", or_default(request.at)).set("account", &request.account);
    if !request.file.is_empty() || !request.region.is_empty() {
        entry.set("from", [&*request.file, &request.region].concat());
    }
    match &request.resource {
        Some(Resource::Secret(name)) => entry.set("secret", name),
        Some(Resource::Parameter(name)) => entry.set("parameter", name),
        Some(Resource::Key(id)) => entry.set("key", id),
        Some(Resource::Path(path)) => entry.set("path", path),
        None => &entry,
    };
    request
}

/// An optional number, for an audit record.
fn or_default(number: Option<u64>) -> String {
    number.map_or_else(|| "default".to_owned(), |number| number.to_string())
}

fn parse_account(text: &str) -> Result<AccountId, Status> {
    text.parse().map_err(|_| Status::invalid_argument("an account is twelve digits"))
}

fn command_failed(cause: NodeError) -> Status {
    tracing::warn!(%cause, "an operator command failed");
    Status::failed_precondition(cause.to_string())
}
