//! `lockstep status`: shows the status of nodes. A single node reports its whole cluster.

mod audit;
pub mod disk_encryption;
mod mistakes;
mod peers;
mod replicas;
mod spare;
mod table;
mod table_comparison;

use crate::args;
use crate::dev::{Layout, registry};
use anyhow::{Context as _, Result, ensure};
use cli::output::{Output, note, say, say_json};
pub use mistakes::mistakes;
use node::NodeError;
use node::v1::{Membership, Phase, StatusRequest, StatusResponse};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;
pub use table::{as_table, summary};
use table_comparison::TableComparison;

/// The default data directory of a server.
pub const DEFAULT_DATA: &str = "/var/lib/lockstep";
/// Timeout for a node's response, on a busy machine. Health checks give the whole command three seconds.
const RESPONDS_WITHIN: Duration = Duration::from_secs(2);
/// Exit code when a node does not respond, or is not ready and `--ready` is given.
const SOME_DOWN: u8 = 3;

/// A node to ask.
pub struct Named {
    pub name: String,
    pub zone: String,
    pub socket: PathBuf,
}

/// The status of a node. If the node does not respond, only its name, its health and perhaps the reason are known.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct NodeStatus {
    pub name: String,
    pub zone: String,
    pub region: Option<String>,
    pub id: Option<u64>,
    pub pid: Option<u32>,
    /// `ok`, `not ready`, `down` (it does not run) or `no answer`.
    pub health: String,
    pub ready: bool,
    /// The reason why it is not ready.
    pub reason: Option<String>,
    /// What to mend although it may be ready, such as its clock.
    pub warning: Option<String>,
    /// `empty`, `starting`, `member`, `draining`, `quarantined` or `sealed`.
    pub phase: Option<String>,
    /// `leader`, `follower`, `candidate`, `learner`, `replica` or `standby`.
    pub role: Option<String>,
    pub term: Option<u64>,
    pub leader: Option<u64>,
    pub applied: Option<u64>,
    pub lag: Option<u64>,
    pub chain: Option<String>,
    /// The last comparison of its tables with those of its peers.
    pub table_comparison: TableComparison,
    pub keyring_held: Option<u64>,
    pub keyring_needed: Option<u64>,
    /// Records that are still sealed under an older epoch of the keyring.
    pub records_to_reseal: Option<u64>,
    /// Deleted keys whose material can still be opened from a node's disk.
    pub keys_to_shred: Option<u64>,
    /// When the oldest value was deleted that is not shredded yet, in milliseconds since the Unix epoch.
    pub values_to_shred_since_ms: Option<u64>,
    /// The accounts that are being closed, and still have data.
    pub closing_accounts: Vec<String>,
    /// True in a copy that calls no other system.
    pub isolated: Option<bool>,
    /// True if its cluster is not a development cluster, whose data nobody needs to keep.
    #[serde(skip)]
    pub is_production: bool,
    /// The last scheduled backup.
    pub last_backup: Option<LastBackup>,
    /// Why no backup could be saved since.
    pub backup_failure: Option<String>,
    pub voters: Option<usize>,
    /// Number of further failures that the cluster survives. Absent if no leader responds.
    pub failures_survivable: Option<u64>,
    /// Voters that do not respond to the leader.
    pub dead_voters: Vec<DeadVoter>,
    /// Read replicas and standby nodes, as the leader sees them.
    pub read_replicas: Vec<replicas::ReadReplica>,
    /// The members of the cluster, as far as this node knows.
    pub members: Vec<MemberStatus>,
    /// Nodes that were admitted, and that the leader has not reached yet.
    pub admitted: Vec<MemberStatus>,
    pub endpoint: Option<String>,
    pub metrics: Option<String>,
    pub version: Option<String>,
    /// The commit that its program was built from, if it knows it.
    pub commit: Option<String>,
    /// True if its disk is full. The node then accepts no new data.
    pub disk_full: bool,
    /// True if its database is encrypted. Versions up to 0.3.0 do not report it.
    pub disk_encrypted: Option<bool>,
    /// Why it has not finished encrypting its database, or replacing its disk key.
    pub rekey_pending: Option<String>,
    /// True if it knows that it was removed from its cluster.
    pub removed: bool,
    /// True if it knows that a restore, a recovery or a promotion has replaced its cluster.
    pub superseded: bool,
    /// SHA-256 of the certificate of the cluster's CA. Peer clusters identify this cluster by it.
    pub ca_fingerprint: Option<String>,
    /// The feature level of the cluster. It rises when every node knows the next one.
    pub feature_level: Option<u32>,
    /// The highest feature level that the node's version knows.
    pub known_feature_level: Option<u32>,
    /// The Regions to which this Region sends changes.
    pub other_regions: Vec<OtherRegion>,
    /// Its audit records, and how long it keeps them.
    pub audit: Option<audit::AuditStatus>,
    /// A hash of each option that all nodes need alike.
    #[serde(skip)]
    pub shared_options: BTreeMap<String, Vec<u8>>,
}

