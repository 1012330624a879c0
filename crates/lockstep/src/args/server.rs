//! The arguments of `lockstep server`.

use clap::Args;
use std::net::IpAddr;
use std::path::PathBuf;

#[derive(Args)]
pub struct Server {
    /// The node's configuration, a TOML file. `--init` and `--join` write it if it does not exist.
    #[arg(long, default_value = DEFAULT_CONFIG)]
    pub config: PathBuf,
    /// Only checks the configuration and its files, and prints it with all defaults. Warns of an expired certificate, and of a
    /// missing directory for backups.
    #[arg(long, conflicts_with_all = ["init", "join", "install"])]
    pub check: bool,
    /// Makes this machine the first node of a new cluster. Prints the command that adds the other machines.
    #[arg(long, conflicts_with = "join")]
    pub init: bool,
    /// Adds this machine to a cluster. `--init` prints the token.
    #[arg(long, value_name = "TOKEN", env = JOIN_TOKEN, hide_env = true)]
    pub join: Option<String>,
    /// Installs the program, its user and its systemd unit, and starts the unit. Needs root. Without this option, the node runs in the
    /// foreground.
    #[arg(long, conflicts_with = "config")]
    pub install: bool,
    /// Lets `--install` replace a newer program. A running node keeps its program until it restarts.
    #[arg(long, requires = "install", conflicts_with_all = ["check", "config"])]
    pub allow_downgrade: bool,
    /// After SIGTERM or SIGINT, the node reports that it is not ready, and serves this much longer, so that load balancers can take it
    /// out. At most 60. LOCKSTEP_SHUTDOWN_DELAY sets it too.
    #[arg(long, value_name = "SECONDS", env = "LOCKSTEP_SHUTDOWN_DELAY", hide_env = true, conflicts_with = "install")]
    #[arg(default_value_t = 0, value_parser = clap::value_parser!(u64).range(0..=60))]
    pub shutdown_delay: u64,
    #[command(flatten)]
    pub machine: Machine,
}

/// The default path of a server's configuration. The systemd unit has the same.
pub const DEFAULT_CONFIG: &str = "/etc/lockstep/lockstep.toml";
/// Environment variable with the token of `--join`.
pub const JOIN_TOKEN: &str = "LOCKSTEP_JOIN_TOKEN";

/// Settings of a new node, for `--init` and `--join`. Clap does not enforce `requires = "init"` beside `--join`.
#[derive(Args)]
pub struct Machine {
    /// The account of the cluster, twelve digits. A new cluster needs it. On a member, `--init` only prints the command for further
    /// machines.
    #[arg(long, requires = "init", conflicts_with = "join", value_parser = account)]
    pub account: Option<String>,
    /// The Region of the cluster. The default is AWS_REGION, then AWS_DEFAULT_REGION.
    #[arg(long, requires = "init", conflicts_with = "join")]
    pub region: Option<String>,
    /// The number of nodes that the cluster will have. The printed command adds the missing ones.
    #[arg(long, requires = "init", conflicts_with = "join", default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=7))]
    pub nodes: u8,
    /// The node's name. The default is the machine's name.
    #[arg(long)]
    pub name: Option<String>,
    /// The node's availability zone. The default is the node's name.
    #[arg(long)]
    pub zone: Option<String>,
    /// The IP address for clients and for other nodes. The default is the address of the route to them.
    #[arg(long)]
    pub address: Option<IpAddr>,
}

/// Checks an account before anything is written.
fn account(text: &str) -> Result<String, &'static str> {
    let is_account = text.len() == 12 && text.bytes().all(|digit| digit.is_ascii_digit());
    if is_account { Ok(text.to_owned()) } else { Err("an account is twelve digits") }
}
