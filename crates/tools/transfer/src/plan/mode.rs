//! The options of the planner.

use crate::Kind;
use api::{Api, CallError};
use proto::sts::v1::GetCallerIdentityRequest;

/// How a command treats its copies.
#[derive(Debug, Clone)]
pub struct Mode {
    /// What becomes of a change that was made in a copy.
    pub differences: Differences,
    /// The KMS key of copies. `None` for each service's default key.
    pub key: Option<String>,
    /// Where the copies are.
    pub home: Home,
}

/// What becomes of a difference that the command has not written itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Differences {
    /// It is a conflict, and nothing is written to that copy.
    Reject,
    /// The source wins. What only the copy has stays.
    Overwrite,
    /// The source wins, and the copy loses the tags, labels and policy that the source lacks.
    Revert,
}

/// The place of the copies, as their ARNs name it.
#[derive(Debug, Clone)]
pub struct Home {
    /// Such as `aws`.
    pub partition: String,
    /// Such as `eu-west-1`.
    pub region: String,
    /// `None` if it is unknown. The ARN of a copy is then known only once the copy exists.
    pub account: Option<String>,
}

impl Home {
    /// Asks the server, which needs no permission.
    ///
    /// # Errors
    /// That of GetCallerIdentity.
    pub async fn find(api: &dyn Api) -> Result<Self, CallError> {
        let identity = api::call(api, &GetCallerIdentityRequest {}).await?;
        let partition = identity.arn().split(':').nth(1).unwrap_or("aws").to_owned();
        Ok(Self { partition, region: api.region().to_owned(), account: identity.account })
    }

    /// Returns the home of an unknown account.
    pub fn in_region(region: &str) -> Self {
        Self { partition: "aws".to_owned(), region: region.to_owned(), account: None }
    }

    /// Returns the ARN of a copy that does not exist yet. That of a secret ends in wildcards, which match any suffix.
    pub(super) fn future_arn(&self, kind: Kind, name: &str) -> String {
        let Self { partition, region, account } = self;
        let account = account.as_deref().unwrap_or("000000000000");
        match kind {
            Kind::Parameter => {
                format!("arn:{partition}:ssm:{region}:{account}:parameter/{}", name.trim_start_matches('/'))
            }
            Kind::Secret => format!("arn:{partition}:secretsmanager:{region}:{account}:secret:{name}-??????"),
        }
    }
}
