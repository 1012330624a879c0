//! The gRPC client for the cluster of another Region. It fails over between its nodes, and backs off if all fail.
//!
//! `docs/decisions/0056-clusters-send-each-other-commands.md` has the reasons.

use super::heartbeat::Heard;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::region_service_client::RegionServiceClient;
use crate::base::messages::v1::{ApplyInRegionRequest, ApplyInRegionResponse, CopyIdentitiesRequest};
use node_config::PeerCluster;
use node_keys::own_identity::OwnIdentity;
use node_keys::peer_tls;
use node_peers::dial::{ANY_MEMBER, channel};
use operation::{NoRegion, RegionCommand, RegionResponse};
use state_machine::Outcome;
use std::future::Future;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::{Instant, timeout_at};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

/// The link to one peer cluster. It keeps using a node that responds.
pub(crate) struct Link {
    cluster: PeerCluster,
    state: Mutex<State>,
}

type Client = RegionServiceClient<Channel>;

struct State {
    /// The index in `cluster.addresses` of the node to call next.
    address: usize,
    /// Connected to that address.
    client: Option<Client>,
    /// Why the last call got no response.
    failure: Option<String>,
    heard: Heard,
    /// The rejection that was logged last, so that retries do not log it again.
    logged_rejection: String,
    /// No call before this time, so that commands for a cluster that is down do not delay others.
    backoff_until: Instant,
    /// The backoff after the next failure. It doubles from `LINK_PAUSE_MIN` to `LINK_PAUSE_MAX`.
    next_backoff: Duration,
}

/// Why a node of the peer cluster did not respond to a call.
enum CallError {
    /// This node failed. Another one may succeed.
    Node(NodeError),
    /// The call was rejected, as every node would reject it.
    Rejected(String),
}

impl CallError {
    fn from_status(address: &str, status: &Status) -> Self {
        match status.code() {
            // Out of range: the message is too long.
            Code::FailedPrecondition | Code::InvalidArgument | Code::OutOfRange => {
                Self::Rejected(status.message().to_owned())
            }
            _ => Self::Node(NodeError::peer(address, status.message())),
        }
    }
}

impl Link {
    /// Opens no connection yet.
    pub(crate) fn new(cluster: PeerCluster) -> Self {
        let backoff_until = Instant::now();
        let next_backoff = limits::LINK_PAUSE_MIN;
        let state = State {
            address: 0,
            client: None,
            failure: None,
            heard: Heard::NotYet,
            logged_rejection: String::new(),
            backoff_until,
            next_backoff,
        };
        Self { cluster, state: Mutex::new(state) }
    }

    pub(super) fn ca_fingerprint(&self) -> [u8; 32] {
        self.cluster.ca_fingerprint()
    }

    /// Why the cluster does not respond; `None` if it does.
    pub(crate) fn failure(&self) -> Option<String> {
        match self.heard() {
            Heard::NotYet => Some("no heartbeat yet".to_owned()),
            Heard::Failed(cause) => Some(cause),
            Heard::OlderVersion | Heard::Beat(_) => self.lock().failure.clone(),
        }
    }

    /// The result of the last heartbeat.
    pub(crate) fn heard(&self) -> Heard {
        self.lock().heard.clone()
    }

    /// Sends a heartbeat. It neither waits for the backoff nor starts one, and the first success ends it.
    pub(crate) async fn heartbeat(&self, own: &OwnIdentity) -> Heard {
        let send = |mut client: Client| async move {
            match client.copy_identities(CopyIdentitiesRequest { is_heartbeat: true, ..Default::default() }).await {
                Err(status) if status.code() == Code::FailedPrecondition => Ok(Response::new(None)),
                response => response.map(|response| response.map(|response| response.heartbeat)),
            }
        };
        let heard = match self.try_nodes(|| self.try_node(own, &send)).await {
            Ok(Some(beat)) if beat.region == self.cluster.region => Heard::Beat(beat),
            Ok(Some(beat)) => Heard::Failed(format!("its addresses are those of {}", beat.region)),
            Ok(None) => Heard::OlderVersion,
            Err(CallError::Rejected(cause)) => Heard::Failed(cause),
            Err(CallError::Node(cause)) => Heard::Failed(cause.to_string()),
        };

        let previous = std::mem::replace(&mut self.lock().heard, heard.clone());
        match (previous, &heard) {
            (Heard::Failed(_), Heard::Failed(_)) => {}
            (_, Heard::Failed(cause)) => {
                tracing::warn!(region = self.cluster.region, cause, "failed to send a heartbeat")
            }
            (Heard::Failed(_) | Heard::NotYet, _) => {
                self.record_response();
                self.lock().backoff_until = Instant::now();
            }
            _ => {}
        }
        heard
    }

    /// Sends a command to the cluster, which applies it.
    pub(crate) async fn apply(&self, own: &OwnIdentity, command: RegionCommand) -> Result<RegionResponse, NoRegion> {
        let RegionCommand { kind, body } = command;
        let request = ApplyInRegionRequest { region: self.cluster.region.clone(), kind, body };
        let send = |mut client: Client| {
            let request = request.clone();
            async move { client.apply(request).await }
        };
        let ApplyInRegionResponse { outcome, region_key } = self.call(own, send).await?;
        let outcome = Outcome::decode(&outcome).map_err(|cause| {
            tracing::warn!(region = self.cluster.region, kind, %cause, "received a malformed response from a peer cluster");
            NoRegion::Unavailable
        })?;
        Ok(RegionResponse { outcome, region_key })
    }

