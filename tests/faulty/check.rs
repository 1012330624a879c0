//! `lockstep check` against real nodes, as its user runs it.

mod command;
mod power;
mod precautions;
mod relay;
mod verdicts;
