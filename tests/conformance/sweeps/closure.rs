//! Closing an account that has every type of resource leaves none of its rows, and changes nothing of another account.

use super::fixture::{Fixture, call_ok};
use super::plan::Plan;
use super::rules::Rules;
use super::state::State;
use super::subscriber::Subscriber;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Map, Value, json};
use std::process::Command;
use tests::closure::{STAGE_TIMEOUT, SharedClock, close, rejection, wait_stage};
use tests::{Cluster, Options, program, until, until_async};

/// The tables that may have more rows afterwards.
const MAY_GROW: &[&str] = &[
    // What the cluster remembers of a closed account.
    "AccessVersions",
    "AccountClosures",
    "CopiedIdentities",
    "DeletedKeys",
    "EventShares",
    "Events",
    "IamAccounts",
    "IdentityChanges",
    "StoredBytes",
    // Written in the background, for the cluster or the other account.
    "AlarmHistory",
    "AuditTrails",
    "EventsRouted",
    "IamLastUses",
    "KmsKeyUses",
    "MembershipKeys",
    "MetricCounts",
    "MetricPoints",
    "Metrics",
    "Requests",
    "Settings",
];

/// More than the record of an account, and less than that with any other row.
const REMAINING_BYTES_MAX: u64 = 50;

#[tokio::test(flavor = "multi_thread")]
async fn closing_deletes_every_row_of_one_account_despite_a_leader_kill() -> Result<()> {
    // The closure is dated back, so that no time passes for the neighbour. The nodes' certificates must be older still.
    let (clock, mut cluster) = SharedClock::start(Options { notifications: true, ..Options::default() }, -32)?;
    clock.advance(&cluster, 0)?;
    let plan = Plan::read()?;
    let rules = Rules::read()?;
    let mut subscriber = Subscriber::start().await?;

    let mut neighbour = Fixture::create(&cluster, &plan, &mut subscriber, 0).await?;
    let permission = json!({
        "TopicArn": "<topic>", "Label": "guest", "AWSAccountId": ["444400000001"], "ActionName": ["Subscribe"],
    });
    call_ok(&neighbour.root, "sns:AddPermission", &neighbour.expand(&permission)).await?;
    wait_for_date_of_access(&cluster, &neighbour).await?;
    let requests = plan.requests(&neighbour.user).await?;
    let state_before = State::read(&plan, &rules, &requests, &mut neighbour).await?;
    let rows_before = rows_by_table(&cluster, "before")?;

    let closed = Fixture::create(&cluster, &plan, &mut subscriber, 1).await?;
    let account = closed.account.id.as_str();
    let partner = closed.values["other_account"].as_str();
    entangle(&closed, &neighbour).await?;
    cluster.operator(0, &["quota", "set", "--account", account, "kms-keys", "99"])?;
    cluster.operator(0, &["rate", "set", "--account", account, "kms:symmetric", "99"])?;
    let session = session(&cluster, &closed).await?;
    session.call("kms", "ListKeys", &json!({})).await?;

    clock.set_back(&cluster, -31)?;
    close(&cluster, account, &["--force"])?;
    close(&cluster, partner, &[])?;
    clock.shift(0);
    wait_stage(&cluster, account, &["held"])?;

    // The leader dies once the access keys are gone, which are among the first rows.
    clock.advance(&cluster, 0)?;
    let leader = cluster.wait_leader()?;
    until("the deletion begins", STAGE_TIMEOUT, || {
        let listed = cluster.operator(leader, &["credential", "list", "--account", account]).ok()?;
        (!listed.to_string().contains("access_key_id")).then_some(())
    })?;
    cluster.kill(leader)?;
    cluster.run(leader)?;
    cluster.wait_ready(leader)?;
    for id in [account, partner] {
        wait_stage(&cluster, id, &["deleted"])?;
    }

    let error = session.call("kms", "ListKeys", &json!({})).await.err().context("an old session works")?;
    ensure!(error.is("UnrecognizedClient") || error.is("AccessDenied"), "{error}");
    for command in [&["account", "resume", account][..], &["credential", "create", "--account", account]] {
        ensure!(rejection(cluster.operator(0, command))?.contains("closed"), "{command:?}");
    }
    check_no_row_remains(&cluster, account, &rows_before)?;
    let changes = state_before.changes(&State::read(&plan, &rules, &requests, &mut neighbour).await?, false);
    ensure!(changes.is_empty(), "the neighbour has changed: {changes:?}");

    cluster.operator(0, &["shred"])?;
    wait_stage(&cluster, account, &["shredded"])?;
    check_audit_records(&cluster, account)?;
    for zone in cluster.zones() {
        ensure!(!std::fs::read_to_string(&zone.log)?.contains("panic"), "{} has panicked", zone.name);
    }
    Ok(())
}

