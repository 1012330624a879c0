//! The users and roles of an account, for an [access review](access::review).

use crate::entity::{Entity, EntityLookup, EntityName};
use crate::listing::rows;
use crate::policy_source::{entity_name, named_policies};
use crate::tables::state::SignInProviderRecord;
use crate::tables::{self, RoleRecord, UserRecord};
use crate::{Iam, IamError};
use access::policy::{Policy, PolicyKind};
use access::review::{Check, Identity};
use access::{CallerKind, Rights};
use operation::dependents::Dependents;
use operation::{Call, Conditions, ResourceArn, ResourceType};
use prost::Message as _;
use state_machine::{AccountId, Key, Table, View};
use std::sync::Arc;

/// Stands for the unique id that a new user or role will get. No stored policy can have it.
const NEW_ID: &str = "new";

impl Iam {
    /// Rejects a caller who may not read all identities of its account with their policies.
    ///
    /// # Errors
    /// [`access::Denied`]
    pub fn check_review(&self, view: &dyn View, call: &Call) -> Result<(), IamError> {
        self.check_account(view, call, "iam:GetAccountAuthorizationDetails")
    }

    /// All users and roles of an account. Call [`Self::check_review`] first.
    pub fn review_identities(&self, view: &dyn View, account: &AccountId) -> Vec<Identity> {
        let partition = &self.identities.partition;
        let identity = |arn: ResourceArn, trust: Option<Check>| {
            let rights = self.identities.policies_of(view, account, &arn).expect("it was listed in this view");
            Identity { arn, rights: Arc::new(rights), trust }
        };

        let mut identities = Vec::new();
        for (_, row) in rows(view, Key::of(Table::IamUsers, account), Vec::new()) {
            let user = UserRecord::decode(row.as_slice()).expect("a row of users is a user");
            identities.push(identity(tables::user_arn(partition, account, &user), None));
        }
        for (_, row) in rows(view, Key::of(Table::IamRoles, account), Vec::new()) {
            let role = RoleRecord::decode(row.as_slice()).expect("a row of roles is a role");
            let arn = tables::entity_arn(partition, account, ResourceType::Role, &role.path, &role.name);
            let trust = trust(&arn, &role);
            identities.push(identity(arn, Some(trust)));
        }
        identities
    }

    /// The URLs of the account's providers of single sign-on.
    pub fn review_sign_in_providers(&self, view: &dyn View, account: &AccountId) -> Vec<String> {
        let mut urls = Vec::new();
        for (_, row) in rows(view, Key::of(Table::IamSignInProviders, account), Vec::new()) {
            let provider = SignInProviderRecord::decode(row.as_slice()).expect("a row of providers is a provider");
            urls.push(format!("https://{}", provider.url));
        }
        urls
    }

    /// Adds the accounts that the trust policies of the owner's roles name. `home` has the identities.
    pub fn add_dependents(&self, home: &dyn View, dependents: &mut Dependents<'_>) {
        let account = dependents.owner.clone();
        for (_, row) in rows(home, Key::of(Table::IamRoles, &account), Vec::new()) {
            let role = RoleRecord::decode(row.as_slice()).expect("a row of roles is a role");
            let arn =
                tables::entity_arn(&self.identities.partition, &account, ResourceType::Role, &role.path, &role.name);
            let as_given = Some(&role.trust_policy_as_given).filter(|text| !text.is_empty());
            dependents.add_policy(&arn, PolicyKind::Trust, as_given.unwrap_or(&role.trust_policy));
        }
    }

    /// The caller's own user or role. `None` for other callers, and for a session whose policies keep it from some of the role's rights.
    pub fn own_identity(&self, view: &dyn View, call: &Call) -> Option<Identity> {
        let caller = &call.caller;
        let is_limited = caller.session.as_ref().is_some_and(|session| session.policies.is_some());
        let text = match &caller.kind {
            _ if is_limited || caller.carried.is_some() => return None,
            CallerKind::User => &caller.arn,
            CallerKind::Role { role } => role,
            _ => return None,
        };

        let (_, name) = entity_name(text).ok()?;
        let EntityLookup { arn, entity } = self.resolve_entity(view, call, &name);
        let rights = self.identities.policies_of(view, &caller.account, &arn)?;
        let trust = match &entity {
            Ok(Entity::Role(role)) => Some(trust(&arn, role)),
            _ => None,
        };
        Some(Identity { arn, rights: Arc::new(rights), trust })
    }

