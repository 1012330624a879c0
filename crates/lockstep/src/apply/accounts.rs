//! API calls with the accounts of a template.

use super::run::ACCOUNT_DEFAULT;
use anyhow::{Context as _, Result, anyhow, ensure};
use client::tonic::{Code, Response, Status};
use client::{CallError, Client, CredentialProvider, Settings};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// AWS's codes for a resource that does not exist, without `Exception`.
const NOT_FOUND: [&str; 5] = ["NotFound", "TrailNotFound", "ResourceNotFound", "ParameterNotFound", "NoSuchEntity"];

/// Maximum number of pages that are read for a list. IAM's quotas for one user, group or role fit into one page.
const PAGES_MAX: usize = 100;

/// The cluster's address and the caller's credentials.
#[derive(Clone)]
pub(super) struct Access {
    pub(super) endpoint: String,
    pub(super) region: String,
    /// `None` for a development cluster. There, an account's number is an access key of its root user.
    pub(super) provider: Option<CredentialProvider>,
    /// CA certificates in PEM, which verify `https` endpoints. `None` for the system's CAs.
    pub(super) authorities: Option<Vec<u8>>,
}

/// A client of one account.
pub(super) struct Account {
    /// SNS and RAM are called over gRPC, because `call` has neither the maps of AWS Query nor REST.
    pub(super) client: Client,
    access: Access,
    /// Its number.
    name: String,
}

impl Access {
    /// Returns the access that the settings describe.
    ///
    /// # Errors
    /// If they have no credentials, and the endpoint cannot be a development cluster.
    pub(super) fn of(settings: &Settings) -> Result<Self> {
        settings.cluster_provider()?;
        let environment = &settings.environment;
        Ok(Self {
            endpoint: environment.cluster_endpoint().to_owned(),
            region: environment.cluster_region().to_owned(),
            provider: settings.provider(Some(environment.cluster_endpoint())),
            authorities: environment.authorities.clone(),
        })
    }

    /// Returns the account of the credentials. `None` without credentials.
    ///
    /// # Errors
    /// If the cluster does not accept them.
    pub(super) async fn own_account(&self) -> Result<Option<String>> {
        let answer = self.account(ACCOUNT_DEFAULT)?.client.call("sts", "GetCallerIdentity", &json!({})).await;
        if self.provider.is_none() {
            let is_refused = matches!(&answer, Err(error) if error.is("InvalidClientTokenId"));
            ensure!(
                !is_refused,
                "this is no development cluster: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use --profile"
            );
            return answer.map(|_| None).context("sts GetCallerIdentity");
        }
        let caller = answer.context("sts GetCallerIdentity")?;
        Ok(Some(caller["Account"].as_str().context("the cluster's response has no account")?.to_owned()))
    }

    /// Returns a client for each account. `own` is the account of the credentials.
    ///
    /// # Errors
    /// If the template needs an account other than `own`.
    pub(super) fn accounts(&self, names: BTreeSet<&str>, own: Option<&str>) -> Result<BTreeMap<String, Account>> {
        if let Some(own) = own {
            let other = names.iter().find(|name| **name != own);
            ensure!(
                other.is_none(),
                "the template has resources of account {}, and the credentials are those of {own}. In a development \
                 cluster, run it without credentials to reach every account",
                other.unwrap_or(&"")
            );
        }
        names.into_iter().map(|name| Ok((name.to_owned(), self.account(name)?))).collect()
    }

    pub(super) fn account(&self, name: &str) -> Result<Account> {
        let builder = Client::builder(&self.region).endpoint(&self.endpoint);
        let builder = match &self.authorities {
            Some(pem) => builder.authorities(pem.as_slice()),
            None => builder,
        };
        let builder = match &self.provider {
            None => builder.credentials(name, "development"),
            Some(provider) => builder.provider(provider.clone()),
        };
        Ok(Account { client: builder.build()?, access: self.clone(), name: name.to_owned() })
    }
}

impl Account {
    /// The Region that it calls.
    pub(super) fn region(&self) -> &str {
        &self.access.region
    }

    /// The ARN of a resource of this account and Region.
    pub(super) fn arn(&self, service: &str, resource: &str) -> String {
        format!("arn:{}:{service}:{}:{}:{resource}", partition(self.region()), self.region(), self.name)
    }

    /// The same account in another Region, at the same endpoint.
    pub(super) fn in_region(&self, region: &str) -> Result<Self> {
        Access { region: region.to_owned(), ..self.access.clone() }.account(&self.name)
    }

    /// Calls an operation.
    pub(super) async fn call(&self, service: &str, operation: &str, request: Value) -> Result<Value> {
        self.client.call(service, operation, &request).await.with_context(|| format!("{service} {operation}"))
    }

    /// As [`Self::call`]. Returns `None` if the resource does not exist.
    pub(super) async fn find(&self, service: &str, operation: &str, request: Value) -> Result<Option<Value>> {
        match self.client.call(service, operation, &request).await {
            Err(error) if is_not_found(&error) => Ok(None),
            answer => answer.map(Some).with_context(|| format!("{service} {operation}")),
        }
    }

    /// Returns the value of a dynamic reference.
    pub(super) async fn resolve(&self, reference: &str) -> Result<String> {
        Ok(self.client.resolve_references(reference).await?.to_string())
    }

    /// Returns every entry of a list of IAM.
    pub(super) async fn list(
        &self,
        operation: &str,
        mut request: Map<String, Value>,
        member: &str,
    ) -> Result<Vec<Value>> {
        let mut entries = Vec::new();
        for _ in 0..PAGES_MAX {
            let mut answer = self.call("iam", operation, Value::Object(request.clone())).await?;
            if let Value::Array(page) = answer[member].take() {
                entries.extend(page);
            }
            if answer["IsTruncated"] != true {
                return Ok(entries);
            }
            request.insert("Marker".to_owned(), answer["Marker"].take());
        }
        anyhow::bail!("iam {operation}: the list has no end")
    }
}

pub(super) fn partition(region: &str) -> &'static str {
    match region {
        region if region.starts_with("cn-") => "aws-cn",
        region if region.starts_with("us-gov-") => "aws-us-gov",
        _ => "aws",
    }
}

/// Returns the message of a gRPC call, or an error that names the call.
pub(super) fn answer<T>(call: &str, outcome: Result<Response<T>, Status>) -> Result<T> {
    outcome.map(Response::into_inner).map_err(|status| anyhow!("{call}: {}", status.message()))
}

/// As [`answer`]. Returns `None` if the resource does not exist.
pub(super) fn found<T>(call: &str, outcome: Result<Response<T>, Status>) -> Result<Option<T>> {
    match outcome {
        Err(status) if status.code() == Code::NotFound => Ok(None),
        outcome => answer(call, outcome).map(Some),
    }
}

fn is_not_found(error: &CallError) -> bool {
    NOT_FOUND.iter().any(|code| error.is(code))
}
