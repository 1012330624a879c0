//! The desired state of one resource: its name, its attributes and the values of its properties.

use crate::evaluate::Scope;
use crate::known::Attribute;
use crate::property::Kind;
use crate::template::Property;
use crate::types::{Member, Source, TypeName};
use crate::value::{Evaluated, Marks, Value};
use crate::{Hashes, Problem, Resource, Version, dynamic, property, shape};
use serde_json::{Map, Value as Json};
use std::collections::{BTreeMap, BTreeSet};

/// The desired state of a resource. It may contain secrets, so it has no Debug.
pub struct Wanted<'a> {
    /// The resource.
    pub resource: &'a Resource,
    /// Its account.
    pub account: &'a str,
    /// Its name in the cluster. `None` if it depends on a missing resource.
    pub name: Option<String>,
    /// The ARN, if the resource is a user, group, role or managed policy. `None` also if the name is not known.
    pub arn: Option<String>,
    /// True in a stack that a cluster manages.
    pub is_managed: bool,
    /// The `Ref` that the cluster has chosen, once it is known.
    pub id: Option<String>,
    /// What a managed stack has last made of the resource. Empty for a new one.
    pub previous: Version,
    /// The properties that an update of a managed stack changes. `None` if the template decides all of them.
    pub changed: Option<BTreeSet<String>>,
    pub(crate) members: Vec<Desired>,
    /// The members that contain a secret.
    pub(crate) secrets: BTreeSet<&'static str>,
    /// Entries that other resources of the stack add to members, such as policies attached to a role.
    pub(crate) added_by_others: BTreeMap<&'static str, BTreeSet<String>>,
}

/// A member with its desired value.
pub(crate) struct Desired {
    pub(crate) member: &'static Member,
    pub(crate) line: usize,
    pub(crate) goal: Goal,
}

/// The desired value of a member.
#[derive(Clone, PartialEq)]
pub(crate) enum Goal {
    Value(Json),
    /// Only known when another resource exists, or when a dynamic reference is resolved.
    Later,
    /// Depends on a secret that the cluster shows only once.
    Withheld,
}

impl Wanted<'_> {
    /// The value of a property. `None` if the template omits it, or if it is not known yet.
    pub fn value(&self, name: &str) -> Option<&Json> {
        self.goal(name).filter(|value| !value.is_null())
    }

    /// True if the property was removed from the template, and has no default value.
    pub fn is_removed(&self, name: &str) -> bool {
        self.goal(name).is_some_and(Json::is_null)
    }

    fn goal(&self, name: &str) -> Option<&Json> {
        match &self.members.iter().find(|desired| desired.member.name == name)?.goal {
            Goal::Value(value) => Some(value),
            Goal::Later | Goal::Withheld => None,
        }
    }

    /// What a stack remembers of it. `hashes` are those of [`crate::Stack::hashes`].
    pub fn version(&self, hashes: Hashes) -> Version {
        let public = self
            .members
            .iter()
            .map(|desired| desired.member)
            .filter(|member| !member.is_secret && member.kind != Kind::Password);
        let members = self.request(&public.map(|member| member.name).collect::<Vec<_>>());
        Version { hashes: hashes.written, resolved: hashes.resolved, members }
    }

    /// Makes it the successor of `previous`: properties that the template no longer has return to their defaults.
    pub fn succeed(&mut self, previous: Version, changed: BTreeSet<String>) {
        let Resource { kind, line, .. } = *self.resource;
        for member in previous.hashes.keys().filter_map(|name| kind.member(name)) {
            if self.members.iter().all(|desired| desired.member.name != member.name) {
                self.members.extend(kind.default(member).map(|value| Desired {
                    member,
                    line,
                    goal: Goal::Value(value),
                }));
            }
        }
        self.previous = previous;
        self.changed = Some(changed);
    }

    /// False if the property keeps the value that it has in the cluster.
    pub fn is_changed(&self, name: &str) -> bool {
        self.changed.as_ref().is_none_or(|changed| changed.contains(name))
    }

    /// Replaces the value of a property.
    pub fn set(&mut self, name: &str, value: Json) {
        let Some(member) = self.resource.kind.member(name) else { return };
        self.members.retain(|desired| desired.member.name != name);
        self.members.push(Desired { member, line: self.resource.line, goal: Goal::Value(value) });
    }

    /// Checks that a step can use it. Only a preview can have values that are not known.
    ///
    /// # Errors
    /// With the first such property.
    pub fn check_known(&self) -> Result<(), Problem> {
        match self.members.iter().find(|desired| !matches!(desired.goal, Goal::Value(_))) {
            Some(unknown) => Err(Problem::new(unknown.line, "its value is not known").within(unknown.member.name)),
            None => Ok(()),
        }
    }

    /// True if the template has the property, but its value is not known yet.
    pub fn is_later(&self, name: &str) -> bool {
        self.resource.property(name).is_some() && self.value(name).is_none()
    }

    /// The values of these properties, as members of an AWS request.
    pub fn request(&self, names: &[&str]) -> Map<String, Json> {
        names.iter().filter_map(|name| Some(((*name).to_owned(), self.value(name)?.clone()))).collect()
    }

    /// True if the member is the resource's name.
    pub(crate) fn is_name(&self, member: &Member) -> bool {
        self.resource.kind.named_by == Some(member.name)
    }
}

