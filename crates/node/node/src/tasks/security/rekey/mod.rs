//! Rekey: a node rewrites its database under a new disk key. The first rekey of an upgraded node encrypts it.

mod rounds;
mod task;
mod turn;

pub(crate) use rounds::{is_done, pending_nodes, register, request};
pub(crate) use task::run;
