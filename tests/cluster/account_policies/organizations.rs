//! The condition keys of organizations in calls, reviews, simulations and imports.

use super::{
    ORGANIZATION, OWNER, assert_rejected, can_read, create_secret, deny_outsiders, policy, put_policy, string,
};
use anyhow::Result;
use client::Client;
use serde_json::{Value, json};
use std::process::Command;
use tests::{Cluster, Options, program};

const PARTNER: &str = "777788889999";
const ANOTHER: &str = "o-zzzzzzzzzz";

fn assign(cluster: &Cluster, account: &str, organization: Option<&str>) -> Result<Value> {
    let option = organization.map_or("--no-organization".to_owned(), |id| format!("--organization={id}"));
    cluster.operator(0, &["account", "set", account, &option])
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_reviews_and_simulations_follow_the_organization_at_once() -> Result<()> {
    let cluster = Cluster::start()?;
    let owner = cluster.client_of_account(OWNER, 1)?;
    let guarded = create_secret(&owner, "guarded").await?;
    let mut deny = deny_outsiders();
    deny["Action"] = json!("secretsmanager:GetSecretValue");
    put_policy(&owner, &guarded, &[deny]).await?;
    assert!(!can_read(&owner, &guarded).await?, "no account belongs to an organization by default");

    let plain = create_secret(&owner, "plain").await?;
    let ann = user_within_organization(&cluster, &owner).await?;
    let ann_arn = format!("arn:aws:iam::{OWNER}:user/ann");
    let simulation =
        json!({"PolicySourceArn": ann_arn, "ActionNames": ["secretsmanager:GetSecretValue"], "ResourceArns": [plain]});

    for organization in [Some(ORGANIZATION), Some(ANOTHER), Some(ORGANIZATION), None] {
        assign(&cluster, OWNER, organization)?;
        let is_member = organization == Some(ORGANIZATION);
        assert_eq!(can_read(&owner, &guarded).await?, is_member);
        assert_eq!(can_read(&ann, &plain).await?, is_member);

        let readers = readers(&owner, &json!({"SecretId": guarded})).await?;
        assert_eq!(readers.contains(&ann_arn), is_member, "{readers}");
        assert!(!readers.contains("OrgID"), "{readers}");
        let plan = owner.call("lockstep", "PlanAccess", &json!({"Principal": ann_arn, "Scopes": ["plain"]})).await?;
        assert_eq!(plan["Scopes"][0]["Verdict"], if is_member { "sure" } else { "blocked" }, "{plan}");
        let simulated = owner.call("iam", "SimulatePrincipalPolicy", &simulation).await?;
        assert_eq!(simulated["EvaluationResults"][0]["EvalDecision"] == "allowed", is_member, "{simulated}");
    }

    assert_rejected(assign(&cluster, OWNER, Some("o-short")), "10 to 32");
    assert_rejected(assign(&cluster, OWNER, Some("")), "a value is required");
    assert_rejected(assign(&cluster, "999999999999", Some(ORGANIZATION)), "account list");
    check_other_account(&cluster, &owner).await
}

/// A user who may use only the resources of the organization.
async fn user_within_organization(cluster: &Cluster, owner: &Client) -> Result<Client> {
    let key = cluster.operator(0, &["user", "create", "ann", "--account", OWNER])?;
    let condition = json!({"StringEquals": {"aws:ResourceOrgID": ORGANIZATION}});
    let document = policy(&[json!({"Effect": "Allow", "Action": "*", "Resource": "*", "Condition": condition})]);
    owner
        .call("iam", "PutUserPolicy", &json!({"UserName": "ann", "PolicyName": "p", "PolicyDocument": document}))
        .await?;
    Ok(cluster.client_of_key((&string(&key["access_key_id"]), &string(&key["secret_access_key"])), 2))
}

async fn readers(owner: &Client, request: &Value) -> Result<String> {
    Ok(owner.call("lockstep", "ListReaders", request).await?["Readers"].to_string())
}

/// The principal's organization and the resource's are those of two accounts.
async fn check_other_account(cluster: &Cluster, owner: &Client) -> Result<()> {
    let partner = cluster.client_of_account(PARTNER, 2)?;
    let allow =
        |account: &str| json!({"Effect": "Allow", "Principal": {"AWS": account}, "Action": "kms:*", "Resource": "*"});
    let mut of_partner = allow(PARTNER);
    of_partner["Condition"] = json!({"StringEquals": {"aws:PrincipalOrgID": "${aws:ResourceOrgID}"}});
    let created = owner.call("kms", "CreateKey", &json!({"Policy": policy(&[allow(OWNER), of_partner])})).await?;
    let key = json!({"KeyId": created["KeyMetadata"]["Arn"]});

    for (account, organization, is_allowed) in
        [(PARTNER, ORGANIZATION, false), (OWNER, ORGANIZATION, true), (PARTNER, ANOTHER, false)]
    {
        assign(cluster, account, Some(organization))?;
        assert_eq!(partner.call("kms", "DescribeKey", &key).await.is_ok(), is_allowed);
        assert_eq!(readers(owner, &key).await?.contains(PARTNER), is_allowed);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_secret_replicates_within_the_organization_by_a_role_that_tests_it() -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let owner = cluster.client_of_account(OWNER, 0)?;
    let partner = cluster.client_of_account(PARTNER, 0)?;

    let condition = json!({"StringEquals": {"aws:SourceOrgID": ORGANIZATION, "aws:ResourceOrgID": ORGANIZATION}});
    let service = json!({"Service": "secretsmanager.amazonaws.com"});
    let trust =
        policy(&[json!({"Effect": "Allow", "Principal": service, "Action": "sts:AssumeRole", "Condition": condition})]);
    let role = owner.call("iam", "CreateRole", &json!({"RoleName": "copy", "AssumeRolePolicyDocument": trust})).await?;
    let attachment = json!({"RoleName": "copy", "PolicyArn": "arn:aws:iam::aws:policy/AdministratorAccess"});
    owner.call("iam", "AttachRolePolicy", &attachment).await?;

    let primary = create_secret(&owner, "db").await?;
    let key = partner.call("kms", "CreateKey", &json!({})).await?["KeyMetadata"]["Arn"].take();
    partner
        .call("kms", "CreateGrant", &json!({"KeyId": key, "GranteePrincipal": OWNER, "Operations": ["Encrypt"]}))
        .await?;
    let request = json!({"Name": "db", "CrossAccountPrimaryARN": primary, "KmsKeyId": key});
    let replica = partner.call("secretsmanager", "CreateSecret", &request).await?["ARN"].take();
    let link =
        json!({"SecretId": primary, "CrossAccountReplicaARN": replica, "ReplicationRoleARN": role["Role"]["Arn"]});
    let associate = async || owner.call("secretsmanager", "AssociateCrossAccountReplica", &link).await;

    for account in [OWNER, PARTNER] {
        assert_rejected(associate().await.map_err(Into::into), "not in your organization");
        assign(&cluster, account, Some(ORGANIZATION))?;
    }
    let associated = associate().await?;
    assert_eq!(associated["ReplicationStatus"], "InSync", "{associated}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_import_warns_of_another_organization() -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let mut profiles = String::new();
    for account in [OWNER, PARTNER] {
        let (id, secret) = cluster.credential_of(account)?;
        profiles += &format!("[{account}]\naws_access_key_id = {id}\naws_secret_access_key = {secret}\n");
    }
    std::fs::write(cluster.directory().join("credentials"), profiles)?;

    let source = cluster.client_of_account(OWNER, 0)?;
    assign(&cluster, OWNER, Some(ORGANIZATION))?;
    put_policy(&source, &create_secret(&source, "db").await?, &[deny_outsiders()]).await?;

    for (organization, named) in [(None, "none"), (Some(ANOTHER), ANOTHER)] {
        assign(&cluster, PARTNER, organization)?;
        let notes = import(&cluster, &["--dry-run"])?;
        assert!(
            notes.contains(&format!("organization {ORGANIZATION}, but this account belongs to {named}.")),
            "{notes}"
        );
    }

    assign(&cluster, PARTNER, Some(ORGANIZATION))?;
    let notes = import(&cluster, &[])?;
    assert!(notes.contains("1 copied") && !notes.contains("organization"), "{notes}");
    assert!(can_read(&cluster.client_of_account(PARTNER, 0)?, "db").await?);
    Ok(())
}

/// Imports from the owner's account into the partner's. Returns standard error.
fn import(cluster: &Cluster, options: &[&str]) -> Result<String> {
    let endpoint = &cluster.zones()[0].endpoint;
    let mut command = Command::new(program());
    command.env_clear().env("HOME", cluster.directory()).env("AWS_EC2_METADATA_DISABLED", "true");
    command.env("AWS_SHARED_CREDENTIALS_FILE", cluster.directory().join("credentials"));
    command.args(["import", "--from-aws", "--secrets", "db", "--from-profile", OWNER, "--from-endpoint", endpoint]);
    command.args(["--profile", PARTNER, "--endpoint", endpoint, "--region", cluster.region()]);
    Ok(String::from_utf8(command.args(options).output()?.stderr)?)
}
