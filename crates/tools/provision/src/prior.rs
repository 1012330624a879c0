//! The state of a resource before an update. A rollback returns to it, because the previous template knows neither generated values nor
//! what was changed by hand.
//!
//! A member is a property, such as `Tags`, and an entry is one key of it. A setting is something that the resource puts
//! on a holder, such as an inline policy on a role.

use crate::{Account, Physical, Protection, resources};
use anyhow::Result;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use template::{Edit, Found, TypeName, VALUE_PROPERTIES, Wanted};

/// Members that cannot be written as they are read. The previous template restores them.
const NOT_RESTORED: [&str; 6] =
    ["HostedRotationLambda", "ReplicaRegions", "RotationLambdaARN", "RotationRules", "Subscription", "Tier"];

/// What updates have overwritten since the stack was stable. It can contain the value of a parameter, so it has no Debug.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Prior {
    members: BTreeMap<String, Value>,
    /// By member and entry: its value as a list of one, or an empty list if it did not exist.
    entries: BTreeMap<String, BTreeMap<String, Vec<Value>>>,
    /// The policies among its settings, by their keys.
    documents: BTreeMap<String, Value>,
    /// `VersionIdsToStages` of a secret.
    stages: Option<Value>,
    /// How a secret or parameter was stored before its value, type or key changed. Release 0.3.0 records none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    protection: Option<Protection>,
    /// The digests of the secrets in that value, if the stack had written it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    secrets: Option<BTreeSet<String>>,
}

impl Prior {
    /// Adds what `edits` overwrite. The first state of each member stays.
    pub(crate) fn record(&mut self, found: &Found, edits: &[Edit]) {
        for edit in edits.iter().filter(|edit| !NOT_RESTORED.contains(&edit.name)) {
            let live_value = found.members.get(edit.name).unwrap_or(&Value::Null);
            // A secret's value is not recorded. A rollback moves the stages back to their versions instead.
            if edit.name.ends_with("SecretString") {
                self.stages = self.stages.take().or_else(|| found.members.get("VersionIdsToStages").cloned());
            } else if edit.added.is_empty() && edit.removed.is_empty() && !live_value.is_null() {
                self.members.entry(edit.name.to_owned()).or_insert_with(|| live_value.clone());
            }

            for key in edit.added.iter().map(|(key, _)| key).chain(&edit.removed) {
                let entries = self.entries.entry(edit.name.to_owned()).or_default();
                entries.entry(key.clone()).or_insert_with(|| Vec::from_iter(live_value.get(key).cloned()));
            }
        }
    }

    /// Adds how a secret or parameter is stored, if the step is the first to change that. Call it before [`Self::record`].
    pub(crate) fn record_value(&mut self, wanted: &Wanted<'_>, physical: &Physical, found: &Found, live: Protection) {
        let changes_value = VALUE_PROPERTIES.iter().chain(&["KmsKeyId", "Type"]).any(|name| wanted.is_changed(name));
        // An earlier release may have recorded a value. The present key need not be that value's.
        if !changes_value || self.protection.is_some() || self.value().is_some() {
            return;
        }

        // Also if the parameter has the new value or type already. The previous template must not replace those.
        if physical.kind().name == TypeName::Parameter {
            for name in ["Type", "Value"] {
                self.members.extend(found.members.get(name).map(|value| (name.to_owned(), value.clone())));
            }
        }
        let own = physical.written.as_ref().filter(|written| written.version == live.current);
        self.secrets = own.and_then(|written| written.secrets.clone());
        self.protection = Some(live);
    }

    /// The value that a parameter had.
    pub(crate) fn value(&self) -> Option<&Value> {
        self.members.get("Value")
    }

    pub(crate) fn protection(&self) -> Option<&Protection> {
        self.protection.as_ref()
    }

    pub(crate) fn secrets(&self) -> Option<&BTreeSet<String>> {
        self.secrets.as_ref()
    }

    /// Adds the policies among these settings, before this resource or another one overwrites them.
    pub fn record_documents(&mut self, settings: &BTreeMap<String, Value>) {
        for (key, document) in settings.iter().filter(|(_, value)| value.get("Statement").is_some()) {
            self.documents.entry(key.clone()).or_insert_with(|| document.clone());
        }
    }

    /// Puts the recorded policies into `wanted`. It has one document for all users, groups and roles of a policy, but
    /// each of them may have had its own. Those are written at once instead.
    async fn restore_documents(&self, account: &Account, wanted: &mut Wanted<'_>, live: &Physical) -> Result<()> {
        for setting in live.settings() {
            let Some(document) = self.documents.get(&setting.key) else { continue };
            let Some(entry) = &setting.entry else {
                wanted.set(setting.member, document.clone());
                continue;
            };

            let mut entries = wanted.value(setting.member).and_then(Value::as_object).cloned().unwrap_or_default();
            if resources::has_document_per_holder(live) {
                resources::put_document(account, live, &setting, document).await?;
                entries.remove(entry);
            } else {
                entries.insert(entry.clone(), document.clone());
            }
            wanted.set(setting.member, entries.into());
        }
        Ok(())
    }

    /// Makes the prior state the wanted one. A secret gets its versions back at once.
    ///
    /// # Errors
    /// If a call fails.
    pub async fn restore(&self, account: &Account, wanted: &mut Wanted<'_>, live: &Physical) -> Result<()> {
        self.restore_documents(account, wanted, live).await?;

        for (name, value) in &self.members {
            wanted.set(name, value.clone());
        }
        for (name, entries) in &self.entries {
            let mut all = wanted.value(name).and_then(Value::as_object).cloned().unwrap_or_default();
            for (key, value) in entries {
                all.remove(key);
                all.extend(value.first().map(|value| (key.clone(), value.clone())));
            }
            wanted.set(name, all.into());
        }

        // A secret's value never comes from the previous template. Without stages, the update has written none.
        wanted.changed.get_or_insert_default().retain(|name| !name.ends_with("SecretString"));
        match &self.stages {
            Some(stages) => resources::restore_stages(account, live, stages).await,
            None => Ok(()),
        }
    }
}
