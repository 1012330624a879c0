//! STS AssumeRoleWithWebIdentity: temporary credentials with the permissions of a role, for a user of an OpenID Connect
//! provider, such as a Kubernetes service account. The provider's token replaces the request signature. The role's
//! trust policy must allow it.
//!
//! <https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRoleWithWebIdentity.html>

use crate::assumable_role::AssumableRole;
use crate::limits::{SESSION_NAME_CHARS, WEB_TOKEN_GRACE_MILLIS};
use crate::tables::{self, ProviderRecord};
use crate::web_identity::{self, WebUser, invalid};
use crate::{Iam, IamError};
use access::{UnverifiedToken, WebClaims};
use operation::Call;
use proto::sts::v1::{AssumeRoleWithWebIdentityRequest, AssumeRoleWithWebIdentityResponse};
use state_machine::{AccountId, View};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: AssumeRoleWithWebIdentityRequest,
) -> Result<AssumeRoleWithWebIdentityResponse, IamError> {
    if request.provider_id.is_some() {
        return Err(IamError::Validation { reason: "ProviderId is for OAuth 2.0 access tokens only.".to_owned() });
    }
    let (provider, claims) = identify(&iam, &call, &request).await?;

    // Reads the role again, because the request to the provider may have taken a while.
    let view = iam.host.read().await?;
    let role = named_role(&iam, &*view, request.role_arn)?;
    let session_name = session_name(request.role_session_name, &claims)?;
    let source_identity = claims.source_identity().map(str::to_owned);
    let web_user = WebUser { url: &provider.url, claims: &claims, session_name: &session_name, is_signed_in: false };
    let mut session = web_user.session(&iam, &*view, &call, &role)?;

    let seconds = role.session_seconds(request.duration_seconds)?;
    let provider_arn = session.provider.clone();
    session.limit(&*view, &role.account, request.policy, request.policy_arns)?;
    let user = role.user(&session_name);
    let issued = role.issue(&iam, &call, seconds, request.minimum_session_token_size, &user, session)?;
    Ok(AssumeRoleWithWebIdentityResponse {
        credentials: Some(issued.credentials),
        subject_from_web_identity_token: Some(claims.subject.clone()),
        assumed_role_user: Some(user),
        packed_policy_size: issued.packed_policy_size,
        provider: Some(provider_arn),
        audience: claims.audiences().into_iter().next(),
        source_identity,
        session_token_utilization: issued.token_utilization,
        session_token_size: issued.token_size,
        trusted_identity_propagation_context: None,
    })
}

/// The session's name: that in the request, or else that in the token. Unlike AWS, this accepts two different names,
/// because clients of release 0.1.0 can send them.
fn session_name(requested: Option<String>, claims: &WebClaims) -> Result<String, IamError> {
    match (requested, claims.session_name()) {
        (Some(requested), _) => Ok(requested),
        (None, Some(claimed)) if is_valid_session_name(claimed) => Ok(claimed.to_owned()),
        (None, Some(_)) => Err(invalid("The claim role_session_name is not a valid session name")),
        (None, None) => {
            let reason = "The request needs RoleSessionName, or a token with the claim role_session_name.".to_owned();
            Err(IamError::Validation { reason })
        }
    }
}

fn is_valid_session_name(name: &str) -> bool {
    SESSION_NAME_CHARS.contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_+=,.@-".contains(&byte))
}

/// The role in the request. For an ARN that names no role, this operation has another error message than AssumeRole.
///
/// AWS: <https://github.com/physera/onelogin-aws-cli/issues/12>
fn named_role(iam: &Iam, view: &dyn View, arn: Option<String>) -> Result<AssumableRole, IamError> {
    let role = AssumableRole::find(view, &iam.identities.partition, arn).ok();
    let role = role.filter(|role| role.arn.resource().starts_with("role/"));
    role.ok_or_else(|| IamError::Validation { reason: "Request ARN is invalid".to_owned() })
}

/// The provider that issued the request's token, and the verified claims.
async fn identify(
    iam: &Iam,
    call: &Call,
    request: &AssumeRoleWithWebIdentityRequest,
) -> Result<(ProviderRecord, WebClaims), IamError> {
    let token = UnverifiedToken::parse(request.web_identity_token.as_deref().unwrap_or_default())
        .map_err(|error| invalid(error.to_string()))?;

    // The issuer is not verified yet. It only selects among the providers that the role's account has registered.
    let (provider, _place) = {
        let view = iam.host.read().await?;
        let role = named_role(iam, &*view, request.role_arn.clone())?;
        access::check_active(&*view, role.account.as_str())?;
        (trusted_provider(&*view, &role.account, token.issuer())?, iam.provider_call(&role.account)?)
    };

    let claims = web_identity::verify(iam, token, &provider, call.received_at, WEB_TOKEN_GRACE_MILLIS).await?;
    if !claims.audiences().iter().any(|audience| provider.client_ids.contains(audience)) {
        return Err(invalid("Incorrect token audience"));
    }
    Ok((provider, claims))
}

