//! The audit trail of a node: every record goes into it before its response is sent. The log may get a copy.

use crate::limits;
use audit_record::{LineFormat, LogLines, NotRecorded, Record, Recorder};
use audit_trail::{Archive, JOURNAL_BYTES_MAX, Piece, TrailName};
use node_base::{NodeError, log_writer};
use node_config::{LiveConfig, LogFormat};
use node_disk::DataDirectory;
use node_records::v1::AuditStatus;
use raft::Fatal;
use state_machine::{Clock, NodeId, Region};
use std::cell::Cell;
use std::io;
use std::path::Path;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, PoisonError, RwLock, Weak};
use std::time::Duration;
use tokio::sync::{Notify, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// The trails that one Region's node has: its own, and on a keeper, copies of its peers'.
pub struct Audit {
    /// The files of all trails. Its methods block: see [`Self::run`].
    pub archive: Archive,
    /// Ends the process when a sync fails: the next sync would succeed, although records are lost.
    fatal: Fatal,
    /// Notified when the journal is full. Wakes the task that makes blocks.
    full: Notify,
    /// Notified for each record. Wakes the same task on an idle node.
    appended: Notify,
    /// Changes when there are new records for peers to copy.
    grown: watch::Sender<()>,
    /// Cancelled when peers should not wait any longer.
    pub ended: CancellationToken,
    /// The last measurement. A status must not wait for the trails, which are locked while a block is synced.
    status: Mutex<Option<AuditStatus>>,
    /// The size of the trails, as last measured.
    pub measured_bytes: AtomicU64,
    /// What the accounts' data leaves for the trails on this disk, in bytes.
    pub room: AtomicU64,
    sources: Mutex<Vec<Weak<NodeId>>>,
}

/// While it exists, this node may store records that it gets from that peer.
pub type SourceGuard = Arc<NodeId>;

impl Audit {
    /// Opens the trails in a data directory.
    ///
    /// # Errors
    /// When they cannot be read.
    pub fn open(data_dir: &Path, cluster: &str, node: u64, fatal: Fatal) -> Result<Arc<Self>, NodeError> {
        let directory = DataDirectory::audit_in(data_dir);
        let is_new = !has_trail(&directory);
        let archive = Archive::open(&directory, cluster, node, crypto::random_bytes());
        let archive = archive.map_err(NodeError::file("cannot open the audit trail in", &directory))?;
        if is_new {
            archive.set_partial(true).map_err(NodeError::file("cannot write the audit trail in", &directory))?;
        }

        let full = Notify::new();
        let grown = watch::Sender::new(());
        let ended = CancellationToken::new();
        Ok(Arc::new(Self {
            archive,
            fatal,
            full,
            appended: Notify::new(),
            grown,
            ended,
            status: Mutex::default(),
            measured_bytes: AtomicU64::new(0),
            room: AtomicU64::new(u64::MAX),
            sources: Mutex::default(),
        }))
    }

    /// The retention of records; `None` before its first measurement.
    pub fn status(&self) -> Option<AuditStatus> {
        let measured = *self.status.lock().unwrap_or_else(PoisonError::into_inner);
        measured.map(|status| AuditStatus { has_all_trails: !self.archive.is_partial(), ..status })
    }

    /// Stores a new measurement of the retention, which [`Self::status`] reports.
    pub fn set_status(&self, status: AuditStatus) {
        *self.status.lock().unwrap_or_else(PoisonError::into_inner) = Some(status);
    }

    /// Announces that this node copies from a peer.
    pub fn add_source(&self, peer: NodeId) -> SourceGuard {
        let guard = Arc::new(peer);
        let mut sources = self.sources.lock().unwrap_or_else(PoisonError::into_inner);
        sources.retain(|source| source.strong_count() > 0);
        sources.push(Arc::downgrade(&guard));
        guard
    }

    /// True while records from this peer may still arrive.
    pub fn has_source(&self, peer: NodeId) -> bool {
        let sources = self.sources.lock().unwrap_or_else(PoisonError::into_inner);
        sources.iter().filter_map(Weak::upgrade).any(|source| *source == peer)
    }

    /// Writes this node's latest records to disk, so that peers get them now.
    pub async fn sync(self: &Arc<Self>) -> io::Result<()> {
        if self.run(Archive::sync).await? {
            self.set_grown();
        }
        Ok(())
    }

    /// Adds the directory to an error of [`Self::run`].
    pub fn failed(&self) -> impl FnOnce(io::Error) -> NodeError {
        NodeError::file("cannot write the audit trail in", self.archive.directory())
    }

    fn append(&self, line: &[u8]) -> io::Result<()> {
        if self.archive.append(line)? >= JOURNAL_BYTES_MAX {
            self.full.notify_one();
        }
        self.appended.notify_one();
        Ok(())
    }

    /// Waits for `pause`, or until the journal must not grow further. Without a new record, it waits for up to `idle`.
    pub async fn wait(&self, pause: Duration, idle: Duration) {
        let earliest = Instant::now() + pause;
        let _ = tokio::time::timeout(idle, self.appended.notified()).await;
        let _ = tokio::time::timeout_at(earliest, self.full.notified()).await;
    }

    /// Wakes the peers that wait for new records.
    pub fn set_grown(&self) {
        self.grown.send_replace(());
    }

    /// Runs disk work on `archive` on a thread for it.
    pub async fn run<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Archive) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let audit = self.clone();
        let done = tokio::task::spawn_blocking(move || work(&audit.archive)).await.map_err(io::Error::other)?;
        if let Some(cause) = done.as_ref().err().filter(|cause| audit_trail::is_failed_sync(cause)) {
            self.fatal.end(format_args!("the audit trail: {cause}"));
        }
        done
    }

    /// Returns the records after a position in a trail. Waits for new ones for up to `wait` if this node writes the trail.
    ///
    /// # Errors
    /// When it cannot be read.
    pub async fn read(
        self: &Arc<Self>,
        trail: TrailName,
        block: u64,
        offset: u64,
        wait: Duration,
    ) -> io::Result<Option<Piece>> {
        let mut grown = self.grown.subscribe();
        let deadline = Instant::now() + wait;
        loop {
            // Before the read, so that a record which arrives after the read ends the wait below.
            grown.mark_unchanged();
            let has_ended = self.ended.is_cancelled();
            let name = trail.clone();
            let piece = self.run(move |archive| archive.read(&name, block, offset)).await?;
            if piece.is_some() || trail != *self.archive.own() || has_ended {
                return Ok(piece);
            }

            tokio::select! {
                _ = grown.changed() => {}
                // A stopping node has just signed its last block, which must not stay the only copy.
                () = self.ended.cancelled() => {}
                () = tokio::time::sleep_until(deadline) => return Ok(None),
            }
        }
    }
}

