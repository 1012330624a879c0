//! The command of DeleteUser, DeleteGroup, DeleteRole and DeleteServiceLinkedRole.

use super::{Entity, EntityName};
use crate::instance_profile::REMOVE_ROLES;
use crate::role::{DELETE_SERVICE_ROLE, SERVICE_ROLE_PATH};
use crate::tables::{self, DeleteEntityCommand, EntityRef};
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, kind};

impl Iam {
    /// Deletes an entity that has no policies, access keys, MFA devices or members.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchEntity`], [`IamError::DeleteConflict`], [`IamError::ProtectedRole`]
    pub(crate) async fn delete(&self, call: &Call, action: &'static str, name: EntityName) -> Result<(), IamError> {
        let decide = |view: &dyn View| {
            let named = self.resolve_entity(view, call, &name);
            let permit =
                self.permit(view, call, action, &named, Conditions::of(&|key| named.condition(action, key)))?;
            let entity = named.entity?;
            check_operation(&entity, action)?;
            let entity = Some(EntityRef { entity: Some(entity.name()) });
            Ok((permit, DeleteEntityCommand { account: call.caller.account.to_string(), entity }))
        };
        self.change(call, decide).await
    }
}

/// Checks that DeleteServiceLinkedRole is used for service-linked roles, and only for them.
fn check_operation(entity: &Entity, action: &str) -> Result<(), IamError> {
    let is_service_linked = matches!(entity, Entity::Role(role) if role.path.starts_with(SERVICE_ROLE_PATH));
    match (is_service_linked, action == DELETE_SERVICE_ROLE) {
        (true, false) => Err(IamError::ProtectedRole { role: entity.name().as_str().to_owned() }),
        (false, true) => Err(entity.name().no_such_entity()),
        _ => Ok(()),
    }
}

impl Command for DeleteEntityCommand {
    const KIND: u32 = kind::IAM + 21;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let name = self.entity.and_then(|entity| entity.entity).expect("a command names an entity");
        let entity = name.find(view, &account)?;
        if let Some(first) = conflict(view, &account, &entity) {
            return Err(IamError::DeleteConflict { first: first.to_owned() }.into());
        }

        let mut writes = Writes::new();
        if !entity.boundary().is_empty() {
            let row = tables::policy_use_key(&account, entity.boundary(), name.boundary_use(), name.as_str());
            writes.delete(row);
        }
        if let Entity::Role(role) = &entity {
            writes.delete(tables::last_use_key(&account, &role.id));
        }
        writes.delete(name.key(&account));
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

/// The step that is necessary before the entity can be deleted.
fn conflict(view: &dyn View, account: &AccountId, entity: &Entity) -> Option<&'static str> {
    let has_keys = matches!(entity, Entity::User(user) if !user.access_keys.is_empty());
    let has_devices = matches!(entity, Entity::User(user) if !user.mfa_devices.is_empty());
    let has_memberships = match entity {
        Entity::User(user) => !user.groups.is_empty(),
        Entity::Group(group) => !view.scan(tables::members_key(account, &group.name).as_bytes(), &[], 1).is_empty(),
        Entity::Role(_) => false,
    };
    let is_in_profile = matches!(entity, Entity::Role(role) if role.instance_profiles > 0);
    let policies = entity.policies();

    let conflicts = [
        (policies.is_some_and(|policies| !policies.managed.is_empty()), "detach all policies"),
        (policies.is_some_and(|policies| !policies.inline.is_empty()), "delete policies"),
        (has_keys, "delete access keys"),
        (has_devices, "delete MFA device"),
        (has_memberships, "remove users from group"),
        (is_in_profile, REMOVE_ROLES),
    ];
    conflicts.into_iter().find_map(|(applies, step)| applies.then_some(step))
}
