//! Quotas of accounts, for the operator.

use crate::NodeError;
use crate::base::messages::v1::{ListQuotasResponse, QuotaStanding};
use crate::state::member::Member;
use access::quota::{Profile, Quota, Usage};
use state_machine::{AccountId, feature_level};

impl Member {
    /// An account's quotas and its use of them.
    pub(crate) async fn list_quotas(&self, account: &AccountId) -> Result<ListQuotasResponse, NodeError> {
        let (profile, standings) = self.iam.quotas(account).await.map_err(rejected)?;
        let quotas = standings.into_iter().map(standing).collect();
        Ok(ListQuotasResponse { profile: profile.name().to_owned(), quotas })
    }

    /// Sets one quota of an account. `None` resets it to the default of the quota profile.
    pub(crate) async fn set_quota(&self, account: &AccountId, name: &str, limit: Option<u64>) -> Result<(), NodeError> {
        let quota: Quota = name.parse().map_err(rejected)?;
        if quota == Quota::StorageBytes {
            self.require_level(feature_level::STORED_BYTES)?;
        }
        self.iam.set_quota(account, quota, limit).await.map_err(rejected)
    }

    /// Chooses the default quotas of all accounts.
    pub(crate) async fn set_quota_profile(&self, name: &str) -> Result<(), NodeError> {
        let profile: Profile = name.parse().map_err(rejected)?;
        self.iam.set_quota_profile(profile).await.map_err(rejected)
    }
}

fn standing(usage: Usage) -> QuotaStanding {
    let Usage { quota, used, limit, is_own } = usage;
    QuotaStanding { name: quota.name().to_owned(), used, limit, own: is_own }
}

fn rejected(cause: impl std::fmt::Display) -> NodeError {
    NodeError::Refused(cause.to_string())
}
