//! A running cluster exports every metric and label that alerts, dashboard and scrape configuration name.

use crate::files::{external_checker, path, text, toml, yaml};
use crate::promql::{self, Named};
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use tests::{Cluster, Load, Options};

/// Labels that Prometheus and prometheus.yml add.
const ADDED_LABELS: [&str; 3] = ["job", "instance", "zone"];
/// A metric that Prometheus adds.
const ADDED_METRIC: &str = "up";
/// Timeout for the first value of every metric, on a busy machine.
const MEASURED_WITHIN: Duration = Duration::from_secs(60);

/// The names of the exported metrics, each with the names of its labels.
type ExportedMetrics = BTreeMap<String, BTreeSet<String>>;

/// Adds the metrics of one node to `exported`. `metrics` is the URL of its metrics port.
async fn scrape(metrics: &str, exported: &mut ExportedMetrics) -> Result<()> {
    let page = tests::metrics(metrics).await?;
    for line in page.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
        // A line is `name value`, or `name{label="text",…} value`.
        let end = line.find(['{', ' ']).with_context(|| line.to_owned())?;
        let labels = exported.entry(line[..end].to_owned()).or_default();
        let inside = line[end..].strip_prefix('{').and_then(|rest| rest.rsplit_once('}')).map_or("", |parts| parts.0);
        labels.extend(inside.split("\",").filter_map(|pair| Some(pair.split_once('=')?.0.to_owned())));
    }
    Ok(())
}

/// Describes the metrics or labels in a PromQL expression that no node exports. `None` if all exist.
fn unknown_names(exported: &ExportedMetrics, expression: &str) -> Result<Option<String>> {
    let Named { metrics, labels } = promql::read(expression)?;
    let missing: Vec<_> =
        metrics.iter().filter(|name| *name != ADDED_METRIC && !exported.contains_key(*name)).collect();
    if !missing.is_empty() {
        return Ok(Some(format!("nobody shows {missing:?}")));
    }

    let known: BTreeSet<&str> =
        metrics.iter().flat_map(|name| exported.get(name)).flatten().map(String::as_str).collect();
    let unknown_labels: Vec<_> = labels
        .iter()
        .map(String::as_str)
        .filter(|label| !known.contains(label) && !ADDED_LABELS.contains(label))
        .collect();
    Ok((!unknown_labels.is_empty()).then(|| format!("{metrics:?} have no labels {unknown_labels:?}")))
}

/// Returns the name and the expression of every alert.
fn alerts() -> Result<Vec<(String, String)>> {
    let file = yaml("prometheus/alerts.yaml")?;
    let rules = file["groups"].as_array().context("groups")?.iter().flat_map(|group| group["rules"].as_array());
    let name_and_expression = |rule: &Value| {
        let text = |name: &str| rule[name].as_str().map(str::to_owned).with_context(|| format!("{name} in {rule}"));
        Ok((text("alert")?, text("expr")?))
    };
    rules.flatten().map(name_and_expression).collect()
}

/// Returns the panel's title and the expression of every query in the dashboard.
fn panels() -> Result<Vec<(String, String)>> {
    let dashboard: Value = serde_json::from_str(&text("grafana/lockstep.json")?)?;
    let panels = dashboard["panels"].as_array().context("panels")?;
    let ids: BTreeSet<u64> = panels.iter().filter_map(|panel| panel["id"].as_u64()).collect();
    ensure!(ids.len() == panels.len(), "two panels have one id");

    let mut all = Vec::new();
    for panel in panels.iter().filter(|panel| panel["type"] != "row") {
        let title = panel["title"].as_str().context("a title")?;
        let targets = panel["targets"].as_array().filter(|targets| !targets.is_empty());
        for target in targets.with_context(|| format!("{title} shows nothing"))? {
            all.push((title.to_owned(), target["expr"].as_str().context("an expression")?.to_owned()));
        }
    }
    Ok(all)
}

/// Starts three voters and a read replica. The leader has some metrics only while there is a replica.
fn start_with_replica() -> Result<Cluster> {
    let mut cluster = Cluster::start_with(Options { spares: 1, ..Options::default() })?;
    // Others need a peer cluster, which need not respond.
    cluster.add_peer_cluster(&Cluster::start_with(Options { nodes: 1, region: "eu-west-1", ..Options::default() })?)?;
    cluster.run(3)?;
    let token = cluster.operator(0, &["token", "--read-replica"])?;
    cluster.operator(3, &["join", "--token", token["token"].as_str().context("a token")?])?;
    cluster.wait_ready(3)?;
    Ok(cluster)
}

