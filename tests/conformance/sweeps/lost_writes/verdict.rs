//! Decides whether a merge has done right by one lost write.

use super::cases::Step;
use super::facts::Facts;
use super::histories::Node;
use super::player::{Played, Player};
use super::report::{Line, State};
use crate::sweeps::rules::{Patterns, matches};
use anyhow::{Result, ensure};

/// A write that the original cluster has made.
pub(super) struct LostWrite<'a> {
    pub(super) step: &'a Step,
    /// The index of its player.
    pub(super) player: usize,
    pub(super) played: Played,
    /// What the reads show there.
    pub(super) written: Facts,
}

/// The cluster that has lost a write, after the merge.
pub(super) struct Survivor<'a> {
    pub(super) node: Node<'a>,
    /// What the reads showed before the merge.
    pub(super) unmerged: Facts,
    /// The merge's lines about the write.
    pub(super) lines: Vec<&'a Line>,
}

/// The right ways to deal with a lost write.
#[derive(Debug)]
pub(super) enum Verdict {
    Named,
    Repeated,
    Harmless,
}

impl LostWrite<'_> {
    /// Fails with a finding.
    pub(super) async fn judge(
        &self,
        survivor: &Survivor<'_>,
        player: &Player<'_>,
        volatile: &Patterns,
    ) -> Result<Verdict> {
        let step = self.step;
        let lines = &survivor.lines;

        // A call that has changed nothing would pass every later check.
        let lost = self.written.differences(&survivor.unmerged, volatile);
        ensure!(!lost.is_empty() || step.unseen.is_some(), "NO EFFECT: no read shows the write");

        ensure!(lines.iter().all(|line| line.state != State::Failed), "FAILED to merge");
        if lines.is_empty() && step.harmless.is_some() {
            return Ok(Verdict::Harmless);
        }
        ensure!(!lines.is_empty(), "DROPPED without a line{}", lost.summary());
        if let Some(name) = &step.named {
            let name = player.fixture.expand_string(name);
            ensure!(lines.iter().any(|line| matches(&name, &line.name)), "NOT NAMED as {name}");
        }
        if lines.iter().any(|line| line.state == State::Manual) {
            return Ok(Verdict::Named);
        }

        // Every line says `merged`, so the cluster has to show the write.
        if let Some(code) = &step.then_fails_with {
            let response = player.facts([&self.played.call], survivor.node).await?;
            ensure!(response.has(&format!("*/error={code}")), "NOT REPEATED: the call does not fail with {code}");
            return Ok(Verdict::Repeated);
        }
        let merged = player.facts(&self.played.reads, survivor.node).await?;
        let missing = lost.intersection(&self.written.differences(&merged, &step.may_differ));
        ensure!(missing.is_empty(), "NOT REPEATED in full{}", missing.summary());
        if let Some(fact) = &step.repeated_as {
            let fact = player.fixture.expand_string(fact);
            ensure!(merged.has(&fact) && !survivor.unmerged.has(&fact), "NOT REPEATED as {fact}");
        }
        ensure!(!merged.differences(&survivor.unmerged, volatile).is_empty(), "NOT REPEATED: no read shows the merge");
        Ok(Verdict::Repeated)
    }
}
