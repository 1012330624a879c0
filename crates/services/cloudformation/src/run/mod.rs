//! A run: one node continues an operation for some seconds.
//!
//! The stack's status says which phase is next. Every step commits its intent before it calls a service, and its result after. Each commit raises
//! the stack's revision, so only one of two concurrent runs can continue.
//!
//! `docs/decisions/0151-stacks-commit-each-step.md` has the reasons.

mod claims;
mod cleanup;
mod converge;
mod outcome;
mod runner;
mod secrets;
mod update;
