//! The command for changes of users, groups and roles: policies, permissions boundary, tags, trust policy and role settings.

use super::{Entity, EntityName};
use crate::limits::{
    ATTACHED_GRANTS_MAX, ATTACHED_POLICIES_MAX, GROUP_POLICY_CHARACTERS_MAX, ROLE_POLICY_CHARACTERS_MAX,
    USER_POLICY_CHARACTERS_MAX,
};
use crate::role::SERVICE_ROLE_PATH;
use crate::tables::state::{InlinePolicy, TrustPolicy};
use crate::tables::{self, ChangeEntityCommand, EntityRef, RoleRecord, TagKeyList, TagList};
use crate::{Iam, IamError, aws_managed, managed_policy, policy_document, tags};
use access::tag;
use operation::{Call, Conditions, one};
use state_machine::{
    AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version, feature_level, kind,
};

pub(crate) use crate::tables::state::change_entity_command::Change;

/// AWS's text when a role that is not service-linked gets the policy of a service-linked role.
const NOT_FOR_ROLES: &str = "Cannot attach a Service Role Policy to a Customer Role.";

/// The same for users, groups and permissions boundaries.
const NOT_FOR_OTHERS: &str =
    "AWS service role policies can only be attached to the service-linked role for that service.";

/// What follows the account in the ARN of a policy that `lockstep access grant` creates.
const GRANT_RESOURCE: &str = "policy/lockstep-access/";

impl Iam {
    /// Changes an entity of the caller's account.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchEntity`], and the errors of the change.
    pub(crate) async fn change_entity(
        &self,
        call: &Call,
        action: &'static str,
        name: EntityName,
        change: Change,
    ) -> Result<(), IamError> {
        match &change {
            Change::AttachPolicy(arn) | Change::DetachPolicy(arn) => drop(managed_policy::parse_arn(arn)?),
            Change::SetBoundary(arn) => managed_policy::check_boundary(arn)?,
            _ => {}
        }

        let account = &call.caller.account;
        let decide = |view: &dyn View| {
            let named = self.resolve_entity(view, call, &name);
            let conditions = |key: &str| change.condition(key).or_else(|| named.condition(action, key));
            let permit = self.permit(view, call, action, &named, Conditions::of(&conditions))?;

            // The audit record names the policy, too, unless it belongs to another account.
            if let Change::AttachPolicy(arn) | Change::DetachPolicy(arn) | Change::SetBoundary(arn) = &change
                && let Some(policy) = managed_policy::resource(call, arn)
                    .filter(|policy| policy.owner().is_none_or(|owner| owner == *account))
            {
                call.details.add_resource(&policy);
            }

            let entity = named.entity?;
            let stored_name = entity.name();
            call.check_policy(view, || stored_name.key(account), || self.replaced_policy(view, call, entity, &change))?;

            let entity = Some(EntityRef { entity: Some(stored_name) });
            let change = match &change {
                Change::PutPolicy(policy) => Change::PutPolicy(policy_document::inline(policy)?),
                Change::SetTrustPolicy(policy) => {
                    Change::SetTrustPolicy(self.validate_trust_policy(view, account, &policy.text)?)
                }
                Change::AttachPolicy(arn) | Change::SetBoundary(arn) if aws_managed::is_for_services(arn) => {
                    let reason = if action == "iam:AttachRolePolicy" { NOT_FOR_ROLES } else { NOT_FOR_OTHERS };
                    return Err(IamError::PolicyNotAttachable { reason });
                }
                Change::AttachPolicy(arn) | Change::SetBoundary(arn) => {
                    self.check_policy_arn(arn)?;
                    change.clone()
                }
                _ => change.clone(),
            };
            Ok((permit, ChangeEntityCommand { account: account.to_string(), entity, change: Some(change) }))
        };
        self.change(call, decide).await
    }

    /// The document that a change replaces or deletes, if there is one.
    fn replaced_policy(&self, view: &dyn View, call: &Call, entity: Entity, change: &Change) -> Option<String> {
        match change {
            Change::PutPolicy(InlinePolicy { name, .. }) | Change::DeletePolicy(name) => {
                let mut inline = entity.into_policies().inline.into_iter();
                inline.find(|policy| policy.name == *name).map(|policy| policy.document)
            }
            Change::SetTrustPolicy(_) => Some(self.shown_trust_policy(view, call, &entity.into_role())),
            _ => None,
        }
    }
}

