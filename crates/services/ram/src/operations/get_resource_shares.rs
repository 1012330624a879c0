//! GetResourceShares: the shares of the caller's account, or those of other accounts that it has access to.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_GetResourceShares.html>

use crate::share::{self, Share, filter_by_arns};
use crate::{Ram, RamError, permission};
use operation::{Call, Conditions, Resource};
use proto::ram::v1::{GetResourceSharesRequest, GetResourceSharesResponse, ResourceOwner, TagFilter};
use state_machine::Partition;
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: GetResourceSharesRequest,
) -> Result<GetResourceSharesResponse, RamError> {
    let owner = request.resource_owner();
    if owner == ResourceOwner::OtherAccounts && !request.tag_filters.is_empty() {
        return Err(RamError::invalid("Only the owner of a resource share sees its tags."));
    }
    // `parse` takes a list of ARNs. This one has at most one element.
    let permission = request.permission_arn.as_slice();
    let permission = permission::parse(permission, &Partition::of(&call.region))?;

    let view = ram.host.read().await?;
    ram.host.check(&*view, &call, "ram:GetResourceShares", Resource::untagged(&share::all(&call)), Conditions::NONE)?;
    let shares = filter_by_arns(ram.shares(&*view, &call, owner), &request.resource_share_arns, &call.region)?;

    let is_wanted = |share: &Share| {
        (request.resource_share_status.is_none() || request.resource_share_status() == share.status())
            && request.name.as_ref().is_none_or(|name| share.record.name == *name)
            && (request.tag_filters.is_empty() || request.tag_filters.iter().any(|filter| has_tag(share, filter)))
            && request.permission_version.is_none_or(|version| version == permission::VERSION)
            && permission.iter().all(|name| share.permissions(&*view).iter().any(|granted| granted.name == name))
    };
    let entries = shares.into_iter().filter(is_wanted).map(|share| (share.arn(&call.region), share.shown(&call)));

    let size = request.max_results;
    let token = request.next_token.as_deref();
    let listing = format!("GetResourceShares {owner:?}");
    let (resource_shares, next_token) = ram.page(&call, &listing, entries.collect(), size, token)?;
    Ok(GetResourceSharesResponse { resource_shares, next_token })
}

/// Whether a share has a tag that matches the filter. A filter without values matches any value.
fn has_tag(share: &Share, filter: &TagFilter) -> bool {
    let matches_value = |value: &String| filter.tag_values.is_empty() || filter.tag_values.contains(value);
    share.record.tags.iter().any(|tag| tag.key == filter.tag_key() && matches_value(&tag.value))
}
