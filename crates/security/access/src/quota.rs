//! Resource quotas per account and Region.
//!
//! Apply counts the use: a command that creates a resource raises the count in the same writes. So the count is exact even with
//! concurrent callers. The limits come from a profile, and an operator may set others per account.
//!
//! AWS's numbers: <https://docs.aws.amazon.com/kms/latest/developerguide/resource-limits.html>,
//! <https://docs.aws.amazon.com/general/latest/gr/ssm.html>,
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/reference_limits.html>,
//! <https://docs.aws.amazon.com/acm/latest/userguide/acm-limits.html>,
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/cloudwatch_limits.html>

use state_machine::{AccountId, Key, KeyReader, Table, View, Writes, get_number, scan_all, stored_bytes};
use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;

/// The limit of a quota that has none. It is a number, like all limits, and the largest that every reader of JSON keeps exact.
pub const UNLIMITED: u64 = (1 << 53) - 1;

/// The quotas. The numbers are on disk: append-only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[repr(u32)]
pub enum Quota {
    /// Customer managed keys, in any state.
    KmsKeys = 1,
    /// Aliases of one key.
    KmsAliasesPerKey = 2,
    /// On-demand rotations of one key.
    KmsRotationsPerKey = 3,
    /// Grants of one key.
    KmsGrantsPerKey = 4,
    /// Parameters of the standard tier.
    SsmStandardParameters = 10,
    /// Parameters of the advanced tier.
    SsmAdvancedParameters = 11,
    /// Stored versions of one parameter.
    SsmVersionsPerParameter = 12,
    /// Labels of one version of a parameter.
    SsmLabelsPerVersion = 13,
    /// Secrets, including those that are scheduled for deletion.
    Secrets = 20,
    /// Versions that a secret keeps. It also keeps those younger than a day.
    SecretVersions = 21,
    /// Staging labels over all versions of one secret.
    SecretStages = 22,
    /// Certificates of Certificate Manager, without private ones.
    Certificates = 30,
    /// Domain names of one certificate.
    NamesPerCertificate = 31,
    /// Alarms of CloudWatch.
    Alarms = 60,
    /// The bytes of all rows of the account. [`stored_bytes`] counts and enforces it.
    StorageBytes = stored_bytes::QUOTA,
}

/// A set of limits for all quotas.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[repr(u8)]
pub enum Profile {
    /// AWS's earlier, smaller limits: 1,000 keys.
    #[default]
    Classic = 1,
    /// AWS's current limits.
    Aws = 2,
}

/// A quota is used up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the quota {} of {limit} is reached", .quota.name())]
pub struct Reached {
    /// The quota.
    pub quota: Quota,
    /// Its limit.
    pub limit: u64,
}

/// A name that no quota has.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("there is no quota {0:?}; there are {list}", list = Quota::ALL.map(Quota::name).join(", "))]
pub struct NoSuchQuota(pub String);

/// A name that no profile has.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("there is no profile {0:?}; there are {classic} and {aws}", classic = Profile::Classic, aws = Profile::Aws)]
pub struct NoSuchProfile(pub String);

/// A limit outside of the quota's range.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{} may be {} to {}, not {limit}", .quota.name(), .quota.limits().start(), .quota.limits().end())]
pub struct LimitOutOfRange {
    /// The quota.
    pub quota: Quota,
    /// The requested limit.
    pub limit: u64,
}

/// An account's use and limit of one quota.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Usage {
    /// The quota.
    pub quota: Quota,
    /// The use. `None` if it is not counted per account, or not known yet.
    pub used: Option<u64>,
    /// The limit.
    pub limit: u64,
    /// True if an operator set the limit for this account.
    pub is_own: bool,
}

impl Quota {
    /// Every quota.
    pub const ALL: [Self; 15] = [
        Self::KmsKeys,
        Self::KmsAliasesPerKey,
        Self::KmsRotationsPerKey,
        Self::KmsGrantsPerKey,
        Self::SsmStandardParameters,
        Self::SsmAdvancedParameters,
        Self::SsmVersionsPerParameter,
        Self::SsmLabelsPerVersion,
        Self::Secrets,
        Self::SecretVersions,
        Self::SecretStages,
        Self::Certificates,
        Self::NamesPerCertificate,
        Self::Alarms,
        Self::StorageBytes,
    ];

