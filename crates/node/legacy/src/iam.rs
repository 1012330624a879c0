//! Legacy commands for access keys and quotas.

use crate::messages::iam::{
    AccessKeyRecord, CreateCredentialCommand, CredentialKind, CredentialRecord, CredentialStatus,
    DeleteCredentialCommand, SetCredentialStatusCommand, SetQuotaCommand, SetQuotaProfileCommand,
};
use crate::transaction::{FORMAT, Transaction, ensure, refusal};
use access::quota::{self, Profile, Quota};
use state_machine::account::AccountRecord;
use state_machine::{AccountId, Key, Refusal, Table, access_version, scan_lazily};

// Rejections.
const ACCESS_KEY_EXISTS: u32 = 1;
const NO_SUCH_ACCESS_KEY: u32 = 2;
const ACCESS_KEYS_LIMIT: u32 = 3;
const MALFORMED: u32 = 4;

/// Maximum number of access keys of an account.
const ACCESS_KEYS_MAX: usize = 2;

pub(crate) fn create_credential(tx: &mut Transaction<'_>, command: CreateCredentialCommand) -> Result<(), Refusal> {
    let account = account(&command.account)?;
    if tx.view.get(owner_row(&command.access_key_id).as_bytes()).is_some() {
        return Err(Refusal::new(ACCESS_KEY_EXISTS, [command.access_key_id]));
    }
    if scan_lazily(tx.view, Key::of(Table::IamCredentials, &account)).count() >= ACCESS_KEYS_MAX {
        return Err(Refusal::new(ACCESS_KEYS_LIMIT, [ACCESS_KEYS_MAX.to_string()]));
    }

    // The first access key creates its account.
    let account_row = Key::of(Table::IamAccounts, &account);
    if tx.view.get(account_row.as_bytes()).is_none() {
        tx.writes.put_message(account_row, &AccountRecord { format: FORMAT, created_at: tx.at, ..Default::default() });
    }

    let owner = AccessKeyRecord { format: FORMAT, account: account.to_string() };
    tx.writes.put_message(owner_row(&command.access_key_id), &owner);
    let record = CredentialRecord {
        format: FORMAT,
        access_key_id: command.access_key_id,
        account: command.account,
        kind: CredentialKind::Root.into(),
        status: CredentialStatus::Active.into(),
        created_at: tx.at,
        sealed_secret: command.sealed_secret,
        ..Default::default()
    };
    tx.writes.put_message(credential_row(&account, &record.access_key_id), &record);
    access_version::raise(tx.view, &mut tx.writes, &account);
    Ok(())
}

pub(crate) fn set_credential_status(
    tx: &mut Transaction<'_>,
    command: SetCredentialStatusCommand,
) -> Result<(), Refusal> {
    ensure(command.status() != CredentialStatus::Unspecified, MALFORMED)?;
    let (account, mut record) = find(tx, &command.account, &command.access_key_id)?;
    if record.status() != command.status() {
        record.set_status(command.status());
        tx.writes.put_message(credential_row(&account, &command.access_key_id), &record);
        tx.writes.evict(record.sealed_secret);
        access_version::raise(tx.view, &mut tx.writes, &account);
    }
    Ok(())
}

pub(crate) fn delete_credential(tx: &mut Transaction<'_>, command: DeleteCredentialCommand) -> Result<(), Refusal> {
    let (account, record) = find(tx, &command.account, &command.access_key_id)?;
    tx.writes.delete(credential_row(&account, &command.access_key_id));
    tx.writes.delete(owner_row(&command.access_key_id));
    tx.writes.evict(record.sealed_secret);
    access_version::raise(tx.view, &mut tx.writes, &account);
    Ok(())
}

pub(crate) fn set_quota(tx: &mut Transaction<'_>, command: SetQuotaCommand) -> Result<(), Refusal> {
    let account = account(&command.account)?;
    let quota = Quota::numbered(command.quota).ok_or_else(|| refusal(MALFORMED))?;
    ensure(command.limit.is_none_or(|limit| quota.check_limit(limit).is_ok()), MALFORMED)?;
    quota::set_limit(&mut tx.writes, &account, quota, command.limit);
    Ok(())
}

pub(crate) fn set_quota_profile(tx: &mut Transaction<'_>, command: SetQuotaProfileCommand) -> Result<(), Refusal> {
    let profile = Profile::numbered(command.profile).ok_or_else(|| refusal(MALFORMED))?;
    quota::set_profile(&mut tx.writes, profile);
    Ok(())
}

fn find(tx: &Transaction<'_>, owner: &str, access_key_id: &str) -> Result<(AccountId, CredentialRecord), Refusal> {
    let account = account(owner)?;
    let record = tx.get(&credential_row(&account, access_key_id));
    Ok((account, record.ok_or_else(|| Refusal::new(NO_SUCH_ACCESS_KEY, [access_key_id.to_owned()]))?))
}

fn account(account: &str) -> Result<AccountId, Refusal> {
    account.parse().map_err(|_| refusal(MALFORMED))
}

fn credential_row(account: &AccountId, access_key_id: &str) -> Key {
    Key::of(Table::IamCredentials, account).text(access_key_id)
}

/// The index row from an access key id to its account.
fn owner_row(access_key_id: &str) -> Key {
    Key::cluster(Table::AccessKeys).text(access_key_id)
}
