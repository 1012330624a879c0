//! `lockstep operator lost-writes merge` repeats or names every lost write, and keeps its source until then.

mod cases;
mod repeated;
mod sites;
mod upgrade;
