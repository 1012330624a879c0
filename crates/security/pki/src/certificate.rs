//! Parses certificates from PEM or DER, and gives access to their fields.

use crate::pem_reader::from_pem;
use crate::{Malformed, PublicKey, Signed, Unverified};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use der::Decode;
use der::asn1::ObjectIdentifier;
use der::oid::AssociatedOid;
use x509_cert::ext::Extension;
use x509_cert::ext::pkix::{self, KeyUsage, NameConstraints, SubjectKeyIdentifier};
use x509_cert::name::Name;
use x509_cert::time::Time;

const LABEL: &str = "CERTIFICATE";
/// Characters on a line of PEM (RFC 7468).
const LINE_CHARS: usize = 64;

/// A certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certificate {
    der: Vec<u8>,
    parsed: x509_cert::Certificate,
    public_key: PublicKey,
}

/// The extension that distinguishes authorities from other subjects (RFC 5280, 4.2.1.9).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BasicConstraints {
    /// True if software that does not support the extension must reject the certificate.
    pub is_critical: bool,
    /// Whether it is an authority's.
    pub is_authority: bool,
    /// How many authorities may follow below it; `None` for any number.
    pub path_length: Option<u8>,
}

impl Certificate {
    /// Reads one certificate in PEM.
    ///
    /// # Errors
    /// [`Malformed`]
    pub fn from_pem(text: &[u8]) -> Result<Self, Malformed> {
        let mut certificates = Self::list_from_pem(text)?;
        if certificates.len() != 1 {
            return Err(Malformed::new("One certificate in PEM is needed."));
        }
        Ok(certificates.remove(0))
    }

    /// Reads the certificates of a PEM file, which may have none.
    ///
    /// # Errors
    /// [`Malformed`]
    pub fn list_from_pem(text: &[u8]) -> Result<Vec<Self>, Malformed> {
        from_pem(text, &[LABEL])?.iter().map(|der| Self::from_der(der)).collect()
    }

    /// Reads DER.
    ///
    /// # Errors
    /// [`Malformed`]
    pub fn from_der(der: &[u8]) -> Result<Self, Malformed> {
        let parsed = x509_cert::Certificate::from_der(der)?;
        let public_key = PublicKey::of(parsed.tbs_certificate().subject_public_key_info().clone())?;
        Ok(Self { der: der.to_vec(), parsed, public_key })
    }

    /// DER.
    pub fn der(&self) -> &[u8] {
        &self.der
    }

    /// PEM, with line breaks and one at the end.
    pub fn pem(&self) -> String {
        pem(LABEL, &self.der)
    }

    /// Its subject.
    pub fn subject(&self) -> &Name {
        self.parsed.tbs_certificate().subject()
    }

    /// Its issuer.
    pub fn issuer(&self) -> &Name {
        self.parsed.tbs_certificate().issuer()
    }

    /// The key that it certifies.
    pub fn public_key(&self) -> &PublicKey {
        &self.public_key
    }

    /// The bytes of its serial number, without leading zeros.
    pub fn serial(&self) -> &[u8] {
        self.parsed.tbs_certificate().serial_number().as_bytes()
    }

    /// From when on it is valid, in seconds since the Unix epoch.
    pub fn not_before(&self) -> u64 {
        seconds(self.parsed.tbs_certificate().validity().not_before)
    }

    /// Until when it is valid, in seconds since the Unix epoch.
    pub fn not_after(&self) -> u64 {
        seconds(self.parsed.tbs_certificate().validity().not_after)
    }

    /// Whether it is of X.509 version 3. Earlier versions have no extensions.
    pub fn is_version_3(&self) -> bool {
        self.parsed.tbs_certificate().version() == x509_cert::Version::V3
    }

    /// Its extensions.
    pub fn extensions(&self) -> &[Extension] {
        self.parsed.tbs_certificate().extensions().map_or(&[], Vec::as_slice)
    }

