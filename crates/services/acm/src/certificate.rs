//! Reads the fields of an X.509 certificate (RFC 5280) that this service returns.

use crypto::KeyPairSpec;
use pki::{Signed, Unverified};
use proto::acm::v1::{ExtendedKeyUsageName, KeyAlgorithm, KeyUsageName};
use std::net::Ipv4Addr;
use x509_parser::asn1_rs::Tag;
use x509_parser::extensions::{GeneralName, ParsedExtension};
use x509_parser::oid_registry::{OID_EC_P256, OID_NIST_EC_P384, OID_NIST_EC_P521, OID_PKIX_ACCESS_DESCRIPTOR_OCSP};
use x509_parser::prelude::{AttributeTypeAndValue, FromDer, X509Certificate, X509Name, X509Version};
use x509_parser::public_key::PublicKey;

/// A parsed certificate, and its DER.
pub(crate) struct Certificate<'a> {
    x509: X509Certificate<'a>,
    der: &'a [u8],
}

impl<'a> Certificate<'a> {
    /// Parses an X.509 v3 certificate from DER. Returns `None` for anything else.
    pub(crate) fn read(der: &'a [u8]) -> Option<Self> {
        Self::read_any_version(der).filter(|certificate| certificate.version() == 3)
    }

    /// Parses DER of any X.509 version. Older versions are allowed only in a chain.
    pub(crate) fn read_any_version(der: &'a [u8]) -> Option<Self> {
        let (rest, certificate) = X509Certificate::from_der(der).ok()?;
        (rest.is_empty() && certificate.version().0 <= X509Version::V3.0).then_some(Self { x509: certificate, der })
    }

    /// The version of X.509: 1, 2 or 3.
    pub(crate) fn version(&self) -> u32 {
        self.x509.version().0 + 1
    }

