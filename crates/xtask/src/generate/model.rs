//! AWS's model of one service, from botocore's `service-2.json`.

use super::services::Known;
use anyhow::{Context, Result, ensure};
use serde_json::{Map, Value};
use std::path::Path;

/// AWS leaves this operation out of its SDKs, because they cannot sign it.
///
/// <https://docs.aws.amazon.com/rolesanywhere/latest/userguide/authentication-create-session.html>
const CREATE_SESSION: &str = include_str!("create_session.json");

/// Statuses that AWS sends in the events of a stack itself, and that its model lacks.
const STACK_EVENT_STATUSES: [&str; 3] =
    ["REVIEW_IN_PROGRESS", "UPDATE_COMPLETE_CLEANUP_IN_PROGRESS", "UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS"];

/// One service of the model.
pub struct Service {
    /// Its entry in our list.
    pub known: &'static Known,
    metadata: Value,
    /// The operations in our list, in the model's order.
    pub operations: Vec<Operation>,
    /// The number of all operations in the model.
    pub operations_in_model: usize,
    shapes: Map<String, Value>,
}

/// One operation of the model.
pub struct Operation {
    /// The name in AWS's spelling.
    pub name: String,
    /// The shape of its input.
    pub input: Option<String>,
    /// The shape of its output.
    pub output: Option<String>,
    /// Its HTTP method, such as `POST`.
    pub method: String,
    /// Its path, with the names of its members in braces.
    pub path: String,
    /// The HTTP status of a success.
    pub status: u64,
    /// The shapes of its errors.
    pub errors: Vec<String>,
}

/// A shape of the model.
#[derive(Clone, Copy)]
pub struct Shape<'a> {
    /// Its name in the model.
    pub name: &'a str,
    value: &'a Value,
}

impl Service {
    /// Reads the model of a service from botocore's `data` directory.
    pub fn read(botocore_data: &Path, known: &'static Known) -> Result<Self> {
        let path = botocore_data.join(known.model).join("service-2.json");
        let bytes = std::fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
        let mut model = serde_json::from_slice(&bytes).with_context(|| format!("malformed: {}", path.display()))?;

        if known.id == "rolesanywhere" {
            extend(&mut model, &serde_json::from_str(CREATE_SESSION)?)?;
        }
        if known.id == "cloudformation" {
            let statuses =
                model["shapes"]["ResourceStatus"]["enum"].as_array_mut().context("ResourceStatus has values")?;
            statuses.extend(STACK_EVENT_STATUSES.map(Value::from));
        }

        Self::of(known, &model)
    }

    /// Selects the operations in our list from a model.
    pub fn of(known: &'static Known, model: &Value) -> Result<Self> {
        let shapes = model["shapes"].as_object().context("a model has shapes")?.clone();
        let operations = model["operations"].as_object().context("a model has operations")?;
        let operations_in_model = operations.len();

        let is_listed = |name: &str| known.operations.is_empty() || known.operations.contains(&name);
        let operations: Vec<_> = operations.iter().filter(|(name, _)| is_listed(name)).map(operation).collect();
        ensure!(
            known.operations.is_empty() || known.operations.len() == operations.len(),
            "{} lists an operation that the model does not have",
            known.id
        );
        Ok(Self { known, metadata: model["metadata"].clone(), operations, operations_in_model, shapes })
    }

    /// Returns a string from the model's metadata; empty if it is absent.
    pub fn metadata(&self, name: &str) -> &str {
        self.metadata[name].as_str().unwrap_or_default()
    }

    /// Returns a shape by its name.
    pub fn shape<'a>(&'a self, name: &str) -> Result<Shape<'a>> {
        let (name, value) = self.shapes.get_key_value(name).with_context(|| format!("no shape {name}"))?;
        Ok(Shape { name, value })
    }

    /// Returns the errors of the service, in the model's order.
    pub fn errors(&self) -> impl Iterator<Item = Shape<'_>> {
        let shapes = self.shapes.iter().map(|(name, value)| Shape { name, value });
        shapes.filter(|shape| shape.flag("exception"))
    }
}

