//! The fixture of these tests: a gateway on its own port, with the toy service and fake replicas, clock and keys.

use crate::signing;
use crate::toy::{self, Toy};
use access::{Caller, CallerKind, Credentials, Found, RateOf, Rates, Session, Signer, SignerUnavailable};
use async_trait::async_trait;
use audit_record::MemoryRecorder;
use gateway::{Development, Gateway, Limits, Readiness, Services, Site, SiteRequest, SiteResponse, StartRegion};
use operation::Fault;
use state_machine::cluster::{Birth, ClusterRecord};
use state_machine::testing::{Local, Tables};
use state_machine::{
    Clock, Machine, Outcome, Partition, Proposal, Region, Replica, RequestId, Timestamp, Unavailable, View,
};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

pub const ACCESS_KEY_ID: &str = "AKIDEXAMPLE";
/// A temporary access key, which expires a second after [`TIME`].
pub const TEMPORARY_KEY_ID: &str = "ASIAEXAMPLE";
pub const SECRET: &str = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";
pub const REGION: &str = "us-east-1";
/// Served on the same port.
pub const OTHER_REGION: &str = "eu-west-1";
pub const DATE: &str = "20261121";
/// The time of the clock and of valid signatures.
pub const TIME: &str = "20261121T184903Z";
const TIME_MILLIS: u64 = 1_795_286_943_000;

/// A running gateway.
pub struct World {
    pub address: SocketAddr,
    pub toy: Arc<Toy>,
    /// The replica of the first Region, with the access keys of all Regions.
    pub replica: Arc<FakeReplica>,
    /// The replica of the other Regions.
    pub other_replica: Arc<FakeReplica>,
    pub recorder: Arc<MemoryRecorder>,
    pub ready: Arc<FakeNode>,
    pub clock: Arc<ManualClock>,
    pub stop: Option<oneshot::Sender<()>>,
    pub served: JoinHandle<std::io::Result<()>>,
}

impl World {
    /// Starts a gateway with the default limits.
    pub async fn new() -> Self {
        Self::with(Limits::default(), false).await
    }

    /// Starts a gateway with other limits. `dev` says whether its cluster is a development cluster.
    pub async fn with(limits: Limits, dev: bool) -> Self {
        Self::over(None, limits, dev).await
    }

    /// Starts a gateway that uses TLS if `tls` is given.
    pub async fn over(tls: Option<Arc<rustls::ServerConfig>>, limits: Limits, dev: bool) -> Self {
        Self::build(tls, limits, dev, false, &[REGION, OTHER_REGION]).await
    }

    /// Starts a gateway with request rates.
    pub async fn rated() -> Self {
        Self::build(None, Limits::default(), false, true, &[REGION, OTHER_REGION]).await
    }

    /// Starts a gateway with these Regions.
    pub async fn of(regions: &[&str], dev: bool) -> Self {
        Self::build(None, Limits::default(), dev, false, regions).await
    }

    async fn build(
        tls: Option<Arc<rustls::ServerConfig>>,
        limits: Limits,
        dev: bool,
        is_rated: bool,
        regions: &[&str],
    ) -> Self {
        let recorder = Arc::<MemoryRecorder>::default();
        let ready = Arc::<FakeNode>::default();
        let replica = FakeReplica::bootstrapped(dev).await;
        let other_replica = FakeReplica::bootstrapped(dev).await;
        let clock = Arc::<ManualClock>::default();
        let toy = Arc::new(Toy::new(replica.clone()));

        let services = |region: &str| {
            let own = if region == regions[0] { replica.clone() } else { other_replica.clone() };
            let feed = change_feed::Feed::new(change_feed::Parts {
                replica: own.clone(),
                identities: None,
                clock: clock.clone(),
                sources: vec![toy.clone()],
                next_apply: Box::new(|| Box::pin(std::future::pending())),
                ready: Box::new(|| Ok(())),
            });
            let mut services = Services::new(region.parse().unwrap(), own, replica.clone(), Arc::new(TestCredentials));
            services = services.with_feed(feed);
            if is_rated {
                let kms: (_, RateOf) = ("kms", toy::rate);
                services = services.rated(Arc::new(Rates::new(region.parse().unwrap(), [kms])));
            }
            services.with(operation::handlers(toy.clone(), toy::operations)).with_site("toy", Arc::new(ToySite))
        };

        let mut builder = Gateway::builder(clock.clone(), recorder.clone(), ready.clone()).limits(limits);
        for &region in regions {
            builder = builder.region(services(region));
        }
        if dev {
            builder = builder.for_development(ready.clone()).start_regions(ready.clone());
        }
        let gateway = builder.build();

        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (stop, stopped) = oneshot::channel();
        let served = tokio::spawn(gateway.serve(listener, tls, async { stopped.await.unwrap_or(()) }));
        Self { address, toy, replica, other_replica, recorder, ready, clock, stop: Some(stop), served }
    }

    /// Returns the caller, the operation and the result in the newest record.
    pub fn last_record(&self) -> String {
        let record = self.recorder.records().pop().expect("something was recorded");
        let who = record.user_identity;
        let who = format!("{} {}", who.kind, who.access_key_id.unwrap_or_default());
        let outcome = record.error_code.as_deref().unwrap_or("OK");
        format!("{who} {} {} {outcome}", record.event_source, record.event_name)
    }
}

/// Echoes the request's path and URL. Only the path `here` exists.
struct ToySite;

#[async_trait]
impl Site for ToySite {
    fn service(&self) -> &'static str {
        "toy"
    }

    async fn respond(&self, request: SiteRequest) -> SiteResponse {
        SiteResponse {
            operation: "GetPage",
            resource: None,
            error: (request.path != "here").then(|| Fault::validation("There is no such page.")),
            status: if request.path == "here" { 200 } else { 404 },
            content_type: "text/plain",
            headers: vec![("x-url", request.url)],
            body: request.path.into_bytes(),
        }
    }
}

