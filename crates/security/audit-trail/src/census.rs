//! Counts the bytes of each claim in each part of the trails, and decides how many of them exceed their share.
//!
//! The counts come from the files, so a restart loses nothing. A node counts only once its trails are full.

use crate::claim::{Claim, Payer};
use crate::limits::SHARE_SLACK_DIVISOR;
use crate::prices::Prices;
use crate::store::Part;
use crate::{Archive, TrailName};
use std::collections::BTreeMap;
use std::io;

/// A number of bytes on disk for each claim.
pub(crate) type Usage = BTreeMap<Claim, u64>;

/// The counts of earlier calls of [`Archive::share_space`], so that each block is counted once.
#[derive(Default)]
pub struct Census {
    parts: BTreeMap<PartId, Count>,
    /// Thousands of parts can each have a thousand claims, so they name them by their index here.
    claims: Vec<Claim>,
    indexes: BTreeMap<Claim, u32>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PartId {
    trail: TrailName,
    layer: i64,
    first: u64,
}

struct Count {
    /// The last block that was counted.
    last: u64,
    charges: Vec<Charge>,
}

/// The bytes of one claim in one part.
struct Charge {
    /// An index into [`Census::claims`].
    claim: u32,
    bytes: u32,
}

/// The bytes of a claim beyond its share.
pub(crate) struct Excess {
    pub bytes: u64,
    /// This many more may be deleted with them, so that the next few calls do not cause another rewrite of the file.
    pub slack: u64,
}

impl PartId {
    fn of(trail: &TrailName, part: &Part) -> Self {
        Self { trail: trail.clone(), layer: part.layer, first: part.first }
    }
}

impl Census {
    /// Counts what is new, and forgets what is gone.
    pub(crate) fn update(&mut self, archive: &Archive, is_cancelled: &dyn Fn() -> bool) -> io::Result<()> {
        let mut previous = std::mem::take(&mut self.parts);
        for trail in archive.names() {
            let parts = archive.trails()[&trail].parts();
            for part in parts.iter().take_while(|_| !is_cancelled()) {
                let id = PartId::of(&trail, part);
                let count = match previous.remove(&id) {
                    Some(count) if count.last == part.last => count,
                    // The last file of a trail grows.
                    Some(count) if count.last < part.last && part.layer == 0 => {
                        self.count(archive, &trail, count, part.last)?
                    }
                    _ => self.count(archive, &trail, Count { last: part.first - 1, charges: Vec::new() }, part.last)?,
                };
                self.parts.insert(id, count);
            }
        }
        Ok(())
    }

    /// Continues a count up to block `last`.
    fn count(&mut self, archive: &Archive, trail: &TrailName, mut count: Count, last: u64) -> io::Result<Count> {
        let mut usage: Usage = self.entries(&count).collect();
        while count.last < last {
            let Some(stored) = archive.stored(trail, count.last + 1, &[])? else { break };
            let content = stored.decode()?;
            for (claim, bytes) in Prices::of(&stored, &content).of_claims() {
                *usage.entry(claim).or_default() += bytes;
            }
            count.last = stored.last;
        }

        let mut charges = Vec::with_capacity(usage.len());
        for (claim, bytes) in usage {
            charges.push(Charge { claim: self.index(claim), bytes: u32::try_from(bytes).unwrap_or(u32::MAX) });
        }
        Ok(Count { last: count.last, charges })
    }

    fn index(&mut self, claim: Claim) -> u32 {
        *self.indexes.entry(claim).or_insert_with(|| {
            self.claims.push(claim);
            self.claims.len() as u32 - 1
        })
    }

    fn entries(&self, count: &Count) -> impl Iterator<Item = (Claim, u64)> {
        count.charges.iter().map(|charge| (self.claims[charge.claim as usize], u64::from(charge.bytes)))
    }

    /// The bytes of all claims.
    pub(crate) fn bytes(&self) -> u64 {
        self.parts.values().flat_map(|count| &count.charges).map(|charge| u64::from(charge.bytes)).sum()
    }

    /// The bytes of each claim in a part. Nothing if it has not been counted.
    pub(crate) fn usage(&self, trail: &TrailName, part: &Part) -> impl Iterator<Item = (Claim, u64)> {
        self.parts.get(&PartId::of(trail, part)).into_iter().flat_map(|count| self.entries(count))
    }

    /// Shares `capacity` among the payers, and the share of each among its claims. So a flood does
    /// not displace an owner's record of an earlier call by the same caller.
    pub(crate) fn excesses(&self, capacity: u64) -> BTreeMap<Claim, Excess> {
        let mut totals = vec![0; self.claims.len()];
        for charge in self.parts.values().flat_map(|count| &count.charges) {
            totals[charge.claim as usize] += u64::from(charge.bytes);
        }
        let mut payers: BTreeMap<Payer, Usage> = BTreeMap::new();
        for (claim, bytes) in self.claims.iter().zip(totals) {
            payers.entry(claim.payer).or_default().insert(*claim, bytes);
        }

        let payer_share = fair_share::share(capacity, payers.values().map(|usage| usage.values().sum::<u64>()));
        let mut excesses = BTreeMap::new();
        for usage in payers.into_values() {
            let share = fair_share::share(payer_share, usage.values().copied());
            for (claim, bytes) in usage.into_iter().filter(|(_, bytes)| *bytes > share) {
                excesses.insert(claim, Excess { bytes: bytes - share, slack: share / SHARE_SLACK_DIVISOR });
            }
        }
        excesses
    }
}
