//! The tables that a merge compares. Apply keeps the originals of their rows, so a further table needs a feature level.

use operation::Permission;
use state_machine::{AccountId, KeyReader, Row, Table, Timestamp, View, Writes, forks};

/// A table whose rows begin with an account.
pub(crate) struct Tracked {
    pub(crate) table: Table,
    /// What a row is, for people.
    pub(crate) noun: &'static str,
    /// The part after the account, if the table also has rows of indexes.
    label: Option<&'static str>,
    pub(crate) meaning: Meaning,
}

/// What the rows mean for access.
pub(crate) enum Meaning {
    /// Their service lists what each permits.
    Permissions(fn(&dyn View, &AccountId, &Row) -> Vec<Permission>),
    /// Any change or deletion can be a revocation.
    Access,
    /// Any new or changed row is a revocation.
    Revocations,
    /// A change is no revocation by itself.
    Plain,
}

use Meaning::{Access, Permissions, Plain, Revocations};

/// Keys come before grants, because the revocation of a grant changes the row of its key.
pub(crate) static TRACKED: [Tracked; 23] = [
    table(Table::KmsKeys, "key", Some("key"), Permissions(kms::row_permissions::of_key)),
    table(Table::KmsGrants, "grant", None, Permissions(kms::row_permissions::of_grant)),
    table(Table::KmsAliases, "alias", None, Plain),
    table(Table::KmsKeyStores, "custom key store", None, Plain),
    table(Table::IamCredentials, "access key", None, Permissions(iam::row_permissions::of_credential)),
    table(Table::IamUsers, "user", None, Permissions(iam::row_permissions::of_user)),
    table(Table::IamGroups, "group", None, Permissions(iam::row_permissions::of_group)),
    table(Table::IamRoles, "role", None, Permissions(iam::row_permissions::of_role)),
    table(Table::IamPolicies, "managed policy", None, Permissions(iam::row_permissions::of_policy)),
    table(Table::IamProviders, "identity provider", None, Access),
    table(Table::IamSignInProviders, "sign-in provider", None, Access),
    table(Table::IamRevocations, "revoked sessions of", None, Revocations),
    table(Table::Secrets, "secret", Some("name"), Permissions(secretsmanager::row_permissions::of_secret)),
    table(Table::SsmParameters, "parameter", Some("name"), Permissions(ssm::row_permissions::of_parameter)),
    table(Table::Authorities, "CA", None, Permissions(acmpca::merge::permissions)),
    table(Table::AcmKeys, "key of certificate", None, Plain),
    table(Table::Shares, "resource share", None, Access),
    table(Table::ShareResources, "shared resource", None, Access),
    table(Table::ShareRecipients, "principal of share", None, Access),
    table(Table::TrustResources, "Roles Anywhere", None, Access),
    table(Table::AnchorCrls, "revocation list", None, Revocations),
    table(Table::SnsTopics, "topic", None, Access),
    table(Table::EventBuses, "event bus", None, Access),
];

const fn table(table: Table, noun: &'static str, label: Option<&'static str>, meaning: Meaning) -> Tracked {
    Tracked { table, noun, label, meaning }
}

impl Tracked {
    /// The account and the name in the key of a row. `None` for a row of an index, or of another table.
    pub(crate) fn parse(&self, row: &[u8]) -> Option<(AccountId, String)> {
        let mut reader = KeyReader::new(row, self.table)?;
        let account = reader.text()?.parse().ok()?;
        if self.label.is_some_and(|label| reader.text().as_deref() != Some(label)) {
            return None;
        }
        Some((account, std::iter::from_fn(|| reader.text()).collect::<Vec<_>>().join(" ")))
    }
}

/// Runs on the writes of every command. After a fork, stores the hash that a tracked row had before its first change.
pub fn keep_originals(view: &dyn View, _at: Timestamp, writes: &mut Writes) {
    let rows = writes.as_slice().iter().map(|write| write.key());
    let tracked = rows.filter(|row| TRACKED.iter().any(|table| table.parse(row).is_some()));
    let tracked: Vec<_> = tracked.map(<[u8]>::to_vec).collect();
    if !tracked.is_empty() {
        forks::keep_originals(view, writes, &tracked, hash);
    }
}

/// The hash of a row's value; empty if there is no row.
pub(crate) fn hash(value: Option<&[u8]>) -> Vec<u8> {
    value.map(|value| crypto::sha256(value).to_vec()).unwrap_or_default()
}
