//! Dispatches each action on a resource to the module of its type.

use super::{
    access_key, activation, alarm, alias, authority, bus, certificate, group_members, identity_provider, inline_policy,
    key, managed_policy, parameter, parameter_policy, principal, replica_key, rotation_schedule, rule, secret,
    secret_policy, secret_target, share, subscription, topic, trail,
};
use crate::{Account, Physical};
use anyhow::Result;
use template::{Attributes, Edit, Found, TypeName, Wanted};

/// Reads a resource. `None` if it does not exist.
pub(crate) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    match wanted.resource.kind.name {
        TypeName::Key => key::find(account, wanted, key_id(wanted, name)).await,
        TypeName::ReplicaKey => replica_key::find(account, wanted, key_id(wanted, name)).await,
        TypeName::SecretTarget => secret_target::find(account, wanted, name).await,
        TypeName::Authority => authority::find(account, wanted, name).await,
        TypeName::IssuedCertificate => activation::find_certificate(account, wanted, name).await,
        TypeName::Activation => activation::find(account, wanted, name).await,
        TypeName::AuthorityPermission => authority::find_permission(account, wanted, name).await,
        TypeName::Certificate => certificate::find(account, wanted, name).await,
        TypeName::Alias => alias::find(account, name).await,
        TypeName::Parameter => parameter::find(account, wanted, name).await,
        TypeName::Secret => secret::find(account, wanted, name).await,
        TypeName::SecretPolicy => secret_policy::find(account, name).await,
        TypeName::RotationSchedule => rotation_schedule::find(account, wanted, name).await,
        TypeName::ParameterPolicy => parameter_policy::find(account, name).await,
        TypeName::Share => share::find(account, wanted, name).await,
        TypeName::Topic => topic::find(account, wanted, name).await,
        TypeName::TopicPolicy => topic::find_policy(account, wanted).await,
        TypeName::Subscription => subscription::find(account, wanted, name).await,
        TypeName::Bus => bus::find(account, wanted, name).await,
        TypeName::Rule => rule::find(account, wanted, name).await,
        TypeName::Alarm => alarm::find(account, wanted, name).await,
        TypeName::Trail => trail::find(account, wanted, name).await,
        TypeName::User => principal::USER.find(account, wanted, name).await,
        TypeName::Group => principal::GROUP.find(account, wanted, name).await,
        TypeName::Role => principal::ROLE.find(account, wanted, name).await,
        TypeName::InlinePolicy => inline_policy::find(account, wanted, name).await,
        TypeName::UserPolicy => principal::USER.find_policy(account, wanted, name).await,
        TypeName::GroupPolicy => principal::GROUP.find_policy(account, wanted, name).await,
        TypeName::RolePolicy => principal::ROLE.find_policy(account, wanted, name).await,
        TypeName::ManagedPolicy => managed_policy::find(account, wanted).await,
        TypeName::AccessKey => access_key::find(account, wanted, name).await,
        TypeName::GroupMembers => group_members::find(account, name).await,
        TypeName::IdentityProvider => identity_provider::find(account, wanted).await,
    }
}

