//! An excerpt stands for a run of blocks of which some records were deleted early. It has all the others.
//!
//! It is encoded and signed as a block is, under the number of the run's last block. Its first line is no record, but
//! its [`Notes`]. So the signature also covers which blocks it replaces, and whose records it lacks.
//!
//! `docs/decisions/0207-a-flood-displaces-only-its-own-audit-records.md` has the reasons.

use crate::block::{Block, End, Link, Links, Place, Sign, assemble, prepare};
use crate::record::lines;
use crate::search::{Position, Query};
use crate::{Period, Ranges, TrailName};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read as _};
use std::ops::RangeInclusive;

/// What the header of an excerpt has beyond that of a block.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Extent {
    /// The first block that it stands for.
    pub first: u64,
    /// Length of its records before compression, in bytes.
    pub length: u64,
}

/// The period in which records of each account were deleted early. The records of no account have the empty key.
pub type Deletions = BTreeMap<String, Period>;

/// The first line of an excerpt.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Notes {
    /// The block and the number that each record had. Searches and deliveries resume by them.
    pub positions: Vec<Position>,
    pub deleted: Deletions,
    /// As [`crate::Summary::interruptions`].
    pub interruptions: BTreeSet<String>,
    /// The blocks with [`crate::Header::unreadable`].
    pub unreadable: BTreeSet<u64>,
    /// As [`crate::Summary::unanchored`], so that a new signature proves no more than the previous one.
    #[serde(default, skip_serializing_if = "Ranges::is_empty")]
    pub unanchored: Ranges,
}

impl Notes {
    /// The time up to which records that `query` might find were deleted.
    pub(crate) fn deleted_until(&self, query: &Query) -> Option<i64> {
        let period = self.deleted.get(&query.account)?;
        period.overlaps(query.times.into()).then_some(period.to)
    }

    /// Parses the first line of an excerpt's `content`.
    pub(crate) fn read(content: &[u8]) -> io::Result<Self> {
        Ok(serde_json::from_slice(lines(content).next().unwrap_or_default())?)
    }
}

/// The records of a run of blocks, in memory.
#[derive(Default)]
pub(crate) struct Content {
    pub first: u64,
    pub last: u64,
    /// One record to a line.
    pub lines: Vec<u8>,
    pub notes: Notes,
    /// The period of the blocks, with that of their deleted records.
    pub times: Option<Period>,
}

impl Content {
    /// All records of one block or journal.
    pub(crate) fn of_lines(block: u64, text: Vec<u8>) -> Self {
        let count = memchr::memchr_iter(b'\n', &text).count();
        let positions = (0..count).map(|record| Position { block, record }).collect();
        Self { first: block, last: block, lines: text, notes: Notes { positions, ..Notes::default() }, times: None }
    }

    /// Decodes a block, or what an excerpt has of `blocks`.
    pub(crate) fn decode(block: &Block, blocks: RangeInclusive<u64>) -> io::Result<Self> {
        let header = &block.head.header;
        let text = block.lines()?;
        let times = header.times().map(Period::from);
        if header.excerpt.is_none() {
            let mut content = Self { times, ..Self::of_lines(header.number, text) };
            content.notes.unreadable.extend(header.unreadable.then_some(header.number));
            return Ok(content);
        }

        let mut notes = Notes::read(&text)?;
        let positions = std::mem::take(&mut notes.positions);
        let mut content =
            Self { first: *blocks.start(), last: *blocks.end(), lines: Vec::with_capacity(text.len()), notes, times };
        for (position, record) in positions.into_iter().zip(lines(&text).skip(1)) {
            if blocks.contains(&position.block) {
                content.push(position, record);
            }
        }
        Ok(content)
    }

    pub(crate) fn records(&self) -> impl Iterator<Item = (Position, &[u8])> {
        self.notes.positions.iter().copied().zip(lines(&self.lines))
    }

    pub(crate) fn push(&mut self, position: Position, record: &[u8]) {
        self.notes.positions.push(position);
        self.lines.extend_from_slice(record);
    }

    /// Extends the run by the blocks of `next`, with all that is known of them except their records.
    pub(crate) fn extend_over(&mut self, next: &Self) {
        self.last = next.last;
        self.times = self.times.into_iter().chain(next.times).reduce(Period::spanning);
        self.notes.interruptions.extend(next.notes.interruptions.iter().cloned());
        self.notes.unreadable.extend(&next.notes.unreadable);
        self.notes.unanchored.insert_all(&next.notes.unanchored);
        add_deletions(&mut self.notes.deleted, next.notes.deleted.clone());
    }

    /// Signs it as an excerpt.
    pub(crate) fn encode(&self, cluster: &str, trail: &TrailName, sign: Sign<'_>) -> io::Result<Block> {
        let mut notes = serde_json::to_vec(&self.notes)?;
        notes.push(b'\n');

        let previous = Link { number: self.last - 1, ..Link::default() };
        let place = Place { cluster, trail, previous: &previous, end: End::Open, others: &Links::new() };
        let (mut header, records) = prepare(&place, notes.as_slice().chain(self.lines.as_slice()))?;
        header.excerpt = Some(Extent { first: self.first, length: self.lines.len() as u64 });
        if let Some(Period { from, to }) = self.times {
            header.from = format_time(from);
            header.to = format_time(to);
        }

        // Positions belong to lines by their order, so `prepare` must not have left one out.
        let block = Block::parse(assemble(&header, &records, sign)?).filter(|_| !header.unreadable);
        block.ok_or_else(|| io::Error::other("failed to encode an excerpt"))
    }
}

pub(crate) fn add_deletions(deletions: &mut Deletions, more: impl IntoIterator<Item = (String, Period)>) {
    for (account, period) in more {
        deletions.entry(account).and_modify(|known| *known = known.spanning(period)).or_insert(period);
    }
}

pub(crate) fn format_time(seconds: i64) -> String {
    jiff::Timestamp::from_second(seconds).unwrap_or_default().to_string()
}

/// The sentence about an entry of [`Deletions`] that ends at `until`.
pub fn describe_deletion(account: &str, until: i64) -> String {
    let whose = if account.is_empty() { "unauthenticated calls".to_owned() } else { format!("account {account}") };
    let until = format_time(until);
    format!("records of {whose} up to {until} were deleted early, because their caller exceeded its share of the space")
}
