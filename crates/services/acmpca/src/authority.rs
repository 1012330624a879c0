//! An authority, as operations and other services see it.
//!
//! `docs/decisions/0074-certificates-are-signed-in-two-steps.md` explains its key.

use crate::authority_arn::AuthorityArn;
use crate::tables::{self, AuthorityRecord};
use crate::{PcaError, revocation_settings};
use crypto::KeyPairSpec;
use operation::Call;
use pki::{Certificate, Extension, SigningAlgorithm};
use prost::Message as _;
use proto::Enumeration as _;
use proto::acmpca::v1::{
    CertificateAuthority, CertificateAuthorityConfiguration, CertificateAuthorityStatus as Status,
    CertificateAuthorityType, CrlType, KeyAlgorithm, RevocationConfiguration, RevocationReason,
};
use proto::kms::v1::KeySpec;
use proto::timestamp;
use state_machine::{AccountId, Region, Table, Timestamp, View, scan_lazily};

/// A certificate authority.
#[derive(Debug, Clone)]
pub struct Authority {
    pub(crate) name: AuthorityArn,
    pub(crate) record: AuthorityRecord,
}

/// A revoked certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Revocation {
    /// The bytes of its serial number.
    pub serial: Vec<u8>,
    /// When it was revoked.
    pub revoked_at: Timestamp,
    /// The CRLReason of RFC 5280.
    pub reason: u8,
    /// When the certificate expires, in seconds since the Unix epoch.
    pub not_after: u64,
}

/// What an authority knows about a serial number.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum RevocationStatus {
    /// The authority has not issued it in this Region, or has deleted it after its expiry.
    Unknown,
    /// Issued, and not revoked.
    Good,
    Revoked(Revocation),
}

impl Authority {
    pub(crate) fn of(region: &Region, account: &AccountId, record: AuthorityRecord) -> Self {
        Self { name: AuthorityArn::new(region, account, &record.authority_id), record }
    }

    /// The authority with this id or with this hash of its public key, in any account.
    pub(crate) fn find_by_id_or_key_hash(view: &dyn View, region: &Region, name: &[u8]) -> Option<Self> {
        let (account, id) = tables::find_by_id_or_key_hash(view, name)?;
        Some(Self::of(region, &account, tables::authority(view, &account, &id)?))
    }

    /// Its ARN.
    pub fn arn(&self) -> &str {
        self.name.arn.as_str()
    }

    /// Its id: a UUID.
    pub fn id(&self) -> &str {
        &self.record.authority_id
    }

    /// The owner.
    pub fn account(&self) -> &AccountId {
        &self.name.account
    }

    /// The status at a time.
    pub fn status(&self, now: Timestamp) -> Status {
        self.record.status_at(now)
    }

    /// Its configuration, as given to CreateCertificateAuthority.
    pub fn configuration(&self) -> CertificateAuthorityConfiguration {
        let configuration = self.record.configuration.as_slice();
        CertificateAuthorityConfiguration::decode(configuration).expect("an authority has a configuration")
    }

    /// Its settings for revocation lists and OCSP.
    pub fn revocation_configuration(&self) -> RevocationConfiguration {
        let configuration = self.record.revocation.as_slice();
        RevocationConfiguration::decode(configuration).expect("an authority has a revocation configuration")
    }

    /// Its certificate; `None` until it is imported.
    pub fn certificate(&self) -> Option<Certificate> {
        self.record.own_certificate()
    }

    /// Its certificate and those above it.
    pub(crate) fn path(&self) -> Vec<Certificate> {
        let read = |der: &Vec<u8>| Certificate::from_der(der).expect("an imported certificate is one");
        self.certificate().into_iter().chain(self.record.chain.iter().map(read)).collect()
    }

    /// The algorithm of its signing request and its revocation lists.
    pub fn algorithm(&self) -> SigningAlgorithm {
        let name = self.configuration().signing_algorithm.and_then(proto::acmpca::v1::SigningAlgorithm::name_of);
        name.and_then(SigningAlgorithm::named).expect("an authority has an algorithm that is built")
    }

    /// The kind of its key.
    pub fn key_pair_spec(&self) -> KeyPairSpec {
        specs(self.configuration().key_algorithm()).expect("an authority has a key that is built").1
    }

