//! Builds snapshots, reads them in pieces, and receives them from a peer. `install.rs` installs them.

use std::fs::File;
use std::io::{self, BufReader, BufWriter, ErrorKind, Read, Write};
use std::os::unix::fs::FileExt;
use std::sync::{Arc, Mutex, MutexGuard};

use rocksdb::WriteBatch;

use super::held_file::if_found;
use super::layout::{Current, Directory, own_key};
use super::paced_file::PacedFile;
use super::tables::Tables;
use super::{Db, files, records};
use crate::snapshot::{self, SnapshotReader, SnapshotWriter};
use crate::{SnapshotInfo, StoreError, TableView};

/// The snapshots of an engine.
pub(super) struct Snapshots {
    pub(super) db: Arc<Db>,
    pub(super) directory: Directory,
    /// The record on disk. Locked while a snapshot is built or installed, so that only one is at a time.
    pub(super) current: Mutex<Current>,
    /// The current file. Readers keep it open, so it may be removed while it is read.
    current_file: Mutex<Option<SnapshotFile>>,
    receiving: Mutex<Option<Receiving>>,
}

#[derive(Clone)]
struct SnapshotFile {
    info: SnapshotInfo,
    file: Arc<File>,
}

struct Receiving {
    id: String,
    file: BufWriter<File>,
}

impl Snapshots {
    /// Opens the current snapshot.
    pub(super) fn open(db: Arc<Db>, directory: Directory, current: Current) -> Result<Snapshots, StoreError> {
        let current_file = match current.snapshot {
            0 => None,
            number => Some(open_file(&directory, number)?),
        };
        Ok(Snapshots {
            db,
            directory,
            current: Mutex::new(current),
            current_file: Mutex::new(current_file),
            receiving: Mutex::new(None),
        })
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
        const ACTION: &str = "write a snapshot";
        let view = tables.view();
        let file = files::create(&self.directory.building())?;
        let sink = BufWriter::new(PacedFile::new(&file, &self.db));
        let meta = view.meta()?.unwrap_or_default();
        let mut writer = SnapshotWriter::begin(sink, id, &meta).map_err(StoreError::during(ACTION))?;
        view.each(|key, value| writer.row(key, value).map_err(StoreError::during(ACTION)))?;
        writer.end().map_err(StoreError::during(ACTION))?;
        faults::point("store.snapshot.written");
        file.sync_all().map_err(StoreError::during("sync a snapshot"))
    }

    /// Makes `next` current, which the record on disk already names. Removes the previous file.
    pub(super) fn adopt(&self, current: &mut Current, next: Current) -> Result<SnapshotInfo, StoreError> {
        let previous = std::mem::replace(current, next);
        let current_file = open_file(&self.directory, next.snapshot)?;
        let info = current_file.info.clone();
        *lock(&self.current_file) = Some(current_file);
        faults::point("store.snapshot.adopted");
        files::remove(&self.directory.snapshot(previous.snapshot))?;
        Ok(info)
    }

    pub(super) fn info(&self) -> Option<SnapshotInfo> {
        lock(&self.current_file).as_ref().map(|current_file| current_file.info.clone())
    }

    pub(super) fn read(&self, id: &str, offset: u64, bytes_max: usize) -> Result<Option<Vec<u8>>, StoreError> {
        let current_file = lock(&self.current_file).clone();
        let Some(SnapshotFile { info, file }) = current_file.filter(|current_file| current_file.info.id == id) else {
            return Ok(None);
        };

        let length = info.bytes.saturating_sub(offset).min(bytes_max as u64);
        let mut piece = vec![0; length as usize];
        file.read_exact_at(&mut piece, offset).map_err(StoreError::during("read a snapshot"))?;
        Ok(Some(piece))
    }

    /// Reads the current snapshot and verifies its checksum.
    pub(super) fn check(&self, stop: &dyn Fn() -> bool) -> Result<(), StoreError> {
        let Some(SnapshotFile { file, .. }) = lock(&self.current_file).clone() else { return Ok(()) };
        let mut reader =
            SnapshotReader::begin(BufReader::new(SharedFileReader { file, offset: 0 })).map_err(as_local_damage)?;
        while !stop() && reader.rows().map_err(as_local_damage)?.is_some() {}
        Ok(())
    }

    pub(super) fn begin_receive(&self, id: &str) -> Result<(), StoreError> {
        let mut receiving = lock(&self.receiving);
        let file = BufWriter::new(files::create(&self.directory.received())?);
        *receiving = Some(Receiving { id: id.to_owned(), file });
        faults::point("store.receive.begun");
        Ok(())
    }

    pub(super) fn receive(&self, piece: &[u8]) -> Result<(), StoreError> {
        let mut receiving = lock(&self.receiving);
        let receiving = receiving.as_mut().ok_or(NOT_RECEIVING)?;
        faults::point("store.receive.piece");
        receiving.file.write_all(piece).map_err(StoreError::during("receive a snapshot"))
    }

    /// Verifies the received snapshot.
    pub(super) fn check_received(&self) -> Result<SnapshotInfo, StoreError> {
        let mut receiving = lock(&self.receiving);
        let Receiving { id, file } = receiving.as_mut().ok_or(NOT_RECEIVING)?;
        file.flush().map_err(StoreError::during("receive a snapshot"))?;
        let file = if_found(File::open(self.directory.received()))?;
        let file = file.ok_or(StoreError::Rejected { cause: "its file was deleted" })?;
        snapshot::check(BufReader::new(file), id)
    }

    /// Ends the reception and syncs the file. Returns the snapshot's id.
    pub(super) fn end_receive(&self) -> Result<String, StoreError> {
        let receiving = lock(&self.receiving).take();
        let mut receiving = receiving.ok_or(NOT_RECEIVING)?;
        let synced = receiving.file.flush().and_then(|()| receiving.file.get_ref().sync_all());
        synced.map_err(StoreError::during("sync a snapshot"))?;
        faults::point("store.receive.synced");
        Ok(receiving.id)
    }
}

const NOT_RECEIVING: StoreError = StoreError::Rejected { cause: "its reception has not begun" };

/// Reads a shared file from its beginning, with its own position.
struct SharedFileReader {
    file: Arc<File>,
    offset: u64,
}

impl Read for SharedFileReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read_at(buffer, self.offset)?;
        self.offset += count as u64;
        Ok(count)
    }
}

/// An invalid snapshot of a peer is rejected. If this node wrote it, the disk is damaged.
fn as_local_damage(error: StoreError) -> StoreError {
    match error {
        StoreError::Rejected { .. } => StoreError::damaged("the current snapshot"),
        other => other,
    }
}

fn open_file(directory: &Directory, number: u64) -> Result<SnapshotFile, StoreError> {
    let file = File::open(directory.snapshot(number)).map_err(|cause| match cause.kind() {
        ErrorKind::NotFound => StoreError::damaged("the current snapshot, which is gone,"),
        _ => StoreError::engine("open the snapshot", cause),
    })?;
    let bytes = file.metadata().map_err(StoreError::during("open the snapshot"))?.len();
    let head = SnapshotReader::begin(&file).map_err(as_local_damage)?;
    let info = SnapshotInfo { id: head.id, meta: head.meta, bytes };
    Ok(SnapshotFile { info, file: Arc::new(file) })
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("no code panics while it holds this lock")
}
