//! LastAccessedDate: the last day on which a secret and its versions were read.
//!
//! Reads do not go through the log. The node notes the first read of a version per day in memory, and shows it from
//! then on. Once per second it proposes its notes, many secrets in one command. If a node dies before that, the next
//! read on the same day is noted instead.
//!
//! Each recorded read writes the whole record of the secret. So an account that reads many large secrets has only some of
//! them recorded per second.
//!
//! `docs/decisions/0023-reads-of-secrets-are-recorded-by-the-day.md` has the reasons.

use crate::SecretsManager;
use crate::limits::{NOTED_SECRETS_MAX, READ_RECORDS_BYTES_MAX, RECORDED_SECRETS_MAX};
use crate::tables::state::{RecordReadsCommand, SecretReads, Version};
use crate::tables::{self, SecretRecord};
use crypto::random_bytes;
use prost::Message;
use state_machine::{AccountId, Applied, Command, DAY_MILLIS, Refusal, RequestId, Timestamp, View, Writes, kind};
use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Reads that may not be in the tables yet, by account.
#[derive(Default)]
pub(crate) struct Reads(Mutex<BTreeMap<AccountId, BTreeMap<SecretKey, Days>>>);

/// Identifies a secret within its account.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SecretKey {
    name: String,
    suffix: String,
}

/// The last day on which each version was read, by version id: its midnight in milliseconds since the Unix epoch.
type Days = BTreeMap<String, u64>;

fn midnight(at: Timestamp) -> u64 {
    at.as_millis() - at.as_millis() % DAY_MILLIS
}

fn key(record: &SecretRecord) -> SecretKey {
    SecretKey { name: record.name.clone(), suffix: record.suffix.clone() }
}

impl Reads {
    /// Notes a read of a version, unless it is already in the tables.
    pub(crate) fn note(&self, account: &AccountId, record: &SecretRecord, version: &Version, at: Timestamp) {
        let day = midnight(at);
        if version.accessed_on >= day {
            return;
        }

        let mut noted = self.noted();
        let secret = key(record);
        let room = NOTED_SECRETS_MAX.saturating_sub(noted.values().map(BTreeMap::len).sum());
        let account_reads = noted.get(account);
        // An account may add a secret only while it has fewer notes than there is room left, so it cannot crowd out
        // the other accounts.
        if account_reads.map_or(0, BTreeMap::len) < room
            || account_reads.is_some_and(|account_reads| account_reads.contains_key(&secret))
        {
            let account_reads = noted.entry(account.clone()).or_default();
            account_reads.entry(secret).or_default().insert(version.version_id.clone(), day);
        }
    }

    /// Adds the noted reads to a secret's record, which will be shown.
    pub(crate) fn add_to(&self, account: &AccountId, record: &mut SecretRecord) {
        let noted = self.noted();
        if let Some(days) = noted.get(account).and_then(|account_reads| account_reads.get(&key(record))) {
            advance_access_dates(record, days);
        }
    }

    /// Noted reads that are not in the tables yet. Those that are there are removed. A proposed read stays noted until this
    /// node's tables have it, so that its date is always shown. The next call examines what is left of an account with more
    /// than [`READ_RECORDS_BYTES_MAX`].
    fn unrecorded(&self, view: &dyn View) -> Vec<SecretReads> {
        let accounts: Vec<AccountId> = self.noted().keys().cloned().collect();
        let mut unrecorded = Vec::new();
        for account in accounts {
            let mut bytes = 0;
            let mut examined = Bound::Unbounded;
            while bytes < READ_RECORDS_BYTES_MAX
                && let Some((secret, days)) = self.next(&account, examined)
            {
                let record = tables::same_secret(view, &account, &secret.name, &secret.suffix).ok();
                bytes += record.as_ref().map_or(0, SecretRecord::encoded_len);
                if record.is_some_and(|mut record| advance_access_dates(&mut record, &days)) {
                    let SecretKey { name, suffix } = secret.clone();
                    unrecorded.push(SecretReads { account: account.to_string(), name, suffix, days });
                } else {
                    self.forget(&account, &secret, &days);
                }
                examined = Bound::Excluded(secret);
            }
        }
        unrecorded
    }

    /// The noted reads of the account's next secret after `examined`. Copying all notes at once would hold the lock
    /// that reads of secrets need.
    fn next(&self, account: &AccountId, examined: Bound<SecretKey>) -> Option<(SecretKey, Days)> {
        let noted = self.noted();
        let (secret, days) = noted.get(account)?.range((examined, Bound::Unbounded)).next()?;
        Some((secret.clone(), days.clone()))
    }

    fn forget(&self, account: &AccountId, secret: &SecretKey, days: &Days) {
        let mut noted = self.noted();
        let Some(account_reads) = noted.get_mut(account) else { return };
        // Another read may have been noted meanwhile.
        if account_reads.get(secret) == Some(days) {
            account_reads.remove(secret);
        }
        if account_reads.is_empty() {
            noted.remove(account);
        }
    }

