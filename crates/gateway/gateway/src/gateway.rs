//! The gateway and its builder.

use crate::call::signature::Claimed;
use crate::health::{self, Introspection};
use crate::overload::admission::Admission;
use crate::overload::load_gauges;
use crate::overload::network_limit::NetworkLimit;
use crate::overload::outbox::Outbox;
use crate::overload::rejection_rate::RejectionRate;
use crate::overload::request_memory::RequestMemory;
use crate::overload::stream_limit::StreamLimit;
use crate::overload::throttle_delay::ThrottleDelay;
use crate::regions::{Regions, StartRegion};
use crate::server::handshake_queue::HandshakeQueue;
use crate::server::listener;
use crate::server::rejections::Rejections;
use crate::wire::vault::CleartextTokens;
use crate::{Development, Limits, Proxies, Readiness, Services, Site, metrics};
use access::VpcEndpoint;
use audit_record::Recorder;
use futures::future::BoxFuture;
use operation::Fault;
use state_machine::{Clock, Partition, Region};
use std::future::Future;
use std::io;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;
use tokio::net::TcpListener;

/// The signing name of IAM. AWS runs IAM once per partition. The first Region of a process has the identities.
pub(crate) const GLOBAL_SERVICE: &str = "iam";

/// The API server of one node, with any number of ports and any number of Regions behind each.
pub struct Gateway {
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) recorder: Arc<dyn Recorder>,
    pub(crate) readiness: Arc<dyn Readiness>,
    /// The limits at the start. Those that can change are in `port` and `connections`.
    pub(crate) limits: Limits,
    port: RwLock<Arc<Port>>,
    pub(crate) rejections: Rejections,
    pub(crate) cleartext_tokens: CleartextTokens,
    /// Never empty.
    regions: Regions,
    /// Starts Regions on first use. Only in a development cluster.
    start_region: Option<Arc<dyn StartRegion>>,
    pub(crate) admission: Arc<Admission>,
    pub(crate) throttle_delay: ThrottleDelay,
    pub(crate) rejection_rate: RejectionRate,
    pub(crate) request_memory: Arc<RequestMemory>,
    pub(crate) connections: Arc<NetworkLimit>,
    pub(crate) introspection: Introspection,
    /// Streams of changed parameters and renewed certificates.
    pub(crate) change_streams: StreamLimit,
    pub(crate) outbox: Arc<Outbox>,
    pub(crate) handshakes: HandshakeQueue,
    /// Only in a development cluster.
    pub(crate) development: Option<Arc<dyn Development>>,
    /// If set, this site handles every request, and no API is served.
    pub(crate) only_site: Option<Arc<dyn Site>>,
}

/// The options of the ports that can change while the gateway serves.
pub(crate) struct Port {
    pub proxies: Proxies,
    pub idle_time: Duration,
    pub drain_time: Duration,
}

impl Port {
    fn new(limits: &Limits, proxies: Proxies) -> Arc<Self> {
        Arc::new(Self { proxies, idle_time: limits.idle_time, drain_time: limits.drain_time })
    }
}

impl Gateway {
    /// Returns a builder of a gateway, without Regions.
    pub fn builder(clock: Arc<dyn Clock>, recorder: Arc<dyn Recorder>, readiness: Arc<dyn Readiness>) -> Builder {
        Builder {
            clock,
            recorder,
            readiness,
            limits: Limits::default(),
            regions: Vec::new(),
            start_region: None,
            development: None,
            only_site: None,
        }
    }

    /// Serves `listener`, over TLS if `tls` is given. Stops when `shutdown` is done and then either all open requests
    /// have finished or [`Limits::drain_time`] has passed.
    ///
    /// # Errors
    /// If the listener fails.
    pub async fn serve(
        self: Arc<Self>,
        listener: TcpListener,
        tls: Option<Arc<rustls::ServerConfig>>,
        shutdown: impl Future<Output = ()> + Send,
    ) -> io::Result<()> {
        let shutdown = async {
            shutdown.await;
            // Streams would stay open for the whole drain time.
            for services in self.regions.iter() {
                services.feed.iter().for_each(|feed| feed.close());
            }
        };
        tokio::select! {
            served = listener::serve(&self, listener, tls, None, shutdown) => served,
            never = health::follow(&self) => match never {},
            never = self.admission.review_slow_calls() => match never {},
            never = load_gauges::publish(&self.admission) => match never {},
        }
    }

    /// Serves the port of a VPC endpoint, beside [`Self::serve`].
    ///
    /// # Errors
    /// If the listener fails.
    pub async fn serve_endpoint(
        self: Arc<Self>,
        listener: TcpListener,
        tls: Option<Arc<rustls::ServerConfig>>,
        endpoint: VpcEndpoint,
        shutdown: impl Future<Output = ()> + Send,
    ) -> io::Result<()> {
        listener::serve(&self, listener, tls, Some(Arc::new(endpoint)), shutdown).await
    }

    /// Sets the trusted proxies, the numbers of connections, and the idle and drain times. Open connections stay.
    pub fn reconfigure(&self, limits: &Limits, proxies: Proxies) {
        self.connections.set_bounds(limits.of_connections());
        self.introspection.reconfigure(limits);
        *self.port.write().unwrap_or_else(PoisonError::into_inner) = Port::new(limits, proxies);
    }

    /// Returns true if a connection was recently rejected because the node had no room for it.
    pub fn is_saturated(&self) -> bool {
        self.rejections.is_saturated()
    }

