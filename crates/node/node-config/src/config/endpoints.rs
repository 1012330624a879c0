//! The section `[[endpoints]]`: VPC endpoints.

use super::Config;
use super::value::{ConfigError, invalid_value, require_absolute};
use access::VpcEndpoint;
use access::policy::{Policy, PolicyKind};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

/// A further port for clients, with the same TLS and limits. Policies can require it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Endpoint {
    /// `aws:SourceVpce` of its calls, such as `vpce-1a2b3c4d`.
    pub id: String,
    /// `aws:SourceVpc` of its calls, such as `vpc-1a2b3c4d`.
    pub vpc: String,
    /// Its address. Only the clients of this network should reach it.
    pub listen: SocketAddr,
    /// A file with the endpoint policy, in JSON. A call must be allowed by it, too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy: Option<PathBuf>,
    /// `[tls] client_certificates` for this port, if it differs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_certificates: Option<bool>,
}

impl Endpoint {
    /// Reads the policy.
    ///
    /// # Errors
    /// [`ConfigError`] if it cannot be read or is malformed.
    pub fn load(&self) -> Result<VpcEndpoint, ConfigError> {
        let policy = self.policy.as_deref().map(read_policy).transpose()?;
        Ok(VpcEndpoint { id: self.id.clone(), vpc: self.vpc.clone(), policy })
    }
}

fn read_policy(path: &Path) -> Result<Policy, ConfigError> {
    let text =
        textfile::read(path).map_err(|error| ConfigError::Unreadable { path: error.path, cause: error.cause })?;
    Policy::parse(PolicyKind::Resource, text.as_str()).map_err(|cause| {
        invalid_value(
            "endpoints.policy",
            &path.to_string_lossy(),
            format!("a policy with a Principal in each statement: {cause}"),
        )
    })
}

impl Config {
    pub(super) fn validate_endpoints(&self) -> Result<(), ConfigError> {
        for Endpoint { id, vpc, policy, .. } in &self.endpoints {
            for (field, text, prefix) in [("endpoints.id", id, "vpce-"), ("endpoints.vpc", vpc, "vpc-")] {
                if !text.starts_with(prefix) {
                    return Err(invalid_value(field, text, format!("a name that starts with {prefix}")));
                }
                super::value::require_dns_label(field, text)?;
            }
            policy.iter().try_for_each(|path| require_absolute("endpoints.policy", path))?;
        }
        Ok(())
    }
}
