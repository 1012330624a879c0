//! Values of a template before evaluation, with references and functions.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/intrinsic-function-reference.html>

use crate::Problem;
use crate::document::{Content, Entry, Node};
use crate::function::Function;
use std::collections::BTreeMap;

/// The attribute name for `Ref`.
pub(crate) const REF: &str = "Ref";
/// The key that names a condition. Policies have it too, so it is a function only where a condition is expected.
pub(crate) const CONDITION: &str = "Condition";

/// A value.
pub(crate) enum Expression {
    /// As written. `is_plain` means without quotes.
    Scalar {
        text: String,
        is_plain: bool,
    },
    List(Vec<Expression>),
    Map(Vec<(String, Expression)>),
    Reference(Reference),
    Condition(Condition),
    /// `Fn::If`, with the values for true and for false.
    If(Condition, Box<[Expression; 2]>),
    /// `Fn::FindInMap`, with the mapping's name, two keys and an optional default.
    Lookup(Box<[Expression; 3]>, Option<Box<Expression>>),
    /// `Fn::Sub`. Each variable is evaluated once, however often the text has it.
    Sub(Vec<Part>, Vec<Expression>),
    /// `Fn::ImportValue`, with the name of an export.
    Import(Box<Expression>),
    /// A function that needs all of its arguments.
    Call(&'static Function, Vec<Expression>),
}

/// A part of the text of `Fn::Sub`.
pub(crate) enum Part {
    Text(String),
    /// The index of a variable.
    Variable(usize),
}

/// `Ref` or `Fn::GetAtt`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Reference {
    pub(crate) line: usize,
    /// The name of a parameter, pseudo parameter or resource.
    pub(crate) name: String,
    /// The attribute of a resource; [`REF`] for `Ref`.
    pub(crate) attribute: String,
}

/// The use of a condition.
pub(crate) struct Condition {
    pub(crate) line: usize,
    pub(crate) name: String,
}

impl Condition {
    pub(crate) fn of(node: Node) -> Result<Self, Problem> {
        Ok(Self { line: node.line, name: node.text()? })
    }
}

impl Expression {
    /// Reads a value with its functions.
    ///
    /// # Errors
    /// If a function is unknown or has invalid arguments.
    pub(crate) fn of(node: Node) -> Result<Self, Problem> {
        match node.content {
            Content::Scalar { text, is_plain } => Ok(Self::Scalar { text, is_plain }),
            Content::List(list) => Ok(Self::List(list.into_iter().map(Self::of).collect::<Result<_, _>>()?)),
            Content::Map(mut entries) => {
                let is_function = |entry: &Entry| entry.name == REF || entry.name.starts_with("Fn::");
                match entries.iter().position(is_function) {
                    None => Self::map(entries),
                    Some(_) if entries.len() == 1 => function(entries.remove(0)),
                    Some(at) => Err(Problem::new(
                        entries[at].line,
                        format!("{} must be the only key of its map", entries[at].name),
                    )),
                }
            }
        }
    }

    /// Reads a value that is true or false.
    ///
    /// # Errors
    /// As [`Self::of`].
    pub(crate) fn condition(node: Node) -> Result<Self, Problem> {
        match node.content {
            Content::Map(mut entries) if entries.len() == 1 && entries[0].name == CONDITION => {
                Condition::of(entries.remove(0).value).map(Self::Condition)
            }
            content => Self::of(Node { line: node.line, content }),
        }
    }

    fn map(entries: Vec<Entry>) -> Result<Self, Problem> {
        let entry = |entry: Entry| Ok((entry.name, Self::of(entry.value)?));
        Ok(Self::Map(entries.into_iter().map(entry).collect::<Result<_, _>>()?))
    }

    /// Calls `visit` for the value and all its parts. If `conditions` has the condition of a `Fn::If`, only the chosen branch counts.
    pub(crate) fn walk<'a>(&'a self, conditions: &BTreeMap<String, bool>, visit: &mut impl FnMut(&'a Self)) {
        visit(self);
        let each = |part: &'a Self| part.walk(conditions, visit);
        match self {
            Self::Scalar { .. } | Self::Reference(_) | Self::Condition(_) => {}
            Self::List(parts) | Self::Sub(_, parts) | Self::Call(_, parts) => parts.iter().for_each(each),
            Self::Map(entries) => entries.iter().map(|(_, value)| value).for_each(each),
            Self::Import(name) => name.walk(conditions, visit),
            Self::Lookup(keys, default) => keys.iter().chain(default.as_deref()).for_each(each),
            Self::If(condition, branches) => {
                let [if_true, if_false] = &**branches;
                match conditions.get(&condition.name) {
                    Some(true) => if_true.walk(conditions, visit),
                    Some(false) => if_false.walk(conditions, visit),
                    None => branches.iter().for_each(each),
                }
            }
        }
    }

    /// The references that the value needs.
    pub(crate) fn references(&self, conditions: &BTreeMap<String, bool>) -> Vec<&Reference> {
        let mut references = Vec::new();
        self.walk(conditions, &mut |part| {
            if let Self::Reference(reference) = part {
                references.push(reference);
            }
        });
        references
    }
}

