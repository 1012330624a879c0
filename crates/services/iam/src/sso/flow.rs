//! StartSignIn and FinishSignIn: from a provider's login page to a sign-in token.
//!
//! With a redirect URI, this is OAuth's authorization code flow. Without one, it is the device authorization flow.
//!
//! The caller keeps all state, so any node can finish a flow. The state is sealed, so the caller cannot change its account, provider
//! or expiry. Flows and sign-in tokens are sealed with different scopes, so neither passes for the other. A sign-in token is issued
//! only for an ID token that this provider has signed for this client, with the flow's nonce if it has one.

use super::people::{self, person};
use super::provider::{self, Connected};
use super::sessions;
use crate::assumable_role::AssumableRole;
use crate::identity_providers::{Progress, Proof};
use crate::limits::{FLOW_SECONDS_MAX, SIGN_IN_CLAIMS_BYTES_MAX};
use crate::oidc_provider::parse_url;
use crate::tables::state::{FlowClaims, NotePersonCommand, PersonRecord, SignInClaims};
use crate::tables::{self, FORMAT, RoleRecord};
use crate::user::timestamp;
use crate::web_identity::{self, WebUser, invalid};
use crate::{Iam, IamError, revocation};
use access::{UnverifiedToken, WebClaims};
use crypto::CryptoError;
use operation::{Call, Details, ResourceType};
use prost::Message as _;
use proto::sign_in::v1::{FinishSignInRequest, FinishSignInResponse, StartSignInRequest, StartSignInResponse};
use state_machine::{Key, Table, View, feature_level, scan_lazily};
use std::sync::Arc;

/// The scope under which the state of a flow is sealed.
const SCOPE: [&str; 1] = ["FinishSignIn"];

/// The length of the claims in an error.
const SHOWN_CHARS_MAX: usize = 600;

pub(super) async fn start(
    iam: Arc<Iam>,
    call: Call,
    request: StartSignInRequest,
) -> Result<StartSignInResponse, IamError> {
    let connected = {
        let view = iam.host.read().await?;
        let account = provider::account(&*view, request.account)?;
        access::check_active(&*view, account.as_str())?;
        let url = parse_url(request.url)?;
        let reason = format!("The account {account} has no sign-in by https://{url}.");
        Connected::find(&*view, &account, &url).ok_or(IamError::Validation { reason })?
    };
    connected.add_to_audit_record(&iam, &call);
    if let Some(uri) = &request.redirect_uri {
        check_redirect(uri)?;
    }

    let is_device = request.redirect_uri.is_none();
    let _place = iam.provider_call(&connected.account)?;
    let started =
        iam.identity_providers.start(&connected.client(&iam, is_device)?, request.redirect_uri.as_deref()).await?;

    let expires_at = (call.received_at.as_secs() + started.seconds.min(FLOW_SECONDS_MAX)) * 1_000;
    let flow = FlowClaims {
        account: connected.account.to_string(),
        url: connected.provider.url,
        provider_id: connected.settings.id,
        expires_at,
        client_state: started.state,
        is_device,
    };
    Ok(StartSignInResponse {
        flow: Some(iam.host.vault.seal_token(&SCOPE, &flow.encode_to_vec())?),
        authorization_url: Some(started.url),
        user_code: started.user_code,
        interval_seconds: started.interval_seconds,
        expiration: Some(timestamp(expires_at)),
    })
}

/// Requires HTTPS or loopback, so that no authorization code crosses the network in plaintext. The provider checks
/// that the URI is registered.
fn check_redirect(uri: &str) -> Result<(), IamError> {
    let (scheme, rest) = uri.split_once("://").unwrap_or_default();
    let authority = rest.split(['/', '?']).next().unwrap_or_default();
    // Strip the port. Splitting at a colon would break `[::1]`.
    let host =
        authority.trim_end_matches(|letter: char| letter.is_ascii_digit()).strip_suffix(':').unwrap_or(authority);

    let is_safe = scheme == "https" || (scheme == "http" && ["localhost", "127.0.0.1", "[::1]"].contains(&host));
    if is_safe && !uri.contains(['#', '@', '\\']) {
        return Ok(());
    }
    let reason = "The RedirectUri must be an https URL, or an http URL of localhost, without a user or fragment.";
    Err(IamError::Validation { reason: reason.to_owned() })
}

