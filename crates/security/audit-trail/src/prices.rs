//! Divides the size of a block or excerpt among its records.
//!
//! Each claim pays in proportion to what its records compress to by themselves. By length alone, ordinary records would
//! pay for a flood of random bytes in the same blocks, and then be deleted for it.

use crate::claim::Claim;
use crate::excerpt::Content;
use crate::stored::Stored;
use std::collections::BTreeMap;

/// What the claims of one block pay.
pub(crate) struct Prices(BTreeMap<Claim, Price>);

struct Price {
    /// The claim's part of the block.
    stored_bytes: u64,
    /// The length of its records.
    record_bytes: u64,
}

impl Prices {
    pub(crate) fn of(stored: &Stored, content: &Content) -> Self {
        let mut claims: BTreeMap<Claim, Vec<&[u8]>> = BTreeMap::new();
        for (_, record) in content.records() {
            claims.entry(Claim::of(record)).or_default().push(record);
        }

        let is_shared = claims.len() > 1;
        let weights: Vec<u64> =
            claims.values().map(|records| if is_shared { compressed_bytes(records) } else { 1 }).collect();
        let total_weight: u64 = weights.iter().sum();
        let total_bytes = visible_bytes(stored, content);

        let mut prices = BTreeMap::new();
        for ((claim, records), weight) in claims.into_iter().zip(weights) {
            let stored_bytes = (total_bytes * weight).div_ceil(total_weight);
            let record_bytes = records.iter().map(|record| record.len() as u64).sum();
            prices.insert(claim, Price { stored_bytes, record_bytes });
        }
        Self(prices)
    }

    /// The bytes that each claim pays.
    pub(crate) fn of_claims(&self) -> impl Iterator<Item = (Claim, u64)> {
        self.0.iter().map(|(claim, price)| (*claim, price.stored_bytes))
    }

    /// The length of those records of a claim that pay `bytes` together. It can exceed that of all its records.
    pub(crate) fn length_for(&self, claim: Claim, bytes: u64) -> u64 {
        let price = &self.0[&claim];
        bytes.saturating_mul(price.record_bytes).div_ceil(price.stored_bytes.max(1))
    }
}

fn compressed_bytes(records: &[&[u8]]) -> u64 {
    lz4_flex::block::compress(&records.concat()).len() as u64
}

/// The hidden part of an excerpt counts for nobody.
fn visible_bytes(stored: &Stored, content: &Content) -> u64 {
    let bytes = stored.block.encoded.len() as u64;
    match stored.block.head.header.excerpt {
        Some(extent) => (bytes * content.lines.len() as u64).div_ceil(extent.length.max(1)),
        None => bytes,
    }
}
