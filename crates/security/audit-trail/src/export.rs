//! Exports signed blocks into one file, or their records as JSON Lines.

use crate::block::{Head, Header, decompress, read_block};
use crate::excerpt::{Deletions, Notes, add_deletions};
use crate::journal::{self, whole_lines};
use crate::read_lock::lock_for_reading;
use crate::record::{event_time, lines};
use crate::store::{block_files, excerpt_files, file_numbers, is_damaged_at, journal_path};
use crate::verify::directories;
use crate::{Ranges, TrailName};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufReader, Write};
use std::path::Path;

/// Copies blocks from the trails in `directory` to `output`, unchanged. Returns the number of records.
///
/// For each trail, copies the contiguous range from the first to the last block with a record between `from` and `to`,
/// so that the chain can still be verified. Times have the format `2026-11-21T18:49:03Z`.
///
/// # Errors
/// When a file cannot be read, or the output cannot be written.
pub fn export(directory: &Path, (from, to): (&str, &str), output: &mut impl Write) -> io::Result<u64> {
    let _lock = lock_for_reading(directory)?;
    // Times in this format sort lexicographically.
    let is_wanted = |header: &Header| header.records > 0 && header.to.as_str() >= from && header.from.as_str() <= to;
    let mut records = 0;
    for trail in directories(directory)?.values() {
        // The first pass finds the first and the last wanted block. The second copies that range.
        let mut first = u64::MAX;
        let mut last = 0;
        each_block(trail, |head, _| {
            if is_wanted(&head.header) {
                first = first.min(head.header.first());
                last = last.max(head.header.number);
            }
            Ok(())
        })?;
        if last < first {
            continue;
        }

        each_block(trail, |head, compressed| {
            if head.header.number < first || head.header.first() > last {
                return Ok(());
            }
            records += head.header.record_count();
            output.write_all(&head.lines())?;
            output.write_all(compressed)
        })?;
    }
    Ok(records)
}

/// Writes the records between `from` and `to` as JSON Lines. `path` is an exported file or a directory of trails. For a
/// directory, records that are not signed yet are included.
///
/// # Errors
/// As [`export`].
pub fn write_records(path: &Path, (from, to): (&str, &str), output: &mut impl Write) -> io::Result<()> {
    let _lock = lock_for_reading(path)?;
    let mut write = |records: &[u8]| {
        let is_wanted = |line: &&[u8]| event_time(line).is_some_and(|time| from <= time && time <= to);
        lines(records).filter(is_wanted).try_for_each(|line| output.write_all(line))
    };

    let mut seen = Seen::default();
    if !path.is_dir() {
        return each_block_of(path, Tail::Complete, |head, compressed| {
            write(&seen.new_records(&head.header, compressed)?)
        });
    }

    for trail in directories(path)?.values() {
        let mut last = 0;
        each_block(trail, |head, compressed| {
            last = last.max(head.header.number);
            write(&seen.new_records(&head.header, compressed)?)
        })?;

        for number in file_numbers(trail, journal::EXTENSION)?.into_iter().filter(|number| *number > last) {
            write(&whole_lines(&fs::read(journal_path(trail, number))?))?;
        }
    }
    Ok(())
}

/// The early deletions within a period, in seconds since 1970. `path` is as in [`write_records`].
///
/// # Errors
/// When a file cannot be read.
pub fn deletions_in(path: &Path, times: (i64, i64)) -> io::Result<Deletions> {
    let _lock = lock_for_reading(path)?;
    let mut files = Vec::new();
    if path.is_dir() {
        for trail in directories(path)?.values() {
            files.extend(excerpt_files(trail)?.into_values());
        }
    } else if path.is_file() {
        files.push(path.to_owned());
    }

    let mut deletions = Deletions::new();
    for file in files {
        each_block_of(&file, Tail::Complete, |head, compressed| {
            if head.header.excerpt.is_some() {
                let deleted = Notes::read(&decompress(compressed)?)?.deleted;
                add_deletions(&mut deletions, deleted.into_iter().filter(|(_, period)| period.overlaps(times.into())));
            }
            Ok(())
        })?;
    }
    Ok(deletions)
}

/// The records of the excerpts so far, by trail and block. An excerpt can overlap others, and the blocks that follow.
#[derive(Default)]
struct Seen(BTreeMap<TrailName, BTreeMap<u64, Ranges>>);

impl Seen {
    /// Decompresses the records that no earlier excerpt had.
    fn new_records(&mut self, header: &Header, compressed: &[u8]) -> io::Result<Vec<u8>> {
        let text = decompress(compressed)?;
        let blocks = self.0.entry(header.trail.clone()).or_default();
        if header.excerpt.is_none() {
            let Some(seen) = blocks.get(&header.number) else { return Ok(text) };
            let unseen = lines(&text).zip(0..).filter(|(_, number)| !seen.contains(*number));
            return Ok(unseen.flat_map(|(record, _)| record).copied().collect());
        }

        let mut unseen = Vec::new();
        for (position, record) in Notes::read(&text)?.positions.into_iter().zip(lines(&text).skip(1)) {
            let seen = blocks.entry(position.block).or_default();
            let number = position.record as u64;
            if !seen.contains(number) {
                seen.insert(number, number);
                unseen.extend_from_slice(record);
            }
        }
        Ok(unseen)
    }
}

/// How a file of blocks may end.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tail {
    Complete,
    /// A running node may be writing the last block.
    Growing,
}

/// Calls `each` with every excerpt of a trail, and then with every whole block.
fn each_block(trail: &Path, mut each: impl FnMut(&Head, &[u8]) -> io::Result<()>) -> io::Result<()> {
    // Listed first, because an excerpt exists before the blocks that it replaces are deleted.
    let files = block_files(trail)?;
    excerpt_files(trail)?.values().try_for_each(|file| each_block_of(file, Tail::Complete, &mut each))?;

    let Some((newest, older)) = files.split_last() else { return Ok(()) };
    older.iter().try_for_each(|file| each_block_of(file, Tail::Complete, &mut each))?;
    each_block_of(newest, Tail::Growing, each)
}

/// Calls `each` with every whole block of a file. Damage is an error, because the blocks after it would be missing.
fn each_block_of(file: &Path, tail: Tail, mut each: impl FnMut(&Head, &[u8]) -> io::Result<()>) -> io::Result<()> {
    let mut input = BufReader::new(File::open(file)?);
    let mut offset = 0;
    loop {
        match read_block(&mut input) {
            Ok(Some((head, compressed))) if !head.matches_hash_of(&compressed) => {
                let text = format!("failed to read {}: block {} is damaged", file.display(), head.header.number);
                return Err(io::Error::new(io::ErrorKind::InvalidData, text));
            }
            Ok(Some((head, compressed))) => {
                each(&head, &compressed)?;
                offset += head.length + head.header.bytes;
            }
            Ok(None) => return Ok(()),
            Err(cause) => {
                // A damaged length can also point past the end of the file.
                let may_be_unfinished = cause.kind() == io::ErrorKind::UnexpectedEof && tail == Tail::Growing;
                if may_be_unfinished && !is_damaged_at(file, offset)? {
                    return Ok(());
                }
                return Err(io::Error::new(cause.kind(), format!("failed to read {}: {cause}", file.display())));
            }
        }
    }
}
