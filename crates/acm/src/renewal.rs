//! Which certificates are renewed, and when. [`crate::issuing`] renews them.
//!
//! <https://docs.aws.amazon.com/acm/latest/userguide/managed-renewal.html>

use crate::limits::RENEWAL_DAYS;
use crate::tables::CertificateRecord;
use proto::acm::v1::{CertificateStatus, CertificateType, RenewalEligibility, RenewalStatus};
use replica::{DAY_MILLIS, Timestamp};

impl CertificateRecord {
    /// True if the certificate is renewed automatically, because its private key was exported since it was last issued. ACME
    /// clients renew their own certificates.
    pub(crate) fn is_renewable(&self) -> bool {
        self.origin() != CertificateType::Imported && !self.is_of_acme() && self.is_issued() && self.exported_at != 0
    }

    pub(crate) fn renewal_eligibility(&self, at: Timestamp) -> RenewalEligibility {
        let is_eligible = self.is_renewable() && self.status_at(at) == CertificateStatus::Issued;
        if is_eligible { RenewalEligibility::Eligible } else { RenewalEligibility::Ineligible }
    }

    /// When its renewal begins, in milliseconds since the Unix epoch. A short certificate has at least half of its time.
    pub(crate) fn renewal_starts_at(&self) -> u64 {
        let half = self.not_after.saturating_sub(self.issued_at) / 2;
        self.not_after.saturating_sub((RENEWAL_DAYS * DAY_MILLIS).min(half))
    }
}

/// Whether a renewal has begun and not succeeded yet.
pub(crate) fn is_being_renewed(record: &CertificateRecord) -> bool {
    let status = record.renewal.as_ref().map(|renewal| renewal.status);
    record.is_renewable() && status.is_some_and(|status| status != i32::from(RenewalStatus::Success))
}
