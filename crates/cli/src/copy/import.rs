//! `lockstep import`: copies parameters and secrets from AWS, once. A second import resumes where the first one stopped.

use super::servers::Servers;
use super::state::{Ends, State};
use super::vault;
use super::writer::{Sent, VALUES_PER_ROUND, Writer, explain};
use crate::args::Import;
use crate::output::{complain, note, print, warn};
use crate::progress;
use anyhow::{Context as _, Result};
use api::Api;
use std::collections::BTreeSet;
use std::process::ExitCode;
use transfer::plan::{Differences, Home};
use transfer::route::{Route, list};
use transfer::{Destination, Kind, Note, describe_change};

/// Exit code of a dry run that finds differences.
pub const DIFFERENT: u8 = 3;

/// Copies, or only lists the differences. Goes on after an error, so that one secret does not keep the others back.
///
/// # Errors
/// If the settings are invalid, or the source cannot be listed.
pub fn run(arguments: &Import) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    match &arguments.vault.from_vault {
        Some(path) => runtime.block_on(vault::run(arguments, path)),
        None => runtime.block_on(from_aws(arguments)),
    }
}

impl Import {
    pub(super) fn differences(&self) -> Differences {
        if self.overwrite { Differences::Overwrite } else { Differences::Reject }
    }

    pub(super) async fn load_state(&self, to: &dyn Api, source: &str, endpoint: &str, home: &Home) -> Result<State> {
        let profile = self.options.caller.profile.clone().or_else(|| std::env::var("AWS_PROFILE").ok());
        let destination = Destination::connect(to).await.with_context(|| format!("failed to call {endpoint}"))?;
        let cluster_id = destination.cluster_id.as_deref();
        State::load(self.state.as_deref(), &Ends { source, endpoint, home, cluster_id, profile: profile.as_deref() })
    }
}

struct Importer<'a> {
    route: Route<'a>,
    writer: Writer<'a, ()>,
    is_dry: bool,
    /// Paths and prefixes can overlap, and no value may be planned twice.
    listed: BTreeSet<(Kind, String)>,
    compared: usize,
    different: usize,
    failed: usize,
    change_ids: Vec<String>,
}

async fn from_aws(arguments: &Import) -> Result<ExitCode> {
    let servers = Servers::connect(&arguments.options).await?;
    let mut writer = Writer::new(&servers.to, arguments.dry_run, Note::IdentityPolicies);
    writer.state = Some(arguments.load_state(&servers.to, &servers.source, &servers.endpoint, &servers.home).await?);
    let mut importer = Importer {
        route: servers.route(&arguments.options, arguments.differences()),
        writer,
        is_dry: arguments.dry_run,
        listed: BTreeSet::new(),
        compared: 0,
        different: 0,
        failed: 0,
        change_ids: Vec::new(),
    };

    let mut listing = Ok(());
    for (kind, within) in arguments.options.selected() {
        listing = importer.add(kind, within).await;
        if listing.is_err() {
            break;
        }
    }
    // What was listed is copied, even if another list has failed.
    let sent = importer.writer.finish().await;
    importer.report(sent)?;
    listing?;

    let Importer { listed, compared, different, failed, change_ids, .. } = importer;
    if listed.is_empty() {
        warn("nothing was selected. Check the Region and the account of the source");
    }
    if different > 0 && !arguments.dry_run {
        note(&describe_change(&change_ids));
    }
    let done = if arguments.dry_run { "differ" } else { "copied" };
    note(&format!("{compared} compared, {different} {done}, {failed} failed"));
    Ok(match (failed, different) {
        (1.., _) => ExitCode::FAILURE,
        (0, 1..) if arguments.dry_run => DIFFERENT.into(),
        _ => ExitCode::SUCCESS,
    })
}

impl Importer<'_> {
    /// Plans the parameters below a path, or the secrets with a prefix.
    async fn add(&mut self, kind: Kind, within: Option<&str>) -> Result<()> {
        let listing = progress::waiting("Listing the source");
        let mut values = list(self.route.from, kind, within).await?;
        drop(listing);
        if let Some(within) = within.filter(|_| values.is_empty()) {
            self.writer.tell(Note::NothingSelected(kind, Some(within.to_owned())));
        }

        values.retain(|value| self.listed.insert((kind, value.name.clone())));
        for managed in values.extract_if(.., |value| value.is_managed()) {
            note(&format!("{} is left out: an AWS service manages it", managed.subject()));
        }
        self.compared += values.len();

        let progress_bar = progress::items(if kind == Kind::Secret { "Secrets" } else { "Parameters" }, values.len());
        for values in values.chunks(VALUES_PER_ROUND) {
            let plans = self.route.plan(values, self.writer.records()).await;
            progress_bar.suspend(|| {
                for (value, plan) in values.iter().zip(plans) {
                    match plan {
                        Ok(plan) => self.writer.push((), plan),
                        Err(obstacle) => self.fail(&explain(&value.subject(), &obstacle)),
                    }
                }
            });

            let sent = self.writer.send_if_full().await;
            progress_bar.suspend(|| self.report(sent))?;
            progress_bar.inc(values.len() as u64);
        }
        Ok(())
    }

    fn report(&mut self, sent: Vec<Sent<()>>) -> Result<()> {
        for sent in sent.iter().filter(|sent| !sent.plan.is_empty()) {
            if let Some(problem) = sent.problem() {
                self.fail(&format!("{}: {problem}", sent.plan.subject()));
                continue;
            }
            self.different += 1;
            self.change_ids.extend(sent.change_id.clone().filter(|id| !self.change_ids.contains(id)));
            let action = if self.is_dry { "would copy" } else { "copied" };
            print(&format!("{action} {} ({})", sent.plan.subject(), sent.plan.summary()))?;
        }
        Ok(())
    }

    fn fail(&mut self, problem: &str) {
        self.failed += 1;
        complain(problem);
    }
}