#[tokio::test(flavor = "multi_thread")]
async fn every_metric_that_is_named_is_shown() -> Result<()> {
    let cluster = start_with_replica()?;
    let load = Load::start(&cluster, 3);
    load.progress(20).await?;
    load.stop().await?;

    let alerts = alerts()?;
    let panels = panels()?;
    ensure!(alerts.len() >= 15 && panels.len() >= 25, "these are not all: {} {}", alerts.len(), panels.len());

    let begun = Instant::now();
    let mut exported = ExportedMetrics::new();
    // Some metrics are measured at intervals only.
    loop {
        for zone in cluster.zones() {
            scrape(&zone.metrics, &mut exported).await?;
        }
        let mut problems = Vec::new();
        for (name, expression) in alerts.iter().chain(&panels) {
            let found = unknown_names(&exported, expression).with_context(|| name.clone())?;
            problems.extend(found.map(|found| format!("{name}: {found}")));
        }
        if problems.is_empty() {
            break;
        }
        ensure!(begun.elapsed() < MEASURED_WITHIN, "{problems:#?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }

    // The leader's metrics also pass the lints of promtool.
    let page = cluster.directory().join("metrics");
    std::fs::write(&page, tests::metrics(&cluster.zones()[cluster.wait_leader()?].metrics).await?)?;
    let mut promtool = external_checker("promtool", "LOCKSTEP_TEST_PROMTOOL")?;
    let output = promtool.args(["check", "metrics"]).stdin(std::fs::File::open(page)?).output()?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    // The check detects an unknown metric and an unknown label.
    ensure!(unknown_names(&exported, "lockstep_raedy == 0")?.is_some());
    ensure!(unknown_names(&exported, "lockstep_requests_total{status=\"500\"}")?.is_some());
    Ok(())
}

#[test]
fn prometheus_scrapes_the_zones_and_takes_the_alerts() -> Result<()> {
    let config = yaml("prometheus/prometheus.yml")?;
    for file in config["rule_files"].as_array().context("rule files")? {
        ensure!(path("prometheus").join(file.as_str().context("a path")?).is_file(), "{file} is not there");
    }

    // Each target is a zone of the compose file, with the sample's metrics port and the zone's own label.
    let sample = toml(&text("lockstep.toml")?)?;
    let metrics =
        sample["listen"]["metrics"].as_str().and_then(|address| address.rsplit_once(':')).context("a port")?.1;
    let services = yaml("compose.yaml")?["services"].clone();
    let targets = config["scrape_configs"][0]["static_configs"].as_array().context("targets")?;
    ensure!(targets.len() == 3);
    for target in targets {
        let (zone, port) =
            target["targets"][0].as_str().and_then(|target| target.split_once(':')).context("host:port")?;
        ensure!(port == metrics && services[zone].is_object(), "{target} is no zone of the compose file");
        let configured = toml(&text(&format!("compose/{zone}.toml"))?)?;
        ensure!(target["labels"]["zone"] == configured["zone"], "{zone} is called otherwise");
    }
    Ok(())
}

/// promtool accepts the files, and runs the alert scenarios of tests/deploy/alerts.yaml.
#[test]
fn promtool_takes_the_files_and_the_right_alerts_fire() -> Result<()> {
    let scenarios = tests::checkout().join("tests/deploy/alerts.yaml").display().to_string();
    for words in [
        ["check", "config", "prometheus/prometheus.yml"],
        ["check", "rules", "prometheus/alerts.yaml"],
        ["test", "rules", &scenarios],
    ] {
        let mut promtool = external_checker("promtool", "LOCKSTEP_TEST_PROMTOOL")?;
        let output = promtool.args(words).current_dir(path("")).output()?;
        // promtool prints failed scenarios to stdout and other errors to stderr.
        let printed = [output.stdout, output.stderr].concat();
        ensure!(output.status.success(), "{words:?}: {}", String::from_utf8_lossy(&printed));
    }
    Ok(())
}
