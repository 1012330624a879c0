//! AssociateResourceShare: adds resources and principals to a share.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_AssociateResourceShare.html>. Existing resources and
//! principals are ignored. A principal with a rejected or expired invitation gets a new one.

use super::create_resource_share::{add_resources, request_condition};
use crate::limits::PRINCIPALS_MAX;
use crate::share::{self, Share};
use crate::tables::state::{AssociateCommand, ShareReply};
use crate::tables::{InvitationState, PrincipalRecord};
use crate::{Ram, RamError, tables};
use operation::{Call, Conditions};
use proto::ram::v1::{AssociateResourceShareRequest, AssociateResourceShareResponse, ResourceShareAssociationStatus};
use state_machine::{Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: AssociateResourceShareRequest,
) -> Result<AssociateResourceShareResponse, RamError> {
    let AssociateResourceShareRequest { resource_share_arn, resource_arns, principals, client_token, sources } =
        request;
    if !sources.is_empty() {
        return Err(RamError::invalid("sources is not supported."));
    }

    let arn = resource_share_arn.unwrap_or_default();
    let conditions = |key: &str| request_condition(&resource_arns, &principals, key);
    let decide = |view: &dyn View| {
        let (share, permit) =
            ram.changeable_share(view, &call, "ram:AssociateResourceShare", &arn, Conditions::of(&conditions))?;
        let permit = if principals.is_empty() { permit } else { ram.permit_principals(view, &call, permit, &share)? };
        let record = share.record;
        let (permit, resources) = ram.permit_resources(view, &call, permit, &resource_arns, &record.permissions)?;
        let command = AssociateCommand {
            account: call.caller.account.to_string(),
            share_id: record.share_id,
            principals: ram.invited(view, &call, &principals, &record.principals, record.internal)?,
            resources,
        };
        Ok((permit, command))
    };
    let record = ram.change(&call, decide).await?.share.expect("the reply has the share");

    let share = Share::new(&call.caller.account, record);
    let status = ResourceShareAssociationStatus::Associating;
    let added = share.changed_associations(&call.region, resource_arns, &principals, status);
    Ok(AssociateResourceShareResponse { resource_share_associations: added, client_token })
}

fn needs_new_invitation(principal: &PrincipalRecord) -> bool {
    matches!(principal.invitation(), InvitationState::Rejected | InvitationState::Expired)
}

impl Command for AssociateCommand {
    const KIND: u32 = kind::RAM + 1;
    type Reply = ShareReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ShareReply>, Refusal> {
        let (account, previous) = share::find(view, &self.account, &self.share_id)?;
        let mut record = previous.clone();

        for mut new in self.principals {
            if record.principals.iter().any(|principal| principal.id == new.id && !needs_new_invitation(principal)) {
                continue;
            }
            record.principals.retain(|principal| principal.id != new.id);
            new.created_at = at.as_millis();
            new.updated_at = at.as_millis();
            record.principals.push(new);
        }

        if record.principals.len() > PRINCIPALS_MAX {
            return Err(RamError::Limit { limit: PRINCIPALS_MAX, what: "principals in a share".to_owned() }.into());
        }

        record.updated_at = at.as_millis();
        let mut writes = Writes::new();
        add_resources(view, &mut writes, &account, &record.share_id, &self.resources, at)?;
        tables::put_share(view, &mut writes, &account, Some(&previous), &record);
        tables::check_size(view, &writes, &account)?;
        Ok(Applied { writes, reply: ShareReply { share: Some(record) } })
    }
}
