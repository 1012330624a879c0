//! STS AssumeRole: temporary credentials with the permissions of a role. The role's trust policy must allow it. If the
//! trust policy names only the caller's account, the caller's own policies must allow it too.
//!
//! <https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html>,
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_session-tags.html>

use crate::assumable_role::AssumableRole;
use crate::limits::CHAINED_SESSION_SECONDS_MAX;
use crate::session::session_tags;
use crate::tables::{SessionClaims, Tag};
use crate::{Iam, IamError, session_origin};
use access::{CallerKind, Session};
use operation::{Call, Conditions, one, tag};
use proto::sts::v1::{AssumeRoleRequest, AssumeRoleResponse};
use state_machine::{Timestamp, View};
use std::borrow::Cow;
use std::sync::Arc;

pub(crate) async fn run(iam: Arc<Iam>, call: Call, request: AssumeRoleRequest) -> Result<AssumeRoleResponse, IamError> {
    let serial_number = request.serial_number.clone();
    let code = request.token_code.clone();
    let respond = |view: &dyn View, mfa_at| assume(&iam, view, &call, request.clone(), mfa_at);
    iam.with_mfa(&call, serial_number, code, respond).await
}

/// The session, if the caller may assume the role. `mfa_at` is the time at which the code in the request was accepted.
fn assume(
    iam: &Iam,
    view: &dyn View,
    call: &Call,
    request: AssumeRoleRequest,
    mfa_at: Option<Timestamp>,
) -> Result<AssumeRoleResponse, IamError> {
    if !request.provided_contexts.is_empty() {
        return Err(IamError::Validation { reason: "ProvidedContexts are not supported.".to_owned() });
    }
    let caller = &*call.caller;
    match &caller.kind {
        CallerKind::Root => {
            return Err(IamError::NotForCaller { reason: "Roles may not be assumed by root accounts." });
        }
        CallerKind::FederatedUser { .. } => {
            return Err(IamError::NotForCaller { reason: "Cannot call AssumeRole with federated user credentials" });
        }
        _ => {}
    }

    let session_name = request.role_session_name.unwrap_or_default();
    let caller_session = caller.session.as_ref();
    let requested = session_tags(request.tags)?;
    let (tags, transitive) = with_inherited(&requested, request.transitive_tag_keys, caller_session)?;
    let source_identity = source_identity(request.source_identity, caller_session)?;
    let mfa_age_seconds = mfa_at.map(|at| call.received_at.millis_since(at) / 1_000);
    let role = AssumableRole::find(view, &iam.identities.partition, request.role_arn)?;

    let conditions = |key: &str| match key {
        "sts:ExternalId" => request.external_id.clone().and_then(one),
        "sts:RoleSessionName" => one(&session_name),
        "sts:SourceIdentity" => source_identity.clone().and_then(one),
        "sts:TransitiveTagKeys" => Some(transitive.clone()),
        "aws:MultiFactorAuthPresent" if mfa_at.is_some() => one(true),
        "aws:MultiFactorAuthAge" if mfa_at.is_some() => mfa_age_seconds.and_then(one),
        _ => tag::condition(&requested, key),
    };
    let check = |action| role.check(iam, view, call, action, Conditions::of(&conditions));
    check("sts:AssumeRole")?;
    if !tags.is_empty() {
        check("sts:TagSession")?;
    }
    if source_identity.is_some() {
        check("sts:SetSourceIdentity")?;
    }

    let mut seconds = role.session_seconds(request.duration_seconds)?;
    // AWS counts all temporary credentials as role chaining, also those of GetSessionToken.
    if caller_session.is_some() && seconds > CHAINED_SESSION_SECONDS_MAX {
        let reason =
            "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining";
        return Err(IamError::Validation { reason: reason.to_owned() });
    }

    let mut claims = SessionClaims {
        tags,
        transitive_tag_keys: transitive,
        source_identity: source_identity.clone().unwrap_or_default(),
        // The code in the request is for the role's trust policy only. The new session has the MFA of the caller's session.
        mfa_at: caller_session.and_then(|session| session.mfa_at).map_or(0, |at| at.as_millis()),
        // Otherwise a provider's user could escape a Deny on a claim by assuming another role.
        provider_claims: caller_session.and_then(Session::known_claims).map(Cow::into_owned),
        origin: session_origin::of_session(view, caller),
        ..SessionClaims::default()
    };
    // A chained session is revoked together with the caller's. If the chain began with a sign-in, that limits it, too.
    if let Some(latest_expiry) = claims.inherit(view, caller)? {
        let seconds_left = latest_expiry.as_secs().saturating_sub(call.received_at.as_secs());
        seconds = seconds.min(seconds_left.try_into().unwrap_or(u32::MAX));
    }
    claims.limit(view, &role.account, request.policy, request.policy_arns)?;

    let user = role.user(&session_name);
    let issued = role.issue(iam, call, seconds, request.minimum_session_token_size, &user, claims)?;
    Ok(AssumeRoleResponse {
        credentials: Some(issued.credentials),
        assumed_role_user: Some(user),
        packed_policy_size: issued.packed_policy_size,
        source_identity,
        session_token_utilization: issued.token_utilization,
        session_token_size: issued.token_size,
    })
}