    /// The name for operators.
    pub const fn name(self) -> &'static str {
        match self {
            Self::KmsKeys => "kms-keys",
            Self::KmsAliasesPerKey => "kms-aliases-per-key",
            Self::KmsRotationsPerKey => "kms-on-demand-rotations-per-key",
            Self::KmsGrantsPerKey => "kms-grants-per-key",
            Self::SsmStandardParameters => "ssm-standard-parameters",
            Self::SsmAdvancedParameters => "ssm-advanced-parameters",
            Self::SsmVersionsPerParameter => "ssm-versions-per-parameter",
            Self::SsmLabelsPerVersion => "ssm-labels-per-version",
            Self::Secrets => "secrets",
            Self::SecretVersions => "versions-per-secret",
            Self::SecretStages => "staging-labels-per-secret",
            Self::Certificates => "certificates",
            Self::NamesPerCertificate => "names-per-certificate",
            Self::Alarms => "alarms",
            Self::StorageBytes => "storage-bytes",
        }
    }

    /// True if the quota limits the number of an account's resources.
    pub const fn is_counted(self) -> bool {
        matches!(
            self,
            Self::KmsKeys
                | Self::SsmStandardParameters
                | Self::SsmAdvancedParameters
                | Self::Secrets
                | Self::Certificates
                | Self::Alarms
        )
    }

    /// The quota of this number on disk.
    pub fn numbered(number: u32) -> Option<Self> {
        Self::ALL.into_iter().find(|quota| *quota as u32 == number)
    }

    /// The limits that an operator may set. Parts of one resource are stored in one record, so their limits are small. They are
    /// at least 1, because a parameter has at least one version. Grants have their own records.
    pub const fn limits(self) -> RangeInclusive<u64> {
        match self {
            Self::KmsGrantsPerKey => 1..=50_000,
            Self::StorageBytes => 0..=UNLIMITED,
            quota if quota.is_counted() => 0..=100_000_000,
            _ => 1..=1_000,
        }
    }

    /// Checks that an operator may set this limit.
    ///
    /// # Errors
    /// [`LimitOutOfRange`]
    pub fn check_limit(self, limit: u64) -> Result<(), LimitOutOfRange> {
        if self.limits().contains(&limit) { Ok(()) } else { Err(LimitOutOfRange { quota: self, limit }) }
    }

    /// The default limit in `profile`.
    const fn number(self, profile: Profile) -> u64 {
        match (self, profile) {
            (Self::KmsKeys, Profile::Classic) => 1_000,
            (Self::KmsKeys, Profile::Aws) => 100_000,
            (Self::KmsAliasesPerKey, _) => 50,
            (Self::KmsRotationsPerKey, _) => 25,
            (Self::KmsGrantsPerKey, _) => 50_000,
            (Self::SsmStandardParameters, _) => 10_000,
            (Self::SsmAdvancedParameters, _) => 100_000,
            (Self::SsmVersionsPerParameter, _) => 100,
            (Self::SsmLabelsPerVersion, _) => 10,
            (Self::Secrets, _) => 500_000,
            (Self::SecretVersions, _) => 100,
            (Self::SecretStages, _) => 20,
            (Self::Certificates, _) => 2_500,
            (Self::NamesPerCertificate, _) => 10,
            (Self::Alarms, _) => 5_000,
            (Self::StorageBytes, _) => UNLIMITED,
        }
    }
}

impl FromStr for Quota {
    type Err = NoSuchQuota;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        let named = Self::ALL.into_iter().find(|quota| quota.name() == name);
        named.ok_or_else(|| NoSuchQuota(name.to_owned()))
    }
}

impl Profile {
    /// The profile of this number on disk.
    pub fn numbered(number: u32) -> Option<Self> {
        [Self::Classic, Self::Aws].into_iter().find(|profile| *profile as u32 == number)
    }

