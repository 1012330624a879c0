//! Groups and their members.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_groups.html>

use crate::entity::EntityName;
use crate::limits::GROUPS_PER_USER_MAX;
use crate::tables::{self, GroupRecord, SetMembershipCommand, UserRecord, named_key};
use crate::user::{no_such_user, timestamp};
use crate::{Iam, IamError, listing};
use operation::{Call, Conditions, ResourceType};
use proto::iam::v1::Group;
use state_machine::{
    AccountId, Applied, Command, Purpose, Refusal, Table, Timestamp, View, Writes, access_version, kind,
};

/// Whether a request adds or removes a member: a user of a group, or the role of an instance profile.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MembershipChange {
    Add,
    Remove,
}

impl Iam {
    /// The group in the wire format.
    pub(crate) fn public_group(&self, account: &AccountId, group: GroupRecord) -> Group {
        let arn =
            tables::entity_arn(&self.identities.partition, account, ResourceType::Group, &group.path, &group.name);
        Group {
            path: Some(group.path),
            group_name: Some(group.name),
            group_id: Some(group.id),
            arn: Some(arn.to_string()),
            create_date: Some(timestamp(group.created_at)),
        }
    }

    /// Adds a user to a group, or removes it.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchEntity`], [`IamError::QuotaExceeded`]
    pub(crate) async fn set_membership(
        &self,
        call: &Call,
        action: &'static str,
        group: Option<String>,
        user: Option<String>,
        change: MembershipChange,
    ) -> Result<(), IamError> {
        let is_member = change == MembershipChange::Add;
        let group = EntityName::group(group);
        let user = user.unwrap_or_default();

        let decide = |view: &dyn View| {
            let named = self.resolve_entity(view, call, &group);
            let permit = self.permit(view, call, action, &named, Conditions::NONE)?;
            call.details.add_resource(&self.resolve_entity(view, call, &EntityName::User(user.clone())).arn);
            let account = call.caller.account.to_string();
            let group = group.as_str().to_owned();
            let user = user.clone();
            Ok((permit, SetMembershipCommand { account, group, user, is_member }))
        };
        self.change(call, decide).await
    }
}

/// The members of a group, from the row `from` on.
pub(crate) fn members<'a>(
    view: &'a dyn View,
    account: &'a AccountId,
    group: &str,
    from: Vec<u8>,
) -> impl Iterator<Item = (Vec<u8>, UserRecord)> + 'a {
    listing::rows(view, tables::members_key(account, group), from).map(move |(row, name)| {
        let name = String::from_utf8(name).expect("a member's row has its name");
        (row, tables::user(view, account, &name).expect("a member cannot be deleted"))
    })
}

impl Command for SetMembershipCommand {
    const KIND: u32 = kind::IAM + 22;
    type Reply = ();

    /// A group can have a Deny.
    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let no_such_group = || IamError::NoSuchEntity { kind: "group".to_owned(), name: self.group.clone() };
        let group = tables::group(view, &account, &self.group).ok_or_else(no_such_group)?;
        let mut user = tables::user(view, &account, &self.user).ok_or_else(|| no_such_user(&self.user))?;

        let mut writes = Writes::new();
        let row = tables::member_key(&account, &group.name, &user.name);
        // The search is `Ok` if the user is in the group now. `is_member` is the requested state.
        match (user.groups.binary_search(&group.name), self.is_member) {
            (Ok(_), true) => return Ok(writes.into()),
            (Err(_), true) if user.groups.len() >= GROUPS_PER_USER_MAX => {
                let quota = "GroupsPerUser".to_owned();
                return Err(IamError::QuotaExceeded { quota, max: GROUPS_PER_USER_MAX }.into());
            }
            (Err(position), true) => {
                user.groups.insert(position, group.name);
                writes.put(row, user.name.as_bytes());
            }
            (Ok(position), false) => {
                user.groups.remove(position);
                writes.delete(row);
            }
            (Err(_), false) => return Err(no_such_user(&self.user).into()),
        }

        writes.put_message(named_key(Table::IamUsers, &account, &user.name), &user);
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}
