//! DeleteCertificate: deletes a certificate and its private key, unless it is in use. Certificates of ACME clients are deleted
//! one year after their expiry.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_DeleteCertificate.html>

use crate::tables::state::DeleteCertificateCommand;
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError, follow, quota};
use operation::{Call, Conditions};
use proto::acm::v1::{DeleteCertificateRequest, DeleteCertificateResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, cluster, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: DeleteCertificateRequest,
) -> Result<DeleteCertificateResponse, AcmError> {
    let arn = request.certificate_arn.as_deref();
    let find = |view: &dyn View| acm.permitted(view, &call, "acm:DeleteCertificate", arn, Conditions::NONE);

    let account = call.caller.account.to_string();
    let command = |record: &CertificateRecord| match record.is_from_acme_endpoint() {
        true => Err(AcmError::validation("A certificate that was issued by an ACME endpoint cannot be deleted.")),
        false => Ok(DeleteCertificateCommand { account: account.clone(), id: record.id.clone() }),
    };
    acm.change(&call, find, command).await?;
    Ok(DeleteCertificateResponse {})
}

impl Command for DeleteCertificateCommand {
    const KIND: u32 = kind::ACM + 2;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;
        // A certificate is in use while a caller of FollowCertificate holds a lease on it.
        follow::check_unused(&cluster::region(view), &account, &record, at)?;

        let mut writes = Writes::new();
        // Certificates of ACME clients take no quota. They never get here, because `run` rejects them.
        quota::give_back(view, &mut writes, &account, record.origin());
        tables::delete_certificate(view, &mut writes, &account, &record);
        Ok(writes.into())
    }
}
