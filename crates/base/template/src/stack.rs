//! A template with its parameters: the desired state of each resource.

use crate::budget::Budget;
use crate::evaluate::Scope;
use crate::expression::{Expression, REF};
use crate::inputs::{Environment, Inputs};
use crate::known::{Attributes, Known, Resolved};
use crate::limits::DYNAMIC_REFERENCES_MAX;
use crate::template::{OutputDeclaration, RETENTIONS};
use crate::types::TypeName;
use crate::value::Value;
use crate::wanted::{Desired, Evaluator, Goal, Wanted};
use crate::{Attribute, Hashes, Policies, Problem, Resource, Retention, SecretInput, Template, Version};
use crate::{secret_inputs, selection};
use serde_json::Value as Json;
use std::collections::{BTreeMap, BTreeSet};

/// A template with parameter values.
pub struct Stack {
    inputs: Inputs,
    /// Those whose condition holds, in the order of creation.
    resources: Vec<Resource>,
    /// The account of each resource, by logical id.
    accounts: BTreeMap<String, String>,
    outputs: Vec<OutputDeclaration>,
    /// What the template alone says about the resources.
    known: Known,
}

/// An output of the stack. It may be a secret, so it has no Debug.
pub struct Output {
    /// Its name in the template.
    pub name: String,
    /// `None` if a resource does not exist, or if the cluster does not show the value again.
    pub value: Option<String>,
    /// True if it contains a secret.
    pub is_secret: bool,
    /// Its `Description`.
    pub description: Option<String>,
    /// The name under which other stacks can import it.
    pub export: Option<String>,
}

impl Stack {
    /// Sets the parameters of a template, and evaluates everything that does not depend on the cluster.
    ///
    /// # Errors
    /// Missing and invalid parameter values, broken rules, unknown references, circular dependencies and exceeded limits.
    pub fn new(
        template: Template,
        given: &BTreeMap<String, String>,
        environment: Environment,
    ) -> Result<Self, Vec<Problem>> {
        let Template { parameters, mappings, conditions, rules, resources, outputs, account, skipped, .. } = template;
        let budget = Budget::default();
        let mut inputs = Inputs::new(parameters, given, mappings, environment)?;
        inputs.skipped = skipped;
        inputs.environment.account = account_of(&inputs, account.as_ref(), &budget).map_err(|problem| vec![problem])?;
        inputs.decide(&conditions, &budget).map_err(|problem| vec![problem])?;

        let broken: Vec<Problem> = rules.iter().filter_map(|rule| rule.check(&inputs, &budget).err()).collect();
        if !broken.is_empty() {
            return Err(broken);
        }

        let (resources, outputs) = selection::select(&inputs, resources, outputs)?;
        let mut stack =
            Self { inputs, resources: Vec::new(), accounts: BTreeMap::new(), outputs, known: Known::default() };
        let mut references = BTreeSet::new();
        for resource in resources {
            stack.add(resource, &mut references, &budget).map_err(|problem| vec![problem])?;
        }

        // Evaluated only to report errors before anything is created.
        stack.outputs(&stack.known).map_err(|problem| vec![problem])?;
        Ok(stack)
    }

    /// Adds a resource after its dependencies, without the properties that are `AWS::NoValue`.
    fn add(
        &mut self,
        mut resource: Resource,
        references: &mut BTreeSet<String>,
        budget: &Budget,
    ) -> Result<(), Problem> {
        let account = account_of(&self.inputs, resource.account.as_ref(), budget);
        self.accounts.insert(resource.id.clone(), account.map_err(|problem| problem.within(&resource.id))?);

        let evaluator = self.evaluator(&resource, &self.known, budget);
        let mut absent = Vec::new();
        for property in &resource.properties {
            match evaluator.written(property)?.value {
                Value::Absent => absent.push(property.member.name),
                value => references.extend(evaluator.references(property, value)?),
            }
        }
        if references.len() > DYNAMIC_REFERENCES_MAX {
            let text = format!("there are more than the limit of {DYNAMIC_REFERENCES_MAX} dynamic references");
            return Err(Problem::new(resource.line, text).within(&resource.id));
        }

        resource.properties.retain(|property| !absent.contains(&property.member.name));
        resource.check_required().map_err(|problem| problem.within(&resource.id))?;
        resource.policies =
            self.policies(&resource, budget).map_err(|problem| problem.or_line(resource.line).within(&resource.id))?;

        let attributes = self.evaluator(&resource, &self.known, budget).attributes()?;
        self.known.attributes.insert(resource.id.clone(), attributes);
        self.resources.push(resource);
        Ok(())
    }

