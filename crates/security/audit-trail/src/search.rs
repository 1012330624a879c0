//! Searches all trails and merges their records, newest first. A search over a hole fails.

use crate::archive::read_or_empty;
use crate::excerpt::{Content, describe_deletion};
use crate::holes::describe_unreadable;
use crate::journal::{is_damaged, whole_lines};
use crate::limits::SEARCH_BYTES_MAX;
use crate::record::{Attribute, FoundRecord, event_time, lines as lines_of, parse, seconds};
use crate::{Archive, Hole, Prefilter, TrailName};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io;
use std::ops::RangeBounds;

/// The arguments of [`Archive::search`]. Nodes send them and the [`Page`] to each other as JSON, so the names are fixed.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Search {
    /// The filter.
    pub query: Query,
    /// Where the page begins; `None` for the first one.
    pub from: Option<Place>,
    /// The maximum number of records.
    pub limit: usize,
}

/// The filter of a search.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Query {
    /// The account of the records.
    pub account: String,
    /// Seconds since 1970 of the earliest and the latest time.
    pub times: (i64, i64),
    /// An attribute that the records must have.
    pub attribute: Option<Attribute>,
    /// Records that fail it may be left out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prefilter: Option<Prefilter>,
}

/// The position of a search in each trail. Later records are not included.
pub type Place = BTreeMap<TrailName, Position>;

/// A cursor in one trail. The records before it are still to be searched.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Position {
    /// The number of a block, or of the journal that becomes it.
    pub(crate) block: u64,
    /// The number of a record in it; `usize::MAX` if the whole block is still to be searched.
    pub(crate) record: usize,
}

/// A page of records.
#[derive(Debug, Serialize, Deserialize)]
pub struct Page {
    /// The latest first.
    pub records: Vec<FoundRecord>,
    /// Where the next page begins; `None` on the last one.
    pub next: Option<Place>,
    /// Seconds since 1970 of about the oldest record of the account that was searched, whether it matched or not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub oldest: Option<i64>,
    /// The known losses of records that the search might have found, as sentences.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub losses: Vec<String>,
    /// Up to this time, in seconds since 1970, records that the page might have had were deleted for exceeding a share.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_until: Option<i64>,
}

/// Signed records that follow known blocks.
#[derive(Debug, Default)]
pub struct Signed {
    /// In the order of each trail.
    pub records: Vec<FoundRecord>,
    /// The last block of each trail that was read. For a trail that has ended, also under a second name.
    pub blocks: BTreeMap<TrailName, u64>,
    /// False if there are more blocks.
    pub is_all: bool,
    /// The last early deletion that was passed over, as a sentence.
    pub loss: Option<String>,
}

/// A search through one trail.
struct TrailScan {
    trail: TrailName,
    position: Position,
    /// Records of the current block that match, the latest last, with their positions.
    found: Vec<(Position, FoundRecord)>,
    /// The current block, or the first one of the current excerpt.
    first_block: u64,
    /// The remaining bytes of the trail that this search may read.
    bytes_left: u64,
    /// As [`Page::oldest`].
    oldest: Option<i64>,
    /// As [`Page::losses`], in what was read.
    losses: Vec<String>,
    /// As [`Page::deleted_until`].
    deleted_until: Option<i64>,
}

/// The position of a trail that was searched to its beginning.
const DONE: Position = Position { block: 0, record: 0 };

impl Archive {
    /// Up to `limit` records. There may be fewer before the last page, since a search reads a limited part of the trails at a time.
    ///
    /// # Errors
    /// When a file cannot be read, or the query's period has a [`Hole`] that is not accepted.
    pub fn search(&self, query: &Query, from: Option<Place>, limit: usize) -> io::Result<Page> {
        self.search_within(query, from, limit, SEARCH_BYTES_MAX)
    }

    pub(crate) fn search_within(
        &self,
        query: &Query,
        from: Option<Place>,
        limit: usize,
        bytes_max: u64,
    ) -> io::Result<Page> {
        self.accepted_losses(query)?;
        let places = from.unwrap_or_else(|| self.newest_places());
        // Split the read budget between the trails, so that every page makes progress in all of them.
        let bytes_left = (bytes_max / places.len().max(1) as u64).max(1);
        let mut scans: Vec<TrailScan> = places.into_iter().map(|place| TrailScan::new(place, bytes_left)).collect();

        let mut records = Vec::new();
        while records.len() < limit {
            for scan in &mut scans {
                while scan.found.is_empty() && !scan.is_done() && scan.bytes_left > 0 {
                    self.advance(scan, query)?;
                }
            }
            // Such a trail has used up its read budget, so the page ends early.
            if scans.iter().any(|scan| scan.found.is_empty() && !scan.is_done()) {
                break; // which record is the latest is not known yet
            }

            let latest = scans.iter_mut().filter(|scan| !scan.found.is_empty());
            let Some(scan) = latest.max_by_key(|scan| scan.found.last().map(|(_, record)| record.event_time)) else {
                break;
            };
            let (position, record) = scan.found.pop().expect("it has one");
            records.push(record);
            scan.position = position;
            if scan.found.is_empty() {
                scan.position = self.below(&scan.trail, scan.first_block);
            }
        }

        records.sort_by_key(|record| std::cmp::Reverse(record.event_time));
        let oldest = scans.iter().filter_map(|scan| scan.oldest).min();
        // Again, because another reader may have found damage that this one has then skipped.
        let mut losses = self.accepted_losses(query)?;
        losses.extend(self.trails().values().flat_map(|store| store.unreadable_records(query.times)));
        losses.extend(scans.iter().flat_map(|scan| scan.losses.iter().cloned()));
        losses.extend(self.trails().values().filter_map(|store| store.evicted_records(0, query.times.0)));
        losses.sort();
        losses.dedup();

        let deleted_until = scans.iter().filter_map(|scan| scan.deleted_until).max();
        if scans.iter().all(TrailScan::is_done) {
            return Ok(Page { records, next: None, oldest, losses, deleted_until });
        }
        let next = scans.into_iter().map(|scan| (scan.trail, scan.position)).collect();
        Ok(Page { records, next: Some(next), oldest, losses, deleted_until })
    }

