//! One account's flood displaces no audit record of another account, on any keeper.

use super::holes::{check_search, restart, start};
use super::{TIMEOUT, audit, call, client, encrypt, new_key};
use anyhow::{Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::future::try_join_all;
use serde_json::json;
use std::fs;
use std::path::Path;
use tests::{Cluster, JsonClient, until, until_async};

/// The least that a node accepts.
const AUDIT_BYTES: u64 = 64 << 20;
const FLOODER: &str = "222233334444";
const FLOOD_CALLS: usize = 1_300;
const FLOOD_CLIENTS: usize = 4;

#[tokio::test(flavor = "multi_thread")]
async fn a_flood_displaces_only_the_records_of_its_own_account() -> Result<()> {
    let mut cluster = start_with_little_space()?;
    let (access_key_id, secret) = cluster.credential_of(FLOODER)?;
    let flooder = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), (&access_key_id, &secret));
    let owner = client(&cluster, 0);
    let key = new_key(&owner).await?;
    let grant =
        json!({"KeyId": key, "GranteePrincipal": format!("arn:aws:iam::{FLOODER}:root"), "Operations": ["Encrypt"]});
    call(&owner, "kms", "CreateGrant", grant).await?;

    // This keeper misses the blocks, and gets only what the others have kept of them.
    ensure!(cluster.terminate(2)?, "node 2 did not exit cleanly");
    cluster.wait_leader()?;
    encrypt(&owner, &key, "1-before").await?;
    encrypt(&flooder, &key, "2-by-the-flooder").await?;
    let flooded_key = new_key(&flooder).await?;
    try_join_all((0..FLOOD_CLIENTS).map(|_| flood(&flooder, &flooded_key))).await?;
    encrypt(&owner, &key, "3-after").await?;

    restart(&mut cluster, 0)?;
    let expected = ["1-before", "2-by-the-flooder", "3-after"];
    for number in 0..3 {
        if number == 2 {
            start(&mut cluster, number)?;
        }
        let data = &cluster.zones()[number].data;
        let fits = || (AUDIT_BYTES / 2..=AUDIT_BYTES).contains(&signed_bytes(data).ok()?).then_some(());
        until("the trails fit into their space, and use the idle share", TIMEOUT, fits)?;
        check_search(&cluster, number, &key, &expected).await?;
        until("verify succeeds, and names only the flooder", TIMEOUT, || names_only_the_flooder(data).then_some(()))?;
    }

    ensure!(is_warned(&cluster.client_of_key((&access_key_id, &secret), 2)).await?, "the flooder is not told");
    ensure!(!is_warned(&cluster.client_at(2)).await?, "the owner has lost nothing");

    // A starved node needs longer for a page of this history than the crate `client` waits.
    let flooder = JsonClient::new(&cluster.zones()[2].endpoint, cluster.region(), (&access_key_id, &secret));
    let warnings = history_warnings(&flooder).await?;
    ensure!(warnings.contains("the history may be incomplete"), "offboard would not see the loss: {warnings}");
    Ok(())
}

/// The warnings of all pages of a history. A page ends after a time, so a busy machine makes several.
async fn history_warnings(node: &JsonClient) -> Result<String> {
    let mut request = json!({"Person": "ann@example.com"});
    let mut warnings = String::new();
    loop {
        let mut page = call(node, "lockstep", "GetAccessHistory", request.clone()).await?;
        warnings += &page["Warnings"].to_string();
        if page["NextToken"].is_null() {
            return Ok(warnings);
        }
        request["NextToken"] = page["NextToken"].take();
    }
}

/// True if a page of LookupEvents says that records were deleted early.
async fn is_warned(node: &::client::Client) -> Result<bool> {
    let mut request = json!({"LookupAttributes": [{"AttributeKey": "EventName", "AttributeValue": "CreateKey"}]});
    loop {
        let search = || async { node.call("cloudtrail", "LookupEvents", &request).await.ok() };
        let mut page = until_async("a search succeeds", TIMEOUT, search).await?;
        let warns = page["AuditLoss"].as_str().is_some_and(|loss| loss.contains("deleted early"));
        if warns || page["NextToken"].is_null() {
            return Ok(warns);
        }
        request["NextToken"] = page["NextToken"].take();
    }
}

fn start_with_little_space() -> Result<Cluster> {
    let cluster = Cluster::start()?;
    for (number, zone) in cluster.zones().iter().enumerate() {
        let config = fs::read_to_string(&zone.config)?;
        fs::write(&zone.config, config.replace("[limits]\n", &format!("[limits]\naudit_bytes = {AUDIT_BYTES}\n")))?;
        cluster.operator(number, &["reload"])?;
    }
    Ok(cluster)
}

/// Each record has 60 KB that do not compress.
async fn flood(client: &JsonClient, key: &str) -> Result<()> {
    for _ in 0..FLOOD_CALLS / FLOOD_CLIENTS {
        let context = BASE64_STANDARD.encode(crypto::random_bytes::<45_000>());
        encrypt(client, key, &context).await?;
    }
    Ok(())
}

fn signed_bytes(data: &Path) -> Result<u64> {
    let mut bytes = 0;
    for trail in fs::read_dir(data.join("audit"))?.flatten().filter(|entry| entry.path().is_dir()) {
        for file in fs::read_dir(trail.path())? {
            let path = file?.path();
            if path.extension().is_some_and(|extension| extension != "journal") {
                bytes += path.metadata()?.len();
            }
        }
    }
    Ok(bytes)
}

fn names_only_the_flooder(data: &Path) -> bool {
    let Ok(output) = audit(&["verify"], data) else { return false };
    let notes = String::from_utf8_lossy(&output.stderr);
    let warnings: Vec<&str> = notes.lines().filter(|line| line.contains("exceeded its share")).collect();
    output.status.success() && matches!(warnings[..], [only] if only.contains(FLOODER))
}
