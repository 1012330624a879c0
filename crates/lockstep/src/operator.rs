//! `lockstep operator`: commands for the owner of a node's data directory. They use the admin socket in that directory.

mod access_keys;
mod account;
mod account_attributes;
mod account_details;
mod audit_loss;
mod backup;
mod closure;
mod credential;
mod dependents;
mod inventory;
mod lost_writes;
mod quota;
mod rate;
mod rebuild;
mod recover;
mod region;
mod reset_policy;
mod response;
mod restore;
mod seal;
mod shred;
mod site;
mod snapshot;
mod stages;
mod support_bundle;
mod suspension;
mod time;
mod upgrade;

use crate::args::{AccountTask, CredentialTask, Operator, SealTask, SnapshotTask, Task, UpgradeTask, UserTask};
use crate::status::{operated, operated_regions};
use account::Account;
use anyhow::{Context as _, Result, anyhow};
use cli::output::{note, table, warn};
use node::admin::AdminClient;
use node::v1::{
    CreateJoinTokenRequest, InitRequest, JoinRequest, JoinResponse, RemoveRequest, RenewNodeCertificateRequest,
    RestoreSnapshotRequest, RotateClusterCaRequest, RotateKeyringRequest, TransferRequest,
};
use node::v1::{ReloadRequest, ReloadResponse};
use response::Reply;
use serde_json::json;
use std::io::IsTerminal as _;
use std::path::Path;
use std::process::ExitCode;
use tonic::Code;

/// Longest token that is read from standard input, in bytes.
const TOKEN_BYTES_MAX: u64 = 64 * 1024;

/// Exit code of a check that found something.
const EXIT_CHECK_FAILED: u8 = 3;

/// Runs one task and prints its result.
pub fn run(arguments: Operator) -> Result<ExitCode> {
    arguments.check().unwrap_or_else(|misused| misused.exit());
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let response = match &arguments.task {
        Task::SealKey { file } => {
            node::make_seal_key(file)?;
            let explanation =
                "Keep a copy of this key away from the node. Without it, the node's data cannot be decrypted.";
            Reply::value(json!({ "file": file }), file.display(), explanation)
        }
        Task::Seal { task: SealTask::Shares { needed, total } } => seal::shares(*needed, *total)?,
        Task::Snapshot { task: SnapshotTask::Inspect { file } } => snapshot::describe(file)?,
        Task::Snapshot { task: SnapshotTask::Save { file, replace, config } } => {
            runtime.block_on(snapshot::save(&operated(arguments.node.as_deref()), config.as_deref(), file, *replace))?
        }
        Task::Upgrade { task: UpgradeTask::Plan } => {
            runtime.block_on(upgrade::plan(&operated(arguments.node.as_deref())))
        }
        Task::CryptoInventory { region } => {
            let sockets = operated_regions(arguments.node.as_deref());
            runtime.block_on(inventory::run(&sockets, region.as_deref()))?
        }
        Task::Credential { task: CredentialTask::Report { account } } => {
            runtime.block_on(access_keys::run(&operated_regions(arguments.node.as_deref()), account.as_deref()))?
        }
        Task::ResetPolicy { arn, force } => {
            runtime.block_on(reset_policy::run(&operated_regions(arguments.node.as_deref()), arn, *force))?
        }
        task => runtime.block_on(run_on_node(&operated(arguments.node.as_deref()), task))?,
    };

    response.print(arguments.output)?;
    Ok(if response.has_finding { ExitCode::from(EXIT_CHECK_FAILED) } else { ExitCode::SUCCESS })
}

