//! Copies the identities of one cluster, the home cluster, to clusters in other Regions. IAM is global, but each Region
//! has its own tables and keyring.
//!
//! 1. The home cluster numbers the changes of identities, and stores the number of each account's last change
//!    ([`changes`]).
//! 2. The leader of a cluster with a copy asks for the first account that has changed since its position, and for the
//!    rows of this account that it does not have ([`copier`], [`home`]). Secret access keys and seeds of MFA devices are
//!    sealed to the public key of its Region.
//! 3. It proposes the rows in its own cluster. All rows of the account change in one commit ([`command`]). A large account
//!    comes in parts, and other accounts get their turn in between.
//!
//! The home cluster only responds to requests. So only the home cluster in the configuration can change a copy. The copy's
//! revision lets apply reject responses that arrive late.
//!
//! A copy never goes back. If the [`versions`] show that the home lacks a change, the copy puts the account on [`hold`]
//! until the home has run a [`merge`].
//!
//! `docs/decisions/0084-a-cluster-copies-identities-from-their-home.md` has the reasons.

mod changes;
mod command;
mod copier;
mod hold;
mod home;
mod merge;
mod peer;
mod reconcile;
mod rows;
#[cfg(test)]
mod tests;
mod versions;

pub use changes::{CopyPosition, CopyProgress, copies};
pub use copier::{Copier, CopyError};
pub use hold::held_accounts;
pub use merge::{AccountAhead, AccountMerge};
pub use reconcile::plan::LostIdentity;
pub use rows::is_copied;

pub(crate) use changes::{confirm, count};
pub(crate) use versions::track;

use state_machine::AccountId;
use std::collections::BTreeMap;

/// The context that a secret access key, or the seed of an MFA device, is sealed with for its transfer to another Region.
fn secret_context(region: &str, account: &AccountId, access_key_id: &str) -> BTreeMap<String, String> {
    let parts = [("Region", region), ("Account", account.as_str()), ("AccessKeyId", access_key_id)];
    parts.map(|(name, value)| (name.to_owned(), value.to_owned())).into()
}
