//! The cluster's own records: its identity, its keyring version, and the time of the last applied entry.

use crate::command::{Applied, Command, Refusal, kind};
use crate::{Key, Region, Table, Timestamp, View, Writes, get_message, get_number};
use std::sync::LazyLock;

pub use crate::envelope::state::{
    AnnounceKeyring, AnnouncedKeyring, Birth, ClusterRecord, CommitKeyring, KeyringRecord,
};

/// Rejection kinds of this module's commands.
pub mod refusal {
    /// The cluster exists already.
    pub const ALREADY_BOOTSTRAPPED: u32 = 1;
    /// The keyring version does not follow the committed one, or another version was announced meanwhile.
    pub const KEYRING_NOT_NEXT: u32 = 2;
    /// A record is still sealed under an epoch to retire, or the newest epoch is among them.
    pub const EPOCH_IN_USE: u32 = 3;
    /// The feature level does not follow the cluster's.
    pub const LEVEL_NOT_NEXT: u32 = 4;
    /// The time cannot be set back before the begin of a shred run that has not ended.
    pub const SHRED_UNDER_WAY: u32 = 5;
}

/// The cluster's record; `None` before bootstrap.
pub fn record(view: &(impl View + ?Sized)) -> Option<ClusterRecord> {
    get_message(view, setting("cluster").as_bytes())
}

/// True in a development cluster.
pub fn is_dev(view: &(impl View + ?Sized)) -> bool {
    record(view).is_some_and(|cluster| cluster.dev)
}

/// The Region that the cluster serves.
///
/// # Panics
/// Before bootstrap. Bootstrap is the first command that is applied.
pub fn region(view: &(impl View + ?Sized)) -> Region {
    region_if_bootstrapped(view).expect("nothing else is applied before a cluster's birth")
}

/// The Region that the cluster serves; `None` before bootstrap.
pub fn region_if_bootstrapped(view: &(impl View + ?Sized)) -> Option<Region> {
    let record: RegionRecord = get_message(view, setting("cluster").as_bytes())?;
    Some(record.region.parse().expect("a cluster is born with a Region"))
}

/// The Region of a [`ClusterRecord`]. The record also has a certificate and a sealed key, which commands that emit an event
/// would copy for nothing.
#[derive(Clone, PartialEq, prost::Message)]
struct RegionRecord {
    #[prost(string, tag = "4")]
    region: String,
}

/// The key of the row with the cluster's record.
pub fn record_row() -> Key {
    setting("cluster")
}

/// The newest committed keyring version; `None` before bootstrap.
pub fn keyring(view: &(impl View + ?Sized)) -> Option<KeyringRecord> {
    get_message(view, setting("keyring").as_bytes())
}

/// The time of the last applied entry; the Unix epoch before the first.
pub fn last_applied_at(view: &(impl View + ?Sized)) -> Timestamp {
    Timestamp::from_millis(get_number(view, &setting("applied_at")).unwrap_or_default())
}

/// The cluster's time when a node's clock shows `clock`. They differ only in a development cluster whose time was advanced.
pub fn time(view: &(impl View + ?Sized), clock: Timestamp) -> Timestamp {
    clock.plus_millis(ahead(view))
}

/// Milliseconds by which the cluster's time is ahead of the nodes' clocks.
pub fn ahead(view: &(impl View + ?Sized)) -> u64 {
    get_number(view, &setting("ahead")).unwrap_or_default()
}

pub(crate) fn set_ahead(writes: &mut Writes, millis: u64) {
    writes.put(setting("ahead"), millis.to_be_bytes());
}

/// Sets the oldest epoch that is not retired.
pub(crate) fn set_oldest_epoch(writes: &mut Writes, current: KeyringRecord, oldest_epoch: u32) {
    let oldest_epoch = oldest_epoch.max(current.oldest_epoch);
    writes.put_message(setting("keyring"), &KeyringRecord { oldest_epoch, ..current });
}

/// Records the time of the entry being applied.
pub(crate) fn set_applied_at(writes: &mut Writes, at: Timestamp) {
    writes.put(setting("applied_at"), at.as_millis().to_be_bytes());
}

/// True for the key of the applied time, which every entry writes.
pub(crate) fn is_applied_at(key: &[u8]) -> bool {
    static ROW: LazyLock<Key> = LazyLock::new(|| setting("applied_at"));
    key == ROW.as_bytes()
}

/// Moves the start of the newest epoch back to `at` if it is later, after the cluster's time was set back.
pub(crate) fn set_back_keyring(writes: &mut Writes, view: &dyn View, at: Timestamp) {
    if let Some(current) = keyring(view).filter(|current| current.sealing_since > at.as_millis()) {
        writes.put_message(setting("keyring"), &KeyringRecord { sealing_since: at.as_millis(), ..current });
    }
}

