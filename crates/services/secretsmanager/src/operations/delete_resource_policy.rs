//! DeleteResourcePolicy: deletes a secret's resource policy. It succeeds if there is none.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_DeleteResourcePolicy.html>. Proposes the command
//! of PutResourcePolicy, with an empty policy.

use crate::secret_id::SecretId;
use crate::service::Changed;
use crate::tables::SecretRecord;
use crate::tables::state::PutSecretPolicyCommand;
use crate::{SecretsError, SecretsManager, secret_policy};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{DeleteResourcePolicyRequest, DeleteResourcePolicyResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: DeleteResourcePolicyRequest,
) -> Result<DeleteResourcePolicyResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    secret_policy::check_name(request.policy_name.as_deref())?;

    let action = "secretsmanager:DeleteResourcePolicy";
    // `configurable` rejects a replica of another Region's secret, and a secret that is scheduled for deletion.
    let find = |view: &dyn View| {
        let secret = secrets.permitted(view, &call, action, &id, Conditions::NONE)?.configurable()?;
        secret.if_policy_matches(&secrets.host, view, &call)
    };
    let command = |record: &SecretRecord| PutSecretPolicyCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        policy: String::new(),
        policy_as_given: String::new(),
    };
    let Changed { arn, name, reply: () } = secrets.change(&call, find, command).await?;

    let policy_name = Some(secret_policy::NAME.to_owned());
    Ok(DeleteResourcePolicyResponse { arn: Some(arn), name: Some(name), policy_name })
}
