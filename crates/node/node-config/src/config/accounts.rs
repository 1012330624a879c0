//! The option `accounts`, which limits a webhook, function or bucket of the configuration to some accounts.

use super::Config;
use super::value::{ConfigError, invalid_value};
use state_machine::AccountId;

/// Returns true if an entry with this option serves the account. Without the option it serves all, and with an empty list none.
pub fn admits(accounts: Option<&[String]>, account: &str) -> bool {
    accounts.is_none_or(|accounts| accounts.iter().any(|listed| listed == account))
}

/// An entry of the configuration that takes `accounts`.
struct Entry<'a> {
    /// The entry as messages name it.
    name: String,
    accounts: Option<&'a [String]>,
    /// False if the entry serves one account at most even without the option.
    is_shared: bool,
}

impl<'a> Entry<'a> {
    fn new(table: &str, name: &str, accounts: Option<&'a [String]>) -> Self {
        Self { name: format!("[[{table}]] {name:?}"), accounts, is_shared: true }
    }
}

impl Config {
    pub(super) fn validate_accounts(&self) -> Result<(), ConfigError> {
        for Entry { name, accounts, .. } in self.entries_with_accounts() {
            let malformed = accounts.unwrap_or_default().iter().find(|account| account.parse::<AccountId>().is_err());
            if let Some(account) = malformed {
                return Err(invalid_value("accounts", account, format!("twelve digits, in {name}")));
            }
        }
        Ok(())
    }

    /// Returns the names of the entries that serve every account.
    pub fn entries_for_every_account(&self) -> Vec<String> {
        let entries = self.entries_with_accounts().into_iter();
        entries.filter(|entry| entry.is_shared && entry.accounts.is_none()).map(|entry| entry.name).collect()
    }

    fn entries_with_accounts(&self) -> Vec<Entry<'_>> {
        let mut entries = Vec::new();
        for webhook in &self.event_webhooks {
            entries.push(Entry::new("event_webhooks", &webhook.name, webhook.accounts.as_deref()));
        }
        for rotator in &self.webhook_rotators {
            entries.push(Entry::new("webhook_rotators", &rotator.function, rotator.accounts.as_deref()));
        }
        for rotator in &self.database_rotators {
            entries.push(Entry::new("database_rotators", &rotator.function, rotator.accounts.as_deref()));
        }
        for function in &self.rotation_functions {
            let entry = Entry::new("rotation_functions", &function.arn, function.accounts.as_deref());
            entries.push(Entry { is_shared: function.arn == "*", ..entry });
        }
        for bucket in &self.s3_buckets {
            entries.push(Entry::new("s3_buckets", &bucket.name, bucket.accounts.as_deref()));
        }
        for bucket in &self.syslog_buckets {
            entries.push(Entry::new("syslog_buckets", &bucket.name, bucket.accounts.as_deref()));
        }
        for bucket in &self.local_buckets {
            entries.push(Entry::new("local_buckets", &bucket.name, Some(&bucket.accounts)));
        }
        if let Some(notifications) = &self.notifications {
            let name = "[notifications]".to_owned();
            let accounts = notifications.accounts.as_deref();
            let is_shared = !notifications.hosts.is_empty() || notifications.mail.is_some();
            entries.push(Entry { name, accounts, is_shared });
        }
        entries
    }
}
