//! The steps of a stack that a cluster manages. Each can be repeated after it was interrupted at any point.

use crate::{Account, resources};
use anyhow::{Context as _, Result, bail, ensure};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use template::{
    Attribute, Attributes, Change, Edit, Found, Identity, ResourceType, TypeName, Version, Wanted, compare,
    compare_versions,
};

/// What a stack remembers of a resource. It can contain a secret access key, so it has no Debug.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Physical {
    /// Such as `AWS::KMS::Key`.
    kind: String,
    /// [`Wanted::name`]
    pub name: String,
    /// [`Wanted::arn`]
    pub(crate) arn: Option<String>,
    /// The attributes that the cluster has chosen.
    attributes: BTreeMap<String, String>,
    /// Its properties.
    pub version: Version,
}

impl Physical {
    /// A resource that is about to be created.
    pub fn new(wanted: &Wanted<'_>, version: Version) -> Self {
        let (kind, name) = (wanted.resource.kind.aws_name.to_owned(), wanted.name.clone().unwrap_or_default());
        Self { kind, name, arn: wanted.arn.clone(), attributes: BTreeMap::new(), version }
    }

    /// Its type.
    ///
    /// # Panics
    /// If a later version has stored it. That needs a feature level, which this version does not run at.
    pub fn kind(&self) -> &'static ResourceType {
        ResourceType::find(&self.kind).expect("a stored type is known")
    }

    /// The attributes that the cluster has chosen.
    pub fn attributes(&self) -> Attributes {
        let known = |name| Some((name, Attribute::Text(self.attributes.get(name)?.clone())));
        self.kind().attribute_names().filter_map(known).collect()
    }

    /// Adds attributes.
    pub fn learn(&mut self, attributes: Attributes) {
        for (name, attribute) in attributes {
            if let Attribute::Text(text) = attribute {
                self.attributes.insert(name.to_owned(), text);
            }
        }
    }

    /// The `Ref` that the cluster has chosen, or else its name.
    pub(crate) fn id(&self) -> &str {
        self.attributes.get("Ref").unwrap_or(&self.name)
    }

    /// True if deleting one of the two deletes the other.
    pub fn is_same(&self, other: &Self) -> bool {
        self.kind == other.kind
            && match self.kind().identity() {
                Identity::Name | Identity::Id => self.id() == other.id(),
                Identity::Attachment => {
                    self.name == other.name && self.version.is_same_attachment(&other.version, self.kind())
                }
            }
    }
}

/// Creates a resource, and returns its attributes. After an error, [`Account::written`] says if it exists.
///
/// # Errors
/// If a call fails, or somebody else has a resource of this name.
pub async fn create(account: &Account, wanted: &Wanted<'_>) -> Result<Attributes> {
    let (kind, name) = (wanted.resource.kind, name(wanted)?);
    let service = if kind.aws_name.starts_with("AWS::IAM::") { "iam" } else { "" };
    let found = match kind.identity() {
        Identity::Name => resources::find(account, wanted, name).await?,
        // The creation is repeated, and gets its first response.
        Identity::Id | Identity::Attachment => None,
    };
    let Some(found) = found else {
        account.begin_creation();
        return resources::create(account, wanted, name, &edits(compare(wanted, None)?)).await;
    };
    // After the search, so that a late attempt of a previous leader counts.
    ensure!(account.has_created(service).await?, "Resource of type '{kind}' with identifier '{name}' already exists.");
    account.note_created(found.attributes.clone());
    let edits = edits(compare(wanted, Some(&found))?);
    if !edits.is_empty() {
        resources::change(account, wanted, name, &found, &edits).await?;
    }
    Ok(found.attributes)
}

/// Returns what a new resource waits for, or `None` if it is ready.
///
/// # Errors
/// If a call fails, or the resource will never be ready.
pub async fn awaited(account: &Account, created: &Physical) -> Result<Option<String>> {
    resources::awaited(account, created).await
}

/// Brings the `changed` properties of a resource to their wanted values. Returns the attributes that have changed with them.
///
/// # Errors
/// If a call fails, or the resource is gone.
pub async fn update(account: &Account, wanted: &Wanted<'_>, changed: &BTreeSet<String>) -> Result<Attributes> {
    let (kind, name) = (wanted.resource.kind, name(wanted)?);
    let found = match resources::find(account, wanted, name).await? {
        Some(found) => found,
        None if kind.identity() == Identity::Attachment => Found::default(),
        None => {
            bail!("Resource of type '{kind}' with identifier '{}' was not found.", wanted.id.as_deref().unwrap_or(name))
        }
    };
    let edits = compare_versions(wanted, &found, changed)?;
    if edits.is_empty() {
        return Ok(Attributes::new());
    }
    resources::change(account, wanted, name, &found, &edits).await?;
    let removed = edits.iter().map(|edit| {
        (edit.name.to_owned(), edit.removed.iter().map(|entry| (entry.clone(), ())).collect::<serde_json::Value>())
    });
    resources::detach(account, &Physical::new(wanted, Version { members: removed.collect(), ..Version::default() }))
        .await?;
    match kind.name {
        TypeName::Activation => Ok(resources::find(account, wanted, name).await?.unwrap_or_default().attributes),
        _ => Ok(Attributes::new()),
    }
}

/// Deletes a resource. One that is gone counts as deleted.
///
/// # Errors
/// If a call fails.
pub async fn delete(account: &Account, physical: &Physical) -> Result<()> {
    resources::detach(account, physical).await?;
    resources::delete(account, physical).await
}

fn name<'a>(wanted: &'a Wanted<'_>) -> Result<&'a str> {
    wanted.name.as_deref().context("its name is not known")
}

fn edits(change: Change) -> Vec<Edit> {
    match change {
        Change::Nothing => Vec::new(),
        Change::Create(edits) | Change::Update(edits) => edits,
    }
}