    pub(crate) fn subject(&self) -> &X509Name<'_> {
        self.x509.subject()
    }

    pub(crate) fn issuer(&self) -> &X509Name<'_> {
        self.x509.issuer()
    }

    pub(crate) fn common_name(&self) -> Option<String> {
        text_of(self.x509.subject().iter_common_name().next())
    }

    /// The issuer's organization, or its common name if it has none. DescribeCertificate returns it.
    pub(crate) fn issuer_name(&self) -> Option<String> {
        let issuer = self.x509.issuer();
        text_of(issuer.iter_organization().next()).or_else(|| text_of(issuer.iter_common_name().next()))
    }

    /// Hexadecimal digits with colons, without the sign's leading zero.
    pub(crate) fn serial_number(&self) -> String {
        let serial = self.x509.raw_serial();
        let serial = if serial.len() > 1 { serial.strip_prefix(&[0]).unwrap_or(serial) } else { serial };
        let digits: Vec<String> = serial.iter().map(|byte| format!("{byte:02x}")).collect();
        digits.join(":")
    }

    /// Milliseconds since the Unix epoch, as all times here.
    pub(crate) fn not_before(&self) -> u64 {
        millis(self.x509.validity().not_before.timestamp())
    }

    pub(crate) fn not_after(&self) -> u64 {
        millis(self.x509.validity().not_after.timestamp())
    }

    /// The alternative names of the subject.
    pub(crate) fn alternative_names(&self) -> Vec<&GeneralName<'_>> {
        let extension = self.x509.subject_alternative_name().ok().flatten();
        extension.map(|names| names.value.general_names.iter().collect()).unwrap_or_default()
    }

    /// The subject alternative names that are DNS names.
    pub(crate) fn domain_names(&self) -> Vec<String> {
        let domain = |name: &GeneralName<'_>| match name {
            GeneralName::DNSName(name) => Some((*name).to_owned()),
            _ => None,
        };
        self.alternative_names().into_iter().filter_map(domain).collect()
    }

    /// The common name, or else the first alternative name. As in AWS, a common name counts only if it has a dot and is not an IP
    /// address.
    pub(crate) fn main_domain(&self) -> Option<String> {
        let is_domain_char = |letter: char| letter.is_ascii_alphanumeric() || "-_.*".contains(letter);
        let is_domain =
            |name: &String| name.contains('.') && name.chars().all(is_domain_char) && name.parse::<Ipv4Addr>().is_err();
        self.common_name().filter(is_domain).or_else(|| self.domain_names().into_iter().next())
    }

    /// Length of the longest URL of an OCSP responder, in characters; 0 without one.
    pub(crate) fn ocsp_url_chars(&self) -> usize {
        let access = self.x509.iter_extensions().filter_map(|extension| match extension.parsed_extension() {
            ParsedExtension::AuthorityInfoAccess(access) => Some(&access.accessdescs),
            _ => None,
        });
        let responders =
            access.flatten().filter(|description| description.access_method == OID_PKIX_ACCESS_DESCRIPTOR_OCSP);
        let urls = responders.filter_map(|description| match &description.access_location {
            GeneralName::URI(url) => Some(url.len()),
            _ => None,
        });
        urls.max().unwrap_or_default()
    }

    /// SubjectPublicKeyInfo, DER.
    pub(crate) fn public_key(&self) -> &[u8] {
        self.x509.public_key().raw
    }

    /// Whether its public key is a compressed elliptic curve point.
    pub(crate) fn has_compressed_key(&self) -> bool {
        // A compressed point begins with 2 or 3 (SEC 1, section 2.3.3).
        matches!(self.x509.public_key().parsed(), Ok(PublicKey::EC(point)) if matches!(point.data(), [2 | 3, ..]))
    }

    /// `None` for a key that this service does not support.
    pub(crate) fn key_algorithm(&self) -> Option<KeyAlgorithm> {
        let key = self.x509.public_key();
        match key.parsed().ok()? {
            PublicKey::RSA(key) => match key.key_size() {
                1024 => Some(KeyAlgorithm::Rsa1024),
                2048 => Some(KeyAlgorithm::Rsa2048),
                3072 => Some(KeyAlgorithm::Rsa3072),
                4096 => Some(KeyAlgorithm::Rsa4096),
                _ => None,
            },
            PublicKey::EC(_) => match self.curve()? {
                KeyPairSpec::P256 => Some(KeyAlgorithm::EcPrime256v1),
                KeyPairSpec::P384 => Some(KeyAlgorithm::EcSecp384r1),
                _ => Some(KeyAlgorithm::EcSecp521r1),
            },
            _ => None,
        }
    }

    fn curve(&self) -> Option<KeyPairSpec> {
        let curve = self.x509.public_key().algorithm.parameters.as_ref()?.as_oid().ok()?;
        [(OID_EC_P256, KeyPairSpec::P256), (OID_NIST_EC_P384, KeyPairSpec::P384), (OID_NIST_EC_P521, KeyPairSpec::P521)]
            .into_iter()
            .find_map(|(oid, spec)| (oid == curve).then_some(spec))
    }

    /// Such as `SHA256WITHRSA`; the OID of an algorithm that has no such name here.
    pub(crate) fn signature_algorithm(&self) -> String {
        let name = Signed::read(self.der).ok().and_then(|signed| signed.algorithm_name());
        name.map_or_else(|| self.x509.signature_algorithm.algorithm.to_id_string(), str::to_owned)
    }

    pub(crate) fn key_usages(&self) -> Vec<KeyUsageName> {
        let Some(usage) = self.x509.key_usage().ok().flatten().map(|extension| extension.value) else { return vec![] };
        let names = [
            (usage.digital_signature(), KeyUsageName::DigitalSignature),
            (usage.non_repudiation(), KeyUsageName::NonRepudiation),
            (usage.key_encipherment(), KeyUsageName::KeyEncipherment),
            (usage.data_encipherment(), KeyUsageName::DataEncipherment),
            (usage.key_agreement(), KeyUsageName::KeyAgreement),
            (usage.key_cert_sign(), KeyUsageName::CertificateSigning),
            (usage.crl_sign(), KeyUsageName::CrlSigning),
            (usage.encipher_only(), KeyUsageName::EncipherOnly),
            (usage.decipher_only(), KeyUsageName::DecipherOnly),
        ];
        names.into_iter().filter_map(|(is_set, name)| is_set.then_some(name)).collect()
    }

    /// The key usages as ListCertificates returns them: `ANY` without the extension.
    pub(crate) fn listed_key_usages(&self) -> Vec<KeyUsageName> {
        let usages = self.key_usages();
        if usages.is_empty() { vec![KeyUsageName::Any] } else { usages }
    }

    /// The extended key usages as ListCertificates returns them: `NONE` without the extension.
    pub(crate) fn listed_extended_key_usages(&self) -> Vec<ExtendedKeyUsageName> {
        let usages: Vec<_> = self.extended_key_usages().into_iter().map(|(name, _)| name).collect();
        if usages.is_empty() { vec![ExtendedKeyUsageName::None] } else { usages }
    }

    /// Each with its object identifier.
    pub(crate) fn extended_key_usages(&self) -> Vec<(ExtendedKeyUsageName, String)> {
        use ExtendedKeyUsageName as Name;
        let Some(usage) = self.x509.extended_key_usage().ok().flatten().map(|extension| extension.value) else {
            return vec![];
        };

        let known = [
            (usage.server_auth, Name::TlsWebServerAuthentication, "1.3.6.1.5.5.7.3.1"),
            (usage.client_auth, Name::TlsWebClientAuthentication, "1.3.6.1.5.5.7.3.2"),
            (usage.code_signing, Name::CodeSigning, "1.3.6.1.5.5.7.3.3"),
            (usage.email_protection, Name::EmailProtection, "1.3.6.1.5.5.7.3.4"),
            (usage.time_stamping, Name::TimeStamping, "1.3.6.1.5.5.7.3.8"),
            (usage.ocsp_signing, Name::OcspSigning, "1.3.6.1.5.5.7.3.9"),
            (usage.any, Name::Any, "2.5.29.37.0"),
        ];
        let known = known.into_iter().filter(|(is_set, ..)| *is_set).map(|(_, name, oid)| (name, oid.to_owned()));

        let other = usage.other.iter().map(|oid| {
            let oid = oid.to_id_string();
            let name = match oid.as_str() {
                "1.3.6.1.5.5.7.3.5" => Name::IpsecEndSystem,
                "1.3.6.1.5.5.7.3.6" => Name::IpsecTunnel,
                "1.3.6.1.5.5.7.3.7" => Name::IpsecUser,
                _ => Name::Custom,
            };
            (name, oid)
        });
        known.chain(other).collect()
    }

    /// Whether it names the subject of `issuer` as its issuer. Case and the types of strings do not count (RFC 5280, 7.1).
    pub(crate) fn names_as_issuer(&self, issuer: &Certificate<'_>) -> bool {
        let named = self.x509.issuer();
        let subject = issuer.x509.subject();
        named.as_raw() == subject.as_raw()
            || normalized_attributes(named).is_some_and(|named| Some(named) == normalized_attributes(subject))
    }

    /// Whether it may be an issuer in an imported chain. As in AWS, a root needs no basic constraints.
    pub(crate) fn is_authority(&self) -> bool {
        match self.x509.basic_constraints() {
            Ok(Some(constraints)) => constraints.value.ca,
            // A root of version 1 can be so old that its signature on itself cannot be verified here.
            Ok(None) => self.names_as_issuer(self) && (self.version() == 1 || self.verify(self).is_ok()),
            Err(_) => false,
        }
    }

    /// Verifies its signature with the key of `issuer`.
    pub(crate) fn verify(&self, issuer: &Certificate<'_>) -> Result<(), Unverified> {
        // The signature covers only one of the two names of its algorithm (RFC 5280, 4.1.1.2).
        if self.x509.signature_algorithm != self.x509.tbs_certificate.signature {
            return Err(Unverified::Invalid);
        }
        Signed::read(self.der)?.verify(issuer.public_key())
    }
}

/// The types of a name's attributes, with their values in lower case. `None` if a value is no string.
fn normalized_attributes(name: &X509Name<'_>) -> Option<Vec<(String, String)>> {
    let attributes = name.iter_attributes();
    attributes
        .map(|attribute| Some((attribute.attr_type().to_id_string(), text_of(Some(attribute))?.to_lowercase())))
        .collect()
}

/// The value of an attribute. Older authorities write characters such as `*` as TeletexString or BMPString.
fn text_of(attribute: Option<&AttributeTypeAndValue<'_>>) -> Option<String> {
    let attribute = attribute?;
    let bytes = attribute.as_slice();
    match attribute.attr_value().tag() {
        Tag::T61String => Some(bytes.iter().copied().map(char::from).collect()),
        Tag::BmpString => {
            let units = bytes.chunks(2).map(|pair| pair.try_into().ok().map(u16::from_be_bytes));
            String::from_utf16(&units.collect::<Option<Vec<u16>>>()?).ok()
        }
        _ => attribute.as_str().ok().map(str::to_owned),
    }
}

fn millis(seconds: i64) -> u64 {
    u64::try_from(seconds).unwrap_or_default() * 1_000
}
