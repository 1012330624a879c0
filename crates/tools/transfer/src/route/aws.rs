//! A server with AWS's API as a source. Guards are read after values, so that no value is newer than the guards that it is copied with.

use super::Obstacle;
use super::listed::Listed;
use crate::describe::{Described, Reader, parameter, secret};
use crate::plan::{Differences, Mode, Plan, plan};
use crate::resource::{CURRENT, Guard, MIRROR_TAG_KEY, PREVIOUS, Resource, Version};
use crate::{Kind, Records};
use api::Api;

/// A source and the server of its copies.
pub struct Route<'a> {
    /// The source.
    pub from: &'a dyn Api,
    /// The destination.
    pub to: &'a dyn Api,
    /// With [`Differences::Revert`], each copy gets the mirror's tag.
    pub mode: Mode,
}

/// The values of one kind on both sides, in the order of their list.
struct Sides {
    sources: Vec<Described>,
    copies: Vec<Described>,
}

impl Route<'_> {
    /// Returns a plan for each listed value of the source. All are of one kind.
    pub async fn plan(&self, listed: &[Listed], records: &Records) -> Vec<Result<Plan, Obstacle>> {
        let Sides { sources, copies } = match listed.first().map(|first| first.kind) {
            None => return Vec::new(),
            Some(Kind::Parameter) => self.parameters(listed).await,
            Some(Kind::Secret) => self.secrets(listed).await,
        };

        let sides = sources.into_iter().zip(copies);
        listed.iter().zip(sides).map(|(listed, (source, copy))| self.compare(listed, source, copy, records)).collect()
    }

    fn compare(
        &self,
        listed: &Listed,
        source: Described,
        copy: Described,
        records: &Records,
    ) -> Result<Plan, Obstacle> {
        let gone = || api::rejected("ResourceNotFoundException", "The source lists it, but does not return it.");
        let source = source.map_err(Obstacle::Read)?.filter(|source| !source.is_deleted);
        let mut source = source.ok_or_else(gone).map_err(Obstacle::Read)?;
        let copy = copy.map_err(Obstacle::Read)?;

        // KMS keys cannot be copied.
        source.key = source.key.not_carried();
        if let (Differences::Revert, Guard::Known(tags)) = (self.mode.differences, &mut source.tags) {
            tags.insert(MIRROR_TAG_KEY.to_owned(), listed.mirror_mark());
        }
        plan(&source, copy.as_ref(), records, &self.mode).map_err(Obstacle::Conflict)
    }

    async fn parameters(&self, listed: &[Listed]) -> Sides {
        let (from, to) = (Reader::of_aws(self.from), Reader::of_cluster(self.to));
        let histories: Vec<_> = listed.iter().map(|listed| parameter::read_history(&listed.name)).collect();

        let mut sources = Vec::new();
        for (listed, response) in listed.iter().zip(from.read(&histories).await) {
            let key = Guard::Known(parameter::keys_of_history(&response));
            let complete = |source: Resource| Resource {
                arn: listed.arn(),
                parameter_policies: listed.parameter().and_then(|entry| parameter::parameter_policies(&entry.policies)),
                policies: parameter::policies_unread(&source),
                key,
                ..source
            };
            sources.push(parameter::from_history(&listed.name, response).map(|source| source.map(complete)));
        }
        let reads = Reader::select(&sources, |_, source| Some(parameter::read_tags(&source.name)));
        from.extend(&mut sources, reads, parameter::add_tags).await;

        // Carrying a parameter's policy would need new permissions, so it is only looked at.
        let reads = Reader::select(&sources, |_, source| parameter::read_policies(source));
        from.extend(&mut sources, reads, |source, response| parameter::add_policies(source, response).or(Ok(()))).await;
        for source in sources.iter_mut().flatten().flatten() {
            source.policies = source.policies.clone().not_carried();
        }

        let responses = to.read(&histories).await;
        let mut copies: Vec<Described> = listed
            .iter()
            .zip(responses)
            .map(|(listed, history)| parameter::from_history(&listed.name, history))
            .collect();
        let reads = Reader::select(&copies, |_, copy| Some(parameter::read_tags(&copy.name)));
        to.extend(&mut copies, reads, parameter::add_tags).await;
        Sides { sources, copies }
    }

    async fn secrets(&self, listed: &[Listed]) -> Sides {
        let (from, to) = (Reader::of_aws(self.from), Reader::of_cluster(self.to));
        let mut sources = describe_secrets(from, listed).await;
        let mut copies = describe_secrets(to, listed).await;

        // The copy may have a version without its stage. Its value cannot be written again, but it can get a stage.
        let reads = Reader::select(&copies, |index, copy| {
            let lacks_version = existing(&sources[index])?.versions.iter().any(|version| !has(copy, version));
            lacks_version.then(|| secret::read_versions(copy))
        });
        to.extend(&mut copies, reads, secret::add_versions).await;

        // A current version that the source does not know means that somebody has changed the copy.
        let reads = Reader::select(&sources, |index, source| {
            let current = existing(&copies[index])?.current()?;
            (self.mode.differences == Differences::Reject && !has(source, current))
                .then(|| secret::read_versions(source))
        });
        from.extend(&mut sources, reads, secret::add_versions).await;
        add_values(from, &mut sources, &copies).await;

        let has_value = |source: &Resource| source.versions.iter().any(|version| version.content.is_some());
        let reads = Reader::select(&sources, |_, source| has_value(source).then(|| secret::read_keys(source)));
        from.extend(&mut sources, reads, secret::add_keys).await;

        let reads = Reader::select(&sources, |_, source| secret::read_policy(source));
        from.extend(&mut sources, reads, secret::add_policy).await;
        let reads = Reader::select(&copies, |_, copy| secret::read_policy(copy));
        to.extend(&mut copies, reads, |copy, response| match secret::add_policy(copy, response) {
            Err(error) if error.is("AccessDenied") => Ok(()),
            added => added,
        })
        .await;
        Sides { sources, copies }
    }
}

