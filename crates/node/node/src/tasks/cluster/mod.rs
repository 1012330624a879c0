//! The cluster itself: its members, its sites, its time and its problems.

pub(crate) mod cluster_api;
pub(crate) mod cluster_time;
pub(crate) mod deleted_files;
pub(crate) mod leader_probe;
pub(crate) mod low_space;
pub(crate) mod membership;
pub(crate) mod problem_watch;
pub(crate) mod sites;
pub(crate) mod table_comparison;
