//! Calls of Certificate Manager to private CAs. The service itself is the caller, so an authority needs a permission for it
//! (CreatePermission for `acm.amazonaws.com`). The first certificate needs the requester's permission instead.
//!
//! <https://docs.aws.amazon.com/privateca/latest/userguide/create-CA-permissions.html>
//!
//! `docs/decisions/0077-certificate-manager-acts-for-itself.md` has the reasons.

use crate::tables::CertificateRecord;
use crate::{Acm, AcmError, Issuer, pem};
use acmpca::{AcmPca, NAMES_NOT_PERMITTED};
use operation::{Call, Fault, FaultKind};
use proto::Enumeration as _;
use proto::acm::v1::{FailureReason, RevocationReason};
use proto::acmpca::v1::{
    GetCertificateRequest, IssueCertificateRequest, RevokeCertificateRequest, Validity, ValidityPeriodType,
};
use std::sync::Arc;

/// A certificate and its chain, the issuer's first, in DER.
pub(crate) struct Issued {
    pub(crate) certificate: Vec<u8>,
    pub(crate) chain: Vec<Vec<u8>>,
}

/// A private CA, and the call for requests to it.
pub(crate) struct PrivateCa {
    pub(crate) service: Arc<AcmPca>,
    pub(crate) arn: String,
    pub(crate) call: Call,
}

impl PrivateCa {
    /// Issues a certificate for a signing request (PKCS#10, DER), by a template of Private CA or by its default one.
    /// The inner error is a rejection, which DescribeCertificate shows. After the outer one, a retry may succeed.
    pub(crate) async fn certify(
        &self,
        request: &[u8],
        validity_days: u64,
        template_arn: Option<&str>,
    ) -> Result<Result<Issued, FailureReason>, AcmError> {
        let request = IssueCertificateRequest {
            certificate_authority_arn: Some(self.arn.clone()),
            csr: Some(pki::Request::pem(request).into_bytes().into()),
            validity: Some(Validity {
                value: i64::try_from(validity_days).ok(),
                r#type: Some(ValidityPeriodType::Days.into()),
            }),
            template_arn: template_arn.map(str::to_owned),
            ..IssueCertificateRequest::default()
        };
        let certificate_arn = match self.service.issue_certificate(&self.call, request).await {
            Ok(response) => response.certificate_arn,
            Err(fault) => return failure(fault).map(Err),
        };

        let request = GetCertificateRequest { certificate_authority_arn: Some(self.arn.clone()), certificate_arn };
        let response = match self.service.get_certificate(&self.call, request).await {
            Ok(response) => response,
            Err(fault) => return failure(fault).map(Err),
        };

        let certificate = pem::read(response.certificate().as_bytes()).and_then(|mut found| found.pop());
        let certificate = certificate
            .ok_or_else(|| AcmError::Internal { cause: "failed to parse the certificate from the CA".to_owned() })?;
        Ok(Ok(Issued { certificate, chain: pem::read(response.certificate_chain().as_bytes()).unwrap_or_default() }))
    }
}

impl Acm {
    /// The private CA with this ARN. An empty ARN stands for the issuer of public certificates.
    pub(crate) async fn private_ca(&self, call: &Call, arn: &str) -> Result<PrivateCa, AcmError> {
        if arn.is_empty() {
            return self.public_authority(call).await;
        }
        Ok(PrivateCa { service: self.pca.clone(), arn: arn.to_owned(), call: call.clone() })
    }

    /// Revokes a certificate at its authority. A private CA checks the caller's permission. Succeeds if the certificate is
    /// already revoked.
    pub(crate) async fn revoke_at_authority(
        &self,
        call: &Call,
        record: &CertificateRecord,
        reason: RevocationReason,
    ) -> Result<(), AcmError> {
        // A public certificate names no authority.
        if record.authority.is_empty()
            && let Some(public) = &self.public
            && let Issuer::Acme(server) = &public.issuer
        {
            return self.revoke_at_acme_server(&**server, record, reason).await;
        }

        let serial = record.certificate().map(|certificate| certificate.serial_number());
        let PrivateCa { service, arn, call } = self.private_ca(call, &record.authority).await?;
        // Private CA supports fewer spellings.
        let reason = match reason {
            RevocationReason::Superceded => "SUPERSEDED",
            RevocationReason::CaCompromise => "CERTIFICATE_AUTHORITY_COMPROMISE",
            reason => reason.aws_name(),
        };
        let reason = proto::acmpca::v1::RevocationReason::from_aws_name(reason);

        let request = RevokeCertificateRequest {
            certificate_authority_arn: Some(arn),
            certificate_serial: serial,
            revocation_reason: Some(reason.unwrap_or(proto::acmpca::v1::RevocationReason::AwsUnspecified).into()),
        };

        // A retry after a renewal is about another certificate, and must not get the stored outcome for the previous one.
        let call = call.through("acm", 0).about_version(record.issued_at);
        match service.revoke_certificate(&call, request).await {
            Err(fault) if fault.code != "RequestAlreadyProcessedException" => Err(AcmError::Elsewhere(fault)),
            _ => Ok(()),
        }
    }
}

/// Why the authority did not issue it. An error if it may do so later.
fn failure(fault: Fault) -> Result<FailureReason, AcmError> {
    let is_transient = matches!(fault.kind, FaultKind::Unavailable | FaultKind::Internal | FaultKind::Reauthorize);
    if is_transient || fault.code == "ThrottlingException" {
        return Err(AcmError::Elsewhere(fault));
    }
    Ok(match fault.code {
        "AccessDeniedException" => FailureReason::PcaAccessDenied,
        "ResourceNotFoundException" => FailureReason::PcaResourceNotFound,
        "InvalidArnException" => FailureReason::PcaInvalidArn,
        "InvalidStateException" => FailureReason::PcaInvalidState,
        "InvalidArgsException" | "MalformedCSRException" => FailureReason::PcaInvalidArgs,
        "ValidationException" if fault.message == NAMES_NOT_PERMITTED => FailureReason::PcaNameConstraintsValidation,
        // The authority expires before the certificate would, or issues only short-lived ones.
        "ValidationException" => FailureReason::PcaInvalidDuration,
        "LimitExceededException" => FailureReason::PcaLimitExceeded,
        _ => FailureReason::PcaRequestFailed,
    })
}
