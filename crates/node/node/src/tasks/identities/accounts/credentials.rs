//! Accounts and the access keys of their roots, for the operator.

use crate::NodeError;
use crate::base::messages::v1::{
    CreateUserRequest, Credential, ListAccountsResponse, ListedCredential, ReportedAccessKey,
};
use crate::state::member::Member;
use iam::{CredentialStatus, RootCredential};
use node_state::credentials::rejected;
use state_machine::account::{self, AccountState};
use state_machine::{AccountId, ProposeError, Replica as _, access_version, cluster};
use std::collections::BTreeSet;
use std::ops::Range;

/// Numbers of new accounts.
const ACCOUNTS: Range<u64> = 100_000_000_000..1_000_000_000_000;

/// <https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreateUser.html>
const USER_NAME_CHARS_MAX: usize = 64;

impl Member {
    /// Creates an access key for an account's root user.
    pub(crate) async fn root_credential(&self, account: &AccountId) -> Result<Credential, NodeError> {
        self.check_not_closed(account).await?;
        let created = self.iam.create_root_credential(account).await.map_err(rejected)?;
        Ok(credential(account, &created))
    }

    /// The number of a closed account is never used again, because policies may still name it.
    async fn check_not_closed(&self, account: &AccountId) -> Result<(), NodeError> {
        let view = self.node.read().await.map_err(ProposeError::from)?;
        match account::state(&*view, account.as_str()) {
            AccountState::Closed => Err(NodeError::Refused(format!("account {account} is closed"))),
            _ => Ok(()),
        }
    }

    /// Returns an unused account id.
    pub(crate) async fn new_account(&self) -> Result<AccountId, NodeError> {
        loop {
            let random = u64::from_be_bytes(crypto::random_bytes());
            // AWS's numbers have no leading zero.
            let number = ACCOUNTS.start + random % (ACCOUNTS.end - ACCOUNTS.start);
            let account = number.to_string().parse().expect("a number of twelve digits");
            let view = self.node.read().await.map_err(ProposeError::from)?;
            if access_version::read(&*view, &account) == 0 {
                return Ok(account);
            }
        }
    }

    /// The accounts of the cluster.
    pub(crate) async fn list_accounts(&self) -> Result<ListAccountsResponse, NodeError> {
        let view = self.node.read().await.map_err(ProposeError::from)?;
        let first = cluster::record(&*view).unwrap_or_default().default_account;
        let known = access_version::accounts(&*view).into_iter().map(|account| account.to_string());
        let accounts: BTreeSet<String> = known.chain([first.clone()]).collect();
        Ok(ListAccountsResponse { first, accounts: accounts.into_iter().collect(), dev: self.identity.dev })
    }

    /// Creates an IAM user with an access key.
    pub(crate) async fn create_user(&self, request: &CreateUserRequest) -> Result<Credential, NodeError> {
        let CreateUserRequest { account, name, is_administrator } = request;
        let account = account.parse().map_err(|_| NodeError::Refused("an account is twelve digits".to_owned()))?;
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"_+=,.@-".contains(&byte);
        if !(1..=USER_NAME_CHARS_MAX).contains(&name.len()) || !name.bytes().all(is_allowed) {
            let rule = format!("a user's name has 1 to {USER_NAME_CHARS_MAX} letters, digits and _+=,.@-");
            return Err(NodeError::Refused(rule));
        }

        self.check_not_closed(&account).await?;
        let created = self.iam.create_user(&account, name, *is_administrator).await.map_err(rejected)?;
        Ok(credential(&account, &created))
    }

    /// The reasons of a denial as JSON, from the encoded message in its text.
    pub(crate) fn explain_denial(&self, message: &str) -> Result<String, NodeError> {
        self.iam.denial_report(message).map(|report| report.to_json()).map_err(rejected)
    }

    /// The access keys of the root of an account.
    pub(crate) async fn list_credentials(&self, account: &AccountId) -> Result<Vec<ListedCredential>, NodeError> {
        let listed = self.iam.list_credentials(account).await.map_err(rejected)?;
        let credentials = listed.into_iter().map(|credential| ListedCredential {
            access_key_id: credential.access_key_id,
            active: credential.status == CredentialStatus::Active,
            created_at: credential.created_at.as_millis(),
        });
        Ok(credentials.collect())
    }

    /// All access keys of an account, with their last use.
    pub(crate) async fn report_access_keys(&self, account: &AccountId) -> Result<Vec<ReportedAccessKey>, NodeError> {
        let reported = self.iam.report_access_keys(account).await.map_err(rejected)?;
        let keys = reported.into_iter().map(|key| ReportedAccessKey {
            access_key_id: key.access_key_id,
            user: key.user,
            active: key.status == CredentialStatus::Active,
            created_at: key.created_at.as_millis(),
            last_used_at: key.last_use.as_ref().map(|(at, _)| at.as_millis()),
            last_used_service: key.last_use.map(|(_, service)| service).unwrap_or_default(),
        });
        Ok(keys.collect())
    }
}

fn credential(account: &AccountId, created: &RootCredential) -> Credential {
    let secret = std::str::from_utf8(created.secret.expose_secret()).expect("a secret access key is ASCII");
    Credential {
        account: account.to_string(),
        access_key_id: created.access_key_id.to_string(),
        secret_access_key: secret.to_owned(),
    }
}
