//! The audit trail: records of calls on disk, in signed blocks that form chains.
//!
//! Each node writes its own trail. The [`keepers`] also have copies of all other trails. An [`Archive`] is a node's directory:
//!
//! ```text
//! audit/public-key.pem               verifies the signatures
//! audit/partial                      exists if the node lacks records of other nodes
//! audit/ledger-2-9f1c2a7b.json       which blocks of a trail exist, have expired or are lost
//! audit/2-9f1c2a7b/                  a trail: the id of its node, and a random part
//! audit/2-9f1c2a7b/000000000001.blocks   blocks 1, 2, 3 and so on
//! audit/2-9f1c2a7b/layer1.excerpt        what is left of some blocks after a flood
//! audit/2-9f1c2a7b/000000000042.journal  records that are not in a block yet, one to a line
//! ```
//!
//! A record is in the journal before the response goes out. The journal becomes a block when it is large or a minute old. [`verify()`]
//! checks blocks without the cluster.
//!
//! `docs/decisions/0092-audit-records-are-signed-in-blocks.md` has the reasons.

mod archive;
mod block;
mod census;
mod claim;
mod copies;
mod excerpt;
mod export;
mod holding;
mod holes;
mod journal;
mod ledger_file;
mod limits;
mod name;
mod partial;
mod period;
mod placement;
mod prefilter;
mod prices;
mod public_keys;
mod ranges;
mod read_lock;
mod record;
mod retention;
mod search;
mod shares;
mod store;
mod stored;
mod sync;
#[cfg(test)]
mod tests;
mod verify;

pub use archive::Archive;
pub use block::{Header, Link, Links, Sign};
pub use census::Census;
pub use copies::Piece;
pub use excerpt::{Deletions, Extent, describe_deletion};
pub use export::{deletions_in, export, write_records};
pub use holding::{Holding, Inventory, Ledger, has_heard_enough};
pub use holes::{Hole, holes_in};
pub use limits::{BLOCK_BYTES, JOURNAL_BYTES_MAX};
pub use name::TrailName;
pub use partial::is_partial;
pub use period::Period;
pub use placement::{Candidate, Role, keepers};
pub use prefilter::Prefilter;
pub use public_keys::{PublicKey, read_public_keys, write_public_keys};
pub use ranges::Ranges;
pub use record::{Attribute, FoundRecord, FoundResource};
pub use retention::{Backlog, Retention, RetentionLimits};
pub use search::{Page, Place, Query, Search, Signed};
pub use store::Removed;
pub use sync::is_failed_sync;
pub use verify::{Summary, verify};
