//! Reads the text files that people save: configurations, tokens, passwords, JSON and PEM.
//!
//! A file is UTF-8, or UTF-16 with a byte order mark. Any file can hold a secret, so its text is zeroized, and no error quotes it.
//!
//! # Invariants
//!
//! - This crate decodes the text files that people save. The key file of a seal is binary, and is never decoded.

mod encoding;
mod file;
mod limits;
pub mod pem;

pub use encoding::{BYTE_ORDER_MARK, decode, decode_verbatim};
pub use file::{FileError, read, read_from, read_verbatim};