    fn policies(&self, resource: &Resource, budget: &Budget) -> Result<Policies, Problem> {
        let [deletion, replacement] = [0, 1].map(|index| match &resource.retentions[index] {
            Some(policy) => Retention::parse(0, RETENTIONS[index], &self.inputs.evaluate(policy, budget)?.into_text()?),
            None => Ok(Retention::Delete),
        });
        Ok(Policies { deletion: deletion?, replacement: replacement? })
    }

    /// The exports that it imports, with their values.
    pub fn imports(&self) -> BTreeMap<String, String> {
        self.inputs.imported().clone()
    }

    /// The strings that no message about a resource may show: the secrets in its properties, and everything that is derived from them.
    pub fn secrets(&self, resource: &Resource, known: &Known) -> Vec<String> {
        let resolved = known.resolved.get(&resource.id).into_iter().flatten();
        let resolved = resolved.filter(|(reference, _)| !crate::is_public_reference(reference));
        let mut secrets: Vec<_> = resolved.map(|(_, value)| value.clone()).collect();

        let budget = Budget::default();
        let evaluator = self.evaluator(resource, known, &budget);
        for property in &resource.properties {
            property.value.walk(&self.inputs.conditions, &mut |part| {
                // Skip a list or map as a whole, because it also has public parts. The walk visits each part.
                if matches!(part, Expression::List(_) | Expression::Map(_)) {
                    return;
                }
                let evaluated = evaluator.scope.evaluate(part).ok().filter(|evaluated| evaluated.marks.is_secret);
                let Some(value) = evaluated.map(|evaluated| evaluated.value) else { return };
                let parts = if let Value::List(parts) = value { parts } else { vec![value] };
                secrets.extend(parts.into_iter().filter_map(|part| part.into_text().ok()));
            });
        }

        secrets
    }

    /// The secrets that a resource gets in the properties whose names pass `filter`.
    pub fn secret_inputs(&self, resource: &Resource, known: &Known, filter: fn(&str) -> bool) -> Vec<SecretInput> {
        let own = resource.properties.iter().filter(|property| filter(property.member.name));
        secret_inputs::find(&self.inputs, &self.resources, known, own.collect())
    }

    /// True if the value of a resource's secret property has the braces that begin a dynamic reference.
    pub fn has_braces_in_value(&self, id: &str) -> bool {
        let Some(resource) = self.resources.iter().find(|resource| resource.id == id) else { return false };
        let budget = Budget::default();
        let evaluator = self.evaluator(resource, &self.known, &budget);
        let hidden = resource.properties.iter().filter(|property| property.member.is_secret);
        hidden
            .filter_map(|property| evaluator.written(property).ok()?.value.into_text().ok())
            .any(|text| text.contains("{{"))
    }

    /// The resources, in the order of creation.
    pub fn resources(&self) -> &[Resource] {
        &self.resources
    }

    /// The accounts of all resources.
    pub fn accounts(&self) -> BTreeSet<&str> {
        self.accounts.values().map(String::as_str).collect()
    }

    /// The account of a resource.
    pub fn account(&self, resource: &Resource) -> &str {
        &self.accounts[&resource.id]
    }

    /// What is known before the cluster is asked.
    pub fn known(&self) -> Known {
        self.known.clone()
    }

