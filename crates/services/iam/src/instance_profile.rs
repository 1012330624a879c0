//! Instance profiles, which give roles to virtual machines. Lockstep runs no virtual machines, but tools that manage
//! roles also create and delete instance profiles.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles_use_switch-role-ec2_instance-profiles.html>

use crate::entity::{Entity, EntityName};
use crate::group::MembershipChange;
use crate::role::SERVICE_ROLE_PATH;
use crate::tables::state::{SetProfileRoleCommand, TagInstanceProfileCommand};
use crate::tables::{self, InstanceProfileRecord, TagKeyList, TagList, named_key};
use crate::user::timestamp;
use crate::{Iam, IamError, tags};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, one, tag};
use prost::Message as _;
use proto::iam::v1::{InstanceProfile, Role};
use state_machine::{
    AccountId, Applied, Command, Key, Refusal, Table, Timestamp, View, Writes, get_message, kind, scan_all,
};

pub(crate) use crate::tables::state::tag_instance_profile_command::Change;

/// The service that receives the roles of instance profiles.
const PASSED_TO: &str = "ec2.amazonaws.com";

/// The step that is necessary before a role or its instance profile can be deleted.
pub(crate) const REMOVE_ROLES: &str = "remove roles from instance profile";

/// The instance profile of this name.
///
/// # Errors
/// [`IamError::NoSuchInstanceProfile`]
pub(crate) fn find(view: &dyn View, account: &AccountId, name: &str) -> Result<InstanceProfileRecord, IamError> {
    let profile = get_message(view, named_key(Table::IamInstanceProfiles, account, name).as_bytes());
    profile.ok_or_else(|| IamError::NoSuchInstanceProfile { name: name.to_owned() })
}

/// The instance profiles of an account. There are at most a thousand.
pub(crate) fn all(view: &dyn View, account: &AccountId) -> Vec<InstanceProfileRecord> {
    let rows = scan_all(view, Key::of(Table::IamInstanceProfiles, account).as_bytes());
    let decode = |row: &[u8]| InstanceProfileRecord::decode(row).expect("a row of its table is an instance profile");
    rows.iter().map(|(_, row)| decode(row)).collect()
}

/// The instance profiles with this role.
pub(crate) fn of_role(view: &dyn View, account: &AccountId, role: &str) -> Vec<InstanceProfileRecord> {
    let mut profiles = all(view, account);
    profiles.retain(|profile| profile.role == role);
    profiles
}

/// Writes the row of an instance profile.
pub(crate) fn put(writes: &mut Writes, account: &AccountId, profile: &InstanceProfileRecord) {
    writes.put_message(named_key(Table::IamInstanceProfiles, account, &profile.name), profile);
}

impl Iam {
    /// The ARN of an instance profile.
    pub(crate) fn profile_arn(&self, account: &AccountId, path: &str, name: &str) -> ResourceArn {
        tables::entity_arn(&self.identities.partition, account, ResourceType::InstanceProfile, path, name)
    }

    /// The instance profile in a request, if the caller may do `action`. Only an authorized caller finds out whether it
    /// exists. A missing one is assumed to have the path `/`.
    ///
    /// # Errors
    /// [`IamError::Denied`]
    pub(crate) fn authorize_profile(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &str,
        conditions: Conditions<'_>,
    ) -> Result<(Permit, Result<InstanceProfileRecord, IamError>), IamError> {
        let account = &call.caller.account;
        let profile = find(view, account, name);
        let arn = match &profile {
            Ok(profile) => self.profile_arn(account, &profile.path, &profile.name),
            Err(_) => self.profile_arn(account, "/", name),
        };

        let tag = |key: &str| tag::values(&profile.as_ref().ok()?.tags, key);
        let resource = Resource { tag: &tag, ..Resource::untagged(&arn) };
        let permit = self.host.permit(view, call, action, resource, conditions);
        Ok((permit.map_err(|denied| denied.about(&format!("instance profile {name}")))?, profile))
    }

