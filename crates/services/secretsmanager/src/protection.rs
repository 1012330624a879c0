//! Reads the [`Protection`] of a secret's value.

use crate::secret_id::SecretId;
use crate::secret_value::qualified_key_id;
use crate::stages::{self, CURRENT, PENDING, PREVIOUS};
use crate::tables::state::Version;
use crate::tables::{self, SecretRecord};
use kms::Protection;
use operation::Call;
use state_machine::{AccountId, View};

/// How a secret is protected, for a write that names `key_name` or else keeps the secret's key. It authorizes nothing.
pub fn protection(view: &dyn View, call: &Call, secret_id: &str, key_name: Option<&str>) -> Protection {
    let Ok(id) = SecretId::parse(secret_id, call) else { return Protection::default() };
    id.find(view).map(|record| of_record(view, call, id.account(), &record, key_name)).unwrap_or_default()
}

pub(crate) fn of_record(
    view: &dyn View,
    call: &Call,
    account: &AccountId,
    record: &SecretRecord,
    key_name: Option<&str>,
) -> Protection {
    let holder = |stage: &str| stages::holder(&record.versions, stage).filter(|version| !version.lacks_value);
    let Some(current) = holder(CURRENT) else { return Protection::default() };

    // After a change of the key, the previous key still decrypts the version.
    let keys = |version: &Version| {
        let row = tables::version(view, account, &record.name, &version.version_id);
        let sealed = row.and_then(|row| row.value).unwrap_or_default();
        [sealed.data_key, sealed.former_data_key].map(|blob| Protection::key_of(view, call, &blob))
    };
    let [key, _] = keys(current);

    let next_name = qualified_key_id(key_name.unwrap_or(&record.kms_key_id), call, account);
    let next_key = kms::target_arn(view, call, &next_name).map(|arn| arn.to_string());
    let mut labelled = [CURRENT, PENDING, PREVIOUS].into_iter().filter_map(holder);
    let is_covered = next_key.as_ref().is_some_and(|next| labelled.all(|version| keys(version).contains(next)));

    Protection {
        version: current.version_id.clone(),
        written_at: current.created_at,
        key: Some(key),
        previous_version: holder(PREVIOUS).map(|version| version.version_id.clone()),
        key_name: record.kms_key_id.clone(),
        next_key,
        is_covered,
    }
}
