//! Every version replays the log of each release to the same chain hash. Otherwise, nodes would diverge during an upgrade, and a node that
//! restarts would reach another state than before.
//!
//! `tests/golden` has the data directory of a node of each release: see `tests/cluster/recorded.rs`. If a replay fails, the change needs a feature
//! level: see `state_machine::feature_level`.

use super::machine;
use crypto::sha256;
use node_keys::identity::Identity;
use state_machine::testing::Tables;
use state_machine::{Envelope, Machine, feature_level};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use store::Engine as _;
use store::rocks::{DiskKeys, RocksEngine, RocksOptions};

/// Fewer entries would prove little.
const ENTRIES_MIN: usize = 500;
/// From this feature level on, each level has its own script, such as `release_record_level_4.py`.
const FIRST_SCRIPTED_LEVEL: u32 = 4;

/// An entry of Raft's log, as far as a replay needs it.
#[derive(Clone, PartialEq, prost::Message)]
struct StoredEntry {
    /// An envelope; empty for an entry without a command.
    #[prost(bytes = "vec", tag = "3")]
    command: Vec<u8>,
}

/// Index and envelope of each entry from the first one on, and the applied state after them.
fn log_of(archive: &Path) -> (Vec<(u64, Vec<u8>)>, raft::SavedState) {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let mut tar = Command::new("tar");
    tar.args(["--extract", "--gzip", "--no-same-owner", "--file"])
        .arg(archive)
        .arg("--directory")
        .arg(directory.path());
    assert!(
        tar.args(["zone-a", "zone-a.seal"]).status().expect("tar starts").success(),
        "{} has no database",
        archive.display()
    );

    let keys = disk_keys(directory.path());
    let engine = RocksEngine::open_with_keys(&directory.path().join("zone-a/db"), &RocksOptions::default(), &keys)
        .expect("readable");
    let meta = engine.view().meta().expect("readable").expect("the node has applied entries");
    let state = raft::SavedState::read(&meta).expect("an applied state");

    let mut log: Vec<(u64, Vec<u8>)> = Vec::new();
    loop {
        let first = log.len() as u64;
        let entries = engine.entries(first, state.applied() + 1, 1 << 20).expect("readable");
        if entries.is_empty() {
            return (log, state);
        }
        log.extend(entries.into_iter().map(|entry| {
            let stored: StoredEntry = prost::Message::decode(entry.bytes.as_slice()).expect("an entry");
            (entry.index, stored.command)
        }));
    }
}

/// The disk keys of an unpacked archive. Releases up to 0.3.0 have none.
fn disk_keys(directory: &Path) -> DiskKeys {
    let identity = Identity::read(&directory.join("zone-a/identity.json")).expect("readable").expect("an identity");
    let Some(stanzas) = crypto::stanzas(&identity.key_wrapped) else { return DiskKeys::default() };
    let key_file = crypto::KeyFileSeal::open(&directory.join("zone-a.seal")).expect("a key file");
    let root = stanzas[0].open(&key_file).expect("the node's only seal");
    let seal = crypto::RootSeal::new(root, &stanzas, Vec::new()).expect("a seal");
    identity.open_disk_keys(&seal).expect("under the root key")
}

/// The archive's `recording.json`.
fn recording_of(archive: &Path) -> serde_json::Value {
    let mut tar = Command::new("tar");
    tar.args(["--extract", "--gzip", "--to-stdout", "--file"]).arg(archive).arg("recording.json");
    let output = tar.output().expect("tar starts");
    serde_json::from_slice(&output.stdout).expect("a recording")
}

/// The kinds of commands that `release_record_level_4.py` has meant to put into the log. Releases up to 0.3.0 name none.
fn required_kinds(recording: &serde_json::Value) -> BTreeSet<u32> {
    let Some(kinds) = recording.pointer("/resources/level_4/command_kinds") else { return BTreeSet::new() };
    serde_json::from_value(kinds.clone()).expect("a list of numbers")
}

fn kinds_of(log: &[(u64, Vec<u8>)]) -> BTreeSet<u32> {
    let envelopes = log.iter().filter_map(|(_, envelope)| Envelope::decode(envelope).ok());
    envelopes.map(|envelope| envelope.proposal.kind).collect()
}

/// The chain hash and the tables after the log.
fn replay(machine: &Machine, log: &[(u64, Vec<u8>)]) -> ([u8; 32], Tables) {
    let mut tables = Tables::default();
    let mut chain = [0; 32];
    for (index, envelope) in log {
        let mut writes = Vec::new();
        if !envelope.is_empty() {
            let envelope = Envelope::decode(envelope).expect("an envelope of a release is readable");
            let kind = envelope.proposal.kind;
            let applied = machine.apply(&envelope, &tables);
            let applied = applied.unwrap_or_else(|cause| panic!("entry {index}, command {kind}: {cause}"));
            writes = applied.writes.chain_input(&tables);
            tables.commit(&applied.writes);
        }
        chain = sha256(&[&chain[..], &index.to_be_bytes(), &writes].concat());
    }
    (chain, tables)
}

/// Nodes stop at different applied indexes, and must reach the same tables from each.
#[test]
fn the_legacy_log_replays_to_its_chain_hash() {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo runs the tests");
    let (log, state) = log_of(&Path::new(&package).join("../../../tests/golden/legacy/40f41c3.tar.gz"));
    assert_eq!(log.len() as u64, state.applied() + 1, "the archive lacks entries");
    let (chain, _) = replay(&machine(), &log);
    assert_eq!(hex::encode(chain), hex::encode(state.chain()));

    // The recorded log must cover these kinds of commands.
    let expected = [1..=2, 4..=4, 100..=100, 103..=104, 200..=216, 300..=305, 400..=408, 900..=901];
    assert_eq!(kinds_of(&log), expected.into_iter().flatten().collect());
}

#[test]
fn the_log_of_each_release_replays_to_its_chain_hash() {
    // Cargo sets the variable for each run. Several checkouts may share a build directory.
    let package = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo runs the tests");
    let archives = std::fs::read_dir(Path::new(&package).join("../../../tests/golden"))
        .expect("tests/golden")
        .map(|entry| entry.expect("an entry").path());
    let archives: Vec<PathBuf> = archives.filter(|path| path.is_file()).collect();
    assert!(!archives.is_empty(), "no release is recorded: cargo xtask record");

    for archive in archives {
        let (log, state) = log_of(&archive);
        assert!(log.len() >= ENTRIES_MIN, "{} has {} entries", archive.display(), log.len());
        assert_eq!(log.len() as u64, state.applied() + 1, "{} lacks entries", archive.display());
        let (chain, tables) = replay(&machine(), &log);
        assert_eq!(
            hex::encode(chain),
            hex::encode(state.chain()),
            "commands have another effect than in {}. If that release is published, the change needs a feature level. Otherwise, remove \
             the file and record it again: cargo xtask record",
            archive.display()
        );

        let recording = recording_of(&archive);
        let kinds = kinds_of(&log);
        let missing: Vec<u32> = required_kinds(&recording).difference(&kinds).copied().collect();
        assert!(missing.is_empty(), "{} lacks the commands {missing:?}, and has {kinds:?}", archive.display());

        // A published archive is final, so a level that its release has not recorded would stay untested.
        for level in FIRST_SCRIPTED_LEVEL..=feature_level::of(&tables) {
            assert!(
                recording["resources"][format!("level_{level}")].is_object(),
                "{} has no resources of feature level {level}. Write release_record_level_{level}.py, and record it again",
                archive.display()
            );
        }
    }
}
