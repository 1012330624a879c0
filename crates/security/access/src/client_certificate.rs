//! Callers who present a certificate in the TLS handshake.
//!
//! `docs/decisions/0148-client-certificates-are-checked-by-each-call.md` has the reasons.

use crate::{Caller, CertificateRejection, VpcEndpoint};
use state_machine::{AccountId, Timestamp, View};
use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;

/// Decides which role a certificate stands for. The crate `rolesanywhere` implements it.
pub trait TrustAnchors: Send + Sync + 'static {
    /// Returns the role's session, as of `view` and this node's clock `now`.
    ///
    /// # Errors
    /// The reason, for the client.
    fn authenticate(
        &self,
        view: &dyn View,
        presented: &Presented,
        now: Timestamp,
    ) -> Result<Certified, CertificateRejection>;
}

/// What a client has presented. The handshake has shown only that it has the key of the first certificate.
#[derive(Debug, Clone, PartialEq)]
pub struct Presented {
    /// Its certificate and those of authorities, in DER.
    pub chain: Arc<[Vec<u8>]>,
    /// The ARN of the role that it asks for.
    pub role: Option<String>,
    /// The ARN of the profile that it asks for.
    pub profile: Option<String>,
    /// Its address.
    pub source_ip: IpAddr,
    /// The VPC endpoint of its connection.
    pub endpoint: Option<Arc<VpcEndpoint>>,
    /// Its `User-Agent`; empty if there is none.
    pub user_agent: String,
}

/// A caller whose certificate is trusted.
#[derive(Debug, Clone, PartialEq)]
pub struct Certified {
    /// A session of a role, which ends with the first certificate of the path that expires.
    pub caller: Caller,
    /// The accounts whose private CAs can revoke a certificate of the path. A revocation raises their access versions.
    pub issuers: Vec<AccountId>,
}

/// Lets each authorization check a certificate again, as it does an access key. The gateway has checked it before the read barrier.
#[derive(Clone)]
pub struct CertificateProof {
    /// See [`Certified::issuers`].
    pub issuers: Vec<AccountId>,
    /// True if the certificate still gives the same session, in this view or a later one.
    pub stands: Arc<Check>,
}

type Check = dyn Fn(&dyn View) -> bool + Send + Sync;

impl PartialEq for CertificateProof {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.stands, &other.stands)
    }
}

impl fmt::Debug for CertificateProof {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CertificateProof").field("issuers", &self.issuers).finish_non_exhaustive()
    }
}
