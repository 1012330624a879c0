//! Keeps the references between the rows of an account intact when a merge replaces one. Operations rely on them.

use crate::account_alias::owner_key;
use crate::aws_managed;
use crate::entity::Entity;
use crate::tables::state::{AccountAliasRecord, AliasOwnerRecord, RowState};
use crate::tables::{
    self, CredentialRecord, InstanceProfileRecord, MfaDeviceRecord, PolicyRecord, PolicyUse, named_key,
};
use prost::Message;
use state_machine::{AccountId, Key, Table, View, get_message};

/// Why a row cannot be replaced.
#[derive(Debug, thiserror::Error)]
pub(super) enum Obstacle {
    #[error("it needs {0}, which is missing here or is another one")]
    Needs(String),
    #[error("it is still in use here")]
    InUse,
    #[error("another account has it")]
    Taken,
}

pub(super) struct References<'a> {
    pub view: &'a dyn View,
    /// The tables that new rows come from.
    pub source: &'a dyn View,
    pub account: &'a AccountId,
}

impl References<'_> {
    /// The rows to write, in order, so that a row becomes `next`.
    pub fn replace(&self, next: &RowState) -> Result<Vec<RowState>, Obstacle> {
        let previous = RowState::read(self.view, &next.key);
        if self.is_in_use(&previous, next) {
            return Err(Obstacle::InUse);
        }
        if self.other_owner(next).is_some() {
            return Err(Obstacle::Taken);
        }

        let mut rows = match next.table() {
            Table::IamUsers | Table::IamGroups | Table::IamRoles => return self.replace_entity(&previous, next),
            Table::IamCredentials | Table::IamMfaDevices => self.update_users(&previous, next)?,
            Table::IamInstanceProfiles => self.update_roles(&previous, next)?,
            _ => Vec::new(),
        };
        rows.push(next.clone());
        Ok(rows)
    }

    /// True if other rows refer to `previous`, and `next` does not stand in for it.
    fn is_in_use(&self, previous: &RowState, next: &RowState) -> bool {
        let has_rows = |prefix: Key| !self.view.scan(prefix.as_bytes(), &[], 1).is_empty();
        if previous.table() == Table::IamPolicies {
            let arn = |row: &RowState| row.record::<PolicyRecord>().map(|policy| policy.arn);
            let is_attached = arn(previous).is_some_and(|arn| has_rows(tables::policy_uses_key(self.account, &arn)));
            return is_attached && arn(previous) != arn(next);
        }

        match previous.entity() {
            Some(Entity::User(user)) if previous.entity_id() != next.entity_id() => {
                !user.access_keys.is_empty() || !user.mfa_devices.is_empty()
            }
            Some(Entity::Group(group)) if next.value.is_none() => {
                has_rows(tables::members_key(self.account, &group.name))
            }
            Some(Entity::Role(role)) if next.value.is_none() => role.instance_profiles > 0,
            _ => false,
        }
    }

    /// The other account that has the access key or alias in the row.
    fn other_owner(&self, row: &RowState) -> Option<String> {
        let owner = match row.table() {
            Table::IamCredentials => {
                tables::account_of(self.view, &row.record::<CredentialRecord>()?.access_key_id)?.to_string()
            }
            Table::IamAccountAliases => {
                let key = owner_key(&row.record::<AccountAliasRecord>()?.alias);
                get_message::<AliasOwnerRecord>(self.view, key.as_bytes())?.account
            }
            _ => return None,
        };
        (owner != self.account.as_str()).then_some(owner)
    }

    fn replace_entity(&self, previous: &RowState, next: &RowState) -> Result<Vec<RowState>, Obstacle> {
        let mut rows = Vec::new();
        if let Some(entity) = previous.entity() {
            rows.extend(self.index_rows(&entity)?.into_iter().map(|row| RowState { value: None, ..row }));
        }
        let Some(mut entity) = next.entity() else {
            rows.push(next.clone());
            return Ok(rows);
        };

        // These fields change with the rows that they count.
        match &mut entity {
            Entity::User(user) => {
                let stored: tables::UserRecord = previous.record().unwrap_or_default();
                user.access_keys = stored.access_keys;
                user.mfa_devices = stored.mfa_devices;
            }
            Entity::Role(role) => {
                role.instance_profiles = previous.record::<tables::RoleRecord>().unwrap_or_default().instance_profiles;
            }
            Entity::Group(_) => {}
        }
        rows.extend(self.index_rows(&entity)?);
        rows.push(next.with_entity(&entity));
        Ok(rows)
    }

    /// The rows that list an entity under its policies and groups, which must exist.
    fn index_rows(&self, entity: &Entity) -> Result<Vec<RowState>, Obstacle> {
        let name = entity.name();
        let managed = entity.policies().into_iter().flat_map(|policies| &policies.managed);
        let mut uses: Vec<(&str, PolicyUse)> = managed.map(|arn| (arn.as_str(), name.policy_use())).collect();
        if !entity.boundary().is_empty() {
            uses.push((entity.boundary(), name.boundary_use()));
        }

        let mut rows = Vec::new();
        for (arn, policy_use) in uses {
            if !aws_managed::is_arn(arn) && tables::usable_policy(self.view, self.account, arn).is_none() {
                return Err(Obstacle::Needs(arn.to_owned()));
            }
            let key = tables::policy_use_key(self.account, arn, policy_use, name.as_str());
            rows.push(RowState { key: key.into(), value: Some(Vec::new()) });
        }
        if let Entity::User(user) = entity {
            for group in &user.groups {
                tables::group(self.view, self.account, group)
                    .ok_or_else(|| Obstacle::Needs(format!("group {group}")))?;
                let key = tables::member_key(self.account, group, &user.name);
                rows.push(RowState { key: key.into(), value: Some(user.name.clone().into_bytes()) });
            }
        }
        Ok(rows)
    }

    /// Moves an access key or MFA device between the lists of its users.
    fn update_users(&self, previous: &RowState, next: &RowState) -> Result<Vec<RowState>, Obstacle> {
        let mut rows = Vec::new();
        if previous.holder() == next.holder() {
            return Ok(rows);
        }

        for (row, is_added) in [(previous, false), (next, true)] {
            let Some((name, id)) = row.holder() else { continue };
            let missing = || Obstacle::Needs(format!("user {name}"));
            let mut user = tables::user(self.view, self.account, &name).ok_or_else(missing)?;
            // A key must not gain the permissions of another user with the same name.
            if is_added && tables::user(self.source, self.account, &name).is_none_or(|own| own.id != user.id) {
                return Err(missing());
            }

            let list = if row.table() == Table::IamCredentials { &mut user.access_keys } else { &mut user.mfa_devices };
            list.retain(|other| *other != id);
            list.extend(is_added.then_some(id));
            rows.push(self.named_row(Table::IamUsers, &name, &user));
        }
        Ok(rows)
    }

    /// Counts an instance profile for its new role instead of the previous one.
    fn update_roles(&self, previous: &RowState, next: &RowState) -> Result<Vec<RowState>, Obstacle> {
        let role_of = |row: &RowState| row.record::<InstanceProfileRecord>().unwrap_or_default().role;
        let mut rows = Vec::new();
        if role_of(previous).eq_ignore_ascii_case(&role_of(next)) {
            return Ok(rows);
        }

        let changes = [(role_of(previous), -1), (role_of(next), 1)];
        for (name, change) in changes.into_iter().filter(|(name, _)| !name.is_empty()) {
            let role = tables::role(self.view, self.account, &name);
            let mut role = role.ok_or_else(|| Obstacle::Needs(format!("role {name}")))?;
            role.instance_profiles = role.instance_profiles.saturating_add_signed(change);
            rows.push(self.named_row(Table::IamRoles, &name, &role));
        }
        Ok(rows)
    }

    fn named_row(&self, table: Table, name: &str, record: &impl Message) -> RowState {
        RowState { key: named_key(table, self.account, name).into(), value: Some(record.encode_to_vec()) }
    }
}

impl RowState {
    /// The name of the user who has the access key or MFA device in the row, and its id.
    pub(super) fn holder(&self) -> Option<(String, String)> {
        let holder = match self.table() {
            Table::IamCredentials => self.record::<CredentialRecord>().map(|key| (key.user, key.access_key_id)),
            Table::IamMfaDevices => self.record::<MfaDeviceRecord>().map(|device| (device.user, device.serial_number)),
            _ => None,
        };
        holder.filter(|(user, _)| !user.is_empty())
    }
}