fn function(entry: Entry) -> Result<Expression, Problem> {
    let Entry { line, name, value } = entry;
    let parsed = match name.as_str() {
        REF => reference(value, REF.to_owned()),
        "Fn::GetAtt" => attribute(value),
        "Fn::Sub" => parse_sub(value),
        "Fn::If" => parse_if(value),
        "Fn::FindInMap" => parse_find_in_map(value),
        "Fn::ImportValue" => Expression::of(value).map(|name| Expression::Import(Box::new(name))),
        _ => match Function::find(&name) {
            Some(function) => call(function, value),
            None => return Err(Problem::new(line, format!("the function {name} is not supported"))),
        },
    };
    parsed.map_err(|problem| problem.within(&name))
}

/// The entries of a list with exactly `N` of them.
fn arguments<const N: usize>(node: Node, expected: &str) -> Result<[Node; N], Problem> {
    let line = node.line;
    let list = node.list().ok().and_then(|list| list.try_into().ok());
    list.ok_or_else(|| Problem::new(line, format!("{expected} are expected")))
}

fn call(function: &'static Function, node: Node) -> Result<Expression, Problem> {
    let Some(counts) = &function.counts else { return Ok(Expression::Call(function, vec![Expression::of(node)?])) };
    let line = node.line;
    let list = node.list().ok().filter(|list| counts.contains(&list.len()));
    let list = list.ok_or_else(|| Problem::new(line, format!("a list of {} is expected", function.expected)))?;
    let read = if function.takes_conditions { Expression::condition } else { Expression::of };
    Ok(Expression::Call(function, list.into_iter().map(read).collect::<Result<_, _>>()?))
}

fn parse_if(node: Node) -> Result<Expression, Problem> {
    let [condition, yes, no] = arguments(node, "the name of a condition and two values")?;
    Ok(Expression::If(Condition::of(condition)?, Box::new([Expression::of(yes)?, Expression::of(no)?])))
}

fn parse_find_in_map(mut node: Node) -> Result<Expression, Problem> {
    // An optional fourth argument is `{DefaultValue: …}`.
    let mut default = None;
    if let Content::List(list) = &mut node.content
        && list.len() == 4
    {
        let [value] = list.remove(3).members(["DefaultValue"])?;
        default = value.map(Expression::of).transpose()?.map(Box::new);
    }

    let [mapping, first, second] = arguments(node, "the name of a mapping and two keys")?.map(Expression::of);
    Ok(Expression::Lookup(Box::new([mapping?, first?, second?]), default))
}

fn reference(node: Node, attribute: String) -> Result<Expression, Problem> {
    let line = node.line;
    Ok(Expression::Reference(Reference { line, name: node.text()?, attribute }))
}

/// `Key.Arn`, or a list of the two parts.
fn attribute(node: Node) -> Result<Expression, Problem> {
    let line = node.line;
    let parts = match node.texts()?.as_slice() {
        [both] => both.split_once('.').map(|(name, attribute)| (name.to_owned(), attribute.to_owned())),
        [name, attribute] => Some((name.clone(), attribute.clone())),
        _ => None,
    };
    let (name, attribute) = parts.ok_or_else(|| Problem::new(line, "a resource and its attribute are expected"))?;
    Ok(Expression::Reference(Reference { line, name, attribute }))
}

/// A string with `${Name}` and `${Name.Attribute}`, or a list of such a string and a map of additional variables.
fn parse_sub(node: Node) -> Result<Expression, Problem> {
    let line = node.line;
    let (text, entries) = match node.content {
        Content::List(_) => {
            let [text, variables] = arguments(node, "a text and a map of variables")?;
            (text.text()?, variables.entries()?)
        }
        _ => (node.text()?, Vec::new()),
    };
    let entries = entries.into_iter().map(|entry| Ok((entry.name, Expression::of(entry.value)?)));
    let mut given = entries.collect::<Result<BTreeMap<_, _>, Problem>>()?;

    let mut parts = Vec::new();
    let mut variables = Vec::new();
    let mut indexes = BTreeMap::new();
    let mut rest = text.as_str();
    while let Some((before, from)) = rest.split_once("${") {
        let (name, after) = from.split_once('}').ok_or_else(|| Problem::new(line, "a ${ has no }"))?;
        parts.push(Part::Text(before.to_owned()));
        // `${!Name}` stands for the literal `${Name}`.
        parts.push(match name.strip_prefix('!') {
            Some(literal) => Part::Text(format!("${{{literal}}}")),
            None => Part::Variable(*indexes.entry(name).or_insert_with(|| {
                variables.push(given.remove(name).unwrap_or_else(|| variable(line, name.trim())));
                variables.len() - 1
            })),
        });
        rest = after;
    }
    parts.push(Part::Text(rest.to_owned()));
    Ok(Expression::Sub(parts, variables))
}

fn variable(line: usize, name: &str) -> Expression {
    let (name, attribute) = name.split_once('.').unwrap_or((name, REF));
    Expression::Reference(Reference { line, name: name.to_owned(), attribute: attribute.to_owned() })
}
