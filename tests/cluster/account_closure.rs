//! What keeps `operator account close` from losing a key. `conformance/sweeps/closure.rs` tests the deletion itself.

use crate::all_nodes;
use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use proto::ram::v1 as ram;
use proto::rolesanywhere::v1::{CreateTrustAnchorRequest, Source, SourceData, TrustAnchorType};
use serde_json::{Value, json};
use std::process::Command;
use tests::closure::{STAGE_TIMEOUT, SharedClock, close, rejection, wait_stage};
use tests::{ACCOUNT, Cluster, Dev, Options, advance, lockstep, program, until};

const OWNER: &str = "444455556666";
const GUEST: &str = "777788889999";

fn one_node() -> Options {
    Options { nodes: 1, ..Options::default() }
}

/// The root user of an account.
struct Root(client::Client);

impl Root {
    fn of(cluster: &Cluster, account: &str) -> Result<Self> {
        cluster.client_of_account(account, 0).map(Self)
    }

    async fn call(&self, action: &str, mut request: Value) -> Result<Value> {
        if request.get("SecretString").is_some() {
            request["ClientRequestToken"] = json!(uuid::Uuid::new_v4().to_string());
        }
        let (service, operation) = action.split_once(':').context("an action")?;
        self.0.call(service, operation, &request).await.context(action.to_owned())
    }

    /// Returns the ARN of a new key that these accounts may use.
    async fn create_key(&self, accounts: &[&str]) -> Result<String> {
        let key = self.call("kms:CreateKey", json!({"Policy": allow("kms:*", accounts)})).await?;
        Ok(key["KeyMetadata"]["Arn"].as_str().context("an ARN")?.to_owned())
    }

    /// Returns the ARN of a new CA, and its signing request in base64.
    async fn create_ca(&self, kind: &str) -> Result<(Value, String)> {
        let configuration = json!({
            "KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CommonName": kind},
        });
        let request = json!({"CertificateAuthorityType": kind, "CertificateAuthorityConfiguration": configuration});
        let created = self.call("acm-pca:CreateCertificateAuthority", request).await?;
        let csr = self.call("acm-pca:GetCertificateAuthorityCsr", created.clone()).await?;
        Ok((created["CertificateAuthorityArn"].clone(), BASE64.encode(csr["Csr"].as_str().context("a request")?)))
    }

    /// Returns a new certificate in PEM.
    async fn issue(&self, ca: &Value, csr: &str, template: &str, years: u32) -> Result<String> {
        let request = json!({
            "CertificateAuthorityArn": ca, "Csr": csr, "SigningAlgorithm": "SHA256WITHECDSA",
            "TemplateArn": format!("arn:aws:acm-pca:::template/{template}/V1"),
            "Validity": {"Type": "YEARS", "Value": years},
        });
        let mut issued = self.call("acm-pca:IssueCertificate", request).await?;
        issued["CertificateAuthorityArn"] = ca.clone();
        Ok(self.call("acm-pca:GetCertificate", issued).await?["Certificate"].as_str().context("PEM")?.to_owned())
    }
}

fn allow(action: &str, accounts: &[&str]) -> String {
    document(&json!({"Effect": "Allow", "Principal": {"AWS": accounts}, "Action": action, "Resource": "*"}))
}

fn document(statement: &Value) -> String {
    json!({"Version": "2012-10-17", "Statement": [statement]}).to_string()
}

