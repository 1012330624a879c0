//! The shared parts of this service's tests, and tests of all operations.

mod callers;
mod dry_runs;
mod each_operation;
mod grants;
mod imported_replicas;
mod imports;
mod incomplete_policies;
mod key_states;
mod key_stores;
mod kit;
mod multi_region;
mod principals;
mod questions;
mod region_walls;
mod service_events;
mod service_grants;
mod steps;

pub(crate) use each_operation::Subject;
pub(crate) use key_stores::{EMPTY_MODULE, module_request, proxy_request};
pub(crate) use kit::{ACCOUNT, OTHER_ACCOUNT, TestKms, call_of, context, policy};
pub(crate) use steps::{Schedule, grant_request};
