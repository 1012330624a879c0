//! Shared by bootstrap and restore: either the cluster is created completely, or the directory is left empty.

use crate::base::limits;
use crate::state::member::Member;
use crate::{DataDirectory, NodeError};
use node_records::records;
use state_machine::feature_level::{self, RaiseFeatureLevel};
use state_machine::{Attempt, Command, ProposeError, Replica as _, RequestId, Unavailable};
use std::future::Future;
use std::sync::Arc;
use tokio::time::{Instant, sleep};

/// Runs `work`, which creates a cluster in the directory. Removes everything that it wrote when it fails. The directory has the bootstrap
/// marker meanwhile: after a crash the node does not start on it.
///
/// # Errors
/// Those of `work`.
pub(crate) async fn all_or_nothing<T>(
    directory: &DataDirectory,
    work: impl Future<Output = Result<T, NodeError>>,
) -> Result<T, NodeError> {
    DataDirectory::replace(&directory.bootstrap_marker(), b"")?;
    let result = work.await;
    if result.is_err()
        && let Err(cause) = empty(directory)
    {
        tracing::error!(%cause, "failed to remove the files of a failed bootstrap: move the data aside as in the runbook");
    }
    result
}

/// Removes the marker last: without it, the other files would look like a node's.
fn empty(directory: &DataDirectory) -> Result<(), NodeError> {
    DataDirectory::remove_summed(&directory.identity())?;
    DataDirectory::remove(&directory.keyring())?;
    DataDirectory::remove(&directory.known_peers())?;
    DataDirectory::remove_directory(&directory.database())?;
    DataDirectory::remove(&directory.bootstrap_marker())
}

/// Runs the first steps of a cluster on its first member. If they fail, stops the member and closes its database.
///
/// # Errors
/// Those of `steps`.
pub(crate) async fn end_on_failure<T>(
    member: Arc<Member>,
    steps: impl Future<Output = Result<T, NodeError>>,
) -> Result<(Arc<Member>, T), NodeError> {
    let cause = match steps.await {
        Ok(done) => return Ok((member, done)),
        Err(cause) => cause,
    };

    member.end().await;
    let database = Arc::downgrade(&member.engine);
    drop(member);

    // Reads in flight hold the database a moment longer.
    let deadline = Instant::now() + limits::BOOTSTRAP_TIMEOUT;
    while database.strong_count() > 0 && Instant::now() < deadline {
        sleep(node_base::limits::ADMISSION_RETRY).await;
    }
    Err(cause)
}

/// Proposes one of a cluster's first commands. Retries it under the same id while the node is busy or elects itself.
///
/// # Errors
/// When apply rejects the command, the disk is full, or the command fails for a minute.
pub(crate) async fn propose_first<C: Command + Clone>(member: &Member, command: C) -> Result<C::Reply, NodeError> {
    let id = RequestId(crypto::random_bytes());
    let deadline = Instant::now() + limits::FIRST_COMMAND_TIMEOUT;
    let mut attempt = Attempt { id, is_retry: false };
    loop {
        let cause = match state_machine::propose(&*member.node, attempt, vec![], command.clone()).await {
            Ok(reply) => return reply.map_err(|rejected| NodeError::Refused(records::rejected(&rejected))),
            Err(cause) => cause,
        };

        let is_transient = |why| matches!(why, Unavailable::NoLeader | Unavailable::Unknown | Unavailable::Overloaded);
        match cause {
            ProposeError::Unavailable(why) if is_transient(why) && Instant::now() < deadline => {}
            cause => return Err(cause.into()),
        }

        sleep(node_base::limits::ADMISSION_RETRY).await;
        attempt.is_retry = true;
    }
}

/// Proposes the first command of an incarnation in which this node is the only member, and raises the feature level. A node of 0.2.0
/// would apply that command without its record of the fork, so none may join.
pub(super) async fn propose_fork<C: Command + Clone>(member: &Member, command: C) -> Result<(), NodeError> {
    propose_first(member, command).await?;

    let first = feature_level::of(&member.node.local()) + 1;
    for level in first..=feature_level::FORKS {
        // A failure is harmless if the leader's background task has raised the level first.
        if let Err(cause) = propose_first(member, RaiseFeatureLevel { level }).await
            && feature_level::of(&member.node.local()) < level
        {
            return Err(cause);
        }
    }
    Ok(())
}
