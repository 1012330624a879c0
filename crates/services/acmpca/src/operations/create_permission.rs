//! CreatePermission: permits Certificate Manager to use an authority without a user, for renewals.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_CreatePermission.html>

use crate::authority_arn::AuthorityArn;
use crate::tables::state::{CreatePermissionCommand, PermissionRecord};
use crate::{AcmPca, PcaError, tables};
use operation::{Call, Conditions};
use proto::Enumeration as _;
use proto::acmpca::v1::{ActionType, CreatePermissionRequest, CreatePermissionResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, access_version, kind};
use std::sync::Arc;

/// The one service that AWS admits.
pub(crate) const PRINCIPAL: &str = "acm.amazonaws.com";

/// The actions that Certificate Manager needs. AWS's others are for service-affiliated authorities.
const ACTIONS: [ActionType; 3] =
    [ActionType::IssueCertificate, ActionType::GetCertificate, ActionType::ListPermissions];

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: CreatePermissionRequest,
) -> Result<CreatePermissionResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    if request.principal() != PRINCIPAL {
        return Err(PcaError::Validation(format!("The only valid principal is {PRINCIPAL}.")));
    }
    if let Some(action) = request.actions().find(|action| !ACTIONS.contains(action)) {
        return Err(PcaError::Validation(format!("Lockstep does not offer a permission for {}.", action.aws_name())));
    }

    let permission = PermissionRecord {
        principal: PRINCIPAL.to_owned(),
        actions: request.actions,
        source_account: request.source_account.unwrap_or_else(|| name.account.to_string()),
        created_at: 0,
    };
    let command = |_: &dyn View, _: &crate::Authority| {
        Ok(CreatePermissionCommand {
            account: name.account.to_string(),
            authority_id: name.id.clone(),
            permission: Some(permission.clone()),
        })
    };
    pca.change(&call, "acm-pca:CreatePermission", &name, Conditions::NONE, command).await?;
    Ok(CreatePermissionResponse {})
}

impl Command for CreatePermissionCommand {
    const KIND: u32 = kind::ACMPCA + 10;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let new = self.permission.expect("a command carries its permission");
        tables::change(view, &self.account, &self.authority_id, |record, writes| {
            record.check_not_deleted()?;
            if record.permissions.iter().any(|permission| permission.principal == new.principal) {
                return Err(PcaError::PermissionExists { principal: new.principal });
            }
            record.permissions.push(PermissionRecord { created_at: at.as_millis(), ..new });
            access_version::raise(view, writes, &account);
            Ok(())
        })
    }
}
