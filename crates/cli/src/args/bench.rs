//! The arguments of `lockstep bench`.

use super::Sandboxed;
use crate::bench::limits::{CONNECTIONS_MAX, NAMES_MAX, P99_LIMIT_MS_MAX, RATE_MAX, SECONDS_MAX};
use clap::builder::RangedI64ValueParser;
use clap::{Args, value_parser};
use load_generator::limits::{P99_MS_MAX, POOL_CONNECTIONS};
use load_generator::mix::NAMES;

#[derive(Args)]
pub struct Bench {
    /// Makes this many calls a second. The default is a search for the highest rate, which loads the cluster until it slows down.
    #[arg(long, value_name = "CALLS", value_parser = up_to(RATE_MAX))]
    pub rate: Option<u32>,
    /// The highest rate that the search may try.
    #[arg(long, value_name = "CALLS", conflicts_with = "rate", value_parser = up_to(RATE_MAX))]
    pub max_rate: Option<u32>,
    /// The length of the load with --rate, 30 by default. In a search, the length of each trial, 5 by default.
    #[arg(long, value_parser = up_to(SECONDS_MAX))]
    pub seconds: Option<u32>,
    /// A rate holds if no call fails, and 99 % of them take less than this many milliseconds.
    #[arg(long, value_name = "MS", default_value_t = P99_MS_MAX, value_parser = up_to(P99_LIMIT_MS_MAX))]
    pub p99_ms: u32,
    /// The number of connections to each endpoint. Each has one call at a time.
    #[arg(long, value_name = "COUNT", default_value_t = POOL_CONNECTIONS, value_parser = up_to(CONNECTIONS_MAX))]
    pub connections: u32,
    /// The number of secrets, and of parameters.
    #[arg(long, value_name = "COUNT", default_value_t = NAMES as u32, value_parser = up_to(NAMES_MAX))]
    pub names: u32,
    #[command(flatten)]
    pub sandboxed: Sandboxed,
}

fn up_to(max: u32) -> RangedI64ValueParser<u32> {
    value_parser!(u32).range(1..=i64::from(max))
}
