//! Invariant I6: no file and no metric contains the marker that is part of every secret value, in any encoding.

use crate::thief::DiskKeys;
use anyhow::{Context as _, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use memchr::memmem::Finder;
use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// Maximum number of passes over a directory in which a running node deletes files.
const PASSES_MAX: usize = 100;

/// Returns the places that contain `marker`: files under `directory`, and the named strings. Secrets must be encrypted
/// beneath the disk keys too, because nodes send each other entries and snapshots without those.
///
/// # Errors
/// If a file cannot be read, because it may contain the marker.
pub fn search(directory: &Path, keys: &DiskKeys, texts: &[(String, Vec<u8>)], marker: &str) -> Result<Vec<String>> {
    let forms = forms(marker.as_bytes());
    let finders: Vec<Finder<'_>> = forms.iter().map(Finder::new).collect();
    let contains_marker = |content: &[u8]| finders.iter().any(|finder| finder.find(content).is_some());

    let mut places = Vec::new();
    read_each(directory, |path, content| {
        if contains_marker(&keys.contents(path, content)) {
            places.push(path.display().to_string());
        }
    })?;
    places.extend(texts.iter().filter(|(_, content)| contains_marker(content)).map(|(name, _)| name.clone()));
    Ok(places)
}

/// Returns the encodings of a secret: plain, hexadecimal, base64 at each offset, and the list of numbers that Debug prints.
pub fn forms(secret: &[u8]) -> Vec<Vec<u8>> {
    let hex: String = secret.iter().map(|byte| format!("{byte:02x}")).collect();
    let debug = format!("{secret:?}");
    let mut forms = vec![
        secret.to_vec(),
        hex.to_uppercase().into_bytes(),
        hex.into_bytes(),
        debug.trim_matches(['[', ']']).as_bytes().to_vec(),
    ];

    for offset in 0..3 {
        // Base64 of the secret after `offset` other bytes, without the characters that depend on those bytes.
        let padded = [vec![0; offset], secret.to_vec()].concat();
        let text = STANDARD.encode(&padded[..padded.len() - padded.len() % 3]);
        forms.push(text.as_bytes()[if offset == 0 { 0 } else { 4 }..].to_vec());
    }
    forms
}

/// Passes every file under a directory to `visit`, with its content.
///
/// A running node may delete a file before it is read, after a rename or a compaction has moved its content to a file that was not
/// listed. So the directory is listed again, until no file is missed.
pub fn read_each(directory: &Path, mut visit: impl FnMut(&Path, Vec<u8>)) -> Result<()> {
    let mut visited = BTreeSet::new();
    for _ in 0..PASSES_MAX {
        let mut is_complete = true;
        for path in files(directory)? {
            if visited.contains(&path) {
                continue;
            }
            let Some(content) = read_unless_deleted(&path)? else {
                is_complete = false;
                continue;
            };
            visit(&path, content);
            visited.insert(path);
        }
        if is_complete {
            return Ok(());
        }
    }
    bail!("files under {} were deleted during each of {PASSES_MAX} passes", directory.display())
}

/// Reads a file. Returns `None` if it does not exist, and fails for any other cause.
pub fn read_unless_deleted(path: &Path) -> Result<Option<Vec<u8>>> {
    unless_deleted(fs::read(path)).with_context(|| format!("failed to read {}", path.display()))
}

/// Every file under a directory. The listing starts over if a directory is deleted meanwhile.
pub fn files(directory: &Path) -> Result<Vec<PathBuf>> {
    let context = || format!("failed to list {}", directory.display());
    for _ in 0..PASSES_MAX {
        if let Some(files) = unless_deleted(list(directory)).with_context(context)? {
            return Ok(files);
        }
    }
    list(directory).with_context(context)
}

fn list(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let mut kind = entry.file_type()?;
        if kind.is_symlink() {
            // A link without a target has no content.
            let Some(target) = unless_deleted(fs::metadata(entry.path()))? else { continue };
            kind = target.file_type();
        }

        if kind.is_dir() {
            files.extend(list(&entry.path())?);
        } else if kind.is_file() {
            files.push(entry.path());
        }
    }
    Ok(files)
}

fn unless_deleted<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads a directory of two files. After the first, `disturb` gets the path of the other. Returns the contents.
    fn read_disturbed(disturb: impl Fn(&Path)) -> Result<BTreeSet<Vec<u8>>> {
        let temp = crate::scratch();
        fs::write(temp.path().join("a"), "a")?;
        fs::write(temp.path().join("b"), "b")?;

        let mut contents = BTreeSet::new();
        read_each(temp.path(), |path, content| {
            if contents.is_empty() {
                disturb(&path.with_file_name(if content == b"a" { "b" } else { "a" }));
            }
            contents.insert(content);
        })?;
        Ok(contents)
    }

    #[test]
    fn a_file_that_is_renamed_during_the_search_is_read() {
        let contents = read_disturbed(|path| fs::rename(path, path.with_file_name("c")).expect("renamed"));
        assert_eq!(contents.expect("read"), BTreeSet::from([b"a".to_vec(), b"b".to_vec()]));
    }

    #[test]
    fn a_read_error_fails_the_search() {
        // Permissions do not stop root, but nobody can read a directory as a file.
        let outcome = read_disturbed(|path| fs::remove_file(path).and_then(|()| fs::create_dir(path)).expect("made"));
        assert!(outcome.expect_err("unreadable").to_string().starts_with("failed to read"));
        assert!(search(&crate::scratch().path().join("missing"), &DiskKeys::default(), &[], "marker").is_err());
    }

    #[test]
    fn a_marker_is_found_in_every_form_and_nowhere_else() {
        let temp = crate::scratch();
        let marker = "canary-0123456789abcdef";
        let debug = format!("{:?}", marker.as_bytes());
        let hex: String = marker.bytes().map(|byte| format!("{byte:02X}")).collect();
        let rows: [(&str, Vec<u8>); 7] = [
            ("raw", format!("x{marker}y").into_bytes()),
            ("hex", hex.into_bytes()),
            ("debug", debug.into_bytes()),
            ("base64-0", STANDARD.encode(format!("{marker}-1")).into_bytes()),
            ("base64-1", STANDARD.encode(format!("x{marker}-1")).into_bytes()),
            ("base64-2", STANDARD.encode(format!("xy{marker}-1")).into_bytes()),
            ("none", marker.replace("9a", "a9").into_bytes()),
        ];
        for (name, content) in &rows {
            std::fs::create_dir_all(temp.path().join(name)).expect("made");
            std::fs::write(temp.path().join(name).join("file"), content).expect("written");
        }
        let texts: Vec<_> = rows.iter().map(|(name, content)| ((*name).to_owned(), content.clone())).collect();
        let found = search(temp.path(), &DiskKeys::default(), &texts, marker).expect("searched");
        for (name, _) in &rows {
            let count = found.iter().filter(|place| place.contains(name)).count();
            assert_eq!(count, if *name == "none" { 0 } else { 2 }, "{name} in {found:?}");
        }
    }
}
