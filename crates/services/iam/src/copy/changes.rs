//! Change tracking for the replication of IAM between Regions, on the primary ("home") cluster. Each change of an
//! account gets a sequence number. Each replica ("copy") reports the number that it has reached: its position.

use super::{command, home, rows, versions};
use crate::limits::COPIES_MAX;
use crate::tables::FORMAT;
use crate::tables::state::{ConfirmCopyCommand, CopyProgressRecord};
use crate::{Iam, IamError};
use operation::Fault;
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Key, KeyReader, Refusal, Region, Table, Timestamp, View, Writes, get_message, kind,
    scan_all,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The progress of a copy in another Region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CopyProgress {
    /// The Region of the copy.
    pub region: Region,
    /// The number of changes that it has not received.
    pub changes: u64,
    /// The time since when it lacks changes; `None` if it has all.
    pub behind_since: Option<Timestamp>,
}

/// A change in the history of a home cluster.
pub struct CopyPosition {
    /// Names the home's incarnation. The numbers of different ones cannot be compared.
    pub history: Vec<u8>,
    /// The number of the change.
    pub change: u64,
}

impl CopyPosition {
    /// This cluster's last change of an account, or of any.
    pub fn of_home(view: &dyn View, account: Option<&AccountId>) -> Self {
        let change = account.map_or_else(|| newest(view), |account| last_of(view, account));
        Self { history: home::history_id(view), change }
    }

    /// The change up to which this cluster has seen all of its home's.
    pub fn of_copy(view: &dyn View) -> Self {
        let copied = command::copied(view);
        Self { history: copied.home, change: copied.position }
    }
}

/// Numbers the changes of identities in the `writes` of a command.
pub(crate) fn count(view: &dyn View, at: Timestamp, writes: &mut Writes) {
    // A discard changes only the version, which the copy must learn too.
    let owner = |key: &[u8]| rows::owner(key).or_else(|| versions::owner(key));
    let mut changed: BTreeSet<_> = writes.as_slice().iter().filter_map(|write| owner(write.key())).collect();
    if changed.is_empty() {
        return;
    }

    let mut number = newest(view);
    if number == 0 {
        changed.extend(rows::accounts(view)); // for accounts written before changes were numbered
    }
    for account in &changed {
        number += 1;
        writes.put(change_key(account), number.to_be_bytes());
    }
    writes.put(newest_key(), number.to_be_bytes());

    // The copies that were current, with a `behind_since` of 0, are behind from now on.
    for (region, copy) in progress(view).into_iter().filter(|(_, copy)| copy.behind_since == 0) {
        writes.put_message(copy_key(&region), &CopyProgressRecord { behind_since: at.as_millis(), ..copy });
    }
}

/// The number of the last change.
pub(super) fn newest(view: &dyn View) -> u64 {
    view.get(newest_key().as_bytes()).map_or(0, |bytes| number(&bytes))
}

/// The number of an account's last change.
pub(super) fn last_of(view: &dyn View, account: &AccountId) -> u64 {
    view.get(change_key(account).as_bytes()).map_or(0, |bytes| number(&bytes))
}

/// Of the accounts changed after `position`, the one with the oldest last change, and the number of that change. A copy asks next for
/// the changes after this number, so an account that changes all the time comes after the others.
pub(super) fn next(view: &dyn View, position: u64) -> Option<(AccountId, u64)> {
    if newest(view) <= position {
        return None;
    }
    let changed = scan_all(view, newest_key().as_bytes()).into_iter().filter_map(|(key, value)| {
        let account = KeyReader::new(&key, Table::IdentityChanges)?.text()?.parse().ok()?;
        Some((account, number(&value)))
    });
    changed.filter(|(_, number)| *number > position).min_by_key(|(_, number)| *number)
}

/// The copies of this cluster's identities.
pub fn copies(view: &dyn View) -> Vec<CopyProgress> {
    let newest = newest(view);
    let read = |(region, copy): (Region, CopyProgressRecord)| CopyProgress {
        region,
        changes: newest.saturating_sub(copy.position),
        behind_since: (copy.behind_since > 0).then(|| Timestamp::from_millis(copy.behind_since)),
    };
    progress(view).into_iter().map(read).collect()
}

fn progress(view: &dyn View) -> Vec<(Region, CopyProgressRecord)> {
    let rows = scan_all(view, Key::cluster(Table::IdentityCopies).as_bytes());
    let read = |(key, value): (Vec<u8>, Vec<u8>)| {
        let region = KeyReader::new(&key, Table::IdentityCopies)?.text()?.parse().ok()?;
        Some((region, CopyProgressRecord::decode(&*value).ok()?))
    };
    rows.into_iter().map(|row| read(row).expect("a row of copies is a Region's progress")).collect()
}

fn number(bytes: &[u8]) -> u64 {
    u64::from_be_bytes(bytes.try_into().expect("the number of a change is eight bytes"))
}

/// The row with the last change number. Its key is a prefix of the accounts' row keys.
fn newest_key() -> Key {
    Key::cluster(Table::IdentityChanges)
}

fn change_key(account: &AccountId) -> Key {
    Key::of(Table::IdentityChanges, account)
}

fn copy_key(region: &Region) -> Key {
    Key::cluster(Table::IdentityCopies).text(region.as_str())
}

/// Validates the progress that another Region reports for its copy, before it is proposed.
pub(crate) async fn confirm(_: Arc<Iam>, command: ConfirmCopyCommand) -> Result<ConfirmCopyCommand, Fault> {
    match command.region.parse::<Region>() {
        Ok(_) => Ok(command),
        Err(_) => Err(Fault::validation("The command names no Region.")),
    }
}

impl Command for ConfirmCopyCommand {
    const KIND: u32 = kind::IAM + 91;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let key = copy_key(&self.region.parse().expect("a command names a Region"));
        let previous: Option<CopyProgressRecord> = get_message(view, key.as_bytes());
        if previous.is_none() && progress(view).len() >= COPIES_MAX {
            return Err(IamError::Malformed.into());
        }

        // A `behind_since` of 0 means that the copy is current.
        let behind_since = match previous {
            _ if self.position >= newest(view) => 0,
            Some(previous) if previous.behind_since > 0 => previous.behind_since,
            _ => at.as_millis(),
        };

        let mut writes = Writes::new();
        writes.put_message(key, &CopyProgressRecord { format: FORMAT, position: self.position, behind_since });
        Ok(writes.into())
    }
}