impl Change {
    /// Sets the inline policy in a request. Only an authorized caller learns whether its document is valid.
    pub(crate) fn put_policy(name: Option<String>, document: Option<String>) -> Self {
        Self::PutPolicy(InlinePolicy { name: name.unwrap_or_default(), document: document.unwrap_or_default() })
    }

    /// The condition keys about the change.
    fn condition(&self, key: &str) -> Option<Vec<String>> {
        match (self, key) {
            (Self::AttachPolicy(arn) | Self::DetachPolicy(arn), "iam:PolicyARN") => one(arn),
            (Self::SetBoundary(arn), "iam:PermissionsBoundary") if !arn.is_empty() => one(arn),
            (Self::Tag(TagList { tags }), _) => tag::condition(tags, key),
            (Self::Untag(TagKeyList { keys }), _) => tag::keys_condition(keys.iter(), key),
            _ => None,
        }
    }
}

impl Command for ChangeEntityCommand {
    const KIND: u32 = kind::IAM + 20;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(!matches!(self.change, Some(Change::Tag(_) | Change::SetRole(_))))
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let name = self.entity.and_then(|entity| entity.entity).expect("a command names an entity");
        let change = self.change.expect("a command changes something");

        let mut editor =
            EntityEditor { view, account: &account, entity: name.find(view, &account)?, writes: Writes::new() };
        editor.check_protected(&change)?;
        editor.apply(change)?;

        let EntityEditor { entity, mut writes, .. } = editor;
        entity.put(&mut writes, &account);
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

/// An entity that is being changed.
struct EntityEditor<'a> {
    view: &'a dyn View,
    account: &'a AccountId,
    entity: Entity,
    writes: Writes,
}

