//! Every limit of this crate, with its reason.

/// Maximum number of read replicas, which do not vote. Each has a few connections to every other node.
pub const READ_REPLICAS_MAX: u32 = 64;
/// Nodes of the standby site that vote once it is active. Further ones are read replicas.
pub(crate) const STANDBY_NODES_MAX: usize = 5;

/// Length of a site's name.
pub(crate) const SITE_NAME_BYTES_MAX: usize = 63;
