//! Finds the secrets that a resource gets from outside of the cluster's values: a stack checks who has supplied each.

use crate::expression::{Expression, Part, REF, Reference};
use crate::inputs::Inputs;
use crate::template::Property;
use crate::value::Evaluated;
use crate::version::hash;
use crate::{Known, Resource, property};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// The properties that become the value of a secret or parameter.
pub const VALUE_PROPERTIES: [&str; 3] = ["GenerateSecretString", "SecretString", "Value"];

/// Where a secret comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SecretOrigin {
    /// A `NoEcho` parameter, by its name.
    Parameter(String),
    /// The secret of an access key.
    AccessKey {
        /// The resource in the template.
        logical_id: String,
        /// The id of the key that it has now.
        key_id: String,
    },
    /// The text that the template has for a value. It can be a password.
    Template,
}

/// A secret that a property contains. Its digest allows guesses, so it has no Debug.
pub struct SecretInput {
    /// Where it comes from.
    pub origin: SecretOrigin,
    /// A hash of the secret.
    pub digest: String,
}

/// The secrets in these properties, also those that they get through the `Value` of a parameter among `resources`.
pub(crate) fn find(inputs: &Inputs, resources: &[Resource], known: &Known, own: Vec<&Property>) -> Vec<SecretInput> {
    let mut secrets = Vec::from_iter(own.iter().find_map(|property| text(inputs, property)));
    let resources: BTreeMap<_, _> = resources.iter().map(|resource| (resource.id.as_str(), resource)).collect();
    let mut seen = BTreeSet::new();
    let mut to_visit: Vec<&Expression> = own.into_iter().map(|property| &property.value).collect();

    while let Some(expression) = to_visit.pop() {
        for Reference { name, attribute, .. } in expression.references(&inputs.conditions) {
            if !seen.insert((name, attribute)) {
                continue;
            }
            match attribute.as_str() {
                REF => secrets.extend(parameter(inputs, name)),
                "SecretAccessKey" => secrets.extend(access_key(known, name)),
                "Value" => {
                    let Some(other) = resources.get(name.as_str()) else { continue };
                    let Some(value) = other.property("Value") else { continue };
                    if may_be_encrypted(other) {
                        secrets.extend(text(inputs, value));
                    }
                    to_visit.push(&value.value);
                }
                _ => {}
            }
        }
    }
    secrets
}

/// False only for a parameter whose template spells out a plain type.
fn may_be_encrypted(parameter: &Resource) -> bool {
    let kind = parameter.property("Type").map(|property| &property.value);
    !matches!(kind, Some(Expression::Scalar { text, .. }) if text != "SecureString")
}

fn parameter(inputs: &Inputs, name: &str) -> Option<SecretInput> {
    let value = inputs.parameter(name, "").filter(|value| value.marks.is_secret)?;
    Some(SecretInput { origin: SecretOrigin::Parameter(name.to_owned()), digest: digest(value) })
}

fn access_key(known: &Known, logical_id: &str) -> Option<SecretInput> {
    let key_id = known.attribute(logical_id, REF)?.value.clone().into_text().ok()?;
    let digest = digest(known.attribute(logical_id, "SecretAccessKey")?.clone());
    Some(SecretInput { origin: SecretOrigin::AccessKey { logical_id: logical_id.to_owned(), key_id }, digest })
}

/// `None` unless the property is a value, and has text of its own.
fn text(inputs: &Inputs, property: &Property) -> Option<SecretInput> {
    let value = match &property.value {
        // The other members are options of the generator.
        Expression::Map(members) if property.member.name == "GenerateSecretString" => {
            members.iter().find(|(name, _)| name == "SecretStringTemplate").map(|(_, value)| value)?
        }
        value => value,
    };

    let mut texts: Vec<&str> = Vec::new();
    value.walk(&inputs.conditions, &mut |part| match part {
        Expression::Scalar { text, .. } => texts.push(text),
        // The value of a mapping is text of the template, whatever its keys are.
        Expression::Lookup(..) => texts.push(""),
        Expression::Sub(parts, _) => texts.extend(parts.iter().filter_map(|part| match part {
            Part::Text(text) => Some(text.as_str()).filter(|text| !text.is_empty()),
            Part::Variable(_) => None,
        })),
        _ => {}
    });

    let has_text = VALUE_PROPERTIES.contains(&property.member.name) && !texts.is_empty();
    has_text.then(|| SecretInput { origin: SecretOrigin::Template, digest: hash(json!({ "text": texts })) })
}

fn digest(secret: Evaluated) -> String {
    hash(property::json(secret.value, |_| None))
}
