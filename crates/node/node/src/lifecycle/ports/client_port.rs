//! The clients' port of a process: one gateway in front of every Region that the process hosts. It opens with the first Region.
//! Further ones are served from the moment at which they are ready: those of the configuration, and in a development cluster those
//! that callers name.

use crate::base::messages::v1::Removal;
use crate::base::resources;
use crate::base::{aws_regions, limits};
use crate::lifecycle::ports;
use crate::lifecycle::ports::region_requests::RegionRequests;
use crate::state::client_port_certificate::OwnCertificate;
use crate::state::client_tls;
use crate::state::client_tls::ClientCertificate;
use crate::state::member::Member;
use crate::state::peer_clusters::standing;
use crate::state::threads::Threads;
use crate::tasks::cluster::cluster_api;
use crate::tasks::development::{advance, reset};
use crate::tasks::hosting::services;
use crate::tasks::hosting::services::Served;
use crate::tasks::identities::home::Home;
use crate::tasks::security::rotation::server_certificate::ServerCertificate;
use crate::{Config, NodeError};
use access::{Caller, Directory as _, Rights, VpcEndpoint};
use acm::Acm;
use futures::future::BoxFuture;
use gateway::{Development, Gateway, Proxies, Readiness, Services, StartRegion};
use node_base::problems::{Found, Problem, Problems};
use node_config::{ConfigError, LiveConfig, Tls};
use node_state::audit::AuditRecorder;
use operation::{Fault, FaultKind, NoRegion, RegionCommand, RegionResponse, Regions, receive};
use state_machine::{Clock, Region, Replica as _, Timestamp, Unavailable, View, cluster};
use std::sync::{Arc, OnceLock, PoisonError, RwLock, Weak};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::SetOnce;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The clients' port, closed until the process's first Region is there.
pub(crate) struct ClientPort {
    config: LiveConfig,
    clock: Arc<dyn Clock>,
    recorder: Arc<AuditRecorder>,
    /// Problems of the whole process.
    pub(crate) problems: Problems,
    /// The gateway of revocation lists.
    revocation: OnceLock<Weak<Gateway>>,
    /// Set once the port is open. The port's task owns the gateway, which itself refers to this value.
    pub(crate) gateway: Arc<SetOnce<Weak<Gateway>>>,
    pub(crate) home: Home,
    /// The members of the Regions that are served, the first Region's first.
    members: RwLock<Vec<Arc<Member>>>,
    pub(crate) region_requests: RegionRequests,
    /// The certificate that clients see, once the port is open.
    certificate: Arc<OnceLock<Arc<ClientCertificate>>>,
    /// Issues that certificate, if it is one of the cluster's CA. Its task owns it.
    issuer: OnceLock<Weak<ServerCertificate>>,
    /// Why the port failed.
    failure: OnceLock<String>,
    /// Calls run here.
    threads: Threads,
    stop: CancellationToken,
    tasks: TaskTracker,
    /// The VPC endpoints, with the policies that they serve with.
    endpoints: OnceLock<Vec<VpcEndpoint>>,
}

/// The bound port. It is bound before any step that cannot be undone.
pub(crate) struct ReservedPort {
    listener: TcpListener,
    tls: Option<Arc<rustls::ServerConfig>>,
    certificate: Option<Arc<ClientCertificate>>,
    /// The listener for revocation lists and OCSP.
    revocation: Option<TcpListener>,
    endpoints: Vec<ReservedEndpoint>,
}

/// The bound port of a VPC endpoint.
struct ReservedEndpoint {
    listener: TcpListener,
    tls: Option<Arc<rustls::ServerConfig>>,
    endpoint: VpcEndpoint,
}

