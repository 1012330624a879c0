//! Lets the commit index travel with the next entries, instead of in a message of its own.
//!
//! After each commit, openraft sends every peer a request without entries, which the peer acknowledges. For a single
//! write, these notices are four of ten messages. So a notice waits briefly, and the next request replaces it. It is
//! sent at once if a caller at a peer waits for the commit, or if it commits a new leader or membership. A peer with
//! watchers gets it at once unless later entries are on their way, whose commit brings the next notice.
//!
//! To a peer, this is a slow network. No read depends on when a notice arrives: it waits until its index is applied.

use super::types::{Payload, Types};
use crate::limits::COMMIT_NOTICE_DELAY;
use futures::{Stream, StreamExt as _};
use openraft::raft::AppendEntriesRequest;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

type Request = AppendEntriesRequest<Types>;

/// Counts the tasks of this node that wait for the next commit, whichever it is.
#[derive(Default)]
pub(crate) struct Watchers(Arc<()>);

impl Watchers {
    /// Counts a watcher until the result is dropped.
    pub(crate) fn enter(&self) -> Arc<()> {
        Arc::clone(&self.0)
    }

    pub(super) fn exist(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }
}

/// The highest index whose commit the peers must learn without delay. Clones share it.
#[derive(Clone, Default)]
pub(crate) struct CommitNotices(watch::Sender<Option<u64>>);

impl CommitNotices {
    /// Tells the peers without delay that the entries up to `index` are committed.
    pub(crate) fn expedite(&self, index: u64) {
        self.0.send_if_modified(|awaited| {
            let is_higher = *awaited < Some(index);
            *awaited = Some(index).max(*awaited);
            is_higher
        });
    }

    /// Returns the requests to one peer, without the notices that a later request has replaced.
    pub(super) fn piggyback<S>(
        &self,
        requests: S,
        has_watchers: Arc<AtomicBool>,
    ) -> impl Stream<Item = Request> + use<S>
    where
        S: Stream<Item = Request> + Unpin,
    {
        let outgoing = Outgoing { requests: requests.fuse(), notices: self.clone(), has_watchers, announced: None };
        futures::stream::unfold(outgoing, |mut outgoing| async move { Some((outgoing.next().await?, outgoing)) })
    }
}

/// The requests of one stream.
struct Outgoing<S> {
    requests: S,
    notices: CommitNotices,
    /// What the peer has said in its last response.
    has_watchers: Arc<AtomicBool>,
    /// The commit index in the last request that was sent.
    announced: Option<u64>,
}

impl<S: Stream<Item = Request> + Unpin> Outgoing<S> {
    async fn next(&mut self) -> Option<Request> {
        let mut request = self.requests.next().await?;
        // The first request of a stream may be a probe, for whose response openraft waits.
        if request.entries.is_empty() && self.announced.is_some() {
            request = self.hold(request).await;
        }

        if let Some(entry) = request.entries.iter().rfind(|entry| !matches!(entry.payload, Payload::Normal(_))) {
            self.notices.expedite(entry.log_id.index);
        }
        self.announced = request.leader_commit.map(|id| id.index);
        Some(request)
    }

