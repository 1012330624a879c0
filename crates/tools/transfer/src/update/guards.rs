//! Reads the guards of the values that `copy` moves, and those of their copies. A denied read is no error: the planner names that guard.

use crate::describe::{Described, Reader, Response, parameter, secret};
use crate::note::{Fate, GuardName};
use crate::place::{Contents, Entry, Layout, Place};
use crate::plan::Home;
use crate::resource::{CURRENT, Content, Guard, History, Resource, ValueType, Version, customer_key};
use crate::{Error, Kind, Note, ReadError};
use api::CallError;
use proto::kms::v1::DescribeKeyRequest;
use proto::secretsmanager::v1::DescribeSecretRequest;
use std::collections::BTreeMap;

/// Values by their names within their place. A JSON secret has the empty name.
pub(super) type Resources = BTreeMap<String, Resource>;

/// The guards on both sides of an update.
pub(super) struct Guards {
    pub sources: Resources,
    /// Only those whose sources have a guard.
    pub copies: Resources,
    pub home: Home,
    pub notes: Vec<Note>,
}

impl Guards {
    /// Returns those of settings, which have none.
    pub fn none(place: &Place<'_>) -> Self {
        let home = Home::in_region(place.api.region());
        Self { sources: Resources::new(), copies: Resources::new(), home, notes: Vec::new() }
    }

    /// Reads the guards of the copies that exist. `sources` is complete.
    pub async fn read_copies(&mut self, to: &Place<'_>, current: &Contents) -> Result<(), Error> {
        let mut copies = Resources::new();
        for (name, _) in self.sources.iter().filter(|(_, source)| source.has_guards()) {
            let entry = current.entries.get(name).or(current.without_value.get(name));
            let copy = match to.layout {
                // Only its description shows whether a JSON secret exists without a value.
                Layout::Members => Some(resource_of(to, name, current.secret.as_ref().unwrap_or(&Entry::default()))),
                Layout::Parameters | Layout::Secrets => entry.map(|entry| resource_of(to, name, entry)),
            };
            copies.extend(copy.map(|copy| (name.clone(), copy)));
        }

        self.copies = read(to, copies).await?;
        self.copies.retain(|_, copy| copy.arn.is_some() || !copy.versions.is_empty());
        Ok(())
    }

    /// Names each key of a source by its ARN. A bare id or an alias would name another key, or none, in another account or Region.
    pub async fn resolve_keys(&mut self, from: &Place<'_>) -> Result<(), Error> {
        let mut arns: BTreeMap<String, Option<String>> = BTreeMap::new();
        for source in self.sources.values_mut() {
            let Guard::Known(Some(key)) = &mut source.key else { continue };
            if key.contains("alias/") {
                let subject = format!("{} {}", source.kind.name(), source.name);
                self.notes.push(Note::Guard { subject, guard: GuardName::Key(Some(key.clone())), fate: Fate::Aliased });
            } else if key.starts_with("arn:") {
                continue;
            }

            if !arns.contains_key(key.as_str()) {
                let request = DescribeKeyRequest { key_id: Some(key.clone()), ..Default::default() };
                let arn = match api::call(from.api, &request).await {
                    Ok(response) => response.key_metadata.and_then(|metadata| metadata.arn),
                    Err(error) if error.is("AccessDenied") => None,
                    Err(cause) => return Err(failed(from, ReadError::Value { name: key.clone(), cause })),
                };
                arns.insert(key.clone(), arn);
            }
            if let Some(arn) = arns[key.as_str()].clone() {
                *key = arn;
            }
        }
        Ok(())
    }
}

/// Adds the guards that the read of a place has not shown.
pub(super) async fn read(place: &Place<'_>, resources: Resources) -> Result<Resources, Error> {
    let reader = Reader::of_cluster(place.api);
    let (names, mut values): (Vec<String>, Vec<Described>) =
        resources.into_iter().map(|(name, resource)| (name, Ok(Some(resource)))).unzip();

    if place.kind() == Kind::Parameter {
        let reads = Reader::select(&values, |_, value| Some(parameter::read_tags(&value.name)));
        reader
            .extend(&mut values, reads, |value, response| unless_rejected(parameter::add_tags(value, response)))
            .await;
        let reads = Reader::select(&values, |_, value| parameter::read_policies(value));
        reader
            .extend(&mut values, reads, |value, response| unless_rejected(parameter::add_policies(value, response)))
            .await;
    } else {
        let reads = Reader::select(&values, |_, value| Some(secret::read_description(&value.name)));
        reader.extend(&mut values, reads, |value, response| unless_rejected(add_description(value, response))).await;
        let reads = Reader::select(&values, |_, value| (!value.versions.is_empty()).then(|| secret::read_keys(value)));
        reader.extend(&mut values, reads, secret::add_keys).await;
        let reads = Reader::select(&values, |_, value| secret::read_policy(value));
        reader.extend(&mut values, reads, |value, response| unless_rejected(secret::add_policy(value, response))).await;
    }

    let mut resources = Resources::new();
    for (name, value) in names.into_iter().zip(values) {
        let value = value.map_err(|cause| failed(place, ReadError::Value { name: place.full_name(&name), cause }))?;
        resources.extend(value.map(|value| (name, value)));
    }
    Ok(resources)
}

/// Describes a value by what the read of its place has shown. An entry without a version is a secret without a value.
pub(super) fn resource_of(place: &Place<'_>, name: &str, entry: &Entry) -> Resource {
    let labels = if place.kind() == Kind::Secret { vec![CURRENT.to_owned()] } else { Vec::new() };
    let version = Version { id: entry.version.clone(), labels, created: None, content: Some(content_of(entry)) };
    let is_key_listed = match place.layout {
        Layout::Parameters => entry.tier.is_some() || entry.value_type != ValueType::SecureString,
        Layout::Secrets => true,
        Layout::Members => false,
    };

    let mut resource = Resource {
        arn: entry.arn.clone(),
        versions: (!entry.version.is_empty()).then_some(version).into_iter().collect(),
        key: if is_key_listed { Guard::Known(customer_key(entry.key.clone())) } else { Guard::CannotSee },
        tags: Guard::CannotSee,
        ..Resource::new(place.kind(), &place.full_name(name), History::NotCarried)
    };
    resource.policies = parameter::policies_unread(&resource);
    resource
}

pub(super) fn content_of(entry: &Entry) -> Content {
    let Entry { value, value_type, tier, data_type, allowed_pattern, description, version: _, arn: _, key: _ } =
        entry.clone();
    Content { value, value_type, tier, data_type, allowed_pattern, description }
}

fn add_description(value: &mut Resource, response: Response<DescribeSecretRequest>) -> Result<(), CallError> {
    let Some(Resource { arn, key, tags, reserved_tags, is_replicated, .. }) =
        secret::from_description(&value.name, response)?
    else {
        return Ok(());
    };
    value.arn = arn;
    value.key = key;
    value.tags = tags;
    value.reserved_tags = reserved_tags;
    value.is_replicated = is_replicated;
    Ok(())
}

/// A guard whose read is rejected stays [`Guard::CannotSee`].
fn unless_rejected(added: Result<(), CallError>) -> Result<(), CallError> {
    match added {
        Err(CallError::Refused { .. }) => Ok(()),
        added => added,
    }
}

fn failed(place: &Place<'_>, cause: ReadError) -> Error {
    Error::Read { path: place.path.clone(), cause }
}