    /// Rejects a caller who may not simulate the policies of this user or role.
    ///
    /// # Errors
    /// [`access::Denied`], or InvalidInput.
    pub fn check_plan(&self, view: &dyn View, call: &Call, arn: &str) -> Result<(), IamError> {
        self.find_for_plan(view, call, arn).map(drop)
    }

    /// The user or role as it would be with the `attached` policies, and without its own attachments of the `detached` ARNs.
    /// Its policies have the names of a simulation.
    ///
    /// # Errors
    /// Those of [`Self::check_plan`].
    pub fn planned_identity(
        &self,
        view: &dyn View,
        call: &Call,
        arn: &str,
        attached: Vec<Policy>,
        detached: &[String],
    ) -> Result<Identity, IamError> {
        let EntityLookup { arn, entity } = self.find_for_plan(view, call, arn)?;
        let entity = entity.ok();
        let stored = match &entity {
            Some(_) => {
                self.identities.policies_of(view, &call.caller.account, &arn).expect("it was found in this view")
            }
            None => Rights { id: NEW_ID.to_owned(), ..Rights::default() },
        };

        // Its own policies come before those of its groups.
        let own = entity.as_ref().and_then(Entity::policies);
        let own_count = own.map_or(0, |own| own.inline.len() + own.managed.len());
        let mut rights = Rights { policies: Vec::new(), policy_names: Vec::new(), ..stored.clone() };
        for (index, (policy, name)) in named_policies(&stored).enumerate() {
            if index >= own_count || !detached.contains(&stored.policy_names[index]) {
                rights.policies.push(policy.clone());
                rights.policy_names.push(name.source_id());
            }
        }
        for (index, policy) in attached.into_iter().enumerate() {
            rights.policies.push(Arc::new(policy));
            rights.policy_names.push(format!("PolicyInputList.{}", index + 1));
        }

        let trust = match &entity {
            Some(Entity::Role(role)) => Some(trust(&arn, role)),
            _ => (arn.kind() == ResourceType::Role).then(|| Check::new("sts:AssumeRole", &arn, &[])),
        };
        Ok(Identity { arn, rights: Arc::new(rights), trust })
    }

    /// The user or role with exactly this ARN. A missing one is authorized by that ARN, because a caller may be limited to a path.
    fn find_for_plan(&self, view: &dyn View, call: &Call, text: &str) -> Result<EntityLookup, IamError> {
        let (given, name) = entity_name(text)?;
        let path = &given.resource()[name.kind().len()..given.resource().len() - name.as_str().len()];
        let partition = &self.identities.partition;
        let arn = tables::entity_arn(partition, &call.caller.account, name.resource_type(), path, name.as_str());
        if arn != given || name.as_str().is_empty() || matches!(name, EntityName::Group(_)) {
            return Err(IamError::InvalidInput { reason: format!("{text} is not a user or role of your account.") });
        }

        let check = |named: &EntityLookup| {
            let action = "iam:SimulatePrincipalPolicy";
            named.with_resource(|resource| self.host.check(view, call, action, resource, Conditions::NONE))
        };
        let stored = self.resolve_entity(view, call, &name);
        if stored.arn == arn {
            check(&stored)?;
            return Ok(stored);
        }

        let missing = EntityLookup { arn, entity: Err(name.no_such_entity()) };
        check(&missing)?;
        // With a mistyped path, the plan would say that the identity has no access.
        if stored.entity.is_ok() && check(&stored).is_ok() {
            return Err(IamError::InvalidInput {
                reason: format!("The ARN of this {} is {}.", name.kind(), stored.arn),
            });
        }
        Ok(missing)
    }
}

/// The authorization of AssumeRole.
fn trust(arn: &ResourceArn, role: &RoleRecord) -> Check {
    let mut trust = Check::new("sts:AssumeRole", arn, &role.tags);
    trust.set_policy(PolicyKind::Trust, &role.trust_policy, &role.trust_policy_as_given);
    trust
}
