//! UpdateCrl: changes the name or the content of a revocation list.
//!
//! <https://docs.aws.amazon.com/rolesanywhere/latest/APIReference/API_UpdateCrl.html>

use crate::service::Target;
use crate::tables::{Kind, ResourceRecord};
use crate::{RolesAnywhere, TrustError, crl};
use operation::{Call, Conditions};
use proto::rolesanywhere::v1::{UpdateCrlRequest, UpdateCrlResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    service: Arc<RolesAnywhere>,
    call: Call,
    request: UpdateCrlRequest,
) -> Result<UpdateCrlResponse, TrustError> {
    let target = Target::new(&call, Kind::Crl, request.crl_id())?;
    let edit = |view: &dyn View, record: &mut ResourceRecord| {
        if let (Some(data), Some(list)) = (&request.crl_data, &mut record.crl) {
            let anchor = Kind::Anchor
                .get(view, &call.caller.account, &list.anchor_id)
                .expect("lists are deleted with their anchor");
            *list = crl::read(&anchor, data)?;
        }
        record.rename(request.name.as_ref(), request.alias_name())
    };

    let record = service.update(&call, "rolesanywhere:UpdateCrl", &target, Conditions::NONE, edit).await?;
    Ok(UpdateCrlResponse { crl: Some(crl::to_response(&call, record)) })
}
