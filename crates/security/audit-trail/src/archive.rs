//! A node's directory of audit logs (trails): the one that it writes, and on a keeper, copies of those of the other nodes.
//!
//! Records are first appended to a journal file. Sealing turns a journal into a signed block of the trail's hash chain.

use crate::block::{End, Head, Links, Place, Sign, encode};
use crate::journal::{self, Journal, whole_lines};
use crate::limits::{PIECE_BYTES_MAX, READ_BYTES};
use crate::store::{Removed, Store, file_numbers};
use crate::sync::{sync, sync_directory};
use crate::{Link, TrailName};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, OpenOptions};
use std::io::{self, BufRead, BufReader, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::Duration;

/// The file with the name of the trail that the node writes.
const OWN: &str = "own";

/// The trails that a node has.
pub struct Archive {
    root: PathBuf,
    cluster: String,
    own: TrailName,
    /// Lock order: never acquire `trails` while holding this lock.
    journal: Mutex<Journal>,
    trails: RwLock<BTreeMap<TrailName, Store>>,
    /// Held while this node seals its own journals into blocks. Contains the journals left over from before the last
    /// start.
    sealing: Mutex<BTreeSet<u64>>,
    /// Whether the directory is marked as partial.
    pub(crate) is_partial: AtomicBool,
}

/// A part of a trail, for a node that copies it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Piece {
    /// Encoded blocks, one after the other.
    Blocks(Vec<u8>),
    /// Lines of the journal that becomes the block with this number.
    Lines {
        /// The number.
        number: u64,
        /// Where in the journal they begin, in bytes.
        offset: u64,
        /// The lines.
        lines: Vec<u8>,
    },
}

impl Archive {
    /// Opens the directory of node `node` in the cluster `cluster`. A node without a trail starts one with the `random` part in its
    /// name.
    ///
    /// # Errors
    /// When the directory cannot be read or written.
    pub fn open(root: &Path, cluster: &str, node: u64, random: [u8; 4]) -> io::Result<Self> {
        fs::DirBuilder::new().recursive(true).mode(0o700).create(root)?;
        let mut trails = BTreeMap::new();
        for entry in fs::read_dir(root)? {
            let entry = entry?;
            if let Some(name) = entry.file_name().to_str().and_then(|name| name.parse::<TrailName>().ok()) {
                trails.insert(name, Store::open(&entry.path())?);
            }
        }

        let own = own_name(root, TrailName::new(node, random))?;
        if !trails.contains_key(&own) {
            trails.insert(own.clone(), Store::open(&root.join(own.to_string()))?);
        }

        // A crash can leave a journal behind after its block was written.
        let store = &trails[&own];
        let (sealed, leftover): (BTreeSet<u64>, BTreeSet<u64>) = file_numbers(&store.directory, journal::EXTENSION)?
            .into_iter()
            .partition(|number| *number <= store.last.number);
        for number in sealed {
            remove_if_exists(&store.journal(number))?;
        }

        let number = leftover.last().copied().unwrap_or(0).max(store.last.number) + 1;
        let journal = Journal::create(&store.journal(number), number)?;
        let journal = Mutex::new(journal);
        let trails = RwLock::new(trails);
        let sealing = Mutex::new(leftover);
        let is_partial = AtomicBool::new(crate::is_partial(root));
        Ok(Self { root: root.to_owned(), cluster: cluster.to_owned(), own, journal, trails, sealing, is_partial })
    }

    /// Checks that no later version wrote the trails in `root`. Changes nothing, and leaves other faults to [`Archive::open`].
    ///
    /// # Errors
    /// [`io::ErrorKind::Unsupported`], with both formats.
    pub fn check_format(root: &Path) -> io::Result<()> {
        let trails = fs::read_dir(root).into_iter().flatten().flatten();
        let mut errors = trails.filter_map(|trail| Store::read_newest(&trail.path()).err());
        errors.find(|cause| cause.kind() == io::ErrorKind::Unsupported).map_or(Ok(()), Err)
    }

    /// The directory.
    pub fn directory(&self) -> &Path {
        &self.root
    }

    /// The trail that this node writes.
    pub fn own(&self) -> &TrailName {
        &self.own
    }

    /// Every trail.
    pub fn names(&self) -> Vec<TrailName> {
        self.trails().keys().cloned().collect()
    }

    /// The last block of this node's own trail.
    pub fn last(&self) -> Link {
        self.trails()[&self.own].last.clone()
    }

