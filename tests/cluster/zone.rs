//! `lockstep zone` and `lockstep dev --chaos`, as the author of an application uses them.

use crate::upgrade::released_program;
use anyhow::{Context as _, Result, ensure};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Command, Output};
use std::time::{Duration, Instant};
use tests::{Dev, JsonClient, program, scratch, until, until_async};

/// Timeout for anything that must happen, on a busy machine.
const WITHIN: Duration = Duration::from_secs(120);
const US: &str = "us-east-1";
const EU: &str = "eu-west-1";

#[tokio::test(flavor = "multi_thread")]
async fn faults_of_links_hold_until_heal() -> Result<()> {
    let dev = Dev::start()?;
    // The endpoint's connections go to the zones in turn.
    let endpoint = dev.endpoint()?;
    let applications = [(); 3].map(|()| JsonClient::new(endpoint, US, ("test", "test")));
    for application in &applications {
        put(application, "before").await?;
    }

    let partitioned = zone(&dev, "partition leader")?;
    let leader = hit_zone(&partitioned)?;
    ensure!(cut_links(&partitioned).len() == 4, "{partitioned}");
    check_unavailable(&dev, leader, US).await?;
    for application in &applications {
        put(application, "after").await?;
    }
    heal(&dev)?;
    ensure!(get(&dev, leader, US).await? == "after");

    let one_link = zone(&dev, "partition us-east-1b --direction in --peer us-east-1c")?;
    ensure!(cut_links(&one_link) == ["us-east-1c us-east-1b"], "{one_link}");
    let two_links = zone(&dev, "partition us-east-1b --direction out --peer us-east-1a")?;
    ensure!(cut_links(&two_links) == ["us-east-1b us-east-1a", "us-east-1c us-east-1b"], "{two_links}");
    check_unavailable(&dev, 1, US).await?;
    heal(&dev)?;

    // A read needs a round trip to another zone. A busy machine only makes it longer.
    let follower = hit_zone(&zone(&dev, "delay follower 60ms")?)?;
    let begun = Instant::now();
    get(&dev, follower, US).await?;
    ensure!(begun.elapsed() >= Duration::from_millis(120), "the delay did nothing");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn faults_hit_a_zone_that_was_started_by_hand() -> Result<()> {
    let mut dev = Dev::start()?;
    put(&dev.json_client(0, US, "test")?, "kept").await?;
    zone(&dev, "kill us-east-1a")?;
    ensure!(has_ended(&dev.ready()["nodes"][0]["pid"]));
    dev.revive(0)?;
    dev.wait_ready(3)?;

    zone(&dev, "partition us-east-1a")?;
    check_unavailable(&dev, 0, US).await?;
    let paused = zone(&dev, "pause us-east-1a")?;
    let pid = &paused["zones"][0]["pid"];
    ensure!(paused["zones"][0]["process"] == "paused" && process_state(pid) == Some('T'), "{paused}");
    zone(&dev, "kill us-east-1a")?;
    ensure!(process_state(pid) == Some('Z'), "the test has not yet waited for its child");

    zone(&dev, "pause us-east-1b")?;
    dev.kill(2)?;
    heal(&dev)?;
    ensure!(get(&dev, 0, US).await? == "kept");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_starts_during_a_partition_and_has_the_same_faults() -> Result<()> {
    let dev = Dev::start_everywhere(&[])?;
    zone(&dev, "partition us-east-1a")?;
    put(&dev.json_client(1, EU, "test")?, "abroad").await?;
    heal(&dev)?;
    ensure!(get(&dev, 0, EU).await? == "abroad");

    let leader = hit_zone(&zone(&dev, "partition leader --region eu-west-1")?)?;
    check_unavailable(&dev, leader, EU).await?;
    ensure!(hit_zone(&zone(&dev, "kill eu-west-1c")?)? == 2);
    Ok(())
}

#[test]
fn no_paused_zone_and_no_command_outlives_dev() -> Result<()> {
    let mut dev = Dev::start_with(&["--nodes", "1"])?;
    let paused = zone(&dev, "pause leader")?;
    ensure!(dev.end_by(Signal::INT)? && has_ended(&paused["zones"][0]["pid"]));

    let directory = scratch();
    let pid_file = directory.path().join("pid").display().to_string();
    let mut dev = Dev::start_with(&["--nodes", "1", "--", "sh", "-c", r#"echo $$ > "$0"; exec sleep 600"#, &pid_file])?;
    let read_pid = || serde_json::from_slice::<Value>(&std::fs::read(&pid_file).ok()?).ok();
    let command = until("the command runs", WITHIN, read_pid)?;
    let paused = zone(&dev, "pause leader")?;
    dev.end_by(Signal::KILL)?;
    until("both have ended", WITHIN, || (has_ended(&paused["zones"][0]["pid"]) && has_ended(&command)).then_some(()))?;

    // The killed command has left its sockets.
    check_rejected(&dev, "heal", "cannot reach `lockstep dev`")?;
    dev.restart()?;
    heal(&dev)
}

#[test]
fn invalid_requests_change_nothing() -> Result<()> {
    let dev = Dev::start_with(&["--nodes", "1"])?;
    for (arguments, expected) in [
        ("kill us-east-1z", "has no zone \"us-east-1z\": name us-east-1a"),
        ("kill leader --region eu-west-1", "has no Region"),
        ("kill follower", "has no follower"),
        ("partition leader", "has no links"),
        ("partition leader --peer us-east-1a", "no link to itself"),
        ("delay leader 11s", "at most 10s"),
        ("delay leader 150", "ms or s"),
    ] {
        check_rejected(&dev, arguments, expected)?;
    }
    // The directory of a single node is what a server has.
    let node = dev.directory().join("data/us-east-1a");
    let output = Command::new(program()).args(["zone", "kill", "leader"]).env("LOCKSTEP_NODE", node).output()?;
    check_failure(&output, "holds no development cluster")?;

    // Without --data, only the cluster at the application's endpoint is used. This registry lacks those of other tests.
    let registry = dev.directory().join("lockstep");
    std::fs::create_dir(&registry)?;
    std::fs::write(registry.join("dev-1.json"), json!({ "data": dev.directory().join("data") }).to_string())?;
    let list_at = |url: &str| {
        let mut command = Command::new(program());
        command.args(["zone", "list"]).env("XDG_RUNTIME_DIR", dev.directory()).env("AWS_ENDPOINT_URL", url).output()
    };
    check_failure(&list_at("https://other.example")?, "with --data")?;
    let listed = list_at(dev.endpoint()?)?;
    ensure!(String::from_utf8_lossy(&listed.stdout).contains(&dev.zone_endpoint(0)?), "{listed:?}");

    let post = "POST /_lockstep/zones HTTP/1.1\r\nhost: localhost\r\nx-lockstep-zones: 1";
    let kill = r#"{"action": "kill", "zone": "leader"}"#;
    for (head, body, status) in [
        (post.replace("zones: 1", "reset: 1"), kill, 400),
        (post.replace("localhost", "other.example"), kill, 403),
        (format!("{post}\r\norigin: https://other.example"), kill, 403),
        (format!("{post}\r\nsec-fetch-site: same-site"), kill, 403),
        (post.replace("POST", "OPTIONS"), "", 405),
        (post.to_owned(), r#"{"action": "kill"}"#, 400),
        (post.to_owned(), r#"{"action": "kill", "zone": "leader", "delay_ms": 5}"#, 400),
        (post.to_owned(), r#"{"action": "heal", "zone": "leader"}"#, 400),
        (post.to_owned(), "kill", 400),
    ] {
        let response = exchange(&dev, &head, body)?;
        ensure!(response.starts_with(&format!("HTTP/1.1 {status}")), "{head} {body}: {response}");
    }
    ensure!(zone(&dev, "list")?["zones"][0]["pid"] == dev.ready()["nodes"][0]["pid"]);

    // A browser must not reuse a connection to a zone for the control interface.
    let page = "GET /console/ HTTP/1.1\r\nhost: localhost\r\nUser-Agent: Mozilla/5.0\r\nConnection: keep-alive";
    ensure!(exchange(&dev, page, "")?.to_lowercase().contains("connection: close"));

    // The interface needs no zone.
    ensure!(exchange(&dev, post, kill)?.contains(r#""process":"down""#));
    check_rejected(&dev, "pause us-east-1a", "is down")?;
    ensure!(exchange(&dev, post, r#"{"action": "heal"}"#)?.contains(r#""process":"running""#));
    Ok(())
}

#[test]
fn chaos_prints_its_faults_and_outages_and_gives_the_exit_code() -> Result<()> {
    // Runs until the second fault is in the file `stderr`, for up to two minutes.
    let script = r#"echo "$LOCKSTEP_ZONE_ENDPOINTS"
        for n in $(seq 1200); do grep -q 'partition leader' stderr && exit 7; sleep 0.1; done"#;
    let directory = scratch();
    let stderr = directory.path().join("stderr");
    let mut command = Command::new(program());
    command.args(["dev", "--port", "0", "--chaos", "7", "--", "sh", "-c", script]);
    let output = command.current_dir(directory.path()).stderr(std::fs::File::create(&stderr)?).output()?;

    let printed = std::fs::read_to_string(stderr)?;
    ensure!(output.status.code() == Some(7), "{printed}");
    for expected in ["kill us-east-1b for 1.9 s", "outage of us-east-1b: ", "--direction out", "end of seed 7"] {
        ensure!(printed.contains(expected), "{expected} is missing in {printed}");
    }
    ensure!(String::from_utf8(output.stdout)?.split(',').filter(|url| url.starts_with("http://")).count() == 3);

    let too_small = ["dev", "--port", "0", "--nodes", "2", "--chaos", "7", "--", "true"];
    check_failure(&Command::new(program()).args(too_small).output()?, "--lose-majority")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: run `cargo xtask upgrade-test`"]
async fn the_directory_of_a_release_gets_faults() -> Result<()> {
    let mut dev = Dev::start_program(released_program()?, "us-east-1,eu-west-1")?;
    put(&dev.json_client(0, EU, "test")?, "released").await?;
    check_rejected(&dev, "kill leader", "an earlier release")?;

    dev.restart_with_program(program())?;
    zone(&dev, "partition us-east-1a")?;
    check_unavailable(&dev, 0, EU).await?;
    heal(&dev)?;
    ensure!(get(&dev, 0, EU).await? == "released");
    Ok(())
}

fn run_zone(dev: &Dev, arguments: &str) -> Result<Output> {
    let mut command = Command::new(program());
    command.arg("zone").args(arguments.split(' ')).args(["-o", "json", "--data"]).arg(dev.directory().join("data"));
    Ok(command.output()?)
}

fn zone(dev: &Dev, arguments: &str) -> Result<Value> {
    let output = run_zone(dev, arguments)?;
    ensure!(output.status.success(), "{arguments}: {output:?}");
    Ok(serde_json::from_slice(&output.stdout)?)
}

fn heal(dev: &Dev) -> Result<()> {
    let healed = zone(dev, "heal")?;
    let all_run = healed["zones"].as_array().context("zones")?.iter().all(|zone| zone["process"] == "running");
    ensure!(all_run && cut_links(&healed).is_empty(), "{healed}");
    Ok(())
}

fn check_rejected(dev: &Dev, arguments: &str, expected: &str) -> Result<()> {
    check_failure(&run_zone(dev, arguments)?, expected)
}

fn check_failure(output: &Output, expected: &str) -> Result<()> {
    let is_explained = String::from_utf8_lossy(&output.stderr).contains(expected);
    ensure!(!output.status.success() && is_explained, "expected {expected}: {output:?}");
    Ok(())
}

/// Returns the index of the zone that a fault has hit.
fn hit_zone(topology: &Value) -> Result<usize> {
    let zones = topology["zones"].as_array().context("zones")?;
    zones.iter().position(|zone| zone["name"] == topology["zone"]).context("the output names no zone")
}

fn cut_links(topology: &Value) -> Vec<String> {
    let cut = topology["links"].as_array().into_iter().flatten().filter(|link| link["cut"] == true);
    cut.map(|link| format!("{} {}", link["from"], link["to"]).replace('"', "")).collect()
}

async fn put(client: &JsonClient, value: &str) -> Result<()> {
    let request = json!({ "Name": "/value", "Value": value, "Type": "String", "Overwrite": true });
    let attempt = || async { client.call("ssm", "PutParameter", request.clone()).await.ok()?.ok() };
    until_async("a write succeeds", WITHIN, attempt).await.map(drop)
}

async fn get(dev: &Dev, zone: usize, region: &str) -> Result<Value> {
    let client = dev.json_client(zone, region, "test")?;
    let attempt = || async { client.call("ssm", "GetParameter", json!({ "Name": "/value" })).await.ok()?.ok() };
    Ok(until_async("a read succeeds", WITHIN, attempt).await?["Parameter"]["Value"].clone())
}

/// Checks that a zone rejects the very next read.
async fn check_unavailable(dev: &Dev, zone: usize, region: &str) -> Result<()> {
    let client = dev.json_client(zone, region, "test")?;
    let response = client.attempt("ssm", "GetParameter", &json!({ "Name": "/value" }), "only", 1).await?;
    ensure!(matches!(&response, Err(refusal) if refusal.is_unavailable()), "the fault does not hold: {response:?}");
    Ok(())
}

/// Sends one request to the cluster's endpoint, and reads until the connection is closed.
fn exchange(dev: &Dev, head: &str, body: &str) -> Result<String> {
    let mut stream = TcpStream::connect(dev.endpoint()?.trim_start_matches("http://"))?;
    stream.set_read_timeout(Some(WITHIN))?;
    stream.write_all(format!("{head}\r\ncontent-length: {}\r\n\r\n{body}", body.len()).as_bytes())?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    Ok(response)
}

fn process_state(pid: &Value) -> Option<char> {
    let stat = std::fs::read_to_string(format!("/proc/{}/stat", pid.as_u64().expect("a process id"))).ok()?;
    stat.rsplit_once(") ")?.1.chars().next()
}

/// True if a process is gone, or a zombie without other threads.
fn has_ended(pid: &Value) -> bool {
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).map_or(0, Iterator::count);
    process_state(pid).is_none_or(|state| state == 'Z' && threads <= 1)
}
