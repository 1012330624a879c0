//! `Fn::ForEach`: repeats entries of a map for each member of a list, before the template is read.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/intrinsic-function-reference-foreach.html>

use crate::Problem;
use crate::budget::Budget;
use crate::document::{Content, Entry, Node, check_unique};
use crate::expression::REF;
use std::collections::BTreeMap;

const PREFIX: &str = "Fn::ForEach::";

/// Expands the loops of one template.
pub(crate) struct Loops<'a> {
    /// The members of each parameter that is a list.
    pub(crate) lists: BTreeMap<&'a str, Vec<&'a str>>,
    pub(crate) budget: &'a Budget,
}

/// One iteration of a loop.
struct Iteration<'a> {
    identifier: &'a str,
    member: &'a str,
    budget: &'a Budget,
}

impl Loops<'_> {
    /// Replaces every loop in a node by its entries.
    pub(crate) fn expand(&self, node: &mut Node) -> Result<(), Problem> {
        match &mut node.content {
            Content::Scalar { .. } => Ok(()),
            Content::List(list) => list.iter_mut().try_for_each(|node| self.expand(node)),
            Content::Map(entries) => {
                for mut entry in std::mem::take(entries) {
                    if entry.name.starts_with(PREFIX) {
                        let repeated = self.repeat(entry.value);
                        entries.extend(repeated.map_err(|problem| problem.or_line(entry.line).within(&entry.name))?);
                    } else {
                        self.expand(&mut entry.value)?;
                        entries.push(entry);
                    }
                }
                check_unique(entries)
            }
        }
    }

    fn repeat(&self, node: Node) -> Result<Vec<Entry>, Problem> {
        let expected = Problem::new(node.line, "an identifier, a list and a map are expected");
        let [identifier, members, body] = <[Node; 3]>::try_from(node.list()?).map_err(|_| expected)?;
        let identifier = &identifier.text()?;

        let mut entries = Vec::new();
        for member in &self.members(members)? {
            let mut copy = Iteration { identifier, member, budget: self.budget }.copy(&body, false)?;
            self.expand(&mut copy)?;
            entries.extend(copy.entries()?);
        }
        Ok(entries)
    }

    fn members(&self, node: Node) -> Result<Vec<String>, Problem> {
        if let Content::List(_) = node.content {
            return node.texts();
        }
        let list = argument(&node, REF).and_then(|name| self.lists.get(name));
        let list =
            list.ok_or_else(|| Problem::new(node.line, "a list, or a Ref to a parameter with a list, is expected"))?;
        list.iter().map(|member| self.budget.spend(member.len()).map(|()| (*member).to_owned())).collect()
    }
}

impl Iteration<'_> {
    /// Returns a node with the member in place of the identifier. `is_sub` is true for the argument of `Fn::Sub`.
    fn copy(&self, node: &Node, is_sub: bool) -> Result<Node, Problem> {
        // Charges the fixed cost of one value.
        self.budget.spend(0)?;
        let quoted = |text| Content::Scalar { text, is_plain: false };
        let content = match &node.content {
            // Escape `${` in the member, so that `Fn::Sub` does not take it for a variable.
            Content::Scalar { text, .. } if is_sub => quoted(self.substitute(text, &self.member.replace("${", "${!"))?),
            Content::Scalar { text, is_plain } => {
                self.budget.spend(text.len())?;
                Content::Scalar { text: text.clone(), is_plain: *is_plain }
            }
            Content::List(list) => {
                // In the list form of `Fn::Sub`, only the first entry is the string.
                let copies = list.iter().enumerate().map(|(at, node)| self.copy(node, is_sub && at == 0));
                Content::List(copies.collect::<Result<_, _>>()?)
            }
            Content::Map(_) if argument(node, REF) == Some(self.identifier) => {
                self.budget.spend(self.member.len())?;
                quoted(self.member.to_owned())
            }
            Content::Map(entries) => {
                let copy = |Entry { line, name, value }: &Entry| {
                    let value = self.copy(value, name == "Fn::Sub")?;
                    Ok(Entry { line: *line, name: self.substitute(name, self.member)?, value })
                };
                Content::Map(entries.iter().map(copy).collect::<Result<_, Problem>>()?)
            }
        };
        let copy = Node { line: node.line, content };

        // `Ref`, `Fn::GetAtt` and `DependsOn` need the names of repeated resources as plain strings.
        // So a `Fn::Sub` without remaining variables becomes its string.
        let complete = argument(&copy, "Fn::Sub").filter(|text| !text.contains("${")).map(str::to_owned);
        Ok(complete.map_or(copy, |text| Node { line: node.line, content: quoted(text) }))
    }

    /// Replaces `${Identifier}` by `member`, and `&{Identifier}` by its letters and digits.
    fn substitute(&self, text: &str, member: &str) -> Result<String, Problem> {
        self.budget.spend(text.len() + member.len() + self.identifier.len())?;
        let letters: String = self.member.chars().filter(char::is_ascii_alphanumeric).collect();
        let mut text = text.to_owned();
        for (sign, value) in [('&', letters.as_str()), ('$', member)] {
            let variable = format!("{sign}{{{}}}", self.identifier);
            self.budget.spend(text.matches(&variable).count().saturating_mul(value.len()))?;
            text = text.replace(&variable, value);
        }
        Ok(text)
    }
}

/// The argument of a node that calls this function with a string.
fn argument<'a>(node: &'a Node, function: &str) -> Option<&'a str> {
    let Content::Map(entries) = &node.content else { return None };
    match entries.as_slice() {
        [Entry { name, value: Node { content: Content::Scalar { text, .. }, .. }, .. }] if name == function => {
            Some(text)
        }
        _ => None,
    }
}
