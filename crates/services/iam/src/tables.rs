//! The records of this crate, and their row keys.

use crate::{IamError, aws_managed};
use crypto::RecordOwner;
use operation::{ResourceArn, ResourceType};
use state_machine::{
    AccountId, Arn, Key, KeyReader, Partition, Region, SealedRows, Table, View, Writes, cluster, get_message, scan_all,
};
use std::borrow::Cow;

/// The messages on disk and in the log.
#[allow(missing_docs)]
pub(crate) mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.iam.v1.rs"));
    include!(concat!(env!("OUT_DIR"), "/commands.rs"));
}

pub(crate) use state::{
    AccessKeyRecord, ChangeEntityCommand, ChangePolicyCommand, CreateCredentialCommand, CreateEntityCommand,
    CreatePolicyCommand, CreatePolicyVersionCommand, CreatedCredential, CreatedPolicyVersion, CredentialKind,
    CredentialRecord, DeleteCredentialCommand, DeleteEntityCommand, DeletePolicyCommand, EntityRecord, EntityRef,
    GroupRecord, InstanceProfileRecord, LastUse, LastUseRecord, MfaDeviceRecord, PolicyRecord, PolicySet,
    PolicyVersion, ProviderRecord, RecordUsesCommand, RenameUserCommand, RoleRecord, SessionClaims, SessionKind,
    SetCredentialStatusCommand, SetMembershipCommand, SetQuotaCommand, SetQuotaProfileCommand, TagKeyList, TagList,
    UserRecord,
};

pub(crate) use access::Tag;
pub(crate) use state_machine::account::AccountRecord;

pub use state::CredentialStatus;

/// The record format that this version writes.
pub(crate) const FORMAT: u32 = 1;

/// The row of an account.
pub(crate) fn account_key(account: &AccountId) -> Key {
    Key::of(Table::IamAccounts, account)
}

/// The row of an access key, with its status and sealed secret.
pub(crate) fn credential_key(account: &AccountId, access_key_id: &str) -> Key {
    Key::of(Table::IamCredentials, account).text(access_key_id)
}

/// The row of the cluster-wide index from an access key id to its account.
pub(crate) fn access_key_key(access_key_id: &str) -> Key {
    Key::cluster(Table::AccessKeys).text(access_key_id)
}

/// The row of a user, group, role or managed policy. Names are unique regardless of case.
pub(crate) fn named_key(table: Table, account: &AccountId, name: &str) -> Key {
    Key::of(table, account).text(&name.to_ascii_lowercase())
}

/// The user of this name.
pub(crate) fn user(view: &dyn View, account: &AccountId, name: &str) -> Option<UserRecord> {
    get_message(view, named_key(Table::IamUsers, account, name).as_bytes())
}

/// The group of this name.
pub(crate) fn group(view: &dyn View, account: &AccountId, name: &str) -> Option<GroupRecord> {
    get_message(view, named_key(Table::IamGroups, account, name).as_bytes())
}

/// The role of this name.
pub(crate) fn role(view: &dyn View, account: &AccountId, name: &str) -> Option<RoleRecord> {
    get_message(view, named_key(Table::IamRoles, account, name).as_bytes())
}

/// The customer managed policy of this name.
pub(crate) fn policy(view: &dyn View, account: &AccountId, name: &str) -> Option<PolicyRecord> {
    get_message(view, named_key(Table::IamPolicies, account, name).as_bytes())
}

/// The row of an OpenID Connect provider. `url` is without its scheme.
pub(crate) fn provider_key(account: &AccountId, url: &str) -> Key {
    Key::of(Table::IamProviders, account).text(url)
}

/// The account's OpenID Connect provider with this URL, given without its scheme.
pub(crate) fn provider(view: &dyn View, account: &AccountId, url: &str) -> Option<ProviderRecord> {
    get_message(view, provider_key(account, url).as_bytes())
}

/// Like [`policy`], for a name in a command.
///
/// # Errors
/// [`IamError::NoSuchEntity`] if the policy was deleted meanwhile.
pub(crate) fn own_policy(view: &dyn View, account: &AccountId, name: &str) -> Result<PolicyRecord, IamError> {
    let gone = || IamError::NoSuchEntity { kind: "policy".to_owned(), name: name.to_owned() };
    policy(view, account, name).ok_or_else(gone)
}

/// Writes the row of a customer managed policy.
pub(crate) fn put_policy(writes: &mut Writes, account: &AccountId, policy: &PolicyRecord) {
    writes.put_message(named_key(Table::IamPolicies, account, &policy.name), policy);
}

/// The managed policy with this ARN, if the account can use it: one of its own, or AWS's.
pub(crate) fn usable_policy(view: &dyn View, account: &AccountId, arn: &str) -> Option<Cow<'static, PolicyRecord>> {
    if let Some(policy) = aws_managed::find(arn) {
        return Some(Cow::Borrowed(policy));
    }
    own_policy_of(view, account, arn).map(Cow::Owned)
}

