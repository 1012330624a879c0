//! ListVirtualMFADevices: the account's virtual MFA devices, optionally only the assigned or the unassigned ones.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListVirtualMFADevices.html>

use crate::listing::PageRequest;
use crate::user::timestamp;
use crate::{Iam, IamError, mfa_device, tables};
use operation::{Call, Conditions, Resource};
use proto::iam::v1::{
    AssignmentStatusType, ListVirtualMfaDevicesRequest, ListVirtualMfaDevicesResponse, VirtualMfaDevice,
};
use std::sync::Arc;

const ACTION: &str = "iam:ListVirtualMFADevices";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListVirtualMfaDevicesRequest,
) -> Result<ListVirtualMfaDevicesResponse, IamError> {
    let view = iam.host.read().await?;
    let account = &call.caller.account;
    let any = iam.wildcard_arn(account, "mfa/");
    iam.host.check(&*view, &call, ACTION, Resource::untagged(&any), Conditions::NONE)?;

    // A device is assigned if it has a user. `filter_name` binds the pagination marker to the filter.
    let mut devices = mfa_device::all(&*view, account);
    let filter_name = match request.assignment_status() {
        AssignmentStatusType::Assigned => {
            devices.retain(|device| !device.user.is_empty());
            "assigned"
        }
        AssignmentStatusType::Unassigned => {
            devices.retain(|device| device.user.is_empty());
            "unassigned"
        }
        AssignmentStatusType::Any | AssignmentStatusType::Unspecified => "any",
    };

    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let page = iam.page_of(&call, [ACTION, filter_name], range, devices, |device| &device.serial_number)?;
    let page = page.map(|device| {
        let user = tables::user(&*view, account, &device.user);
        VirtualMfaDevice {
            serial_number: Some(device.serial_number),
            enable_date: user.is_some().then(|| timestamp(device.enabled_at)),
            user: user.map(|user| iam.listed_user(account, &user)),
            ..VirtualMfaDevice::default()
        }
    });
    Ok(ListVirtualMfaDevicesResponse {
        is_truncated: page.is_truncated(),
        virtual_mfa_devices: page.entries,
        marker: page.marker,
    })
}