impl ClientPort {
    /// A closed port.
    ///
    /// # Errors
    /// When the system has no more threads.
    pub(crate) fn new(config: Config, clock: Arc<dyn Clock>) -> Result<Arc<Self>, NodeError> {
        let certificate = Arc::default();
        let stop = CancellationToken::new();
        let tasks = TaskTracker::new();
        tasks.spawn(client_tls::follow(Arc::clone(&certificate), stop.clone()));
        let config = LiveConfig::new(config);
        Ok(Arc::new(Self {
            threads: Threads::of_callers()?,
            recorder: Arc::new(AuditRecorder::new(config.clone(), clock.clone())),
            config,
            clock,
            problems: Problems::default(),
            revocation: OnceLock::new(),
            gateway: Arc::default(),
            home: Home::default(),
            members: RwLock::default(),
            region_requests: RegionRequests::default(),
            certificate,
            issuer: OnceLock::new(),
            endpoints: OnceLock::new(),
            failure: OnceLock::new(),
            stop,
            tasks,
        }))
    }

    fn config(&self) -> Arc<Config> {
        self.config.get()
    }

    /// True if the policy file of an endpoint has changed since the start.
    ///
    /// # Errors
    /// If one cannot be read, so that the next start would fail.
    pub(crate) fn has_other_policies(&self, file: &Config) -> Result<bool, ConfigError> {
        let loaded: Vec<_> = file.endpoints.iter().map(|endpoint| endpoint.load()).collect::<Result<_, _>>()?;
        let differs = |own: &VpcEndpoint| loaded.iter().any(|other| other.id == own.id && other.policy != own.policy);
        Ok(self.endpoints.get().is_some_and(|endpoints| endpoints.iter().any(differs)))
    }

    /// Takes over the options of `file` that need no restart.
    ///
    /// # Errors
    /// As [`Config::reloaded`].
    pub(crate) fn reconfigure(&self, file: &Config) -> Result<(), ConfigError> {
        self.config.set(self.config().reloaded(file)?);
        self.configure_gateways();
        Ok(())
    }

    /// Gives a certificate of the cluster's CA the configured names now.
    ///
    /// # Errors
    /// As [`ServerCertificate::renew`].
    pub(crate) fn renew_certificate(&self) -> Result<(), String> {
        self.issuer.get().and_then(Weak::upgrade).map_or(Ok(()), |issuer| issuer.renew())
    }

    fn configure_gateways(&self) {
        let limits = self.limits();
        let proxies = self.config().listen.proxies();
        if let Some(gateway) = self.revocation.get().and_then(Weak::upgrade) {
            // Everybody may reach this port, so it gets only what the clients' port leaves.
            let (total_max, _) = resources::connections(limits.connections_max + limits::REVOCATION_CONNECTIONS_MAX);
            let connections_max = (total_max - limits.connections_max).max(limits::REVOCATION_CONNECTIONS_MIN);
            let limits = gateway::Limits {
                connections_max,
                connections_per_network_max: connections_max.div_ceil(4),
                idle_time: limits::REVOCATION_IDLE_TIME,
                ..limits
            };
            gateway.reconfigure(&limits, Proxies { proxy_protocol: false, ..proxies.clone() });
        }

        if let Some(gateway) = self.gateway.get().and_then(Weak::upgrade) {
            #[allow(clippy::cast_precision_loss, reason = "a gauge is a float")]
            metrics::gauge!("lockstep_connections_max").set(limits.connections_max as f64);
            gateway.reconfigure(&limits, proxies);
        }
    }

    fn limits(&self) -> gateway::Limits {
        let config = self.config();
        let configured = &config.limits;
        let connections_max = match config.listen.revocation {
            Some(_) => resources::connections_beside_revocation(configured.connections),
            None => resources::connections(configured.connections).0,
        };
        let per_address_default = resources::connections_per_address(connections_max);
        gateway::Limits {
            connections_max,
            connections_per_network_max: configured.connections_per_address.unwrap_or(per_address_default),
            streams_bytes_max: resources::streams_bytes(),
            idle_time: Duration::from_millis(configured.idle_timeout_ms),
            drain_time: Duration::from_millis(configured.drain_ms),
            ..gateway::Limits::default()
        }
    }

