//! Ten thousand streams at one follower: what they cost, how soon they get a change, and how they resume after its kill.

mod balancer;
mod etcd_watch;
mod fleet;
mod resumption;
mod steady;
mod system;

pub(crate) use resumption::{after_kill, after_kill_behind_haproxy};
pub(crate) use steady::at_one_node;
pub(crate) use system::Watched;
