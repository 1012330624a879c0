//! The arguments that `check` and `bench` share.

use crate::output::Output;
use crate::sandbox::RunId;
use clap::Args;

#[derive(Args)]
pub struct Sandboxed {
    /// The URL of the cluster. Repeat it to call each of several nodes. The default is AWS_ENDPOINT_URL, then the profile's URL, then
    /// http://127.0.0.1:4566.
    #[arg(long, value_delimiter = ',')]
    pub endpoint: Vec<String>,
    /// The Region. The default is AWS_REGION, then AWS_DEFAULT_REGION, then the profile's Region, then us-east-1.
    #[arg(long)]
    pub region: Option<String>,
    /// The profile with the credentials. The default is that of the AWS CLI. A development cluster needs none.
    #[arg(long)]
    pub profile: Option<String>,
    /// The format of the result.
    #[arg(short, long, value_enum, default_value = "table")]
    pub output: Output,
    /// Only prints the least IAM policy that the command needs in the caller's account.
    #[arg(long, conflicts_with = "clean_up")]
    pub print_policy: bool,
    /// Only deletes what a crashed run has left. Without RUN, deletes the runs that have been silent for an hour, and lists the others.
    #[arg(long, value_name = "RUN")]
    pub clean_up: Option<Option<RunId>>,
}
