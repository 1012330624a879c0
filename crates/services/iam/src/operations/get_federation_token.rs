//! STS GetFederationToken: temporary credentials that a user or root user requests for someone else. They have the
//! permissions that both the request's policies and the user's own policies allow.
//!
//! <https://docs.aws.amazon.com/STS/latest/APIReference/API_GetFederationToken.html>

use super::get_session_token::session_seconds;
use crate::session::session_tags;
use crate::tables::{SessionClaims, SessionKind};
use crate::{Iam, IamError, session_origin};
use operation::{Call, Conditions, Resource, ResourceArn, ResourceType, tag};
use proto::sts::v1::{FederatedUser, GetFederationTokenRequest, GetFederationTokenResponse};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: GetFederationTokenRequest,
) -> Result<GetFederationTokenResponse, IamError> {
    let caller = &*call.caller;
    if caller.session.is_some() {
        return Err(IamError::NotForCaller { reason: "Cannot call GetFederationToken with session credentials" });
    }

    let view = iam.host.read().await?;
    let account = &caller.account;
    let name = request.name.unwrap_or_default();
    let arn = ResourceArn::global(ResourceType::FederatedUser, &iam.identities.partition, account, &name);
    let tags = session_tags(request.tags)?;
    let seconds = session_seconds(&caller.kind, request.duration_seconds);

    let conditions = |key: &str| tag::condition(&tags, key);
    let check = |action| {
        let checked = iam.host.check(&*view, &call, action, Resource::untagged(&arn), Conditions::of(&conditions));
        checked.map_err(|denied| denied.without_reason())
    };
    check("sts:GetFederationToken")?;
    if !tags.is_empty() {
        check("sts:TagSession")?;
    }

    let user_id = format!("{account}:{name}");
    let mut claims = SessionClaims {
        kind: SessionKind::FederatedUser.into(),
        account: account.to_string(),
        arn: arn.to_string(),
        user_id: user_id.clone(),
        entity: caller.arn.clone(),
        tags,
        origin: session_origin::of_session(&*view, caller),
        ..SessionClaims::default()
    };
    claims.limit(&*view, account, request.policy, request.policy_arns)?;

    let issued = iam.issue(&call, seconds, request.minimum_session_token_size, claims)?;
    Ok(GetFederationTokenResponse {
        credentials: Some(issued.credentials),
        federated_user: Some(FederatedUser { federated_user_id: Some(user_id), arn: Some(arn.to_string()) }),
        packed_policy_size: issued.packed_policy_size,
        session_token_utilization: issued.token_utilization,
        session_token_size: issued.token_size,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{ALLOW_ALL, Cluster};
    use access::Directory as _;
    use operation::Conditions;

    const OWNER: &str = "111122223333";

    fn request(policy: Option<&str>) -> GetFederationTokenRequest {
        let name = Some("visitor".to_owned());
        let policy = policy.map(str::to_owned);
        GetFederationTokenRequest { name, policy, ..GetFederationTokenRequest::default() }
    }

    #[tokio::test]
    async fn a_federated_user_has_the_rights_that_its_policies_and_its_users_share() {
        let allow_sts_and =
            |action: &str| ALLOW_ALL.replace(r#""Action": "*""#, &format!(r#""Action": ["{action}", "sts:*"]"#));
        let encrypt = allow_sts_and("kms:Encrypt");
        let decrypt = allow_sts_and("kms:Decrypt");
        let cluster = Cluster::production().await;
        let region = crate::testing::region();
        let key = ResourceArn::new(operation::ResourceType::Key, &region, &crate::testing::account(OWNER), "k");
        for (user_policy, policy, allowed) in [
            (ALLOW_ALL, Some(ALLOW_ALL), true),
            (ALLOW_ALL, Some(encrypt.as_str()), true),
            (ALLOW_ALL, Some(&decrypt), false),
            (&decrypt, Some(ALLOW_ALL), false),
            (ALLOW_ALL, None, false),
        ] {
            let ann = cluster.put_user(OWNER, "ann", user_policy);
            let response = cluster.run_as(&ann, run, request(policy)).await.expect("credentials");
            assert_eq!(
                response.federated_user.and_then(|user| user.federated_user_id).as_deref(),
                Some("111122223333:visitor")
            );
            let visitor = cluster.session(response.credentials).expect("the credentials are valid");
            assert_eq!(visitor.arn, "arn:aws:sts::111122223333:federated-user/visitor");
            assert!(cluster.iam.identities.rights(&*cluster.view(), &visitor).is_some());
            let mut call = crate::testing::call(access::CallerKind::Root, OWNER, "");
            call.caller = Arc::new(visitor);
            let checked = cluster.iam.host.check(
                &*cluster.view(),
                &call,
                "kms:Encrypt",
                Resource::untagged(&key),
                Conditions::NONE,
            );
            assert_eq!(checked.is_ok(), allowed, "{user_policy} {policy:?}");
        }
    }

    #[tokio::test]
    async fn it_takes_a_permission_and_no_session() {
        let cluster = Cluster::production().await;
        let ann = cluster.put_user(OWNER, "ann", &ALLOW_ALL.replace(r#""Action": "*""#, r#""Action": "kms:*""#));
        let denied = "User: arn:aws:iam::111122223333:user/ann is not authorized to perform: sts:GetFederationToken on \
                      resource: arn:aws:sts::111122223333:federated-user/visitor";
        assert_eq!(cluster.run_as(&ann, run, request(None)).await.map(drop), Err(denied.to_owned()));
        let bob = cluster.put_user(OWNER, "bob", ALLOW_ALL);
        let response = cluster.run_as(&bob, run, request(Some(ALLOW_ALL))).await.expect("credentials");
        let visitor = cluster.session(response.credentials).expect("the credentials are valid");
        let rejected = cluster.run_as(&visitor, run, request(None)).await.map(drop);
        assert_eq!(rejected, Err("Cannot call GetFederationToken with session credentials".to_owned()));
    }
}
