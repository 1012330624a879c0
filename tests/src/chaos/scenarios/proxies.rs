//! A proxy in front of every node's peer port.

use crate::chaos::Setup;
use crate::chaos::net::TEST_ADDRESS;
use crate::chaos::proxy::Proxy;
use crate::free_ports;
use anyhow::Result;
use rand::Rng as _;

/// One proxy per node.
#[derive(Default)]
pub(super) struct Proxies {
    all: Vec<Proxy>,
    /// The nodes' own peer addresses.
    behind: Vec<String>,
}

impl Proxies {
    pub(super) fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        let nodes = setup.options.started();
        setup.options.each.resize_with(nodes.max(setup.options.each.len()), Default::default);
        for (port, options) in free_ports(nodes)?.into_iter().zip(&mut setup.options.each) {
            // A node with a host of its own is in a network namespace.
            let (own, host) = options.host.as_deref().map_or(("127.0.0.1", "127.0.0.1"), |host| (TEST_ADDRESS, host));
            let target = format!("{host}:{port}");
            let proxy = Proxy::start(&format!("{own}:0"), &target, setup.rng.random())?;
            (options.peers_port, options.peers_advertised) = (Some(port), Some(proxy.address()));
            self.all.push(proxy);
            self.behind.push(target);
        }
        Ok(())
    }

    pub(super) fn each(&self, act: impl Fn(&Proxy)) {
        self.all.iter().for_each(act);
    }

    pub(super) fn before(&self, node: usize) -> &Proxy {
        &self.all[node]
    }

    /// A node's own peer address.
    pub(super) fn behind(&self, node: usize) -> &str {
        &self.behind[node]
    }

    pub(super) fn held_up(&self) -> u64 {
        self.all.iter().map(Proxy::held_up).sum()
    }
}
