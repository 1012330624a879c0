//! Starting a node: from its data directory, or from an empty one by bootstrap, join or restore.

pub(crate) mod abandoned_rejoin;
pub(crate) mod background;
pub(crate) mod bootstrap;
mod copy_identity;
mod fork_position;
pub(crate) mod formats;
pub(crate) mod join;
pub(crate) mod last_copy;
pub(crate) mod local_state;
pub(crate) mod member;
pub(crate) mod migration;
pub(crate) mod new_cluster;
pub(crate) mod rebuild;
pub(crate) mod recovery;
pub(crate) mod restore;
pub(crate) mod succession;
