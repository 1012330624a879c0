//! ListResourcePolicies: the names of a secret's resource policies. There is at most one.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_ListResourcePolicies.html>

use crate::secret_id::SecretId;
use crate::{SecretsError, SecretsManager, secret_policy};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{ListResourcePoliciesRequest, ListResourcePoliciesResponse, ResourcePolicySummary};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: ListResourcePoliciesRequest,
) -> Result<ListResourcePoliciesResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let view = secrets.host.read().await?;
    let secret =
        secrets.readable(&*view, &call, "secretsmanager:ListResourcePolicies", &id, Conditions::NONE)?.live()?;

    // There is always one page, so no token is valid.
    if request.next_token.is_some() {
        return Err(SecretsError::InvalidNextToken);
    }

    let policy_name = Some(secret_policy::NAME.to_owned());
    let policy = (!secret.record.policy.is_empty()).then_some(ResourcePolicySummary { policy_name });
    Ok(ListResourcePoliciesResponse { resource_policies: policy.into_iter().collect(), next_token: None })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::put_resource_policy;
    use crate::tests::{ACCOUNT, TestSecrets, open_to};
    use expect_test::expect;
    use proto::secretsmanager::v1::PutResourcePolicyRequest;

    #[test]
    fn a_secret_has_one_policy_or_none() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let secret_id = Some("a".to_owned());
        let request = ListResourcePoliciesRequest { secret_id: secret_id.clone(), ..Default::default() };
        expect![[r#"
            {
              "ResourcePolicies": []
            }"#]]
        .assert_eq(&test.response(run, request.clone()));

        let put = PutResourcePolicyRequest { secret_id, resource_policy: Some(open_to(ACCOUNT)), ..Default::default() };
        test.run(put_resource_policy::run, put).expect("put");
        expect![[r#"
            {
              "ResourcePolicies": [
                {
                  "PolicyName": "default"
                }
              ]
            }"#]]
        .assert_eq(&test.response(run, request.clone()));

        let next = ListResourcePoliciesRequest { next_token: Some("x".to_owned()), ..request };
        expect!["InvalidNextTokenException: The NextToken value is invalid."].assert_eq(&test.response(run, next));
    }
}
