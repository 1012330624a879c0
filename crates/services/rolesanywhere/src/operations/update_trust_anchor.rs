//! UpdateTrustAnchor: changes the name or the CAs of a trust anchor.
//!
//! <https://docs.aws.amazon.com/rolesanywhere/latest/APIReference/API_UpdateTrustAnchor.html>

use crate::service::Target;
use crate::tables::{Kind, ResourceRecord};
use crate::{RolesAnywhere, TrustError, anchor};
use operation::{Call, Conditions};
use proto::rolesanywhere::v1::{UpdateTrustAnchorRequest, UpdateTrustAnchorResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    service: Arc<RolesAnywhere>,
    call: Call,
    request: UpdateTrustAnchorRequest,
) -> Result<UpdateTrustAnchorResponse, TrustError> {
    // This feature is not implemented, so a request that uses it is rejected.
    TrustError::reject_if_used("crlDpRevocationEnabled", request.crl_dp_revocation_enabled())?;

    let target = Target::new(&call, Kind::Anchor, request.trust_anchor_id())?;
    let edit = |view: &dyn View, record: &mut ResourceRecord| {
        if let Some(source) = &request.source {
            record.anchor = Some(service.anchor(view, &call, source)?);
        }
        record.rename(request.name.as_ref(), request.alias_name())
    };

    let record = service.update(&call, "rolesanywhere:UpdateTrustAnchor", &target, Conditions::NONE, edit).await?;
    Ok(UpdateTrustAnchorResponse { trust_anchor: Some(anchor::to_response(&call, record)) })
}