    /// Appends newline-terminated records. They survive a crash of the process. Returns the journal's length in bytes.
    ///
    /// # Errors
    /// When the write fails, or the trail is closed.
    pub fn append(&self, lines: &[u8]) -> io::Result<u64> {
        let mut journal = self.journal();
        journal.append(lines)?;
        Ok(journal.length)
    }

    /// True if there are records that peers cannot get yet.
    pub fn has_unsynced(&self) -> bool {
        let journal = self.journal();
        journal.synced < journal.length
    }

    /// Writes the journal to disk. True if there was something to write: peers can get it now.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn sync(&self) -> io::Result<bool> {
        let (number, unsynced) = {
            let journal = self.journal();
            (journal.number, journal.unsynced()?)
        };
        let Some((file, length)) = unsynced else { return Ok(false) };

        // Sync without the lock, so that appends continue. A seal may replace the journal meanwhile.
        sync(&file)?;
        let mut journal = self.journal();
        if journal.number == number {
            journal.synced = journal.synced.max(length);
        }
        Ok(true)
    }

    /// True if the journal should be sealed into a block: it has reached `bytes`, its oldest record has reached `age`,
    /// or earlier journals are still unsealed.
    pub fn is_due(&self, bytes: u64, age: Duration) -> bool {
        let last = self.last().number;
        let journal = self.journal();
        let is_old = journal.since.is_some_and(|since| since.elapsed() >= age);
        journal.length >= bytes || is_old || last + 1 < journal.number
    }

    /// Seals all records so far into signed blocks. `others` are the last blocks of the trails, according to the
    /// cluster's log.
    ///
    /// # Errors
    /// When it cannot be signed or written. Nothing is lost then, and the next call makes the blocks.
    pub fn seal(&self, others: &Links, sign: Sign<'_>) -> io::Result<()> {
        let mut leftover = self.sealing.lock().unwrap_or_else(PoisonError::into_inner);
        let open = self.next_journal()?;

        loop {
            let (previous, path) = {
                let trails = self.trails();
                let store = &trails[&self.own];
                (store.last.clone(), store.journal(store.last.number + 1))
            };
            let number = previous.number + 1;
            if number >= open {
                return Ok(());
            }

            let journal = open_or_empty(&path)?;
            let end = if leftover.contains(&number) { End::Interrupted } else { End::Open };
            let place = Place { cluster: &self.cluster, trail: &self.own, previous: &previous, end, others };
            let block = encode(&place, journal, sign)?;
            let head = Head::read(&mut block.as_slice())?.expect("a block has a header");

            // The block must be durable before its journal is deleted.
            self.trails_mut().get_mut(&self.own).expect("the own trail stays").append(&head, &block)?;
            leftover.remove(&number);
            remove_if_exists(&path)?;
        }
    }

    /// Begins another journal if the current one has records. Returns the number of the one that stays open.
    fn next_journal(&self) -> io::Result<u64> {
        let (number, length) = {
            let journal = self.journal();
            (journal.number, journal.length)
        };
        if length == 0 {
            return Ok(number);
        }

        let path = self.trails()[&self.own].journal(number + 1);
        let next = Journal::create(&path, number + 1)?;
        *self.journal() = next;
        Ok(number + 1)
    }

    /// Closes the trail before the node stops. The next start finds no journal, so it knows that no record is missing. Later
    /// records are rejected.
    ///
    /// # Errors
    /// As [`Self::seal`].
    pub fn close(&self, others: &Links, sign: Sign<'_>) -> io::Result<()> {
        self.seal(others, sign)?;
        let trails = self.trails();
        let mut journal = self.journal();
        journal.is_closed = true;
        if journal.length > 0 {
            return Ok(()); // a record came in after its seal
        }
        remove_if_exists(&trails[&self.own].journal(journal.number))
    }

    /// Closes the copy of a lost node's trail. Its last records become a block that is marked as incomplete. Does nothing if the
    /// trail has ended.
    ///
    /// # Errors
    /// When it cannot be signed or written.
    pub fn end(&self, trail: &TrailName, others: &Links, sign: Sign<'_>) -> io::Result<()> {
        let mut trails = self.trails_mut();
        let Some(store) = trails.get_mut(trail).filter(|store| *trail != self.own && !store.has_ended) else {
            return Ok(());
        };

        // A node that was rebuilt with another id can have several trails.
        let journals = file_numbers(&store.directory, journal::EXTENSION)?;
        let mut lines = Vec::new();
        for number in journals.iter().filter(|number| **number > store.last.number) {
            lines.extend_from_slice(whole_lines(&read_or_empty(&store.journal(*number))?));
        }

        let place = Place { cluster: &self.cluster, trail, previous: &store.last, end: End::Lost, others };
        let block = encode(&place, lines.as_slice(), sign)?;
        let head = Head::read(&mut block.as_slice())?.expect("a block has a header");
        store.append(&head, &block)?;

        journals.iter().try_for_each(|number| remove_if_exists(&store.journal(*number)))
    }

    /// True if a trail is closed permanently, because its node is gone.
    pub fn has_ended(&self, trail: &TrailName) -> bool {
        self.trails().get(trail).is_some_and(|store| store.has_ended)
    }

    /// Where this node's copy of a trail ends: the number of the next block, and how much of its journal is there, in bytes.
    ///
    /// # Errors
    /// When the journal's metadata cannot be read.
    pub fn copied(&self, trail: &TrailName) -> io::Result<(u64, u64)> {
        let trails = self.trails();
        let Some(store) = trails.get(trail) else { return Ok((1, 0)) };
        let number = store.last.number + 1;
        match fs::metadata(store.journal(number)) {
            Ok(journal) => Ok((number, journal.len())),
            Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok((number, 0)),
            Err(cause) => Err(cause),
        }
    }

    /// Where this node's own trail ends, in the terms of [`Self::copied`].
    pub fn written(&self) -> (u64, u64) {
        let journal = self.journal();
        (journal.number, journal.length)
    }

    /// Returns a trail whose copy has not reached the journal of its block in `named`.
    ///
    /// The block itself need not be there: its node may name it before a peer has copied it.
    pub fn lagging_copy(&self, named: &Links) -> Option<TrailName> {
        let trails = self.trails();
        for (trail, block) in named {
            let is_lagging = match trails.get(trail) {
                Some(store) => block.number > store.last.number + 1,
                // A node with another trail has lost this one, so it may never come.
                None => trails.keys().all(|known| known.node() != trail.node()),
            };
            if is_lagging {
                return Some(trail.clone());
            }
        }
        None
    }

    /// Reads the piece of a trail that follows a position returned by [`Self::copied`]. `None` at the end of the trail.
    ///
    /// # Errors
    /// When the files cannot be read.
    pub fn read(&self, trail: &TrailName, number: u64, offset: u64) -> io::Result<Option<Piece>> {
        let trails = self.trails();
        let Some(store) = trails.get(trail) else { return Ok(None) };
        let blocks = store.read(number, PIECE_BYTES_MAX)?;
        if !blocks.is_empty() {
            return Ok(Some(Piece::Blocks(blocks)));
        }

        let file = match fs::File::open(store.journal(number)) {
            Err(cause) if cause.kind() == io::ErrorKind::NotFound => return Ok(None),
            opened => opened?,
        };
        let length = self.readable(trail, number, &file)?.saturating_sub(offset).min(PIECE_BYTES_MAX);
        if length == 0 {
            return Ok(None);
        }

        let mut lines = vec![0; usize::try_from(length).map_err(io::Error::other)?];
        file.read_exact_at(&mut lines, offset)?;
        Ok(Some(Piece::Lines { number, offset, lines }))
    }

    /// How much of a journal others may read, in bytes. Of this node's own trail, only what is on disk.
    fn readable(&self, trail: &TrailName, number: u64, file: &fs::File) -> io::Result<u64> {
        let length = file.metadata()?.len();
        if *trail != self.own {
            return Ok(length);
        }

        let journal = self.journal();
        if journal.number == number {
            return Ok(journal.synced.min(length));
        }
        // Appends must not wait for the sync below.
        drop(journal);

        // The journal is closed, but its block is not written yet. Nobody else syncs it.
        sync(file)?;
        Ok(length)
    }

    /// Adds a piece to the copy of another node's trail. A piece that does not follow the copy's end is ignored, so that several peers
    /// can send the same.
    ///
    /// # Errors
    /// When it is damaged or of another cluster, or cannot be written.
    pub fn copy(&self, trail: &TrailName, piece: &Piece) -> io::Result<()> {
        if *trail == self.own {
            return Err(io::Error::other("a node does not copy its own trail"));
        }

        let mut trails = self.trails_mut();
        if !trails.contains_key(trail) {
            trails.insert(trail.clone(), Store::open(&self.root.join(trail.to_string()))?);
        }
        let store = trails.get_mut(trail).expect("it was just added");

        match piece {
            Piece::Blocks(blocks) => copy_blocks(store, &self.cluster, trail, blocks),
            Piece::Lines { number, offset, lines } => copy_lines(store, *number, *offset, lines),
        }
    }

    /// Deletes files whose records are all from before `oldest` (seconds since 1970), and the oldest files while all blocks
    /// together have more than `bytes_max`. Returns the deleted files.
    ///
    /// # Errors
    /// When a file cannot be deleted.
    pub fn retain(&self, oldest: i64, bytes_max: u64) -> io::Result<Vec<Removed>> {
        let mut trails = self.trails_mut();
        let mut bytes: u64 = trails.values().map(Store::bytes).sum();
        let mut files = Vec::new();
        for (name, store) in trails.iter() {
            for (file, candidate) in store.removable() {
                files.push((candidate, name.clone(), file));
            }
        }
        files.sort_by_key(|(candidate, ..)| candidate.to);

        let mut removed = Vec::new();
        for (candidate, name, file) in files {
            let is_old = candidate.to < oldest;
            if !is_old && bytes <= bytes_max {
                break;
            }

            trails.get_mut(&name).expect("it was just listed").remove(file)?;
            bytes -= candidate.bytes;
            removed.push(Removed { is_early: !is_old, ..candidate });
        }
        Ok(removed)
    }

    fn journal(&self) -> MutexGuard<'_, Journal> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn trails(&self) -> RwLockReadGuard<'_, BTreeMap<TrailName, Store>> {
        self.trails.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn trails_mut(&self) -> RwLockWriteGuard<'_, BTreeMap<TrailName, Store>> {
        self.trails.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// The number of the newest journal of a trail. The file may not exist.
    pub(crate) fn newest(&self, trail: &TrailName, store: &Store) -> u64 {
        if *trail == self.own { self.journal().number } else { store.last.number + 1 }
    }
}

