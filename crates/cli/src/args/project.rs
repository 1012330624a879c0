//! The arguments of the commands on a project file.

use clap::Args;

#[derive(Args)]
pub struct SetupProject {
    /// The application. With shop, the environment dev has the path /dev/shop. A path such as /app is the only environment. The default
    /// is to ask.
    pub application: Option<String>,
    /// The environments, separated by commas. The first is the default one. Without this, they are dev, staging and prod.
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    pub env: Vec<String>,
    /// Keeps the values of each environment in one JSON secret, such as dev/shop, instead of parameters.
    #[arg(long)]
    pub secrets: bool,
    /// The URLs of the cluster's nodes, separated by commas. The default is AWS_ENDPOINT_URL, then that of `login`, then the profile's URL.
    #[arg(long, value_name = "URL", value_delimiter = ',')]
    pub endpoint: Vec<String>,
    /// The Region. The default is AWS_REGION, then AWS_DEFAULT_REGION, then the profile's Region, then us-east-1.
    #[arg(long)]
    pub region: Option<String>,
    /// The profile whose credentials test the connection. Its name is not written into the file.
    #[arg(long)]
    pub profile: Option<String>,
}

#[derive(Args)]
pub struct Accept {
    /// Accepts the files without showing them and asking.
    #[arg(short, long)]
    pub yes: bool,
}
