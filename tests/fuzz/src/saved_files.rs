//! Fuzzes the reader of saved snapshot files, for the target `files`. Checksums have no key, so a changed file gets valid ones.

use crate::changes::changed;
use crypto::{Vault, sha256};
use recovery::messages::BackupHead;
use recovery::snapshot_file::{BackupError, HEAD_FORMAT, Reader, RowFormat, Writer};

const MAGIC_BYTES: usize = 8;
const CHECK_BYTES: usize = 32;

/// Checks that a file of either format is accepted if and only if it is unchanged.
pub(crate) fn check(vault: &Vault, changes: &[u8]) {
    for format in [RowFormat::Plain, RowFormat::Encrypted(vault)] {
        let genuine = save(vault, format);
        let mut bytes = changed(&genuine, changes);
        recompute_checks(&mut bytes);
        assert_eq!(read(vault, &bytes).is_ok(), bytes == genuine, "a changed snapshot file is accepted");
    }
}

fn save(vault: &Vault, format: RowFormat<'_>) -> Vec<u8> {
    // Raft's applied state at entry 7 of term 3, with its chain hash.
    let position = b"\x08\x01\x12\x08\x0a\x04\x08\x03\x10\x02\x10\x07\x22\x00\x2a\x20";
    let standing = [position.as_slice(), &[7; 32], b"\x30\x05"].concat();
    let head = BackupHead { format: HEAD_FORMAT, cluster_id: vec![1; 16], standing, ..BackupHead::default() };

    let mut writer = Writer::begin(Vec::new(), &head, b"keyring", format).expect("a Vec takes every byte");
    for key in [b"a", b"b"] {
        writer.row(key, b"value").expect("a Vec takes every byte");
    }
    writer.end(|hash| vault.prove_snapshot(hash).map_err(std::io::Error::other)).expect("the vault is open").0
}

fn read(vault: &Vault, bytes: &[u8]) -> Result<(), BackupError> {
    let mut reader = Reader::begin(bytes)?;
    while reader.rows(vault)?.is_some() {}
    reader.verify(vault)
}

/// Stops at the first incomplete frame.
fn recompute_checks(file: &mut [u8]) {
    let Some(magic) = file.get(..MAGIC_BYTES) else { return };
    let mut check = sha256(magic);
    let mut start = MAGIC_BYTES;
    while let Some([_kind, length @ ..]) = file[start..].first_chunk::<5>().copied() {
        let end = start + 5 + u32::from_be_bytes(length) as usize;
        if end + CHECK_BYTES > file.len() {
            return;
        }
        check = sha256(&[check.as_slice(), &file[start..end]].concat());
        start = end + CHECK_BYTES;
        file[end..start].copy_from_slice(&check);
    }
}