/// The replication lag of another Region.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct OtherRegion {
    pub region: String,
    /// Number of changes that it does not have yet.
    pub changes: u64,
    /// Age of the oldest of these changes.
    pub behind_ms: u64,
    /// The reason why it does not respond to the node.
    pub failure: Option<String>,
    /// Its home of identities. Like the next two, it comes from its last heartbeat.
    pub home: Option<String>,
    /// Changes with each restore, recovery or promotion, and if the cluster is built anew.
    pub incarnation: Option<String>,
    /// Its applied index.
    pub position: Option<u64>,
    /// Why its identities differ until an operator acts.
    pub identities: Option<String>,
    /// Its state in `lockstep operator region list`.
    pub replicas: Option<String>,
}

/// The last scheduled backup of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LastBackup {
    /// Milliseconds since the Unix epoch.
    pub saved_at_ms: u64,
    /// True if it was restored for a test.
    pub is_drilled: bool,
    /// Why that failed.
    pub drill_failure: Option<String>,
}

/// A member of the cluster, running or not.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct MemberStatus {
    pub id: u64,
    pub name: String,
    pub zone: String,
    /// Its address for peers.
    pub peers: String,
    pub voter: bool,
    pub site: String,
    /// `replica` or `standby`, if it is not meant to vote.
    pub role: Option<String>,
}

/// A voter that does not respond to the leader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DeadVoter {
    pub id: u64,
    pub name: String,
    pub zone: String,
    /// Time since its last response. Absent if it has not responded since the leader's process started.
    pub silent_ms: Option<u64>,
}

/// Prints the status of the nodes.
pub fn run(arguments: &args::Status) -> Result<ExitCode> {
    let named = named(arguments.data.clone(), &arguments.node)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let nodes = runtime.block_on(async {
        match named.as_slice() {
            [one] if !arguments.local => ask_cluster(one).await,
            several => ask_all(several).await,
        }
    });

    match arguments.output {
        Output::Json => say_json(&serde_json::json!({ "nodes": nodes })),
        Output::Table => {
            say(&as_table(&nodes));
            // The lines contain strings from other nodes, whose control characters could erase a line on the terminal.
            let details = audit::lines(&nodes).into_iter().chain(disk_encryption::lines(&nodes));
            for line in table::versions(&nodes).into_iter().chain(details).chain(summary(&nodes)) {
                say(&line.replace(char::is_control, " "));
            }
        }
    }

    // A learner already serves clients, but `--ready` also waits for its vote, unless `--local` is given.
    let is_unready = |node: &NodeStatus| !node.ready || (!arguments.local && node.role.as_deref() == Some("learner"));
    let some_down = nodes.iter().any(|node| node.pid.is_none() || (arguments.ready && is_unready(node)));
    Ok(if some_down { ExitCode::from(SOME_DOWN) } else { ExitCode::SUCCESS })
}

/// Asks one node for its own status and for that of the other members. The asked node comes first.
pub async fn ask_cluster(named: &Named) -> Vec<NodeStatus> {
    let own = ask(named).await;
    let peers = peers::ask_peers(named, &own).await;
    spare::without_silent_voters(std::iter::once(own).chain(peers).collect())
}

/// Asks all nodes at once.
pub async fn ask_all(named: &[Named]) -> Vec<NodeStatus> {
    spare::without_silent_voters(futures::future::join_all(named.iter().map(ask)).await)
}

/// Asks one node.
pub async fn ask(named: &Named) -> NodeStatus {
    let response = tokio::time::timeout(RESPONDS_WITHIN, request(&named.socket));
    let NoResponse { health, reason } = match response.await.unwrap_or(Err(HANGS)) {
        Ok(response) => return describe(response),
        Err(no_response) => no_response,
    };
    NodeStatus {
        name: named.name.clone(),
        zone: named.zone.clone(),
        health: health.to_owned(),
        reason: reason.map(str::to_owned),
        ..NodeStatus::default()
    }
}

