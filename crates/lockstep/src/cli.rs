//! The command line.

use crate::audit::{first_time, last_time};
use crate::output::{OperatorOutput, Output};
use clap::error::ErrorKind;
use clap::{Args, CommandFactory as _, Parser, Subcommand, ValueEnum};
use jiff::Timestamp;
use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;

/// A key service with the APIs of AWS KMS, Parameter Store and Secrets Manager, replicated over three zones.
#[derive(Parser)]
#[command(name = "lockstep", version, propagate_version = true)]
pub struct Cli {
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Subcommand)]
pub enum Command {
    /// Starts a development cluster on this machine, with one process per zone and one endpoint.
    Dev(Dev),
    /// Runs one node.
    Server(Server),
    /// Shows the status of a cluster's nodes.
    Status(Status),
    /// Applies a CloudFormation template to a cluster: keys, aliases, parameters, secrets, users and roles. Shows the difference
    /// first. The credentials come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN. A development cluster
    /// needs none.
    Apply(Apply),
    /// Prints a file, and replaces its references by the values of parameters and secrets. References are {{ssm:/app/port}},
    /// {{ssm-secure:/app/password}} and {{resolve:secretsmanager:db:SecretString:password}}.
    Render(Render),
    /// Runs a command with the parameters below a path as environment variables. With the path /app, the parameter
    /// /app/db/password becomes DB_PASSWORD.
    Exec(Exec),
    /// Gives certificates of Certificate Manager to the programs of this machine.
    #[command(subcommand)]
    Certificate(Certificate),
    /// Copies parameters and secrets from AWS into a cluster, with their versions, labels, stages, tags and policies. Can be repeated:
    /// it goes on where it ended. Prints what it copied.
    Import(Import),
    /// Keeps copies of parameters and secrets from AWS current. Programs can read them from the cluster while AWS is away.
    Mirror(Mirror),
    /// Serves the key management plugin of a Kubernetes API server (KMS v2), which then encrypts its secrets under a key of the
    /// cluster. The caller needs kms:Encrypt and kms:Decrypt.
    KubernetesKms(KubernetesKms),
    /// Prints a bearer token of the caller's credentials, for gRPC and AWS JSON without signatures.
    Token(Token),
    /// Prints a token with which clients of Vault's transit API use the keys of the caller: sops, Terraform, and the automatic
    /// unsealing of Vault.
    VaultToken(VaultToken),
    /// Explains why a request was denied, with the policy statements that caused it.
    Explain(Explain),
    /// Prints the events of one Region, such as changed parameters, in EventBridge's form. One JSON object per line.
    Events(Events),
    /// Verifies, exports or prints the records of calls that a node keeps.
    Audit(Audit),
    /// Manages a cluster through one of its nodes: bootstrap, members, credentials, keys, snapshots.
    Operator(Operator),
}

#[derive(Args)]
#[cfg_attr(test, derive(Default))]
pub struct Dev {
    /// The number of zones, each with one node. The default for a new cluster is 3.
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=7))]
    pub nodes: Option<u8>,
    /// The folder of the cluster. The next start continues with its data. Without this option, the data is removed when the
    /// command ends.
    #[arg(long)]
    pub data: Option<PathBuf>,
    /// The port for clients. 0 chooses a free port.
    #[arg(long, default_value_t = 4566)]
    pub port: u16,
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
    /// The URL of the function that rotates secrets, for every function ARN of the secret's account. It must answer Lambda's Invoke, as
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
    /// A command that needs the cluster, such as `pytest`, and its arguments. It gets the variables for AWS's clients. The cluster
    /// ends with it, and `lockstep dev` returns its exit code.
    #[arg(last = true)]
    pub command: Vec<OsString>,
}

/// The treatment of calls that policies deny.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum PolicyMode {
    /// The call is refused, as on AWS.
    #[default]
    Enforced,
    /// The call is allowed. Its answer has the header x-lockstep-would-deny.
    Soft,
}

