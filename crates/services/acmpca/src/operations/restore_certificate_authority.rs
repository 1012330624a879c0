//! RestoreCertificateAuthority: cancels a pending deletion and restores the authority's previous status.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_RestoreCertificateAuthority.html>

use super::delete_certificate_authority::removal_command;
use crate::authority_arn::AuthorityArn;
use crate::tables::state::RestoreAuthorityCommand;
use crate::{AcmPca, Authority, PcaError, tables};
use operation::{Call, Conditions};
use proto::acmpca::v1::{
    CertificateAuthorityStatus as Status, RestoreCertificateAuthorityRequest, RestoreCertificateAuthorityResponse,
};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, due, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: RestoreCertificateAuthorityRequest,
) -> Result<RestoreCertificateAuthorityResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let command = |_: &dyn View, _: &Authority| {
        Ok(RestoreAuthorityCommand { account: name.account.to_string(), authority_id: name.id.clone() })
    };
    pca.change(&call, "acm-pca:RestoreCertificateAuthority", &name, Conditions::NONE, command).await?;
    Ok(RestoreCertificateAuthorityResponse {})
}

impl Command for RestoreAuthorityCommand {
    const KIND: u32 = kind::ACMPCA + 6;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        tables::change(view, &self.account, &self.authority_id, |record, writes| {
            let due_at = Timestamp::from_millis(record.deletion_due_at);
            let removal = removal_command(&account, record);
            // Once the deletion is due, it may already have removed some of the authority's rows.
            if record.status != i32::from(Status::Deleted) || !due::can_cancel(view, due_at, &removal, at) {
                return Err(PcaError::InvalidState("is not in a valid state for restoration.".to_owned()));
            }

            due::cancel(writes, due_at, &removal);
            // The status affects which client certificates are valid, so their callers must be checked again.
            crate::trust_anchors::reauthorize(view, writes, &account);

            // 0 clears a field.
            record.status = record.former_status;
            record.former_status = 0;
            record.status_changed_at = at.as_millis();
            record.deletion_due_at = 0;
            Ok(())
        })
    }
}
