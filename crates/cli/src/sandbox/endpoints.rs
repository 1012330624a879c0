//! The clients of a run.

use super::limits::{ENDPOINTS_MAX, RECORD_WAIT_MAX, RETRY_PAUSE};
use crate::args::{Caller, Sandboxed};
use crate::output;
use anyhow::{Result, bail, ensure};
use client::{CallError, Client, Settings};
use load_generator::connection::authority;
use proto::ssm::v1::GetParameterRequest;
use tokio::time::{Instant, sleep, timeout_at};

/// One URL, with a client that calls no other.
pub struct Endpoint {
    pub url: String,
    pub client: Client,
}

impl Sandboxed {
    /// Returns a client with its own connection for each endpoint.
    pub(crate) fn endpoints(&self) -> Result<Vec<Endpoint>> {
        let mut urls = self.endpoint.clone();
        if urls.is_empty() {
            let settings = self.settings()?;
            urls.push(settings.environment.cluster_endpoint().to_owned());
            urls.extend(settings.fallback_endpoints);
        }
        ensure!(urls.len() <= ENDPOINTS_MAX, "at most {ENDPOINTS_MAX} endpoints are allowed");

        // The client would ignore a password, but the results name each URL, and people pass them on.
        let has_user = urls.iter().any(|url| authority(url).contains('@'));
        ensure!(!has_user, "an endpoint cannot have a user name or password: use --profile or AWS_ACCESS_KEY_ID");

        let connect = |url: String| {
            let client = self.caller(Some(url.clone())).client()?;
            Ok(Endpoint { url, client })
        };
        urls.into_iter().map(connect).collect()
    }

    /// Returns a client that fails over between the endpoints.
    pub(crate) fn client(&self) -> Result<Client> {
        let mut builder = self.settings()?.client();
        for url in self.endpoint.iter().skip(1) {
            builder = builder.endpoint(url);
        }
        Ok(builder.build()?)
    }

    /// Returns the settings of the AWS CLI, with the first endpoint.
    pub(crate) fn settings(&self) -> Result<Settings> {
        self.caller(self.endpoint.first().cloned()).settings()
    }

    fn caller(&self, endpoint: Option<String>) -> Caller {
        Caller { endpoint, region: self.region.clone(), profile: self.profile.clone() }
    }
}

impl Endpoint {
    /// Rejects an endpoint of another cluster, where the load would leave parameters that no clean-up finds. One that is down passes,
    /// because a run may begin during a fault.
    pub(super) async fn expect_parameter(&self, name: &str) -> Result<()> {
        let url = &self.url;
        let request = GetParameterRequest { name: Some(name.to_owned()), with_decryption: None };
        let deadline = Instant::now() + RECORD_WAIT_MAX;

        let mut was_missing = false;
        while let Ok(outcome) = timeout_at(deadline, api::call(&self.client, &request)).await {
            match outcome {
                Ok(_) => return Ok(()),
                Err(CallError::NoAnswer(_)) => break,
                // A stale read is for the run to find and to show.
                Err(error) if error.is("ParameterNotFound") => was_missing = true,
                Err(error) => bail!("failed to read {name} at {url}: {error}"),
            }
            sleep(RETRY_PAUSE).await;
        }

        ensure!(!was_missing, "{url} lacks the new parameter {name}: it is another cluster, or serves stale data");
        output::note(&format!("{url} does not respond now. It is assumed to belong to the same cluster."));
        Ok(())
    }
}
