//! The service, and methods that operations share.

use crate::SnsError;
use crate::endpoints::Endpoints;
use access::{Denied, Resource};
use operation::{Call, Conditions, Host, Permit};
use state_machine::{Command, View};
use std::sync::Arc;

/// SNS of one cluster.
pub struct Sns {
    pub(crate) host: Host,
    pub(crate) endpoints: Arc<dyn Endpoints>,
    /// The URL under which nodes serve [`crate::Link`]s and the certificate, without a trailing slash.
    pub(crate) url: String,
}

impl Sns {
    /// Creates the service on `host`. It sends notifications to `endpoints`. Nodes serve its links and its certificate below `url`.
    pub fn new(host: Host, endpoints: Arc<dyn Endpoints>, url: String) -> Self {
        Self { host, endpoints, url }
    }

    /// Returns the permission for an action without a resource.
    pub(crate) fn permit_any(&self, view: &dyn View, call: &Call, action: &'static str) -> Result<Permit, Denied> {
        self.host.permit(view, call, action, Resource::untagged(&call.all_resources("sns", "*")), Conditions::NONE)
    }

    /// Decides on a command and proposes it; see [`Host::change`].
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C), SnsError>,
    ) -> Result<C::Reply, SnsError> {
        self.host.change(call, decide).await
    }
}
