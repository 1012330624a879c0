//! Certificate revocation lists (RFC 5280, section 5).

use crate::{Malformed, SigningAlgorithm, Unsigned};
use der::asn1::{Ia5String, OctetString};
use der::{DateTime, Encode};
use std::time::Duration;
use x509_cert::Version;
use x509_cert::crl::{RevokedCert, TbsCertList};
use x509_cert::ext::pkix::crl::dp::IssuingDistributionPoint;
use x509_cert::ext::pkix::name::{DistributionPointName, GeneralName};
use x509_cert::ext::pkix::{AuthorityKeyIdentifier, CrlNumber, CrlReason};
use x509_cert::ext::{Extension, ToExtension};
use x509_cert::name::Name;
use x509_cert::serial_number::SerialNumber;
use x509_cert::time::Time;

/// A certificate that was revoked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Revoked {
    /// Its serial number, big-endian.
    pub serial: Vec<u8>,
    /// When, in seconds since the Unix epoch.
    pub at: u64,
    /// The number of RFC 5280, section 5.3.1.
    pub reason: u32,
}

/// A list that is not signed yet. Times are in seconds since the Unix epoch.
#[derive(Debug, Clone)]
pub struct RevocationList<'a> {
    /// The subject of the authority's certificate.
    pub issuer: &'a Name,
    /// The identifier of the authority's key.
    pub key_id: &'a [u8],
    /// Rises with each list.
    pub number: u64,
    /// When it was made.
    pub this_update: u64,
    /// When the next one is there.
    pub next_update: u64,
    /// If the list covers only some of the issuer's certificates, the URLs by which they name it. Otherwise empty.
    pub partition_urls: &'a [String],
    /// The revoked certificates.
    pub revoked: &'a [Revoked],
}

impl RevocationList<'_> {
    /// The list, to be signed by the authority.
    ///
    /// # Errors
    /// [`Malformed`] for times, serial numbers or URLs that no list can have.
    pub fn unsigned(&self, algorithm: SigningAlgorithm) -> Result<Unsigned, Malformed> {
        let revoked = self.revoked.iter().map(|revoked| self.entry(revoked)).collect::<Result<Vec<_>, _>>()?;
        let list: TbsCertList = TbsCertList {
            version: Version::V2,
            signature: algorithm.identifier(),
            issuer: self.issuer.clone(),
            this_update: time(self.this_update)?,
            next_update: Some(time(self.next_update)?),
            revoked_certificates: Some(revoked).filter(|revoked| !revoked.is_empty()),
            crl_extensions: Some(self.extensions()?),
        };
        Ok(Unsigned::new(list.to_der()?, algorithm))
    }

    fn entry(&self, revoked: &Revoked) -> Result<RevokedCert, Malformed> {
        // A list omits the reason if it is unspecified.
        let reason = CrlReason::try_from(revoked.reason).ok().filter(|reason| *reason != CrlReason::Unspecified);
        let reason = reason.map(|reason| (&reason).to_extension(self.issuer, &[])).transpose()?;
        Ok(RevokedCert {
            serial_number: SerialNumber::new(&revoked.serial)?,
            revocation_date: time(revoked.at)?,
            crl_entry_extensions: reason.map(|reason| vec![reason]),
        })
    }

    fn extensions(&self) -> Result<Vec<Extension>, Malformed> {
        let key_id = AuthorityKeyIdentifier {
            key_identifier: Some(OctetString::new(self.key_id)?),
            ..AuthorityKeyIdentifier::default()
        };
        let mut extensions = vec![
            (&key_id).to_extension(self.issuer, &[])?,
            (&CrlNumber::try_from(self.number)?).to_extension(self.issuer, &[])?,
        ];
        if !self.partition_urls.is_empty() {
            let mut names = Vec::new();
            for url in self.partition_urls {
                names.push(GeneralName::UniformResourceIdentifier(Ia5String::new(url)?));
            }
            let point = IssuingDistributionPoint {
                distribution_point: Some(DistributionPointName::FullName(names)),
                only_contains_user_certs: false,
                only_contains_ca_certs: false,
                only_some_reasons: None,
                indirect_crl: false,
                only_contains_attribute_certs: false,
            };
            extensions.push((&point).to_extension(self.issuer, &[])?);
        }
        Ok(extensions)
    }
}

pub(crate) fn date_time(seconds: u64) -> Result<DateTime, Malformed> {
    Ok(DateTime::from_unix_duration(Duration::from_secs(seconds))?)
}

fn time(seconds: u64) -> Result<Time, Malformed> {
    Ok(Time::from(date_time(seconds)?))
}
