//! The copied rows: all rows of an account in the tables of identities. Each cluster records the last uses itself.

use crate::tables::state::{
    AccountAliasRecord, IdentityRow, PasswordPolicyRecord, RevocationRecord, SignInProviderRecord,
};
use crate::tables::{
    AccountRecord, CredentialRecord, GroupRecord, InstanceProfileRecord, MfaDeviceRecord, PolicyRecord, ProviderRecord,
    RoleRecord, UserRecord, credential_key, mfa_device_key,
};
use prost::Message;
use proto::iam::v1::PasswordPolicy;
use state_machine::{AccountId, Key, KeyReader, Table, View, scan_lazily};
use std::collections::BTreeSet;

/// The copied tables. The cluster-wide indexes of access keys and aliases are derived from them.
const TABLES: [Table; 15] = [
    Table::IamAccounts,
    Table::IamCredentials,
    Table::IamUsers,
    Table::IamGroups,
    Table::IamGroupMembers,
    Table::IamRoles,
    Table::IamPolicies,
    Table::IamPolicyUses,
    Table::IamProviders,
    Table::IamInstanceProfiles,
    Table::IamAccountAliases,
    Table::IamPasswordPolicies,
    Table::IamMfaDevices,
    Table::IamSignInProviders,
    Table::IamRevocations,
];

/// The sealed secret in a row: a secret access key, the seed of an MFA device, or the client secret for a sign-in provider.
pub(super) struct RowSecret {
    /// The access key id or serial number, which the secret is sealed for.
    pub id: String,
    pub sealed: Vec<u8>,
}

/// The table of a copied row; `None` for other rows.
pub(super) fn table(key: &[u8]) -> Option<Table> {
    TABLES.into_iter().find(|table| key.first() == Some(&(*table as u8)))
}

/// True for a table that a copy gets from its home, or derives from such a table.
pub fn is_copied(table: Table) -> bool {
    TABLES.contains(&table) || matches!(table, Table::AccessKeys | Table::AccountAliases)
}

/// True for a row that only repeats what the row of a user, group or role says.
pub(super) fn is_index(key: &[u8]) -> bool {
    matches!(table(key), Some(Table::IamGroupMembers | Table::IamPolicyUses))
}

/// The account of a copied row.
pub(super) fn owner(key: &[u8]) -> Option<AccountId> {
    KeyReader::new(key, table(key)?)?.text()?.parse().ok()
}

/// All rows of an account, read as the iterator needs them: together they can have hundreds of megabytes.
pub(super) fn of_account(view: &dyn View, account: &AccountId) -> impl Iterator<Item = IdentityRow> {
    let rows = TABLES.into_iter().flat_map(move |table| scan_lazily(view, Key::of(table, account)));
    rows.map(|(key, value)| IdentityRow { key, value })
}

/// The accounts with identities. Reads one row per account and table.
pub(super) fn accounts(view: &dyn View) -> BTreeSet<AccountId> {
    let mut accounts = BTreeSet::new();
    for table in TABLES {
        let mut from = Vec::new();
        while let Some((key, _)) = view.scan(Key::cluster(table).as_bytes(), &from, 1).pop() {
            let account = owner(&key).expect("a row of identities is under its account");
            from = Key::of(table, &account).into();
            *from.last_mut().expect("a key has bytes") += 1; // the first key after the account's rows
            accounts.insert(account);
        }
    }
    accounts
}

impl IdentityRow {
    /// The access key in the row, if there is one.
    pub(super) fn credential(&self) -> Option<CredentialRecord> {
        let is_credential = table(&self.key) == Some(Table::IamCredentials);
        is_credential.then(|| CredentialRecord::decode(&*self.value).expect("a row of credentials is a credential"))
    }

    /// The MFA device in the row, if there is one.
    fn device(&self) -> Option<MfaDeviceRecord> {
        let is_device = table(&self.key) == Some(Table::IamMfaDevices);
        is_device.then(|| MfaDeviceRecord::decode(&*self.value).expect("a row of MFA devices is a device"))
    }

