//! A role that a caller asks to assume, and the session that results.

use crate::session::Issued;
use crate::tables::{self, RoleRecord, SessionClaims, SessionKind};
use crate::{Iam, IamError, revocation};
use access::policy::PolicyKind;
use access::{Conditions, Denied, ResourcePolicy, TagLookup, tag};
use operation::{Call, Resource, ResourceArn, ResourceType};
use proto::sts::v1::AssumedRoleUser;
use state_machine::{AccountId, Arn, Partition, View};

/// The default duration of a session, in seconds.
const SECONDS_DEFAULT: u32 = 3_600;

/// A role, named by its ARN. A caller who may not assume it cannot find out whether it exists.
pub(crate) struct AssumableRole {
    pub arn: Arn,
    pub account: AccountId,
    record: Option<RoleRecord>,
    /// The number of the account's last revocation, in the view that the role is from. The session's token contains it.
    last_revocation: u64,
}

impl AssumableRole {
    /// The role in a request. The ARN of a user or of a session is denied like that of a missing role:
    /// <https://github.com/amzn/selling-partner-api-models/issues/2523>
    ///
    /// # Errors
    /// [`IamError::Validation`] if the string is not an ARN of IAM or STS.
    pub(crate) fn find(view: &dyn View, partition: &Partition, arn: Option<String>) -> Result<Self, IamError> {
        let arn = arn.unwrap_or_default();
        let invalid = || IamError::Validation { reason: format!("{arn} is invalid") };
        let parsed =
            arn.parse().ok().filter(|arn: &Arn| ["iam", "sts"].contains(&arn.service())).ok_or_else(invalid)?;
        let account: AccountId = parsed.account().parse().map_err(|_| invalid())?;

        // Role names are unique without their paths and regardless of case. Still, only the exact ARN may name a role:
        // policies match the ARN in the request.
        let has_exact_arn = |role: &RoleRecord| {
            tables::entity_arn(partition, &account, ResourceType::Role, &role.path, &role.name) == parsed
        };
        let name = parsed.resource().strip_prefix("role/").and_then(|rest| rest.rsplit('/').next());
        let record = name.and_then(|name| tables::role(view, &account, name)).filter(has_exact_arn);
        Ok(Self { arn: parsed, last_revocation: revocation::last(view, &account), account, record })
    }

    /// Checks whether the caller may do `action` to the role. A missing role is denied like one that trusts nobody.
    ///
    /// # Errors
    /// [`IamError::Denied`], the same in both cases.
    pub(crate) fn check(
        &self,
        iam: &Iam,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        conditions: Conditions<'_>,
    ) -> Result<(), IamError> {
        let text = self.record.as_ref().map_or("", |role| &role.trust_policy);
        let lookup: &TagLookup<'_> = &|key| tag::values(&self.record.as_ref()?.tags, key);
        let policy = Some(ResourcePolicy { kind: PolicyKind::Trust, text });
        let Some(arn) = ResourceArn::parse(ResourceType::Role, &call.region, self.arn.as_str()) else {
            let caller = call.caller.arn.clone();
            let resource = self.arn.to_string();
            return Err(Denied::Policy { caller, action, resource, because: String::new(), message: None }.into());
        };

        let resource = Resource { tag: lookup, policy, ..Resource::untagged(&arn) };
        iam.host.check(view, call, action, resource, conditions).map_err(|denied| denied.without_reason())?;

        // A missing role gets this far only in a development cluster, which may allow requests that policies deny.
        if self.record.is_none() {
            return Err(IamError::NoSuchEntity { kind: "role".to_owned(), name: self.arn.to_string() });
        }
        Ok(())
    }

    /// The role. Call [`Self::check`] first.
    pub(crate) fn record(&self) -> &RoleRecord {
        self.record.as_ref().expect("nobody may assume a role that does not exist")
    }

    /// The duration of the session, in seconds.
    ///
    /// # Errors
    /// [`IamError::Validation`]
    pub(crate) fn session_seconds(&self, requested: Option<i32>) -> Result<u32, IamError> {
        let seconds = requested.and_then(|requested| u32::try_from(requested).ok()).unwrap_or(SECONDS_DEFAULT);
        if seconds > self.record().session_seconds_max.max(SECONDS_DEFAULT) {
            let reason = "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.".to_owned();
            return Err(IamError::Validation { reason });
        }
        Ok(seconds)
    }

    /// The identity of a session with this name.
    pub(crate) fn user(&self, session_name: &str) -> AssumedRoleUser {
        let role = self.record();
        let partition = self.arn.partition();
        let arn = format!("arn:{partition}:sts::{}:assumed-role/{}/{session_name}", self.account, role.name);
        AssumedRoleUser { assumed_role_id: Some(format!("{}:{session_name}", role.id)), arn: Some(arn) }
    }

    /// Issues the credentials of the session `user`. `claims` contains its limits and attributes.
    ///
    /// # Errors
    /// Those of [`Iam::issue`].
    pub(crate) fn issue(
        &self,
        iam: &Iam,
        call: &Call,
        seconds: u32,
        token_bytes_min: Option<i32>,
        user: &AssumedRoleUser,
        claims: SessionClaims,
    ) -> Result<Issued, IamError> {
        let claims = SessionClaims {
            kind: SessionKind::Role.into(),
            account: self.account.to_string(),
            arn: user.arn.clone().unwrap_or_default(),
            user_id: user.assumed_role_id.clone().unwrap_or_default(),
            entity: self.arn.to_string(),
            seen: self.last_revocation,
            ..claims
        };
        iam.issue(call, seconds, token_bytes_min, claims)
    }
}
