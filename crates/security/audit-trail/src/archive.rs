//! A node's directory of audit logs (trails): the one that it writes, and on a keeper, copies of those of the other nodes.
//!
//! Records are first appended to a journal file. Sealing turns a journal into a signed block of the trail's hash chain.

use crate::block::{End, Head, Links, Place, Sign, encode};
use crate::journal::Journal;
use crate::limits::{FILE_BYTES, FILES_MIN, READ_BYTES};
use crate::store::{Removable, Removed, Store, oldest_parts, trail_names};
use crate::sync::{replace, sync};
use crate::{Link, TrailName, read_public_keys};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, BufRead, BufReader};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::Duration;

/// The file with the name of the trail that the node writes.
const OWN: &str = "own";

pub(crate) type Trails = BTreeMap<TrailName, Store>;

/// The trails that a node has.
pub struct Archive {
    root: PathBuf,
    pub(crate) cluster: String,
    own: TrailName,
    /// Lock order: never acquire `trails` while holding this lock.
    journal: Mutex<Journal>,
    trails: RwLock<Trails>,
    /// Held while this node seals its own journals into blocks. Contains the journals left over from before the last
    /// start.
    sealing: Mutex<BTreeSet<u64>>,
    /// Whether the directory is marked as partial.
    pub(crate) is_partial: AtomicBool,
    /// The size at which a file of blocks is followed by another one.
    file_bytes: AtomicU64,
}

impl Archive {
    /// Opens the directory of node `node` in the cluster `cluster`. A node without a trail that it can continue starts
    /// one with the `random` part in its name.
    ///
    /// # Errors
    /// When the directory cannot be read or written.
    pub fn open(root: &Path, cluster: &str, node: u64, random: [u8; 4]) -> io::Result<Self> {
        fs::DirBuilder::new().recursive(true).mode(0o700).create(root)?;
        let keys = read_public_keys(root).unwrap_or_default();
        let mut trails = Trails::new();
        for name in trail_names(root)? {
            let store = Store::open(root, &name, &keys)?;
            trails.insert(name, store);
        }

        let own = match continued_trail(root, node, &mut trails)? {
            Some(own) => own,
            None => begin_trail(root, TrailName::new(node, random), &mut trails)?,
        };
        let store = trails.get_mut(&own).expect("the own trail is open");
        let leftover: BTreeSet<u64> = store.journals.range(store.last.number + 1..).copied().collect();

        let number = leftover.last().copied().unwrap_or(store.last.number) + 1;
        let journal = Journal::create(&store.journal(number), number)?;
        store.journals.insert(number);
        let journal = Mutex::new(journal);
        let trails = RwLock::new(trails);
        let sealing = Mutex::new(leftover);
        let is_partial = AtomicBool::new(crate::is_partial(root));
        let file_bytes = AtomicU64::new(FILE_BYTES);
        Ok(Self {
            root: root.to_owned(),
            cluster: cluster.to_owned(),
            own,
            journal,
            trails,
            sealing,
            is_partial,
            file_bytes,
        })
    }

