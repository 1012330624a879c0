//! A template with everything that its evaluation needs, so that every node evaluates it alike at any later time.

use crate::draft::{Draft, Stored};
use crate::inheritance::Inheritance;
use crate::limits::{DESCRIPTION_BYTES_MAX, NAME_CHARS_MAX, PARAMETER_BYTES_MAX, PARAMETERS_MAX, TEMPLATE_BYTES_MAX};
use crate::{CloudFormation, StackError, exports, inherited_uses};
use operation::{Tag, tag};
use proto::Enumeration as _;
use proto::cloudformation::v1::{self as api, Capability};
use provision::{Account, CallError};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use template::{Environment, IamUse, Stack, Template, UnknownTypes};

/// The name of the definition that the running operation works towards, or else of the last one.
pub(crate) const CURRENT: &str = "current";
/// The name of the definition of the last successful operation. Those of change sets have their ids as names.
pub(crate) const STABLE: &str = "stable";

/// With this tag and the value `true`, a stack of a development cluster skips the types that Lockstep does not have.
const SKIP_TAG: &str = "lockstep:skip-unknown-types";

/// A template and its inputs. It has no Debug, because templates and parameters contain secrets.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Definition {
    pub template: String,
    pub description: String,
    /// The values of all parameters, with the defaults.
    pub parameters: BTreeMap<String, String>,
    /// The names of the `NoEcho` parameters.
    pub hidden: Vec<String>,
    /// The values that were read from Parameter Store: [`Environment::stored`].
    pub stored: BTreeMap<String, String>,
    /// What the parameters of Parameter Store's types resolve to, by their names in the template.
    pub resolved: BTreeMap<String, String>,
    pub imports: BTreeMap<String, String>,
    pub tags: BTreeMap<String, String>,
    pub capabilities: Vec<String>,
    /// The types of the skipped resources, by logical id: [`Template::skipped`].
    pub skipped: BTreeMap<String, String>,
    /// The values of the `ssm` references that steps have read.
    #[serde(default)]
    pub references: BTreeMap<String, String>,
    /// What its request has not supplied. `None` if a node of 0.3.0 or earlier has stored it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inheritance: Option<Inheritance>,
    /// The logical ids of the resources with an inherited secret. It is all that 0.3.0 keeps of `inheritance`. 0.2.0 keeps nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confined: Option<BTreeSet<String>>,
}

impl Stored for Definition {
    const KIND: &'static str = "definition";
}

/// The members that the requests for a new definition share.
#[derive(Clone)]
pub(crate) struct Submitted {
    pub template: Option<String>,
    pub uses_previous_template: bool,
    pub parameters: Vec<api::Parameter>,
    pub capabilities: Vec<i32>,
    /// `None` keeps the previous ones.
    pub tags: Option<Vec<Tag>>,
}

impl Submitted {
    /// Reads the tags of a request. `is_empty` is true for an explicitly empty list, which removes all tags.
    pub(crate) fn tags(tags: Vec<api::Tag>, is_empty: bool) -> Result<Option<Vec<Tag>>, StackError> {
        Ok((is_empty || !tags.is_empty()).then(|| tag::parse(tags)).transpose()?)
    }

    fn definition(self, previous: &Definition) -> Result<Definition, StackError> {
        let template = match (self.template, self.uses_previous_template && !previous.template.is_empty()) {
            (Some(_), true) => {
                return Err(StackError::invalid(
                    "You cannot specify both usePreviousTemplate and Template Body/Template URL",
                ));
            }
            (None, true) => previous.template.clone(),
            (body, false) => checked_body(body)?,
        };

        if self.parameters.len() > PARAMETERS_MAX {
            return Err(StackError::Invalid(format!(
                "The request has more than the limit of {PARAMETERS_MAX} parameters"
            )));
        }
        let mut parameters = BTreeMap::new();
        for parameter in &self.parameters {
            let key = parameter.parameter_key();
            if parameters.insert(key.to_owned(), value(parameter, previous)?).is_some() {
                return Err(StackError::Invalid(format!("The request has the parameter {key} twice")));
            }
        }

        let tags = self
            .tags
            .map_or_else(|| previous.tags.clone(), |tags| tags.into_iter().map(|tag| (tag.key, tag.value)).collect());
        let capabilities = self.capabilities.into_iter().filter_map(Capability::name_of).map(str::to_owned).collect();
        Ok(Definition { template, parameters, tags, capabilities, ..Definition::default() })
    }
}

