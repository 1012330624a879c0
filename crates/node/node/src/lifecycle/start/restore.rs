//! Restore: creates a cluster on one empty node from a snapshot file.
//!
//! The file's header, its keyring and its previous cluster are checked before anything is written. The rows are loaded aside, and
//! become the tables once the whole file and its proof are verified. The node continues the cluster in a new incarnation, with a
//! new node id and, unless the operator keeps it, a new CA. As with a bootstrap, it is a member once its identity is on disk; a failed restore leaves an empty
//! directory, and a crash leaves the bootstrap marker.
//!
//! `docs/decisions/0015-a-restore-begins-another-incarnation.md` has the reasons.

use crate::base::messages::v1::{BackupHead, RestoreCluster, RestoreSnapshotRequest};
use crate::lifecycle::start::bootstrap::new_authority;
use crate::lifecycle::start::copy_identity::CopyIdentity;
use crate::lifecycle::start::local_state::{LocalState, require_loopback};
use crate::lifecycle::start::new_cluster::{all_or_nothing, end_on_failure, propose_first, propose_fork};
use crate::lifecycle::start::{formats, member};
use crate::state::member::{Member, raft_member};
use crate::tasks::security::rotation::node_certificate;
use crate::{Config, DataDirectory, NodeError};
use crypto::{CertificateAuthority, KeyringFile, NodeKeyPair, RootSeal, Vault};
use node_backup::{sign_of_life, snapshot_file};
use node_disk::{database, quarantine};
use node_keys::disk_keys::{self, WrappedDiskKeys};
use node_keys::identity::{Identity, wrap_key};
use node_keys::keyring::Keyring;
use node_keys::seal::{self, FileOpener, OpenError};
use raft::{ClusterId, EngineView, Incarnation, PeerName, SavedState};
use recovery::snapshot_file::{BackupError, Reader};
use state_machine::{Clock, NodeId, Replica as _, Timestamp, View};
use std::io::{self, BufWriter, Read, Write};
use std::sync::Arc;
use store::rocks::DiskKeys;
use store::{Engine, SnapshotWriter};
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tonic::Streaming;

/// The maximum number of received pieces of the file that are queued for reading.
const PIECES_WAITING_MAX: usize = 4;
/// Rows go to the engine in pieces of this many bytes.
const LOAD_BYTES: usize = 1 << 20;

/// The first member of a restored cluster, not serving clients yet, and the snapshot's metadata.
pub(crate) struct Restored {
    pub(crate) member: Arc<Member>,
    pub(crate) rows: u64,
    pub(crate) applied: u64,
    pub(crate) chain: [u8; 32],
    pub(crate) saved_at: u64,
}

/// The operator's choices.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct RestoreOptions {
    /// Restores even if the saved cluster may still be running.
    pub(crate) force: bool,
    /// Keeps the CA of the saved cluster, which its clients trust.
    pub(crate) keep_ca: bool,
    /// Makes a copy for a drill, beside the saved cluster.
    pub(crate) is_copy: bool,
    /// Also restores a file that lacks unreadable parts of its database.
    pub(crate) accept_damage: bool,
}

/// The contents of the file's header.
struct SnapshotHeader {
    head: BackupHead,
    cluster: ClusterId,
    standing: SavedState,
    keyring: Vec<u8>,
    /// See [`RestoreOptions::keep_ca`].
    keep_ca: bool,
    copy: Option<CopyIdentity>,
}

/// The seal, and the vault that it unlocks.
struct UnsealedKeyring {
    seal: Arc<RootSeal>,
    /// With the keyring of the file.
    vault: Vault,
}

/// The database with the rows of the file, and its keys, which are not stored yet.
struct LoadedDatabase {
    engine: Arc<dyn Engine>,
    disk_keys: DiskKeys,
}

