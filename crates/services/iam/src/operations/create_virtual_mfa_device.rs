//! CreateVirtualMFADevice: creates a virtual MFA device, which EnableMFADevice gives to a user. Only this response contains the seed
//! of its codes, as a string in base32 and as a QR code.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreateVirtualMFADevice.html>

use crate::limits::{MFA_DEVICES_PER_ACCOUNT_MAX, SERIAL_NUMBER_CHARACTERS_MAX};
use crate::tables::state::{CreateMfaDeviceCommand, CreatedMfaDevice};
use crate::tables::{self, FORMAT, MfaDeviceRecord};
use crate::{Iam, IamError, mfa_device, qr_code, table_size, tags};
use operation::{Call, Conditions, Resource, ResourceType};
use proto::iam::v1::{CreateVirtualMfaDeviceRequest, CreateVirtualMfaDeviceResponse, VirtualMfaDevice};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: CreateVirtualMfaDeviceRequest,
) -> Result<CreateVirtualMfaDeviceResponse, IamError> {
    let account = &call.caller.account;
    let path = request.path.unwrap_or_else(|| "/".to_owned());
    let name = request.virtual_mfa_device_name.unwrap_or_default();
    let arn = tables::entity_arn(&iam.identities.partition, account, ResourceType::MfaDevice, &path, &name);
    let serial_number = arn.as_str();
    if serial_number.len() > SERIAL_NUMBER_CHARACTERS_MAX {
        let reason = format!(
            "The path and name are too long: a serial number has at most {SERIAL_NUMBER_CHARACTERS_MAX} characters."
        );
        return Err(IamError::InvalidInput { reason });
    }

    let device = MfaDeviceRecord {
        serial_number: serial_number.to_owned(),
        tags: tags::parse(request.tags)?,
        sealed_seed: iam.host.vault.new_mfa_seed(account.as_str(), serial_number)?,
        id: crypto::random_bytes::<16>().to_vec(),
        ..MfaDeviceRecord::default()
    };

    let decide = |view: &dyn View| {
        let actions = ["iam:CreateVirtualMFADevice", "iam:TagMFADevice"];
        let resource = Resource::untagged(&arn);
        let permit = iam.host.permit_new(view, &call, actions, resource, &device.tags, Conditions::NONE)?;
        Ok((permit, CreateMfaDeviceCommand { account: account.to_string(), device: Some(device.clone()) }))
    };

    // The device is read back, because an earlier attempt of this call may have created it with another seed.
    let id = iam.change(&call, decide).await?.id;
    let created = mfa_device::find(&*iam.host.read().await?, account, serial_number)?;
    // Since that attempt, somebody else may have created another device with this name. Its seed is not for this caller.
    if created.id != id {
        return Err(IamError::NoSuchMfaDevice { serial_number: created.serial_number });
    }

    let seed = iam.host.vault.open_mfa_seed(&created.sealed_seed, account.as_str(), serial_number)?;
    let text = std::str::from_utf8(seed.expose_secret()).expect("base32 is ASCII");
    let device = VirtualMfaDevice {
        serial_number: Some(created.serial_number),
        base32_string_seed: Some(seed.expose_secret().to_vec().into()),
        qr_code_png: Some(qr_code::image(&format!("otpauth://totp/{name}@{account}?secret={text}")).into()),
        tags: tags::shown(&created.tags),
        ..VirtualMfaDevice::default()
    };
    Ok(CreateVirtualMfaDeviceResponse { virtual_mfa_device: Some(device) })
}

impl Command for CreateMfaDeviceCommand {
    const KIND: u32 = kind::IAM + 30;
    type Reply = CreatedMfaDevice;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CreatedMfaDevice>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let device = self.device.expect("a command has an MFA device");
        if mfa_device::find(view, &account, &device.serial_number).is_ok() {
            return Err(IamError::MfaDeviceExists.into());
        }

        let quota = "VirtualMFADevicesPerAccount";
        let max = MFA_DEVICES_PER_ACCOUNT_MAX;
        table_size::check_quota(view, &account, Table::IamMfaDevices, quota, max)?;

        let device = MfaDeviceRecord { format: FORMAT, created_at: at.as_millis(), ..device };
        let mut writes = Writes::new();
        mfa_device::put(&mut writes, &account, &device);
        mfa_device::check_size(view, &writes, &account)?;
        Ok(Applied { writes, reply: CreatedMfaDevice { id: device.id } })
    }
}