pub(super) async fn finish(
    iam: Arc<Iam>,
    call: Call,
    request: FinishSignInRequest,
) -> Result<FinishSignInResponse, IamError> {
    // An authorization code can be redeemed once. The read barrier can fail, so it comes first, while a retry works.
    let (flow, connected, seen) = {
        let view = iam.host.read().await?;
        let flow = decrypt_flow(&iam, request.flow())?;
        access::check_active(&*view, &flow.account)?;
        let connected = Connected::of_token(&*view, &flow.account, &flow.url, flow.provider_id);
        let connected = connected.ok_or_else(|| invalid("The provider was disconnected."))?;
        let seen = revocation::last(&*view, &connected.account);
        (flow, connected, seen)
    };
    let provider_arn = connected.add_to_audit_record(&iam, &call);
    if call.received_at.as_millis() >= flow.expires_at {
        return Err(invalid("The sign-in took too long. Start it again."));
    }

    let client = connected.client(&iam, flow.is_device)?;
    let _place = iam.provider_call(&connected.account)?;
    let claims = match iam.identity_providers.finish(&client, &flow.client_state, request.callback()).await? {
        Progress::Pending { interval_seconds } => {
            return Ok(FinishSignInResponse { interval_seconds: Some(interval_seconds), ..Default::default() });
        }
        Progress::Done(proof) => verify_id_token(&iam, &call, &connected, client.id, proof).await?,
    };

    let person = person(&claims, &connected.settings.name_claim)?;
    let user = WebUser { url: &flow.url, claims: &claims, session_name: &person, is_signed_in: true };
    let role_arns = assumable_roles(&iam, &*iam.host.replica.local(), &call, &connected, &user)?;

    let expires_at = (call.received_at.as_secs() + u64::from(connected.settings.duration_seconds)) * 1_000;
    let token = SignInClaims {
        account: flow.account,
        url: flow.url,
        provider_id: flow.provider_id,
        expires_at,
        id: u64::from_be_bytes(crypto::random_bytes()),
        seen,
        person,
        claims: serde_json::to_string(&claims).expect("claims are JSON"),
    };
    if token.claims.len() > SIGN_IN_CLAIMS_BYTES_MAX {
        return Err(invalid(format!("The claims have more than {SIGN_IN_CLAIMS_BYTES_MAX} bytes. Send fewer groups.")));
    }

    record_person(&iam, &token, &claims, &connected.settings.name_claim).await?;

    Ok(FinishSignInResponse {
        interval_seconds: None,
        sign_in_token: Some(iam.host.vault.seal_token(&sessions::SCOPE, &token.encode_to_vec())?),
        expiration: Some(timestamp(expires_at)),
        role_arns,
        person: Some(token.person),
        provider: Some(provider_arn),
        audience: Some(client.id.to_owned()),
        subject_from_web_identity_token: Some(claims.subject),
    })
}

/// Stores the person's names with their subject. A revocation by address needs this row to reach the sessions under an
/// earlier address. So a failure must fail the sign-in, although the person then has to start again.
async fn record_person(iam: &Iam, token: &SignInClaims, claims: &WebClaims, name_claim: &str) -> Result<(), IamError> {
    if feature_level::of(&*iam.host.replica.local()) < feature_level::KNOWN_PEOPLE {
        return Ok(());
    }

    let person = PersonRecord {
        format: FORMAT,
        name: token.person.clone(),
        aliases: people::aliases(claims, name_claim, &token.person),
        expires_at: token.expires_at,
        subject: claims.subject.clone(),
    };
    iam.propose(NotePersonCommand { account: token.account.clone(), person: Some(person) }).await
}

fn decrypt_flow(iam: &Iam, sealed: &str) -> Result<FlowClaims, IamError> {
    let plaintext = match iam.host.vault.open_token(&SCOPE, sealed) {
        Err(CryptoError::InvalidCiphertext) => {
            return Err(invalid("This sign-in was not started here, or in another browser. Start it again."));
        }
        decrypted => decrypted?,
    };
    Ok(FlowClaims::decode(plaintext.as_slice()).expect("a flow that decrypts was issued here"))
}