/// Why a node has not responded to a status request.
#[derive(Debug, PartialEq)]
struct NoResponse {
    health: &'static str,
    /// Set if the node may be running.
    reason: Option<&'static str>,
}

const DOWN: NoResponse = NoResponse { health: "down", reason: None };
const DENIED: NoResponse = NoResponse { health: "no answer", reason: Some("only root and the node's user can ask it") };
/// For a paused process, the system accepts connections.
const HANGS: NoResponse = NoResponse { health: "no answer", reason: Some("its process runs, but does not respond") };

async fn request(socket: &Path) -> Result<StatusResponse, NoResponse> {
    let mut client = node::admin::connect(socket).await.map_err(|cause| classify_connect_error(&cause))?;
    Ok(client.status(StatusRequest {}).await.map_err(|_| HANGS)?.into_inner())
}

fn classify_connect_error(cause: &NodeError) -> NoResponse {
    match cause {
        NodeError::File { cause, .. } if cause.kind() == ErrorKind::PermissionDenied => DENIED,
        _ => DOWN,
    }
}

fn describe(response: StatusResponse) -> NodeStatus {
    let phase = match response.phase() {
        Phase::Empty => "empty",
        Phase::Starting => "starting",
        Phase::Member => "member",
        Phase::Draining => "draining",
        Phase::Quarantined => "quarantined",
        Phase::Sealed => "sealed",
        Phase::Unspecified => "unknown",
    };
    let other_region = |other: node::v1::OtherRegion| OtherRegion {
        region: other.region,
        changes: other.changes,
        behind_ms: other.behind_ms,
        home: other.home,
        incarnation: other.incarnation,
        position: other.position,
        identities: other.identities,
        replicas: other.replicas,
        failure: Some(other.failure).filter(|failure| !failure.is_empty()),
    };
    let status = NodeStatus {
        region: Some(response.region),
        pid: Some(response.pid),
        health: if response.ready { "ok" } else { "not ready" }.to_owned(),
        ready: response.ready,
        reason: Some(response.reason).filter(|reason| !reason.is_empty()),
        warning: Some(response.warning).filter(|warning| !warning.is_empty()),
        phase: Some(phase.to_owned()),
        endpoint: Some(response.endpoint),
        metrics: Some(response.metrics),
        version: Some(response.version),
        commit: Some(response.commit).filter(|commit| !commit.is_empty()),
        disk_full: response.disk_full,
        disk_encrypted: response.disk_encryption.as_ref().map(|disk| disk.is_encrypted),
        rekey_pending: response.disk_encryption.and_then(|disk| disk.pending),
        removed: response.removed,
        superseded: response.superseded,
        shared_options: response.shared_options.into_iter().collect(),
        // Versions without feature levels send 0, and know the first level.
        known_feature_level: Some(response.feature_level.max(1)),
        other_regions: response.other_regions.into_iter().map(other_region).collect(),
        audit: response.audit.map(audit::AuditStatus::from),
        name: response.name,
        zone: response.zone,
        ..NodeStatus::default()
    };
    match response.membership {
        Some(membership) => with_membership(status, membership),
        None => status,
    }
}

