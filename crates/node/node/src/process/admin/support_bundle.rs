//! The files of a support bundle: what somebody needs to diagnose a node without access to it. They contain no secret. Audit
//! records are left out, and URLs are cut behind their host, because passwords and tokens are often a part of them.

use crate::base::messages::v1::{GetSupportBundleResponse, StatusResponse};
use crate::base::resources;
use crate::lifecycle::host::Host;
use crate::lifecycle::supervisor::Supervisor;
use crate::process::metrics;
use crate::tasks::cluster::membership::status;
use node_base::log_writer;
use node_config::redaction::cut_urls;
use std::fmt::Write as _;

const REDACTED: &str = "[redacted]";

pub(super) async fn collect(host: &Host, supervisor: &Supervisor) -> GetSupportBundleResponse {
    let mut statuses = describe(supervisor.status());
    if let Some(member) = supervisor.member() {
        for peer in status::of_peers(member).await {
            statuses += &peer.status.map_or_else(|| format!("node {}: {}\n", peer.node_id, peer.failure), describe);
        }
    }

    // The arguments of a command may contain secrets.
    let mut config = host.config();
    config
        .event_commands
        .iter_mut()
        .flat_map(|command| &mut command.arguments)
        .for_each(|word| REDACTED.clone_into(word));

    let files = [
        ("config.toml", toml::to_string(&config).unwrap_or_else(|cause| cause.to_string())),
        ("status.txt", statuses),
        ("metrics.txt", metrics::text(host)),
        ("log.txt", log_writer::stderr().recent()),
        ("system.txt", system()),
    ];
    GetSupportBundleResponse {
        files: files.into_iter().map(|(name, text)| (name.to_owned(), cut_urls(&text))).collect(),
    }
}

fn describe(mut status: StatusResponse) -> String {
    status.shared_options.clear(); // hashes of options with their URLs
    status.membership.iter_mut().for_each(|membership| membership.ca_certificate.clear());
    format!("{status:#?}\n")
}

fn system() -> String {
    let mut text = format!("lockstep {}\nmemory limit: {:?}\n", env!("CARGO_PKG_VERSION"), resources::memory_limit());
    for path in ["/proc/version", "/proc/loadavg", "/proc/meminfo", "/proc/self/limits", "/proc/self/status"] {
        let _ = write!(text, "\n{path}\n{}", std::fs::read_to_string(path).unwrap_or_else(|cause| cause.to_string()));
    }
    text
}
