//! Join: makes an empty node a member of a cluster.
//!
//! The token names the peers to ask and the CA to trust. The node gets an id and a certificate for its own key, and fetches the
//! keyring. Both are on disk before the identity file, which makes the node a member. The leader then finds it in the tables, adds
//! it as a learner, and promotes it once it has caught up.

use crate::base::limits;
use crate::base::messages::v1::{AdmitRequest, AdmitResponse};
use crate::lifecycle::start::local_state::LocalState;
use crate::lifecycle::start::member;
use crate::state::member::Member;
use crate::{Config, DataDirectory, NodeError};
use crypto::{Expected, NodeKeyPair, Seal, sha256};
use node_disk::database;
use node_keys::disk_keys::{self, WrappedDiskKeys};
use node_keys::identity::{Identity, unwrap_joining_key, wrap_key};
use node_keys::keyring::{Keyring, needed_to_join};
use node_keys::peer_tls;
use node_keys::seal::{self, GivenShares};
use node_peers::dial::{ANY_MEMBER, Peer, dial};
use node_peers::join_token::JoinToken;
use node_peers::known_peers::KnownPeers;
use node_peers::member_keys::MemberKeys;
use raft::{ClusterId, Incarnation};
use state_machine::{Clock, NodeId, Timestamp, feature_level};
use std::path::Path;
use std::sync::Arc;
use tokio::net::TcpListener;
use tonic::{Code, Response};

/// Joins the cluster that issued the token. The member does not serve clients yet.
///
/// # Errors
/// [`NodeError`]. A retry with the same token joins as the same node.
pub(crate) async fn join(
    config: &Config,
    directory: &DataDirectory,
    peers: TcpListener,
    clock: Arc<dyn Clock>,
    token: &str,
    shares: &GivenShares,
) -> Result<Arc<Member>, NodeError> {
    let token = JoinToken::parse(token)?;
    require_loopback_for_dev(config, token.dev)?;

    let seal = seal::open(config, directory, token.dev, shares).await?;
    let keys = own_key(&directory.joining_key(), &*seal)?;
    faults::point("node.join.key");

    let (address, admitted) = request_admission(config, &token, &keys, &*clock).await?;
    faults::point("node.join.admitted");
    let members = KnownPeers::of_admission(&admitted);
    let encrypts = admitted.feature_level >= feature_level::DISK_KEYS;
    let (mut identity, needed_keyring) = identity(config, &token, admitted, wrap_key(&*seal, &keys)?)?;
    if encrypts {
        identity = identity.with_disk_keys(&*seal, &disk_keys::generate())?;
    }

    let keyring = Arc::new(Keyring::new(config, directory, identity.cluster, identity.dev, seal.clone())?);
    let member_keys = MemberKeys::without_tables(identity.cluster, &identity.ca_certificate, members.clone());
    let tls = peer_tls::member(&identity, &keys, &member_keys)?.client;
    let mut named = members.named(identity.cluster);
    // Ask the member that admitted the node first: it has applied the admission.
    named.sort_by_key(|(peer, _)| *peer != address);
    keyring.fetch_admitted(&needed_keyring, &named, &tls).await?;
    faults::point("node.join.keyring");

    // An earlier attempt leaves an empty database under a key that was never stored.
    DataDirectory::remove_directory(&directory.database())?;
    let engine = database::open(config, directory, &identity.open_disk_keys(&*seal)?)?;
    database::claim(&*engine, &identity.mark())?;
    faults::point("node.join.claimed");

    // The identity file makes the node a member, so it is written last.
    members.write(&directory.known_peers())?;
    identity.write(&directory.identity())?;
    faults::point("node.join.identity");
    DataDirectory::remove(&directory.joining_key())?;

    tracing::info!(cluster = %identity.cluster, node = %identity.node, "joined a cluster");
    member::start(config, LocalState { identity, engine, seal, keyring }, peers, clock).await
}

fn require_loopback_for_dev(config: &Config, dev: bool) -> Result<(), NodeError> {
    if dev && !config.loopback_only() {
        let text = "the token is of a dev cluster; every address under [listen] must be a loopback address";
        return Err(NodeError::Refused(text.to_owned()));
    }
    Ok(())
}

/// The node's key. It is stored sealed, so that a retry joins as the same node.
pub(crate) fn own_key(path: &Path, seal: &dyn Seal) -> Result<NodeKeyPair, NodeError> {
    if let Ok(wrapped) = std::fs::read(path) {
        return unwrap_joining_key(seal, &wrapped);
    }

    let keys = NodeKeyPair::generate().map_err(NodeError::crypto("making the node's key"))?;
    DataDirectory::replace(path, &wrap_key(seal, &keys)?)?;
    Ok(keys)
}

/// Asks the peers of the token one after the other, until one admits the node.
async fn request_admission(
    config: &Config,
    token: &JoinToken,
    keys: &NodeKeyPair,
    clock: &dyn Clock,
) -> Result<(String, AdmitResponse), NodeError> {
    let tls = Arc::new(peer_tls::joining(token.ca_fingerprint)?);
    let request = AdmitRequest {
        secret: Vec::new(),
        certificate_request: keys.certificate_request().map_err(NodeError::crypto("asking for a certificate"))?,
        name: config.name.clone(),
        zone: config.zone.clone(),
        region: config.region.clone(),
        peer_address: config.peers_advertised(),
        client_address: config.listen.clients.to_string(),
        feature_level: feature_level::newest(),
    };

    let mut rejected = None;
    let mut dial_error = NodeError::Refused("the token names no peer".to_owned());
    for address in &token.peers {
        match dial(address, ANY_MEMBER, tls.clone()).await {
            Ok(mut peer) => match admit(&mut peer, address, token, &request, clock).await {
                Ok(response) => return Ok((address.clone(), response)),
                Err(cause) => rejected = Some(cause),
            },
            Err(cause) => dial_error = explain_clock(cause, clock.now()),
        }
    }

    // A rejection explains the failure better than an unreachable member does.
    Err(rejected.unwrap_or(dial_error))
}

