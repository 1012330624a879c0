//! ListPermissions: the permissions of services that use an authority without a user.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_ListPermissions.html>. Only ACM can have one, so
//! every listing has one page, and no NextToken is valid.

use crate::authority_arn::AuthorityArn;
use crate::tables::state::PermissionRecord;
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions};
use proto::acmpca::v1::{ActionType, ListPermissionsRequest, ListPermissionsResponse, Permission};
use proto::{Enumeration as _, timestamp};
use serde_json::json;
use state_machine::Arn;
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: ListPermissionsRequest,
) -> Result<ListPermissionsResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    if request.next_token.is_some() {
        return Err(PcaError::InvalidNextToken);
    }

    let view = pca.host.read().await?;
    let (authority, _) = pca.find(&*view, &call, "acm-pca:ListPermissions", &name, Conditions::NONE)?;
    authority.record.check_not_deleted()?;

    let shown = |permission: PermissionRecord| Permission {
        certificate_authority_arn: Some(name.arn.to_string()),
        policy: Some(policy(&name.arn, &permission)),
        created_at: Some(timestamp(permission.created_at)),
        principal: Some(permission.principal),
        source_account: Some(permission.source_account),
        actions: permission.actions,
    };
    let permissions = authority.record.permissions.into_iter().map(shown).collect();
    Ok(ListPermissionsResponse { next_token: None, permissions })
}

/// The permission as a policy document.
fn policy(authority: &Arn, permission: &PermissionRecord) -> String {
    let names = permission.actions.iter().filter_map(|action| ActionType::name_of(*action));
    let actions: Vec<String> = names.map(|name| format!("acm-pca:{name}")).collect();
    let statement = json!({
        "Effect": "Allow",
        "Principal": {"Service": permission.principal},
        "Action": actions,
        "Resource": authority.as_str(),
        "Condition": {"StringEquals": {"aws:SourceAccount": permission.source_account}},
    });
    json!({"Version": "2012-10-17", "Statement": [statement]}).to_string()
}