    /// Adds the attributes of a resource that was found or created.
    ///
    /// # Errors
    /// If a value that depends on them is invalid.
    pub fn learn(&self, resource: &Resource, attributes: Attributes, known: &mut Known) -> Result<(), Problem> {
        known.found.insert(resource.id.clone(), attributes);
        self.update(resource, known)
    }

    /// Sets the name of a resource of a managed stack.
    ///
    /// # Errors
    /// If a value that depends on it is invalid.
    pub fn name(&self, resource: &Resource, name: &str, known: &mut Known) -> Result<(), Problem> {
        known.names.insert(resource.id.clone(), name.to_owned());
        self.update(resource, known)
    }

    /// The value of `Ref` for a resource. `None` if it has none, or none yet.
    pub fn physical_id(&self, resource: &Resource, known: &Known) -> Option<String> {
        known.attribute(&resource.id, REF).filter(|id| id.marks.is_known())?.value.clone().into_text().ok()
    }

    /// The hashes of a resource's properties.
    ///
    /// # Errors
    /// If a property's value is invalid.
    pub fn hashes(&self, resource: &Resource, known: &Known) -> Result<Hashes, Problem> {
        self.evaluator(resource, known, &Budget::default()).hashes()
    }

    /// The dynamic references of a resource, with their braces. Those that depend on a missing resource are left out.
    ///
    /// # Errors
    /// If a property's value is invalid.
    pub fn references(&self, resource: &Resource, known: &Known) -> Result<BTreeSet<String>, Problem> {
        let budget = Budget::default();
        let mut references = BTreeSet::new();
        let evaluator = self.evaluator(resource, known, &budget);
        for property in &resource.properties {
            let evaluated = evaluator.written(property)?;
            if evaluated.marks.is_known() {
                references.extend(evaluator.references(property, evaluated.value)?);
            }
        }
        Ok(references)
    }

    /// Adds the values of [`Self::references`].
    ///
    /// # Errors
    /// If a value that depends on them is invalid.
    pub fn resolve(&self, resource: &Resource, values: Resolved, known: &mut Known) -> Result<(), Problem> {
        known.resolved.insert(resource.id.clone(), values);
        self.update(resource, known)
    }

    /// Computes the attributes of a resource again, and those that depend on them.
    fn update(&self, first: &Resource, known: &mut Known) -> Result<(), Problem> {
        let budget = Budget::default();
        let mut changed = BTreeSet::new();
        for resource in &self.resources {
            if resource.id == first.id || !resource.dependencies.is_disjoint(&changed) {
                let attributes = self.evaluator(resource, known, &budget).attributes()?;
                if known.attributes.get(&resource.id) != Some(&attributes) {
                    known.attributes.insert(resource.id.clone(), attributes);
                    changed.insert(resource.id.clone());
                }
            }
        }
        Ok(())
    }

    /// The desired state of a resource.
    ///
    /// # Errors
    /// If a property's value has the wrong type.
    pub fn wanted<'a>(&'a self, resource: &'a Resource, known: &Known) -> Result<Wanted<'a>, Problem> {
        let budget = Budget::default();
        let evaluator = self.evaluator(resource, known, &budget);
        let mut members = Vec::new();
        let mut secrets = BTreeSet::new();
        for property in &resource.properties {
            let (goal, is_secret) = evaluator.goal(property)?;
            if is_secret {
                secrets.insert(property.member.name);
            }
            members.push(Desired { member: property.member, line: property.line, goal });
        }
        evaluator.add_stack_tags(&mut members);

        let name = evaluator.name()?;
        let arn = evaluator.arn()?;
        let is_managed = self.inputs.environment.stack_id.is_some();
        let added_by_others = match &name {
            Some(name) if !is_managed => self.added_by_others(resource, name, known),
            _ => BTreeMap::new(),
        };
        let id = match known.found.get(&resource.id).and_then(|attributes| attributes.get(REF)) {
            Some(Attribute::Text(id)) => Some(id.clone()),
            _ => None,
        };
        let account = self.account(resource);
        let previous = Version::default();

        Ok(Wanted {
            resource,
            account,
            name,
            arn,
            is_managed,
            id,
            previous,
            changed: None,
            members,
            secrets,
            added_by_others,
        })
    }

