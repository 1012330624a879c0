//! The sockets on which `lockstep dev` accepts connections. Its zones listen on loopback only, behind the proxy.

use super::limits;
use anyhow::{Context as _, Result, ensure};
use cli::output::warn;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use tokio::net::{TcpListener, UnixListener, UnixStream};

const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Listens on 127.0.0.1, and on `extra`. Warns if other machines may reach that address.
///
/// # Errors
/// If the port is in use, or `extra` is not an address of this machine.
pub async fn bind(port: u16, extra: Option<IpAddr>) -> Result<Vec<TcpListener>> {
    let address = extra.unwrap_or(LOOPBACK);
    let mut listeners = vec![bind_one(address, port).await?];
    // 0.0.0.0 and :: include 127.0.0.1.
    if address != LOOPBACK && !address.is_unspecified() {
        listeners.push(bind_one(LOOPBACK, port).await?);
    }
    if !address.is_loopback() {
        warn(&format!(
            "listening on {} without TLS or authentication. Whoever reaches it can read, change and delete everything",
            SocketAddr::new(address, port)
        ));
    }
    Ok(listeners)
}

async fn bind_one(address: IpAddr, port: u16) -> Result<TcpListener> {
    TcpListener::bind((address, port)).await.map_err(|cause| {
        let hint = if cause.kind() == std::io::ErrorKind::AddrNotAvailable { "--listen" } else { "--port" };
        anyhow::Error::new(cause)
            .context(format!("port {port} of {address} is not available; choose another with {hint}"))
    })
}

/// A Unix socket in the cluster's directory. Dropping it removes its file.
pub struct SocketFile {
    listener: UnixListener,
    path: PathBuf,
}

impl SocketFile {
    /// Listens at `path`. The caller has the directory's lock, so an existing file is that of a killed command. The umask of this
    /// process keeps other users out.
    ///
    /// # Errors
    /// If the path is too long, or the file cannot be created.
    pub fn bind(path: PathBuf) -> Result<Self> {
        let is_short_enough = std::os::unix::net::SocketAddr::from_pathname(&path).is_ok();
        ensure!(is_short_enough, "{}: the path of a socket has at most 107 bytes", path.display());

        // If the file stays, binding reports it.
        let _ = std::fs::remove_file(&path);
        let listener = UnixListener::bind(&path).with_context(|| format!("cannot listen on {}", path.display()))?;
        Ok(Self { listener, path })
    }

    /// Waits for the next connection.
    pub async fn accept(&self) -> UnixStream {
        loop {
            match self.listener.accept().await {
                Ok((stream, _)) => return stream,
                // There are no free descriptors until other connections end.
                Err(_) => tokio::time::sleep(limits::HOLD_PAUSE).await,
            }
        }
    }
}

impl Drop for SocketFile {
    fn drop(&mut self) {
        // The next start replaces a leftover file.
        let _ = std::fs::remove_file(&self.path);
    }
}
