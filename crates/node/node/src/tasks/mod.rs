//! The tasks of a member, grouped by subject.

pub(crate) mod certificates;
pub(crate) mod cluster;
pub(crate) mod delivery;
pub(crate) mod development;
pub(crate) mod disaster_recovery;
pub(crate) mod hosting;
pub(crate) mod identities;
pub(crate) mod regions;
pub(crate) mod security;
