//! The files of one node's audit log (its trail), with an index in memory.
//!
//! A file is a run of consecutive blocks. A block is a signed header followed by compressed audit records.

mod damage;
mod excerpts;
mod load;
mod parts;

pub(crate) use excerpts::{Origin, excerpt_files};
pub(crate) use load::is_damaged_at;
pub(crate) use parts::{Part, Removable, oldest_parts};

use crate::archive::remove_if_exists;
use crate::block::{Block, Head, Header, Link};
use crate::sync::{sync, sync_directory};
use crate::{Ledger, PublicKey, Ranges, TrailName, journal, ledger_file};
use excerpts::Excerpts;
use rustix::io::Errno;
use std::collections::BTreeSet;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::ops::Range;
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

/// The file extension of block files.
const EXTENSION: &str = "blocks";

/// The blocks of one trail. A file is named after its first block.
pub(crate) struct Store {
    pub name: TrailName,
    pub directory: PathBuf,
    /// Every readable block, in the order of numbers.
    entries: Vec<Entry>,
    pub excerpts: Excerpts,
    /// The numbers of both, without those of blocks whose successor links to another block.
    pub blocks: Ranges,
    /// The numbers of the journals.
    pub journals: BTreeSet<u64>,
    /// The last block. It stays if that block is damaged later.
    pub last: Link,
    /// The cluster that has signed it.
    pub cluster: Option<String>,
    /// True if nothing follows the last block, since nobody writes the trail.
    pub has_ended: bool,
    pub ledger: Ledger,
    saved_ledger: Option<Ledger>,
    /// The files that are not exactly one run of `entries`.
    damaged_files: BTreeSet<u64>,
}

/// The location of a block in its file.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Entry {
    pub number: u64,
    /// The number of the file's first block.
    pub file: u64,
    offset: u64,
    length: u64,
    /// The [`short_hash`] of its header, and the one that it states for its predecessor.
    hash: Option<u64>,
    previous: Option<u64>,
    /// Seconds since 1970 of the earliest and the latest record; `None` without records.
    pub times: Option<(i64, i64)>,
    /// As [`Header::unreadable`].
    pub has_unreadable: bool,
}

impl Entry {
    fn new(file: u64, offset: u64, head: &Head, link: &Link) -> Self {
        let Header { number, bytes, previous, .. } = &head.header;
        Self {
            number: *number,
            file,
            offset,
            length: head.length + bytes,
            hash: short_hash(&link.sha256),
            previous: short_hash(previous),
            times: head.header.times(),
            has_unreadable: head.header.unreadable,
        }
    }

    /// True if `next` follows another block with this number.
    fn is_disowned_by(&self, next: &Self) -> bool {
        next.number == self.number + 1 && next.previous.is_some() && next.previous != self.hash
    }

    fn span(&self) -> Range<usize> {
        self.offset as usize..self.end() as usize
    }

    fn end(&self) -> u64 {
        self.offset + self.bytes()
    }

    /// Length of the block, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.length
    }
}

/// A file that was deleted to make room, or because of its age.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Removed {
    /// Seconds since 1970 of its latest record.
    pub to: i64,
    /// Its length in bytes.
    pub bytes: u64,
    /// True if the file was deleted for lack of space, before its retention period ended.
    pub is_early: bool,
}

impl Store {
    /// The highest block that is known to exist.
    pub(crate) fn signed(&self) -> u64 {
        self.ledger.signed.max(self.last.number).max(self.blocks.last())
    }

    /// True if this block ends the trail.
    pub(crate) fn ends_with(&self, number: u64) -> bool {
        self.has_ended && number == self.last.number
    }

    /// Writes the ledger if it has changed, or was deleted. Durable on return.
    pub(crate) fn save_ledger(&mut self) -> io::Result<()> {
        if self.saved_ledger.as_ref() != Some(&self.ledger) || !ledger_file::path(self.root(), &self.name).exists() {
            ledger_file::write(self.root(), &self.name, &self.ledger)?;
            self.saved_ledger = Some(self.ledger.clone());
        }
        Ok(())
    }

    /// True if the trail has no block of this number, or one that has to give way to this one.
    pub(crate) fn needs(&self, head: &Head) -> bool {
        let number = head.header.number;
        if head.header.excerpt.is_some() || self.excerpts.at(number).is_some() {
            let first = head.header.first().max(self.ledger.deleted + 1);
            return !Ranges::span(first, number).without(&self.blocks).is_empty();
        }

        let Some(present) = self.entry(number) else { return true };
        if self.ends_with(number) {
            return !head.header.lost;
        }

        let next = self.above(number).filter(|next| present.is_disowned_by(next));
        next.is_some_and(|next| next.previous == short_hash(&head.link().sha256))
    }

