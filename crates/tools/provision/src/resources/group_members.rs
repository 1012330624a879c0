//! AWS::IAM::UserToGroupAddition: users of a group. The group may have other users too.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-iam-usertogroupaddition.html>

use super::principal::{GROUP, added, set};
use crate::{Account, Physical};
use anyhow::Result;
use template::{Attributes, Edit, Found};

pub(super) async fn find(account: &Account, group: &str) -> Result<Option<Found>> {
    if account.find("iam", "GetGroup", GROUP.named(group).into()).await?.is_none() {
        return Ok(None);
    }
    let users = account.list("GetGroup", GROUP.named(group), "Users").await?;
    let members = [("Users", set(users.iter().map(|user| &user["UserName"])))].into();
    Ok(Some(Found { members, ..Found::default() }))
}

pub(super) async fn add(account: &Account, group: &str, edits: &[Edit]) -> Result<Attributes> {
    for edit in edits {
        GROUP.each(account, "AddUserToGroup", group, "UserName", added(edit)).await?;
    }
    Ok(Attributes::new())
}

/// Removes the users that this resource lists from the group. Its other users stay.
pub(super) async fn detach(account: &Account, members: &Physical) -> Result<()> {
    GROUP.remove_each(account, "RemoveUserFromGroup", &members.name, "UserName", members.version.entries("Users")).await
}
