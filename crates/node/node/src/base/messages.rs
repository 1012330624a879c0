//! The commands that this crate applies, in one module with the messages of the crates below it.

/// Generated from `proto/state/lockstep/node/v1`.
#[allow(missing_docs, clippy::all)]
pub mod v1 {
    pub use node_audit::v1::*;
    pub use node_backup::v1::*;
    pub use node_records::v1::*;

    tonic::include_proto!("lockstep.node.v1");
}