    /// Its revocations, including those of expired certificates, sorted by serial number.
    pub fn revocations(&self, view: &dyn View) -> impl Iterator<Item = Revocation> {
        let rows = scan_lazily(view, tables::revoked_rows(self.account(), self.id()));
        let read = move |(key, row): (Vec<u8>, Vec<u8>)| {
            let record = tables::RevokedRecord::decode(row.as_slice()).expect("a row of revocations is a revocation");
            self.revocation(tables::serial_of_row(Table::RevokedCertificates, &key), &record)
        };
        rows.map(read)
    }

    /// Whether the certificate with this serial number was revoked.
    pub(crate) fn revocation_status(&self, view: &dyn View, serial: &[u8]) -> RevocationStatus {
        // A revocation outlives the record of its certificate.
        match tables::revoked(view, self.account(), self.id(), serial) {
            Some(record) => RevocationStatus::Revoked(self.revocation(serial.to_vec(), &record)),
            None if tables::issued(view, self.account(), self.id(), serial).is_some() => RevocationStatus::Good,
            None => RevocationStatus::Unknown,
        }
    }

    fn revocation(&self, serial: Vec<u8>, record: &tables::RevokedRecord) -> Revocation {
        let reason = RevocationReason::try_from(record.reason).unwrap_or(RevocationReason::AwsUnspecified);
        let revoked_at = Timestamp::from_millis(record.revoked_at);
        let not_after = record.not_after;
        Revocation { serial, revoked_at, reason: revocation_settings::reason_code(reason), not_after }
    }

    /// The URL of a certificate's revocation list. `None` if the authority has no list. [`Self::partition`] distinguishes
    /// partitioned lists.
    pub fn revocation_list_url(&self, region: &Region, serial: &[u8]) -> Option<String> {
        revocation_settings::list_url(&self.revocation_configuration(), region, self.id(), self.partition(serial))
    }

    /// The partition of the revocation list that a certificate belongs to; `None` for an authority with one complete list.
    pub fn partition(&self, serial: &[u8]) -> Option<u8> {
        let lists = self.revocation_configuration().crl_configuration.unwrap_or_default();
        (lists.crl_type() == CrlType::Partitioned).then(|| partition_of(serial))
    }

    /// The extensions of certificates that name the revocation list and the OCSP responder.
    pub(crate) fn revocation_extensions(&self, region: &Region, serial: &[u8]) -> Vec<Extension> {
        let configuration = self.revocation_configuration();
        let omitted = configuration.crl_configuration.as_ref().is_some_and(revocation_settings::omits_extension);
        let list = self.revocation_list_url(region, serial).filter(|_| !omitted);
        let responder = revocation_settings::responder_url(&configuration, region);

        let built = "the URLs of an authority were checked when they were set";
        let list = list.map(|url| pki::revocation_list(&url).expect(built));
        let responder = responder.map(|url| pki::ocsp_responder(&url).expect(built));
        list.into_iter().chain(responder).collect()
    }

    pub(crate) fn is_root(&self) -> bool {
        self.record.r#type == i32::from(CertificateAuthorityType::Root)
    }

    /// The authority as DescribeCertificateAuthority returns it.
    pub(crate) fn to_response(&self, now: Timestamp) -> CertificateAuthority {
        let record = &self.record;
        let certificate = self.certificate();
        let status = self.status(now);
        CertificateAuthority {
            arn: Some(self.arn().to_owned()),
            owner_account: Some(self.account().to_string()),
            created_at: Some(timestamp(record.created_at)),
            last_state_change_at: Some(timestamp(record.status_changed_at)),
            r#type: Some(record.r#type),
            serial: certificate.as_ref().map(|certificate| decimal(certificate.serial())),
            status: Some(status.into()),
            not_before: certificate.as_ref().map(|certificate| timestamp(certificate.not_before() * 1_000)),
            not_after: certificate.as_ref().map(|certificate| timestamp(certificate.not_after() * 1_000)),
            failure_reason: None,
            certificate_authority_configuration: Some(self.configuration()),
            revocation_configuration: Some(self.revocation_configuration()),
            restorable_until: (status == Status::Deleted).then(|| timestamp(record.deletion_due_at)),
            key_storage_security_standard: Some(record.key_storage),
            usage_mode: Some(record.usage_mode),
            service_affiliation: None,
            multi_region_configuration: record.multi_region_configuration(),
        }
    }
}