/// The account's own policy with this ARN.
fn own_policy_of(view: &dyn View, account: &AccountId, arn: &str) -> Option<PolicyRecord> {
    policy(view, account, arn.rsplit('/').next()?).filter(|policy| policy.arn == arn)
}

/// The document of a managed policy's default version.
pub(crate) fn managed_policy(view: &dyn View, arn: &str) -> Option<String> {
    let policy = match aws_managed::find(arn) {
        Some(policy) => Cow::Borrowed(policy),
        None => usable_policy(view, &arn.parse::<Arn>().ok()?.account().parse().ok()?, arn)?,
    };
    Some(policy.version(arn, policy.default_version).expect("a policy has its default version").document.clone())
}

/// How a managed policy is used. The letter is part of the row key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PolicyUse {
    User,
    Group,
    Role,
    UserBoundary,
    RoleBoundary,
}

impl PolicyUse {
    const ALL: [Self; 5] = [Self::User, Self::Group, Self::Role, Self::UserBoundary, Self::RoleBoundary];

    fn letter(self) -> &'static str {
        match self {
            Self::User => "u",
            Self::Group => "g",
            Self::Role => "r",
            Self::UserBoundary => "U",
            Self::RoleBoundary => "R",
        }
    }
}

/// The rows of all uses of a managed policy in the account.
pub(crate) fn policy_uses_key(account: &AccountId, policy_arn: &str) -> Key {
    Key::of(Table::IamPolicyUses, account).text(policy_arn)
}

/// The row of one use of a managed policy, by the user, group or role of this name.
pub(crate) fn policy_use_key(account: &AccountId, policy_arn: &str, policy_use: PolicyUse, name: &str) -> Key {
    policy_uses_key(account, policy_arn).text(policy_use.letter()).text(&name.to_ascii_lowercase())
}

/// All uses of a managed policy in the account, with the lower-case name of the user, group or role.
pub(crate) fn policy_uses(view: &dyn View, account: &AccountId, policy_arn: &str) -> Vec<(PolicyUse, String)> {
    let rows = scan_all(view, policy_uses_key(account, policy_arn).as_bytes());
    let read = |key: &[u8]| {
        let mut parts = KeyReader::new(key, Table::IamPolicyUses)?;
        let _account = parts.text()?;
        let _arn = parts.text()?;
        let letter = parts.text()?;
        let name = parts.text()?;
        Some((PolicyUse::ALL.into_iter().find(|policy_use| policy_use.letter() == letter)?, name))
    };
    rows.iter().map(|(key, _)| read(key).expect("a row of IamPolicyUses has a use and a name")).collect()
}

/// The members of a group.
pub(crate) fn members_key(account: &AccountId, group: &str) -> Key {
    named_key(Table::IamGroupMembers, account, group)
}

/// A member of a group.
pub(crate) fn member_key(account: &AccountId, group: &str, user: &str) -> Key {
    members_key(account, group).text(&user.to_ascii_lowercase())
}

/// The row of an MFA device.
pub(crate) fn mfa_device_key(account: &AccountId, serial_number: &str) -> Key {
    Key::of(Table::IamMfaDevices, account).text(serial_number)
}

/// The row with the last used code and the wrong codes of an MFA device.
pub(crate) fn mfa_use_key(account: &AccountId, serial_number: &str) -> Key {
    Key::of(Table::IamMfaUses, account).text(serial_number)
}

/// The last use of an access key or role, by its id.
pub(crate) fn last_use_key(account: &AccountId, id: &str) -> Key {
    Key::of(Table::IamLastUses, account).text(id)
}

/// Records that the user, group or role of this name uses a managed policy, which then cannot be deleted. Only the
/// proposer checks whether an AWS managed policy exists, because versions of this program know different ones.
///
/// # Errors
/// [`IamError::NoSuchPolicy`]
pub(crate) fn put_policy_use(
    view: &dyn View,
    writes: &mut Writes,
    account: &AccountId,
    policy_arn: &str,
    policy_use: PolicyUse,
    name: &str,
) -> Result<(), IamError> {
    if !aws_managed::is_arn(policy_arn) && own_policy_of(view, account, policy_arn).is_none() {
        return Err(IamError::NoSuchPolicy { arn: policy_arn.to_owned() });
    }
    writes.put(policy_use_key(account, policy_arn, policy_use, name), []);
    Ok(())
}

/// The ARN of a user, group, role or policy. `kind` is the prefix of the resource.
pub(crate) fn entity_arn(
    partition: &Partition,
    account: &AccountId,
    kind: ResourceType,
    path: &str,
    name: &str,
) -> ResourceArn {
    ResourceArn::global(kind, partition, account, &[path.strip_prefix('/').unwrap_or(path), name].concat())
}

