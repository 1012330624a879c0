//! What the cluster has recorded about the logins in a secret's versions.

use super::store::Store;
use anyhow::Result;
use serde::Deserialize;
use serde_json::Value;

/// An entry of ListSecretLogins.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Login {
    pub version_id: String,
    pub validity: Validity,
    pub was_ended: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub(super) enum Validity {
    Works,
    Ended,
    NoRotator,
    #[serde(other)]
    Unknown,
}

/// Calls ListSecretLogins. `None` from an older node, or from AWS.
pub(super) async fn list(store: &Store, request: Value) -> Result<Option<Vec<Login>>> {
    match store.call("ListSecretLogins", request).await {
        Ok(mut response) => Ok(Some(serde_json::from_value(response["Logins"].take())?)),
        Err(error) if error.is("UnknownOperation") => Ok(None),
        Err(error) => Err(error.into()),
    }
}
