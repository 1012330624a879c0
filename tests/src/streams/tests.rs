//! Tests of the checker: one correct history, and one defect or omission in each row. The chaos tests include this file, so that
//! the simulation does not run it again.

use crate::streams::checker::{Guarantee, violations};
use crate::streams::coverage::shortfalls;
use crate::streams::history::{
    Bookmark, Cause, Change, Cut, End, History, Kind, Message, Request, Revocation, StreamRecord, Write,
};

/// The indexes of the streams in [`correct`].
const PARAMETERS: usize = 0;
const SECRETS: usize = 1;
const RESUMED_PARAMETERS: usize = 2;
const RESUMED_SECRETS: usize = 3;
const REVOKED: usize = 4;
const EXPIRED: usize = 5;
const HEALED_AT: u64 = 650;

type Edit = fn(&mut History);

/// The change at a position. Parameters have the odd ones. Its write begins at 100 times the position, and takes 10 ms.
fn change(position: i64) -> Change {
    let kind = if position % 2 == 1 { Kind::Parameters } else { Kind::Secrets };
    Change { kind, name: position.to_string(), operation: "Create".to_owned() }
}

fn message(position: i64, changes: &[i64], checked_at: Option<u64>) -> Message {
    Message { position, changes: changes.iter().map(|position| (*position, change(*position))).collect(), checked_at }
}

fn stream(node: u64, kind: Kind, from: Option<i64>, messages: Vec<Message>) -> StreamRecord {
    let request = Request { kind, names: Vec::new(), from: from.map(|position| Bookmark { position, node: Some(1) }) };
    StreamRecord { node, request, user: None, requested_at: 250, messages, end: None, has_wrong_clock: false }
}

fn correct() -> History {
    let write = |begun_at| Write { begun_at, acknowledged_at: Some(begun_at + 10) };
    let guest = |user| StreamRecord {
        user: Some(user),
        end: Some(End::Denied),
        ..stream(3, Kind::Secrets, None, vec![message(2, &[], Some(250)), message(4, &[4], Some(420))])
    };
    History {
        is_single_node: false,
        writes: (1..=8).map(|position| (change(position), write(position as u64 * 100))).collect(),
        streams: vec![
            stream(1, Kind::Parameters, Some(0), vec![message(2, &[1], None), message(5, &[3, 5], None)]),
            stream(1, Kind::Secrets, Some(0), vec![message(2, &[2], Some(250)), message(4, &[4], Some(610))]),
            stream(2, Kind::Parameters, Some(3), vec![message(6, &[5], None), message(7, &[7], None)]),
            stream(2, Kind::Secrets, Some(4), vec![message(6, &[6], Some(650)), message(8, &[8], Some(900))]),
            guest(1),
            guest(2),
        ],
        revocations: [(1, Cause::Call), (2, Cause::Time)]
            .map(|(user, cause)| (user, Revocation { cause, at: 450 }))
            .into(),
        cuts: vec![Cut { node: 1, ends: [(PARAMETERS, Some(End::Unavailable))].into() }],
    }
}

fn edited(edit: Edit) -> History {
    let mut history = correct();
    edit(&mut history);
    history
}

/// Each edit must violate only this guarantee, with evidence that contains the string.
fn check(guarantee: Guarantee, rows: &[(&str, Edit)]) {
    for (evidence, edit) in rows {
        let found = violations(&edited(*edit));
        assert!(found.iter().any(|violation| violation.evidence.contains(evidence)), "{evidence}: {found:?}");
        assert!(found.iter().all(|violation| violation.guarantee == guarantee), "{evidence}: {found:?}");
    }
}

fn add_write(history: &mut History, position: i64, begun_at: u64, acknowledged_at: Option<u64>) {
    history.writes.insert(change(position), Write { begun_at, acknowledged_at });
}

#[test]
fn correct_histories_pass() {
    let rows: &[(&str, Edit)] = &[
        ("unchanged", |_| ()),
        ("an unknown write without an effect", |history| add_write(history, 9, 50, None)),
        ("an unknown write that commits late", |history| add_write(history, 5, 50, None)),
        ("a last change on its way", |history| add_write(history, 9, 900, Some(910))),
        ("named secrets", |history| {
            history.streams[REVOKED].request.names = vec!["8".to_owned()];
            history.streams[REVOKED].messages[1].changes.clear();
        }),
        ("a wrong clock", |history| {
            history.streams[SECRETS].has_wrong_clock = true;
            history.streams[SECRETS].messages[1].checked_at = Some(9_000);
        }),
        ("a slow first call", |history| history.streams[EXPIRED].messages = vec![message(6, &[], Some(250))]),
    ];
    for (what, edit) in rows {
        let history = edited(*edit);
        assert!(violations(&history).is_empty(), "{what}: {:?}", violations(&history));
        assert_eq!(shortfalls(&history, HEALED_AT), [""; 0], "{what}");
    }
}

