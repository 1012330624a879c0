//! `lockstep operator restore` of a path or an account: its dry run, its question, and its warning of a rotation.

use crate::restored_values::Site;
use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use std::fs::File;
use std::io::{Read as _, Write as _};
use std::net::TcpListener;
use std::process::{Child, Command, Output, Stdio};
use tests::{ACCOUNT, Cluster, Dev, Options, lockstep, program};

/// The exit code and the JSON document of a command.
struct Finished {
    code: Option<i32>,
    document: Value,
    errors: String,
}

impl Finished {
    fn of(output: &Output) -> Self {
        Self {
            code: output.status.code(),
            document: serde_json::from_slice(&output.stdout).unwrap_or_default(),
            errors: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }

    /// The line of the resource with this name.
    fn resource(&self, name: &str) -> &Value {
        let mut resources = self.document["resources"].as_array().into_iter().flatten();
        resources.find(|resource| resource["name"] == name).unwrap_or(&Value::Null)
    }
}

/// A command that waits for the response to its question on a pseudo-terminal.
struct Question {
    command: Child,
    screen: File,
    shown: String,
}

impl Question {
    fn respond(mut self, response: &str) -> Result<Finished> {
        writeln!(self.screen, "{response}")?;
        Ok(Finished::of(&self.command.wait_with_output()?))
    }
}

impl Site {
    fn restore_command(&self, words: &[&str]) -> Command {
        let mut command = Command::new(program());
        command.args(["operator", "--output", "json", "--node"]).arg(&self.cluster.zones()[0].data);
        command.arg("restore").args(words);
        command
    }

    fn restore_in_script(&self, words: &[&str]) -> Result<Finished> {
        Ok(Finished::of(&self.restore_command(words).output()?))
    }

    fn restore_on_terminal(&self, words: &[&str]) -> Result<Question> {
        let terminal = nix::pty::openpty(None, None)?;
        let mut command = self.restore_command(words);
        command.stdin(terminal.slave.try_clone()?).stderr(terminal.slave).stdout(Stdio::piped());
        let child = command.spawn()?;
        // A read of the screen fails only once nobody has the terminal open.
        drop(command);

        let mut question = Question { command: child, screen: terminal.master.into(), shown: String::new() };
        while !question.shown.contains("[y/N]") {
            let mut bytes = [0; 4096];
            let length =
                question.screen.read(&mut bytes).with_context(|| format!("no question: {}", question.shown))?;
            question.shown += &String::from_utf8_lossy(&bytes[..length]);
        }
        Ok(question)
    }

    async fn put(&self, name: &str, value: &str) -> Result<()> {
        let request = json!({ "Name": name, "Value": value, "Type": "SecureString", "Overwrite": true });
        self.call("ssm:PutParameter", request).await.map(drop)
    }

