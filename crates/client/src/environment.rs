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
    /// The access key has no secret, or the secret has no access key.
    #[error("the access key is incomplete: {0} is not set")]
    Incomplete(&'static str),
    /// No longer returned: see [`Self::Temporary`].
    #[error(
        "the profile {0} uses a role, single sign-on or credential_process, not an access key. Run \
         eval \"$(aws configure export-credentials --profile {0} --format env)\" and leave out the profile"
    )]
    NoOwnKey(String),
    /// The credentials come from this source, which only [`Settings`] can load.
    #[error("{0} gives temporary credentials, not an access key: use Settings::load")]
    Temporary(String),
    /// A web identity has no role.
    #[error("AWS_WEB_IDENTITY_TOKEN_FILE is set, but AWS_ROLE_ARN is not")]
    NoRole,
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
    /// variables. For other credentials than an access key, use [`Settings::load`].
    ///
    /// # Errors
    /// [`EnvironmentError`]
    pub fn load(profile: Option<&str>) -> Result<Self, EnvironmentError> {
        Settings::load(profile)?.with_access_key()
    }

    /// Reads the settings of a profile from the files, and ignores settings in variables.
    ///
    /// # Errors
    /// [`EnvironmentError`]
    pub fn of_profile(profile: &str) -> Result<Self, EnvironmentError> {
        Settings::of_profile(profile)?.with_access_key()
    }

    /// Returns a client with these settings. The defaults are those of `lockstep dev`: its endpoint, us-east-1, and, for an endpoint on
    /// this machine, the root user of account 000000000000.
    pub fn client(&self) -> Builder {
        let builder = Client::builder(self.cluster_region()).endpoint(self.cluster_endpoint()).or_development_key();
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
