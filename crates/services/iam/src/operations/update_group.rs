//! UpdateGroup: changes the name or path of a group. Members and policies stay.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_UpdateGroup.html>

use crate::entity::EntityName;
use crate::limits::RENAMED_BYTES_MAX;
use crate::tables::state::RenameGroupCommand;
use crate::tables::{self, GroupRecord, PolicyUse, named_key};
use crate::{Iam, IamError, group};
use operation::{Call, Conditions, Resource, ResourceType};
use prost::Message as _;
use proto::iam::v1::{UpdateGroupRequest, UpdateGroupResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

const ACTION: &str = "iam:UpdateGroup";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: UpdateGroupRequest,
) -> Result<UpdateGroupResponse, IamError> {
    let account = &call.caller.account;
    let name = EntityName::group(request.group_name);
    let decide = |view: &dyn View| {
        let named = iam.resolve_entity(view, &call, &name);
        let permit = iam.permit(view, &call, ACTION, &named, Conditions::NONE)?;
        let group = named.entity?.into_group();

        let new_name = request.new_group_name.clone().unwrap_or_else(|| group.name.clone());
        let new_path = request.new_path.clone().unwrap_or(group.path);
        // The caller also needs the permission for the new name.
        let arn = tables::entity_arn(&iam.identities.partition, account, ResourceType::Group, &new_path, &new_name);
        iam.host.check(view, &call, ACTION, Resource::untagged(&arn), Conditions::NONE)?;

        if new_name != group.name {
            let members = group::members(view, account, &group.name, Vec::new());
            check_size(members.map(|(_, user)| user.encoded_len()))?;
        }
        Ok((permit, RenameGroupCommand { account: account.to_string(), name: group.name, new_name, new_path }))
    };
    iam.change(&call, decide).await?;
    Ok(UpdateGroupResponse {})
}

/// Rejects renaming a group if the records of its members, which contain its name, are too large together.
fn check_size(member_sizes: impl Iterator<Item = usize>) -> Result<(), IamError> {
    let mut bytes = 0;
    for member in member_sizes {
        bytes += member;
        if bytes > RENAMED_BYTES_MAX {
            let quota = "BytesOfRenamedGroupMembers".to_owned();
            return Err(IamError::QuotaExceeded { quota, max: RENAMED_BYTES_MAX });
        }
    }
    Ok(())
}

impl Command for RenameGroupCommand {
    const KIND: u32 = kind::IAM + 25;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let no_such_group = || EntityName::group(Some(self.name.clone())).no_such_entity();
        let previous = tables::group(view, &account, &self.name).ok_or_else(no_such_group)?;
        if !self.new_name.eq_ignore_ascii_case(&self.name) && tables::group(view, &account, &self.new_name).is_some() {
            return Err(IamError::EntityExists { kind: "Group".to_owned(), name: self.new_name }.into());
        }

        let group = GroupRecord { name: self.new_name, path: self.new_path, ..previous.clone() };
        let mut writes = Writes::new();
        if group == previous {
            return Ok(writes.into());
        }

        if group.name != previous.name {
            rename(view, &mut writes, &account, &previous, &group.name);
        }
        // The deletion comes first: both keys are the same if only the path or the case of the name changes.
        writes.delete(named_key(Table::IamGroups, &account, &previous.name));
        writes.put_message(named_key(Table::IamGroups, &account, &group.name), &group);
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

/// Changes the rows with the group's name: those of its members and managed policies.
fn rename(view: &dyn View, writes: &mut Writes, account: &AccountId, previous: &GroupRecord, new_name: &str) {
    for (_, mut user) in group::members(view, account, &previous.name, Vec::new()) {
        user.groups.retain(|name| *name != previous.name);
        user.groups.push(new_name.to_owned());
        user.groups.sort();
        writes.delete(tables::member_key(account, &previous.name, &user.name));
        writes.put(tables::member_key(account, new_name, &user.name), user.name.as_bytes());
        writes.put_message(named_key(Table::IamUsers, account, &user.name), &user);
    }

    for arn in previous.policies.iter().flat_map(|policies| &policies.managed) {
        writes.delete(tables::policy_use_key(account, arn, PolicyUse::Group, &previous.name));
        writes.put(tables::policy_use_key(account, arn, PolicyUse::Group, new_name), []);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tables::UserRecord;
    use state_machine::testing::Tables;

    #[test]
    fn a_group_of_large_users_keeps_its_name() {
        let check = |members, bytes| check_size(std::iter::repeat_n(bytes, members)).is_ok();
        assert!(check(5_000, 400) && !check(5_000, 500));
    }

    /// A group can have 5,000 members.
    #[test]
    fn only_a_new_name_changes_the_members() {
        let account: AccountId = "111122223333".parse().expect("an account");
        let group = "ops".to_owned();
        let user = "ann".to_owned();
        let path = "/".to_owned();
        let member = named_key(Table::IamUsers, &account, &user);
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        writes.put(tables::member_key(&account, &group, &user), user.as_bytes());
        let record = UserRecord { name: user, groups: vec![group.clone()], ..UserRecord::default() };
        writes.put_message(member.clone(), &record);
        let record = GroupRecord { name: group.clone(), path, ..GroupRecord::default() };
        writes.put_message(named_key(Table::IamGroups, &account, &group), &record);
        tables.commit(&writes);
        for (new_name, new_path, changes, changes_member) in [
            ("ops", "/", false, false),
            ("ops", "/a/", true, false),
            ("Ops", "/", true, true),
            ("dev", "/", true, true),
        ] {
            let new_name = new_name.to_owned();
            let new_path = new_path.to_owned();
            let command = RenameGroupCommand { account: account.to_string(), name: group.clone(), new_name, new_path };
            let writes = command.apply(Timestamp::default(), &tables).expect("changed").writes;
            let has_member = writes.as_slice().iter().any(|write| write.key() == member.as_bytes());
            assert_eq!((!writes.is_empty(), has_member), (changes, changes_member));
        }
    }
}
