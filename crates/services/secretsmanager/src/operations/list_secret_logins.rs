//! ListSecretLogins: the recorded [validity](crate::version_validity) of a secret's versions. AWS has no such operation.
//!
//! Whoever may read a version may ask about that one, so that `lockstep secret rollback` needs no further permission.

use crate::secret_id::SecretId;
use crate::tables::SecretRecord;
use crate::tables::state::LoginEvidence;
use crate::version_validity::{Validity, last_evidence, validity};
use crate::{SecretsError, SecretsManager};
use operation::{Call, Conditions};
use proto::secret_versions::v1::{ListSecretLoginsRequest, ListSecretLoginsResponse, SecretLogin};
use proto::secretsmanager::v1::GetSecretValueRequest;
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: ListSecretLoginsRequest,
) -> Result<ListSecretLoginsResponse, SecretsError> {
    let ListSecretLoginsRequest { secret_id, version_id, version_stage, .. } = request;
    let id = SecretId::parse(secret_id.as_deref().unwrap_or_default(), &call)?;
    let view = secrets.host.read().await?;

    if version_id.is_some() || version_stage.is_some() {
        let read = GetSecretValueRequest { secret_id, version_id, version_stage };
        let secret = secrets.permit_read(&*view, &call, &id, &read)?;
        let selected = login(secret.record(), &secret.permit()?.version().version_id);
        return Ok(ListSecretLoginsResponse::default().with_logins(vec![selected]));
    }

    let action = "secretsmanager:ListSecretVersionIds";
    let record = secrets.readable(&*view, &call, action, &id, Conditions::NONE)?.live()?.record;
    // Destroying a version does not end its login.
    let is_unverified = |version_id: &&String| last_evidence(&record, version_id) != Some(LoginEvidence::Rejected);
    let destroyed = record.destroyed_versions.iter().filter(is_unverified);
    let stored = record.versions.iter().filter(|version| !version.lacks_value).map(|version| &version.version_id);
    let logins: Vec<_> = destroyed.chain(stored).map(|version_id| login(&record, version_id)).collect();
    Ok(ListSecretLoginsResponse::default().with_logins(logins))
}

fn login(record: &SecretRecord, version_id: &str) -> SecretLogin {
    let shown = match validity(record, version_id) {
        Validity::Works => "WORKS",
        Validity::Ended => "ENDED",
        Validity::Unknown => "UNKNOWN",
        Validity::NoRotator => "NO_ROTATOR",
    };
    let was_ended = last_evidence(record, version_id).is_some_and(LoginEvidence::is_end);
    SecretLogin::default().with_version_id(version_id).with_validity(shown).with_was_ended(was_ended)
}
