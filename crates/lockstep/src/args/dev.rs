//! The arguments of `lockstep dev`.

use clap::{Args, ValueEnum};
use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;

#[derive(Args)]
#[cfg_attr(test, derive(Default))]
pub struct Dev {
    /// The number of zones, each with one node. The default for a new cluster is 3.
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=7))]
    pub nodes: Option<u8>,
    /// The directory of the cluster. The next start continues with its data. Without this option, the data is removed when the
    /// command ends.
    #[arg(long)]
    pub data: Option<PathBuf>,
    /// The port for clients. 0 chooses a free port.
    #[arg(long, default_value_t = 4566)]
    pub port: u16,
    /// Also accepts clients at this address, such as 0.0.0.0 in a container. Whoever reaches it is the root user of every account.
    /// Lockstep's own commands use http only on loopback, and no option changes that: forward the port to localhost for them.
    #[arg(long, value_name = "ADDRESS")]
    pub listen: Option<IpAddr>,
    /// The account of callers whose access key is not an account number. The default for a new cluster is 000000000000.
    #[arg(long)]
    pub account: Option<String>,
    /// Serves only these Regions, separated by commas. Without this option, the cluster starts each AWS Region at its first
    /// request. Existing Regions of a cluster cannot be removed.
    #[arg(long, value_delimiter = ',')]
    pub regions: Vec<String>,
    /// Limits accounts to AWS's request rates, as a server does.
    #[arg(long)]
    pub request_rates: bool,
    /// `soft` allows calls that policies deny. At the end it prints the missing rights, as policies to copy.
    #[arg(long, value_enum, default_value = "enforced")]
    pub policies: PolicyMode,
    /// The URL of the function that rotates secrets, for every function ARN of the secret's account. It must implement Lambda's Invoke, as
    /// http://127.0.0.1:9000/2015-03-31/functions/function/invocations does.
    #[arg(long, value_name = "URL")]
    pub rotation_function: Option<String>,
    /// A webhook for rules of EventBridge, with the ARN arn:aws:events:REGION:ACCOUNT:api-destination/NAME. Can be repeated. The
    /// cluster keeps it for the next start.
    #[arg(long, value_name = "NAME=URL")]
    pub event_webhook: Vec<String>,
    /// The machine images for parameters of the data type aws:ec2:image: a file or URL with the output of `aws ec2
    /// describe-images`.
    #[arg(long, value_name = "PLACE")]
    pub machine_images: Option<String>,
    /// Exports a trace of every call to this collector, by OTLP over gRPC, such as http://127.0.0.1:4317.
    #[arg(long, value_name = "URL")]
    pub traces: Option<String>,
    /// A JSON file that is written when the cluster is ready.
    #[arg(long)]
    pub ready_file: Option<PathBuf>,
    /// A CloudFormation template. Its resources are created in the first Region before the cluster is ready.
    #[arg(long, value_name = "FILE")]
    pub seed: Option<PathBuf>,
    /// A parameter of the template. Can be repeated.
    #[arg(long, value_name = "NAME=VALUE", requires = "seed")]
    pub parameter: Vec<String>,
    /// Leaves out the template's resources of types that Lockstep does not have, and lists them.
    #[arg(long, requires = "seed")]
    pub skip_unknown_types: bool,
    /// Kills, pauses, partitions and delays one zone after another, and prints each fault and each outage. The same number gives the
    /// same schedule.
    #[arg(long, value_name = "SEED")]
    pub chaos: Option<u64>,
    /// Lets `--chaos` also break so many zones at once that no majority is left.
    #[arg(long, requires = "chaos")]
    pub lose_majority: bool,
    /// A command that needs the cluster, such as `pytest`, and its arguments. It gets the variables for AWS's clients, and the zones'
    /// own endpoints in LOCKSTEP_ZONE_ENDPOINTS. The cluster ends with it, and `lockstep dev` returns its exit code.
    #[arg(last = true)]
    pub command: Vec<OsString>,
}

/// How to handle calls that policies deny.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum PolicyMode {
    /// The call is rejected, as on AWS.
    #[default]
    Enforced,
    /// The call is allowed. Its response has the header x-lockstep-would-deny.
    Soft,
}
