//! Offline verification of the audit trail.
//!
//! Signatures reveal altered blocks, and the hash chain reveals removed or reordered ones. Blocks also refer to the
//! last blocks of other trails, which reveals a trail that was truncated before such a block. A signed excerpt
//! stands for the blocks that it names. No later block has its hash, so it proves less once its key is replaced.

use crate::block::{Head, Header, Links, decompress, read_block};
use crate::excerpt::{Deletions, Notes, add_deletions};
use crate::holes::describe_unreadable;
use crate::journal::{self, whole_lines};
use crate::read_lock::lock_for_reading;
use crate::store::{block_files, excerpt_files, file_numbers, journal_path, trail_names};
use crate::{Ledger, Link, PublicKey, Ranges, TrailName, ledger_file};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufReader, Read as _};
use std::path::{Path, PathBuf};

/// Verifies blocks. The blocks of each trail must be passed in order, after its excerpts.
struct Verifier {
    keys: Vec<PublicKey>,
    /// The id of the cluster, from the first block with a valid signature.
    cluster: Option<String>,
    trails: BTreeMap<TrailName, Summary>,
    /// The blocks of each trail that excerpts stand for.
    excerpted: BTreeMap<TrailName, Ranges>,
    /// The last block of the excerpts under each replaced key, by trail and [`PublicKey::valid_until`].
    replaced_key_reach: BTreeMap<TrailName, BTreeMap<String, u64>>,
    /// `to` of the excerpts and of the last block with records, by trail and number.
    record_times: BTreeMap<TrailName, BTreeMap<u64, String>>,
    /// The highest block of each trail that another block or the cluster's log refers to.
    highest_referenced: BTreeMap<TrailName, u64>,
    findings: Vec<String>,
}

/// The verified part of a trail.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Summary {
    /// The first block.
    pub first: u64,
    /// The last block.
    pub last: Link,
    /// Records in blocks.
    pub records: u64,
    /// Records that are not signed yet.
    pub unsigned: u64,
    /// `eventTime` of the earliest and the latest record in blocks.
    pub times: (String, String),
    /// The time of the last record before each unclean shutdown. If the machine lost power or its disk, up to a second
    /// of records is missing there.
    pub interruptions: Vec<String>,
    /// A sentence for each block with records that were damaged before it was signed.
    pub unreadable: Vec<String>,
    /// The records that its excerpts lack.
    pub deleted: Deletions,
    /// The blocks for which only an excerpt under a replaced key stands. A thief of that key could have written it.
    pub unanchored: Ranges,
}

impl Summary {
    fn add_records(&mut self, header: &Header) {
        self.records += header.record_count();
        let (earliest, latest) = &mut self.times;
        if !header.from.is_empty() && (earliest.is_empty() || header.from < *earliest) {
            earliest.clone_from(&header.from);
        }
        if header.to > *latest {
            latest.clone_from(&header.to);
        }
    }
}

impl Verifier {
    /// Verifies signatures with the cluster's keys.
    fn new(keys: Vec<PublicKey>) -> Self {
        let trails = BTreeMap::new();
        let highest_referenced = BTreeMap::new();
        let findings = Vec::new();
        Self {
            keys,
            cluster: None,
            trails,
            excerpted: BTreeMap::new(),
            replaced_key_reach: BTreeMap::new(),
            record_times: BTreeMap::new(),
            highest_referenced,
            findings,
        }
    }

    /// Checks the blocks in the first `length` bytes of a file. An unreadable block is not reported if
    /// `is_being_written` returns true for its number.
    fn check_file(
        &mut self,
        path: &Path,
        length: u64,
        expected: Option<&TrailName>,
        is_being_written: impl Fn(u64) -> bool,
    ) -> io::Result<()> {
        let mut input = BufReader::new(File::open(path)?.take(length));
        loop {
            match read_block(&mut input) {
                Ok(None) => return Ok(()),
                Ok(Some((head, records))) => self.check_block(&head, &records, expected),
                Err(cause) => {
                    let last =
                        expected.and_then(|trail| self.trails.get(trail)).map_or(0, |summary| summary.last.number);
                    if !is_being_written(last + 1) {
                        self.findings.push(format!("{}: not readable to its end: {cause}", path.display()));
                    }
                    return Ok(());
                }
            }
        }
    }

