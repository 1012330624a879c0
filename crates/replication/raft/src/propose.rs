//! Proposals: a dry run on this node, then attempts at the leader under the same id until one returns an outcome.
//!
//! A retry cannot take effect twice: for an id that it has applied, the state machine returns the first outcome. Once an attempt may
//! have reached a log, every failure is reported as [`Unavailable::Unknown`], because that attempt can still be committed.

use crate::clocks::ClockCheck;
use crate::consensus::WriteFailure;
use crate::leader_wait::LeaderWait;
use crate::limits::COMMAND_BYTES_MAX;
use crate::wire::propose_result::Result as ForwardResult;
use crate::{Node, Role, wire};
use futures::future::join_all;
use state_machine::{DryRun, Envelope, NodeId, Outcome, Proposal, Replica as _, Timestamp, Unavailable, View};
use std::panic::{AssertUnwindSafe, catch_unwind};
use tokio::time::{Instant, timeout_at};
use tracing::Instrument as _;

/// The result of one attempt.
enum Attempt {
    Applied(Outcome),
    /// The proposal is in no log.
    NotAccepted,
    /// The proposal is in no log: there is no disk space for it.
    NoSpace(Unavailable),
    /// The proposal may be in a log, and may still be committed.
    Unknown,
}

impl Node {
    /// Proposes, and counts the outcome in the metrics.
    pub(crate) async fn propose_counted(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        let span = telemetry::within(|| telemetry::span!("propose", command = proposal.kind));
        let result = self.dry_run_and_propose(proposal).instrument(span).await;
        let outcome = match &result {
            Ok(Outcome::Reply(_)) => "reply",
            Ok(Outcome::Refused(_)) => "refused",
            Ok(Outcome::Reauthorize) => "reauthorize",
            Err(Unavailable::NoLeader | Unavailable::NotReady) => "no_leader",
            Err(Unavailable::Unknown) => "unknown",
            Err(Unavailable::Overloaded) => "overloaded",
            Err(Unavailable::Poison) => "poison",
            Err(Unavailable::DiskFull) => "disk_full",
            Err(Unavailable::AboveShare) => "above_share",
        };
        metrics::counter!("lockstep_raft_proposals_total", "outcome" => outcome).increment(1);
        result
    }

    async fn dry_run_and_propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        let deadline = Instant::now() + self.config.propose_time_max;
        let envelope = Envelope {
            proposal,
            origin: self.id(),
            stamped_at: self.parts.clock.now(),
            term: 0,
            traceparent: telemetry::context(),
        };
        faults::point("raft.propose.tried");
        let outcome = match self.decide_locally(&envelope).await? {
            Some(outcome) => outcome,
            None => self.propose_with_retry(&envelope, deadline).await?,
        };

