//! Authenticates a call by a bearer token in place of a signature, and limits what it may do.
//!
//! A connection caches its last verified token. The entry is used only for the same header at the same auth revision, and never
//! after the token or its session has expired. [`check`] runs for every call, cached or not.

use crate::failure::Failure;
use crate::limits;
use crate::server::request::RawRequest;
use crate::wire::codec::Form;
use crate::wire::vault;
use access::{AuthError, BearerToken, Caller, Tokens, Verifier};
use http::header;
use http::request::Parts;
use operation::{Fault, FaultKind};
use state_machine::{Timestamp, View};
use std::fmt;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The last token that was verified on a connection. Its next call most likely has the same.
#[derive(Default)]
pub(crate) struct LastToken(Mutex<Option<Verified>>);

struct Verified {
    header: Vec<u8>,
    auth_revision: u64,
    valid_during: Range<Timestamp>,
    caller: Arc<Caller>,
}

impl Verified {
    fn applies_to(&self, view: &dyn View, header: &[u8], now: Timestamp) -> bool {
        let is_current = Some(self.auth_revision) == view.auth_revision() && self.valid_during.contains(&now);
        // Behind a proxy, several clients share a connection, so the comparison must take constant time.
        is_current && crypto::is_equal(&self.header, header)
    }
}

impl LastToken {
    fn lock(&self) -> MutexGuard<'_, Option<Verified>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl fmt::Debug for LastToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LastToken").finish_non_exhaustive()
    }
}

/// Returns the caller; `None` for a request without a token.
pub(super) fn verify(
    view: &dyn View,
    verifier: &Verifier,
    raw: &RawRequest,
    now: Timestamp,
) -> Option<Result<Arc<Caller>, AuthError>> {
    let header = raw.head.headers.get(header::AUTHORIZATION)?.as_bytes();
    // Whoever reads a token can replay it, so it needs TLS or loopback.
    if !raw.peer.tls && !raw.peer.ip.is_loopback() {
        return of(&raw.head).map(|_| Err(AuthError::TokenInClear));
    }

    if let Some(cached) = raw.peer.token.lock().as_ref()
        && cached.applies_to(view, header, now)
    {
        return Some(Ok(cached.caller.clone()));
    }

    let parsed = of(&raw.head)?;
    Some(parsed.and_then(|token| verify_and_cache(view, verifier, raw, &token, header, now)))
}

fn verify_and_cache(
    view: &dyn View,
    verifier: &Verifier,
    raw: &RawRequest,
    token: &BearerToken<'_>,
    header: &[u8],
    now: Timestamp,
) -> Result<Arc<Caller>, AuthError> {
    let caller = verifier.verify_bearer_token(view, token, raw.target.service().unwrap_or_default(), now)?;

    let mut valid_until = token.expires_at.min(now.plus_millis(limits::TOKEN_ACCEPTED_MILLIS));
    if let Some(session) = &caller.session {
        valid_until = valid_until.min(session.expires_at);
    }

    // Without a revision, a change of credentials could not invalidate the entry, so nothing is cached.
    let entry = view.auth_revision().map(|auth_revision| Verified {
        header: header.to_vec(),
        auth_revision,
        valid_during: now..valid_until,
        caller: caller.clone(),
    });
    *raw.peer.token.lock() = entry;
    Ok(caller)
}

/// The token of a request, not yet verified. Vault's API has tokens of its own.
pub(crate) fn of(head: &Parts) -> Option<Result<BearerToken<'_>, AuthError>> {
    let authorization = head.headers.get(header::AUTHORIZATION)?;
    if vault::matches(head) {
        return None;
    }
    BearerToken::of_header(authorization.as_bytes())
}

/// Returns when the request's bearer token or Vault token expires; `None` for a signed request.
pub(super) fn expires_at(raw: &RawRequest) -> Option<Timestamp> {
    match raw.form {
        Form::Vault => vault::token(&raw.head)?.expires_at(),
        _ => Some(of(&raw.head)?.ok()?.expires_at),
    }
}

/// Rejects what the verified token of a request does not cover.
pub(super) fn check(raw: &RawRequest, service: &str, operation: &str) -> Result<(), Failure> {
    let Some(Ok(token)) = of(&raw.head) else { return Ok(()) };

    // An operation that calls other services needs a token for those.
    let called: &[&str] = match (service, operation) {
        ("lockstep", "GetAccessHistory") => &["cloudtrail", "ssm", "secretsmanager"],
        _ if raw.target.is_on_many_values() => &["ssm", "secretsmanager"],
        _ => std::slice::from_ref(&service),
    };
    if let Some(service) = called.iter().find(|service| !token.covers(service)) {
        return Err(access_denied(format!("The bearer token is not valid for the service {service}.")));
    }
    if access::token_rights(service, operation) != Some(Tokens::Accepted) {
        let message = format!("A bearer token cannot call {service}:{operation}. Sign the request with an access key.");
        return Err(access_denied(message));
    }
    Ok(())
}

fn access_denied(message: String) -> Failure {
    Fault::new(FaultKind::Denied, "AccessDeniedException", message).into()
}
