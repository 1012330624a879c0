//! Relays the connections between zones over their [`Links`]. Each zone has its own Unix socket, which identifies the caller. The
//! protocol is that of [`node::relay`].
//!
//! `docs/decisions/0214-dev-relays-the-links-between-zones.md` has the reasons.

use super::layout::Layout;
use super::limits;
use super::links::Links;
use super::listeners::SocketFile;
use anyhow::Result;
use node::relay::{CONNECTED, NOT_RELAYED};
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpStream, UnixStream};
use tokio::runtime::Handle;
use tokio::time::Instant;

/// Returns the relay's socket for the zone with this configuration file.
pub fn socket_beside(config: &Path) -> PathBuf {
    config.with_extension("relay")
}

/// The relay of all zones.
pub struct Relay {
    pub links: Links,
    data: PathBuf,
    layout: Mutex<Layout>,
    /// The ids of the processes that have connected.
    callers: Mutex<BTreeSet<u32>>,
}

impl Relay {
    /// Starts the relay on `runtime`. It ends with that runtime.
    ///
    /// # Errors
    /// If a socket cannot be created.
    pub fn start(data: &Path, layout: &Layout, runtime: &Handle) -> Result<Arc<Self>> {
        let relay = Arc::new(Self {
            links: Links::new(layout.zones.len()),
            data: data.to_owned(),
            layout: Mutex::new(layout.clone()),
            callers: Mutex::default(),
        });
        let _entered = runtime.enter();
        for (index, zone) in layout.zones.iter().enumerate() {
            let socket = SocketFile::bind(socket_beside(&zone.config))?;
            runtime.spawn(relay.clone().serve(index, socket));
        }
        Ok(relay)
    }

    /// True if a process connects through this relay. That of an earlier release does not.
    pub fn is_used_by(&self, pid: u32) -> bool {
        self.callers.lock().unwrap_or_else(PoisonError::into_inner).contains(&pid)
    }

    /// Returns the index of the zone with this address for peers.
    pub fn zone_at(&self, address: &str) -> Option<usize> {
        let address = address.parse().ok()?;
        let mut layout = self.layout.lock().unwrap_or_else(PoisonError::into_inner);
        if layout.zone_at(address).is_none() {
            // A new Region is stored before its nodes start.
            *layout = Layout::read(&self.data).ok()?;
        }
        layout.zone_at(address)
    }

    async fn serve(self: Arc<Self>, from: usize, socket: SocketFile) {
        loop {
            let caller = socket.accept().await;
            self.callers.lock().unwrap_or_else(PoisonError::into_inner).extend(peer_pid(&caller));
            // An error closes the connection, and the node reports it.
            tokio::spawn(self.clone().forward(from, caller));
        }
    }

    async fn forward(self: Arc<Self>, from: usize, mut caller: UnixStream) -> io::Result<()> {
        // The caller sends nothing more before the response, so the buffer takes only this line.
        let mut line = String::new();
        BufReader::new((&mut caller).take(limits::RELAY_REQUEST_BYTES_MAX)).read_line(&mut line).await?;
        let address = line.trim_end();
        let Some(to) = self.zone_at(address) else {
            return caller.write_u8(NOT_RELAYED).await;
        };

        // TCP's handshake needs both directions.
        let forth = self.links.get(from, to);
        let back = self.links.get(to, from);
        let handshake = async {
            forth.arrival(Instant::now()).await;
            back.arrival(Instant::now()).await;
            TcpStream::connect(address).await
        };
        let mut peer = tokio::select! {
            peer = handshake => peer?,
            // The caller has given up.
            _ = caller.read_u8() => return Ok(()),
        };
        peer.set_nodelay(true)?;
        caller.write_u8(CONNECTED).await?;

        let (from_caller, to_caller) = caller.split();
        let (from_peer, to_peer) = peer.split();
        tokio::join!(forth.carry(from_caller, to_peer), back.carry(from_peer, to_caller));
        Ok(())
    }
}

/// Returns the id of the process at the other end, even if it is paused.
pub fn peer_pid(stream: &UnixStream) -> Option<u32> {
    u32::try_from(stream.peer_cred().ok()?.pid()?).ok()
}
