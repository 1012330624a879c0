//! Deletes the rows of a closed account.
//!
//! The leader finds the rows, and proposes their keys in batches. Apply checks that each is the account's. No position
//! is stored: a new leader starts over, and finds what is left.

use crate::base::limits::{ERASED_BYTES_MAX, ERASED_KEYS_MAX, ERASED_ROWS_MAX, ERASURE_READ_ROWS};
use crate::base::messages::v1::EraseAccountRows;
use crate::state::closure::{Closure, Stage};
use crate::tasks::identities::accounts::rates;
use state_machine::{AccountId, Applied, Command, Key, KeyReader, Overlay, Refusal, Table, Timestamp, View, Writes};
use state_machine::{Purpose, account, event_log, feature_level, kind, ownership};
use std::collections::VecDeque;

/// The tables that are emptied before all others, in this order. Other accounts and background jobs read between two
/// batches, and rely on finding the row that another one refers to.
const FIRST: &[Table] = &[
    // Work that would write new rows.
    Table::Due,
    Table::EventRules,
    Table::Alarms,
    Table::Trails,
    Table::Stacks,
    // Indexes.
    Table::AccessKeys,
    Table::AccountAliases,
    Table::IamGroupMembers,
    Table::IamPolicyUses,
    Table::KmsRetirableGrants,
    Table::KmsGrantees,
    Table::KmsKeyAliases,
    Table::SsmParameterPolicies,
    Table::SharesReceived,
    Table::SharedResources,
    Table::ShareTokens,
    Table::SnsSubscribers,
    Table::AuthorityNames,
    Table::AcmeNames,
    Table::AnchorCrls,
    // Identities, before their roles, groups and policies.
    Table::IamCredentials,
    Table::IamSignInProviders,
    Table::IamInstanceProfiles,
    Table::IamMfaDevices,
    Table::IamUsers,
    // Resources, before their parts and their keys. A CA without its revocations would report them as good.
    Table::AcmeEndpoints,
    Table::AcmCertificates,
    Table::Authorities,
    Table::IssuedCertificates,
    Table::CertificateExpiries,
    Table::Secrets,
    Table::SsmParameters,
    Table::KmsGrants,
    Table::KmsAliases,
    Table::KmsKeys,
];

/// One pass over all tables.
pub(super) struct Pass {
    account: AccountId,
    ranges: VecDeque<Range>,
    /// Where the first range continues.
    from: Vec<u8>,
}

struct Range {
    prefix: Key,
    /// True for the rows that name the owners of ACME endpoints. The endpoints' other names are found through them.
    has_endpoint_owners: bool,
}

impl Pass {
    /// A cluster that `copies_identities` leaves them to its home, or it would hold the account.
    pub(super) fn new(account: &AccountId, copies_identities: bool) -> Self {
        let others = Table::ALL.iter().filter(|table| !FIRST.contains(table));
        let tables = FIRST.iter().chain(others).filter(|table| !(copies_identities && iam::is_copied(**table)));
        let owned = tables.filter_map(|table| ownership::prefix(*table, account));
        let prefixes = owned.chain(settings(account)).chain([Key::cluster(Table::Events)]);

        let mut ranges: VecDeque<_> = prefixes.map(|prefix| Range { prefix, has_endpoint_owners: false }).collect();
        ranges.push_back(Range { prefix: Key::cluster(Table::AcmeNames), has_endpoint_owners: true });
        Self { account: account.clone(), ranges, from: Vec::new() }
    }

    /// The next rows, all of one table. `None` at the end of the pass. It can read whole tables.
    pub(super) fn next_batch(&mut self, view: &dyn View) -> Option<EraseAccountRows> {
        while !self.ranges.is_empty() {
            let keys = self.read_range(view);
            if !keys.is_empty() {
                return Some(EraseAccountRows { account: self.account.to_string(), keys });
            }
        }
        None
    }

