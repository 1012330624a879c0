//! The client side of IAM's replication between Regions. The leader of a replica ("copy") polls the primary ("home")
//! cluster for changed accounts, fetches the rows that differ, and commits them to its own log.
//!
//! A large account comes in parts, which are staged until the last one. Other accounts are copied in between.

use super::peer::Peer;
use super::{command, hold, rows, versions};
use crate::limits::{COPY_COMMAND_BYTES, COPY_OVERTAKING_MAX};
use crate::tables::state::copy_question::Question;
use crate::tables::state::{
    ChangeAnswer, ChangeQuestion, ConfirmCopyCommand, CopiedRecord, CopyIdentitiesCommand, IdentityRow, RowsAnswer,
};
use crate::{Iam, IamError};
use operation::{NoRegion, Regions, apply_in};
use prost::Message;
use state_machine::{AccountId, Region, View, cluster};
use std::collections::{HashSet, VecDeque};
use std::sync::Arc;

/// Updates this cluster's copy while the node is its leader.
pub struct Copier {
    iam: Arc<Iam>,
    regions: Arc<dyn Regions>,
    home: Region,
    /// The revision of the copy after the last command of this copier. Any other means that another leader has copied.
    revision: Option<u64>,
    /// The number of the last change that the home cluster has named. Accounts changed up to it are copied or in `waiting`.
    last_listed_change: u64,
    /// Accounts that may lack rows, in the order of their turns: they need more parts, or their last turn failed.
    waiting: VecDeque<PendingAccount>,
    /// Number of changed accounts copied since the last turn of a waiting one.
    overtaking: usize,
    /// True once all accounts of this cluster were put in `waiting`, to compare them with the home cluster. The cluster may
    /// have had identities of its own before.
    is_compared: bool,
    /// True if both clusters keep the versions of accounts.
    has_versions: bool,
    /// The position last reported to the home cluster.
    confirmed: Option<u64>,
}

/// An account to copy.
struct PendingAccount {
    account: AccountId,
    /// The number of the first change that the copy may lack; `None` if the account is only compared.
    first_missing_change: Option<u64>,
}

