//! Starts the first election after a leader falls silent. openraft's own timer starts the later ones.
//!
//! `docs/decisions/0045-ticks-run-only-near-an-election.md` has the reasons.

use super::core::Observed;
use super::types::Raft;
use crate::connections::PeerConnections;
use crate::{Role, Timing, rng};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// The timer of the first election after the leader falls silent.
///
/// openraft picks a new timeout only on a node that stands for election. So followers tend to be left with long ones.
enum FirstElection {
    NotSet,
    /// Fires when the leader has been silent for this long.
    AfterSilence(Duration),
    Started,
}

impl FirstElection {
    /// Returns the time until the election: zero once per silence, and `Duration::MAX` if none is planned. `silence`
    /// is `Some` only for a known leader whose lease has expired.
    fn time_left(&mut self, timing: Timing, silence: Option<Duration>) -> Duration {
        let Some(silence) = silence else {
            *self = Self::NotSet;
            return Duration::MAX;
        };

        let timeout = match *self {
            Self::NotSet => {
                // The leader's lease, which is `election_max`, plus a random election timeout.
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

/// Runs until the consensus stops.
pub(super) async fn run(
    raft: Raft,
    connections: Arc<PeerConnections>,
    timing: Timing,
    mut observed: watch::Receiver<Observed>,
) {
    let lease = timing.election_max;
    let mut first_election = FirstElection::NotSet;
    loop {
        let followed = {
            let now = observed.borrow_and_update();
            now.leader.filter(|_| now.role == Role::Follower)
        };
        let silence = followed.and_then(|leader| connections.clocks.silence(leader));
        let until_election = first_election.time_left(timing, silence.filter(|silence| *silence >= lease));

        if until_election.is_zero() {
            // With a pre-vote. openraft ignores it if entries have renewed the leader's lease.
            if raft.trigger().elect(true).await.is_err() {
                return;
            }
            continue;
        }

        let pause = match silence {
            _ if followed.is_none() => Duration::MAX,
            Some(silence) if silence < lease => lease - silence,
            _ => until_election.min(timing.heartbeat),
        };
        if let Ok(Err(_stopped)) = timeout(pause, observed.changed()).await {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_silence_starts_one_election_after_a_new_timeout() {
        let mut timer = FirstElection::NotSet;
        let timing = Timing::default();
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
}
