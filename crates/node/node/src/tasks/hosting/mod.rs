//! Starts AWS's services on a node, and runs their jobs.

pub(crate) mod due_queue;
mod isolation_gate;
pub(crate) mod public_parameters;
pub(crate) mod services;
pub(crate) mod stack_runtime;
mod tool_runtime;