    fn noted(&self) -> MutexGuard<'_, BTreeMap<AccountId, BTreeMap<SecretKey, Days>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Sets the dates of versions that were read later than the record says. Returns true if there are any.
fn advance_access_dates(record: &mut SecretRecord, days: &Days) -> bool {
    let mut is_later = false;
    for version in &mut record.versions {
        if let Some(day) = days.get(&version.version_id).filter(|day| **day > version.accessed_on) {
            version.accessed_on = *day;
            record.accessed_on = record.accessed_on.max(*day);
            is_later = true;
        }
    }
    is_later
}

impl SecretsManager {
    /// Proposes the noted reads that are not in the tables yet. Runs once per second on every node. If there is no
    /// quorum, they are kept.
    pub(crate) async fn record_reads(&self) {
        let unrecorded = self.reads.unrecorded(&*self.host.replica.local());
        for secrets in unrecorded.chunks(RECORDED_SECRETS_MAX) {
            let id = RequestId(random_bytes());
            let command = RecordReadsCommand { secrets: secrets.to_vec() };
            if let Err(cause) = state_machine::propose(&*self.host.replica, id, vec![], command).await {
                tracing::debug!(%cause, secrets = unrecorded.len(), "reads of secrets are not recorded yet");
                return;
            }
        }
    }
}

impl Command for RecordReadsCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 9;
    type Reply = ();

    /// Skips deleted secrets and versions. Limits the days to today, by the leader's clock.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let today = midnight(at);
        for SecretReads { account, name, suffix, mut days } in self.secrets {
            let account: AccountId = account.parse().expect("a command names an account");
            let Ok(record) = tables::same_secret(view, &account, &name, &suffix) else { continue };
            days.values_mut().for_each(|day| *day = today.min(*day));
            let mut changed = record.clone();
            if advance_access_dates(&mut changed, &days) {
                tables::put_secret(&mut writes, &account, Some(&record), &changed);
            }
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TOKEN, TOKEN_2, TestSecrets};
    use expect_test::expect;
    use futures::executor::block_on;
    use serde_json::{Value, json};
    use state_machine::testing::Tables;

    const TODAY: u64 = 1_699_920_000_000;
    const TOMORROW: u64 = TODAY + DAY_MILLIS;

    fn at(millis: u64) -> Timestamp {
        Timestamp::from_millis(millis)
    }

    fn response(test: &TestSecrets, operation: &str, body: Value) -> Value {
        testkit::one(operation, &test.service(), test.call(ACCOUNT), body).expect(operation)
    }

    /// The last access dates of the secret and its versions, in seconds, as in all responses.
    fn shown(test: &TestSecrets) -> (Value, Vec<Value>) {
        let day = response(test, "DescribeSecret", json!({"SecretId": "a"}))["LastAccessedDate"].clone();
        assert_eq!(response(test, "ListSecrets", json!({}))["SecretList"][0]["LastAccessedDate"], day);
        let versions = response(test, "ListSecretVersionIds", json!({"SecretId": "a"}))["Versions"].clone();
        let days = versions.as_array().expect("a list").iter().map(|version| version["LastAccessedDate"].clone());
        (day, days.collect())
    }

    fn days(test: &TestSecrets) -> (u64, Vec<u64>) {
        let record = test.record("a").expect("there");
        (record.accessed_on, record.versions.iter().map(|version| version.accessed_on).collect())
    }

    /// Two versions. The second one is current.
    fn test() -> TestSecrets {
        let test = TestSecrets::new();
        test.create("a", "1");
        test.put("a", TOKEN_2, "2");
        test
    }

    #[test]
    fn a_read_is_shown_at_once_and_to_the_day() {
        let test = test();
        assert_eq!(shown(&test), (Value::Null, vec![Value::Null; 2]));
        let before = test.tables();
        test.read("a", None, at(TODAY + 7));
        let day = json!(1_699_920_000.0);
        assert_eq!(shown(&test), (day.clone(), vec![Value::Null, day.clone()]));
        assert_eq!(test.tables(), before, "a read writes nothing");
        block_on(test.service().record_reads());
        assert_eq!(days(&test), (TODAY, vec![0, TODAY]));
        assert_eq!(shown(&test), (day.clone(), vec![Value::Null, day]));
    }

    #[test]
    fn a_version_is_recorded_once_a_day_however_often_it_is_read() {
        let test = test();
        let changed_at = test.record("a").expect("there").changed_at;
        let record = || {
            let before = test.tables();
            (0..3).for_each(|_| block_on(test.service().record_reads()));
            test.tables() != before
        };
        for (token, now, expected) in [
            (TOKEN_2, TODAY, true),
            (TOKEN_2, TODAY + 1, false),
            (TOKEN, TODAY + 2, true),
            (TOKEN_2, TOMORROW - 1, false),
            (TOKEN_2, TOMORROW, true),
        ] {
            test.set_time(test.now().max(at(now)));
            (0..3).for_each(|_| test.read("a", Some(token), at(now)));
            assert_eq!(record(), expected, "{token} at {now}");
        }
        assert_eq!(days(&test), (TOMORROW, vec![TODAY, TOMORROW]));
        assert_eq!(test.record("a").expect("there").changed_at, changed_at, "a read is no change");
        assert!(test.service().reads.noted().is_empty());
    }

