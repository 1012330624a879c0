//! The tags of EventBridge and CloudWatch, which have the same operations for them.

use super::{added_tags, attribute, tags};
use crate::Account;
use anyhow::Result;
use serde_json::json;
use template::{Edit, Found, Wanted};

/// The field names of a tag in both APIs.
pub(super) const TAG: [&str; 2] = ["Key", "Value"];

/// Reads the resource's current tags into `found`, which must have the attribute `Arn`. Skips the call if the template
/// sets no tags.
pub(super) async fn read(account: &Account, service: &str, wanted: &Wanted<'_>, mut found: Found) -> Result<Found> {
    if wanted.value("Tags").is_some() {
        let request = json!({ "ResourceARN": attribute(&found, "Arn") });
        found.members.insert("Tags", tags(&account.call(service, "ListTagsForResource", request).await?["Tags"], TAG));
    }
    Ok(found)
}

pub(super) async fn change(account: &Account, service: &str, found: &Found, edits: &[Edit]) -> Result<()> {
    let Some(edit) = edits.iter().find(|edit| edit.name == "Tags") else { return Ok(()) };
    let arn = attribute(found, "Arn");
    if !edit.added.is_empty() {
        account.call(service, "TagResource", json!({ "ResourceARN": arn, "Tags": added_tags(edit, TAG) })).await?;
    }
    if !edit.removed.is_empty() {
        account.call(service, "UntagResource", json!({ "ResourceARN": arn, "TagKeys": edit.removed })).await?;
    }
    Ok(())
}
