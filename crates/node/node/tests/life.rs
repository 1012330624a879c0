//! The lifecycle of nodes, in one process: what an empty node rejects, how a cluster is bootstrapped and joined, and which directories
//! must never rejoin under their old id.

use crypto::{KeyFileSeal, KeyringFile, Vault};
use node::admin::AdminClient;
use node::v1::{
    CreateJoinTokenRequest, InitRequest, JoinRequest, Phase, RemoveRequest, RotateKeyringRequest, StatusRequest,
    StatusResponse,
};
use node::{Config, NodeError};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::Duration;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

#[path = "life/restore.rs"]
mod restore;

/// How long anything here may take, on a machine that is busy building.
const TIMEOUT: Duration = Duration::from_secs(60);

/// `0.0.0.0:0`: any free port, on all interfaces.
const ALL_INTERFACES: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

/// A node that runs in this process.
struct RunningNode {
    data: PathBuf,
    stop: CancellationToken,
    task: JoinHandle<Result<(), NodeError>>,
}

impl RunningNode {
    fn start(config: &Config) -> Self {
        // What the nodes say is shown with a test that fails.
        let _ = tracing_subscriber::fmt().with_test_writer().with_ansi(false).try_init();
        let stop = CancellationToken::new();
        let task = tokio::spawn(node::serve(config.clone(), None, stop.clone(), Duration::ZERO, || {}));
        Self { data: config.data_dir.clone(), stop, task }
    }

