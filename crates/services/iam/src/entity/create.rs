//! The command of CreateUser, CreateGroup and CreateRole.

use super::{Entity, EntityName};
use crate::limits::{GROUPS_PER_ACCOUNT_MAX, ROLES_PER_ACCOUNT_MAX, USERS_PER_ACCOUNT_MAX};
use crate::role::SERVICE_ROLE_PATH;
use crate::tables::state::TrustPolicy;
use crate::tables::{self, CreateEntityCommand, EntityRecord, FORMAT};
use crate::{Iam, IamError, managed_policy, table_size};
use operation::{Call, Conditions, Resource, one};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, kind};

impl Iam {
    /// Creates an entity in the caller's account. Apply sets the creation time.
    ///
    /// # Errors
    /// [`IamError::InvalidInput`], [`IamError::Denied`], [`IamError::EntityExists`], [`IamError::QuotaExceeded`],
    /// [`IamError::NoSuchBoundary`]
    pub(crate) async fn create(&self, call: &Call, action: &'static str, new: Entity) -> Result<Entity, IamError> {
        managed_policy::check_boundary(new.boundary())?;
        let account = &call.caller.account;
        let arn = new.arn(&self.identities.partition, account);
        let conditions = |key: &str| match key {
            "iam:PermissionsBoundary" if !new.boundary().is_empty() => one(new.boundary()),
            "iam:AWSServiceName" => {
                new.path().strip_prefix(SERVICE_ROLE_PATH).and_then(|path| one(path.trim_end_matches('/')))
            }
            _ => None,
        };

        let decide = |view: &dyn View| {
            let actions = [action, tag_action(&new)];
            let resource = Resource::untagged(&arn);
            let permit =
                self.host.permit_new(view, call, actions, resource, new.tags(), Conditions::of(&conditions))?;
            self.check_policy_arn(new.boundary())?;

            let mut new = new.clone();
            if let Entity::Role(role) = &mut new {
                let TrustPolicy { text, as_given } = self.validate_trust_policy(view, account, &role.trust_policy)?;
                role.trust_policy = text;
                role.trust_policy_as_given = as_given;
            }
            let record = Some(EntityRecord { entity: Some(new) });
            Ok((permit, CreateEntityCommand { account: account.to_string(), record }))
        };

        // The only managed policy of a new entity is its boundary, so a missing policy is reported as that.
        let reply = self.change(call, decide).await.map_err(IamError::of_boundary)?;
        Ok(reply.entity.expect("apply returns the new entity"))
    }
}

/// The action that adds tags to a new entity.
fn tag_action(new: &Entity) -> &'static str {
    match new {
        Entity::User(_) => "iam:TagUser",
        Entity::Role(_) => "iam:TagRole",
        // A group has no tags.
        Entity::Group(_) => "",
    }
}

impl EntityName {
    /// AWS's name of the quota, and the maximum number of such entities in an account.
    fn quota(&self) -> (&'static str, usize) {
        match self {
            Self::User(_) => ("UsersPerAccount", USERS_PER_ACCOUNT_MAX),
            Self::Group(_) => ("GroupsPerAccount", GROUPS_PER_ACCOUNT_MAX),
            Self::Role(_) => ("RolesPerAccount", ROLES_PER_ACCOUNT_MAX),
        }
    }
}

impl Command for CreateEntityCommand {
    const KIND: u32 = kind::IAM + 10;
    type Reply = EntityRecord;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<EntityRecord>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut new = self.record.and_then(|record| record.entity).expect("a command has an entity");
        let name = new.name();

        if name.find(view, &account).is_ok() {
            let kind = match name {
                EntityName::User(_) => "User",
                EntityName::Group(_) => "Group",
                EntityName::Role(_) => "Role",
            };
            return Err(IamError::EntityExists { kind: kind.to_owned(), name: name.as_str().to_owned() }.into());
        }
        let (quota, max) = name.quota();
        table_size::check_quota(view, &account, name.table(), quota, max)?;

        let mut writes = Writes::new();
        if !new.boundary().is_empty() {
            let policy = new.boundary();
            let boundary_use = name.boundary_use();
            tables::put_policy_use(view, &mut writes, &account, policy, boundary_use, name.as_str())?;
        }

        new.stamp(at);
        new.put(&mut writes, &account);
        access_version::raise(view, &mut writes, &account);
        Ok(Applied { writes, reply: EntityRecord { entity: Some(new) } })
    }
}

impl Entity {
    fn stamp(&mut self, at: Timestamp) {
        let (format, created_at) = match self {
            Self::User(user) => (&mut user.format, &mut user.created_at),
            Self::Group(group) => (&mut group.format, &mut group.created_at),
            Self::Role(role) => (&mut role.format, &mut role.created_at),
        };
        *format = FORMAT;
        *created_at = at.as_millis();
    }
}
