//! A JSON or YAML document with line numbers, and its conversion to flat settings.

use super::Setting;
use crate::limits::{LEVELS_MAX, NAME_BYTES_MAX, NODES_MAX, SETTINGS_MAX};
use anyhow::{Result, bail, ensure};
use std::collections::BTreeMap;

pub struct Node {
    pub line: usize,
    pub content: Content,
}

pub enum Content {
    Null,
    /// A string, or a number or boolean as it is written.
    Text(String),
    List(Vec<Node>),
    Map(BTreeMap<String, Node>),
}

/// Adds an entry to a map, unless its name is taken.
pub fn insert(map: &mut BTreeMap<String, Node>, name: String, node: Node) -> Result<()> {
    ensure!(!map.contains_key(&name), "line {}: {name} is there twice", node.line);
    map.insert(name, node);
    Ok(())
}

/// Bounds the recursion and the memory of a parser.
#[derive(Default)]
pub struct Budget {
    nodes: usize,
}

impl Budget {
    /// Accounts for one more node. The items of a list can be one level below the deepest name.
    pub fn spend(&mut self, line: usize, depth: usize) -> Result<()> {
        ensure!(depth <= LEVELS_MAX + 1, "line {line}: a name has more than {LEVELS_MAX} levels");
        self.nodes += 1;
        ensure!(
            self.nodes <= NODES_MAX,
            "line {line}: the file has more than {SETTINGS_MAX} settings, or {NODES_MAX} keys and items"
        );
        Ok(())
    }
}

impl Node {
    pub fn get(&self, name: &str) -> Option<&Node> {
        let Content::Map(map) = &self.content else { return None };
        map.get(name)
    }

    pub fn text(&self) -> Option<&str> {
        let Content::Text(text) = &self.content else { return None };
        Some(text.as_str())
    }

    /// Returns the settings of a map.
    pub fn settings(&self, max: usize) -> Result<Vec<Setting>> {
        let mut settings = Vec::new();
        match &self.content {
            Content::Map(map) => map.iter().try_for_each(|(name, node)| node.flatten(name, &mut settings, max))?,
            Content::Null => {}
            _ => bail!("line {}: expected \"name: value\" or NAME=value", self.line),
        }
        Ok(settings)
    }

    fn flatten(&self, name: &str, settings: &mut Vec<Setting>, max: usize) -> Result<()> {
        let line = self.line;
        ensure!(name.len() <= NAME_BYTES_MAX, "line {line}: a name has more than {NAME_BYTES_MAX} bytes");
        ensure!(settings.len() < max, "line {line}: the file has more than {max} settings");

        let value = match &self.content {
            Content::Text(text) => text.clone(),
            Content::Map(map) if !map.is_empty() => {
                return map
                    .iter()
                    .try_for_each(|(inner, node)| node.flatten(&format!("{name}/{inner}"), settings, max));
            }
            Content::Map(_) | Content::Null => String::new(),
            Content::List(nodes) => {
                let Some(items) = nodes.iter().map(Node::text).collect::<Option<Vec<_>>>() else {
                    let mut numbered = nodes.iter().enumerate();
                    return numbered
                        .try_for_each(|(index, node)| node.flatten(&format!("{name}/{index}"), settings, max));
                };
                ensure!(
                    !items.iter().any(|item| item.contains(',')),
                    "line {line}: an item of {name} has a comma, which separates the items of a stored list"
                );
                items.join(",")
            }
        };
        settings.push(Setting { line, name: name.to_owned(), value, value_type: None });
        Ok(())
    }
}