    /// Starts a node that was ended in this process: its database is free a moment later, when
    /// the last task that reads it has ended.
    async fn start_again(config: &Config) -> Self {
        let begun = std::time::Instant::now();
        loop {
            let node = Self::start(config);
            while !node.task.is_finished() {
                if node.has_started().await {
                    return node;
                }
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            let error = node.exit_error().await;
            assert!(begun.elapsed() < TIMEOUT, "{error}");
        }
    }

    async fn has_started(&self) -> bool {
        let Ok(mut admin) = node::admin::connect(&node::DataDirectory::admin_socket_in(&self.data)).await else {
            return false;
        };
        let started = |phase| matches!(phase, Phase::Member | Phase::Quarantined);
        admin.status(StatusRequest {}).await.is_ok_and(|status| started(status.get_ref().phase()))
    }

    async fn admin(&self) -> AdminClient {
        let socket = node::DataDirectory::admin_socket_in(&self.data);
        let reached = async {
            loop {
                match node::admin::connect(&socket).await {
                    Ok(client) => return client,
                    Err(_) => {
                        assert!(!self.task.is_finished(), "the node in {} has ended", self.data.display());
                        tokio::time::sleep(Duration::from_millis(20)).await;
                    }
                }
            }
        };
        tokio::time::timeout(TIMEOUT, reached).await.expect("the node responds")
    }

    async fn status(&self) -> StatusResponse {
        self.admin().await.status(StatusRequest {}).await.expect("answered").into_inner()
    }

    async fn wait(&self, what: &str, reached: impl Fn(&StatusResponse) -> bool) {
        let begun = std::time::Instant::now();
        loop {
            let status = self.status().await;
            if reached(&status) {
                return;
            }
            assert!(begun.elapsed() < TIMEOUT, "{what}: {status:?}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    async fn token(&self) -> String {
        let response = self.admin().await.create_join_token(CreateJoinTokenRequest::default()).await;
        response.expect("made").into_inner().token
    }

    async fn join(&self, token: &str) -> Result<u64, String> {
        let joined = self.admin().await.join(JoinRequest { token: token.to_owned() }).await;
        joined.map(|joined| joined.into_inner().node_id).map_err(|status| status.message().to_owned())
    }

    async fn init(&self, dev: bool) -> Result<(), String> {
        let bootstrapped =
            self.admin().await.init(InitRequest { dev, account: "111122223333".into(), ..Default::default() }).await;
        bootstrapped.map(|_| ()).map_err(|status| status.message().to_owned())
    }

    /// Returns the new keyring version. Retries while there is no leader: an election may outlast one call's timeout.
    async fn rotate_keyring(&self) -> u64 {
        let begun = std::time::Instant::now();
        loop {
            match self.admin().await.rotate_keyring(RotateKeyringRequest {}).await {
                Ok(rotated) => return rotated.into_inner().version,
                Err(error) => {
                    let nobody_leads = error.message().contains("no leader");
                    assert!(nobody_leads && begun.elapsed() < TIMEOUT, "{error}");
                }
            }
        }
    }

    async fn end(self) {
        self.stop.cancel();
        self.task.await.expect("no panic").expect("a good end");
    }

    /// Starts a node that must fail, and returns its error. Retries while the previous run still locks the directory.
    async fn rejected_start(config: &Config) -> String {
        let begun = std::time::Instant::now();
        loop {
            let error = Self::start(config).exit_error().await;
            if !error.contains("belongs to another running node") || begun.elapsed() > TIMEOUT {
                return error;
            }
        }
    }

    /// Waits until the node exits by itself, and returns its error.
    async fn exit_error(self) -> String {
        let ended = tokio::time::timeout(TIMEOUT, self.task).await.expect("it ends by itself").expect("no panic");
        ended.expect_err("it does not start").to_string()
    }
}

/// Starts the node, waits until it is quarantined for `reason`, and stops it.
async fn assert_quarantined(config: &Config, reason: &str) {
    let node = RunningNode::start_again(config).await;
    node.wait(reason, |status| status.phase() == Phase::Quarantined && status.reason.contains(reason)).await;
    node.end().await;
}

fn config(directory: &Path, name: &str, seal: &str) -> Config {
    let own = testkit::own_address();
    let held: Vec<TcpListener> = (0..3).map(|_| TcpListener::bind((own, 0)).expect("a port")).collect();
    let address = |n: usize| held[n].local_addr().expect("bound").to_string();
    let data = directory.join(name);
    let text = format!(
        "name = \"{name}\"\nzone = \"{name}\"\nregion = \"us-east-1\"\ndata_dir = {data:?}\n\
         [listen]\nclients = \"{}\"\npeers = \"{}\"\nmetrics = \"{}\"\n[seal]\n{seal}\n",
        address(0),
        address(1),
        address(2),
    );
    Config::parse(&text, Path::new("test.toml")).expect("valid")
}

fn dev(directory: &Path, name: &str) -> Config {
    config(directory, name, "kind = \"dev\"")
}

fn file_seal_config(directory: &Path, name: &str) -> Config {
    let key = directory.join(format!("{name}.key"));
    node::make_seal_key(&key).expect("made");
    config(directory, name, &format!("kind = \"file\"\npath = {key:?}"))
}

/// True if the node is ready and sees exactly this number of voters.
fn is_ready_with_voters(status: &StatusResponse, voters: usize) -> bool {
    let members = status.membership.iter().flat_map(|membership| &membership.members);
    status.ready && members.filter(|member| member.voter).count() == voters
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_is_bootstrapped_joined_and_left() {
    let temp = tempfile::tempdir().expect("temp");
    let first = RunningNode::start(&file_seal_config(temp.path(), "a"));
    first.wait("its directory is found empty", |status| status.phase() == Phase::Empty).await;
    first.init(false).await.expect("bootstrapped");
    assert!(first.init(false).await.expect_err("twice").contains("belongs to a cluster already"));

    let token = first.token().await;
    let second = RunningNode::start(&file_seal_config(temp.path(), "b"));
    assert_eq!(second.join("lockstep-join-AAAA").await, Err("this is not a join token".to_owned()));
    assert_eq!(second.join(&token).await, Ok(2));
    second.wait("the second votes", |status| is_ready_with_voters(status, 2)).await;

    let third_config = file_seal_config(temp.path(), "c");
    let third = RunningNode::start(&third_config);
    let spent = third.join(&token).await.expect_err("a token admits one node");
    assert!(spent.contains("has admitted its nodes already"), "{spent}");
    assert_eq!(third.join(&first.token().await).await, Ok(3));
    third.wait("the third votes", |status| is_ready_with_voters(status, 3)).await;

    third.end().await;
    first.wait("two of three serve", |status| status.ready).await;
    let third = RunningNode::start_again(&third_config).await;
    third.wait("it comes back", |status| is_ready_with_voters(status, 3)).await;

    first.admin().await.remove(RemoveRequest { node_id: 3, force: false }).await.expect("removed");
    first.wait("two are left", |status| is_ready_with_voters(status, 2)).await;
    third.wait("it knows", |status| status.reason.contains("removed")).await;
    for node in [third, second, first] {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_keyring_needs_a_majority_and_reaches_nodes_that_were_down() {
    let temp = tempfile::tempdir().expect("temp");
    let configs = ["a", "b", "c"].map(|name| file_seal_config(temp.path(), name));
    let [first, second, third] = configs.each_ref().map(RunningNode::start);
    first.init(false).await.expect("bootstrapped");
    for node in [&second, &third] {
        node.join(&first.token().await).await.expect("joined");
    }
    first.wait("three vote", |status| is_ready_with_voters(status, 3)).await;
    let version = |status: &StatusResponse| status.membership.as_ref().map_or(0, |found| found.keyring_held);

    third.end().await;
    assert_eq!(first.rotate_keyring().await, 2, "two of three have it");
    second.wait("the second has it", |status| status.ready && version(status) == 2).await;

    second.end().await;
    let alone = first.admin().await.rotate_keyring(RotateKeyringRequest {}).await;
    alone.expect_err("one of three is no majority");
    let third = RunningNode::start_again(&configs[2]).await;
    third.wait("who was away gets it", |status| status.ready && version(status) == 2).await;

    std::fs::remove_file(configs[2].data_dir.join("keyring")).expect("removed");
    let second = RunningNode::start_again(&configs[1]).await;
    second.wait("three serve", |status| is_ready_with_voters(status, 3)).await;
    third.wait("a lost file comes back", |_| configs[2].data_dir.join("keyring").exists()).await;
    for node in [third, second, first] {
        node.end().await;
    }
}

/// Replaces a node's keyring by a forged one of version 2, which has none of the cluster's keys.
fn replace_keyring(config: &Config, cluster_id: &str, key_file: &Path) {
    let path = config.data_dir.join("keyring");
    std::fs::remove_file(&path).expect("removed");
    let file = KeyringFile { path, region: config.region.clone(), cluster_id: cluster_id.to_owned() };
    let vault = Vault::locked();
    let seal = KeyFileSeal::open(key_file).expect("a seal");
    vault.generate(&seal, &file).expect("made");
    let next = vault.generate_next(0, true).expect("generated");
    let status = next.status();
    vault.keep_next(next, &seal, &file).expect("stored");
    vault.commit_next(&status, &file).expect("replaced");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hostile_member_destroys_no_keyring() {
    let temp = tempfile::tempdir().expect("temp");
    let configs = ["a", "b", "c"].map(|name| file_seal_config(temp.path(), name));
    let [first, second, third] = configs.each_ref().map(RunningNode::start);
    first.init(false).await.expect("bootstrapped");
    for node in [&second, &third] {
        node.join(&first.token().await).await.expect("joined");
    }
    first.wait("three vote", |status| is_ready_with_voters(status, 3)).await;
    let cluster_id = first.status().await.membership.expect("a member").cluster_id;

    third.end().await;
    replace_keyring(&configs[2], &cluster_id, &temp.path().join("c.key"));
    let third = RunningNode::start_again(&configs[2]).await;
    third.wait("the hostile node takes part", |status| is_ready_with_voters(status, 3)).await;

    let spread = third.admin().await.rotate_keyring(RotateKeyringRequest {}).await;
    spread.expect_err("its keyring does not hold the keys of the committed one");

    // The second node loses its keyring while only the hostile node runs. It must not accept the forged one.
    for node in [first, second] {
        node.end().await;
    }
    std::fs::remove_file(configs[1].data_dir.join("keyring")).expect("removed");
    let second = RunningNode::start_again(&configs[1]).await;
    second.wait("it waits for another peer", |status| status.reason.contains("the committed keyring")).await;
    let first = RunningNode::start_again(&configs[0]).await;
    second.wait("it has the keyring again", |status| status.ready).await;
    let held = |status: StatusResponse| status.membership.map(|found| found.keyring_held);
    assert_eq!((held(first.status().await), held(second.status().await)), (Some(1), Some(1)));
    for node in [third, second, first] {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_keyring_is_rotated_without_end_and_loses_old_epochs() {
    // The size of one epoch in the keyring file, with its 256 domain keys.
    const EPOCH_BYTES: u64 = 256 * 45;
    let temp = tempfile::tempdir().expect("temp");
    let configs = ["a", "b", "c"].map(|name| file_seal_config(temp.path(), name));
    let [first, second, third] = configs.each_ref().map(RunningNode::start);
    first.init(false).await.expect("bootstrapped");
    second.join(&first.token().await).await.expect("joined");
    second.wait("two vote", |status| is_ready_with_voters(status, 2)).await;

    for round in 0..60 {
        let node = if round % 2 == 0 { &first } else { &second };
        node.rotate_keyring().await;
    }

    // Of more than 60 epochs, fewer than 5 remain in each file.
    for (node, config) in [(&first, &configs[0]), (&second, &configs[1])] {
        let is_small = || {
            let found = std::fs::metadata(config.data_dir.join("keyring"));
            found.is_ok_and(|found| found.len() < 5 * EPOCH_BYTES)
        };
        let is_done = |status: &StatusResponse| {
            status.ready && status.membership.as_ref().is_some_and(|found| found.records_to_reseal == 0)
        };
        node.wait("old epochs are gone", |status| is_done(status) && is_small()).await;
    }

    third.join(&second.token().await).await.expect("the cluster's CA signs under the newest epoch");
    third.wait("three vote", |status| is_ready_with_voters(status, 3)).await;
    for node in [third, second, first] {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wiped_or_foreign_database_does_not_come_back() {
    let temp = tempfile::tempdir().expect("temp");
    let one = dev(temp.path(), "one");
    let two = dev(temp.path(), "two");
    for config in [&one, &two] {
        let node = RunningNode::start(config);
        node.init(true).await.expect("bootstrapped");
        node.end().await;
    }

    // The database is missing.
    let aside = temp.path().join("aside");
    std::fs::rename(one.data_dir.join("db"), &aside).expect("moved");
    let finding = one.data_dir.join("quarantine.json");
    assert_quarantined(&one, "database is gone").await;

    // The quarantine keeps its first reason, even when a database appears.
    std::fs::rename(two.data_dir.join("db"), one.data_dir.join("db")).expect("moved");
    assert_quarantined(&one, "database is gone").await;

    // Without quarantine.json, the node checks again and finds the other cluster's database.
    std::fs::remove_file(&finding).expect("removed");
    assert_quarantined(&one, "encrypted with another disk key").await;

    // After a failed rebuild and the loss of its identity, it is not an empty node, whose database a join would remove.
    let identity = one.data_dir.join("identity.json");
    let identity_aside = temp.path().join("identity.json");
    std::fs::rename(&identity, &identity_aside).expect("moved");
    std::fs::write(one.data_dir.join("joining.key"), "").expect("written");
    assert_quarantined(&one, "operator replace").await;
    std::fs::rename(&identity_aside, &identity).expect("moved back");

    // With its own database back, it starts.
    std::fs::remove_dir_all(one.data_dir.join("db")).expect("removed");
    std::fs::rename(&aside, one.data_dir.join("db")).expect("moved back");
    std::fs::remove_file(&finding).expect("removed");
    let node = RunningNode::start_again(&one).await;
    node.wait("its own database is taken", |status| status.ready).await;
    node.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dev_node_whose_configuration_was_opened_to_others_does_not_start() {
    let temp = tempfile::tempdir().expect("temp");
    let config = dev(temp.path(), "dev");
    let node = RunningNode::start(&config);
    node.init(true).await.expect("bootstrapped");
    node.end().await;

    let opened: [fn(&mut Config); 2] =
        [|config| config.listen.clients = ALL_INTERFACES, |config| config.listen.peers = ALL_INTERFACES];
    for open in opened {
        let mut config = config.clone();
        open(&mut config);
        let error = RunningNode::rejected_start(&config).await;
        assert!(error.contains("must be a loopback address"), "{error}");
    }
    RunningNode::start_again(&config).await.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_empty_node_rejects_a_dev_seal_and_join_tokens() {
    let temp = tempfile::tempdir().expect("temp");
    let node = RunningNode::start(&dev(temp.path(), "dev-seal"));
    let error = node.init(false).await.expect_err("the dev seal is for dev clusters");
    assert!(error.contains("protects nothing"), "{error}");
    let mut admin = node.admin().await;
    let early = admin
        .create_join_token(CreateJoinTokenRequest { valid_seconds: 1, ..Default::default() })
        .await
        .expect_err("empty");
    assert!(early.message().contains("belongs to no cluster"), "{early}");
    node.init(true).await.expect("a rejection leaves the directory empty");
    node.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dev_cluster_is_not_bootstrapped_with_a_port_on_all_interfaces() {
    let temp = tempfile::tempdir().expect("temp");
    let mut open = dev(temp.path(), "open");
    open.listen.metrics = ALL_INTERFACES;
    let node = RunningNode::start(&open);
    let error = node.init(true).await.expect_err("a dev cluster is on loopback alone");
    assert!(error.contains("must be a loopback address"), "{error}");
    node.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_does_not_start_after_an_interrupted_bootstrap() {
    let temp = tempfile::tempdir().expect("temp");
    let cut_short = dev(temp.path(), "cut-short");
    RunningNode::start(&cut_short).end().await;
    std::fs::write(cut_short.data_dir.join("bootstrap.pending"), "").expect("written");
    let error = RunningNode::rejected_start(&cut_short).await;
    assert!(error.contains("bootstrap was interrupted"), "{error}");
}
