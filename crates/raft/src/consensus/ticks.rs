//! Runs openraft's tick only while an election may be near, and starts the first election after a leader falls silent.
//!
//! openraft ticks about five times per heartbeat interval, on every node. A follower that hears its leader needs no tick,
//! and a leader needs the heartbeats alone: on an idle node, ticks would be most of the work.

use super::core::Observed;
use super::types::Raft;
use crate::connections::PeerConnections;
use crate::{Role, Timing, rng};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// The timer that the consensus needs in its current role.
#[derive(Debug, PartialEq, Eq)]
enum Need {
    /// Heartbeats to the other members.
    Heartbeats,
    /// Nothing for this time. The node has heard from the leader, whose lease is valid at least until then.
    Nothing(Duration),
    /// Nothing until the membership or the role changes, because there is no peer for heartbeats.
    NothingYet,
    /// Ticks, which lead to an election.
    Ticks,
}

/// The timer of the first election after the leader falls silent.
///
/// openraft picks a new timeout only on a node that stands for election. So followers tend to be left with long ones.
enum FirstElection {
    NotSet,
    AfterSilence(Duration),
    Started,
}

impl FirstElection {
    /// Returns zero once for each silence. `silence` is that of a known leader whose lease has expired.
    fn time_left(&mut self, timing: Timing, silence: Option<Duration>) -> Duration {
        let Some(silence) = silence else {
            *self = Self::NotSet;
            return Duration::MAX;
        };
        let timeout = match *self {
            Self::NotSet => {
                let [random] = rng::random_bytes();
                let spread = (timing.election_max - timing.election_min) * u32::from(random) / 256;
                timing.election_max + timing.election_min + spread
            }
            Self::AfterSilence(timeout) => timeout,
            Self::Started => return Duration::MAX,
        };
        *self = if silence < timeout { Self::AfterSilence(timeout) } else { Self::Started };
        timeout.saturating_sub(silence)
    }
}

/// Switches ticks on and off, and sends the leader's heartbeats, until the consensus stops.
///
/// A follower's tick is on before its election timeout can pass: the timeout is `election_max` plus a random time.
pub(super) async fn control(
    raft: Raft,
    connections: Arc<PeerConnections>,
    timing: Timing,
    mut observed: watch::Receiver<Observed>,
) {
    let mut first_election = FirstElection::NotSet;
    loop {
        let (need, silence) = {
            let now = observed.borrow_and_update();
            let silence = now.leader.and_then(|leader| connections.clocks.silence(leader));
            (need(&now, timing.election_max, silence), silence)
        };
        raft.runtime_config().tick(need == Need::Ticks);
        let until_election = first_election.time_left(timing, silence.filter(|_| need == Need::Ticks));
        let changed = match need {
            Need::Heartbeats => {
                if raft.trigger().heartbeat().await.is_err() {
                    return;
                }
                sleep(timing.heartbeat).await;
                continue;
            }
            Need::Nothing(time) => timeout(time, observed.changed()).await,
            Need::NothingYet => Ok(observed.changed().await),
            Need::Ticks if until_election.is_zero() => {
                // With a pre-vote. openraft ignores it on a learner, and during the lease of a leader.
                if raft.trigger().elect(true).await.is_err() {
                    return;
                }
                continue;
            }
            Need::Ticks => timeout(until_election.min(timing.heartbeat), observed.changed()).await,
        };
        if let Ok(Err(_stopped)) = changed {
            return;
        }
    }
}

fn need(now: &Observed, lease: Duration, silence: Option<Duration>) -> Need {
    if now.role == Role::Leader {
        return if now.members.len() > 1 { Need::Heartbeats } else { Need::NothingYet };
    }
    match now.leader.and(silence).and_then(|silent| lease.checked_sub(silent)) {
        Some(left) if !left.is_zero() => Need::Nothing(left),
        _ => Need::Ticks,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Member;
    use tokio::time::Instant;

    #[test]
    fn each_silence_starts_one_election_after_a_new_timeout() {
        let (mut timer, timing) = (FirstElection::NotSet, Timing::default());
        let mut starts = Vec::new();
        for _ in 0..200 {
            assert_eq!(timer.time_left(timing, None), Duration::MAX);
            starts
                .extend((300..2_000).filter(|at| timer.time_left(timing, Some(Duration::from_millis(*at))).is_zero()));
        }
        starts.sort_unstable();
        assert_eq!(starts.len(), 200);
        assert!((450..500).contains(&starts[0]) && (550..=600).contains(&starts[199]), "{starts:?}");
    }

    #[test]
    fn ticks_run_only_without_a_leader() {
        const LEASE: Duration = Duration::from_millis(300);
        let millis = Duration::from_millis;
        let rows = [
            (Role::Follower, Some(2), Some(millis(100)), 3, Need::Nothing(millis(200))),
            (Role::Follower, Some(2), Some(LEASE), 3, Need::Ticks),
            (Role::Follower, Some(2), None, 3, Need::Ticks),
            (Role::Follower, None, Some(millis(100)), 3, Need::Ticks),
            (Role::Candidate, None, None, 3, Need::Ticks),
            (Role::Leader, Some(1), None, 3, Need::Heartbeats),
            (Role::Leader, Some(1), None, 1, Need::NothingYet),
        ];
        for (role, leader, silent, members, expected) in rows {
            let observed = Observed {
                role,
                term: 1,
                since: Instant::now(),
                leader,
                members: (1..=members).map(|id| (id, Member::default())).collect(),
                voters: (1..=members).collect(),
                quorums: Vec::new(),
                membership: None,
            };
            assert_eq!(need(&observed, LEASE, silent), expected, "{role:?}, {leader:?} silent for {silent:?}");
        }
    }
}
