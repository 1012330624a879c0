//! `lockstep operator account close` and `closure`.

use super::response::Reply;
use super::{dependents, rejected};
use anyhow::{Result, ensure};
use cli::output::note;
use node::admin::AdminClient;
use node::v1::{AccountStateRequest, CloseAccountRequest, ClosureReport, ClosureStage};
use serde_json::json;
use std::io::{IsTerminal as _, stdin};

/// `confirmed` is the account's number, repeated. Without it, the terminal is asked.
pub(super) async fn close(
    node: &mut AdminClient,
    account: &str,
    confirmed: Option<&str>,
    force: bool,
) -> Result<Reply> {
    let confirmed = match confirmed {
        Some(number) => number.to_owned(),
        None => ask_for_number(account)?,
    };
    ensure!(confirmed == account, "nothing was changed: the confirmation is not the account's number");

    let request = CloseAccountRequest { account: account.to_owned(), force };
    let report = node.close_account(request).await.map_err(rejected)?.into_inner();
    ensure!(
        !report.is_rejected,
        "nothing was changed, because others may depend on account {account}:\n{}\nMove them to other keys and remove \
         their access, or add --force. What only these keys decrypt is lost with the account",
        dependents::describe(&report.dependents)
    );
    Ok(reply(account, &report)?.with_other_regions(&report.other_regions))
}

pub(super) async fn show(node: &mut AdminClient, account: &str) -> Result<Reply> {
    let request = AccountStateRequest { account: account.to_owned() };
    reply(account, node.get_closure(request).await.map_err(rejected)?.get_ref())
}

fn ask_for_number(account: &str) -> Result<String> {
    ensure!(
        stdin().is_terminal(),
        "nothing was changed: there is no terminal to ask on. Repeat the account's number with --confirm"
    );
    note(&format!("This stops account {account} now, and deletes its keys and data in 30 days.\nType its number:"));
    let mut line = String::new();
    stdin().read_line(&mut line)?;
    Ok(line.trim().to_owned())
}

fn reply(account: &str, report: &ClosureReport) -> Result<Reply> {
    let record = report.record.clone().unwrap_or_default();
    let stage = report.stage().as_str_name().trim_start_matches("CLOSURE_STAGE_").to_lowercase();
    let if_set = |millis: u64| (millis != 0).then_some(millis);
    let document = json!({
        "account": account,
        "state": report.state,
        "stage": stage,
        "forced": report.is_forced,
        "due_at_ms": if_set(record.due_at),
        "deleted_at_ms": if_set(record.deleted_at),
        "shredded_at_ms": if_set(record.shredded_at),
        "dependents": dependents::to_json(&report.dependents),
    });

    let mut lines = vec![format!("Account {account} is {}. {}", report.state, meaning(report.stage()))];
    if report.stage() == ClosureStage::Waiting {
        let due_at = jiff::Timestamp::from_second(i64::try_from(record.due_at / 1_000)?)?;
        lines.push(format!("The wait ends at {due_at}."));
    }
    if report.state == "closing" {
        lines.push(format!("To undo the closure: lockstep operator account resume {account}"));
    }
    if !report.dependents.is_empty() {
        lines.push(format!("These may depend on it:\n{}", dependents::describe(&report.dependents)));
    }

    let has_finding = matches!(report.stage(), ClosureStage::Unconfirmed | ClosureStage::Held | ClosureStage::Blocked);
    Ok(Reply { has_finding, ..Reply::value(document, stage, lines.join("\n")) })
}

fn meaning(stage: ClosureStage) -> &'static str {
    match stage {
        ClosureStage::Unspecified => "This program does not know the stage of its closure.",
        ClosureStage::None => "Nobody has closed it.",
        ClosureStage::Unconfirmed => {
            "No deletion is scheduled here: the closure is from before a restore or failover, or from another Region. \
             If this is the home of identities, close it again."
        }
        ClosureStage::Waiting => "This Region waits before it deletes the data.",
        ClosureStage::Held => "The deletion waits, because the clocks have jumped: see `lockstep operator time`.",
        ClosureStage::Blocked => "Dependents block the deletion. Resume it to remove them, or close it with --force.",
        ClosureStage::Due => "The wait is over. The deletion begins once the home of identities has made it final.",
        ClosureStage::Deleting => "This Region is deleting its data.",
        ClosureStage::Deleted => {
            "This Region has deleted its data. Old files can be decrypted until a shred run ends: see `lockstep status`."
        }
        ClosureStage::Shredded => "No node of this Region can decrypt its keys. Backups have them until they expire.",
    }
}