fn value(parameter: &api::Parameter, previous: &Definition) -> Result<String, StackError> {
    let invalid = |reason: &str| {
        StackError::Invalid(format!("Invalid input for parameter key {}. {reason}", parameter.parameter_key()))
    };
    match (&parameter.parameter_value, parameter.use_previous_value()) {
        (Some(value), true) if !value.is_empty() => {
            Err(invalid("Cannot specify usePreviousValue as true and non empty value for a parameter"))
        }
        (_, true) => {
            let value = previous.parameters.get(parameter.parameter_key()).cloned();
            value.ok_or_else(|| {
                invalid("Cannot specify usePreviousValue as true for a parameter key not in the previous template")
            })
        }
        (None, false) => Err(invalid("Need to specify either usePreviousValue as true or a value for the parameter")),
        (Some(value), false) if value.len() > PARAMETER_BYTES_MAX => {
            Err(invalid(&format!("Its value has more than the limit of {PARAMETER_BYTES_MAX} bytes")))
        }
        (Some(value), false) => Ok(value.clone()),
    }
}

/// Returns the `TemplateBody` of a request.
pub(crate) fn checked_body(body: Option<String>) -> Result<String, StackError> {
    match body {
        None => Err(StackError::invalid("Either Template URL or Template Body must be specified.")),
        Some(body) if body.len() > TEMPLATE_BYTES_MAX => Err(StackError::Invalid(format!(
            "TemplateBody has more than the limit of {TEMPLATE_BYTES_MAX} bytes. `lockstep apply` takes larger ones"
        ))),
        Some(body) => Ok(body),
    }
}

/// Parses a template. The AWS CLI sends the byte order mark of a file along.
pub(crate) fn parse(
    text: &str,
    given: &BTreeMap<String, String>,
    unknown: UnknownTypes,
) -> Result<Template, StackError> {
    Ok(Template::parse_with(text.trim_start_matches('\u{feff}'), given, unknown)?)
}

/// The capability that a template needs.
pub(crate) fn capability(template: &Template) -> Option<Capability> {
    template
        .iam_use()
        .map(|used| if used == IamUse::Named { Capability::CapabilityNamedIam } else { Capability::CapabilityIam })
}

impl Definition {
    /// True if both are equal, apart from `capabilities`, `references` and what they inherit.
    pub(crate) fn is_equivalent(&self, other: &Self) -> bool {
        let Self { capabilities, references, inheritance, confined, .. } = other.clone();
        Self { capabilities, references, inheritance, confined, ..self.clone() } == *other
    }

    fn skips_unknown_types(&self) -> bool {
        self.tags.get(SKIP_TAG).is_some_and(|value| value == "true")
    }

    pub(crate) fn template(&self) -> Result<Template, StackError> {
        parse(
            &self.template,
            &self.parameters,
            if self.skips_unknown_types() { UnknownTypes::Skip } else { UnknownTypes::Reject },
        )
    }

    /// Evaluates it.
    pub(crate) fn stack(&self, draft: &Draft) -> Result<Stack, StackError> {
        self.evaluate(self.template()?, draft, self.imports.clone())
    }

    fn evaluate(
        &self,
        template: Template,
        draft: &Draft,
        exports: BTreeMap<String, String>,
    ) -> Result<Stack, StackError> {
        let arn = draft.arn();
        let environment = Environment {
            stack: draft.record.name.clone(),
            region: draft.region.to_string(),
            partition: arn.partition().to_owned(),
            account: draft.account.to_string(),
            stored: self.stored.clone(),
            exports,
            stack_id: Some(arn.to_string()),
            tags: self.tags.clone().into_iter().filter(|(key, _)| key != SKIP_TAG).collect(),
        };
        Ok(Stack::new(template, &self.parameters, environment)?)
    }

