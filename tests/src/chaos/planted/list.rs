//! The test that detects each planted bug, and the invariant by which it must do so.

use super::{any_load, damage, other_region, power, receiver, revoked, shred, slow_node, stale_snapshot, vote};
use crate::chaos::scenarios::{Backup, Make, ScheduledBackups, SiteEvent, Stalls, TwoSites};
use crate::chaos::{Invariant, Report, RunOptions, faulty, run};
use anyhow::Result;
use faults::Bug;

/// How the tests detect a planted bug.
pub enum Proof {
    /// Each of these scenarios finds a violation of the invariant. A bug in two parts of the product has a scenario for each.
    Scenarios(Invariant, Vec<Make>),
    /// Only the simulation detects it. `tests/simulate/src/invariant.rs` names the invariant.
    Simulation,
    /// A disaster of `tests/faulty/forks.rs` ends with this finding.
    Disaster(&'static str),
    /// A generated test fails.
    Generated {
        /// File name in tests/python.
        script: &'static str,
        /// The message of the assertion that must fail.
        assertion: &'static str,
    },
}

/// Returns the proof of a bug. A new bug does not compile without one.
pub fn proof(bug: Bug) -> Proof {
    use Invariant::*;
    let scenario = |invariant, make: Make| Proof::Scenarios(invariant, vec![make]);
    let restarts = |invariant| scenario(invariant, || Box::new(any_load::Restarts));
    let lost_responses = |invariant| scenario(invariant, || Box::new(any_load::LostResponses));
    let lost_site = |invariant| scenario(invariant, || Box::new(TwoSites::new(SiteEvent::Loss)));
    let stacks = |assertion| Proof::Generated { script: "test_stack_properties.py", assertion };
    let entrances = |assertion| Proof::Generated { script: "test_entrances.py", assertion };

    match bug {
        Bug::AckBeforeFsync => scenario(NoLostWrite, || Box::new(power::Outage::default())),
        Bug::TruncatingRecovery => scenario(NoLostWrite, || Box::new(damage::DamagedLog)),
        Bug::DropTombstoneInSnapshot => scenario(NoLostWrite, || Box::new(stale_snapshot::Away)),
        Bug::SkipVoteFsync => scenario(OneLeader, || Box::new(vote::LostVote::default())),
        Bug::ReadWithoutBarrier => scenario(Linearizable, || Box::new(slow_node::SlowFollower)),
        Bug::JoinRoundAlreadySent => scenario(Linearizable, || Box::new(slow_node::SlowFollower)),
        Bug::LeadBeforeOwnEntry => scenario(Linearizable, || Box::new(slow_node::SlowLeaders)),
        // The state machine asserts the order of its entries, so the node panics before it applies one twice.
        Bug::ApplyTwiceAfterRestart => restarts(NoPanic),
        Bug::RepeatProposals => lost_responses(Linearizable),
        Bug::IgnoreChangedRows | Bug::CommitEarlierSteps | Bug::NewViewPerStep => restarts(Linearizable),
        Bug::StaleAuthRevision | Bug::KeepAuthorization => scenario(Revoked, || Box::new(revoked::Revocations)),
        Bug::ReuseNonce => restarts(UniqueCiphertexts),
        Bug::IgnoreContextInAad | Bug::ForgetPrevious => restarts(Linearizable),
        Bug::LeakViaDebug => restarts(NoLeak),
        Bug::ShredUnasked => scenario(Shredded, || Box::new(shred::Shredding)),
        Bug::ForgetRegion => scenario(RegionsConverge, || Box::new(other_region::OtherRegion)),
        Bug::CountSerials | Bug::IssueWhenDisabled => lost_responses(Certificates),
        Bug::CountAsDelivered => scenario(Events, || Box::new(receiver::Receiver)),
        Bug::OneEventPerMillisecond => restarts(Events),
        Bug::SkipEventOnResume => restarts(StreamSequence),
        Bug::HeartbeatWithoutBarrier => scenario(StreamFreshness, || Box::new(Stalls::default())),
        Bug::StreamKeepsPermission | Bug::StreamIgnoresTime => restarts(StreamRevocation),
        Bug::SkipAuditOnError => restarts(Audited),
        Bug::LoseRows => Proof::Scenarios(RestoreIsComplete, vec![|| Box::new(Backup), || Box::new(ScheduledBackups)]),
        Bug::PurgeWaitsForReplica => scenario(LogIsPurged, || Box::new(slow_node::SlowReplica)),
        Bug::PromoteAskedNode => lost_site(PromotionKeepsWrites),
        Bug::IgnoreSuccessor => lost_site(Fenced),
        Bug::LaggingTerm | Bug::ReplicaConfirmsRead | Bug::ConfirmAnyVote | Bug::CreditLateAck => Proof::Simulation,
        Bug::DeletePreviousBackupKeys => Proof::Disaster("material of a single-Region key is lost"),
        Bug::CompareMaterialByVersion => Proof::Disaster("material of a multi-Region key is lost"),
        Bug::SkipTags => stacks("update"),
        Bug::ForgetPriorState => stacks("rollback"),
        Bug::IgnoreOwners => stacks("ownership"),
        Bug::ForgetEndpoint => entrances("network"),
        Bug::ForgetAncestors => entrances("origin"),
        Bug::PlanUnknownAsAbsent => Proof::Generated { script: "test_access_verdicts.py", assertion: "verdict" },
    }
}

/// A bug in one scenario.
#[derive(Clone, Copy)]
pub struct Planted {
    /// The bug.
    pub bug: Bug,
    /// The invariant that it must violate.
    pub invariant: Invariant,
    /// The scenario.
    pub make: Make,
}

impl Planted {
    /// Returns the violation that shows the bug. A timeout, or a violation of another invariant, does not.
    pub fn detection<'a>(&self, report: &'a Report) -> Option<&'a str> {
        report.violations.iter().map(String::as_str).find(|violation| self.invariant.is_violated_by(violation))
    }
}

/// Returns every bug with each of its scenarios.
pub fn in_scenarios() -> Vec<Planted> {
    let mut all = Vec::new();
    for &bug in Bug::ALL {
        if let Proof::Scenarios(invariant, scenarios) = proof(bug) {
            all.extend(scenarios.into_iter().map(|make| Planted { bug, invariant, make }));
        }
    }
    all
}

/// Runs a scenario with the faulty build. Either every node has the bug, or none has. A violation without a bug means
/// that the scenario proves nothing.
pub fn run_planted(make: Make, bug: Option<Bug>, seed: u64) -> Result<Report> {
    run_planted_with(|make, options| Ok(run(make, options)), make, bug, seed)
}

/// Like [`run_planted`], with a runner that can start a scenario in its own namespaces.
pub fn run_planted_with(
    runner: fn(Make, &RunOptions) -> Result<Report>,
    make: Make,
    bug: Option<Bug>,
    seed: u64,
) -> Result<Report> {
    let environment = bug.map(|bug| (None, faulty::BUG_VARIABLE.to_owned(), bug.to_string()));
    let options = RunOptions {
        program: Some(faulty::program()?),
        environment: environment.into_iter().collect(),
        ..RunOptions::short(seed)
    };
    let mut report = runner(make, &options)?;
    // Nobody needs the directory of a cluster with a planted bug.
    if let Some(directory) = bug.and_then(|_| report.directory.take()) {
        std::fs::remove_dir_all(directory)?;
    }
    Ok(report)
}
