//! Chooses the code for a resource's type.

use super::{
    access_key, alarm, alias, bus, group_members, identity_provider, inline_policy, key, managed_policy, parameter,
    parameter_policy, principal, replica_key, rotation_schedule, rule, secret, secret_policy, share, subscription,
    topic, trail,
};
use crate::apply::accounts::Account;
use anyhow::Result;
use template::{Attributes, Edit, Found, TypeName, Wanted};

/// Reads a resource. `None` if it does not exist.
pub(in crate::apply) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    match wanted.resource.kind.name {
        TypeName::Key => key::find(account, wanted, name).await,
        TypeName::ReplicaKey => replica_key::find(account, wanted, name).await,
        TypeName::Alias => alias::find(account, name).await,
        TypeName::Parameter => parameter::find(account, wanted, name).await,
        TypeName::Secret => secret::find(account, wanted, name).await,
        TypeName::SecretPolicy => secret_policy::find(account, name).await,
        TypeName::RotationSchedule => rotation_schedule::find(account, wanted, name).await,
        TypeName::ParameterPolicy => parameter_policy::find(account, name).await,
        TypeName::Share => share::find(account, name).await,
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
        TypeName::AccessKey => access_key::find(account, name).await,
        TypeName::GroupMembers => group_members::find(account, name).await,
        TypeName::IdentityProvider => identity_provider::find(account, wanted).await,
    }
}

/// Creates a resource. Returns the attributes that the cluster has chosen.
pub(in crate::apply) async fn create(
    account: &Account,
    wanted: &Wanted<'_>,
    name: &str,
    edits: &[Edit],
) -> Result<Attributes> {
    match wanted.resource.kind.name {
        TypeName::Key => key::create(account, wanted, name, edits).await,
        TypeName::ReplicaKey => replica_key::create(account, wanted, name, edits).await,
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
pub(in crate::apply) async fn change(
    account: &Account,
    wanted: &Wanted<'_>,
    name: &str,
    found: &Found,
    edits: &[Edit],
) -> Result<()> {
    match wanted.resource.kind.name {
        TypeName::Key | TypeName::ReplicaKey => key::change(account, wanted, name, edits).await,
        TypeName::Alias => alias::change(account, wanted, name).await,
        TypeName::Parameter => parameter::change(account, wanted, name, found, edits).await,
        TypeName::Secret => secret::change(account, name, edits).await,
        TypeName::SecretPolicy => secret_policy::put(account, wanted, name).await.map(drop),
        TypeName::RotationSchedule => rotation_schedule::put(account, wanted, name).await.map(drop),
        TypeName::ParameterPolicy => parameter_policy::put(account, wanted, name).await.map(drop),
        TypeName::Share => share::change(account, found, edits).await,
        TypeName::Topic => topic::change(account, name, edits.iter()).await,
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