    /// Stores an encoded block, in the place of any block or journal of its number. A file that has reached
    /// `file_bytes` is not continued. Durable on return.
    pub(crate) fn insert(&mut self, head: &Head, block: &[u8], file_bytes: u64) -> io::Result<()> {
        let number = head.header.number;
        self.drop_from_index(number);
        self.save_ledger()?;
        // Readers take the files in the order of their names, so no file may span the new block.
        if number <= self.last.number || self.damaged_files.contains(&number) {
            self.clean_damaged_files()?;
        }

        let previous = self.entries_below(number).last();
        let previous =
            previous.filter(|previous| previous.number + 1 == number && self.has_room_after(previous, file_bytes));
        let file = previous.map_or(number, |previous| previous.file);
        let offset = previous.map_or(0, Entry::end);
        self.write_at(file, offset, block)?;

        let link = head.link();
        self.add_to_index(Entry::new(file, offset, head, &link));
        self.raise_last(head, link);
        self.journals_replaced_by(&head.header).into_iter().try_for_each(|journal| self.remove_journal(journal))
    }

    fn has_room_after(&self, entry: &Entry, file_bytes: u64) -> bool {
        entry.end() < file_bytes && !self.damaged_files.contains(&entry.file) && self.path(entry.file).exists()
    }

    fn write_at(&self, file: u64, offset: u64, block: &[u8]) -> io::Result<()> {
        let opened = open_for_writing(&self.path(file))?;
        opened.set_len(offset)?; // an earlier attempt may have failed halfway
        opened.write_all_at(block, offset)?;
        sync(&opened)?;
        if offset == 0 { sync_directory(&self.directory) } else { Ok(()) }
    }

    fn add_to_index(&mut self, entry: Entry) {
        let index = self.entries_below(entry.number).len();
        self.entries.insert(index, entry);

        let neighbours = &self.entries[index.saturating_sub(1)..self.entries.len().min(index + 2)];
        if neighbours.windows(2).any(|pair| pair[0].is_disowned_by(&pair[1])) {
            self.update_ranges();
        } else {
            self.blocks.insert(entry.number, entry.number);
        }
    }

    fn update_ranges(&mut self) {
        self.blocks = Ranges::default();
        for (index, entry) in self.entries.iter().enumerate() {
            if !self.entries.get(index + 1).is_some_and(|next| entry.is_disowned_by(next)) {
                self.blocks.insert(entry.number, entry.number);
            }
        }
        self.excerpts.lay_over(&mut self.blocks, self.ledger.deleted);
    }

    fn raise_last(&mut self, head: &Head, link: Link) {
        if link.number >= self.last.number {
            self.last = link;
            self.cluster = Some(head.header.cluster.clone());
            self.has_ended = head.header.lost;
        }
    }

    fn root(&self) -> &Path {
        self.directory.parent().expect("a trail is in a directory")
    }

    fn path(&self, file: u64) -> PathBuf {
        numbered_path(&self.directory, file, EXTENSION)
    }

    /// The block with this number.
    pub(crate) fn entry(&self, number: u64) -> Option<&Entry> {
        let index = self.entries.binary_search_by_key(&number, |entry| entry.number).ok()?;
        Some(&self.entries[index])
    }

    /// All blocks below `number`, in order.
    pub(crate) fn entries_below(&self, number: u64) -> &[Entry] {
        &self.entries[..self.entries.partition_point(|entry| entry.number < number)]
    }

    /// The lowest block above `number`.
    pub(crate) fn above(&self, number: u64) -> Option<&Entry> {
        self.entries_above(number).first()
    }

    /// All blocks above `number`, in order.
    pub(crate) fn entries_above(&self, number: u64) -> &[Entry] {
        &self.entries[self.entries.partition_point(|entry| entry.number <= number)..]
    }

    /// Reads a block; `None` if it is missing or damaged. Its signature is checked only if there are `keys`.
    pub(crate) fn read_block(&self, number: u64, keys: &[PublicKey]) -> io::Result<Option<Block>> {
        let Some(entry) = self.entry(number) else { return Ok(None) };
        let mut encoded = vec![0; entry.span().len()];
        match File::open(self.path(entry.file)).and_then(|file| file.read_exact_at(&mut encoded, entry.offset)) {
            Err(cause) if is_damage(&cause) => return Ok(None),
            read => read?,
        }

        let is_intact = |block: &Block| short_hash(&block.head.link().sha256) == entry.hash && block.head.passes(keys);
        Ok(Block::parse(encoded).filter(is_intact))
    }