        // What a standby node has acknowledged must survive the loss of the voters, and its own loss of power. It has applied
        // the write by now: the forwarder has waited for that, or the outcome is from its own tables.
        let is_learner = self.consensus.observed().borrow().role == Role::Learner;
        if is_learner && matches!(outcome, Outcome::Reply(_)) {
            timeout_at(deadline, self.consensus.wait_synced()).await.map_err(|_| Unavailable::Unknown)?;
        }
        Ok(outcome)
    }

    /// Returns the outcome without a log entry, if the proposal was applied before or apply would reject it.
    async fn decide_locally(&self, envelope: &Envelope) -> Result<Option<Outcome>, Unavailable> {
        let local = self.dry_run(envelope, &*self.local())?;
        let decided = match local {
            // An earlier attempt may still be in flight, for example in a paused leader. Only the log may reject a retry, because
            // it remembers the rejection.
            DryRun::Refused(_) if envelope.proposal.is_retry => DryRun::Accepted,
            // The local tables may be stale, so a rejection counts only behind a read barrier.
            DryRun::Refused(_) => self.dry_run(envelope, &*self.read().await?)?,
            decided => decided,
        };
        Ok(match decided {
            DryRun::Accepted => None,
            DryRun::Repeated(outcome) | DryRun::Refused(outcome) => Some(outcome),
        })
    }

    /// Keeps a command from the log if it is too large, or if apply would panic or does not know it.
    fn dry_run(&self, envelope: &Envelope, view: &dyn View) -> Result<DryRun, Unavailable> {
        let kind = envelope.proposal.kind;
        let bytes = envelope.proposal.body.len();
        match catch_unwind(AssertUnwindSafe(|| self.parts.machine.dry_run(envelope, view))) {
            _ if bytes > COMMAND_BYTES_MAX => {
                tracing::error!(kind, bytes, "rejected a command: it is too large for the Raft log")
            }
            Ok(Ok(result)) => return Ok(result),
            Ok(Err(malformed)) => {
                tracing::error!(kind, %malformed, "rejected a command before it reached the Raft log")
            }
            Err(_) => tracing::error!(kind, "rejected a command: it panicked in its dry run"),
        }

        metrics::counter!("lockstep_raft_poison_total").increment(1);
        Err(Unavailable::Poison)
    }

    /// Sends the proposal to the current leader until an attempt returns its outcome.
    async fn propose_with_retry(&self, envelope: &Envelope, deadline: Instant) -> Result<Outcome, Unavailable> {
        let first_wait = deadline.min(Instant::now() + self.config.leader_wait_max);
        let mut leader_wait = LeaderWait::new(&self.waiting, self.consensus.observed(), first_wait);
        let mut may_be_committed = false;
        loop {
            match timeout_at(deadline, self.attempt(envelope)).await {
                Ok(Attempt::Applied(outcome)) => return Ok(outcome),
                Ok(Attempt::NotAccepted) => {}
                Ok(Attempt::NoSpace(cause)) if !may_be_committed => return Err(cause),
                Ok(Attempt::NoSpace(_)) => return Err(Unavailable::Unknown),
                Ok(Attempt::Unknown) | Err(_) => {
                    may_be_committed = true;
                    // Only a retry can learn the outcome, so wait for a leader until the full deadline.
                    leader_wait.extend(deadline);
                }
            }

            if let Err(unavailable) = leader_wait.wait().await {
                return Err(if may_be_committed { Unavailable::Unknown } else { unavailable });
            }
        }
    }

    async fn attempt(&self, envelope: &Envelope) -> Attempt {
        if self.consensus.observed().borrow().role == Role::Leader {
            return match self.accept(envelope).await {
                Ok(outcome) => decode_outcome(&outcome),
                Err(WriteFailure::NotLeading) => Attempt::NotAccepted,
                Err(WriteFailure::DiskFull) => Attempt::NoSpace(Unavailable::DiskFull),
                Err(WriteFailure::AboveShare) => Attempt::NoSpace(Unavailable::AboveShare),
                Err(WriteFailure::Unknown) => Attempt::Unknown,
            };
        }
        read_result(self.forwarder.forward(envelope.encode()).await)
    }

    /// Stamps a proposal with the time, then commits and applies it. On the leader.
    pub(crate) async fn accept(&self, envelope: &Envelope) -> Result<Vec<u8>, WriteFailure> {
        let span = telemetry::below(&envelope.traceparent, || telemetry::span!("commit"));
        self.commit(envelope).instrument(span).await
    }

    async fn commit(&self, envelope: &Envelope) -> Result<Vec<u8>, WriteFailure> {
        // Read the clock once, for both the skew check and the timestamp: it may jump between two readings.
        let clocks = &self.connections.clocks;
        let now = clocks.now_millis();
        let term = {
            let observed = self.consensus.observed();
            let state = observed.borrow();
            if state.role != Role::Leader || clocks.check_reading(now, self.id().0, &state.voters) != ClockCheck::Fine {
                return Err(WriteFailure::NotLeading);
            }
            state.term
        };

        self.admit(envelope)?;

        let entry = envelope.encode_for_log(Timestamp::from_millis(now), term, telemetry::context());
        faults::point("raft.propose.stamped");
        // Boxed, so that the future of a proposal is small. It is wiped when it is freed.
        Box::pin(self.consensus.write(entry.into())).await
    }

    /// Accepts proposals that a peer forwards, and commits them together.
    pub(crate) async fn accept_forwarded(
        &self,
        from: NodeId,
        proposals: &[Vec<u8>],
    ) -> Result<wire::ProposeResponse, tonic::Status> {
        let decoded = proposals.iter().map(|proposal| Envelope::decode(proposal)).collect::<Result<Vec<_>, _>>();
        let envelopes = decoded.map_err(|error| tonic::Status::invalid_argument(error.to_string()))?;
        if envelopes.iter().any(|envelope| envelope.origin != from) {
            return Err(tonic::Status::permission_denied("a proposal of another node"));
        }

        let results = join_all(envelopes.iter().map(|envelope| self.accept(envelope))).await;
        faults::point("raft.propose.forwarded_answer");
        let results = results.into_iter().map(|result| wire::ProposeResult { result: Some(to_result(result)) });

        // A learner responds to its caller only after it has applied this index.
        let applied = self.consensus.applied().unwrap_or(0);
        if !self.consensus.observed().borrow().voters.contains(&from.0) {
            self.connections.commit_notices.expedite(applied);
        }
        Ok(wire::ProposeResponse { results: results.collect(), applied })
    }
}

fn decode_outcome(outcome: &[u8]) -> Attempt {
    match Outcome::decode(outcome) {
        Ok(outcome) => Attempt::Applied(outcome),
        // The proposal is committed, but this binary cannot read its outcome.
        Err(_) => Attempt::Unknown,
    }
}

fn to_result(accepted: Result<Vec<u8>, WriteFailure>) -> ForwardResult {
    match accepted {
        Ok(outcome) => ForwardResult::Outcome(outcome),
        Err(WriteFailure::NotLeading) => ForwardResult::NotAccepted(true),
        Err(WriteFailure::DiskFull) => ForwardResult::DiskFull(true),
        Err(WriteFailure::AboveShare) => ForwardResult::AboveShare(true),
        Err(WriteFailure::Unknown) => ForwardResult::Unknown(true),
    }
}

fn read_result(result: ForwardResult) -> Attempt {
    match result {
        ForwardResult::Outcome(outcome) => decode_outcome(&outcome),
        ForwardResult::NotAccepted(_) => Attempt::NotAccepted,
        ForwardResult::DiskFull(_) => Attempt::NoSpace(Unavailable::DiskFull),
        ForwardResult::AboveShare(_) => Attempt::NoSpace(Unavailable::AboveShare),
        ForwardResult::Unknown(_) => Attempt::Unknown,
    }
}
