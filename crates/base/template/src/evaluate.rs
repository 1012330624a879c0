//! Evaluates expressions. The attributes of resources are looked up in [`Known`], so the recursion is no deeper than the expression.

use crate::Problem;
use crate::budget::Budget;
use crate::expression::{Expression, Part, REF, Reference};
use crate::function::{Arguments, Function, JOIN};
use crate::inputs::Inputs;
use crate::known::Known;
use crate::value::{Evaluated, Marks, Value};

/// Everything that an expression can refer to.
#[derive(Clone, Copy)]
pub(crate) struct Scope<'a> {
    pub(crate) inputs: &'a Inputs,
    /// The value of `AWS::AccountId`.
    pub(crate) account: &'a str,
    pub(crate) known: &'a Known,
    pub(crate) budget: &'a Budget,
}

impl Scope<'_> {
    /// Evaluates an expression.
    ///
    /// # Errors
    /// If a name is unknown, a function rejects its arguments, or the budget is spent.
    pub(crate) fn evaluate(&self, expression: &Expression) -> Result<Evaluated, Problem> {
        let mut marks = Marks::default();
        let value = self.value(expression, &mut marks)?;
        Ok(Evaluated { value, marks })
    }

    /// Evaluates an expression, and records in `marks` whether the result is secret or not known yet.
    fn value(&self, expression: &Expression, marks: &mut Marks) -> Result<Value, Problem> {
        // Every call of `spend` also charges a fixed cost for the value, so this limits the number of values.
        self.budget.spend(0)?;
        match expression {
            Expression::Scalar { text, is_plain } => {
                self.budget.spend(text.len())?;
                Ok(Value::Scalar { text: text.clone(), is_plain: *is_plain })
            }
            Expression::List(list) => {
                let mut values = self.values(list, marks)?;
                values.retain(|value| !matches!(value, Value::Absent));
                Ok(Value::List(values))
            }
            Expression::Map(entries) => self.map(entries, marks),
            Expression::Reference(reference) => {
                let found = self.resolve(reference)?;
                self.budget.spend(found.value.size())?;
                marks.add(found.marks);
                Ok(found.value)
            }
            Expression::Condition(condition) => self.inputs.holds(condition).map(Value::plain),
            Expression::If(condition, branches) => {
                let [if_true, if_false] = &**branches;
                let branch = if self.inputs.holds(condition)? { if_true } else { if_false };
                self.value(branch, marks)
            }
            Expression::Lookup(keys, default) => self.lookup(keys, default.as_deref(), marks),
            Expression::Sub(parts, variables) => self.substitute(parts, variables, marks),
            Expression::Import(name) => self.import(name).map_err(|problem| problem.within("Fn::ImportValue")),
            Expression::Call(function, arguments) => self.call(function, arguments, marks),
        }
    }

    fn values(&self, list: &[Expression], marks: &mut Marks) -> Result<Vec<Value>, Problem> {
        list.iter().map(|part| self.value(part, marks)).collect()
    }

    fn texts(&self, list: &[Expression], marks: &mut Marks, function: &str) -> Result<Vec<String>, Problem> {
        let texts = self.values(list, marks)?.into_iter().map(Value::into_text);
        texts.collect::<Result<_, _>>().map_err(|problem| problem.within(function))
    }

    fn map(&self, entries: &[(String, Expression)], marks: &mut Marks) -> Result<Value, Problem> {
        let mut values = Vec::new();
        for (name, expression) in entries {
            self.budget.spend(name.len())?;
            match self.value(expression, marks)? {
                Value::Absent => {}
                value => values.push((name.clone(), value)),
            }
        }
        Ok(Value::Map(values))
    }

    fn resolve(&self, reference: &Reference) -> Result<Evaluated, Problem> {
        let Reference { line, name, attribute } = reference;
        if attribute == REF
            && let Some(parameter) = self.inputs.parameter(name, self.account)
        {
            return Ok(parameter);
        }
        if let Some(value) = self.known.attribute(name, attribute) {
            return Ok(value.clone());
        }
        self.inputs
            .skipped_attribute(name, attribute)
            .ok_or_else(|| Problem::new(*line, format!("there is no parameter {name}")))
    }

    fn import(&self, name: &Expression) -> Result<Value, Problem> {
        let value = self.inputs.import(&self.public_text(name)?)?;
        self.budget.spend(value.len()).map(|()| Value::text(value))
    }

    /// Evaluates the name of an export.
    ///
    /// # Errors
    /// If it is a secret, or depends on what the cluster chooses.
    pub(crate) fn public_text(&self, expression: &Expression) -> Result<String, Problem> {
        let Evaluated { value, marks } = self.evaluate(expression)?;
        if marks != Marks::default() {
            return Err(Problem::new(0, "the name of an export cannot depend on a resource or a secret"));
        }
        value.into_text()
    }

    fn substitute(&self, parts: &[Part], variables: &[Expression], marks: &mut Marks) -> Result<Value, Problem> {
        let variables = self.texts(variables, marks, "Fn::Sub")?;
        let mut whole = String::new();
        for part in parts {
            let text = match part {
                Part::Text(text) => text,
                Part::Variable(index) => &variables[*index],
            };
            self.budget.spend(text.len())?;
            whole += text;
        }
        Ok(Value::text(whole))
    }

    fn lookup(
        &self,
        keys: &[Expression; 3],
        default: Option<&Expression>,
        marks: &mut Marks,
    ) -> Result<Value, Problem> {
        const NAME: &str = "Fn::FindInMap";
        let mut key_marks = Marks::default();
        let keys = self.texts(keys, &mut key_marks, NAME)?;
        marks.add(key_marks);

        let mapping = self.inputs.mappings.get(&keys[0]);
        match (mapping.and_then(|mapping| mapping.get(&keys[1])?.get(&keys[2])), default) {
            _ if !key_marks.is_known() => {
                Err(Problem::new(0, "a key cannot depend on what the cluster chooses").within(NAME))
            }
            (Some(value), _) => self.budget.spend(value.size()).map(|()| value.clone()),
            (None, Some(default)) if mapping.is_some() => self.value(default, marks),
            // The error must not show a key that is a secret.
            (None, _) if key_marks.is_secret => Err(Problem::new(0, "Mappings has no such value").within(NAME)),
            (None, _) => Err(Problem::new(0, format!("Mappings has no {}", keys.join("."))).within(NAME)),
        }
    }

    fn call(&self, function: &Function, arguments: &[Expression], marks: &mut Marks) -> Result<Value, Problem> {
        let mut argument_marks = Marks::default();
        let values = self.values(arguments, &mut argument_marks)?;
        marks.add(argument_marks);

        // Unknown arguments are placeholders, on which a function could fail, so it is not run. `Fn::Join` of a list
        // cannot fail that way, and is run so that the size and the dynamic references of its result are checked.
        let is_joinable = function.name == JOIN && matches!(values[1], Value::List(_));
        if !argument_marks.is_known() && !is_joinable {
            return Ok(Value::Unknown);
        }

        let region = &self.inputs.environment.region;
        let value = (function.run)(&mut Arguments { values: values.into_iter(), region, budget: self.budget });
        let value = value.map_err(|problem| problem.within(function.name))?;
        self.budget.spend(value.size())?;
        Ok(value)
    }
}
