//! ImportCertificateAuthorityCertificate: gives an authority its certificate, which makes it active.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_ImportCertificateAuthorityCertificate.html>

use crate::authority_arn::AuthorityArn;
use crate::limits::{CHAIN_BYTES_MAX, CHAIN_CERTIFICATES_MAX};
use crate::tables::state::ImportAuthorityCertificateCommand;
use crate::{AcmPca, Authority, PcaError, renewal, tables};
use operation::{Call, Conditions};
use pki::{Certificate, Request, Unverified};
use proto::acmpca::v1::{
    CertificateAuthorityStatus as Status, ImportCertificateAuthorityCertificateRequest,
    ImportCertificateAuthorityCertificateResponse,
};
use state_machine::{Applied, Command, Refusal, Timestamp, View, feature_level, kind};
use std::sync::Arc;

/// From this feature level on, apply repeats the check of a renewed certificate.
const CHECKS_RENEWALS: u32 = 4;

/// The extensions that may be critical in the certificate of an authority and above.
const CRITICAL: [&str; 13] = [
    "2.5.29.35",          // authority key identifier
    "2.5.29.19",          // basic constraints
    "2.5.29.32",          // certificate policies
    "2.5.29.37",          // extended key usage
    "2.5.29.54",          // inhibit anyPolicy
    "2.5.29.18",          // issuer alternative name
    "2.5.29.15",          // key usage
    "2.5.29.30",          // name constraints
    "2.5.29.33",          // policy mappings
    "2.5.29.17",          // subject alternative name
    "2.5.29.9",           // subject directory attributes
    "2.5.29.14",          // subject key identifier
    "1.3.6.1.5.5.7.1.11", // subject information access
];

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: ImportCertificateAuthorityCertificateRequest,
) -> Result<ImportCertificateAuthorityCertificateResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let malformed = |cause: pki::Malformed| PcaError::MalformedCertificate(cause.to_string());
    let certificate = Certificate::from_pem(request.certificate()).map_err(malformed)?;
    let mut chain = Certificate::list_from_pem(request.certificate_chain()).map_err(malformed)?;
    // A full chain, as many CAs return it, starts with the certificate itself.
    if chain.first().is_some_and(|first| first.der() == certificate.der()) {
        chain.remove(0);
    }

    let command = |view: &dyn View, authority: &Authority| {
        crate::trust_anchors::check_import(view, &call, authority)?;
        check_state(authority.status(call.time(view)))?;
        check(authority, &certificate, &chain, call.time(view))?;
        renewal::check(view, &name.account, &authority.record, &certificate, call.time(view))?;
        Ok(ImportAuthorityCertificateCommand {
            account: name.account.to_string(),
            authority_id: name.id.clone(),
            certificate: certificate.der().to_vec(),
            chain: chain.iter().map(|issuer| issuer.der().to_vec()).collect(),
        })
    };
    pca.change(&call, "acm-pca:ImportCertificateAuthorityCertificate", &name, Conditions::NONE, command).await?;
    Ok(ImportCertificateAuthorityCertificateResponse {})
}

fn check_state(status: Status) -> Result<(), PcaError> {
    match status {
        Status::PendingCertificate | Status::Active | Status::Disabled | Status::Expired => Ok(()),
        _ => {
            let message = "is not in a valid state for importing a certificate authority certificate.";
            Err(PcaError::InvalidState(message.to_owned()))
        }
    }
}