#[derive(Args)]
pub struct Apply {
    /// The template, in YAML or JSON.
    pub file: PathBuf,
    /// A parameter of the template. Can be repeated.
    #[arg(long, value_name = "NAME=VALUE")]
    pub parameter: Vec<String>,
    /// The name of the stack, which is also in the names of unnamed resources. The default is the file's name.
    #[arg(long)]
    pub stack: Option<String>,
    /// The URL of the cluster.
    #[arg(long, env = "AWS_ENDPOINT_URL", default_value = "http://127.0.0.1:4566")]
    pub endpoint: String,
    /// The Region of the resources. The default is AWS_DEFAULT_REGION, then us-east-1.
    #[arg(long, env = "AWS_REGION")]
    pub region: Option<String>,
    /// Only shows the difference. Exits with code 3 if there is one.
    #[arg(long)]
    pub check: bool,
    /// Makes the changes without asking.
    #[arg(long, conflicts_with = "check")]
    pub yes: bool,
}

/// The access key and the endpoint of API calls. The defaults come from the variables and files of the AWS CLI.
#[derive(Args)]
pub struct Caller {
    /// The URL of the cluster. The default is AWS_ENDPOINT_URL, then the profile's URL, then http://127.0.0.1:4566.
    #[arg(long)]
    pub endpoint: Option<String>,
    /// The Region. The default is AWS_REGION, then AWS_DEFAULT_REGION, then the profile's Region, then us-east-1.
    #[arg(long)]
    pub region: Option<String>,
    /// The profile with the access key. The default is AWS_ACCESS_KEY_ID, then the profile in AWS_PROFILE. A development cluster
    /// needs none.
    #[arg(long)]
    pub profile: Option<String>,
}

#[derive(Args)]
pub struct Render {
    /// The file, or - for standard input.
    pub file: PathBuf,
    #[command(flatten)]
    pub caller: Caller,
}

#[derive(Args)]
pub struct Exec {
    /// The path. Can be repeated. If two paths have the same variable, the later path counts.
    #[arg(long, required = true)]
    pub path: Vec<String>,
    /// Lets a parameter set this variable, although it chooses the code that the command loads, such as PATH, LD_PRELOAD or NODE_OPTIONS.
    /// Can be repeated.
    #[arg(long, value_name = "NAME")]
    pub allow_variable: Vec<String>,
    #[command(flatten)]
    pub caller: Caller,
    /// The command and its arguments. `lockstep exec` returns its exit code.
    #[arg(last = true, required = true)]
    pub command: Vec<OsString>,
}

#[derive(Subcommand)]
pub enum Certificate {
    /// Keeps the files of a certificate current: cert.pem, chain.pem, fullchain.pem, privkey.pem, and combined.pem with all of them.
    /// They change at once. The certificate must be one that may be exported.
    Follow(FollowCertificate),
}

#[derive(Args)]
pub struct FollowCertificate {
    /// The ARN of the certificate.
    pub arn: String,
    /// The folder of the files. It is created if it does not exist.
    #[arg(long, value_name = "FOLDER")]
    pub out: PathBuf,
    /// A command for the shell, after each change of the files. It runs again until it succeeds.
    #[arg(long, value_name = "COMMAND")]
    pub exec: Option<String>,
    /// Names this machine in the certificate's InUseBy. The machine's name and the folder by default.
    #[arg(long)]
    pub name: Option<String>,
    /// Writes the files once and ends. Waits up to 30 seconds for a certificate that is not issued yet.
    #[arg(long)]
    pub once: bool,
    #[command(flatten)]
    pub caller: Caller,
}

