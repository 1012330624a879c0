//! DeactivateMFADevice: takes an MFA device from a user, by default the caller. Sessions that began with its codes continue.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_DeactivateMFADevice.html>

use crate::tables::{self, MfaDeviceRecord, named_key, state::DeactivateMfaDeviceCommand};
use crate::user::{Subject, no_such_user};
use crate::{Iam, IamError, mfa_device};
use operation::Call;
use proto::iam::v1::{DeactivateMfaDeviceRequest, DeactivateMfaDeviceResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Table, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: DeactivateMfaDeviceRequest,
) -> Result<DeactivateMfaDeviceResponse, IamError> {
    let subject = Subject::of(&call, request.user_name)?;
    let device = request.serial_number.unwrap_or_default();
    let decide = |view: &dyn View| {
        let (permit, user) = iam.authorize_subject(view, &call, "iam:DeactivateMFADevice", &subject)?;
        // The root user has no MFA device.
        let user = user.ok_or(IamError::MfaDeviceOfOther)?.name;
        let account = call.caller.account.to_string();
        let device = device.clone();
        Ok((permit, DeactivateMfaDeviceCommand { account, device, user }))
    };
    iam.change(&call, decide).await?;
    Ok(DeactivateMfaDeviceResponse {})
}

impl Command for DeactivateMfaDeviceCommand {
    const KIND: u32 = kind::IAM + 32;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let device = mfa_device::find(view, &account, &self.device)?;
        let mut user = tables::user(view, &account, &self.user).ok_or_else(|| no_such_user(&self.user))?;
        if device.user != user.name {
            return Err(IamError::MfaDeviceOfOther.into());
        }

        user.mfa_devices.retain(|serial_number| *serial_number != self.device);
        let mut writes = Writes::new();
        writes.put_message(named_key(Table::IamUsers, &account, &user.name), &user);

        // The device remains, unassigned.
        let device = MfaDeviceRecord { user: String::new(), enabled_at: 0, drift: 0, ..device };
        mfa_device::put(&mut writes, &account, &device);
        Ok(writes.into())
    }
}