/// The reason why the copy is not current.
#[derive(Debug, thiserror::Error)]
pub enum CopyError {
    /// The other cluster does not respond.
    #[error("failed to fetch identities from the other cluster: {0}")]
    Home(#[from] NoRegion),
    /// This cluster cannot apply the response at present.
    #[error("identities are not copied: {0}")]
    Own(#[from] IamError),
    /// The response is malformed.
    #[error("the other cluster sent a malformed response")]
    Malformed,
    /// One of the clusters has changed the account while they compared it.
    #[error("the identities were changed meanwhile: try again")]
    Changed,
}

/// A row's key, and the hash by which the two clusters compare the row.
struct RowDigest {
    hash: Vec<u8>,
    key: Vec<u8>,
}

/// The rows of an account that this cluster already has.
struct LocalRows {
    /// The rows in effect, without those that the last part deletes.
    live: Vec<RowDigest>,
    /// The rows of earlier parts, which take effect with the last one.
    waiting: Vec<RowDigest>,
    /// True if rows or deletions wait for the last part.
    is_partial: bool,
}

impl LocalRows {
    fn read(view: &dyn View, account: &AccountId) -> Self {
        let deleted: HashSet<_> = command::deletions(view, account).into_iter().collect();
        let live = digests(rows::of_account(view, account).filter(|row| !deleted.contains(&row.key)));
        let waiting = digests(command::waiting(view, account));
        let is_partial = !deleted.is_empty() || !waiting.is_empty();
        Self { live, waiting, is_partial }
    }
}

impl Copier {
    /// Copies the identities of the Region `home` to the service `iam`.
    pub fn new(iam: Arc<Iam>, regions: Arc<dyn Regions>, home: Region) -> Self {
        let waiting = VecDeque::new();
        let revision = None;
        let confirmed = None;
        Self {
            iam,
            regions,
            home,
            revision,
            last_listed_change: 0,
            waiting,
            overtaking: 0,
            is_compared: false,
            has_versions: false,
            confirmed,
        }
    }

    /// Copies the next part of one account. Returns false if the copy is current. After a failure, other accounts come first.
    ///
    /// # Errors
    /// [`CopyError`]
    pub async fn step(&mut self) -> Result<bool, CopyError> {
        let copied = command::copied(&*self.iam.host.read().await.map_err(IamError::from)?);
        if self.revision.replace(copied.revision) != Some(copied.revision) {
            // This copier is new, or the copy has changed without it. It continues at the stored position, from which
            // the home cluster names the changed accounts again.
            self.waiting.clear();
            self.is_compared = false;
            self.last_listed_change = copied.position;
        }

        let question = Question::Change(ChangeQuestion { position: self.last_listed_change });
        let ChangeAnswer { home, account, position, has_versions } = self.peer().ask(question).await?;
        let has_versions = has_versions && versions::are_kept(&*self.iam.host.replica.local());
        // After an upgrade, unchanged accounts need their versions too.
        self.is_compared &= has_versions == self.has_versions;
        self.has_versions = has_versions;

        if home != copied.home {
            // An upgrade of the home extends its id, and loses nothing.
            let is_upgrade = !copied.home.is_empty() && home.starts_with(&copied.home);
            if has_versions && !is_upgrade && hold::hold_unversioned(&self.iam).await? {
                return Ok(true);
            }

            // Another cluster, or one restored from a backup. Its change numbers are different.
            self.waiting.clear();
            self.is_compared = false;
            self.confirmed = None;
            let start = CopyIdentitiesCommand { revision: copied.revision, home, ..Default::default() };
            self.iam.propose(start).await?;
            return Ok(true);
        }

        // An empty account means that nothing has changed after `last_listed_change`.
        let turn = if account.is_empty() {
            self.compare_all();
            self.next_waiting()
        } else {
            self.next_changed(account.parse().map_err(|_| CopyError::Malformed)?, position)
        };
        let Some(turn) = turn else {
            self.confirm(position).await?;
            return Ok(false);
        };

        let is_last = self.copy(&turn.account, &copied).await;
        if !matches!(is_last, Ok(true)) {
            self.waiting.push_back(turn);
        }
        is_last.map(|_| true)
    }

    /// Takes note of a change, and returns the account to copy next. Mostly it is the changed one: a revoked key must not wait
    /// for the parts of a large account.
    fn next_changed(&mut self, account: AccountId, number: u64) -> Option<PendingAccount> {
        if let Some(turn) = self.waiting.iter_mut().find(|turn| turn.account == account) {
            turn.first_missing_change = turn.first_missing_change.or(Some(number));
            self.last_listed_change = number;
        } else if self.overtaking < COPY_OVERTAKING_MAX || self.waiting.is_empty() {
            self.last_listed_change = number;
            self.overtaking += 1;
            return Some(PendingAccount { account, first_missing_change: Some(number) });
        }
        self.next_waiting()
    }

    fn next_waiting(&mut self) -> Option<PendingAccount> {
        self.overtaking = 0;
        self.waiting.pop_front()
    }

    /// Puts all accounts of this cluster in `waiting`, once.
    fn compare_all(&mut self) {
        if !self.is_compared {
            let accounts = rows::accounts(&*self.iam.host.replica.local());
            self.waiting
                .extend(accounts.into_iter().map(|account| PendingAccount { account, first_missing_change: None }));
            self.is_compared = true;
        }
    }

    /// The number up to which the copy has every change, apart from the account whose turn it is.
    fn position(&self) -> u64 {
        let first = self.waiting.iter().filter_map(|turn| turn.first_missing_change).min();
        first.map_or(self.last_listed_change, |number| number.saturating_sub(1))
    }

    /// Reports the position of the copy to the home cluster.
    async fn confirm(&mut self, position: u64) -> Result<(), CopyError> {
        if self.confirmed == Some(position) {
            return Ok(());
        }
        // A held account takes nothing from an older home, which would show the copy as current.
        if !self.has_versions && !hold::held_accounts(&*self.iam.host.replica.local()).is_empty() {
            return Ok(());
        }

        let region = cluster::region(&*self.iam.host.replica.local()).to_string();
        let reply = apply_in(&*self.regions, &self.home, &ConfirmCopyCommand { region, position }).await?;
        reply.map_err(|_| CopyError::Malformed)?;
        self.confirmed = Some(position);
        Ok(())
    }

    /// Copies the next part of an account. Returns true if it was the last one.
    async fn copy(&mut self, account: &AccountId, copied: &CopiedRecord) -> Result<bool, CopyError> {
        let (own, known) = {
            let view = self.iam.host.read().await.map_err(IamError::from)?;
            (versions::of(&*view, account), LocalRows::read(&*view, account))
        };
        let hashes = known.live.iter().chain(&known.waiting).map(|row| row.hash.clone()).collect();
        let RowsAnswer { mut rows, gone, is_complete, version } = self.peer().rows(account, hashes).await?;

        let version = version.filter(|_| self.has_versions);
        if own.is_shared && !version.clone().unwrap_or_default().includes(&own.vector()) {
            return self.hold(account, copied).await;
        }

        let has_version = version.is_none() || (own.is_shared && own.version == version);
        let is_current = is_complete && gone.is_empty() && rows.is_empty() && !known.is_partial && has_version;
        if is_current && !own.is_held && self.position() == copied.position {
            return Ok(true);
        }

        let gone: HashSet<Vec<u8>> = gone.into_iter().collect();
        let mut bytes_left = Some(COPY_COMMAND_BYTES.saturating_sub(rows.iter().map(IdentityRow::encoded_len).sum()));
        let withdrawn = outdated(&known.waiting, &gone, &mut bytes_left);
        let deleted = outdated(&known.live, &gone, &mut bytes_left);

        // The home cluster sends rows with secrets last, so one of them proves that all other rows have arrived. The
        // part then takes effect, even if more rows with secrets follow.
        let has_all_rows = is_complete || rows.iter().any(|row| row.secret().is_some());
        let is_applied = has_all_rows && bytes_left.is_some();
        if !is_applied {
            rows.retain(|row| row.secret().is_none()); // secrets in waiting rows would not be resealed
        }

        let is_last = is_complete && is_applied;
        let command = CopyIdentitiesCommand {
            revision: copied.revision,
            home: copied.home.clone(),
            position: if is_last { self.position() } else { copied.position },
            account: account.to_string(),
            rows,
            deleted,
            withdrawn,
            is_complete: is_applied,
            version,
        };
        self.iam.propose(command).await?;
        self.revision = Some(copied.revision + 1);
        Ok(is_last)
    }

    /// The turn of an account with changes that the home lacks. Returns false if it needs another one.
    async fn hold(&mut self, account: &AccountId, copied: &CopiedRecord) -> Result<bool, CopyError> {
        let turn = hold::run_turn(&self.peer(), account, self.has_versions).await?;
        let revision = copied.revision + turn.commands;
        self.revision = Some(revision);

        let position = self.position();
        if !turn.is_released && position != copied.position {
            let advance = CopyIdentitiesCommand { revision, home: copied.home.clone(), position, ..Default::default() };
            self.iam.propose(advance).await?;
            self.revision = Some(revision + 1);
        }
        Ok(!turn.is_released)
    }

    fn peer(&self) -> Peer<'_> {
        Peer { iam: &self.iam, regions: &*self.regions, region: &self.home }
    }
}

/// The keys of the `known` rows whose hashes are `gone`. Subtracts their bytes from `bytes_left`, and sets it to
/// `None` if some did not fit.
fn outdated(known: &[RowDigest], gone: &HashSet<Vec<u8>>, bytes_left: &mut Option<usize>) -> Vec<Vec<u8>> {
    let mut keys = Vec::new();
    for RowDigest { key, .. } in known.iter().filter(|row| gone.contains(&row.hash)) {
        *bytes_left = bytes_left.and_then(|bytes| bytes.checked_sub(key.len()));
        if bytes_left.is_none() {
            break;
        }
        keys.push(key.clone());
    }
    keys
}

fn digests(rows: impl Iterator<Item = IdentityRow>) -> Vec<RowDigest> {
    rows.map(|row| RowDigest { hash: row.hash(), key: row.key }).collect()
}