/// Waits until `condition` holds.
pub async fn until(what: &str, mut condition: impl AsyncFnMut() -> bool) {
    let waiting = async {
        while !condition().await {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), waiting).await.unwrap_or_else(|_| panic!("{what} did not come true"));
}

/// Ready by default. Also implements the functions of a development cluster and records their calls.
#[derive(Default)]
pub struct FakeNode {
    pub unready: AtomicBool,
    pub resets: AtomicUsize,
    pub advanced_millis: AtomicU64,
    /// Regions that were asked to start. None of them starts.
    pub starts: Mutex<Vec<String>>,
}

#[async_trait]
impl StartRegion for FakeNode {
    async fn start_region(&self, name: &str) -> Result<(), Fault> {
        self.starts.lock().unwrap().push(name.to_owned());
        Ok(())
    }
}

#[async_trait]
impl Development for FakeNode {
    async fn reset(&self) -> Result<(), Fault> {
        self.ready().map_err(|_| Fault::from(Unavailable::NotReady))?;
        self.resets.fetch_add(1, Ordering::SeqCst);
        Ok(())
    }

    async fn time(&self) -> Result<Timestamp, Fault> {
        Ok(Timestamp::from_millis(self.advanced_millis.load(Ordering::SeqCst)))
    }

    async fn advance(&self, by: Duration) -> Result<(), Fault> {
        self.advanced_millis.fetch_add(by.as_millis() as u64, Ordering::SeqCst);
        Ok(())
    }
}

impl Readiness for FakeNode {
    fn ready(&self) -> Result<(), String> {
        if self.unready.load(Ordering::SeqCst) { Err("a test said so".to_owned()) } else { Ok(()) }
    }
}

/// A replica in which a test can simulate replication lag and partitions.
pub struct FakeReplica {
    local: Local,
    /// The local view is empty, so access keys are found only after a read barrier.
    pub behind: AtomicBool,
    /// Another node revoked every access key, and this node does not know it yet.
    pub revoked: AtomicBool,
    /// Barriers and proposals fail.
    pub cut_off: AtomicBool,
    /// The ids of the proposals, in order.
    pub proposed: Mutex<Vec<RequestId>>,
}

impl FakeReplica {
    async fn bootstrapped(dev: bool) -> Arc<Self> {
        let mut machine = Machine::new();
        machine.register::<toy::DeleteNothing>();
        let local = Local::new(machine, Timestamp::from_millis(TIME_MILLIS));
        let birth = Birth { cluster: Some(ClusterRecord { dev, ..Default::default() }), keyring: None };
        state_machine::propose(&local, RequestId([1; 16]), vec![], birth).await.unwrap().unwrap();
        let behind = false.into();
        let revoked = false.into();
        let cut_off = false.into();
        Arc::new(Self { local, behind, revoked, cut_off, proposed: Mutex::default() })
    }
}

#[async_trait]
impl Replica for FakeReplica {
    fn local(&self) -> Box<dyn View + '_> {
        if self.behind.load(Ordering::SeqCst) { Box::new(Tables::default()) } else { self.local.local() }
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        match self.cut_off.load(Ordering::SeqCst) {
            true => Err(Unavailable::NoLeader),
            false if self.revoked.load(Ordering::SeqCst) => Ok(Box::new(Tables::default())),
            false => self.local.read().await,
        }
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        if self.cut_off.load(Ordering::SeqCst) {
            return Err(Unavailable::NoLeader);
        }
        self.proposed.lock().unwrap().push(proposal.id);
        self.local.propose(proposal).await
    }
}

/// Stands at [`TIME`] until a test advances it.
#[derive(Default)]
pub struct ManualClock {
    pub ahead_millis: AtomicU64,
}

impl Clock for ManualClock {
    fn now(&self) -> Timestamp {
        Timestamp::from_millis(TIME_MILLIS + self.ahead_millis.load(Ordering::SeqCst))
    }
}

// Knows both test keys, which share `SECRET`.
struct TestCredentials;

impl Credentials for TestCredentials {
    fn find(&self, view: &dyn View, access_key_id: &str, session_token: Option<&str>) -> Found {
        // An empty view has no keys. That is how `FakeReplica` simulates a new or revoked key.
        let is_bootstrapped = state_machine::cluster::record(view).is_some();
        if !is_bootstrapped || ![ACCESS_KEY_ID, TEMPORARY_KEY_ID].contains(&access_key_id) || session_token.is_some() {
            return Found::Unknown;
        }

        let region: Region = REGION.parse().unwrap();
        let account = "111122223333".parse().unwrap();
        let mut caller = Caller::root(CallerKind::Root, account, &Partition::of(&region), access_key_id);
        Arc::make_mut(&mut caller).session = (access_key_id == TEMPORARY_KEY_ID).then(|| Session {
            issued_by: ACCESS_KEY_ID.to_owned(),
            issued_at: Timestamp::from_millis(TIME_MILLIS),
            expires_at: Timestamp::from_millis(TIME_MILLIS + 1_000),
            policies: None,
            tags: Vec::new(),
            transitive_tag_keys: Vec::new(),
            source_identity: None,
            provider: None,
            claims: None,
            mfa_at: None,
            certificate: None,
            revocable: None,
        });
        Found::Key { caller, signer: Box::new(TestCredentials) }
    }
}

impl Signer for TestCredentials {
    fn sign(&self, date: &str, region: &str, service: &str, text: &[u8]) -> Result<[u8; 32], SignerUnavailable> {
        Ok(signing::sign(SECRET, date, region, service, text))
    }
}
