//! Debug implementations of messages with sensitive members. Each such message redacts its own members, at any depth.

/// Replaces a sensitive value, present or absent.
pub(crate) struct Redacted;

impl std::fmt::Debug for Redacted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("[redacted]")
    }
}

mod impls {
    include!(concat!(env!("OUT_DIR"), "/redaction.rs"));
}