/// Runs a task that needs exactly one node.
async fn run_on_node(socket: &Path, task: &Task) -> Result<Reply> {
    let mut node = node::admin::connect(socket).await?;
    match task {
        Task::Init { account, dev } => init(&mut node, account, *dev).await,
        Task::Token { valid_seconds, read_replica, site } => {
            let valid_seconds = *valid_seconds;
            let read_replica = *read_replica;
            let site = site.clone().unwrap_or_default();
            token(&mut node, CreateJoinTokenRequest { valid_seconds, read_replica, site, ..Default::default() }).await
        }
        Task::Replace { id, valid_seconds } => {
            token(
                &mut node,
                CreateJoinTokenRequest { valid_seconds: *valid_seconds, replaces: *id, ..Default::default() },
            )
            .await
        }
        Task::Promote { id } => {
            node.promote(node::v1::PromoteRequest { node_id: *id }).await.map_err(rejected)?;
            Ok(Reply::done(json!({ "promoted": id }), format!("Node {id} votes.")))
        }
        Task::Site { task } => site::run(&mut node, socket, task).await,
        Task::Join { token, token_file } => {
            let token = read_token(token.as_deref(), token_file.as_deref())?;
            let JoinResponse { cluster_id, node_id } =
                node.join(JoinRequest { token }).await.map_err(rejected)?.into_inner();
            let explanation =
                format!("Joined cluster {cluster_id} as node {node_id}. It takes its role once it has caught up.");
            Ok(Reply::value(json!({ "cluster_id": cluster_id, "node_id": node_id }), node_id, explanation))
        }
        Task::Account { task: AccountTask::Create } => credential::create(&mut node, "").await,
        Task::Account { task: AccountTask::Suspend { account } } => suspension::suspend(&mut node, account).await,
        Task::Account { task: AccountTask::RevokeSessions { account } } => {
            suspension::revoke_sessions(&mut node, account).await
        }
        Task::Account { task: AccountTask::Resume { account } } => suspension::resume(&mut node, account).await,
        Task::Account { task: AccountTask::Close { account, confirm, force } } => {
            closure::close(&mut node, account, confirm.as_deref(), *force).await
        }
        Task::Account { task: AccountTask::Closure { account } } => closure::show(&mut node, account).await,
        Task::Account { task: AccountTask::List { details: false } } => account::list(&mut node).await,
        Task::Account { task: AccountTask::List { details: true } } => account_details::list(&mut node).await,
        Task::Account { task: AccountTask::Set { account, attributes } } => {
            account_attributes::set(&mut node, account, attributes).await
        }
        Task::User { task: UserTask::Create { name, account, admin } } => {
            let account = Account::choose(&mut node, account.as_deref()).await?;
            Ok(account.warn_if_new(credential::create_user(&mut node, &account.id, name, *admin).await?))
        }
        Task::Credential { task } => credential::run(&mut node, task).await,
        Task::Quota { account, task } => quota::run(&mut node, account.as_deref(), task.as_ref()).await,
        Task::Rate { account, task } => rate::run(&mut node, account.as_deref(), task.as_ref()).await,
        Task::Region { task } => region::run(&mut node, task).await,
        Task::Time { task } => time::run(&mut node, task.as_ref()).await,
        Task::Reconnect { addresses } => {
            let found =
                node.reconnect(node::v1::ReconnectRequest { addresses: addresses.clone() }).await.map_err(rejected)?;
            let members = &found.get_ref().members;
            let text = table(&[], members.iter().map(|member| [member.name.clone(), member.peer_address.clone()]));
            let described = members.iter().map(
                |member| json!({ "node_id": member.node_id, "name": member.name, "peer_address": member.peer_address }),
            );
            let explanation = "The nodes exchange their addresses now. `lockstep status` shows when they are ready.";
            Ok(Reply::value(json!({ "members": described.collect::<Vec<_>>() }), text, explanation))
        }
        Task::SupportBundle { file } => support_bundle::run(&mut node, file.as_deref()).await,
        Task::Reload => reload(&mut node).await,
        Task::Transfer { to } => {
            // The id 0 leaves the choice of the new leader to the cluster.
            let request = TransferRequest { node_id: to.unwrap_or(0) };
            let leader = node.transfer(request).await.map_err(rejected)?.into_inner().leader_id;
            Ok(Reply::value(json!({ "leader_id": leader }), leader, format!("Node {leader} leads.")))
        }
        Task::RotateKeyring => {
            let version = node.rotate_keyring(RotateKeyringRequest {}).await.map_err(rejected)?.into_inner().version;
            let explanation = format!("The keyring has version {version} now.");
            Ok(Reply::value(json!({ "keyring_version": version }), version, explanation))
        }
        Task::Shred => shred::run(&mut node).await,
        Task::RenewCertificate => {
            let renewed = node.renew_certificate(RenewNodeCertificateRequest {}).await.map_err(rejected)?;
            let ends_at = renewed.into_inner().ends_at;
            let time = jiff::Timestamp::from_second(i64::try_from(ends_at)?)?;
            Ok(Reply::value(
                json!({ "ends_at": ends_at }),
                time,
                "This is when the node's new certificate for peers expires.",
            ))
        }
        Task::RotateCa => rotate_ca(&mut node).await,
        Task::Snapshot { task: SnapshotTask::Restore { file, force, keep_ca, accept_damage } } => {
            let options = RestoreSnapshotRequest {
                force: *force,
                keep_ca: *keep_ca,
                accept_damage: *accept_damage,
                bytes: Vec::new(),
            };
            snapshot::restore(&mut node, file, options).await
        }
        Task::Seal { task } => seal::run(&mut node, task).await,
        Task::Unseal => seal::unseal(&mut node).await,
        Task::Backup { task } => backup::run(&mut node, task).await,
        Task::Restore(arguments) => restore::run(node, arguments).await,
        Task::LostWrites { from, seal_key, seal_config, task } => {
            lost_writes::run(node, from.as_deref(), seal_key.as_deref(), seal_config.as_deref(), task.as_ref()).await
        }
        Task::ConnectCopy { yes } => backup::connect_copy(&mut node, *yes).await,
        Task::AcceptAuditLoss { yes } => audit_loss::accept(&mut node, *yes).await,
        Task::RotateAuditKey => {
            let rotated =
                node.rotate_audit_key(node::v1::RotateAuditKeyRequest {}).await.map_err(rejected)?.into_inner();
            let explanation =
                "Audit records are signed with this key from now on. Give its fingerprint to your auditors.";
            Ok(Reply::value(json!({ "fingerprint": rotated.fingerprint }), &rotated.fingerprint, explanation))
        }
        Task::Rebuild { yes } => rebuild::run(&mut node, *yes).await,
        Task::Recover { yes } => recover::run(&mut node, socket, *yes).await,
        Task::Remove { id, force } => remove(&mut node, *id, *force).await,
        Task::SealKey { .. }
        | Task::Snapshot { .. }
        | Task::CryptoInventory { .. }
        | Task::ResetPolicy { .. }
        | Task::Upgrade { .. } => {
            unreachable!("these tasks do not ask a single node")
        }
    }
}

