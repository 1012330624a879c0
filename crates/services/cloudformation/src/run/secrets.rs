//! Tells a step which secrets in its resource are inherited, and keeps the records of secrets that other resources write to.

use super::converge::Task;
use super::runner::Run;
use crate::StackError;
use crate::definition::{Definition, STABLE};
use crate::inheritance::{Inheritance, TemplateOrigin};
use proto::cloudformation::v1::StackStatus;
use provision::Physical;
use provision::custody::{self, ValueSecret};
use template::{VALUE_PROPERTIES, Wanted};

impl Run {
    /// The secrets in the value of a secret or parameter.
    pub(super) fn value_secrets(&self, task: &Task<'_>, wanted: &Wanted<'_>) -> Vec<ValueSecret> {
        self.secrets(task, wanted, |name| VALUE_PROPERTIES.contains(&name))
    }

    /// The secrets in the properties whose names pass `filter`.
    pub(super) fn secrets(&self, task: &Task<'_>, wanted: &Wanted<'_>, filter: fn(&str) -> bool) -> Vec<ValueSecret> {
        let inputs = task.stack.secret_inputs(task.resource, task.known, filter);
        if self.is_rollback() {
            return Inheritance::of_all(&inputs, TemplateOrigin::Hidden).classify(wanted, &task.slot, inputs);
        }
        if let Some(inheritance) = &task.definition.inheritance {
            return inheritance.classify(wanted, &task.slot, inputs);
        }

        // An earlier release has accepted the request. A secret counts as supplied only where that is certain.
        let is_supplied = self.draft.record.state() == StackStatus::CreateInProgress
            || task.definition.confined.as_ref().is_some_and(|confined| !confined.contains(&task.resource.id));
        let inherited = if is_supplied { &[] } else { inputs.as_slice() };
        let mut inheritance = Inheritance::of_all(inherited, TemplateOrigin::Supplied);
        inheritance.parameters.retain(|name| !task.new_parameters.contains(name));
        inheritance.classify(wanted, &task.slot, inputs)
    }

    /// The `NoEcho` parameters that a request to release 0.2.0 has supplied, which kept no record of that: those whose values are
    /// neither the stack's previous ones nor defaults. Empty for a request to a later release.
    pub(super) async fn new_parameters(&self, definition: &Definition) -> Result<Vec<String>, StackError> {
        if definition.inheritance.is_some() || definition.confined.is_some() {
            return Ok(Vec::new());
        }

        let stable = self.definition(STABLE).await?;
        // A default is a part of the template, which is the stack's own after UsePreviousTemplate.
        let is_default = |value: &str| definition.template == stable.template && definition.template.contains(value);
        let is_new = |name: &&String| {
            let value = definition.parameters.get(*name);
            value.is_some_and(|value| stable.parameters.get(*name) != Some(value) && !is_default(value))
        };
        Ok(definition.hidden.iter().filter(is_new).cloned().collect())
    }

    /// Records the version that the step has written, if `target` is the target attachment of one of the stack's secrets.
    pub(super) async fn follow_target(&mut self, target: &Physical) -> anyhow::Result<()> {
        let account = self.account()?;
        for (id, slot) in &mut self.slots {
            if let Some(secret) = slot.live.as_mut().filter(|live| target.is_target_of(&live.physical))
                && custody::follow_target(&account, &mut secret.physical).await?
            {
                self.draft.put(id, slot)?;
            }
        }
        Ok(())
    }
}
