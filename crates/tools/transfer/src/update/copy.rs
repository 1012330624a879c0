//! Another place as a source.

use super::draft::{self, Goal, Wanted};
use super::guards::{self, Guards, Resources, resource_of};
use super::job::Job;
use super::names::Matching;
use super::options::Options;
use super::prune;
use crate::place::{Contents, Entry, Keep, Layout, Place};
use crate::plan::Home;
use crate::resource::Guard;
use crate::{Error, Note, Progress};
use futures::future::try_join;
use std::collections::BTreeSet;

/// What is copied.
#[derive(Debug, Clone, Default)]
pub struct Selection {
    /// Names within the source. Empty for all.
    pub only: BTreeSet<String>,
    /// Whether the copies get the tags, resource policies and keys of their sources. Otherwise the job's notes name those.
    pub with_guards: bool,
}

/// Reads both places, and plans the writes after which `to` has the current values of `from`. `progress` counts the values that are read.
///
/// # Errors
/// [`Error::InvalidOptions`], [`Error::Read`], [`Error::EmptySource`], [`Error::NoSuchName`], [`Error::Destination`]
pub async fn copy<'a>(
    from: &Place<'_>,
    to: &Place<'a>,
    selection: &Selection,
    options: &Options,
    progress: Progress<'_>,
) -> Result<Job<'a>, Error> {
    from.check_layout(to)?;
    if options.prunes && !selection.only.is_empty() {
        return Err(Error::InvalidOptions("--prune needs all names of the source"));
    }
    let (mut source, current) =
        try_join(from.read_source(Keep::Value, progress), to.read(Keep::Value, progress)).await?;
    if let Some(name) = selection.only.iter().find(|name| !source.entries.contains_key(*name)) {
        return Err(Error::NoSuchName { path: from.path.clone(), name: name.clone() });
    }
    source.entries.retain(|name, _| selection.only.is_empty() || selection.only.contains(name));

    let matching = Matching::new(to, source.entries.keys().map(String::as_str), &current.names());
    let guards = Sides { from, source: &source, to, current: &current }.guards(&matching, selection, options).await?;

    let wanted = |(name, entry): (&String, &Entry)| Wanted {
        name: matching.destination_of(name),
        entry: entry.clone(),
        origin: from.path.clone(),
    };
    let mut goal = Goal { wanted: source.entries.iter().map(wanted).collect(), removed: Vec::new() };
    if options.prunes {
        // A secret without a value is not copied, but the source has its name.
        let kept = source.names().iter().map(|name| matching.destination_of(name)).collect();
        goal.removed = prune::removed(to, &current, &goal.wanted, &kept)?;
        prune::check_source(&source, &current, &goal.removed)?;
    }

    let mut job = draft::job(to, &current, &goal, options, &guards, &matching);
    job.connect(to.api).await?;
    Ok(job)
}

/// The places of a copy, each with what was read of it.
pub(super) struct Sides<'a> {
    pub from: &'a Place<'a>,
    /// Only the values that are copied.
    pub source: &'a Contents,
    pub to: &'a Place<'a>,
    pub current: &'a Contents,
}

impl Sides<'_> {
    /// Reads the guards. That comes after the values, so that no value is newer than the guards that it is copied with.
    pub async fn guards(self, matching: &Matching, selection: &Selection, options: &Options) -> Result<Guards, Error> {
        let Self { from, source, to, current } = self;
        let sources = guards::read(from, resources(from, source)).await?;
        let sources = sources.into_iter().map(|(name, resource)| (matching.destination_of(&name), resource)).collect();
        let mut guards = Guards { sources, ..Guards::none(to) };
        for source in guards.sources.values_mut() {
            if !selection.with_guards {
                source.tags = source.tags.clone().not_carried();
                source.policies = source.policies.clone().not_carried();
            }
            if !selection.with_guards || options.key.is_some() {
                source.key = source.key.clone().not_carried();
            }
        }
        guards.resolve_keys(from).await?;
        guards.read_copies(to, current).await?;
        if guards
            .sources
            .values()
            .any(|source| matches!(&source.policies, Guard::Known(policies) if !policies.is_empty()))
        {
            guards.home = Home::find(to.api).await.unwrap_or(guards.home);
        }

        if from.layout == Layout::Parameters && source.entries.values().any(|entry| entry.tier.is_none()) {
            guards.notes.push(Note::TiersUnseen);
        }
        Ok(guards)
    }
}

fn resources(place: &Place<'_>, contents: &Contents) -> Resources {
    match &contents.secret {
        Some(secret) => Resources::from([(String::new(), resource_of(place, "", secret))]),
        None => contents.entries.iter().map(|(name, entry)| (name.clone(), resource_of(place, name, entry))).collect(),
    }
}
