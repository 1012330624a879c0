//! Sets a quota of an account, or resets it to the profile's limit. An operator's command: at AWS, employees decide on
//! requests in Service Quotas.
//!
//! <https://docs.aws.amazon.com/servicequotas/latest/userguide/request-quota-increase.html>

use super::kind;
use crate::Iam;
use crate::error::IamError;
use crate::tables::SetQuotaCommand;
use access::quota::{self, Quota};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, feature_level};

impl Iam {
    /// Sets the account's limit; `None` resets it to that of the profile. A limit below the current usage deletes nothing.
    ///
    /// # Errors
    /// [`IamError::LimitOutOfRange`], [`IamError::Propose`].
    pub async fn set_quota(&self, account: &AccountId, quota: Quota, limit: Option<u64>) -> Result<(), IamError> {
        if let Some(limit) = limit {
            quota.check_limit(limit)?;
        }
        self.propose(SetQuotaCommand { account: account.to_string(), quota: quota as u32, limit }).await?;
        Ok(())
    }
}

impl Command for SetQuotaCommand {
    const KIND: u32 = kind::SET_QUOTA;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<Self::Reply>, Refusal> {
        let account = self.account.parse::<AccountId>().ok();
        let (Some(account), Some(quota)) = (account, Quota::numbered(self.quota)) else {
            return Err(IamError::Malformed.into());
        };
        // As an earlier release, which does not know this quota.
        if quota == Quota::StorageBytes && !feature_level::is_reached(view, feature_level::STORED_BYTES) {
            return Err(IamError::Malformed.into());
        }
        if self.limit.is_some_and(|limit| quota.check_limit(limit).is_err()) {
            return Err(IamError::Malformed.into());
        }

        let mut writes = Writes::new();
        quota::set_limit(&mut writes, &account, quota, self.limit);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Cluster, account};
    use state_machine::testing::Tables;

    const OWNER: &str = "111122223333";

    #[test]
    fn apply_sets_known_quotas_of_accounts_within_their_range() {
        for (owner, number, limit, is_valid) in [
            (OWNER, Quota::KmsKeys as u32, Some(7), true),
            (OWNER, Quota::KmsKeys as u32, None, true),
            // A limit out of range, an unknown quota, and a malformed account.
            (OWNER, Quota::SecretVersions as u32, Some(0), false),
            (OWNER, 999, Some(7), false),
            ("1111", Quota::KmsKeys as u32, Some(7), false),
        ] {
            let command = SetQuotaCommand { account: owner.to_owned(), quota: number, limit };
            let applied = command.apply(Timestamp::default(), &Tables::default());
            let has_writes = applied.map(|applied| !applied.writes.is_empty());
            let expected = if is_valid { Ok(true) } else { Err(IamError::Malformed.into()) };
            assert_eq!(has_writes, expected, "{owner} {number} {limit:?}");
        }
    }

    #[tokio::test]
    async fn a_limit_is_one_accounts_own_until_it_is_taken_back() {
        let cluster = Cluster::production().await;
        let limit = |owner: &str| quota::limit(&*cluster.view(), &account(owner), Quota::KmsKeys);
        cluster.iam.set_quota(&account(OWNER), Quota::KmsKeys, Some(2)).await.expect("set");
        // 1,000 is the limit in the default profile.
        assert_eq!((limit(OWNER), limit("444455556666")), (2, 1_000));
        cluster.iam.set_quota(&account(OWNER), Quota::KmsKeys, None).await.expect("reset");
        assert_eq!(limit(OWNER), 1_000);

        let rejected = cluster.iam.set_quota(&account(OWNER), Quota::SecretVersions, Some(0)).await;
        assert!(matches!(rejected, Err(IamError::LimitOutOfRange(_))), "{rejected:?}");
    }

    #[test]
    fn command_format_is_pinned() {
        let command = SetQuotaCommand { account: OWNER.to_owned(), quota: Quota::KmsKeys as u32, limit: Some(0) };
        let bytes = prost::Message::encode_to_vec(&command);
        assert_eq!(hex::encode(bytes), "0a0c31313131323232323333333310011800");
        assert_eq!(SetQuotaCommand::KIND, 103);
    }
}
