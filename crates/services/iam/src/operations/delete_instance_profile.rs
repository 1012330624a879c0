//! DeleteInstanceProfile: deletes an instance profile that has no role.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_DeleteInstanceProfile.html>

use crate::instance_profile::{self, REMOVE_ROLES};
use crate::tables::{named_key, state::DeleteInstanceProfileCommand};
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{DeleteInstanceProfileRequest, DeleteInstanceProfileResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: DeleteInstanceProfileRequest,
) -> Result<DeleteInstanceProfileResponse, IamError> {
    let name = request.instance_profile_name.unwrap_or_default();
    let decide = |view: &dyn View| {
        let (permit, profile) =
            iam.authorize_profile(view, &call, "iam:DeleteInstanceProfile", &name, Conditions::NONE)?;
        let account = call.caller.account.to_string();
        let name = profile?.name;
        Ok((permit, DeleteInstanceProfileCommand { account, name }))
    };
    iam.change(&call, decide).await?;
    Ok(DeleteInstanceProfileResponse {})
}

impl Command for DeleteInstanceProfileCommand {
    const KIND: u32 = kind::IAM + 72;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let profile = instance_profile::find(view, &account, &self.name)?;
        if !profile.role.is_empty() {
            return Err(IamError::DeleteConflict { first: REMOVE_ROLES.to_owned() }.into());
        }

        let mut writes = Writes::new();
        writes.delete(named_key(Table::IamInstanceProfiles, &account, &profile.name));
        Ok(writes.into())
    }
}
