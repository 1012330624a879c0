//! Bootstraps a cluster on a running node, or joins the node to one, with the same calls as `lockstep operator`.

use super::files;
use crate::args::{Machine, Server};
use crate::operator::rejected;
use crate::status::{Named, ask_cluster, mistakes};
use anyhow::{Context as _, Result, bail};
use cli::output::{complain, note, print};
use node::admin::AdminClient;
use node::v1::{CreateJoinTokenRequest, InitRequest, JoinRequest, Membership, Phase, StatusRequest, StatusResponse};
use node::{Config, JoinToken, SealConfig};
use std::path::Path;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// Time for a node to open its admin socket, and to become ready.
const STARTS_WITHIN: Duration = Duration::from_secs(60);
/// Pause between two looks at the node.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Pause between two attempts to bootstrap, while people enter their shares.
const SHARES_POLL_INTERVAL: Duration = Duration::from_secs(2);

/// The node is a member, and did not become ready in time.
#[derive(Debug)]
pub struct NotReady {
    reason: String,
}

impl std::fmt::Display for NotReady {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "the node is not ready: {}. It keeps running. Check that the nodes reach each other's peer ports in both directions, \
             and repeat the command",
            self.reason
        )
    }
}

impl std::error::Error for NotReady {}

/// Initializes the node as requested on the command line.
///
/// # Errors
/// The node's error, with a remedy, or [`NotReady`].
pub async fn begin(arguments: &Server, config: &Config, token: Option<&str>) -> Result<()> {
    let socket = node::DataDirectory::admin_socket_in(&config.data_dir);
    let mut node = connect(&socket).await?;
    let done = match token {
        Some(token) => join(&mut node, &arguments.config, config, token).await,
        None => init(&mut node, arguments, config).await,
    };
    done.map_err(|cause| advise(cause, &arguments.config))
}

/// Adds a remedy, once, for a port in use and for a cluster that cannot be reached.
pub fn advise(cause: anyhow::Error, config: &Path) -> anyhow::Error {
    let message = format!("{cause:#}");
    let is_cut_off =
        ["Connection refused", "No route to host", "no connection in time"].iter().any(|why| message.contains(why));
    // An error can pass here twice, so each case checks that its own advice is not in the message yet.
    if is_cut_off && !cause.is::<NotReady>() && !message.contains("no node responds") {
        let text = "no node responds: check that the cluster is running, and that no firewall blocks it. Then repeat the command";
        return cause.context(text);
    }

    if !message.contains("cannot listen on") || message.contains("a port is in use") {
        return cause;
    }
    let text = format!(
        "stop the program that uses the port (`ss -ltnp` shows it), or change [listen] in {}",
        config.display()
    );
    cause.context(format!("a port is in use; {text}, and repeat the command"))
}

async fn connect(socket: &Path) -> Result<AdminClient> {
    let deadline = Instant::now() + STARTS_WITHIN;
    loop {
        match node::admin::connect(socket).await {
            Ok(node) => return Ok(node),
            Err(cause) if Instant::now() >= deadline => return Err(cause.into()),
            Err(_) => sleep(POLL_INTERVAL).await,
        }
    }
}

async fn init(node: &mut AdminClient, arguments: &Server, config: &Config) -> Result<()> {
    let Machine { account: given, nodes, .. } = &arguments.machine;
    let account = match wait_started(node).await?.membership {
        None => {
            // Without an account, the operator expects a cluster: one that was restored or recovered.
            let advice = "this node is empty. To create a new cluster, name its account: --account 111122223333";
            let account = given.clone().context(advice)?;
            let request = InitRequest { account: account.clone(), without_credential: true, ..InitRequest::default() };
            bootstrap(node, request).await?;
            account
        }
        Some(Membership { account, .. }) => {
            if let Some(other) = given.as_ref().filter(|given| **given != account) {
                bail!(
                    "this machine belongs to a cluster with the account {account} already. To add the account {other}, run \
                     `lockstep operator credential create --account {other}`"
                );
            }
            note("This machine belongs to a cluster already, which stays as it is.");
            account
        }
    };

    let membership = ready(node).await?;
    let ca = files::write_ca(&arguments.config, &membership.ca_certificate)?;
    if *nodes == 1 {
        let id = membership.node_id;
        note(&format!(
            "This is node {id} of the cluster. To add machines later, run `lockstep server --init --nodes 3`."
        ));
    } else {
        print_join_command(node, arguments, &membership).await?;
    }
    remind_of_seal_keys(config);

    let data = config.data_dir.display();
    note(&format!(
        "\nAn access key for account {account}:\n\n\
         eval \"$(lockstep operator credential create --account {account} --node {data} --output env)\""
    ));
    note(&format!(
        "\nClients need these variables, too:\n\n\
         export AWS_REGION={region} AWS_DEFAULT_REGION={region} AWS_ENDPOINT_URL={} AWS_CA_BUNDLE={}",
        config.clients_url(),
        ca.display(),
        region = config.region,
    ));
    Ok(())
}

