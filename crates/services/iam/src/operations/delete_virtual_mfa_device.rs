//! DeleteVirtualMFADevice: deletes a virtual MFA device that no user has.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_DeleteVirtualMFADevice.html>

use crate::tables::{mfa_device_key, mfa_use_key, state::DeleteMfaDeviceCommand};
use crate::{Iam, IamError, mfa_device};
use operation::{Call, Conditions};
use proto::iam::v1::{DeleteVirtualMfaDeviceRequest, DeleteVirtualMfaDeviceResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: DeleteVirtualMfaDeviceRequest,
) -> Result<DeleteVirtualMfaDeviceResponse, IamError> {
    let serial_number = request.serial_number.unwrap_or_default();
    let decide = |view: &dyn View| {
        let (permit, device) =
            iam.authorize_device(view, &call, "iam:DeleteVirtualMFADevice", &serial_number, Conditions::NONE)?;
        let account = call.caller.account.to_string();
        let device = device.serial_number;
        Ok((permit, DeleteMfaDeviceCommand { account, device }))
    };
    iam.change(&call, decide).await?;
    Ok(DeleteVirtualMfaDeviceResponse {})
}

impl Command for DeleteMfaDeviceCommand {
    const KIND: u32 = kind::IAM + 33;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let device = mfa_device::find(view, &account, &self.device)?;
        if !device.user.is_empty() {
            return Err(IamError::MfaDeviceInUse.into());
        }

        let mut writes = Writes::new();
        writes.delete(mfa_device_key(&account, &self.device));
        writes.delete(mfa_use_key(&account, &self.device));
        Ok(writes.into())
    }
}