    /// The problems of the process and of its port.
    pub(crate) fn problems(&self) -> Found {
        let mut found = self.problems.found();
        let ends_at = self.certificate.get().and_then(|certificate| certificate.ends_at());
        if ends_at.is_some_and(|ends_at| ends_at <= self.clock.now().as_secs()) {
            found.insert(Problem::ClientCertificate, "the certificate for clients has expired".to_owned());
        }
        if self.gateway.get().and_then(Weak::upgrade).is_some_and(|gateway| gateway.is_saturated()) {
            let count = self.limits().connections_max;
            let (_, fix) = resources::connections(self.config().limits.connections);
            found.insert(
                Problem::Connections,
                format!("clients were rejected at the limit of {count} connections: {fix}"),
            );
        }
        found
    }

    /// Records every response.
    pub(crate) fn recorder(&self) -> Arc<AuditRecorder> {
        self.recorder.clone()
    }

    /// Binds the port.
    ///
    /// # Errors
    /// [`NodeError::Listen`], and a defect of the configured certificate.
    pub(crate) async fn reserve(&self) -> Result<ReservedPort, NodeError> {
        let (tls, certificate) = client_tls::server(&self.config())?.unzip();
        let listener = ports::listen("clients", self.config().listen.clients).await?;
        let revocation = match self.config().listen.revocation {
            Some(address) => Some(ports::listen("revocation", address).await?),
            None => None,
        };

        let mut endpoints = Vec::new();
        for endpoint in &self.config().endpoints {
            let loaded = endpoint.load().map_err(|cause| NodeError::Refused(cause.to_string()))?;
            let tls = match (&self.config().tls, &certificate, endpoint.client_certificates) {
                (Some(options), Some(certificate), Some(asks)) => {
                    Some(client_tls::server_config(options, certificate, asks)?)
                }
                (None, _, Some(true)) => {
                    return Err(NodeError::Refused("endpoints.client_certificates needs the table [tls]".to_owned()));
                }
                _ => tls.clone(),
            };
            let listener = ports::listen("an endpoint", endpoint.listen).await?;
            endpoints.push(ReservedEndpoint { listener, tls, endpoint: loaded });
        }
        Ok(ReservedPort { listener, tls, certificate, revocation, endpoints })
    }

    /// Serves the process's first Region: opens the port.
    pub(crate) fn open(self: &Arc<Self>, member: Arc<Member>, served: Served, port: ReservedPort) {
        let ReservedPort { listener, tls, certificate, revocation, endpoints } = port;
        let listener = self.threads.adopt(listener);
        if let Some(listener) = revocation {
            self.open_revocation(&member, &served, listener);
        }

        let acm = served.acm.clone();
        let gateway = self.gateway(member.identity.dev, self.services(&member, served, &member));
        self.home.set(member.clone());
        self.serve_member(member.clone());
        assert!(self.gateway.set(Arc::downgrade(&gateway)).is_ok(), "the port opens once");
        if let Some(certificate) = certificate {
            self.follow_certificate(acm, member, certificate.clone());
            let _ = self.certificate.set(certificate);
        }

        self.configure_gateways();
        let configured = self.config().limits.connections;
        let is_default = configured == node_config::limits::CONNECTIONS_DEFAULT;
        let expected = if is_default { limits::CONNECTIONS_EXPECTED } else { configured };
        if let (count, fix) = resources::connections(configured)
            && count < expected
        {
            tracing::warn!(count, configured, "lowered the limit of connections: {fix}");
        }

        let _ = self.endpoints.set(endpoints.iter().map(|reserved| reserved.endpoint.clone()).collect());
        for ReservedEndpoint { listener, tls, endpoint } in endpoints {
            let listener = self.threads.adopt(listener);
            let gateway = gateway.clone();
            let stop = self.stop.clone().cancelled_owned();
            self.serve(async move { gateway.serve_endpoint(listener?, tls, endpoint, stop).await });
        }

        let stop = self.stop.clone().cancelled_owned();
        self.serve(async move { gateway.serve(listener?, tls, stop).await });
    }