    /// The values of these parameters and secrets, with `-` for a missing one.
    async fn values(&self, names: &[&str]) -> String {
        let mut values = Vec::new();
        for name in names {
            let value = if name.starts_with('/') {
                let response = self.call("ssm:GetParameter", json!({ "Name": name, "WithDecryption": true })).await;
                response.unwrap_or_default()["Parameter"]["Value"].clone()
            } else {
                let response = self.call("secretsmanager:GetSecretValue", json!({ "SecretId": name })).await;
                response.unwrap_or_default()["SecretString"].clone()
            };
            values.push(value.as_str().unwrap_or("-").to_owned());
        }
        values.join(" ")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_folder_comes_back_and_newer_values_elsewhere_stay() -> Result<()> {
    const NAMES: [&str; 6] = ["/shop/port", "/shop/db/host", "/shop/guarded", "/shop", "/shop-api/password", "db"];
    let site = Site::start(1)?;
    let (deny, _) = site.create_user().await?;
    for name in &NAMES[..5] {
        site.put(name, "a").await?;
    }
    let guarded =
        json!({ "Name": "/shop/guarded", "Value": "a", "Type": "String", "Tier": "Advanced", "Overwrite": true });
    site.call("ssm:PutParameter", guarded).await?;
    let arn = site.call("ssm:GetParameter", json!({ "Name": "/shop/guarded" })).await?["Parameter"]["ARN"].take();
    site.call("ssm:PutResourcePolicy", json!({ "ResourceArn": arn, "Policy": deny })).await?;
    site.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    site.put_secret('a', "AWSCURRENT").await?;
    site.save()?;

    // The folder is deleted. One of its names is used again, without the policy.
    site.call("ssm:DeleteParameters", json!({ "Names": NAMES[..3] })).await?;
    for name in &NAMES[2..5] {
        site.put(name, "b").await?;
    }
    site.put_secret('b', "AWSCURRENT").await?;

    let file = site.file();
    let restore = |words: &[&str]| site.restore_in_script(&[&["--from", &file], words].concat());
    let previewed = restore(&["--path", "/shop", "--dry-run"])?;
    ensure!(previewed.code == Some(3) && previewed.document["dry_run"] == true, "{}", previewed.errors);
    ensure!(previewed.resource("/shop/guarded")["outcome"].to_string().contains("less guarded"));
    ensure!(restore(&["--secret", "db", "--dry-run"])?.resource("db")["replaces_value"] == true);
    ensure!(site.values(&NAMES).await == "- - b b b b", "a dry run has changed a value");

    // It replaces no value, so it needs no confirmation.
    let restored = restore(&["--path", "/shop"])?;
    ensure!(restored.code == Some(3) && restored.document["resources"] == previewed.document["resources"]);
    ensure!(site.values(&NAMES).await == "a a b b b b", "{}", restored.document);

    ensure!(restore(&["--path", "/shop-api"])?.errors.contains("--yes"));
    ensure!(restore(&["--path", "/sho"])?.errors.contains("has no parameters below /sho "));
    for words in [["--dry-run"].as_slice(), &["--dry-run", "--key", "id", "--from-region", "eu-west-1"]] {
        ensure!(site.restore_in_script(words)?.errors.contains("has no dry run"), "{words:?}");
    }
    ensure!(site.values(&NAMES).await == "a a b b b b");
    ensure!(restore(&["--path", "/shop-api/", "--yes"])?.code == Some(0));
    ensure!(site.values(&NAMES).await == "a a b b a b");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_restore_of_an_account_asks_on_a_terminal_and_does_only_what_it_has_shown() -> Result<()> {
    const NAMES: [&str; 4] = ["db", "/replaced", "/changed-meanwhile", "/same"];
    let mut cluster = Cluster::start_with(Options { nodes: 1, backups: true, ..Options::default() })?;

    // The rotation function never responds. The test stores the new password in its place.
    let function = TcpListener::bind("127.0.0.1:0")?;
    let mut config = File::options().append(true).open(&cluster.zones()[0].config)?;
    writeln!(config, "\n[[rotation_functions]]\narn = '*'\nurl = 'http://{}'", function.local_addr()?)?;
    ensure!(cluster.terminate(0)?, "the node did not exit cleanly");
    cluster.run(0)?;
    cluster.wait_ready(0)?;
    let site = Site::of(cluster);

    let key = site.call("kms:CreateKey", json!({})).await?["KeyMetadata"]["KeyId"].take();
    site.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    site.put_secret('a', "AWSCURRENT").await?;
    for name in &NAMES[1..] {
        site.put(name, "a").await?;
    }
    site.cluster.operator(0, &["backup", "now"])?;

    let arn = format!("arn:aws:lambda:{}:{ACCOUNT}:function:rotate", site.cluster.region());
    let rotation = json!({ "SecretId": "db", "RotationLambdaARN": arn, "ClientRequestToken": "b".repeat(32),
        "RotationRules": { "AutomaticallyAfterDays": 30 } });
    site.call("secretsmanager:RotateSecret", rotation).await?;
    site.put_secret('b', "AWSCURRENT").await?;
    site.put("/replaced", "b").await?;
    site.put("/changed-meanwhile", "b").await?;
    site.call("kms:ScheduleKeyDeletion", json!({ "KeyId": key })).await?;

    let account = ["--account", ACCOUNT];
    let question = site.restore_on_terminal(&account)?;
    let shown = &question.shown;
    ensure!(shown.contains("/replaced") && !shown.contains("/same"), "{shown}");
    ensure!(shown.contains("secret db goes back behind a rotation"), "{shown}");
    ensure!(question.respond("n")?.code == Some(1));
    ensure!(site.values(&NAMES).await == "b b b a");
    let described = site.call("kms:DescribeKey", json!({ "KeyId": key })).await?;
    ensure!(described["KeyMetadata"]["KeyState"] == "PendingDeletion", "{described}");

    // Neither a newer value nor a newer backup changes what was confirmed.
    let question = site.restore_on_terminal(&account)?;
    site.call("ssm:DeleteParameter", json!({ "Name": "/changed-meanwhile" })).await?;
    for _same_version_number in 0..2 {
        site.put("/changed-meanwhile", "c").await?;
    }
    site.put("/same", "c").await?;
    site.cluster.operator(0, &["backup", "now"])?;
    let restored = question.respond("y")?;
    ensure!(restored.code == Some(3) && site.values(&NAMES).await == "a a c c", "{}", restored.document);
    ensure!(restored.resource("/same")["outcome"].to_string().contains("changed since the preview"));
    ensure!(restored.resource("db")["behind_rotation"] == true && restored.document["warnings"][0].is_string());

    // A script gets no question. The newer backup has the last rotation, so only the deletion leaves a doubt.
    site.delete_secret().await?;
    let restored = site.restore_in_script(&account)?;
    ensure!(restored.code == Some(0) && site.values(&NAMES).await == "b b c c", "{}", restored.errors);
    ensure!(restored.document["warnings"].to_string().contains("secret db may go back"), "{}", restored.document);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dry_run_sends_nothing_to_a_replica() -> Result<()> {
    let dev = Dev::start_in("us-east-1,eu-west-1")?;
    let call = async |region: &str, operation: &str, request: Value| -> Result<Value> {
        let response = dev.json_client(0, region, ACCOUNT)?.call("secretsmanager", operation, request).await?;
        response.map_err(|error| anyhow::anyhow!("{operation}: {error:?}"))
    };
    let node = dev.directory().join("data/us-east-1a").display().to_string();
    let operator = |words: &[&str]| lockstep(&[&["operator"], words, &["--output", "json", "--node", &node]].concat());

    let secret = json!({ "Name": "db", "SecretString": "a", "ClientRequestToken": "a".repeat(32),
        "AddReplicaRegions": [{ "Region": "eu-west-1" }] });
    call("us-east-1", "CreateSecret", secret).await?;
    let file = dev.directory().join("saved.snapshot").display().to_string();
    operator(&["snapshot", "save", &file])?;
    let newer = json!({ "SecretId": "db", "SecretString": "b", "ClientRequestToken": "b".repeat(32) });
    call("us-east-1", "PutSecretValue", newer).await?;

    let previewed = operator(&["restore", "--secret", "db", "--account", ACCOUNT, "--from", &file, "--dry-run"])?;
    ensure!(previewed["resources"][0]["replaces_value"] == true, "{previewed}");
    let replica = call("eu-west-1", "GetSecretValue", json!({ "SecretId": "db" })).await?;
    ensure!(replica["SecretString"] == "b", "the replica has the value of the dry run");
    Ok(())
}
