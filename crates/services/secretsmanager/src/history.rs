//! The versions of a secret, for a person's [history](access_history).

use crate::secret_id::SecretId;
use crate::stages::{self, CURRENT, PREVIOUS};
use crate::tables::SecretRecord;
use crate::version_validity::{Validity, may_share_members, validity};
use crate::{SecretsError, SecretsManager};
use access_history::{Stored, Versions};
use operation::{Call, Conditions, Fault};
use state_machine::{View, cluster};

impl SecretsManager {
    /// Says which of the `known` versions of a secret are in use. A secret that is scheduled for deletion counts, since it can return.
    ///
    /// # Errors
    /// Those of ListSecretVersionIds, except for a missing secret.
    pub fn stored_versions(&self, view: &dyn View, call: &Call, arn: &str, known: &[&str]) -> Result<Stored, Fault> {
        let id = SecretId::parse(arn, call)?;
        let record = match self.readable(view, call, "secretsmanager:ListSecretVersionIds", &id, Conditions::NONE) {
            Err(SecretsError::SecretNotFound) => return Ok(Stored::Missing),
            permitted => permitted?.record,
        };

        let written_at = stages::holder(&record.versions, CURRENT).map_or(0, |version| version.created_at);
        let in_use_since = (written_at.saturating_sub(cluster::ahead(view)) / 1_000).cast_signed();
        let mut versions = Versions { in_use_since, ..Versions::default() };
        for version_id in known {
            let list = match validity(&record, version_id) {
                Validity::Works => &mut versions.in_use,
                Validity::NoRotator if has_stage_in_use(&record, version_id) => &mut versions.in_use,
                Validity::Ended if may_share_members(&record, version_id) => continue,
                Validity::Ended | Validity::NoRotator => &mut versions.ended,
                Validity::Unknown => continue,
            };
            list.insert((*version_id).to_owned());
        }
        Ok(Stored::Found(versions))
    }
}

/// True if a version has a stage that somebody has given it. AWSPREVIOUS comes by itself.
fn has_stage_in_use(record: &SecretRecord, version_id: &str) -> bool {
    stages::version(&record.versions, version_id)
        .is_some_and(|version| version.stages.iter().any(|stage| stage != PREVIOUS))
}
