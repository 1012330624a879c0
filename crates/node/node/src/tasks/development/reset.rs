//! Empties one Region of a development cluster.

use crate::state::member::Member;
use operation::Fault;
use state_machine::reset::Reset;
use state_machine::{Attempt, ProposeError, Replica as _, RequestId, Unavailable};

/// Deletes everything that clients have stored. On return, this node's tables and caches hold nothing of it; other nodes show the
/// same behind a read barrier.
///
/// Retries while the cluster elects a leader, because callers such as curl do not. The gateway limits the total time.
pub(crate) async fn reset(member: &Member) -> Result<(), Fault> {
    let mut attempt = Attempt::from(RequestId(crypto::random_bytes()));
    let reply = loop {
        match state_machine::propose(&*member.node, attempt, vec![], Reset {}).await {
            Ok(Ok(reply)) => break reply,
            Ok(Err(refusal)) => {
                tracing::error!(?refusal, "failed to reset the development cluster");
                return Err(Unavailable::Poison.into());
            }
            // A retry has the same request id, so the reset takes effect once.
            Err(ProposeError::Unavailable(Unavailable::NoLeader | Unavailable::Unknown)) => {}
            Err(ProposeError::Unavailable(cause)) => return Err(cause.into()),
            Err(ProposeError::Reauthorize | ProposeError::StorageQuota) => return Err(Unavailable::Unknown.into()),
        }
        tokio::time::sleep(node_base::limits::ADMISSION_RETRY).await;
        attempt.is_retry = true;
    };
    tracing::info!(rows = reply.rows, region = member.identity.region, "emptied");

    // The read barrier waits until this node has applied the reset.
    member.node.read().await?;
    Ok(())
}
