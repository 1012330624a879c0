//! The append-only files of one node's audit log (its trail), with an index in memory.
//!
//! A file is a sequence of blocks. A block is a signed header followed by compressed audit records.

use crate::block::{HEADER_START, Head, Header, Link, decompress};
use crate::journal;
use crate::limits::FILE_BYTES;
use crate::record::seconds;
use crate::sync::{sync, sync_directory};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufReader, Read as _, Seek as _, SeekFrom};
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

/// The file extension of block files.
const EXTENSION: &str = "blocks";

/// The blocks of one trail. A file is named after its first block.
pub(crate) struct Store {
    pub directory: PathBuf,
    /// Every block, in the order of numbers.
    entries: Vec<Entry>,
    /// The last block.
    pub last: Link,
    /// True if nothing follows the last block, since its node is gone.
    pub has_ended: bool,
}

/// The location of a block in its file.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Entry {
    pub number: u64,
    /// The number of the file's first block.
    pub file: u64,
    offset: u64,
    /// Length of the lines in front of the records, in bytes.
    head: u64,
    /// Length of the compressed records, in bytes.
    records: u64,
    /// Seconds since 1970 of the earliest and the latest record; `None` without records.
    pub times: Option<(i64, i64)>,
}

impl Entry {
    fn new(file: u64, offset: u64, head: &Head) -> Self {
        let Header { number, bytes, from, to, .. } = &head.header;
        let times = seconds(from).zip(seconds(to));
        Self { number: *number, file, offset, head: head.length, records: *bytes, times }
    }

    fn end(&self) -> u64 {
        self.offset + self.bytes()
    }

    /// Length of the block, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.head + self.records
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
    /// Builds the index from the files. A torn last block is truncated: its records are still in the journal.
    ///
    /// A damaged block in front of an intact one stays on disk, where verification reports it.
    pub(crate) fn open(directory: &Path) -> io::Result<Self> {
        fs::create_dir_all(directory)?;
        let mut store = Self::empty(directory);

        let files = file_numbers(directory, EXTENSION)?;
        for (index, file) in files.iter().enumerate() {
            let intact_length = store.read_file(*file)?;
            if index + 1 == files.len() {
                store.repair_tail(*file, intact_length)?;
            }
        }
        Ok(store)
    }

    /// Truncates what follows the last readable block, unless it is a whole block whose header states a wrong length.
    fn repair_tail(&mut self, file: u64, intact_length: u64) -> io::Result<()> {
        let path = self.path(file);
        let mut opened = OpenOptions::new().read(true).write(true).open(&path)?;
        let mut tail = Vec::new();
        opened.seek(SeekFrom::Start(intact_length))?;
        opened.read_to_end(&mut tail)?;

        let mut records = tail.as_slice();
        let head = try_read_head(&mut records)?;
        let Some(mut head) = head.filter(|head| head.matches_hash_of(records)) else {
            return opened.set_len(intact_length);
        };

        // The hash proves the real length. With that, the header is again the one that was signed.
        head.header.bytes = records.len() as u64;
        head.line = serde_json::to_vec(&head.header)?;
        let lines = head.lines();
        head.length = lines.len() as u64;

        // The block's journal is gone, so a crash must not tear it.
        let draft_path = path.with_extension("new");
        fs::copy(&path, &draft_path)?;
        let draft = OpenOptions::new().write(true).open(&draft_path)?;
        draft.set_len(intact_length)?;
        draft.write_all_at(&[lines.as_slice(), records].concat(), intact_length)?;
        sync(&draft)?;
        fs::rename(&draft_path, &path)?;
        sync_directory(&self.directory)?;

        self.add_to_index(file, intact_length, &head);
        Ok(())
    }

    /// Reads the newest file, and changes nothing. Fails with [`io::ErrorKind::Unsupported`] for a block of a later format.
    pub(crate) fn read_newest(directory: &Path) -> io::Result<()> {
        if let Some(newest) = file_numbers(directory, EXTENSION)?.last() {
            Self::empty(directory).read_file(*newest)?;
        }
        Ok(())
    }

    fn empty(directory: &Path) -> Self {
        Self { directory: directory.to_owned(), entries: Vec::new(), last: Link::default(), has_ended: false }
    }

