//! The physical resource: the state that a stack stores for each of its resources.

use crate::protection::Written;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use template::{Attribute, Attributes, Identity, ResourceType, Version, Wanted};

/// What a stack remembers of a resource. It can contain a secret access key, so it has no Debug.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Physical {
    /// Such as `AWS::KMS::Key`.
    kind: String,
    /// [`Wanted::name`]
    pub name: String,
    /// [`Wanted::arn`]. For a setting of a secret, the secret's ARN.
    pub(crate) arn: Option<String>,
    /// The attributes that the cluster has chosen.
    attributes: BTreeMap<String, String>,
    /// Its properties.
    pub version: Version,
    /// Tells it from a later resource of the same name. `None` if its id does that, or if it could not be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) fingerprint: Option<String>,
    /// The settings that existed before the stack asked for them, with their values. They outlive the resource.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) borrowed: BTreeMap<String, Value>,
    /// The stack's last write of a secret's or parameter's value. A node of 0.3.0 or earlier drops it when it changes the resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) written: Option<Written>,
}

impl Physical {
    /// A resource that is about to be created.
    pub fn new(wanted: &Wanted<'_>, version: Version) -> Self {
        let kind = wanted.resource.kind.aws_name.to_owned();
        let name = wanted.name.clone().unwrap_or_default();
        Self {
            kind,
            name,
            arn: wanted.arn.clone(),
            attributes: BTreeMap::new(),
            version,
            fingerprint: None,
            borrowed: BTreeMap::new(),
            written: None,
        }
    }

    /// Its type.
    ///
    /// # Panics
    /// If the type is unknown. New types need a feature level, so a node never reads one that it does not know.
    pub fn kind(&self) -> &'static ResourceType {
        ResourceType::find(&self.kind).expect("a stored type is known")
    }

    /// The attributes that the cluster has chosen.
    pub fn attributes(&self) -> Attributes {
        let known = |name| Some((name, Attribute::Text(self.attributes.get(name)?.clone())));
        self.kind().attribute_names().filter_map(known).collect()
    }

    /// Adds attributes.
    pub fn learn(&mut self, attributes: Attributes) {
        for (name, attribute) in attributes {
            if let Attribute::Text(text) = attribute {
                self.attributes.insert(name.to_owned(), text);
            }
        }
    }

    /// The `Ref` that the cluster has chosen, or else its name.
    pub(crate) fn id(&self) -> &str {
        self.attributes.get("Ref").unwrap_or(&self.name)
    }

    /// True if its ARN does not follow from its template, or not yet.
    pub fn lacks_arn(&self) -> bool {
        self.arn.is_none()
    }

    /// Its identifier in calls. Secrets use the ARN, because a later secret can have the same name but not that ARN.
    pub(crate) fn address(&self) -> &str {
        match self.kind.strip_prefix("AWS::SecretsManager::") {
            Some("Secret") => self.id(),
            Some(_) => self.arn.as_ref().unwrap_or(&self.name),
            None => &self.name,
        }
    }

    /// True if deleting one of the two deletes the other. For attachments, see [`crate::Setting`].
    pub fn is_same(&self, other: &Self) -> bool {
        self.kind == other.kind && self.kind().identity() != Identity::Attachment && self.id() == other.id()
    }
}
