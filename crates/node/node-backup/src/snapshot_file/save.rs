//! Saves a snapshot: one view of the tables after a read barrier, streamed frame by frame.

use crate::{limits, shares_mac};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_keys::keyring::Sealed;
use node_records::v1::{BackupHead, IncarnationRecord, NodeRecord, SnapshotFilePiece};
use node_state::MemberState;
use prost::Message;
use raft::{EngineView, Fatal};
use recovery::backup_catalogue;
use recovery::snapshot_file::{FRAME_BYTES, HEAD_FORMAT, RowFormat, Writer};
use state_machine::cluster::{ClusterRecord, KeyringRecord};
use state_machine::history::History;
use state_machine::{Key, Replica as _, Table, Timestamp, feature_level};
use std::io::{self, BufWriter, Write};
use std::sync::Arc;
use std::time::Duration;
use store::TableView;
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::Status;

/// A snapshot file on its way to the operator.
pub type Pieces = ReceiverStream<Result<SnapshotFilePiece, Status>>;

/// The size of one message in bytes, and the number of messages that wait for the operator. Their product is the memory that a
/// save takes.
const PIECE_BYTES: usize = 4 * FRAME_BYTES;
const PIECES_WAITING_MAX: usize = 4;
/// How often a save waits for a keyring that is being changed.
const KEYRING_TRIES: u32 = 10;
/// Rows that are read at once.
const ROWS_AT_ONCE: usize = 128;

/// Starts a save. The stream returns the file; a failure is its last item.
///
/// # Errors
/// When the cluster cannot be read, or another save is under way here.
pub fn save(member: Arc<MemberState>) -> BoxFuture<'static, Result<Pieces, NodeError>> {
    Box::pin(async move {
        let saving_guard = member.saving.clone().try_lock_owned();
        let saving_guard =
            saving_guard.map_err(|_| NodeError::Refused("a snapshot is being saved here already".to_owned()))?;

        // An incarnation that has ended has no leader for a read barrier. The node then saves its whole log.
        let has_ended = member.superseded.get().is_some();
        if !has_ended {
            // Every view of this node from here on has what was acknowledged before this call.
            member.node.read().await.map_err(state_machine::ProposeError::from)?;
            // Unlike a scheduled backup, a file cannot get its MAC later.
            if let Some(advice) = shares_mac::missing_required_mac(&member) {
                return Err(NodeError::Refused(advice));
            }
        }

        Ok(stream(member.stopping().clone(), move |sink| {
            let _saving_guard = saving_guard;
            match has_ended {
                true => super::whole_log::write(&member, sink)?,
                false => begin(&member).and_then(|(view, head, keyring)| write(&*view, &head, &keyring, sink))?,
            }
            Ok(Vec::new())
        }))
    })
}

/// Runs `write` on a blocking thread. It returns what the file lacks.
pub(super) fn stream(
    stop: CancellationToken,
    write: impl FnOnce(PieceSink) -> Result<Vec<String>, NodeError> + Send + 'static,
) -> Pieces {
    let (sender, receiver) = mpsc::channel(PIECES_WAITING_MAX);
    let stall = limits::SNAPSHOT_STALL_TIMEOUT;
    let sink = PieceSink { sender: sender.clone(), runtime: Handle::current(), stop, stall };
    let writing = tokio::task::spawn_blocking(move || write(sink));

    // In a task of its own: an operator who reads nothing must not block the next save.
    tokio::spawn(async move {
        let written = writing.await.unwrap_or_else(|_| Err(NodeError::Refused("failed to read the tables".to_owned())));
        let unreadable = match written {
            Ok(unreadable) => unreadable,
            Err(cause) => {
                tracing::warn!(%cause, "failed to save a snapshot");
                return drop(sender.send(Err(Status::aborted(cause.to_string()))).await);
            }
        };
        for names in unreadable.chunks(ROWS_AT_ONCE) {
            let _ = sender.send(Ok(SnapshotFilePiece { bytes: Vec::new(), unreadable: names.to_vec() })).await;
        }
    });
    ReceiverStream::new(receiver)
}

/// Writes a file.
pub(super) fn write(
    view: &dyn TableView,
    head: &BackupHead,
    keyring: &Sealed,
    sink: impl Write,
) -> Result<(), NodeError> {
    let failed = |cause: io::Error| NodeError::Refused(format!("the snapshot could not be sent: {cause}"));
    let sink = BufWriter::with_capacity(PIECE_BYTES, sink);
    let mut writer = Writer::begin(sink, head, &keyring.bytes, row_format(view, keyring)?).map_err(failed)?;

    let mut from = Vec::new();
    loop {
        let rows = view.scan(&[], &from, ROWS_AT_ONCE)?;
        for (key, value) in rows.iter().filter(|(key, _)| backup_catalogue::is_saved(key)) {
            writer.row(key, value).map_err(failed)?;
        }
        if rows.len() < ROWS_AT_ONCE {
            break;
        }
        from.clone_from(&rows[ROWS_AT_ONCE - 1].0);
        from.push(0); // the least key above it
    }

    let prove = |hash: &[u8; 32]| keyring.vault.prove_snapshot(hash).map_err(io::Error::other);
    let (_, rows, bytes) = writer.end(prove).map_err(failed)?;
    tracing::info!(rows, bytes, "saved a snapshot");
    Ok(())
}

/// Until an upgrade is complete, the operator may go back to a release that cannot read encrypted rows.
fn row_format<'a>(view: &dyn TableView, keyring: &'a Sealed) -> Result<RowFormat<'a>, NodeError> {
    let cluster: Option<ClusterRecord> = setting(view, "cluster")?;
    let may_roll_back = cluster.is_some_and(|cluster| cluster.feature_level < feature_level::DISK_KEYS);
    Ok(if may_roll_back { RowFormat::Plain } else { RowFormat::Encrypted(&keyring.vault) })
}

