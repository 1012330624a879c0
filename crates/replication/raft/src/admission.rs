//! Decides which commands a leader appends while disk space is low. Apply knows nothing of it, so the nodes cannot diverge.
//!
//! Accounts that grow fast are rejected first. When the disks are full, only deletions, revocations and the cluster's own
//! commands may use the reserve. With enough space, no command is examined.

use crate::consensus::WriteFailure;
use crate::disk_space::{WriteCheck, combined_budget};
use crate::growth_limit::{Fill, GrowthLimit};
use crate::limits::{ABOVE_SHARE_GROWTH, LONG_LOG_WRITES, RESERVE_GROWTH_MAX, SMALL_GROWTH_MAX};
use crate::{DiskBudget, DiskSpace, Node, Role};
use state_machine::{AccountId, Envelope, Growth, Purpose, Replica as _, View, event_log, kind, stored_bytes};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// The limits of each account while disk space is low. The default has none.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Shortage {
    /// `None` while no account's growth is limited.
    pub fill: Option<Fill>,
    /// True if large writers have to slow down until a log is purged. Overwrites fill the log without any growth.
    pub is_log_long: bool,
}

/// The limits, and what the accounts have used of them.
#[derive(Default)]
pub(crate) struct Admission {
    is_log_long: bool,
    growth: GrowthLimit,
    data_written: Meter,
    /// Counted apart, so that a flood of data does not delay the account's revocations.
    others_written: Meter,
    grown_above_share: Meter,
}

/// The bytes that each account gets in each period.
#[derive(Clone, Copy)]
pub(crate) struct Allowance {
    pub(crate) bytes: u64,
    pub(crate) period: Duration,
}

/// The bytes that the accounts have taken in the current period.
#[derive(Default)]
struct Meter {
    period_ends_at: Option<Instant>,
    taken: BTreeMap<AccountId, u64>,
}

impl Meter {
    /// Counts a command, unless the account has used up its allowance. The first one of a period may have any size.
    fn take(
        &mut self,
        allowance: Allowance,
        account: &AccountId,
        bytes: u64,
        now: Instant,
    ) -> Result<(), WriteFailure> {
        if self.period_ends_at.is_none_or(|end| now >= end) {
            self.period_ends_at = Some(now + allowance.period);
            self.taken.clear();
        }

        let taken = self.taken.entry(account.clone()).or_default();
        if *taken >= allowance.bytes {
            return Err(WriteFailure::AboveShare);
        }
        *taken += bytes;
        Ok(())
    }
}

impl Node {
    /// Sets the budget of this node's disk. Returns that of the cluster on a leader, and else `own`.
    pub fn report_disk_budget(&self, own: DiskBudget) -> DiskBudget {
        let spaces = &self.connections.disk_spaces;
        spaces.set_budget(own);

        let observed = self.consensus.observed();
        let now = observed.borrow();
        if now.role != Role::Leader {
            return own;
        }
        let me = self.id().0;
        let live = now.voters.iter().filter(|id| **id == me || self.connections.clocks.hears(**id));
        let disks: Vec<_> = live.map(|id| spaces.of(me, *id)).collect();
        combined_budget(&disks, now.voters.len() / 2 + 1)
    }

    /// Sets the limits that this node enforces while it leads.
    pub fn set_shortage(&self, shortage: Shortage) {
        let mut admission = self.admission();
        admission.is_log_long = shortage.is_log_long;
        admission.growth.measure(shortage.fill);
    }

    /// Checks that there is space for a command. On the leader.
    pub(crate) fn admit(&self, envelope: &Envelope) -> Result<(), WriteFailure> {
        let (is_growth_limited, is_log_long) = {
            let admission = self.admission();
            (admission.growth.is_active(), admission.is_log_long)
        };
        let mut space = self.check_disk_space(DiskSpace::Enough);
        if space == WriteCheck::Allowed && !is_growth_limited && !is_log_long {
            return Ok(());
        }

        let view = self.local();
        let growth = self.growth(envelope, &*view);
        if space == WriteCheck::Nowhere && may_use_reserve(&growth) {
            space = self.check_disk_space(DiskSpace::Low);
        }
        match space {
            WriteCheck::Allowed => {}
            // The caller retries, until this leader has handed over or has heard its peers.
            WriteCheck::Elsewhere | WriteCheck::Unsure => return Err(WriteFailure::NotLeading),
            WriteCheck::Nowhere => return Err(WriteFailure::DiskFull),
        }

        let proposal = &envelope.proposal;
        let caller = proposal.account().filter(|_| proposal.kind != kind::OPERATOR_CALL);
        let is_data = growth.purpose == Purpose::Storage;
        if caller.is_none() && !is_data {
            return Ok(());
        }

        if is_growth_limited {
            self.check_growth(&growth, &*view)?;
        }
        // Data from another Region has no caller.
        let writer = caller.or(growth.accounts.first().map(|(account, _)| account));
        let Some(writer) = writer.filter(|_| is_log_long) else { return Ok(()) };
        let mut admission = self.admission();
        let meter = if is_data { &mut admission.data_written } else { &mut admission.others_written };
        meter.take(LONG_LOG_WRITES, writer, proposal.body.len() as u64, Instant::now())
    }

    /// Rejects data beyond the limit. A new policy may be a revocation, so it is only slowed.
    fn check_growth(&self, growth: &Growth, view: &dyn View) -> Result<(), WriteFailure> {
        for (account, added) in &growth.accounts {
            let Some(stored) = stored_bytes::of(view, account) else { continue };
            let size = stored + event_log::bytes_of(view, account);
            if self.admission().growth.admit(account, size, *added, Instant::now()) {
                continue;
            }
            if growth.purpose == Purpose::Storage {
                return Err(WriteFailure::AboveShare);
            }
            if *added > SMALL_GROWTH_MAX {
                self.admission().grown_above_share.take(ABOVE_SHARE_GROWTH, account, *added, Instant::now())?;
            }
        }
        Ok(())
    }

    /// The proposer has run the command, but a new leader's tables can lag behind its. A command that fails here is an ordinary write.
    fn growth(&self, envelope: &Envelope, view: &dyn View) -> Growth {
        match catch_unwind(AssertUnwindSafe(|| self.parts.machine.growth(envelope, view))) {
            Ok(Ok(growth)) => growth,
            Ok(Err(_)) | Err(_) => Growth { purpose: Purpose::Storage, accounts: Vec::new() },
        }
    }

    fn admission(&self) -> MutexGuard<'_, Admission> {
        self.admission.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn may_use_reserve(growth: &Growth) -> bool {
    match growth.purpose {
        Purpose::Storage | Purpose::Message => false,
        Purpose::Upkeep => added_bytes(growth) <= RESERVE_GROWTH_MAX,
        Purpose::Withdrawal => true,
    }
}

fn added_bytes(growth: &Growth) -> u64 {
    growth.accounts.iter().map(|(_, bytes)| bytes).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_log_slows_only_the_large_writer() {
        let large: AccountId = "111111111111".parse().unwrap();
        let small: AccountId = "222222222222".parse().unwrap();
        let mut meter = Meter::default();
        let mut takes = |account, bytes, now| meter.take(LONG_LOG_WRITES, account, bytes, now).is_ok();
        let now = Instant::now();
        assert!(takes(&large, 2 * LONG_LOG_WRITES.bytes, now));
        assert!(!takes(&large, 1, now));
        assert!(takes(&small, 1, now));
        assert!(takes(&large, 1, now + LONG_LOG_WRITES.period));
    }
}