    #[test]
    fn reads_of_a_secret_that_is_gone_are_forgotten() {
        let test = test();
        test.read("a", None, at(TODAY));
        response(&test, "DeleteSecret", json!({"SecretId": "a", "ForceDeleteWithoutRecovery": true}));
        test.create("a", "another");
        let before = test.tables();
        assert_eq!(shown(&test), (Value::Null, vec![Value::Null]));
        block_on(test.service().record_reads());
        assert_eq!(test.tables(), before);
        assert!(test.service().reads.noted().is_empty());
    }

    #[test]
    fn apply_skips_deleted_versions_and_future_dates() {
        let test = test();
        let account = ACCOUNT.to_owned();
        let suffix = test.record("a").expect("there").suffix;
        let reads = |name: &str, suffix: &str, days: &[(&str, u64)]| SecretReads {
            account: account.clone(),
            name: name.to_owned(),
            suffix: suffix.to_owned(),
            days: days.iter().map(|(version, day)| ((*version).to_owned(), *day)).collect(),
        };
        let apply =
            |secrets| RecordReadsCommand { secrets }.apply(at(TODAY + 7), &test.tables()).expect("applied").writes;
        let gone = [reads("b", &suffix, &[(TOKEN, TODAY)]), reads("a", "ZZZZZZ", &[(TOKEN, TODAY)])];
        assert!(apply(gone.to_vec()).is_empty());
        assert!(apply(vec![reads("a", &suffix, &[("pruned", TODAY)])]).is_empty());
        let writes = apply([gone.as_slice(), &[reads("a", &suffix, &[(TOKEN, TOMORROW)])]].concat());
        let mut tables = test.tables();
        tables.commit(&writes);
        let record = tables::secret(&tables, &account.parse().expect("an account"), "a").expect("there");
        assert_eq!((record.accessed_on, record.versions[0].accessed_on), (TODAY, TODAY));
    }

    #[test]
    fn an_account_leaves_room_for_the_reads_of_others() {
        let reads = Reads::default();
        let [account, other]: [AccountId; 2] = [ACCOUNT, OTHER_ACCOUNT].map(|id| id.parse().expect("an account"));
        let note = |account: &AccountId, n: usize, day| {
            let record = SecretRecord { name: n.to_string(), ..SecretRecord::default() };
            reads.note(account, &record, &Version::default(), at(day));
        };
        (0..=NOTED_SECRETS_MAX / 2).for_each(|n| note(&account, n, TODAY));
        assert_eq!(reads.noted()[&account].len(), NOTED_SECRETS_MAX / 2);
        note(&account, 0, TOMORROW);
        let first_secret = SecretKey { name: "0".to_owned(), suffix: String::new() };
        assert_eq!(reads.noted()[&account][&first_secret][""], TOMORROW, "there is room for it");
        note(&other, 0, TODAY);
        assert_eq!(reads.noted()[&other].len(), 1);
    }

    #[test]
    fn reads_of_large_secrets_are_recorded_in_pieces() {
        let reads = Reads::default();
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        let accounts: [AccountId; 2] = [ACCOUNT, OTHER_ACCOUNT].map(|id| id.parse().expect("an account"));
        for account in &accounts {
            for name in ["a", "b", "c"] {
                let policy = " ".repeat(READ_RECORDS_BYTES_MAX / 2);
                let versions = vec![Version::default()];
                let record = SecretRecord { name: name.to_owned(), policy, versions, ..SecretRecord::default() };
                tables::put_secret(&mut writes, account, None, &record);
                reads.note(account, &record, &record.versions[0], at(TODAY));
            }
        }
        tables.commit(&writes);
        let mut record = || {
            let secrets = reads.unrecorded(&tables);
            let names: Vec<String> = secrets.iter().map(|secret| secret.name.clone()).collect();
            let applied = RecordReadsCommand { secrets }.apply(at(TODAY), &tables).expect("applied");
            tables.commit(&applied.writes);
            names.concat()
        };
        assert_eq!([record(), record(), record(), record()], ["abab", "", "cc", ""]);
        assert!(reads.noted().is_empty());
    }

    #[test]
    fn the_command_is_pinned() {
        let secret = SecretReads {
            account: "a".to_owned(),
            name: "n".to_owned(),
            suffix: "s".to_owned(),
            days: BTreeMap::from([("v".to_owned(), 1)]),
        };
        expect!["0a100a016112016e1a017322050a01761001"]
            .assert_eq(&hex::encode(prost::Message::encode_to_vec(&RecordReadsCommand { secrets: vec![secret] })));
    }
}
