//! The AWS CLI's settings and its credential chain. `aws-config` parses the files and loads temporary credentials.
//!
//! <https://docs.aws.amazon.com/sdkref/latest/guide/standardized-credentials.html>

mod chain;
mod connector;
mod files;
mod normalize;
mod source;

pub(crate) use source::{Source, Sts};

use crate::aws::aws_endpoint;
use crate::client::{Builder, is_local};
use crate::{CredentialProvider, CredentialsError, Environment, EnvironmentError};
use chain::Chain;
use files::Files;

/// The variables that ask for temporary credentials.
const TEMPORARY_SOURCES: [&str; 4] = [
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_EC2_METADATA_DISABLED",
];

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
    /// Further nodes of the cluster, which are called when the environment's endpoint does not respond.
    pub fallback_endpoints: Vec<String>,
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

    fn of(profile_option: Option<&str>, variable: Variables<'_>, files: &Files) -> Result<Self, EnvironmentError> {
        let named = profile_name(profile_option, variable);
        // Unreadable files are tolerated with an access key in variables and no profile: a service's user often cannot
        // read the home directory.
        if named.is_some() || variable("AWS_ACCESS_KEY_ID").is_none() {
            files.check_readable()?;
        }
        let profile = files.profile(named.as_deref().unwrap_or("default"));
        if named.is_some() && !profile.exists() {
            return Err(EnvironmentError::NoProfile(profile.name.to_owned()));
        }

        let source = Chain { files, variable }.source(&profile, profile_option.is_none())?;
        // A variable that names a missing file is an error only if there are no credentials without it.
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

        // Validate the bundle here, because the builder's error does not name the file. It is only used with TLS.
        if let (Some(path), Some(pem)) = (bundle, &environment.authorities)
            && environment.cluster_endpoint().starts_with("https:")
        {
            textfile::pem::certificates(pem)
                .map_err(|cause| EnvironmentError::File { path, cause: cause.to_string() })?;
        }
        Ok(Self { environment, fallback_endpoints: Vec::new(), source })
    }

    /// Returns a client of a cluster, which also serves the STS calls of the source. Without a source, a cluster on this machine is called
    /// with the development key.
    pub fn client(&self) -> Builder {
        let builder = self.environment.builder().or_development_key();
        let builder = self.fallback_endpoints.iter().fold(builder, Builder::endpoint);
        match self.source.clone() {
            Some(source) => builder.source(source, self.sts(Some(self.environment.cluster_endpoint()))),
            None => builder,
        }
    }

    /// Returns the credentials for calls of a cluster. Without a source, they are the development key.
    ///
    /// # Errors
    /// If there is no source and the endpoint cannot be a development cluster.
    pub fn cluster_provider(&self) -> Result<CredentialProvider, CredentialsError> {
        let endpoint = self.environment.cluster_endpoint();
        let provider =
            self.provider(Some(endpoint)).or_else(|| is_local(endpoint).then(CredentialProvider::development));
        provider.ok_or_else(|| {
            let cause = format!("there are none, and {endpoint} is not a development cluster");
            CredentialsError::new("the AWS CLI's settings", &format!("{cause}: set AWS_PROFILE or AWS_ACCESS_KEY_ID"))
        })
    }

    /// Returns the credentials of the source, if there is one. Its STS calls go to `sts_endpoint`, or to AWS for `None`.
    pub fn provider(&self, sts_endpoint: Option<&str>) -> Option<CredentialProvider> {
        Some(CredentialProvider::new(self.source.clone()?, self.sts(sts_endpoint)))
    }

    fn sts(&self, endpoint: Option<&str>) -> Sts {
        let region = self.environment.cluster_region().to_owned();
        let endpoint = endpoint.map_or_else(|| aws_endpoint("sts", &region), str::to_owned);
        let mut endpoints = vec![endpoint];
        if endpoints[0] == self.environment.cluster_endpoint() {
            endpoints.extend_from_slice(&self.fallback_endpoints);
        }
        Sts { endpoints, region, authorities: self.environment.authorities.clone() }
    }

    /// Implements [`Environment::load`].
    pub(crate) fn load_access_key(profile: Option<&str>) -> Result<Environment, EnvironmentError> {
        Self::with_access_key(profile, &variable, &Files::read(&variable)?)
    }

    /// Implements [`Environment::of_profile`].
    pub(crate) fn access_key_of_profile(profile: &str) -> Result<Environment, EnvironmentError> {
        Self::with_access_key(Some(profile), &|_| None, &Files::read(&variable)?)
    }

    /// Temporary credentials are an error only if the caller asked for their profile, or if they hide an access key. Otherwise they may be
    /// meant for AWS alone, and a development cluster needs none.
    fn with_access_key(
        profile_option: Option<&str>,
        variable: Variables<'_>,
        files: &Files,
    ) -> Result<Environment, EnvironmentError> {
        let variable = |name: &str| variable(name).filter(|_| !TEMPORARY_SOURCES.contains(&name));
        let Self { environment, source, .. } = Self::of(profile_option, &variable, files)?;

        let name = profile_name(profile_option, &variable).unwrap_or_else(|| "default".to_owned());
        let is_temporary = source.is_some() && environment.credentials.is_none();
        if is_temporary && (profile_option.is_some() || files.profile(&name).get("aws_access_key_id").is_some()) {
            return Err(EnvironmentError::NoOwnKey(name));
        }
        Ok(environment)
    }
}

/// Returns the profile that the caller or a variable names.
fn profile_name(profile_option: Option<&str>, variable: Variables<'_>) -> Option<String> {
    profile_option.map(str::to_owned).or_else(|| variable("AWS_PROFILE")).or_else(|| variable("AWS_DEFAULT_PROFILE"))
}

/// Returns the value of an environment variable. An empty one counts as unset.
fn variable(name: &str) -> Option<String> {
    let value = std::env::var_os(name).filter(|value| !value.is_empty())?;
    Some(value.to_string_lossy().into_owned())
}

#[cfg(test)]
mod tests;
