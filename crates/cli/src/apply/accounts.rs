//! Builds an API client for each AWS account in which `lockstep apply` creates the resources of a template.

use super::remote::Remote;
use super::run::ACCOUNT_DEFAULT;
use anyhow::{Context as _, Result, bail, ensure};
use client::{Builder, Client, CredentialProvider, Settings};
use proto::sts::v1::GetCallerIdentityRequest;
use provision::Account;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The cluster's address and the caller's credentials.
#[derive(Clone)]
pub(super) struct Access {
    pub(super) endpoint: String,
    pub(super) fallback_endpoints: Vec<String>,
    pub(super) region: String,
    /// `None` for a development cluster. There, an account's number is an access key of its root user.
    pub(super) provider: Option<CredentialProvider>,
    /// CA certificates in PEM, which verify `https` endpoints. `None` for the system's CAs.
    pub(super) authorities: Option<Vec<u8>>,
}

impl Access {
    /// Returns the access that the settings describe.
    ///
    /// # Errors
    /// If they have no credentials, and the endpoint cannot be a development cluster.
    pub(super) fn of(settings: &Settings) -> Result<Self> {
        // Called only for its error. The development key that it may return reaches just one account.
        settings.cluster_provider()?;

        let environment = &settings.environment;
        Ok(Self {
            endpoint: environment.cluster_endpoint().to_owned(),
            fallback_endpoints: settings.fallback_endpoints.clone(),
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
        // Also called without credentials, to find out early whether this is a development cluster.
        let client = self.client(&self.region, ACCOUNT_DEFAULT)?;
        let response = api::call(&client, &GetCallerIdentityRequest::default()).await;
        if self.provider.is_none() {
            let is_rejected = matches!(&response, Err(error) if error.is("InvalidClientTokenId"));
            ensure!(
                !is_rejected,
                "this is not a development cluster: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use --profile"
            );
            return response.map(|_| None).context("sts GetCallerIdentity");
        }

        let caller = response.context("sts GetCallerIdentity")?;
        Ok(Some(caller.account.context("the cluster's response has no account")?))
    }

    /// Returns a client for each account. `own` is the account of the credentials.
    ///
    /// # Errors
    /// If the template needs an account other than `own`.
    pub(super) fn accounts(&self, names: BTreeSet<&str>, own: Option<&str>) -> Result<BTreeMap<String, Account>> {
        if let Some(own) = own
            && let Some(other) = names.iter().find(|name| **name != own)
        {
            bail!(
                "the template has resources of account {}, and the credentials are those of {own}. In a development \
                 cluster, run it without credentials to reach every account",
                other
            );
        }
        names.into_iter().map(|name| Ok((name.to_owned(), self.account(name)?))).collect()
    }

    pub(super) fn account(&self, name: &str) -> Result<Account> {
        Ok(Account::new(Arc::new(Remote::new(self.clone(), name)?), &self.region, name, None))
    }

    /// Without credentials, the client signs as the root user of the account whose number is `name`.
    pub(super) fn client(&self, region: &str, name: &str) -> Result<Client> {
        let builder = Client::builder(region).endpoint(&self.endpoint);
        let builder = self.fallback_endpoints.iter().fold(builder, Builder::endpoint);
        let builder = match &self.authorities {
            Some(pem) => builder.authorities(pem.as_slice()),
            None => builder,
        };
        let builder = match &self.provider {
            None => builder.credentials(name, "development"),
            Some(provider) => builder.provider(provider.clone()),
        };
        Ok(builder.build()?)
    }
}