    /// Returns the next request with entries, or the latest notice once it is due.
    async fn hold(&mut self, mut notice: Request) -> Request {
        let deadline = Instant::now() + COMMIT_NOTICE_DELAY;
        let announced = self.announced;
        let mut awaited = self.notices.0.subscribe();
        loop {
            let commits_all = notice.leader_commit >= notice.prev_log_id;
            let is_urgent = commits_all && self.has_watchers.load(Ordering::Relaxed);
            tokio::select! {
                biased;
                later = self.requests.next() => match later {
                    Some(later) if later.entries.is_empty() => notice = later,
                    Some(later) => return later,
                    None => return notice,
                },
                () = std::future::ready(()), if is_urgent => return notice,
                _ = awaited.wait_for(|awaited| *awaited > announced) => return notice,
                () = sleep_until(deadline) => return notice,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::types::{Entry, LeaderId, LogId, Vote};
    use super::*;
    use proptest::collection::vec;
    use proptest::prelude::*;
    use std::time::Duration;

    const DELAY: u64 = COMMIT_NOTICE_DELAY.as_millis() as u64;

    #[derive(Debug, Clone, Copy, PartialEq, Eq)]
    enum Step {
        Command,
        Blank,
        /// Commits every entry.
        Commit,
        /// A peer asks for the read index.
        Read,
        /// Commits every entry but the last.
        CommitEarlier,
        /// The peer reports watchers.
        Watch,
    }

    /// A request, and its time in milliseconds.
    #[derive(Debug, PartialEq, Eq)]
    struct Sent {
        at: u64,
        entry: Option<u64>,
        committed: u64,
    }

    fn log_id(index: u64) -> LogId {
        LogId::new(LeaderId { term: 1, node_id: 1 }, index)
    }

    /// Takes each step after its pause in milliseconds. Returns the requests that the peer gets.
    #[tokio::main(flavor = "current_thread", start_paused = true)]
    async fn run(steps: &[(u64, Step)]) -> Vec<Sent> {
        let begun = Instant::now();
        let notices = CommitNotices::default();
        let (requests, receiver) = futures::channel::mpsc::unbounded();
        let has_watchers = Arc::new(AtomicBool::new(false));
        let sent = notices.piggyback(receiver, Arc::clone(&has_watchers)).map(move |request| Sent {
            at: u64::try_from(begun.elapsed().as_millis()).unwrap(),
            entry: request.entries.first().map(|entry| entry.log_id.index),
            committed: request.leader_commit.unwrap().index,
        });
        let sent = tokio::spawn(sent.collect());

        let mut last = 0;
        let mut committed = 0;
        for (pause, step) in steps {
            tokio::time::sleep(Duration::from_millis(*pause)).await;
            let payload = match step {
                Step::Command => Some(Payload::Normal(Vec::new().into())),
                Step::Blank => Some(Payload::Blank),
                Step::Commit => {
                    committed = last;
                    None
                }
                Step::CommitEarlier => {
                    committed = last - 1;
                    None
                }
                Step::Watch => {
                    has_watchers.store(true, Ordering::Relaxed);
                    continue;
                }
                Step::Read => {
                    notices.expedite(committed);
                    continue;
                }
            };
            let request = Request {
                vote: Vote::new_committed(1, 1),
                prev_log_id: Some(log_id(last)),
                leader_commit: Some(log_id(committed)),
                entries: payload.into_iter().map(|payload| Entry { log_id: log_id(last + 1), payload }).collect(),
            };
            last += request.entries.len() as u64;
            requests.unbounded_send(request).unwrap();
        }
        drop(requests);
        sent.await.unwrap()
    }

    #[test]
    fn the_next_entry_replaces_a_notice() {
        let sent = run(&[(0, Step::Command), (1, Step::Commit), (1, Step::Command)]);
        assert_eq!(sent, [Sent { at: 0, entry: Some(1), committed: 0 }, Sent { at: 2, entry: Some(2), committed: 1 }]);
    }

    #[test]
    fn a_peer_with_watchers_learns_at_once_that_the_last_entry_is_committed() {
        let sent = run(&[
            (0, Step::Watch),
            (0, Step::Command),
            (0, Step::Command),
            (1, Step::CommitEarlier),
            (1, Step::Commit),
            (1, Step::Command),
        ]);
        assert_eq!(
            sent[2..],
            [Sent { at: 2, entry: None, committed: 2 }, Sent { at: 3, entry: Some(3), committed: 2 }]
        );
    }

    proptest! {
        #[test]
        fn only_notices_that_nobody_awaits_are_delayed(
            steps in vec((0..2 * DELAY, prop::sample::select(vec![Step::Command, Step::Blank, Step::Commit, Step::Read])), 1..30),
        ) {
            let sent = run(&steps);
            let known_at = |at: u64| sent.iter().rfind(|sent| sent.at <= at).map_or(0, |sent| sent.committed);
            let mut entries = sent.iter().filter_map(|sent| Some((sent.at, sent.entry?)));

            let (mut now, mut last, mut last_blank, mut committed) = (0, 0, 0, 0);
            for (pause, step) in steps {
                now += pause;
                match step {
                    Step::Command | Step::Blank => {
                        last += 1;
                        last_blank = if step == Step::Blank { last } else { last_blank };
                        prop_assert_eq!(entries.next(), Some((now, last)));
                    }
                    Step::Commit => {
                        committed = last;
                        prop_assert!(known_at(now) >= last_blank);
                        prop_assert!(known_at(now + DELAY) >= committed);
                    }
                    Step::Read => prop_assert!(known_at(now) >= committed),
                    Step::CommitEarlier | Step::Watch => unreachable!("not generated"),
                }
            }
            prop_assert_eq!(entries.next(), None);
        }
    }
}
