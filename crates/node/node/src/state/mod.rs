//! The state of a member.

pub(crate) mod audit;
pub(crate) mod clone_check;
pub(crate) mod closure;
pub(crate) mod credentials;
pub(crate) mod disk;
pub(crate) mod identity_providers;
pub(crate) mod isolation;
pub(crate) mod keys;
pub(crate) mod materials;
pub(crate) mod member;
pub(crate) mod member_state;
pub(crate) mod peer_clusters;
pub(crate) mod peers;
mod promotion;
pub(crate) mod recent_calls;
pub(crate) mod recovery_claim;
mod recovery_host;
pub(crate) mod root_keys;
pub(crate) mod soft_policies;
pub(crate) mod succession;
pub(crate) mod threads;
pub(crate) mod trigger;
