//! Enables or disables an access key of an account's root user, like UpdateAccessKey for users.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_UpdateAccessKey.html>

use super::kind;
use crate::Iam;
use crate::error::IamError;
use crate::tables::{self, CredentialStatus, SetCredentialStatusCommand};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version};

impl Iam {
    /// Sets the status of the account's access key. Once this returns, no node accepts a disabled key.
    ///
    /// # Errors
    /// [`IamError::NoSuchAccessKey`], [`IamError::Propose`].
    pub async fn set_credential_status(
        &self,
        account: &AccountId,
        access_key_id: &str,
        status: CredentialStatus,
    ) -> Result<(), IamError> {
        let command = SetCredentialStatusCommand {
            account: account.to_string(),
            access_key_id: access_key_id.to_owned(),
            status: status.into(),
        };
        self.propose_revocation(account, command).await
    }
}

impl Command for SetCredentialStatusCommand {
    const KIND: u32 = kind::SET_CREDENTIAL_STATUS;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<Self::Reply>, Refusal> {
        let status = self.status();
        if status == CredentialStatus::Unspecified {
            return Err(IamError::Malformed.into());
        }
        let Ok(account) = self.account.parse::<AccountId>() else {
            return Err(IamError::Malformed.into());
        };
        let Some(mut record) = tables::credential(view, &account, &self.access_key_id) else {
            return Err(IamError::NoSuchAccessKey { access_key_id: self.access_key_id }.into());
        };

        let mut writes = Writes::new();
        if record.status() != status {
            record.set_status(status);
            writes.put_message(tables::credential_key(&account, &self.access_key_id), &record);
            writes.evict(record.sealed_secret);
            access_version::raise(view, &mut writes, &account);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Cluster, account};

    const OWNER: &str = "111122223333";

    #[tokio::test]
    async fn apply_changes_the_status_and_raises_the_access_version_when_it_did() {
        use CredentialStatus::{Active, Inactive, Unspecified};
        let cluster = Cluster::production().await;
        let id = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential").access_key_id;
        let id = id.as_str();
        let active = "active";
        let inactive = "inactive";
        let not_found = |id: &str| Err(IamError::NoSuchAccessKey { access_key_id: id.to_owned() });
        for (owner, key_id, status, expected, key_status, version) in [
            (OWNER, id, Active, Ok(()), active, 1),
            (OWNER, id, Inactive, Ok(()), inactive, 2),
            (OWNER, id, Inactive, Ok(()), inactive, 2),
            (OWNER, id, Active, Ok(()), active, 3),
            (OWNER, id, Unspecified, Err(IamError::Malformed), active, 3),
            (OWNER, "AKIANONE", Inactive, not_found("AKIANONE"), active, 3),
            ("444455556666", id, Inactive, not_found(id), active, 3),
        ] {
            let found = cluster.iam.set_credential_status(&account(owner), key_id, status).await;
            assert_eq!(found, expected, "{owner} {key_id} {status:?}");
            assert_eq!(cluster.key_status(id), key_status, "{owner} {key_id} {status:?}");
            assert_eq!(access_version::read(&*cluster.view(), &account(OWNER)), version);
        }
    }

    #[tokio::test]
    async fn deactivation_wipes_the_decrypted_secret() {
        let cluster = Cluster::production().await;
        let id = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential").access_key_id;
        let (_, record) = tables::find(&cluster.tables(), id.as_str()).expect("the credential");
        let status = CredentialStatus::Inactive.into();
        let command = SetCredentialStatusCommand { account: OWNER.to_owned(), access_key_id: id.to_string(), status };
        let applied = command.apply(Timestamp::default(), &cluster.tables()).expect("applied");
        assert_eq!(applied.writes.evictions(), [record.sealed_secret]);
    }
}