/// The source of a copy, and what it contains.
#[derive(Args)]
pub struct CopyOptions {
    /// The profile with the access key of the source. The default is AWS_ACCESS_KEY_ID, then the profile in AWS_PROFILE.
    #[arg(long, value_name = "PROFILE")]
    pub from_profile: Option<String>,
    /// The Region of the source. The default is that of the profile in --from-profile, then that of the cluster.
    #[arg(long, value_name = "REGION")]
    pub from_region: Option<String>,
    /// The URL of a source that is not AWS itself but has its API. The default is that of the profile in --from-profile, then AWS.
    #[arg(long, value_name = "URL")]
    pub from_endpoint: Option<String>,
    /// Copies the parameters below this path. Can be repeated. Without --path and --secrets, everything is copied.
    #[arg(long)]
    pub path: Vec<String>,
    /// Copies the secrets whose names begin like this. Can be repeated.
    #[arg(long, value_name = "PREFIX")]
    pub secrets: Vec<String>,
    /// The key of the cluster that encrypts the copies. The default is the AWS managed key of each service.
    #[arg(long)]
    pub key: Option<String>,
    #[command(flatten)]
    pub caller: Caller,
}

#[derive(Args)]
pub struct Import {
    /// Names the kind of source. There is no other.
    #[arg(long, required = true)]
    pub from_aws: bool,
    /// Only lists the differences. Exits with code 3 if there are any.
    #[arg(long)]
    pub dry_run: bool,
    /// Also replaces copies that were changed in the cluster, by the newest version of the source.
    #[arg(long)]
    pub overwrite: bool,
    #[command(flatten)]
    pub options: CopyOptions,
}

#[derive(Args)]
pub struct Mirror {
    /// The seconds between two looks at the source.
    #[arg(long, value_name = "SECONDS", default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    pub every: u64,
    /// Brings the copies up to date and ends. Exits with code 1 if one could not be.
    #[arg(long)]
    pub once: bool,
    #[command(flatten)]
    pub options: CopyOptions,
}

#[derive(Args)]
pub struct KubernetesKms {
    /// The socket that the API server's EncryptionConfiguration names. It is created, with its folder. Only the user of this
    /// process can connect.
    #[arg(long, value_name = "FILE")]
    pub socket: PathBuf,
    /// The key: its id, its ARN or an alias.
    #[arg(long)]
    pub key: String,
    #[command(flatten)]
    pub caller: Caller,
}

#[derive(Args)]
pub struct Token {
    /// The minutes until the token expires, at most 720. It ends earlier if its access key or session does.
    #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..=720))]
    pub minutes: u32,
    /// Limits the token to these services, separated by commas.
    #[arg(long = "service", value_name = "SERVICE", value_delimiter = ',', value_parser = crate::token::services())]
    pub services: Vec<String>,
    #[command(flatten)]
    pub caller: Caller,
}

#[derive(Args)]
pub struct VaultToken {
    /// The days until the token expires. It ends earlier if its access key does.
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..=366))]
    pub days: u32,
    #[command(flatten)]
    pub caller: Caller,
}

