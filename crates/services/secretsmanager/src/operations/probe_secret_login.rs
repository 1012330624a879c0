//! ProbeSecretLogin: has the rotation function try the login of a version, and records the result. AWS has no such operation.
//!
//! The caller names no server, user or password, and gets no value. It needs the permissions to rotate and to describe the
//! secret, with which it can already have a stored login tried, and read the server's error.

use super::get_secret_value::select;
use super::rotate_secret::find_rotatable;
use crate::limits::ROTATION_FAILURE_CHARS_MAX;
use crate::rotation_logins::RotationLogins;
use crate::secret_id::SecretId;
use crate::service::Permitted;
use crate::tables::state::{KnownLogin, LoginEvidence, RecordLoginCommand};
use crate::{SecretsError, SecretsManager, tables, version_validity};
use operation::{Call, Conditions, Probed};
use proto::secret_versions::v1::{ProbeSecretLoginRequest, ProbeSecretLoginResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, feature_level, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: ProbeSecretLoginRequest,
) -> Result<ProbeSecretLoginResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;

    // The probe reaches another system before it proposes, so it is authorized behind a read barrier.
    let view = secrets.host.read().await?;
    secrets.readable(&*view, &call, "secretsmanager:DescribeSecret", &id, Conditions::NONE)?;
    let Permitted { record, arn, permit } = find_rotatable(&secrets, &*view, &call, &id)?;
    let version = select(&record, request.version_id.as_deref(), None)?;
    let logins = RotationLogins::new(&secrets, &*view, &arn, &record, call.received_at);
    drop(view);

    let probed = match logins {
        Ok(logins) => logins.probe(version).await,
        Err(reason) => Err(reason),
    };
    let response = ProbeSecretLoginResponse::default();
    let (evidence, result) = match probed {
        Ok(Probed::Accepted) => (LoginEvidence::Accepted, "ACCEPTED"),
        Ok(Probed::Rejected) => (LoginEvidence::Rejected, "REJECTED"),
        Err(reason) => {
            let reason: String = reason.chars().take(ROTATION_FAILURE_CHARS_MAX).collect();
            return Ok(response.with_result("UNKNOWN").with_reason(reason));
        }
    };

    let command = RecordLoginCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        seen_revision: record.revision,
        login: Some(KnownLogin::new(version, evidence)),
    };
    match secrets.host.propose(&call, permit, command).await {
        Ok(()) => Ok(response.with_result(result)),
        Err(SecretsError::Contended) => {
            Ok(response.with_result("UNKNOWN").with_reason("the secret has changed during the probe"))
        }
        Err(error) => Err(error),
    }
}

impl Command for RecordLoginCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 27;
    const LEVEL: u32 = feature_level::KNOWN_LOGINS;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;
        // A rotation that takes over a leftover version starts without a new revision.
        let is_idle = record.rotation.as_ref().is_some_and(|rotation| rotation.run.is_none());
        if record.revision != self.seen_revision || !is_idle {
            return Err(SecretsError::Contended.into());
        }

        let mut changed = record.clone();
        version_validity::record_probe(&mut changed, self.login.unwrap_or_default());
        let mut writes = Writes::new();
        tables::put_secret(&mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}
