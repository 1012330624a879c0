//! Profiles: the roles that certificates may have, and the session policies that limit them.

use crate::limits::SESSION_POLICY_BYTES_MAX;
use crate::tables::ResourceRecord;
use crate::tables::state::Profile;
use crate::{PRINCIPAL, RolesAnywhere, TrustError};
use access::policy::{Policy, PolicyKind};
use operation::{Call, Conditions, Resource, ResourceArn, ResourceType, one};
use proto::rolesanywhere::v1::{ProfileDetail, TipConfiguration, TipStatus};
use proto::timestamp;
use state_machine::{Arn, View};

impl RolesAnywhere {
    /// Checks a new or changed profile. The caller must be able to pass all of its roles, because any change can widen their use.
    /// The roles that the request names must exist.
    pub(crate) fn check_profile(
        &self,
        view: &dyn View,
        call: &Call,
        profile: &Profile,
        requested_roles: &[String],
    ) -> Result<(), TrustError> {
        let account = call.caller.account.as_str();
        for text in &profile.role_arns {
            let role =
                ResourceArn::parse(ResourceType::Role, &call.region, text).filter(|role| role.account() == account);
            let role = role.ok_or_else(|| TrustError::invalid(format!("{text} is not a role of this account.")))?;
            let passed = |key: &str| if key == "iam:PassedToService" { one(PRINCIPAL) } else { None };
            self.host.check(view, call, "iam:PassRole", Resource::untagged(&role), Conditions::of(&passed))?;
        }

        let exists = |arn: Arn| self.host.authority.principal_id(view, &arn).is_some();
        if let Some(missing) = requested_roles.iter().find(|text| !text.parse().is_ok_and(exists)) {
            return Err(TrustError::invalid(format!("The role {missing} does not exist.")));
        }

        let is_own_or_aws_policy =
            |arn: Arn| [account, "aws"].contains(&arn.account()) && arn.resource().starts_with("policy/");
        if let Some(other) =
            profile.managed_policy_arns.iter().find(|text| !text.parse().is_ok_and(is_own_or_aws_policy))
        {
            return Err(TrustError::invalid(format!("{other} is not a managed policy of this account or of AWS.")));
        }

        if profile.session_policy.len() > SESSION_POLICY_BYTES_MAX {
            return Err(TrustError::invalid(format!(
                "The sessionPolicy is longer than {SESSION_POLICY_BYTES_MAX} bytes."
            )));
        }
        if !profile.session_policy.is_empty() {
            let policy = Policy::parse(PolicyKind::Identity, &profile.session_policy);
            let checked = policy.and_then(|policy| policy.check_version());
            checked.map_err(|cause| TrustError::invalid(format!("The sessionPolicy is malformed: {cause}")))?;
        }
        Ok(())
    }
}

/// A profile in a response.
pub(crate) fn to_response(call: &Call, record: ResourceRecord) -> ProfileDetail {
    let arn = record.arn(call).to_string();
    let profile = record.profile.unwrap_or_default();
    let attribute_mappings = profile.attribute_mappings();
    ProfileDetail {
        profile_id: Some(record.id),
        profile_arn: Some(arn),
        name: Some(record.name),
        enabled: Some(record.enabled),
        created_at: Some(timestamp(record.created_at)),
        updated_at: Some(timestamp(record.updated_at)),
        created_by: Some(profile.created_by),
        role_arns: profile.role_arns,
        session_policy: Some(profile.session_policy).filter(|text| !text.is_empty()),
        managed_policy_arns: profile.managed_policy_arns,
        duration_seconds: Some(profile.duration_seconds),
        accept_role_session_name: Some(profile.accept_role_session_name),
        require_instance_properties: Some(profile.require_instance_properties),
        attribute_mappings,
        ..ProfileDetail::default()
    }
}

/// Rejects trusted identity propagation, unless the request disables it.
pub(crate) fn check_propagation(settings: Option<&TipConfiguration>) -> Result<(), TrustError> {
    let is_enabled = settings.is_some_and(|settings| settings.status() == TipStatus::Enabled);
    TrustError::reject_if_used("trusted identity propagation (tipConfiguration)", is_enabled)
}