/// Waits for the shares if the seal has `require_mac`. An error would end a node that runs in this process, before people can give them.
async fn bootstrap(node: &mut AdminClient, request: InitRequest) -> Result<()> {
    let mut has_asked = false;
    loop {
        match node.init(request.clone()).await {
            Err(status) if status.message().contains("require_mac needs the shares") => {}
            outcome => return outcome.map(drop).map_err(rejected),
        }
        if !has_asked {
            note("Waiting for the shares, which require_mac needs once. In another terminal: lockstep operator unseal");
            has_asked = true;
        }
        sleep(SHARES_POLL_INTERVAL).await;
    }
}

/// Creates a token for the missing voters. A complete cluster gets one for a further node.
async fn print_join_command(node: &mut AdminClient, arguments: &Server, membership: &Membership) -> Result<()> {
    let voters = membership.members.iter().filter(|member| member.voter).count();
    let missing = usize::from(arguments.machine.nodes).saturating_sub(voters).max(1);
    let request = CreateJoinTokenRequest { nodes: u32::try_from(missing)?, ..CreateJoinTokenRequest::default() };
    let token = node.create_join_token(request).await.map_err(rejected)?.into_inner().token;

    let machines =
        if missing == 1 { "one more machine".to_owned() } else { format!("each of {missing} more machines") };
    note(&format!("This is node {} of the cluster. Run this on {machines}, within an hour:\n", membership.node_id));
    let install = if arguments.install { " --install" } else { "" };
    Ok(print(&format!("lockstep server{install} --join {token}"))?)
}

async fn join(node: &mut AdminClient, path: &Path, config: &Config, token: &str) -> Result<()> {
    match wait_started(node).await?.membership {
        None => drop(node.join(JoinRequest { token: token.to_owned() }).await.map_err(rejected)?),
        Some(membership) if membership.ca_fingerprint == JoinToken::parse(token)?.ca_fingerprint() => {
            note("This machine belongs to the cluster already.");
        }
        Some(membership) => bail!(
            "this machine is node {} of another cluster, {}. To move it, run `lockstep operator remove {}` on another node of that \
             cluster, stop the node here, move the data in {} aside as in the runbook, and repeat the command",
            membership.node_id,
            membership.cluster_id,
            membership.node_id,
            config.data_dir.display(),
        ),
    }

    let membership = ready(node).await?;
    files::write_ca(path, &membership.ca_certificate)?;
    note(&format!("This is node {} of the cluster, which has {} now.", membership.node_id, membership.members.len()));
    remind_of_seal_keys(config);
    warn_of_mistakes(config).await;
    Ok(())
}

/// Warns if this node differs from the other members. A generated configuration lacks options such as backups.
async fn warn_of_mistakes(config: &Config) {
    let socket = node::DataDirectory::admin_socket_in(&config.data_dir);
    let nodes = ask_cluster(&Named { name: config.name.clone(), zone: config.zone.clone(), socket }).await;
    mistakes(&nodes.iter().collect::<Vec<_>>()).iter().for_each(|line| complain(line));
}

fn remind_of_seal_keys(config: &Config) {
    for seal in config.seal.iter() {
        if let SealConfig::File { path } = seal {
            note(&format!(
                "\nKeep a copy of {} in another place. It decrypts this node's data and the backups.",
                path.display()
            ));
        }
    }
}