pub(crate) fn setting(name: &str) -> Key {
    Key::cluster(Table::Settings).text(name)
}

impl Command for Birth {
    const KIND: u32 = kind::BIRTH;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        if record(view).is_some() {
            return Err(Refusal::new(refusal::ALREADY_BOOTSTRAPPED, []));
        }

        let cluster = ClusterRecord { born_at: at.as_millis(), ..self.cluster.unwrap_or_default() };
        let mut writes = Writes::new();
        writes.put_message(setting("cluster"), &cluster);
        writes.put_message(setting("keyring"), &self.keyring.unwrap_or_default());
        if cluster.feature_level >= crate::feature_level::STORED_BYTES {
            writes.extend(crate::stored_bytes::count_step(view));
        }
        Ok(writes.into())
    }
}

/// A keyring version is announced in the log before any node stores it. Only the version that was announced last can be
/// committed. So a node may delete the version that it stored before: it cannot be committed any more.
impl Command for AnnounceKeyring {
    const KIND: u32 = kind::ANNOUNCE_KEYRING;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let next = self.keyring.unwrap_or_default();
        let current = keyring(view).unwrap_or_default();
        if next.version != current.version + 1 {
            return Err(Refusal::new(refusal::KEYRING_NOT_NEXT, []));
        }

        let mut writes = Writes::new();
        writes.put_message(setting("keyring"), &KeyringRecord { next: Some(next), ..current });
        Ok(writes.into())
    }
}

impl Command for CommitKeyring {
    const KIND: u32 = kind::COMMIT_KEYRING;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let current = keyring(view).unwrap_or_default();
        let Some(next) = current.next.filter(|next| next.hash == self.hash) else {
            return Err(Refusal::new(refusal::KEYRING_NOT_NEXT, []));
        };

        let has_new_epoch = next.newest_epoch != current.newest_epoch;
        let record = KeyringRecord {
            version: next.version,
            hash: next.hash,
            newest_epoch: next.newest_epoch,
            oldest_epoch: current.oldest_epoch,
            sealing_since: if has_new_epoch { at.as_millis() } else { current.sealing_since },
            next: None,
        };

        let mut writes = Writes::new();
        writes.put_message(setting("keyring"), &record);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;

    #[test]
    fn a_cluster_is_bootstrapped_once() {
        let mut tables = Tables::default();
        let birth = Birth { cluster: Some(ClusterRecord { dev: true, ..Default::default() }), keyring: None };
        assert_eq!(tables.apply(Timestamp::from_millis(7), birth.clone()), Ok(()));
        assert_eq!(record(&tables).map(|r| (r.dev, r.born_at)), Some((true, 7)));
        let second = tables.apply(Timestamp::from_millis(8), birth);
        assert_eq!(second, Err(Refusal::new(refusal::ALREADY_BOOTSTRAPPED, [])));
    }

    #[test]
    fn the_region_is_that_of_the_record() {
        let mut tables = Tables::default();
        assert_eq!(region_if_bootstrapped(&tables), None);
        let region = "eu-west-1".to_owned();
        let ca_certificate = vec![1];
        let cluster = ClusterRecord { region, ca_certificate, ..ClusterRecord::default() };
        tables.apply(Timestamp::default(), Birth { cluster: Some(cluster), keyring: None }).expect("born");
        assert_eq!(super::region(&tables).as_str(), "eu-west-1");
    }

    #[test]
    fn only_the_version_announced_last_is_committed() {
        let mut tables = Tables::default();
        let announce = |tables: &mut Tables, version, hash: u8, newest_epoch| {
            let keyring = Some(AnnouncedKeyring { version, hash: vec![hash], newest_epoch });
            tables.apply(Timestamp::default(), AnnounceKeyring { keyring }).is_ok()
        };
        let commit = |tables: &mut Tables, at, hash: u8| {
            tables.apply(Timestamp::from_millis(at), CommitKeyring { hash: vec![hash] }).is_ok()
        };
        assert!(!commit(&mut tables, 1, 0), "nothing was announced");
        assert!(!announce(&mut tables, 2, 1, 1), "version 2 skips version 1");
        assert!(announce(&mut tables, 1, 1, 1));
        assert!(commit(&mut tables, 1, 1));
        assert!(!commit(&mut tables, 2, 1), "once");
        assert!(announce(&mut tables, 2, 2, 2) && announce(&mut tables, 2, 3, 2));
        assert!(!commit(&mut tables, 3, 2), "another one was announced after it");
        assert!(commit(&mut tables, 4, 3));
        let record = keyring(&tables).expect("committed");
        assert_eq!((record.version, record.newest_epoch, record.sealing_since, record.next), (2, 2, 4, None));
        assert!(announce(&mut tables, 3, 4, 2) && commit(&mut tables, 5, 4));
        assert_eq!(keyring(&tables).map(|record| record.sealing_since), Some(4), "no new epoch");
    }
}
