//! [`Slot`]: the stored state of one logical id of a CloudFormation stack.
//!
//! It usually holds one physical resource. During a replacement it holds the old and the new one, to allow a rollback.

use crate::draft::Stored;
use provision::{Physical, Prior};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use template::{Hashes, Policies, ResourceType};

/// A resource that exists. It has no Debug, as [`Physical`] has none.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Instance {
    pub physical: Physical,
    pub physical_id: String,
    pub policies: Policies,
    /// The logical ids that must outlive it.
    pub dependencies: BTreeSet<String>,
    pub stage: Stage,
}

/// How far the creation of a resource has got.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Stage {
    /// It may or may not exist. Retrying the step resolves that.
    Begun,
    /// It exists, but waits for something, or its creation has failed halfway.
    Made,
    Complete,
}

/// A part whose name is the logical id.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Slot {
    /// Such as `AWS::KMS::Key`.
    pub kind: String,
    /// A ResourceStatus of the API.
    pub status: String,
    pub reason: String,
    pub updated_at: u64,
    /// The resource that references get.
    pub live: Option<Instance>,
    /// The resource of the running step.
    pub creating: Option<Instance>,
    /// The resource of the last stable template, which `live` has replaced. A rollback returns to it.
    pub replaced: Option<Instance>,
    /// Resources that were created since then, and that no template needs.
    pub obsolete: Vec<Instance>,
}

impl Stored for Slot {
    const KIND: &'static str = "resource";
}

/// The state of a resource before an update, for its rollback. A part whose name is the logical id.
impl Stored for Prior {
    const KIND: &'static str = "prior";
}

impl Slot {
    /// The live resource, and the one that a rollback returns to.
    pub(crate) fn in_use(&self) -> impl Iterator<Item = &Instance> {
        self.live.iter().chain(&self.replaced)
    }

    pub(crate) fn physical_id(&self) -> &str {
        self.live.as_ref().or(self.creating.as_ref()).map_or("", |instance| &instance.physical_id)
    }

    /// Makes `new` the live resource.
    pub(crate) fn replace(&mut self, new: Instance) {
        let previous = self.live.replace(new);
        match self.replaced {
            None => self.replaced = previous,
            Some(_) => self.obsolete.extend(previous),
        }
    }

    /// Returns to the resource of the last stable template. False if it is the live one.
    pub(crate) fn restore(&mut self) -> bool {
        let Some(replaced) = self.replaced.take() else { return false };
        self.obsolete.extend(self.live.replace(replaced));
        true
    }

    /// Ends a creation that has failed. What it has made is deleted later, whatever its policy, because nothing has used it.
    pub(crate) fn abandon(&mut self) {
        let created = self.creating.take().filter(|instance| instance.stage != Stage::Begun);
        self.obsolete.extend(created.map(|instance| Instance { policies: Policies::default(), ..instance }));
    }
}

impl Instance {
    /// The changed properties that need a new resource.
    pub(crate) fn changes_requiring_replacement(&self, hashes: &Hashes) -> Vec<String> {
        let kind: &ResourceType = self.physical.kind();
        self.physical.version.changed(hashes).into_iter().filter(|name| kind.is_replaced_by(name)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_form_is_pinned() {
        let instance = r#"{"physical":{"kind":"AWS::KMS::Key","name":"n","arn":null,"attributes":{"Ref":"k"},"version":{"hashes":{"Enabled":"h"},"members":{"Enabled":false}}},"physical_id":"k","policies":{"deletion":"Retain","replacement":"Delete"},"dependencies":["A"],"stage":"Complete"}"#;
        let stored = format!(
            r#"{{"kind":"t","status":"s","reason":"r","updated_at":1,"live":{instance},"creating":null,"replaced":null,"obsolete":[]}}"#
        );
        let slot: Slot = serde_json::from_str(&stored).expect("a slot");
        assert_eq!((slot.physical_id(), serde_json::to_string(&slot).expect("JSON")), ("k", stored.clone()));
    }

    #[test]
    fn the_stored_form_of_ownership_is_pinned() {
        let stored = r#"{"kind":"AWS::KMS::Key","name":"n","arn":null,"attributes":{},"version":{"hashes":{},"resolved":{"A":"h"},"members":{}},"fingerprint":"f","borrowed":{"B":1}}"#;
        let physical: Physical = serde_json::from_str(stored).expect("a resource");
        assert_eq!(serde_json::to_string(&physical).expect("JSON"), stored);
    }

    #[test]
    fn the_stored_form_of_a_written_value_is_pinned() {
        let version = r#"{"id":"1","written_at":2,"key":"k"}"#;
        let stored = format!(
            r#"{{"kind":"AWS::SSM::Parameter","name":"n","arn":null,"attributes":{{}},"version":{{"hashes":{{}},"members":{{}}}},"written":{{"version":{version},"secrets":["d"]}}}}"#
        );
        let physical: Physical = serde_json::from_str(&stored).expect("a resource");
        assert_eq!(serde_json::to_string(&physical).expect("JSON"), stored);

        let stored = format!(
            r#"{{"members":{{}},"entries":{{}},"documents":{{}},"stages":null,"protection":{{"current":{version},"previous_id":"0","key_name":"a","next_key":"k","is_covered":true}},"secrets":["d"]}}"#
        );
        let prior: Prior = serde_json::from_str(&stored).expect("a prior state");
        assert_eq!(serde_json::to_string(&prior).expect("JSON"), stored);
    }
}
