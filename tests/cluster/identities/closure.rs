//! Closing an account that has keys in a Region with a copy of the identities.

use super::regions::{Regions, operator, root_key};
use super::{EU, TIMEOUT, US, client};
use anyhow::{Result, ensure};
use serde_json::json;
use tests::closure::{SharedClock, close, rejection, wait_stage};
use tests::{ACCOUNT, Options, until};

const OWNER: &str = "444455556666";
const REPLICATING: &str = "777788889999";

#[tokio::test(flavor = "multi_thread")]
async fn a_closure_asks_every_region_and_each_waits_by_itself() -> Result<()> {
    let start = |region| SharedClock::start(Options { nodes: 1, region, ..Options::default() }, 0);
    let (home_clock, home) = start(US)?;
    let (copy_clock, copy) = start(EU)?;
    let mut regions = Regions { root: root_key(&home), home, copy };
    regions.link()?;
    let owner = regions.home.credential_of(OWNER)?;
    let replicating = regions.home.credential_of(REPLICATING)?;
    regions.wait_for(&owner, "allowed").await?;
    regions.wait_for(&replicating, "allowed").await?;
    regions.wait_held(false).await?;

    let at_home = client(&regions.home, &replicating);
    let primary = at_home.call("kms", "CreateKey", &json!({"MultiRegion": true})).await?;
    at_home
        .call("kms", "ReplicateKey", &json!({"KeyId": primary["KeyMetadata"]["KeyId"], "ReplicaRegion": EU}))
        .await?;
    let secret = json!({
        "Name": "s", "SecretString": "v", "ClientRequestToken": "t".repeat(32), "AddReplicaRegions": [{"Region": EU}],
    });
    at_home.call("secretsmanager", "CreateSecret", &secret).await?;
    let message = rejection(close(&regions.home, REPLICATING, &[]))?;
    ensure!(message.contains(&format!("{EU}: replicates")) && message.contains("and 1 more"), "{message}");

    // Only the copy knows of this grant.
    let at_copy = client(&regions.copy, &owner);
    let key_id = at_copy.call("kms", "CreateKey", &json!({})).await?["KeyMetadata"]["KeyId"].take();
    let grant = json!({"KeyId": key_id, "GranteePrincipal": ACCOUNT, "Operations": ["Decrypt"]});
    let grant_id = at_copy.call("kms", "CreateGrant", &grant).await?["GrantId"].take();
    let message = until("a response of the copy", TIMEOUT, || {
        rejection(close(&regions.home, OWNER, &[])).ok().filter(|message| !message.contains("no response"))
    })?;
    ensure!(message.contains(&format!("{ACCOUNT}: may use arn:aws:kms:{EU}")), "{message}");
    at_copy.call("kms", "RevokeGrant", &json!({"KeyId": key_id, "GrantId": grant_id})).await?;

    ensure!(rejection(close(&regions.copy, OWNER, &["--force"]))?.contains(US), "only the home closes accounts");
    for (account, flags) in [(OWNER, &[][..]), (REPLICATING, &["--force"])] {
        until("a confirmed closure", TIMEOUT, || close(&regions.home, account, flags).ok())?;
        wait_stage(&regions.copy, account, &["waiting"])?;
    }

    // A silent Region blocks the closure that is not forced.
    regions.copy.kill(0)?;
    home_clock.advance(&regions.home, 31)?;
    wait_stage(&regions.home, REPLICATING, &["deleted"])?;
    let report = operator(&regions.home, &["account", "closure", OWNER], 3)?;
    ensure!(report["stage"] == "blocked" && report["dependents"][0]["who"] == "unknown", "{report}");

    // The home's clock does not shorten the copy's wait.
    regions.copy.run(0)?;
    wait_stage(&regions.home, OWNER, &["deleted"])?;
    regions.wait_for(&owner, "rejected").await?;
    ensure!(wait_stage(&regions.copy, OWNER, &["waiting"])?["state"] == "closed");

    copy_clock.advance(&regions.copy, 31)?;
    for account in [OWNER, REPLICATING] {
        wait_stage(&regions.copy, account, &["deleted"])?;
    }
    let inventory = regions.copy.operator(0, &["crypto-inventory"])?.to_string();
    ensure!(!inventory.contains("Enabled"), "{inventory}");
    regions.wait_held(false).await
}