/// Returns the node's status once it is empty, or a member that knows its cluster.
async fn wait_started(node: &mut AdminClient) -> Result<StatusResponse> {
    let deadline = Instant::now() + STARTS_WITHIN;
    loop {
        let status = node.status(StatusRequest {}).await.map_err(rejected)?.into_inner();
        match status.phase() {
            Phase::Empty => return Ok(status),
            Phase::Member if knows_cluster(&status) => return Ok(status),
            Phase::Starting | Phase::Member if Instant::now() < deadline => sleep(POLL_INTERVAL).await,
            _ => bail!("{}", status.reason),
        }
    }
}

/// False while a join is under way: the certificate of the cluster's CA comes with the tables.
fn knows_cluster(status: &StatusResponse) -> bool {
    status.membership.as_ref().is_some_and(|membership| !membership.ca_fingerprint.is_empty())
}

/// Waits until the node serves clients and has its role.
async fn ready(node: &mut AdminClient) -> Result<Membership> {
    let deadline = Instant::now() + STARTS_WITHIN;
    loop {
        let status = node.status(StatusRequest {}).await.map_err(rejected)?.into_inner();
        if status.ready
            && let Some(membership) = status.membership.filter(has_final_role)
        {
            return Ok(membership);
        }
        if status.removed {
            bail!(
                "this node was removed from its cluster. Stop it, move its data aside as in the runbook, and repeat the command"
            );
        }
        if Instant::now() >= deadline {
            let reason = if status.ready { "it does not vote" } else { &status.reason };
            return Err(NotReady { reason: reason.to_owned() }.into());
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Returns true if the node votes, or is not meant to. Two voters survive no failure until the third node votes, too.
fn has_final_role(membership: &Membership) -> bool {
    matches!(membership.role.as_str(), "replica" | "standby")
        || membership.members.iter().any(|member| member.node_id == membership.node_id && member.voter)
}

#[cfg(test)]
mod tests {
    use super::*;
    use anyhow::anyhow;

    #[test]
    fn a_joining_node_is_not_taken_for_one_of_another_cluster() {
        for (ca_fingerprint, knows) in [("", false), ("5f2b", true)] {
            let membership = Membership { ca_fingerprint: ca_fingerprint.to_owned(), ..Membership::default() };
            let status = StatusResponse { membership: Some(membership), ..StatusResponse::default() };
            assert_eq!(knows_cluster(&status), knows, "{ca_fingerprint:?}");
        }
    }

    #[test]
    fn a_member_without_a_vote_is_not_done() {
        let member = |node_id, voter| node::v1::Member { node_id, voter, ..node::v1::Member::default() };
        for (own, expected) in [(member(3, false), false), (member(3, true), true)] {
            let membership = Membership { node_id: 3, members: vec![member(1, true), own], ..Membership::default() };
            assert_eq!(has_final_role(&membership), expected);
        }
    }

    #[test]
    fn a_replica_does_not_wait_for_a_vote() {
        for (role, expected) in [("learner", false), ("replica", true), ("standby", true)] {
            let membership = Membership { role: role.to_owned(), ..Membership::default() };
            assert_eq!(has_final_role(&membership), expected, "{role}");
        }
    }

    #[test]
    fn each_failure_says_what_to_do() {
        for (message, expected) in [
            ("a:8444: transport error: Connection refused (os error 111)", "check that the cluster is running"),
            ("a:8444: no connection in time", "no firewall"),
            ("cannot listen on 10.0.0.1:8443 for clients: Address in use", "stop the program that uses the port"),
        ] {
            let advised = format!("{:#}", advise(anyhow!(message), Path::new("/a.toml")));
            assert!(advised.contains(expected) && advised.ends_with(message), "{advised}");
        }
        for (message, advice) in
            [("cannot listen on a", "a port is in use"), ("Connection refused", "no node responds")]
        {
            let twice = advise(advise(anyhow!(message), Path::new("/a")), Path::new("/a"));
            assert_eq!(format!("{twice:#}").matches(advice).count(), 1);
        }
    }
}
