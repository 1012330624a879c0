//! Builds snapshots, reads them in pieces, and receives them from a peer. `install.rs` installs them.

use std::fs::File;
use std::io::{self, ErrorKind, Read, Write};
use std::sync::{Arc, Mutex, MutexGuard};

use crypto::DiskKey;
use rocksdb::WriteBatch;

use super::held_file::if_found;
use super::layout::{Current, Directory, own_key};
use super::paced_file::PacedFile;
use super::snapshot_file::{FileWriter, SnapshotFile};
use super::tables::Tables;
use super::{Db, files, records};
use crate::snapshot::{self, SnapshotReader, SnapshotWriter};
use crate::{SnapshotInfo, StoreError, TableView};

const WRITE: &str = "write a snapshot";
const RECEIVE: &str = "receive a snapshot";
/// A copy checks after this many bytes whether it should stop.
const COPY_STEP_BYTES: usize = 1 << 20;

/// The snapshots of an engine.
pub(super) struct Snapshots {
    pub(super) db: Arc<Db>,
    pub(super) directory: Directory,
    /// The record on disk. Locked while a snapshot is built or installed, so that only one is at a time.
    pub(super) current: Mutex<Current>,
    /// The current file. Readers keep it open, so it may be removed while it is read.
    current_file: Mutex<Option<CurrentFile>>,
    receiving: Mutex<Option<Receiving>>,
    /// The key of all files; `None` if they are plaintext. Changes only while `current` and `receiving` are locked.
    key: Mutex<Option<DiskKey>>,
}

#[derive(Clone)]
struct CurrentFile {
    info: SnapshotInfo,
    file: SnapshotFile,
}

struct Receiving {
    id: String,
    writer: FileWriter<File>,
    /// True if the key has changed since the file was begun. The file has no name then.
    has_previous_key: bool,
}

impl Snapshots {
    /// Opens the current snapshot. Discards one that is damaged or gone.
    pub(super) fn open(
        db: Arc<Db>,
        directory: Directory,
        current: Current,
        key: Option<DiskKey>,
    ) -> Result<Snapshots, StoreError> {
        let opened = (current.snapshot > 0).then(|| open_file(&directory, current.snapshot, key.as_ref()));
        let snapshots = Snapshots {
            db,
            directory,
            current: Mutex::new(current),
            current_file: Mutex::new(None),
            receiving: Mutex::new(None),
            key: Mutex::new(key),
        };
        match opened.transpose() {
            Err(cause) if cause == damaged() => {
                tracing::warn!("discarded the snapshot, which is damaged or gone");
                snapshots.discard(&mut lock(&snapshots.current))?;
            }
            opened => *lock(&snapshots.current_file) = opened?,
        }
        Ok(snapshots)
    }

    pub(super) fn build(&self, tables: &Tables, id: &str) -> Result<SnapshotInfo, StoreError> {
        let mut current = lock(&self.current);
        let next = Current { snapshot: current.snapshot + 1, ..*current };
        if let Err(error) = self.write_view(tables, id) {
            // The incomplete file may have taken the last free space.
            files::remove(&self.directory.building())?;
            return Err(error);
        }
        faults::point("store.snapshot.synced");
        files::rename(&self.directory.building(), &self.directory.snapshot(next.snapshot))?;
        faults::point("store.snapshot.named");

        // The record names the file only once it is complete. After a crash before that, the next open removes the file.
        let mut batch = WriteBatch::default();
        records::put(&mut batch, own_key::CURRENT, &next.to_bytes());
        self.db.write_opt(batch, &records::synced()).map_err(StoreError::during("switch the snapshot"))?;
        faults::point("store.snapshot.switched");
        self.adopt(&mut current, next)
    }

    /// Rows and meta value come from one view, so concurrent commits cannot separate them.
    fn write_view(&self, tables: &Tables, id: &str) -> Result<(), StoreError> {
        let view = tables.view();
        let file = files::create(&self.directory.building())?;
        let sink = FileWriter::begin(PacedFile::new(&file, &self.db), self.key().as_ref());
        let sink = sink.map_err(StoreError::during(WRITE))?;
        let meta = view.meta()?.unwrap_or_default();
        let mut writer = SnapshotWriter::begin(sink, id, &meta).map_err(StoreError::during(WRITE))?;
        view.each(|key, value| writer.row(key, value).map_err(StoreError::during(WRITE)))?;
        writer.end().and_then(|(sink, _)| sink.finish()).map_err(StoreError::during(WRITE))?;
        faults::point("store.snapshot.written");
        file.sync_all().map_err(StoreError::during("sync a snapshot"))
    }