    /// Adds a role to an instance profile, or removes it. To add a role, the caller must be allowed to pass it.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchInstanceProfile`], [`IamError::NoSuchEntity`], [`IamError::QuotaExceeded`],
    /// [`IamError::ProtectedRole`]
    pub(crate) async fn set_profile_role(
        &self,
        call: &Call,
        action: &'static str,
        profile: Option<String>,
        role: Option<String>,
        change: MembershipChange,
    ) -> Result<(), IamError> {
        let is_member = change == MembershipChange::Add;
        let profile = profile.unwrap_or_default();
        let role = EntityName::role(role);
        let decide = |view: &dyn View| {
            let (permit, profile) = self.authorize_profile(view, call, action, &profile, Conditions::NONE)?;
            let named = self.resolve_entity(view, call, &role);
            if is_member {
                let conditions = |key: &str| if key == "iam:PassedToService" { one(PASSED_TO) } else { None };
                named.with_resource(|role| {
                    self.host.check(view, call, "iam:PassRole", role, Conditions::of(&conditions))
                })?;
            }
            call.details.add_resource(&named.arn);

            let account = call.caller.account.to_string();
            let profile = profile?.name;
            let role = named.entity?.name().as_str().to_owned();
            Ok((permit, SetProfileRoleCommand { account, profile, role, is_member }))
        };
        self.change(call, decide).await
    }

    /// Changes the tags of an instance profile.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchInstanceProfile`], [`IamError::QuotaExceeded`]
    pub(crate) async fn tag_profile(
        &self,
        call: &Call,
        action: &'static str,
        name: Option<String>,
        change: Change,
    ) -> Result<(), IamError> {
        let name = name.unwrap_or_default();
        let conditions = |key: &str| match &change {
            Change::Tag(TagList { tags }) => tag::condition(tags, key),
            Change::Untag(TagKeyList { keys }) => tag::keys_condition(keys.iter(), key),
        };
        let decide = |view: &dyn View| {
            let (permit, profile) = self.authorize_profile(view, call, action, &name, Conditions::of(&conditions))?;
            let account = call.caller.account.to_string();
            let name = profile?.name;
            Ok((permit, TagInstanceProfileCommand { account, name, change: Some(change.clone()) }))
        };
        self.change(call, decide).await
    }

    /// The instance profile in the wire format.
    pub(crate) fn public_profile(
        &self,
        view: &dyn View,
        call: &Call,
        profile: InstanceProfileRecord,
    ) -> InstanceProfile {
        let tags = tags::shown(&profile.tags);
        InstanceProfile { tags, ..self.listed_profile(view, call, profile) }
    }

    /// The instance profile as lists show it, without tags.
    pub(crate) fn listed_profile(
        &self,
        view: &dyn View,
        call: &Call,
        profile: InstanceProfileRecord,
    ) -> InstanceProfile {
        let account = &call.caller.account;
        let role = (!profile.role.is_empty()).then(|| {
            let role =
                tables::role(view, account, &profile.role).expect("a role in an instance profile cannot be deleted");
            // AWS leaves out these two members here, as in the response of CreateRole.
            Role { description: None, max_session_duration: None, ..self.listed_role(call, role) }
        });
        InstanceProfile {
            arn: Some(self.profile_arn(account, &profile.path, &profile.name).to_string()),
            path: Some(profile.path),
            instance_profile_name: Some(profile.name),
            instance_profile_id: Some(profile.id),
            create_date: Some(timestamp(profile.created_at)),
            roles: role.into_iter().collect(),
            tags: vec![],
        }
    }
}

impl Command for SetProfileRoleCommand {
    const KIND: u32 = kind::IAM + 71;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut profile = find(view, &account, &self.profile)?;
        let name = EntityName::role(Some(self.role));
        let mut role = name.find(view, &account)?.into_role();
        if role.path.starts_with(SERVICE_ROLE_PATH) {
            return Err(IamError::ProtectedRole { role: role.name }.into());
        }

        if self.is_member {
            if !profile.role.is_empty() {
                let quota = "InstanceSessionsPerInstanceProfile".to_owned();
                return Err(IamError::QuotaExceeded { quota, max: 1 }.into());
            }
            profile.role.clone_from(&role.name);
            role.instance_profiles += 1;
        } else {
            if profile.role != role.name {
                return Err(name.no_such_entity().into());
            }
            profile.role.clear();
            role.instance_profiles -= 1;
        }

        let mut writes = Writes::new();
        put(&mut writes, &account, &profile);
        Entity::Role(role).put(&mut writes, &account);
        Ok(writes.into())
    }
}

impl Command for TagInstanceProfileCommand {
    const KIND: u32 = kind::IAM + 73;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut profile = find(view, &account, &self.name)?;
        match self.change.expect("a command changes something") {
            Change::Tag(TagList { tags }) => tags::add(&mut profile.tags, tags)?,
            Change::Untag(TagKeyList { keys }) => tags::remove(&mut profile.tags, &keys),
        }

        let mut writes = Writes::new();
        put(&mut writes, &account, &profile);
        Ok(writes.into())
    }
}
