//! The source and the destination of `lockstep import --from-aws` and `lockstep mirror`.

use crate::args::CopyOptions;
use crate::server::Server;
use anyhow::{Context as _, Result};
use api::{Api as _, CallError};
use client::{AwsClient, Environment, Settings};
use proto::secretsmanager::v1::ListSecretsRequest;
use proto::ssm::v1::DescribeParametersRequest;
use std::collections::BTreeMap;
use transfer::plan::{Differences, Home, Mode};
use transfer::route::Route;
use transfer::{Destination, Kind};

pub struct Servers {
    pub from: Server,
    pub to: Server,
    /// The address and the Region of the source.
    pub source: String,
    /// The address of the destination.
    pub endpoint: String,
    pub home: Home,
}

impl Servers {
    /// Reads the settings of both servers, and asks the destination for its account.
    ///
    /// # Errors
    /// If the settings are missing or invalid, the destination does not respond, or a cluster does not name the account.
    pub async fn connect(options: &CopyOptions) -> Result<Self> {
        let clients = Clients::load(options)?;
        let (first_kind, _) = options.selected()[0];
        let home = clients.find_cluster(first_kind).await;

        let Clients { from, cluster, other, source, endpoint } = clients;
        let (home, to) = match home.with_context(|| format!("failed to find the account of {endpoint}"))? {
            Some(home) => (home, cluster),
            None => (Home::in_region(other.region()), other),
        };
        Ok(Self { from, to, source, endpoint, home })
    }

    /// Checks the settings of both servers, without a call.
    ///
    /// # Errors
    /// If they are missing or invalid.
    pub fn check_settings(options: &CopyOptions) -> Result<()> {
        Clients::load(options).map(drop)
    }

    pub fn route(&self, options: &CopyOptions, differences: Differences) -> Route<'_> {
        Route {
            from: &self.from,
            to: &self.to,
            mode: Mode { differences, key: options.key.clone(), home: self.home.clone() },
        }
    }
}

/// The clients, before it is known whether `cluster` or `other` fits the destination.
struct Clients {
    from: Server,
    cluster: Server,
    other: Server,
    source: String,
    endpoint: String,
}

impl Clients {
    fn load(options: &CopyOptions) -> Result<Self> {
        let target = options.caller.settings()?;
        let region = target.environment.cluster_region();
        let endpoint = target.environment.cluster_endpoint().to_owned();
        let authorities = target.environment.authorities.as_deref();

        let mut source = match &options.from_profile {
            Some(profile) => Settings::of_profile(profile)?,
            None => Settings::load(None)?,
        };
        // Without --from-profile, the endpoint and Region are the cluster's. Keep only the source of the credentials.
        let profile = if options.from_profile.is_some() { source.environment } else { Environment::default() };
        source.environment = options.source(profile, authorities);
        let address = source.environment.endpoint.clone().unwrap_or_else(|| "aws".to_owned());
        let from = client_of(source, region)?;
        let source = format!("{} {}", address.trim_end_matches('/'), from.region());

        let provider = target.cluster_provider()?;
        let client = AwsClient::with_provider(region, provider.clone(), Some(&endpoint), authorities)?;
        let other = Server::Aws { client: Box::new(client), region: region.to_owned() };
        let cluster = Server::Cluster(target.client().provider(provider).build()?);
        Ok(Self { from, cluster, other, source, endpoint })
    }

    /// Returns the home of a destination that is a cluster, or `None` for another server.
    ///
    /// A cluster has HTTP/2, and STS at the same endpoint. Taking it for AWS would give up its atomic and conditional writes.
    async fn find_cluster(&self, kind: Kind) -> Result<Option<Home>, CallError> {
        let mut identity = Home::find(&self.cluster).await;
        // AWS does not respond to that call, but neither does a cluster during an outage. So ask again once the server is up.
        if matches!(identity, Err(CallError::NoAnswer(_))) {
            check_responds(&self.other, kind).await?;
            identity = Home::find(&self.cluster).await;
        }
        let cause = match identity {
            Ok(home) => return Ok(home.account.is_some().then_some(home)),
            Err(cause) => cause,
        };

        match (Destination::connect(&self.cluster).await, &cause) {
            (Ok(destination), _) if destination.cluster_id.is_none() => Ok(None),
            (Err(CallError::NoAnswer(_)), CallError::NoAnswer(_)) => Ok(None),
            _ => Err(cause),
        }
    }
}

