//! Retires old epochs of the keyring. The leader seals their records under the newest epoch, retires them, and removes them from
//! the keyring.
//!
//! The leader keeps no state between steps. A new leader starts at the first row and skips what is done.
//!
//! `docs/decisions/0031-the-log-names-the-next-keyring-before-any-node-stores-it.md` has the reasons.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::PeerStatus;
use crate::state::member::Member;
use crate::tasks::cluster::membership::status;
use crate::tasks::hosting::services::sealed;
use crypto::record_epoch;
use operation::SealedRecords;
use state_machine::cluster::{self, KeyringRecord};
use state_machine::sealed::{Reseal, ResealedRecord, RetireEpochs};
use state_machine::{Region, Replica as _, RequestId, Table, Timestamp, View as _, shredding};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Runs on every node until it stops, and acts on the leader.
pub(crate) async fn retire_epochs(member: Arc<Member>, region: Region) {
    let steps = async {
        let mut trigger = member.trigger();
        let mut last_failure = String::new();
        while trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
            let outcome = if member.leads() { retire(&member, &region).await } else { Ok(()) };
            let failure = outcome.err().map_or_else(String::new, |cause| cause.to_string());
            if !failure.is_empty() {
                if failure != last_failure {
                    tracing::warn!(cause = failure, "failed to retire old keyring epochs; retrying");
                }
                sleep(limits::RETIREMENT_RETRY).await; // each attempt may read every row
            }
            last_failure = failure;
        }
    };
    member.stopping().run_until_cancelled(steps).await;
}

async fn retire(member: &Arc<Member>, region: &Region) -> Result<(), NodeError> {
    let (keyring, all_resealed, urgent_shred_epoch) = {
        let view = member.node.local();
        let counted = state_machine::sealed::records(&view).is_some();
        let urgent_shred_epoch = shredding::run_under_way(&view).filter(|run| run.at_once).map(|run| run.epoch);
        (cluster::keyring(&view).unwrap_or_default(), counted && sealed::records_left(&view) == 0, urgent_shred_epoch)
    };

    // Wait until this node holds the committed keyring. It could reseal under an older epoch otherwise.
    if member.vault.status().map(|held| held.version) != Some(keyring.version) {
        return Ok(());
    }

    if !all_resealed {
        for kind in sealed::kinds() {
            let pause = if urgent_shred_epoch.is_some() { Duration::ZERO } else { limits::RESEAL_PAUSE };
            reseal(member, region, &kind, keyring.newest_epoch, pause).await?;
        }
    }

    // While the time is in doubt, the grace does not end.
    let now = member.settled_time();
    let oldest_after =
        |grace| membership::keyring::retire_before(&keyring, oldest_to_keep(&keyring, now, grace), urgent_shred_epoch);
    // A node that is down may need its ticket, which is under a previous epoch. A shred run waits for that node anyway.
    let keeps_tickets = oldest_after(limits::EPOCH_GRACE) != oldest_after(limits::TICKET_VALID)
        && has_absent_node(member, keyring.version).await;
    let next_oldest = oldest_after(if keeps_tickets { limits::TICKET_VALID } else { limits::EPOCH_GRACE });
    if let Some(oldest_epoch) = next_oldest {
        reject_undeclared_records(member, oldest_epoch).await?;
        let command = RetireEpochs { oldest_epoch };
        let retired = state_machine::propose(&*member.node, RequestId(crypto::random_bytes()), vec![], command).await?;
        retired.map_err(|_| NodeError::Refused("records are still sealed under them".to_owned()))?;
        faults::point("node.retirement.agreed");
        tracing::info!(oldest_epoch, "retired old keyring epochs");
    }

    // The tables have retired epochs that the keyring still contains.
    if member.vault.oldest_epoch() < Some(next_oldest.unwrap_or(keyring.oldest_epoch)) {
        member.drop_retired_epochs().await?;
    }
    if keeps_tickets {
        sleep(limits::RETIREMENT_RETRY).await;
    }
    Ok(())
}

/// True if a node does not respond, or lacks this version of the keyring.
async fn has_absent_node(member: &Member, version: u64) -> bool {
    let held = |peer: &PeerStatus| Some(peer.status.as_ref()?.membership.as_ref()?.keyring_held);
    status::of_peers(member).await.iter().any(|peer| held(peer) < Some(version))
}

/// The oldest epoch to keep. Callers hold sealed session tokens and pagination tokens. So an epoch stays for a while after the next
/// one, unless there are many.
fn oldest_to_keep(keyring: &KeyringRecord, now: Timestamp, grace: Duration) -> u32 {
    let age = now.millis_since(Timestamp::from_millis(keyring.sealing_since));
    if u128::from(age) >= grace.as_millis() {
        return keyring.newest_epoch;
    }
    keyring.newest_epoch.saturating_sub(limits::EPOCHS_IN_GRACE - 1)
}

