//! The excerpts of a trail, one in each file.
//!
//! Each node deletes records by itself, so excerpts can overlap blocks and each other. They lie in layers, and readers
//! see the highest that has a block's number. Blocks are layer 0. The node's own excerpts go on top, and replace what
//! they hide. Those of peers go to the bottom, so they only fill holes. A wholly hidden file is deleted.

use super::parts::Part;
use super::{Store, is_damage, short_hash};
use crate::archive::{read_or_empty, remove_if_exists};
use crate::block::{Block, Head};
use crate::sync::replace;
use crate::{Period, PublicKey, Ranges};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufReader};
use std::path::{Path, PathBuf};

const SUFFIX: &str = ".excerpt";

/// The index of a trail's excerpts.
#[derive(Default)]
pub(crate) struct Excerpts {
    /// By layer.
    intact: BTreeMap<i64, Excerpt>,
    damaged: BTreeSet<i64>,
    /// What readers see of them, in the order of blocks.
    pub visible: Vec<Part>,
}

struct Excerpt {
    whole: Part,
    /// As [`crate::Extent::length`].
    length: u64,
    hash: Option<u64>,
}

impl Excerpt {
    fn new(layer: i64, head: &Head) -> Option<Self> {
        let header = &head.header;
        let extent = header.excerpt?;
        let bytes = head.length.saturating_add(header.bytes);
        let whole =
            Part { layer, first: extent.first, last: header.number, bytes, times: header.times().map(Period::from) };
        Some(Self { whole, length: extent.length, hash: short_hash(&head.link().sha256) })
    }
}

/// Who has made an excerpt.
#[derive(Clone, Copy)]
pub(crate) enum Origin {
    Own,
    Peer,
}

impl Excerpts {
    /// Signatures are checked only if there are `keys`.
    pub(super) fn load(directory: &Path, keys: &[PublicKey]) -> io::Result<Self> {
        let mut excerpts = Self::default();
        for (layer, path) in excerpt_files(directory)? {
            let head = super::load::try_read_head(&mut BufReader::new(File::open(path)?))?;
            if let Some(excerpt) = head.filter(|head| head.passes(keys)).and_then(|head| Excerpt::new(layer, &head)) {
                excerpts.intact.insert(layer, excerpt);
            } else {
                excerpts.damaged.insert(layer);
            }
        }
        Ok(excerpts)
    }

    /// The visible part that stands for a block.
    pub(crate) fn at(&self, number: u64) -> Option<Part> {
        self.first_from(number).filter(|part| part.first <= number)
    }

    /// The first visible part that reaches up to `number`.
    pub(crate) fn first_from(&self, number: u64) -> Option<Part> {
        self.visible.get(self.visible.partition_point(|part| part.last < number)).copied()
    }

    /// The highest block below `number` that an excerpt stands for.
    pub(crate) fn below(&self, number: u64) -> Option<u64> {
        let earlier = &self.visible[..self.visible.partition_point(|part| part.first < number)];
        earlier.last().map(|part| part.last.min(number - 1))
    }

    /// Length of the records of a layer before compression, in bytes.
    pub(crate) fn length(&self, layer: i64) -> u64 {
        self.intact[&layer].length
    }

    pub(super) fn first(&self) -> Option<u64> {
        self.intact.values().map(|excerpt| excerpt.whole.first).min()
    }

    pub(super) fn bytes(&self) -> u64 {
        self.intact.values().map(|excerpt| excerpt.whole.bytes).sum()
    }

    /// Finds the visible parts above block `deleted`, and adds them to `blocks`.
    pub(super) fn lay_over(&mut self, blocks: &mut Ranges, deleted: u64) {
        self.visible.clear();
        let mut hidden = Ranges::span(0, deleted);
        for Excerpt { whole, .. } in self.intact.values().rev() {
            let uncovered = Ranges::span(whole.first, whole.last).without(&hidden);
            let visible = if whole.layer < 0 { uncovered.without(blocks) } else { uncovered };
            self.visible.extend(visible.runs().map(|(first, last)| Part { first, last, ..*whole }));
            hidden.insert(whole.first, whole.last);
        }

        self.visible.sort_by_key(|part| part.first);
        for part in &self.visible {
            blocks.insert(part.first, part.last);
        }
    }
}

