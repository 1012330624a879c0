//! GetResourcePolicy: a secret's resource policy, as it was given. Deleted users and roles appear with their unique ids.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_GetResourcePolicy.html>

use crate::secret_id::SecretId;
use crate::tables::SecretRecord;
use crate::{SecretsError, SecretsManager, secret_policy};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{GetResourcePolicyRequest, GetResourcePolicyResponse};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: GetResourcePolicyRequest,
) -> Result<GetResourcePolicyResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let view = secrets.host.read().await?;
    let secret = secrets.readable(&*view, &call, "secretsmanager:GetResourcePolicy", &id, Conditions::NONE)?.live()?;

    // A secret has at most one policy, whose name is fixed.
    if request.policy_name.is_some_and(|name| name != secret_policy::NAME) {
        return Err(SecretsError::PolicyNotFound);
    }

    let SecretRecord { name, policy, policy_as_given, .. } = secret.record;
    let shown = || secrets.host.shown_policy(&*view, &call, &policy, &policy_as_given);
    Ok(GetResourcePolicyResponse {
        arn: Some(secret.arn.to_string()),
        name: Some(name),
        resource_policy: (!policy.is_empty()).then(shown),
        policy_name: Some(secret_policy::NAME.to_owned()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestSecrets;
    use expect_test::expect;

    #[test]
    fn there_is_no_other_policy() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let other = GetResourcePolicyRequest { secret_id: Some("a".to_owned()), policy_name: Some("other".to_owned()) };
        expect!["ResourceNotFoundException: Secrets Manager can't find the resource that you asked for."]
            .assert_eq(&test.response(run, other));
    }
}
