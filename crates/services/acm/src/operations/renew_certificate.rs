//! RenewCertificate: renews a managed certificate ahead of schedule.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_RenewCertificate.html>,
//! <https://docs.aws.amazon.com/acm/latest/userguide/force-certificate-renewal.html>

use crate::operations::get_certificate::check_issued;
use crate::renewal::is_being_renewed;
use crate::tables::state::{RenewCertificateCommand, Renewal};
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError};
use operation::{Call, Conditions};
use proto::acm::v1::{RenewCertificateRequest, RenewCertificateResponse, RenewalStatus};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: RenewCertificateRequest,
) -> Result<RenewCertificateResponse, AcmError> {
    let arn = request.certificate_arn.as_deref();
    let find = |view: &dyn View| acm.permitted(view, &call, "acm:RenewCertificate", arn, Conditions::NONE);
    let account = call.caller.account.to_string();
    let command = |record: &CertificateRecord| {
        check_issued(record)?;
        if record.is_issued() && record.exported_at == 0 {
            return Err(AcmError::validation(format!(
                "Certificate ARN {} has not been exported so it is not eligible for the Renew Certificate API.",
                arn.unwrap_or_default()
            )));
        }
        Ok(RenewCertificateCommand { account: account.clone(), id: record.id.clone() })
    };
    acm.change(&call, find, command).await?;
    Ok(RenewCertificateResponse {})
}

impl Command for RenewCertificateCommand {
    const KIND: u32 = kind::ACM + 7;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;
        if is_being_renewed(&record) {
            return Err(AcmError::InProgress("The certificate is being renewed.".to_owned()).into());
        }
        if !record.is_renewable() || record.not_after <= at.as_millis() {
            let text = "Only a certificate that is issued, was exported and has not expired can be renewed.";
            return Err(AcmError::validation(text).into());
        }

        let renewal = Renewal {
            status: RenewalStatus::PendingAutoRenewal.into(),
            updated_at: at.as_millis(),
            ..Renewal::default()
        };
        let changed = CertificateRecord { renewal: Some(renewal), retry_at: at.as_millis(), ..record.clone() };
        let mut writes = Writes::new();
        tables::put_certificate(view, &mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}
