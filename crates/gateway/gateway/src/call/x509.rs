//! Prepares a call of CreateSession, whose caller signs with the key of a certificate. The operation verifies the signature.

use super::signature;
use crate::Services;
use crate::failure::Failure;
use crate::server::request::{RawRequest, Target};
use access::{PayloadHash, SignedRequest};
use operation::{Call, Fault};
use std::sync::Arc;

/// The only operation that accepts such a signature.
pub(super) const CREATE_SESSION: Target = Target::Known { service: "rolesanywhere", operation: "CreateSession" };

/// Adds the request's X.509 signature to the call. If another Region's replica has the roles, waits for a read barrier there.
///
/// # Errors
/// [`access::AuthError`] as an AWS error, or ServiceUnavailableException if no read barrier is possible.
pub(super) async fn add_signature(services: &Services, raw: &RawRequest, call: &mut Call) -> Result<(), Failure> {
    let request = SignedRequest {
        method: raw.head.method.as_str(),
        path: raw.head.uri.path(),
        query: raw.head.uri.query().unwrap_or_default(),
        headers: &signature::headers(raw),
        payload: PayloadHash::Sha256(*raw.message_hash()),
        may_be_presigned: false,
        service: raw.target.service(),
    };
    call.x509_signature = services.verifier.read_x509(&request, call.received_at)?.map(Arc::new);
    if !services.keeps_identities() {
        services.identities.read().await.map_err(Fault::from)?;
    }
    Ok(())
}
