//! Lost revocations of sessions. The operator repeats them, which gives them other numbers.

use super::change::Change;
use super::histories::Histories;
use super::plan::{Item, Step};
use crate::fields::Fields;
use crate::tracked_tables;
use state_machine::{Key, Table, scan_lazily};

/// The row that counts an account's revocations. Each of them has a row of its own, too.
const COUNTER: &str = "last";

/// The line for a row of `IamRevocations`, unless the cluster has revoked these sessions, too.
pub(super) fn lost_revocation(histories: &Histories<'_>, change: &Change) -> Option<Item> {
    // A row is deleted only after its sessions have expired.
    if change.name == COUNTER || change.past.is_none() {
        return None;
    }

    // A revocation ends the sessions that have not seen its number. Those of the lost history have seen its numbers.
    let [lost, own] = change.fields();
    let counter = Key::of(Table::IamRevocations, change.owner()).text(COUNTER);
    let counter = Fields::read(&change.tracked, &histories.past.get(counter.as_bytes()).unwrap_or_default());
    let has_lost_sign_out = lost.bytes("ended_sign_ins") != own.bytes("ended_sign_ins");
    let number_min = if has_lost_sign_out { counter.number("number") + 1 } else { lost.number("number") };
    if own.number("number") >= number_min {
        return None;
    }

    let (kind, subject) = change.name.split_once('/').unwrap_or(("person", &change.name));
    let name = name_of(histories, change, subject).unwrap_or_else(|| subject.to_owned());
    let advice = format!("run `lockstep sessions revoke --{kind} {name}`, and again if this line stays");
    Some(Item::of(change, change.title(), Step::RevokeByHand(advice)))
}

/// The name of the user or role with this unique id.
fn name_of(histories: &Histories<'_>, change: &Change, id: &str) -> Option<String> {
    let tables = [Table::IamRoles, Table::IamUsers].into_iter();
    let mut rows = tables.flat_map(|table| scan_lazily(histories.past, Key::of(table, change.owner())));
    rows.find_map(|(row, value)| {
        let principal = Fields::read(&tracked_tables::of_row(&row)?, &value);
        principal.text("id").eq_ignore_ascii_case(id).then(|| principal.text("name"))
    })
}
