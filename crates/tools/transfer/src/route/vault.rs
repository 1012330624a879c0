//! Vault as a source. The program reads its secrets, and this reads their copies.

use super::Obstacle;
use crate::Records;
use crate::describe::{Described, Reader, secret};
use crate::limits::TAGS_MAX;
use crate::plan::vault::successors;
use crate::plan::{Mode, Plan, plan};
use crate::resource::{Guard, History, Resource};
use api::Api;

/// The plan for one secret of Vault.
pub struct FromVault {
    /// It has no writes if the secret has no versions.
    pub plan: Result<Plan, Obstacle>,
    /// The keys of the tags for which the copy has no room.
    pub excess_tags: Vec<String>,
}

/// Returns a plan for each secret, in their order.
pub async fn from_vault(to: &dyn Api, sources: Vec<Resource>, records: &Records, mode: &Mode) -> Vec<FromVault> {
    let reader = Reader::of_cluster(to);
    let reads: Vec<_> = sources.iter().map(|source| secret::read_description(&source.name)).collect();
    let responses = reader.read(&reads).await;
    let mut copies: Vec<Described> = sources
        .iter()
        .zip(responses)
        .map(|(source, response)| secret::from_description(&source.name, response))
        .collect();

    let reads = Reader::select(&copies, |_, copy| (!copy.is_deleted).then(|| secret::read_value(&copy.name, None)));
    reader.extend(&mut copies, reads, secret::add_current_value).await;

    // The dates of all versions show whether the copy was rolled back.
    let reads = Reader::select(&copies, |index, copy| {
        let source = &sources[index];
        let History::Vault { origin } = source.history else { return None };
        let is_behind = !successors(copy.current()?, &source.versions, origin).is_empty();
        (is_behind && !copy.is_deleted).then(|| secret::read_versions(copy))
    });
    reader.extend(&mut copies, reads, secret::add_versions).await;

    let mut plans = Vec::new();
    for (mut source, copy) in sources.into_iter().zip(copies) {
        let excess_tags = take_excess_tags(&mut source, copy.as_ref().ok().and_then(Option::as_ref));
        let copy = copy.map_err(Obstacle::Read);
        let plan = copy.and_then(|copy| plan(&source, copy.as_ref(), records, mode).map_err(Obstacle::Conflict));
        plans.push(FromVault { plan, excess_tags });
    }
    plans
}

/// Vault allows more entries of custom metadata than a secret has tags.
fn take_excess_tags(source: &mut Resource, copy: Option<&Resource>) -> Vec<String> {
    let Guard::Known(tags) = &mut source.tags else { return Vec::new() };
    let present = match copy.map(|copy| &copy.tags) {
        Some(Guard::Known(present)) => present.keys().collect(),
        _ => Vec::new(),
    };

    let new = tags.keys().filter(|key| !present.contains(key));
    let excess: Vec<String> = new.skip(TAGS_MAX.saturating_sub(present.len())).cloned().collect();
    tags.retain(|key, _| !excess.contains(key));
    excess
}
