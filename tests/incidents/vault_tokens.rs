//! A client sends its Vault token over a network without TLS.

use crate::node::{SOON, edit, log, logs, single};
use anyhow::{Context as _, Result, ensure};
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::process::Command;
use tests::{Cluster, program};

const WARNING: &str = "received a Vault token without TLS";
/// The client behind the test's proxy. Nothing connects to this address.
const CLIENT: &str = "192.0.2.1";

#[test]
fn a_vault_token_without_tls_is_accepted_with_one_warning() -> Result<()> {
    let cluster = Cluster::start_with(single())?;
    edit(&cluster, 0, "[listen]\n", "[listen]\ntrusted_proxies = [\"127.0.0.1\"]\n")?;
    cluster.operator(0, &["reload"])?;
    let token = vault_token(&cluster)?;

    // If loopback were logged, its line would suppress the client's.
    look_up(&cluster, &token, "")?;
    for _ in 0..3 {
        look_up(&cluster, &token, &format!("x-forwarded-for: {CLIENT}\r\n"))?;
    }

    logs(&cluster, 0, WARNING)?;
    let log = log(&cluster, 0);
    let warnings: Vec<&str> = log.lines().filter(|line| line.contains(WARNING)).collect();
    ensure!(matches!(warnings[..], [line] if line.contains(CLIENT)), "{warnings:?}");
    let signature = token.rsplit('.').next().context("a token ends with its signature")?;
    ensure!(!log.contains(signature), "the log has the token");
    Ok(())
}

fn vault_token(cluster: &Cluster) -> Result<String> {
    let (id, secret) = cluster.credentials();
    let variables = [("AWS_ACCESS_KEY_ID", id), ("AWS_SECRET_ACCESS_KEY", secret), ("AWS_REGION", cluster.region())];
    let output = Command::new(program()).arg("vault-token").envs(variables).output()?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

/// Fails unless the node accepts the token. `header` is one more line of the request, or empty.
fn look_up(cluster: &Cluster, token: &str, header: &str) -> Result<()> {
    let mut stream = TcpStream::connect(cluster.zones()[0].endpoint.trim_start_matches("http://"))?;
    stream.set_read_timeout(Some(SOON))?;
    let start = "GET /v1/auth/token/lookup-self HTTP/1.1\r\nhost: lockstep\r\nconnection: close\r\n";
    write!(stream, "{start}x-vault-token: {token}\r\n{header}\r\n")?;

    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    ensure!(response.starts_with("HTTP/1.1 200"), "{response}");
    Ok(())
}
