//! Revocation lists and OCSP responses. Both are signed on request, so a certificate is revoked as soon as RevokeCertificate
//! returns.
//!
//! <https://docs.aws.amazon.com/privateca/latest/userguide/revocation-setup.html>

use crate::authority::{RevocationStatus, partition_of};
use crate::limits::COMPLETE_LIST_ENTRIES_MAX;
use crate::{AcmPca, Authority, ListAddress, PcaError, list_scope, tables};
use pki::ocsp::{self, Refusal, Status, StatusRequest};
use pki::{Certificate, Malformed, RevocationList, Revoked};
use proto::acmpca::v1::{CertificateAuthorityStatus, CrlType};
use state_machine::{AccountId, Region, Timestamp, View};

const DAY_SECONDS: u64 = 24 * 60 * 60;
/// How long clients may cache an OCSP response, in seconds.
const RESPONSE_SECONDS: u64 = 60 * 60;

impl From<Malformed> for PcaError {
    fn from(cause: Malformed) -> Self {
        Self::Internal { cause: cause.to_string() }
    }
}

impl AcmPca {
    /// The account of the authority whose revocation list can be at this address.
    pub fn owner_of_revocation_list(&self, view: &dyn View, address: &ListAddress) -> Option<AccountId> {
        tables::find_by_id_or_key_hash(view, address.authority_id.as_bytes()).map(|(account, _)| account)
    }

    /// The revocation list (DER) at an address. `None` if no authority has one there.
    ///
    /// # Errors
    /// [`PcaError::Limit`] for a complete list that is too long, and [`PcaError::Internal`].
    pub fn revocation_list(
        &self,
        view: &dyn View,
        region: &Region,
        now: Timestamp,
        address: &ListAddress,
    ) -> Result<Option<Vec<u8>>, PcaError> {
        let Some(authority) = self.authority(view, region, &address.authority_id) else { return Ok(None) };
        let Some(certificate) = authority.certificate() else { return Ok(None) };
        let crl_settings = authority.revocation_configuration().crl_configuration.unwrap_or_default();
        if !crl_settings.enabled() || !publishes_revocations(&authority, now) {
            return Ok(None);
        }

        let seconds = now.as_secs();
        let is_partitioned = crl_settings.crl_type() == CrlType::Partitioned;
        let is_limited = is_partitioned && address.partition.is_none();
        let mut entries = Vec::new();
        for revocation in authority.revocations(view) {
            let is_in_scope = address.partition.is_none_or(|partition| partition == partition_of(&revocation.serial));
            // A certificate stays on the list until a day after it expires.
            if !is_in_scope || revocation.not_after + DAY_SECONDS <= seconds {
                continue;
            }
            if is_limited && entries.len() as u64 == COMPLETE_LIST_ENTRIES_MAX {
                let what = "entries of a complete revocation list".to_owned();
                return Err(PcaError::Limit { limit: COMPLETE_LIST_ENTRIES_MAX, what });
            }
            entries.push(revoked(revocation));
        }

        let list = RevocationList {
            issuer: certificate.subject(),
            key_id: &certificate.key_identifier(),
            number: now.as_millis(),
            this_update: seconds,
            next_update: seconds + u64::from(crl_settings.expiration_in_days().unsigned_abs()) * DAY_SECONDS,
            partition_urls: &list_scope::urls(&authority, region, address),
            revoked: &entries,
        };
        let unsigned = list.unsigned(authority.algorithm())?;
        self.sign(view, region, &authority, None, unsigned).map(Some)
    }

    /// Returns the OCSP response to a request, in DER.
    pub fn certificate_status(&self, view: &dyn View, region: &Region, now: Timestamp, request: &[u8]) -> Vec<u8> {
        let parsed = StatusRequest::parse(request).map_err(|_| Refusal::Malformed);
        parsed.and_then(|request| self.statuses(view, region, now, &request)).unwrap_or_else(Refusal::to_der)
    }

    fn statuses(
        &self,
        view: &dyn View,
        region: &Region,
        now: Timestamp,
        request: &StatusRequest,
    ) -> Result<Vec<u8>, Refusal> {
        let is_issuer = |certificate: &Certificate| request.names.iter().all(|name| name.is_issued_by(certificate));
        let serves_ocsp = |authority: &Authority| {
            let ocsp = authority.revocation_configuration().ocsp_configuration.unwrap_or_default();
            ocsp.enabled() && publishes_revocations(authority, now)
        };

        let name = request.names.first().ok_or(Refusal::Malformed)?;
        let authority = Authority::find_by_id_or_key_hash(view, region, name.issuer_key_hash()).filter(serves_ocsp);
        let authority = authority.ok_or(Refusal::Unauthorized)?;
        let certificate = authority.certificate().filter(is_issuer).ok_or(Refusal::Unauthorized)?;

        let status = |name: &ocsp::CertificateName| match authority.revocation_status(view, name.serial()) {
            RevocationStatus::Unknown => Status::Unknown,
            RevocationStatus::Good => Status::Good,
            RevocationStatus::Revoked(revocation) => Status::Revoked(revoked(revocation)),
        };
        let statuses = request.names.iter().map(status).collect();

        let times = (now.as_secs(), now.as_secs() + RESPONSE_SECONDS);
        let signed = ocsp::response(request, &certificate, statuses, times, authority.algorithm())
            .map_err(PcaError::from)
            .and_then(|unsigned| self.sign(view, region, &authority, None, unsigned))
            .and_then(|signed| Ok(ocsp::successful(signed)?));
        signed.map_err(|_| Refusal::Internal)
    }
}

/// True if an authority still publishes revocations. A disabled one does.
fn publishes_revocations(authority: &Authority, now: Timestamp) -> bool {
    [CertificateAuthorityStatus::Active, CertificateAuthorityStatus::Disabled].contains(&authority.status(now))
}

fn revoked(revocation: crate::Revocation) -> Revoked {
    Revoked { serial: revocation.serial, at: revocation.revoked_at.as_secs(), reason: revocation.reason.into() }
}