    /// The name for operators.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Classic => "classic",
            Self::Aws => "aws",
        }
    }
}

impl fmt::Display for Profile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Profile {
    type Err = NoSuchProfile;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        let named = [Self::Classic, Self::Aws].into_iter().find(|profile| profile.name() == name);
        named.ok_or_else(|| NoSuchProfile(name.to_owned()))
    }
}

/// The profile of the cluster.
pub fn profile(view: &(impl View + ?Sized)) -> Profile {
    match view.get(profile_row().as_bytes()).as_deref() {
        Some([number]) if *number == Profile::Aws as u8 => Profile::Aws,
        _ => Profile::Classic,
    }
}

/// Sets the profile of the cluster.
pub fn set_profile(writes: &mut Writes, profile: Profile) {
    writes.put(profile_row(), [profile as u8]);
}

/// The account's limit: the one that an operator set, or else the profile's.
pub fn limit(view: &(impl View + ?Sized), account: &AccountId, quota: Quota) -> u64 {
    get_number(view, &limit_row(account, quota)).unwrap_or_else(|| quota.number(profile(view)))
}

/// Sets the account's limit. `None` restores the profile's. A limit below the current use removes nothing.
pub fn set_limit(writes: &mut Writes, account: &AccountId, quota: Quota, limit: Option<u64>) {
    match limit {
        Some(limit) => writes.put(limit_row(account, quota), limit.to_be_bytes()),
        None => writes.delete(limit_row(account, quota)),
    }
}

/// The account's use of a counted quota.
pub fn used(view: &(impl View + ?Sized), account: &AccountId, quota: Quota) -> u64 {
    get_number(view, &use_row(account, quota)).unwrap_or_default()
}

/// Every account's use of a counted quota.
pub fn uses(view: &(impl View + ?Sized), quota: Quota) -> Vec<(AccountId, u64)> {
    let read = |(row, value): (Vec<u8>, Vec<u8>)| {
        let mut reader = KeyReader::new(&row, Table::QuotaUse)?;
        let account = reader.text()?.parse().ok()?;
        let used = u64::from_be_bytes(value.try_into().ok()?);
        (reader.number()? == quota as u64).then_some((account, used))
    };
    scan_all(view, Key::cluster(Table::QuotaUse).as_bytes()).into_iter().filter_map(read).collect()
}

/// An account's use and limit of every quota.
pub fn standings(view: &dyn View, account: &AccountId) -> Vec<Usage> {
    let profile = profile(view);
    let usage = |quota: Quota| {
        let account_limit = get_number(view, &limit_row(account, quota));
        let used = match quota {
            Quota::StorageBytes => stored_bytes::of(view, account),
            _ => quota.is_counted().then(|| used(view, account, quota)),
        };
        Usage {
            quota,
            used,
            limit: account_limit.unwrap_or_else(|| quota.number(profile)),
            is_own: account_limit.is_some(),
        }
    };
    Quota::ALL.into_iter().map(usage).collect()
}

/// Raises the use by one. At most once per quota in one apply, because the view does not show the writes of the same apply.
///
/// # Errors
/// [`Reached`]. Then nothing is written.
pub fn take(
    view: &(impl View + ?Sized),
    writes: &mut Writes,
    account: &AccountId,
    quota: Quota,
) -> Result<(), Reached> {
    let used = used(view, account, quota);
    let limit = limit(view, account, quota);
    if used >= limit {
        return Err(Reached { quota, limit });
    }
    put_use(writes, account, quota, used + 1);
    Ok(())
}

/// As [`take`], but also beyond the limit. For changes that cannot be rejected any more.
pub fn take_beyond(view: &(impl View + ?Sized), writes: &mut Writes, account: &AccountId, quota: Quota) {
    put_use(writes, account, quota, used(view, account, quota) + 1);
}

