//! RevokeCertificate: revokes a certificate, in revocation lists and OCSP.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_RevokeCertificate.html>

use crate::authority_arn::AuthorityArn;
use crate::authority_event::AuthorityEvent;
use crate::tables::state::RevokeCertificateCommand;
use crate::tables::{self, FORMAT, RevokedRecord};
use crate::{AcmPca, Authority, PcaError, revocation_settings, trust_anchors};
use operation::{Call, Conditions, Sample};
use pki::Certificate;
use proto::acmpca::v1::{CertificateAuthorityStatus as Status, RevokeCertificateRequest, RevokeCertificateResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: RevokeCertificateRequest,
) -> Result<RevokeCertificateResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let serial = serial(request.certificate_serial());
    let serial = serial.ok_or_else(|| PcaError::InvalidRequest("The serial number is not hexadecimal.".to_owned()))?;

    let command = |_: &dyn View, _: &Authority| {
        Ok(RevokeCertificateCommand {
            account: name.account.to_string(),
            authority_id: name.id.clone(),
            serial: serial.clone(),
            reason: request.revocation_reason.unwrap_or_default(),
        })
    };
    pca.change(&call, "acm-pca:RevokeCertificate", &name, Conditions::NONE, command).await?;

    let record = tables::authority(&*pca.host.replica.local(), &name.account, &name.id);
    if record.is_some_and(|record| revocation_settings::has_list(&record)) {
        pca.meter.add(Sample {
            account: name.account.clone(),
            namespace: "AWS/ACMPrivateCA",
            name: "CRLGenerated",
            dimensions: vec![("PrivateCAArn", name.arn.to_string())],
            value: 1.0,
            unit: "Count",
        });
    }
    Ok(RevokeCertificateResponse {})
}

/// Reads a serial number with or without colons, and without its leading zeros.
fn serial(text: &str) -> Option<Vec<u8>> {
    let digits = text.replace(':', "");
    let digits = if digits.len().is_multiple_of(2) { digits } else { format!("0{digits}") };
    let bytes = hex::decode(digits).ok()?;
    Some(bytes.into_iter().skip_while(|byte| *byte == 0).collect())
}

impl Command for RevokeCertificateCommand {
    const KIND: u32 = kind::ACMPCA + 3;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = tables::existing_authority(view, &self.account, &self.authority_id)?;
        let issued = tables::issued(view, &account, &self.authority_id, &self.serial);
        let certificate =
            issued.map(|issued| Certificate::from_der(&issued.certificate).expect("an issued certificate is one"));
        let is_self_signed = certificate.as_ref().is_some_and(Certificate::is_self_signed);

        let has_issued = match record.status_at(at) {
            Status::Active | Status::Disabled => true,
            Status::Deleted => false,
            // A pending root authority has a self-signed certificate. Terraform expects an error when it revokes it.
            _ => is_self_signed,
        };
        if !has_issued {
            let message = "is not in the correct state to have issued certificates.";
            return Err(PcaError::InvalidState(message.to_owned()).into());
        }

        let certificate = certificate.ok_or_else(PcaError::no_certificate)?;
        if is_self_signed {
            return Err(PcaError::InvalidRequest("Self-signed certificate can not be revoked.".to_owned()).into());
        }
        if tables::revoked(view, &account, &self.authority_id, &self.serial).is_some() {
            return Err(PcaError::AlreadyRevoked.into());
        }

        let revoked = RevokedRecord {
            format: FORMAT,
            revoked_at: at.as_millis(),
            reason: self.reason,
            not_after: certificate.not_after(),
        };
        let mut writes = Writes::new();
        writes.put_message(tables::revoked_rows(&account, &self.authority_id).bytes(&self.serial), &revoked);

        // The certificate may be a caller's credential, so such callers are checked again.
        trust_anchors::reauthorize(view, &mut writes, &account);
        AuthorityEvent::Revocation(&self.serial).emit(view, &mut writes, at, &account, &self.authority_id);
        if revocation_settings::has_list(&record) {
            AuthorityEvent::ListGeneration.emit(view, &mut writes, at, &account, &self.authority_id);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_serial_number_is_read_as_openssl_and_aws_write_it() {
        for (text, expected) in [
            ("67:07:44:76:83:a9:b7", Some(vec![0x67, 0x07, 0x44, 0x76, 0x83, 0xa9, 0xb7])),
            ("0A0B", Some(vec![0x0a, 0x0b])),
            ("a0b", Some(vec![0x0a, 0x0b])),
            ("00ff", Some(vec![0xff])),
            ("xyz", None),
        ] {
            assert_eq!(super::serial(text), expected, "{text}");
        }
    }
}
