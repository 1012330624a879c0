//! The changes that apply returns.
//!
//! `docs/decisions/0064-events-are-written-by-apply.md` says why they include events.

use crate::event_log::EventRecord;
use crate::{Table, View, cluster, feature_level, sealed};
use rapidhash::v3::rapidhash_v3;

/// Initial capacity of a list: enough for most entries, with their event, their outcome and the rows that these displace.
const WRITES_TYPICAL: usize = 14;

/// One change of one row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Write {
    /// Sets the row.
    Put {
        /// Row key.
        key: Vec<u8>,
        /// Row value.
        value: Vec<u8>,
    },
    /// Removes the row if it exists.
    Delete {
        /// Row key.
        key: Vec<u8>,
    },
}

impl Write {
    /// The key that this write changes.
    pub fn key(&self) -> &[u8] {
        match self {
            Write::Put { key, .. } | Write::Delete { key } => key,
        }
    }
}

/// The changes of one entry, in order. The last write of a key wins.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Writes {
    list: Vec<Write>,
    evict: Vec<Vec<u8>>,
    evict_all: bool,
    events: Vec<EventRecord>,
}

impl Writes {
    /// No change.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets `key` to `value`.
    pub fn put(&mut self, key: impl Into<Vec<u8>>, value: impl Into<Vec<u8>>) {
        self.push(Write::Put { key: key.into(), value: value.into() });
    }

    /// Sets `key` to the encoding of `message`.
    pub fn put_message(&mut self, key: impl Into<Vec<u8>>, message: &impl prost::Message) {
        self.put(key, message.encode_to_vec());
    }

    /// Removes `key`.
    pub fn delete(&mut self, key: impl Into<Vec<u8>>) {
        self.push(Write::Delete { key: key.into() });
    }

    fn push(&mut self, write: Write) {
        if self.list.is_empty() {
            self.list.reserve(WRITES_TYPICAL);
        }
        self.list.push(write);
    }

    /// Makes every node wipe the opened form of the material `sealed` from memory after the commit.
    pub fn evict(&mut self, sealed: impl Into<Vec<u8>>) {
        self.evict.push(sealed.into());
    }

    /// Makes every node wipe all opened material from memory after the commit.
    pub fn evict_all(&mut self) {
        self.evict_all = true;
    }

    /// Appends an event to the event log.
    pub fn emit(&mut self, event: EventRecord) {
        // Most commands have one event. `push` alone would allocate room for four, which is wiped when it is freed.
        self.events.reserve_exact(usize::from(self.events.is_empty()));
        self.events.push(event);
    }

    /// The emitted events, which are not in the log yet.
    pub(crate) fn take_events(&mut self) -> Vec<EventRecord> {
        std::mem::take(&mut self.events)
    }

    /// Appends the changes of `later`.
    pub fn extend(&mut self, later: Writes) {
        self.list.extend(later.list);
        self.evict.extend(later.evict);
        self.evict_all |= later.evict_all;
        self.events.extend(later.events);
    }

    /// The changes alone, in order.
    pub fn into_list(self) -> Vec<Write> {
        self.list
    }

    /// The changes, in order.
    pub fn as_slice(&self) -> &[Write] {
        &self.list
    }

    /// The sealed material whose opened form is wiped after the commit.
    pub fn evictions(&self) -> &[Vec<u8>] {
        &self.evict
    }

    /// True if all opened material is wiped after the commit.
    pub fn evicts_all(&self) -> bool {
        self.evict_all
    }

    /// True if these writes raise the auth revision.
    pub fn change_authorization(&self) -> bool {
        self.list.iter().any(|write| is_under_auth_revision(write.key()))
    }

    /// True when nothing changes.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// The bytes that these writes contribute to the chain hash (decision 159). `view` has the tables before the
    /// writes.
    pub fn chain_input(&self, view: &dyn View) -> Vec<u8> {
        match feature_level::is_reached(view, feature_level::CHECKSUMS_IN_CHAIN) {
            true => rapidhash_v3(&self.canonical()).to_be_bytes().to_vec(),
            false => self.canonical(),
        }
    }

