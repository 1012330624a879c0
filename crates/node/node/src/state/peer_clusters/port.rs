//! Serves peer clusters: applies the commands that they send, and lets them copy identities. The peers' port rejects all other
//! callers.

use super::{PeerClusters, heartbeat, standing};
use crate::base::limits;
use crate::base::messages::v1::region_service_server::{RegionService, RegionServiceServer};
use crate::base::messages::v1::{
    ApplyInRegionRequest, ApplyInRegionResponse, CopyIdentitiesRequest, CopyIdentitiesResponse, HeartbeatResponse,
};
use crypto::Vault;
use iam::Iam;
use operation::{Jobs, RegionCommand, RegionFailure, RegionResponse, receive, replicated};
use raft::{Caller, NodeSlot};
use state_machine::{Region, Replica as _};
use std::sync::{Arc, OnceLock};
use tonic::{Request, Response, Status};

/// The calls of peer clusters.
pub(crate) const PATHS: [&str; 2] =
    ["/lockstep.node.v1.RegionService/Apply", "/lockstep.node.v1.RegionService/CopyIdentities"];

/// The state for serving peer clusters.
pub(crate) struct RegionPort {
    pub(crate) region: String,
    pub(crate) slot: NodeSlot,
    pub(crate) vault: Arc<Vault>,
    /// Empty until the services run.
    pub(crate) jobs: Arc<OnceLock<Jobs>>,
    pub(crate) iam: Arc<Iam>,
    pub(crate) peer_clusters: Arc<PeerClusters>,
}

impl RegionPort {
    /// The gRPC service.
    pub(crate) fn server(self) -> RegionServiceServer<Self> {
        RegionServiceServer::new(self).max_decoding_message_size(limits::REGION_MESSAGE_BYTES_MAX)
    }

    /// The Region of the caller. Rejects all callers except nodes of peer clusters.
    fn caller<T>(&self, request: &Request<T>) -> Result<&Region, Status> {
        let ca = request.extensions().get().and_then(Caller::other_ca);
        let region = ca.and_then(|ca| self.peer_clusters.region_of(ca));
        region.ok_or_else(|| Status::unauthenticated("this call needs the certificate of a peer cluster"))
    }

    async fn heartbeat(&self, caller: &Region) -> Result<HeartbeatResponse, Status> {
        let node = self.slot.node().ok_or_else(|| Status::unavailable("the node is starting"))?;
        let view = node.read().await.map_err(|cause| Status::unavailable(cause.to_string()))?;
        let beat = heartbeat::respond(&*view, node.status().applied.unwrap_or(0), self.peer_clusters.home());
        Ok(HeartbeatResponse { has_removed_caller: replicated::is_removed(&*view, caller.as_str()), ..beat })
    }

    /// As [`Self::caller`], for a call that must address this Region.
    fn check<T>(&self, request: &Request<T>, region: &str) -> Result<&Region, Status> {
        let caller = self.caller(request)?;
        if region != self.region {
            let text = format!("this cluster serves {}, and not {region}", self.region);
            return Err(Status::failed_precondition(text));
        }
        Ok(caller)
    }

    /// Rejects a Region that an operator has given up. `kind` is the number of its command, if the call has one.
    async fn check_not_removed(&self, caller: &Region, kind: Option<u32>) -> Result<(), Status> {
        let node = self.slot.node().ok_or_else(|| Status::unavailable("the node is starting"))?;
        let view = node.read().await.map_err(|cause| Status::unavailable(cause.to_string()))?;
        if standing::may_call(&*view, &self.peer_clusters, caller, kind) {
            return Ok(());
        }
        let text =
            format!("{} has removed this Region: run `lockstep operator region merge {caller}` there", self.region);
        Err(Status::failed_precondition(text))
    }
}

#[tonic::async_trait]
impl RegionService for RegionPort {
    async fn apply(&self, request: Request<ApplyInRegionRequest>) -> Result<Response<ApplyInRegionResponse>, Status> {
        let caller = self.check(&request, &request.get_ref().region)?;
        self.check_not_removed(caller, Some(request.get_ref().kind)).await?;
        let ApplyInRegionRequest { kind, body, .. } = request.into_inner();
        let starting = || Status::unavailable("the node is starting");
        let node = self.slot.node().ok_or_else(starting)?;
        let jobs = self.jobs.get().ok_or_else(starting)?;

        let response = receive(&**node, &self.vault, jobs, RegionCommand { kind, body }).await;
        let RegionResponse { outcome, region_key } = response.map_err(|cause| match cause {
            RegionFailure::Unavailable(cause) => Status::unavailable(cause),
            RegionFailure::Refused(cause) => Status::failed_precondition(cause),
        })?;
        Ok(Response::new(ApplyInRegionResponse { outcome: outcome.encode(), region_key }))
    }

    async fn copy_identities(
        &self,
        request: Request<CopyIdentitiesRequest>,
    ) -> Result<Response<CopyIdentitiesResponse>, Status> {
        if request.get_ref().is_heartbeat {
            let caller = self.caller(&request)?;
            let heartbeat = Some(self.heartbeat(caller).await?);
            return Ok(Response::new(CopyIdentitiesResponse { answer: Vec::new(), heartbeat }));
        }

        // A copy shows its identities only to its home.
        let caller = self.check(&request, &request.get_ref().region)?;
        self.check_not_removed(caller, None).await?;
        if !self.peer_clusters.is_home() && self.peer_clusters.home() != Some(caller) {
            let text =
                "this cluster gives its identities to no other: identities_from in its configuration is not its Region";
            return Err(Status::failed_precondition(text));
        }

        let response = self.iam.respond_to_copy(&request.get_ref().question).await;
        let response = response.map_err(|cause| Status::unavailable(cause.to_string()))?;
        Ok(Response::new(CopyIdentitiesResponse { answer: response, heartbeat: None }))
    }
}