/// Restores a snapshot file.
///
/// # Errors
/// [`NodeError`]. The directory is empty again then.
pub(crate) async fn restore(
    config: &Config,
    directory: &DataDirectory,
    peers: TcpListener,
    clock: Arc<dyn Clock>,
    options: RestoreOptions,
    opener: &FileOpener<'_>,
    file: impl Read + Send + 'static,
) -> Result<Restored, NodeError> {
    let RestoreOptions { force, keep_ca, is_copy, accept_damage } = options;
    let mut reader = blocking(move || Ok(Reader::begin(file)?)).await?;
    if reader.head.unreadable_parts > 0 && !accept_damage {
        return Err(BackupError::Incomplete(reader.head.unreadable_parts).into());
    }
    let mut header = SnapshotHeader {
        head: std::mem::take(&mut reader.head),
        cluster: reader.cluster,
        standing: reader.standing.clone(),
        keyring: std::mem::take(&mut reader.keyring),
        keep_ca,
        copy: None,
    };
    let unsealed = check_preconditions(config, &header, opener).await?;

    if is_copy {
        let (copy, keyring) = CopyIdentity::generate(&unsealed.vault, &*unsealed.seal, &config.region)?;
        header.keyring = keyring;
        header.cluster = copy.cluster;
        header.copy = Some(copy);
    } else if !force {
        snapshot_file::reject_if_cluster_runs(header.cluster, &header.standing, &config.peers_advertised()).await?;
        sign_of_life::reject_if_alive(config, header.cluster).await?;
    }

    all_or_nothing(directory, create(config, directory, peers, clock, header, unsealed, reader)).await
}

/// Checks that this node can restore the file, before anything is written.
async fn check_preconditions(
    config: &Config,
    header: &SnapshotHeader,
    opener: &FileOpener<'_>,
) -> Result<UnsealedKeyring, NodeError> {
    let head = &header.head;
    if head.region != config.region {
        let text = format!("the file is of {}, the node's configuration says {}", head.region, config.region);
        return Err(NodeError::Refused(text));
    }
    if head.keyring_held < head.keyring_needed {
        let text = "the node that saved this file lacked the last keyring. Restore another file or a backup, and then bring back what \
                    this one has: lockstep operator lost-writes merge --from FILE";
        return Err(NodeError::Refused(text.to_owned()));
    }
    if head.dev {
        require_loopback(config)?;
    }

    formats::check_keyring("the keyring in the snapshot file", &header.keyring)?;
    let seal = seal::new(config, head.dev).await?;
    let wrapped = KeyringFile::wrapped_key(&header.keyring).unwrap_or_default();
    let cluster = header.cluster.to_string();
    let decrypt = |seal: &RootSeal| Vault::of_sealed_keyring(seal, &config.region, &cluster, &header.keyring);
    let keyring = opener.open(wrapped, decrypt).await.map_err(|cause| {
        NodeError::Refused(match cause {
            OpenError::Sealed(reason) => format!(
                "this node's seal does not open the keyring in the file: it was sealed by the seal of {}; give this node a \
                 seal with the same key ({reason})",
                head.saved_by
            ),
            cause => format!("failed to open the file: {cause}"),
        })
    })?;
    if !keyring.is_authenticated {
        opener.warn_unauthenticated("the file");
    }

    seal.add_previous(keyring.seal.root());
    Ok(UnsealedKeyring { seal, vault: keyring.value })
}

async fn create<R: Read + Send + 'static>(
    config: &Config,
    directory: &DataDirectory,
    peers: TcpListener,
    clock: Arc<dyn Clock>,
    header: SnapshotHeader,
    UnsealedKeyring { seal, vault }: UnsealedKeyring,
    reader: Reader<R>,
) -> Result<Restored, NodeError> {
    faults::point("node.restore.begun");
    let first_node = raft_member(config, NodeId(header.head.next_node));
    let applied = header.standing.applied();
    let chain = header.standing.chain();
    let saved_at = header.head.saved_at;

    // A failed join leaves an empty database under a key that was never stored.
    DataDirectory::remove_directory(&directory.database())?;
    // The file's feature level does not matter: this node is the only member, so its upgrade is complete.
    let disk_keys = disk_keys::generate();
    let engine = database::open(config, directory, &disk_keys)?;
    let loading = load(engine, reader, vault, header.standing.clone(), first_node, header.copy, None);
    let (engine, rows) = loading.await?;
    faults::point("node.restore.loaded");

    let member =
        start_incarnation(config, directory, peers, clock, header, seal, LoadedDatabase { engine, disk_keys }).await?;
    Ok(Restored { member, rows, applied, chain, saved_at })
}

