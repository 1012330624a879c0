//! The AWS CLI's settings as plain values. [`Settings`] reads them, and also has the sources of temporary credentials.

use crate::client::Builder;
use crate::{Client, Credentials, Settings};
use std::collections::BTreeMap;

/// The settings of one caller. A setting is `None` if neither the environment nor a file has it.
#[derive(Clone, Default)]
pub struct Environment {
    /// The access key.
    pub credentials: Option<Credentials>,
    /// The Region.
    pub region: Option<String>,
    /// The URL of the cluster.
    pub endpoint: Option<String>,
    /// The URLs of single services, by their names in the config file, such as `secrets_manager`. They have priority over `endpoint`.
    pub service_endpoints: BTreeMap<String, String>,
    /// CA certificates in PEM. They replace the system's CAs.
    pub authorities: Option<Vec<u8>>,
}

/// The reason why the settings cannot be read.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum EnvironmentError {
    /// No file has the profile.
    #[error("The config profile ({0}) could not be found")]
    NoProfile(String),
    /// The access key has no secret, the secret has no access key, or a web identity has no role.
    #[error("the credentials are incomplete: {0} is not set")]
    Incomplete(&'static str),
    /// The profile has temporary credentials, which only [`Settings`] can load.
    #[error(
        "the profile {0} uses a role, single sign-on or credential_process, not an access key. Run \
         eval \"$(aws configure export-credentials --profile {0} --format env)\" and leave out the profile"
    )]
    NoOwnKey(String),
    /// The credentials file, the config file or the file of CA certificates cannot be read, or has an invalid line.
    #[error("{path} cannot be read: {cause}")]
    File {
        /// The file.
        path: String,
        /// The cause.
        cause: String,
    },
}

impl Environment {
    /// Reads the environment and the files. Variables have priority over files, but the access key of `profile` has priority over
    /// variables. Only access keys count: for the other sources of the AWS CLI, use [`Settings::load`].
    ///
    /// # Errors
    /// [`EnvironmentError`]
    pub fn load(profile: Option<&str>) -> Result<Self, EnvironmentError> {
        Settings::load_access_key(profile)
    }

    /// Reads the settings of a profile from the files, and ignores settings in variables.
    ///
    /// # Errors
    /// [`EnvironmentError`]
    pub fn of_profile(profile: &str) -> Result<Self, EnvironmentError> {
        Settings::access_key_of_profile(profile)
    }

    /// Returns a client with these settings. The defaults are those of `lockstep dev`: its endpoint, us-east-1, and the root user
    /// of account 000000000000.
    pub fn client(&self) -> Builder {
        match self.credentials {
            Some(_) => self.builder(),
            None => self.builder().access_key(Credentials::development()),
        }
    }

    /// Returns a client with these settings, and without default credentials.
    pub(crate) fn builder(&self) -> Builder {
        let builder = Client::builder(self.cluster_region()).endpoint(self.cluster_endpoint());
        let builder = match &self.credentials {
            Some(credentials) => builder.access_key(credentials.clone()),
            None => builder,
        };
        match &self.authorities {
            Some(pem) => builder.authorities(pem.as_slice()),
            None => builder,
        }
    }

    /// The Region, or that of `lockstep dev`.
    pub fn cluster_region(&self) -> &str {
        self.region.as_deref().unwrap_or("us-east-1")
    }

    /// The endpoint, or that of `lockstep dev`.
    pub fn cluster_endpoint(&self) -> &str {
        self.endpoint.as_deref().unwrap_or("http://127.0.0.1:4566")
    }
}
