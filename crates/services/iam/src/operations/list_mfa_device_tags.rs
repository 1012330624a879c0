//! ListMFADeviceTags: lists the tags of a virtual MFA device.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListMFADeviceTags.html>

use crate::listing::PageRequest;
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{ListMfaDeviceTagsRequest, ListMfaDeviceTagsResponse};
use std::sync::Arc;

const ACTION: &str = "iam:ListMFADeviceTags";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListMfaDeviceTagsRequest,
) -> Result<ListMfaDeviceTagsResponse, IamError> {
    let view = iam.host.read().await?;
    let serial_number = request.serial_number.unwrap_or_default();
    let (_, device) = iam.authorize_device(&*view, &call, ACTION, &serial_number, Conditions::NONE)?;
    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let page = iam.page_of_tags(&call, [ACTION, &serial_number], range, device.tags)?;
    Ok(ListMfaDeviceTagsResponse { is_truncated: page.is_truncated(), tags: page.entries, marker: page.marker })
}
