//! The agent of the Rust client: see `agents/README.md`.

use anyhow::{Context as _, Result};
use client::proto::kms::v1::ListAliasesRequest;
use client::proto::ssm::v1::{GetParameterRequest, GetParametersByPathRequest, ParameterType, PutParameterRequest};
use client::proto::sts::v1::GetCallerIdentityRequest;
use client::{Client, ClientCertificate, Condition, Settings, Watch};
use serde::Deserialize;
use serde_json::{Value, json};
use std::io::Write as _;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tonic_types::StatusExt as _;

#[derive(Deserialize)]
#[serde(tag = "op", rename_all = "lowercase")]
enum Command {
    Connect(Connect),
    Whoami,
    Get { name: String },
    Put { name: String, value: String, if_match: Option<String> },
    Parameters { path: String, page_size: i32 },
    Aliases { key_id: String, page_size: i32 },
    Watch { path: String },
    Changes,
}

#[derive(Deserialize)]
struct Connect {
    certificate_file: Option<String>,
    key_file: Option<String>,
    nodes: Option<Vec<String>>,
}

#[tokio::test]
#[ignore = "the scenarios of the client packages start it"]
async fn agent() -> Result<()> {
    let mut client = None;
    let mut stream = None;
    let mut lines = BufReader::new(tokio::io::stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        let reply = execute(&mut client, &mut stream, &line).await.unwrap_or_else(|error| error_reply(&error));
        writeln!(std::io::stdout(), "{reply}")?;
    }
    Ok(())
}

async fn execute(connected: &mut Option<Client>, stream: &mut Option<Watch>, line: &str) -> Result<Value> {
    let client = connected.clone().context("not connected");
    match serde_json::from_str(line)? {
        Command::Connect(options) => {
            *connected = None;
            *connected = Some(connect(options)?);
            Ok(json!({}))
        }
        Command::Whoami => {
            let identity = client?.sts().get_caller_identity(GetCallerIdentityRequest {}).await?.into_inner();
            Ok(json!({"arn": identity.arn}))
        }
        Command::Get { name } => {
            let request = GetParameterRequest { name: Some(name), with_decryption: None };
            let response = client?.ssm().get_parameter(request).await?.into_inner();
            Ok(json!({"value": response.parameter.context("no parameter")?.value}))
        }
        Command::Put { name, value, if_match } => put(&client?, name, value, if_match).await,
        Command::Parameters { path, page_size } => parameters(&client?, path, page_size).await,
        Command::Aliases { key_id, page_size } => aliases(&client?, key_id, page_size).await,
        Command::Watch { path } => {
            stream.insert(client?.watch(path, None)).begin().await?;
            Ok(json!({}))
        }
        Command::Changes => {
            let change = stream.as_mut().context("no stream")?.next().await?;
            Ok(json!({"names": [change.name]}))
        }
    }
}

fn connect(options: Connect) -> Result<Client> {
    let mut builder = Settings::load(None)?.client();
    for node in options.nodes.unwrap_or_default() {
        builder = builder.endpoint(node);
    }
    if let Some((chain, key)) = options.certificate_file.zip(options.key_file) {
        builder = builder.certificate(ClientCertificate::from_files(chain, key)?);
    }
    Ok(builder.build()?)
}

async fn put(client: &Client, name: String, value: String, if_match: Option<String>) -> Result<Value> {
    let message = PutParameterRequest {
        name: Some(name),
        value: Some(value),
        r#type: Some(ParameterType::String.into()),
        overwrite: Some(true),
        ..Default::default()
    };
    let request = match if_match {
        Some(token) => Condition::version(&token).request(message)?,
        None => tonic::Request::new(message),
    };
    let response = client.ssm().put_parameter(request).await?.into_inner();
    Ok(json!({"version": response.version}))
}

async fn parameters(client: &Client, path: String, page_size: i32) -> Result<Value> {
    let request = GetParametersByPathRequest { path: Some(path), max_results: Some(page_size), ..Default::default() };
    let mut pages = client.pages(request);
    let mut names = Vec::new();
    while let Some(page) = pages.next().await? {
        names.extend(page.parameters.into_iter().map(|parameter| parameter.name));
    }
    Ok(json!({"names": names}))
}

async fn aliases(client: &Client, key_id: String, page_size: i32) -> Result<Value> {
    let mut pages = client.pages(ListAliasesRequest { key_id: Some(key_id), limit: Some(page_size), marker: None });
    let mut names = Vec::new();
    while let Some(page) = pages.next().await? {
        names.extend(page.aliases.into_iter().map(|alias| alias.alias_name));
    }
    Ok(json!({"names": names}))
}

fn error_reply(error: &anyhow::Error) -> Value {
    let status = error.downcast_ref::<tonic::Status>();
    let number = status.map(|status| i32::from(status.code()));
    let code = status.and_then(|status| status.get_details_error_info()).map(|info| info.reason);
    json!({"error": {"status": number, "code": code, "message": error.to_string()}})
}
