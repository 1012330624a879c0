//! Builds the index of a trail from its files, which may be torn or damaged.

use super::{EXTENSION, Entry, Excerpts, Store, file_numbers};
use crate::block::{HEADER_START, Head, Link};
use crate::sync::replace;
use crate::{Ledger, PublicKey, Ranges, TrailName, journal, ledger_file};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufReader, Seek as _, SeekFrom};
use std::path::Path;

impl Store {
    /// Opens a trail for writing, and removes what a crash has left unfinished.
    pub(crate) fn open(root: &Path, name: &TrailName, keys: &[PublicKey]) -> io::Result<Self> {
        fs::create_dir_all(root.join(name.to_string()))?;
        let mut store = Self::load(root, name, keys)?;
        if store.repair_tail()? {
            store = Self::load(root, name, keys)?;
        }
        if let Some(tail) = store.unreadable_tail()? {
            store.ledger.signed = store.ledger.signed.max(tail.number);
        }
        for file in &store.damaged_files {
            tracing::warn!(path = %store.path(*file).display(), "a file of an audit trail is damaged");
        }

        // A crash can leave a journal behind after its block was written.
        for number in store.journals.clone() {
            if store.is_signed(number) {
                store.remove_journal(number)?;
            } else {
                journal::truncate_unwritten(&store.journal(number))?;
            }
        }
        Ok(store)
    }

    /// Builds the index, and changes nothing. Signatures are checked only if there are `keys`.
    pub(crate) fn load(root: &Path, name: &TrailName, keys: &[PublicKey]) -> io::Result<Self> {
        let directory = root.join(name.to_string());
        let saved_ledger = ledger_file::read(root, name)?;
        let files = file_numbers(&directory, EXTENSION)?;
        let excerpts = Excerpts::load(&directory, keys)?;

        // Releases up to 0.3.0 keep no ledger. Their retention has deleted what precedes the first file.
        let first = files.first().copied().into_iter().chain(excerpts.first()).min();
        let deleted = first.map_or(0, |first| first.saturating_sub(1));
        let mut store = Self {
            name: name.clone(),
            journals: file_numbers(&directory, journal::EXTENSION)?.into_iter().collect(),
            directory,
            entries: Vec::new(),
            excerpts,
            blocks: Ranges::default(),
            last: Link::default(),
            cluster: None,
            has_ended: false,
            ledger: saved_ledger.clone().unwrap_or(Ledger { deleted, ..Ledger::default() }),
            saved_ledger,
            damaged_files: BTreeSet::new(),
        };

        let mut entries = BTreeMap::new();
        for file in files {
            for entry in store.load_file(file, keys)? {
                // A crash during the split of a damaged file leaves blocks in two files.
                if let Some(earlier) = entries.insert(entry.number, entry) {
                    store.damaged_files.insert(earlier.file);
                }
            }
        }
        store.entries = entries.into_values().collect();
        store.update_ranges();
        Ok(store)
    }

    /// Fails with [`io::ErrorKind::Unsupported`] if the ledger or the newest file has a later format.
    pub(crate) fn check_format(root: &Path, name: &TrailName) -> io::Result<()> {
        ledger_file::read(root, name)?;
        match super::block_files(&root.join(name.to_string()))?.last() {
            Some(newest) => readable_blocks(newest).map(drop),
            None => Ok(()),
        }
    }

    /// Returns the blocks of a file whose headers are the ones that were signed.
    fn load_file(&mut self, file: u64, keys: &[PublicKey]) -> io::Result<Vec<Entry>> {
        let path = self.path(file);
        let blocks = readable_blocks(&path)?;

        let mut entries = Vec::new();
        for (index, LocatedBlock { offset, head }) in blocks.iter().enumerate() {
            // A hash is much cheaper than a signature, and the successor has the hash.
            let link = head.link();
            let is_linked = blocks.get(index + 1).is_some_and(|next| next.head.header.previous == link.sha256);
            if is_linked || head.passes(keys) {
                entries.push(Entry::new(file, *offset, head, &link));
                self.raise_last(head, link);
            }
        }

        let is_one_run = entries.iter().zip(file..).all(|(entry, number)| entry.number == number);
        let readable_bytes: u64 = entries.iter().map(Entry::bytes).sum();
        if entries.is_empty() || !is_one_run || readable_bytes != fs::metadata(&path)?.len() {
            self.damaged_files.insert(file);
        }
        Ok(entries)
    }

    /// Truncates a torn last block, or corrects a wrong length in its header. Returns true if it has changed the file.
    fn repair_tail(&self) -> io::Result<bool> {
        let Some(Tail { file, offset, number }) = self.unreadable_tail()? else { return Ok(false) };
        let path = self.path(file);

        // A journal is deleted once its block is durable. Without one, the block was whole, and is damaged.
        if self.journals.contains(&number) && self.ledger.signed < number {
            match offset {
                0 => fs::remove_file(&path)?,
                _ => OpenOptions::new().write(true).open(&path)?.set_len(offset)?,
            }
            return Ok(true);
        }

        let content = fs::read(&path)?;
        let (intact, mut records) = content.split_at(usize::try_from(offset).map_err(io::Error::other)?);
        let Some(mut head) = try_read_head(&mut records)? else { return Ok(false) };
        if head.header.bytes == records.len() as u64 || !head.matches_hash_of(records) {
            return Ok(false);
        }

        // The hash proves the real length. With that, the header is again the one that was signed.
        head.header.bytes = records.len() as u64;
        head.line = serde_json::to_vec(&head.header)?;
        replace(&path, &[intact, &head.lines(), records].concat())?;
        Ok(true)
    }

    fn unreadable_tail(&self) -> io::Result<Option<Tail>> {
        let Some(&file) = self.damaged_files.last() else { return Ok(None) };
        match self.entries.last() {
            Some(last) if last.file > file => Ok(None),
            Some(last) if last.file == file => {
                let has_more = fs::metadata(self.path(file))?.len() > last.end();
                Ok(has_more.then_some(Tail { file, offset: last.end(), number: last.number + 1 }))
            }
            _ => Ok(Some(Tail { file, offset: 0, number: file })),
        }
    }
}

/// The bytes that follow the last readable block of a trail.
struct Tail {
    file: u64,
    offset: u64,
    /// The block that began there.
    number: u64,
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

fn readable_blocks(path: &Path) -> io::Result<Vec<LocatedBlock>> {
    match read_intact_file(path)? {
        Some(blocks) => Ok(blocks),
        None => salvage_blocks(&fs::read(path)?),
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
pub(super) fn try_read_head(input: &mut impl io::BufRead) -> io::Result<Option<Head>> {
    match Head::read(input) {
        Ok(head) => Ok(head),
        Err(cause) if cause.kind() == io::ErrorKind::Unsupported => Err(cause),
        Err(_) => Ok(None),
    }
}