/// The first read of a secret adds index rows in the background. Another node shows its date only once they are stored.
async fn wait_for_date_of_access(cluster: &Cluster, fixture: &Fixture) -> Result<()> {
    let secret = json!({"SecretId": fixture.account.secret_arn});
    call_ok(&fixture.root.at(cluster, 0), "secretsmanager:GetSecretValue", &secret).await?;
    let elsewhere = fixture.root.at(cluster, 1);
    until_async("the date of the read", STAGE_TIMEOUT, async || {
        call_ok(&elsewhere, "secretsmanager:DescribeSecret", &secret).await.ok()?.get("LastAccessedDate").map(drop)
    })
    .await
}

/// Adds rows under the neighbour's prefixes, scheduled commands, and more than one batch of a table.
async fn entangle(closed: &Fixture, neighbour: &Fixture) -> Result<()> {
    let other = &neighbour.account.id;
    let topic = &neighbour.values["topic"];
    let grant =
        json!({"KeyId": "<key>", "GranteePrincipal": other, "RetiringPrincipal": other, "Operations": ["Decrypt"]});
    let large_secret =
        json!({"Name": "<new>", "SecretString": "x".repeat(60_000), "ClientRequestToken": "t".repeat(32)});
    let calls = [
        ("kms:CreateGrant", grant),
        ("ram:CreateResourceShare", json!({"name": "keys", "principals": [other], "resourceArns": ["<key>"]})),
        ("sns:Subscribe", json!({"TopicArn": topic, "Protocol": "http", "Endpoint": "<endpoint>?guest"})),
        ("kms:EnableKeyRotation", json!({"KeyId": "<key>"})),
        ("iam:CreateAccountAlias", json!({"AccountAlias": "closed"})),
        ("ssm:PutParameter", json!({"Name": "flat-parameter", "Value": "second", "Overwrite": true})),
    ];
    for (label, request) in calls.into_iter().chain(vec![("secretsmanager:CreateSecret", large_secret); 12]) {
        call_ok(&closed.root, label, &closed.expand(&request)).await?;
    }
    Ok(())
}

async fn session(cluster: &Cluster, fixture: &Fixture) -> Result<Client> {
    let response = call_ok(&fixture.root, "sts:GetSessionToken", &json!({})).await?;
    let part = |name: &str| response["Credentials"][name].as_str().context("a credential");
    let builder = Client::builder(cluster.region()).endpoint(&cluster.zones()[0].endpoint);
    let builder = builder.credentials(part("AccessKeyId")?, part("SecretAccessKey")?);
    Ok(builder.session_token(part("SessionToken")?).build()?)
}

/// Counts rows without the product's idea of their owners.
fn rows_by_table(cluster: &Cluster, file_name: &str) -> Result<Map<String, Value>> {
    let file = cluster.directory().join(file_name).display().to_string();
    cluster.operator(0, &["snapshot", "save", &file])?["tables"].as_object().cloned().context("rows by table")
}

fn check_no_row_remains(cluster: &Cluster, account: &str, before: &Map<String, Value>) -> Result<()> {
    let mut grown = rows_by_table(cluster, "after")?;
    grown.retain(|table, rows| rows.as_u64() > before.get(table).and_then(Value::as_u64));
    ensure!(grown.contains_key("DeletedKeys"), "the keys are not listed as deleted");
    grown.retain(|table, _| !MAY_GROW.contains(&table.as_str()));
    ensure!(grown.is_empty(), "rows remain in {grown:?}, of {before:?}");

    // It fails if a counter differs from its recount.
    let recount = cluster.operator(0, &["quota", "recount"])?;
    let own = recount["accounts"].as_array().context("accounts")?.iter().find(|entry| entry["account"] == account);
    ensure!(own.context("the account")?["recounted"].as_u64().context("bytes")? <= REMAINING_BYTES_MAX, "{recount}");
    Ok(())
}

fn check_audit_records(cluster: &Cluster, account: &str) -> Result<()> {
    until("the audit records of the account", STAGE_TIMEOUT, || {
        let output = Command::new(program()).args(["audit", "print"]).arg(&cluster.zones()[0].data).output().ok()?;
        let records = String::from_utf8(output.stdout).ok()?;
        let has =
            |name: &str| records.lines().any(|line| line.contains(account) && line.contains(&format!("{name:?}")));
        ["CreateKey", "CloseAccount", "DeleteAccount"].into_iter().all(has).then_some(())
    })
}
