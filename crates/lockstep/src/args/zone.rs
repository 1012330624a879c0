//! The arguments of `lockstep zone`.

use crate::dev::control::messages::{DELAY_MS_MAX, Direction};
use clap::{Args, Subcommand};
use cli::output::Output;
use std::path::PathBuf;

#[derive(Args)]
pub struct Zone {
    /// The directory of a development cluster. The default is the running one at AWS_ENDPOINT_URL, or without that variable the one
    /// that was started last.
    #[arg(long, global = true, alias = "node", env = "LOCKSTEP_NODE")]
    pub data: Option<PathBuf>,
    /// The format of the result.
    #[arg(short, long, global = true, value_enum, default_value = "table")]
    pub output: Output,
    #[command(subcommand)]
    pub command: ZoneCommand,
}

#[derive(Subcommand)]
pub enum ZoneCommand {
    /// Shows the zones, their own endpoints, and the faults of the links between them.
    List,
    /// Cuts the links between a zone and the others. Clients still reach it.
    Partition(ZoneLinks),
    /// Delays everything on the links between a zone and the others.
    Delay {
        #[command(flatten)]
        links: ZoneLinks,
        /// The delay in each direction, such as 150ms or 2s. At most 10s.
        #[arg(value_name = "DELAY", value_parser = delay_ms)]
        delay_ms: u64,
    },
    /// Kills a zone's process with SIGKILL.
    Kill(ChosenZone),
    /// Stops a zone's process with SIGSTOP. Its connections stay open and silent.
    Pause(ChosenZone),
    /// Ends all faults, starts the zones that are down, and waits until all nodes serve.
    Heal,
    /// Ends a process when standard input is closed. Only `lockstep dev` runs this.
    #[command(hide = true)]
    Guard { pid: u32 },
}

#[derive(Args)]
pub struct ChosenZone {
    /// A zone such as us-east-1b, `leader` or `follower`.
    pub zone: String,
    /// The Region whose leader or follower is meant. The default is the cluster's first Region.
    #[arg(long)]
    pub region: Option<String>,
}

#[derive(Args)]
pub struct ZoneLinks {
    #[command(flatten)]
    pub chosen: ChosenZone,
    /// `in` affects only what the zone receives, `out` only what it sends.
    #[arg(long, value_enum, default_value = "both")]
    pub direction: Direction,
    /// Affects only the links with this other zone.
    #[arg(long, value_name = "ZONE")]
    pub peer: Option<String>,
}

fn delay_ms(text: &str) -> Result<u64, &'static str> {
    let in_unit = |unit: &str, unit_ms: u64| text.strip_suffix(unit)?.parse::<u64>().ok()?.checked_mul(unit_ms);
    let delay_ms = in_unit("ms", 1).or_else(|| in_unit("s", 1_000));
    delay_ms.filter(|delay_ms| *delay_ms <= DELAY_MS_MAX).ok_or("a delay is a whole number of ms or s, at most 10s")
}
