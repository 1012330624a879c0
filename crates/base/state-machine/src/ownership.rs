//! The account that each row belongs to. [`crate::stored_bytes`] counts by it, and closing an account deletes by it.
//!
//! An index row belongs to the account of the resource that it points to, even under another account's prefix. So no account can add
//! bytes to another without that one's permission.
//!
//! Stored counts depend on this file. To give existing rows another owner needs a feature level, and a new count.

use crate::shredding::DeletedKey;
use crate::{AccountId, Arn, Key, KeyReader, Table, View, due};
use prost::Message as _;

/// Where the rows of a table name their account.
#[derive(Clone, Copy)]
enum Layout {
    /// In the first part of the key. A row without one is the cluster's.
    Prefix,
    /// Elsewhere in the key or the value.
    Inside(FindAccount),
    /// As `Inside`, for what the cluster has to remember about a resource. The rows expire, and nobody can delete them earlier.
    Retained(FindAccount),
    /// Only through their ACME endpoint. They are not counted: there are at most three small ones for each counted record.
    AcmeName,
    /// They belong to no account.
    Cluster,
}

/// Takes the key and the value of a row.
type FindAccount = fn(&[u8], &[u8]) -> Option<AccountId>;

fn layout(table: Table) -> Layout {
    use Table::*;

    match table {
        IamAccounts | IamCredentials | IamUsers | IamGroups | IamGroupMembers | IamRoles | IamPolicies
        | IamPolicyUses | IamProviders | IamLastUses | IamInstanceProfiles | IamAccountAliases
        | IamCredentialReports | IamPasswordPolicies | IamMfaDevices | IamMfaUses | IamSignInProviders
        | IamRevocations | IamPeople => Layout::Prefix,
        KmsKeys | KmsMaterial | KmsAliases | KmsKeyAliases | KmsGrants | KmsGrantees | KmsKeyStores | KmsStoredKeys
        | KmsKeyUses | KmsForkedMaterial => Layout::Prefix,
        SsmParameters | SsmParameterVersions | SsmServiceSettings | SsmParameterPolicies => Layout::Prefix,
        Secrets | SecretVersions => Layout::Prefix,
        Shares | SharedResources | ShareResources | ShareRecipients | ShareTokens => Layout::Prefix,
        Authorities | IssuedCertificates | RevokedCertificates | AuthorityTokens | AuditReports | CertificateCounts => {
            Layout::Prefix
        }
        AcmCertificates | AcmKeys | AcmRequests | AcmAccounts | AcmeEndpoints | AcmeRecords => Layout::Prefix,
        Trails | TrailDeliveries => Layout::Prefix,
        EventBuses | EventRules | EventTargets | UndeliveredEvents | EventsRouted => Layout::Prefix,
        SnsTopics | SnsSubscriptions | SnsLastMessages | SnsTopicCounts | SnsProgress => Layout::Prefix,
        Metrics | MetricPoints | MetricCounts | Alarms | AlarmHistory => Layout::Prefix,
        TrustResources | AnchorCrls | AnchoredKeys => Layout::Prefix,
        Stacks | StackNames | StackKeys | StackParts | StackExports | StackImports => Layout::Prefix,
        QuotaUse | ParkedDue => Layout::Prefix,

        AccessKeys | KeyDirectory | AccountAliases | AuthorityNames => Layout::Inside(|_, value| in_directory(value)),
        // After the receiver or the subscriber.
        SharesReceived | SnsSubscribers => Layout::Inside(|key, _| in_text_part(key, 1)),
        // After the retiring account, its principal and the grant.
        KmsRetirableGrants => Layout::Inside(|key, _| in_text_part(key, 3)),
        CertificateExpiries => Layout::Inside(|key, _| of_certificate_expiry(key)),
        Due => Layout::Inside(|key, _| due::account_of_row(key)),
        AcmeNames => Layout::AcmeName,

        DeletedKeys => Layout::Retained(|_, value| of_deleted_material(value)),
        OriginalRows => Layout::Retained(|key, _| of_original_row(key)),

        // Queues with limits of their own. Each drops the oldest rows of the account that fills it.
        Events | EventShares | Requests | PinnedRequests => Layout::Cluster,
        // What the cluster and its operator note about accounts.
        AccessVersions | QuotaLimits | TableSizes | StoredBytes | AccountClosures => Layout::Cluster,
        IdentityChanges | IdentityCopies | CopiedIdentities => Layout::Cluster,
        // The cluster's own state. A table that backups leave out must be here, or a restore would have wrong counts.
        Settings | Nodes | JoinTokens | AuditTrails | Backups | InheritedBackups | MembershipKeys | AcmIssuers
        | TrailKeys | SnsSigner | AlarmConfigurations | SharesMacKeys => Layout::Cluster,
    }
}

/// The prefix of all rows in a table that go with the account. Filter them by [`account`]. `None` if the table has none.
pub fn prefix(table: Table, account: &AccountId) -> Option<Key> {
    match layout(table) {
        Layout::Prefix => Some(Key::of(table, account)),
        Layout::Inside(_) | Layout::AcmeName => Some(Key::cluster(table)),
        Layout::Retained(_) | Layout::Cluster => None,
    }
}

/// The account of a row. `None` for a row of the cluster.
pub fn account(view: &dyn View, key: &[u8], value: &[u8]) -> Option<AccountId> {
    match layout(Table::of_row(key)?) {
        Layout::AcmeName => in_prefix(key).or_else(|| in_directory(&view.get(endpoint_owner_row(key)?.as_bytes())?)),
        _ => counted_for(key, value),
    }
}