    pub(crate) fn port(&self) -> Arc<Port> {
        self.port.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns true for a development cluster, which accepts unknown callers.
    pub(crate) fn is_for_development(&self) -> bool {
        self.development.is_some()
    }

    /// Returns the names of the served Regions.
    pub(crate) fn hosted(&self) -> Vec<&str> {
        self.regions.iter().map(|services| services.region.as_str()).collect()
    }

    /// Returns the services that handle a request: those of the Region that its signature names. The first Region
    /// handles requests to IAM and requests for Regions that are not served. It rejects the signature of the latter as
    /// AWS does, unless [`Self::scope`] accepts the Region.
    pub(crate) fn services(&self, claimed: Option<Claimed<'_>>) -> &Services {
        let regional = claimed.filter(|claimed| claimed.service != GLOBAL_SERVICE);
        let named = regional.and_then(|claimed| self.regions.named(claimed.region));
        named.or(self.regions.iter().next()).expect("a gateway is built with a Region")
    }

    /// Returns the services of a Region, if it is served.
    pub(crate) fn services_of(&self, region: &Region) -> Option<&Services> {
        self.regions.named(region.as_str())
    }

    /// The first Region.
    pub(crate) fn first_region(&self) -> &Services {
        self.regions.iter().next().expect("a gateway is built with a Region")
    }

    /// The Region of this name, if it is served.
    pub(crate) fn region(&self, name: &str) -> Option<&Services> {
        self.regions.named(name)
    }

    /// Starts the Region that a signature names and waits until it is served. `None` if there is nothing to start.
    pub(crate) fn start_region<'a>(&'a self, claimed: Option<Claimed<'a>>) -> Option<BoxFuture<'a, Result<(), Fault>>> {
        let regional = claimed.filter(|claimed| claimed.service != GLOBAL_SERVICE);
        let name = regional?.region;
        let starter = self.start_region.as_ref()?;
        self.regions.named(name).is_none().then(|| starter.start_region(name))
    }

    /// Returns the Region that a signature names, if `services` accept requests signed for it although it is not their
    /// own Region.
    ///
    /// AWS's clients sign requests to IAM, and to the global endpoint of STS, for one Region of the partition. With
    /// another endpoint they sign requests to IAM for their configured Region.
    pub(crate) fn scope(&self, services: &Services, claimed: Claimed<'_>) -> Option<Region> {
        let is_global = || Partition::of(&services.region).is_global_region(claimed.region);
        let region = || claimed.region.parse::<Region>().ok();
        let may_start = || self.start_region.is_some() && region().is_some_and(|region| region.is_of_aws_form());
        let is_accepted = match claimed.service {
            GLOBAL_SERVICE => is_global() || self.regions.named(claimed.region).is_some() || may_start(),
            "sts" => is_global(),
            _ => false,
        };
        if is_accepted { region() } else { None }
    }

    /// Adds a Region while the gateway serves.
    pub fn add_region(&self, services: Services) {
        self.regions.add(services);
    }
}

/// Builds a [`Gateway`].
pub struct Builder {
    clock: Arc<dyn Clock>,
    recorder: Arc<dyn Recorder>,
    readiness: Arc<dyn Readiness>,
    limits: Limits,
    regions: Vec<Services>,
    start_region: Option<Arc<dyn StartRegion>>,
    development: Option<Arc<dyn Development>>,
    only_site: Option<Arc<dyn Site>>,
}

impl Builder {
    /// Replaces the default limits.
    #[must_use]
    pub fn limits(self, limits: Limits) -> Self {
        Self { limits, ..self }
    }

    /// Adds a Region. The first one also handles requests that name no Region, and requests to IAM.
    #[must_use]
    pub fn region(mut self, services: Services) -> Self {
        self.regions.push(services);
        self
    }

    /// Starts a Region when a request first names it. Only for development clusters.
    #[must_use]
    pub fn start_regions(self, starter: Arc<dyn StartRegion>) -> Self {
        Self { start_region: Some(starter), ..self }
    }

    /// Serves only `site`, on every path, and none of AWS's protocols. For ports that are open to everyone.
    #[must_use]
    pub fn only(self, site: Arc<dyn Site>) -> Self {
        Self { only_site: Some(site), ..self }
    }

    /// Serves a development cluster: accepts unknown callers, and serves `/_lockstep/` without a signature.
    #[must_use]
    pub fn for_development(self, cluster: Arc<dyn Development>) -> Self {
        Self { development: Some(cluster), ..self }
    }

    /// Builds the gateway.
    ///
    /// # Panics
    /// If there is no Region.
    pub fn build(self) -> Arc<Gateway> {
        assert!(!self.regions.is_empty(), "a gateway serves at least one Region");
        metrics::count_from_zero();
        Arc::new(Gateway {
            admission: Admission::new(&self.limits),
            throttle_delay: ThrottleDelay::new(),
            rejection_rate: RejectionRate::default(),
            request_memory: RequestMemory::new(self.limits.requests_bytes_max),
            connections: NetworkLimit::new("lockstep_connections", self.limits.of_connections()),
            introspection: Introspection::new(&self.limits),
            change_streams: StreamLimit::new(self.limits.streams_bytes_max),
            outbox: Outbox::new(self.limits.outbox_bytes_max()),
            handshakes: HandshakeQueue::new(),
            port: RwLock::new(Port::new(&self.limits, Proxies::default())),
            rejections: Rejections::new(),
            cleartext_tokens: CleartextTokens::default(),
            clock: self.clock,
            recorder: self.recorder,
            readiness: self.readiness,
            limits: self.limits,
            regions: Regions::new(self.regions),
            start_region: self.start_region,
            development: self.development,
            only_site: self.only_site,
        })
    }
}