/// Stages every row, and installs the rows as the tables once the file and its proof are verified. `extra_row` is added, or
/// replaces the row with its key.
pub(super) async fn load<R: Read + Send + 'static>(
    engine: Arc<dyn Engine>,
    mut reader: Reader<R>,
    vault: Vault,
    standing: SavedState,
    first_node: raft::Member,
    copy: Option<CopyIdentity>,
    mut extra_row: Option<store::Row>,
) -> Result<(Arc<dyn Engine>, u64), NodeError> {
    blocking(move || {
        let id = hex::encode(crypto::random_bytes::<16>());
        engine.begin_receive(&id)?;
        let sink = BufWriter::with_capacity(LOAD_BYTES, EngineSink(&*engine));
        let failed = |cause: io::Error| NodeError::Refused(format!("the rows could not be loaded: {cause}"));
        let mut writer =
            SnapshotWriter::begin(sink, &id, &standing.meta_for_new_cluster(&first_node)).map_err(failed)?;

        while let Some(rows) = reader.rows(&vault)? {
            // Skip the row that counts sealed records per epoch. It includes the keys of backups, which a backup lacks,
            // so their epochs could never be retired.
            for (key, value) in rows.into_iter().filter(|(key, _)| !state_machine::sealed::is_counts(key)) {
                // The writer needs the rows in the order of their keys.
                if let Some((extra_key, extra_value)) = extra_row.take_if(|(extra_key, _)| *extra_key <= key) {
                    writer.row(&extra_key, &extra_value).map_err(failed)?;
                    if extra_key == key {
                        continue;
                    }
                }
                let value = copy.and_then(|copy| copy.rewrite(&key, &value)).unwrap_or(value);
                writer.row(&key, &value).map_err(failed)?;
            }
        }

        if let Some((key, value)) = extra_row {
            writer.row(&key, &value).map_err(failed)?;
        }

        reader.verify(&vault)?;
        writer.end().map_err(failed)?;

        standing.begin_term(&*engine, &first_node)?;
        let installed = engine.install_received()?;
        tracing::info!(bytes = installed.bytes, rows = reader.rows_read(), "loaded the tables of the snapshot");
        Ok((engine, reader.rows_read()))
    })
    .await
}

/// Starts the new incarnation on the loaded tables.
async fn start_incarnation(
    config: &Config,
    directory: &DataDirectory,
    peers: TcpListener,
    clock: Arc<dyn Clock>,
    header: SnapshotHeader,
    seal: Arc<RootSeal>,
    LoadedDatabase { engine, disk_keys }: LoadedDatabase,
) -> Result<Arc<Member>, NodeError> {
    let SnapshotHeader { head, cluster, keyring, keep_ca, copy, .. } = header;
    let node = NodeId(head.next_node);
    let incarnation = Incarnation::generated(crypto::random_bytes());

    let sealed = keyring;
    let keyring = Arc::new(Keyring::new(config, directory, cluster, head.dev, seal.clone())?);
    keyring.take_over(&sealed, head.keyring_needed)?;
    seal.forget_previous();

    let keys = NodeKeyPair::generate().map_err(NodeError::crypto("making the node's key"))?;
    let name = PeerName { node, cluster };
    let (ca, certificate) = match keep_ca {
        true => saved_authority(
            &EngineView::new(engine.view(), &quarantine::fatal(directory.root())),
            &keyring.vault(),
            name,
            &keys,
            clock.now(),
        )?,
        false => new_authority(&keyring.vault(), name, &keys, clock.now().as_secs())?,
    };
    let identity = Identity {
        cluster,
        node,
        incarnation,
        region: config.region.clone(),
        dev: head.dev,
        ca_certificate: ca.certificate_der.clone(),
        certificate,
        vouchers: Vec::new(),
        key_wrapped: wrap_key(&*seal, &keys)?,
        disk_keys: WrappedDiskKeys::default(),
    };
    let identity = identity.with_disk_keys(&*seal, &disk_keys)?;

    database::claim(&*engine, &identity.mark())?;
    let member = member::start(config, LocalState { identity, engine, seal, keyring }, peers, clock).await?;

    let command = RestoreCluster {
        incarnation_id: incarnation.to_wire(),
        saved_at: head.saved_at,
        ca_certificate: ca.certificate_der,
        ca_key_sealed: ca.sealed_key,
        node_id: node.0,
        name: config.name.clone(),
        zone: config.zone.clone(),
        peer_address: config.peers_advertised(),
        client_address: config.listen.clients.to_string(),
        public_key_hash: keys.public_key_hash().to_vec(),
        records_fork: true,
        log_end: head.log_end,
        is_copy: copy.is_some(),
    };
    let (member, ()) = end_on_failure(member.clone(), first_step(directory, member, command)).await?;

    tracing::info!(%cluster, %incarnation, %node, saved_at = head.saved_at, "restored a cluster");
    Ok(member)
}