/// True for the row through which [`account`] finds the account of an ACME endpoint's other names.
pub fn is_endpoint_owner(key: &[u8]) -> bool {
    endpoint_owner_row(key).is_some_and(|row| row.as_bytes() == key)
}

/// The account whose bytes include a row. It depends on no other row, so a count stays right whatever is deleted first.
pub(crate) fn counted_for(key: &[u8], value: &[u8]) -> Option<AccountId> {
    match layout(Table::of_row(key)?) {
        Layout::Prefix => in_prefix(key),
        Layout::Inside(find) | Layout::Retained(find) => find(key, value),
        Layout::AcmeName | Layout::Cluster => None,
    }
}

/// The account and the bytes of a stored row. `None` if it does not exist, or counts for no account.
pub(crate) fn stored(view: &dyn View, key: &[u8]) -> Option<(AccountId, usize)> {
    if let Layout::Prefix = layout(Table::of_row(key)?) {
        return Some((in_prefix(key)?, key.len() + view.value_len(key)?));
    }
    let value = view.get(key)?;
    Some((counted_for(key, &value)?, key.len() + value.len()))
}

/// True if rows of the table can count for an account.
pub(crate) fn is_counted(table: Table) -> bool {
    !matches!(layout(table), Layout::AcmeName | Layout::Cluster)
}

/// True for a row that its account cannot delete.
pub(crate) fn is_retained(key: &[u8]) -> bool {
    matches!(Table::of_row(key).map(layout), Some(Layout::Retained(_)))
}

/// The account with which [`Key::of`] has begun a key. Every write passes here, so it allocates nothing.
pub(crate) fn in_prefix(key: &[u8]) -> Option<AccountId> {
    let (digits, rest) = key.get(1..)?.split_first_chunk()?;
    AccountId::from_digits(*digits).filter(|_| rest.starts_with(&crate::key::END_OF_PART))
}

fn in_text_part(key: &[u8], index: usize) -> Option<AccountId> {
    let mut reader = KeyReader::new(key, Table::of_row(key)?)?;
    std::iter::from_fn(|| reader.text()).nth(index)?.parse().ok()
}

/// What the records of all cluster-wide directories have in common.
#[derive(Clone, PartialEq, prost::Message)]
struct DirectoryRecord {
    #[prost(string, tag = "2")]
    account: String,
}

fn in_directory(value: &[u8]) -> Option<AccountId> {
    DirectoryRecord::decode(value).ok()?.account.parse().ok()
}

fn of_certificate_expiry(key: &[u8]) -> Option<AccountId> {
    let mut reader = KeyReader::new(key, Table::CertificateExpiries)?;
    let _queue = reader.number()?;
    let _expires_at = reader.number()?;
    reader.text()?.parse().ok()
}

/// Imported material can be deleted any number of times. A whole key waits for days, which limits the number of its rows.
fn of_deleted_material(value: &[u8]) -> Option<AccountId> {
    let deleted = DeletedKey::decode(value).ok().filter(|deleted| deleted.is_material)?;
    deleted.arn.parse::<Arn>().ok()?.account().parse().ok()
}

fn of_original_row(key: &[u8]) -> Option<AccountId> {
    let mut reader = KeyReader::new(key, Table::OriginalRows)?;
    let _fork = reader.number()?;
    let row = reader.bytes()?;
    let is_under_account = matches!(layout(Table::of_row(&row)?), Layout::Prefix);
    in_prefix(&row).filter(|_| is_under_account)
}

fn endpoint_owner_row(key: &[u8]) -> Option<Key> {
    let endpoint_id = KeyReader::new(key, Table::AcmeNames)?.text()?;
    Some(Key::cluster(Table::AcmeNames).text(&endpoint_id).text("owner"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Writes;
    use crate::testing::Tables;

    const OWNER: &str = "111122223333";
    const OTHER: &str = "444455556666";

    #[test]
    fn a_row_belongs_to_the_account_of_its_resource() {
        let key = |table, parts: &[&str]| parts.iter().fold(Key::cluster(table), |key, part| key.text(part));
        let directory = DirectoryRecord { account: OWNER.to_owned() }.encode_to_vec();
        let mut writes = Writes::new();
        writes.put(key(Table::AcmeNames, &["endpoint", "owner"]), directory.clone());
        let mut tables = Tables::default();
        tables.commit(&writes);

        let secret = key(Table::Secrets, &[OWNER, "name"]);
        for (row, expected) in [
            (Key::cluster(Table::OriginalRows).number(0).bytes(secret.as_bytes()), Some(OWNER)),
            (secret, Some(OWNER)),
            (key(Table::AccountAliases, &[OTHER]), Some(OWNER)),
            (key(Table::SharesReceived, &[OTHER, OWNER, "share"]), Some(OWNER)),
            (key(Table::KmsRetirableGrants, &[OTHER, "principal", "grant", OWNER, "key"]), Some(OWNER)),
            (Key::cluster(Table::CertificateExpiries).number(1).number(9).text(OWNER), Some(OWNER)),
            (key(Table::AcmeNames, &["endpoint", "key", "thumbprint"]), Some(OWNER)),
            (Key::cluster(Table::CertificateExpiries).number(0), None),
            (key(Table::MetricCounts, &[]), None),
            (key(Table::QuotaLimits, &[OWNER]), None),
        ] {
            let owner = account(&tables, row.as_bytes(), &directory);
            assert_eq!(owner.as_ref().map(AccountId::as_str), expected, "{row:?}");
        }
    }
}
