//! AssumeRoleWithSignIn, EndSignIn, RevokeSessions and ListSignedInPeople: starting and ending a person's sessions.

use super::people;
use super::provider::Connected;
use crate::assumable_role::AssumableRole;
use crate::limits::SIGN_IN_SESSION_SECONDS_MAX;
use crate::tables::state::{RevokeSessionsCommand, SignInClaims};
use crate::tables::{self, CredentialStatus};
use crate::web_identity::{WebUser, invalid};
use crate::{Iam, IamError, revocation};
use access::{Origin, SignIn, SignInTerms, WebClaims};
use crypto::CryptoError;
use operation::{Call, Conditions, Resource, ResourceType};
use prost::Message as _;
use proto::sign_in::v1::{
    AssumeRoleWithSignInRequest, AssumeRoleWithSignInResponse, EndSignInRequest, EndSignInResponse,
    ListSignedInPeopleRequest, ListSignedInPeopleResponse, RevokeSessionsRequest, RevokeSessionsResponse,
};
use state_machine::{View, feature_level};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The scope of sign-in tokens.
pub(super) const SCOPE: [&str; 1] = ["AssumeRoleWithSignIn"];

/// A decrypted sign-in token.
struct DecryptedToken {
    token: SignInClaims,
    sign_in: SignIn,
    claims: WebClaims,
    provider_arn: String,
}

impl DecryptedToken {
    fn decrypt(iam: &Iam, call: &Call, token: &str) -> Result<Self, IamError> {
        let token = match iam.host.vault.open_token(&SCOPE, token) {
            Err(CryptoError::InvalidCiphertext) => return Err(ended("is not known to this cluster")),
            decrypted => SignInClaims::decode(decrypted?.as_slice()).expect("a token that decrypts was issued here"),
        };
        let account = token.account.parse().expect("a token that decrypts was issued here");
        let claims = serde_json::from_str(&token.claims).map_err(|_| invalid("The claims are malformed."))?;

        let provider = iam.provider_arn(&account, &token.url);
        call.details.add_resource(&provider);
        let sign_in = SignIn { account, id: token.id, seen: token.seen, terms: None };
        Ok(Self { token, sign_in, claims, provider_arn: provider.to_string() })
    }

    fn seconds_left(&self, call: &Call) -> u64 {
        (self.token.expires_at / 1_000).saturating_sub(call.received_at.as_secs())
    }
}

fn ended(how: &'static str) -> IamError {
    IamError::SignInEnded { how }
}

pub(super) async fn assume_role(
    iam: Arc<Iam>,
    call: Call,
    request: AssumeRoleWithSignInRequest,
) -> Result<AssumeRoleWithSignInResponse, IamError> {
    let view = iam.host.read().await?;
    let decrypted = DecryptedToken::decrypt(&iam, &call, request.sign_in_token())?;
    let seconds = decrypted.seconds_left(&call).min(SIGN_IN_SESSION_SECONDS_MAX) as u32;
    let DecryptedToken { token, mut sign_in, claims, provider_arn } = decrypted;
    if seconds == 0 {
        return Err(ended("has expired"));
    }

    let connected = Connected::of_token(&*view, &token.account, &token.url, token.provider_id);
    let connected = connected.ok_or_else(|| ended("has ended, because its provider was disconnected"))?;
    let aliases = people::aliases(&claims, &connected.settings.name_claim, &token.person);
    sign_in.terms = Some(SignInTerms { expires_at: token.expires_at, provider_id: token.provider_id, aliases });
    if revocation::has_ended(&*view, &sign_in, &token.person) {
        return Err(ended("was ended by a sign-out or an administrator"));
    }

    let role = AssumableRole::find(&*view, &iam.identities.partition, request.role_arn)?;
    // Another account has not chosen this client, even if it trusts the provider.
    if role.account != sign_in.account {
        return Err(IamError::NotForCaller {
            reason: "A sign-in is for the roles of one account. Use AssumeRole for others.",
        });
    }

    let user = WebUser { url: &token.url, claims: &claims, session_name: &token.person, is_signed_in: true };
    let mut session = user.session(&iam, &*view, &call, &role)?;
    session.follow(&sign_in);
    let credentials = role.issue(&iam, &call, seconds, None, &role.user(&token.person), session)?.credentials;
    Ok(AssumeRoleWithSignInResponse {
        access_key_id: credentials.access_key_id,
        secret_access_key: credentials.secret_access_key,
        session_token: credentials.session_token,
        expiration: credentials.expiration,
        person: Some(token.person),
        provider: Some(provider_arn),
        audience: Some(connected.settings.client_id),
        subject_from_web_identity_token: Some(claims.subject),
    })
}

