//! Resources that exist in several Regions.
//!
//! What a Region knows of another one holds only for the incarnations in which it was learned: a restore, a recovery or a
//! promotion on either side can lose writes. The leader then has each [`Replicated`] service compare its resources again.
//! The crate `node` runs that, and writes the rows that are read here.

use crate::Fault;
use async_trait::async_trait;
use state_machine::{AccountId, Key, KeyReader, Region, Table, View, get_message, scan_all};

/// A resource that has a counterpart in another Region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shared {
    /// Its owner.
    pub account: AccountId,
    /// Its name or id.
    pub name: String,
}

/// How a resource relates to its counterpart.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Agreement {
    /// They agree, or the due queue will make them agree. Also for a resource that is no longer shared.
    Agrees,
    /// A person has to decide. The text says what differs, and what to run.
    Differs(String),
}

/// A service with resources in several Regions. [`crate::Jobs::accept`] requires and registers it, so a service that takes
/// commands from other Regions cannot miss a fork. Every method can be repeated.
#[async_trait]
pub trait Replicated: Send + Sync + 'static {
    /// What operators call its resources, such as `secret`. It is stored.
    fn kind(&self) -> &'static str;

    /// The primaries and replicas that have a counterpart in `region`. It reads whole tables.
    fn shared_with(&self, view: &dyn View, region: &Region) -> Vec<Shared>;

    /// Asks `region` about the counterpart, and repairs what can be repaired without undoing a write on either side.
    ///
    /// # Errors
    /// If the result is unknown.
    async fn compare(&self, region: &Region, resource: &Shared) -> Result<Agreement, Fault>;

    /// Stops waiting for the counterpart in a removed Region. Returns what has become of the resource, for the operator.
    ///
    /// # Errors
    /// If the result is unknown.
    async fn give_up(&self, region: &Region, resource: &Shared) -> Result<&'static str, Fault>;

    /// Requests the key material that a removed Region has generated on its own. Returns the resources that still lack some.
    ///
    /// # Errors
    /// If the result is unknown.
    async fn merge_material(&self, _region: &Region) -> Result<Vec<Shared>, Fault> {
        Ok(Vec::new())
    }
}

/// The rows of the Regions that an operator has given up. The Region's name follows.
pub fn removal_rows() -> Key {
    Key::cluster(Table::Settings).text("region-removal")
}

/// The rows with the last comparison with each Region. The Region's name follows.
pub fn comparison_rows() -> Key {
    Key::cluster(Table::Settings).text("region-comparison")
}

/// The Regions that have one of these rows.
pub fn regions_in(view: &(impl View + ?Sized), rows: &Key) -> Vec<Region> {
    let region_of = |row: &[u8]| {
        let mut reader = KeyReader::new(row, Table::Settings)?;
        let _setting = reader.text()?;
        reader.text()?.parse().ok()
    };
    scan_all(view, rows.as_bytes()).iter().map(|(row, _)| region_of(row).expect("the row names a Region")).collect()
}

/// True from `operator region remove` until the Region's key material is merged.
pub fn is_removed(view: &(impl View + ?Sized), region: &str) -> bool {
    view.get(removal_rows().text(region).as_bytes()).is_some()
}

/// True if either side has forked since the last complete comparison with a Region. False for a Region that was never compared,
/// such as one below feature level 4.
pub fn awaits_comparison(view: &(impl View + ?Sized), region: &str) -> bool {
    let comparison: Option<Comparison> = get_message(view, comparison_rows().text(region).as_bytes());
    let is_outdated = |last: Comparison| !last.is_complete || last.own_incarnation_id != incarnation_id(view);
    comparison.is_some_and(is_outdated) && !is_removed(view, region)
}

/// The id of this cluster's incarnation. It is empty until the first fork.
pub fn incarnation_id(view: &(impl View + ?Sized)) -> Vec<u8> {
    let row = Key::cluster(Table::Settings).text("incarnation");
    get_message::<Incarnation>(view, row.as_bytes()).unwrap_or_default().id
}

/// The first fields of `node`'s `RegionComparison`.
#[derive(Clone, PartialEq, prost::Message)]
struct Comparison {
    #[prost(bytes = "vec", tag = "1")]
    own_incarnation_id: Vec<u8>,
    #[prost(bool, tag = "2")]
    is_complete: bool,
}

/// The first field of `node`'s `IncarnationRecord`.
#[derive(Clone, PartialEq, prost::Message)]
struct Incarnation {
    #[prost(bytes = "vec", tag = "1")]
    id: Vec<u8>,
}
