//! Computes a digest of each table from its stored rows, at one applied index.

use crate::base::limits;
use crate::base::messages::v1::{DigestTablesRequest, TableDigests};
use crate::state::member::Member;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::{Row, StoreError, TableView};
use tokio::runtime::Handle;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tonic::Status;

/// Why a node has no digests.
#[derive(Debug, thiserror::Error)]
pub(super) enum DigestError {
    #[error("the node has already applied a later entry")]
    Passed,
    #[error("the node has not reached the entry in time")]
    NotReached,
    #[error("the scan was interrupted")]
    Interrupted,
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Computes the digests for a peer.
pub(crate) async fn respond(member: Arc<Member>, request: DigestTablesRequest) -> Result<TableDigests, Status> {
    if request.incarnation_id != member.identity.incarnation.to_wire() {
        return Err(Status::failed_precondition("the node belongs to another incarnation"));
    }
    let Ok(_slot) = member.digest_slots.try_acquire() else {
        return Err(Status::resource_exhausted("the node is scanning its tables for other peers"));
    };

    let digests = at_index(&member, request.index, limits::DIGEST_INDEX_TIMEOUT).await;
    digests.map_err(|cause| Status::unavailable(cause.to_string()))
}

/// Waits up to `wait_max` for the entry `index`, and scans the tables as they are after it. Dropping the future ends the scan.
pub(super) async fn at_index(
    member: &Arc<Member>,
    index: u64,
    wait_max: Duration,
) -> Result<TableDigests, DigestError> {
    let stop = member.stop.child_token();
    let _stop_on_drop = stop.clone().drop_guard();
    let owner = member.clone();

    // The scanning thread takes the view itself, because a view borrows its engine.
    let digests = member.tasks.spawn_blocking(move || {
        let wait = stop.run_until_cancelled(timeout(wait_max, owner.node.view_at(index)));
        let scanned = match Handle::current().block_on(wait) {
            Some(Ok(Some(view))) => scan(&*view, &stop),
            Some(Ok(None)) => Err(DigestError::Passed),
            Some(Err(_)) => Err(DigestError::NotReached),
            None => Err(DigestError::Interrupted),
        };
        if let Err(DigestError::Store(error)) = &scanned {
            owner.fatal.if_damaged(error);
        }
        scanned
    });
    digests.await.unwrap_or(Err(DigestError::Interrupted))
}

fn scan(view: &dyn TableView, stop: &CancellationToken) -> Result<TableDigests, DigestError> {
    let mut digests = TableDigests::default();
    let mut from = Vec::new();
    while !stop.is_cancelled() {
        let began = Instant::now();
        let mut rows = view.scan(&[], &from, limits::DIGEST_PAGE_ROWS)?;
        check_lookups(view, &rows)?;
        for (key, value) in &rows {
            add_row(&mut digests, key, value);
        }

        let Some((last, _)) = rows.pop() else { return Ok(digests) };
        from = last;
        from.push(0);

        // All voters scan at the same time, so each uses half of a processor at most.
        std::thread::sleep(began.elapsed());
    }
    Err(DigestError::Interrupted)
}

/// Calls find a row through the database's filters, which a scan does not read. An edited filter would hide it from them alone.
fn check_lookups(view: &dyn TableView, rows: &[Row]) -> Result<(), StoreError> {
    let keys: Vec<&[u8]> = rows.iter().map(|(key, _)| key.as_slice()).collect();
    let looked_up = view.get_many(&keys)?;
    let scanned = rows.iter().map(|(_, value)| Some(value));
    if scanned.eq(looked_up.iter().map(Option::as_ref)) {
        return Ok(());
    }
    Err(StoreError::Damaged { what: "the database's index of rows".to_owned() })
}

/// A table's digest starts as 32 zeros. Each row makes it `SHA-256(digest ‖ length of the key ‖ key ‖ value)`.
fn add_row(digests: &mut TableDigests, key: &[u8], value: &[u8]) {
    let table = key.first().copied().unwrap_or_default();
    let digest = digests.tables.entry(table.into()).or_insert_with(|| vec![0; 32]);
    let key_length = (key.len() as u64).to_be_bytes();
    let input = [digest.as_slice(), &key_length, key, value].concat();
    digest.copy_from_slice(&crypto::sha256(&input));
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sorted rows. Lookups miss the `hidden` key.
    struct Tables {
        rows: Vec<Row>,
        hidden: Vec<u8>,
    }

    impl TableView for Tables {
        fn get(&self, wanted: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
            let row = self.rows.iter().find(|(key, _)| key == wanted && *key != self.hidden);
            Ok(row.map(|(_, value)| value.clone()))
        }

        fn scan(&self, _prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Row>, StoreError> {
            Ok(self.rows.iter().filter(|(key, _)| key.as_slice() >= from).take(limit).cloned().collect())
        }

        fn meta(&self) -> Result<Option<Vec<u8>>, StoreError> {
            Ok(None)
        }
    }

    fn scan_256_rows(hidden: &[u8]) -> Result<TableDigests, DigestError> {
        let rows = (0..=255).map(|number| (vec![7, number], vec![number])).collect();
        scan(&Tables { rows, hidden: hidden.to_vec() }, &CancellationToken::new())
    }

    /// With another digest, the first upgraded node of a cluster would quarantine itself.
    #[test]
    fn the_digest_of_a_table_is_pinned() {
        let digests = scan_256_rows(&[]).unwrap();
        assert_eq!(
            hex::encode(&digests.tables[&7]),
            "812b48a67e779c225af9f10b90c211380f6bf2e3a4de73af1b6a58be63ad1daa"
        );
    }

    #[test]
    fn a_row_that_lookups_miss_is_damage() {
        assert!(matches!(scan_256_rows(&[7, 200]), Err(DigestError::Store(StoreError::Damaged { .. }))));
    }
}
