//! Plays the scripts in accounts whose quota `storage-bytes` is 0. A rejected step is repeated without the quota, so that its script
//! goes on. Then a merge brings everything into a restored cluster whose accounts have no room either.

use super::Run;
use crate::sweeps::lost_writes::cases::Step;
use crate::sweeps::lost_writes::report;
use crate::sweeps::storage::{QUOTA, StorageRules};
use anyhow::{Context as _, Result, ensure};

impl Run<'_> {
    /// Fails if there are findings.
    pub(in crate::sweeps::lost_writes) async fn play_without_room(mut self) -> Result<()> {
        let rules = StorageRules::read()?;
        (0..self.players.len()).try_for_each(|player| self.set_limit(player, Some("0")))?;
        let start = self.histories.save("start.snapshot")?;
        self.restore_for_scripts(&start)?;
        let base = self.histories.save("base.snapshot")?;

        for player in 0..self.players.len() {
            let script = self.players[player].script;
            for step in &script.steps {
                if let Err(error) = self.try_without_room(player, step, &rules).await {
                    self.findings.push(format!("ABORTED at {}: {error:#}", step.call));
                    break;
                }
            }
            self.histories.active().check_bytes()?;
        }
        ensure!(self.findings.is_empty(), "{} findings:\n{}", self.findings.len(), self.findings.join("\n"));

        let file = self.histories.save("lost.snapshot")?;
        let survivor = self.histories.restore(&base, &[])?;
        survivor.check_bytes()?;
        let lines = report::summary(&report::merge(survivor, &file, &["--ignore-revocations"])?);
        ensure!(lines.contains("Merged") && !lines.contains(QUOTA), "the quota has stopped the merge:{lines}");
        survivor.check_bytes()
    }

    async fn try_without_room(&mut self, player: usize, step: &Step, rules: &StorageRules) -> Result<()> {
        if let Some(input) = step.input {
            // An input can create a resource, such as an account at an ACME endpoint.
            self.set_limit(player, None)?;
            input.compute(&mut self.players[player].fixture, &mut self.subscriber).await?;
            self.set_limit(player, Some("0"))?;
        }

        let played = self.players[player].play(step, &self.operations, &self.histories).await;
        let error = played.err().map(|error| format!("{error:#}"));
        if !step.prepares && !step.by_other_account {
            self.findings.extend(rules.judge(&step.call, error.as_deref()));
        }

        if let Some(error) = error {
            self.set_limit(player, None)?;
            self.players[player].play(step, &self.operations, &self.histories).await.context(error)?;
            self.set_limit(player, Some("0"))?;
        }
        Ok(())
    }

    fn set_limit(&self, player: usize, limit: Option<&str>) -> Result<()> {
        let account = self.players[player].fixture.account.id.as_str();
        let mut words = vec!["quota", if limit.is_some() { "set" } else { "reset" }, "--account", account, QUOTA];
        words.extend(limit);
        self.histories.original.operator(0, &words).map(drop)
    }
}
