//! Event buses.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-event-bus.html>

use crate::tables::{self, BusRecord};
use crate::{EventBridge, EventsError};
use access::policy::PolicyKind;
use access::{Denied, Permit, Resource, ResourcePolicy};
use operation::{Call, Conditions, ResourceArn, ResourceType, tag};
use proto::events::v1::{CreateEventBusResponse, DeadLetterConfig, LogConfig};
use state_machine::{AccountId, Arn, Region, View};

/// The name of the bus for events of AWS's services.
pub(crate) const DEFAULT: &str = "default";

/// Returns the ARN of a bus.
pub(crate) fn arn(region: &Region, account: &AccountId, name: &str) -> ResourceArn {
    ResourceArn::new(ResourceType::EventBus, region, account, name)
}

/// Returns the account and the name of a bus, given by name or ARN. Without a value, it is the caller's default bus.
///
/// # Errors
/// [`EventsError::UnknownBus`] for the ARN of another Region's bus.
pub(crate) fn owner_and_name(call: &Call, given: Option<&str>) -> Result<(AccountId, String), EventsError> {
    let given = given.filter(|given| !given.is_empty()).unwrap_or(DEFAULT);
    if !given.starts_with("arn:") {
        return Ok((call.caller.account.clone(), given.to_owned()));
    }

    let parse = || {
        let arn = ResourceArn::parse(ResourceType::EventBus, &call.region, given)?;
        Some((arn.owner()?, arn.name().to_owned()))
    };
    parse().ok_or_else(|| EventsError::UnknownBus { name: given.to_owned() })
}

/// Like [`owner_and_name`], for a bus of the caller's account.
///
/// # Errors
/// [`EventsError::UnknownBus`] also for the ARN of another account's bus.
pub(crate) fn name(call: &Call, given: Option<&str>) -> Result<String, EventsError> {
    let (owner, name) = owner_and_name(call, given)?;
    let unknown = || EventsError::UnknownBus { name: given.unwrap_or_default().to_owned() };
    if owner == call.caller.account { Ok(name) } else { Err(unknown()) }
}

/// Returns the caller's account as records have it: empty if it owns the bus.
pub(crate) fn other_account(call: &Call, owner: &AccountId) -> String {
    if *owner == call.caller.account { String::new() } else { call.caller.account.to_string() }
}

impl EventBridge {
    /// Returns a bus if it exists, and the permission for `action` on it. A denial names its reason, so it must pass
    /// through [`redact_for_caller`] before a caller of another account sees it.
    pub(crate) fn permitted_bus(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        (owner, name): (&AccountId, &str),
        conditions: Conditions<'_>,
    ) -> Result<(Option<BusRecord>, Permit), Denied> {
        let bus = tables::bus(view, owner, name);
        let tag = |key: &str| tag::values(&bus.as_ref()?.tags, key);
        let arn = arn(&call.region, owner, name);
        let resource = Resource { tag: &tag, policy: policy(bus.as_ref()), ..Resource::untagged(&arn) };
        let permit = self.host.permit(view, call, action, resource, conditions)?;
        Ok((bus, permit))
    }
}

/// Returns a denial as its caller gets it. Only the owner of the resource learns the reason, and whether the resource exists.
pub(crate) fn redact_for_caller(denied: Denied, call: &Call, resource: &Arn) -> Denied {
    let is_own = resource.account() == call.caller.account.as_str();
    if is_own { denied } else { denied.across_accounts(resource) }
}

/// Returns the policy for a bus and its rules.
pub(crate) fn policy(bus: Option<&BusRecord>) -> Option<ResourcePolicy<'_>> {
    let bus = bus.filter(|bus| !bus.policy.is_empty())?;
    Some(ResourcePolicy { kind: PolicyKind::Resource, text: &bus.policy })
}

/// Returns the settings of a bus for features that only AWS has, as CreateEventBus returns them. Only a development cluster accepts them.
pub(crate) fn aws_only_settings(
    is_dev: bool,
    kms_key_identifier: Option<String>,
    dead_letter_config: Option<DeadLetterConfig>,
    log_config: Option<LogConfig>,
) -> Result<CreateEventBusResponse, EventsError> {
    // An empty DeadLetterConfig counts as none.
    let dead_letter_config = dead_letter_config.filter(|config| config.arn.is_some());
    let given = [
        ("KmsKeyIdentifier", kms_key_identifier.is_some()),
        ("DeadLetterConfig", dead_letter_config.is_some()),
        ("LogConfig", log_config.is_some()),
    ];
    match given.iter().find(|(_, is_given)| *is_given && !is_dev) {
        Some((member, _)) => Err(EventsError::invalid(format!("{member} is not supported."))),
        None => {
            let rest = CreateEventBusResponse::default();
            Ok(CreateEventBusResponse { kms_key_identifier, dead_letter_config, log_config, ..rest })
        }
    }
}

/// Returns a bus, or the error if it does not exist.
pub(crate) fn existing(view: &dyn View, account: &AccountId, name: &str) -> Result<BusRecord, EventsError> {
    tables::bus(view, account, name).ok_or_else(|| EventsError::UnknownBus { name: name.to_owned() })
}