impl Store {
    /// Stores an excerpt, and deletes the files that it replaces. Durable on return.
    pub(crate) fn insert_excerpt(&mut self, block: &Block, origin: Origin) -> io::Result<()> {
        let layers = self.excerpts.intact.keys().chain(&self.excerpts.damaged).copied();
        let layer = match origin {
            Origin::Own => layers.fold(0, i64::max) + 1,
            Origin::Peer => layers.fold(0, i64::min) - 1,
        };
        let excerpt = Excerpt::new(layer, &block.head).expect("callers pass an excerpt");
        let journals: Vec<u64> =
            self.journals.iter().copied().filter(|number| excerpt.whole.contains(*number)).collect();

        self.save_ledger()?;
        fs::create_dir_all(&self.directory)?;
        replace(&self.excerpt_path(layer), &block.encoded)?;
        self.excerpts.intact.insert(layer, excerpt);

        self.remove_unused_files(self.ledger.deleted)?;
        journals.into_iter().try_for_each(|journal| self.remove_journal(journal))
    }

    /// As [`Self::read_block`], for the excerpt of a visible part.
    pub(crate) fn read_excerpt(&self, layer: i64, keys: &[PublicKey]) -> io::Result<Option<Block>> {
        let encoded = match fs::read(self.excerpt_path(layer)) {
            Err(cause) if is_damage(&cause) => return Ok(None),
            read => read?,
        };
        let hash = self.excerpts.intact[&layer].hash;
        Ok(Block::parse(encoded)
            .filter(|block| short_hash(&block.head.link().sha256) == hash && block.head.passes(keys)))
    }

    /// Makes a hole of an excerpt.
    pub(crate) fn drop_excerpt(&mut self, layer: i64) {
        tracing::warn!(path = %self.excerpt_path(layer).display(), "an excerpt of an audit trail is damaged or deleted");
        self.ledger.signed = self.signed();
        self.excerpts.intact.remove(&layer);
        self.excerpts.damaged.insert(layer);
        self.update_ranges();
    }

    pub(super) fn drop_deleted_excerpts(&mut self) {
        let is_deleted = |layer: &i64| self.excerpt_path(*layer).try_exists().is_ok_and(|exists| !exists);
        let deleted: Vec<i64> = self.excerpts.intact.keys().copied().filter(is_deleted).collect();
        for layer in deleted {
            self.drop_excerpt(layer);
        }
    }

    pub(super) fn set_damaged_excerpts_aside(&mut self) -> io::Result<()> {
        while let Some(&layer) = self.excerpts.damaged.last() {
            let path = self.excerpt_path(layer);
            self.set_aside(layer.unsigned_abs(), &read_or_empty(&path)?, Vec::new())?;
            remove_if_exists(&path)?;
            self.excerpts.damaged.remove(&layer);
        }
        Ok(())
    }

    /// Deletes the excerpts of which nothing above block `deleted` is visible.
    pub(super) fn remove_unused_excerpts(&mut self, deleted: u64) -> io::Result<()> {
        self.excerpts.visible.retain(|part| part.last > deleted);
        let used: BTreeSet<i64> = self.excerpts.visible.iter().map(|part| part.layer).collect();
        let unused: Vec<i64> = self.excerpts.intact.keys().copied().filter(|layer| !used.contains(layer)).collect();
        for layer in unused {
            remove_if_exists(&self.excerpt_path(layer))?;
            self.excerpts.intact.remove(&layer);
        }
        Ok(())
    }

    fn excerpt_path(&self, layer: i64) -> PathBuf {
        self.directory.join(format!("layer{layer}{SUFFIX}"))
    }
}

/// The paths of a trail's excerpts, by layer.
pub(crate) fn excerpt_files(directory: &Path) -> io::Result<BTreeMap<i64, PathBuf>> {
    let entries = match fs::read_dir(directory) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => return Ok(BTreeMap::new()),
        entries => entries?,
    };

    let mut files = BTreeMap::new();
    for entry in entries {
        let name = entry?.file_name();
        let layer: Option<i64> =
            name.to_str().and_then(|name| name.strip_prefix("layer")?.strip_suffix(SUFFIX)?.parse().ok());
        files.extend(layer.map(|layer| (layer, directory.join(name))));
    }
    Ok(files)
}