/// The tags of the new session, and the keys of the transitive ones: those of the request, and those inherited from the
/// caller's session.
fn with_inherited(
    requested: &[Tag],
    mut transitive: Vec<String>,
    caller_session: Option<&Session>,
) -> Result<(Vec<Tag>, Vec<String>), IamError> {
    if !transitive.iter().all(|key| has_tag(requested, key)) {
        let reason = "The specified transitive tag key must be included in the requested tags.";
        return Err(IamError::InvalidParameter { reason });
    }

    let mut tags = requested.to_vec();
    let Some(session) = caller_session else { return Ok((tags, transitive)) };
    for key in &session.transitive_tag_keys {
        if has_tag(requested, key) {
            let reason = "One of the specified transitive tag keys can't be set because it conflicts with a transitive tag \
                          key from the calling session.";
            return Err(IamError::InvalidParameter { reason });
        }
        let inherited = session.tags.iter().filter(|(own, _)| own.eq_ignore_ascii_case(key));
        tags.extend(inherited.map(|(key, value)| Tag { key: key.clone(), value: value.clone() }));
        transitive.push(key.clone());
    }
    Ok((tags, transitive))
}

fn has_tag(tags: &[Tag], key: &str) -> bool {
    tags.iter().any(|tag| tag.key.eq_ignore_ascii_case(key))
}

