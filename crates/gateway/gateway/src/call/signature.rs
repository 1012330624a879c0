//! Verifies the signature of a request.

use super::token;
use crate::Gateway;
use crate::failure::Failure;
use crate::gateway::GLOBAL_SERVICE;
use crate::overload::admission::Tenant;
use crate::server::request::{RawRequest, Target};
use crate::services::Services;
use crate::wire::codec::Form;
use crate::wire::vault;
use access::{AuthError, Caller, PayloadHash, SignedRequest, Verifier};
use http::request::Parts;
use http::{HeaderName, header};
use operation::Fault;
use state_machine::{Region, Timestamp, View, cluster};
use std::borrow::Cow;
use std::sync::Arc;

/// The header with the payload's hash.
static PAYLOAD_HASH: HeaderName = HeaderName::from_static("x-amz-content-sha256");

/// The value that a client sends in place of the payload's hash if it does not sign the payload.
const UNSIGNED_PAYLOAD: &str = "UNSIGNED-PAYLOAD";

/// The operation whose callers send the token of an identity provider in place of a signature.
const UNSIGNED: Target = Target::Known { service: "sts", operation: "AssumeRoleWithWebIdentity" };

/// The claims of a request about its signature, not yet verified.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Claimed<'a> {
    /// The access key id.
    pub access_key_id: &'a str,
    /// The Region in the scope.
    pub region: &'a str,
    /// The service in the scope, as its signing name.
    pub service: &'a str,
}

/// Verifies the signature of a request with these claims, and returns the caller. This node may not know an access key yet
/// that another node has just created, so an unknown key and a wrong secret are rejected only after a read barrier. Both wait
/// for it, so that the time does not reveal which ids exist. Only unauthenticated callers wait for these barriers, and they
/// share them.
///
/// If another Region's replica has the identities, every call waits for a barrier there and is verified after it. From
/// then on the replica's local view has every revocation that was acknowledged before the call began.
///
/// # Errors
/// [`AuthError`] as an AWS error, or ServiceUnavailableException if no read barrier is possible.
pub(crate) async fn verify(
    gateway: &Gateway,
    services: &Services,
    raw: &RawRequest,
    claimed: Option<Claimed<'_>>,
    now: Timestamp,
) -> Result<Arc<Caller>, Failure> {
    let scope = claimed.and_then(|claimed| gateway.scope(services, claimed));
    let verifier = match scope {
        Some(region) => Cow::Owned(services.verifier.scoped_to(region)),
        None => Cow::Borrowed(&services.verifier),
    };

    // The arms that do not return go on to the read barrier. An unauthenticated caller holds an admission slot while it waits.
    let _slot = match verify_in(&*services.identities.local(), &verifier, raw, now) {
        Ok(_) if !services.keeps_identities() => None,
        Err(AuthError::UnknownKey | AuthError::Mismatch | AuthError::TokenMismatch) => {
            Some(gateway.admission.enter(Tenant::Unauthenticated).await.map_err(|_| Failure::throttled())?)
        }
        Err(AuthError::Scope { mut faults }) => {
            faults.extend(region_hint(raw, gateway, services));
            return Err(AuthError::Scope { faults }.into());
        }
        settled => return settled.map_err(Failure::from),
    };

    let view = services.identities.read().await.map_err(Fault::from)?;
    Ok(verify_in(&*view, &verifier, raw, now)?)
}

/// Returns true if callers of the operation sign their requests.
pub(crate) fn is_needed(target: &Target) -> bool {
    match target {
        Target::Known { service: "lockstep", operation } => !proto::sign_in::UNSIGNED.contains(operation),
        _ => *target != UNSIGNED,
    }
}

fn verify_in(view: &dyn View, verifier: &Verifier, raw: &RawRequest, now: Timestamp) -> Result<Arc<Caller>, AuthError> {
    if raw.form == Form::Vault {
        return verifier.verify_vault_token(view, &vault::token(&raw.head).ok_or(AuthError::Missing)?, now);
    }
    if let Some(verified) = token::verify(view, verifier, raw, now) {
        return verified;
    }

    let headers = headers(raw);
    let request = SignedRequest {
        method: raw.head.method.as_str(),
        path: raw.head.uri.path(),
        query: raw.head.uri.query().unwrap_or_default(),
        headers: &headers,
        payload: payload(raw, view),
        may_be_presigned: matches!(raw.form, Form::Query(_)),
        service: raw.target.service(),
    };
    let caller = verifier.verify(view, &request, now)?.caller;

    // IAM treats a credential that may not call it as unknown.
    if raw.target.service() == Some(GLOBAL_SERVICE) && !caller.may_call_iam() {
        return Err(AuthError::UnknownKey);
    }
    Ok(caller)
}

