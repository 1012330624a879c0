//! Creates, updates and deletes single resources for the CloudFormation service. Each step can be retried after it was
//! interrupted at any point.
//!
//! [`Wanted`] is a resource's state in the template, [`Found`] its live state, and [`Physical`] the stack's record.
//! A *setting* is something that one resource puts on another, such as a secret's policy.

use crate::account::if_permitted;
use crate::custody::{self, Custody};
use crate::{Account, CallError, Physical, Prior, resources};
use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use template::{Attributes, Change, Edit, Found, Identity, TypeName, Version, Wanted, compare, compare_versions};

/// Reads what a new resource would overwrite, and returns the settings that exist with their values.
///
/// # Errors
/// If a call fails.
pub async fn inspect_new(
    account: &Account,
    wanted: &Wanted<'_>,
    new: &mut Physical,
) -> Result<BTreeMap<String, Value>> {
    wanted.check_known()?;
    if new.kind().identity() == Identity::Name || new.settings().is_empty() {
        return Ok(BTreeMap::new());
    }

    if new.kind().aws_name.starts_with("AWS::SecretsManager::") {
        new.arn = resources::secret_arn(account, &new.name).await?;
    }
    let found = resources::find(account, wanted, new.address()).await?;
    resources::read_settings(account, new, found.as_ref()).await
}

/// Reads a resource before its change to `next`. Adds its state to `prior`, and returns the settings that exist.
///
/// # Errors
/// If a call fails, the resource is gone, or the change is not possible.
pub async fn inspect(
    account: &Account,
    wanted: &Wanted<'_>,
    next: &Physical,
    prior: &mut Prior,
) -> Result<BTreeMap<String, Value>> {
    let protection = custody::read(account, next, None).await?;
    let found = find_own(account, wanted, next).await?;
    let settings = resources::read_settings(account, next, found.as_ref()).await?;
    let found = found.unwrap_or_default();
    template::check_changeable(wanted, &found)?;

    if let Some(protection) = protection {
        // The key must be that of the value which was found.
        let after = custody::read(account, next, None).await?;
        let is_unchanged = after.is_some_and(|after| after.current == protection.current);
        ensure!(is_unchanged, CallError::NoAnswer("the value has just changed".to_owned()));
        prior.record_value(wanted, next, &found, protection);
    }

    if resources::has_document_per_holder(next) {
        let mut previous = next.clone();
        previous.version = wanted.previous.clone();
        prior.record_documents(&settings);
        prior.record_documents(&resources::read_settings(account, &previous, None).await?);
    } else {
        prior.record(&found, &compare_versions(wanted, &found)?);
    }
    Ok(settings)
}

/// Records the fingerprint that distinguishes a new resource from later ones with the same name.
///
/// # Errors
/// If a call fails.
pub async fn identify(account: &Account, created: &mut Physical) -> Result<()> {
    created.fingerprint = if_permitted(resources::fingerprint(account, created).await)?.flatten();
    Ok(())
}

/// Creates a resource, and returns its attributes. After an error, [`Account::written`] says if it exists.
///
/// # Errors
/// If a call fails, or somebody else has a resource of this name.
pub async fn create(account: &Account, wanted: &Wanted<'_>) -> Result<Attributes> {
    wanted.check_known()?;
    let kind = wanted.resource.kind;
    let name = name(wanted)?;
    // `has_created` only needs to tell IAM from other services, because the first Region handles all calls to IAM.
    let service = if kind.aws_name.starts_with("AWS::IAM::") { "iam" } else { "" };

    let found = match kind.identity() {
        Identity::Name => resources::find(account, wanted, name).await?,
        // These need no search: a retry repeats the creating call, and gets the response of the first attempt.
        Identity::Id | Identity::Attachment => None,
    };
    let Some(found) = found else {
        account.begin_creation();
        return resources::create(account, wanted, name, &edits(compare(wanted, None)?)).await;
    };

    // The resource is the stack's only if an earlier attempt has created it. This is asked after the search, so that
    // a late attempt of a previous leader counts.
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

/// Brings the changed properties of a resource to their wanted values. Returns the attributes that have changed with them.
///
/// # Errors
/// If a call fails, the resource is gone, or `custody` does not allow the write of its value.
pub async fn update(
    account: &Account,
    wanted: &Wanted<'_>,
    live: &Physical,
    custody: &Custody<'_>,
) -> Result<Attributes> {
    let kind = wanted.resource.kind;
    let name = live.address();
    let protection = custody::read(account, live, None).await?;
    let mut found = find_own(account, wanted, live).await?.unwrap_or_default();
    let edits = compare_versions(wanted, &found)?;
    if edits.is_empty() {
        return Ok(Attributes::new());
    }

    let mut condition = None;
    if let Some(protection) = protection {
        let change = custody::Change { wanted, physical: live, edits: &edits, live: protection };
        condition = custody.check(account, &change, &mut found).await?;
    }
    resources::change(&account.with_condition(condition), wanted, name, &found, &edits).await?;

    // `detach` takes a resource, so describe the removed entries as one that has only these.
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

/// Deletes a resource. One that is gone counts as deleted. The settings in `shared` stay for other resources.
///
/// # Errors
/// If a call fails.
pub async fn delete(account: &Account, physical: &Physical, shared: &BTreeSet<String>) -> Result<()> {
    if !is_own(account, physical).await? || physical.is_spared(shared) {
        return Ok(());
    }

    let mut physical = physical.clone();
    if physical.kind().identity() == Identity::Attachment {
        physical.version = physical.removable(shared);
    }
    resources::detach(account, &physical).await?;
    resources::delete(account, &physical).await
}

/// Reads the resource that the stack has created. Only an attachment may be missing.
async fn find_own(account: &Account, wanted: &Wanted<'_>, live: &Physical) -> Result<Option<Found>> {
    let kind = live.kind();
    let found = resources::find(account, wanted, live.address()).await?;
    let exists = kind.identity() == Identity::Attachment || (found.is_some() && is_own(account, live).await?);
    ensure!(exists, "Resource of type '{kind}' with identifier '{}' was not found.", live.id());
    Ok(found)
}

/// False if the resource was deleted. Its name may then be somebody else's.
///
/// # Errors
/// If a call fails.
pub async fn is_own(account: &Account, physical: &Physical) -> Result<bool> {
    if physical.fingerprint.is_none() {
        return Ok(true);
    }
    // Without the permission to read the fingerprint, the resource counts as the stack's.
    let current = if_permitted(resources::fingerprint(account, physical).await)?;
    Ok(current.is_none_or(|current| current == physical.fingerprint))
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
