//! `lockstep mirror`: keeps copies of parameters and secrets current, until it is stopped. Programs read the copies from the cluster,
//! even while the source is unavailable.

use super::servers::Servers;
use super::writer::{Sent, VALUES_PER_ROUND, Writer, explain};
use crate::args::{CopyOptions, Mirror};
use crate::output::{complain, note};
use crate::signals;
use anyhow::{Context as _, Result};
use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;
use std::time::Duration;
use tokio::time::Instant;
use transfer::plan::Differences;
use transfer::route::{Deletion, Listed, Route, list};
use transfer::{Kind, Note, Records};

/// Every so often, all copies are compared completely: labels and tags change without a new date.
const FULL_SYNC_INTERVAL: Duration = Duration::from_secs(60 * 60);

/// Mirrors until a signal ends the process.
///
/// # Errors
/// If the settings are invalid. With `--once`, also if a copy is not current.
pub fn run(arguments: &Mirror) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let mut memory = Memory::default();
        if arguments.once {
            let servers = Servers::connect(&arguments.options).await?;
            let is_current = sync(&servers, &arguments.options, &mut memory).await?;
            return Ok(if is_current { ExitCode::SUCCESS } else { ExitCode::FAILURE });
        }

        // A mirror may start before its servers do.
        Servers::check_settings(&arguments.options)?;
        tokio::select! {
            never = follow(arguments, &mut memory) => match never {},
            stopped = signals::stop() => stopped?,
        }
        Ok(ExitCode::SUCCESS)
    })
}

/// What one comparison leaves to the next.
#[derive(Default)]
struct Memory {
    /// List entries that need no work while they stay the same: those of the source whose copies are current, and
    /// those of the cluster that this mirror did not create.
    seen: BTreeMap<(Kind, String), Listed>,
    /// The notes that were printed.
    told: BTreeSet<Note>,
}

/// What a plan does, with the list entry that has caused it.
enum Change {
    Update(Listed),
    Deletion(Listed),
}

/// One comparison.
struct Round<'a> {
    route: Route<'a>,
    writer: Writer<'a, Change>,
    seen: &'a mut BTreeMap<(Kind, String), Listed>,
    /// Paths and prefixes can overlap, and no value may be planned twice.
    planned: BTreeSet<(Kind, String)>,
    is_current: bool,
}

async fn follow(arguments: &Mirror, memory: &mut Memory) -> std::convert::Infallible {
    let mut full_sync_at = Instant::now() + FULL_SYNC_INTERVAL;
    let mut last_round_failed = false;
    loop {
        // Read the settings again, because the profile may have a new temporary access key by now.
        let synced = match Servers::connect(&arguments.options).await {
            Ok(servers) => sync(&servers, &arguments.options, memory).await,
            Err(cause) => Err(cause),
        };
        match &synced {
            Ok(_) if last_round_failed => note("the source is back"),
            Ok(_) => {}
            Err(cause) => complain(&format!("failed to update the copies: {cause:#}")),
        }
        last_round_failed = synced.is_err();

        tokio::time::sleep(Duration::from_secs(arguments.every)).await;
        if Instant::now() >= full_sync_at {
            memory.seen.clear();
            full_sync_at = Instant::now() + FULL_SYNC_INTERVAL;
        }
    }
}

/// Brings all copies up to date. Returns false if one could not be.
async fn sync(servers: &Servers, options: &CopyOptions, memory: &mut Memory) -> Result<bool> {
    let mut writer = Writer::new(&servers.to, false, Note::IdentityPolicies);
    writer.told = std::mem::take(&mut memory.told);
    let route = servers.route(options, Differences::Revert);
    let mut round = Round { route, writer, seen: &mut memory.seen, planned: BTreeSet::new(), is_current: true };

    let mut listing = Ok(());
    for (kind, within) in options.selected() {
        listing = round.compare(kind, within).await;
        if listing.is_err() {
            break;
        }
    }
    // What was listed is copied, even if another list has failed.
    let sent = round.writer.finish().await;
    round.report(sent);

    // Each removal of a guard is reported, however often somebody adds it again.
    memory.told = round.writer.told;
    memory.told.retain(|note| !note.is_about_a_write());
    listing.map(|()| round.is_current)
}

impl Round<'_> {
    async fn compare(&mut self, kind: Kind, within: Option<&str>) -> Result<()> {
        let sources = list(self.route.from, kind, within).await.context("failed to list the source")?;
        let changed: Vec<Listed> =
            sources.iter().filter(|source| !source.is_managed() && self.takes(source)).cloned().collect();
        for values in changed.chunks(VALUES_PER_ROUND) {
            for (value, plan) in values.iter().zip(self.route.plan(values, &Records::new()).await) {
                match plan {
                    Ok(plan) => self.writer.push(Change::Update(value.clone()), plan),
                    Err(obstacle) => self.fail(&explain(&value.subject(), &obstacle)),
                }
            }
            let sent = self.writer.send_if_full().await;
            self.report(sent);
        }

        // Delete the copies whose source is gone, unless the source is empty: that is more likely the wrong account.
        let Some(mark) = sources.first().map(Listed::mirror_mark) else {
            self.writer.tell(Note::NothingSelected(kind, within.map(str::to_owned)));
            return Ok(());
        };
        let names: BTreeSet<&str> = sources.iter().map(|source| source.name.as_str()).collect();
        for copy in list(self.route.to, kind, within).await.context("failed to list the copies")? {
            if names.contains(copy.name.as_str()) || !self.takes(&copy) {
                continue;
            }
            match self.route.plan_deletion(&copy, &mark).await {
                Ok(Deletion::Planned(plan)) => self.writer.push(Change::Deletion(copy), *plan),
                Ok(Deletion::NotOurs) => drop(self.seen.insert(key(&copy), copy)),
                Ok(Deletion::SourceExists) => {}
                Err(cause) => self.fail(&format!("{}: {cause}", copy.subject())),
            }
        }
        Ok(())
    }

    /// True if an entry has changed since it was seen, and this is its first turn in this round.
    fn takes(&mut self, listed: &Listed) -> bool {
        self.seen.get(&key(listed)) != Some(listed) && self.planned.insert(key(listed))
    }

    fn report(&mut self, sent: Vec<Sent<Change>>) {
        for sent in sent {
            let subject = sent.plan.subject();
            match (sent.problem(), sent.item) {
                (Some(problem), _) => self.fail(&format!("{subject}: {problem}")),
                (None, Change::Update(source)) => {
                    if !sent.plan.is_empty() {
                        note(&format!("copied {subject} ({})", sent.plan.summary()));
                    }
                    self.seen.insert(key(&source), source);
                }
                (None, Change::Deletion(copy)) => {
                    note(&format!("{subject}: deleted"));
                    self.seen.remove(&key(&copy));
                }
            }
        }
    }

    fn fail(&mut self, problem: &str) {
        self.is_current = false;
        complain(problem);
    }
}

fn key(listed: &Listed) -> (Kind, String) {
    (listed.kind, listed.name.clone())
}