/// The source identity of the new session. Once set, it cannot change in later sessions of the chain.
fn source_identity(requested: Option<String>, caller_session: Option<&Session>) -> Result<Option<String>, IamError> {
    let Some(inherited) = caller_session.and_then(|session| session.source_identity.clone()) else {
        return Ok(requested);
    };
    if requested.is_some_and(|requested| requested != inherited) {
        return Err(IamError::NotForCaller { reason: "The source identity of a session cannot be changed." });
    }
    Ok(Some(inherited))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{ALLOW_ALL, Cluster};
    use access::Caller;
    use proto::sts::v1::PolicyDescriptorType;

    type Change = fn(&mut AssumeRoleRequest);

    const OWNER: &str = "111122223333";
    const OTHER: &str = "444455556666";
    const ROLE: &str = "arn:aws:iam::111122223333:role/deploy";

    /// A trust policy with this principal, these actions and this condition.
    fn trust(principal: &str, actions: &str, condition: &str) -> String {
        format!(
            r#"{{"Version": "2012-10-17", "Statement": {{"Effect": "Allow", "Principal": {{"AWS": "{principal}"}},
                "Action": [{actions}], "Condition": {{{condition}}}}}}}"#
        )
    }

    fn request(change: impl FnOnce(&mut AssumeRoleRequest)) -> AssumeRoleRequest {
        let mut request = AssumeRoleRequest {
            role_arn: Some(ROLE.to_owned()),
            role_session_name: Some("s1".to_owned()),
            ..AssumeRoleRequest::default()
        };
        change(&mut request);
        request
    }

    fn tag_of(key: &str, value: &str) -> proto::sts::v1::Tag {
        proto::sts::v1::Tag { key: Some(key.to_owned()), value: Some(value.to_owned()) }
    }

    fn denied(caller: &Caller, action: &str, role: &str) -> String {
        format!("User: {} is not authorized to perform: {action} on resource: {role}", caller.arn)
    }

    #[tokio::test]
    async fn the_role_has_to_trust_the_caller_and_an_account_has_to_allow_it_too() {
        const ASSUME: &str = r#""sts:AssumeRole""#;
        const KMS_ONLY: &str =
            r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "kms:*", "Resource": "*"}}"#;
        let external = r#""StringEquals": {"sts:ExternalId": "e1"}"#;
        let named = r#""StringLike": {"sts:RoleSessionName": "s?"}"#;
        let user = |owner: &str| format!("arn:aws:iam::{owner}:user/ann");
        for (principal, condition, caller, policy, allowed) in [
            (OWNER, "", OWNER, ALLOW_ALL, true),
            (OWNER, "", OWNER, KMS_ONLY, false),
            (OWNER, "", OTHER, ALLOW_ALL, false),
            (&user(OWNER), "", OWNER, KMS_ONLY, true),
            (OTHER, "", OTHER, ALLOW_ALL, true),
            (&user(OTHER), "", OTHER, ALLOW_ALL, true),
            (&user(OTHER), "", OTHER, KMS_ONLY, false),
            (OWNER, external, OWNER, ALLOW_ALL, true),
            (OWNER, named, OWNER, ALLOW_ALL, true),
            (OWNER, r#""StringEquals": {"sts:ExternalId": "e2"}"#, OWNER, ALLOW_ALL, false),
            (OWNER, r#""StringEquals": {"sts:RoleSessionName": "s2"}"#, OWNER, ALLOW_ALL, false),
        ] {
            let cluster = Cluster::production().await;
            cluster.put_role(OWNER, "deploy", &trust(principal, ASSUME, condition));
            let ann = cluster.put_user(caller, "ann", policy);
            let response =
                cluster.run_as(&ann, run, request(|request| request.external_id = Some("e1".to_owned()))).await;
            let expected = if allowed { Ok(()) } else { Err(denied(&ann, "sts:AssumeRole", ROLE)) };
            assert_eq!(response.map(drop), expected, "{principal} {condition} {caller} {policy}");
        }
    }

    #[tokio::test]
    async fn who_may_not_assume_a_role_does_not_learn_whether_it_exists() {
        let cluster = Cluster::production().await;
        cluster.put_role(OWNER, "deploy", &trust(OWNER, r#""sts:AssumeRole""#, ""));
        for owner in [OWNER, OTHER] {
            let ann = cluster.put_user(owner, "ann", ALLOW_ALL);
            for (arn_prefix, role) in [
                ("aws:iam:", "role/none"),
                ("aws:iam:", "role/path/deploy"),
                // Policies that deny a role use its exact ARN.
                ("aws:iam:", "role/Deploy"),
                ("aws-cn:iam:", "role/deploy"),
                ("aws:iam:us-east-1", "role/deploy"),
                ("aws:iam:", "user/ann"),
                ("aws:sts:", "assumed-role/deploy/s1"),
            ] {
                let role = format!("arn:{arn_prefix}:{OWNER}:{role}");
                let response =
                    cluster.run_as(&ann, run, request(|request| request.role_arn = Some(role.clone()))).await;
                assert_eq!(response.map(drop), Err(denied(&ann, "sts:AssumeRole", &role)));
            }
        }
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        for role in ["arn:aws:kms::111122223333:role/deploy", "deploy-deploy-deploy"] {
            let response = cluster.run_as(&ann, run, request(|request| request.role_arn = Some(role.to_owned()))).await;
            assert_eq!(response.map(drop), Err(format!("{role} is invalid")));
        }
    }

    #[tokio::test]
    async fn a_session_is_the_roles_and_ends_with_it() {
        let cluster = Cluster::development().await;
        cluster.put_role(OWNER, "deploy", &trust(OWNER, r#""sts:*""#, ""));
        let response = cluster.run(OWNER, run, request(|_| ())).await.expect("a development cluster's root may");
        let user = response.assumed_role_user.expect("the assumed role user");
        assert_eq!(user.assumed_role_id.as_deref(), Some("AROADEPLOY:s1"));
        assert_eq!(user.arn.as_deref(), Some("arn:aws:sts::111122223333:assumed-role/deploy/s1"));
        let session = cluster.session(response.credentials.clone()).expect("the session is valid");
        assert_eq!((Some(session.arn), session.kind), (user.arn, CallerKind::Role { role: ROLE.to_owned() }));
        cluster.delete_role(OWNER, "deploy");
        assert_eq!(cluster.session(response.credentials), None);
    }

    #[tokio::test]
    async fn a_root_assumes_no_role() {
        let cluster = Cluster::production().await;
        cluster.put_role(OWNER, "deploy", &trust(OWNER, r#""sts:*""#, ""));
        let root = crate::testing::call(CallerKind::Root, OWNER, "AKIA").caller;
        let rejected = cluster.run_as(&root, run, request(|_| ())).await.map(drop);
        assert_eq!(rejected, Err("Roles may not be assumed by root accounts.".to_owned()));
    }

    #[tokio::test]
    async fn tags_and_source_identity_need_permissions_of_their_own() {
        for (actions, expected) in [
            (r#""sts:AssumeRole""#, Some("sts:TagSession")),
            (r#""sts:AssumeRole", "sts:TagSession""#, Some("sts:SetSourceIdentity")),
            (r#""sts:AssumeRole", "sts:TagSession", "sts:SetSourceIdentity""#, None),
        ] {
            let cluster = Cluster::production().await;
            let condition = r#""StringEquals": {"aws:RequestTag/team": "a", "sts:SourceIdentity": "ann"}"#;
            cluster.put_role(OWNER, "deploy", &trust(OWNER, actions, condition));
            let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
            let change = |request: &mut AssumeRoleRequest| {
                request.tags = vec![tag_of("Team", "a")];
                request.source_identity = Some("ann".to_owned());
            };
            let response = cluster.run_as(&ann, run, request(change)).await;
            let expected = expected.map_or(Ok(()), |action| Err(denied(&ann, action, ROLE)));
            assert_eq!(response.map(drop), expected, "{actions}");
        }
    }

    #[tokio::test]
    async fn a_chain_of_roles_keeps_transitive_tags_and_source_identity_for_an_hour() {
        let cluster = Cluster::production().await;
        for role in ["deploy", "second"] {
            cluster.put_role(OWNER, role, &trust(OWNER, r#""sts:*""#, ""));
        }
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        let first = request(|request| {
            request.tags = vec![tag_of("team", "a"), tag_of("own", "b")];
            request.transitive_tag_keys = vec!["Team".to_owned()];
            request.source_identity = Some("ann".to_owned());
            request.duration_seconds = Some(7_200);
        });
        let response = cluster.run_as(&ann, run, first).await.expect("a session");
        let session = cluster.session(response.credentials).expect("the session is valid");
        let second = |change: fn(&mut AssumeRoleRequest)| {
            request(|request| {
                request.role_arn = Some(format!("arn:aws:iam::{OWNER}:role/second"));
                change(request);
            })
        };
        let response = cluster.run_as(&session, run, second(|_| ())).await.expect("a session");
        assert_eq!(response.source_identity.as_deref(), Some("ann"));
        let next =
            cluster.session(response.credentials).and_then(|caller| caller.session).expect("the session is valid");
        assert_eq!(next.tags, [("team".to_owned(), "a".to_owned())]);
        assert_eq!(next.transitive_tag_keys, ["Team"]);
        // The second session cannot last longer than an hour, or override what it inherits.
        let error_of =
            async |change: Change| cluster.run_as(&session, run, second(change)).await.expect_err("rejected");
        assert_eq!(
            error_of(|request| request.duration_seconds = Some(3_601)).await,
            "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining"
        );
        assert_eq!(
            error_of(|request| request.tags = vec![tag_of("TEAM", "b")]).await,
            "One of the specified transitive tag keys can't be set because it conflicts with a transitive tag key \
             from the calling session."
        );
        assert_eq!(
            error_of(|request| request.source_identity = Some("bob".to_owned())).await,
            "The source identity of a session cannot be changed."
        );
    }

    #[tokio::test]
    async fn requests_are_held_to_the_role_and_to_the_size_of_a_token() {
        let cluster = Cluster::production().await;
        cluster.put_role(OWNER, "deploy", &trust(OWNER, r#""sts:*""#, ""));
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        let policy = |arn: &str| PolicyDescriptorType { arn: Some(arn.to_owned()) };
        let admin = "arn:aws:iam::aws:policy/AdministratorAccess";
        // A request, and its PackedPolicySize in percent or its error.
        for (asked, expected) in [
            (request(|request| request.duration_seconds = Some(7_200)), Ok(None)),
            (request(|request| request.policy = Some(ALLOW_ALL.to_owned())), Ok(Some(3))),
            (request(|request| request.policy_arns = vec![policy(admin)]), Ok(Some(1))),
            (
                request(|request| request.duration_seconds = Some(7_201)),
                Err("The requested DurationSeconds exceeds the MaxSessionDuration set for this role."),
            ),
            (request(|request| request.policy = Some("{}".to_owned())), Err("Syntax errors in policy.")),
            (
                request(|request| request.policy_arns = vec![policy("arn:aws:iam::444455556666:policy/p")]),
                Err("The managed policy arn:aws:iam::444455556666:policy/p does not exist."),
            ),
            (
                request(|request| request.policy_arns = vec![policy(admin); 11]),
                Err(
                    "1 validation error detected: Value at 'policyArns' failed to satisfy constraint: Member must have \
                     length less than or equal to 10",
                ),
            ),
            (
                request(|request| request.policy = Some(ALLOW_ALL.to_owned() + &" ".repeat(4_000))),
                Err("Packed policy consumes 146% of allotted space, please use smaller policy."),
            ),
            (
                request(|request| request.transitive_tag_keys = vec!["none".to_owned()]),
                Err("The specified transitive tag key must be included in the requested tags."),
            ),
        ] {
            let response = cluster.run_as(&ann, run, asked.clone()).await;
            assert_eq!(
                response.map(|response| response.packed_policy_size),
                expected.map_err(str::to_owned),
                "{asked:?}"
            );
        }
        let tags = (0..15).map(|n| tag_of(&n.to_string(), &"v".repeat(256))).collect();
        let rejected =
            cluster.run_as(&ann, run, request(|request| request.tags = tags)).await.expect_err("15 long tags");
        assert!(rejected.starts_with("Packed size of session tags consumes 1"), "{rejected}");
    }

    #[tokio::test]
    async fn a_token_without_an_origin_passes_none_on() {
        let cluster = Cluster::production().await;
        cluster.put_role(OWNER, "deploy", &trust("*", r#""sts:*""#, ""));
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        let assume = async |caller: &Caller| {
            let response = cluster.run_as(caller, run, request(|_| ())).await.expect("a session");
            cluster.session(response.credentials).expect("the session is valid")
        };

        let first = assume(&ann).await;
        assert_eq!(assume(&first).await.origin(), Some(ann.user_id.as_str()));
        assert_eq!(assume(&Caller { inherited_origin: None, ..first }).await.origin(), None);
    }

    #[tokio::test]
    async fn a_sessions_policies_limit_it() {
        let cluster = Cluster::production().await;
        cluster.put_role(OWNER, "deploy", &trust(OWNER, r#""sts:*""#, ""));
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        for (policy, expected) in [(None, None), (Some(ALLOW_ALL.to_owned()), Some(1))] {
            let response =
                cluster.run_as(&ann, run, request(|request| request.policy = policy)).await.expect("a session");
            let session =
                cluster.session(response.credentials).and_then(|caller| caller.session).expect("the session is valid");
            assert_eq!(session.policies.map(|policies| policies.len()), expected);
        }
    }
}