impl EntityEditor<'_> {
    /// Rejects a change to the permissions of a service-linked role.
    fn check_protected(&self, change: &Change) -> Result<(), IamError> {
        let is_harmless = matches!(change, Change::SetRole(_) | Change::Tag(_) | Change::Untag(_));
        if is_harmless || !self.entity.path().starts_with(SERVICE_ROLE_PATH) {
            return Ok(());
        }
        Err(IamError::ProtectedRole { role: self.entity.name().as_str().to_owned() })
    }

    fn apply(&mut self, change: Change) -> Result<(), IamError> {
        match change {
            Change::PutPolicy(policy) => self.put_policy(policy),
            Change::DeletePolicy(policy) => self.delete_policy(policy),
            Change::AttachPolicy(arn) => self.attach_policy(arn),
            Change::DetachPolicy(arn) => self.detach_policy(arn),
            Change::SetBoundary(arn) => self.set_boundary(arn),
            Change::Tag(TagList { tags }) => tags::add(self.entity.tags_mut(), tags),
            Change::Untag(TagKeyList { keys }) => {
                tags::remove(self.entity.tags_mut(), &keys);
                Ok(())
            }
            Change::SetTrustPolicy(TrustPolicy { text, as_given }) => {
                let role = self.role();
                role.trust_policy = text;
                role.trust_policy_as_given = as_given;
                Ok(())
            }
            Change::SetRole(settings) => {
                let role = self.role();
                role.description = settings.description.unwrap_or_else(|| std::mem::take(&mut role.description));
                role.session_seconds_max = settings.session_seconds_max.unwrap_or(role.session_seconds_max);
                Ok(())
            }
        }
    }

    fn put_policy(&mut self, policy: InlinePolicy) -> Result<(), IamError> {
        let name = self.entity.name();
        let inline = &mut self.entity.policies_mut().inline;
        match inline.binary_search_by(|own| own.name.cmp(&policy.name)) {
            Ok(position) => inline[position] = policy,
            Err(position) => inline.insert(position, policy),
        }

        let max = match name {
            EntityName::User(_) => USER_POLICY_CHARACTERS_MAX,
            EntityName::Group(_) => GROUP_POLICY_CHARACTERS_MAX,
            EntityName::Role(_) => ROLE_POLICY_CHARACTERS_MAX,
        };
        if inline.iter().map(|policy| policy_document::characters(&policy.document)).sum::<usize>() > max {
            let kind = name.kind().to_owned();
            let name = name.as_str().to_owned();
            return Err(IamError::PoliciesTooLong { max, kind, name });
        }
        Ok(())
    }

    fn delete_policy(&mut self, policy: String) -> Result<(), IamError> {
        let name = self.entity.name();
        let inline = &mut self.entity.policies_mut().inline;
        let position = inline.iter().position(|own| own.name == policy);
        inline.remove(position.ok_or_else(|| name.no_such_policy(&policy))?);
        Ok(())
    }

    fn attach_policy(&mut self, arn: String) -> Result<(), IamError> {
        let name = self.entity.name();
        let managed = &mut self.entity.policies_mut().managed;
        if managed.contains(&arn) {
            return Ok(());
        }

        // Groups keep one limit, because a user can be in ten of them.
        let counts_grants_apart = !matches!(name, EntityName::Group(_))
            && feature_level::is_reached(self.view, feature_level::GRANTS_COUNTED_APART);
        let is_grant = |arn: &str| {
            counts_grants_apart
                && arn.splitn(6, ':').nth(5).is_some_and(|resource| resource.starts_with(GRANT_RESOURCE))
        };
        let (counted, max) =
            if is_grant(&arn) { ("Grants", ATTACHED_GRANTS_MAX) } else { ("Policies", ATTACHED_POLICIES_MAX) };
        if managed.iter().filter(|own| is_grant(own) == is_grant(&arn)).count() >= max {
            let owner = match name {
                EntityName::User(_) => "User",
                EntityName::Group(_) => "Group",
                EntityName::Role(_) => "Role",
            };
            return Err(IamError::QuotaExceeded { quota: format!("{counted}Per{owner}"), max });
        }

        tables::put_policy_use(self.view, &mut self.writes, self.account, &arn, name.policy_use(), name.as_str())?;
        managed.push(arn);
        Ok(())
    }

    fn detach_policy(&mut self, arn: String) -> Result<(), IamError> {
        let name = self.entity.name();
        let managed = &mut self.entity.policies_mut().managed;
        let Some(position) = managed.iter().position(|own| *own == arn) else {
            return Err(IamError::PolicyNotFound { arn });
        };
        managed.remove(position);
        self.writes.delete(tables::policy_use_key(self.account, &arn, name.policy_use(), name.as_str()));
        Ok(())
    }

    /// Replaces the permissions boundary. An empty `arn` removes it.
    fn set_boundary(&mut self, arn: String) -> Result<(), IamError> {
        let name = self.entity.name();
        let boundary_use = name.boundary_use();
        let previous = self.entity.boundary();
        if !previous.is_empty() {
            self.writes.delete(tables::policy_use_key(self.account, previous, boundary_use, name.as_str()));
        }
        if !arn.is_empty() {
            tables::put_policy_use(self.view, &mut self.writes, self.account, &arn, boundary_use, name.as_str())?;
        }

        match &mut self.entity {
            Entity::User(user) => user.boundary = arn,
            Entity::Role(role) => role.boundary = arn,
            Entity::Group(_) => unreachable!("a group has no permissions boundary"),
        }
        Ok(())
    }

    fn role(&mut self) -> &mut RoleRecord {
        match &mut self.entity {
            Entity::Role(role) => role,
            _ => unreachable!("only roles are trusted"),
        }
    }
}

impl EntityName {
    /// The error for a missing inline policy.
    pub(crate) fn no_such_policy(&self, policy: &str) -> IamError {
        IamError::NoSuchEntity { kind: format!("{} policy", self.kind()), name: policy.to_owned() }
    }
}

impl Entity {
    fn tags_mut(&mut self) -> &mut Vec<access::Tag> {
        match self {
            Self::User(user) => &mut user.tags,
            Self::Role(role) => &mut role.tags,
            Self::Group(_) => unreachable!("a group has no tags"),
        }
    }
}
