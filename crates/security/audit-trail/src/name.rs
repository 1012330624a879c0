//! Names of trails.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The name of a trail, and of its directory: the node's id and eight random hexadecimal digits, such as `2-9f1c2a7b`.
///
/// The random part distinguishes the trails of a node that lost its directory and started a new one.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct TrailName {
    node: u64,
    random: u32,
}

impl TrailName {
    /// The name of a new trail of `node`.
    pub fn new(node: u64, random: [u8; 4]) -> Self {
        Self { node, random: u32::from_be_bytes(random) }
    }

    /// Another name for a trail of the same node.
    pub(crate) fn successor(&self) -> Self {
        Self { node: self.node, random: self.random.wrapping_add(1) }
    }

    /// The name under which a reader's position notes the block that ended this trail.
    pub(crate) fn end_marker(&self) -> Self {
        Self { node: self.node, random: !self.random }
    }

    /// The node that writes or wrote the trail.
    pub fn node(&self) -> u64 {
        self.node
    }
}

impl fmt::Display for TrailName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:08x}", self.node, self.random)
    }
}

impl FromStr for TrailName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let parsed = text.split_once('-').and_then(|(node, random)| {
            Some(Self { node: node.parse().ok()?, random: u32::from_str_radix(random, 16).ok()? })
        });
        // Peers send names, and names are directories. So each trail has only one valid name.
        parsed.filter(|name| name.to_string() == text).ok_or_else(|| format!("{text:?} is not the name of a trail"))
    }
}

impl TryFrom<String> for TrailName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<TrailName> for String {
    fn from(name: TrailName) -> Self {
        name.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_text_names_a_trail() {
        assert_eq!("2-9f1c2a7b".parse(), Ok(TrailName::new(2, [0x9f, 0x1c, 0x2a, 0x7b])));
        for text in
            ["", "2", "2-", "02-9f1c2a7b", "2-9F1C2A7B", "2-9f1c2a7", "../2-9f1c2a7b", "2-9f1c2a7b/", "+2-9f1c2a7b"]
        {
            assert!(text.parse::<TrailName>().is_err(), "{text}");
        }
    }
}
