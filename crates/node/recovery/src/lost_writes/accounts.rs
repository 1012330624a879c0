//! Lost changes of an account's record. The operator repeats them, because their commands also ask the other Regions.

use super::change::Change;
use super::plan::{Item, Step};
use prost::Message as _;
use state_machine::account::{AccountRecord, AccountState};

/// The lines for a row of `IamAccounts`: a lost suspension, and a lost change of the organization.
pub(super) fn lost_revocations(change: &Change) -> Vec<Item> {
    let [lost, own] = records(change);
    let by_hand = |name: &str, advice: String| Item::of(change, name.to_owned(), Step::RevokeByHand(advice));

    let mut items = Vec::new();
    if is_suspension_lost(change) {
        let advice = format!("run `lockstep operator account suspend {}`", change.owner());
        items.push(by_hand("suspension of the account", advice));
    }
    if change.past.is_some() && lost.organization != own.organization && change.may_have_lost("organization") {
        items.push(by_hand("organization of the account", "policies can depend on it".to_owned()));
    }
    items
}

/// True if the lost writes have stopped an account that is active in the cluster.
pub(super) fn is_suspension_lost(change: &Change) -> bool {
    let [lost, own] = records(change);
    !lost.is_active() && own.is_active() && change.may_have_lost("state_since")
}

/// True if only the cluster is about to delete the account.
pub(super) fn is_closing_only_here(change: &Change) -> bool {
    records(change).map(|record| record.state() >= AccountState::Closing) == [false, true]
}

/// The lost record and the cluster's.
fn records(change: &Change) -> [AccountRecord; 2] {
    let decode = |row: &Option<Vec<u8>>| AccountRecord::decode(row.as_deref().unwrap_or_default());
    [&change.past, &change.present].map(|row| decode(row).expect("a row of accounts is an account's record"))
}
