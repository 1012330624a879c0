//! Takes damaged blocks out of the index, and later out of the files.
//!
//! Damaged bytes stay in place until blocks from a peer replace them or the loss is accepted. Then they move to a file
//! beside the trails: they may be evidence, or partly readable.

use super::{Entry, Store};
use crate::archive::{read_or_empty, remove_if_exists};
use crate::sync::{replace, sync_directory};
use std::io;

impl Store {
    /// Makes a hole of a block.
    pub(crate) fn drop_from_index(&mut self, number: u64) {
        let Some(file) = self.entry(number).map(|entry| entry.file) else { return };
        self.ledger.signed = self.signed();
        self.damaged_files.insert(file);
        self.entries.retain(|entry| entry.number != number);
        self.update_ranges();
    }

    /// Makes holes of the files that somebody has deleted.
    pub(crate) fn drop_deleted_files(&mut self) {
        self.drop_deleted_excerpts();
        let mut files: Vec<u64> = self.entries.iter().map(|entry| entry.file).collect();
        files.dedup();
        for file in files {
            if self.path(file).try_exists().is_ok_and(|exists| !exists) {
                tracing::warn!(path = %self.path(file).display(), "a file of an audit trail was deleted");
                self.ledger.signed = self.signed();
                self.entries.retain(|entry| entry.file != file);
                self.update_ranges();
            }
        }
    }

    /// Saves the ledger, and cleans the damaged files if no hole is left.
    pub(crate) fn settle(&mut self) -> io::Result<()> {
        if self.ledger.holes(&self.blocks).is_empty() { self.clean_damaged_files() } else { self.save_ledger() }
    }

    /// Leaves only files that have one run of intact blocks.
    pub(super) fn clean_damaged_files(&mut self) -> io::Result<()> {
        // From now on, only the ledger shows that a last block is missing.
        self.save_ledger()?;
        while let Some(&file) = self.damaged_files.last() {
            self.split(file)?;
            self.damaged_files.remove(&file);
        }
        self.set_damaged_excerpts_aside()
    }

    /// Writes each run of a damaged file to a file of its own.
    fn split(&mut self, file: u64) -> io::Result<()> {
        std::fs::create_dir_all(&self.directory)?;
        let content = read_or_empty(&self.path(file))?;
        let of_file = self.entries.iter().filter(|entry| entry.file == file);
        let (kept, cut_off): (Vec<Entry>, Vec<Entry>) = of_file.partition(|entry| entry.end() <= content.len() as u64);
        for entry in cut_off {
            self.drop_from_index(entry.number);
        }
        self.save_ledger()?;
        self.set_aside(file, &content, kept.clone())?;

        // The run that overwrites the file comes last, so that a crash loses no block.
        let mut runs: Vec<&[Entry]> = kept.chunk_by(|one, next| one.number + 1 == next.number).collect();
        runs.sort_by_key(|run| run[0].number == file);
        for run in runs {
            self.write_run(run, &content)?;
        }

        if self.entries.iter().all(|entry| entry.file != file) {
            remove_if_exists(&self.path(file))?;
        }
        sync_directory(&self.directory)
    }

    fn write_run(&mut self, run: &[Entry], content: &[u8]) -> io::Result<()> {
        let file = run[0].number;
        let blocks: Vec<&[u8]> = run.iter().map(|entry| &content[entry.span()]).collect();
        replace(&self.path(file), &blocks.concat())?;

        let start = self.entries_below(file).len();
        let mut offset = 0;
        for entry in &mut self.entries[start..start + run.len()] {
            entry.file = file;
            entry.offset = offset;
            offset = entry.end();
        }
        Ok(())
    }

    /// Saves the bytes of a file that belong to none of its intact blocks.
    pub(super) fn set_aside(&self, file: u64, content: &[u8], mut intact: Vec<Entry>) -> io::Result<()> {
        intact.sort_by_key(|entry| entry.offset);
        let mut damaged = Vec::new();
        let mut position = 0;
        for span in intact.iter().map(Entry::span) {
            damaged.extend_from_slice(&content[position..span.start]);
            position = span.end;
        }
        damaged.extend_from_slice(&content[position..]);
        if damaged.is_empty() {
            return Ok(());
        }

        let hash = hex::encode(&crypto::sha256(&damaged)[..4]);
        let path = self.root().join(format!("damaged-{}-{file}-{hash}", self.name));
        replace(&path, &damaged)?;
        tracing::warn!(path = %path.display(), "moved damaged bytes out of an audit trail");
        Ok(())
    }
}
