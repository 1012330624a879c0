//! DeleteResourceShare: deletes a share. After the response, nobody has access through it. GetResourceShares and
//! GetResourceShareAssociations still show it to its owner for two hours.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_DeleteResourceShare.html>,
//! <https://docs.aws.amazon.com/ram/latest/userguide/working-with-sharing-delete.html>

use crate::tables::state::{DeleteShareCommand, ForgetShareCommand};
use crate::{Ram, RamError, share, tables};
use operation::{Call, Conditions};
use proto::ram::v1::{DeleteResourceShareRequest, DeleteResourceShareResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, due, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: DeleteResourceShareRequest,
) -> Result<DeleteResourceShareResponse, RamError> {
    let arn = request.resource_share_arn.unwrap_or_default();
    let decide = |view: &dyn View| {
        let (share, permit) = ram.changeable_share(view, &call, "ram:DeleteResourceShare", &arn, Conditions::NONE)?;
        let account = call.caller.account.to_string();
        Ok((permit, DeleteShareCommand { account, share_id: share.record.share_id }))
    };
    ram.change(&call, decide).await?;
    Ok(DeleteResourceShareResponse { return_value: Some(true), client_token: request.client_token })
}

impl Command for DeleteShareCommand {
    const KIND: u32 = kind::RAM + 3;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = share::find(view, &self.account, &self.share_id)?;
        let mut writes = Writes::new();
        tables::delete_share(view, &mut writes, &account, record, at);
        Ok(writes.into())
    }
}

impl Command for ForgetShareCommand {
    const KIND: u32 = kind::RAM + 7;
    type Reply = ();

    /// Removes a deleted share from its owner's listings, when the two hours are over.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let due_at = Timestamp::from_millis(self.due_at);
        if at >= due_at {
            due::cancel(&mut writes, due_at, &self);
            let account: AccountId = self.account.parse().expect("a command names an account");
            tables::forget_share(view, &mut writes, &account, &self.share_id);
        }
        Ok(writes.into())
    }
}
