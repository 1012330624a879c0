//! `cargo xtask bench`: the rates, latencies and costs of calls, compared in the same run with a baseline such as etcd.
//!
//! Requests are signed once and sent many times, which AWS allows within five minutes. The servers verify each of them.

mod application;
mod audit;
mod baseline;
mod command;
mod compare;
mod cost;
mod credentials;
mod decisions;
mod echo;
mod encrypt;
mod endurance;
mod etcd;
mod failover;
mod flood;
mod floor;
mod h2load;
mod headline;
mod idle;
mod import;
mod instructions;
mod key_pairs;
mod lifecycle;
mod load;
mod many_accounts;
mod many_entries;
mod mix;
mod openbao;
mod options;
mod origin;
mod page;
mod parameters;
mod peers;
mod relay;
mod replicas;
mod report;
mod restore;
mod sealed;
mod shapes;
mod signed;
mod size;
mod start;
mod streams;
mod training;
mod who;
mod zones;

use anyhow::{Result, bail};
use load_generator::{connection, generator};
use options::Options;
use origin::Origin;
use report::Report;
use std::path::Path;
use streams::Watched;
use tests::chaos::net;

fn main() -> Result<()> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words.as_slice() {
        // The baselines run in their own processes, like the servers.
        ["echo-grpc", port] => tokio(echo::grpc(port.parse()?)),
        ["echo-json", port] => tokio(echo::json(port.parse()?)),
        ["decide", number, times] => {
            decisions::decide(number.parse()?, times.parse()?);
            Ok(())
        }
        ["lifecycle", rounds] => {
            net::go_inside()?;
            tokio(lifecycle::rounds(rounds.parse()?))
        }
        ["train"] => tokio(training::run()),
        ["--report", path, rest @ ..] => tokio(run(Path::new(path), &Options::parse(rest)?)),
        _ => bail!(options::usage()),
    }
}

fn tokio(future: impl Future<Output = Result<()>>) -> Result<()> {
    tokio::runtime::Runtime::new()?.block_on(future)
}

/// Measures the selected parts. Each section goes to the page at `path` as soon as it is complete.
async fn run(path: &Path, options: &Options<'_>) -> Result<()> {
    for section in page::SECTIONS {
        // Before the rounds, so that an unknown commit does not waste them.
        let origin = options.writes(section).then(Origin::of_program).transpose()?;

        let mut report = Report::new(options.quick);
        for part in section.parts.iter().filter(|part| options.selects(section) || options.names(part)) {
            measure(part, &mut report).await?;
        }
        if let Some(origin) = origin {
            section.write(path, &origin, options.dist, &report.markdown())?;
        }
    }

    for part in options::ON_REQUEST.into_iter().filter(|part| options.names(part)) {
        measure(part, &mut Report::new(options.quick)).await?;
    }
    Ok(())
}

async fn measure(part: &str, report: &mut Report) -> Result<()> {
    match part {
        "headline" => headline::highest_rates(report).await,
        "mix" => headline::steady_load(report).await,
        "baseline" => baseline::beside_other_build(report).await,
        "baseline-size" => baseline::sizes(report).await,
        "latency" => shapes::callers(report).await,
        "accounts" => shapes::accounts(report).await,
        "zones" => zones::beside_etcd(report).await,
        "flood" => flood::quiet_account(report).await,
        "watch-parameters" => streams::at_one_node(report, Watched::Parameters).await,
        "watch-secrets" => streams::at_one_node(report, Watched::Secrets).await,
        "watch-etcd" => streams::at_one_node(report, Watched::Etcd).await,
        "resume-parameters" => streams::after_kill(report, Watched::Parameters).await,
        "resume-secrets" => streams::after_kill(report, Watched::Secrets).await,
        "resume-haproxy" => streams::after_kill_behind_haproxy(report, None).await,
        "resume-haproxy-paced" => streams::after_kill_behind_haproxy(report, Some(500)).await,
        "resume-etcd" => streams::after_kill(report, Watched::Etcd).await,
        "import" => import::beside_single_calls(report).await,
        "peers" => peers::all(report).await,
        "floor" => floor::beside_etcd(report).await,
        "replicas" => replicas::reads_and_writes(report).await,
        "failover" => failover::leader_kill(report).await,
        "idle" => idle::three_nodes(report).await,
        "instructions" => instructions::per_call(report).await,
        "counting" => instructions::counting(report).await,
        "decisions" => decisions::on_encrypt(report),
        "encrypt-1" => encrypt::one_node(report).await,
        "encrypt-3" => encrypt::three_nodes(report).await,
        "credentials" => credentials::one_node(report).await.map(drop),
        "audit" => audit::trail(report).await,
        "sign" => key_pairs::sign(report).await,
        "issue" => key_pairs::issue(report).await,
        "create-key" => key_pairs::create(report).await,
        "parameters" => peers::only_etcd(report).await,
        "sealed" => sealed::three_nodes(report).await,
        "start" => start::first(report).await,
        "regions" => idle::twelve_regions(report).await,
        "size" => size::by_parameters(report).await,
        "many-accounts" => many_accounts::against_four(report).await,
        "many-entries" => many_entries::listings(report).await,
        "compare" => compare::two_sizes(report).await,
        "who" => who::two_sizes(report).await,
        "application" => application::page(report),
        "follower-down" => parameters::follower_down(report).await,
        "transfer" => failover::transfer(report).await,
        "million" => size::million(report).await,
        "restore" => restore::from_file(report).await,
        "lifecycle" => lifecycle::all_tasks(report),
        "endurance" => endurance::mixed_load(report).await,
        _ => bail!("unknown part {part}"),
    }
}
