//! Another place as a source.

use super::draft::{self, Wanted};
use super::guards::{self, Guards, Resources, resource_of};
use super::job::Job;
use super::names::Matching;
use super::options::Options;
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
    let (mut source, current) =
        try_join(from.read_source(Keep::Value, progress), to.read(Keep::Value, progress)).await?;
    if let Some(name) = selection.only.iter().find(|name| !source.entries.contains_key(*name)) {
        return Err(Error::NoSuchName { path: from.path.clone(), name: name.clone() });
    }
    source.entries.retain(|name, _| selection.only.is_empty() || selection.only.contains(name));

    let matching = Matching::new(to, source.entries.keys().map(String::as_str), &current.names());

    // Guards are read after values, so that no value is newer than the guards that it is copied with.
    let sources = guards::read(from, resources(from, &source)).await?;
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
    guards.read_copies(to, &current).await?;
    if guards.sources.values().any(|source| matches!(&source.policies, Guard::Known(policies) if !policies.is_empty()))
    {
        guards.home = Home::find(to.api).await.unwrap_or(guards.home);
    }

    if from.layout == Layout::Parameters && source.entries.values().any(|entry| entry.tier.is_none()) {
        guards.notes.push(Note::TiersUnseen);
    }
    let wanted = |(name, entry): (String, Entry)| Wanted {
        name: matching.destination_of(&name),
        entry,
        origin: from.path.clone(),
    };
    let wanted: Vec<Wanted> = source.entries.into_iter().map(wanted).collect();
    let mut job = draft::job(to, &current, &wanted, options, &guards, &matching).await?;
    if job.values() > 0 {
        job.notes.extend([Note::IdentityPolicies, Note::Labels]);
    }
    Ok(job)
}

fn resources(place: &Place<'_>, contents: &Contents) -> Resources {
    match &contents.secret {
        Some(secret) => Resources::from([(String::new(), resource_of(place, "", secret))]),
        None => contents.entries.iter().map(|(name, entry)| (name.clone(), resource_of(place, name, entry))).collect(),
    }
}
