//! Implements openraft's log storage on an engine.
//!
//! A vote is on disk before it counts. Entries are readable at once and reported when they are synced. Blocking syncs run on
//! separate threads.
//!
//! The committed position is not saved. The tables contain the applied position. A read waits until everything committed before
//! it is applied, also on a node that lost its last applies in a power cut.

use super::applied_state::AppliedState;
use super::codec;
use super::disk_history::{DiskHistory, Seen};
use super::own_sync::OwnSync;
use super::recent::Recent;
use super::rollback_check::Distrust;
use super::types::{Entry, LogId, Payload, Types, Vote};
use crate::blocking::run_blocking;
use crate::slow_disk::Syncs;
use crate::{EngineView, Fatal, wire};
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::{LogIdOptionExt, OptionalSend};
use prost::Message as _;
use state_machine::Envelope;
use state_machine::history::History;
use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::{Arc, Mutex, PoisonError};
use store::{Engine, LogEntry, StoreError};
use tracing::Span;

/// Names of the small records in the engine. They are on disk: a retired name stays reserved.
pub(super) mod record {
    pub(in crate::consensus) const VOTE: &str = "raft/vote";
    pub(in crate::consensus) const PURGED: &str = "raft/purged";
}

/// Approximate size of a batch of entries that is read from disk and sent to a peer.
const READ_BYTES: usize = 1 << 20;

/// The log. Clones share it.
#[derive(Clone)]
pub(super) struct Log {
    engine: Arc<dyn Engine>,
    pub(super) fatal: Fatal,
    recent: Arc<Mutex<Recent>>,
    pub(super) syncs: Arc<Syncs>,
    pub(super) own_sync: Arc<OwnSync>,
    disk_history: Arc<DiskHistory>,
    /// The last vote that was saved or is being saved. No other node has seen a higher vote of this node.
    vote: Arc<Mutex<Option<Vote>>>,
}

impl Log {
    pub(super) fn new(engine: Arc<dyn Engine>, fatal: Fatal, disk_history: Arc<DiskHistory>) -> Self {
        Self {
            engine,
            fatal,
            recent: Arc::default(),
            syncs: Arc::default(),
            own_sync: Arc::default(),
            disk_history,
            vote: Arc::default(),
        }
    }

    /// The last vote that was saved or is being saved.
    pub(super) fn vote(&self) -> Option<Vote> {
        *self.vote.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Never lowers the vote: a reader of the log may find the previous one on disk while the next one is being saved.
    fn raise_vote(&self, vote: Vote) {
        let mut current = self.vote.lock().unwrap_or_else(PoisonError::into_inner);
        if current.is_none_or(|current| current < vote) {
            *current = Some(vote);
        }
    }

    fn recent(&self) -> std::sync::MutexGuard<'_, Recent> {
        self.recent.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs `work`, which syncs the disk, on a thread that may block.
    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&dyn Engine) -> Result<T, StoreError> + Send + 'static,
    ) -> io::Result<T> {
        match run_blocking(&self.engine, work).await {
            Ok(result) => result.map_err(|error| self.fatal.disk(&error)),
            Err(stopped) => Err(io::Error::other(stopped)),
        }
    }

    fn record<M: prost::Message + Default>(&self, name: &'static str) -> io::Result<Option<M>> {
        let bytes = self.engine.record(name).map_err(|error| self.fatal.disk(&error))?;
        let message = bytes.map(|bytes| M::decode(bytes.as_slice())).transpose();
        message.map_err(|_| self.fatal.error(format!("the record {name} does not decode")))
    }

    fn log_id_record(&self, name: &'static str) -> io::Result<Option<LogId>> {
        codec::read_log_id_option(self.record(name)?).map_err(|error| self.fatal.error(error))
    }

    /// Reads entries of a range: about `bytes_max` bytes, but at least one entry if there is any.
    pub(super) fn read(&self, first: u64, end: u64, bytes_max: usize) -> io::Result<Vec<Entry>> {
        if let Some(entries) = self.recent().get(first, end, bytes_max) {
            return Ok(entries);
        }

        let stored = self.engine.entries(first, end, bytes_max).map_err(|error| self.fatal.disk(&error))?;
        let decoded = stored.iter().map(|entry| codec::decode_entry(&entry.bytes)).collect::<Result<_, _>>();
        decoded.map_err(|error| self.fatal.error(format!("log entries from {first}: {error}")))
    }

    fn last(&self) -> io::Result<Option<LogId>> {
        let Some(entry) = self.engine.last_entry().map_err(|error| self.fatal.disk(&error))? else { return Ok(None) };
        let entry = codec::decode_entry(&entry.bytes).map_err(|error| self.fatal.error(error))?;
        Ok(Some(entry.log_id))
    }

    /// Returns the state of this disk: the term of the vote, and the last entry. This entry is from the log, the tables or the
    /// snapshot, whichever is newest. After a crash, a snapshot may be newer than the log.
    pub(super) fn seen(&self) -> Result<Seen, StoreError> {
        let mut held: Option<LogId> = None;
        if let Some(stored) = self.engine.last_entry()? {
            let entry = codec::decode_entry(&stored.bytes).map_err(|_| undecodable("the last entry of the log"))?;
            held = Some(entry.log_id);
        }
        held = held.max(self.stored_purged_position()?);

        let metas = [self.engine.view().meta()?, self.engine.current_snapshot()?.map(|info| info.meta)];
        for meta in metas {
            let state = AppliedState::decode(meta.as_deref()).map_err(|_| undecodable("the state"))?;
            held = held.max(state.applied);
        }

        Ok(Seen { held, term: self.stored_vote_term()? })
    }

    /// The last applied entry and the history of the tables, from one view.
    pub(super) fn applied(&self) -> Result<(Option<LogId>, History), StoreError> {
        let tables = self.engine.view();
        let state = AppliedState::decode(tables.meta()?.as_deref()).map_err(|_| undecodable("the state"))?;
        Ok((state.applied, History::of(&EngineView::new(tables, &self.fatal))))
    }

    fn stored_purged_position(&self) -> Result<Option<LogId>, StoreError> {
        let Some(bytes) = self.engine.record(record::PURGED)? else { return Ok(None) };
        let purged = wire::LogId::decode(bytes.as_slice()).map_err(|_| undecodable("the purged position"))?;
        codec::read_log_id_option(Some(purged)).map_err(|_| undecodable("the purged position"))
    }

    /// Returns 0 if this node has never voted.
    fn stored_vote_term(&self) -> Result<u64, StoreError> {
        let Some(bytes) = self.engine.record(record::VOTE)? else { return Ok(0) };
        let vote = wire::Vote::decode(bytes.as_slice()).map_err(|_| undecodable("the vote"))?;
        Ok(vote.leader.map_or(0, |leader| leader.term))
    }
}

