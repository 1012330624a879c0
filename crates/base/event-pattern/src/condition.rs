//! Conditions of a pattern on one value.

use crate::address::Block;
use crate::number::{Number, Range};
use crate::wildcard::Wildcard;
use std::net::IpAddr;

/// A string, number, boolean or null of an event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Value {
    Text(String),
    Number(Number),
    /// `true`, `false` or `null`.
    Word(&'static str),
}

/// A condition of a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Test {
    Text(String),
    /// The same text, or the same IP address in another notation.
    Address(String, IpAddr),
    Number(Number),
    Word(&'static str),
    Prefix(String),
    Suffix(String),
    EqualsIgnoreCase(String),
    PrefixIgnoreCase(String),
    SuffixIgnoreCase(String),
    Wildcard(Wildcard),
    Numeric(Range),
    Cidr(Block),
    Exists,
    /// Matches none of these tests.
    AnythingBut(Vec<Test>),
}

impl Test {
    /// Returns the test for a string. An address is parsed once here, and not for each of an event's many values.
    pub fn text(text: String) -> Self {
        match text.parse::<IpAddr>() {
            Ok(address) => Self::Address(text, address),
            Err(_) => Self::Text(text),
        }
    }

    /// Returns the maximum cost of [`Self::accepts`], in the steps that limit the matching of one event.
    pub fn steps(&self, value: &Value) -> usize {
        /// The steps to read an IP address, or to search a piece of a wildcard.
        const PIECE_STEPS: usize = 4;
        let length = if let Value::Text(text) = value { text.len() } else { 0 };
        match self {
            Self::AnythingBut(tests) => tests.iter().map(|test| test.steps(value)).sum(),
            // Its pieces are searched in the whole string, at one step for 16 bytes.
            Self::Wildcard(wildcard) => PIECE_STEPS * wildcard.pieces() + length / 16,
            Self::EqualsIgnoreCase(own) | Self::PrefixIgnoreCase(own) | Self::SuffixIgnoreCase(own) => {
                1 + length.min(own.len())
            }
            Self::Address(..) | Self::Cidr(_) => PIECE_STEPS,
            _ => 1,
        }
    }

    pub fn accepts(&self, value: &Value) -> bool {
        match (self, value) {
            (Self::Exists, _) => true,
            (Self::AnythingBut(tests), value) => !tests.iter().any(|test| test.accepts(value)),
            (Self::Word(word), Value::Word(other)) => word == other,
            (Self::Number(number), Value::Number(other)) => number.equals(other),
            (Self::Numeric(range), Value::Number(number)) => range.has(number),
            (test, Value::Text(text)) => test.accepts_text(text),
            _ => false,
        }
    }

    fn accepts_text(&self, text: &str) -> bool {
        match self {
            Self::Text(own) => own == text,
            Self::Address(own, address) => own == text || text.parse::<IpAddr>() == Ok(*address),
            Self::Prefix(prefix) => text.starts_with(prefix.as_str()),
            Self::Suffix(suffix) => text.ends_with(suffix.as_str()),
            Self::EqualsIgnoreCase(own) => lower(own).eq(lower(text)),
            Self::PrefixIgnoreCase(prefix) => begins(lower(text), lower(prefix)),
            Self::SuffixIgnoreCase(suffix) => begins(lower_from_end(text), lower_from_end(suffix)),
            Self::Wildcard(wildcard) => wildcard.matches(text),
            Self::Cidr(block) => block.has(text),
            _ => false,
        }
    }
}

fn lower(text: &str) -> impl Iterator<Item = char> {
    text.chars().flat_map(char::to_lowercase)
}

fn lower_from_end(text: &str) -> impl Iterator<Item = char> {
    text.chars().rev().flat_map(|letter| letter.to_lowercase().rev())
}

fn begins(mut text: impl Iterator<Item = char>, mut start: impl Iterator<Item = char>) -> bool {
    start.all(|letter| text.next() == Some(letter))
}
