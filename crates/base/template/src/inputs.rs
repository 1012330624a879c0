//! The inputs that are evaluated before any resource: parameters, pseudo parameters, mappings and conditions.

use crate::budget::Budget;
use crate::evaluate::Scope;
use crate::expression::{Condition, Expression};
use crate::known::Known;
use crate::limits::STACK_NAME_CHARS_MAX;
use crate::parameter::Parameter;
use crate::value::{Evaluated, Marks, Value};
use crate::{Problem, order};
use aws_lc_rs::digest::{SHA256, digest};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The environment of a stack, which provides the pseudo parameters.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Environment {
    /// The name of the stack. It is part of the names of resources without an explicit name.
    pub stack: String,
    /// Such as `us-east-1`.
    pub region: String,
    /// Such as `aws`.
    pub partition: String,
    /// The default account of resources.
    pub account: String,
    /// The values that Parameter Store has for [`crate::Template::stored_parameters`].
    pub stored: BTreeMap<String, String>,
    /// The values of the account's exports, if [`crate::Template::has_imports`].
    pub exports: BTreeMap<String, String>,
    /// The ARN of a stack that a cluster manages. It remembers its resources. `None` for `lockstep apply`, which finds them by their names.
    pub stack_id: Option<String>,
    /// Tags for every resource that can have some.
    pub tags: BTreeMap<String, String>,
}

/// Values by their two keys.
pub(crate) type Mapping = BTreeMap<String, BTreeMap<String, Value>>;

/// An entry of the section `Conditions`.
pub(crate) struct Definition {
    pub(crate) line: usize,
    pub(crate) name: String,
    pub(crate) expression: Expression,
}

/// The values that do not depend on resources.
pub(crate) struct Inputs {
    pub(crate) environment: Environment,
    parameters: BTreeMap<String, Evaluated>,
    pub(crate) mappings: BTreeMap<String, Mapping>,
    pub(crate) conditions: BTreeMap<String, bool>,
    /// The types of the skipped resources, by logical id.
    pub(crate) skipped: BTreeMap<String, String>,
    /// The exports that were read so far, with their values.
    imported: Mutex<BTreeMap<String, String>>,
}

impl Inputs {
    /// Sets the parameters. There are no conditions yet.
    ///
    /// # Errors
    /// All unknown parameters, and missing or invalid values.
    pub(crate) fn new(
        declared: Vec<Parameter>,
        given: &BTreeMap<String, String>,
        mappings: BTreeMap<String, Mapping>,
        environment: Environment,
    ) -> Result<Self, Vec<Problem>> {
        let mut problems: Vec<Problem> = check_name(&environment.stack).err().into_iter().collect();
        let unknown = given.keys().filter(|name| !declared.iter().any(|parameter| parameter.declared.name == **name));
        problems.extend(unknown.map(|name| Problem::new(0, format!("the template has no parameter {name}"))));

        let mut parameters = BTreeMap::new();
        for parameter in declared {
            let marks = Marks { is_secret: parameter.declared.is_secret, ..Marks::default() };
            match parameter.value(given.get(&parameter.declared.name).map(String::as_str), &environment.stored) {
                Ok(value) => drop(parameters.insert(parameter.declared.name, Evaluated { value, marks })),
                Err(problem) => problems.push(problem),
            }
        }

        let inputs = Self {
            environment,
            parameters,
            mappings,
            conditions: BTreeMap::new(),
            skipped: BTreeMap::new(),
            imported: Mutex::default(),
        };
        if problems.is_empty() { Ok(inputs) } else { Err(problems) }
    }

    /// Evaluates the conditions, each after those that it uses.
    ///
    /// # Errors
    /// If one is invalid, or if they use each other in a cycle.
    pub(crate) fn decide(&mut self, definitions: &[Definition], budget: &Budget) -> Result<(), Problem> {
        let dependencies: Vec<_> = definitions.iter().map(used_conditions).collect();
        let graph: Vec<_> = definitions.iter().map(|definition| definition.name.as_str()).zip(&dependencies).collect();
        let sorted = order::sort(&graph).map_err(|cycle| cycle.problem("conditions", definitions[cycle.first].line))?;

        for index in sorted {
            let Definition { line, name, expression } = &definitions[index];
            let holds = self.evaluate(expression, budget).and_then(Value::into_flag);
            self.conditions.insert(name.clone(), holds.map_err(|problem| problem.or_line(*line).within(name))?);
        }
        Ok(())
    }

