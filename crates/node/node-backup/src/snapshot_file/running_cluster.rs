//! Checks whether the cluster of a snapshot file still runs.
//!
//! Two clusters with the same keys would diverge, and one would revive what the other has deleted. A restore therefore probes the
//! file's members. One is alive when it presents a certificate of that cluster, of any incarnation. It is gone when nothing,
//! or another program, listens at its address. One that does not respond may be paused or cut off: it counts as alive.

use futures::future::{BoxFuture, join_all};
use node_base::NodeError;
use node_keys::peer_tls;
use node_peers::dial::dial;
use node_records::v1::KnownSuccession;
use raft::{ClusterId, PeerName, SavedState};
use rustls::pki_types::ServerName;
use std::io::{Error, ErrorKind};
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

/// TLS needs some name; the certificate is checked afterwards.
const ANY_MEMBER: &str = "member.lockstep";

/// What to do about a cluster that may still run.
pub(crate) const RESTORE_ADVICE: &str = "For a drill, use `lockstep operator restore --copy`. To replace the cluster, stop its nodes for \
                                         good first; --force restores all the same";

/// The state of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Liveness {
    /// It has shown a certificate of the cluster.
    Living,
    /// It does not respond, so it may still run.
    Silent,
    /// Its port is closed, or belongs to another cluster or program.
    Gone,
}

/// The addresses of the members that may still run.
#[derive(Default)]
struct Addresses<'a> {
    living: Vec<&'a str>,
    silent: Vec<&'a str>,
}

/// Probes the members of a saved cluster, except at this node's own address.
///
/// # Errors
/// [`NodeError::Refused`] when the cluster may run.
pub fn reject_if_cluster_runs<'a>(
    cluster: ClusterId,
    standing: &'a SavedState,
    own_address: &'a str,
) -> BoxFuture<'a, Result<(), NodeError>> {
    Box::pin(async move {
        let members = standing.members();
        let others: Vec<_> = members.iter().filter(|(member, _)| member.peer_addr != own_address).collect();
        let states = join_all(others.iter().map(|(member, _)| probe_member(&member.peer_addr, cluster))).await;

        let mut voters = Addresses::default();
        let mut learners = Addresses::default();
        for ((member, is_voter), state) in others.into_iter().zip(states) {
            let group = if *is_voter { &mut voters } else { &mut learners };
            match state {
                Liveness::Living => group.living.push(member.peer_addr.as_str()),
                Liveness::Silent => group.silent.push(member.peer_addr.as_str()),
                Liveness::Gone => {}
            }
        }
        let voter_count = members.iter().filter(|(_, is_voter)| *is_voter).count();
        reject_possible_majority(voter_count, &voters.living, &voters.silent)?;

        // A minority is no proof that the cluster has ended: its voters may have changed since the save. So any learner
        // that may be alive prevents the restore, and so does a voter that serves clients.
        let mut possibly_serving = [learners.living, learners.silent].concat();
        for address in voters.living {
            if keeps_serving(address).await == Some(true) {
                possibly_serving.push(address);
            }
        }
        if possibly_serving.is_empty() {
            return Ok(());
        }
        Err(NodeError::Refused(format!(
            "members of the cluster in the file still respond, or may be cut off ({}). The cluster may continue there. {RESTORE_ADVICE}",
            possibly_serving.join(", ")
        )))
    })
}

/// True if a node says twice that it serves clients. One that has just lost its majority needs a moment to notice.
async fn keeps_serving(address: &str) -> Option<bool> {
    for pause in [Duration::ZERO, 2 * node_base::limits::IDLE_INTERVAL] {
        tokio::time::sleep(pause).await;
        let mut peer = dial(address, ANY_MEMBER, Arc::new(peer_tls::looking().ok()?)).await.ok()?;
        if !peer.exchange_succession(KnownSuccession::default()).await.ok()?.get_ref().serves {
            return Some(false);
        }
    }
    Some(true)
}

/// Rejects the restore if the living and the silent voters together are a majority.
fn reject_possible_majority(voters: usize, living: &[&str], silent: &[&str]) -> Result<(), NodeError> {
    if living.len() + silent.len() <= voters / 2 {
        return Ok(());
    }

    let mut text = format!("{} of {voters} voters of the cluster in the file still respond", living.len());
    if !living.is_empty() {
        text += &format!(" ({})", living.join(", "));
    }
    if !silent.is_empty() {
        let count = silent.len();
        let silent = silent.join(", ");
        text += &format!(", and {count} did not respond in time ({silent}) and may come back");
    }
    text += ". Restored beside them, a second cluster would have the same keys and go its own way. ";
    text += RESTORE_ADVICE;
    Err(NodeError::Refused(text))
}

/// Probes a node of `cluster`.
pub fn probe_member(address: &str, cluster: ClusterId) -> BoxFuture<'_, Liveness> {
    Box::pin(async move {
        match tokio::time::timeout(node_peers::limits::CONNECT_TIMEOUT, name_at(address)).await {
            Ok(Ok(Some(name))) if name.cluster == cluster => Liveness::Living,
            // Another cluster's node, or another program.
            Ok(Ok(_)) => Liveness::Gone,
            Ok(Err(cause)) if matches!(cause.kind(), ErrorKind::ConnectionRefused | ErrorKind::InvalidData) => {
                Liveness::Gone
            }
            Ok(Err(_)) | Err(_) => Liveness::Silent,
        }
    })
}

async fn name_at(address: &str) -> Result<Option<PeerName>, Error> {
    let stream = TcpStream::connect(address).await?;
    let connector = TlsConnector::from(Arc::new(peer_tls::looking().map_err(Error::other)?));
    let name = ServerName::try_from(ANY_MEMBER).expect("a DNS name");
    let stream = connector.connect(name, stream).await?;
    let shown = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
    Ok(shown.and_then(PeerName::in_certificate))
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::AsyncWriteExt as _;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn a_voter_that_is_silent_is_not_gone() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("bound").to_string();
        let cluster = ClusterId([7; 16]);
        // As a stopped process: the kernel takes the connection.
        assert_eq!(probe_member(&address, cluster).await, Liveness::Silent);
        let other = tokio::spawn(async move {
            let mut open = Vec::new();
            loop {
                let (mut stream, _) = listener.accept().await.expect("accepted");
                let _ = stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").await;
                open.push(stream);
            }
        });
        assert_eq!(probe_member(&address, cluster).await, Liveness::Gone, "another program");
        other.abort();
        let _ = other.await;
        assert_eq!(probe_member(&address, cluster).await, Liveness::Gone, "nobody listens");
    }

    #[test]
    fn voters_that_may_return_count_as_alive() {
        for (voters, living, silent, rejected) in [
            (3, &[][..], &[][..], None),
            (3, &["a"], &[], None),
            (3, &[], &["b"], None),
            (3, &["a", "b"], &[], Some("2 of 3 voters of the cluster in the file still respond (a, b). ")),
            (3, &["a"], &["b"], Some("1 of 3 voters of the cluster in the file still respond (a), and 1 did not")),
            (3, &[], &["b", "c"], Some("0 of 3 voters of the cluster in the file still respond, and 2 did not")),
            (1, &[], &["a"], Some("0 of 1 voters")),
        ] {
            let found = reject_possible_majority(voters, living, silent).err().map(|cause| cause.to_string());
            let fits = |text: &String| rejected.is_some_and(|rejected| text.starts_with(rejected));
            assert!(found.as_ref().map_or(rejected.is_none(), fits), "{living:?}, {silent:?}: {found:?}");
        }
    }
}