    /// Describes the holes in the query's period. Fails for one that is not accepted.
    fn accepted_losses(&self, query: &Query) -> io::Result<Vec<String>> {
        let holes = self.holes().into_iter().filter(|hole| hole.overlaps(query.times));
        holes.map(|hole| if hole.is_accepted { Ok(hole.to_string()) } else { Err(io::Error::other(hole)) }).collect()
    }

    /// The signed records of an account from `since` on (seconds since 1970) that follow the blocks `after`. Stops after `bytes_max`.
    ///
    /// # Errors
    /// When a file cannot be read, or only blocks in or behind a [`Hole`] are left. So a hole holds up no other trail.
    pub fn signed(
        &self,
        account: &str,
        after: BTreeMap<TrailName, u64>,
        since: i64,
        bytes_max: usize,
    ) -> io::Result<Signed> {
        let query = Query { account: account.to_owned(), times: (since, i64::MAX), attribute: None, prefilter: None };
        let mut signed = Signed { records: Vec::new(), blocks: after, is_all: true, loss: None };
        let mut bytes_left = bytes_max;
        let mut has_advanced = false;
        let mut obstacle = None;

        for trail in self.names() {
            self.rewind_if_continued(&trail, &mut signed.blocks);
            loop {
                let last = *signed.blocks.entry(trail.clone()).or_default();
                let number = match self.next_signed(&trail, last, query.times) {
                    Ok(Some(number)) => number,
                    Ok(None) => break,
                    Err(hole) => {
                        obstacle = Some(hole);
                        break;
                    }
                };
                if bytes_left == 0 {
                    signed.is_all = false;
                    return Ok(signed);
                }

                if self.trails()[&trail].ends_with(number) {
                    signed.blocks.insert(trail.end_marker(), number);
                }
                let content = self.signed_content(&trail, number, query.times)?;
                let evicted = self.trails()[&trail].evicted_records(last, since);
                let deleted = content.notes.deleted_until(&query).map(|until| describe_deletion(account, until));
                signed.loss = deleted.or(evicted).or(signed.loss);

                let start = Position { block: number, record: 0 };
                signed.records.extend(matches(&content, start.., &query).into_iter().map(|(_, record)| record));
                bytes_left = bytes_left.saturating_sub(content.lines.len());
                signed.blocks.insert(trail.clone(), content.last);
                has_advanced = true;
            }
        }

        match obstacle {
            Some(hole) if !has_advanced => Err(io::Error::other(hole)),
            _ => Ok(Signed { is_all: obstacle.is_none(), ..signed }),
        }
    }

    /// Moves a reader back if it has read the end of a trail, and a block of the writer has since taken that number.
    fn rewind_if_continued(&self, trail: &TrailName, blocks: &mut BTreeMap<TrailName, u64>) {
        let trails = self.trails();
        let store = &trails[trail];
        let Some(&end) = blocks.get(&trail.end_marker()) else { return };
        if store.blocks.contains(end) && !store.ends_with(end) {
            blocks.remove(&trail.end_marker());
            blocks.insert(trail.clone(), end - 1);
        }
    }

    /// The next block above `last`, or the hole in front of it that can have records of these times.
    fn next_signed(&self, trail: &TrailName, last: u64, times: (i64, i64)) -> Result<Option<u64>, Hole> {
        let trails = self.trails();
        let store = &trails[trail];
        let next = store.next_number(last);

        let is_between = |hole: &Hole| hole.blocks.1 > last && hole.blocks.0 <= next.unwrap_or(u64::MAX);
        let mut holes = store.holes().into_iter().filter(is_between);
        holes.find(|hole| !hole.is_accepted && hole.overlaps(times)).map_or(Ok(next), Err)
    }

    fn newest_places(&self) -> Place {
        self.names().into_iter().map(|trail| (trail.clone(), self.below(&trail, u64::MAX))).collect()
    }

