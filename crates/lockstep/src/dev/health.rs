//! Checks ten times a second whether each zone is ready. The system accepts connections for a paused process, so only a
//! response proves that the process runs.

use super::limits;
use rustix::io::Errno;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::sync::watch;

/// The result of the last check, best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Health {
    /// The zone serves requests.
    Ready = 0,
    /// The zone runs, but would return 503.
    Unready = 1,
    /// The zone was not checked yet, or did not respond to the last check.
    Unknown = 2,
    /// The zone would return 503, and the user has cut or delayed its links.
    CutOff = 3,
    /// The zone accepts connections, but did not respond to several checks.
    Silent = 4,
    /// The zone refuses connections.
    Down = 5,
}

impl Health {
    /// True if clients are better off at a zone of this health than at one that has `failed`.
    pub fn replaces(self, failed: Self) -> bool {
        match self {
            Self::Ready => true,
            Self::Unready | Self::CutOff => failed >= Self::Silent,
            Self::Unknown | Self::Silent | Self::Down => false,
        }
    }
}

/// A zone behind the proxy.
pub struct Target {
    /// The address for clients.
    pub clients: SocketAddr,
    metrics: SocketAddr,
    health: AtomicU8,
    has_faulty_link: AtomicBool,
    /// Number of times that the zone became cut off, silent or down. Its open connections are closed if another zone responds.
    outages: watch::Sender<u64>,
}

impl Target {
    /// Creates a zone that was not checked yet.
    pub fn new(clients: SocketAddr, metrics: SocketAddr) -> Arc<Self> {
        let health = AtomicU8::new(Health::Unknown as u8);
        Arc::new(Self {
            clients,
            metrics,
            health,
            has_faulty_link: AtomicBool::new(false),
            outages: watch::Sender::new(0),
        })
    }

    /// Returns the result of the last check.
    pub fn health(&self) -> Health {
        match self.health.load(Ordering::Acquire) {
            0 => Health::Ready,
            1 => Health::Unready,
            2 => Health::Unknown,
            3 => Health::CutOff,
            4 => Health::Silent,
            _ => Health::Down,
        }
    }

    /// Records the result of a check.
    pub fn set(&self, health: Health) {
        let before = self.health.swap(health as u8, Ordering::AcqRel);
        if health >= Health::CutOff && before < Health::CutOff as u8 {
            self.outages.send_modify(|times| *times += 1);
        }
    }

    /// Returns a counter that changes when the zone becomes cut off, silent or down.
    pub fn outages(&self) -> watch::Receiver<u64> {
        self.outages.subscribe()
    }

    /// Records whether the user has cut or delayed the zone's links. Without such a fault, an unready zone keeps its connections,
    /// because it only waits for an election.
    pub fn set_has_faulty_link(&self, has_faulty_link: bool) {
        self.has_faulty_link.store(has_faulty_link, Ordering::Release);
    }

    /// True if the zone serves a linearizable read of the first Region. Reading the clock takes a read barrier, and needs no account.
    pub async fn serves_read(&self) -> bool {
        matches!(probe(self.clients, "/_lockstep/clock").await, Ok(200))
    }

    /// Checks the zone until the command ends.
    pub async fn watch(self: Arc<Self>) {
        let mut missed_probes = 0;
        let mut tick = tokio::time::interval(limits::HEALTH_EVERY);
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            let found = match tokio::time::timeout(limits::HEALTH_WITHIN, probe(self.metrics, "/readyz")).await {
                Ok(Ok(200)) => Health::Ready,
                Ok(Ok(_)) if self.has_faulty_link.load(Ordering::Acquire) => Health::CutOff,
                Ok(Ok(_)) => Health::Unready,
                Ok(Err(cause)) if cause.kind() == std::io::ErrorKind::ConnectionRefused => Health::Down,
                Ok(Err(cause)) if is_out_of_descriptors(&cause) => continue,
                Ok(Err(_)) | Err(_) => Health::Unknown,
            };
            missed_probes = if found == Health::Unknown { missed_probes + 1 } else { 0 };
            self.set(if missed_probes >= limits::SILENCES_MAX { Health::Silent } else { found });
        }
    }
}

/// True if this process has no free descriptor. This error says nothing about the zone.
pub fn is_out_of_descriptors(cause: &std::io::Error) -> bool {
    matches!(Errno::from_io_error(cause), Some(Errno::MFILE | Errno::NFILE))
}

/// Returns the HTTP status of a GET.
async fn probe(address: SocketAddr, path: &str) -> std::io::Result<u16> {
    let mut stream = TcpStream::connect(address).await?;
    stream.write_all(format!("GET {path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n").as_bytes()).await?;

    // Only `HTTP/1.1 200` is read, not the rest.
    let mut line = [0; 12];
    stream.read_exact(&mut line).await?;
    let status = std::str::from_utf8(&line[9..]).ok().and_then(|status| status.parse().ok());
    status.ok_or_else(|| std::io::ErrorKind::InvalidData.into())
}
