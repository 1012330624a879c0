//! An operation of AWS JSON, and a valid request for it.

use super::account::Account;
use super::entrance::{Entrance, Outcome};
use super::members::{self, Kind};
use anyhow::{Result, bail};
use proto::ServiceInfo;
use serde_json::{Map, Value};

/// An implemented operation.
#[derive(Clone)]
pub(crate) struct Operation {
    pub(crate) service: &'static ServiceInfo,
    pub(crate) name: &'static str,
    /// The names of its members, and the kind of resource that each names.
    pub(crate) members: Vec<(String, Kind)>,
}

impl Operation {
    /// Classifies the members of an operation. Fails if `members.rs` lacks one that could name a resource.
    pub(crate) fn of(service: &'static ServiceInfo, name: &'static str) -> Result<Self> {
        let classified = |(member, might_name): (String, bool)| match members::kind(service.name, &member) {
            Some(kind) => Ok((member, kind)),
            None if !might_name => Ok((member, Kind::Plain)),
            None => bail!("members.rs does not classify {member} of {name}"),
        };
        let members = members::members(service, name).into_iter().map(classified).collect::<Result<_>>()?;
        Ok(Self { service, name, members })
    }

    /// Returns a valid request for resources of `own`. `foreign` is the name of one member, and a value to use instead.
    pub(crate) fn body(&self, own: &Account, foreign: Option<(&str, &Value)>) -> Value {
        let mut body = Map::new();
        let is_foreign_ciphertext = self
            .members
            .iter()
            .any(|(name, kind)| *kind == Kind::Ciphertext && foreign.is_some_and(|(f, _)| f == name));

        for (name, kind) in &self.members {
            let value = match (foreign, kind) {
                (Some((member, value)), _) if member == name => Some(value.clone()),
                (_, Kind::Plain) => members::filler(self.name, name, own),
                // A ciphertext contains its key. A request with another key id would be rejected for that reason.
                (_, Kind::Key) if is_foreign_ciphertext && name != "DestinationKeyId" => None,
                (_, kind) => Some(members::own(self.name, *kind, own)),
            };
            body.extend(value.map(|value| (name.clone(), value)));
        }
        Value::Object(body)
    }

    /// Returns the ways to call the operation.
    pub(crate) fn entrances(&self) -> &'static [Entrance] {
        Entrance::all_of(&format!("{}:{}", self.service.name, self.name))
    }

    /// Calls the operation. The inner error is the service's error response.
    pub(crate) async fn call(&self, entrance: Entrance, caller: &Account, body: &Value) -> Result<Outcome> {
        entrance.call(&caller.client, self.service, self.name, body).await
    }
}
