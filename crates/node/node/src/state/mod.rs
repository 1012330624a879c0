//! The state of a member that only this crate uses. `node-state` has the rest.

pub(crate) mod client_port_certificate;
pub(crate) mod client_tls;
pub(crate) mod clone_check;
pub(crate) mod closure;
pub(crate) mod member;
pub(crate) mod peer_clusters;
pub(crate) mod recent_calls;
pub(crate) mod soft_policies;
pub(crate) mod threads;
