//! UpdateUser: changes the name or path of a user. Access keys, MFA devices, policies and groups stay.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_UpdateUser.html>

use crate::entity::EntityName;
use crate::tables::{self, MfaDeviceRecord, PolicyUse, RenameUserCommand, UserRecord, named_key};
use crate::user::no_such_user;
use crate::{Iam, IamError, mfa_device};
use operation::{Call, Conditions, Resource};
use proto::iam::v1::{UpdateUserRequest, UpdateUserResponse};
use state_machine::{AccountId, Applied, Command, Key, Refusal, Table, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(iam: Arc<Iam>, call: Call, request: UpdateUserRequest) -> Result<UpdateUserResponse, IamError> {
    let account = &call.caller.account;
    let name = EntityName::user(request.user_name);
    let decide = |view: &dyn View| {
        let named = iam.resolve_entity(view, &call, &name);
        let permit = iam.permit(view, &call, "iam:UpdateUser", &named, Conditions::NONE)?;
        let mut user = named.entity?.into_user();
        let name = user.name.clone();
        user.name = request.new_user_name.clone().unwrap_or(user.name);
        user.path = request.new_path.clone().unwrap_or(user.path);

        // The caller also needs the permission for the new name.
        let arn = tables::user_arn(&iam.identities.partition, account, &user);
        iam.host.check(view, &call, "iam:UpdateUser", Resource::untagged(&arn), Conditions::NONE)?;
        Ok((permit, RenameUserCommand { account: account.to_string(), name, new_name: user.name, new_path: user.path }))
    };
    iam.change(&call, decide).await?;
    Ok(UpdateUserResponse {})
}

impl Command for RenameUserCommand {
    const KIND: u32 = kind::IAM + 23;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let previous = tables::user(view, &account, &self.name).ok_or_else(|| no_such_user(&self.name))?;
        if !self.new_name.eq_ignore_ascii_case(&self.name) && tables::user(view, &account, &self.new_name).is_some() {
            return Err(IamError::EntityExists { kind: "User".to_owned(), name: self.new_name }.into());
        }

        let user = UserRecord { name: self.new_name, path: self.new_path, ..previous.clone() };
        let mut writes = Writes::new();
        // Deletions come first: the keys stay the same if only the path or the case of the name changes.
        for (row, _) in index_rows(&account, &previous) {
            writes.delete(row);
        }
        for (row, value) in index_rows(&account, &user) {
            writes.put(row, value);
        }
        writes.delete(named_key(Table::IamUsers, &account, &previous.name));
        writes.put_message(named_key(Table::IamUsers, &account, &user.name), &user);

        for id in &user.access_keys {
            let mut key = tables::credential(view, &account, id).expect("a user's access key has its row");
            key.user.clone_from(&user.name);
            writes.put_message(tables::credential_key(&account, id), &key);
        }
        for serial_number in &user.mfa_devices {
            let device = mfa_device::find(view, &account, serial_number)?;
            mfa_device::put(&mut writes, &account, &MfaDeviceRecord { user: user.name.clone(), ..device });
        }

        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

/// The rows of other tables that contain the user's name.
fn index_rows<'a>(account: &AccountId, user: &'a UserRecord) -> Vec<(Key, &'a [u8])> {
    let no_value: &[u8] = &[];
    let mut entries = Vec::new();
    for arn in user.policies.iter().flat_map(|policies| &policies.managed) {
        entries.push((tables::policy_use_key(account, arn, PolicyUse::User, &user.name), no_value));
    }
    if !user.boundary.is_empty() {
        entries.push((tables::policy_use_key(account, &user.boundary, PolicyUse::UserBoundary, &user.name), no_value));
    }
    for group in &user.groups {
        entries.push((tables::member_key(account, group, &user.name), user.name.as_bytes()));
    }
    entries
}