/// Reloads the node's configuration, and lists the options that differ.
async fn reload(node: &mut AdminClient) -> Result<Reply> {
    let ReloadResponse { reloaded, need_restart, warnings } =
        node.reload(ReloadRequest {}).await.map_err(rejected)?.into_inner();
    let reloaded_rows = reloaded.iter().map(|name| [name.clone(), "reloaded".to_owned()]);
    let text =
        table(&[], reloaded_rows.chain(need_restart.iter().map(|name| [name.clone(), "needs a restart".to_owned()])));
    let explanation =
        if text.is_empty() { "The node already runs with the options in its configuration file." } else { "" };

    for warning in &warnings {
        warn(warning);
    }
    let response = Reply::value(
        json!({ "reloaded": reloaded, "need_restart": need_restart, "warnings": warnings }),
        text,
        explanation,
    );
    Ok(if need_restart.is_empty() { response } else { response.with_finding() })
}

/// Removes a node, and names those that were admitted in its place.
async fn remove(node: &mut AdminClient, id: u64, force: bool) -> Result<Reply> {
    let removed = node.remove(RemoveRequest { node_id: id, force }).await.map_err(rejected)?.into_inner();
    let mut explanation = format!("Node {id} was removed from the cluster permanently.");
    for successor in &removed.successor_ids {
        explanation +=
            &format!("\nNode {successor} was admitted in its place, and stays. If it is not yours, remove it, too.");
    }
    Ok(Reply::done(json!({ "removed": id, "successors": removed.successor_ids }), explanation))
}