    /// Checks that no later version wrote the trails in `root`. Changes nothing, and leaves other faults to [`Archive::open`].
    ///
    /// # Errors
    /// [`io::ErrorKind::Unsupported`], with both formats.
    pub fn check_format(root: &Path) -> io::Result<()> {
        let trails = trail_names(root).unwrap_or_default();
        let mut errors = trails.iter().filter_map(|trail| Store::check_format(root, trail).err());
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

    /// Writes the open journal again if another program has deleted it, and returns its path then.
    ///
    /// # Errors
    /// When the directory cannot be written.
    pub fn restore_journal(&self) -> io::Result<Option<PathBuf>> {
        let mut journal = self.journal();
        let directory = journal.path.parent().expect("a journal is in a directory");
        if !directory.exists() || !self.root.join(OWN).exists() {
            fs::DirBuilder::new().recursive(true).mode(0o700).create(directory)?;
            replace(&self.root.join(OWN), self.own.to_string().as_bytes())?;
        }
        Ok(journal.restore()?.then(|| journal.path.clone()))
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

            let mut trails = self.trails_mut();
            trails.get_mut(&self.own).expect("the own trail stays").insert(&head, &block, self.file_bytes())?;
            leftover.remove(&number);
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

        // Under one lock, so that a reader of the trails knows every journal with records.
        let mut trails = self.trails_mut();
        trails.get_mut(&self.own).expect("the own trail stays").journals.insert(number + 1);
        let mut journal = self.journal();
        // A deleted journal would become an empty block.
        journal.restore()?;
        *journal = next;
        Ok(number + 1)
    }

    /// Closes the trail before the node stops. The next start finds no journal, so it knows that no record is missing. Later
    /// records are rejected.
    ///
    /// # Errors
    /// As [`Self::seal`].
    pub fn close(&self, others: &Links, sign: Sign<'_>) -> io::Result<()> {
        self.seal(others, sign)?;
        self.close_unsigned()
    }

    /// As [`Self::close`], but any records stay in their journals until the next start.
    ///
    /// # Errors
    /// When the directory cannot be written.
    pub fn close_unsigned(&self) -> io::Result<()> {
        let mut trails = self.trails_mut();
        let store = trails.get_mut(&self.own).expect("the own trail stays");
        let mut journal = self.journal();
        journal.is_closed = true;
        if journal.length > 0 {
            return Ok(());
        }

        // Without the journal's number, only the ledger tells the next start where the trail ended.
        store.ledger.signed = store.signed();
        store.save_ledger()?;
        store.remove_journal(journal.number)
    }

    /// Closes a trail that nobody writes any longer. Its last records become a block that is marked as incomplete. Does
    /// nothing if the trail has ended.
    ///
    /// # Errors
    /// When it cannot be signed or written.
    pub fn end(&self, trail: &TrailName, others: &Links, sign: Sign<'_>) -> io::Result<()> {
        let mut trails = self.trails_mut();
        let Some(store) = trails.get_mut(trail).filter(|store| *trail != self.own && !store.has_ended) else {
            return Ok(());
        };

        // If the last block is lost, so is its hash.
        let number = store.signed();
        let previous =
            if number == store.last.number { store.last.clone() } else { Link { number, ..Link::default() } };
        let mut lines = Vec::new();
        for number in store.journals.range(previous.number + 1..) {
            lines.extend(read_or_empty(&store.journal(*number))?);
            // A copy can end within a line.
            lines.truncate(memchr::memrchr(b'\n', &lines).map_or(0, |last| last + 1));
        }

        let place = Place { cluster: &self.cluster, trail, previous: &previous, end: End::Lost, others };
        let block = encode(&place, lines.as_slice(), sign)?;
        let head = Head::read(&mut block.as_slice())?.expect("a block has a header");
        store.insert(&head, &block, self.file_bytes())
    }

    /// True if a trail is closed permanently.
    pub fn has_ended(&self, trail: &TrailName) -> bool {
        self.trails().get(trail).is_some_and(|store| store.has_ended)
    }

    /// Where this node's own trail ends, in the terms of [`Self::copied`].
    pub fn written(&self) -> (u64, u64) {
        let journal = self.journal();
        (journal.number, journal.length)
    }

    /// How much of this node's open journal is on disk, in bytes; `None` if it has another number.
    pub(crate) fn synced_length(&self, number: u64) -> Option<u64> {
        let journal = self.journal();
        (journal.number == number).then_some(journal.synced)
    }

    /// Adapts the size of new files to the space for all trails, in bytes.
    pub fn set_capacity(&self, capacity: u64) {
        self.file_bytes.store(FILE_BYTES.min(capacity / FILES_MIN), Ordering::Relaxed);
    }

    pub(crate) fn file_bytes(&self) -> u64 {
        self.file_bytes.load(Ordering::Relaxed)
    }

    /// The next block above `number`.
    pub(crate) fn above(&self, trail: &TrailName, number: u64) -> Option<u64> {
        self.trails().get(trail)?.next_number(number)
    }

    /// Deletes files whose records are all from before `oldest` (seconds since 1970), and the oldest files while all blocks
    /// together have more than `bytes_max`. Returns the deleted files.
    ///
    /// # Errors
    /// When a file cannot be deleted.
    pub fn retain(&self, oldest: i64, bytes_max: u64) -> io::Result<Vec<Removed>> {
        let mut trails = self.trails_mut();
        for store in trails.values_mut() {
            // A crash can leave the files behind that an excerpt has replaced.
            store.remove_unused_files(0)?;
        }

        let mut bytes: u64 = trails.values().map(Store::bytes).sum();
        let mut removed = Vec::new();
        for Removable { trail, part, latest } in oldest_parts(&trails) {
            let is_early = latest >= oldest;
            if is_early && bytes <= bytes_max {
                break;
            }

            let store = trails.get_mut(&trail).expect("it was just listed");
            if is_early {
                store.ledger.evicted_until = store.ledger.evicted_until.max(Some(latest));
            }
            store.expire(part.last)?;
            bytes = bytes.saturating_sub(part.bytes);
            removed.push(Removed { to: latest, bytes: part.bytes, is_early });
        }

        trails.values_mut().try_for_each(|store| store.expire_losses(oldest))?;
        Ok(removed)
    }

    fn journal(&self) -> MutexGuard<'_, Journal> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn trails(&self) -> RwLockReadGuard<'_, Trails> {
        self.trails.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn trails_mut(&self) -> RwLockWriteGuard<'_, Trails> {
        self.trails.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// The files of a trail. Adds the trail if it is new.
    pub(crate) fn store_in<'a>(&self, trails: &'a mut Trails, trail: &TrailName) -> io::Result<&'a mut Store> {
        if !trails.contains_key(trail) {
            trails.insert(trail.clone(), Store::open(&self.root, trail, &[])?);
        }
        Ok(trails.get_mut(trail).expect("it was just added"))
    }
}