/// Creates a resource. Returns the attributes that the cluster has chosen.
pub(crate) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<Attributes> {
    match wanted.resource.kind.name {
        TypeName::Key => key::create(account, wanted, name, edits).await,
        TypeName::ReplicaKey => replica_key::create(account, wanted, name, edits).await,
        TypeName::SecretTarget => secret_target::put(account, wanted, name).await,
        TypeName::Authority => authority::create(account, wanted, name).await,
        TypeName::IssuedCertificate => activation::issue(account, wanted, name).await,
        TypeName::Activation => activation::activate(account, wanted, name, edits).await,
        TypeName::AuthorityPermission => authority::create_permission(account, wanted, name).await,
        TypeName::Certificate => certificate::create(account, wanted, name).await,
        TypeName::Alias => alias::create(account, wanted, name).await,
        TypeName::Parameter => parameter::create(account, wanted, name).await,
        TypeName::Secret => secret::create(account, wanted, name, edits).await,
        TypeName::SecretPolicy => secret_policy::put(account, wanted, name).await,
        TypeName::RotationSchedule => rotation_schedule::put(account, wanted, name).await,
        TypeName::ParameterPolicy => parameter_policy::put(account, wanted, name).await,
        TypeName::Share => share::create(account, wanted, name).await,
        TypeName::Topic => topic::create(account, wanted, name, edits).await,
        TypeName::TopicPolicy => topic::put_policy(account, wanted).await,
        TypeName::Subscription => subscription::create(account, wanted, name).await,
        TypeName::Bus => bus::create(account, wanted, name, edits).await,
        TypeName::Rule => rule::create(account, wanted, name, edits).await,
        TypeName::Alarm => alarm::create(account, wanted, name).await,
        TypeName::Trail => trail::create(account, wanted, name, edits).await,
        TypeName::User => principal::USER.create(account, wanted, name, edits).await,
        TypeName::Group => principal::GROUP.create(account, wanted, name, edits).await,
        TypeName::Role => principal::ROLE.create(account, wanted, name, edits).await,
        TypeName::InlinePolicy => inline_policy::put(account, wanted, name).await,
        TypeName::UserPolicy => principal::USER.put_wanted_policy(account, wanted, name).await,
        TypeName::GroupPolicy => principal::GROUP.put_wanted_policy(account, wanted, name).await,
        TypeName::RolePolicy => principal::ROLE.put_wanted_policy(account, wanted, name).await,
        TypeName::ManagedPolicy => managed_policy::create(account, wanted, name, edits).await,
        TypeName::AccessKey => access_key::create(account, wanted, name).await,
        TypeName::GroupMembers => group_members::add(account, name, edits).await,
        TypeName::IdentityProvider => identity_provider::create(account, wanted).await,
    }
}

/// Changes the members of a resource that differ.
pub(crate) async fn change(
    account: &Account,
    wanted: &Wanted<'_>,
    name: &str,
    found: &Found,
    edits: &[Edit],
) -> Result<()> {
    match wanted.resource.kind.name {
        TypeName::Key | TypeName::ReplicaKey => key::change(account, wanted, key_id(wanted, name), edits).await,
        TypeName::SecretTarget => secret_target::put(account, wanted, name).await.map(drop),
        TypeName::Authority => authority::change(account, found, edits).await,
        TypeName::IssuedCertificate => Ok(()), // it has no member that can change
        TypeName::Activation => activation::activate(account, wanted, name, edits).await.map(drop),
        TypeName::AuthorityPermission => authority::recreate_permission(account, wanted, name).await,
        TypeName::Certificate => certificate::change(account, found, edits).await,
        TypeName::Alias => alias::change(account, wanted, name).await,
        TypeName::Parameter => parameter::change(account, wanted, name, found, edits).await,
        TypeName::Secret => secret::change(account, name, edits).await,
        TypeName::SecretPolicy => secret_policy::put(account, wanted, name).await.map(drop),
        TypeName::RotationSchedule => rotation_schedule::put(account, wanted, name).await.map(drop),
        TypeName::ParameterPolicy => parameter_policy::put(account, wanted, name).await.map(drop),
        TypeName::Share => share::change(account, found, edits).await,
        TypeName::Topic => topic::change(account, wanted, name, edits.iter().collect()).await,
        TypeName::TopicPolicy => topic::put_policy(account, wanted).await.map(drop),
        TypeName::Subscription => subscription::change(account, found, edits).await,
        TypeName::Bus => bus::change(account, name, found, edits).await,
        TypeName::Rule => rule::change(account, wanted, name, found, edits).await,
        TypeName::Alarm => alarm::change(account, wanted, name, found, edits).await,
        TypeName::Trail => trail::change(account, wanted, name, found, edits).await,
        TypeName::User => principal::USER.change(account, name, edits).await,
        TypeName::Group => principal::GROUP.change(account, name, edits).await,
        TypeName::Role => principal::ROLE.change(account, name, edits).await,
        TypeName::InlinePolicy => inline_policy::put(account, wanted, name).await.map(drop),
        TypeName::UserPolicy => principal::USER.put_wanted_policy(account, wanted, name).await.map(drop),
        TypeName::GroupPolicy => principal::GROUP.put_wanted_policy(account, wanted, name).await.map(drop),
        TypeName::RolePolicy => principal::ROLE.put_wanted_policy(account, wanted, name).await.map(drop),
        TypeName::ManagedPolicy => managed_policy::change(account, wanted, edits).await,
        TypeName::AccessKey => access_key::change(account, wanted, name, found).await,
        TypeName::GroupMembers => group_members::add(account, name, edits).await.map(drop),
        TypeName::IdentityProvider => identity_provider::change(account, wanted, edits).await,
    }
}

