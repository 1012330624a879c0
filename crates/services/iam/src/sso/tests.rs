//! Single sign-on, sign-out and revocation. The fake provider returns the callback string as its ID token.

use super::{flow, provider, sessions};
use crate::operations::{assume_role, delete_open_id_connect_provider};
use crate::testing::{Cluster, PROVIDER, web_token};
use access::Caller;
use proto::iam::v1::DeleteOpenIdConnectProviderRequest;
use proto::sign_in::v1::*;
use proto::sts::v1::{AssumeRoleRequest, Credentials};
use state_machine::feature_level;
use state_machine::testing::Local;
use state_machine::{Outcome, Proposal, Replica, Unavailable, View};
use std::sync::Arc;

const OWNER: &str = "111122223333";
const OTHER: &str = "444455556666";

fn role(account: &str, name: &str) -> Option<String> {
    Some(format!("arn:aws:iam::{account}:role/{name}"))
}

// A trust policy for the provider's users in `group`.
fn trust(account: &str, group: &str) -> String {
    format!(
        r#"{{"Version": "2012-10-17", "Statement": {{"Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity",
            "Principal": {{"Federated": "arn:aws:iam::{account}:oidc-provider/{PROVIDER}"}},
            "Condition": {{"ForAnyValue:StringEquals": {{"{PROVIDER}:groups": "{group}"}}}}}}}}"#
    )
}

async fn connect(cluster: &Cluster, client_id: &str) {
    let request = PutSignInProviderRequest {
        url: Some(format!("https://{PROVIDER}")),
        client_id: Some(client_id.to_owned()),
        client_secret: Some("the client's secret".to_owned()),
        ..Default::default()
    };
    cluster.run(OWNER, provider::put, request).await.expect("connected");
}

// A cluster with the client `c`. Each role trusts the group of its name, but `chained` trusts everybody.
async fn cluster() -> Cluster {
    let cluster = Cluster::development().await;
    for (account, name) in [(OWNER, "dev"), (OWNER, "ops"), (OTHER, "dev")] {
        cluster.put_provider(account, PROVIDER);
        cluster.put_role(account, name, &trust(account, name));
    }
    let chained =
        r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "sts:*", "Principal": {"AWS": "*"}}}"#;
    cluster.put_role(OTHER, "chained", chained);
    connect(&cluster, "c").await;
    cluster
}

// Runs a whole sign-in as Ann of the group `dev`, after replacing `from` by `to` in the claims of her ID token.
async fn finish(cluster: &Cluster, from: &str, to: &str) -> Result<FinishSignInResponse, String> {
    let claims = format!(
        r#"{{"iss": "https://{PROVIDER}", "aud": "c", "exp": 1440938220, "nonce": "n", "sub": "1", "email": "Ann@example.com",
            "groups": ["dev"]}}"#
    );
    let start = StartSignInRequest {
        account: Some(OWNER.to_owned()),
        url: Some(format!("https://{PROVIDER}")),
        redirect_uri: None,
    };
    let flow = cluster.run_as(&Caller::anonymous(), flow::start, start).await?.flow;
    let request = FinishSignInRequest { flow, callback: Some(web_token(&claims.replace(from, to))) };
    cluster.run_as(&Caller::anonymous(), flow::finish, request).await
}