pub(super) async fn end(iam: Arc<Iam>, call: Call, request: EndSignInRequest) -> Result<EndSignInResponse, IamError> {
    iam.check_home()?;

    let (decrypted, has_ended) = {
        let view = iam.host.read().await?;
        let decrypted = DecryptedToken::decrypt(&iam, &call, request.sign_in_token())?;
        let has_ended = revocation::has_ended(&*view, &decrypted.sign_in, &decrypted.token.person);
        // An expired token can still sign out, because sessions that release 0.2.0 has chained outlive their sign-in.
        // After the longest session duration it writes nothing, so that an old token cannot add log entries for ever.
        let is_old = call.received_at.as_millis() > decrypted.token.expires_at + SIGN_IN_SESSION_SECONDS_MAX * 1_000;
        (decrypted, has_ended || is_old)
    };
    let DecryptedToken { token, sign_in, claims, provider_arn } = decrypted;

    if !has_ended {
        let subject = revocation::of_person(&token.person);
        iam.propose(RevokeSessionsCommand { account: token.account, subject, sign_in: Some(sign_in.id) }).await?;
    }
    Ok(EndSignInResponse {
        person: Some(token.person),
        provider: Some(provider_arn),
        audience: claims.audiences().pop(),
        subject_from_web_identity_token: Some(claims.subject),
    })
}

pub(super) async fn revoke(
    iam: Arc<Iam>,
    call: Call,
    request: RevokeSessionsRequest,
) -> Result<RevokeSessionsResponse, IamError> {
    let account = &call.caller.account;
    let cluster = call.own_resource(ResourceType::Cluster, "");
    let decide = |view: &dyn View| {
        let permit =
            iam.host.permit(view, &call, "lockstep:RevokeSessions", Resource::untagged(&cluster), Conditions::NONE)?;
        super::check_level(view, feature_level::SINGLE_SIGN_ON)?;

        let subject = match (&request.person, &request.role_name) {
            (Some(person), None) => revocation::of_person(person),
            (None, Some(name)) => {
                let Some(role) = tables::role(view, account, name) else {
                    return Err(IamError::NoSuchEntity { kind: "role".to_owned(), name: name.clone() });
                };
                revocation::of_role(&role.id)
            }
            _ => return Err(IamError::Validation { reason: "Name either a Person or a RoleName.".to_owned() }),
        };
        Ok((permit, RevokeSessionsCommand { account: account.to_string(), subject, sign_in: None }))
    };
    iam.change(&call, decide).await?;

    let Some(person) = &request.person else { return Ok(RevokeSessionsResponse {}) };
    let names = other_names(&*iam.host.read().await?, &call, person);
    for name in names.iter().filter(|name| *name != person) {
        // The first change authorized the call. A second check would deny callers who have just revoked themselves.
        let subject = revocation::of_person(name);
        iam.propose(RevokeSessionsCommand { account: account.to_string(), subject, sign_in: None }).await?;
    }
    Ok(RevokeSessionsResponse {})
}

/// The other names under which a person can have sessions.
pub(super) fn other_names(view: &dyn View, call: &Call, person: &str) -> BTreeSet<String> {
    let account = &call.caller.account;

    // Earlier sessions can have another e-mail address, but have the same subject.
    let matched = people::matching(view, account, person, call.received_at);
    let mut names: BTreeSet<_> = matched.into_iter().map(|matched| matched.subject).collect();
    // A full token has the hash of a long subject.
    let subjects = names.iter().map(String::as_str).chain([person]);
    let hashed: Vec<_> = subjects.filter_map(crate::session_origin::hashed_name).collect();
    names.extend(hashed);
    // Sessions of release 0.2.0 have only the session name, which may be hashed.
    names.insert(people::session_name(person));
    names.extend(tables::user(view, account, person).map(|user| user.id));
    names
}

pub(super) async fn list_people(
    iam: Arc<Iam>,
    call: Call,
    request: ListSignedInPeopleRequest,
) -> Result<ListSignedInPeopleResponse, IamError> {
    let view = iam.host.read().await?;
    let cluster = call.own_resource(ResourceType::Cluster, "");
    iam.host.check(&*view, &call, "lockstep:RevokeSessions", Resource::untagged(&cluster), Conditions::NONE)?;

    let account = &call.caller.account;
    let person = request.person();
    let matched = people::matching(&*view, account, person, call.received_at);
    let mut response = ListSignedInPeopleResponse::default().with_people(matched.into_iter().map(|person| person.name));
    response.revokes_by_origin = Some(feature_level::of(&*view) >= feature_level::SESSION_ORIGINS);

    let mut names = other_names(&*view, &call, person);
    names.extend(response.people.iter().cloned().chain([person.to_owned()]));
    let is_named = |origin: Origin| names.iter().any(|name| name.eq_ignore_ascii_case(origin.name()));
    response.is_caller = Some(Origin::of(&call.caller).is_some_and(is_named));

    if let Some(user) = tables::user(&*view, account, person) {
        let mut keys = user.access_keys.iter().filter_map(|id| tables::credential(&*view, account, id));
        response.has_active_access_key = Some(keys.any(|key| key.status() == CredentialStatus::Active));
        response.user_id = Some(user.id);
    }
    Ok(response)
}