fn copy_blocks(store: &mut Store, cluster: &str, trail: &TrailName, mut blocks: &[u8]) -> io::Result<()> {
    while let Some(head) = Head::read(&mut &*blocks)? {
        let length = usize::try_from(head.length + head.header.bytes).map_err(io::Error::other)?;
        let block = blocks.get(..length).ok_or(io::ErrorKind::UnexpectedEof)?;
        blocks = &blocks[length..];

        let number = head.header.number;
        if number <= store.last.number {
            continue;
        }

        let records = &block[usize::try_from(head.length).map_err(io::Error::other)?..];
        // After a gap in the numbers, this node lacks the previous block, so it cannot check the link.
        let follows = head.header.previous == store.last.sha256 || number > store.last.number + 1;
        if head.header.cluster != cluster || head.header.trail != *trail || !follows || !head.matches_hash_of(records) {
            return Err(io::Error::other(format!(
                "cannot copy block {number} of trail {trail}: it is damaged or from another chain"
            )));
        }

        store.append(&head, block)?;
        for journal in
            file_numbers(&store.directory, journal::EXTENSION)?.into_iter().filter(|journal| *journal <= number)
        {
            remove_if_exists(&store.journal(journal))?;
        }
    }
    Ok(())
}

fn copy_lines(store: &Store, number: u64, offset: u64, lines: &[u8]) -> io::Result<()> {
    if number != store.last.number + 1 {
        return Ok(());
    }
    let options = OpenOptions::new().create(true).truncate(false).write(true).mode(0o600).to_owned();
    let journal = options.open(store.journal(number))?;
    if journal.metadata()?.len() == offset {
        journal.write_all_at(lines, offset)?;
    }
    Ok(())
}