/// Tries the secrets of the token one after the other: some may have admitted other nodes.
async fn admit(
    peer: &mut Peer,
    address: &str,
    token: &JoinToken,
    request: &AdmitRequest,
    clock: &dyn Clock,
) -> Result<AdmitResponse, NodeError> {
    let mut rejected = String::new();
    for secret in token.secrets() {
        let asked_at = clock.now();
        match peer.admit(AdmitRequest { secret: secret.to_vec(), ..request.clone() }).await.map(Response::into_inner) {
            Ok(admitted) => {
                reject_wrong_clock((asked_at, clock.now()), Timestamp::from_millis(admitted.now))?;
                return Ok(admitted);
            }
            Err(status) if status.code() == Code::PermissionDenied => rejected = status.message().to_owned(),
            Err(status) => return Err(NodeError::peer(address, status.message())),
        }
    }
    Err(NodeError::peer(address, rejected))
}

/// Compares this node's clock before and after a call with that of the peer that responded. The join can be retried with the same token.
fn reject_wrong_clock((asked_at, responded_at): (Timestamp, Timestamp), peer: Timestamp) -> Result<(), NodeError> {
    // The peer read its clock during the call, so only the distance from that interval counts.
    let ahead = asked_at.millis_since(peer);
    let behind = peer.millis_since(responded_at);
    let (difference, direction) = if ahead > 0 { (ahead, "ahead of") } else { (behind, "behind") };

    // Earlier versions do not send their time.
    if peer == Timestamp::default() || u128::from(difference) <= limits::CLOCK_DIFFERENCE_MAX.as_millis() {
        return Ok(());
    }

    let text = format!(
        "this machine's clock is {} s {direction} the cluster's. Set it, for example by chrony or systemd-timesyncd, and repeat the command",
        difference.saturating_add(500) / 1_000
    );
    Err(NodeError::Refused(text))
}

/// Adds this node's time to an error about the validity of the peer's certificate: a clock that is hours off is the likely cause.
fn explain_clock(cause: NodeError, now: Timestamp) -> NodeError {
    let text = cause.to_string();
    if !text.contains("not valid yet") && !text.contains("expired") {
        return cause;
    }

    let shown = i64::try_from(now.as_secs()).ok().and_then(|seconds| jiff::Timestamp::from_second(seconds).ok());
    NodeError::Refused(format!(
        "{text}. This machine's clock shows {}: set it if that is wrong",
        shown.unwrap_or_default()
    ))
}

/// This node's identity, and the keyring that it must hold. Checks the response against the token.
fn identity(
    config: &Config,
    token: &JoinToken,
    admitted: AdmitResponse,
    key_wrapped: Vec<u8>,
) -> Result<(Identity, Expected), NodeError> {
    let unexpected =
        || NodeError::Refused("the response does not come from the cluster that made the token".to_owned());
    if sha256(&admitted.ca_certificate) != token.ca_fingerprint || admitted.dev != token.dev {
        return Err(unexpected());
    }

    let needed = needed_to_join(&admitted).ok_or_else(unexpected)?;
    let cluster = ClusterId(admitted.cluster_id.try_into().map_err(|_| unexpected())?);
    let identity = Identity {
        cluster,
        node: NodeId(admitted.node_id),
        incarnation: Incarnation::from_wire(&admitted.incarnation).map_err(|_| unexpected())?,
        region: config.region.clone(),
        dev: admitted.dev,
        ca_certificate: admitted.ca_certificate,
        certificate: admitted.certificate,
        vouchers: admitted.vouchers,
        key_wrapped,
        disk_keys: WrappedDiskKeys::default(),
    };
    Ok((identity, needed))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_that_is_wrong_is_named() {
        let at = Timestamp::from_millis;
        // Rows: this node's clock before and after the call, the peer's, and the message.
        for (own, peer, expected) in [
            ((10_000, 10_100), 10_050, None),
            ((10_000, 90_000), 89_000, None), // a slow answer is no wrong clock
            ((10_000, 10_100), 12_100, None),
            ((10_000, 10_100), 12_101, Some("is 2 s behind the cluster's")),
            ((10_000, 10_100), 7_999, Some("is 2 s ahead of the cluster's")),
            ((10_000, 10_100), 3_610_100, Some("is 3600 s behind")),
            ((10_000, 10_100), 0, None),
        ] {
            let error = reject_wrong_clock((at(own.0), at(own.1)), at(peer)).err().map(|cause| cause.to_string());
            let fits = |text: &String| expected.is_some_and(|expected| text.contains(expected));
            assert!(error.as_ref().map_or(expected.is_none(), fits), "{own:?}, {peer}: {error:?}");
        }
    }

    #[test]
    fn a_certificate_that_is_not_yet_valid_suggests_a_wrong_clock() {
        let explained =
            |text: &str| explain_clock(NodeError::Refused(text.to_owned()), Timestamp::default()).to_string();
        assert_eq!(explained("connection refused"), "connection refused");
        let text = explained("invalid peer certificate: certificate not valid yet");
        assert!(text.contains("This machine's clock shows 1970-01-01T00:00:00Z"), "{text}");
    }
}