/// Makes a call that every server of this kind of value knows. A rejection is a response, so it needs no permission.
async fn check_responds(server: &Server, kind: Kind) -> Result<(), CallError> {
    let max_results = Some(1);
    let listed = match kind {
        Kind::Parameter => {
            api::call(server, &DescribeParametersRequest { max_results, ..Default::default() }).await.map(drop)
        }
        Kind::Secret => api::call(server, &ListSecretsRequest { max_results, ..Default::default() }).await.map(drop),
    };
    match listed {
        Ok(()) | Err(CallError::Refused { .. }) => Ok(()),
        Err(cause) => Err(cause),
    }
}

/// Returns the client of a source, which also serves the STS calls of its credentials. `region` is used if the source has none.
fn client_of(mut settings: Settings, region: &str) -> Result<Server> {
    let region = settings.environment.region.get_or_insert_with(|| region.to_owned()).clone();
    let source = &settings.environment;
    let sts = source.service_endpoints.get("sts").or(source.endpoint.as_ref());
    let provider = settings.provider(sts.map(String::as_str));
    let provider = provider.context("the source needs an access key or other credentials: see --from-profile")?;

    let mut client =
        AwsClient::with_provider(&region, provider, source.endpoint.as_deref(), source.authorities.as_deref())?;
    for (service, name) in [("ssm", "ssm"), ("secretsmanager", "secrets_manager")] {
        if let Some(endpoint) = source.service_endpoints.get(name) {
            client = client.service_endpoint(service, endpoint)?;
        }
    }
    Ok(Server::Aws { client: Box::new(client), region })
}

impl CopyOptions {
    /// The settings of the source: those in the options, then those of its profile. The server of --from-endpoint has a certificate of the
    /// cluster's `authorities`. AWS has certificates that every system trusts.
    fn source(&self, profile: Environment, authorities: Option<&[u8]>) -> Environment {
        let region = self.from_region.clone().or(profile.region);
        let Some(endpoint) = self.from_endpoint.clone() else { return Environment { region, ..profile } };
        Environment {
            credentials: profile.credentials,
            region,
            endpoint: Some(endpoint),
            service_endpoints: BTreeMap::new(),
            authorities: authorities.map(<[u8]>::to_vec),
        }
    }

    /// The selected resources: kinds with a path or a prefix. Everything if it is empty.
    pub fn selected(&self) -> Vec<(Kind, Option<&str>)> {
        if self.path.is_empty() && self.secrets.is_empty() {
            return vec![(Kind::Parameter, None), (Kind::Secret, None)];
        }
        let paths = self.path.iter().map(|path| (Kind::Parameter, Some(path.as_str())));
        paths.chain(self.secrets.iter().map(|prefix| (Kind::Secret, Some(prefix.as_str())))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::args::Caller;

    #[test]
    fn the_source_has_the_settings_of_its_profile_unless_an_option_has_others() {
        let source = |region: Option<&str>, endpoint: Option<&str>| {
            let options = CopyOptions {
                from_profile: Some("aws".to_owned()),
                from_region: region.map(str::to_owned),
                from_endpoint: endpoint.map(str::to_owned),
                path: Vec::new(),
                secrets: Vec::new(),
                key: None,
                caller: Caller { endpoint: None, region: None, profile: None },
            };
            let profile = Environment {
                region: Some("eu-west-1".to_owned()),
                endpoint: Some("https://all".to_owned()),
                service_endpoints: BTreeMap::from([("ssm".to_owned(), "https://ssm".to_owned())]),
                ..Environment::default()
            };
            let found = options.source(profile, None);
            let services: Vec<String> = found.service_endpoints.into_values().collect();
            [found.region.unwrap_or_default(), found.endpoint.unwrap_or_default(), services.join(" ")]
        };
        assert_eq!(source(None, None), ["eu-west-1", "https://all", "https://ssm"]);
        assert_eq!(source(Some("eu-north-1"), None), ["eu-north-1", "https://all", "https://ssm"]);
        assert_eq!(source(None, Some("https://other")), ["eu-west-1", "https://other", ""]);
    }
}
