//! What a history must contain, so that the absence of violations means something.

use super::history::{Cause, End, History, Kind, StreamRecord};

/// Returns what the history lacks. The faults ended at `healed_at`, and the writers have continued since.
pub(crate) fn shortfalls(history: &History, healed_at: u64) -> Vec<String> {
    let mut shortfalls = Vec::new();
    for kind in Kind::ALL {
        let streams = || history.streams.iter().filter(move |stream| stream.request.kind == kind);
        if !history.is_single_node && !streams().any(has_resumed_elsewhere) {
            shortfalls.push(format!("no stream of {kind:?} got a change after it had resumed at another node"));
        }
        if !streams().any(|stream| has_pushed_since(history, stream, healed_at)) {
            shortfalls.push(format!("no open stream of {kind:?} got a change that was written after the faults"));
        }
    }

    if let Some((change, _)) = history.undelivered().iter().find(|(_, write)| write.is_acknowledged_before(healed_at)) {
        shortfalls.push(format!("no stream has reached {change:?}"));
    }
    if !history.streams.iter().any(has_later_check) {
        shortfalls.push("no open stream got a checked_at".to_owned());
    }
    for cause in [Cause::Call, Cause::Time] {
        if !history.streams.iter().any(|stream| was_revoked(history, stream, cause)) {
            shortfalls.push(format!("no open stream was denied after a revocation by {cause:?}"));
        }
    }
    for cut in &history.cuts {
        if !cut.ends.values().any(|end| *end == Some(End::Unavailable)) {
            shortfalls.push(format!("no stream ended with UNAVAILABLE in {cut:?}"));
        }
    }
    shortfalls
}

fn has_resumed_elsewhere(stream: &StreamRecord) -> bool {
    let previous_node = stream.request.from.and_then(|from| from.node);
    previous_node.is_some_and(|node| node != stream.node) && stream.changes().next().is_some()
}

/// The first message does not count, because it is the response of an ordinary call.
fn has_pushed_since(history: &History, stream: &StreamRecord, time: u64) -> bool {
    let mut pushed = stream.messages.iter().skip(1).flat_map(|message| &message.changes);
    pushed.any(|(_, change)| history.writes.get(change).is_some_and(|write| write.begun_at >= time))
}

fn has_later_check(stream: &StreamRecord) -> bool {
    !stream.has_wrong_clock && stream.messages.iter().skip(1).any(|message| message.checked_at.is_some())
}

fn was_revoked(history: &History, stream: &StreamRecord, cause: Cause) -> bool {
    let revocation = stream.user.and_then(|user| history.revocations.get(&user));
    let was_cut_short = !stream.messages.is_empty() && stream.end == Some(End::Denied);
    was_cut_short && !stream.has_wrong_clock && revocation.is_some_and(|revocation| revocation.cause == cause)
}