fn undecodable(what: &str) -> StoreError {
    StoreError::Damaged { what: format!("{what}, which does not decode,") }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> io::Result<Vec<Entry>> {
        let (mut first, end) = bounds(&range);
        let mut entries: Vec<Entry> = Vec::new();
        while first < end {
            let piece = self.read(first, end, READ_BYTES)?;
            let Some(last) = piece.last() else { break };
            first = last.log_id.index + 1;
            entries.extend(piece);
        }
        Ok(entries)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.read(start, end, READ_BYTES)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        let Some(vote) = self.record::<wire::Vote>(record::VOTE)? else { return Ok(None) };
        let vote = codec::read_vote(Some(vote)).map_err(|error| self.fatal.error(error))?;
        self.raise_vote(vote);
        Ok(Some(vote))
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let last_purged_log_id = self.log_id_record(record::PURGED)?;
        // A crash during `purge` can leave entries that already count as purged.
        let last = self.last()?.filter(|last| Some(last) > last_purged_log_id.as_ref());
        Ok(LogState { last_purged_log_id, last_log_id: last.or(last_purged_log_id) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let bytes = codec::vote(vote).encode_to_vec();

        // This node must stop confirming the previous leader's reads before the new vote can elect another leader.
        self.raise_vote(*vote);
        faults::point("raft.vote.saving");
        let sync = !faults::planted(faults::Bug::SkipVoteFsync);
        self.blocking(move |engine| engine.put_record(record::VOTE, &bytes, sync)).await?;
        faults::point("raft.vote.saved");
        Ok(())
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let own_sync = Arc::clone(&self.own_sync);
        let append_number = own_sync.begin();
        let mut stored = Vec::new();
        let mut last = None;
        let mut spans = Vec::new();
        {
            let mut recent = self.recent();
            for entry in entries {
                let bytes = codec::entry(&entry).encode_to_vec();
                if telemetry::is_on() {
                    spans.push(span(&entry));
                }
                stored.push(LogEntry { index: entry.log_id.index, bytes });
                last = Some(entry.log_id);
                recent.push(entry);
            }
        }

        let fatal = self.fatal.clone();
        let syncs = Arc::clone(&self.syncs);
        let disk_history = Arc::clone(&self.disk_history);
        syncs.begun(stored.last().map_or(0, |entry| entry.index));
        let on_synced = move |synced: Result<(), StoreError>| {
            syncs.ended();
            drop(spans);
            if synced.is_ok() {
                own_sync.record_synced(append_number);
            }
            if synced.is_ok() && last.is_some() {
                disk_history.synced(last);
            }
            callback.io_completed(synced.map_err(|error| fatal.disk(&error)));
        };
        self.engine.append(stored, Box::new(on_synced));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        // A leader has every committed entry, unless it was elected by disks that were rolled back.
        let (applied, _) = self.applied().map_err(|error| self.fatal.disk(&error))?;
        let first_gone = last.next_index();
        if first_gone < applied.next_index() {
            self.fatal.distrust(Distrust::Abandoned);
            return Err(io::Error::other(Distrust::Abandoned));
        }

        self.recent().truncate_from(first_gone);
        faults::point("raft.truncate.begun");
        self.blocking(move |engine| engine.truncate_from(first_gone)).await?;
        // No older sync is pending any more.
        self.disk_history.synced(last);
        Ok(())
    }

    /// Writes the record first. After a crash between the two steps, entries below the record remain and are never read.
    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        self.recent().purge_to(upto.index);
        let bytes = codec::log_id(&upto).encode_to_vec();
        self.blocking(move |engine| {
            engine.put_record(record::PURGED, &bytes, true)?;
            faults::point("raft.purge.recorded");
            engine.purge_to(upto.index)
        })
        .await
    }
}

/// The span of an entry of a traced call, from its append until it is synced.
fn span(entry: &Entry) -> Span {
    let envelope = match &entry.payload {
        Payload::Normal(proposed) => Envelope::decode(&proposed.0).ok(),
        Payload::Blank | Payload::Membership(_) => None,
    };
    envelope
        .map_or_else(Span::none, |envelope| telemetry::below(&envelope.traceparent, || telemetry::span!("write log")))
}

/// Converts a range to its first index and its exclusive end.
fn bounds(range: &impl RangeBounds<u64>) -> (u64, u64) {
    let first = match range.start_bound() {
        Bound::Included(first) => *first,
        Bound::Excluded(before) => before + 1,
        Bound::Unbounded => 0,
    };
    let end = match range.end_bound() {
        Bound::Included(last) => last + 1,
        Bound::Excluded(end) => *end,
        Bound::Unbounded => u64::MAX,
    };
    (first, end)
}
