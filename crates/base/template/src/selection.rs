//! Selects the resources and outputs whose conditions hold, checks their references, and sorts the resources.

use crate::expression::{Condition, Expression, REF, Reference};
use crate::inputs::Inputs;
use crate::template::OutputDeclaration;
use crate::types::ResourceType;
use crate::{Problem, Resource, order};
use std::collections::{BTreeMap, BTreeSet};

/// The names that references can have.
struct Targets<'a> {
    inputs: &'a Inputs,
    kinds: BTreeMap<String, &'static ResourceType>,
    /// Resources whose condition is false.
    left_out: BTreeSet<String>,
}

/// Returns the resources in the order of creation, and the outputs.
///
/// # Errors
/// All unknown conditions and references, or a cycle of dependencies.
pub(crate) fn select(
    inputs: &Inputs,
    mut resources: Vec<Resource>,
    mut outputs: Vec<OutputDeclaration>,
) -> Result<(Vec<Resource>, Vec<OutputDeclaration>), Vec<Problem>> {
    let mut problems = Vec::new();
    let mut is_selected = |name: &str, condition: Option<&Condition>| {
        let Some(condition) = condition else { return true };
        match inputs.holds(condition) {
            Ok(holds) => holds,
            Err(problem) => {
                problems.push(problem.within(name));
                true
            }
        }
    };
    let left_out = resources.extract_if(.., |resource| !is_selected(&resource.id, resource.condition.as_ref()));
    let left_out = left_out.map(|resource| resource.id).collect();
    outputs.retain(|output| is_selected(&output.name, output.condition.as_ref()));

    let kinds = resources.iter().map(|resource| (resource.id.clone(), resource.kind)).collect();
    let targets = Targets { inputs, kinds, left_out };
    for resource in &mut resources {
        resource.dependencies = targets.dependencies(resource, &mut problems);
    }
    // Outputs need no order. This only checks their references.
    for output in &outputs {
        targets.needed(&output.value, &output.name, &mut problems);
    }

    if !problems.is_empty() {
        return Err(problems);
    }
    Ok((sorted(resources).map_err(|problem| vec![problem])?, outputs))
}

fn sorted(resources: Vec<Resource>) -> Result<Vec<Resource>, Problem> {
    let needs: Vec<_> = resources.iter().map(|resource| (resource.id.as_str(), &resource.dependencies)).collect();
    let order = order::sort(&needs).map_err(|cycle| cycle.problem("resources", resources[cycle.first].line))?;
    let mut resources: Vec<_> = resources.into_iter().map(Some).collect();
    Ok(order.into_iter().filter_map(|index| resources[index].take()).collect())
}

impl Targets<'_> {
    fn dependencies(&self, resource: &Resource, problems: &mut Vec<Problem>) -> BTreeSet<String> {
        let mut dependencies = BTreeSet::new();
        for (line, id) in &resource.depends_on {
            if self.kinds.contains_key(id) {
                dependencies.insert(id.clone());
            } else if !self.inputs.skipped.contains_key(id) {
                problems.push(self.missing(*line, "resource", id).within(&resource.id));
            }
        }
        for property in &resource.properties {
            let part = format!("{}: {}", resource.id, property.member.name);
            dependencies.extend(self.needed(&property.value, &part, problems));
        }
        dependencies
    }

    /// The resources that a value refers to.
    fn needed(&self, value: &Expression, part: &str, problems: &mut Vec<Problem>) -> BTreeSet<String> {
        let mut needed = BTreeSet::new();
        for Reference { line, name, attribute } in value.references(&self.inputs.conditions) {
            let problem = match self.kinds.get(name) {
                _ if attribute == REF && self.inputs.has_parameter(name) => continue,
                None if self.inputs.skipped.contains_key(name) => continue,
                None => self.missing(*line, "parameter or resource", name),
                Some(kind) if kind.attribute(attribute).is_none() => {
                    Problem::new(*line, format!("{name} is of {kind}, which has no attribute {attribute}"))
                }
                Some(_) => {
                    needed.insert(name.clone());
                    continue;
                }
            };
            problems.push(problem.within(part));
        }
        needed
    }

    fn missing(&self, line: usize, what: &str, name: &str) -> Problem {
        match self.left_out.contains(name) {
            true => Problem::new(line, format!("{name} is not created, because its condition is false")),
            false => Problem::new(line, format!("there is no {what} {name}")),
        }
    }
}
