//! UpdateCertificateAuthority: disables an authority, makes it active again, or changes its settings for revocation lists and
//! OCSP.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_UpdateCertificateAuthority.html>

use crate::authority_arn::AuthorityArn;
use crate::tables::state::UpdateAuthorityCommand;
use crate::{AcmPca, Authority, PcaError, revocation_settings, tables};
use operation::{Call, Conditions};
use prost::Message as _;
use proto::acmpca::v1::{
    CertificateAuthorityStatus as Status, UpdateCertificateAuthorityRequest, UpdateCertificateAuthorityResponse,
};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: UpdateCertificateAuthorityRequest,
) -> Result<UpdateCertificateAuthorityResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    if request.status.is_some() && ![Status::Active, Status::Disabled].contains(&request.status()) {
        return Err(PcaError::InvalidArgs("The status can only be changed to ACTIVE or DISABLED.".to_owned()));
    }
    let revocation =
        request.revocation_configuration.clone().map(|given| revocation_settings::validate_with_defaults(Some(given)));
    let revocation = revocation.transpose()?.map(|configuration| configuration.encode_to_vec());

    let command = |_: &dyn View, _: &Authority| {
        Ok(UpdateAuthorityCommand {
            account: name.account.to_string(),
            authority_id: name.id.clone(),
            status: request.status.unwrap_or_default(),
            revocation: revocation.clone(),
        })
    };
    pca.change(&call, "acm-pca:UpdateCertificateAuthority", &name, Conditions::NONE, command).await?;
    Ok(UpdateCertificateAuthorityResponse {})
}

impl Command for UpdateAuthorityCommand {
    const KIND: u32 = kind::ACMPCA + 4;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        tables::change(view, &self.account, &self.authority_id, |record, _| {
            let status = record.status_at(at);
            // Against its documentation, AWS changes the settings of a pending authority.
            // A status of 0 in the command keeps the present one.
            let is_being_set_up = status == Status::PendingCertificate && self.status == 0;
            if !is_being_set_up && ![Status::Active, Status::Disabled].contains(&status) {
                let message = "must be in the ACTIVE or DISABLED state to be updated";
                return Err(PcaError::InvalidState(message.to_owned()));
            }

            if self.status != 0 && self.status != record.status {
                record.status = self.status;
                record.status_changed_at = at.as_millis();
            }
            if let Some(revocation) = self.revocation {
                record.revocation = revocation;
            }
            Ok(())
        })
    }
}
