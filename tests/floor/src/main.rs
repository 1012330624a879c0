//! A node that only commits empty commands: the least that a write can cost with our consensus and store.
//!
//! It has the product's Raft, mutual TLS, RocksDB, threads and allocator. It has no signature, authorization, service, audit record
//! or metrics. `tests/bench/floor.rs` starts three of them.

mod consensus;
mod port;
mod tls;

use anyhow::{Context as _, Result, bail};
use mimalloc::MiMalloc;
use std::path::Path;
use tokio::runtime::Builder;
use zeroizing_alloc::ZeroAlloc;

#[global_allocator]
static ALLOCATOR: ZeroAlloc<MiMalloc> = ZeroAlloc(MiMalloc);

// As in `crates/node/src/base/limits.rs`.
const CONSENSUS_THREADS: usize = 2;
const TASKS_BETWEEN_EVENTS: u32 = 13;

fn main() -> Result<()> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let [directory, position, client_port, peer_ports @ ..] = words.as_slice() else {
        bail!("usage: floor DIRECTORY POSITION CLIENT_PORT PEER_PORT...");
    };
    let position: usize = position.parse()?;
    let members = consensus::members(peer_ports)?;
    let member = members.get(position).context("no peer has this position")?;

    let consensus_threads = threads("raft").worker_threads(CONSENSUS_THREADS).build()?;
    let node = consensus_threads.block_on(consensus::start(Path::new(directory), member))?;
    if position == 0 {
        consensus_threads.block_on(consensus::bootstrap(&node, &members[1..]))?;
    }
    threads("calls").build()?.block_on(port::serve(node, client_port.parse()?))
}

fn threads(name: &str) -> Builder {
    let mut builder = Builder::new_multi_thread();
    builder.thread_name(name).enable_all().event_interval(TASKS_BETWEEN_EVENTS);
    builder
}
