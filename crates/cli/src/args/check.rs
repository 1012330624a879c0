//! The arguments of `lockstep check`.

use super::Sandboxed;
use clap::{Args, value_parser};
use std::path::PathBuf;

#[derive(Args)]
pub struct Check {
    /// How long the load runs, up to 12 hours. Ctrl-C ends it earlier, and the calls so far are checked.
    #[arg(long, default_value_t = 60, value_parser = value_parser!(u64).range(1..=43_200))]
    pub seconds: u64,
    /// The most calls per second, from 20 to 2000. Writes always stay below half of an account's default rates.
    #[arg(long, default_value_t = 200, value_parser = value_parser!(u32).range(20..=2_000))]
    pub rate: u32,
    /// An endpoint has an outage while it serves no call, or no write, within this many milliseconds.
    #[arg(long, value_name = "MS", default_value_t = 250, value_parser = value_parser!(u64).range(1..=60_000))]
    pub outage_ms: u64,
    /// Also writes the result as one HTML page, with a chart of the latency.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["print_policy", "clean_up"])]
    pub report: Option<PathBuf>,
    #[command(flatten)]
    pub sandboxed: Sandboxed,
}
