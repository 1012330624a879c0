//! What the cluster has recorded about the logins in a secret's versions.

use super::store::Store;
use anyhow::Result;
use api::required;
use proto::secret_versions::v1::{ListSecretLoginsRequest, SecretLogin};

/// An entry of ListSecretLogins.
pub(super) struct Login {
    pub version_id: String,
    pub validity: Validity,
    pub was_ended: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Validity {
    Works,
    Ended,
    NoRotator,
    Unknown,
}

/// Calls ListSecretLogins. `None` from an older node, or from AWS.
pub(super) async fn list(store: &Store, request: &ListSecretLoginsRequest) -> Result<Option<Vec<Login>>> {
    match store.call(request.secret_id(), request).await {
        Ok(response) => response.logins.into_iter().map(parse).collect::<Result<_>>().map(Some),
        Err(error) if error.is("UnknownOperation") => Ok(None),
        Err(error) => Err(error.into()),
    }
}

fn parse(login: SecretLogin) -> Result<Login> {
    let validity = match login.validity() {
        "WORKS" => Validity::Works,
        "ENDED" => Validity::Ended,
        "NO_ROTATOR" => Validity::NoRotator,
        _ => Validity::Unknown,
    };
    let was_ended = required(login.was_ended, "WasEnded")?;
    Ok(Login { version_id: required(login.version_id, "VersionId")?, validity, was_ended })
}
