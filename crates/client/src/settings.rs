//! The AWS CLI's settings and its credential chain. `aws-config` parses the files and loads temporary credentials.
//!
//! <https://docs.aws.amazon.com/sdkref/latest/guide/standardized-credentials.html>

mod chain;
mod connector;
mod files;
mod normalize;
mod source;

pub(crate) use source::{Source, Sts};

use crate::client::{Builder, is_local};
use crate::{ConfigError, CredentialProvider, Environment, EnvironmentError};
use chain::Chain;
use files::Files;

/// Returns the value of an environment variable.
type Variables<'a> = &'a dyn Fn(&str) -> Option<String>;

/// The settings of one caller, with the source of its credentials: an access key, a role, a web identity, single sign-on, a process, or
/// the container.
///
/// ```no_run
/// # async fn demo() -> Result<(), Box<dyn std::error::Error>> {
/// let client = client::Settings::load(None)?.client().build()?;
/// # Ok(()) }
/// ```
#[derive(Clone, Default)]
pub struct Settings {
    /// The Region, endpoints and CA certificates. It has credentials only if the source is an access key.
    pub environment: Environment,
    source: Option<Source>,
}

impl Settings {
    /// Reads the environment and the files. Variables have priority over files, but the credentials of `profile` have priority over
    /// variables. No server is called and no process is started before the first call.
    ///
    /// # Errors
    /// [`EnvironmentError`]
    pub fn load(profile: Option<&str>) -> Result<Self, EnvironmentError> {
        Self::of(profile, &variable, &Files::read(&variable)?)
    }

    /// Reads the settings of a profile from the files, and ignores settings in variables.
    ///
    /// # Errors
    /// [`EnvironmentError`]
    pub fn of_profile(profile: &str) -> Result<Self, EnvironmentError> {
        Self::of(Some(profile), &|_| None, &Files::read(&variable)?)
    }

    fn of(option: Option<&str>, variable: Variables<'_>, files: &Files) -> Result<Self, EnvironmentError> {
        let named = option.map(str::to_owned).or_else(|| variable("AWS_PROFILE"));
        let named = named.or_else(|| variable("AWS_DEFAULT_PROFILE"));
        // A service's user often cannot read the home directory, and needs nothing from it.
        if named.is_some() || variable("AWS_ACCESS_KEY_ID").is_none() {
            files.check_readable()?;
        }
        let profile = files.profile(named.as_deref().unwrap_or("default"));
        if named.is_some() && !profile.exists() {
            return Err(EnvironmentError::NoProfile(profile.name.to_owned()));
        }
        let source = Chain { files, variable }.source(&profile, option.is_none())?;
        if source.is_none() {
            files.check_present()?;
        }
        let setting = |name: &str| profile.get(name).map(str::to_owned);
        let read = |path: String| {
            std::fs::read(&path).map_err(|cause| EnvironmentError::File { path, cause: cause.to_string() })
        };
        let bundle = variable("AWS_CA_BUNDLE").or_else(|| setting("ca_bundle"));
        let environment = Environment {
            credentials: source.as_ref().and_then(Source::access_key).cloned(),
            region: variable("AWS_REGION").or_else(|| variable("AWS_DEFAULT_REGION")).or_else(|| setting("region")),
            endpoint: variable("AWS_ENDPOINT_URL").or_else(|| profile.endpoint()),
            service_endpoints: profile.service_endpoints(),
            authorities: bundle.clone().map(read).transpose()?,
        };
        // The builder's error does not name the file. Without TLS, the bundle is not used.
        if let (Some(path), Some(pem)) = (bundle, &environment.authorities)
            && environment.cluster_endpoint().starts_with("https:")
        {
            textfile::pem::certificates(pem)
                .map_err(|cause| EnvironmentError::File { path, cause: cause.to_string() })?;
        }
        Ok(Self { environment, source })
    }

    /// Returns a client of a cluster, as [`Environment::client`] does. The cluster also serves the STS calls of the source.
    pub fn client(&self) -> Builder {
        let builder = self.environment.client();
        match self.provider(Some(self.environment.cluster_endpoint())) {
            Some(provider) => builder.provider(provider),
            None => builder,
        }
    }

    /// Returns the credentials for calls of a cluster. Without a source, they are the development key.
    ///
    /// # Errors
    /// [`ConfigError::NoSource`] if there is no source and the endpoint cannot be a development cluster.
    pub fn cluster_provider(&self) -> Result<CredentialProvider, ConfigError> {
        let endpoint = self.environment.cluster_endpoint();
        let provider =
            self.provider(Some(endpoint)).or_else(|| is_local(endpoint).then(CredentialProvider::development));
        provider.ok_or_else(|| ConfigError::NoSource(endpoint.to_owned()))
    }

    /// Returns the credentials of the source, if there is one. Its STS calls go to `sts_endpoint`, or to AWS for `None`.
    pub fn provider(&self, sts_endpoint: Option<&str>) -> Option<CredentialProvider> {
        let sts = Sts {
            endpoint: sts_endpoint.map(str::to_owned),
            region: self.environment.cluster_region().to_owned(),
            authorities: self.environment.authorities.clone(),
        };
        Some(CredentialProvider::new(self.source.clone()?, sts))
    }

    /// Returns the settings, unless the credentials must be loaded.
    pub(crate) fn with_access_key(self) -> Result<Environment, EnvironmentError> {
        match self.source {
            Some(source) if source.access_key().is_none() => Err(EnvironmentError::Temporary(source.origin)),
            _ => Ok(self.environment),
        }
    }
}

/// Returns the value of an environment variable. An empty one counts as unset.
fn variable(name: &str) -> Option<String> {
    let value = std::env::var_os(name).filter(|value| !value.is_empty())?;
    Some(value.to_string_lossy().into_owned())
}

#[cfg(test)]
mod tests;
