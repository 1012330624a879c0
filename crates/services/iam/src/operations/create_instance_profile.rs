//! CreateInstanceProfile: creates an instance profile. AddRoleToInstanceProfile sets its role.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreateInstanceProfile.html>

use crate::limits::INSTANCE_PROFILES_PER_ACCOUNT_MAX;
use crate::tables::{FORMAT, InstanceProfileRecord, state::CreateInstanceProfileCommand};
use crate::unique_id::IdKind;
use crate::{Iam, IamError, instance_profile, table_size, tags};
use operation::{Call, Conditions, Resource};
use proto::iam::v1::{CreateInstanceProfileRequest, CreateInstanceProfileResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: CreateInstanceProfileRequest,
) -> Result<CreateInstanceProfileResponse, IamError> {
    let account = &call.caller.account;
    let profile = InstanceProfileRecord {
        name: request.instance_profile_name.unwrap_or_default(),
        path: request.path.unwrap_or_else(|| "/".to_owned()),
        id: IdKind::InstanceProfile.generate(),
        tags: tags::parse(request.tags)?,
        ..InstanceProfileRecord::default()
    };
    let arn = iam.profile_arn(account, &profile.path, &profile.name);

    let decide = |view: &dyn View| {
        let actions = ["iam:CreateInstanceProfile", "iam:TagInstanceProfile"];
        let resource = Resource::untagged(&arn);
        let permit = iam.host.permit_new(view, &call, actions, resource, &profile.tags, Conditions::NONE)?;
        let account = account.to_string();
        let profile = Some(profile.clone());
        Ok((permit, CreateInstanceProfileCommand { account, profile }))
    };
    let created = iam.change(&call, decide).await?;

    let created = iam.public_profile(&*iam.host.replica.local(), &call, created);
    Ok(CreateInstanceProfileResponse { instance_profile: Some(created) })
}

impl Command for CreateInstanceProfileCommand {
    const KIND: u32 = kind::IAM + 70;
    type Reply = InstanceProfileRecord;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<InstanceProfileRecord>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let profile = self.profile.expect("a command has an instance profile");
        if instance_profile::find(view, &account, &profile.name).is_ok() {
            return Err(IamError::InstanceProfileExists { name: profile.name }.into());
        }

        let quota = "InstanceProfilesPerAccount";
        let max = INSTANCE_PROFILES_PER_ACCOUNT_MAX;
        table_size::check_quota(view, &account, Table::IamInstanceProfiles, quota, max)?;

        let mut writes = Writes::new();
        let reply = InstanceProfileRecord { format: FORMAT, created_at: at.as_millis(), ..profile };
        instance_profile::put(&mut writes, &account, &reply);
        Ok(Applied { writes, reply })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tables::named_key;
    use crate::tables::state::{DeleteInstanceProfileCommand, SetProfileRoleCommand};
    use access::Tag;
    use expect_test::expect;
    use prost::Message as _;

    #[test]
    fn the_record_and_its_commands_are_pinned() {
        let profile = InstanceProfileRecord {
            format: FORMAT,
            name: "n".to_owned(),
            path: "/".to_owned(),
            id: "AIPA".to_owned(),
            created_at: 1_700_000_000_000,
            tags: vec![Tag { key: "k".to_owned(), value: "v".to_owned() }],
            role: "r".to_owned(),
        };
        let account = "1".to_owned();
        let name = "n".to_owned();
        let create = CreateInstanceProfileCommand { account: account.clone(), profile: Some(profile) };
        expect!["0a01311220080112016e1a012f2204414950412880d095ffbc3132060a016b1201763a0172"]
            .assert_eq(&hex::encode(create.encode_to_vec()));
        let profile = name.clone();
        let role = "r".to_owned();
        let set = SetProfileRoleCommand { account: account.clone(), profile, role, is_member: true };
        expect!["0a013112016e1a01722001"].assert_eq(&hex::encode(set.encode_to_vec()));
        expect!["0a013112016e"].assert_eq(&hex::encode(DeleteInstanceProfileCommand { account, name }.encode_to_vec()));
        let kinds =
            [CreateInstanceProfileCommand::KIND, SetProfileRoleCommand::KIND, DeleteInstanceProfileCommand::KIND];
        assert_eq!(kinds, [170, 171, 172]);
        let key = named_key(Table::IamInstanceProfiles, &"111122223333".parse().expect("an account"), "N");
        expect!["1a31313131323232323333333300016e0001"].assert_eq(&hex::encode(key.as_bytes()));
    }
}
