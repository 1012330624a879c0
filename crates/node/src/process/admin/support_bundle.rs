//! The files of a support bundle: what somebody needs to diagnose a node without access to it. They contain no secret. Audit
//! records are left out, and URLs are cut behind their host, because passwords and tokens are often a part of them.

use crate::base::messages::v1::{GetSupportBundleResponse, StatusResponse};
use crate::base::{log_writer, resources};
use crate::lifecycle::host::Host;
use crate::lifecycle::supervisor::Supervisor;
use crate::process::metrics;
use crate::tasks::membership::status;
use std::fmt::Write as _;

const REDACTED: &str = "[redacted]";

pub(super) async fn collect(host: &Host, supervisor: &Supervisor) -> GetSupportBundleResponse {
    let mut statuses = describe(supervisor.status());
    if let Some(member) = supervisor.member() {
        for peer in status::of_peers(member).await {
            statuses += &peer.status.map_or_else(|| format!("node {}: {}\n", peer.node_id, peer.failure), describe);
        }
    }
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

/// Keeps only scheme, host and port of each URL.
fn cut_urls(text: &str) -> String {
    let (mut cut, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, after)) = rest.split_once("://") {
        let (url, behind) = after.split_at(after.find(|c: char| c.is_whitespace()).unwrap_or(after.len()));
        let bare = url.trim_end_matches(['"', '\'', ',', ')', ']']);
        // A password may contain any character, so the host begins behind the last `@`.
        let (user, place) = bare.rsplit_once('@').map_or(("", bare), |(_, place)| ("[redacted]@", place));
        let (host, path) = place.split_at(place.find(['/', '?', '#']).unwrap_or(place.len()));
        // That `@` may also have been a part of the path.
        let host =
            if user.is_empty() || !bare[..bare.len() - place.len()].contains(['/', '?', '#']) { host } else { "" };
        let path = if path.len() > 1 { "/[redacted]" } else { path };
        cut.extend([before, "://", user, host, path, &url[bare.len()..]]);
        rest = behind;
    }
    cut + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_keep_only_their_host() {
        for (text, expected) in [
            ("no url", "no url"),
            ("url = \"https://s3.example:9000\"\n", "url = \"https://s3.example:9000\"\n"),
            ("url = \"https://hooks.example/T1/secret\"", "url = \"https://hooks.example/[redacted]\""),
            ("at http://a.example?token=secret failed", "at http://a.example/[redacted] failed"),
            ("smtps://ann:secret@mail.example:465, http://b/", "smtps://[redacted]@mail.example:465, http://b/"),
            ("https://ann:se/cret@a.example", "https://[redacted]@"),
            ("https://a.example/id@secret/secret", "https://[redacted]@/[redacted]"),
        ] {
            assert_eq!(cut_urls(text), expected);
        }
    }
}