impl AuthorityRecord {
    /// The status at a time: an authority expires with its certificate, also a disabled one.
    pub(crate) fn status_at(&self, now: Timestamp) -> Status {
        let status = Status::try_from(self.status).expect("the status of an authority is one of AWS's");
        let has_expired = || self.own_certificate().is_some_and(|certificate| certificate.not_after() < now.as_secs());
        if [Status::Active, Status::Disabled].contains(&status) && has_expired() { Status::Expired } else { status }
    }

    pub(crate) fn own_certificate(&self) -> Option<Certificate> {
        let der = Some(&self.certificate).filter(|der| !der.is_empty())?;
        Some(Certificate::from_der(der).expect("an imported certificate is one"))
    }

    /// Rejects a change to an authority that is pending deletion.
    pub(crate) fn check_not_deleted(&self) -> Result<(), PcaError> {
        if self.status != i32::from(Status::Deleted) {
            return Ok(());
        }
        Err(PcaError::InvalidState("is in the DELETED state and must be restored to complete this action.".to_owned()))
    }
}

/// The partition of revocation lists that has a certificate: a random byte of its serial number.
pub(crate) fn partition_of(serial: &[u8]) -> u8 {
    serial.last().copied().unwrap_or_default()
}

/// The spec of a key algorithm in KMS's API and in `crypto`. `None` for SM2, which is not supported.
pub(crate) fn specs(algorithm: KeyAlgorithm) -> Option<(KeySpec, KeyPairSpec)> {
    Some(match algorithm {
        KeyAlgorithm::Rsa2048 => (KeySpec::Rsa2048, KeyPairSpec::Rsa2048),
        KeyAlgorithm::Rsa3072 => (KeySpec::Rsa3072, KeyPairSpec::Rsa3072),
        KeyAlgorithm::Rsa4096 => (KeySpec::Rsa4096, KeyPairSpec::Rsa4096),
        KeyAlgorithm::EcPrime256v1 => (KeySpec::EccNistP256, KeyPairSpec::P256),
        KeyAlgorithm::EcSecp384r1 => (KeySpec::EccNistP384, KeyPairSpec::P384),
        KeyAlgorithm::EcSecp521r1 => (KeySpec::EccNistP521, KeyPairSpec::P521),
        KeyAlgorithm::MlDsa44 => (KeySpec::MlDsa44, KeyPairSpec::MlDsa44),
        KeyAlgorithm::MlDsa65 => (KeySpec::MlDsa65, KeyPairSpec::MlDsa65),
        KeyAlgorithm::MlDsa87 => (KeySpec::MlDsa87, KeyPairSpec::MlDsa87),
        KeyAlgorithm::Sm2 | KeyAlgorithm::Unspecified => return None,
    })
}

/// A serial number as OpenSSL prints it.
pub(crate) fn hex_with_colons(serial: &[u8]) -> String {
    serial.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().join(":")
}

/// A serial number as DescribeCertificateAuthority returns it. Other operations have hexadecimal ones.
fn decimal(serial: &[u8]) -> String {
    // For each byte, multiply the decimal digits by 256 and add the byte. The lowest digit comes first.
    let mut digits = vec![0];
    for byte in serial {
        let mut carry = u32::from(*byte);
        for digit in &mut digits {
            carry += *digit * 256;
            *digit = carry % 10;
            carry /= 10;
        }
        while carry > 0 {
            digits.push(carry % 10);
            carry /= 10;
        }
    }
    digits.iter().rev().map(u32::to_string).collect()
}

/// The principal that calls, for records: its ARN, or the name of a service.
pub(crate) fn requester(call: &Call) -> String {
    let caller = &call.caller;
    if caller.kind == access::CallerKind::Service { caller.user_id.clone() } else { caller.arn.clone() }
}

/// Formats certificates for responses, without a trailing newline.
pub(crate) fn response_pem<'a>(certificates: impl IntoIterator<Item = &'a [u8]>) -> String {
    let text: String = certificates.into_iter().map(|der| pki::pem("CERTIFICATE", der)).collect();
    text.trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_serial_number_is_decimal_as_in_the_aws_guide() {
        // From <https://docs.aws.amazon.com/privateca/latest/userguide/PCACertInstall.html>.
        for (hexadecimal, expected) in [
            ("822e39aae54044e551010e64919961d2", "173039654744616464971164424001052828114"),
            ("0100", "256"),
            ("", "0"),
        ] {
            assert_eq!(super::decimal(&hex::decode(hexadecimal).expect("bytes")), expected);
        }
    }
}
