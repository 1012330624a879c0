//! What a call may do with a bearer token in place of a signature.

use crate::failure::Failure;
use crate::server::request::RawRequest;
use crate::wire::codec::Form;
use crate::wire::vault;
use access::{AuthError, BearerToken};
use http::header;
use http::request::Parts;
use operation::{Fault, FaultKind};
use replica::Timestamp;

/// The token of a request, not yet verified. Vault's API has tokens of its own.
pub(crate) fn of(head: &Parts) -> Option<Result<BearerToken<'_>, AuthError>> {
    BearerToken::of_header(head.headers.get(header::AUTHORIZATION).filter(|_| !vault::is_spoken(head))?.as_bytes())
}

/// When the token of either kind ends; `None` for a signed request.
pub(super) fn expires_at(raw: &RawRequest) -> Option<Timestamp> {
    match raw.form {
        Form::Vault => vault::token(&raw.head)?.expires_at(),
        _ => Some(of(&raw.head)?.ok()?.expires_at),
    }
}

/// Rejects what the verified token of a request does not cover.
pub(super) fn check(raw: &RawRequest, service: &str, operation: &str) -> Result<(), Failure> {
    let Some(Ok(token)) = of(&raw.head) else { return Ok(()) };
    let denied = |text: String| Err(Fault::new(FaultKind::Denied, "AccessDeniedException", text).into());
    if !token.covers(service) {
        return denied(format!("The bearer token is not valid for the service {service}."));
    }
    if gives_credentials(service, operation) {
        return denied(format!(
            "A bearer token cannot call {service}:{operation}. Sign the request with an access key."
        ));
    }
    Ok(())
}

/// True if an operation could give its caller credentials that outlive a token, or are valid for more services. Most of IAM can, by
/// a trust policy or an identity provider.
fn gives_credentials(service: &str, operation: &str) -> bool {
    match service {
        "iam" => true,
        "lockstep" => operation == "PutSignInProvider",
        // A stack makes calls to all services.
        "cloudformation" | "rolesanywhere" => !events::is_read_only(operation),
        "sts" => !["DecodeAuthorizationMessage", "GetAccessKeyInfo", "GetCallerIdentity"].contains(&operation),
        "acm" => ["CreateAcmeExternalAccountBinding", "GetAcmeExternalAccountBindingCredentials"].contains(&operation),
        _ => false,
    }
}
