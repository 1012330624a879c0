//! Creates an access key for an account's root user, and the account if it does not exist. An operator's command: AWS
//! has a console page for it, but no API.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/root-user-access-key.html>

use super::kind;
use crate::error::IamError;
use crate::limits::ACCESS_KEYS_MAX;
use crate::tables::{
    self, AccessKeyRecord, AccountRecord, CreateCredentialCommand, CreatedCredential, CredentialKind, CredentialRecord,
    CredentialStatus, FORMAT, named_key,
};
use crate::user::no_such_user;
use crate::{AccessKeyId, Iam};
use crypto::Secret;
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, access_version};

/// A new access key. The plaintext secret exists only here.
#[derive(Debug)]
pub struct RootCredential {
    /// Its id.
    pub access_key_id: AccessKeyId,
    /// The secret access key, in ASCII: shown once.
    pub secret: Secret,
}

impl Iam {
    /// Creates an access key for the root user of `account`, and the account if it does not exist.
    ///
    /// # Errors
    /// [`IamError::AccessKeysLimit`], [`IamError::Crypto`] while the keyring is locked, [`IamError::Propose`].
    pub async fn create_root_credential(&self, account: &AccountId) -> Result<RootCredential, IamError> {
        self.check_home()?;
        let access_key_id = AccessKeyId::generate();
        let (secret, sealed_secret) = self.host.vault.new_access_key(account.as_str(), access_key_id.as_str())?;
        let command = CreateCredentialCommand {
            account: account.to_string(),
            access_key_id: access_key_id.to_string(),
            sealed_secret,
            user: String::new(),
        };
        self.propose(command).await?;
        Ok(RootCredential { access_key_id, secret })
    }
}

impl Command for CreateCredentialCommand {
    const KIND: u32 = kind::CREATE_ROOT_CREDENTIAL;
    type Reply = CreatedCredential;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CreatedCredential>, Refusal> {
        let Ok(account) = self.account.parse::<AccountId>() else {
            return Err(IamError::Malformed.into());
        };
        if tables::account_of(view, &self.access_key_id).is_some() {
            return Err(IamError::AccessKeyExists { access_key_id: self.access_key_id }.into());
        }

        // CreateAccessKey uses this command, too. An empty name stands for the root user.
        let mut user = match self.user.as_str() {
            "" => None,
            name => Some(tables::user(view, &account, name).ok_or_else(|| no_such_user(name))?),
        };
        let key_count = match &user {
            Some(user) => user.access_keys.len(),
            None => tables::root_credentials(view, &account).len(),
        };
        if key_count >= ACCESS_KEYS_MAX {
            return Err(IamError::AccessKeysLimit { max: ACCESS_KEYS_MAX }.into());
        }

        let mut writes = Writes::new();
        if let Some(user) = &mut user {
            user.access_keys.push(self.access_key_id.clone());
            writes.put_message(named_key(Table::IamUsers, &account, &user.name), user);
        }
        if tables::account(view, &account).is_none() {
            writes.put_message(tables::account_key(&account), &AccountRecord::new(at));
        }

        let owner = AccessKeyRecord { format: FORMAT, account: account.to_string() };
        writes.put_message(tables::access_key_key(&self.access_key_id), &owner);
        let key = tables::credential_key(&account, &self.access_key_id);
        let record = CredentialRecord {
            format: FORMAT,
            access_key_id: self.access_key_id,
            account: self.account,
            kind: if user.is_some() { CredentialKind::User } else { CredentialKind::Root }.into(),
            status: CredentialStatus::Active.into(),
            created_at: at.as_millis(),
            sealed_secret: self.sealed_secret,
            user: user.map(|user| user.name).unwrap_or_default(),
        };
        writes.put_message(key, &record);
        access_version::raise(view, &mut writes, &account);
        Ok(Applied { writes, reply: CreatedCredential { access_key_id: record.access_key_id } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Cluster, account};
    use state_machine::testing::Tables;

    const OWNER: &str = "111122223333";

    fn command(owner: &str, access_key_id: &str) -> CreateCredentialCommand {
        let account = owner.to_owned();
        let access_key_id = access_key_id.to_owned();
        CreateCredentialCommand { account, access_key_id, sealed_secret: vec![7], user: String::new() }
    }

    #[test]
    fn apply_makes_the_account_once_and_two_access_keys_at_most() {
        let mut tables = Tables::default();
        let exists = |id: &str| Err(IamError::AccessKeyExists { access_key_id: id.to_owned() });
        for (at, command, expected, version) in [
            (1, command(OWNER, "AKIA1"), Ok(()), 1),
            (2, command(OWNER, "AKIA1"), exists("AKIA1"), 1),
            (3, command("444455556666", "AKIA1"), exists("AKIA1"), 1),
            (4, command(OWNER, "AKIA2"), Ok(()), 2),
            (5, command(OWNER, "AKIA3"), Err(IamError::AccessKeysLimit { max: 2 }), 2),
            (6, command("444455556666", "AKIA3"), Ok(()), 2),
            (7, command("44445555", "AKIA4"), Err(IamError::Malformed), 2),
        ] {
            let found = tables.apply(Timestamp::from_millis(at), command).map(drop);
            assert_eq!(found, expected.map_err(Refusal::from), "at {at}");
            assert_eq!(access_version::read(&tables, &account(OWNER)), version, "at {at}");
        }
        assert_eq!(tables::account(&tables, &account(OWNER)).map(|a| a.created_at), Some(1));
        let (owner, record) = tables::find(&tables, "AKIA2").expect("the second one");
        assert_eq!((owner.as_str(), record.created_at, record.kind()), (OWNER, 4, CredentialKind::Root));
        assert_eq!((record.status(), record.sealed_secret), (CredentialStatus::Active, vec![7]));
    }

    #[tokio::test]
    async fn the_secret_is_shown_once_and_kept_sealed() {
        let cluster = Cluster::production().await;
        let credential = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential");
        let id = credential.access_key_id.as_str();
        let (_, record) = tables::find(&cluster.tables(), id).expect("the credential");
        let secret = credential.secret.expose_secret();
        assert_eq!(secret.len(), 40, "as long as AWS's");
        let sealed = &record.sealed_secret;
        assert!(!sealed.is_empty() && !sealed.windows(secret.len()).any(|part| part == secret));
        assert!(format!("{credential:?}").ends_with("secret: [redacted] }"), "{credential:?}");
    }

    #[tokio::test]
    async fn a_third_access_key_is_rejected() {
        let cluster = Cluster::production().await;
        for _ in 0..2 {
            cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential");
        }
        let third = cluster.iam.create_root_credential(&account(OWNER)).await;
        assert_eq!(third.map(|_| ()), Err(IamError::AccessKeysLimit { max: 2 }));
        assert_eq!(tables::credentials(&cluster.tables(), &account(OWNER)).len(), 2);
    }

    #[test]
    fn command_format_is_pinned() {
        let bytes = prost::Message::encode_to_vec(&command(OWNER, "AKIA"));
        assert_eq!(hex::encode(bytes), "0a0c3131313132323232333333331204414b49411a0107");
        assert_eq!(CreateCredentialCommand::KIND, 100);
    }
}
