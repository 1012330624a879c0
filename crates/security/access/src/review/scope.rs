//! What a grant covers: a name, and everything below it.

use crate::limits::REVIEW_SCOPE_BYTES_MAX;

/// A name without a trailing slash. None of its characters has a meaning in a policy.
pub struct Scope(String);

/// What a caller does with the values of a scope.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Gets their plaintext.
    Read,
    /// Creates, changes or deletes them.
    Write,
}

impl Scope {
    /// Returns `None` unless the text has letters, digits and `_+=.@-` between its slashes.
    pub fn parse(text: &str) -> Option<Self> {
        let name = text.strip_suffix('/').unwrap_or(text);
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"_+=.@-".contains(&byte);
        let mut levels = name.strip_prefix('/').unwrap_or(name).split('/');
        let is_valid = levels.all(|level| !level.is_empty() && level.bytes().all(is_allowed));
        (is_valid && name.len() <= REVIEW_SCOPE_BYTES_MAX).then(|| Self(name.to_owned()))
    }

    /// Such as `/prod/shop`.
    pub fn name(&self) -> &str {
        &self.0
    }

    /// The beginning of all names below it.
    pub fn prefix(&self) -> String {
        format!("{}/", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_and_empty_levels_are_rejected() {
        for text in ["", "/", "//", "/a//b", "/a/*", "/a?", "/${aws:username}", "arn:aws:ssm", "/a b", "/a\0"] {
            assert!(Scope::parse(text).is_none(), "{text}");
        }
        assert!(Scope::parse(&"a".repeat(REVIEW_SCOPE_BYTES_MAX + 1)).is_none());
        assert_eq!(Scope::parse("/prod/shop/").unwrap().name(), "/prod/shop");
    }
}