    /// The writes as bytes. Equal exactly if the writes are equal.
    fn canonical(&self) -> Vec<u8> {
        let size = |write: &Write| match write {
            Write::Put { key, value } => 1 + 2 * size_of::<u64>() + key.len() + value.len(),
            Write::Delete { key } => 1 + size_of::<u64>() + key.len(),
        };
        let mut out = Vec::with_capacity(self.list.iter().map(size).sum());
        for write in &self.list {
            match write {
                Write::Put { key, value } => {
                    out.push(1);
                    push_sized(&mut out, key);
                    push_sized(&mut out, value);
                }
                Write::Delete { key } => {
                    out.push(2);
                    push_sized(&mut out, key);
                }
            }
        }
        out
    }
}

/// Rows that many calls read. The views of a node share them, and each kind has its own revision.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SharedRows {
    /// The rows that decide authorizations, and settings. Their changes raise the auth revision.
    Authorization,
    /// Keys of KMS, with their owners, material, aliases and key stores.
    Keys,
    /// Parameters, with their versions.
    Parameters,
    /// Secrets, with their versions.
    Secrets,
    /// The records of nodes, by which each message of a peer is authenticated.
    Nodes,
    /// The time of the last entry, and the counts of sealed records and of bytes. They change too often for the auth revision.
    Counters,
}

impl SharedRows {
    /// Every kind, in the order of their numbers.
    pub const ALL: [Self; 6] =
        [Self::Authorization, Self::Keys, Self::Parameters, Self::Secrets, Self::Nodes, Self::Counters];

    /// The kind of the row with this key; `None` if views do not share it.
    pub fn of(key: &[u8]) -> Option<Self> {
        const TABLES: [(Table, SharedRows); 18] = [
            (Table::Settings, SharedRows::Authorization),
            (Table::AccessVersions, SharedRows::Authorization),
            (Table::AccessKeys, SharedRows::Authorization),
            (Table::IamAccounts, SharedRows::Authorization),
            (Table::IamCredentials, SharedRows::Authorization),
            (Table::QuotaLimits, SharedRows::Authorization),
            (Table::SsmServiceSettings, SharedRows::Authorization),
            (Table::KeyDirectory, SharedRows::Keys),
            (Table::KmsKeys, SharedRows::Keys),
            (Table::KmsMaterial, SharedRows::Keys),
            (Table::KmsAliases, SharedRows::Keys),
            (Table::KmsKeyStores, SharedRows::Keys),
            (Table::SsmParameters, SharedRows::Parameters),
            (Table::SsmParameterVersions, SharedRows::Parameters),
            (Table::Secrets, SharedRows::Secrets),
            (Table::SecretVersions, SharedRows::Secrets),
            (Table::Nodes, SharedRows::Nodes),
            (Table::StoredBytes, SharedRows::Counters),
        ];
        let (_, rows) = TABLES.into_iter().find(|(table, _)| key.first() == Some(&(*table as u8)))?;
        Some(if cluster::is_applied_at(key) || sealed::is_counts(key) { Self::Counters } else { rows })
    }
}

/// True for keys of rows whose changes raise the auth revision.
pub fn is_under_auth_revision(key: &[u8]) -> bool {
    SharedRows::of(key) == Some(SharedRows::Authorization)
}

impl FromIterator<Write> for Writes {
    fn from_iter<I: IntoIterator<Item = Write>>(writes: I) -> Self {
        Self { list: writes.into_iter().collect(), ..Self::default() }
    }
}

fn push_sized(out: &mut Vec<u8>, bytes: &[u8]) {
    out.extend_from_slice(&(bytes.len() as u64).to_be_bytes());
    out.extend_from_slice(bytes);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;

    fn chain_input(feature_level: u32, value: &str) -> Vec<u8> {
        let mut tables = Tables::default();
        let mut birth = Writes::new();
        let mut writes = Writes::new();
        birth.put_message(cluster::record_row(), &cluster::ClusterRecord { feature_level, ..Default::default() });
        tables.commit(&birth);
        writes.put("k", value);
        writes.delete("d");
        writes.chain_input(&tables)
    }

    #[test]
    fn the_chain_input_of_each_level_is_pinned() {
        assert_eq!(chain_input(1, "v"), b"\x01\0\0\0\0\0\0\0\x01k\0\0\0\0\0\0\0\x01v\x02\0\0\0\0\0\0\0\x01d");
        let checksum = |length| u64::from_be_bytes(chain_input(2, &"v".repeat(length)).try_into().unwrap());
        assert_eq!([1, 2000].map(checksum), [2_732_230_274_481_328_293, 4_169_807_633_004_311_393]);
    }
}