/// The provider with this issuer in the role's account.
fn trusted_provider(view: &dyn View, account: &AccountId, issuer: &str) -> Result<ProviderRecord, IamError> {
    let provider = issuer.strip_prefix("https://").and_then(|url| tables::provider(view, account, url));
    provider.ok_or_else(|| invalid(format!("No OpenIDConnect provider found in your account for {issuer}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Cluster, PROVIDER, web_token};
    use access::Caller;

    const OWNER: &str = "111122223333";
    const ROLE: &str = "arn:aws:iam::111122223333:role/deploy";
    /// They expire a minute after the tests' time.
    const CLAIMS: &str =
        r#""iss": "https://oidc.example.com/id/1", "sub": "ann", "aud": ["sts", "b"], "exp": 1440938220"#;

    fn trust(actions: &str, condition: &str) -> String {
        format!(
            r#"{{"Version": "2012-10-17", "Statement": {{"Effect": "Allow", "Action": [{actions}],
                "Principal": {{"Federated": "arn:aws:iam::{OWNER}:oidc-provider/{PROVIDER}"}},
                "Condition": {{{condition}}}}}}}"#
        )
    }

    async fn assume(cluster: &Cluster, token: String) -> Result<AssumeRoleWithWebIdentityResponse, String> {
        let request = AssumeRoleWithWebIdentityRequest {
            role_arn: Some(ROLE.to_owned()),
            role_session_name: Some("s1".to_owned()),
            web_identity_token: Some(token),
            ..AssumeRoleWithWebIdentityRequest::default()
        };
        cluster.run_as(&Caller::anonymous(), run, request).await
    }

    async fn cluster(trust: &str) -> Cluster {
        let cluster = Cluster::production().await;
        cluster.put_role(OWNER, "deploy", trust);
        cluster.put_provider(OWNER, PROVIDER);
        cluster.put_provider(OWNER, "silent.example.com");
        cluster
    }

    #[tokio::test]
    async fn a_token_of_a_trusted_provider_gives_the_roles_rights() {
        let cluster = cluster(&trust(r#""sts:AssumeRoleWithWebIdentity""#, "")).await;
        let response = assume(&cluster, web_token(&format!("{{{CLAIMS}}}"))).await.expect("a session");
        let provider = format!("arn:aws:iam::{OWNER}:oidc-provider/{PROVIDER}");
        assert_eq!(
            (response.provider.as_deref(), response.audience.as_deref()),
            (Some(provider.as_str()), Some("sts"))
        );
        assert_eq!(response.subject_from_web_identity_token.as_deref(), Some("ann"));
        let session = cluster.session(response.credentials.clone()).expect("the session is valid");
        assert_eq!(session.arn, "arn:aws:sts::111122223333:assumed-role/deploy/s1");
        assert_eq!(session.session.and_then(|session| session.provider), Some(provider));
        cluster.delete_role(OWNER, "deploy");
        assert_eq!(cluster.session(response.credentials), None);
    }

    #[tokio::test]
    async fn the_request_or_the_token_names_the_session() {
        let cluster = cluster(&trust(r#""sts:*""#, "")).await;
        for (requested, claimed, expected) in [
            (None, Some("ann"), Ok("ann")),
            (Some("ann"), Some("ann"), Ok("ann")),
            (Some("bob"), Some("ann"), Ok("bob")),
            (None, Some("a/b"), Err("The claim role_session_name is not a valid session name")),
            (None, None, Err("The request needs RoleSessionName, or a token with the claim role_session_name.")),
        ] {
            let claim = claimed.map(|name| format!(r#", "https://aws.amazon.com/role_session_name": "{name}""#));
            let request = AssumeRoleWithWebIdentityRequest {
                role_arn: Some(ROLE.to_owned()),
                role_session_name: requested.map(str::to_owned),
                web_identity_token: Some(web_token(&format!("{{{CLAIMS}{}}}", claim.unwrap_or_default()))),
                ..AssumeRoleWithWebIdentityRequest::default()
            };
            let response = cluster.run_as(&Caller::anonymous(), run, request).await;
            let arn = response.map(|response| response.assumed_role_user.and_then(|user| user.arn).expect("given"));
            let expected = expected.map(|name| format!("arn:aws:sts::{OWNER}:assumed-role/deploy/{name}"));
            assert_eq!(arn, expected.map_err(str::to_owned));
        }
    }

    #[tokio::test]
    async fn the_request_has_to_name_a_role() {
        let cluster = cluster(&trust(r#""sts:*""#, "")).await;
        for arn in ["deploy-deploy-deploy", "arn:aws:iam:::role/deploy", "arn:aws:iam::111122223333:oidc-provider/a"] {
            let request = AssumeRoleWithWebIdentityRequest {
                role_arn: Some(arn.to_owned()),
                role_session_name: Some("s1".to_owned()),
                web_identity_token: Some(web_token(&format!("{{{CLAIMS}}}"))),
                ..AssumeRoleWithWebIdentityRequest::default()
            };
            let rejected = cluster.run_as(&Caller::anonymous(), run, request).await.map(drop);
            assert_eq!(rejected, Err("Request ARN is invalid".to_owned()), "{arn}");
        }
    }

    #[tokio::test]
    async fn the_trust_policy_decides_by_claims() {
        const ASSUME: &str = r#""sts:AssumeRoleWithWebIdentity""#;
        const ALL: &str = r#""sts:*""#;
        let tagged = format!(r#"{CLAIMS}, "https://aws.amazon.com/tags": {{"principal_tags": {{"team": ["a"]}}}}"#);
        let named = format!(r#"{CLAIMS}, "https://aws.amazon.com/source_identity": "ann""#);
        let string_equals = |key: &str, value: &str| format!(r#""ForAnyValue:StringEquals": {{"{key}": "{value}"}}"#);
        for (actions, condition, claims, allowed) in [
            (ASSUME, string_equals("oidc.example.com/id/1:sub", "ann"), CLAIMS, true),
            (ASSUME, string_equals("OIDC.example.com/id/1:Sub", "ann"), CLAIMS, true),
            (ASSUME, string_equals("oidc.example.com/id/1:sub", "bob"), CLAIMS, false),
            (ASSUME, string_equals("oidc.example.com/id/2:sub", "ann"), CLAIMS, false),
            (ASSUME, string_equals("oidc.example.com/id/1:aud", "b"), CLAIMS, true),
            (ASSUME, string_equals("sts:RoleSessionName", "s1"), CLAIMS, true),
            (r#""sts:AssumeRole""#, String::new(), CLAIMS, false),
            (ASSUME, String::new(), &tagged, false),
            (ALL, string_equals("aws:RequestTag/team", "a"), &tagged, true),
            (ASSUME, String::new(), &named, false),
            (ALL, string_equals("sts:SourceIdentity", "ann"), &named, true),
        ] {
            let response =
                assume(&cluster(&trust(actions, &condition)).await, web_token(&format!("{{{claims}}}"))).await;
            let denied = "Not authorized to perform sts:AssumeRoleWithWebIdentity".to_owned();
            assert_eq!(
                response.map(drop),
                if allowed { Ok(()) } else { Err(denied) },
                "{actions} {condition} {claims}"
            );
        }
    }

    #[tokio::test]
    async fn other_tokens_are_rejected() {
        let cluster = cluster(&trust(r#""sts:*""#, "")).await;
        let token = |from: &str, to: &str| web_token(&format!("{{{}}}", CLAIMS.replace(from, to)));
        let good = token("", "");
        let (head, signature) = good.rsplit_once('.').expect("a token");
        let other = token("ann", "bob");
        let (other_head, _) = other.rsplit_once('.').expect("a token");
        assert_ne!(head, other_head);
        for (token, expected) in [
            ("token".to_owned(), "The ID Token provided is not a valid JWT."),
            (format!("{other_head}.{signature}"), "Token signature invalid"),
            (token("1440938220", "1440937860"), "Token expired: current date/time 1440938160 must be before"),
            (token("\"exp\"", "\"nbf\": 1440938221, \"exp\""), "The token is not valid yet."),
            (token("[\"sts\", \"b\"]", "\"b\""), "Incorrect token audience"),
            (token("\"exp\"", "\"azp\": \"b\", \"exp\""), "Incorrect token audience"),
            (
                token("id/1", "id/2"),
                "No OpenIDConnect provider found in your account for https://oidc.example.com/id/2",
            ),
            (token("https", "http"), "No OpenIDConnect provider found"),
            (token("https://oidc.example.com/id/1", "kubernetes/serviceaccount"), "Issuer must be a valid URL"),
            (token("\"aud\": [\"sts\", \"b\"], ", ""), "Missing a required claim: aud"),
            (token("oidc.example.com/id/1", "silent.example.com"), "Couldn't retrieve the keys"),
        ] {
            let rejected = assume(&cluster, token).await.expect_err(expected);
            assert!(rejected.starts_with(expected), "{rejected}");
        }
    }
}
