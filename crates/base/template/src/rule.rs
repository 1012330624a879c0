//! The section `Rules`: assertions about the values of parameters.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/rules-section-structure.html>

use crate::Problem;
use crate::budget::Budget;
use crate::document::{Entry, Node};
use crate::expression::Expression;
use crate::inputs::Inputs;
use crate::value::Value;

/// A rule.
pub(crate) struct Rule {
    line: usize,
    pub(crate) name: String,
    /// Without it, the rule always applies.
    condition: Option<Expression>,
    assertions: Vec<Assertion>,
}

struct Assertion {
    line: usize,
    expression: Expression,
    description: Option<String>,
}

impl Rule {
    pub(crate) fn read(entry: Entry) -> Result<Self, Problem> {
        let Entry { line, name, value } = entry;
        let [condition, assertions] = value.members(["RuleCondition", "Assertions"])?;
        let assertions = assertions.ok_or_else(|| Problem::new(line, "Assertions is missing"))?.list()?;
        let assertions = assertions.into_iter().map(Assertion::read).collect::<Result<_, _>>()?;
        Ok(Self { line, name, condition: condition.map(Expression::condition).transpose()?, assertions })
    }

    /// Its condition and its assertions.
    pub(crate) fn expressions(&self) -> impl Iterator<Item = &Expression> {
        self.condition.iter().chain(self.assertions.iter().map(|assertion| &assertion.expression))
    }

    /// Fails for the first assertion that does not hold.
    pub(crate) fn check(&self, inputs: &Inputs, budget: &Budget) -> Result<(), Problem> {
        let holds = |expression, line| {
            let holds = inputs.evaluate(expression, budget).and_then(Value::into_flag);
            holds.map_err(|problem| problem.or_line(line).within(&self.name))
        };

        if let Some(condition) = &self.condition
            && !holds(condition, self.line)?
        {
            return Ok(());
        }

        for Assertion { line, expression, description } in &self.assertions {
            if !holds(expression, *line)? {
                let text = description.as_deref().unwrap_or("the parameters break this rule");
                return Err(Problem::new(*line, text).within(&self.name));
            }
        }
        Ok(())
    }
}

impl Assertion {
    fn read(node: Node) -> Result<Self, Problem> {
        let line = node.line;
        let [assert, description] = node.members(["Assert", "AssertDescription"])?;
        let expression = Expression::condition(assert.ok_or_else(|| Problem::new(line, "Assert is missing"))?)?;
        Ok(Self { line, expression, description: description.map(Node::text).transpose()? })
    }
}