    /// Searches the current block of a trail, and moves to the next one if it has no match.
    fn advance(&self, scan: &mut TrailScan, query: &Query) -> io::Result<()> {
        let content = self.content(&scan.trail, scan.position.block, query.times)?;
        let Content { lines, notes, .. } = &content;
        scan.first_block = content.first;
        scan.bytes_left = scan.bytes_left.saturating_sub(lines.len() as u64);
        scan.oldest = first_time(lines, query).or(scan.oldest);

        scan.losses.extend(notes.unreadable.iter().map(|number| describe_unreadable(&scan.trail, *number)));
        scan.deleted_until = scan.deleted_until.max(notes.deleted_until(query));

        scan.found = matches(&content, ..scan.position, query);
        if scan.found.is_empty() {
            scan.position = self.below(&scan.trail, scan.first_block);
        }
        Ok(())
    }

    /// The place of the next block or journal below `number`.
    fn below(&self, trail: &TrailName, number: u64) -> Position {
        let trails = self.trails();
        let Some(store) = trails.get(trail) else { return DONE };
        let block = store.entries_below(number).last().map(|entry| entry.number);
        let journal = store.journals.range(..number).next_back().copied();
        let highest = block.max(journal).max(store.excerpts.below(number));
        highest.map_or(DONE, |block| Position { block, record: usize::MAX })
    }

    /// The records of a journal, a block, or the excerpt that stands for it. Empty if it has expired, or has none from
    /// these times.
    fn content(&self, trail: &TrailName, number: u64, times: (i64, i64)) -> io::Result<Content> {
        let trails = self.trails();
        let Some(store) = trails.get(trail) else { return Ok(Content::of_lines(number, Vec::new())) };
        if store.part_at(number).is_some() {
            drop(trails);
            return self.signed_content(trail, number, times);
        }

        let journal = read_or_empty(&store.journal(number))?;
        // The time of a damaged record is unknown, as those of a hole are.
        let is_in_period = store.hole((number, number)).overlaps(times);
        drop(trails);

        let mut content = Content::of_lines(number, whole_lines(&journal));
        if is_in_period && lines_of(&journal).any(is_damaged) {
            content.notes.unreadable.insert(number);
        }
        Ok(content)
    }

    fn signed_content(&self, trail: &TrailName, number: u64, times: (i64, i64)) -> io::Result<Content> {
        let part = self.trails()[trail].part_at(number);
        if let Some(part) = part.filter(|part| !part.times.is_some_and(|period| period.overlaps(times.into()))) {
            return Ok(Content { first: part.first, last: part.last, ..Content::default() });
        }

        match self.stored(trail, number, &[])? {
            Some(stored) => stored.decode(),
            None => Err(io::Error::other(self.trails()[trail].hole((number, number)))),
        }
    }
}

impl TrailScan {
    fn new((trail, position): (TrailName, Position), bytes_left: u64) -> Self {
        Self {
            trail,
            position,
            found: Vec::new(),
            bytes_left,
            oldest: None,
            losses: Vec::new(),
            first_block: position.block,
            deleted_until: None,
        }
    }

    fn is_done(&self) -> bool {
        self.position == DONE
    }
}

/// The member that all records of the query's account have.
fn account_member(query: &Query) -> String {
    format!("\"recipientAccountId\":\"{}\"", query.account)
}

/// The time of the account's first record in a block, or the beginning of the query if that is later.
fn first_time(lines: &[u8], query: &Query) -> Option<i64> {
    let member = memchr::memmem::find(lines, account_member(query).as_bytes())?;
    let start = memchr::memrchr(b'\n', &lines[..member]).unwrap_or_default();
    Some(seconds(event_time(&lines[start..member])?)?.max(query.times.0))
}

/// The matching records within `range`, with their positions.
fn matches(content: &Content, range: impl RangeBounds<Position>, query: &Query) -> Vec<(Position, FoundRecord)> {
    // Filter by substring first, so that only likely matches are parsed.
    let account = account_member(query);
    let needles = [Some(account.as_str()), query.attribute.as_ref().map(Attribute::needle)];
    let finders: Vec<_> = needles.into_iter().flatten().map(memchr::memmem::Finder::new).collect();
    if finders.iter().any(|finder| finder.find(&content.lines).is_none()) {
        return Vec::new();
    }

    let (from, to) = query.times;
    let prefilter = query.prefilter.as_ref().map(Prefilter::matcher);
    let mut records = Vec::new();
    for (position, line) in content.records().filter(|(position, _)| range.contains(position)) {
        if finders.iter().any(|finder| finder.find(line).is_none()) {
            continue;
        }
        if prefilter.as_ref().is_some_and(|selects| !selects(line)) {
            continue;
        }
        let Some(record) = parse(line, &query.account) else { continue };
        let has_attribute = query.attribute.as_ref().is_none_or(|attribute| attribute.matches(&record));
        if has_attribute && (from..=to).contains(&record.event_time) {
            records.push((position, record));
        }
    }
    records
}