/// Holds a certificate and its chain to AWS's rules for an authority.
fn check(
    authority: &Authority,
    certificate: &Certificate,
    chain: &[Certificate],
    now: Timestamp,
) -> Result<(), PcaError> {
    let malformed = |message: &str| Err(PcaError::MalformedCertificate(message.to_owned()));
    let mismatch = |message: &str| Err(PcaError::CertificateMismatch(message.to_owned()));

    let csr = Request::from_der(&authority.record.csr).expect("an authority has a request");
    if *certificate.public_key() != csr.public_key {
        return malformed("The certificate is not for the key of the certificate authority.");
    }

    if authority.is_root() {
        if !certificate.is_self_signed() {
            return malformed("Only a self-signed certificate can be imported as a root CA.");
        }
        if !chain.is_empty() {
            return malformed("A root certificate authority has no certificate chain.");
        }
    } else {
        if certificate.is_self_signed() {
            return malformed("A self-signed certificate cannot be imported as a subordinate CA.");
        }
        if chain.is_empty() {
            return malformed("A subordinate certificate authority needs a certificate chain.");
        }
    }

    if chain.len() > CHAIN_CERTIFICATES_MAX {
        return malformed(&format!("The certificate chain has more than {CHAIN_CERTIFICATES_MAX} certificates."));
    }
    if chain.iter().map(|issuer| issuer.der().len()).sum::<usize>() > CHAIN_BYTES_MAX {
        return malformed(&format!("The certificate chain has more than {CHAIN_BYTES_MAX} bytes."));
    }

    let path: Vec<&Certificate> = [certificate].into_iter().chain(chain).collect();
    for (authorities_below, current) in path.iter().enumerate() {
        check_authority(current, now)?;

        // Its path length limits the number of authorities below it (RFC 5280, 4.2.1.9).
        let length = current.basic_constraints().and_then(|constraints| constraints.path_length);
        if length.is_some_and(|length| usize::from(length) < authorities_below) {
            return mismatch("The certificate violates the path length constraint of a certificate in the chain.");
        }

        // The last certificate is the root, which is its own issuer.
        let issuer = path.get(authorities_below + 1).copied().unwrap_or(current);
        current.check_issued_by(issuer).map_err(|cause| match cause {
            Unverified::Unsupported(cause) => PcaError::MalformedCertificate(cause.to_string()),
            Unverified::Invalid => PcaError::CertificateMismatch(
                "Each certificate must be signed by the next one in the chain, and the last one by itself.".to_owned(),
            ),
        })?;
        if current.not_after() > issuer.not_after() {
            return mismatch("The certificate is valid for longer than the certificate that signed it.");
        }
    }
    Ok(())
}

/// The rules for certificates of all authorities.
fn check_authority(certificate: &Certificate, now: Timestamp) -> Result<(), PcaError> {
    let malformed = |message: &str| Err(PcaError::MalformedCertificate(message.to_owned()));
    if !certificate.is_version_3() {
        return malformed("The certificates of authorities must be of X.509 version 3.");
    }
    if !certificate.basic_constraints().is_some_and(|constraints| constraints.is_critical && constraints.is_authority) {
        return malformed("The basic constraints must be critical, and say that the certificate is a CA's.");
    }
    if !certificate.may_sign_certificates() {
        return malformed("The key usage of a CA's certificate must have keyCertSign.");
    }

    let mut critical = certificate.extensions().iter().filter(|extension| extension.critical);
    if let Some(unknown) = critical.find(|extension| !CRITICAL.contains(&extension.extn_id.to_string().as_str())) {
        return malformed(&format!("The extension {} must not be critical.", unknown.extn_id));
    }
    if !certificate.has_known_name_constraints() {
        return malformed(
            "Name constraints can be on DNS names, URIs, e-mail addresses, IP addresses and directory names.",
        );
    }
    if !(certificate.not_before()..=certificate.not_after()).contains(&now.as_secs()) {
        return malformed("The certificate is not valid at this time.");
    }
    Ok(())
}

impl Command for ImportAuthorityCertificateCommand {
    const KIND: u32 = kind::ACMPCA + 1;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        tables::change(view, &self.account, &self.authority_id, |record, _| {
            check_state(record.status_at(at))?;
            if feature_level::is_reached(view, CHECKS_RENEWALS) {
                // The authority may have issued its first certificate since the decision. The next one has the error for the caller.
                let account = self.account.parse().expect("a command names an account");
                let renewed = Certificate::from_der(&self.certificate).expect("an imported certificate is one");
                renewal::check(view, &account, record, &renewed, at).map_err(|_| PcaError::Changed)?;
            }

            record.certificate = self.certificate;
            record.chain = self.chain;
            // A disabled authority stays disabled.
            if record.status == i32::from(Status::PendingCertificate) {
                record.status = Status::Active.into();
                record.status_changed_at = at.as_millis();
            }
            Ok(())
        })
    }
}
