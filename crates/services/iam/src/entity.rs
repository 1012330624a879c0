//! The parts that users, groups and roles share, and the authorization to read them.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id.html>

mod change;
mod create;
mod delete;
mod policies;

pub(crate) use crate::tables::state::entity_record::Entity;
pub(crate) use crate::tables::state::entity_ref::Entity as EntityName;
pub(crate) use change::Change;
pub(crate) use policies::attached_policy;

use crate::tables::{self, GroupRecord, PolicySet, PolicyUse, RoleRecord, UserRecord, named_key};
use crate::{Iam, IamError};
use access::{Conditions, Permit, Tag, tag};
use operation::{Call, Resource, ResourceArn, ResourceType, one};
use state_machine::{AccountId, Key, Partition, Table, View, Writes};

/// An entity in a request. Only an authorized caller may find out whether it exists.
pub(crate) struct EntityLookup {
    pub arn: ResourceArn,
    pub entity: Result<Entity, IamError>,
}

impl EntityName {
    /// The user in a request.
    pub(crate) fn user(name: Option<String>) -> Self {
        Self::User(name.unwrap_or_default())
    }

    /// The group in a request.
    pub(crate) fn group(name: Option<String>) -> Self {
        Self::Group(name.unwrap_or_default())
    }

    /// The role in a request.
    pub(crate) fn role(name: Option<String>) -> Self {
        Self::Role(name.unwrap_or_default())
    }

    /// Parses the resource of an ARN, such as `user/ops/ann`.
    pub(crate) fn parse(resource: &str) -> Option<Self> {
        let (kind, path_and_name) = resource.split_once('/')?;
        let name = path_and_name.rsplit('/').next().map(str::to_owned);
        match kind {
            "user" => Some(Self::user(name)),
            "group" => Some(Self::group(name)),
            "role" => Some(Self::role(name)),
            _ => None,
        }
    }

    /// The kind, as in ARNs and messages, such as `user`.
    pub(crate) fn kind(&self) -> &'static str {
        match self {
            Self::User(_) => "user",
            Self::Group(_) => "group",
            Self::Role(_) => "role",
        }
    }

    pub(crate) fn as_str(&self) -> &str {
        match self {
            Self::User(name) | Self::Group(name) | Self::Role(name) => name,
        }
    }

    pub(crate) fn resource_type(&self) -> ResourceType {
        match self {
            Self::User(_) => ResourceType::User,
            Self::Group(_) => ResourceType::Group,
            Self::Role(_) => ResourceType::Role,
        }
    }

    fn table(&self) -> Table {
        match self {
            Self::User(_) => Table::IamUsers,
            Self::Group(_) => Table::IamGroups,
            Self::Role(_) => Table::IamRoles,
        }
    }

    /// The key of its row.
    fn key(&self, account: &AccountId) -> Key {
        named_key(self.table(), account, self.as_str())
    }

    /// Reads the entity of this name.
    ///
    /// # Errors
    /// [`IamError::NoSuchEntity`]
    pub(crate) fn find(&self, view: &dyn View, account: &AccountId) -> Result<Entity, IamError> {
        let found = match self {
            Self::User(name) => tables::user(view, account, name).map(Entity::User),
            Self::Group(name) => tables::group(view, account, name).map(Entity::Group),
            Self::Role(name) => tables::role(view, account, name).map(Entity::Role),
        };
        found.ok_or_else(|| self.no_such_entity())
    }

    pub(crate) fn no_such_entity(&self) -> IamError {
        IamError::NoSuchEntity { kind: self.kind().to_owned(), name: self.as_str().to_owned() }
    }

    /// How it uses its managed policies.
    pub(crate) fn policy_use(&self) -> PolicyUse {
        match self {
            Self::User(_) => PolicyUse::User,
            Self::Group(_) => PolicyUse::Group,
            Self::Role(_) => PolicyUse::Role,
        }
    }

    /// How it uses its permissions boundary. Groups have none.
    pub(crate) fn boundary_use(&self) -> PolicyUse {
        match self {
            Self::User(_) => PolicyUse::UserBoundary,
            Self::Role(_) => PolicyUse::RoleBoundary,
            Self::Group(_) => unreachable!("a group has no permissions boundary"),
        }
    }
}

/// The actions on existing users and roles whose requests have the condition key `iam:PermissionsBoundary`.
///
/// <https://docs.aws.amazon.com/service-authorization/latest/reference/list_awsidentityandaccessmanagementiam.html>
const BOUNDED_ACTIONS: [&str; 17] = [
    "iam:AttachRolePolicy",
    "iam:AttachUserPolicy",
    "iam:DeleteRole",
    "iam:DeleteRolePermissionsBoundary",
    "iam:DeleteRolePolicy",
    "iam:DeleteUserPermissionsBoundary",
    "iam:DeleteUserPolicy",
    "iam:DetachRolePolicy",
    "iam:DetachUserPolicy",
    "iam:GetRole",
    "iam:PutRolePermissionsBoundary",
    "iam:PutRolePolicy",
    "iam:PutUserPermissionsBoundary",
    "iam:PutUserPolicy",
    "iam:UpdateAssumeRolePolicy",
    "iam:UpdateRole",
    "iam:UpdateRoleDescription",
];