    /// Runs a listener. Its failure makes the node unready.
    fn serve(self: &Arc<Self>, served: impl Future<Output = std::io::Result<()>> + Send + 'static) {
        let this = self.clone();
        self.threads.spawn(self.tasks.track_future(async move {
            if let Err(cause) = served.await {
                let _ = this.failure.set(format!("the clients' port failed: {cause}"));
            }
        }));
    }

    /// Keeps the clients' certificate current, if it is one of the cluster's CA or of Certificate Manager.
    fn follow_certificate(&self, acm: Arc<Acm>, member: Arc<Member>, shown: Arc<ClientCertificate>) {
        let Some(tls) = self.config().tls.clone() else { return };
        if tls.certificate == Tls::OF_CLUSTER {
            let certificate = Arc::new(ServerCertificate::new(member, self.config.clone(), shown));
            let _ = self.issuer.set(Arc::downgrade(&certificate));
            self.tasks.spawn(certificate.follow(self.stop.clone()));
            return;
        }
        let Some(arn) = tls.arn() else { return };
        let arn = arn.parse().expect("validate parsed the ARN");
        let certificate =
            OwnCertificate { arn, node: self.config().name.clone(), acm, clock: self.clock.clone(), shown };
        self.tasks.spawn(certificate.follow(self.stop.clone()));
    }

    /// Serves the revocation lists and OCSP of the first Region.
    fn open_revocation(self: &Arc<Self>, member: &Member, served: &Served, listener: TcpListener) {
        let region = member.identity.region.parse().expect("a member has a Region");
        let replica = member.node.clone();
        let identities = member.iam.identities().clone();
        let services = Services::new(region, replica.clone(), replica, identities);
        let builder = Gateway::builder(self.clock.clone(), self.recorder.clone(), self.clone());
        let gateway = builder.region(services).only(served.revocation.clone()).build();
        let _ = self.revocation.set(Arc::downgrade(&gateway));

        let listener = self.threads.adopt(listener);
        let stop = self.stop.clone();
        self.threads.spawn(self.tasks.track_future(async move {
            let ended = async { gateway.serve(listener?, None, stop.cancelled_owned()).await };
            if let Err(cause) = ended.await {
                tracing::error!(%cause, "failed to serve the revocation port");
            }
        }));
    }

    /// Serves a further Region, as soon as the port is open and the Region's member is ready.
    pub(crate) fn add(self: &Arc<Self>, member: Arc<Member>, served: Served) {
        let this = self.clone();
        let served = async move {
            let gateway = this.gateway.wait().await;
            let home = this.home.member().expect("the port opens with the first Region");
            let mut trigger = member.trigger();
            // `advance::follow` catches up with the home Region's time, which may have been advanced.
            while member.unready().is_some() || advance::follow(&member, home).await.is_err() {
                trigger.next(limits::REGION_READY_INTERVAL, node_base::limits::RECONCILE_INTERVAL).await;
            }
            while home.share_accounts_with(&member).await.is_err() {
                trigger.next(limits::REGION_READY_INTERVAL, node_base::limits::RECONCILE_INTERVAL).await;
            }
            if let Some(gateway) = gateway.upgrade() {
                gateway.add_region(this.services(&member, served, home));
                this.serve_member(member);
            }
        };
        let stop = self.stop.clone();
        self.tasks.spawn(async move { stop.run_until_cancelled(served).await });
    }

    fn services(self: &Arc<Self>, member: &Arc<Member>, served: Served, home: &Arc<Member>) -> Services {
        let region = member.identity.region.parse().expect("a member has a Region");
        let feed = self.feed(member, &served, home);
        let services = services::served(region, member.node.clone(), served, &home.iam).with_feed(feed);
        services.with(cluster_api::handlers(member, home)).rated(member.rates.clone())
    }

    fn feed(self: &Arc<Self>, member: &Arc<Member>, served: &Served, home: &Arc<Member>) -> Arc<change_feed::Feed> {
        let node = member.node.clone();
        let port = self.clone();
        change_feed::Feed::new(change_feed::Parts {
            replica: member.node.clone(),
            identities: (!Arc::ptr_eq(member, home)).then(|| home.iam.host().replica.clone()),
            clock: self.clock.clone(),
            sources: served.sources.clone(),
            next_apply: Box::new(move || node.next_apply()),
            ready: Box::new(move || port.ready()),
        })
    }

