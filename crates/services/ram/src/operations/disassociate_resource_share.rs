//! DisassociateResourceShare: removes resources and principals from a share. After the response, their access has ended. An
//! account can leave a share of another account.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_DisassociateResourceShare.html>,
//! <https://docs.aws.amazon.com/ram/latest/userguide/working-with-shared-leave.html>

use super::create_resource_share::request_condition;
use crate::share::{self, Share, check_contains_resource};
use crate::tables::state::{DisassociateCommand, ShareReply};
use crate::tables::{PrincipalRecord, ShareRecord};
use crate::{Ram, RamError, resource, tables};
use operation::{Call, Conditions, Permit};
use proto::ram::v1::{
    DisassociateResourceShareRequest, DisassociateResourceShareResponse, ResourceOwner, ResourceShareAssociationStatus,
};
use state_machine::{Applied, Arn, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

const ACTION: &str = "ram:DisassociateResourceShare";

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: DisassociateResourceShareRequest,
) -> Result<DisassociateResourceShareResponse, RamError> {
    let DisassociateResourceShareRequest { resource_share_arn, resource_arns, principals, client_token, sources } =
        request;
    if !sources.is_empty() {
        return Err(RamError::invalid("sources is not supported."));
    }
    resource::check_association_count(resource_arns.len().max(principals.len()))?;

    let arn = resource_share_arn.unwrap_or_default();
    let conditions = |key: &str| request_condition(&resource_arns, &principals, key);
    let account = &call.caller.account;

    // An account leaves another account's share by naming only itself.
    let names_itself = resource_arns.is_empty() && principals == [account.as_str()];
    let foreign_share_arn = arn.parse().ok().filter(|arn: &Arn| names_itself && arn.account() != account.as_str());

    let decide = |view: &dyn View| {
        let (share, permit) = match &foreign_share_arn {
            Some(arn) => ram.share_to_leave(view, &call, arn, Conditions::of(&conditions))?,
            None => ram.changeable_share(view, &call, ACTION, &arn, Conditions::of(&conditions))?,
        };
        resource_arns.iter().try_for_each(|arn| check_contains_resource(view, &share, arn))?;
        let command = DisassociateCommand {
            account: share.owner.to_string(),
            share_id: share.record.share_id.clone(),
            principal_ids: principals.iter().map(|name| id_of(&share.record, name)).collect::<Result<_, _>>()?,
            resource_arns: resource_arns.clone(),
        };
        Ok((permit, command))
    };

    // The reply is the share before the change, so it still has the removed principals for the response.
    let record = ram.change(&call, decide).await?.share.expect("the reply has the share");
    let owner = foreign_share_arn.and_then(|arn| arn.account().parse().ok());
    let share = Share::new(owner.as_ref().unwrap_or(account), record);

    let status = ResourceShareAssociationStatus::Disassociating;
    let removed = share.changed_associations(&call.region, resource_arns, &principals, status);
    Ok(DisassociateResourceShareResponse { resource_share_associations: removed, client_token })
}

impl Ram {
    /// The share of another account that the caller's account leaves. It must be empty: AWS lists the types of resources that support
    /// leaving, and none of them exists here.
    fn share_to_leave(
        &self,
        view: &dyn View,
        call: &Call,
        arn: &Arn,
        conditions: Conditions<'_>,
    ) -> Result<(Share, Permit), RamError> {
        let permit = self.permit_received(view, call, ACTION, &share::parse_arn(call, arn.as_str())?, conditions)?;
        let arn = arn.to_string();
        let mut accessible = self.shares(view, call, ResourceOwner::OtherAccounts).into_iter();
        let share = accessible.find(|share| share.arn(&call.region) == arn).ok_or(RamError::UnknownShare { arn })?;
        if !share.resources(view).is_empty() {
            let text = "The resource share has resources of types that don't support leaving a resource share.";
            return Err(RamError::NotPermitted(text.to_owned()));
        }
        Ok((share, permit))
    }
}

/// The id of a principal of the share.
fn id_of(record: &ShareRecord, name: &str) -> Result<String, RamError> {
    let found = record.principals.iter().find(|principal| principal.is_named(name));
    found.map(|principal| principal.id.clone()).ok_or_else(|| RamError::Unknown { what: format!("Principal {name}") })
}

impl Command for DisassociateCommand {
    const KIND: u32 = kind::RAM + 2;
    type Reply = ShareReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ShareReply>, Refusal> {
        let (account, previous) = share::find(view, &self.account, &self.share_id)?;
        let is_kept = |principal: &PrincipalRecord| !self.principal_ids.contains(&principal.id);
        let principals = previous.principals.iter().filter(|principal| is_kept(principal)).cloned().collect();
        let record = ShareRecord { principals, updated_at: at.as_millis(), ..previous.clone() };

        let mut writes = Writes::new();
        let share = tables::share_id(&account, &record.share_id);
        for resource in self.resource_arns.iter().filter_map(|arn| resource::parse(arn)) {
            share.remove_resource(&mut writes, &resource);
        }
        tables::put_share(view, &mut writes, &account, Some(&previous), &record);
        Ok(Applied { writes, reply: ShareReply { share: Some(previous) } })
    }
}
