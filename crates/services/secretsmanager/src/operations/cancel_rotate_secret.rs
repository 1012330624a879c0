//! CancelRotateSecret: disables the rotation schedule of a secret, and cancels a running rotation. Staging labels stay unchanged.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_CancelRotateSecret.html>

use crate::secret_id::SecretId;
use crate::service::Changed;
use crate::stages::{self, PENDING};
use crate::tables::state::{CancelRotationCommand, CancelRotationReply};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, rotation};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{CancelRotateSecretRequest, CancelRotateSecretResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: CancelRotateSecretRequest,
) -> Result<CancelRotateSecretResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let action = "secretsmanager:CancelRotateSecret";
    let find = |view: &dyn View| secrets.permitted(view, &call, action, &id, Conditions::NONE)?.changeable();
    let command = |record: &SecretRecord| CancelRotationCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
    };

    let Changed { arn, name, reply } = secrets.change(&call, find, command).await?;
    let version_id = Some(reply.version_id).filter(|id| !id.is_empty());
    Ok(CancelRotateSecretResponse { arn: Some(arn), name: Some(name), version_id })
}

impl Command for CancelRotationCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 12;
    type Reply = CancelRotationReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CancelRotationReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;

        let mut changed = record.clone();
        if let Some(rotation) = &mut changed.rotation {
            rotation.enabled = false;
            rotation.run = None;
            rotation.window_opens_at = 0;
            rotation.window_closes_at = 0;
        }

        let mut writes = Writes::new();
        if changed != record {
            changed.changed_at = at.as_millis();
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }

        // The response names the version that an unfinished rotation has left with AWSPENDING.
        let pending = stages::holder(&record.versions, PENDING).filter(|_| rotation::is_pending(&record.versions));
        let version_id = pending.map(|version| version.version_id.clone()).unwrap_or_default();
        Ok(Applied { writes, reply: CancelRotationReply { version_id } })
    }
}
