//! Reads a whole file or stream, up to a limit.

use crate::encoding::{decode, decode_verbatim};
use crate::limits::FILE_BYTES_MAX;
use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};
use zeroize::Zeroizing;

/// The initial capacity, which fits keys and tokens. A buffer that grows leaves unwiped copies behind.
const BUFFER_BYTES: usize = 16 * 1024;

/// Why a file cannot be used.
#[derive(Debug, thiserror::Error)]
#[error("{path} cannot be read: {cause}", path = path.display())]
pub struct FileError {
    /// The file.
    pub path: PathBuf,
    /// The system's error, or the fault of the content. It quotes no content.
    pub cause: io::Error,
}

impl FileError {
    pub(crate) fn new(path: &Path, cause: io::Error) -> Self {
        Self { path: path.to_owned(), cause }
    }

    pub(crate) fn invalid(path: &Path, cause: impl ToString) -> Self {
        Self::new(path, io::Error::new(ErrorKind::InvalidData, cause.to_string()))
    }
}

/// Reads a file, and [decodes](decode) it.
///
/// # Errors
/// If it cannot be read, has more than 64 MiB, has another encoding, or has nothing but white space.
pub fn read(path: &Path) -> Result<Zeroizing<String>, FileError> {
    read_from(open(path)?, path, FILE_BYTES_MAX)
}

/// Reads a stream as [`read`] reads a file. Errors call it `name`.
///
/// # Errors
/// As [`read`], with `bytes_max` as the limit.
pub fn read_from(input: impl Read, name: &Path, bytes_max: u64) -> Result<Zeroizing<String>, FileError> {
    let text = decode(&read_limited(input, name, bytes_max)?).map_err(|cause| FileError::new(name, cause))?;
    if text.trim().is_empty() {
        return Err(FileError::invalid(name, "it is empty"));
    }
    Ok(text)
}

/// Reads a file in which [every byte counts](decode_verbatim). It can be empty.
///
/// # Errors
/// If it cannot be read, has more than 64 MiB, or has another encoding.
pub fn read_verbatim(path: &Path) -> Result<Zeroizing<String>, FileError> {
    decode_verbatim(&read_bytes(path)?).map_err(|cause| FileError::new(path, cause))
}

pub(crate) fn read_bytes(path: &Path) -> Result<Zeroizing<Vec<u8>>, FileError> {
    read_limited(open(path)?, path, FILE_BYTES_MAX)
}

fn open(path: &Path) -> Result<File, FileError> {
    File::open(path).map_err(|cause| FileError::new(path, cause))
}

fn read_limited(input: impl Read, name: &Path, bytes_max: u64) -> Result<Zeroizing<Vec<u8>>, FileError> {
    let mut bytes = Zeroizing::new(Vec::with_capacity(BUFFER_BYTES));
    // One extra byte shows whether the input exceeds the limit.
    let read = input.take(bytes_max.saturating_add(1)).read_to_end(&mut bytes);
    if read.map_err(|cause| FileError::new(name, cause))? as u64 > bytes_max {
        return Err(FileError::invalid(name, format!("it has more than the limit of {bytes_max} bytes")));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_name_the_file_and_the_cause() {
        let directory = tempfile::tempdir().unwrap();
        std::fs::create_dir(directory.path().join("directory")).unwrap();
        std::fs::write(directory.path().join("blank"), "\u{feff}\r\n").unwrap();
        std::fs::write(directory.path().join("latin"), b"s\xe9same").unwrap();
        for (name, cause) in [
            ("missing", "No such file"),
            ("directory", "Is a directory"),
            ("blank", "it is empty"),
            ("latin", "line 1: the text is not UTF-8"),
        ] {
            let path = directory.path().join(name);
            let found = read(&path).unwrap_err().to_string();
            assert!(found.starts_with(&format!("{} cannot be read: {cause}", path.display())), "{found}");
        }
    }

    #[test]
    fn a_rejection_for_size_names_the_limit() {
        let limited = |text: &str| read_from(text.as_bytes(), Path::new("token"), 3);
        assert_eq!(limited("abc").unwrap().as_str(), "abc");
        let found = limited("abcd").unwrap_err().to_string();
        assert_eq!(found, "token cannot be read: it has more than the limit of 3 bytes");
    }
}