    /// Asks the cluster for its identities.
    pub(crate) async fn copy_identities(&self, own: &OwnIdentity, question: Vec<u8>) -> Result<Vec<u8>, NoRegion> {
        let request = CopyIdentitiesRequest { region: self.cluster.region.clone(), question, is_heartbeat: false };
        let send = |mut client: Client| {
            let request = request.clone();
            async move { client.copy_identities(request).await }
        };
        Ok(self.call(own, send).await?.answer)
    }

    /// Makes a call. Tries each node of the cluster once.
    async fn call<T, F, Fut>(&self, own: &OwnIdentity, send: F) -> Result<T, NoRegion>
    where
        F: Fn(Client) -> Fut + Send + Sync,
        Fut: Future<Output = Result<Response<T>, Status>> + Send,
    {
        if Instant::now() < self.lock().backoff_until {
            return Err(NoRegion::Unavailable);
        }

        match self.try_nodes(|| self.try_node(own, &send)).await {
            Ok(response) => {
                self.record_response();
                Ok(response)
            }
            Err(CallError::Rejected(cause)) => {
                self.record_response();
                if std::mem::replace(&mut self.lock().logged_rejection, cause.clone()) != cause {
                    tracing::warn!(region = self.cluster.region, cause, "a peer cluster rejected a call");
                }
                Err(NoRegion::Unavailable)
            }
            Err(CallError::Node(cause)) => {
                self.record_failure(&cause);
                Err(NoRegion::Unavailable)
            }
        }
    }

    /// Runs `attempt` on one node after the other, until one responds. All attempts share one deadline.
    async fn try_nodes<T, F, Fut>(&self, attempt: F) -> Result<T, CallError>
    where
        F: Fn() -> Fut,
        Fut: Future<Output = Result<T, CallError>>,
    {
        let deadline = Instant::now() + node_peers::limits::PEER_CALL_TIMEOUT;
        let mut last = Err(CallError::Node(NodeError::Refused("the configuration names no node".to_owned())));
        for _ in &self.cluster.addresses {
            let index = self.lock().address;
            let timed_out =
                |_| Err(CallError::Node(NodeError::peer(&self.cluster.addresses[index], "no response in time")));
            last = timeout_at(deadline, attempt()).await.unwrap_or_else(timed_out);
            if !matches!(last, Err(CallError::Node(_))) {
                break;
            }

            // Advance after a timeout too, or every later call would wait for the same hanging node.
            self.advance_past(index);
            if Instant::now() >= deadline {
                break;
            }
        }
        last
    }

    /// Switches to the node after the one at `failed_index`.
    fn advance_past(&self, failed_index: usize) {
        let mut state = self.lock();
        // Concurrent calls can fail at the same node. Only the first advances the index, or nodes would be skipped.
        if state.address == failed_index {
            state.client = None;
            state.address = (failed_index + 1) % self.cluster.addresses.len();
        }
    }

    async fn try_node<T, F, Fut>(&self, own: &OwnIdentity, send: &F) -> Result<T, CallError>
    where
        F: Fn(Client) -> Fut + Send + Sync,
        Fut: Future<Output = Result<Response<T>, Status>> + Send,
    {
        let (address, client) = {
            let state = self.lock();
            (&self.cluster.addresses[state.address], state.client.clone())
        };
        let client = match client {
            Some(client) => client,
            None => self.connect(own, address).await.map_err(CallError::Node)?,
        };

        let response = send(client.clone()).await.map_err(|status| CallError::from_status(address, &status))?;
        self.lock().client = Some(client);
        Ok(response.into_inner())
    }

    /// Connects with the present certificate of this node.
    async fn connect(&self, own: &OwnIdentity, address: &str) -> Result<Client, NodeError> {
        let tls = {
            let identity = own.lock().await;
            let keys = identity.key_pair(&*own.seal)?;
            peer_tls::to_cluster(&identity, &keys, self.cluster.ca_fingerprint())?
        };
        let client = RegionServiceClient::new(channel(address, ANY_MEMBER, Arc::new(tls)).await?);
        Ok(client.max_decoding_message_size(limits::REGION_MESSAGE_BYTES_MAX))
    }

    /// Records that the cluster has responded, and resets the backoff.
    fn record_response(&self) {
        let mut state = self.lock();
        if state.failure.take().is_some() {
            tracing::info!(region = self.cluster.region, "reached a peer cluster again");
        }
        state.next_backoff = limits::LINK_PAUSE_MIN;
    }

    /// Records that no node has responded. Calls fail at once until the backoff has passed.
    fn record_failure(&self, cause: &NodeError) {
        let mut state = self.lock();
        if state.failure.is_none() {
            tracing::warn!(region = self.cluster.region, %cause, "failed to reach a peer cluster");
        }
        state.failure = Some(cause.to_string());
        state.backoff_until = Instant::now() + state.next_backoff;
        state.next_backoff = (state.next_backoff * 2).min(limits::LINK_PAUSE_MAX);
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_call_after_a_timeout_goes_to_the_next_node() {
        let addresses = vec!["a:1".to_owned(), "b:1".to_owned()];
        let link = Link::new(PeerCluster { region: "eu-west-1".to_owned(), addresses, ca_fingerprint: String::new() });
        let result = link.try_nodes(std::future::pending::<Result<(), CallError>>).await;
        assert!(matches!(result, Err(CallError::Node(_))));
        assert_eq!(link.lock().address, 1);
    }

    #[test]
    fn a_message_that_is_too_long_does_not_close_the_link() {
        assert!(matches!(CallError::from_status("a:1", &Status::out_of_range("9 MB")), CallError::Rejected(_)));
        assert!(matches!(CallError::from_status("a:1", &Status::unavailable("no leader")), CallError::Node(_)));
    }
}
