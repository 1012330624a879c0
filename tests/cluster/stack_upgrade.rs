//! Stacks that a release has stored have no record of their writes. They must still update, roll back and delete.

use crate::revocation::final_status;
use crate::upgrade::released_cluster;
use anyhow::{Result, ensure};
use client::Client;
use serde_json::{Value, json};
use std::time::Duration;
use tests::{program, until_async};

/// For one operation on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);
/// The node that is upgraded. It leads, so that it runs every step.
const NEW: usize = 0;
const KINDS: [&str; 3] = ["Secret", "SecureString", "String"];
const UPDATED: &str = "UPDATE_COMPLETE";
const ROLLED_BACK: &str = "UPDATE_ROLLBACK_COMPLETE";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn stacks_of_a_release_need_their_password_once() -> Result<()> {
    let mut cluster = released_cluster()?;
    let level = cluster.document(NEW)?["feature_level"].as_u64().unwrap_or(1);
    let root = cluster.client(NEW);
    if level == 1 {
        let created = Login::new(&root, "stable", "Secret").create().await;
        ensure!(created.is_err(), "version 0.1.0 has no stacks");
        return Ok(());
    }
    for kind in KINDS {
        store_stacks(&root, kind).await?;
    }

    ensure!(cluster.terminate(NEW)?, "the node did not exit cleanly");
    cluster.use_program(NEW, &program());
    cluster.run(NEW)?;
    cluster.wait_ready(NEW)?;
    cluster.make_leader(NEW)?;

    let root = cluster.client_at(NEW);
    for kind in KINDS {
        update_stable_stack(&Login::new(&root, "stable", kind)).await?;

        // Version 0.2.0 does not record the state before an update.
        let rolled_back = if level == 2 { ("UPDATE_ROLLBACK_FAILED", "second") } else { (ROLLED_BACK, "first") };
        Login::new(&root, "failed", kind).check("RollbackStack", json!({}), rolled_back).await?;
        let planned = Login::new(&root, "planned", kind);
        planned.check("ExecuteChangeSet", json!({"ChangeSetName": "plan"}), (UPDATED, "second")).await?;
    }
    Ok(())
}

async fn store_stacks(root: &Client, kind: &'static str) -> Result<()> {
    let [stable, failed, planned] = ["stable", "failed", "planned"].map(|state| Login::new(root, state, kind));
    for login in [&stable, &failed, &planned] {
        login.create().await?;
    }

    let mut update = failed.request("${Password}", Some("second"), Extra::Failure);
    update["DisableRollback"] = true.into();
    failed.check("UpdateStack", update, ("UPDATE_FAILED", "second")).await?;

    let mut plan = planned.request("${Password}", Some("second"), Extra::Nothing);
    plan["ChangeSetName"] = "plan".into();
    planned.check("CreateChangeSet", plan, ("CREATE_COMPLETE", "first")).await
}

async fn update_stable_stack(login: &Login<'_>) -> Result<()> {
    let updates = [
        ("a ${Password}", None, Extra::Nothing, (ROLLED_BACK, "first")),
        ("${Password}", Some("second"), Extra::Failure, (ROLLED_BACK, "first")),
        ("${Password}", None, Extra::Description, (UPDATED, "first")),
        ("a ${Password}", Some("first"), Extra::Nothing, (UPDATED, "a first")),
        ("b ${Password}", None, Extra::Nothing, (UPDATED, "b first")),
    ];
    for (text, password, extra, expected) in updates {
        login.check("UpdateStack", login.request(text, password, extra), expected).await?;
    }

    let described = login.root.call("cloudformation", "DescribeStacks", &json!({"StackName": login.name})).await?;
    let arn = described["Stacks"][0]["StackId"].as_str().unwrap_or_default();
    login.root.call("cloudformation", "DeleteStack", &json!({"StackName": arn})).await?;
    let status = until_async("the deletion ends", TIMEOUT, async || final_status(login.root, arn).await).await?;
    ensure!(status == "DELETE_COMPLETE", "{} is {status}", login.name);
    Ok(())
}

/// What a template has besides the password.
#[derive(Clone, Copy, PartialEq)]
enum Extra {
    Nothing,
    Description,
    Failure,
}

/// A stack with a secret or parameter of the same name.
struct Login<'a> {
    root: &'a Client,
    name: String,
    kind: &'static str,
}

impl<'a> Login<'a> {
    fn new(root: &'a Client, state: &str, kind: &'static str) -> Self {
        Self { root, name: format!("{state}-{kind}"), kind }
    }

    async fn create(&self) -> Result<()> {
        let request = self.request("${Password}", Some("first"), Extra::Nothing);
        self.check("CreateStack", request, ("CREATE_COMPLETE", "first")).await
    }

    /// Without a `password`, the request has `UsePreviousValue`.
    fn request(&self, text: &str, password: Option<&str>, extra: Extra) -> Value {
        let value = json!({"Fn::Sub": text});
        let mut login = match self.kind {
            "Secret" => json!({"Type": "AWS::SecretsManager::Secret", "Properties": {"SecretString": value}}),
            kind => json!({"Type": "AWS::SSM::Parameter", "Properties": {"Type": kind, "Value": value}}),
        };
        login["Properties"]["Name"] = self.name.as_str().into();
        if extra == Extra::Description {
            login["Properties"]["Description"] = "new".into();
        }

        let mut template =
            json!({"Parameters": {"Password": {"Type": "String", "NoEcho": true}}, "Resources": {"Login": login}});
        if extra == Extra::Failure {
            let reserved = json!({"AliasName": "alias/aws/reserved", "TargetKeyId": "00000000"});
            template["Resources"]["Broken"] =
                json!({"Type": "AWS::KMS::Alias", "DependsOn": "Login", "Properties": reserved});
        }

        let parameter = match password {
            Some(password) => json!({"ParameterKey": "Password", "ParameterValue": password}),
            None => json!({"ParameterKey": "Password", "UsePreviousValue": true}),
        };
        json!({"TemplateBody": template.to_string(), "Parameters": [parameter]})
    }

    /// Calls an operation, and checks the status in which the stack ends and the value that it leaves.
    async fn check(&self, operation: &str, mut request: Value, expected: (&str, &str)) -> Result<()> {
        let Self { root, name, kind } = self;
        request["StackName"] = name.as_str().into();
        root.call("cloudformation", operation, &request).await?;
        let status = until_async("the operation ends", TIMEOUT, async || final_status(root, name).await).await?;

        let value = if *kind == "Secret" {
            root.call("secretsmanager", "GetSecretValue", &json!({"SecretId": name})).await?["SecretString"].take()
        } else {
            let request = json!({"Name": name, "WithDecryption": true});
            root.call("ssm", "GetParameter", &request).await?["Parameter"]["Value"].take()
        };
        ensure!(
            status == expected.0 && value == expected.1,
            "{operation} of {name}: {status} {value}, not {expected:?}"
        );
        Ok(())
    }
}
