//! Parses a JSON file into a tree. Numbers stay as they are written.

use super::Setting;
use super::tree::{self, Budget, Content, Node};
use crate::object::{Member, Object, offset};
use crate::place::ValueType;
use anyhow::{Result, anyhow};
use serde_json::value::RawValue;
use std::collections::BTreeMap;

pub fn parse(text: &str) -> Result<Node> {
    // A syntax error has a position, and no part of the text.
    let root: &RawValue =
        serde_json::from_str(text).map_err(|cause| anyhow!("line {}: this is not JSON: {cause}", cause.line()))?;
    let line_ends = text.match_indices('\n').map(|(position, _)| position).collect();
    Document { text, line_ends, budget: Budget::default() }.node(root.get(), 0)
}

/// Returns the members of the object at `path` in `text`. `root` is the tree of that object. All but strings stay JSON.
pub fn members(mut text: &str, path: &[&str], root: &Node) -> Result<Vec<Setting>> {
    for name in path {
        let members = serde_json::from_str::<Object<'_>>(text)?.members;
        text = members.iter().find(|member| member.name == *name).expect("the tree has the path").written;
    }

    let mut settings = Vec::new();
    for Member { name, written } in serde_json::from_str::<Object<'_>>(text)?.members {
        let node = root.get(&name).expect("the tree has every member");
        let string = node.text().filter(|_| written.starts_with('"'));
        let value_type = Some(if string.is_some() { ValueType::String } else { ValueType::Json });
        settings.push(Setting { line: node.line, name, value: string.unwrap_or(written).to_owned(), value_type });
    }
    Ok(settings)
}

struct Document<'a> {
    text: &'a str,
    line_ends: Vec<usize>,
    budget: Budget,
}

impl Document<'_> {
    /// `written` is a slice of the document, with valid syntax.
    fn node(&mut self, written: &str, depth: usize) -> Result<Node> {
        let start = offset(self.text, written);
        let line = 1 + self.line_ends.partition_point(|end| *end < start);
        self.budget.spend(line, depth)?;

        let unpaired = |_: serde_json::Error| anyhow!("line {line}: a string has half of a surrogate pair");
        let content = match written.chars().next() {
            Some('{') => {
                let mut map = BTreeMap::new();
                for member in serde_json::from_str::<Object<'_>>(written).map_err(unpaired)?.members {
                    tree::insert(&mut map, member.name, self.node(member.written, depth + 1)?)?;
                }
                Content::Map(map)
            }
            Some('[') => {
                let items: Vec<&RawValue> = serde_json::from_str(written)?;
                Content::List(items.iter().map(|item| self.node(item.get(), depth + 1)).collect::<Result<_>>()?)
            }
            Some('"') => Content::Text(serde_json::from_str(written).map_err(unpaired)?),
            Some('n') => Content::Null,
            _ => Content::Text(written.to_owned()),
        };
        Ok(Node { line, content })
    }
}
