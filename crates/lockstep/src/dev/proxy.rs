//! A TCP proxy in front of all zones. It forwards each connection to a ready zone. If a zone fails and another one responds, its
//! connections are closed, and new connections go to other zones. Requests for the control interface reach no zone.

use super::control::controller::Controller;
use super::control::http;
use super::first_request::FirstRequest;
use super::health::{Health, Target, is_out_of_descriptors};
use super::limits;
use std::io::Cursor;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, sleep, timeout};

/// The zones, and a counter for round robin.
pub struct Proxy {
    targets: Vec<Arc<Target>>,
    turn: AtomicUsize,
}

impl Proxy {
    /// Creates a proxy for these zones.
    pub fn new(targets: Vec<Arc<Target>>) -> Arc<Self> {
        Arc::new(Self { targets, turn: AtomicUsize::new(0) })
    }

    /// Forwards connections until the command ends.
    pub async fn serve(self: Arc<Self>, listener: TcpListener, controller: Arc<Controller>) {
        let permits = Arc::new(Semaphore::new(limits::CONNECTIONS_MAX));
        loop {
            let permit = permits.clone().acquire_owned().await.expect("nobody closes the semaphore");
            match listener.accept().await {
                Ok((client, _)) => {
                    let proxy = self.clone();
                    let controller = controller.clone();
                    tokio::spawn(async move {
                        proxy.route(client, controller).await;
                        drop(permit);
                    });
                }
                // There are no free descriptors until other connections end.
                Err(_) => sleep(limits::HOLD_PAUSE).await,
            }
        }
    }

    /// Passes a connection to the control interface or to a zone.
    async fn route(&self, mut client: TcpStream, controller: Arc<Controller>) {
        let Some(request) = FirstRequest::read(&mut client).await else { return };
        if request.is_for_control() {
            let (reader, writer) = client.into_split();
            let reader = Cursor::new(request.into_bytes()).chain(reader);
            // Boxed, because the future of every connection has room for its largest part.
            Box::pin(http::serve(controller, tokio::io::join(reader, writer))).await;
        } else {
            self.splice(client, request.into_bytes()).await;
        }
    }

    /// Copies bytes between a client and a zone, until the connection ends or the zone is replaced.
    async fn splice(&self, mut client: TcpStream, first_bytes: Vec<u8>) {
        let Some((target, mut zone)) = self.connect().await else {
            return; // the client's connection is closed, because no zone accepts one
        };
        let mut outages = target.outages();
        if target.health() == Health::CutOff {
            // No zone was better. This outage lasts until the user heals it, so the connection must not wait for the next one.
            outages.mark_changed();
        }
        let _ = client.set_nodelay(true);
        let _ = zone.set_nodelay(true);
        let copy = async {
            zone.write_all(&first_bytes).await?;
            drop(first_bytes);
            copy_bidirectional(&mut client, &mut zone).await
        };
        tokio::select! {
            _ = copy => {}
            () = self.wait_for_failover(&target, outages) => {}
        }
    }

    /// Returns when a zone is given up and another one responds. On a busy machine, all zones can be silent for seconds.
    async fn wait_for_failover(&self, target: &Target, mut outages: watch::Receiver<u64>) {
        while outages.changed().await.is_ok() {
            // `Health` is ordered from best to worst.
            while target.health() >= Health::CutOff {
                if self.targets.iter().any(|other| other.health().replaces(target.health())) {
                    return;
                }
                sleep(limits::HEALTH_EVERY).await;
            }
        }
    }

    /// Connects to the healthiest zone that accepts.
    async fn connect(&self) -> Option<(Arc<Target>, TcpStream)> {
        let deadline = Instant::now() + limits::HOLD;
        while Instant::now() < deadline {
            for target in self.order() {
                match timeout(limits::CONNECT_WITHIN, TcpStream::connect(target.clients)).await {
                    Ok(Ok(stream)) => return Some((target, stream)),
                    Ok(Err(cause)) if is_out_of_descriptors(&cause) => {}
                    Ok(Err(_)) => target.set(Health::Down),
                    Err(_) => target.set(Health::Silent),
                }
            }
            sleep(limits::HOLD_PAUSE).await;
        }
        None
    }

    /// Returns the healthiest zones first. Zones of equal health take turns.
    fn order(&self) -> Vec<Arc<Target>> {
        let turn = self.turn.fetch_add(1, Ordering::Relaxed);
        let mut order: Vec<Arc<Target>> = self.targets.clone();
        let zones = order.len();
        order.rotate_left(turn % zones);
        // The sort is stable, so it keeps the rotation among equals.
        order.sort_by_key(|target| target.health());
        order
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::SocketAddr;
    use std::time::Duration;
    use tokio::task::JoinHandle;

    /// How late something may happen on a busy machine.
    const LATE: Duration = Duration::from_secs(60);

    /// A zone that responds to every connection with its name, and to `/readyz` with a given status.
    struct Zone {
        clients: SocketAddr,
        metrics: SocketAddr,
        tasks: Vec<JoinHandle<()>>,
    }

    impl Zone {
        async fn start(name: &'static str, status: &'static str) -> Self {
            let own = testkit::own_address();
            let clients = TcpListener::bind((own, 0)).await.expect("bound");
            let metrics = TcpListener::bind((own, 0)).await.expect("bound");
            let addresses = (clients.local_addr().expect("bound"), metrics.local_addr().expect("bound"));
            let serve = |listener: TcpListener, text: String| {
                tokio::spawn(async move {
                    let mut open = Vec::new();
                    while let Ok((mut stream, _)) = listener.accept().await {
                        let _ = stream.write_all(text.as_bytes()).await;
                        open.push(stream);
                    }
                })
            };
            let tasks = vec![serve(clients, name.to_owned()), serve(metrics, format!("HTTP/1.1 {status}\r\n\r\n"))];
            Self { clients: addresses.0, metrics: addresses.1, tasks }
        }

        /// Returns sockets that accept connections and never respond, like those of a paused process.
        fn paused() -> (std::net::TcpListener, std::net::TcpListener) {
            let listener = || std::net::TcpListener::bind("127.0.0.1:0").expect("bound");
            (listener(), listener())
        }

        fn kill(&self) {
            self.tasks.iter().for_each(JoinHandle::abort);
        }
    }

    async fn splice_all(targets: Vec<Arc<Target>>, listener: TcpListener) {
        let proxy = Proxy::new(targets);
        while let Ok((client, _)) = listener.accept().await {
            let proxy = proxy.clone();
            tokio::spawn(async move { proxy.splice(client, Vec::new()).await });
        }
    }

    async fn start_proxy(targets: Vec<Arc<Target>>) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("bound");
        let address = listener.local_addr().expect("bound");
        for target in &targets {
            tokio::spawn(target.clone().watch());
        }
        tokio::spawn(splice_all(targets, listener));
        address
    }

