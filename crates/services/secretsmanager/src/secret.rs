//! Secrets in the wire format, without their values.

use crate::rotation_schedule::interval_days;
use crate::tables::SecretRecord;
use crate::tables::state::{AccountReplica, Rotation, Version};
use crate::{replication, stages};
use operation::{Tag, tag};
use proto::maybe_timestamp;
use proto::secretsmanager::v1::{
    DescribeSecretResponse, ExternalSecretRotationMetadataItem, RotationRulesType, SecretListEntry,
    SecretVersionStagesTypeList,
};
use state_machine::{Arn, Timestamp, View};
use std::collections::BTreeMap;

fn non_empty(text: String) -> Option<String> {
    Some(text).filter(|text| !text.is_empty())
}

/// The versions with labels, each with its labels.
fn staged(record: &SecretRecord) -> BTreeMap<String, SecretVersionStagesTypeList> {
    let staged = record.versions.iter().filter(|version| !version.stages.is_empty());
    let list = |version: &Version| SecretVersionStagesTypeList { items: stages::shown(version.stages.clone()) };
    staged.map(|version| (version.version_id.clone(), list(version))).collect()
}

/// The rotation rules in the wire format. After a successful rotation, AWS also shows the interval of a schedule expression
/// in days.
fn rules(rotation: &Rotation) -> Option<RotationRulesType> {
    let rules = rotation.rules.clone()?;
    let days = match (rules.after_days, rotation.rotated_at) {
        (0, 0) => None,
        (0, rotated_at) => interval_days(&rules, Timestamp::from_millis(rotated_at)),
        (days, _) => Some(days),
    };
    Some(RotationRulesType {
        automatically_after_days: days.and_then(|days| i64::try_from(days).ok()),
        duration: non_empty(rules.duration),
        schedule_expression: non_empty(rules.expression),
    })
}

/// The last second of the next rotation window, which AWS shows as the next rotation date; 0 for none.
fn last_second(rotation: &Rotation) -> u64 {
    rotation.window_closes_at.saturating_sub(1_000)
}

fn metadata(items: Vec<Tag>) -> Vec<ExternalSecretRotationMetadataItem> {
    let item = |item: Tag| ExternalSecretRotationMetadataItem { key: Some(item.key), value: Some(item.value) };
    items.into_iter().map(item).collect()
}

/// The secret's tags, and those with the error and the warning of its rotation. AWS's responses have no member for them,
/// and SDKs drop unknown ones. Tools that manage tags ignore those that begin with `aws:`.
fn tags(mut tags: Vec<Tag>, rotation: &Rotation) -> Vec<Tag> {
    if rotation.enabled && !rotation.failure.is_empty() {
        tags.push(Tag { key: "aws:secretsmanager:rotationError".to_owned(), value: rotation.failure.clone() });
    }
    if rotation.enabled && !rotation.warning.is_empty() {
        tags.push(Tag { key: "aws:secretsmanager:rotationWarning".to_owned(), value: rotation.warning.clone() });
    }
    tags
}

/// The members that the response of DescribeSecret and an entry of ListSecrets have in common.
macro_rules! shown {
    ($message:ident, $arn:ident, $record:ident) => {{
        let rotation = $record.rotation.clone().unwrap_or_default();
        let tags = tags($record.tags.clone(), &rotation);
        $message {
            rotation_enabled: $record.rotation.as_ref().map(|rotation| rotation.enabled),
            rotation_rules: rules(&rotation),
            last_rotated_date: maybe_timestamp(rotation.rotated_at),
            next_rotation_date: maybe_timestamp(last_second(&rotation)),
            rotation_lambda_arn: non_empty(rotation.function),
            external_secret_rotation_metadata: metadata(rotation.partner_metadata),
            external_secret_rotation_role_arn: non_empty(rotation.partner_role),
            r#type: non_empty($record.partner.clone()),
            primary_region: $record.primary_region().map(str::to_owned),
            arn: Some($arn.to_string()),
            name: Some($record.name),
            description: non_empty($record.description),
            kms_key_id: non_empty($record.kms_key_id),
            last_changed_date: maybe_timestamp($record.changed_at),
            last_accessed_date: maybe_timestamp($record.accessed_on),
            deleted_date: maybe_timestamp($record.deleted_at),
            created_date: maybe_timestamp($record.created_at),
            empty_tags: $record.untagged && tags.is_empty(),
            tags: tag::shown(&tags),
            ..$message::default()
        }
    }};
}

/// The response of DescribeSecret.
pub(crate) fn described(view: &dyn View, arn: &Arn, record: SecretRecord) -> DescribeSecretResponse {
    // While the rotation is disabled, AWS shows the date in ListSecrets only.
    let rotated_at = record.rotation.as_ref().filter(|rotation| rotation.enabled).map(|rotation| rotation.rotated_at);
    DescribeSecretResponse {
        last_rotated_date: maybe_timestamp(rotated_at.unwrap_or_default()),
        version_ids_to_stages: staged(&record),
        replication_status: replication::statuses(view, record.replication.as_ref()),
        cross_account_replicas: record.account_replica.iter().map(AccountReplica::shown).collect(),
        ..shown!(DescribeSecretResponse, arn, record)
    }
}

/// The entry of a secret in ListSecrets.
pub(crate) fn listed(arn: &Arn, record: SecretRecord) -> SecretListEntry {
    SecretListEntry { secret_versions_to_stages: staged(&record), ..shown!(SecretListEntry, arn, record) }
}
