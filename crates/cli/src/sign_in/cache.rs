//! The sign-in of a profile, in `~/.aws/lockstep/cache`. The file names its cluster, so that no variable of AWS sends the token elsewhere.
//! Only a project that lists this cluster's endpoint can add further ones.

use super::support::{self, response};
use crate::project::Project;
use crate::{endpoints, files};
use anyhow::{Context as _, Result, anyhow};
use client::{Builder, Client};
use proto::sign_in::v1::{AssumeRoleWithSignInRequest, AssumeRoleWithSignInResponse, EndSignInRequest};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

const PROFILE_DEFAULT: &str = "lockstep";

/// Where a person signs in. It stays after a sign-out, for the next sign-in.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Cluster {
    pub endpoint: String,
    pub ca_bundle: Option<PathBuf>,
    pub region: Option<String>,
    pub account: Option<String>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct SignIn {
    pub token: String,
    pub role_arn: String,
    pub person: String,
    /// Seconds since the Unix epoch.
    pub expires_at: i64,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Cache {
    pub cluster: Cluster,
    pub sign_in: Option<SignIn>,
}

impl Cluster {
    /// A client for the calls that need no credentials. Their signature only names the Region.
    pub(super) fn client(&self) -> Result<Client> {
        let builder = Client::builder(self.region.as_deref().unwrap_or("us-east-1"));
        let mut builder = builder.endpoint(&self.endpoint).credentials("SIGNIN", "unused");
        // An SDK can run `credentials` in any directory, so a project that cannot be read stops no sign-in.
        if let Ok(Some(project)) = Project::optional() {
            builder = project.file.fallbacks_of(&self.endpoint).into_iter().fold(builder, Builder::endpoint);
        }
        if let Some(path) = &self.ca_bundle {
            if self.endpoint.starts_with("https:") {
                // Validate the file here, because the builder's error does not name it.
                textfile::pem::read_certificates(path)?;
            }
            builder =
                builder.authorities(std::fs::read(path).with_context(|| format!("{} cannot be read", path.display()))?);
        }
        Ok(builder.build()?)
    }
}

impl SignIn {
    pub(super) async fn credentials(&self, cluster: &Cluster) -> Result<AssumeRoleWithSignInResponse> {
        let sign_in_token = Some(self.token.clone());
        let role_arn = Some(self.role_arn.clone());
        response(
            cluster
                .client()?
                .sign_in()
                .assume_role_with_sign_in(AssumeRoleWithSignInRequest { sign_in_token, role_arn })
                .await,
        )
    }

    pub(super) async fn end(&self, cluster: &Cluster) -> Result<()> {
        let request = EndSignInRequest { sign_in_token: Some(self.token.clone()) };
        response(cluster.client()?.sign_in().end_sign_in(request).await).map(drop)
    }
}

impl Cache {
    pub(super) fn read(profile: &str) -> Result<Option<Self>> {
        let path = path(profile)?;
        // The parser's error could quote the token.
        let damaged = |_| anyhow!("{} is damaged. Run: lockstep login --profile {profile}", path.display());
        support::read(&path)?.map(|text| serde_json::from_str(&text).map_err(damaged)).transpose()
    }

    pub(super) fn write(&self, profile: &str) -> Result<()> {
        let path = path(profile)?;
        files::create_parent(&path)?;
        let mut file = files::Replacement::private(&path)?;
        serde_json::to_writer_pretty(&mut file, self)?;
        file.commit()
    }
}

impl crate::args::SignedIn {
    /// The name of the profile: the option, else `AWS_PROFILE` if that was used for a sign-in, else that of the project's
    /// cluster, else `lockstep`.
    pub fn name(&self) -> String {
        let has_cache = |name: &String| !name.contains('/') && path(name).is_ok_and(|path| path.exists());
        let current = || support::variable("AWS_PROFILE").filter(has_cache);
        let of_project = || profile_at(&Project::optional().ok()??.file.endpoints);
        self.profile.clone().or_else(current).or_else(of_project).unwrap_or_else(|| PROFILE_DEFAULT.to_owned())
    }
}

/// Returns the default profile of `login`, if it has a sign-in.
pub(crate) fn default_profile() -> Option<String> {
    endpoint_of(PROFILE_DEFAULT).map(|_| PROFILE_DEFAULT.to_owned())
}

/// Returns a profile that has a sign-in at one of these endpoints. Of several, only the default one is chosen, because they can have
/// different roles.
pub(crate) fn profile_at(endpoints: &[String]) -> Option<String> {
    let is_at_endpoint = |profile: &String| {
        endpoint_of(profile).is_some_and(|own| endpoints.iter().any(|endpoint| endpoints::is_same(endpoint, &own)))
    };
    let names = directory().ok()?.read_dir().ok()?.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let profiles = names.filter_map(|name| name.strip_suffix(".json").map(str::to_owned));

    let mut profiles: Vec<String> = profiles.filter(is_at_endpoint).collect();
    if profiles.len() > 1 {
        profiles.retain(|profile| profile == PROFILE_DEFAULT);
    }
    profiles.pop()
}

/// As [`profile_at`], but a project can list no endpoint, or the nodes of a cluster whose sign-in went through a load balancer. A development cluster
/// has no TLS, and needs no sign-in.
pub(crate) fn profile_of_project(endpoints: &[String]) -> Option<String> {
    let is_development = endpoints.iter().any(|endpoint| endpoint.starts_with("http:"));
    profile_at(endpoints).or_else(|| default_profile().filter(|_| !is_development))
}

/// Saves a project's CA certificates for a profile, because the AWS CLI needs them in a file.
pub(super) fn save_ca(profile: &str, pem: &str) -> Result<PathBuf> {
    // An earlier sign-in keeps its own file, also if this one fails.
    let path = directory()?.join(format!("{profile}-{}.pem", &outbound::sha256_hex(pem.as_bytes())[..16]));
    files::create_parent(&path)?;
    files::replace(&path, pem.as_bytes())?;
    Ok(path)
}

/// Returns the endpoint of a profile's sign-in. `None` after a sign-out.
fn endpoint_of(profile: &str) -> Option<String> {
    let cache = Cache::read(profile).ok()??;
    cache.sign_in.map(|_| cache.cluster.endpoint)
}

fn path(profile: &str) -> Result<PathBuf> {
    Ok(directory()?.join(format!("{profile}.json")))
}

fn directory() -> Result<PathBuf> {
    Ok(support::home()?.join(".aws/lockstep/cache"))
}
