//! Waiting for a change of the replicated state instead of polling it.

use crate::Node;
use crate::consensus::{Observed, Progress};
use futures::future::BoxFuture;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout};

/// Changes of the tables, the membership and the leader, as one periodic task sees them. None is missed between two waits.
pub struct Changes {
    progress: watch::Receiver<Progress>,
    observed: watch::Receiver<Observed>,
}

impl Node {
    /// Changes from now on.
    pub fn changes(&self) -> Changes {
        Changes { progress: self.consensus.progress(), observed: self.consensus.observed() }
    }

    /// Ends when this node has applied an entry or installed a snapshot after this call. At a stopped node, it never ends.
    ///
    /// While the future exists, this node asks its leader to announce commits without delay.
    pub fn next_apply(&self) -> BoxFuture<'static, ()> {
        let mut progress = self.consensus.progress();
        progress.mark_unchanged();
        let watcher = self.connections.watchers.enter();
        Box::pin(async move {
            let _watcher = watcher;
            if progress.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
        })
    }
}

impl Changes {
    /// Waits until something has changed since the last wait: at least for `pause`, and at most for `pause_max`.
    pub async fn next(&mut self, pause: Duration, pause_max: Duration) {
        let earliest = Instant::now() + pause;
        let changed = async {
            tokio::select! {
                changed = self.progress.changed() => changed,
                changed = self.observed.changed() => changed,
            }
        };
        // An error means that the node has stopped. Its tasks end by themselves.
        let _ = timeout(pause_max, changed).await;
        // This sleep comes second, so that an idle task wakes once and not twice.
        sleep_until(earliest).await;
        self.progress.mark_unchanged();
        self.observed.mark_unchanged();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Role;
    use tokio::time::sleep;

    #[tokio::test]
    async fn a_change_ends_the_wait_and_is_never_missed() {
        const PAUSE: Duration = Duration::from_millis(10);
        const LONG: Duration = Duration::from_secs(600);
        let observed = Observed {
            role: Role::Follower,
            term: 1,
            since: Instant::now(),
            leader: None,
            members: Default::default(),
            voters: Default::default(),
            membership: None,
            quorums: Vec::new(),
        };
        let (applied, progress) = watch::channel(Progress::default());
        let (_observer, observed) = watch::channel(observed);
        let mut changes = Changes { progress, observed };

        // Without a change, the wait lasts until its maximum.
        let started = Instant::now();
        changes.next(PAUSE, PAUSE * 5).await;
        assert!(started.elapsed() >= PAUSE * 5, "nothing changed");

        // A change between two waits ends the next one. If it were missed, the test would hang for `LONG`.
        applied.send_replace(Progress { applied: Some(1), ..Progress::default() });
        changes.next(PAUSE, LONG).await;

        // A change during a wait ends it.
        let apply = async {
            sleep(PAUSE * 5).await;
            applied.send_replace(Progress { applied: Some(2), ..Progress::default() });
        };
        tokio::join!(changes.next(PAUSE, LONG), apply);

        let started = Instant::now();
        changes.next(PAUSE, PAUSE * 5).await;
        assert!(started.elapsed() >= PAUSE * 5, "each change ends one wait");
    }
}