    /// Adds the readable blocks of a file to the index. Returns the offset at which the last of them ends.
    fn read_file(&mut self, file: u64) -> io::Result<u64> {
        let path = self.path(file);
        let blocks = match read_intact_file(&path)? {
            Some(blocks) => blocks,
            None => salvage_blocks(&fs::read(&path)?)?,
        };

        for block in &blocks {
            self.add_to_index(file, block.offset, &block.head);
        }
        Ok(blocks.last().map_or(0, LocatedBlock::end))
    }

    fn add_to_index(&mut self, file: u64, offset: u64, head: &Head) {
        self.entries.push(Entry::new(file, offset, head));
        self.last = head.link();
        self.has_ended = head.header.lost;
    }

    fn path(&self, file: u64) -> PathBuf {
        numbered_path(&self.directory, file, EXTENSION)
    }

    /// Appends an encoded block. Durable on return.
    pub(crate) fn append(&mut self, head: &Head, block: &[u8]) -> io::Result<()> {
        let (file, offset) = match self.entries.last() {
            // A gap begins a new file, so that the blocks before it can be deleted.
            Some(last) if last.end() < FILE_BYTES && last.number + 1 == head.header.number => (last.file, last.end()),
            _ => (head.header.number, 0),
        };

        let opened = OpenOptions::new().create(true).truncate(false).write(true).mode(0o600).open(self.path(file))?;
        opened.set_len(offset)?; // an earlier attempt may have failed halfway
        opened.write_all_at(block, offset)?;
        sync(&opened)?;
        if offset == 0 {
            sync_directory(&self.directory)?;
        }

        self.add_to_index(file, offset, head);
        Ok(())
    }

    /// The block with this number.
    pub(crate) fn entry(&self, number: u64) -> Option<&Entry> {
        let index = self.entries.binary_search_by_key(&number, |entry| entry.number).ok()?;
        Some(&self.entries[index])
    }

    /// The highest block below `number`.
    pub(crate) fn below(&self, number: u64) -> Option<&Entry> {
        let index = self.entries.partition_point(|entry| entry.number < number);
        index.checked_sub(1).map(|index| &self.entries[index])
    }

    /// The lowest block above `number`.
    pub(crate) fn above(&self, number: u64) -> Option<&Entry> {
        self.entries_above(number).first()
    }

    /// All blocks above `number`, in order.
    pub(crate) fn entries_above(&self, number: u64) -> &[Entry] {
        &self.entries[self.entries.partition_point(|entry| entry.number <= number)..]
    }

    /// The records of a block, one to a line.
    pub(crate) fn lines(&self, entry: &Entry) -> io::Result<Vec<u8>> {
        let mut records = vec![0; usize::try_from(entry.records).map_err(io::Error::other)?];
        File::open(self.path(entry.file))?.read_exact_at(&mut records, entry.offset + entry.head)?;
        decompress(&records)
    }

    /// Reads encoded blocks, starting with the first whose number is at least `number`. Returns as many as fit in
    /// `bytes_max`, but at least one if any exists.
    pub(crate) fn read(&self, number: u64, bytes_max: u64) -> io::Result<Vec<u8>> {
        let index = self.entries.partition_point(|entry| entry.number < number);
        let Some(first) = self.entries.get(index) else { return Ok(Vec::new()) };

        let mut last = first;
        for next in &self.entries[index + 1..] {
            // A damaged block leaves a gap between its neighbours.
            let is_adjacent = next.file == last.file && next.offset == last.end();
            if !is_adjacent || next.end() - first.offset > bytes_max {
                break;
            }
            last = next;
        }

        let mut blocks = vec![0; usize::try_from(last.end() - first.offset).map_err(io::Error::other)?];
        File::open(self.path(first.file))?.read_exact_at(&mut blocks, first.offset)?;
        Ok(blocks)
    }

    /// The files that may be deleted, each with its number, its length and the latest record time up to its end. The
    /// last file is excluded, because the next block chains to it.
    pub(crate) fn removable(&self) -> Vec<(u64, Removed)> {
        let mut files: Vec<(u64, Removed)> = Vec::new();
        for entry in &self.entries {
            let latest = files.last().map_or(i64::MIN, |(_, previous)| previous.to);
            let to = entry.times.map_or(latest, |(_, to)| to.max(latest));
            // Keep one item per file: each block replaces the item of the previous block in its file.
            files.pop_if(|(file, _)| *file == entry.file);
            files.push((entry.file, Removed { to, bytes: entry.end(), is_early: false }));
        }
        files.pop();
        files
    }

