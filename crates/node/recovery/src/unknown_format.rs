//! Tells data of a later version from damaged data.

use std::fmt::Display;

/// Stored data has a format of a later version. It is not damaged.
#[derive(Debug, thiserror::Error)]
#[error(
    "{what} has format {found}, and this version ({version}) reads formats up to {known}: install a version that reads it",
    version = env!("CARGO_PKG_VERSION")
)]
pub struct UnknownFormat {
    what: String,
    found: u64,
    known: u64,
}

impl UnknownFormat {
    /// Rejects a format above `known`.
    pub fn check(what: impl Display, found: impl Into<u64>, known: impl Into<u64>) -> Result<(), Self> {
        let found = found.into();
        let known = known.into();
        if found > known { Err(Self { what: what.to_string(), found, known }) } else { Ok(()) }
    }

    /// Rejects bytes that begin like `magic`, but have a higher format in the place of its last byte.
    pub fn check_magic(what: impl Display, bytes: &[u8], magic: &[u8]) -> Result<(), Self> {
        let Some((known, name)) = magic.split_last() else { return Ok(()) };
        let found = bytes.strip_prefix(name).and_then(<[u8]>::first);
        found.map_or(Ok(()), |found| Self::check(what, *found, *known))
    }
}
