//! What is known about the resources of a stack, while they are read and created.

use crate::value::Evaluated;
use std::collections::BTreeMap;

/// The value of a resource's attribute. It may be a secret, so it has no Debug.
#[derive(Clone, PartialEq, Eq)]
pub enum Attribute {
    /// The value.
    Text(String),
    /// The cluster shows the value only once, when it creates the resource.
    Withheld,
}

/// Attributes by name, such as `Arn`.
pub type Attributes = BTreeMap<&'static str, Attribute>;

/// The values of dynamic references, by their text with its braces.
pub type Resolved = BTreeMap<String, String>;

/// What is known about each resource, by logical id. It starts as [`crate::Stack::known`]. It may contain secrets, so it has no Debug.
#[derive(Clone, Default)]
pub struct Known {
    /// The attributes that the cluster has chosen.
    pub(crate) found: BTreeMap<String, Attributes>,
    /// The names with which a managed stack has created its resources.
    pub(crate) names: BTreeMap<String, String>,
    /// The values of each resource's dynamic references.
    pub(crate) resolved: BTreeMap<String, Resolved>,
    /// Every attribute, as `Ref` and `Fn::GetAtt` return it.
    pub(crate) attributes: BTreeMap<String, BTreeMap<&'static str, Evaluated>>,
}

impl Known {
    pub(crate) fn attribute(&self, id: &str, name: &str) -> Option<&Evaluated> {
        self.attributes.get(id)?.get(name)
    }
}