/// The trail of the node's last start, unless its last block is missing. The next block could not link to that one, and
/// must not take its number, because the keepers have it. Such a trail becomes a copy, which they repair.
fn continued_trail(root: &Path, node: u64, trails: &mut Trails) -> io::Result<Option<TrailName>> {
    let name: Option<TrailName> = String::from_utf8_lossy(&read_or_empty(&root.join(OWN))?).parse().ok();
    let Some(store) = name.filter(|name| name.node() == node).and_then(|name| trails.get_mut(&name)) else {
        return Ok(None);
    };

    // Journals are signed in order, so each number below the first one was a block.
    let first_journal = store.journals.range(store.last.number + 1..).next();
    let signed = first_journal.map_or(0, |number| number - 1).max(store.signed());
    if signed == store.last.number && !store.has_ended {
        return Ok(Some(store.name.clone()));
    }

    tracing::warn!(trail = %store.name, block = signed, "cannot continue the node's audit trail; beginning a new one");
    store.ledger.signed = signed;
    store.save_ledger()?;
    Ok(None)
}

fn begin_trail(root: &Path, mut name: TrailName, trails: &mut Trails) -> io::Result<TrailName> {
    while trails.contains_key(&name) {
        name = name.successor();
    }
    trails.insert(name.clone(), Store::open(root, &name, &[])?);
    replace(&root.join(OWN), name.to_string().as_bytes())?;
    Ok(name)
}

/// Opens a file for reading. A missing file reads as empty.
fn open_or_empty(path: &Path) -> io::Result<Box<dyn BufRead>> {
    match fs::File::open(path) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(Box::new(io::empty())),
        opened => Ok(Box::new(BufReader::with_capacity(READ_BYTES, opened?))),
    }
}

/// Reads a file. A missing file reads as empty.
pub(crate) fn read_or_empty(path: &Path) -> io::Result<Vec<u8>> {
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