/// Evaluates an expression on the record of any kind of entity.
macro_rules! of_each {
    ($entity:expr, $record:ident => $value:expr) => {
        match $entity {
            Entity::User($record) => $value,
            Entity::Group($record) => $value,
            Entity::Role($record) => $value,
        }
    };
}

impl Entity {
    pub(crate) fn name(&self) -> EntityName {
        match self {
            Self::User(user) => EntityName::User(user.name.clone()),
            Self::Group(group) => EntityName::Group(group.name.clone()),
            Self::Role(role) => EntityName::Role(role.name.clone()),
        }
    }

    /// The record of an entity that is known to be a user.
    pub(crate) fn into_user(self) -> UserRecord {
        let Self::User(user) = self else { unreachable!("{} is no user", self.name().as_str()) };
        user
    }

    /// The record of an entity that is known to be a group.
    pub(crate) fn into_group(self) -> GroupRecord {
        let Self::Group(group) = self else { unreachable!("{} is no group", self.name().as_str()) };
        group
    }

    /// The record of an entity that is known to be a role.
    pub(crate) fn into_role(self) -> RoleRecord {
        let Self::Role(role) = self else { unreachable!("{} is no role", self.name().as_str()) };
        role
    }

    /// AWS's unique id.
    pub(crate) fn id(&self) -> &str {
        of_each!(self, record => &record.id)
    }

    pub(crate) fn path(&self) -> &str {
        of_each!(self, record => &record.path)
    }

    pub(crate) fn arn(&self, partition: &Partition, account: &AccountId) -> ResourceArn {
        let name = self.name();
        tables::entity_arn(partition, account, name.resource_type(), self.path(), name.as_str())
    }

    pub(crate) fn into_policies(self) -> PolicySet {
        of_each!(self, record => record.policies).unwrap_or_default()
    }

    pub(crate) fn policies(&self) -> Option<&PolicySet> {
        of_each!(self, record => record.policies.as_ref())
    }

    pub(crate) fn policies_mut(&mut self) -> &mut PolicySet {
        of_each!(self, record => record.policies.get_or_insert_default())
    }

    /// Groups have no tags.
    pub(crate) fn tags(&self) -> &[Tag] {
        match self {
            Self::User(user) => &user.tags,
            Self::Role(role) => &role.tags,
            Self::Group(_) => &[],
        }
    }

    /// The ARN of the permissions boundary; empty if there is none.
    pub(crate) fn boundary(&self) -> &str {
        match self {
            Self::User(user) => &user.boundary,
            Self::Role(role) => &role.boundary,
            Self::Group(_) => "",
        }
    }

    pub(crate) fn put(&self, writes: &mut Writes, account: &AccountId) {
        let key = self.name().key(account);
        of_each!(self, record => writes.put_message(key, record));
    }
}

impl EntityLookup {
    /// Calls `authorize` with the entity as a resource for authorization.
    pub(crate) fn with_resource<T>(&self, authorize: impl FnOnce(Resource<'_>) -> T) -> T {
        let tag = |key: &str| tag::values(self.entity.as_ref().ok()?.tags(), key);
        authorize(Resource { tag: &tag, ..Resource::untagged(&self.arn) })
    }

    /// The condition keys of a request about the entity itself. Requests about its access keys, MFA devices and tags have none.
    pub(crate) fn condition(&self, action: &str, key: &str) -> Option<Vec<String>> {
        let boundary = self.entity.as_ref().ok()?.boundary();
        let has_key = key == "iam:PermissionsBoundary" && BOUNDED_ACTIONS.contains(&action);
        if has_key && !boundary.is_empty() { one(boundary) } else { None }
    }

    /// Its name in the text of a denial, such as `role deploy`. Only operations that create, list or simulate show its ARN.
    ///
    /// AWS: <https://github.com/aws/aws-cdk/issues/27067>
    fn title(&self) -> String {
        let name = EntityName::parse(self.arn.resource()).expect("the ARN of an entity names it");
        format!("{} {}", name.kind(), name.as_str())
    }
}

impl Iam {
    /// The entity of this name in the caller's account. A missing entity is assumed to have the path `/`.
    pub(crate) fn resolve_entity(&self, view: &dyn View, call: &Call, name: &EntityName) -> EntityLookup {
        let account = &call.caller.account;
        let entity = name.find(view, account);
        let partition = &self.identities.partition;
        let arn = match &entity {
            // Names match regardless of case. Policies compare the stored spelling.
            Ok(entity) => entity.arn(partition, account),
            Err(_) => tables::entity_arn(partition, account, name.resource_type(), "/", name.as_str()),
        };
        EntityLookup { arn, entity }
    }

    /// The permission to change `named`.
    ///
    /// # Errors
    /// [`IamError::Denied`]
    pub(crate) fn permit(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        named: &EntityLookup,
        conditions: Conditions<'_>,
    ) -> Result<Permit, IamError> {
        let permit = named.with_resource(|resource| self.host.permit(view, call, action, resource, conditions));
        Ok(permit.map_err(|denied| denied.about(&named.title()))?)
    }

    /// An entity that the caller may read.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchEntity`]
    pub(crate) fn authorize_and_find(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &EntityName,
    ) -> Result<Entity, IamError> {
        let named = self.resolve_entity(view, call, name);
        let checked = named.with_resource(|resource| {
            self.host.check(view, call, action, resource, Conditions::of(&|key| named.condition(action, key)))
        });
        checked.map_err(|denied| denied.about(&named.title()))?;
        named.entity
    }
}
