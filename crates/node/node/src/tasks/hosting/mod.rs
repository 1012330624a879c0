//! Starts AWS's services on a node, and runs their jobs.

mod access_grants;
mod access_history;
mod access_review;
mod caller_api;
pub(crate) mod due_queue;
mod import_values;
mod isolation_gate;
mod own_access;
pub(crate) mod public_parameters;
mod runtime;
mod service;
pub(crate) mod services;
pub(crate) mod stack_runtime;
mod tool_runtime;
