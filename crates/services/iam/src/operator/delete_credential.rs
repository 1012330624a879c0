//! Deletes an access key for an operator. DeleteAccessKey proposes the same command.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_DeleteAccessKey.html>

use super::kind;
use crate::Iam;
use crate::error::IamError;
use crate::tables::{self, DeleteCredentialCommand, named_key};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, access_version};

impl Iam {
    /// Deletes the account's access key. Once this returns, no node accepts the key.
    ///
    /// # Errors
    /// [`IamError::NoSuchAccessKey`], [`IamError::Propose`].
    pub async fn delete_credential(&self, account: &AccountId, access_key_id: &str) -> Result<(), IamError> {
        let command = DeleteCredentialCommand { account: account.to_string(), access_key_id: access_key_id.to_owned() };
        self.propose_revocation(account, command).await
    }
}

impl Command for DeleteCredentialCommand {
    const KIND: u32 = kind::DELETE_CREDENTIAL;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<Self::Reply>, Refusal> {
        let Ok(account) = self.account.parse::<AccountId>() else {
            return Err(IamError::Malformed.into());
        };
        let Some(record) = tables::credential(view, &account, &self.access_key_id) else {
            return Err(IamError::NoSuchAccessKey { access_key_id: self.access_key_id }.into());
        };

        let mut writes = Writes::new();
        writes.delete(tables::credential_key(&account, &self.access_key_id));
        writes.delete(tables::access_key_key(&self.access_key_id));
        writes.delete(tables::last_use_key(&account, &self.access_key_id));
        // Wipes the decrypted secret from each node's cache.
        writes.evict(record.sealed_secret);

        // A key of the root user has no user record.
        if let Some(mut user) = tables::user(view, &account, &record.user) {
            user.access_keys.retain(|id| *id != self.access_key_id);
            writes.put_message(named_key(Table::IamUsers, &account, &user.name), &user);
        }

        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Cluster, account};

    const OWNER: &str = "111122223333";

    #[tokio::test]
    async fn a_deleted_access_key_is_unknown_and_makes_room() {
        let cluster = Cluster::production().await;
        let id = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential").access_key_id;
        let id = id.as_str();
        cluster.iam.create_root_credential(&account(OWNER)).await.expect("another");
        let none = || Err(IamError::NoSuchAccessKey { access_key_id: id.to_owned() });
        let active = "active";

        // The two creations have raised the access version to 2. Only the deletion that succeeds raises it again.
        for (owner, expected, key_status, version) in
            [("444455556666", none(), active, 2), (OWNER, Ok(()), "unknown", 3), (OWNER, none(), "unknown", 3)]
        {
            assert_eq!(cluster.iam.delete_credential(&account(owner), id).await, expected, "{owner}");
            assert_eq!(cluster.key_status(id), key_status, "{owner}");
            assert_eq!(access_version::read(&*cluster.view(), &account(OWNER)), version, "{owner}");
        }

        // The root user was at its limit of two keys before.
        assert!(cluster.iam.create_root_credential(&account(OWNER)).await.is_ok());
    }

    #[tokio::test]
    async fn deletion_wipes_the_decrypted_secret() {
        let cluster = Cluster::production().await;
        let id = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential").access_key_id;
        let (_, record) = tables::find(&cluster.tables(), id.as_str()).expect("the credential");
        let command = DeleteCredentialCommand { account: OWNER.to_owned(), access_key_id: id.to_string() };
        let applied = command.apply(Timestamp::default(), &cluster.tables()).expect("applied");
        assert_eq!(applied.writes.evictions(), [record.sealed_secret]);
    }
}