    /// Copies the current snapshot to the file `number` under another key, and verifies the copy. Its id and content stay, so a
    /// transfer to a peer continues. Returns false if `stop` ended it. The caller has locked `current`.
    pub(super) fn copy_under(&self, key: &DiskKey, number: u64, stop: &dyn Fn() -> bool) -> Result<bool, StoreError> {
        let copied = self.write_copy(key, stop);
        match copied {
            Ok(true) => files::rename(&self.directory.building(), &self.directory.snapshot(number))?,
            Ok(false) | Err(_) => files::remove(&self.directory.building())?,
        }
        copied
    }

    fn write_copy(&self, key: &DiskKey, stop: &dyn Fn() -> bool) -> Result<bool, StoreError> {
        const VERIFY: &str = "verify the copy of the snapshot";
        let source = lock(&self.current_file).clone().expect("the caller has seen a current snapshot");
        let file = files::create(&self.directory.building())?;
        let sink = PacedFile::new(&file, &self.db);
        let mut writer = FileWriter::begin(sink, Some(key)).map_err(StoreError::during(WRITE))?;
        for offset in (0..source.info.bytes).step_by(COPY_STEP_BYTES) {
            if stop() {
                return Ok(false);
            }
            writer.write_all(&source.piece(offset, COPY_STEP_BYTES)?).map_err(StoreError::during(WRITE))?;
        }
        writer.finish().and_then(|_| file.sync_all()).map_err(StoreError::during(WRITE))?;

        let copy = SnapshotFile::open(file, Some(key)).map_err(StoreError::during(VERIFY))?;
        match snapshot::check(copy.reader(), &source.info.id) {
            Ok(_) => Ok(true),
            Err(cause) => {
                // A faithful copy of a damaged plaintext file fails too. Only that is damage to the node's data.
                self.check(stop)?;
                Err(StoreError::engine(VERIFY, cause))
            }
        }
    }

    /// Uses `key` from now on. The caller has locked `current`, and adopts the copy under that key next.
    pub(super) fn set_key(&self, key: DiskKey) -> Result<(), StoreError> {
        let mut receiving = lock(&self.receiving);
        *lock(&self.key) = Some(key);

        // Raft may be about to install the received snapshot, or may have abandoned it long ago. So the file loses its name now,
        // and is copied only if it is used again.
        if let Some(receiving) = receiving.as_mut() {
            receiving.has_previous_key = true;
        }
        files::remove(&self.directory.received())
    }

    fn key(&self) -> Option<DiskKey> {
        lock(&self.key).clone()
    }

    /// Makes `next` current, which the record on disk already names. Removes the previous file.
    pub(super) fn adopt(&self, current: &mut Current, next: Current) -> Result<SnapshotInfo, StoreError> {
        let previous = std::mem::replace(current, next);
        let current_file = open_file(&self.directory, next.snapshot, self.key().as_ref())?;
        let info = current_file.info.clone();
        *lock(&self.current_file) = Some(current_file);
        faults::point("store.snapshot.adopted");
        files::remove(&self.directory.snapshot(previous.snapshot))?;
        Ok(info)
    }

    /// Deletes the current snapshot. The tables are at least as new, and Raft builds another from them when it starts without one.
    pub(super) fn discard(&self, current: &mut Current) -> Result<(), StoreError> {
        let next = Current { snapshot: 0, ..*current };
        let mut batch = WriteBatch::default();
        records::put(&mut batch, own_key::CURRENT, &next.to_bytes());
        self.db.write_opt(batch, &records::synced()).map_err(StoreError::during("discard the snapshot"))?;

        let previous = std::mem::replace(current, next);
        *lock(&self.current_file) = None;
        files::remove(&self.directory.snapshot(previous.snapshot))
    }

    pub(super) fn info(&self) -> Option<SnapshotInfo> {
        lock(&self.current_file).as_ref().map(|current_file| current_file.info.clone())
    }

    pub(super) fn read(&self, id: &str, offset: u64, bytes_max: usize) -> Result<Option<Vec<u8>>, StoreError> {
        let current_file = lock(&self.current_file).clone();
        let requested = current_file.filter(|current_file| current_file.info.id == id);
        requested.map(|current_file| current_file.piece(offset, bytes_max)).transpose()
    }

    /// Reads the current snapshot and verifies its checksum.
    pub(super) fn check(&self, stop: &dyn Fn() -> bool) -> Result<(), StoreError> {
        let Some(CurrentFile { file, .. }) = lock(&self.current_file).clone() else { return Ok(()) };
        // The header and the size may have changed on disk since the file was opened.
        file.check_ends().map_err(read_failure)?;
        let mut reader = SnapshotReader::begin(file.reader()).map_err(as_local_damage)?;
        while !stop() && reader.rows().map_err(as_local_damage)?.is_some() {}
        Ok(())
    }

    pub(super) fn begin_receive(&self, id: &str) -> Result<(), StoreError> {
        let mut receiving = lock(&self.receiving);
        *receiving = None;
        let writer = self.create_received()?;
        *receiving = Some(Receiving { id: id.to_owned(), writer, has_previous_key: false });
        faults::point("store.receive.begun");
        Ok(())
    }