    /// Length of all blocks and excerpts, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.entries.iter().map(Entry::bytes).sum::<u64>() + self.excerpts.bytes()
    }

    /// Deletes the blocks up to `last` for good.
    pub(crate) fn expire(&mut self, last: u64) -> io::Result<()> {
        self.ledger.deleted = self.ledger.deleted.max(last);

        // The ledger comes first, so that a crash leaves no hole. On a full disk, the deletion has to make room for it.
        match self.save_ledger() {
            Err(cause)
                if matches!(cause.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
                    && !crate::is_failed_sync(&cause) => {}
            saved => saved?,
        }
        self.remove_unused_files(self.ledger.deleted)?;
        self.save_ledger()
    }

    /// Forgets an accepted loss at the beginning of the trail once it is from before `oldest`, and deletes the journals
    /// of expired blocks.
    pub(crate) fn expire_losses(&mut self, oldest: i64) -> io::Result<()> {
        let first = self.ledger.deleted + 1;
        let leading = self.holes().into_iter().find(|hole| hole.is_accepted && hole.blocks.0 == first);
        if let Some(hole) = leading.filter(|hole| hole.times.1 < oldest) {
            self.ledger.deleted = hole.blocks.1;
            self.save_ledger()?;
        }

        while let Some(&number) = self.journals.range(..=self.ledger.deleted).next() {
            self.remove_journal(number)?;
        }
        Ok(())
    }

    /// The path of a journal of this trail.
    pub(crate) fn journal(&self, number: u64) -> PathBuf {
        journal_path(&self.directory, number)
    }

    /// The length of a journal in bytes; 0 if there is none.
    pub(crate) fn journal_length(&self, number: u64) -> io::Result<u64> {
        match fs::metadata(self.journal(number)) {
            Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(0),
            metadata => Ok(metadata?.len()),
        }
    }

    /// Appends to a copied journal what it lacks of `lines`, which begin at `offset`.
    pub(crate) fn extend_journal(&mut self, number: u64, offset: u64, lines: &[u8]) -> io::Result<()> {
        let length = self.journal_length(number)?;
        let new = length.checked_sub(offset).and_then(|known| lines.get(usize::try_from(known).ok()?..));
        let Some(new) = new.filter(|_| !self.is_signed(number)) else { return Ok(()) };

        let journal = open_for_writing(&self.journal(number))?;
        self.journals.insert(number);
        journal.write_all_at(new, length)
    }

    pub(crate) fn sync_journals(&self) -> io::Result<()> {
        for number in &self.journals {
            sync(&open_for_writing(&self.journal(*number))?)?;
            sync_directory(&self.directory)?;
        }
        Ok(())
    }

    /// The journals whose records a block has. The one that ends a trail has those of all later journals.
    pub(crate) fn journals_replaced_by(&self, header: &Header) -> Vec<u64> {
        let last = if header.lost { u64::MAX } else { header.number };
        self.journals.range(header.number..=last).copied().collect()
    }

    pub(crate) fn remove_journal(&mut self, number: u64) -> io::Result<()> {
        remove_if_exists(&self.journal(number))?;
        self.journals.remove(&number);
        Ok(())
    }

    /// True if a block here has the records of this journal.
    fn is_signed(&self, journal: u64) -> bool {
        let is_stored = self.entry(journal).is_some() || self.excerpts.at(journal).is_some();
        is_stored || (self.has_ended && journal > self.last.number)
    }
}

/// The beginning of a hexadecimal hash. It reveals damage, and keeps the index small. Verification compares whole hashes.
fn short_hash(sha256: &str) -> Option<u64> {
    u64::from_str_radix(sha256.get(..16)?, 16).ok()
}

/// True if a read has failed because the data is gone, and not for lack of a resource.
fn is_damage(cause: &io::Error) -> bool {
    let is_gone = matches!(cause.kind(), io::ErrorKind::NotFound | io::ErrorKind::UnexpectedEof);
    is_gone || Errno::from_io_error(cause) == Some(Errno::IO)
}

/// Also creates the trail's directory again if somebody has deleted it.
fn open_for_writing(path: &Path) -> io::Result<File> {
    fs::create_dir_all(path.parent().expect("a file is in a directory"))?;
    OpenOptions::new().create(true).truncate(false).write(true).mode(0o600).open(path)
}

/// The trails that have a directory or a ledger in `root`.
pub(crate) fn trail_names(root: &Path) -> io::Result<BTreeSet<TrailName>> {
    let mut names = BTreeSet::new();
    for entry in fs::read_dir(root)? {
        let file_name = entry?.file_name();
        let file_name = file_name.to_string_lossy();
        names.extend(file_name.parse().ok().or_else(|| ledger_file::trail_of(&file_name)));
    }
    Ok(names)
}

/// The path of a journal of the trail in `directory`.
pub(crate) fn journal_path(directory: &Path, number: u64) -> PathBuf {
    numbered_path(directory, number, journal::EXTENSION)
}

/// The file of `number` in a directory.
fn numbered_path(directory: &Path, number: u64, extension: &str) -> PathBuf {
    directory.join(format!("{number:012}.{extension}"))
}

/// The numbers of a directory's files with this extension, in order.
pub(crate) fn file_numbers(directory: &Path, extension: &str) -> io::Result<Vec<u64>> {
    let entries = match fs::read_dir(directory) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };

    let mut numbers = Vec::new();
    for entry in entries {
        let name = entry?.file_name();
        let number: Option<u64> =
            name.to_str().and_then(|name| name.strip_suffix(extension)?.strip_suffix('.')?.parse().ok());
        numbers.extend(number);
    }
    numbers.sort_unstable();
    Ok(numbers)
}

/// The paths of a trail's files with blocks, in order.
pub(crate) fn block_files(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let files = file_numbers(directory, EXTENSION)?;
    Ok(files.into_iter().map(|file| numbered_path(directory, file, EXTENSION)).collect())
}
