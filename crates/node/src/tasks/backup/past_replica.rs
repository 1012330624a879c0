//! The tables of a backup as a replica that services can read.

use super::objects::Objects;
use super::open_backup::OpenBackup;
use super::scratch_database::{Scratch, ScratchPlace};
use crate::base::messages::v1::progress::Stage;
use crate::state::member::Member;
use crate::tasks::backup_catalogue;
use crate::{Config, NodeError};
use async_trait::async_trait;
use crypto::Vault;
use state_machine::{AccountId, Outcome, Proposal, Replica, Timestamp, Unavailable, View};
use std::sync::Arc;
use tokio::runtime::Handle;

/// The cluster at the time of a backup. Its services can change nothing.
pub(crate) struct Past(Scratch);

impl Past {
    /// Makes a secret readable that was scheduled for deletion.
    pub(super) fn cancel_deletion(&self, account: &AccountId, secret: &str) -> Result<(), String> {
        let writes = secretsmanager::without_deletion(&self.0.view(), account, secret);
        self.0.write(writes).map_err(|cause| format!("the temporary database: {cause}"))
    }
}

#[async_trait]
impl Replica for Past {
    fn local(&self) -> Box<dyn View + '_> {
        Box::new(self.0.view())
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        Ok(self.local())
    }

    async fn propose(&self, _proposal: Proposal) -> Result<Outcome, Unavailable> {
        Err(Unavailable::NoLeader)
    }
}

/// Opens the last backup that was saved at `at` or before, with a vault for the keyring of that time. Returns the time of the backup,
/// too.
///
/// # Errors
/// When there is none, or it cannot be read.
pub(crate) async fn open_past(
    member: &Member,
    config: &Config,
    at: Option<u64>,
) -> Result<(Arc<Past>, Arc<Vault>, Timestamp), NodeError> {
    let backups = backup_catalogue::backups(&member.node.local());
    let none = backups.first().map_or_else(
        || "there is no backup yet".to_owned(),
        |first| format!("there is no backup of that time: the first is of {}", super::time(first.saved_at)),
    );
    let mut backups: Vec<_> = backups.into_iter().filter(|backup| at.is_none_or(|at| backup.saved_at <= at)).collect();
    // One that failed its drill is better than none.
    let at = backups.iter().rposition(|backup| backup.drill_failure.is_empty()).or(backups.len().checked_sub(1));
    let record = at.map(|at| backups.swap_remove(at));
    let record = record.ok_or(NodeError::Refused(none))?;
    let objects = Objects::new(config, record.folder.clone());
    let objects = objects.ok_or_else(|| NodeError::Refused("this node has no [backup] configured".to_owned()))?;
    let key = member.vault.open_backup_key(record.saved_at, &record.key_sealed);
    let key = key.map_err(NodeError::crypto("opening the key of the backup"))?;
    let backup = OpenBackup::open(objects, record.saved_at, key).await.map_err(NodeError::Refused)?;
    let vault = Arc::new(backup.vault().map_err(NodeError::Refused)?);
    let (place, runtime, stop) = (ScratchPlace::past(config), Handle::current(), member.stopping().clone());
    let read = backup.begin(&member.stages, Stage::ReadingBytes);
    let loading = tokio::task::spawn_blocking(move || Scratch::load(&backup, &place, &read, &runtime, &stop));
    let loaded = loading.await.map_err(|_| NodeError::Refused("the node failed; see its log".to_owned()))?;
    let scratch = loaded.map_err(NodeError::Refused)?;
    Ok((Arc::new(Past(scratch)), vault, Timestamp::from_millis(record.saved_at)))
}