    fn serve_member(&self, member: Arc<Member>) {
        let region = member.identity.region.clone();
        self.members.write().unwrap_or_else(PoisonError::into_inner).push(member);
        self.region_requests.set_served(&region);
    }

    fn members(&self) -> Vec<Arc<Member>> {
        self.members.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The members of all Regions of this process. Waits for Regions that are starting, because other zones may serve them already.
    async fn all_members(&self) -> Result<Vec<Arc<Member>>, Fault> {
        self.region_requests.wait_all_served(limits::REGION_START_TIMEOUT).await.map_err(|region| {
            let text = format!("{region} has not started in this zone. `lockstep status` has the reason.");
            Fault::new(FaultKind::Unavailable, "ServiceUnavailableException", text)
        })?;
        Ok(self.members())
    }

    /// The member of a Region that is served.
    fn member_of(&self, region: &Region) -> Option<Arc<Member>> {
        self.members().into_iter().find(|member| member.identity.region == region.as_str())
    }

    fn gateway(self: &Arc<Self>, for_development: bool, services: Services) -> Arc<Gateway> {
        let builder = Gateway::builder(self.clock.clone(), self.recorder.clone(), self.clone());
        let builder = builder.limits(self.limits()).region(services);
        if !for_development {
            return builder.build();
        }
        builder.for_development(self.clone()).start_regions(self.clone()).build()
    }

    /// The reason why the port is closed; `None` when it is open. Does not cover the Regions behind it.
    pub(crate) fn closed(&self) -> Option<String> {
        match self.gateway.get() {
            None => Some("the clients' port is closed: the first Region of this process has not started".to_owned()),
            Some(_) if self.certificate.get().is_some_and(|certificate| !certificate.is_loaded()) => {
                Some("the node has no certificate for clients yet".to_owned())
            }
            Some(_) => self.failure.get().cloned(),
        }
    }

    /// The first Region that the configuration names and the port does not serve yet.
    fn missing(&self) -> Option<String> {
        let config = self.config();
        config
            .regions
            .iter()
            .map(|hosted| &hosted.region)
            .find(|region| !self.region_requests.is_served(region))
            .cloned()
    }

    /// Closes the port. Returns when the calls in flight have completed.
    pub(crate) async fn close(&self) {
        self.stop.cancel();
        self.tasks.close();
        self.tasks.wait().await;
        self.threads.end().await;
    }
}

impl Readiness for ClientPort {
    fn ready(&self) -> Result<(), String> {
        let missing = || self.missing().map(|region| format!("{region} is starting"));
        let unready = || self.members().iter().find_map(|member| member.unready());
        self.closed().or_else(missing).or_else(unready).map_or(Ok(()), Err)
    }

    fn pause(&self, interval: std::time::Duration) -> std::time::Duration {
        node_base::pace::aligned(interval)
    }
}

#[tonic::async_trait]
impl Development for ClientPort {
    async fn reset(&self) -> Result<(), Fault> {
        let members = self.all_members().await?;
        let resets = members.iter().map(|member| reset::reset(member));
        futures::future::join_all(resets).await.into_iter().collect()
    }

    async fn time(&self) -> Result<Timestamp, Fault> {
        let home = self.home.member().ok_or(Unavailable::NotReady)?;
        Ok(cluster::time(&home.node.read().await?, self.clock.now()))
    }