fn with_membership(status: NodeStatus, membership: Membership) -> NodeStatus {
    let member = |member: node::v1::Member| MemberStatus {
        id: member.node_id,
        name: member.name,
        zone: member.zone,
        peers: member.peer_address,
        voter: member.voter,
        site: member.site,
        role: Some(member.role).filter(|role| !role.is_empty()),
    };
    let dead = |dead: node::v1::DeadVoter| DeadVoter {
        id: dead.node_id,
        name: dead.name,
        zone: dead.zone,
        silent_ms: dead.silent_ms,
    };
    let voters = membership.voters.as_ref();
    NodeStatus {
        failures_survivable: voters.map(|voters| voters.failures_survivable),
        read_replicas: voters.iter().flat_map(|voters| &voters.replicas).map(replicas::ReadReplica::from).collect(),
        dead_voters: membership.voters.map(|voters| voters.dead).unwrap_or_default().into_iter().map(dead).collect(),
        id: Some(membership.node_id),
        role: Some(membership.role),
        term: Some(membership.term),
        leader: Some(membership.leader_id).filter(|leader| *leader != 0),
        applied: Some(membership.applied),
        lag: Some(membership.lag),
        table_comparison: membership.table_comparison.map(TableComparison::from).unwrap_or_default(),
        chain: Some(membership.chain),
        keyring_held: Some(membership.keyring_held),
        keyring_needed: Some(membership.keyring_needed),
        records_to_reseal: Some(membership.records_to_reseal),
        keys_to_shred: Some(membership.keys_to_shred),
        values_to_shred_since_ms: membership.values_to_shred_since,
        closing_accounts: membership.closing_accounts,
        isolated: Some(membership.is_isolated),
        is_production: !membership.dev && !membership.is_isolated,
        last_backup: membership.last_backup.map(|backup| LastBackup {
            saved_at_ms: backup.saved_at,
            is_drilled: backup.drilled_at > 0,
            drill_failure: Some(backup.drill_failure).filter(|failure| !failure.is_empty()),
        }),
        backup_failure: Some(membership.backup_failure).filter(|failure| !failure.is_empty()),
        ca_fingerprint: Some(membership.ca_fingerprint),
        feature_level: Some(membership.feature_level.max(1)),
        voters: Some(membership.members.iter().filter(|member| member.voter).count()),
        members: membership.members.into_iter().map(member).collect(),
        admitted: membership.admitted.into_iter().map(member).collect(),
        ..status
    }
}

/// Returns the nodes of the command line. `data` takes precedence, because `nodes` may come from the environment. The default is a
/// running development cluster, as [`default_dev_cluster`] chooses it, then this machine's server.
pub fn named(data: Option<PathBuf>, nodes: &[PathBuf]) -> Result<Vec<Named>> {
    if data.is_none() && !nodes.is_empty() {
        let at = |path: &PathBuf| if Layout::is_at(path) { dev_cluster_nodes(path) } else { Ok(vec![by_path(path)]) };
        return Ok(nodes.iter().map(at).collect::<Result<Vec<_>>>()?.into_iter().flatten().collect());
    }
    match data.or_else(|| default_dev_cluster(Path::new(DEFAULT_DATA))) {
        Some(data) => dev_cluster_nodes(&data),
        None => Ok(vec![server_at(Path::new(DEFAULT_DATA))?]),
    }
}

fn dev_cluster_nodes(data: &Path) -> Result<Vec<Named>> {
    let layout = Layout::read(data).with_context(|| format!("{} holds no development cluster", data.display()))?;
    Ok(layout.nodes())
}

/// Returns the development cluster that the shell's AWS clients use, so that all commands of a shell reach the same one. If there is
/// none, returns the newest one.
pub fn default_dev_cluster(server: &Path) -> Option<PathBuf> {
    choose_dev_cluster(registry::read(), server, std::env::var("AWS_ENDPOINT_URL").ok().as_deref())
}

/// Returns the running development cluster at `endpoint`, or else the newest running one. If none runs, returns the newest one, unless
/// this machine has a server's data directory.
fn choose_dev_cluster(registered: Vec<PathBuf>, server: &Path, endpoint: Option<&str>) -> Option<PathBuf> {
    let existing: Vec<PathBuf> = registered.into_iter().filter(|data| Layout::is_at(data)).collect();
    let runs = |data: &&PathBuf| {
        let nodes = Layout::read(data).map(|layout| layout.nodes()).unwrap_or_default();
        nodes.iter().any(|node| UnixStream::connect(&node.socket).is_ok())
    };
    let is_named = |data: &Path| {
        endpoint.is_some_and(|endpoint| Layout::read(data).is_ok_and(|layout| layout.is_reached_at(endpoint)))
    };

    let running: Vec<&PathBuf> = existing.iter().filter(runs).collect();
    if let Some(named) = running.iter().find(|data| is_named(data)) {
        return Some((*named).clone());
    }

    if let Some(text) = ambiguity_note(&running, endpoint) {
        note(&text);
    }
    let last = || existing.first().filter(|_| !server.exists());
    running.first().copied().or_else(last).cloned()
}

/// Names the newest cluster, which is chosen although none runs at `endpoint`, and the others. `None` if there is no doubt.
fn ambiguity_note(running: &[&PathBuf], endpoint: Option<&str>) -> Option<String> {
    let (newest, others) = running.split_first()?;
    // A killed command leaves an entry for the same directory.
    let others: BTreeSet<&PathBuf> = others.iter().copied().filter(|other| other != newest).collect();
    let options: Vec<String> = others.iter().map(|other| format!("--node {}", other.display())).collect();
    let path = newest.display();
    if !options.is_empty() {
        return Some(format!("Several development clusters run. This is {path}. Others: {}", options.join(", ")));
    }

    // A cluster whose port changes with every start may be at any URL.
    let has_url = Layout::read(newest).is_ok_and(|layout| layout.url.is_some());
    let text = |endpoint| format!("This is {path}. The cluster at {endpoint} does not run here.");
    endpoint.filter(|_| has_url).map(text)
}

