//! Permits to decrypt the value of a version. [`SecretsManager::read_version`] needs one, and only this file creates them.
//!
//! A comparison with a stored value reveals as much as a read to a caller who can guess. The permission to use the KMS key is not
//! enough, because every principal of the account may use the default key.
//!
//! `docs/decisions/0141-decryption-needs-a-permit.md` has the reasons.

use crate::operations::get_secret_value::select;
use crate::secret_id::{SecretId, arn_of_record};
use crate::service::Permitted;
use crate::tables::state::Version;
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, stages};
use operation::{Call, Conditions, Region, ResourceArn, one};
use proto::secretsmanager::v1::GetSecretValueRequest;
use state_machine::{AccountId, View};

/// The action that reads a value.
pub(crate) const READ: &str = "secretsmanager:GetSecretValue";

/// The proof that the value of one version may be decrypted.
pub(crate) struct DecryptPermit<'a> {
    arn: ResourceArn,
    name: &'a str,
    version: &'a Version,
}

/// A secret whose values the caller may read, with the selector that was authorized.
pub(crate) struct Readable<'a> {
    found: Permitted<()>,
    request: &'a GetSecretValueRequest,
}

impl<'a> DecryptPermit<'a> {
    /// The permit to copy a version to the replicas of its secret. Each replica was authorized when a caller added it. `None` if the
    /// secret has no replica, or not this version.
    pub(crate) fn for_replicas(
        region: &Region,
        account: &AccountId,
        record: &'a SecretRecord,
        version_id: &str,
    ) -> Option<Self> {
        let has_replica = !record.replicas().is_empty() || record.associated_replica().is_some();
        let version = stages::version(&record.versions, version_id).filter(|_| has_replica)?;
        Some(Self { arn: arn_of_record(region, account, record), name: &record.name, version })
    }

    /// The secret's ARN.
    pub(crate) fn arn(&self) -> &ResourceArn {
        &self.arn
    }

    /// The secret's name.
    pub(crate) fn name(&self) -> &'a str {
        self.name
    }

    /// The version.
    pub(crate) fn version(&self) -> &'a Version {
        self.version
    }
}

impl Readable<'_> {
    /// The secret.
    pub(crate) fn record(&self) -> &SecretRecord {
        &self.found.record
    }

    /// The permit for the requested version.
    pub(crate) fn permit(&self) -> Result<DecryptPermit<'_>, SecretsError> {
        let Permitted { record, arn, .. } = &self.found;
        let version = select(record, self.request.version_id.as_deref(), self.request.version_stage.as_deref())?;
        Ok(DecryptPermit { arn: arn.clone(), name: &record.name, version })
    }
}

impl SecretsManager {
    /// Authorizes GetSecretValue.
    pub(crate) fn permit_read<'a>(
        &self,
        view: &dyn View,
        call: &Call,
        id: &SecretId,
        request: &'a GetSecretValueRequest,
    ) -> Result<Readable<'a>, SecretsError> {
        // The label is only in the context if the request names it, not for `AWSCURRENT` by default:
        // <https://github.com/aws/aws-cli/issues/5031>.
        let conditions = |key: &str| match key {
            "secretsmanager:VersionId" => request.version_id.as_ref().and_then(one),
            "secretsmanager:VersionStage" => request.version_stage.as_ref().and_then(one),
            _ => None,
        };
        Ok(Readable { found: self.readable(view, call, READ, id, Conditions::of(&conditions))?.live()?, request })
    }

    /// The permit to compare the value of a retried write with the version that has its token. The access key that wrote the version
    /// gets it, and so does a caller who may read the version. `None` for all others, and if there is no such value.
    pub(crate) fn permit_retry<'a>(
        &self,
        view: &dyn View,
        call: &Call,
        account: &AccountId,
        record: &'a SecretRecord,
        token: &str,
    ) -> Option<DecryptPermit<'a>> {
        let version = stages::version(&record.versions, token)?;
        let written_by = tables::version(view, account, &record.name, token)?.value?.written_by;
        let is_writer = !written_by.is_empty() && written_by == call.caller.access_key_id;
        let conditions = |key: &str| if key == "secretsmanager:VersionId" { one(token) } else { None };
        let is_permitted =
            is_writer || self.check_record(view, call, READ, (account, record), Conditions::of(&conditions)).is_ok();
        let arn = arn_of_record(&call.region, account, record);
        is_permitted.then_some(DecryptPermit { arn, name: &record.name, version })
    }
}

/// The condition keys of a copy, which reads every version. Any condition on the version or label holds in a Deny,
/// and none in an Allow.
pub(crate) const ANY_VERSION: Conditions<'_> =
    Conditions::withholding(&["secretsmanager:VersionId", "secretsmanager:VersionStage"]);