/// Lowers the use by `count`, at most to zero. At most once per quota in one apply, and not together with [`take`].
pub fn give_back(view: &(impl View + ?Sized), writes: &mut Writes, account: &AccountId, quota: Quota, count: u64) {
    // Resources from before the counts existed were never counted. A panic here would make it impossible to delete them.
    let used = used(view, account, quota).saturating_sub(count);
    put_use(writes, account, quota, used);
}

fn put_use(writes: &mut Writes, account: &AccountId, quota: Quota, count: u64) {
    assert!(quota.is_counted(), "{} is not counted", quota.name());
    writes.put(use_row(account, quota), count.to_be_bytes());
}

fn profile_row() -> Key {
    Key::cluster(Table::QuotaLimits).text("profile")
}

fn limit_row(account: &AccountId, quota: Quota) -> Key {
    Key::of(Table::QuotaLimits, account).number(quota as u64)
}

fn use_row(account: &AccountId, quota: Quota) -> Key {
    Key::of(Table::QuotaUse, account).number(quota as u64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Tables;
    use std::collections::BTreeSet;

    fn account(text: &str) -> AccountId {
        text.parse().expect("an account")
    }

    fn commit(tables: &mut Tables, change: impl FnOnce(&Tables, &mut Writes)) {
        let mut writes = Writes::new();
        change(tables, &mut writes);
        tables.commit(&writes);
    }

    #[test]
    fn an_account_takes_to_its_limit_and_no_further() {
        let mut tables = Tables::default();
        let first = account("111122223333");
        let second = account("444455556666");
        commit(&mut tables, |_, writes| set_limit(writes, &first, Quota::KmsKeys, Some(2)));
        for expected in [Ok(()), Ok(()), Err(Reached { quota: Quota::KmsKeys, limit: 2 })] {
            commit(&mut tables, |view, writes| {
                assert_eq!(take(view, writes, &first, Quota::KmsKeys), expected);
                assert_eq!(writes.is_empty(), expected.is_err());
            });
        }
        assert_eq!(used(&tables, &first, Quota::KmsKeys), 2);
        commit(&mut tables, |view, writes| take(view, writes, &second, Quota::KmsKeys).expect("its own count"));
        commit(&mut tables, |view, writes| give_back(view, writes, &first, Quota::KmsKeys, 1));
        commit(&mut tables, |view, writes| take(view, writes, &first, Quota::KmsKeys).expect("one was given back"));
    }

    #[test]
    fn the_uses_of_a_quota_are_those_of_all_accounts() {
        let mut tables = Tables::default();
        let first = account("111122223333");
        let second = account("444455556666");
        for (account, quota) in [(&first, Quota::Secrets), (&first, Quota::KmsKeys), (&second, Quota::Secrets)] {
            commit(&mut tables, |view, writes| take(view, writes, account, quota).expect("room"));
        }
        commit(&mut tables, |view, writes| take(view, writes, &first, Quota::Secrets).expect("room"));
        assert_eq!(uses(&tables, Quota::Secrets), [(first, 2), (second, 1)]);
    }

    #[test]
    fn an_uncounted_resource_frees_no_quota() {
        let mut tables = Tables::default();
        let account = account("111122223333");
        commit(&mut tables, |view, writes| give_back(view, writes, &account, Quota::KmsKeys, 1));
        assert_eq!(used(&tables, &account, Quota::KmsKeys), 0);
        commit(&mut tables, |view, writes| take(view, writes, &account, Quota::KmsKeys).expect("room"));
        commit(&mut tables, |view, writes| give_back(view, writes, &account, Quota::KmsKeys, 3));
        assert_eq!(used(&tables, &account, Quota::KmsKeys), 0);
    }

    #[test]
    fn an_operators_limit_stands_above_the_profile() {
        let mut tables = Tables::default();
        let account = account("111122223333");
        let keys = |tables: &Tables| limit(tables, &account, Quota::KmsKeys);
        assert_eq!(keys(&tables), 1_000);
        commit(&mut tables, |_, writes| set_profile(writes, Profile::Aws));
        assert_eq!(keys(&tables), 100_000);
        commit(&mut tables, |_, writes| set_limit(writes, &account, Quota::KmsKeys, Some(7)));
        assert_eq!(keys(&tables), 7);
        commit(&mut tables, |_, writes| set_limit(writes, &account, Quota::KmsKeys, None));
        commit(&mut tables, |_, writes| set_profile(writes, Profile::Classic));
        assert_eq!(keys(&tables), 1_000);
    }

    #[test]
    fn an_account_stands_with_every_quota() {
        let mut tables = Tables::default();
        let account = account("111122223333");
        commit(&mut tables, |view, writes| {
            take(view, writes, &account, Quota::KmsKeys).expect("room");
            set_limit(writes, &account, Quota::SsmVersionsPerParameter, Some(5));
        });
        let found = standings(&tables, &account);
        assert_eq!(found.len(), Quota::ALL.len());
        let of = |quota| found.iter().find(|usage| usage.quota == quota).cloned().expect("listed");
        let keys = Usage { quota: Quota::KmsKeys, used: Some(1), limit: 1_000, is_own: false };
        assert_eq!(of(Quota::KmsKeys), keys);
        let versions = Usage { quota: Quota::SsmVersionsPerParameter, used: None, limit: 5, is_own: true };
        assert_eq!(of(Quota::SsmVersionsPerParameter), versions);
    }

    #[test]
    fn quotas_of_operators_are_bounded() {
        for (quota, limit, is_valid) in [
            (Quota::KmsKeys, 0, true),
            (Quota::KmsKeys, 100_000_000, true),
            (Quota::KmsKeys, 100_000_001, false),
            (Quota::SecretVersions, 0, false),
            (Quota::SecretVersions, 1_000, true),
            (Quota::SecretVersions, 1_001, false),
        ] {
            assert_eq!(quota.check_limit(limit).is_ok(), is_valid, "{quota:?} {limit}");
        }
        for quota in Quota::ALL {
            for profile in [Profile::Classic, Profile::Aws] {
                assert_eq!(quota.check_limit(quota.number(profile)), Ok(()), "{quota:?} {profile}");
            }
        }
        let rejected = Quota::SecretVersions.check_limit(0).expect_err("out of range").to_string();
        assert_eq!(rejected, "versions-per-secret may be 1 to 1000, not 0");
    }

    #[test]
    fn quotas_and_profiles_are_found_by_name_and_number() {
        for quota in Quota::ALL {
            assert_eq!((quota.name().parse(), Quota::numbered(quota as u32)), (Ok(quota), Some(quota)));
        }
        for profile in [Profile::Classic, Profile::Aws] {
            assert_eq!((profile.name().parse(), Profile::numbered(profile as u32)), (Ok(profile), Some(profile)));
        }
        assert_eq!((Quota::numbered(0), Profile::numbered(0)), (None, None));
        let text = "kms-key".parse::<Quota>().expect_err("no such").to_string();
        assert!(text.starts_with("there is no quota \"kms-key\"; there are kms-keys, kms-aliases-per-key, "), "{text}");
        let text = "AWS".parse::<Profile>().expect_err("no such").to_string();
        assert_eq!(text, "there is no profile \"AWS\"; there are classic and aws");
    }

    #[test]
    fn names_and_numbers_of_quotas_are_unique() {
        let names: BTreeSet<_> = Quota::ALL.iter().map(|quota| quota.name()).collect();
        let numbers: BTreeSet<_> = Quota::ALL.iter().map(|quota| *quota as u32).collect();
        assert_eq!((names.len(), numbers.len()), (Quota::ALL.len(), Quota::ALL.len()));
    }

    #[test]
    fn rows_are_pinned() {
        let account = account("000000000000");
        let rows = [profile_row(), limit_row(&account, Quota::KmsKeys), use_row(&account, Quota::Secrets)];
        let text: Vec<String> = rows.iter().map(|row| hex::encode(row.as_bytes())).collect();
        expect_test::expect![[r#"
            0a70726f66696c650001
            0a30303030303030303030303000010000000000000001
            0b30303030303030303030303000010000000000000014"#]]
        .assert_eq(&text.join("\n"));
    }
}