    /// Reads until a batch is full or the first range ends.
    fn read_range(&mut self, view: &dyn View) -> Vec<Vec<u8>> {
        let range = &self.ranges[0];
        let has_keys = Table::of_row(range.prefix.as_bytes()) == Some(Table::KmsKeys);
        let rows_max = if has_keys { ERASED_KEYS_MAX } else { ERASED_ROWS_MAX };

        let mut keys = Vec::new();
        let mut bytes = 0;
        while let rows = view.scan(range.prefix.as_bytes(), &self.from, ERASURE_READ_ROWS)
            && !rows.is_empty()
        {
            for (key, value) in rows {
                self.from = [key.as_slice(), &[0]].concat(); // the smallest key after it
                let is_in_range = ownership::is_endpoint_owner(&key) == range.has_endpoint_owners;
                if is_in_range && goes_with(view, &self.account, &key, &value) {
                    bytes += key.len() + value.len();
                    keys.push(key);
                }
                if keys.len() == rows_max || bytes >= ERASED_BYTES_MAX {
                    return keys;
                }
            }
        }

        self.ranges.pop_front();
        self.from.clear();
        keys
    }
}

/// The prefixes of the quotas and rates that an operator has set.
fn settings(account: &AccountId) -> [Key; 2] {
    [Key::of(Table::QuotaLimits, account), rates::rows().text(account.as_str())]
}

/// True if closing the account erases this row.
fn goes_with(view: &dyn View, account: &AccountId, key: &[u8], value: &[u8]) -> bool {
    let is_owned = || ownership::account(view, key, value).as_ref() == Some(account);
    match Table::of_row(key) {
        // The account's record keeps its number from being used again, and rejects its old sessions.
        Some(Table::IamAccounts) => false,
        Some(Table::Due) => is_owned() && due_kind(key) != Some(kms::closure::REPORT_KIND.into()),
        Some(Table::Events) => event_log::has_content_of(account, key, value),
        Some(Table::QuotaLimits) => settings(account).iter().any(|prefix| key.starts_with(prefix.as_bytes())),
        // Its subscriptions to the topics of others end too.
        Some(table @ Table::SnsSubscribers) => is_owned() || key.starts_with(Key::of(table, account).as_bytes()),
        _ => is_owned(),
    }
}

fn due_kind(key: &[u8]) -> Option<u64> {
    let mut parts = KeyReader::new(key, Table::Due)?;
    let _due_at = parts.number()?;
    parts.number()
}

impl Command for EraseAccountRows {
    const KIND: u32 = kind::ACCOUNTS + 32;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        if Closure::read(view, &account, at).stage != Stage::Deleting {
            return Err(account::rejection("the account is not being deleted"));
        }

        // Each row sees the counters as the previous one has left them.
        let mut tables = Overlay::new(view);
        let mut all_writes = Writes::new();
        for key in &self.keys {
            let Some(value) = tables.get(key).filter(|value| goes_with(view, &account, key, value)) else { continue };
            let writes = erase(&tables, at, &account, key, &value);
            tables.push(writes.clone());
            all_writes.extend(writes);
        }
        Ok(all_writes.into())
    }
}

/// Erases one row, and updates what refers to it from outside of the account.
fn erase(view: &dyn View, at: Timestamp, account: &AccountId, key: &[u8], value: &[u8]) -> Writes {
    let mut writes = Writes::new();
    match Table::of_row(key) {
        Some(Table::Events) => event_log::blank(view, &mut writes, key, value),
        Some(Table::KmsKeys) => kms::closure::erase_key(view, &mut writes, at, account, value),
        Some(Table::Secrets) => secretsmanager::closure::erase_row(view, &mut writes, at, account, key),
        Some(Table::SnsSubscribers) => sns::erase_subscription(view, &mut writes, key),
        Some(Table::Stacks) => cloudformation::erase_stack_record(view, &mut writes, at, key),
        _ => writes.delete(key),
    }
    writes
}
