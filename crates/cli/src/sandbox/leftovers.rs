//! Finds what other runs have left, and decides whether they have ended.
//!
//! A run that is cut off from the cluster looks like a crashed one, and cutting it off is what its user does. So a run is deleted only
//! after its lease has lapsed, or if the user names it.

use super::calls::{Listed, call, list_parameters};
use super::deletion::delete_run;
use super::limits::{ABANDONED_AFTER, RENEWAL_PAUSE, SILENCE_MIN};
use super::names::{Names, RunId, Tool};
use super::resources::Record;
use crate::output::{self, Output};
use crate::progress;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use jiff::Timestamp;
use proto::ssm::v1::GetParameterRequest;
use serde::Serialize;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// A run that has parameters in the cluster.
pub struct OtherRun {
    pub names: Names,
    /// The time since its last write.
    silence: Duration,
}

impl OtherRun {
    pub fn is_abandoned(&self) -> bool {
        self.silence > ABANDONED_AFTER
    }
}

pub async fn list(client: &Client, tool: &'static Tool) -> Result<Vec<OtherRun>> {
    // Taken first, so that a delay of this process makes no run look older.
    let now = Timestamp::now();
    let parameters = list_parameters(client, &format!("/{}", tool.prefix())).await?;
    Ok(group_by_run(tool, &parameters, now))
}

fn group_by_run(tool: &'static Tool, parameters: &[Listed], now: Timestamp) -> Vec<OtherRun> {
    let mut silences = BTreeMap::new();
    for parameter in parameters {
        let Some(id) = RunId::of_parameter(tool, &parameter.name) else { continue };
        let age_seconds = now.as_second() as f64 - parameter.last_modified_date;
        let age = Duration::try_from_secs_f64(age_seconds).unwrap_or_default();
        let silence = silences.entry(id).or_insert(age);
        *silence = age.min(*silence);
    }
    silences.into_iter().map(|(id, silence)| OtherRun { names: Names { tool, id }, silence }).collect()
}

/// Deletes another run by its record.
pub async fn delete(client: &Client, names: &Names) -> Result<()> {
    let record = read_record(client, names).await.with_context(|| format!("failed to read {}", names.record()))?;
    delete_run(client, names, &record).await
}

async fn read_record(client: &Client, names: &Names) -> Result<Record> {
    match call(client, &GetParameterRequest { name: Some(names.record()), with_decryption: None }).await {
        Ok(response) => Ok(serde_json::from_str(api::required(response.parameter, "Parameter")?.value())?),
        // A delayed write has created a parameter again after the run's own clean-up.
        Err(error) if error.is("ParameterNotFound") => Ok(Record::default()),
        Err(error) => Err(error.into()),
    }
}

#[derive(Default, Serialize)]
struct CleanUp {
    deleted: Vec<RunId>,
    kept: Vec<RunId>,
}

/// `--clean-up`.
pub async fn clean_up(client: &Client, tool: &'static Tool, named: Option<&RunId>, form: Output) -> Result<()> {
    let mut runs = list(client, tool).await?;
    if let Some(id) = named {
        runs.retain(|run| run.names.id == *id);
        ensure!(!runs.is_empty(), "there is no run {id} in this account and Region");
    }

    let say = |line: &str| if form == Output::Table { output::print(line) } else { Ok(()) };
    if runs.is_empty() {
        say("No run has left anything.")?;
    }

    let mut outcome = CleanUp::default();
    for run in runs {
        let id = run.names.id.clone();
        if named.is_some() {
            expect_silence(client, &run.names).await?;
        } else if !run.is_abandoned() {
            let seconds = run.silence.as_secs();
            let command = run.names.clean_up_command();
            say(&format!("Kept run {id}, which wrote {seconds} s ago. If it has crashed, run `{command}`."))?;
            outcome.kept.push(id);
            continue;
        }
        delete(client, &run.names).await?;
        say(&format!("Deleted the parameters and secrets of run {id}, and scheduled the deletion of its keys."))?;
        outcome.deleted.push(id);
    }

    if form == Output::Json {
        output::print_json_line(&outcome)?;
    }
    Ok(())
}

async fn expect_silence(client: &Client, names: &Names) -> Result<()> {
    let _progress = progress::waiting("Making sure that the run has ended");
    let path = names.parameter_path();
    let before = list_parameters(client, &path).await?;

    let deadline = Instant::now() + SILENCE_MIN;
    while Instant::now() < deadline {
        sleep(RENEWAL_PAUSE).await;
        let current = list_parameters(client, &path).await?;
        ensure!(current == before, "nothing was deleted: run {} is still writing", names.id);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOOL: Tool = Tool { command: "check", parameter_actions: &[], secret_actions: &[], key_actions: &[] };

    #[test]
    fn a_run_is_abandoned_an_hour_after_its_last_write() {
        let now = Timestamp::from_second(10_000).unwrap();
        for (ages, is_abandoned) in [([3_601, 9_000], true), ([9_000, 3_599], false), ([-9_000, 9_000], false)] {
            let parameters = ages.map(|age| Listed {
                name: format!("/lockstep-check/0123456789abcdef/{age}"),
                last_modified_date: f64::from(10_000 - age),
            });
            let verdicts: Vec<_> = group_by_run(&TOOL, &parameters, now).iter().map(OtherRun::is_abandoned).collect();
            assert_eq!(verdicts, [is_abandoned], "{ages:?}");
        }
    }
}
