//! The constraints of AWS's model on values, and AWS's messages for them.

use regex::Regex;
use std::sync::OnceLock;

/// Limits on the length of a string, in characters, and its pattern.
#[derive(Debug)]
pub struct Text {
    length: Length,
    pattern: Option<Pattern>,
    pub(crate) is_sensitive: bool,
}

/// Limits on the length of a blob, in bytes.
#[derive(Debug)]
pub struct Blob {
    pub(crate) length: Length,
    pub(crate) is_sensitive: bool,
}

/// Limits of an integer.
#[derive(Debug)]
pub struct Number {
    min: Option<i64>,
    max: Option<i64>,
}

/// Limits on the number of a list's entries.
#[derive(Debug, Clone, Copy)]
pub struct Length {
    min: Option<usize>,
    max: Option<usize>,
}

#[derive(Debug)]
struct Pattern {
    /// The pattern in AWS's messages.
    aws: &'static str,
    /// The same pattern in the syntax of the `regex` crate.
    source: &'static str,
    compiled: OnceLock<Option<Regex>>,
}

/// No constraint.
pub(crate) static ANY_TEXT: Text = Text::any();
/// No constraint.
pub(crate) static ANY_BLOB: Blob = Blob::any();
/// No constraint.
pub(crate) static ANY_NUMBER: Number = Number::any();

impl Text {
    /// Any text.
    pub const fn any() -> Self {
        Self { length: Length::any(), pattern: None, is_sensitive: false }
    }
    /// Text that matches a whole pattern, which is given in AWS's syntax and in that of the `regex` crate.
    pub const fn matching(aws: &'static str, source: &'static str) -> Self {
        let pattern = Some(Pattern { aws, source, compiled: OnceLock::new() });
        Self { length: Length::any(), pattern, is_sensitive: false }
    }
    /// Sets the minimum number of characters.
    #[must_use]
    pub const fn min(mut self, min: usize) -> Self {
        self.length.min = Some(min);
        self
    }
    /// Sets the maximum number of characters.
    #[must_use]
    pub const fn max(mut self, max: usize) -> Self {
        self.length.max = Some(max);
        self
    }
    /// Marks a value that must not be shown.
    #[must_use]
    pub const fn sensitive(mut self) -> Self {
        self.is_sensitive = true;
        self
    }

    /// Returns the violated constraints of a string, in AWS's words.
    pub(crate) fn failures(&self, text: &str) -> Vec<String> {
        let mut failures = self.length.failures_of(|limit| count_characters(text, limit));
        if let Some(pattern) = self.pattern.as_ref().filter(|pattern| !pattern.matches(text)) {
            failures.push(pattern.message());
        }
        failures
    }

    /// Returns true if a string satisfies every constraint.
    pub(crate) fn accepts(&self, text: &str) -> bool {
        self.failures(text).is_empty()
    }

    /// Returns every constraint, in AWS's words.
    pub(crate) fn all(&self) -> Vec<String> {
        let mut all = self.length.all();
        all.extend(self.pattern.as_ref().map(Pattern::message));
        all
    }

    /// Returns true if the pattern compiles.
    #[cfg(test)]
    pub(crate) fn has_sound_pattern(&self) -> bool {
        self.pattern.as_ref().is_none_or(|pattern| pattern.regex().is_some())
    }
}

impl Blob {
    /// Any bytes.
    pub const fn any() -> Self {
        Self { length: Length::any(), is_sensitive: false }
    }
    /// Sets the minimum number of bytes.
    #[must_use]
    pub const fn min(mut self, min: usize) -> Self {
        self.length.min = Some(min);
        self
    }
    /// Sets the maximum number of bytes.
    #[must_use]
    pub const fn max(mut self, max: usize) -> Self {
        self.length.max = Some(max);
        self
    }
    /// Marks a value that must not be shown.
    #[must_use]
    pub const fn sensitive(mut self) -> Self {
        self.is_sensitive = true;
        self
    }
}

impl Number {
    /// Any number.
    pub const fn any() -> Self {
        Self { min: None, max: None }
    }
    /// Sets the minimum.
    #[must_use]
    pub const fn min(mut self, min: i64) -> Self {
        self.min = Some(min);
        self
    }
    /// Sets the maximum.
    #[must_use]
    pub const fn max(mut self, max: i64) -> Self {
        self.max = Some(max);
        self
    }

    /// Returns the violated constraints of a number, in AWS's words.
    pub(crate) fn failures(&self, number: i64) -> Vec<String> {
        let below = self.min.filter(|min| number < *min);
        let above = self.max.filter(|max| number > *max);
        let below = below.map(|min| format!("Member must have value greater than or equal to {min}"));
        let above = above.map(|max| format!("Member must have value less than or equal to {max}"));
        below.into_iter().chain(above).collect()
    }
}

impl Length {
    /// Any length.
    pub const fn any() -> Self {
        Self { min: None, max: None }
    }
    /// Sets the minimum.
    #[must_use]
    pub const fn min(mut self, min: usize) -> Self {
        self.min = Some(min);
        self
    }
    /// Sets the maximum.
    #[must_use]
    pub const fn max(mut self, max: usize) -> Self {
        self.max = Some(max);
        self
    }

    /// Returns the violated constraints of a length, in AWS's words.
    pub(crate) fn failures(&self, length: usize) -> Vec<String> {
        self.failures_of(|_| length)
    }

    /// Like [`Length::failures`], for a length that is costly to compute. It is computed only up to a limit.
    fn failures_of(&self, length_up_to: impl Fn(usize) -> usize) -> Vec<String> {
        let below = self.min.filter(|min| length_up_to(*min) < *min);
        let above = self.max.filter(|max| length_up_to(max.saturating_add(1)) > *max);
        below.map(min_length_message).into_iter().chain(above.map(max_length_message)).collect()
    }

    fn all(&self) -> Vec<String> {
        self.max.map(max_length_message).into_iter().chain(self.min.map(min_length_message)).collect()
    }
}

fn min_length_message(min: usize) -> String {
    format!("Member must have length greater than or equal to {min}")
}

fn max_length_message(max: usize) -> String {
    format!("Member must have length less than or equal to {max}")
}

/// Counts the characters of a string, up to a limit.
fn count_characters(text: &str, limit: usize) -> usize {
    text.chars().take(limit).count()
}

impl Pattern {
    fn matches(&self, text: &str) -> bool {
        self.regex().is_some_and(|regex| regex.is_match(text))
    }

    /// Returns `None` if the pattern does not compile. A generated test excludes that.
    fn regex(&self) -> Option<&Regex> {
        let compile = || Regex::new(&format!(r"\A(?:{})\z", self.source)).ok();
        self.compiled.get_or_init(compile).as_ref()
    }

    fn message(&self) -> String {
        format!("Member must satisfy regular expression pattern: {}", self.aws)
    }
}
