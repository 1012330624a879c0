//! Authenticates a call by the client certificate of its connection.
//!
//! A connection caches its last verdict until permissions change, so a path is validated once and not for each call.
//!
//! The verdict comes from a local view, which can be stale. A revocation still applies to the next call: an accepted caller carries
//! a [`CertificateProof`], which each authorization checks again. A negative verdict is returned only after a read barrier.

use crate::failure::Failure;
use crate::overload::admission::Tenant;
use crate::server::request::{RawRequest, text};
use crate::wire::codec::Form;
use crate::{Gateway, Services, limits};
use access::{AuthError, Caller, CertificateProof, CertificateRejection, Certified, Presented, TrustAnchors};
use http::header::{AUTHORIZATION, ORIGIN};
use operation::Fault;
use rustls::pki_types::CertificateDer;
use state_machine::{Region, Replica, Timestamp, View};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The certificates that the client of a connection has presented.
#[derive(Debug)]
pub(crate) struct ClientChain {
    /// Empty if they were too large to keep.
    der: Arc<[Vec<u8>]>,
    last: Mutex<Option<Arc<Verdict>>>,
}

/// The cached result of an authentication, with the inputs for which it holds.
#[derive(Debug)]
struct Verdict {
    region: Region,
    presented: Presented,
    revisions: Option<Revisions>,
    until: Timestamp,
    caller: Result<Arc<Caller>, CertificateRejection>,
}

impl Verdict {
    fn is_current(&self, revisions: Option<Revisions>, now: Timestamp) -> bool {
        revisions.is_some() && self.revisions == revisions && now < self.until
    }
}

/// The auth revisions of the replicas on which a verdict depends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Revisions {
    region: u64,
    /// 0 if the Region's replica has the identities.
    identities: u64,
}

/// Decides on the certificates of a Region's callers.
pub(crate) struct Certificates {
    anchors: Arc<dyn TrustAnchors>,
    replica: Arc<dyn Replica>,
    /// `None` if `replica` has the identities.
    identities: Option<Arc<dyn Replica>>,
}

impl ClientChain {
    pub(crate) fn new(chain: &[CertificateDer<'_>]) -> Arc<Self> {
        let fits = chain.iter().map(|der| der.len()).sum::<usize>() <= limits::CLIENT_CHAIN_BYTES_MAX;
        Arc::new(Self { der: chain.iter().filter(|_| fits).map(|der| der.to_vec()).collect(), last: Mutex::default() })
    }
}

/// Returns the client's chain if it authenticates this request, which must have no other credentials. To prevent
/// CSRF, a request that a web page sends or can forge does not count: browsers present their certificates for any page.
pub(super) fn of(raw: &RawRequest) -> Option<&ClientChain> {
    let chain = raw.peer.certificates.as_deref()?;
    let headers = &raw.head.headers;
    if !matches!(raw.form, Form::Protobuf | Form::Json)
        || headers.contains_key(AUTHORIZATION)
        || headers.contains_key(ORIGIN)
    {
        return None;
    }
    Some(chain)
}

/// The Region that a request with a certificate names.
pub(super) fn region(raw: &RawRequest) -> Option<&str> {
    of(raw).and_then(|_| text(&raw.head.headers, "lockstep-region"))
}

/// Returns the caller. As with access keys, a rejection is final only after a read barrier.
///
/// # Errors
/// [`AuthError::Certificate`], or ServiceUnavailableException if no read barrier is possible.
pub(super) async fn verify(
    gateway: &Gateway,
    services: &Services,
    raw: &RawRequest,
    chain: &ClientChain,
    now: Timestamp,
) -> Result<Arc<Caller>, Failure> {
    if region(raw).is_some_and(|named| named != services.region.as_str()) {
        return Err(rejected("this cluster does not serve the Region in lockstep-region".to_owned()));
    }

    let certificates = services.certificates.as_ref().ok_or(AuthError::Missing)?;
    let presented = Presented {
        chain: chain.der.clone(),
        role: header_lossy(raw, "lockstep-role-arn"),
        profile: header_lossy(raw, "lockstep-profile-arn"),
        source_ip: raw.peer.ip,
        endpoint: raw.peer.endpoint.clone().filter(|_| !faults::planted(faults::Bug::ForgetEndpoint)),
        user_agent: header_lossy(raw, "user-agent").unwrap_or_default(),
    };

    // The arms that do not return go on to the read barriers. An unauthenticated caller holds an admission slot while it waits.
    let _slot = match certificates.authenticate_cached(&services.region, chain, &presented, now) {
        // The operation's own read barrier covers only this Region's replica, not identities that are in another one.
        Ok(caller) if services.keeps_identities() => return Ok(caller),
        Ok(_) => None,
        Err(_) => Some(gateway.admission.enter(Tenant::Unauthenticated).await.map_err(|_| Failure::throttled())?),
    };

    for replica in [&certificates.replica].into_iter().chain(&certificates.identities) {
        replica.read().await.map_err(Fault::from)?;
    }
    certificates
        .authenticate_cached(&services.region, chain, &presented, now)
        .map_err(|rejection| rejected(rejection.to_string()))
}

fn rejected(reason: String) -> Failure {
    Failure::from(AuthError::Certificate { reason })
}

fn header_lossy(raw: &RawRequest, name: &str) -> Option<String> {
    let value = raw.head.headers.get(name)?;
    Some(String::from_utf8_lossy(value.as_bytes()).into_owned())
}

impl Certificates {
    pub(crate) fn new(anchors: Arc<dyn TrustAnchors>, services: &Services) -> Arc<Self> {
        let identities = (!services.keeps_identities()).then(|| services.identities.clone());
        Arc::new(Self { anchors, replica: services.replica.clone(), identities })
    }

