//! `lockstep server --init` and `--join`: turns a machine into a node by one command.
//!
//! Each step is also a separate command: the configuration is a file, `operator seal-key` makes its key, and `operator init`,
//! `token` and `join` do the rest over the node's admin socket. A step that is done is skipped, so that the command can be
//! repeated.
//!
//! `docs/decisions/0106-one-command-for-each-machine.md` has the reasons.

mod begin;
mod files;
mod found;
mod install;
mod program;
mod run;
mod unit;

pub use run::run;