#[derive(Args)]
pub struct Server {
    /// The node's configuration, a TOML file. `--init` and `--join` write it if it does not exist.
    #[arg(long, default_value = DEFAULT_CONFIG)]
    pub config: PathBuf,
    /// Only checks the configuration and its files, and prints it with all defaults. Warns of an expired certificate, and of a
    /// missing folder for backups.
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

#[derive(Args)]
pub struct Status {
    /// The folder of a development cluster. The default is the running one at AWS_ENDPOINT_URL, then the one that was started last.
    #[arg(long)]
    pub data: Option<PathBuf>,
    /// A node's data folder, or its admin socket. Can be repeated. A single node reports its whole cluster, several nodes report
    /// only themselves.
    #[arg(long, alias = "socket", env = "LOCKSTEP_NODE")]
    pub node: Vec<PathBuf>,
    /// Shows only this node, not its cluster. With `--ready`, it is a health check.
    #[arg(long)]
    pub local: bool,
    /// Exits with code 3 also if a node answers but is not ready, or does not vote yet. With `--local`, only if it is not ready.
    #[arg(long)]
    pub ready: bool,
    /// The form of the result.
    #[arg(long, value_enum, default_value = "table")]
    pub output: Output,
}

#[derive(Args)]
pub struct Explain {
    /// The text of the error, or the encoded message in it.
    pub message: String,
    /// The folder of a development cluster. The default is the running one at AWS_ENDPOINT_URL, then the one that was started last.
    #[arg(long)]
    pub data: Option<PathBuf>,
    /// A node's data folder, or its admin socket.
    #[arg(long, env = "LOCKSTEP_NODE")]
    pub node: Option<PathBuf>,
    /// The form of the result.
    #[arg(long, value_enum, default_value = "table")]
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
    /// Prints the events that targets of rules did not get instead, each with the reason.
    #[arg(long, conflicts_with_all = ["follow", "after"])]
    pub undelivered: bool,
    /// The form of undelivered events: a table, or JSON with one event per line, which has everything.
    #[arg(long, value_enum, default_value = "table", requires = "undelivered")]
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
    /// Checks that no record is changed or missing. Exits with code 1 otherwise. Needs no running node.
    Verify {
        /// The data folder of a node, a copy of the folder `audit` in it, or an exported file.
        path: PathBuf,
        /// The cluster's public key, in PEM. Without it, the one beside the records.
        #[arg(long)]
        key: Option<PathBuf>,
    },
    /// Writes the signed records of all nodes to a file, and the public key beside it.
    Export {
        /// The data folder of a node, or a copy of the folder `audit` in it.
        path: PathBuf,
        /// The first time, such as 2026-11-21T00:00:00Z, or the first day. The file also has some earlier records.
        #[arg(long, value_parser = first_time)]
        from: Option<Timestamp>,
        /// The last time, or the last day. The file also has some later records.
        #[arg(long, value_parser = last_time)]
        to: Option<Timestamp>,
        /// The file, which must not exist.
        file: PathBuf,
    },
    /// Prints the records of all nodes in CloudTrail's JSON, one to a line. Does not verify them.
    Print {
        /// The data folder of a node, a copy of the folder `audit` in it, or an exported file.
        path: PathBuf,
        /// The first time, such as 2026-11-21T00:00:00Z, or the first day.
        #[arg(long, value_parser = first_time)]
        from: Option<Timestamp>,
        /// The last time, or the last day.
        #[arg(long, value_parser = last_time)]
        to: Option<Timestamp>,
    },
}

#[derive(Args)]
pub struct Operator {
    /// The node to ask: its data folder or its admin socket, or the folder of a development cluster. The default is
    /// /var/lib/lockstep. On a machine without that folder, it is the development cluster at AWS_ENDPOINT_URL, then the one that was
    /// started last.
    #[arg(long, alias = "socket", global = true, env = "LOCKSTEP_NODE")]
    pub node: Option<PathBuf>,
    /// The form of the result on standard output. Explanations go to standard error.
    #[arg(long, value_enum, global = true, default_value = "text")]
    pub output: OperatorOutput,
    #[command(subcommand)]
    pub task: Task,
}

impl Operator {
    /// Checks the arguments against each other.
    ///
    /// # Errors
    /// If the output is `env` and the task creates no credential.
    pub fn check(&self) -> Result<(), clap::Error> {
        let makes_credential = matches!(
            self.task,
            Task::Init { dev: false, .. }
                | Task::Account { task: AccountTask::Create }
                | Task::User { .. }
                | Task::Credential { task: CredentialTask::Create { .. } }
        );
        if self.output != OperatorOutput::Env || makes_credential {
            return Ok(());
        }
        let text = "--output env prints a credential: it goes with `init`, unless --dev is given, and with `account create`, \
                    `user create` and `credential create`";
        Err(Cli::command().error(ErrorKind::ArgumentConflict, text))
    }
}

#[derive(Subcommand)]
pub enum Task {
    /// Creates a cluster from one empty node. Prints the root credential once.
    Init {
        /// The account of the root credential.
        #[arg(long, default_value = "000000000000")]
        account: String,
        /// Creates a development cluster, which accepts unknown credentials and only listens on loopback. This cannot be changed
        /// later.
        #[arg(long)]
        dev: bool,
    },
    /// Creates a token with which one empty node can join.
    Token {
        /// The token's validity in seconds, at most a week.
        #[arg(long, default_value_t = 3600, value_parser = clap::value_parser!(u64).range(1..=604_800))]
        valid_seconds: u64,
    },
    /// Creates a token for a new node that replaces another node, dead or alive. It does so when it has caught up.
    Replace {
        /// The id of the replaced node. That node then leaves the cluster permanently.
        #[arg(long)]
        id: u64,
        /// The token's validity in seconds, at most a week.
        #[arg(long, default_value_t = 3600, value_parser = clap::value_parser!(u64).range(1..=604_800))]
        valid_seconds: u64,
    },
    /// Makes an empty node a member of a cluster.
    Join {
        /// The token. Other users of this machine can see it in the process list while the command runs.
        #[arg(long, conflicts_with = "token_file")]
        token: Option<String>,
        /// A file with the token. By default, the token is read from standard input.
        #[arg(long)]
        token_file: Option<PathBuf>,
    },
    /// Creates and lists accounts.
    Account {
        #[command(subcommand)]
        task: AccountTask,
    },
    /// Creates the first users of an account. Further users can be created with the AWS CLI.
    User {
        #[command(subcommand)]
        task: UserTask,
    },
    /// Creates, lists, disables and deletes access keys of root users.
    Credential {
        #[command(subcommand)]
        task: CredentialTask,
    },
    /// Shows an account's quotas and its use of them, or sets quotas.
    Quota {
        /// The account, twelve digits. The default is the one with which the cluster was made.
        #[arg(long)]
        account: Option<String>,
        #[command(subcommand)]
        task: Option<QuotaTask>,
    },
    /// Shows an account's request rates, or sets them.
    Rate {
        /// The account, twelve digits. The default is the one with which the cluster was made.
        #[arg(long)]
        account: Option<String>,
        #[command(subcommand)]
        task: Option<RateTask>,
    },
    /// Lists the KMS keys of all accounts for audits: algorithm, age, last use, and resistance to quantum computers.
    CryptoInventory {
        /// The Region to list. The default is every Region of a development cluster. A server has one Region.
        #[arg(long)]
        region: Option<String>,
    },
    /// Has the node read its configuration again, as SIGHUP does. Exits with code 3 if a change needs a restart.
    Reload,
    /// Shows the cluster's time. Exits with code 3 while deletions and expiries wait because clocks have jumped.
    Time {
        #[command(subcommand)]
        task: Option<TimeTask>,
    },
    /// Transfers leadership to another node.
    Transfer {
        /// The id of the new leader. The default is the node with the least lag.
        #[arg(long)]
        to: Option<u64>,
    },
    /// Adds an epoch to the keyring. New records are then sealed under it.
    RotateKeyring,
    /// Makes every copy of deleted keys unreadable, on the disks of all nodes. This also happens automatically within four days after
    /// the deletion. Ends all temporary credentials, and listings that clients have begun start anew.
    Shred,
    /// Renews the node's key and certificate for links to other nodes. The node also renews them automatically before they
    /// expire.
    RenewCertificate,
    /// Replaces the cluster's CA, and every node's key and certificate. Needed after a theft of a node's disk and seal. Clients that
    /// trust the cluster's ca.pem fail until they have the new one.
    RotateCa,
    /// Saves the cluster to a file, inspects the file, or restores a cluster from it.
    Snapshot {
        #[command(subcommand)]
        task: SnapshotTask,
    },
    /// Saves a backup to the configured bucket, or lists the backups there.
    Backup {
        #[command(subcommand)]
        task: BackupTask,
    },
    /// Restores data from a scheduled backup: a single resource or an account into the running cluster, or everything to an empty node.
    Restore {
        /// The moment to go back to, such as 2026-05-04T12:00:00Z. The last backup before it counts. The default is the last backup.
        #[arg(long)]
        at: Option<jiff::Timestamp>,
        /// The name of a secret. Its value becomes a new version.
        #[arg(long, group = "resource")]
        secret: Option<String>,
        /// The name of a parameter. Its value becomes a new version.
        #[arg(long, group = "resource")]
        parameter: Option<String>,
        /// The id, ARN or alias of a KMS key that was deleted, or waits for its deletion. It is disabled afterwards.
        #[arg(long, group = "resource")]
        key: Option<String>,
        /// The account of the resource. Without a resource, all keys, secrets and parameters of this account are restored. The exit
        /// code is 3 if one of them could not be.
        #[arg(long)]
        account: Option<String>,
        /// Restores an empty node even if a majority of the saved cluster still answers. That cluster then stops: it learns of the
        /// restore from the bucket.
        #[arg(long, conflicts_with_all = ["resource", "account"])]
        force: bool,
        /// Keeps the cluster's CA, so that clients keep their ca.pem. Not after a theft of a node's disk and seal.
        #[arg(long, conflicts_with_all = ["resource", "account"])]
        keep_ca: bool,
    },
    /// Rebuilds a quarantined node from its peers, after its disk was damaged or rolled back.
    Rebuild,
    /// Makes a cluster of this node alone, after the majority of the nodes was permanently lost. Shows first what may be lost,
    /// and asks.
    Recover {
        /// Does not ask.
        #[arg(long)]
        yes: bool,
    },
    /// Tells a node where the others are, after all of them got new addresses. They learn the rest from it.
    Reconnect {
        /// The new `peers` address of each other node, as HOST:PORT.
        #[arg(required = true)]
        addresses: Vec<String>,
    },
    /// Writes the node's configuration, status, metrics and recent log lines to an archive, without secrets.
    SupportBundle {
        /// The file to create. The default is lockstep-support-TIME.tar.gz.
        file: Option<PathBuf>,
    },
    /// Prepares an upgrade.
    Upgrade {
        #[command(subcommand)]
        task: UpgradeTask,
    },
    /// Removes a node from the cluster permanently.
    Remove {
        /// The id of the node.
        id: u64,
        /// Removes the node even if the remaining live nodes are no majority. The cluster then stops.
        #[arg(long)]
        force: bool,
    },
    /// Shows and changes the seals, which open a node's secrets after a restart.
    Seal {
        #[command(subcommand)]
        task: SealTask,
    },
    /// Gives a sealed node shares of its seal's key, from the terminal or standard input, one per line. The node starts when it has
    /// enough.
    Unseal,
    /// Creates the key file of a node's seal. Keep it apart from the node's data, and keep a copy.
    SealKey {
        /// The file to create.
        file: PathBuf,
    },
}

#[derive(Subcommand)]
pub enum SealTask {
    /// Shows the node's seals, and whether each of them opens its secrets now. Exits with code 3 if one does not.
    Status,
    /// Creates a key in shares for several people, and prints them once. The configurations of all nodes get the public key. Needs no
    /// node.
    Shares {
        /// How many shares open a node.
        #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(2..))]
        needed: u8,
        /// How many shares there are.
        #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u8).range(2..))]
        total: u8,
    },
    /// Seals the node's secrets with the seals in its configuration. The node keeps running.
    Migrate {
        /// The node's configuration. The node reads it.
        #[arg(long, default_value = "/etc/lockstep/lockstep.toml")]
        config: PathBuf,
    },
}

#[derive(Subcommand)]
pub enum AccountTask {
    /// Creates an account with a new number, and an access key for its root user. Prints the secret once.
    Create,
    /// Lists the accounts that have had an access key or a policy.
    List,
}

#[derive(Subcommand)]
pub enum UpgradeTask {
    /// Shows the obstacles to an upgrade to this program, and the order of the nodes. Exits with code 3 if there are any.
    Plan,
}

#[derive(Subcommand)]
pub enum UserTask {
    /// Creates a user with an access key. Prints the secret once.
    Create {
        /// The name.
        name: String,
        /// The account, twelve digits. The default is the one with which the cluster was made.
        #[arg(long)]
        account: Option<String>,
        /// Attaches the policy AdministratorAccess. By default, the new user has no rights.
        #[arg(long)]
        admin: bool,
    },
}

#[derive(Subcommand)]
pub enum CredentialTask {
    /// Creates an access key for the root user of an account. Prints the secret once.
    Create {
        /// The account, twelve digits. The default is the one with which the cluster was made.
        #[arg(long)]
        account: Option<String>,
    },
    /// Lists the access keys of an account's root user, without their secrets.
    List {
        /// The account, twelve digits. The default is the one with which the cluster was made.
        #[arg(long)]
        account: Option<String>,
    },
    /// Disables an access key on every node at once. This is the first step after a leak.
    Disable {
        /// The access key's id.
        access_key_id: String,
    },
    /// Enables an access key again.
    Enable {
        /// The access key's id.
        access_key_id: String,
    },
    /// Deletes an access key permanently.
    Delete {
        /// The access key's id.
        access_key_id: String,
    },
}

#[derive(Subcommand)]
pub enum BackupTask {
    /// Saves a backup at once, and restores it for a test.
    Now,
    /// Lists the backups in the bucket, also on an empty node. Exits with code 3 if one is missing there.
    List,
}

#[derive(Subcommand)]
pub enum SnapshotTask {
    /// Saves all data that was acknowledged before the command. The file is sealed like the data on disk. It does not contain the
    /// seal's key, so keep a copy of the key too.
    Save {
        /// The file to write. It replaces an earlier snapshot of the same cluster.
        file: PathBuf,
        /// Replaces any existing file, also a snapshot of another cluster or of a later state.
        #[arg(long)]
        replace: bool,
    },
    /// Verifies a file and shows its content. Needs no node.
    Inspect {
        /// The file.
        file: PathBuf,
    },
    /// Restores the file to one empty node, which becomes a new cluster.
    Restore {
        /// The file.
        file: PathBuf,
        /// Restores even if a majority of the saved cluster still answers. There are then two clusters with the same keys. A key
        /// that is deleted or disabled in one cluster still works in the other.
        #[arg(long)]
        force: bool,
        /// Keeps the cluster's CA, so that clients keep their ca.pem. Not after a theft of a node's disk and seal.
        #[arg(long)]
        keep_ca: bool,
    },
}

#[derive(Subcommand)]
pub enum TimeTask {
    /// Confirms that the clocks are right after a jump or a long downtime. Deletions and expiries that are due run at once.
    Confirm,
    /// Sets the cluster's time back to the clocks, after they were ahead and have been corrected.
    Reset,
}

#[derive(Subcommand)]
pub enum RateTask {
    /// Sets one request rate of an account, for all nodes together.
    Set {
        /// The account, twelve digits. The default is the one with which the cluster was made.
        #[arg(long)]
        account: Option<String>,
        /// The rate, such as kms:symmetric. `lockstep operator rate` lists the names.
        name: String,
        /// The limit.
        calls_per_second: u64,
    },
    /// Restores the default.
    Reset {
        /// The account, twelve digits. The default is the one with which the cluster was made.
        #[arg(long)]
        account: Option<String>,
        /// The rate, such as kms:symmetric.
        name: String,
    },
}

#[derive(Subcommand)]
pub enum QuotaTask {
    /// Sets one quota of an account. Existing resources are kept.
    Set {
        /// The account, twelve digits.
        #[arg(long)]
        account: String,
        /// The quota, such as kms-keys. `lockstep operator quota` lists the names.
        name: String,
        /// The limit.
        number: u64,
    },
    /// Restores the profile's limit.
    Reset {
        /// The account, twelve digits.
        #[arg(long)]
        account: String,
        /// The quota, such as kms-keys.
        name: String,
    },
    /// Sets the default limits of all accounts.
    Profile {
        /// `classic` has AWS's earlier, smaller limits. `aws` has the current limits.
        #[arg(value_parser = ["classic", "aws"])]
        profile: String,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_well_formed() {
        Cli::command().debug_assert();
    }

    #[test]
    fn arguments_out_of_range_are_refused() {
        for line in [
            "lockstep dev --nodes 0",
            "lockstep dev --nodes 8",
            "lockstep dev --port 65536",
            "lockstep dev --parameter Team=red",
            "lockstep apply",
            "lockstep apply app.yaml --check --yes",
            "lockstep audit export data file --from yesterday",
            "lockstep audit print data --to 2026-11-31",
            "lockstep server --init --join a",
            "lockstep server --init --check",
            "lockstep server --install --config a",
            "lockstep server --join a --account 111122223333",
            "lockstep server --init --nodes 8",
            "lockstep server --init --account 12",
            "lockstep server --init --address zone-a",
            "lockstep operator token --valid-seconds 0",
            "lockstep operator replace",
            "lockstep operator replace --id zone-a",
            "lockstep operator join --token a --token-file b",
            "lockstep operator user create --admin",
            "lockstep operator remove x",
            "lockstep operator seal",
            "lockstep operator seal shares --needed 1",
            "lockstep operator unseal SHARE",
            "lockstep operator snapshot",
            "lockstep operator snapshot save",
            "lockstep operator snapshot inspect --force f",
            "lockstep operator quota set kms-keys 7",
            "lockstep operator quota set --account 111122223333 kms-keys -7",
            "lockstep operator quota set --account 111122223333 kms-keys many",
            "lockstep operator quota reset --account 111122223333",
            "lockstep operator quota profile huge",
            "lockstep",
        ] {
            assert!(Cli::try_parse_from(line.split(' ')).is_err(), "{line}");
        }
    }

    #[test]
    fn lines_for_eval_need_a_credential() {
        for (line, fits) in [
            ("lockstep operator init --output env", true),
            ("lockstep operator --output env credential create", true),
            ("lockstep operator account create --output env", true),
            ("lockstep operator user create ann --admin --output env", true),
            ("lockstep operator init --dev --output env", false),
            ("lockstep operator token --output env", false),
            ("lockstep operator credential list --output env", false),
            ("lockstep operator token --output table", true),
        ] {
            match Cli::try_parse_from(line.split(' ')).map(|cli| cli.command) {
                Ok(Command::Operator(operator)) => assert_eq!(operator.check().is_ok(), fits, "{line}"),
                _ => panic!("refused: {line}"),
            }
        }
    }

    #[test]
    fn status_accepts_the_legacy_flag_socket() {
        let command = Cli::try_parse_from(["lockstep", "status", "--socket", "D"]).map(|cli| cli.command);
        assert!(matches!(command, Ok(Command::Status(status)) if status.node == [PathBuf::from("D")]));
    }

    #[test]
    fn the_node_is_named_at_any_place() {
        for line in [
            "lockstep operator --node D quota set --account 111122223333 kms-keys 7",
            "lockstep operator quota --node D set --account 111122223333 kms-keys 7",
            "lockstep operator quota set --account 111122223333 kms-keys 7 --node D",
            "lockstep operator quota --account 111122223333 --node D",
            "lockstep operator --socket D token",
            "lockstep operator token --socket D",
        ] {
            match Cli::try_parse_from(line.split(' ')).map(|cli| cli.command) {
                Ok(Command::Operator(operator)) => assert_eq!(operator.node, Some(PathBuf::from("D")), "{line}"),
                _ => panic!("refused: {line}"),
            }
        }
    }
}
