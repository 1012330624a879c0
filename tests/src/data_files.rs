//! Finds files in a node's data directory, so that tests can damage them.

use anyhow::{Context as _, Result};
use std::path::{Path, PathBuf};

/// Files in a directory with names like `*.kind` or `kind-*`.
fn files(directory: &Path, kind: &str) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if name.ends_with(&format!(".{kind}")) || name.starts_with(&format!("{kind}-")) {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

/// The file of a kind with the highest number.
pub fn newest(directory: &Path, kind: &str) -> Result<PathBuf> {
    files(directory, kind)?.pop().with_context(|| format!("no {kind} in {}", directory.display()))
}

/// The largest file of a kind.
pub fn largest(directory: &Path, kind: &str) -> Result<PathBuf> {
    let largest = files(directory, kind)?.into_iter().max_by_key(|path| path.metadata().map_or(0, |file| file.len()));
    largest.with_context(|| format!("no {kind} in {}", directory.display()))
}

/// Flips a bit at `1/part` of a file's length.
pub fn flip(path: &Path, part: usize, bit: u8) -> Result<()> {
    let mut bytes = std::fs::read(path)?;
    let at = bytes.len() / part;
    *bytes.get_mut(at).with_context(|| format!("{} is empty", path.display()))? ^= 1 << bit;
    Ok(std::fs::write(path, bytes)?)
}

/// Returns the index of the last synced log entry, from the mark file in the database's directory. The file has two slots,
/// and the newer one counts.
pub fn synced_entry(data: &Path) -> Result<u64> {
    const SLOTS: [usize; 2] = [0, 4096];
    let bytes = std::fs::read(data.join("db/high-water"))?;
    let number = |at: usize| Some(u64::from_be_bytes(bytes.get(at..at + 8)?.try_into().ok()?));
    // A slot starts with two big-endian u64: a count of writes, which is higher in the newer slot, and the index plus 1.
    let newest = SLOTS.into_iter().filter_map(|slot| Some((number(slot)?, number(slot + 8)?))).max();
    newest.and_then(|(_, next)| next.checked_sub(1)).context("a synced entry")
}

/// Every regular file below a directory, sorted.
pub fn all_below(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(all_below(&path)?);
        } else if path.is_file() {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

/// Replaces the directory `to` by a copy of `from`, as an image of a disk does.
pub fn copy_directory(from: &Path, to: &Path) -> Result<()> {
    if to.exists() {
        std::fs::remove_dir_all(to)?;
    }
    let status = std::process::Command::new("cp").arg("-a").arg(from).arg(to).status()?;
    anyhow::ensure!(status.success(), "cp failed");
    Ok(())
}
