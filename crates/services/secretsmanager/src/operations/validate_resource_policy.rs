//! ValidateResourcePolicy: checks a resource policy without attaching it.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_ValidateResourcePolicy.html>. A malformed policy
//! is an error, not a validation result, unless a statement only lacks its actions.

use crate::secret_id::SecretId;
use crate::tables::SecretRecord;
use crate::{SecretsError, SecretsManager};
use access::policy::{Malformed, PolicyKind};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{ValidateResourcePolicyRequest, ValidateResourcePolicyResponse, ValidationErrorsEntry};
use state_machine::View;
use std::sync::Arc;

const PUT: &str = "secretsmanager:PutResourcePolicy";

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: ValidateResourcePolicyRequest,
) -> Result<ValidateResourcePolicyResponse, SecretsError> {
    let id = request.secret_id.as_deref().map(|id| SecretId::parse(id, &call)).transpose()?;
    let view = secrets.host.read().await?;
    let secret = find(&secrets, &*view, &call, id.as_ref())?;
    let document = request.resource_policy.unwrap_or_default();
    let accepted = match secrets.host.accept_policy(&*view, &call, PolicyKind::Resource, &document) {
        Err(error @ Malformed::NoActions) => return Ok(response(vec![entry("SyntaxCheck", &error)])),
        accepted => accepted?,
    };

    let mut errors = Vec::new();
    if accepted.policy.is_public() {
        errors.push(entry("BlockPublicPolicyCheck", &SecretsError::PublicPolicy));
    }
    if let (Some(id), Some(record)) = (&id, secret) {
        let changed = record.with_policy(accepted)?;
        match secrets.check_lockout(&*view, &call, PUT, id, &changed, Conditions::NONE) {
            Err(error @ SecretsError::LockedOut) => errors.push(entry("LockOutCheck", &error)),
            checked => checked?,
        }
    }
    Ok(response(errors))
}

fn response(errors: Vec<ValidationErrorsEntry>) -> ValidateResourcePolicyResponse {
    ValidateResourcePolicyResponse { policy_validation_passed: Some(errors.is_empty()), validation_errors: errors }
}

/// The secret, if the request names one. The caller also needs the permission to attach the policy.
fn find(
    secrets: &SecretsManager,
    view: &dyn View,
    call: &Call,
    id: Option<&SecretId>,
) -> Result<Option<SecretRecord>, SecretsError> {
    let mut secret = None;
    for action in ["secretsmanager:ValidateResourcePolicy", PUT] {
        match id {
            Some(id) => secret = Some(secrets.readable(view, call, action, id, Conditions::NONE)?.live()?.record),
            None => secrets.check_any(view, call, action)?,
        }
    }
    Ok(secret)
}

fn entry(check: &str, error: &dyn std::error::Error) -> ValidationErrorsEntry {
    ValidationErrorsEntry { check_name: Some(check.to_owned()), error_message: Some(error.to_string()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestSecrets, open_to};

    #[test]
    fn a_policy_is_examined_for_everybody_and_for_the_caller() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let before = test.record("a");
        let locked = open_to("*").replace("Allow", "Deny");
        for (secret_id, policy, expected) in [
            (Some("a"), open_to(ACCOUNT), "[]"),
            (Some("a"), open_to(OTHER_ACCOUNT), "[]"),
            (Some("a"), open_to("*"), "BlockPublicPolicyCheck"),
            (None, open_to("*"), "BlockPublicPolicyCheck"),
            (Some("a"), locked.clone(), "LockOutCheck"),
            (None, locked, "[]"),
            (Some("a"), "{}".to_owned(), "MalformedPolicyDocumentException"),
            (Some("b"), open_to(ACCOUNT), "ResourceNotFoundException"),
        ] {
            let request = ValidateResourcePolicyRequest {
                secret_id: secret_id.map(str::to_owned),
                resource_policy: Some(policy.clone()),
            };
            let response = test.run(run, request);
            let found = match response {
                Err(fault) => fault.code.to_owned(),
                Ok(response) => {
                    assert_eq!(response.policy_validation_passed, Some(response.validation_errors.is_empty()));
                    let names: Vec<_> = response.validation_errors.iter().map(|entry| entry.check_name()).collect();
                    if names.is_empty() { "[]".to_owned() } else { names.join(" ") }
                }
            };
            assert_eq!(found, expected, "{secret_id:?} {policy}");
        }
        assert_eq!(test.record("a"), before);
    }
}
