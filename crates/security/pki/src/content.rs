//! The content of a new certificate. It has four sources: the template, the caller, the signing request and the authority.
//!
//! <https://docs.aws.amazon.com/privateca/latest/userguide/template-order-of-operations.html>

use crate::extension::{authority_key, basic_constraints, extended_key_usage, key_usage, of_api, subject_key};
use crate::name::identifier;
use crate::name_check::check_names;
use crate::{Malformed, PublicKey, Request, SigningAlgorithm, Template, Unsigned, subject};
use der::asn1::{ObjectIdentifier, Uint};
use der::oid::AssociatedOid;
use der::{DateTime, Encode, Sequence};
use proto::acmpca::v1::ApiPassthrough;
use std::time::Duration;
use x509_cert::ext::Extension;
use x509_cert::ext::pkix::{AuthorityKeyIdentifier, BasicConstraints, KeyUsages, SubjectAltName, SubjectKeyIdentifier};
use x509_cert::name::Name;
use x509_cert::spki::{AlgorithmIdentifierOwned, SubjectPublicKeyInfoOwned};
use x509_cert::time::Time;

/// A new certificate, before it is signed.
pub struct Content<'a> {
    /// A positive number of at most 20 bytes.
    pub serial: &'a [u8],
    /// Its template.
    pub template: &'a Template,
    /// The signing request.
    pub request: &'a Request,
    /// The caller's additions, if the template allows them.
    pub api: Option<&'a ApiPassthrough>,
    /// The authority; `None` for a certificate that its own key signs.
    pub issuer: Option<Issuer<'a>>,
    /// When it is valid.
    pub validity: Validity,
}

/// The authority that issues a certificate.
pub struct Issuer<'a> {
    /// The subject of its certificate.
    pub name: &'a Name,
    /// The identifier of its key.
    pub key_identifier: &'a [u8],
    /// Where revocations are found.
    pub revocation: Vec<Extension>,
}

/// When a certificate is valid, in seconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Validity {
    /// The first second.
    pub not_before: u64,
    /// The last second.
    pub not_after: u64,
}

/// `TBSCertificate` of RFC 5280. `x509-cert` can only create its own with a private key.
#[derive(Sequence)]
struct Tbs {
    #[asn1(context_specific = "0", tag_mode = "EXPLICIT")]
    version: u8,
    serial: Uint,
    signature: AlgorithmIdentifierOwned,
    issuer: Name,
    validity: x509_cert::time::Validity,
    subject: Name,
    public_key: SubjectPublicKeyInfoOwned,
    #[asn1(context_specific = "3", tag_mode = "EXPLICIT")]
    extensions: Vec<Extension>,
}

/// Version 3 of X.509.
const V3: u8 = 2;

impl Content<'_> {
    /// The certificate, to be signed by the authority.
    ///
    /// # Errors
    /// [`Malformed`] for invalid values of the caller, and without any name of the subject.
    pub fn unsigned(&self, algorithm: SigningAlgorithm) -> Result<Unsigned, Malformed> {
        let subject = match self.api.filter(|_| self.template.takes_api).and_then(|api| api.subject.as_ref()) {
            Some(given) => subject(given)?,
            None => self.request.subject.clone(),
        };

        let mut extensions = self.extensions()?;
        check_names(&subject, &extensions)?;

        let names = extensions.iter_mut().find(|extension| extension.extn_id == SubjectAltName::OID);
        match names {
            // Without a subject, the alternative names must be critical (RFC 5280, 4.2.1.6).
            Some(names) if subject.is_empty() => names.critical = true,
            None if subject.is_empty() => {
                return Err(Malformed::new("A certificate needs a subject or a subject alternative name."));
            }
            _ => {}
        }

        let tbs = Tbs {
            version: V3,
            serial: Uint::new(self.serial)?,
            signature: algorithm.identifier(),
            issuer: self.issuer.as_ref().map_or(&subject, |issuer| issuer.name).clone(),
            validity: self.validity.encoded()?,
            public_key: self.request.public_key.info().clone(),
            subject,
            extensions,
        };
        Ok(Unsigned::new(tbs.to_der()?, algorithm))
    }

    fn extensions(&self) -> Result<Vec<Extension>, Malformed> {
        let template = self.template;
        let key = &self.request.public_key;
        let purposes = template.extended_key_usage.oids.iter().map(|id| identifier(id)).collect::<Result<_, _>>()?;
        let mut extensions = vec![basic_constraints(template.constraints)?, subject_key(key)?];
        extensions.extend(key_usage(&usages_of(template.key_usage, key))?);
        extensions.extend(extended_key_usage(template.extended_key_usage.is_critical, purposes)?);
        if let Some(issuer) = &self.issuer {
            extensions.push(authority_key(issuer.key_identifier)?);
            extensions.extend(issuer.revocation.iter().cloned());
        }

        // `add_missing` never replaces an extension: the template wins over the API, and the API over the signing request.
        if let Some(given) = self.api.filter(|_| template.takes_api).and_then(|api| api.extensions.as_ref()) {
            add_missing(&mut extensions, of_api(given)?);
        }
        let of_request = self.request.extensions.iter();
        let taken = of_request.filter(|extension| extension.extn_id == SubjectAltName::OID || template.takes_csr);
        add_missing(&mut extensions, taken.cloned().collect());
        Ok(extensions)
    }
}

/// Adds the missing extensions. Only the authority sets the basic constraints and the key identifiers.
fn add_missing(extensions: &mut Vec<Extension>, more: Vec<Extension>) {
    const SET_BY_AUTHORITY: [ObjectIdentifier; 3] =
        [BasicConstraints::OID, SubjectKeyIdentifier::OID, AuthorityKeyIdentifier::OID];
    for extension in more {
        let is_present = extensions.iter().any(|other| other.extn_id == extension.extn_id);
        if !is_present && !SET_BY_AUTHORITY.contains(&extension.extn_id) {
            extensions.push(extension);
        }
    }
}

/// The usages of a template without those that the key cannot have: only RSA keys encrypt (RFC 8813, RFC 9881).
fn usages_of(usages: &[KeyUsages], key: &PublicKey) -> Vec<KeyUsages> {
    let is_supported = |usage: &&KeyUsages| key.is_rsa() || **usage != KeyUsages::KeyEncipherment;
    usages.iter().filter(is_supported).copied().collect()
}

impl Validity {
    fn encoded(self) -> Result<x509_cert::time::Validity, Malformed> {
        let time =
            |seconds| Ok::<_, Malformed>(Time::from(DateTime::from_unix_duration(Duration::from_secs(seconds))?));
        Ok(x509_cert::time::Validity::new(time(self.not_before)?, time(self.not_after)?))
    }
}
