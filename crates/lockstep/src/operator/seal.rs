//! The seals of a node: `lockstep operator seal` and `lockstep operator unseal`.

use super::rejected;
use super::response::Reply;
use crate::args::SealTask;
use anyhow::{Context as _, Result, bail};
use cli::output::{note, table};
use crypto::SharesKey;
use node::admin::AdminClient;
use node::v1::{GiveShareRequest, ListSealsRequest, MigrateSealsRequest};
use serde_json::{Value, json};
use std::io::{BufRead as _, IsTerminal as _};

/// Creates a key in shares.
pub(super) fn shares(needed: u8, total: u8) -> Result<Reply> {
    let (key, shares) = SharesKey::split(needed, total)?;
    let text = |share: &crypto::Share| Ok(std::str::from_utf8(share.to_text().expose_secret())?.to_owned());
    let shares = shares.iter().map(text).collect::<Result<Vec<String>>>()?;
    let text = [vec![format!("public_key = \"{key}\""), String::new()], shares.clone()].concat().join("\n");
    let explanation = format!(
        "Give each share to another person; they are not shown again. Any {needed} of them unseal a node. This goes to the \
         configuration of each node:\n\n[[seal]]\nkind = \"shares\"\npublic_key = \"{key}\"\nrequire_mac = true"
    );
    Ok(Reply::value(json!({ "public_key": key.to_string(), "require_mac": true, "shares": shares }), text, explanation))
}

/// Runs a task at a node.
pub(super) async fn run(node: &mut AdminClient, task: &SealTask) -> Result<Reply> {
    match task {
        SealTask::Status => status(node).await,
        SealTask::Migrate { config } => {
            let path = std::path::absolute(config)?;
            let config = path.to_str().context("the path of the configuration is not in UTF-8")?.to_owned();
            let kinds = node.migrate_seals(MigrateSealsRequest { config }).await.map_err(rejected)?.into_inner().kinds;
            let explanation = format!("These seals can now unseal the node: {}.", kinds.join(", "));
            Ok(Reply::done(json!({ "seals": kinds }), explanation))
        }
        SealTask::Shares { .. } => unreachable!("shares are made without a node"),
    }
}

async fn status(node: &mut AdminClient) -> Result<Reply> {
    let listing = node.list_seals(ListSealsRequest {}).await.map_err(rejected)?.into_inner();
    let seals = listing.seals.iter();
    let rows = seals.clone().map(|seal| {
        let state = match (seal.is_dropped, seal.opens) {
            (true, _) => "dropped",
            (false, true) => "opens",
            (false, false) => "fails",
        };
        [seal.kind.clone(), state.to_owned(), seal.detail.clone()]
    });
    let text = table(&["SEAL", "STATE", "DETAIL"], rows);

    let has_failure = listing.lacks_required_mac || seals.clone().any(|seal| !seal.opens);
    let seals: Vec<Value> = seals
        .map(
            |seal| json!({ "kind": seal.kind, "opens": seal.opens, "dropped": seal.is_dropped, "detail": seal.detail }),
        )
        .collect();
    let explanation = if listing.is_open { String::new() } else { listing.reason.clone() };
    let document = json!({ "open": listing.is_open, "reason": listing.reason, "seals": seals });
    let response = Reply::value(document, text, explanation).with_warnings(&listing.warnings);
    Ok(if has_failure { response.with_finding() } else { response })
}

/// Reads one share from standard input. `None` after the last.
pub(super) fn read_share() -> Result<Option<String>> {
    let input = std::io::stdin();
    let mut line = String::new();
    if input.is_terminal() {
        line = rpassword::prompt_password("Share (hidden; an empty line finishes): ")?;
    } else {
        input.lock().read_line(&mut line).context("standard input cannot be read")?;
    }
    let share = line.trim_start_matches(textfile::BYTE_ORDER_MARK).trim();
    Ok((!share.is_empty()).then(|| share.to_owned()))
}

/// Reads shares and gives them to the node, until it has enough or there are no more. The next person can continue later.
pub(super) async fn unseal(node: &mut AdminClient) -> Result<Reply> {
    let is_terminal = std::io::stdin().is_terminal();
    let mut response = None;
    while let Some(share) = read_share()? {
        let given = node.give_share(GiveShareRequest { share }).await.map_err(rejected)?.into_inner();
        let is_enough = given.given >= given.needed;
        if is_terminal && !is_enough {
            note(&format!("{} of {} shares were given.", given.given, given.needed));
        }
        response = Some(given);
        if is_enough {
            break;
        }
    }

    let Some(given) = response else { bail!("no share was given on standard input") };
    let explanation = match (given.is_open, given.given < given.needed) {
        (true, _) if given.kept_seconds > 0 => format!(
            "{} of {} shares were given. The node runs, and wipes them within {} minutes.",
            given.given,
            given.needed,
            given.kept_seconds / 60
        ),
        (true, _) => "The node is unsealed.".to_owned(),
        (false, true) => format!("{} of {} shares were given.", given.given, given.needed),
        (false, false) => "The node has enough shares. See lockstep status.".to_owned(),
    };
    let document = json!({ "given": given.given, "needed": given.needed, "open": given.is_open });
    Ok(Reply::done(document, explanation).with_warnings(&given.warnings))
}