/// Seals the records of one kind under the newest epoch, in batches. Continues after a failure, and returns it in the end.
async fn reseal(
    member: &Member,
    region: &Region,
    kind: &SealedRecords,
    newest: u32,
    pause: Duration,
) -> Result<(), NodeError> {
    let mut from = Vec::new();
    let mut failure = None;
    while member.leads() {
        let rows = member.node.local().scan(kind.rows.prefix.as_bytes(), &from, limits::RESEAL_BATCH);
        let Some((last, _)) = rows.last() else { break };
        from = [last.as_slice(), &[0]].concat(); // the least key above it

        let mut records = Vec::new();
        for (row, value) in rows {
            let in_row = (kind.records)(region, &row, &value).into_iter();
            for (owner, old) in in_row.filter(|(_, record)| record_epoch(record).is_some_and(|epoch| epoch < newest)) {
                match member.vault.reseal(&owner, &old) {
                    Ok(to) => records.push(ResealedRecord { row: row.clone(), from: old, to }),
                    Err(cause) => failure = Some(NodeError::crypto("sealing a record anew")(cause)),
                }
            }
        }

        if !records.is_empty() {
            let resealed =
                state_machine::propose(&*member.node, RequestId(crypto::random_bytes()), vec![], Reseal { records });
            resealed.await?.map_err(|_| NodeError::Refused("records were not replaced".to_owned()))?;
            faults::point("node.retirement.resealed");
            sleep(pause).await;
        }
    }
    failure.map_or(Ok(()), Err)
}

/// Searches all tables for records under the epochs to be retired. A record that is found is in a row that `sealed::kinds` does
/// not list, and would be lost.
async fn reject_undeclared_records(member: &Arc<Member>, oldest_epoch: u32) -> Result<(), NodeError> {
    let mut from: Vec<u8> = Vec::new();
    loop {
        let member = member.clone();
        let searched = tokio::task::spawn_blocking(move || search_batch(&member, &from, oldest_epoch)).await;
        match searched.map_err(|_| NodeError::Refused("the search failed; see the log".to_owned()))?? {
            Some(next) => from = next,
            None => return Ok(()),
        }
        sleep(limits::SEARCH_PAUSE).await;
    }
}

/// Searches one batch of rows. Returns the key at which the next batch starts, or `None` after the last row.
fn search_batch(member: &Member, from: &[u8], oldest_epoch: u32) -> Result<Option<Vec<u8>>, NodeError> {
    let rows = member.node.local().scan(&[], from, limits::SEARCH_BATCH);
    for (row, value) in rows.iter().filter(|(row, _)| is_kept(row)) {
        let has_old_record = member.vault.holds_record_below(oldest_epoch, value);
        if has_old_record.map_err(NodeError::crypto("searching for sealed records"))? {
            let text = format!("a row of table {} holds a record of an older epoch, and is not declared", row[0]);
            return Err(NodeError::Refused(text));
        }
    }
    Ok(rows.last().map(|(last, _)| [last.as_slice(), &[0]].concat()))
}

/// False for the outcomes of requests. They are dropped after some minutes, and nobody decrypts a record in them. For example, that of
/// CreateAcmeExternalAccountBinding contains the sealed MAC key.
fn is_kept(row: &[u8]) -> bool {
    row.first() != Some(&(Table::Requests as u8))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn outcomes_of_requests_do_not_keep_an_epoch() {
        for (table, expected) in [(Table::Requests, false), (Table::Settings, true), (Table::AcmeRecords, true)] {
            assert_eq!(is_kept(state_machine::Key::cluster(table).as_bytes()), expected, "{table:?}");
        }
    }

    #[test]
    fn the_longest_session_outlives_a_new_epoch() {
        let keyring = KeyringRecord { newest_epoch: 2, sealing_since: 7, ..KeyringRecord::default() };
        let session_ends = Timestamp::from_millis(7 + 129_600 * 1_000); // the maximum of GetSessionToken
        assert!(oldest_to_keep(&keyring, session_ends, limits::EPOCH_GRACE) <= 1, "the token is sealed under epoch 1");
    }

    #[test]
    fn an_epoch_stays_for_a_while_unless_there_are_many() {
        let grace = limits::EPOCH_GRACE.as_millis() as u64;
        for (newest_epoch, age, expected) in
            [(1, 0, 0), (4, 0, 1), (5, 0, 2), (60, 0, 57), (5, grace - 1, 2), (5, grace, 5), (1, grace, 1)]
        {
            let keyring = KeyringRecord { newest_epoch, sealing_since: 7, ..KeyringRecord::default() };
            assert_eq!(
                oldest_to_keep(&keyring, Timestamp::from_millis(7 + age), limits::EPOCH_GRACE),
                expected,
                "{newest_epoch} at {age}"
            );
        }
    }
}