    /// The outputs.
    ///
    /// # Errors
    /// If one is not a string.
    pub fn outputs(&self, known: &Known) -> Result<Vec<Output>, Problem> {
        let inputs = &self.inputs;
        let budget = &Budget::default();
        let scope = Scope { inputs, account: &inputs.environment.account, known, budget };
        let output = |declared: &OutputDeclaration| {
            let evaluated = scope.evaluate(&declared.value)?;
            let text = match evaluated.value {
                Value::List(list) => list.into_iter().map(Value::into_text).collect::<Result<Vec<_>, _>>()?.join(","),
                value => value.into_text()?,
            };
            let value = evaluated.marks.is_known().then_some(text);
            // Only a managed stack has exports.
            let export = declared.export.as_ref().filter(|_| inputs.environment.stack_id.is_some());
            let export = export.map(|name| scope.public_text(name)).transpose()?;
            let name = declared.name.clone();
            let description = declared.description.clone();
            Ok(Output { name, value, is_secret: evaluated.marks.is_secret, description, export })
        };
        let at = |declared: &OutputDeclaration, problem: Problem| problem.or_line(declared.line).within(&declared.name);
        self.outputs.iter().map(|declared| output(declared).map_err(|problem| at(declared, problem))).collect()
    }

    fn evaluator<'a>(&'a self, resource: &'a Resource, known: &'a Known, budget: &'a Budget) -> Evaluator<'a> {
        Evaluator { resource, scope: Scope { inputs: &self.inputs, account: self.account(resource), known, budget } }
    }

    /// The entries that other resources add to members of a user, group or role. `apply` must not remove them.
    fn added_by_others(
        &self,
        principal: &Resource,
        name: &str,
        known: &Known,
    ) -> BTreeMap<&'static str, BTreeSet<String>> {
        let mut added: BTreeMap<&'static str, BTreeSet<String>> = BTreeMap::new();
        let (listed_in, named_in) = match principal.kind.name {
            TypeName::User => ("Users", "UserName"),
            TypeName::Group => ("Groups", "GroupName"),
            TypeName::Role => ("Roles", "RoleName"),
            _ => return added,
        };

        let budget = Budget::default();
        for other in self.resources.iter().filter(|other| self.account(other) == self.account(principal)) {
            // The principal's `member` gets the entry if the `property` of `other` names the principal.
            let (member, property) = match other.kind.name {
                TypeName::InlinePolicy => ("Policies", listed_in),
                TypeName::UserPolicy | TypeName::GroupPolicy | TypeName::RolePolicy => ("Policies", named_in),
                TypeName::ManagedPolicy => ("ManagedPolicyArns", listed_in),
                TypeName::GroupMembers => ("Groups", listed_in),
                _ => continue,
            };
            let Some(property) = other.property(property).filter(|_| principal.property(member).is_some()) else {
                continue;
            };

            let evaluator = self.evaluator(other, known, &budget);
            let names_principal = match evaluator.goal(property) {
                Ok((Goal::Value(Json::String(single_name)), _)) => single_name == name,
                Ok((Goal::Value(list), _)) => list.get(name).is_some(),
                _ => false,
            };
            let entry = if other.kind.name == TypeName::ManagedPolicy { evaluator.arn() } else { evaluator.name() };
            if names_principal && let Ok(Some(entry)) = entry {
                added.entry(member).or_default().insert(entry);
            }
        }
        added
    }
}

/// The account that `Metadata` names, or the default one.
fn account_of(inputs: &Inputs, named: Option<&Expression>, budget: &Budget) -> Result<String, Problem> {
    let Some(expression) = named else { return Ok(inputs.environment.account.clone()) };
    let account = inputs.evaluate(expression, budget)?.into_text()?;
    let is_account = account.len() == 12 && account.bytes().all(|byte| byte.is_ascii_digit());
    if is_account { Ok(account) } else { Err(Problem::new(0, "an Account is a text of twelve digits")) }
}
