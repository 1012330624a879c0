//! A copy holds an account that has changes which its home lacks. A held account takes only revocations: those that
//! the home makes, and those of its own callers.

use super::peer::{Peer, PeerAccount};
use super::reconcile::command::{Proposer, batches};
use super::reconcile::effect::Effect;
use super::reconcile::plan::{Comparison, Mode, Side, overlay};
use super::{CopyError, changes, command, rows, versions};
use crate::limits::HOME_PROBE_TIMEOUT;
use crate::tables::state::copy_question::Question;
use crate::tables::state::reconcile_identities_command::Action;
use crate::tables::state::{AccountVersion, ChangeAnswer, ChangeQuestion, RowState};
use crate::{Iam, IamError};
use operation::ServiceError as _;
use state_machine::{AccountId, Command, View};

/// What a turn of a held account has done.
pub(super) struct HeldTurn {
    /// The number of its commands.
    pub commands: u64,
    /// The home lacks nothing after all, so the account follows it again.
    pub is_released: bool,
}

/// Holds an account, and takes the home's revocations. A home without versions cannot tell what it has revoked.
pub(super) async fn run_turn(home: &Peer<'_>, account: &AccountId, has_versions: bool) -> Result<HeldTurn, CopyError> {
    let fetched = if has_versions { Some(home.account(account).await?) } else { None };
    let view = home.iam.host.read().await.map_err(IamError::from)?;
    let own = versions::of(&*view, account);
    let (steps, common) = match &fetched {
        Some(fetched) if fetched.own_revision != own.revision => return Err(CopyError::Changed),
        Some(fetched) => compare(&*view, account, fetched),
        None => (Vec::new(), None),
    };
    drop(view);

    let mut proposer = Proposer { iam: home.iam, account, revision: own.revision };
    for rows in batches(steps) {
        proposer.propose(Action::Hold(true), rows).await?;
    }
    let is_released = common.is_some();
    match common {
        Some(common) => proposer.propose(Action::Release(common), Vec::new()).await?,
        None if !own.is_held => proposer.propose(Action::Hold(true), Vec::new()).await?,
        None => {}
    }
    Ok(HeldTurn { commands: proposer.revision - own.revision, is_released })
}

/// The steps of the home's revocations. If a merge would find nothing after them, also the version that both have.
fn compare(view: &dyn View, account: &AccountId, peer: &PeerAccount) -> (Vec<Vec<RowState>>, Option<AccountVersion>) {
    let own = versions::of(view, account);
    let own_base: Vec<_> = versions::base_rows(view, account).collect();
    let home_view = overlay(view, &peer.rows);
    let copy = Side { view, record: &own, base_rows: &own_base };
    let home = Side { view: &home_view, record: &peer.record, base_rows: &peer.base_rows };
    let base = copy.base(&peer.record.vector()).or_else(|| home.base(&own.vector()));

    let from_home = Comparison { account, target: view, source: &home_view, base: base.as_ref(), peer };
    let steps = from_home.plan(Mode::Hold).steps;
    let revoked = overlay(view, &steps.concat());
    let lost = Comparison { target: &home_view, source: &revoked, ..from_home }.plan(Mode::Merge);
    (steps, lost.changes.is_empty().then(|| own.vector().common(&peer.record.vector())))
}

/// Before a copy turns to another home, holds the accounts for which it knows no version of a home: those of an older
/// release, and those of a cluster that was the home itself. Returns true if there were any.
pub(super) async fn hold_unversioned(iam: &Iam) -> Result<bool, IamError> {
    let view = iam.host.read().await?;
    // The first copy replaces the identities with which a cluster was created.
    if command::copied(&*view).home.is_empty() && changes::copies(&*view).is_empty() {
        return Ok(false);
    }
    let records = rows::accounts(&*view).into_iter().map(|account| (versions::of(&*view, &account), account));
    let unversioned: Vec<_> = records.filter(|(record, _)| !record.is_shared).collect();
    drop(view);

    for (record, account) in &unversioned {
        Proposer { iam, account, revision: record.revision }.propose(Action::Hold(true), Vec::new()).await?;
    }
    Ok(!unversioned.is_empty())
}

/// The accounts that this cluster holds, if it has a copy.
pub fn held_accounts(view: &dyn View) -> Vec<AccountId> {
    versions::shared(view).filter(|(_, record)| record.is_held).map(|(account, _)| account).collect()
}

impl Iam {
    /// Gives up what only this copy has of an account, so that it follows its home again.
    ///
    /// # Errors
    /// [`IamError::Propose`], or [`IamError::CopiedMeanwhile`] if the account changes meanwhile.
    pub async fn release_account(&self, account: &AccountId) -> Result<(), IamError> {
        let revision = versions::of(&*self.host.read().await?, account).revision;
        Proposer { iam: self, account, revision }.propose(Action::Release(AccountVersion::default()), Vec::new()).await
    }

    /// Proposes an operator's command. A copy takes it only as a revocation that its home cannot take.
    pub(crate) async fn propose_revocation<C: Command>(&self, account: &AccountId, command: C) -> Result<(), IamError> {
        self.check_home_or_cut_off(account).await?;
        self.check_home_or_revocation(&*self.host.read().await?, account, &command)?;
        self.propose(command).await.map(drop)
    }

    /// Rejects changes in a copy, unless the account is held or the home does not respond.
    pub(crate) async fn check_home_or_cut_off(&self, account: &AccountId) -> Result<(), IamError> {
        let (Some(region), Some(regions)) = (&self.home, self.regions.get()) else { return self.check_home() };
        let record = versions::of(&*self.host.read().await?, account);
        if record.is_held {
            return Ok(());
        }
        // Without a version, the next copy would undo the change.
        if !record.is_shared || record.revision == 0 {
            return self.check_home();
        }

        let home = Peer { iam: self, regions: &**regions, region };
        let mut responds = false;
        let probe = async {
            responds = home.ask::<ChangeAnswer>(Question::Change(ChangeQuestion { position: u64::MAX })).await.is_ok();
        };
        regions.wait_for(Box::pin(probe), HOME_PROBE_TIMEOUT).await;
        if responds { self.check_home() } else { Ok(()) }
    }

    /// Rejects a command in a copy, unless all that it does is to take access away.
    pub(crate) fn check_home_or_revocation<C: Command>(
        &self,
        view: &dyn View,
        account: &AccountId,
        command: &C,
    ) -> Result<(), IamError> {
        if self.home.is_none() {
            return Ok(());
        }

        let dry_run = C::decode(&*command.encode_to_vec()).expect("a command decodes as itself");
        let applied = dry_run.apply(view.applied_at(), view).map_err(|refusal| IamError::of_refusal(&refusal))?;
        let changed = versions::changed_rows(view, &applied.writes, account);
        let effects: Vec<_> = changed.iter().map(|row| Effect::of(view, account, row)).collect();

        // A repeated revocation changes nothing.
        let revokes = effects.is_empty() || effects.iter().any(|effect| effect.revokes);
        if revokes && effects.iter().all(|effect| !effect.grants) { Ok(()) } else { self.check_home() }
    }
}
