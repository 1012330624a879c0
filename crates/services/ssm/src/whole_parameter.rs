//! A parameter with everything that belongs to it, for restores and merges.
//!
//! The patterns in this file name every stored field, and must have no `..`. So a new field does not compile until
//! `guards_of` and `ciphertext_of` say whether it is a guard, and `new_version` and `recreation` what happens to it.

use crate::limits::{RECREATED_BYTES_MAX, STANDARD_SECURE_BYTES_MAX};
use crate::parameter::public_type;
use crate::parameter_name::arn_of;
use crate::parameter_policy::InlinePolicyType;
use crate::secure_string::{DEFAULT_KEY, context};
use crate::selector::{Reference, SelectedVersion};
use crate::tables::state::{ParameterPolicy, RecreateParameterCommand};
use crate::tables::{self, ParameterRecord, ParameterType, VersionRecord};
use crate::{SsmError, review, sharing};
use operation::{Call, Fault, ServiceError as _};
use prost::Message as _;
use proto::Enumeration as _;
use secretsmanager::whole_value::{Absence, Ciphertext, Guards, NewVersion, Recreation, Request, ValueKey, WholeValue};
use serde_json::{Value, json};
use state_machine::{AccountId, Arn, Key, Refusal, Timestamp, View, scan_all};

/// A parameter. Its value is the newest version, unless its name has a version number or a label.
pub struct WholeParameter {
    record: ParameterRecord,
    version: VersionRecord,
    guards: Guards,
}

impl WholeValue for WholeParameter {
    const SERVICE: &'static str = "ssm";
    type Recreate = RecreateParameterCommand;

    fn find(view: &dyn View, call: &Call, id: &str) -> Result<Self, Fault> {
        let reference = Reference::parse(id, call)?;
        let account = &call.caller.account;
        let record =
            tables::parameter(view, account, reference.name.as_str()).filter(|_| reference.account == *account);
        let SelectedVersion { parameter: record, version, selector: _ } = reference.find(view, record)?;

        let guards = guards_of(view, call, &record, &version);
        Ok(Self { record, version, guards })
    }

    fn name(&self) -> &str {
        &self.record.name
    }

    fn row(&self, account: &AccountId) -> Key {
        tables::parameter_row(account, &self.record.name)
    }

    fn guards(&self) -> &Guards {
        &self.guards
    }

    fn version(&self) -> Option<String> {
        Some(self.version.version.to_string())
    }

    fn written_at(&self) -> u64 {
        self.version.modified_at
    }

    fn read(&self) -> Request {
        let name = format!("{}:{}", self.record.name, self.version.version);
        Request { operation: "GetParameter", members: json!({ "Name": name, "WithDecryption": true }) }
    }

    fn content(response: &Value) -> Value {
        json!({ "Value": response["Parameter"]["Value"] })
    }

    /// A parameter is deleted at once.
    fn cancel_deletion(&self) -> Option<Request> {
        None
    }

    /// No operation destroys a single version of a parameter.
    fn is_destroyed(&self, _present: &dyn View) -> bool {
        false
    }

    fn keys_in_history(&self, present: &dyn View, call: &Call, existing: &Self) -> Option<Vec<ValueKey>> {
        let account = &call.caller.account;
        let kept = SelectedVersion::numbered(present, account, existing.record.clone(), self.version.version)?.version;
        // After a deletion or a fork, one number can stand for two values.
        let is_same = kept.modified_at == self.version.modified_at && kept.value == self.version.value;
        is_same.then(|| self.guards.keys.clone())
    }

