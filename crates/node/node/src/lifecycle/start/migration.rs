//! Migrates a node of the legacy release, commit 40f41c3. The crate `legacy` has the changes of the tables.
//!
//! Raft runs meanwhile, but the node's services do not. Each step is atomic, and a start after a crash repeats them:
//! 1. One entry of the log migrates the tables of all nodes.
//! 2. The node registers its key. Until then, its peers authenticate it by the CA's signature.
//! 3. The keyring is encrypted under a root key.
//! 4. The identity is encrypted under that root key. Until then, the migration is pending.

use crate::base::messages::v1::RenewNodeKey;
use crate::state::member::Member;
use crate::{DataDirectory, NodeError};
use legacy::{MigrateTables, is_legacy};
use node_disk::quarantine;
use node_records::records;
use state_machine::{ProposeError, Replica as _, cluster};
use store::rocks::Preview;

/// Why a migrating node is not ready.
pub(crate) const UNREADY: &str = "the node is migrating its data: a majority of the nodes must run this version";
/// What version 0.1.0 reports for every legacy database.
const FALSE_FINDING: &str = "the record form is damaged";
/// The legacy name of [`DataDirectory::bootstrap_marker`].
const BOOTSTRAP_MARKER: &str = "birth.pending";

/// Returns true if the legacy release crashed during a bootstrap or restore in this directory.
pub(crate) fn has_bootstrap_marker(directory: &DataDirectory) -> bool {
    directory.root().join(BOOTSTRAP_MARKER).exists()
}

/// Ends a quarantine that version 0.1.0 began only because it does not know the legacy checksums.
///
/// # Errors
/// [`NodeError::File`]
pub(crate) fn lift_false_quarantine(directory: &DataDirectory, database: &Preview) -> Result<(), NodeError> {
    if database.is_legacy && quarantine::read(directory)?.is_some_and(|finding| finding.what == FALSE_FINDING) {
        tracing::warn!("ending a quarantine: the database is not damaged, but has an older format");
        DataDirectory::remove(&directory.quarantine())?;
    }
    Ok(())
}

/// Returns true if a member that has just started needs [`run`].
pub(crate) fn is_pending(member: &Member) -> bool {
    // A key without stanzas is not under a root key yet, so step 4 is missing.
    crypto::stanzas(&member.identity.key_wrapped).is_none() || is_legacy(&member.node.local())
}

/// Retries the migration until it is complete, or until the node turns out to be removed.
pub(crate) async fn run(member: &Member) {
    let mut reported = String::new();
    while let Err(cause) = migrate(member).await {
        if member.is_removed() || member.was_removed_while_away().await {
            return;
        }
        if cause.to_string() != reported {
            reported = cause.to_string();
            tracing::warn!(%cause, "failed to migrate the node's data; retrying");
        }
        tokio::time::sleep(node_base::limits::RECONCILE_INTERVAL).await;
    }
    tracing::info!("migrated the node's data");
}

/// Runs the four steps that the module's documentation lists.
async fn migrate(member: &Member) -> Result<(), NodeError> {
    if is_legacy(&*member.node.read().await.map_err(ProposeError::from)?) {
        member.propose(MigrateTables {}).await?;
    }

    let (record, keyring) = {
        let view = member.node.read().await.map_err(ProposeError::from)?;
        (records::node(&*view, member.identity.node), cluster::keyring(&*view))
    };
    if record.is_some_and(|record| record.key_hashes().is_empty()) {
        let node_id = member.identity.node.0;
        let next_hash = member.identity.key_hash()?.to_vec();
        member.propose(RenewNodeKey { node_id, held_hash: Vec::new(), next_hash }).await?;
    }

    let keyring = keyring.ok_or_else(|| NodeError::Refused("the cluster has no keyring yet".to_owned()))?;
    member.keyring.migrate(keyring.version)?;

    let mut own = member.own_identity.lock().await;
    let migrated = own.rewrapped(&*member.seal)?;
    migrated.write(&member.own_identity.path)?;
    *own = migrated;
    Ok(())
}
