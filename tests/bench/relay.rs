//! A TCP relay on loopback that delays bytes in both directions, and keeps any number of them in flight.
//!
//! Not every kernel has netem. The proxy of the chaos tests uses Tokio's timers, which round up to a millisecond.

use std::io::{Read as _, Result, Write as _};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

/// Starts a relay to the port `target`, and returns its own port. It listens until the program ends.
pub(crate) fn start(target: u16, one_way: Duration) -> Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let port = listener.local_addr()?.port();
    thread::spawn(move || {
        for client in listener.incoming().map_while(Result::ok) {
            // If the target does not listen yet, the client sees a closed connection.
            let _ = connect(client, target, one_way);
        }
    });
    Ok(port)
}

/// Times round trips through an idle relay, in milliseconds.
pub(crate) fn round_trips_ms(one_way: Duration) -> Result<Vec<f64>> {
    const ROUND_TRIPS: usize = 200;
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let mut client = TcpStream::connect((Ipv4Addr::LOCALHOST, start(listener.local_addr()?.port(), one_way)?))?;
    let (mut server, _) = listener.accept()?;

    let mut times = Vec::new();
    for _ in 0..ROUND_TRIPS {
        let begun = Instant::now();
        client.write_all(&[0])?;
        server.read_exact(&mut [0])?;
        server.write_all(&[0])?;
        client.read_exact(&mut [0])?;
        times.push(begun.elapsed().as_secs_f64() * 1e3);
    }
    Ok(times)
}

fn connect(client: TcpStream, target: u16, one_way: Duration) -> Result<()> {
    let server = TcpStream::connect((Ipv4Addr::LOCALHOST, target))?;
    forward(client.try_clone()?, server.try_clone()?, one_way)?;
    forward(server, client, one_way)
}

/// Copies one direction. One thread stamps what arrives, and another sends it when it is due.
fn forward(mut from: TcpStream, mut to: TcpStream, delay: Duration) -> Result<()> {
    to.set_nodelay(true)?;
    let (sender, in_flight) = mpsc::channel();

    thread::spawn(move || {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            if sender.send((Instant::now() + delay, buffer[..length].to_vec())).is_err() {
                break;
            }
        }
    });

    thread::spawn(move || {
        for (due, bytes) in in_flight {
            thread::sleep(due.saturating_duration_since(Instant::now()));
            if to.write_all(&bytes).is_err() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Write);
    });
    Ok(())
}