    /// Evaluates an expression that cannot refer to resources.
    pub(crate) fn evaluate(&self, expression: &Expression, budget: &Budget) -> Result<Value, Problem> {
        let scope = Scope { inputs: self, account: &self.environment.account, known: &Known::default(), budget };
        scope.evaluate(expression).map(|found| found.value)
    }

    pub(crate) fn holds(&self, condition: &Condition) -> Result<bool, Problem> {
        let unknown = || Problem::new(condition.line, format!("there is no condition {}", condition.name));
        self.conditions.get(&condition.name).copied().ok_or_else(unknown)
    }

    /// True if `Ref` gets a parameter or pseudo parameter by this name.
    pub(crate) fn has_parameter(&self, name: &str) -> bool {
        self.parameters.contains_key(name) || self.pseudo_parameter(name, "").is_some()
    }

    /// The value of a parameter or pseudo parameter.
    pub(crate) fn parameter(&self, name: &str, account: &str) -> Option<Evaluated> {
        self.pseudo_parameter(name, account).map(Evaluated::public).or_else(|| self.parameters.get(name).cloned())
    }

    /// What stands in for an attribute of a skipped resource. Policies need an ARN.
    pub(crate) fn skipped_attribute(&self, id: &str, attribute: &str) -> Option<Evaluated> {
        let Environment { region, partition, account, .. } = &self.environment;
        self.skipped.contains_key(id).then(|| match attribute.ends_with("Arn") {
            true => Evaluated::public(Value::text(format!("arn:{partition}:lockstep:{region}:{account}:skipped/{id}"))),
            false => Evaluated::public(Value::text(format!("skipped-{id}"))),
        })
    }

    /// The value of an export, which is noted as imported.
    pub(crate) fn import(&self, name: &str) -> Result<&str, Problem> {
        let value = self.environment.exports.get(name);
        let value = value.ok_or_else(|| Problem::new(0, format!("No export named {name} found")))?;
        self.imported().entry(name.to_owned()).or_insert_with(|| value.clone());
        Ok(value)
    }

    pub(crate) fn imported(&self) -> MutexGuard<'_, BTreeMap<String, String>> {
        self.imported.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn pseudo_parameter(&self, name: &str, account: &str) -> Option<Value> {
        let Environment { stack, region, partition, .. } = &self.environment;
        Some(match name {
            "AWS::AccountId" => Value::text(account),
            "AWS::NoValue" => Value::Absent,
            "AWS::NotificationARNs" => Value::List(Vec::new()),
            "AWS::Partition" => Value::text(partition),
            "AWS::Region" => Value::text(region),
            "AWS::StackId" => Value::text(self.environment.stack_id.clone().unwrap_or_else(|| self.stack_id())),
            "AWS::StackName" => Value::text(stack),
            "AWS::URLSuffix" if partition == "aws-cn" => Value::text("amazonaws.com.cn"),
            "AWS::URLSuffix" => Value::text("amazonaws.com"),
            _ => return None,
        })
    }

    /// The stack's ARN for `lockstep apply`. Templates make unique names from its last part. That is a hash instead of
    /// a random id, so that every run finds the same resources.
    fn stack_id(&self) -> String {
        let Environment { stack, region, partition, account, .. } = &self.environment;
        let arn = format!("arn:{partition}:cloudformation:{region}:{account}:stack/{stack}");
        let hash = digest(&SHA256, arn.as_bytes());
        let id = uuid::Builder::from_custom_bytes(*hash.as_ref().first_chunk().expect("SHA-256 has 32 bytes"));
        format!("{arn}/{}", id.into_uuid())
    }
}

/// The names of the conditions that a condition refers to.
fn used_conditions(definition: &Definition) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    definition.expression.walk(&BTreeMap::new(), &mut |part| {
        if let Expression::Condition(condition) | Expression::If(condition, _) = part {
            names.insert(condition.name.clone());
        }
    });
    names
}

/// <https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_CreateStack.html>
fn check_name(stack: &str) -> Result<(), Problem> {
    let is_valid = stack.starts_with(|first: char| first.is_ascii_alphabetic())
        && stack.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
        && stack.len() <= STACK_NAME_CHARS_MAX;
    let text = || {
        format!("the stack cannot have the name {stack}: it starts with a letter, and has letters, digits and hyphens")
    };
    if is_valid { Ok(()) } else { Err(Problem::new(0, text())) }
}