/// Reads the claims of a request about its signature, from the header `Authorization` or from the query string. Clients of
/// Vault's API send a token instead.
pub(crate) fn claimed(head: &Parts) -> Option<Claimed<'_>> {
    if vault::matches(head) {
        let token = vault::token(head)?;
        return Some(Claimed { access_key_id: token.access_key_id, region: token.region, service: "kms" });
    }
    if let Some(token) = token::of(head) {
        let token = token.ok()?;
        return Some(Claimed { access_key_id: token.access_key_id, region: token.region, service: "" });
    }

    if let Some(authorization) = head.headers.get(header::AUTHORIZATION) {
        return scope(credential(authorization.as_bytes())?.split('/'));
    }
    let (_, credential) = head.uri.query()?.split_once("X-Amz-Credential=")?;
    scope(credential.split('&').next()?.split("%2F"))
}

/// Finds the credential in the header `Authorization`. The rest of the header is several times as long, so it is not read.
fn credential(authorization: &[u8]) -> Option<&str> {
    const NAME: &[u8] = b"Credential=";
    let parameters = authorization.strip_prefix(b"AWS4-HMAC-SHA256 ").unwrap_or(authorization);
    let start = parameters.windows(NAME.len()).position(|part| part == NAME)? + NAME.len();
    let rest = &parameters[start..];
    let end = memchr::memchr2(b',', b' ', rest).unwrap_or(rest.len());
    std::str::from_utf8(&rest[..end]).ok().filter(|text| text.is_ascii())
}

/// Reads the parts of `AKID/20150830/us-east-1/kms/aws4_request`.
fn scope<'a>(mut parts: impl Iterator<Item = &'a str>) -> Option<Claimed<'a>> {
    let access_key_id = parts.next()?;
    let _date = parts.next()?;
    let region = parts.next()?;
    let service = parts.next().unwrap_or_default();
    Some(Claimed { access_key_id, region, service })
}

/// Suggests the command that starts a development cluster with the request's Region too. `None` if that Region is
/// hosted or invalid, or if this is not a development cluster.
fn region_hint(raw: &RawRequest, gateway: &Gateway, services: &Services) -> Option<String> {
    let requested = claimed(&raw.head)?.region;
    let hosted = gateway.hosted();
    // The message echoes the name as part of a command line, so only the name of a Region is allowed.
    let is_region_name = requested.parse().is_ok_and(|region: Region| region.is_of_aws_form());
    if !is_region_name || hosted.contains(&requested) || !cluster::is_dev(&*services.replica.local()) {
        return None;
    }

    let hosted = hosted.join(",");
    Some(format!(
        "This cluster hosts {hosted}; start it as `lockstep dev --regions {hosted},{requested}` to have them all."
    ))
}

/// Returns all header lines. HTTP/2's `:authority` becomes `host`, in place of a header of that name.
pub(super) fn headers(raw: &RawRequest) -> Vec<(&str, &[u8])> {
    let authority = raw.head.uri.authority().map(|authority| authority.as_str().as_bytes());
    let lines = raw.head.headers.iter().map(|(name, value)| (name.as_str(), value.as_bytes()));
    let lines = lines.filter(|(name, _)| authority.is_none() || *name != "host");
    let mut all = Vec::with_capacity(raw.head.headers.len() + 1);
    all.extend(lines.chain(authority.map(|authority| ("host", authority))));
    all
}

/// Only gRPC requests may have an unsigned payload, and only over TLS or, in a development cluster, on loopback.
fn payload(raw: &RawRequest, view: &dyn View) -> PayloadHash {
    let peer = &raw.peer;
    let unsigned = raw.header(&PAYLOAD_HASH) == Some(UNSIGNED_PAYLOAD);
    if unsigned && raw.form == Form::Protobuf && (peer.tls || (peer.ip.is_loopback() && cluster::is_dev(view))) {
        return PayloadHash::Unsigned;
    }
    PayloadHash::Sha256(*raw.message_hash())
}