/// Bob is another person. Every other name is an address of Ann.
async fn sign_in(cluster: &Cluster, name: &str) -> Option<String> {
    let subject = if name == "bob" { "2" } else { "1" };
    finish(cluster, r#""1", "email": "Ann"#, &format!(r#""{subject}", "email": "{name}"#))
        .await
        .expect("signed in")
        .sign_in_token
}

async fn assume(
    cluster: &Cluster,
    token: &Option<String>,
    role_arn: Option<String>,
) -> Result<Option<Credentials>, String> {
    let request = AssumeRoleWithSignInRequest { sign_in_token: token.clone(), role_arn };
    let AssumeRoleWithSignInResponse { access_key_id, secret_access_key, session_token, expiration, .. } =
        cluster.run_as(&Caller::anonymous(), sessions::assume_role, request).await?;
    Ok(Some(Credentials { access_key_id, secret_access_key, session_token, expiration }))
}

/// A sign-in token, its session, and a session in another account that follows from it.
struct Chain {
    token: Option<String>,
    session: Option<Credentials>,
    chained: Option<Credentials>,
}

/// Which parts of a [`Chain`] are still accepted.
#[derive(Debug, PartialEq)]
struct Validity {
    token: bool,
    session: bool,
    chained: bool,
}

const ALL_VALID: Validity = Validity { token: true, session: true, chained: true };
const ALL_ENDED: Validity = Validity { token: false, session: false, chained: false };

impl Chain {
    async fn new(cluster: &Cluster, name: &str) -> Self {
        let token = sign_in(cluster, name).await;
        let first = assume(cluster, &token, role(OWNER, "dev")).await.expect("a session");
        let caller = cluster.session(first.clone()).expect("the session is valid");
        let request = AssumeRoleRequest {
            role_arn: role(OTHER, "chained"),
            role_session_name: Some("s1".to_owned()),
            ..Default::default()
        };
        let second = cluster.run_as(&caller, assume_role::run, request).await.expect("a session").credentials;
        Self { token, session: first, chained: second }
    }

    async fn validity(&self, cluster: &Cluster) -> Validity {
        let session = cluster.session(self.session.clone()).is_some();
        let chained = cluster.session(self.chained.clone()).is_some();
        let refreshed = assume(cluster, &self.token, role(OWNER, "dev")).await;
        let token = refreshed.is_ok_and(|credentials| cluster.session(credentials).is_some());
        Validity { token, session, chained }
    }

    async fn end(&self, cluster: &Cluster) {
        let request = EndSignInRequest { sign_in_token: self.token.clone() };
        cluster.run_as(&Caller::anonymous(), sessions::end, request).await.expect("signed out");
    }
}

#[tokio::test]
async fn a_person_gets_only_the_accounts_roles_that_trust_their_claims() {
    let cluster = cluster().await;
    let done = finish(&cluster, "Ann", "Ann").await.expect("signed in");
    assert_eq!(done.role_arns, Vec::from_iter(role(OWNER, "dev")));

    let caller = cluster.session(assume(&cluster, &done.sign_in_token, role(OWNER, "dev")).await.expect("a session"));
    let caller = caller.expect("the session is valid");
    assert_eq!(caller.arn, "arn:aws:sts::111122223333:assumed-role/dev/Ann@example.com");
    assert_eq!(caller.session.and_then(|session| session.source_identity).as_deref(), Some("Ann@example.com"));

    // The role of another group, and a role of another account.
    for (role, expected) in
        [(role(OWNER, "ops"), "Not authorized"), (role(OTHER, "dev"), "A sign-in is for the roles of one")]
    {
        assert!(assume(&cluster, &done.sign_in_token, role).await.expect_err(expected).starts_with(expected));
    }

    // The tables do not contain the client secret in plaintext. Both sides are printed as lists of bytes.
    assert!(!format!("{:?}", cluster.tables()).contains(format!("{:?}", b"client's").trim_matches(['[', ']'])));
}

#[tokio::test]
async fn other_tokens_are_rejected() {
    let cluster = cluster().await;
    for (from, to, expected) in [
        ("id/1", "id/2", "The token's issuer is not"),
        (r#""aud": "c""#, r#""aud": "sts""#, "Incorrect token audience"),
        (r#""aud": "c""#, r#""aud": ["c", "d"]"#, "Incorrect token audience"),
        (r#""aud": "c""#, r#""aud": "d", "azp": "c""#, "Incorrect token audience"),
        (r#""nonce": "n""#, r#""nonce": "m""#, "The token's nonce"),
        (r#""nonce": "n""#, r#""other": "n""#, "The token's nonce"),
        // The token expires exactly at the test's time.
        ("1440938220", "1440938160", "Token expired"),
        (
            "dev",
            "sales",
            "No role trusts Ann@example.com. A trust policy must have the Federated principal arn:aws:iam::111122223333:oidc-provider/",
        ),
    ] {
        let rejected = finish(&cluster, from, to).await.expect_err(expected);
        assert!(rejected.starts_with(expected), "{rejected}");
    }
}

#[tokio::test]
async fn a_sign_out_ends_one_sign_in_with_its_chain() {
    let cluster = cluster().await;
    let laptop = Chain::new(&cluster, "ann").await;
    let console = Chain::new(&cluster, "ann").await;
    laptop.end(&cluster).await;
    assert_eq!([laptop.validity(&cluster).await, console.validity(&cluster).await], [ALL_ENDED, ALL_VALID]);

    // When the person's list of sign-outs overflows, all of their sign-ins end.
    for _ in 0..crate::limits::ENDED_SIGN_INS_MAX {
        let chain = Chain { token: sign_in(&cluster, "ann").await, session: None, chained: None };
        chain.end(&cluster).await;
    }
    assert_eq!(
        [laptop.validity(&cluster).await, console.validity(&cluster).await],
        [ALL_ENDED; 2],
        "the list was full"
    );
}

#[tokio::test]
async fn a_revocation_ends_the_sessions_before_it_and_no_others() {
    let cluster = cluster().await;
    let ann = Chain::new(&cluster, "Ann").await;
    let bob = Chain::new(&cluster, "bob").await;

    // A person's name is compared without regard to case.
    let person = RevokeSessionsRequest { person: Some("ann@EXAMPLE.com".to_owned()), role_name: None };
    cluster.run(OTHER, sessions::revoke, person.clone()).await.expect("revoked");
    assert_eq!(
        ann.validity(&cluster).await,
        Validity { chained: false, ..ALL_VALID },
        "another account ends only its own sessions"
    );

    // The account of the sign-in ends Ann's whole chain, and nothing of Bob's.
    let ann = Chain::new(&cluster, "Ann").await;
    cluster.run(OWNER, sessions::revoke, person).await.expect("revoked");
    assert_eq!([ann.validity(&cluster).await, bob.validity(&cluster).await], [ALL_ENDED, ALL_VALID]);

    // A new sign-in is valid even in the millisecond of the revocation: the test's clock stands still.
    assert_eq!(Chain::new(&cluster, "Ann").await.validity(&cluster).await, ALL_VALID);

    // Revoking a role ends its sessions and those chained to them. The sign-in can still get new ones.
    let dev = RevokeSessionsRequest { person: None, role_name: Some("dev".to_owned()) };
    cluster.run(OWNER, sessions::revoke, dev).await.expect("revoked");
    assert_eq!(bob.validity(&cluster).await, Validity { token: true, ..ALL_ENDED });
}

#[tokio::test]
async fn sign_ins_end_with_their_client() {
    let cluster = cluster().await;
    let ann = Chain::new(&cluster, "ann").await;
    connect(&cluster, "c").await;
    assert!(ann.validity(&cluster).await.token, "only the secret is new");

    // Deleting the provider ends the sign-in for good, even if the provider and the client are created again.
    let arn = Some(format!("arn:aws:iam::{OWNER}:oidc-provider/{PROVIDER}"));
    let request = DeleteOpenIdConnectProviderRequest { open_id_connect_provider_arn: arn };
    cluster.run(OWNER, delete_open_id_connect_provider::run, request).await.expect("deleted");
    cluster.put_provider(OWNER, PROVIDER);
    assert_eq!(ann.validity(&cluster).await, ALL_ENDED);
    connect(&cluster, "c").await;
    assert!(!ann.validity(&cluster).await.token);
}

#[tokio::test]
async fn a_change_of_one_setting_keeps_the_others_of_the_same_client() {
    let cluster = cluster().await;
    let put = async |client_id: &str, request: PutSignInProviderRequest| {
        let url = Some(format!("https://{PROVIDER}"));
        let client_id = Some(client_id.to_owned());
        cluster.run(OWNER, provider::put, PutSignInProviderRequest { url, client_id, ..request }).await.expect("put");
        let found =
            provider::Connected::find(&*cluster.view(), &crate::testing::account(OWNER), PROVIDER).expect("there");
        let secret =
            found.client(&cluster.iam, false).expect("decrypted").secret.map(|secret| secret.expose_secret().to_vec());
        (secret, found.settings.name_claim, found.settings.duration_seconds)
    };

    put("c", PutSignInProviderRequest { name_claim: Some("upn".to_owned()), ..Default::default() }).await;
    let shorter = put("c", PutSignInProviderRequest { duration_seconds: Some(900), ..Default::default() }).await;
    assert_eq!(shorter, (Some(b"the client's secret".to_vec()), "upn".to_owned(), 900));

    // Another client starts from the defaults: no secret, no name claim, and eight hours.
    assert_eq!(put("d", Default::default()).await, (None, String::new(), 28_800));
}

/// A replica that serves reads, and fails every write.
struct FailingWrites(Arc<Local>);

#[async_trait::async_trait]
impl Replica for FailingWrites {
    fn local(&self) -> Box<dyn View + '_> {
        self.0.local()
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        self.0.read().await
    }

    async fn propose(&self, _: Proposal) -> Result<Outcome, Unavailable> {
        Err(Unavailable::Poison)
    }
}

#[tokio::test]
async fn revocations_need_their_feature_level() {
    let cluster = Cluster::development().await;
    cluster.set_feature_level(feature_level::SINGLE_SIGN_ON - 1);

    let request = RevokeSessionsRequest { person: Some("ann".to_owned()), role_name: None };
    let early = cluster.run(OWNER, sessions::revoke, request).await;
    assert!(early.is_err_and(|error| error.ends_with("Finish the upgrade first.")));
}

#[tokio::test]
async fn a_sign_in_fails_if_the_person_cannot_be_recorded() {
    let mut cluster = cluster().await;
    assert!(finish(&cluster, "Ann", "Bob").await.is_ok());

    let iam = Arc::get_mut(&mut cluster.iam).expect("no call is running");
    iam.host.replica = Arc::new(FailingWrites(cluster.local.clone()));
    assert!(finish(&cluster, "Ann", "Carl").await.is_err());
}

#[tokio::test]
async fn revoking_oneself_also_ends_the_sessions_of_an_earlier_address() {
    let cluster = cluster().await;
    // Both sign-ins have the same subject.
    let earlier = Chain::new(&cluster, "Anna").await;
    let current = Chain::new(&cluster, "Ann").await;
    let caller = cluster.session(current.session.clone()).expect("the session is valid");

    let request = RevokeSessionsRequest { person: Some("Ann@example.com".to_owned()), role_name: None };
    cluster.run_as(&caller, sessions::revoke, request).await.expect("revoked");
    assert_eq!(current.validity(&cluster).await, ALL_ENDED);
    assert_eq!(earlier.validity(&cluster).await, ALL_ENDED);
}

#[tokio::test]
async fn listing_people_needs_the_permission_to_revoke_and_ends_nothing() {
    let cluster = cluster().await;
    let ann = Chain::new(&cluster, "Ann").await;
    let request = ListSignedInPeopleRequest::default().with_person("ann@EXAMPLE.com");

    let response = cluster.run(OWNER, sessions::list_people, request.clone()).await.expect("listed");
    assert_eq!(response.people, ["Ann@example.com"]);
    assert_eq!(ann.validity(&cluster).await, ALL_VALID);

    let in_other_account = cluster.run(OTHER, sessions::list_people, request.clone()).await.expect("listed");
    assert!(in_other_account.people.is_empty());

    let bob = cluster.put_user(OWNER, "bob", &crate::testing::ALLOW_ALL.replace("Allow", "Deny"));
    let error = cluster.run_as(&bob, sessions::list_people, request).await.expect_err("denied");
    assert!(error.contains("lockstep:RevokeSessions"), "{error}");
}

async fn put_device_client(cluster: &Cluster, client_id: &str, secret: Option<&str>) -> Result<(), String> {
    let mut request =
        PutSignInDeviceClientRequest::default().with_url(format!("https://{PROVIDER}")).with_client_id(client_id);
    request.client_secret = secret.map(str::to_owned);
    cluster.run(OWNER, provider::put_device_client, request).await.map(drop)
}

/// The client that the device flow uses, as `ID:SECRET`.
fn device_client(cluster: &Cluster) -> String {
    let account = crate::testing::account(OWNER);
    let connected = provider::Connected::find(&*cluster.view(), &account, PROVIDER).expect("connected");
    let client = connected.client(&cluster.iam, true).expect("decrypted");
    let secret = client.secret.map(|secret| secret.expose_secret().to_vec()).unwrap_or_default();
    format!("{}:{}", client.id, String::from_utf8_lossy(&secret))
}

#[tokio::test]
async fn a_device_client_stays_until_it_is_replaced_or_removed() {
    let cluster = cluster().await;
    put_device_client(&cluster, "tv", Some("hidden")).await.expect("added");
    connect(&cluster, "c").await;
    put_device_client(&cluster, "tv", None).await.expect("unchanged");
    assert_eq!(device_client(&cluster), "tv:hidden");

    put_device_client(&cluster, "radio", None).await.expect("replaced");
    assert_eq!(device_client(&cluster), "radio:");

    put_device_client(&cluster, "c", Some("hidden")).await.expect_err("the main client has its own secret");
    put_device_client(&cluster, "c", None).await.expect("removed");
    assert_eq!(device_client(&cluster), "c:the client's secret");
}