    fn new_version(&self, present: &dyn View, call: &Call, existing: &Self) -> NewVersion {
        let VersionRecord {
            r#type: _,
            key_id: saved_key_name,
            advanced,
            // The caller decrypts it, and adds it to the request.
            value: _,
            // The parameter keeps its own.
            description: _,
            allowed_pattern: _,
            data_type: _,
            policies: _,
            // PutParameter sets these.
            format: _,
            version: _,
            modified_at: _,
            modified_by: _,
        } = &self.version;

        // The parameter keeps its key. Only if it has none, or the default one, does the saved key take its place.
        let key = match (self.guards.keys.first(), &existing.guards.next_key) {
            (Some(saved), None) => Some((name_of_key(present, call, saved, saved_key_name), saved)),
            (Some(saved), Some(own)) if own.is_default && !saved.is_default => {
                Some((name_of_key(present, call, saved, saved_key_name), saved))
            }
            (_, Some(own)) => Some((existing.version.key_id.clone(), own)),
            (None, None) => None,
        };
        let r#type = if key.is_some() { ParameterType::SecureString } else { self.version.r#type() };

        let mut members =
            json!({ "Name": self.record.name, "Type": public_type(r#type).aws_name(), "Overwrite": true });
        if let Some((name, _)) = &key {
            members["KeyId"] = name.as_str().into();
        }
        // The value may be too long for the standard tier, also if it fitted there as a String and now gets encrypted.
        let gets_encrypted = r#type != self.version.r#type();
        if *advanced || (gets_encrypted && self.version.value.len() > STANDARD_SECURE_BYTES_MAX) {
            members["Tier"] = "Advanced".into();
        }
        NewVersion {
            request: Request { operation: "PutParameter", members },
            key: key.map(|(_, key)| key.clone()),
            changes_type: r#type != existing.version.r#type(),
        }
    }

    fn recreation(
        &self,
        past: &dyn View,
        present: &dyn View,
        call: &Call,
        _absence: Absence,
    ) -> Recreation<RecreateParameterCommand> {
        let ParameterRecord { format, name, newest, tags, mut labels, mut oldest_version, policy } =
            self.record.clone();
        let mut newest = newest.expect("a parameter has a newest version");
        let mut left_out = Vec::new();
        if remove_past_expiration(&mut newest, call.time(present)) {
            left_out.push("its expiration has passed, and is removed".to_owned());
        }

        let account = &call.caller.account;
        let mut rows = scan_all(past, tables::previous_version_rows(account, &name).as_bytes());
        let mut bytes = 0;
        let last_excess = rows.iter().rposition(|(_, row)| {
            bytes += row.len();
            bytes > RECREATED_BYTES_MAX
        });
        if let Some(last_excess) = last_excess {
            rows.drain(..=last_excess);
            oldest_version = newest.version - rows.len() as u64;
            labels.retain(|_, version| *version >= oldest_version);
            left_out.push(format!("its versions before {oldest_version} are too large to come back"));
        }
        let decode = |(_, row): &(Vec<u8>, Vec<u8>)| VersionRecord::decode(row.as_slice()).expect("a row of versions");
        let previous_versions: Vec<VersionRecord> = rows.iter().map(decode).collect();

        let current = Vec::from_iter(ciphertext_of(call, &name, &newest));
        let encrypted = previous_versions.iter().filter_map(|version| ciphertext_of(call, &name, version));
        let history = encrypted.map(|ciphertext| vec![ciphertext]).collect();
        let needs_new_version = self.version.version != newest.version;

        let record = ParameterRecord { format, name, newest: Some(newest), tags, labels, oldest_version, policy };
        Recreation {
            guards: guards_of(present, call, &record, &self.version),
            command: RecreateParameterCommand {
                account: account.to_string(),
                parameter: Some(record),
                previous_versions,
            },
            current,
            history,
            left_out,
            is_detached: false,
            needs_new_version,
        }
    }

    fn fault(refusal: &Refusal) -> Fault {
        SsmError::of_refusal(refusal).into()
    }
}

/// The guards of one version of a parameter in `view`.
fn guards_of(view: &dyn View, call: &Call, record: &ParameterRecord, version: &VersionRecord) -> Guards {
    // Whoever may read a parameter may read each version, by number or by label.
    let ParameterRecord { name, tags, policy, format: _, newest: _, labels: _, oldest_version: _ } = record;

    let mut guards = Guards::default();
    guards.add_tags(tags);
    if let Some(ParameterPolicy { text, as_given, policy_id: _ }) = policy {
        guards.add_policy(text, as_given);
    }
    // Shares are rows of RAM. They end with their parameter, and do not come back with it.
    if let Some(shared) = sharing::resource(&call.caller.account, name).policy(view, |principal| principal.id.clone()) {
        guards.policies.insert("sharing through RAM", shared);
    }

    if let Some(Ciphertext { key, .. }) = ciphertext_of(call, name, version) {
        guards.next_key = Some(ValueKey::named(view, call, &version.key_id, key.is_default));
        guards.keys = vec![key];
    }
    guards
}

/// `None` unless the version is a SecureString. Its key is a version's only guard, and all fields come back unchanged.
pub(crate) fn ciphertext_of(call: &Call, name: &str, version: &VersionRecord) -> Option<Ciphertext> {
    let VersionRecord {
        key_id,
        // These three decide where the ciphertext is.
        r#type: _,
        advanced: _,
        value: _,
        // No authorization of a read depends on these.
        format: _,
        version: _,
        description: _,
        allowed_pattern: _,
        data_type: _,
        modified_at: _,
        modified_by: _,
        policies: _,
    } = version;

    let blob = review::ciphertext(version)?;
    let is_default = key_id.rsplit(':').next() == Some(DEFAULT_KEY);
    let key = ValueKey::of_blob(&blob, is_default);
    Some(Ciphertext { blob, context: context(&arn_of(&call.region, &call.caller.account, name)), key })
}

/// A name of `key` in `view`: its `saved_name`, unless that is an alias which has moved.
pub(crate) fn name_of_key(view: &dyn View, call: &Call, key: &ValueKey, saved_name: &str) -> String {
    if key.is_default || ValueKey::named(view, call, saved_name, false).is(key) {
        return saved_name.to_owned();
    }
    // An alias and its key belong to one account.
    let alias: Option<Arn> = saved_name.parse().ok();
    let owner = alias.and_then(|alias| alias.account().parse().ok()).unwrap_or_else(|| call.caller.account.clone());
    Arn::new("kms", &call.region, &owner, format!("key/{}", key.id)).to_string()
}

/// Removes an expiration that would delete the parameter at once, with the notifications about it. Returns true if it did.
fn remove_past_expiration(version: &mut VersionRecord, now: Timestamp) -> bool {
    let mut expirations = version.policies.iter().filter(|policy| policy.r#type() == InlinePolicyType::Expiration);
    let has_passed = expirations.any(|policy| policy.due_at <= now.as_millis());
    if has_passed {
        version.policies.retain(|policy| policy.r#type() == InlinePolicyType::NoChangeNotification);
    }
    has_passed
}
