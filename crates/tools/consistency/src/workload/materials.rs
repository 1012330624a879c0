//! Checks the rotations of keys, without a permission to list them.
//!
//! A rotation replaces every material that was described before it began. So no later DescribeKey may name one of those.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

/// What a DescribeKey has returned if it breaks that rule.
pub(crate) const REPLACED_MATERIAL: &str = "key material that a rotation had replaced";

/// The material ids of each key.
#[derive(Default)]
pub(super) struct Materials(Mutex<HashMap<u32, OfKey>>);

#[derive(Default)]
struct OfKey {
    /// In the order in which they were first described.
    ids: Vec<String>,
    /// So many of the first ones are replaced.
    replaced: usize,
}

/// What was known of a key when a call began.
#[derive(Clone, Copy)]
pub(super) struct Start {
    key: u32,
    described: usize,
    replaced: usize,
}

impl Materials {
    pub(super) fn begin(&self, key: u32) -> Start {
        self.with(key, |known| Start { key, described: known.ids.len(), replaced: known.replaced })
    }

    /// Records an acknowledged rotation.
    pub(super) fn rotated(&self, start: Start) {
        self.with(start.key, |known| known.replaced = known.replaced.max(start.described));
    }

    /// Records the response of a DescribeKey. Returns false if the material was replaced before the call began.
    pub(super) fn described(&self, start: Start, id: &str) -> bool {
        self.with(start.key, |known| {
            let index = known.ids.iter().position(|known| known == id);
            known.ids.extend(index.is_none().then(|| id.to_owned()));
            index.is_none_or(|index| index >= start.replaced)
        })
    }

    fn with<T>(&self, key: u32, work: impl FnOnce(&mut OfKey) -> T) -> T {
        work(self.0.lock().unwrap_or_else(PoisonError::into_inner).entry(key).or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_material_from_before_a_rotation_is_wrong_after_it() {
        let materials = Materials::default();
        assert!(materials.described(materials.begin(0), "first"));

        let rotation = materials.begin(0);
        let overlapping = materials.begin(0);
        assert!(materials.described(materials.begin(0), "second"));
        materials.rotated(rotation);

        assert!(materials.described(overlapping, "first"));
        assert!(materials.described(materials.begin(0), "second") && materials.described(materials.begin(1), "first"));
        assert!(!materials.described(materials.begin(0), "first"));
    }
}
