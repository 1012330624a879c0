//! DeletePermission: revokes the permission to use an authority that CreatePermission gave to a service.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_DeletePermission.html>

use crate::authority_arn::AuthorityArn;
use crate::tables::state::DeletePermissionCommand;
use crate::{AcmPca, Authority, PcaError, tables};
use operation::{Call, Conditions};
use proto::acmpca::v1::{DeletePermissionRequest, DeletePermissionResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: DeletePermissionRequest,
) -> Result<DeletePermissionResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let command = |_: &dyn View, _: &Authority| {
        Ok(DeletePermissionCommand {
            account: name.account.to_string(),
            authority_id: name.id.clone(),
            principal: request.principal().to_owned(),
        })
    };
    pca.change(&call, "acm-pca:DeletePermission", &name, Conditions::NONE, command).await?;
    Ok(DeletePermissionResponse {})
}

impl Command for DeletePermissionCommand {
    const KIND: u32 = kind::ACMPCA + 11;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        tables::change(view, &self.account, &self.authority_id, |record, writes| {
            record.check_not_deleted()?;

            let count_before = record.permissions.len();
            record.permissions.retain(|permission| permission.principal != self.principal);
            if record.permissions.len() == count_before {
                return Err(PcaError::NotFound("specified permission.".to_owned()));
            }

            // Makes apply reject proposals in flight that were authorized with this permission.
            access_version::raise(view, writes, &account);
            Ok(())
        })
    }
}