    /// Checks a block, and that it follows the one before.
    fn check_block(&mut self, head: &Head, records: &[u8], expected: Option<&TrailName>) {
        let header = &head.header;
        let trail = &header.trail;
        let number = header.number;
        let mut problems = Vec::new();

        let signer = self.keys.iter().find(|key| head.is_signed_by(key));
        let is_signed = signer.is_some();
        let valid_until = signer.and_then(|key| key.valid_until.clone());
        if let Some(until) = valid_until.as_ref().filter(|until| header.to > **until) {
            problems.push(format!("is signed with a key that was replaced before {until}, and has later records"));
        }
        if is_signed {
            self.cluster.get_or_insert_with(|| header.cluster.clone());
        }
        if self.cluster.as_ref().is_some_and(|cluster| *cluster != header.cluster) {
            problems.push(format!("is of another cluster, {}", header.cluster));
        } else if !is_signed {
            problems.push("is not signed with the cluster's key".to_owned());
        }

        if expected.is_some_and(|expected| expected != trail) {
            problems.push("is in the directory of another trail".to_owned());
        }

        let lines = decompress(records).unwrap_or_default();
        if !head.matches_hash_of(records) || memchr::memchr_iter(b'\n', &lines).count() as u64 != header.records {
            problems.push("has other records than those that were signed".to_owned());
        }
        self.findings.extend(problems.iter().map(|problem| format!("trail {trail}: block {number} {problem}")));

        if !is_signed {
            return; // an unsigned header cannot be trusted
        }

        for (other, link) in &header.others {
            let highest_referenced = self.highest_referenced.entry(other.clone()).or_default();
            *highest_referenced = link.number.max(*highest_referenced);
        }

        if !header.to.is_empty() {
            let record_times = self.record_times.entry(trail.clone()).or_default();
            if header.excerpt.is_none() {
                record_times.remove(&number.saturating_sub(1));
            }
            record_times.insert(number, header.to.clone());
        }

        if header.excerpt.is_some() {
            self.add_excerpt(header, &lines, valid_until);
        } else {
            self.check_later_excerpts(header);
            self.check_chain(head);
        }
    }

    /// Adds a signed excerpt to its trail's summary. `valid_until` is that of its key.
    fn add_excerpt(&mut self, header: &Header, lines: &[u8], valid_until: Option<String>) {
        let trail = &header.trail;
        let Ok(notes) = Notes::read(lines) else {
            return self
                .findings
                .push(format!("trail {trail}: the excerpt up to block {} is not readable", header.number));
        };
        self.excerpted.entry(trail.clone()).or_default().insert(header.first(), header.number);

        let summary = self.trails.entry(trail.clone()).or_default();
        summary.add_records(header);
        summary.interruptions.extend(notes.interruptions);
        summary.unreadable.extend(notes.unreadable.into_iter().map(|number| describe_unreadable(trail, number)));
        add_deletions(&mut summary.deleted, notes.deleted);

        summary.unanchored.insert_all(&notes.unanchored);
        if let Some(until) = valid_until {
            summary.unanchored.insert(header.first(), header.number);
            let reach = self.replaced_key_reach.entry(trail.clone()).or_default().entry(until).or_default();
            *reach = header.number.max(*reach);
        }
    }

    /// Reports excerpts that follow this block, although their key was replaced before it. Their own times can be forged.
    fn check_later_excerpts(&mut self, header: &Header) {
        let trail = &header.trail;
        let Some(reach) = self.replaced_key_reach.get_mut(trail) else { return };
        reach.retain(|until, last| {
            let is_forged = *last >= header.number && header.from > *until;
            if is_forged {
                let problem =
                    format!("is signed with a key that was replaced before {until}, and follows later records");
                self.findings.push(format!("trail {trail}: the excerpt up to block {last} {problem}"));
            }
            !is_forged
        });
    }

    /// Extends each summary by the excerpts before its first and after its last block, and reports the gaps there.
    fn check_outer_excerpts(&mut self) {
        for (trail, excerpted) in &self.excerpted {
            let summary = self.trails.entry(trail.clone()).or_default();
            let mut found = excerpted.clone();
            found.insert(summary.first.max(1), summary.last.number);
            summary.first = found.first_from(1).unwrap_or_default();
            if summary.last.number < found.last() {
                summary.last = Link { number: found.last(), ..Link::default() };
            }

            let gaps = Ranges::span(summary.first, found.last()).without(&found);
            self.findings.extend(gaps.runs().map(|(first, last)| missing(trail, first, last)));
        }
    }

    /// Checks that a signed block continues its trail's chain, and adds it to the trail's summary.
    fn check_chain(&mut self, head: &Head) {
        let header = &head.header;
        let trail = &header.trail;
        let number = header.number;
        let summary = self.trails.entry(trail.clone()).or_default();

        // The end of a trail has no link if the block before it was lost then. That block can still turn up.
        let is_unlinked_end = header.lost && header.previous.is_empty();
        if summary.first == 0 {
            summary.first = number;
        } else if number > summary.last.number + 1 {
            let excerpted = self.excerpted.get(trail).cloned().unwrap_or_default();
            let gaps = Ranges::span(summary.last.number + 1, number - 1).without(&excerpted);
            self.findings.extend(gaps.runs().map(|(first, last)| missing(trail, first, last)));
        } else if number <= summary.last.number {
            self.findings.push(format!("trail {trail}: block {number} is there twice, or not in its place"));
        } else if header.previous != summary.last.sha256 && !is_unlinked_end {
            self.findings.push(format!("trail {trail}: block {number} follows another block {}", number - 1));
        }

        summary.last = head.link();
        summary.add_records(header);
        summary.unreadable.extend(header.unreadable.then(|| describe_unreadable(trail, number)));

        // A block without records keeps the previous time, which is listed only once.
        let latest = self.record_times.get(trail).and_then(|times| times.range(..=number).next_back());
        if let Some((_, time)) = latest
            && (header.interrupted || header.lost)
            && !summary.interruptions.contains(time)
        {
            summary.interruptions.push(time.clone());
        }
    }