/// Evaluates the parts of one resource.
pub(crate) struct Evaluator<'a> {
    pub(crate) resource: &'a Resource,
    pub(crate) scope: Scope<'a>,
}

impl Evaluator<'_> {
    /// The value of a property, with its dynamic references as written.
    pub(crate) fn written(&self, property: &Property) -> Result<Evaluated, Problem> {
        self.scope.evaluate(&property.value).map_err(|problem| self.locate(property, problem))
    }

    /// The dynamic references of a property's value.
    pub(crate) fn references(&self, property: &Property, value: Value) -> Result<Vec<String>, Problem> {
        // Only hidden parts may reference a secret. Others show in audit records, and in the responses of calls that
        // need no right to the secret.
        let parts = match (property.member.kind, value) {
            (Kind::Password, Value::Map(members)) => {
                members.into_iter().map(|(name, value)| (name == "SecretStringTemplate", value)).collect()
            }
            (_, value) => vec![(property.member.is_secret, value)],
        };

        let mut references = Vec::new();
        for (is_hidden, mut value) in parts {
            let mut add = |reference: &str, is_secret: bool| {
                if is_secret && !is_hidden {
                    return Err(Problem::new(
                        0,
                        "a reference to a secret can only be in the value of a secret or parameter",
                    ));
                }
                references.push(reference.to_owned());
                Ok(String::new())
            };
            dynamic::replace(&mut value, &mut add).map_err(|problem| self.locate(property, problem))?;
        }
        Ok(references)
    }

    /// The value of a property, with its dynamic references resolved.
    fn resolved(&self, property: &Property) -> Result<Evaluated, Problem> {
        self.substituted(property, true)
    }

    /// As [`Self::resolved`], but references to secrets stay as written.
    fn without_secrets(&self, property: &Property) -> Result<Evaluated, Problem> {
        self.substituted(property, false)
    }

    fn substituted(&self, property: &Property, resolves_secrets: bool) -> Result<Evaluated, Problem> {
        let Evaluated { mut value, mut marks } = self.written(property)?;
        // Called only for its check that no secret is referenced in a visible part.
        self.references(property, value.clone())?;

        let resolved = self.scope.known.resolved.get(&self.resource.id);
        let mut resolve = |reference: &str, is_secret| {
            if is_secret && !resolves_secrets {
                return Ok(reference.to_owned());
            }
            let text = resolved.and_then(|resolved| resolved.get(reference));
            marks.add(Marks { is_later: text.is_none(), is_withheld: false, is_secret });
            self.scope.budget.spend(text.map_or(0, String::len))?;
            Ok(text.cloned().unwrap_or_default())
        };
        dynamic::replace(&mut value, &mut resolve).map_err(|problem| self.locate(property, problem))?;
        Ok(Evaluated { value, marks })
    }

    /// The desired value of a property, and whether it is secret.
    pub(crate) fn goal(&self, property: &Property) -> Result<(Goal, bool), Problem> {
        let Evaluated { value, marks } = self.resolved(property)?;
        let goal = match marks {
            Marks { is_withheld: true, .. } => Ok(Goal::Withheld),
            Marks { is_later: true, .. } => shape::check(property.member.kind, value).map(|()| Goal::Later),
            _ => property.member.kind.normal(value).map(Goal::Value),
        };
        let goal = goal.map_err(|expected| self.locate(property, Problem::new(0, expected)))?;
        Ok((goal, marks.is_secret || property.member.is_secret))
    }

    /// Adds the stack's tags to the member `Tags`. The resource's own tags take precedence.
    pub(crate) fn add_stack_tags(&self, members: &mut Vec<Desired>) {
        let tags = &self.scope.inputs.environment.tags;
        let Some(member) = self.resource.kind.member("Tags").filter(|_| !tags.is_empty()) else { return };
        if self.resource.property(member.name).is_none() {
            members.push(Desired { member, line: self.resource.line, goal: Goal::Value(Map::new().into()) });
        }
        for desired in members.iter_mut().filter(|desired| desired.member.name == member.name) {
            let Goal::Value(Json::Object(own)) = &mut desired.goal else { continue };
            for (key, value) in tags {
                own.entry(key).or_insert_with(|| value.as_str().into());
            }
        }
    }

    /// See [`Hashes`].
    pub(crate) fn hashes(&self) -> Result<Hashes, Problem> {
        let mut written = self.goals(Self::written)?;
        written.retain(|desired| {
            self.resource.kind.default(desired.member).map(Goal::Value).as_ref() != Some(&desired.goal)
        });
        let resolved = self.goals(Self::without_secrets)?;
        Ok(Hashes {
            written: written.into_iter().map(named_hash).collect(),
            resolved: resolved.into_iter().map(named_hash).collect(),
        })
    }

    fn goals(&self, evaluate: fn(&Self, &Property) -> Result<Evaluated, Problem>) -> Result<Vec<Desired>, Problem> {
        let mut members = Vec::new();
        for declared in &self.resource.properties {
            let Evaluated { value, marks } = evaluate(self, declared)?;
            // Fall back to plain JSON, because an unresolved reference can stand where a number is expected.
            let normal = || {
                declared.member.kind.normal(value.clone()).unwrap_or_else(|_| property::json(value.clone(), |_| None))
            };
            let goal = if marks.is_known() { Goal::Value(normal()) } else { Goal::Later };
            members.push(Desired { member: declared.member, line: declared.line, goal });
        }
        self.add_stack_tags(&mut members);
        Ok(members)
    }

    /// Every attribute, as references get it.
    pub(crate) fn attributes(&self) -> Result<BTreeMap<&'static str, Evaluated>, Problem> {
        let found = self.scope.known.found.get(&self.resource.id);
        let attribute = |name: &str, source: Source| match found.and_then(|found| found.get(name)) {
            Some(Attribute::Text(text)) => {
                Ok(marked(text.clone(), Marks { is_secret: source == Source::Secret, ..Marks::default() }))
            }
            Some(Attribute::Withheld) => {
                let marks = Marks { is_later: false, is_withheld: true, is_secret: true };
                Ok(Evaluated { value: Value::placeholder(), marks })
            }
            None => self.derived(source),
        };
        self.resource.kind.attributes.iter().map(|(name, source)| Ok((*name, attribute(name, *source)?))).collect()
    }

    /// The value of an attribute that the cluster has not reported.
    fn derived(&self, source: Source) -> Result<Evaluated, Problem> {
        match source {
            Source::Cluster | Source::Secret => Ok(Evaluated::later()),
            Source::Name => self.marked_name().map(|(name, marks)| marked(name, marks)),
            Source::Arn(kind) => self.marked_arn(kind).map(|(arn, marks)| marked(arn, marks)),
            Source::Property(name) => {
                let Some(property) = self.resource.property(name) else { return Ok(Evaluated::later()) };
                let (text, mut marks) = self.text(property, self.without_secrets(property)?)?;
                // The value of a SecureString parameter is a secret.
                if let Some(kind) = self.resource.property("Type").filter(|_| name == "Value") {
                    let (kind, type_marks) = self.text(kind, self.resolved(kind)?)?;
                    marks.is_secret |= kind == "SecureString" || !type_marks.is_known();
                }
                Ok(marked(text, marks))
            }
        }
    }

    /// The name in the cluster. `None` if it is not known yet.
    pub(crate) fn name(&self) -> Result<Option<String>, Problem> {
        self.marked_name().map(|(name, marks)| marks.is_known().then_some(name))
    }

    /// The ARN of a resource of IAM. `None` for other resources, and if it is not known yet.
    pub(crate) fn arn(&self) -> Result<Option<String>, Problem> {
        let kind = self.resource.kind.attributes.iter().find_map(|(_, source)| match source {
            Source::Arn(kind) => Some(kind),
            _ => None,
        });
        let arn = kind.map(|kind| self.marked_arn(kind)).transpose()?;
        Ok(arn.and_then(|(arn, marks)| marks.is_known().then_some(arn)))
    }

    /// The default name consists of the stack name and the logical id, so that later runs find the resource.
    fn marked_name(&self) -> Result<(String, Marks), Problem> {
        let stack = &self.scope.inputs.environment.stack;
        let Resource { id, kind, .. } = self.resource;
        if let Some(name) = self.scope.known.names.get(id) {
            return Ok((name.clone(), Marks::default()));
        }

        // A managed stack generates the name later, and sets it with `Stack::name`.
        if self.scope.inputs.environment.stack_id.is_some() && self.resource.has_generated_name() {
            let Evaluated { value, marks } = Evaluated::later();
            return Ok((value.into_text()?, marks));
        }

        let Some(property) = kind.named_by.and_then(|name| self.resource.property(name)) else {
            // These types have no name. `apply` finds a key by this alias, and the ARN of a certificate or CA in this
            // parameter.
            let name = match kind.name {
                TypeName::Key | TypeName::ReplicaKey => format!("alias/lockstep/{stack}/{id}"),
                TypeName::Authority | TypeName::IssuedCertificate | TypeName::Certificate => {
                    format!("/lockstep/{stack}/{id}")
                }
                _ => format!("{stack}-{id}"),
            };
            return Ok((name, Marks::default()));
        };

        let (name, marks) = self.text(property, self.resolved(property)?)?;
        // An OIDC provider is named by its URL without the scheme, as in its ARN.
        let host = name.strip_prefix("https://").filter(|_| kind.name == TypeName::IdentityProvider).map(str::to_owned);
        Ok((host.unwrap_or(name), marks))
    }

    fn marked_arn(&self, kind: &str) -> Result<(String, Marks), Problem> {
        let (name, mut marks) = self.marked_name()?;
        let (path, path_marks) = match self.resource.property("Path") {
            Some(path) => self.text(path, self.resolved(path)?)?,
            None => ("/".to_owned(), Marks::default()),
        };
        marks.add(path_marks);
        let partition = &self.scope.inputs.environment.partition;
        let account = self.scope.account;
        Ok((format!("arn:{partition}:iam::{account}:{kind}{path}{name}"), marks))
    }

    fn text(&self, property: &Property, found: Evaluated) -> Result<(String, Marks), Problem> {
        Ok((found.value.into_text().map_err(|problem| self.locate(property, problem))?, found.marks))
    }

    fn locate(&self, property: &Property, problem: Problem) -> Problem {
        problem.or_line(property.line).within(property.member.name).within(&self.resource.id)
    }
}

fn marked(text: String, marks: Marks) -> Evaluated {
    Evaluated { value: Value::text(text), marks }
}

fn named_hash(desired: Desired) -> (String, String) {
    let hash = match desired.goal {
        Goal::Value(value) => crate::version::hash(value),
        Goal::Later | Goal::Withheld => String::new(),
    };
    (desired.member.name.to_owned(), hash)
}