    /// Its subject key identifier. Without that extension, the SHA-1 of its public key.
    pub fn key_identifier(&self) -> Vec<u8> {
        let stated = self.extension::<SubjectKeyIdentifier>().map(|(_, id)| id.0.as_bytes().to_vec());
        stated.unwrap_or_else(|| self.public_key.identifier())
    }

    /// Whether it is an authority's; `None` without the extension.
    pub fn basic_constraints(&self) -> Option<BasicConstraints> {
        let (is_critical, constraints) = self.extension::<pkix::BasicConstraints>()?;
        Some(BasicConstraints {
            is_critical,
            is_authority: constraints.ca,
            path_length: constraints.path_len_constraint,
        })
    }

    /// Whether its key usage allows signatures on certificates.
    pub fn may_sign_certificates(&self) -> bool {
        self.allows(KeyUsage::key_cert_sign)
    }

    /// Whether its key usage allows signatures on revocation lists.
    pub fn may_sign_revocation_lists(&self) -> bool {
        self.allows(KeyUsage::crl_sign)
    }

    /// Without the extension, every usage is allowed (RFC 5280, 6.1.4). If it cannot be decoded, none is.
    fn allows(&self, has_usage: fn(&KeyUsage) -> bool) -> bool {
        let is_restricted = self.extensions().iter().any(|extension| extension.extn_id == KeyUsage::OID);
        !is_restricted || self.extension::<KeyUsage>().is_some_and(|(_, usage)| has_usage(&usage))
    }

    /// The names that it may certify, if it is an authority's; `None` for any.
    pub(crate) fn name_constraints(&self) -> Option<NameConstraints> {
        self.extension().map(|(_, constraints)| constraints)
    }

    /// Checks that it names another certificate's subject as its issuer, and that this one's key has signed it. SHA-1 is accepted only
    /// in the signature of a root on itself, on which no trust depends.
    ///
    /// # Errors
    /// [`Unverified`]
    pub fn check_issued_by(&self, issuer: &Self) -> Result<(), Unverified> {
        if self.issuer() != issuer.subject() {
            return Err(Unverified::Invalid);
        }

        let signed = Signed::read(&self.der)?;
        if let Some(name) = signed.algorithm_name().filter(|name| name.starts_with("SHA1") && self != issuer) {
            return Err(Malformed::new(format!("The signature algorithm {name} is accepted only for a root.")).into());
        }
        signed.verify(issuer.public_key.der())
    }

    /// As [`Self::check_issued_by`], without the cause.
    pub fn is_issued_by(&self, issuer: &Self) -> bool {
        self.check_issued_by(issuer).is_ok()
    }

    /// Whether its own key has signed it.
    pub fn is_self_signed(&self) -> bool {
        self.is_issued_by(self)
    }

    /// Returns whether the extension is critical, and its value. `None` if it is missing or cannot be decoded.
    fn extension<'a, T: Decode<'a> + AssociatedOid>(&'a self) -> Option<(bool, T)> {
        let found = self.extensions().iter().find(|extension| extension.extn_id == T::OID)?;
        Some((found.critical, T::from_der(found.extn_value.as_bytes()).ok()?))
    }

    /// Whether it has an extension, and whether that is critical.
    pub fn criticality(&self, oid: &str) -> Option<bool> {
        let oid = ObjectIdentifier::new(oid).ok()?;
        self.extensions().iter().find(|extension| extension.extn_id == oid).map(|extension| extension.critical)
    }
}

fn seconds(time: Time) -> u64 {
    time.to_unix_duration().as_secs()
}

/// DER as PEM.
pub fn pem(label: &str, der: &[u8]) -> String {
    let text = BASE64.encode(der);
    let mut pem = format!("-----BEGIN {label}-----\n");
    for line in text.as_bytes().chunks(LINE_CHARS) {
        pem.extend(line.iter().map(|byte| char::from(*byte)));
        pem.push('\n');
    }
    pem + "-----END " + label + "-----\n"
}