#[test]
fn gaps_duplicates_and_wrong_order_are_found() {
    check(
        Guarantee::Sequence,
        &[
            ("sent [] instead of [5]", |history| history.streams[RESUMED_PARAMETERS].messages[0].changes.clear()),
            ("sent [3, 5] instead", |history| {
                history.streams[RESUMED_PARAMETERS].messages[0] = message(6, &[3, 5], None)
            }),
            ("sent [5] instead of []", |history| history.streams[PARAMETERS].messages.push(message(5, &[5], None))),
            ("sent [5, 3]", |history| history.streams[PARAMETERS].messages[1].changes.reverse()),
            ("sent [4] instead of []", |history| history.streams[REVOKED].request.names = vec!["8".to_owned()]),
            ("went back", |history| history.streams[PARAMETERS].messages.push(message(4, &[], None))),
            ("nobody wrote", |history| history.streams[PARAMETERS].messages.push(message(9, &[9], None))),
            ("has the positions", |history| history.streams[RESUMED_PARAMETERS].messages[1].changes[0].1 = change(1)),
            ("position 5 has", |history| history.streams[RESUMED_PARAMETERS].messages[1].changes[0].0 = 5),
            ("follows a write", |history| add_write(history, 3, 50, Some(60))),
            ("no stream has", |history| history.streams[PARAMETERS].messages[0].changes.clear()),
            ("cannot continue", |history| history.streams[RESUMED_SECRETS].end = Some(End::PositionLost)),
        ],
    );
}

#[test]
fn stale_streams_are_found() {
    check(
        Guarantee::Freshness,
        &[
            ("checked at 611", |history| history.streams[SECRETS].messages[1].checked_at = Some(611)),
            ("checked at 900", |history| add_write(history, 10, 850, Some(860))),
            ("began at position 2", |history| history.streams[REVOKED].requested_at = 411),
            ("stayed open", |history| history.cuts[0].ends.extend([(SECRETS, None)])),
        ],
    );
}

#[test]
fn messages_after_a_revocation_are_found() {
    check(
        Guarantee::Revocation,
        &[
            ("written after", |history| history.streams[REVOKED].messages.push(message(6, &[6], None))),
            ("written after", |history| history.streams[EXPIRED].messages.push(message(5, &[], None))),
            ("written after", |history| history.streams[REVOKED].messages = vec![message(6, &[], Some(250))]),
            ("a check after", |history| history.streams[REVOKED].messages.push(message(4, &[], Some(451)))),
            ("a check after", |history| history.streams[EXPIRED].messages.push(message(4, &[], Some(451)))),
            ("opened after", |history| {
                history.streams[EXPIRED].requested_at = 451;
                history.streams[EXPIRED].messages = vec![message(4, &[], None)];
            }),
        ],
    );
}

#[test]
fn a_single_node_needs_no_stream_that_resumes_elsewhere() {
    let history = edited(|history| {
        history.is_single_node = true;
        history.streams[RESUMED_SECRETS].node = 1;
    });
    assert_eq!(shortfalls(&history, HEALED_AT), [""; 0]);
}

#[test]
fn vacuous_histories_fail() {
    let rows: &[(&str, Edit)] = &[
        ("no open stream", |history| *history = History::default()),
        ("no stream has reached", |history| history.streams.clear()),
        ("Secrets got a change after it had resumed", |history| history.streams[RESUMED_SECRETS].node = 1),
        ("Parameters got a change that was written", |history| {
            history.streams[RESUMED_PARAMETERS].messages.truncate(1)
        }),
        ("checked_at", |history| history.streams.iter_mut().for_each(|stream| stream.has_wrong_clock = true)),
        ("by Call", |history| history.streams[REVOKED].messages.clear()),
        ("by Time", |history| history.streams[EXPIRED].end = None),
        ("UNAVAILABLE", |history| history.cuts[0].ends.extend([(PARAMETERS, Some(End::Closed))])),
    ];
    for (lack, edit) in rows {
        let history = edited(*edit);
        assert!(violations(&history).is_empty(), "{lack}: {:?}", violations(&history));
        let found = shortfalls(&history, HEALED_AT);
        assert!(found.iter().any(|shortfall| shortfall.contains(lack)), "{lack}: {found:?}");
    }
}