/// The ARN of a user.
pub(crate) fn user_arn(partition: &Partition, account: &AccountId, user: &UserRecord) -> ResourceArn {
    entity_arn(partition, account, ResourceType::User, &user.path, &user.name)
}

/// The account's record.
pub(crate) fn account(view: &dyn View, account: &AccountId) -> Option<AccountRecord> {
    get_message(view, account_key(account).as_bytes())
}

/// When the account was created, in milliseconds since the Unix epoch. An account of a development cluster has no record until it
/// has an access key. It is as old as the cluster.
pub(crate) fn account_created_at(view: &dyn View, id: &AccountId) -> u64 {
    let born_at = || cluster::record(view).map_or(0, |cluster| cluster.born_at);
    account(view, id).map_or_else(born_at, |account| account.created_at)
}

/// An account's credential.
pub(crate) fn credential(view: &dyn View, account: &AccountId, access_key_id: &str) -> Option<CredentialRecord> {
    get_message(view, credential_key(account, access_key_id).as_bytes())
}

/// An account's credentials. Their number is limited on creation.
pub(crate) fn credentials(view: &dyn View, account: &AccountId) -> Vec<CredentialRecord> {
    let rows = scan_all(view, Key::of(Table::IamCredentials, account).as_bytes());
    let decode = |(_, value): (Vec<u8>, Vec<u8>)| {
        prost::Message::decode(value.as_slice()).expect("a row of IamCredentials is a credential's record")
    };
    rows.into_iter().map(decode).collect()
}

/// The credentials of the account's root user.
pub(crate) fn root_credentials(view: &dyn View, account: &AccountId) -> Vec<CredentialRecord> {
    let mut records = credentials(view, account);
    records.retain(|record| record.kind() == CredentialKind::Root);
    records
}

/// The account that an access key belongs to.
pub(crate) fn account_of(view: &dyn View, access_key_id: &str) -> Option<AccountId> {
    let record: AccessKeyRecord = get_message(view, access_key_key(access_key_id).as_bytes())?;
    Some(record.account.parse().expect("apply writes account ids of their form"))
}

/// The account and credential of an access key.
///
/// # Panics
/// If the two tables disagree. Each apply writes both.
pub(crate) fn find(view: &dyn View, access_key_id: &str) -> Option<(AccountId, CredentialRecord)> {
    let account = account_of(view, access_key_id)?;
    let record = credential(view, &account, access_key_id).expect("an access key's account has its credential");
    Some((account, record))
}

/// The rows of this crate that hold sealed records.
pub(crate) fn sealed_rows() -> SealedRows {
    let epochs = |row: &[u8]| crypto::record_epoch(&decode(row).sealed_secret).into_iter().collect();
    SealedRows { prefix: Key::cluster(Table::IamCredentials), epochs }
}

/// The sealed record in a row of [`sealed_rows`], with its owner.
pub(crate) fn sealed_records(_region: &Region, _key: &[u8], row: &[u8]) -> Vec<(RecordOwner, Vec<u8>)> {
    let CredentialRecord { account, access_key_id, sealed_secret, .. } = decode(row);
    vec![(RecordOwner::AccessKey { account, access_key_id }, sealed_secret)]
}

fn decode(row: &[u8]) -> CredentialRecord {
    prost::Message::decode(row).expect("a row of credentials is a credential")
}

#[cfg(test)]
mod tests {
    use super::*;
    use prost::Message as _;

    #[test]
    fn record_format_1_is_pinned() {
        let account = AccountRecord { format: FORMAT, created_at: 1_700_000_000_000, ..Default::default() };
        assert_eq!(hex::encode(account.encode_to_vec()), "08011080d095ffbc31");
        let key = AccessKeyRecord { format: FORMAT, account: "000000000000".to_owned() };
        assert_eq!(hex::encode(key.encode_to_vec()), "0801120c303030303030303030303030");
        let credential = CredentialRecord {
            format: FORMAT,
            access_key_id: "AKIA".to_owned(),
            account: "000000000000".to_owned(),
            kind: CredentialKind::Root.into(),
            status: CredentialStatus::Inactive.into(),
            created_at: 1_700_000_000_000,
            sealed_secret: vec![7; 3],
            user: String::new(),
        };
        assert_eq!(
            hex::encode(credential.encode_to_vec()),
            "08011204414b49411a0c303030303030303030303030200128023080d095ffbc313a03070707"
        );
    }

    #[test]
    fn keys_are_pinned() {
        let account: AccountId = "000000000000".parse().expect("account");
        assert_eq!(hex::encode(account_key(&account)), "103030303030303030303030300001");
        assert_eq!(hex::encode(credential_key(&account, "AKIA")), "113030303030303030303030300001414b49410001");
        assert_eq!(hex::encode(access_key_key("AKIA")), "04414b49410001");
    }
}
