//! The home merges or discards what only a copy has. Its version then includes the copy's, so the copy follows again.

use super::peer::{Peer, PeerAccount};
use super::reconcile::command::{Proposer, batches};
use super::reconcile::plan::{Comparison, LostIdentity, Mode, Plan, Side, overlay};
use super::{CopyError, rows, versions};
use crate::tables::state::copy_question::Question;
use crate::tables::state::reconcile_identities_command::Action;
use crate::tables::state::{AccountVersion, MergedCopy, RowState, VersionsAnswer, VersionsQuestion};
use crate::{Iam, IamError};
use operation::NoRegion;
use state_machine::{AccountId, Region, View};
use std::collections::BTreeSet;

/// An account of which a copy has a version that this cluster lacks.
pub struct AccountAhead {
    /// The account.
    pub account: AccountId,
    region: Region,
    version: AccountVersion,
}

/// The merge of one account, ready to be committed.
pub struct AccountMerge {
    account: AccountId,
    revision: u64,
    version: AccountVersion,
    plan: Plan,
    /// The rows with which this cluster's base catches up with the copy, so that no later merge repeats them.
    /// `None` if the merge has another base.
    base_rows: Option<Vec<RowState>>,
}

impl AccountMerge {
    /// The keys of the rows that it writes.
    pub fn rows(&self) -> Vec<Vec<u8>> {
        self.plan.steps.iter().flatten().map(|row| row.key.clone()).collect()
    }

    /// True for a row of identities, if `present` has merged or discarded all changes that `past` has of its account.
    pub fn has_covered(present: &dyn View, past: &dyn View, row: &[u8]) -> bool {
        let Some(account) = rows::owner(row) else { return false };
        versions::of(present, &account).vector().includes(&versions::of(past, &account).vector())
    }

    /// What the copy has changed.
    pub fn changes(&self) -> &[LostIdentity] {
        &self.plan.changes
    }
}

impl Iam {
    /// The accounts in which the copy in `region` is ahead.
    ///
    /// # Errors
    /// [`CopyError`]
    pub async fn accounts_ahead(&self, region: &Region) -> Result<Vec<AccountAhead>, CopyError> {
        let listed: VersionsAnswer = self.peer(region)?.ask(Question::Versions(VersionsQuestion {})).await?;
        let view = self.host.read().await.map_err(IamError::from)?;
        let mut ahead = Vec::new();
        for (account, version) in listed.accounts {
            let account = account.parse().map_err(|_| CopyError::Malformed)?;
            if !versions::of(&*view, &account).vector().includes(&version) {
                ahead.push(AccountAhead { account, region: region.clone(), version });
            }
        }
        Ok(ahead)
    }

    /// Compares an account with its copy. While a revocation is left to the operator, the merge grants nothing, unless
    /// it `ignores_revocations`.
    ///
    /// # Errors
    /// [`CopyError`]
    pub async fn plan_merge(&self, ahead: &AccountAhead, ignores_revocations: bool) -> Result<AccountMerge, CopyError> {
        let fetched = self.peer(&ahead.region)?.account(&ahead.account).await?;
        let view = self.host.read().await.map_err(IamError::from)?;
        if versions::of(&*view, &ahead.account).revision != fetched.own_revision {
            return Err(CopyError::Changed);
        }
        Ok(compare(&*view, &ahead.account, &fetched, ignores_revocations))
    }

    /// Commits a merge. After a failure, a new plan has what is still missing.
    ///
    /// # Errors
    /// [`CopyError`]
    pub async fn commit_merge(&self, merge: AccountMerge) -> Result<(), CopyError> {
        let AccountMerge { account, revision, version, plan, base_rows } = merge;
        let mut proposer = Proposer { iam: self, account: &account, revision };
        let merged = MergedCopy { version: Some(version), moves_base: base_rows.is_some(), ..MergedCopy::default() };

        for rows in batches(plan.steps) {
            proposer.propose(Action::Merge(merged.clone()), rows).await?;
        }
        let base_steps: Vec<_> = base_rows.unwrap_or_default().into_iter().map(|row| vec![row]).collect();
        for base_rows in batches(base_steps) {
            proposer.propose(Action::Merge(MergedCopy { base_rows, ..merged.clone() }), Vec::new()).await?;
        }
        if plan.open_rows.is_empty() {
            proposer.propose(Action::Merge(MergedCopy { is_complete: true, ..merged }), Vec::new()).await?;
        }
        Ok(())
    }

    /// Gives up what only the copy has.
    ///
    /// # Errors
    /// [`CopyError`]
    pub async fn discard(&self, ahead: &AccountAhead) -> Result<(), CopyError> {
        let account = &ahead.account;
        let revision = versions::of(&*self.host.read().await.map_err(IamError::from)?, account).revision;
        let merged = MergedCopy { version: Some(ahead.version.clone()), is_complete: true, ..MergedCopy::default() };
        Ok(Proposer { iam: self, account, revision }.propose(Action::Merge(merged), Vec::new()).await?)
    }

    fn peer<'a>(&'a self, region: &'a Region) -> Result<Peer<'a>, NoRegion> {
        Ok(Peer { iam: self, regions: &**self.regions.get().ok_or(NoRegion::Unavailable)?, region })
    }
}

fn compare(view: &dyn View, account: &AccountId, peer: &PeerAccount, ignores_revocations: bool) -> AccountMerge {
    let own = versions::of(view, account);
    let version = peer.record.vector();
    let own_base: Vec<_> = versions::base_rows(view, account).collect();
    let copy_view = overlay(view, &peer.rows);
    let copys_base = Side { view: &copy_view, record: &peer.record, base_rows: &peer.base_rows }.base(&own.vector());
    let homes_base = Side { view, record: &own, base_rows: &own_base }.base(&version);

    let base = copys_base.as_ref().or(homes_base.as_ref());
    let comparison = Comparison { account, target: view, source: &copy_view, base, peer };
    let mut plan = comparison.plan(if ignores_revocations { Mode::MergeAdditions } else { Mode::Merge });
    if !ignores_revocations && plan.changes.iter().any(|change| change.is_revocation && change.obstacle.is_some()) {
        plan = comparison.plan(Mode::MergeRevocations);
    }

    // If the merge is this incarnation's first change, the present account becomes the stored base.
    let is_first_change = own.base_writer != versions::own_writer(view);
    let stored_base = if is_first_change { Some(own.vector()) } else { own.base_version.clone() };
    let moved_base = homes_base.as_ref().filter(|_| stored_base == Some(own.vector().common(&version)));
    let base_rows = moved_base.map(|base| {
        let keys: BTreeSet<_> = peer.rows.iter().chain(&own_base).map(|row| &row.key).collect();
        let settled = keys.into_iter().filter(|key| !rows::is_index(key) && !plan.open_rows.contains(*key));
        let wanted = settled.map(|key| RowState::read(&copy_view, key).without_secret());
        wanted.filter(|row| *row != RowState::read(base, &row.key).without_secret()).collect()
    });
    AccountMerge { account: account.clone(), revision: own.revision, version, plan, base_rows }
}