    /// Checks both ends of a trail against what its node knew of them.
    fn check_ends(&mut self, trail: &TrailName, ledger: &Ledger) {
        let found = self.trails.get(trail).map(|summary| Ranges::span(summary.first.max(1), summary.last.number));
        let found = found.unwrap_or_default();
        for (first, last) in ledger.missing(&found).runs() {
            if last < found.last() {
                self.findings.push(missing(trail, first, last));
            } else {
                let highest_referenced = self.highest_referenced.entry(trail.clone()).or_default();
                *highest_referenced = last.max(*highest_referenced);
            }
        }
    }

    /// Returns the verified part of each trail, and all findings.
    fn finish(mut self) -> (BTreeMap<TrailName, Summary>, Vec<String>) {
        for (trail, number) in &self.highest_referenced {
            let last = self.trails.get(trail).map_or(0, |summary| summary.last.number);
            if last < *number {
                self.findings.push(missing(trail, last + 1, *number));
            }
        }
        (self.trails, self.findings)
    }
}

fn missing(trail: &TrailName, first: u64, last: u64) -> String {
    match first == last {
        true => format!("trail {trail}: block {first} is missing"),
        false => format!("trail {trail}: blocks {first} to {last} are missing"),
    }
}

/// Verifies the trails in a directory, or an exported file. `others` are the last blocks that the cluster's log names, if they are
/// known. Returns the verified part of each trail, and all errors.
///
/// # Errors
/// When a file cannot be read.
pub fn verify(
    path: &Path,
    keys: Vec<PublicKey>,
    others: &Links,
) -> io::Result<(BTreeMap<TrailName, Summary>, Vec<String>)> {
    let mut verifier = Verifier::new(keys);
    verifier.highest_referenced = others.iter().map(|(trail, link)| (trail.clone(), link.number)).collect();

    if !path.is_dir() {
        verifier.check_file(path, u64::MAX, None, |_| false)?;
        verifier.check_outer_excerpts();
        verifier.highest_referenced.clear(); // an export may leave out blocks at both ends
        return Ok(verifier.finish());
    }

    let _lock = lock_for_reading(path)?;

    // A ledger is not signed, so it only adds findings. Read before the files, it names no block that came after them.
    let mut ledgers = BTreeMap::new();
    for name in trail_names(path)? {
        ledgers.extend(ledger_file::read(path, &name)?.map(|ledger| (name, ledger)));
    }

    // A running node keeps appending blocks. Record all file lengths first and ignore later blocks, which could refer
    // to blocks that this run has not read.
    let mut files = Vec::new();
    for (name, directory) in directories(path)? {
        for file in block_files(&directory)? {
            let length = fs::metadata(&file)?.len();
            files.push((name.clone(), file, length));
        }
    }

    for (name, directory) in directories(path)? {
        for file in excerpt_files(&directory)?.values() {
            verifier.check_file(file, u64::MAX, Some(&name), |_| false)?;
        }
    }

    for (name, file, length) in &files {
        let directory = path.join(name.to_string());
        // A journal is deleted only after its block is complete.
        verifier.check_file(file, *length, Some(name), |number| journal_path(&directory, number).exists())?;
    }
    verifier.check_outer_excerpts();

    for (name, directory) in directories(path)? {
        let summary = verifier.trails.entry(name).or_default();
        for number in
            file_numbers(&directory, journal::EXTENSION)?.into_iter().filter(|number| *number > summary.last.number)
        {
            let journal = fs::read(journal_path(&directory, number)).unwrap_or_default(); // it may be a block by now
            summary.unsigned += memchr::memchr_iter(b'\n', &whole_lines(&journal)).count() as u64;
        }
    }

    for (name, ledger) in &ledgers {
        verifier.check_ends(name, ledger);
    }
    Ok(verifier.finish())
}

/// The trails in a directory.
pub(crate) fn directories(path: &Path) -> io::Result<BTreeMap<TrailName, PathBuf>> {
    let mut directories = BTreeMap::new();
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        if let Some(name) = entry.file_name().to_str().and_then(|name| name.parse().ok()) {
            directories.insert(name, entry.path());
        }
    }
    Ok(directories)
}
