//! ListTags: the tags of trails, which the request names by their ARNs.
//!
//! <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/API_ListTags.html>. One response has all of them.

use crate::{CloudTrail, CloudTrailError, trail_name};
use operation::{Call, Conditions, tag};
use proto::cloudtrail::v1::{ListTagsRequest, ListTagsResponse, ResourceTag, Tag};
use std::sync::Arc;

pub(crate) async fn run(
    cloudtrail: Arc<CloudTrail>,
    call: Call,
    request: ListTagsRequest,
) -> Result<ListTagsResponse, CloudTrailError> {
    let view = cloudtrail.host.read().await?;
    let tags = |resource: &String| {
        let arn = trail_name::of_resource(Some(resource))?;
        let (trail, _) = cloudtrail.find_tagged(&*view, &call, "cloudtrail:ListTags", &arn, Conditions::NONE)?;

        let mut tags_list: Vec<Tag> = tag::shown(&trail.tags);
        for tag in &mut tags_list {
            // At AWS, a tag without a value has no value instead of an empty one.
            tag.value = tag.value.take().filter(|value| !value.is_empty());
        }
        Ok(ResourceTag { resource_id: Some(resource.clone()), tags_list })
    };

    let resource_tag_list = request.resource_id_list.iter().map(tags).collect::<Result<_, CloudTrailError>>()?;
    Ok(ListTagsResponse { resource_tag_list, next_token: None })
}
