//! The implemented operations, as their services register them.

use crate::Site;
use crate::call::certificate::Certificates;
use crate::metrics::OperationMetrics;
use crate::server::request::Target;
use access::{Credentials, Rates, TrustAnchors, Verifier};
use change_feed::Feed;
use foldhash::fast::RandomState;
use operation::{Handler, Handlers, Meter};
use state_machine::{Region, Replica};
use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

/// Everything that serves one Region: its replica, the access keys, and the operations of each service.
pub struct Services {
    pub(crate) region: Region,
    pub(crate) replica: Arc<dyn Replica>,
    /// The replica with the access keys, which is that of the process's first Region.
    pub(crate) identities: Arc<dyn Replica>,
    pub(crate) verifier: Verifier,
    /// Decides on client certificates. They are ignored if `None`.
    pub(crate) certificates: Option<Arc<Certificates>>,
    /// The request rates of accounts. No limit if `None`.
    pub(crate) rates: Option<Arc<Rates>>,
    /// Measures the calls of accounts, if set.
    pub(crate) meter: Option<Arc<dyn Meter>>,
    /// Continues the streams of changes. `None` only if no operation has one.
    pub(crate) feed: Option<Arc<Feed>>,
    operations: HashMap<(&'static str, &'static str), RegisteredOperation, RandomState>,
    /// By the first part of their paths.
    pub(crate) sites: HashMap<&'static str, Arc<dyn Site>>,
}

/// An implemented operation.
pub(crate) struct RegisteredOperation {
    pub handler: Box<dyn Handler>,
    pub metrics: OnceLock<OperationMetrics>,
}

impl Services {
    /// Creates the services of a Region, without operations. `credentials` are looked up in views of `identities`,
    /// which is `replica` itself in the Region that has them. In any other Region a call begins when `identities` has
    /// every change that was acknowledged before the call.
    pub fn new(
        region: Region,
        replica: Arc<dyn Replica>,
        identities: Arc<dyn Replica>,
        credentials: Arc<dyn Credentials>,
    ) -> Self {
        let verifier = Verifier::new(region.clone(), credentials);
        Self {
            verifier,
            region,
            replica,
            identities,
            certificates: None,
            rates: None,
            meter: None,
            feed: None,
            operations: HashMap::default(),
            sites: HashMap::new(),
        }
    }

    /// Returns true if the access keys are in the Region's own replica.
    pub(crate) fn keeps_identities(&self) -> bool {
        Arc::ptr_eq(&self.replica, &self.identities)
    }

    /// Accepts client certificates, on ports that ask for them.
    #[must_use]
    pub fn trusting(self, anchors: Arc<dyn TrustAnchors>) -> Self {
        Self { certificates: Some(Certificates::new(anchors, &self)), ..self }
    }

    /// Limits the request rates of accounts.
    #[must_use]
    pub fn rated(self, rates: Arc<Rates>) -> Self {
        Self { rates: Some(rates), ..self }
    }

    /// Measures the calls of authenticated callers.
    #[must_use]
    pub fn metered(self, meter: Arc<dyn Meter>) -> Self {
        Self { meter: Some(meter), ..self }
    }

    /// Sets the feed for the operations whose response is a stream.
    #[must_use]
    pub fn with_feed(self, feed: Arc<Feed>) -> Self {
        Self { feed: Some(feed), ..self }
    }

    /// Serves a site under `/NAME/REGION/`.
    #[must_use]
    pub fn with_site(mut self, name: &'static str, site: Arc<dyn Site>) -> Self {
        self.sites.insert(name, site);
        self
    }

    /// Adds the operations that a service registers.
    ///
    /// # Panics
    /// If an operation was added before.
    #[must_use]
    pub fn with(mut self, handlers: Handlers) -> Self {
        for handler in handlers {
            let (service, operation) = handler.name();
            let registered = RegisteredOperation { handler, metrics: OnceLock::new() };
            let before = self.operations.insert((service, operation), registered);
            assert!(before.is_none(), "{service}:{operation} was added before");
        }
        self
    }

    /// Returns the operation of a request; `None` if it is not implemented.
    pub(crate) fn operation(&self, target: &Target) -> Option<&RegisteredOperation> {
        match *target {
            Target::Known { service, operation } => self.operations.get(&(service, operation)),
            Target::Unknown { .. } => None,
        }
    }
}