    pub(super) fn receive(&self, piece: &[u8]) -> Result<(), StoreError> {
        let mut receiving = lock(&self.receiving);
        let receiving = receiving.as_mut().ok_or(NOT_RECEIVING)?;
        self.move_to_current_key(receiving)?;
        faults::point("store.receive.piece");
        receiving.writer.write_all(piece).map_err(StoreError::during(RECEIVE))
    }

    /// Verifies the received snapshot.
    pub(super) fn check_received(&self) -> Result<SnapshotInfo, StoreError> {
        let mut receiving = lock(&self.receiving);
        let receiving = receiving.as_mut().ok_or(NOT_RECEIVING)?;
        self.move_to_current_key(receiving)?;
        if_found(self.directory.received().metadata())?
            .ok_or(StoreError::Rejected { cause: "its file was deleted" })?;
        let received = receiving.writer.read_back().map_err(|cause| match cause.kind() {
            ErrorKind::InvalidData => StoreError::Rejected { cause: "its file is damaged" },
            _ => StoreError::engine(RECEIVE, cause),
        })?;
        snapshot::check(received, &receiving.id)
    }

    /// Ends the reception and syncs the file. Returns the snapshot's id and size. The caller has locked `current`.
    pub(super) fn end_receive(&self) -> Result<(String, u64), StoreError> {
        let mut slot = lock(&self.receiving);
        let mut receiving = slot.take().ok_or(NOT_RECEIVING)?;
        self.move_to_current_key(&mut receiving)?;
        let bytes = receiving.writer.bytes();
        let synced = receiving.writer.finish().and_then(|file| file.sync_all());
        synced.map_err(StoreError::during("sync a snapshot"))?;
        faults::point("store.receive.synced");
        Ok((receiving.id, bytes))
    }

    /// Reads the received snapshot after [`Snapshots::end_receive`].
    pub(super) fn read_received(&self) -> Result<impl Read, StoreError> {
        let key = self.key();
        let file = File::open(self.directory.received()).and_then(|file| SnapshotFile::open(file, key.as_ref()));
        Ok(file.map_err(StoreError::during("open the received snapshot"))?.reader())
    }

    fn create_received(&self) -> Result<FileWriter<File>, StoreError> {
        let file = files::create(&self.directory.received())?;
        FileWriter::begin(file, self.key().as_ref()).map_err(StoreError::during(RECEIVE))
    }

    fn move_to_current_key(&self, receiving: &mut Receiving) -> Result<(), StoreError> {
        if !receiving.has_previous_key {
            return Ok(());
        }

        let mut writer = self.create_received()?;
        let copied = receiving.writer.read_back().and_then(|mut received| io::copy(&mut received, &mut writer));
        copied.map_err(StoreError::during(RECEIVE))?;
        receiving.writer = writer;
        receiving.has_previous_key = false;
        Ok(())
    }
}

const NOT_RECEIVING: StoreError = StoreError::Rejected { cause: "its reception has not begun" };

impl CurrentFile {
    fn piece(&self, offset: u64, bytes_max: usize) -> Result<Vec<u8>, StoreError> {
        let length = self.info.bytes.saturating_sub(offset).min(bytes_max as u64);
        let mut piece = vec![0; length as usize];
        self.file.reader_at(offset).read_exact(&mut piece).map_err(read_failure)?;
        Ok(piece)
    }
}

/// The error for a damaged snapshot. The tables have all that it had, so the engine builds another.
pub(super) fn damaged() -> StoreError {
    StoreError::damaged("the current snapshot")
}

fn read_failure(cause: io::Error) -> StoreError {
    match cause.kind() {
        ErrorKind::InvalidData | ErrorKind::UnexpectedEof => damaged(),
        _ => StoreError::engine("read a snapshot", cause),
    }
}

/// An invalid snapshot of a peer is rejected. If this node wrote it, the disk is damaged.
fn as_local_damage(error: StoreError) -> StoreError {
    match error {
        StoreError::Rejected { .. } => damaged(),
        other => other,
    }
}

fn open_file(directory: &Directory, number: u64, key: Option<&DiskKey>) -> Result<CurrentFile, StoreError> {
    let file = File::open(directory.snapshot(number)).map_err(|cause| match cause.kind() {
        ErrorKind::NotFound => damaged(),
        _ => StoreError::engine("open the snapshot", cause),
    })?;
    let file = SnapshotFile::open(file, key).map_err(read_failure)?;
    let head = SnapshotReader::begin(file.reader()).map_err(as_local_damage)?;
    let info = SnapshotInfo { id: head.id, meta: head.meta, bytes: file.bytes() };
    Ok(CurrentFile { info, file })
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("no code panics while it holds this lock")
}