/// Adds operations and shapes to a model.
fn extend(model: &mut Value, more: &Value) -> Result<()> {
    for part in ["operations", "shapes"] {
        for (name, value) in more[part].as_object().into_iter().flatten() {
            ensure!(model[part][name].is_null(), "AWS's model now has {name}");
            model[part][name] = value.clone();
        }
    }
    Ok(())
}

fn operation((name, value): (&String, &Value)) -> Operation {
    let shape = |side: &str| value[side]["shape"].as_str().map(str::to_owned);
    let http = |part: &str| value["http"][part].as_str().unwrap_or_default().to_owned();
    let method = http("method");
    let path = http("requestUri");
    let status = value["http"]["responseCode"].as_u64().unwrap_or(200);
    let errors = value["errors"].as_array().into_iter().flatten();
    let errors = errors.filter_map(|error| error["shape"].as_str()).map(str::to_owned).collect();
    Operation { name: name.clone(), input: shape("input"), output: shape("output"), method, path, status, errors }
}

impl<'a> Shape<'a> {
    /// Returns `structure`, `string`, `list` and so on.
    pub fn kind(self) -> &'a str {
        self.value["type"].as_str().unwrap_or_default()
    }

    /// Returns true if a trait such as `sensitive` is set.
    pub fn flag(self, name: &str) -> bool {
        self.value[name].as_bool().unwrap_or(false)
    }

    /// Returns an integer such as `min`.
    pub fn number(self, name: &str) -> Option<i64> {
        self.value[name].as_i64()
    }

    /// Returns the pattern for a string, in AWS's syntax.
    pub fn pattern(self) -> Option<&'a str> {
        self.value["pattern"].as_str()
    }

    /// Returns true for a time that JSON has as text.
    pub fn is_iso_8601(self) -> bool {
        self.value["timestampFormat"] == "iso8601"
    }

    /// Returns the HTTP status of an error, if the model has one.
    pub fn http_status(self) -> Option<i64> {
        self.value["error"]["httpStatusCode"].as_i64()
    }

    /// Returns the code of an error in responses. In AWS Query it may differ from the name of the shape.
    pub fn error_code(self) -> &'a str {
        self.value["error"]["code"].as_str().unwrap_or(self.name)
    }

    /// Returns the values of an enumeration; empty for any other shape.
    pub fn values(self) -> Vec<&'a str> {
        self.value["enum"].as_array().into_iter().flatten().filter_map(Value::as_str).collect()
    }

    /// Returns the members of a structure with the names of their shapes, in the model's order.
    pub fn members(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let members = self.value["members"].as_object().into_iter().flatten();
        members.filter_map(|(name, member)| Some((name.as_str(), member["shape"].as_str()?)))
    }

    /// Returns where HTTP has a member of a structure, and under which name: `("querystring", "max")`. `None` for a
    /// member in the body.
    pub fn location(self, member: &str) -> Option<(&'a str, &'a str)> {
        let member = &self.value["members"][member];
        Some((member["location"].as_str()?, member["locationName"].as_str().unwrap_or_default()))
    }

    /// Returns true if a member of a structure is deprecated.
    pub fn is_deprecated(self, member: &str) -> bool {
        self.value["members"][member]["deprecated"].as_bool().unwrap_or(false)
    }

    /// Returns true if a member of a structure is required.
    pub fn is_required(self, member: &str) -> bool {
        self.value["required"].as_array().into_iter().flatten().any(|required| required == member)
    }

    /// Returns the shape of a list's `member`, or of a map's `key` or `value`.
    pub fn inner(self, side: &str) -> Result<&'a str> {
        self.value[side]["shape"].as_str().with_context(|| format!("{} has no {side}", self.name))
    }
}