async fn describe_secrets(reader: Reader<'_>, listed: &[Listed]) -> Vec<Described> {
    let reads: Vec<_> = listed.iter().map(|listed| secret::read_description(&listed.name)).collect();
    let responses = reader.read(&reads).await;
    listed.iter().zip(responses).map(|(listed, response)| secret::from_description(&listed.name, response)).collect()
}

/// Reads the value of each version that is to be copied.
async fn add_values(from: Reader<'_>, sources: &mut [Described], copies: &[Described]) {
    let mut needed = Vec::new();
    for (index, (source, copy)) in sources.iter().zip(copies).enumerate() {
        let (Ok(Some(source)), Ok(copy)) = (source, copy) else { continue };
        let versions = source.versions.iter().filter(|version| is_needed(version, source, copy.as_ref()));
        needed.extend(
            versions.map(|version| (index, version.id.clone(), secret::read_value(&source.name, Some(&version.id)))),
        );
    }
    let reads: Vec<_> = needed.iter().map(|(_, _, read)| read.clone()).collect();
    let responses = from.read(&reads).await;

    for ((index, id, _), response) in needed.into_iter().zip(responses) {
        let Ok(Some(source)) = &mut sources[index] else { continue };
        let position = source.versions.iter().position(|version| version.id == id).expect("it was selected there");
        match response {
            Ok(response) => source.versions[position].content = Some(secret::content(response)),
            // A rotation labels its version before the function gives it a value.
            Err(error) if error.is("ResourceNotFound") && !source.versions[position].has(CURRENT) => {
                source.versions.remove(position);
            }
            Err(error) => sources[index] = Err(error),
        }
    }
}

/// The previous version is copied only on the way to a new current one.
fn is_needed(version: &Version, source: &Resource, copy: Option<&Resource>) -> bool {
    let current_id = |secret: &Resource| secret.current().map(|current| current.id.clone());
    let is_current = copy.and_then(current_id) == current_id(source);
    let has_needed_stage = version.labels.iter().any(|stage| stage != PREVIOUS || !is_current);
    has_needed_stage && !copy.is_some_and(|copy| has(copy, version))
}

fn has(secret: &Resource, version: &Version) -> bool {
    secret.versions.iter().any(|own| own.id == version.id)
}

fn existing(described: &Described) -> Option<&Resource> {
    described.as_ref().ok()?.as_ref()
}
