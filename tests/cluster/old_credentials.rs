//! Tries credentials at every member of a cluster, for the tests of procedures that must end them.

use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use tests::Cluster;

/// A long-lived or temporary access key.
pub(crate) struct Credential {
    pub(crate) id: String,
    secret: String,
    token: Option<String>,
}

impl Credential {
    /// Reads a response of IAM or STS.
    pub(crate) fn of(response: &Value) -> Result<Self> {
        let key = response.get("AccessKey").unwrap_or(&response["Credentials"]);
        let member = |name: &str| key[name].as_str().map(str::to_owned);
        let id = member("AccessKeyId").context("an id")?;
        Ok(Self { id, secret: member("SecretAccessKey").context("a secret")?, token: member("SessionToken") })
    }

    pub(crate) fn client(&self, cluster: &Cluster, node: usize) -> Result<Client> {
        let mut builder = Client::builder(cluster.region()).credentials(&self.id, &self.secret);
        if let Some(token) = &self.token {
            builder = builder.session_token(token);
        }
        Ok(builder.endpoint(&cluster.zones()[node].endpoint).build()?)
    }

    /// Any failure other than a rejection of the credential is an error.
    async fn is_accepted_at(&self, cluster: &Cluster, node: usize) -> Result<bool> {
        match self.client(cluster, node)?.call("sts", "GetCallerIdentity", &json!({})).await {
            Ok(_) => Ok(true),
            Err(error) if error.is("InvalidClientTokenId") || error.is("UnrecognizedClient") => Ok(false),
            Err(error) => Err(error.into()),
        }
    }
}

/// Whether the members accept each credential. Fails if they disagree.
pub(crate) async fn accepted<const N: usize>(cluster: &Cluster, credentials: [&Credential; N]) -> Result<Vec<bool>> {
    let mut verdicts = Vec::new();
    for credential in credentials {
        let mut at_nodes = Vec::new();
        for node in cluster.members() {
            at_nodes.push(credential.is_accepted_at(cluster, node).await?);
        }
        let verdict = *at_nodes.first().context("a member")?;
        ensure!(!at_nodes.contains(&!verdict), "the nodes disagree about {}: {at_nodes:?}", credential.id);
        verdicts.push(verdict);
    }
    Ok(verdicts)
}