    /// Takes over what the template declares, and checks what a stack needs beyond a valid template.
    fn apply_declarations(&mut self, template: &Template) -> Result<(), StackError> {
        let has = |capability: Capability| self.capabilities.iter().any(|name| name == capability.aws_name());
        if let Some(needed) =
            capability(template).filter(|needed| !has(*needed) && !has(Capability::CapabilityNamedIam))
        {
            return Err(StackError::Capabilities(needed.aws_name().to_owned()));
        }

        let mut missing = Vec::new();
        for declared in template.declarations() {
            if declared.is_secret {
                self.hidden.push(declared.name.clone());
            }
            if let Some(default) = &declared.default {
                self.parameters.entry(declared.name.clone()).or_insert_with(|| default.clone());
            } else if !self.parameters.contains_key(&declared.name) {
                missing.push(declared.name.as_str());
            }
        }
        if !missing.is_empty() {
            return Err(StackError::Invalid(format!("Parameters: [{}] must have values", missing.join(", "))));
        }

        template.description().unwrap_or_default().clone_into(&mut self.description);
        self.skipped.clone_from(template.skipped());
        if self.description.len() > DESCRIPTION_BYTES_MAX {
            return Err(StackError::Invalid(format!(
                "Template format error: Description has more than the limit of {DESCRIPTION_BYTES_MAX} bytes"
            )));
        }
        Ok(())
    }
}

impl CloudFormation {
    /// Makes the definition of a request, and evaluates it. `reader` reads the parameters of Parameter Store.
    pub(crate) async fn define(
        self: &Arc<Self>,
        reader: &Account,
        draft: &Draft,
        submitted: Submitted,
        previous: &Definition,
        inheritance: Inheritance,
    ) -> Result<(Definition, Stack), StackError> {
        let mut definition = submitted.definition(previous)?;
        if definition.skips_unknown_types() && !self.host.is_dev() {
            return Err(StackError::Invalid(format!("Only a development cluster takes the tag {SKIP_TAG}")));
        }

        let template = inheritance.parse(&definition, previous)?;
        definition.apply_declarations(&template)?;

        let environment = provision::environment(reader, "", &template, &definition.parameters).await;
        definition.stored = environment.map_err(parameter_store_error)?.stored;
        for declared in
            template.declarations().filter(|declared| declared.kind.starts_with("AWS::SSM::Parameter::Value<"))
        {
            if let Some(value) = definition.stored.get(&definition.parameters[&declared.name]) {
                definition.resolved.insert(declared.name.clone(), value.clone());
            }
        }

        let destinations = inheritance.destinations(&template, &definition, previous)?;
        let exports = match template.has_imports() {
            true => exports::values(&*self.host.read().await?, &draft.account, &draft.record.id),
            false => BTreeMap::new(),
        };

        let stack = definition.evaluate(template, draft, exports)?;
        inherited_uses::check_reworded(&stack, &destinations)?;
        definition.confined = Some(destinations.all);
        definition.inheritance = Some(inheritance);
        definition.imports = stack.imports();
        check(&stack, draft)?;
        Ok((definition, stack))
    }
}

/// The error for a failed read from Parameter Store.
fn parameter_store_error(cause: anyhow::Error) -> StackError {
    match cause.downcast_ref() {
        Some(CallError::NoAnswer(cause)) => StackError::Internal { cause: cause.clone() },
        _ => StackError::Invalid(format!("Unable to fetch parameters from parameter store: {cause:#}")),
    }
}

/// Rejects resources of other accounts, long logical ids, and invalid or duplicate names of exports.
fn check(stack: &Stack, draft: &Draft) -> Result<(), StackError> {
    let invalid = |text: String| Err(StackError::Invalid(format!("Template format error: {text}")));
    if let Some(other) = stack.accounts().into_iter().find(|account| *account != draft.account.as_str()) {
        return invalid(format!("a stack cannot have resources of the account {other}"));
    }
    if let Some(resource) = stack.resources().iter().find(|resource| resource.id.len() > NAME_CHARS_MAX) {
        return invalid(format!(
            "line {}: a logical id has more than the limit of {NAME_CHARS_MAX} characters",
            resource.line
        ));
    }

    let mut names = BTreeSet::new();
    for output in stack.outputs(&stack.known())? {
        let Some(name) = output.export else { continue };
        let is_name = (1..=NAME_CHARS_MAX).contains(&name.len())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b":-".contains(&byte));
        if !is_name || !names.insert(name) {
            return invalid(format!(
                "{}: an export has a name of its own, of up to {NAME_CHARS_MAX} letters, digits, colons and hyphens",
                output.name
            ));
        }
    }
    Ok(())
}
