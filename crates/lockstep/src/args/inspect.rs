//! The arguments of commands that read a node's state: `status`, `explain`, `events` and `audit`.

use crate::audit::{first_time, last_time};
use clap::{Args, Subcommand};
use cli::output::Output;
use jiff::Timestamp;
use std::path::PathBuf;

#[derive(Args)]
pub struct Status {
    /// The directory of a development cluster. The default is the running one at AWS_ENDPOINT_URL, then the one that was started last.
    #[arg(long)]
    pub data: Option<PathBuf>,
    /// A node's data directory, or its admin socket. Can be repeated. A single node reports its whole cluster, several nodes report
    /// only themselves.
    #[arg(long, alias = "socket", env = "LOCKSTEP_NODE")]
    pub node: Vec<PathBuf>,
    /// Shows only this node, not its cluster. With `--ready`, it is a health check.
    #[arg(long)]
    pub local: bool,
    /// Exits with code 3 also if a node responds but is not ready, or does not vote yet. With `--local`, only if it is not ready.
    #[arg(long)]
    pub ready: bool,
    /// The format of the result.
    #[arg(short, long, value_enum, default_value = "table")]
    pub output: Output,
}

#[derive(Args)]
pub struct Explain {
    /// The error message, or the encoded authorization message in it.
    pub message: String,
    /// The directory of a development cluster. The default is the running one at AWS_ENDPOINT_URL, then the one that was started last.
    #[arg(long)]
    pub data: Option<PathBuf>,
    /// A node's data directory, or its admin socket.
    #[arg(long, env = "LOCKSTEP_NODE")]
    pub node: Option<PathBuf>,
    /// The format of the result.
    #[arg(short, long, value_enum, default_value = "table")]
    pub output: Output,
}

#[derive(Args)]
pub struct Events {
    /// The Region. The default is AWS_REGION, then AWS_DEFAULT_REGION. With `--node`, it is the node's.
    #[arg(long)]
    pub region: Option<String>,
    /// Waits for further events.
    #[arg(long)]
    pub follow: bool,
    /// Begins after the event with this position.
    #[arg(long, default_value_t = 0)]
    pub after: u64,
    /// Also prints the positions of messages of topics and of changes of secrets, without content. A skipped position is then a lost event.
    #[arg(long)]
    pub all_positions: bool,
    /// Prints only the events and messages of topics that could not be delivered, each with the reason.
    #[arg(long, conflicts_with_all = ["follow", "after", "all_positions"])]
    pub undelivered: bool,
    /// The format of undelivered events: a table, or JSON with one event per line, which has everything.
    #[arg(short, long, value_enum, default_value = "table", requires = "undelivered")]
    pub output: Output,
    /// The node to ask, as for `lockstep operator`.
    #[arg(long, env = "LOCKSTEP_NODE")]
    pub node: Option<PathBuf>,
}

#[derive(Args)]
pub struct Audit {
    #[command(subcommand)]
    pub task: AuditTask,
}

#[derive(Subcommand)]
pub enum AuditTask {
    /// Checks that no record is changed or missing. Exits with code 1 otherwise. A voter need not be running.
    Verify {
        /// The data directory of a node, a copy of the directory `audit` in it, or an exported file.
        path: PathBuf,
        /// The cluster's public key, in PEM. The default is the key stored with the records.
        #[arg(long)]
        key: Option<PathBuf>,
    },
    /// Writes the signed records of all nodes to a file, and the public key beside it.
    Export {
        /// The data directory of a node, or a copy of the directory `audit` in it.
        path: PathBuf,
        /// The start of the range: a date, or a time such as 2026-11-21T00:00:00Z. The file also has some earlier records.
        #[arg(long, value_parser = first_time)]
        from: Option<Timestamp>,
        /// The end of the range: a date or a time. The file also has some later records.
        #[arg(long, value_parser = last_time)]
        to: Option<Timestamp>,
        /// The file, which must not exist.
        file: PathBuf,
    },
    /// Prints the records of all nodes in CloudTrail's JSON, one to a line. Does not verify them.
    Print {
        /// The data directory of a node, a copy of the directory `audit` in it, or an exported file.
        path: PathBuf,
        /// The start of the range: a date, or a time such as 2026-11-21T00:00:00Z.
        #[arg(long, value_parser = first_time)]
        from: Option<Timestamp>,
        /// The end of the range: a date or a time.
        #[arg(long, value_parser = last_time)]
        to: Option<Timestamp>,
    },
}