    /// Length of all blocks, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.entries.iter().map(Entry::bytes).sum()
    }

    /// Deletes a file.
    pub(crate) fn remove(&mut self, file: u64) -> io::Result<()> {
        fs::remove_file(self.path(file))?;
        self.entries.retain(|entry| entry.file != file);
        Ok(())
    }

    /// Deletes the files before the last gap below block `number`.
    pub(crate) fn remove_before_gap(&mut self, number: u64) -> io::Result<()> {
        let entries = &self.entries[..self.entries.partition_point(|entry| entry.number <= number)];
        let Some(gap) = entries.windows(2).rfind(|pair| pair[0].number + 1 < pair[1].number) else { return Ok(()) };

        let first_kept = gap[1].file;
        while self.entries[0].file < first_kept {
            self.remove(self.entries[0].file)?;
        }
        Ok(())
    }

    /// The path of a journal of this trail.
    pub(crate) fn journal(&self, number: u64) -> PathBuf {
        journal_path(&self.directory, number)
    }
}

/// The head of a block, and where the block starts in its file.
struct LocatedBlock {
    offset: u64,
    head: Head,
}

impl LocatedBlock {
    fn end(&self) -> u64 {
        // A damaged header can state any length.
        (self.offset + self.head.length).saturating_add(self.head.header.bytes)
    }
}

/// Lists a file's blocks by seeking from one header to the next. Returns `None` if the file is torn or damaged.
fn read_intact_file(path: &Path) -> io::Result<Option<Vec<LocatedBlock>>> {
    let file = File::open(path)?;
    let length = file.metadata()?.len();
    let mut input = BufReader::new(file);

    let mut blocks = Vec::new();
    let mut offset = 0;
    while offset < length {
        input.seek(SeekFrom::Start(offset))?;
        let Some(head) = try_read_head(&mut input)? else { return Ok(None) };
        let block = LocatedBlock { offset, head };

        // Each append is synced before the next, so only the last block can be torn. Only its hash is checked.
        let is_last = block.end() == length;
        if block.end() > length || (is_last && !block.head.matches_hash_of(&block.head.read_records(&mut input)?)) {
            return Ok(None);
        }

        offset = block.end();
        blocks.push(block);
    }
    Ok(Some(blocks))
}

/// True if the block at `offset` is unreadable although it was finished: it has a successor, or all of its records.
pub(crate) fn is_damaged_at(path: &Path, offset: u64) -> io::Result<bool> {
    let content = fs::read(path)?;
    if let Some(next_readable) = salvage_blocks(&content)?.iter().find(|block| block.offset >= offset) {
        return Ok(next_readable.offset > offset);
    }

    // If the hash matches the rest of the file, only the stated length is wrong.
    let start = usize::try_from(offset).map_err(io::Error::other)?;
    let mut rest = content.get(start..).unwrap_or_default();
    let head = try_read_head(&mut rest)?;
    Ok(head.is_some_and(|head| head.matches_hash_of(rest)))
}

/// Lists the readable blocks of a torn or damaged file, by searching all of its content for headers.
fn salvage_blocks(content: &[u8]) -> io::Result<Vec<LocatedBlock>> {
    let mut blocks: Vec<LocatedBlock> = Vec::new();
    for start in memchr::memmem::find_iter(content, HEADER_START) {
        let offset = start as u64;
        if blocks.last().is_some_and(|previous| offset < previous.end()) {
            continue;
        }

        let mut rest = &content[start..];
        let Some(head) = try_read_head(&mut rest)? else { continue };
        let Ok(records) = head.read_records(&mut rest) else { continue };

        // Either the next header or the hash has to confirm the length that this header states.
        if rest.starts_with(HEADER_START) || head.matches_hash_of(&records) {
            blocks.push(LocatedBlock { offset, head });
        }
    }
    Ok(blocks)
}

/// Returns `None` for an unreadable head. Fails for one of a later format, which must not be truncated as torn.
fn try_read_head(input: &mut impl io::BufRead) -> io::Result<Option<Head>> {
    match Head::read(input) {
        Ok(head) => Ok(head),
        Err(cause) if cause.kind() == io::ErrorKind::Unsupported => Err(cause),
        Err(_) => Ok(None),
    }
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
    let mut numbers = Vec::new();
    for entry in fs::read_dir(directory)? {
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