/// One view of the tables, with the head and the keyring. The tables and the keyring file may have different versions for a
/// moment during a rotation.
pub(crate) fn begin(member: &MemberState) -> Result<(Box<dyn TableView + '_>, BackupHead, Sealed), NodeError> {
    let mut tries = 0;
    loop {
        let view = member.stored_tables();
        match head_and_keyring(member, &*view, None) {
            Ok((head, keyring)) => return Ok((view, head, keyring)),
            Err(_) if tries < KEYRING_TRIES => tries += 1,
            Err(cause) => return Err(cause),
        }
        std::thread::sleep(node_base::limits::RECONCILE_INTERVAL);
    }
}

/// The head, and the keyring file: of the version `held`, or else of the one that the tables need.
pub(super) fn head_and_keyring(
    member: &MemberState,
    view: &dyn TableView,
    held: Option<u64>,
) -> Result<(BackupHead, Sealed), NodeError> {
    let saver = Saver { name: &member.node.status().member.name, now: member.clock.now(), fatal: &member.fatal };
    let head = head(view, saver, held)?;
    // The keyring is read first, so that a new one is never sealed under a root key that has been replaced.
    let vault = member.keyring.read_version(head.keyring_held)?;
    let bytes =
        vault.keyring_sealed_by(&shares_mac::file_seal(member)?).map_err(NodeError::crypto("sealing the keyring"))?;
    Ok((head, Sealed { bytes, vault }))
}

/// The node that saves a file.
pub(super) struct Saver<'a> {
    pub(super) name: &'a str,
    pub(super) now: Timestamp,
    pub(super) fatal: &'a Fatal,
}

/// The head of a file with the keyring of the version `held`, or else with the one that the tables need.
pub(super) fn head(view: &dyn TableView, saver: Saver<'_>, held: Option<u64>) -> Result<BackupHead, NodeError> {
    let missing =
        || NodeError::Refused("this node has not applied the cluster's bootstrap entry yet; ask another".to_owned());
    let cluster: ClusterRecord = setting(view, "cluster")?.ok_or_else(missing)?;
    let keyring: KeyringRecord = setting(view, "keyring")?.ok_or_else(missing)?;
    let incarnation: Option<IncarnationRecord> = setting(view, "incarnation")?;
    let standing = view.meta()?.ok_or_else(missing)?;

    Ok(BackupHead {
        format: HEAD_FORMAT,
        cluster_id: cluster.cluster_id,
        incarnation: cluster.incarnation,
        incarnation_id: incarnation.map_or_else(Vec::new, |record| record.id),
        region: cluster.region,
        dev: cluster.dev,
        saved_at: saver.now.as_millis(),
        saved_by: saver.name.to_owned(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        log_end: raft::SavedState::read(&standing).map(|state| state.log_end().into()),
        standing,
        keyring_held: held.unwrap_or(keyring.version),
        keyring_needed: keyring.version,
        next_node: next_node(view)?,
        unreadable_parts: 0,
        history: Some(History::of(&EngineView::new(Box::new(view), saver.fatal))),
    })
}

/// The id of the next node.
fn next_node(view: &dyn TableView) -> Result<u64, NodeError> {
    let table = Key::cluster(Table::Nodes);
    let mut last = 0;
    let mut from = Vec::new();
    loop {
        let rows = view.scan(table.as_bytes(), &from, ROWS_AT_ONCE)?;
        for (_, value) in &rows {
            last = NodeRecord::decode(value.as_slice()).expect("a row of the nodes is a node's record").node_id;
        }
        let Some((key, _)) = rows.last() else { return Ok(last + 1) };
        from.clone_from(key);
        from.push(0);
    }
}

fn setting<M: Message + Default>(view: &dyn TableView, name: &str) -> Result<Option<M>, NodeError> {
    let row = view.get(Key::cluster(Table::Settings).text(name).as_bytes())?;
    Ok(row.map(|row| M::decode(row.as_slice()).expect("a setting is a record of its kind")))
}

/// Sends the bytes to the operator. Fails when the operator reads nothing for [`limits::SNAPSHOT_STALL_TIMEOUT`]: a save keeps
/// old data on the disk.
pub(super) struct PieceSink {
    sender: mpsc::Sender<Result<SnapshotFilePiece, Status>>,
    runtime: Handle,
    stop: CancellationToken,
    stall: Duration,
}

impl Write for PieceSink {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let bytes = &bytes[..bytes.len().min(PIECE_BYTES)];
        let piece = SnapshotFilePiece { bytes: bytes.to_vec(), unreadable: Vec::new() };
        let sent = self.runtime.block_on(async {
            tokio::select! {
                sent = self.sender.send(Ok(piece)) => sent.map_err(|_| "the operator hung up"),
                () = tokio::time::sleep(self.stall) => Err("the operator took no more of it"),
                () = self.stop.cancelled() => Err("the node is stopping"),
            }
        });
        sent.map(|()| bytes.len()).map_err(io::Error::other)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_save_ends_when_the_operator_takes_no_more() {
        let (sender, receiver) = mpsc::channel(PIECES_WAITING_MAX);
        let runtime = Handle::current();
        let stop = CancellationToken::new();
        let mut sink = PieceSink { sender, runtime, stop, stall: Duration::from_millis(50) };
        let written = tokio::task::spawn_blocking(move || sink.write_all(&[7; (PIECES_WAITING_MAX + 1) * PIECE_BYTES]));
        let written = tokio::time::timeout(Duration::from_secs(10), written).await.expect("it ends").expect("no panic");
        assert!(written.expect_err("the last piece finds no place").to_string().contains("took no more"));
        drop(receiver);
    }
}
