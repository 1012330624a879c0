//! RevokeCertificate: revokes a certificate at its issuer. Cannot be undone.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_RevokeCertificate.html>

use crate::service::Permitted;
use crate::tables::state::RevokeCertificateCommand;
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError, events, follow};
use operation::{Call, Conditions};
use proto::acm::v1::{CertificateStatus, CertificateType, RevokeCertificateRequest, RevokeCertificateResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: RevokeCertificateRequest,
) -> Result<RevokeCertificateResponse, AcmError> {
    let arn = request.certificate_arn.as_deref();
    let reason = request.revocation_reason();
    let find = |view: &dyn View| {
        let found = acm.permitted(view, &call, "acm:RevokeCertificate", arn, Conditions::NONE)?;
        check(&found.record)?;
        follow::check_unused(&call.region, &call.caller.account, &found.record, call.time(view))?;
        Ok::<_, AcmError>(found)
    };
    let view = acm.host.read().await?;
    let Permitted { record, arn, permit } = find(&*view)?;
    // An earlier attempt has committed, and yet the certificate is issued: a renewal overtook it.
    if call.has_taken_effect(&*view) {
        return Err(renewed_meanwhile());
    }
    drop(view);

    // The issuer comes first: if the proposal fails, a retry still finds the certificate issued, and repeats both steps.
    acm.revoke_at_authority(&call, &record, reason).await?;
    let command = RevokeCertificateCommand {
        account: call.caller.account.to_string(),
        id: record.id.clone(),
        reason: reason.into(),
        issued_at: record.issued_at,
    };
    acm.host.propose::<_, AcmError>(&call, permit, command).await?;

    // The command succeeds without an effect after a renewal, as it does in the logs of earlier releases.
    let current = tables::certificate(&*acm.host.read().await?, &call.caller.account, &record.id);
    if current.is_some_and(|current| current.is_issued()) {
        return Err(renewed_meanwhile());
    }
    Ok(RevokeCertificateResponse { certificate_arn: Some(arn.to_string()) })
}

fn renewed_meanwhile() -> AcmError {
    let text = "The certificate was renewed meanwhile. The previous one is revoked, and the new one is not.";
    AcmError::Conflict(text.to_owned())
}

fn check(record: &CertificateRecord) -> Result<(), AcmError> {
    let is_public = record.origin() == CertificateType::AmazonIssued;
    if record.origin() == CertificateType::Imported {
        return Err(AcmError::validation("An imported certificate can only be revoked by its issuer."));
    }
    if !record.is_issued() {
        return Err(AcmError::Conflict("Only an issued certificate can be revoked.".to_owned()));
    }
    if is_public && record.exported_at == 0 {
        return Err(AcmError::validation("Only a public certificate that was exported can be revoked."));
    }
    Ok(())
}

impl Command for RevokeCertificateCommand {
    const KIND: u32 = kind::ACM + 8;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    /// A certificate that was renewed meanwhile is another one, and stays.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;
        let mut writes = Writes::new();
        if record.is_issued() && record.issued_at == self.issued_at {
            let revoked = CertificateRecord {
                status: CertificateStatus::Revoked.into(),
                revoked_at: at.as_millis(),
                revocation_reason: self.reason,
                ..record.clone()
            };
            tables::put_certificate(view, &mut writes, &account, Some(&record), &revoked);
            events::revoked(view, &mut writes, at, &account, &revoked);
        }
        Ok(writes.into())
    }
}