/// The trail that the node writes: the one of its earlier starts, or a new one. Copies of its lost trails, which it got back from its
/// peers, are not its own any longer.
fn own_name(root: &Path, new: TrailName) -> io::Result<TrailName> {
    let path = root.join(OWN);
    let known: Option<TrailName> = String::from_utf8(read_or_empty(&path)?).ok().and_then(|name| name.parse().ok());
    if let Some(known) = known.filter(|known| known.node() == new.node()) {
        return Ok(known);
    }

    // Write and rename, so that a crash cannot leave a partial name.
    let draft = root.join(format!("{OWN}.new"));
    let mut file = fs::File::create(&draft)?;
    file.write_all(new.to_string().as_bytes())?;
    sync(&file)?;
    fs::rename(&draft, &path)?;
    sync_directory(root)?;
    Ok(new)
}

/// Opens a file for reading. A missing file reads as empty.
fn open_or_empty(path: &Path) -> io::Result<Box<dyn BufRead>> {
    match fs::File::open(path) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(Box::new(io::empty())),
        opened => Ok(Box::new(BufReader::with_capacity(READ_BYTES, opened?))),
    }
}

/// Reads a file. A missing file reads as empty.
fn read_or_empty(path: &Path) -> io::Result<Vec<u8>> {
    match fs::read(path) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        read => read,
    }
}

pub(crate) fn remove_if_exists(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}