    /// The settings of a sign-in provider in the row, if they have a client secret.
    fn confidential_client(&self) -> Option<SignInProviderRecord> {
        let is_provider = table(&self.key) == Some(Table::IamSignInProviders);
        let settings = is_provider.then(|| SignInProviderRecord::decode(&*self.value).expect("the row was checked"));
        settings.filter(|settings| !settings.sealed_secret.is_empty())
    }

    /// The sealed secret in the row, if there is one.
    pub(super) fn secret(&self) -> Option<RowSecret> {
        if let Some(client) = self.confidential_client() {
            return Some(RowSecret { id: client.secret_id, sealed: client.sealed_secret });
        }
        if let Some(key) = self.credential() {
            return Some(RowSecret { id: key.access_key_id, sealed: key.sealed_secret });
        }
        self.device().map(|device| RowSecret { id: device.serial_number, sealed: device.sealed_seed })
    }

    /// The value with another sealed secret. `None` if the row has no secret.
    pub(super) fn value_with(&self, sealed: Vec<u8>) -> Option<Vec<u8>> {
        if let Some(client) = self.confidential_client() {
            return Some(SignInProviderRecord { sealed_secret: sealed, ..client }.encode_to_vec());
        }
        if let Some(key) = self.credential() {
            return Some(CredentialRecord { sealed_secret: sealed, ..key }.encode_to_vec());
        }
        self.device().map(|device| MfaDeviceRecord { sealed_seed: sealed, ..device }.encode_to_vec())
    }

    /// SHA-256 of the row without a sealed secret: each cluster seals a secret differently, and the secret of an access
    /// key or MFA device never changes.
    pub(super) fn hash(&self) -> Vec<u8> {
        let value = self.value_with(Vec::new());
        let length = (self.key.len() as u64).to_be_bytes();
        crypto::sha256(&[&length[..], &self.key, value.as_deref().unwrap_or(&self.value)].concat()).to_vec()
    }

    /// True if the row belongs to the account and is valid for its table. Operations rely on this.
    pub(super) fn is_of(&self, account: &AccountId) -> bool {
        if owner(&self.key).as_ref() != Some(account) {
            return false;
        }
        match table(&self.key) {
            Some(Table::IamAccounts) => self.is::<AccountRecord>(),
            Some(Table::IamCredentials) => CredentialRecord::decode(&*self.value).is_ok_and(|record| {
                record.account == account.as_str()
                    && self.key == credential_key(account, &record.access_key_id).as_bytes()
            }),
            Some(Table::IamUsers) => self.is::<UserRecord>(),
            Some(Table::IamGroups) => self.is::<GroupRecord>(),
            Some(Table::IamRoles) => self.is::<RoleRecord>(),
            Some(Table::IamPolicies) => self.is::<PolicyRecord>(),
            Some(Table::IamProviders) => self.is::<ProviderRecord>(),
            Some(Table::IamInstanceProfiles) => self.is::<InstanceProfileRecord>(),
            Some(Table::IamAccountAliases) => self.is::<AccountAliasRecord>(),
            Some(Table::IamPasswordPolicies) => PasswordPolicyRecord::decode(&*self.value)
                .is_ok_and(|record| PasswordPolicy::decode(&*record.policy).is_ok()),
            Some(Table::IamMfaDevices) => MfaDeviceRecord::decode(&*self.value)
                .is_ok_and(|device| self.key == mfa_device_key(account, &device.serial_number).as_bytes()),
            Some(Table::IamSignInProviders) => self.is::<SignInProviderRecord>(),
            Some(Table::IamRevocations) => self.is::<RevocationRecord>(),
            // The value is the member's name.
            Some(Table::IamGroupMembers) => std::str::from_utf8(&self.value).is_ok(),
            Some(Table::IamPolicyUses) => self.value.is_empty(),
            _ => false,
        }
    }

    /// True if the value decodes as an `M`.
    fn is<M: Message + Default>(&self) -> bool {
        M::decode(&*self.value).is_ok()
    }
}
