//! Creates a missing secret again from a backup or from lost writes: with its ARN, policy, tags and versions at once.
//!
//! [`crate::whole_secret`] decides what the command contains.

use crate::tables::state::RecreateSecretCommand;
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, destroyed_versions};
use access::quota::{self, Quota};
use state_machine::{
    AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, feature_level, kind,
};

impl Command for RecreateSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 26;
    const LEVEL: u32 = feature_level::RESTORED_VALUES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut record = SecretRecord { changed_at: at.as_millis(), ..self.secret.expect("a command has its secret") };
        if tables::secret(view, &account, &record.name).is_some() {
            return Err(SecretsError::AlreadyExists { name: record.name }.into());
        }

        let mut writes = Writes::new();
        quota::take(view, &mut writes, &account, Quota::Secrets).map_err(|_| SecretsError::SecretQuota)?;
        destroyed_versions::take_back(view, &mut writes, &account, &mut record);
        for version in self.values {
            record.check_not_destroyed(&version.version_id)?;
            tables::put_version(&mut writes, &account, &record.name, &version.version_id, version.value);
        }
        tables::put_secret(&mut writes, &account, None, &record);

        // As after PutResourcePolicy. A proposal for this ARN may have been authorized under a later policy.
        if !record.policy.is_empty() {
            access_version::raise(view, &mut writes, &account);
        }
        Ok(writes.into())
    }
}
