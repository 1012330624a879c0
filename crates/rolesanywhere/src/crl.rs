//! Imported revocation lists. A list counts until it is disabled, replaced or deleted, whatever its dates.

use crate::TrustError;
use crate::tables::ResourceRecord;
use crate::tables::state::Crl;
use operation::{Call, ResourceType};
use pki::Signed;
use proto::rolesanywhere::v1::CrlDetail;
use proto::timestamp;
use x509_parser::prelude::{CertificateRevocationList, FromDer as _, X509Certificate};

/// The length of an entry in [`Crl::revoked`].
const ENTRY_BYTES: usize = 16;

/// Reads a list in DER or PEM. The signature can be verified only if the anchor has issued it, and not an intermediate CA.
pub(crate) fn read(anchor: &ResourceRecord, data: &[u8]) -> Result<Crl, TrustError> {
    let bad = |cause: &str| TrustError::invalid(format!("Bad CRL data. {cause}"));
    let der = match data {
        [0x30, ..] => data.to_vec(),
        _ => {
            let found = pki::find_in_pem(data, "X509 CRL").map_err(|cause| bad(&cause.0))?;
            let is_alone = data.windows(10).filter(|part| part == b"-----BEGIN").count() == 1;
            found
                .into_iter()
                .next()
                .filter(|_| is_alone)
                .ok_or_else(|| bad("The file must have one list, and nothing else."))?
        }
    };
    let Ok(([], list)) = CertificateRevocationList::from_der(&der) else {
        return Err(bad("It is not a certificate revocation list."));
    };
    let certificates = anchor.anchor.iter().flat_map(|anchor| &anchor.certificates);
    let certificates = certificates.filter_map(|certificate| Some(X509Certificate::from_der(&certificate.der).ok()?.1));
    let issuers: Vec<_> = certificates.filter(|one| one.subject().to_string() == list.issuer().to_string()).collect();
    let has_signed = |issuer: &&X509Certificate<'_>| {
        Signed::read(&der).is_ok_and(|signed| signed.verify(issuer.public_key().raw).is_ok())
    };
    let issuer = match issuers.iter().find(has_signed) {
        Some(issuer) => issuer.subject(),
        None if issuers.is_empty() => list.issuer(),
        None => return Err(bad("It names the trust anchor as its issuer, but another key has signed it.")),
    };
    let revoked = list.iter_revoked_certificates().flat_map(|one| entry(issuer.as_raw(), one.raw_serial())).collect();
    Ok(Crl { anchor_id: anchor.id.clone(), data: data.to_vec(), revoked })
}

/// A name in DER includes its length, so no other pair has the same bytes.
fn entry(issuer: &[u8], serial: &[u8]) -> [u8; ENTRY_BYTES] {
    let hash = crypto::sha256(&[issuer, serial].concat());
    std::array::from_fn(|at| hash[at])
}

impl Crl {
    pub(crate) fn revokes(&self, certificate: &X509Certificate<'_>) -> bool {
        self.revoked.as_chunks().0.contains(&entry(certificate.issuer().as_raw(), certificate.raw_serial()))
    }
}

/// A list in a response.
pub(crate) fn shown(call: &Call, record: ResourceRecord) -> CrlDetail {
    let arn = record.arn(call).to_string();
    let crl = record.crl.unwrap_or_default();
    CrlDetail {
        crl_id: Some(record.id),
        crl_arn: Some(arn),
        name: Some(record.name),
        enabled: Some(record.enabled),
        crl_data: Some(crl.data.into()),
        trust_anchor_arn: Some(call.own_resource(ResourceType::TrustAnchor, &crl.anchor_id).to_string()),
        created_at: Some(timestamp(record.created_at)),
        updated_at: Some(timestamp(record.updated_at)),
        ..CrlDetail::default()
    }
}
