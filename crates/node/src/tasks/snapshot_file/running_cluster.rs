//! Checks whether the cluster of a snapshot file still runs.
//!
//! Two clusters with the same keys would diverge, and one would revive what the other has deleted. A restore therefore probes the
//! file's voters. A voter is alive when it presents a certificate of that cluster, of any incarnation. It is gone when nothing,
//! or another program, listens at its address. One that does not answer may be paused or cut off: it counts as alive.

use crate::NodeError;
use crate::base::limits;
use crate::state::keys::peer_tls;
use futures::future::join_all;
use raft::{ClusterId, PeerName, SavedState};
use rustls::pki_types::ServerName;
use std::io::{Error, ErrorKind};
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

/// TLS needs some name; the certificate is checked afterwards.
const ANY_MEMBER: &str = "member.lockstep";

/// The state of a voter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Found {
    Living,
    Silent,
    Gone,
}

/// Probes the voters of a saved cluster, except at this node's own address.
///
/// # Errors
/// [`NodeError::Refused`] when a majority is alive.
pub(crate) async fn refuse_over_the_living(
    cluster: ClusterId,
    standing: &SavedState,
    own_address: &str,
) -> Result<(), NodeError> {
    let voters = standing.members().into_iter().filter(|(_, votes)| *votes);
    let voters: Vec<String> = voters.map(|(voter, _)| voter.peer_addr).collect();
    let asked: Vec<&String> = voters.iter().filter(|address| *address != own_address).collect();
    let found = join_all(asked.iter().map(|address| look_at(address, cluster))).await;
    let those = |wanted: Found| {
        let such = asked.iter().zip(&found).filter(|(_, found)| **found == wanted);
        such.map(|(address, _)| address.as_str()).collect::<Vec<_>>()
    };
    judge(voters.len(), &those(Found::Living), &those(Found::Silent))
}

fn judge(voters: usize, living: &[&str], silent: &[&str]) -> Result<(), NodeError> {
    if living.len() + silent.len() <= voters / 2 {
        return Ok(());
    }
    let mut text = format!("{} of {voters} voters of the cluster in the file still answer", living.len());
    if !living.is_empty() {
        text += &format!(" ({})", living.join(", "));
    }
    if !silent.is_empty() {
        let (count, silent) = (silent.len(), silent.join(", "));
        text += &format!(", and {count} did not answer in time ({silent}) and may come back");
    }
    text += ". Restored beside them, a second cluster would have the same keys and go its own way. Stop them for good \
             first; --force restores all the same";
    Err(NodeError::Refused(text))
}

/// Probes a node of `cluster`.
pub(crate) async fn look_at(address: &str, cluster: ClusterId) -> Found {
    match tokio::time::timeout(limits::CONNECT_TIMEOUT, name_at(address)).await {
        Ok(Ok(Some(name))) if name.cluster == cluster => Found::Living,
        // Another cluster's node, or another program.
        Ok(Ok(_)) => Found::Gone,
        Ok(Err(cause)) if matches!(cause.kind(), ErrorKind::ConnectionRefused | ErrorKind::InvalidData) => Found::Gone,
        Ok(Err(_)) | Err(_) => Found::Silent,
    }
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
        assert_eq!(look_at(&address, cluster).await, Found::Silent);
        let other = tokio::spawn(async move {
            let mut open = Vec::new();
            loop {
                let (mut stream, _) = listener.accept().await.expect("accepted");
                let _ = stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").await;
                open.push(stream);
            }
        });
        assert_eq!(look_at(&address, cluster).await, Found::Gone, "another program");
        other.abort();
        let _ = other.await;
        assert_eq!(look_at(&address, cluster).await, Found::Gone, "nobody listens");
    }

    #[test]
    fn who_may_come_back_counts_as_living() {
        for (voters, living, silent, refused) in [
            (3, &[][..], &[][..], None),
            (3, &["a"], &[], None),
            (3, &[], &["b"], None),
            (3, &["a", "b"], &[], Some("2 of 3 voters of the cluster in the file still answer (a, b). ")),
            (3, &["a"], &["b"], Some("1 of 3 voters of the cluster in the file still answer (a), and 1 did not")),
            (3, &[], &["b", "c"], Some("0 of 3 voters of the cluster in the file still answer, and 2 did not")),
            (1, &[], &["a"], Some("0 of 1 voters")),
        ] {
            let found = judge(voters, living, silent).err().map(|cause| cause.to_string());
            let fits = |text: &String| refused.is_some_and(|refused| text.starts_with(refused));
            assert!(found.as_ref().map_or(refused.is_none(), fits), "{living:?}, {silent:?}: {found:?}");
        }
    }
}