    async fn advance(&self, by: Duration) -> Result<(), Fault> {
        let members = self.all_members().await?;
        let to = self.time().await?.plus_millis(u64::try_from(by.as_millis()).unwrap_or(u64::MAX));
        if to.millis_since(self.clock.now()) > limits::TIME_AHEAD_MILLIS_MAX {
            return Err(Fault::validation("The time of a cluster can be at most 1000 years ahead."));
        }
        let advancing = members.iter().map(|member| advance::advance(member, to));
        futures::future::join_all(advancing).await.into_iter().collect()
    }
}

#[tonic::async_trait]
impl StartRegion for ClientPort {
    async fn start_region(&self, name: &str) -> Result<(), Fault> {
        let is_configured = self.config().regions.iter().any(|hosted| hosted.region == name);
        let starts = is_configured || (aws_regions::has(name) && self.region_requests.request(name));
        if !starts {
            return Ok(());
        }
        match self.region_requests.wait_served(name, limits::REGION_START_TIMEOUT).await {
            true => Ok(()),
            false => Err(Unavailable::NotReady.into()),
        }
    }
}

/// The services' access to other Regions. The reference is weak, because the port owns the services.
struct OtherRegions(Weak<ClientPort>);

#[tonic::async_trait]
impl Regions for OtherRegions {
    async fn apply(&self, region: &Region, command: RegionCommand) -> Result<RegionResponse, NoRegion> {
        self.0.upgrade().ok_or(NoRegion::Unavailable)?.apply_in(region, command).await
    }

    async fn apply_at_once(&self, region: &Region, command: RegionCommand) -> Result<RegionResponse, NoRegion> {
        let response = tokio::time::timeout(limits::REGION_RESPONSES_AT_ONCE, self.apply(region, command)).await;
        response.unwrap_or(Err(NoRegion::Unavailable))
    }

    async fn wait_for(&self, sending: BoxFuture<'_, ()>, timeout: Duration) {
        let _ = tokio::time::timeout(timeout, sending).await;
    }

    fn rights_to_carry(&self, view: &dyn View, caller: &Caller) -> Option<Arc<Rights>> {
        self.0.upgrade()?.home.rights(view, caller)
    }

    async fn ask(&self, region: &Region, question: Vec<u8>) -> Result<Vec<u8>, NoRegion> {
        let port = self.0.upgrade().ok_or(NoRegion::Unavailable)?;
        let caller = port.peer_caller()?;
        let link = caller.peer_clusters.link(region).ok_or(NoRegion::Disabled)?;
        if standing::removal(&*caller.node.local(), region.as_str()) != Removal::None {
            return Err(NoRegion::Disabled);
        }
        link.copy_identities(&caller.own_identity, question).await
    }
}

impl ClientPort {
    /// Access to other Regions, for the services.
    pub(crate) fn other_regions(self: &Arc<Self>) -> Arc<dyn Regions> {
        Arc::new(OtherRegions(Arc::downgrade(self)))
    }

    /// The member whose identity calls peer clusters. An isolated copy has none.
    fn peer_caller(&self) -> Result<&Arc<Member>, NoRegion> {
        let home = self.home.member().ok_or(NoRegion::Unavailable)?;
        if home.is_isolated() {
            return Err(NoRegion::Disabled);
        }
        Ok(home)
    }

    async fn apply_in(&self, region: &Region, command: RegionCommand) -> Result<RegionResponse, NoRegion> {
        if self.config().peer_clusters.iter().any(|peer| peer.region == region.as_str()) {
            let caller = self.peer_caller()?;
            let link = caller.peer_clusters.link(region).ok_or(NoRegion::Disabled)?;
            if standing::removal(&*caller.node.local(), region.as_str()) == Removal::Removed {
                return Err(NoRegion::Disabled);
            }
            return link.apply(&caller.own_identity, command).await;
        }

        let member = match self.member_of(region) {
            Some(member) => member,
            None => {
                self.start_region(region.as_str()).await.map_err(|_| NoRegion::Unavailable)?;
                let absent = if aws_regions::has(region.as_str()) { NoRegion::Disabled } else { NoRegion::Unknown };
                self.member_of(region).ok_or(absent)?
            }
        };

        let jobs = member.jobs.get().ok_or(NoRegion::Unavailable)?;
        receive(&*member.node, &member.vault, jobs, command).await.map_err(|cause| {
            tracing::warn!(%region, ?cause, "failed to apply a command from another Region");
            NoRegion::Unavailable
        })
    }
}
