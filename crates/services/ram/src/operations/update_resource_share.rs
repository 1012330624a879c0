//! UpdateResourceShare: changes the name of a share, or whether it may have external principals.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_UpdateResourceShare.html>

use crate::share::{self, Share};
use crate::tables::state::{ShareReply, UpdateShareCommand};
use crate::{Ram, RamError, tables};
use operation::{Call, Conditions, one, tag};
use proto::ram::v1::{UpdateResourceShareRequest, UpdateResourceShareResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: UpdateResourceShareRequest,
) -> Result<UpdateResourceShareResponse, RamError> {
    let UpdateResourceShareRequest { resource_share_arn, name, allow_external_principals, client_token } = request;
    name.as_deref().map_or(Ok(()), share::check_name)?;
    let arn = resource_share_arn.unwrap_or_default();
    let conditions = |key: &str| match key {
        "ram:RequestedAllowsExternalPrincipals" => one(allow_external_principals?),
        _ => None,
    };

    let decide = |view: &dyn View| {
        let (share, permit) =
            ram.changeable_share(view, &call, "ram:UpdateResourceShare", &arn, Conditions::of(&conditions))?;
        // There are no organizations here, so every principal is external.
        if allow_external_principals == Some(false) && !share.record.principals.is_empty() {
            let text = "The resource share has external principals. Remove them first.";
            return Err(RamError::NotPermitted(text.to_owned()));
        }
        let command = UpdateShareCommand {
            account: call.caller.account.to_string(),
            share_id: share.record.share_id,
            name: name.clone(),
            internal: allow_external_principals.map(|is_allowed| !is_allowed),
            ..UpdateShareCommand::default()
        };
        Ok((permit, command))
    };

    let record = ram.change(&call, decide).await?.share.expect("the reply has the share");
    let resource_share = Some(Share::new(&call.caller.account, record).shown(&call));
    Ok(UpdateResourceShareResponse { resource_share, client_token })
}

impl Command for UpdateShareCommand {
    const KIND: u32 = kind::RAM + 6;
    type Reply = ShareReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(self.internal == Some(true))
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ShareReply>, Refusal> {
        let (account, previous) = share::find(view, &self.account, &self.share_id)?;
        let mut record = previous.clone();
        record.name = self.name.unwrap_or(record.name);
        record.internal = self.internal.unwrap_or(record.internal);
        record.tags.retain(|tag| !self.removed_tag_keys.contains(&tag.key));
        tag::add(&mut record.tags, self.tags).map_err(RamError::from)?;
        record.updated_at = at.as_millis();

        let mut writes = Writes::new();
        tables::put_share(view, &mut writes, &account, Some(&previous), &record);
        tables::check_size(view, &writes, &account)?;
        Ok(Applied { writes, reply: ShareReply { share: Some(record) } })
    }
}
