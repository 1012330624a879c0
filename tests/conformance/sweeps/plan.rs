//! The requests of the sweeps, and their members that name a resource. `requests.toml` describes its own format.

use super::caller::Caller;
use super::fixture::Fixture;
use super::rules::{Patterns, read_toml};
use crate::requests::{Entrance, Operation, UNKNOWN, members};
use anyhow::{Result, ensure};
use proto::{OperationInfo, ServiceInfo};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

pub(super) type Members = Map<String, Value>;

/// The contents of `requests.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Plan {
    pub(super) setup: Vec<Step>,
    resources: Vec<Resource>,
    services: BTreeMap<String, Service>,
    variants: Vec<Variants>,
}

/// A call that creates a resource.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Step {
    pub(super) call: String,
    pub(super) request: Value,
    /// Placeholders, and the JSON pointers to their values in the response.
    #[serde(default)]
    pub(super) keep: BTreeMap<String, String>,
    #[serde(default)]
    pub(super) by_other_account: bool,
}

/// Something that a member can name.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Resource {
    /// The ARN in the Deny, and in the audit record.
    pub(super) denied: String,
    /// Its names. A member with one of these values is called with all of them.
    pub(super) names: Vec<String>,
    /// Further names, which in a request stand for another resource.
    #[serde(default)]
    pub(super) aliases: Vec<String>,
    /// The Deny applies only if this condition key has the first name.
    pub(super) condition_key: Option<String>,
    /// True if a request without the member names it.
    #[serde(default)]
    pub(super) is_default: bool,
    /// The members that it applies to. Default: all.
    only: Option<Patterns>,
}

/// The members of a service that does not use AWS JSON.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Service {
    /// The values of the members in a default request.
    values: Members,
    /// The members that a default request leaves out on purpose.
    omitted: Vec<String>,
}

/// Requests that differ from an operation's default one.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Variants {
    /// The operations that get these requests in place of the default one.
    of: Patterns,
    requests: Vec<Members>,
}

/// One way to call an operation.
#[derive(Clone)]
pub(super) struct Request {
    pub(super) service: &'static ServiceInfo,
    pub(super) operation: &'static OperationInfo,
    /// The members that differ from the default request.
    variant: Members,
}

/// A member of a request that names a resource.
pub(super) struct Case {
    pub(super) request: Request,
    /// Such as `kms:Encrypt/KeyId`.
    pub(super) label: String,
    /// The JSON pointer to the member.
    pub(super) pointer: String,
    /// The index in [`Plan::resources`].
    resource: usize,
}

impl Request {
    /// Returns a name such as `kms:Encrypt`.
    pub(super) fn label(&self) -> String {
        format!("{}:{}", self.service.name, self.operation.name)
    }

    /// Returns the same request with other values for these members.
    pub(super) fn with(&self, members: &Members) -> Self {
        let mut request = self.clone();
        request.variant.extend(members.clone());
        request
    }
}

impl Plan {
    pub(super) fn read() -> Result<Self> {
        read_toml("requests.toml")
    }

    /// Returns the requests of every implemented operation. `caller` has no permissions, so that asking changes nothing.
    pub(super) async fn requests(&self, caller: &Caller) -> Result<Vec<Request>> {
        let mut requests = Vec::new();
        for &service in proto::all_services() {
            let before = requests.len();
            for operation in service.operations {
                // An empty request is enough to find out whether the operation is implemented.
                let outcome = caller.call(service, operation, &json!({})).await?;
                if outcome.is_err_and(|error| UNKNOWN.contains(&error.code.as_str())) {
                    continue;
                }

                let default = Request { service, operation, variant: Members::new() };
                let label = default.label();
                let variants = self.variants.iter().filter(|variants| variants.of.has(&label));
                let mut variants: Vec<_> = variants.flat_map(|variants| variants.requests.clone()).collect();
                if variants.is_empty() {
                    variants.push(Members::new());
                }
                requests.extend(variants.into_iter().map(|variant| Request { variant, ..default.clone() }));
            }
            ensure!(requests.len() > before, "found no operation of {}", service.name);
        }

        for step in Entrance::steps() {
            ensure!(requests.iter().any(|request| request.label() == step), "the step {step} has no request");
        }
        Ok(requests)
    }

    /// Returns the body of a request for the fixture's resources.
    pub(super) fn body(&self, request: &Request, fixture: &mut Fixture) -> Result<Value> {
        let mut body = match self.services.get(request.service.name) {
            Some(service) => fixture.expand(&service.default_body(request)?),
            None => {
                fixture.account.is_kms = request.service.name == "kms";
                Operation::of(request.service, request.operation.name)?.body(&fixture.account, None)
            }
        };

        for (member, value) in &request.variant {
            body[member] = fixture.expand(value);
        }

        // TOML has no null, so a variant removes a member by an empty string.
        body.as_object_mut().expect("a request is an object").retain(|_, value| !value.is_null() && *value != "");
        Ok(body)
    }

    /// Returns the members of a request, at any depth, whose value is the name of a resource.
    pub(super) fn cases(&self, request: &Request, fixture: &mut Fixture) -> Result<Vec<Case>> {
        let body = self.body(request, fixture)?;
        let case = |(pointer, value): (String, &str)| {
            let label = format!("{}{pointer}", request.label());
            let is_named = |resource: &Resource| {
                resource.names.iter().any(|name| fixture.expand_string(name) == value)
                    && resource.only.as_ref().is_none_or(|only| only.has(&label))
            };
            let resource = self.resources.iter().position(is_named)?;
            Some(Case { request: request.clone(), label, pointer, resource })
        };
        Ok(strings(&body, "").into_iter().filter_map(case).collect())
    }

    /// Returns the fixture's resource that a member names.
    pub(super) fn resource(&self, case: &Case, fixture: &Fixture) -> Resource {
        let resource = &self.resources[case.resource];
        let expand =
            |names: &[String]| -> Vec<String> { names.iter().map(|name| fixture.expand_string(name)).collect() };
        Resource {
            denied: fixture.expand_string(&resource.denied),
            names: expand(&resource.names),
            aliases: expand(&resource.aliases),
            condition_key: resource.condition_key.clone(),
            is_default: resource.is_default,
            only: None,
        }
    }
}

impl Service {
    /// Builds a request from `values`. Fails for a member that could name a resource and is not in `requests.toml`.
    fn default_body(&self, request: &Request) -> Result<Value> {
        let mut body = Members::new();
        for (member, might_name) in members(request.service, request.operation.name) {
            let is_listed = self.omitted.contains(&member) || request.variant.contains_key(&member);
            match self.values.get(&member) {
                Some(value) => drop(body.insert(member, value.clone())),
                None => ensure!(is_listed || !might_name, "requests.toml lacks {member} of {}", request.label()),
            }
        }
        Ok(Value::Object(body))
    }
}

/// Returns all strings in a value, each with its JSON pointer.
fn strings<'a>(value: &'a Value, pointer: &str) -> Vec<(String, &'a str)> {
    match value {
        Value::String(text) => vec![(pointer.to_owned(), text.as_str())],
        Value::Array(items) => {
            items.iter().enumerate().flat_map(|(index, item)| strings(item, &format!("{pointer}/{index}"))).collect()
        }
        Value::Object(members) => {
            members.iter().flat_map(|(name, value)| strings(value, &format!("{pointer}/{name}"))).collect()
        }
        _ => Vec::new(),
    }
}