/// Replaces the cluster's CA.
async fn rotate_ca(node: &mut AdminClient) -> Result<Reply> {
    let rotated = node.rotate_ca(RotateClusterCaRequest {}).await.map_err(rejected)?.into_inner();
    let time = jiff::Timestamp::from_second(i64::try_from(rotated.ends_at)?)?;
    let mut explanation = "The cluster has a new CA, which expires at the time shown.".to_owned();
    if !rotated.waiting_for.is_empty() {
        let down: Vec<String> = rotated.waiting_for.iter().map(|node| format!("node {node}")).collect();
        explanation += &format!(" It waits for {}.", down.join(", "));
    }
    explanation += " Clients that trust the previous ca.pem now need the new one: `lockstep server --init` writes it.";
    let document = json!({ "ends_at": rotated.ends_at, "waiting_for": rotated.waiting_for });
    Ok(Reply::value(document, time, explanation))
}

async fn token(node: &mut AdminClient, request: CreateJoinTokenRequest) -> Result<Reply> {
    let valid_seconds = request.valid_seconds;
    let place = match &request {
        CreateJoinTokenRequest { replaces: id @ 1.., .. } => format!(", in the place of node {id}"),
        CreateJoinTokenRequest { site, .. } if !site.is_empty() => format!(" to site {site}"),
        CreateJoinTokenRequest { read_replica: true, .. } => " as a read replica".to_owned(),
        _ => String::new(),
    };
    let created = node.create_join_token(request).await.map_err(rejected)?.into_inner();
    let explanation = format!("This token admits one empty node{place}. It is valid for {valid_seconds} s.");
    Ok(Reply::value(
        json!({ "token": created.token, "expires_at_ms": created.expires_at }),
        &created.token,
        explanation,
    ))
}

async fn init(node: &mut AdminClient, account: &str, dev: bool) -> Result<Reply> {
    let request = InitRequest { dev, account: account.to_owned(), without_credential: false };
    let bootstrapped = node.init(request).await.map_err(rejected)?.into_inner();

    let mut response = json!({ "cluster_id": bootstrapped.cluster_id, "node_id": bootstrapped.node_id, "region": bootstrapped.region });
    let Some(created) = bootstrapped.root_credential else { return Ok(Reply::fields(response, "")) };
    response
        .as_object_mut()
        .expect("an object")
        .append(credential::document(&created).as_object_mut().expect("an object"));
    Ok(Reply::fields(response, credential::SHOWN_ONCE))
}

/// Returns the node's error text. UNKNOWN, UNAVAILABLE and CANCELLED mean that the node stopped responding.
pub fn rejected(status: tonic::Status) -> anyhow::Error {
    match status.code() {
        Code::Unknown | Code::Unavailable | Code::Cancelled => {
            anyhow!("the node stopped responding ({}). It may have run the command", status.message())
        }
        Code::Unimplemented => anyhow!("this node runs an older version, which lacks the command: finish the upgrade"),
        _ => anyhow!("{}", status.message()),
    }
}

fn read_token(given: Option<&str>, file: Option<&Path>) -> Result<String> {
    if let Some(token) = given {
        return Ok(token.to_owned());
    }
    let token = match file {
        Some(path) => textfile::read(path)?,
        None => {
            let input = std::io::stdin();
            if input.is_terminal() {
                note("Paste the token, then press Enter and Ctrl+D.");
            }
            textfile::read_from(input.lock(), Path::new("standard input"), TOKEN_BYTES_MAX)
                .context("there is no token on standard input; use --token-file or --token")?
        }
    };
    Ok(token.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_comes_from_the_line_or_from_a_file() {
        let temp = tempfile::tempdir().expect("temp");
        let file = temp.path().join("token");
        std::fs::write(&file, "from a file\n").expect("written");
        assert_eq!(read_token(Some("given"), None).expect("read"), "given");
        assert_eq!(read_token(None, Some(&file)).expect("read"), "from a file");
        std::fs::write(&file, " \n").expect("written");
        assert!(read_token(None, Some(&file)).is_err(), "empty");
    }
}