/// Returns this machine's server.
fn server_at(path: &Path) -> Result<Named> {
    let advice = "`lockstep dev` starts one. If a server has another data directory, name it with --node";
    ensure!(path.exists(), "there is no cluster on this machine: {advice}");
    Ok(by_path(path))
}

fn by_path(path: &Path) -> Named {
    Named { name: path.display().to_string(), zone: String::new(), socket: socket_of(path) }
}

/// Returns the admin socket for `lockstep operator`. The default is this machine's server. On a machine without a server, it is a
/// development cluster.
pub fn operated(path: Option<&Path>) -> PathBuf {
    operated_regions(path).swap_remove(0)
}

/// As [`operated`], with a socket for every Region of a development cluster. Its first Region comes first.
pub fn operated_regions(path: Option<&Path>) -> Vec<PathBuf> {
    let server = Path::new(DEFAULT_DATA);
    let config = Path::new(args::DEFAULT_CONFIG);
    if path.is_some() || may_hold_server(server, config) {
        return sockets_in(path.unwrap_or(server));
    }

    let Some(dev) = default_dev_cluster(server) else { return sockets_in(server) };
    // The configured server may have another data directory, and nobody must take this cluster's snapshot for its backup.
    if config.exists() {
        note(&format!(
            "This is the development cluster {}. Name a server's data directory with --node.",
            dev.display()
        ));
    }
    sockets_in(&dev)
}

/// False if the data directory is missing, or empty and without a configuration, as in a new container.
/// A configured server's directory is empty after a wipe, or while its disk is not mounted. An unreadable path may be a server's.
fn may_hold_server(data: &Path, config: &Path) -> bool {
    let is_empty = std::fs::read_dir(data).is_ok_and(|mut entries| entries.next().is_none());
    let is_configured = config.try_exists().unwrap_or(true);
    data.exists() && (!is_empty || is_configured)
}

/// Returns the admin socket of a running node of every Region, for the directory of a development cluster. Any other path gives
/// [`socket_of`].
fn sockets_in(path: &Path) -> Vec<PathBuf> {
    let Some(layout) = Layout::read(path).ok().filter(|layout| !layout.zones.is_empty()) else {
        return vec![socket_of(path)];
    };
    let of_region = |nodes: &[Named]| {
        let runs = nodes.iter().find(|node| UnixStream::connect(&node.socket).is_ok());
        runs.unwrap_or(&nodes[0]).socket.clone()
    };
    layout.nodes().chunks(layout.zones.len()).map(of_region).collect()
}

