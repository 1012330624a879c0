//! The time to create a cluster, to repair it and to restore it. Each machine is a network namespace, and runs the operator's commands,
//! those of `docs/production.md` as written.

use crate::failover::put;
use crate::report::{Report, Task};
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::process::Command;
use std::time::Instant;
use tests::chaos::net::Network;
use tests::pages::block;
use tests::{ACCOUNT, Machine};

const PRODUCTION: &str = "docs/production.md";
/// The tasks of a round, in their order, and the number of commands for each.
const TASKS: [(&str, usize); 5] = [
    ("create a cluster of three machines, and an access key", 4),
    ("replace a lost machine", 2),
    ("rebuild a node that lost its database", 1),
    ("recover from the loss of two of three machines", 1),
    ("restore a scheduled backup on an empty machine, and get the new `ca.pem`", 2),
];
/// Adds scheduled backups to a node's configuration, and makes one.
const BACK_UP: &str = r#"mkdir -p /var/buckets/backups
sed -i '1i buckets = "/var/buckets"' /etc/lockstep/lockstep.toml
printf '\n[backup]\nbucket = "backups"\n' >>/etc/lockstep/lockstep.toml
systemctl restart lockstep
until lockstep status --local --ready; do sleep 0.1; done
lockstep operator backup now"#;

/// The id and the secret of an access key.
type AccessKey = (String, String);

/// Measures all tasks in another process, which may create networks.
pub(crate) fn all_tasks(report: &mut Report) -> Result<()> {
    let mut inside = Command::new(std::env::current_exe()?);
    let output = inside.arg("lifecycle").arg(report.rounds().to_string()).output()?;
    ensure!(output.status.success(), "lifecycle: {}", String::from_utf8_lossy(&output.stderr));
    let rounds: Vec<[f64; TASKS.len()]> = serde_json::from_slice(&output.stdout)?;
    for (number, (what, commands)) in TASKS.into_iter().enumerate() {
        report.task(Task { what, commands, seconds: rounds.iter().map(|round| round[number]).collect() });
    }
    Ok(())
}

/// Prints the seconds of each task in each round. It runs in its own namespaces.
#[allow(clippy::print_stdout, reason = "the calling process reads the times")]
pub(crate) async fn rounds(count: usize) -> Result<()> {
    let _network = Network::new(3)?;
    let mut rounds = Vec::new();
    for _ in 0..count {
        rounds.push(round().await?);
    }
    println!("{}", serde_json::to_string(&rounds)?);
    Ok(())
}

/// Runs each of [`TASKS`] once on one cluster, and returns their seconds. Causing the damage is not timed.
async fn round() -> Result<[f64; TASKS.len()]> {
    // `true` starts the machine with the program installed.
    let start = |number, name| Machine::start(number, name, true);
    let first = start(0, "zone-a")?;
    let second = start(1, "zone-b")?;
    let third = start(2, "zone-c")?;

    let begun = Instant::now();
    let key = create(&first, [&second, &third])?;
    let created = acknowledged(begun, &[&first, &second, &third], &key).await?;

    // Replace a lost machine.
    drop(third);
    let third = start(2, "zone-d")?;
    let begun = Instant::now();
    replace(&first, &third)?;
    let replaced = acknowledged(begun, &[&third], &key).await?;

    // Rebuild a node that has lost its database.
    third.run("systemctl stop lockstep; rm -r /var/lib/lockstep/db; systemctl start lockstep")?;
    third.run("until lockstep status --local | grep quarantined; do sleep 0.1; done")?;
    let begun = Instant::now();
    // The node responds before it votes. Without `--local`, the status waits for both.
    third.run("lockstep operator rebuild; until lockstep status --ready; do sleep 0.1; done")?;
    let rebuilt = acknowledged(begun, &[&third], &key).await?;

    // Recover from the loss of the quorum, once the survivor has noticed it.
    drop((second, third));
    first.run("while lockstep status --local --ready; do sleep 0.1; done")?;
    let begun = Instant::now();
    first.run("lockstep operator recover --yes")?;
    let recovered = acknowledged(begun, &[&first], &key).await?;

    // Restore a backup after the loss of all data.
    first.run(BACK_UP)?;
    first.run("systemctl stop lockstep; rm -r /var/lib/lockstep; systemctl start lockstep")?;
    let begun = Instant::now();
    first.run("lockstep operator restore; lockstep server --install --init")?;
    let restored = acknowledged(begun, &[&first], &key).await?;
    Ok([created, replaced, rebuilt, recovered, restored])
}

/// Creates a cluster, and an access key of its root user.
fn create(first: &Machine, others: [&Machine; 2]) -> Result<AccessKey> {
    let commands = block(PRODUCTION, "lockstep server --install --init")?;
    let (init, _) = commands.split_once('\n').context("two commands")?;
    // The first command prints the command with which other machines join.
    let join = first.run(init)?;
    for machine in others {
        machine.run(&join)?;
    }

    let created = first.run(&format!("lockstep operator credential create --account {ACCOUNT} --output json"))?;
    let created: Value = serde_json::from_str(&created)?;
    let member = |name: &str| created[name].as_str().map(str::to_owned).context("a credential has parts");
    Ok((member("access_key_id")?, member("secret_access_key")?))
}

/// Puts a new machine in the place of the third one.
fn replace(first: &Machine, new: &Machine) -> Result<()> {
    let commands = block(PRODUCTION, "lockstep operator replace --id 3")?;
    let (replace, join) = commands.split_once('\n').context("two commands")?;
    let token = first.run(replace)?;
    new.run(&join.replace("lockstep-join-…", token.trim())).map(drop)
}

/// Returns the seconds from `begun` until each machine has acknowledged a write.
async fn acknowledged(begun: Instant, machines: &[&Machine], (id, secret): &AccessKey) -> Result<f64> {
    for machine in machines {
        let client = client::Client::builder("eu-central-1").credentials(id, secret);
        let client = client.authorities(machine.run("cat /etc/lockstep/ca.pem")?);
        put(client.endpoint(format!("https://{}:8443", machine.address)).build()?).await?;
    }
    Ok(begun.elapsed().as_secs_f64())
}
