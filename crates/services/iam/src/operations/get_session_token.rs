//! STS GetSessionToken: temporary credentials for the calling user or root user. It requires no permission. The
//! credentials end when the access key that requested them is disabled or deleted. With a code of an MFA device, they also satisfy
//! policies that ask for MFA.
//!
//! <https://docs.aws.amazon.com/STS/latest/APIReference/API_GetSessionToken.html>

use crate::limits::ROOT_SESSION_SECONDS_MAX;
use crate::tables::{SessionClaims, SessionKind};
use crate::{Iam, IamError, session_origin};
use access::{CallerKind, credential_stands};
use operation::Call;
use proto::sts::v1::{GetSessionTokenRequest, GetSessionTokenResponse};
use state_machine::{Timestamp, View};
use std::sync::Arc;

const SECONDS_DEFAULT: u32 = 43_200;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: GetSessionTokenRequest,
) -> Result<GetSessionTokenResponse, IamError> {
    let caller = &*call.caller;
    let kind = match (&caller.kind, &caller.session) {
        (CallerKind::User, None) => SessionKind::User,
        (CallerKind::Root, None) => SessionKind::Root,
        (CallerKind::DevRoot, None) => SessionKind::DevRoot,
        _ => return Err(IamError::NotForCaller { reason: "Cannot call GetSessionToken with session credentials" }),
    };

    let respond = |view: &dyn View, mfa_at: Option<Timestamp>| {
        // No authorization follows, so this is the only check that the access key is still valid in this view.
        credential_stands(&*iam.identities, view, caller).map_err(IamError::of_credential)?;
        let claims = SessionClaims {
            kind: kind.into(),
            account: caller.account.to_string(),
            arn: caller.arn.clone(),
            user_id: caller.user_id.clone(),
            mfa_at: mfa_at.map_or(0, |at| at.as_millis()),
            origin: session_origin::of_session(view, caller),
            ..SessionClaims::default()
        };
        let seconds = session_seconds(&caller.kind, request.duration_seconds);
        let issued = iam.issue(&call, seconds, request.minimum_session_token_size, claims)?;
        Ok(GetSessionTokenResponse {
            credentials: Some(issued.credentials),
            session_token_utilization: issued.token_utilization,
            session_token_size: issued.token_size,
        })
    };
    iam.with_mfa(&call, request.serial_number, request.token_code, respond).await
}

/// The duration of a session of a user or root user, in seconds. For a root user it is at most an hour.
pub(super) fn session_seconds(kind: &CallerKind, requested: Option<i32>) -> u32 {
    let seconds = requested.and_then(|requested| u32::try_from(requested).ok()).unwrap_or(SECONDS_DEFAULT);
    if *kind == CallerKind::User { seconds } else { seconds.min(ROOT_SESSION_SECONDS_MAX) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::CredentialStatus;
    use crate::testing::{ALLOW_ALL, Cluster, NOW, account, call};
    use access::Caller;

    const OWNER: &str = "111122223333";

    fn lifetime_seconds(caller: &Caller) -> u64 {
        let session = caller.session.as_ref().expect("a session");
        (session.expires_at.as_millis() - NOW.as_millis()) / 1000
    }

    #[tokio::test]
    async fn a_session_is_whom_it_was_made_for_and_makes_no_other_one() {
        let cluster = Cluster::development().await;
        let root = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential").access_key_id;
        let root_caller = |kind, id: &str| (*call(kind, OWNER, id).caller).clone();
        for (caller, requested, expected) in [
            (cluster.put_user(OWNER, "ann", ALLOW_ALL), None, 43_200),
            (cluster.put_user(OWNER, "bob", ALLOW_ALL), Some(900), 900),
            (root_caller(CallerKind::Root, root.as_str()), None, 3_600),
            (root_caller(CallerKind::DevRoot, "test"), Some(129_600), 3_600),
        ] {
            let request = GetSessionTokenRequest { duration_seconds: requested, ..Default::default() };
            let response = cluster.run_as(&caller, run, request.clone()).await.expect("credentials");
            let session = cluster.session(response.credentials).expect("the credentials are valid");
            assert_eq!((&session.kind, &session.arn, &session.user_id), (&caller.kind, &caller.arn, &caller.user_id));
            assert_eq!(lifetime_seconds(&session), expected, "{caller:?}");
            let again = cluster.run_as(&session, run, request).await.map(drop);
            assert_eq!(again, Err("Cannot call GetSessionToken with session credentials".to_owned()));
        }
    }

    #[tokio::test]
    async fn a_session_ends_with_the_access_key_that_asked_for_it() {
        let cluster = Cluster::production().await;
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        let response = cluster.run_as(&ann, run, GetSessionTokenRequest::default()).await.expect("credentials");
        assert!(cluster.session(response.credentials.clone()).is_some());
        let off = CredentialStatus::Inactive;
        cluster.iam.set_credential_status(&account(OWNER), &ann.access_key_id, off).await.expect("switched off");
        assert_eq!(cluster.session(response.credentials), None);
        let rejected = cluster.run_as(&ann, run, GetSessionTokenRequest::default()).await.map(drop);
        assert_eq!(rejected, Err("The security token included in the request is invalid.".to_owned()));
    }

    #[tokio::test]
    async fn a_token_is_as_long_as_its_request_wants_it() {
        let cluster = Cluster::production().await;
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        for minimum_size in [0, 600, 601, 602, 603, 4_000, 4_096] {
            let request =
                GetSessionTokenRequest { minimum_session_token_size: Some(minimum_size), ..Default::default() };
            let response = cluster.run_as(&ann, run, request).await.expect("credentials");
            let size = response.session_token_size.expect("its size");
            assert!(
                size >= minimum_size && (minimum_size == 0 || size < minimum_size + 12),
                "{size} for {minimum_size}"
            );
            assert!(cluster.session(response.credentials).is_some());
        }
    }

    #[tokio::test]
    async fn a_code_without_a_device_is_rejected() {
        let cluster = Cluster::production().await;
        let ann = cluster.put_user(OWNER, "ann", ALLOW_ALL);
        let request = GetSessionTokenRequest { token_code: Some("123456".to_owned()), ..Default::default() };
        let rejected = cluster.run_as(&ann, run, request).await.expect_err("no device is named");
        assert!(rejected.starts_with("MultiFactorAuthentication failed"), "{rejected}");
    }
}
