//! Rejects a template that uses an inherited secret in a new place, such as an output or a condition.
//!
//! That has to happen before the template is evaluated, because an error can show a secret bit by bit. [`Flow`] finds the uses.

use crate::definition::Definition;
use crate::error::StackError;
use crate::inheritance::Inheritance;
use template::{Destinations, Flow, SecretSource, Stack, Template};

impl Inheritance {
    /// Parses a template without the inherited values, and checks that they stay hidden. A loop or a read from Parameter Store would show them.
    pub(crate) fn parse(&self, definition: &Definition, previous: &Definition) -> Result<Template, StackError> {
        if self.parameters.is_empty() {
            return definition.template();
        }
        let mut redacted = definition.clone();
        redacted.parameters.extend(self.parameters.iter().map(|name| (name.clone(), String::new())));
        let template = redacted.template()?;

        let previous = previous.template()?;
        for declared in template.declarations().filter(|declared| self.parameters.contains(&declared.name)) {
            if !declared.is_secret
                || !previous.declarations().any(|old| old.name == declared.name && old.kind == declared.kind)
            {
                return Err(new_use_error(SecretSource::Parameter(&declared.name), "its declaration"));
            }
        }
        Ok(template)
    }

    /// Returns where the secrets go, unless the template uses one in a new way.
    pub(crate) fn destinations(
        &self,
        template: &Template,
        definition: &Definition,
        previous: &Definition,
    ) -> Result<Destinations, StackError> {
        let parameters = self.parameters.iter().map(|name| SecretSource::Parameter(name));
        let access_keys = self.access_keys.iter().filter(|(_, key)| !key.is_obtainable);
        let sources: Vec<_> = parameters.chain(access_keys.map(|(id, _)| SecretSource::AccessKey(id))).collect();

        let mut all = Destinations::default();
        if sources.is_empty() {
            return Ok(all);
        }
        let previous = Flow::new(&previous.template()?, &previous.parameters, &previous.stored);
        let flow = Flow::new(template, &definition.parameters, &definition.stored);

        for source in sources {
            let destinations = flow.destinations(&previous, source).map_err(|place| new_use_error(source, &place))?;
            all.all.extend(destinations.all);
            all.reworded.extend(destinations.reworded);
        }
        Ok(all)
    }
}

/// Rejects a changed value that combines an inherited secret with a dynamic reference.
/// The reference would put the secret into a call, its error and its audit record.
pub(crate) fn check_reworded(stack: &Stack, destinations: &Destinations) -> Result<(), StackError> {
    match destinations.reworded.iter().find(|id| stack.has_braces_in_value(id)) {
        Some(id) => Err(StackError::Invalid(format!(
            "The new value of {id} combines an inherited secret with a dynamic reference. Give the value of the secret again."
        ))),
        None => Ok(()),
    }
}

fn new_use_error(source: SecretSource<'_>, place: &str) -> StackError {
    StackError::Invalid(match source {
        SecretSource::Parameter(name) => format!(
            "The NoEcho parameter {name} is used in a new way by {place}. Give its value again, in place of UsePreviousValue."
        ),
        SecretSource::AccessKey(id) => format!(
            "The secret of {id} is used in a new way by {place}. That needs iam:GetUser and iam:CreateAccessKey on its user."
        ),
    })
}