/// The CA in the loaded tables, and the first node's certificate under it. The nodes of the saved cluster stay out all the same:
/// members know each other by their keys.
fn saved_authority(
    view: &dyn View,
    vault: &Vault,
    first_node: PeerName,
    keys: &NodeKeyPair,
    now: Timestamp,
) -> Result<(CertificateAuthority, Vec<u8>), NodeError> {
    let record = state_machine::cluster::record(view).unwrap_or_default();
    let request = keys.certificate_request().map_err(NodeError::crypto("asking for a certificate"))?;
    let certificate = node_certificate::sign(view, vault, first_node, &request, now).map_err(|cause| {
        NodeError::Refused(format!("failed to use the saved CA: {cause}. Restore without --keep-ca"))
    })?;
    Ok((CertificateAuthority { certificate_der: record.ca_certificate, sealed_key: record.ca_key_sealed }, certificate))
}

/// Commits the restored cluster's first command, and writes the identity file.
async fn first_step(directory: &DataDirectory, member: Arc<Member>, command: RestoreCluster) -> Result<(), NodeError> {
    let is_legacy = legacy::is_legacy(&member.node.local());
    if is_legacy {
        propose_first(&member, legacy::MigrateTables {}).await?;
    }

    let is_copy = command.is_copy;
    propose_fork(&member, command).await?;
    faults::point("node.restore.founded");

    // Sessions and other tokens are sealed under the newest epoch. Production would accept those under one of its own.
    if is_copy {
        member.add_epoch_of_copy().await?;
    }

    // A failed join leaves this file. With it, a node that lost its identity would look empty.
    DataDirectory::remove(&directory.joining_key())?;
    member.identity.write(&directory.identity())?;
    DataDirectory::remove(&directory.bootstrap_marker())
}

pub(super) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, NodeError> + Send + 'static,
) -> Result<T, NodeError> {
    let joined = tokio::task::spawn_blocking(work).await;
    joined.unwrap_or_else(|_| Err(NodeError::Refused("the node failed; see its log".to_owned())))
}

/// Passes the pieces to a blocking thread, a few at a time.
pub(crate) fn blocking_reader(mut pieces: Streaming<RestoreSnapshotRequest>) -> PieceSource {
    let (sender, receiver) = mpsc::channel(PIECES_WAITING_MAX);
    tokio::spawn(async move {
        loop {
            let next = tokio::time::timeout(node_backup::limits::SNAPSHOT_STALL_TIMEOUT, pieces.message()).await;
            let piece = match next {
                Err(_) => Err("the file stopped coming"),
                Ok(Err(_)) => Err("the operator hung up"),
                Ok(Ok(None)) => return,
                Ok(Ok(Some(piece))) => Ok(piece.bytes),
            };
            let has_failed = piece.is_err();
            if sender.send(piece).await.is_err() || has_failed {
                return;
            }
        }
    });
    PieceSource { receiver, piece: Vec::new(), offset: 0 }
}

/// The file from the operator, for a blocking thread.
pub(crate) struct PieceSource {
    receiver: mpsc::Receiver<Result<Vec<u8>, &'static str>>,
    piece: Vec<u8>,
    offset: usize,
}

impl Read for PieceSource {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        while self.offset == self.piece.len() {
            let Some(piece) = self.receiver.blocking_recv() else { return Ok(0) };
            self.piece = piece.map_err(io::Error::other)?;
            self.offset = 0;
        }

        let count = bytes.len().min(self.piece.len() - self.offset);
        bytes[..count].copy_from_slice(&self.piece[self.offset..self.offset + count]);
        self.offset += count;
        Ok(count)
    }
}

/// Writes into the snapshot that the engine receives.
struct EngineSink<'a>(&'a dyn Engine);

impl Write for EngineSink<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.receive(bytes).map_err(io::Error::other)?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
