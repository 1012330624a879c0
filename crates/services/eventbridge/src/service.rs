//! The service, and methods that operations share.

use crate::copy_limit::Copies;
use crate::forwarding::SERVICE;
use crate::targets::Targets;
use crate::{EventsError, tables};
use cloudtrail::Trails;
use operation::{Call, Conditions, Host, Permit, Regions, Resource, ResourceArn, ResourceType, one};
use state_machine::{Arn, Command, View};
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};

/// EventBridge of one cluster.
pub struct EventBridge {
    pub(crate) host: Host,
    /// The other Regions, whose buses can be targets.
    pub(crate) regions: Arc<dyn Regions>,
    pub(crate) targets: Arc<dyn Targets>,
    /// The audit records.
    pub(crate) trails: Box<dyn Trails>,
    /// The number of seconds in which this node has led.
    pub(crate) seconds: AtomicU64,
    /// The last event that this node has matched with the rules while it led.
    pub(crate) matched: Mutex<Matched>,
    /// Size of the copies that each account's rules have added to the log lately. Only the leader counts them.
    pub(crate) copies: Copies,
}

/// The progress of matching, in the leader's memory.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Matched {
    /// The position in the tables at that time. If they have another one now, `position` is stale: another leader has
    /// matched events, or a development cluster was reset.
    pub recorded: u64,
    /// The position of the last matched event.
    pub position: u64,
}

impl EventBridge {
    /// Creates the service on `host`. It delivers events to `targets`, also of the calls whose records are in `trails`.
    pub fn new(host: Host, regions: Arc<dyn Regions>, targets: Arc<dyn Targets>, trails: impl Trails) -> Self {
        let seconds = AtomicU64::default();
        let matched = Mutex::default();
        Self { host, regions, targets, trails: Box::new(trails), seconds, matched, copies: Copies::default() }
    }

    /// Checks the permission for a call without a resource.
    pub(crate) fn check_any(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        resource: &'static str,
    ) -> Result<(), EventsError> {
        let any = call.all_resources("events", resource);
        Ok(self.host.check(view, call, action, Resource::untagged(&any), Conditions::NONE)?)
    }

    /// Checks that the caller may pass a role of its account to this service. Any other string needs no check, because
    /// the service never assumes it.
    pub(crate) fn check_pass_role(&self, view: &dyn View, call: &Call, role_arn: &str) -> Result<(), EventsError> {
        let role = ResourceArn::parse(ResourceType::Role, &call.region, role_arn);
        let Some(role) = role.filter(|role| role.account() == call.caller.account.as_str()) else { return Ok(()) };
        let passed = |key: &str| if key == "iam:PassedToService" { one(SERVICE) } else { None };
        Ok(self.host.check(view, call, "iam:PassRole", Resource::untagged(&role), Conditions::of(&passed))?)
    }

    /// Decides on a command and proposes it; see [`Host::change`].
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C), EventsError>,
    ) -> Result<C::Reply, EventsError> {
        self.host.change(call, decide).await
    }
}

impl tables::TargetKey {
    /// Returns the ARN of the target's rule.
    pub(crate) fn rule_arn(&self, view: &dyn View) -> Arn {
        crate::rule::arn(&state_machine::cluster::region(view), &self.account, &self.bus, &self.rule).into()
    }
}