/// A managed stack remembers the id of a key. `apply` finds it by its alias.
fn key_id<'a>(wanted: &'a Wanted<'_>, alias: &'a str) -> &'a str {
    wanted.id.as_deref().filter(|_| wanted.is_managed).unwrap_or(alias)
}

/// Returns what a new resource waits for.
pub(crate) async fn awaited(account: &Account, created: &Physical) -> Result<Option<String>> {
    match created.kind().name {
        TypeName::Certificate => certificate::awaited(account, created).await,
        _ => Ok(None),
    }
}

/// Takes a resource away from the users, groups, roles or topics that it lists.
pub(crate) async fn detach(account: &Account, physical: &Physical) -> Result<()> {
    match physical.kind().name {
        TypeName::InlinePolicy => inline_policy::detach(account, physical).await,
        TypeName::ManagedPolicy => managed_policy::detach(account, physical).await,
        TypeName::GroupMembers => group_members::detach(account, physical).await,
        TypeName::TopicPolicy => topic::detach_policy(account, physical).await,
        _ => Ok(()),
    }
}

/// Deletes a resource after [`detach`].
pub(crate) async fn delete(account: &Account, physical: &Physical) -> Result<()> {
    let name = physical.address();
    let version = &physical.version;
    match physical.kind().name {
        TypeName::Key | TypeName::ReplicaKey => key::delete(account, physical).await,
        TypeName::Alias => alias::delete(account, name).await,
        TypeName::Parameter => parameter::delete(account, name).await,
        TypeName::ParameterPolicy => parameter_policy::delete(account, physical).await,
        TypeName::Secret => secret::delete(account, physical).await,
        TypeName::SecretPolicy => secret_policy::delete(account, name).await,
        TypeName::SecretTarget => secret_target::delete(account, physical).await,
        TypeName::RotationSchedule => rotation_schedule::delete(account, physical).await,
        TypeName::Authority => authority::delete(account, physical).await,
        TypeName::Activation => authority::disable(account, name).await,
        TypeName::AuthorityPermission => authority::delete_permission(account, name, &version.members).await,
        TypeName::Certificate => certificate::delete(account, physical).await,
        TypeName::Share => share::delete(account, physical).await,
        TypeName::Topic => topic::delete(account, name).await,
        TypeName::Subscription => subscription::unsubscribe(account, physical.id()).await,
        TypeName::Bus => bus::delete(account, name).await,
        TypeName::Rule => rule::delete(account, physical).await,
        TypeName::Alarm => alarm::delete(account, name).await,
        TypeName::Trail => trail::delete(account, name).await,
        TypeName::User => principal::USER.delete(account, physical).await,
        TypeName::Group => principal::GROUP.delete(account, physical).await,
        TypeName::Role => principal::ROLE.delete(account, physical).await,
        TypeName::UserPolicy => principal::USER.delete_policy(account, version.text("UserName"), name).await,
        TypeName::GroupPolicy => principal::GROUP.delete_policy(account, version.text("GroupName"), name).await,
        TypeName::RolePolicy => principal::ROLE.delete_policy(account, version.text("RoleName"), name).await,
        TypeName::ManagedPolicy => managed_policy::delete(account, physical).await,
        TypeName::AccessKey => access_key::delete(account, physical).await,
        TypeName::IdentityProvider => identity_provider::delete(account, physical).await,
        // An issued certificate is not revoked, as on AWS. Nothing is left of the others after `detach`.
        TypeName::IssuedCertificate | TypeName::InlinePolicy | TypeName::GroupMembers | TypeName::TopicPolicy => Ok(()),
    }
}
