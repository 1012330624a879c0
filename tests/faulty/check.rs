//! `lockstep check` against real nodes, as its user runs it.

mod command;
mod precautions;
mod relay;
mod verdicts;
