//! The legacy deduplication table, with the outcome of each recent proposal. Its rows are `id` (outcomes by request
//! id), `time` (an index by time), `count`, and `swept` (the time at which the next sweep starts its scan).

use crate::transaction::{Transaction, decode};
use state_machine::{
    Key, KeyReader, MINUTE_MILLIS, Outcome, Overlay, RequestId, Table, Timestamp, View, Writes, deduplication,
    get_message, get_number, scan_lazily,
};

/// How long an outcome is kept, in milliseconds.
const KEPT_MILLIS: u64 = 5 * MINUTE_MILLIS;
/// Maximum number of outcomes.
const KEPT_MAX: u64 = 200_000;
/// Expired outcomes are swept whenever the count is a multiple of this.
const SWEEP_EVERY: u64 = 16;
/// Maximum number of outcomes that one sweep drops.
const DROPPED_PER_SWEEP: usize = 64;

/// `lockstep.replica.v1.RequestRecord`, with the outcome as bytes.
#[derive(Clone, PartialEq, prost::Message)]
struct RequestRecord {
    #[prost(uint64, tag = "1")]
    at: u64,
    #[prost(bytes = "vec", tag = "2")]
    outcome: Vec<u8>,
}

impl RequestRecord {
    fn into_outcome(self) -> Outcome {
        Outcome::decode(&self.outcome).expect("an outcome that apply wrote is readable")
    }
}

/// The outcome of an earlier proposal with this id.
pub(crate) fn find(view: &dyn View, id: RequestId) -> Option<Outcome> {
    get_message(view, id_row(id).as_bytes()).map(RequestRecord::into_outcome)
}

/// Stores an outcome, and drops expired ones.
pub(crate) fn store(tx: &mut Transaction<'_>, id: RequestId, outcome: &Outcome) {
    tx.writes.put_message(id_row(id), &RequestRecord { at: tx.at, outcome: outcome.encode() });
    tx.writes.put(row("time").number(tx.at).bytes(&id.0), []);

    let mut count = get_number(tx.view, &row("count")).unwrap_or_default() + 1;
    if count.is_multiple_of(SWEEP_EVERY) {
        count = sweep(tx, count);
    }
    tx.writes.put(row("count"), count.to_be_bytes());
}

/// Drops outcomes that are too old or too many. Returns how many of `count` are left.
fn sweep(tx: &mut Transaction<'_>, mut count: u64) -> u64 {
    let from = row("time").number(get_number(tx.view, &row("swept")).unwrap_or_default());
    let mut last = None;
    for (key, _) in tx.view.scan(row("time").as_bytes(), from.as_bytes(), DROPPED_PER_SWEEP) {
        let (stored_at, id) = time_and_id(&key);
        if tx.at.saturating_sub(stored_at) <= KEPT_MILLIS && count <= KEPT_MAX {
            break;
        }
        tx.writes.delete(id_row(id));
        tx.writes.delete(key);
        last = Some(stored_at);
        count -= 1;
    }

    if let Some(stored_at) = last {
        tx.writes.put(row("swept"), stored_at.to_be_bytes());
    }
    count
}

/// Moves recent outcomes to today's queues, so that a call that is retried across the upgrade takes effect once. Drops the others.
pub(crate) fn migrate(tx: &mut Transaction<'_>) {
    // The overlay lets each `remember` see the writes of the previous ones.
    let mut tables = Overlay::new(tx.view);
    for (key, _) in scan_lazily(tx.view, row("time")) {
        let (stored_at, id) = time_and_id(&key);
        let mut writes = Writes::new();
        writes.delete(key);
        writes.delete(id_row(id));
        if tx.at.saturating_sub(stored_at) <= KEPT_MILLIS
            && let Some(value) = tx.view.get(id_row(id).as_bytes())
        {
            let outcome = decode::<RequestRecord>(&value).into_outcome();
            deduplication::remember(&tables, &mut writes, Timestamp::from_millis(stored_at), None, id, &outcome);
        }
        tables.push(writes);
    }

    tx.writes.extend(tables.into_writes().collect());
    tx.writes.delete(row("count"));
    tx.writes.delete(row("swept"));
}

fn row(name: &str) -> Key {
    Key::cluster(Table::Requests).text(name)
}

fn id_row(id: RequestId) -> Key {
    row("id").bytes(&id.0)
}

fn time_and_id(key: &[u8]) -> (u64, RequestId) {
    let read = || {
        let mut reader = KeyReader::new(key, Table::Requests)?;
        reader.text()?;
        Some((reader.number()?, RequestId(reader.bytes()?.try_into().ok()?)))
    };
    read().expect("the index has times and ids")
}
