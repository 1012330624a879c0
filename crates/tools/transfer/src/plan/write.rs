//! The result of the planner: the writes to one copy.

use super::own_arn::{self, Arns, PolicyError};
use super::request::Request;
use crate::record::Record;
use crate::{Fate, GuardName, Kind, Note};
use api::Condition;
use proto::secretsmanager::v1::DeleteSecretRequest;
use proto::ssm::v1::DeleteParameterRequest;
use proto::values::v1;

/// The writes that bring one copy up to date. It contains values, so it has no Debug.
pub struct Plan {
    /// The service of the copy.
    pub kind: Kind,
    /// The full name of the copy.
    pub name: String,
    /// The guards that may not protect it.
    pub notes: Vec<Note>,
    /// What to remember once all writes are made, with its key in [`crate::Records`].
    pub record: Option<(String, Record)>,
    /// How many tags it sets.
    pub tags: usize,
    /// In an order that is also safe as single calls.
    pub(crate) writes: Vec<Write>,
    pub(crate) delivery: Delivery,
}

/// How the writes of a plan can be sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Delivery {
    Any,
    /// WriteValues would reject them.
    SingleCalls,
    /// A guard has to follow its value, which single calls would expose in between.
    Atomic,
}

/// One operation with its request.
#[derive(Clone)]
pub(crate) struct Write {
    pub request: Request,
    pub condition: Option<Condition>,
    /// What it copies or removes, such as `version` or `removed tag`. [`Plan::summary`] counts these.
    pub parts: Vec<&'static str>,
    /// For the policy of a new secret that has to name the secret's exact ARN. `request` then has a pattern in its place.
    pub unresolved: Option<Original>,
    /// For a PutParameter whose key the node selects: the earlier version that has the value. Only WriteValues can send that.
    pub restored_version: Option<u64>,
}

/// A policy as its source has it.
#[derive(Clone)]
pub(crate) struct Original {
    pub document: String,
    pub arn: String,
}

impl Plan {
    /// Creates a plan without writes.
    pub fn new(kind: Kind, name: &str) -> Self {
        let name = name.to_owned();
        Self { kind, name, notes: Vec::new(), record: None, tags: 0, writes: Vec::new(), delivery: Delivery::Any }
    }

    /// Creates the plan that deletes a value, if its current version is still the expected one. A secret keeps its recovery window.
    pub(crate) fn deletion(kind: Kind, name: &str, condition: Option<Condition>) -> Self {
        let id = Some(name.to_owned());
        let write = match kind {
            Kind::Parameter => Write::new("deletion", DeleteParameterRequest { name: id }),
            Kind::Secret => Write::new("deletion", DeleteSecretRequest { secret_id: id, ..Default::default() }),
        };
        Self { writes: vec![write.when(condition)], ..Self::new(kind, name) }
    }

    /// True if the copy is up to date.
    pub fn is_empty(&self) -> bool {
        self.writes.is_empty()
    }

    /// Its writes in the order for one atomic write. No reader sees the order then, so a new secret gets its policy last: that may deny
    /// every further version.
    pub(crate) fn in_one_write(&self) -> Vec<&Write> {
        let mut writes: Vec<&Write> = self.writes.iter().collect();
        if writes.first().is_some_and(|first| matches!(first.request, Request::CreateSecret(_))) {
            writes.sort_by_key(|write| matches!(write.request, Request::PutSecretPolicy(_)));
        }
        writes
    }

    /// Says what becomes of one of its guards.
    pub(crate) fn note(&mut self, guard: GuardName, fate: Fate) {
        self.notes.push(Note::Guard { subject: self.subject(), guard, fate });
    }

    /// Names the copy for people: `parameter /app/db`.
    pub fn subject(&self) -> String {
        format!("{} {}", self.kind.name(), self.name)
    }

    /// How many versions it writes.
    pub fn versions(&self) -> usize {
        self.versions_among(self.writes.len())
    }

    /// How many versions its first `writes` write.
    pub fn versions_among(&self, writes: usize) -> usize {
        self.writes.iter().take(writes).filter(|write| write.parts.contains(&"version")).count()
    }

    /// Lists what it writes: `3 versions, 1 label`.
    pub fn summary(&self) -> String {
        let mut counted: Vec<(&str, usize)> = Vec::new();
        for &part in self.writes.iter().flat_map(|write| &write.parts) {
            match counted.iter_mut().find(|(counted, _)| *counted == part) {
                Some((_, count)) => *count += 1,
                None => counted.push((part, 1)),
            }
        }

        let shown = |(part, count): &(&str, usize)| format!("{count} {part}{}", if *count == 1 { "" } else { "s" });
        counted.iter().map(shown).collect::<Vec<_>>().join(", ")
    }
}

impl Write {
    pub fn new(part: &'static str, request: impl Into<Request>) -> Self {
        Self { request: request.into(), condition: None, parts: vec![part], unresolved: None, restored_version: None }
    }

    /// The name of its single call.
    pub fn operation(&self) -> &'static str {
        self.request.operation()
    }

    #[must_use]
    pub fn when(self, condition: Option<Condition>) -> Self {
        Self { condition, ..self }
    }

    /// Returns it as an item of WriteValues.
    pub fn item(&self) -> v1::Write {
        let mut item = self.request.item();
        item.if_match = self.condition.as_ref().map(Condition::token);
        if let Some(version) = self.restored_version {
            item.roll_back_parameter = item.put_parameter.take();
            item.restored_version = Some(version.cast_signed());
        }
        item
    }

    /// Returns it for the secret that has got this ARN.
    pub fn resolved(&self, arn: &str) -> Result<Self, PolicyError> {
        let mut write = Self { unresolved: None, ..self.clone() };
        if let (Some(original), Request::PutSecretPolicy(request)) = (&self.unresolved, &mut write.request) {
            let rewritten = own_arn::rewrite(&original.document, Arns { source: &original.arn, copy: arn })?;
            request.resource_policy = Some(rewritten.document);
        }
        Ok(write)
    }
}