    /// Returns `None` if a view has no auth revision. No cached result is valid then.
    fn revisions(&self, view: &dyn View) -> Option<Revisions> {
        let home = self.identities.as_ref().map_or(Some(0), |home| home.local().auth_revision());
        Some(Revisions { region: view.auth_revision()?, identities: home? })
    }

    /// Returns the connection's cached verdict if it still applies. Otherwise authenticates in the local view, and caches the result.
    fn authenticate_cached(
        self: &Arc<Self>,
        region: &Region,
        chain: &ClientChain,
        presented: &Presented,
        now: Timestamp,
    ) -> Result<Arc<Caller>, CertificateRejection> {
        let view = self.replica.local();
        let revisions = self.revisions(&*view);
        if let Some(cached) = lock(&chain.last).as_ref()
            && cached.is_current(revisions, now)
            && cached.region == *region
            && cached.presented == *presented
        {
            return cached.caller.clone();
        }

        let certified = self.anchors.authenticate(&*view, presented, now);
        let session = certified.as_ref().ok().and_then(|certified| certified.caller.session.as_ref());
        let until = match session {
            Some(session) => session.expires_at.min(now.plus_millis(limits::CERTIFICATE_ACCEPTED_MILLIS)),
            None => now.plus_millis(limits::CERTIFICATE_REJECTED_MILLIS),
        };
        let caller = certified.map(|certified| self.with_proof(certified, presented.clone(), revisions, now));

        let verdict =
            Verdict { region: region.clone(), presented: presented.clone(), revisions, until, caller: caller.clone() };
        *lock(&chain.last) = Some(Arc::new(verdict));
        caller
    }

    fn with_proof(
        self: &Arc<Self>,
        certified: Certified,
        presented: Presented,
        revisions: Option<Revisions>,
        now: Timestamp,
    ) -> Arc<Caller> {
        let mut caller = certified.caller.clone();
        let issuers = certified.issuers.clone();
        let accepted = AcceptedCertificate {
            certificates: self.clone(),
            presented,
            certified,
            accepted_at: now,
            verified_revisions: Mutex::new(revisions),
        };

        let proof =
            CertificateProof { issuers, stands: Arc::new(move |view: &dyn View| accepted.is_still_valid(view)) };
        caller.session.get_or_insert_default().certificate = Some(proof);
        Arc::new(caller)
    }
}

/// What a [`CertificateProof`] needs to authenticate its certificate again.
struct AcceptedCertificate {
    certificates: Arc<Certificates>,
    presented: Presented,
    certified: Certified,
    accepted_at: Timestamp,
    /// The revisions of the last check, if it succeeded.
    verified_revisions: Mutex<Option<Revisions>>,
}

impl AcceptedCertificate {
    /// True if the certificate still gives the same session, in this view or a later one.
    fn is_still_valid(&self, view: &dyn View) -> bool {
        let certificates = &self.certificates;

        // With two replicas, `view` can be of either, so its revision proves nothing.
        if certificates.identities.is_none() && self.was_verified_at(certificates.revisions(view)) {
            return true;
        }

        let local = certificates.replica.local();
        let revisions = certificates.revisions(&*local);
        let is_valid = self.was_verified_at(revisions) || self.gives_same_session(&*local);
        *lock(&self.verified_revisions) = if is_valid { revisions } else { None };
        is_valid
    }

    fn was_verified_at(&self, revisions: Option<Revisions>) -> bool {
        revisions.is_some() && revisions == *lock(&self.verified_revisions)
    }

    fn gives_same_session(&self, view: &dyn View) -> bool {
        let outcome = self.certificates.anchors.authenticate(view, &self.presented, self.accepted_at);
        outcome.as_ref() == Ok(&self.certified)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