/// Verifies an ID token, and returns its claims with those of UserInfo.
///
/// <https://openid.net/specs/openid-connect-core-1_0.html#IDTokenValidation>
async fn verify_id_token(
    iam: &Iam,
    call: &Call,
    connected: &Connected,
    client_id: &str,
    proof: Proof,
) -> Result<WebClaims, IamError> {
    let token = UnverifiedToken::parse(&proof.id_token).map_err(|error| invalid(error.to_string()))?;
    if token.issuer().strip_prefix("https://") != Some(&connected.provider.url) {
        return Err(invalid(format!("The token's issuer is not https://{}.", connected.provider.url)));
    }

    // 0: no grace period after the token's expiry.
    let claims = match web_identity::verify(iam, token, &connected.provider, call.received_at, 0).await {
        Err(expired @ IamError::ExpiredIdentityToken { .. }) => return Err(invalid(expired.to_string())),
        verified => verified?,
    };

    // This client must be the authorized party (`azp`) or else the only audience, and in any case be in `aud`.
    let client = [client_id.to_owned()];
    if claims.audiences() != client || !claims.original_audiences().contains(&client[0]) {
        return Err(invalid("Incorrect token audience"));
    }
    if proof.nonce.is_some_and(|nonce| claims.texts("nonce") != Some(vec![nonce])) {
        return Err(invalid("The token's nonce is not that of this sign-in."));
    }

    let Some(document) = proof.user_info else { return Ok(claims) };
    claims
        .with_user_info(&document)
        .ok_or_else(|| invalid("The provider's UserInfo is not JSON about the token's subject."))
}

/// The account's roles that trust the person.
fn assumable_roles(
    iam: &Iam,
    view: &dyn View,
    call: &Call,
    connected: &Connected,
    user: &WebUser<'_>,
) -> Result<Vec<String>, IamError> {
    let account = &connected.account;
    let partition = &iam.identities.partition;
    // The audit record does not list the roles that were tried.
    let call = Call { details: Details::default(), ..call.clone() };

    let mut role_arns = Vec::new();
    for (_, row) in scan_lazily(view, Key::of(Table::IamRoles, account)) {
        let role = RoleRecord::decode(row.as_slice()).expect("a row of IamRoles is a role");
        // Skip the evaluation for roles that cannot trust an identity provider.
        if !role.trust_policy.contains("Federated") {
            continue;
        }

        let arn = tables::entity_arn(partition, account, ResourceType::Role, &role.path, &role.name).to_string();
        let assumable = AssumableRole::find(view, partition, Some(arn.clone()))?;
        match user.session(iam, view, &call, &assumable) {
            Ok(_) => role_arns.push(arn),
            Err(IamError::NotForCaller { .. }) => {}
            Err(malformed) => return Err(malformed),
        }
    }

    if role_arns.is_empty() {
        let person = user.session_name.to_owned();
        let provider = iam.provider_arn(account, user.url).to_string();
        return Err(IamError::NoRoleForPerson { person, provider, claims: describe_claims(user.claims) });
    }
    Ok(role_arns)
}

/// What an administrator needs to write a trust policy: the usual claims, and the names of the others.
fn describe_claims(claims: &WebClaims) -> String {
    let usual_names = ["email", "email_verified", "groups", "roles"];

    let mut parts = vec![format!("sub={}", claims.subject)];
    for name in usual_names {
        if let Some(values) = claims.values(name) {
            parts.push(format!("{name}={}", values.join(",")));
        }
    }
    let other_names: Vec<_> = claims.names().filter(|name| !usual_names.contains(name)).collect();

    let values: String = parts.join("; ").chars().take(SHOWN_CHARS_MAX).collect();
    let names: String = other_names.join(", ").chars().take(SHOWN_CHARS_MAX).collect();
    format!("{values}. Further claims for conditions: {names}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_travel_over_tls_or_loopback() {
        for uri in [
            "https://kms.example.com/console/callback",
            "http://localhost:8251/callback",
            "http://[::1]/",
            "http://127.0.0.1",
        ] {
            assert_eq!(check_redirect(uri), Ok(()), "{uri}");
        }
        for uri in [
            "http://example.com/",
            "http://localhost.example.com/",
            "http://localhost:1@example.com/",
            "https://a/#b",
            "a:b",
        ] {
            assert!(check_redirect(uri).is_err(), "{uri}");
        }
    }
}