/// Checks that closing the owner is rejected with these words.
fn check_blocked(cluster: &Cluster, words: &str) -> Result<()> {
    let message = rejection(close(cluster, OWNER, &[]))?;
    ensure!(message.contains(words), "no {words:?} in {message}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn close_is_rejected_while_others_depend_on_keys() -> Result<()> {
    let cluster = Cluster::start_with(one_node())?;
    let owner = Root::of(&cluster, OWNER)?;
    let guest = Root::of(&cluster, GUEST)?;

    ensure!(rejection(cluster.operator(0, &["account", "close", OWNER]))?.contains("--confirm"));
    ensure!(rejection(cluster.operator(0, &["account", "close", OWNER, "--confirm", GUEST]))?.contains("confirmation"));
    ensure!(rejection(close(&cluster, ACCOUNT, &["--force"]))?.contains("first account"));
    ensure!(rejection(close(&cluster, "999999999999", &[]))?.contains("unknown"));

    let key = owner.create_key(&[OWNER, GUEST]).await?;
    check_blocked(&cluster, &format!("{GUEST}: may use {key}"))?;

    // Values outlive the permission. Only the parameter's previous version needs the key.
    guest.call("secretsmanager:CreateSecret", json!({"Name": "s", "SecretString": "v", "KmsKeyId": key})).await?;
    for key_id in [key.as_str(), "alias/aws/ssm"] {
        let put = json!({"Name": "p", "Value": "v", "Type": "SecureString", "KeyId": key_id, "Overwrite": true});
        guest.call("ssm:PutParameter", put).await?;
    }
    owner.call("kms:PutKeyPolicy", json!({"KeyId": key, "Policy": allow("kms:*", &[OWNER])})).await?;
    check_blocked(&cluster, &format!("{GUEST}:parameter/p, and 1 more"))?;

    let grant = json!({"KeyId": key, "GranteePrincipal": ACCOUNT, "Operations": ["Encrypt"]});
    owner.call("kms:CreateGrant", grant).await?;
    check_blocked(&cluster, &format!("{ACCOUNT}: may use {key}"))?;

    // The role reads a secret under the default key.
    owner.call("secretsmanager:CreateSecret", json!({"Name": "own", "SecretString": "v"})).await?;
    let trust = document(&json!({"Effect": "Allow", "Principal": {"AWS": GUEST}, "Action": "sts:AssumeRole"}));
    let rights = document(&json!({"Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "Resource": "*"}));
    owner.call("iam:CreateRole", json!({"RoleName": "r", "AssumeRolePolicyDocument": trust})).await?;
    owner.call("iam:PutRolePolicy", json!({"RoleName": "r", "PolicyName": "p", "PolicyDocument": rights})).await?;
    check_blocked(&cluster, &format!("{GUEST}: may assume a role"))?;

    share_key(&owner, &guest, &key).await?;
    check_blocked(&cluster, &format!("{GUEST}: may use {key}"))?;

    check_dependents_of_a_ca(&cluster, &owner, &guest).await?;

    let forced = close(&cluster, OWNER, &["--force"])?;
    ensure!(forced["stage"] == "waiting" && forced["dependents"].to_string().contains(GUEST), "{forced}");
    ensure!(close(&cluster, OWNER, &["--force"])?["due_at_ms"] == forced["due_at_ms"]);
    ensure!(cluster.document(0)?["closing_accounts"] == json!([OWNER]));
    ensure!(owner.call("kms:ListKeys", json!({})).await.is_err(), "the account is not suspended");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn close_is_rejected_while_any_allow_names_another_account() -> Result<()> {
    let cluster = Cluster::start_with(one_node())?;
    let owner = Root::of(&cluster, OWNER)?;
    let central_key = Root::of(&cluster, ACCOUNT)?.create_key(&[ACCOUNT, OWNER]).await?;

    let secret = json!({"Name": "s", "SecretString": "v", "KmsKeyId": central_key});
    let secret = owner.call("secretsmanager:CreateSecret", secret).await?["ARN"].take();
    let policy = json!({"SecretId": "s", "ResourcePolicy": allow("secretsmanager:GetSecretValue", &[GUEST])});
    owner.call("secretsmanager:PutResourcePolicy", policy).await?;
    check_blocked(&cluster, &format!("{GUEST}: may use {}", secret.as_str().context("an ARN")?))?;
    owner.call("secretsmanager:DeleteResourcePolicy", json!({"SecretId": "s"})).await?;

    // The account has no key, and the role has no policy yet.
    let in_organization = json!({"StringEquals": {"aws:PrincipalOrgID": "o-a1b2c3d4e5"}});
    let trust =
        json!({"Effect": "Allow", "Principal": {"AWS": "*"}, "Action": "sts:AssumeRole", "Condition": in_organization});
    owner.call("iam:CreateRole", json!({"RoleName": "r", "AssumeRolePolicyDocument": document(&trust)})).await?;
    check_blocked(&cluster, "any account: may assume a role")?;
    owner.call("iam:DeleteRole", json!({"RoleName": "r"})).await?;

    let permission = json!({"Action": "events:PutEvents", "Principal": GUEST, "StatementId": "guest"});
    owner.call("events:PutPermission", permission).await?;
    check_blocked(&cluster, ":event-bus/default")?;
    owner.call("events:RemovePermission", json!({"StatementId": "guest"})).await?;

    // The policy of the managed key names everybody, and a condition limits it to the account.
    owner.call("ssm:PutParameter", json!({"Name": "p", "Value": "v", "Type": "SecureString"})).await?;
    ensure!(close(&cluster, OWNER, &[])?["stage"] == "waiting");
    Ok(())
}

async fn share_key(owner: &Root, guest: &Root, key: &str) -> Result<()> {
    let share = ram::CreateResourceShareRequest {
        name: Some("keys".to_owned()),
        resource_arns: vec![key.to_owned()],
        principals: vec![GUEST.to_owned()],
        ..Default::default()
    };
    owner.0.ram().create_resource_share(share).await?;

    let listed =
        guest.0.ram().get_resource_share_invitations(ram::GetResourceShareInvitationsRequest::default()).await?;
    let invitation = listed.into_inner().resource_share_invitations.pop().context("an invitation")?;
    let acceptance = ram::AcceptResourceShareInvitationRequest {
        resource_share_invitation_arn: invitation.resource_share_invitation_arn,
        ..Default::default()
    };
    guest.0.ram().accept_resource_share_invitation(acceptance).await?;
    Ok(())
}

async fn check_dependents_of_a_ca(cluster: &Cluster, owner: &Root, guest: &Root) -> Result<()> {
    const IMPORT: &str = "acm-pca:ImportCertificateAuthorityCertificate";
    let (root, csr) = owner.create_ca("ROOT").await?;
    let root_pem = owner.issue(&root, &csr, "RootCACertificate", 10).await?;
    let chain = BASE64.encode(&root_pem);
    owner.call(IMPORT, json!({"CertificateAuthorityArn": root, "Certificate": chain})).await?;

    let (subordinate, csr) = guest.create_ca("SUBORDINATE").await?;
    let signed = BASE64.encode(owner.issue(&root, &csr, "SubordinateCACertificate_PathLen0", 5).await?);
    let import = json!({"CertificateAuthorityArn": subordinate, "Certificate": signed, "CertificateChain": chain});
    guest.call(IMPORT, import).await?;
    check_blocked(cluster, &format!("{GUEST}: needs a CA above"))?;

    let source = Some(Source {
        source_type: Some(TrustAnchorType::CertificateBundle.into()),
        source_data: Some(SourceData { x509_certificate_data: Some(root_pem), acm_pca_arn: None }),
    });
    let anchor = CreateTrustAnchorRequest { name: Some("a".to_owned()), source, ..Default::default() };
    guest.0.roles_anywhere().create_trust_anchor(anchor).await?;
    check_blocked(cluster, &format!("{GUEST}: has a trust anchor"))?;

    let key_pair = rcgen::KeyPair::generate()?;
    let csr = rcgen::CertificateParams::new(["guest.example".to_owned()])?.serialize_request(&key_pair)?.pem()?;
    let leaf = BASE64.encode(owner.issue(&root, &BASE64.encode(csr), "EndEntityCertificate", 1).await?);
    let private_key = BASE64.encode(key_pair.serialize_pem());
    let import = json!({"Certificate": leaf, "PrivateKey": private_key, "CertificateChain": chain});
    guest.call("acm:ImportCertificate", import).await?;
    check_blocked(cluster, &format!("{GUEST}: needs the CA of"))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_closure_deletes_nothing_until_it_is_repeated() -> Result<()> {
    let (clock, mut cluster) = SharedClock::start(one_node(), 0)?;
    let owner = Root::of(&cluster, OWNER)?;
    let owner_key = owner.create_key(&[OWNER]).await?;
    let guest_key = Root::of(&cluster, GUEST)?.create_key(&[GUEST]).await?;

    // The file has both closures, and not the `resume`.
    let file = cluster.directory().join("closing").display().to_string();
    close(&cluster, OWNER, &[])?;
    close(&cluster, GUEST, &[])?;
    cluster.operator(0, &["snapshot", "save", &file])?;
    cluster.operator(0, &["account", "resume", OWNER])?;
    wait_stage(&cluster, OWNER, &["none"])?;
    owner.call("kms:Encrypt", json!({"KeyId": owner_key, "Plaintext": "eA=="})).await?;

    cluster.kill(0)?;
    std::fs::remove_dir_all(&cluster.zones()[0].data)?;
    cluster.run(0)?;
    cluster.operator(0, &["snapshot", "restore", "--force", &file])?;
    cluster.wait_ready(0)?;

    // The guest's deletion shows that the leader has looked at both.
    close(&cluster, GUEST, &[])?;
    clock.advance(&cluster, 29)?;
    wait_stage(&cluster, GUEST, &["waiting"])?;
    clock.advance(&cluster, 31)?;
    wait_stage(&cluster, GUEST, &["deleted"])?;
    wait_stage(&cluster, OWNER, &["unconfirmed"])?;
    cluster.operator(0, &["account", "resume", OWNER])?;

    let restore = |account: &str, key: &str| {
        cluster.operator(0, &["restore", "--from", &file, "--account", account, "--key", key])
    };
    ensure!(restore(OWNER, &owner_key)?.to_string().contains("unchanged"));
    ensure!(rejection(restore(GUEST, &guest_key))?.contains("is closed"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_brings_nothing_into_a_closed_account() -> Result<()> {
    let (clock, mut cluster) = SharedClock::start(one_node(), 0)?;
    let roots = [Root::of(&cluster, OWNER)?, Root::of(&cluster, GUEST)?];
    let earlier = cluster.directory().join("earlier").display().to_string();
    let later = cluster.directory().join("later").display().to_string();
    cluster.operator(0, &["snapshot", "save", &earlier])?;
    for root in &roots {
        root.call("kms:CreateKey", json!({})).await?;
        root.call("secretsmanager:CreateSecret", json!({"Name": "s", "SecretString": "v"})).await?;
        root.call("ssm:PutParameter", json!({"Name": "p", "Value": "v", "Type": "String"})).await?;
        root.create_ca("ROOT").await?;
    }
    cluster.operator(0, &["snapshot", "save", &later])?;

    cluster.kill(0)?;
    all_nodes::restore(&mut cluster, &earlier)?;
    close(&cluster, OWNER, &[])?;
    clock.advance(&cluster, 31)?;
    wait_stage(&cluster, OWNER, &["deleted"])?;

    let mut merge = Command::new(program());
    merge.args(["operator", "lost-writes", "merge", "--from", &later, "--output", "json", "--node"]);
    let output = merge.arg(&cluster.zones()[0].data).output()?;
    ensure!(!output.status.success(), "{output:?}");
    let report: Value = serde_json::from_slice(&output.stdout).with_context(|| format!("{output:?}"))?;
    let writes = report["sources"][0]["writes"].as_array().with_context(|| report.to_string())?;
    for kind in ["key", "secret", "parameter", "ca"] {
        for (account, member, words) in [(OWNER, "detail", "is closed"), (GUEST, "state", "merged")] {
            let lines: Vec<_> =
                writes.iter().filter(|write| write["account"] == account && write["kind"] == kind).collect();
            let is_expected = lines.iter().all(|line| line[member].to_string().contains(words));
            ensure!(!lines.is_empty() && is_expected, "{kind} of {account}: {report}");
        }
    }

    let inventory = cluster.operator(0, &["crypto-inventory"])?.to_string();
    ensure!(inventory.contains(GUEST) && !inventory.contains(OWNER), "{inventory}");
    cluster.operator(0, &["quota", "recount"]).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_forced_closure_detaches_the_secrets_of_other_accounts() -> Result<()> {
    // The closure is dated back, so that clients can call after it.
    let (clock, cluster) = SharedClock::start(one_node(), -32)?;
    clock.advance(&cluster, 0)?;
    let owner = Root::of(&cluster, OWNER)?;
    let guest = Root::of(&cluster, GUEST)?;
    for (from, to) in [(&owner, &guest), (&guest, &owner)] {
        let primary = from.call("secretsmanager:CreateSecret", json!({"Name": "primary", "SecretString": "v"})).await?;
        let key = to.create_key(&[OWNER, GUEST]).await?;
        let replica = json!({"Name": "replica", "KmsKeyId": key, "CrossAccountPrimaryARN": primary["ARN"]});
        let replica = to.call("secretsmanager:CreateSecret", replica).await?;
        let association = json!({
            "SecretId": "primary", "CrossAccountReplicaARN": replica["ARN"], "ReplicaRestriction": "NoRestriction",
        });
        from.call("secretsmanager:AssociateCrossAccountReplica", association).await?;
    }
    check_blocked(&cluster, &format!("{GUEST}: replicates"))?;

    clock.set_back(&cluster, -31)?;
    close(&cluster, OWNER, &["--force"])?;
    clock.advance(&cluster, 0)?;
    wait_stage(&cluster, OWNER, &["deleted"])?;

    for secret in [json!({"SecretId": "primary"}), json!({"SecretId": "replica"})] {
        let described = guest.call("secretsmanager:DescribeSecret", secret.clone()).await?;
        ensure!(described.to_string().contains("Detached"), "{described}");
        ensure!(guest.call("secretsmanager:GetSecretValue", secret.clone()).await?["SecretString"] == "v");
        guest.call("secretsmanager:DeleteSecret", secret).await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_development_cluster_closes_an_account_in_all_its_regions() -> Result<()> {
    let dev = Dev::start_in("us-east-1,eu-west-1")?;
    let account_command = |zone: &str, words: &[&str]| {
        let node = dev.directory().join("data").join(zone).display().to_string();
        lockstep(&[&["operator", "account"], words, &["--output", "json", "--node", &node]].concat())
    };
    ensure!(dev.json_client(0, "eu-west-1", OWNER)?.call("kms", "CreateKey", json!({})).await?.is_ok());

    account_command("us-east-1a", &["close", OWNER, "--confirm", OWNER])?;
    advance(dev.endpoint()?, "31d").await?;
    until("the deletion in the second Region", STAGE_TIMEOUT, || {
        account_command("eu-west-1a", &["closure", OWNER]).ok()?["deleted_at_ms"].is_u64().then_some(())
    })
}