/// Returns the admin socket of a node, from the path of its data directory or of the socket itself.
fn socket_of(path: &Path) -> PathBuf {
    if path.is_dir() { node::DataDirectory::admin_socket_in(path) } else { path.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_unreachable_node_is_down() {
        let temp = tempfile::tempdir().expect("temp");
        let named = Named { name: "n".into(), zone: "z".into(), socket: temp.path().join("admin.sock") };
        let status = ask(&named).await;
        assert_eq!((status.name.as_str(), status.health.as_str(), status.ready), ("n", "down", false));
        let denied = NodeError::File {
            action: "cannot reach the node at",
            path: named.socket,
            cause: ErrorKind::PermissionDenied.into(),
        };
        assert_eq!(classify_connect_error(&denied), DENIED);
    }

    #[tokio::test]
    async fn a_paused_node_does_not_respond() {
        let temp = tempfile::tempdir().expect("temp");
        let socket = temp.path().join("admin.sock");
        // For a paused process, the system accepts the connection, but there is never a response.
        let _listener = std::os::unix::net::UnixListener::bind(&socket).expect("bound");
        let status = ask(&Named { name: "n".into(), zone: "z".into(), socket }).await;
        assert_eq!((status.health.as_str(), status.reason.as_deref()), (HANGS.health, HANGS.reason));
    }

    #[test]
    fn a_machine_without_a_node_has_no_node_that_is_down() {
        let temp = tempfile::tempdir().expect("temp");
        assert!(server_at(temp.path()).is_ok());
        assert!(server_at(&temp.path().join("missing")).is_err());
    }

    fn dev_options(port: u16) -> args::Dev {
        args::Dev { nodes: Some(1), port, ..args::Dev::default() }
    }

    #[test]
    fn the_choice_among_several_dev_clusters_is_shown() {
        let [newest, older] = ["/newest", "/older"].map(PathBuf::from);
        assert_eq!(ambiguity_note(&[], None), None);
        assert_eq!(ambiguity_note(&[&newest, &newest], None), None);
        let shown = ambiguity_note(&[&newest, &older, &newest], None).expect("two clusters");
        assert_eq!(shown, "Several development clusters run. This is /newest. Others: --node /older");
    }

    #[test]
    fn an_empty_data_directory_holds_no_server_unless_one_is_configured() {
        let temp = tempfile::tempdir().expect("temp");
        let file = temp.path().join("file");
        let missing = temp.path().join("missing");
        let config = tempfile::NamedTempFile::new().expect("temp");
        assert!(!may_hold_server(temp.path(), &missing));
        assert!(may_hold_server(temp.path(), config.path()));
        assert!(!may_hold_server(&missing, config.path()));

        std::fs::write(&file, "").expect("written");
        assert!(may_hold_server(temp.path(), &missing));
        assert!(may_hold_server(&file, &missing), "a path that cannot be listed is not known to be empty");
    }

    #[test]
    fn a_dev_cluster_that_is_down_does_not_hide_the_server() {
        let temp = tempfile::tempdir().expect("temp");
        let clusters = ["newer", "older"].map(|name| temp.path().join(name));
        for (port, data) in (4566..).zip(&clusters) {
            std::fs::create_dir(data).expect("made");
            Layout::open(data, &dev_options(port)).expect("a cluster");
        }
        let found = |server: &Path| choose_dev_cluster(clusters.to_vec(), server, Some("http://localhost:4566"));
        assert_eq!(found(&temp.path().join("no server")).as_ref(), Some(&clusters[0]));
        assert_eq!(found(temp.path()), None);
        let layout = Layout::read(&clusters[1]).expect("there");
        let socket = layout.nodes()[0].socket.clone();
        std::fs::create_dir_all(socket.parent().expect("in a directory")).expect("made");
        let _runs = std::os::unix::net::UnixListener::bind(socket).expect("bound");
        assert_eq!(found(temp.path()).as_ref(), Some(&clusters[1]));
        assert_eq!(operated(Some(&clusters[1])), layout.nodes()[0].socket);
        let shown = |data, node: &Path| named(data, &[node.to_owned()]).expect("nodes")[0].socket.clone();
        assert_eq!(shown(None, &clusters[1]), layout.nodes()[0].socket);
        assert_eq!(shown(Some(clusters[1].clone()), &clusters[0]), layout.nodes()[0].socket);
    }

    #[test]
    fn the_shells_endpoint_chooses_between_running_dev_clusters() {
        let temp = tempfile::tempdir().expect("temp");
        let clusters = ["newer", "older"].map(|name| temp.path().join(name));
        let listen = |(port, data): (u16, &PathBuf)| {
            std::fs::create_dir(data).expect("made");
            let socket = Layout::open(data, &dev_options(port)).expect("a cluster").nodes()[0].socket.clone();
            std::fs::create_dir_all(socket.parent().expect("in a directory")).expect("made");
            std::os::unix::net::UnixListener::bind(socket).expect("bound")
        };
        let _run: Vec<_> = (4566..).zip(&clusters).map(listen).collect();
        for (endpoint, expected) in [
            (None, 0),
            (Some("http://127.0.0.1:4566"), 0),
            (Some("http://127.0.0.1:4567"), 1),
            (Some("http://localhost:4567/"), 1),
            (Some("https://10.0.0.1:4567"), 0),
            (Some("http://localhost:4568"), 0),
        ] {
            let found = choose_dev_cluster(clusters.to_vec(), temp.path(), endpoint);
            assert_eq!(found.as_ref(), Some(&clusters[expected]), "{endpoint:?}");
        }
        let shown = ambiguity_note(&[&clusters[0]], Some("http://localhost:4568")).expect("another cluster is meant");
        assert!(shown.ends_with("The cluster at http://localhost:4568 does not run here."), "{shown}");
        assert_eq!(ambiguity_note(&[&clusters[0]], None), None);
    }
}
