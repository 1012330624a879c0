//! The id of a change in the history of a folder. A node returns it for a write, and a client derives it from the stored versions.

use aws_lc_rs::digest::{SHA256, digest};

/// Bytes of the digest in an id.
const ID_BYTES: usize = 5;

/// Returns the id of the versions with this time and author. The time is in milliseconds since the Unix epoch.
pub fn change_id(written_at_ms: i64, author: &str) -> String {
    let hash = digest(&SHA256, format!("{written_at_ms} {author}").as_bytes());
    hash.as_ref()[..ID_BYTES].iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn ids_are_those_of_earlier_releases() {
        assert_eq!(super::change_id(1_700_000_000_123, "arn:aws:iam::111122223333:root"), "edbd283c53");
    }
}
