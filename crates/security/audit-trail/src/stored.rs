//! Reads what a node has for the number of a block: that block, or the excerpt that stands for it.

use crate::block::Block;
use crate::excerpt::Content;
use crate::store::Store;
use crate::{Archive, PublicKey, TrailName};
use std::io;

/// An intact block or excerpt.
pub(crate) struct Stored {
    pub block: Block,
    /// The first and the last block that readers take from it.
    pub first: u64,
    pub last: u64,
}

impl Stored {
    pub(crate) fn decode(&self) -> io::Result<Content> {
        Content::decode(&self.block, self.first..=self.last)
    }
}

impl Archive {
    /// Returns `None` for a hole. Damage becomes one. The signature is checked only if there are `keys`.
    pub(crate) fn stored(&self, trail: &TrailName, number: u64, keys: &[PublicKey]) -> io::Result<Option<Stored>> {
        if let Some(stored) = self.trails()[trail].read(number, keys)? {
            return Ok(Some(stored));
        }

        // Read again, because another reader may have found the damage, and a peer replaced the block.
        let mut trails = self.trails_mut();
        let store = self.store_in(&mut trails, trail)?;
        if let Some(stored) = store.read(number, keys)? {
            return Ok(Some(stored));
        }

        if let Some(part) = store.excerpts.at(number) {
            store.drop_excerpt(part.layer);
        } else if store.entry(number).is_some() {
            tracing::warn!(%trail, block = number, "a block of an audit trail is damaged");
            store.drop_from_index(number);
        }
        Ok(None)
    }
}

impl Store {
    fn read(&self, number: u64, keys: &[PublicKey]) -> io::Result<Option<Stored>> {
        let Some(part) = self.excerpts.at(number) else {
            return Ok(self.read_block(number, keys)?.map(|block| Stored { block, first: number, last: number }));
        };
        Ok(self.read_excerpt(part.layer, keys)?.map(|block| Stored { block, first: part.first, last: part.last }))
    }
}