/// Keeps every record of a process: in the trail of its Region, and in the log.
pub struct AuditRecorder {
    config: LiveConfig,
    lines: LogLines,
    trails: RwLock<Vec<(Region, Arc<Audit>)>>,
}

impl AuditRecorder {
    /// A recorder without trails. [`Self::add`] adds one for each Region.
    pub fn new(config: LiveConfig, clock: Arc<dyn Clock>) -> Self {
        let format = match config.get().log.format {
            LogFormat::Text => LineFormat::Text,
            LogFormat::Json => LineFormat::Json,
        };
        Self { config, lines: LogLines::new(format, clock), trails: RwLock::default() }
    }

    /// Keeps the records of a Region from now on. A member that starts again replaces the previous one.
    pub fn add(&self, region: Region, audit: Arc<Audit>) {
        let mut trails = self.trails.write().unwrap_or_else(PoisonError::into_inner);
        trails.retain(|(other, _)| *other != region);
        trails.push((region, audit));
    }
}

impl AuditRecorder {
    /// True once the Region has a trail.
    pub fn has_trail(&self, region: &Region) -> bool {
        self.trails.read().unwrap_or_else(PoisonError::into_inner).iter().any(|(other, _)| other == region)
    }

    /// Writes a record to its trail, and to the log if configured. The caller lends two empty buffers.
    fn keep(&self, record: &Record<'_>, [line, log_line]: &mut [Vec<u8>; 2]) -> Result<(), NotRecorded> {
        record.write(line);
        faults::point("node.audit.writing");
        if self.config.get().log.audit {
            self.lines.write(line, log_line);
            log_writer::stderr().write_record(log_line);
        }

        line.push(b'\n');
        // Other accounts whose resources the call used get records of their own.
        for copy in record.for_owners() {
            line.extend(copy);
            line.push(b'\n');
        }

        let trails = self.trails.read().unwrap_or_else(PoisonError::into_inner);
        let audit = trails.iter().find(|(region, _)| region == record.region());
        let (_, audit) = audit.ok_or_else(|| NotRecorded(format!("{} has no audit trail", record.region())))?;
        audit.append(line).map_err(|cause| NotRecorded(cause.to_string()))
    }
}

impl Recorder for AuditRecorder {
    fn record(&self, record: &Record<'_>) -> Result<(), NotRecorded> {
        thread_local! {
            /// Reused, because the allocator wipes what is freed. Records contain no secrets.
            static BUFFERS: Cell<[Vec<u8>; 2]> = Cell::default();
        }

        let mut buffers = BUFFERS.take();
        let kept = self.keep(record, &mut buffers);

        for buffer in &mut buffers {
            buffer.clear();
            buffer.shrink_to(limits::AUDIT_BUFFER_BYTES);
        }
        BUFFERS.set(buffers);
        kept
    }
}

/// False before the node's first start, even if an operator has created or mounted the directory.
fn has_trail(directory: &Path) -> bool {
    let mut entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    entries.any(|entry| entry.file_name().to_string_lossy().parse::<TrailName>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prepared_directory_is_partial_at_first() {
        let data = tempfile::tempdir().expect("a directory");
        std::fs::create_dir_all(DataDirectory::audit_in(data.path()).join("lost+found")).expect("created");
        let open = || Audit::open(data.path(), "cluster", 1, Fatal::abort()).expect("opened");
        assert!(open().archive.is_partial());

        open().archive.set_partial(false).expect("cleared");
        assert!(!open().archive.is_partial());
    }

    #[tokio::test(start_paused = true)]
    async fn a_record_on_an_idle_node_waits_no_longer_than_on_a_busy_one() {
        let millis = Duration::from_millis;
        for (record_at, expected) in [(0, 400), (300, 400), (700, 700), (5_000, 1_000)] {
            let directory = tempfile::tempdir().expect("a directory");
            let audit = Audit::open(directory.path(), "cluster", 1, Fatal::abort()).expect("opened");
            let begun = Instant::now();
            let waiting = async {
                audit.wait(millis(400), millis(1_000)).await;
                begun.elapsed()
            };
            let recording = async {
                tokio::time::sleep(millis(record_at)).await;
                audit.append(b"{}\n").expect("written");
            };
            assert_eq!(tokio::join!(waiting, recording).0, millis(expected), "a record after {record_at} ms");
        }
    }
}
