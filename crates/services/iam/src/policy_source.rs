//! The user, group or role whose policies a simulation uses (the member PolicySourceArn), and the names of its policies.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_SimulatePrincipalPolicy.html>

use crate::entity::{Entity, EntityName};
use crate::{Iam, IamError};
use access::Rights;
use access::policy::Policy;
use operation::{Call, Conditions};
use state_machine::{Arn, View};
use std::sync::Arc;

/// A user, group or role with its policies.
pub(crate) struct PolicySource {
    pub arn: Arn,
    pub entity: Entity,
    /// Includes the policies of a user's groups.
    pub rights: Rights,
}

/// The name of a policy of a user, group or role.
pub(crate) enum PolicyName<'a> {
    Inline {
        owner: EntityName,
        name: &'a str,
    },
    /// The ARN of a managed policy.
    Managed(&'a str),
}

/// The policies in `rights`, except the permissions boundary.
pub(crate) fn named_policies(rights: &Rights) -> impl Iterator<Item = (&Arc<Policy>, PolicyName<'_>)> {
    rights.policies.iter().zip(rights.policy_names.iter().map(|name| PolicyName::parse(name)))
}

impl<'a> PolicyName<'a> {
    /// Parses an entry of [`Rights::policy_names`].
    fn parse(text: &'a str) -> Self {
        if let Some((owner, name)) = text.rsplit_once('/')
            && let Some(owner) = EntityName::parse(owner)
        {
            return Self::Inline { owner, name };
        }
        Self::Managed(text)
    }

    /// The member SourcePolicyId of a simulation's result.
    pub(crate) fn source_id(&self) -> String {
        match self {
            Self::Inline { owner, name } => format!("{}_{}_{name}", owner.kind(), owner.as_str()),
            Self::Managed(arn) => arn.rsplit('/').next().unwrap_or_default().to_owned(),
        }
    }
}

impl Iam {
    /// The user, group or role with this ARN, if the caller may do `action` to it.
    ///
    /// # Errors
    /// [`IamError::InvalidInput`], [`IamError::Denied`], [`IamError::NoSuchEntity`]
    pub(crate) fn policy_source(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &str,
    ) -> Result<PolicySource, IamError> {
        let account = &call.caller.account;
        let (arn, name) = entity_name(arn)?;
        // Not `authorize_and_find`: here AWS's text of a denial has the ARN.
        let named = self.resolve_entity(view, call, &name);
        named.with_resource(|resource| self.host.check(view, call, action, resource, Conditions::NONE))?;
        let entity = named.entity?;

        let rights = self.identities.policies_of(view, account, &arn);
        // The entity was looked up by name only. The path and account in the ARN must match too.
        let has_exact_arn = entity.arn(&self.identities.partition, account) == arn;
        let rights = rights.filter(|_| has_exact_arn).ok_or_else(|| name.no_such_entity())?;
        Ok(PolicySource { arn, entity, rights })
    }
}

/// The user, group or role that an ARN names.
///
/// # Errors
/// [`IamError::InvalidInput`]
pub(crate) fn entity_name(text: &str) -> Result<(Arn, EntityName), IamError> {
    if let Ok(arn) = text.parse::<Arn>()
        && arn.service() == "iam"
        && let Some(name) = EntityName::parse(arn.resource())
    {
        return Ok((arn, name));
    }
    let reason = format!("Invalid Entity Arn: {text} does not clearly define entity type and name.");
    Err(IamError::InvalidInput { reason })
}
