//! Compares the accounts' bytes with the disks. Raises the alert, and sets the limits that a leader enforces.

use super::grace::Grace;
use super::grower::{Accounts, Grower};
use super::{budget, reclaim};
use crate::base::limits;
use crate::state::member::Member;
use node_base::pace;
use node_base::problems::Problem;
use node_disk::space::{Room, Space};
use raft::{DiskBudget, Fill, Shortage};
use state_machine::event_log::{self, DropOldEvents};
use state_machine::{Replica as _, RequestId, View, stored_bytes};
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use store::DiskUsage;
use tokio::sync::watch;
use tokio::time::Instant;

/// The database on its disk, in bytes.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Measurement {
    /// The size to which it can grow, plus what compression saves.
    pub(super) room: u64,
    pub(super) files: DiskUsage,
    /// The bytes of all accounts, or an estimate until they are counted.
    pub(super) stored: u64,
}

#[derive(Default)]
struct Watch {
    recent_rooms: VecDeque<u64>,
    /// `None` until their bytes are counted.
    accounts: Option<Accounts>,
    /// The applied index at which `accounts` was read.
    read_at: Option<u64>,
    grower: Grower,
    /// The least size of the log since the node started.
    shortest_log: Option<u64>,
    grace: Grace,
    shortage: Shortage,
}

/// Runs until the node stops.
pub(crate) async fn run(member: Arc<Member>, space: Space) {
    let (sender, receiver) = watch::channel(Measurement::default());
    tokio::join!(
        member.stop.run_until_cancelled(keep_measuring(&member, &space, sender)),
        reclaim::run(&member, &space, receiver),
    );
}

async fn keep_measuring(member: &Member, space: &Space, measurements: watch::Sender<Measurement>) {
    let mut watch = Watch::default();
    loop {
        // Without a measurement, the last limits stay.
        let Some((files, room)) = measure(member, space) else {
            pace::sleep(node_disk::limits::AMPLE_SPACE_INTERVAL).await;
            continue;
        };
        measurements.send_replace(watch.update(member, files, room));

        if let Some(command) = watch.events_to_drop(member) {
            let id = RequestId(crypto::random_bytes());
            if let Err(cause) = state_machine::propose(&*member.node, id, Vec::new(), command).await {
                tracing::debug!(%cause, "failed to drop old events");
            }
        }
        pace::sleep(room.check_interval).await;
    }
}

fn measure(member: &Member, space: &Space) -> Option<(DiskUsage, Room)> {
    let files = member.engine.disk_usage();
    let files = files.inspect_err(|cause| tracing::warn!(%cause, "failed to measure the database")).ok()?;
    Some((files, space.room(files.total)?))
}

/// The size of the rows, judged by the files. Unlike the tables, the snapshot reports its uncompressed size.
pub(super) fn estimate_stored(member: &Member, files: DiskUsage) -> u64 {
    // Raft reports errors of the disk.
    let snapshot = member.engine.current_snapshot().ok().flatten();
    files.tables.max(snapshot.map_or(0, |snapshot| snapshot.bytes))
}

impl Watch {
    fn update(&mut self, member: &Member, files: DiskUsage, measured: Room) -> Measurement {
        let applied = member.node.status().applied;
        if self.read_at != applied {
            self.accounts = read_accounts(&*member.node.local());
            self.read_at = applied;
        }
        let counted = self.accounts.as_ref().map(|accounts| accounts.values().sum());
        let stored = counted.unwrap_or_else(|| estimate_stored(member, files));
        let saved = budget::saved_by_compression(stored, files.tables, measured.memtables);

        self.recent_rooms.truncate(limits::ROOM_MEASUREMENTS - 1);
        self.recent_rooms.push_front(measured.database);
        let room = self.recent_rooms.iter().copied().fold(0, u64::max) + saved;
        let log_max = budget::log_max(room, stored);

        member.audit.room.store(budget::audit_room(measured.database_max + saved, stored), Ordering::Relaxed);
        // Unlike the files of other programs, the audit trails limit the cluster even if only this disk is too small for them.
        let room_max = measured.database_max.saturating_sub(member.audit.measured_bytes.load(Ordering::Relaxed));
        let own = DiskBudget {
            capacity: budget::capacity(room),
            capacity_max: budget::capacity(room_max + saved),
            is_log_long: budget::is_log_long(self.log_growth(files.log), log_max),
        };
        let cluster = member.node.report_disk_budget(own);
        let capacity = own.capacity.min(cluster.capacity);
        metrics::gauge!("lockstep_disk_capacity_bytes").set(capacity as f64);
        self.grace = self.grace.next(counted, capacity, Instant::now());

        let fill = Fill { stored, capacity: cluster.capacity };
        if let Some(accounts) = &self.accounts {
            // An account adds its daily growth before it is rejected, so it has then made the latest step.
            self.grower.observe(accounts, Fill { stored, capacity }.daily_growth() / 2, capacity);
        }

        let is_purge_late = cluster.is_log_long || budget::is_purge_late(files.log, log_max);
        member.problems.set(Problem::LowSpace, self.describe(stored, capacity, is_purge_late));

        let is_limited = budget::is_low(capacity, stored) && self.grace == Grace::Over;
        self.shortage = Shortage { fill: is_limited.then_some(fill), is_log_long: cluster.is_log_long };
        member.node.set_shortage(self.shortage);
        Measurement { room, files, stored }
    }

    /// The log without what it had at the start. An earlier release leaves a long one, whose purge must not slow anybody.
    fn log_growth(&mut self, log: u64) -> u64 {
        let shortest = self.shortest_log.map_or(log, |shortest| shortest.min(log));
        self.shortest_log = Some(shortest);
        log - shortest
    }

    fn describe(&self, stored: u64, capacity: u64, is_purge_late: bool) -> Option<String> {
        const ADVICE: &str = "lockstep operator account list --details";
        if !budget::is_low(capacity, stored) {
            return is_purge_late
                .then(|| format!("disk space is low: the log grows faster than it is purged: {ADVICE}"));
        }

        let cause = match (&self.accounts, self.grower.account()) {
            (None, _) => "Their bytes are not counted yet, so none is limited".to_owned(),
            (Some(_), None) => "They have hardly grown since this node started".to_owned(),
            (Some(_), Some(account)) => format!("The latest growth is that of {account}"),
        };
        Some(format!(
            "disk space is low: the accounts store {} of {} MiB. {cause}: {ADVICE}",
            stored >> 20,
            capacity >> 20
        ))
    }

    /// No call deletes events. So the leader drops the old ones of the account that grows, if they take a large part of the capacity.
    fn events_to_drop(&self, member: &Member) -> Option<DropOldEvents> {
        let fill = self.shortage.fill.filter(|fill| fill.stored >= fill.capacity)?;
        let bytes_max = fill.capacity / limits::KEPT_EVENTS_DIVISOR;
        if member.node.leader() != Some(member.node.id()) {
            return None;
        }

        let command = DropOldEvents { account: self.grower.account()?.to_string(), bytes_max };
        command.has_effect(member.time(), &*member.node.local()).then_some(command)
    }
}

fn read_accounts(view: &dyn View) -> Option<Accounts> {
    let mut accounts: Accounts = stored_bytes::all(view)?.into_iter().collect();
    for (account, bytes) in event_log::bytes_by_account(view) {
        *accounts.entry(account).or_default() += bytes;
    }
    Some(accounts)
}
