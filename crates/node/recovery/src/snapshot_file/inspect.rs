//! Reads a snapshot file without a node or a seal, and verifies every checksum.

use super::{BackupError, Reader};
use state_machine::Table;
use state_machine::history::History;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::BufReader;
use std::path::Path;

/// The content of an undamaged file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Inspection {
    /// Hexadecimal.
    pub cluster_id: String,
    /// Number of restores of the cluster, plus one.
    pub incarnation: u64,
    /// Hexadecimal; empty in a cluster that was never restored.
    pub incarnation_id: String,
    /// Its Region.
    pub region: String,
    /// True for a development cluster.
    pub dev: bool,
    /// Milliseconds since the Unix epoch.
    pub saved_at: u64,
    /// The node that saved it: its seal decrypts the keyring.
    pub saved_by: String,
    /// The version of the program that saved it.
    pub version: String,
    /// The last entry that the tables have applied.
    pub applied: u64,
    /// The term of that entry.
    pub term: u64,
    /// The chain hash after it, hexadecimal.
    pub chain: String,
    /// Every member: id, name, peer address, and whether it votes.
    pub members: Vec<(u64, String, String, bool)>,
    /// The keyring's version in the file.
    pub keyring_version: u64,
    /// How many rows each table has, by name.
    pub tables: BTreeMap<String, u64>,
    /// How many rows there are.
    pub rows: u64,
    /// The size of the file.
    pub bytes: u64,
    /// The hash over the whole file, hexadecimal.
    pub sha256: String,
    /// How many parts of the database could not be read.
    pub unreadable_parts: u64,
}

/// The origin of a file: its cluster, incarnation, and last applied entry.
#[derive(Debug, Clone, PartialEq)]
pub struct Lineage {
    /// Hexadecimal.
    pub cluster_id: String,
    /// Hexadecimal; empty in a cluster that was never restored.
    pub incarnation_id: String,
    /// The last entry that the tables have applied.
    pub applied: u64,
    /// `None` for a file of a release up to 0.4.0.
    pub history: Option<History>,
    /// True if parts of the database could not be read.
    pub is_incomplete: bool,
}

/// Reads the head alone.
///
/// # Errors
/// [`BackupError`]
pub fn lineage(path: &Path) -> Result<Lineage, BackupError> {
    let reader = Reader::begin(BufReader::new(File::open(path)?))?;
    Ok(Lineage {
        cluster_id: reader.cluster.to_string(),
        incarnation_id: reader.incarnation.to_string(),
        applied: reader.standing.applied(),
        is_incomplete: reader.head.unreadable_parts > 0,
        history: reader.head.history,
    })
}

/// Reads a file to its end.
///
/// # Errors
/// [`BackupError`]
pub fn inspect(path: &Path) -> Result<Inspection, BackupError> {
    let mut reader = Reader::begin(BufReader::new(File::open(path)?))?;
    let mut counts = [0_u64; 256];
    while let Some(tables) = reader.tables()? {
        for table in tables {
            counts[usize::from(table)] += 1;
        }
    }

    let tables = (0..=u8::MAX).zip(counts).filter(|(_, count)| *count > 0);
    let member = |(member, votes): (raft::Member, bool)| (member.node_id, member.name, member.peer_addr, votes);
    Ok(Inspection {
        cluster_id: reader.cluster.to_string(),
        incarnation: reader.head.incarnation,
        incarnation_id: reader.incarnation.to_string(),
        applied: reader.standing.applied(),
        term: reader.standing.term(),
        chain: hex::encode(reader.standing.chain()),
        members: reader.standing.members().into_iter().map(member).collect(),
        tables: tables.map(|(table, count)| (table_name(table), count)).collect(),
        rows: reader.rows_read(),
        bytes: reader.bytes(),
        sha256: hex::encode(reader.hash()),
        unreadable_parts: reader.head.unreadable_parts,
        keyring_version: reader.head.keyring_held,
        saved_at: reader.head.saved_at,
        dev: reader.head.dev,
        region: reader.head.region,
        saved_by: reader.head.saved_by,
        version: reader.head.version,
    })
}

/// A file of a later version may have other tables.
fn table_name(number: u8) -> String {
    Table::name_of(number).map_or_else(|| format!("table {number}"), str::to_owned)
}