    async fn wait(target: &Target, health: Health) {
        let reached = async {
            while target.health() != health {
                sleep(limits::HOLD_PAUSE).await;
            }
        };
        timeout(LATE, reached).await.unwrap_or_else(|_| panic!("stays {:?}", target.health()));
    }

    /// Returns the first byte of a new connection, which identifies the zone. Empty if the connection is closed.
    async fn responding_zone(proxy_address: SocketAddr) -> String {
        let mut stream = TcpStream::connect(proxy_address).await.expect("the front listens");
        let mut text = [0; 1];
        let read = timeout(LATE, stream.read(&mut text)).await.expect("a response or EOF");
        String::from_utf8_lossy(&text[..read.unwrap_or(0)]).into_owned()
    }

    #[tokio::test]
    async fn ready_zones_take_turns_and_others_wait() {
        let zones = [
            Zone::start("a", "200 OK").await,
            Zone::start("b", "503 Service Unavailable").await,
            Zone::start("c", "200 OK").await,
        ];
        let targets: Vec<_> = zones.iter().map(|zone| Target::new(zone.clients, zone.metrics)).collect();
        let proxy_address = start_proxy(targets.clone()).await;
        for (target, health) in targets.iter().zip([Health::Ready, Health::Unready, Health::Ready]) {
            wait(target, health).await;
        }
        let mut seen = Vec::new();
        for _ in 0..6 {
            seen.push(responding_zone(proxy_address).await);
        }
        assert!(seen.contains(&"a".to_owned()) && seen.contains(&"c".to_owned()), "{seen:?}");
        assert!(!seen.contains(&"b".to_owned()), "{seen:?}");
        zones[0].kill();
        zones[2].kill();
        wait(&targets[0], Health::Down).await;
        wait(&targets[2], Health::Down).await;
        assert_eq!(responding_zone(proxy_address).await, "b", "when none is ready, one that lives says 503 itself");
    }

    #[tokio::test]
    async fn a_dead_zone_is_passed_over_at_once_and_found_again() {
        let dead = Zone::start("a", "200 OK").await;
        let alive = Zone::start("b", "200 OK").await;
        dead.kill();
        let targets = vec![Target::new(dead.clients, dead.metrics), Target::new(alive.clients, alive.metrics)];
        let proxy_address = start_proxy(targets.clone()).await;
        for _ in 0..4 {
            assert_eq!(responding_zone(proxy_address).await, "b");
        }
        wait(&targets[0], Health::Down).await;
        let back = TcpListener::bind(dead.metrics).await.expect("free again");
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = back.accept().await {
                let _ = stream.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await;
            }
        });
        wait(&targets[0], Health::Ready).await;
    }

    #[tokio::test]
    async fn a_paused_zone_loses_its_connections() {
        let (clients, metrics) = Zone::paused();
        let alive = Zone::start("b", "503 Service Unavailable").await;
        let address = |listener: &std::net::TcpListener| listener.local_addr().expect("bound");
        let paused = Target::new(address(&clients), address(&metrics));
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("bound");
        let proxy_address = listener.local_addr().expect("bound");
        // The zones were not checked yet, so the first connection goes to the paused zone.
        let other = Target::new(alive.clients, alive.metrics);
        tokio::spawn(splice_all(vec![paused.clone(), other.clone()], listener));
        let mut caught = tokio::spawn(responding_zone(proxy_address));
        let _held = tokio::task::spawn_blocking(move || clients.accept()).await.expect("ran").expect("accepted");
        tokio::spawn(paused.clone().watch());
        wait(&paused, Health::Silent).await;
        assert!(timeout(limits::HEALTH_EVERY, &mut caught).await.is_err(), "no other zone has responded yet");
        tokio::spawn(other.watch());
        assert_eq!(caught.await.expect("ran"), "", "the caught connection ends");
        assert_eq!(responding_zone(proxy_address).await, "b", "the next one goes elsewhere");
    }

    #[tokio::test]
    async fn without_any_zone_a_client_is_sent_away_in_time() {
        let dead = Zone::start("a", "200 OK").await;
        dead.kill();
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("bound");
        let proxy_address = listener.local_addr().expect("bound");
        tokio::spawn(splice_all(vec![Target::new(dead.clients, dead.metrics)], listener));
        assert_eq!(responding_zone(proxy_address).await, "");
    }
}
