//! What a grant covers: reads or writes of a name, and of everything below it.

use crate::args::AccessChange;
use anyhow::{Result, ensure};
use std::collections::BTreeSet;

/// The maximum length of a secret's name. The policy for such a name still fits into IAM's 6,144 characters.
const NAME_BYTES_MAX: usize = 512;

/// The policy of a write grant repeats the name more often.
const WRITTEN_NAME_BYTES_MAX: usize = 160;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Permission {
    Read,
    /// Includes reads, because `import`, `edit` and `put --field` read before they write.
    Write,
}

impl Permission {
    /// The word in options, in output and in PlanAccess.
    pub fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Write => "write",
        }
    }
}

/// One `--read` or `--write`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Grant {
    pub scope: Scope,
    pub permission: Permission,
}

impl Grant {
    /// Parses the options, and drops duplicates.
    pub fn parse_all(change: &AccessChange) -> Result<BTreeSet<Self>> {
        let reads = change.read.iter().map(|path| Self::parse(path, Permission::Read));
        reads.chain(change.write.iter().map(|path| Self::parse(path, Permission::Write))).collect()
    }

    fn parse(path: &str, permission: Permission) -> Result<Self> {
        let scope = Scope::parse(path, permission.name())?;
        ensure!(
            permission == Permission::Read || scope.name().len() <= WRITTEN_NAME_BYTES_MAX,
            "--write takes at most {WRITTEN_NAME_BYTES_MAX} characters"
        );
        Ok(Self { scope, permission })
    }
}

/// A name without a trailing slash. None of its characters has a meaning in a policy.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Scope(String);

impl Scope {
    /// Errors name the `option`.
    pub fn parse(path: &str, option: &str) -> Result<Self> {
        let name = path.strip_suffix('/').unwrap_or(path);
        ensure!(name.len() <= NAME_BYTES_MAX, "--{option} takes at most {NAME_BYTES_MAX} characters");
        let mut levels = name.strip_prefix('/').unwrap_or(name).split('/');
        ensure!(
            levels.all(|level| is_word(level, "_+=.@-")),
            "--{option} {path:?}: expected a name such as /prod/shop, with letters, digits and _+=.@- between its \
             slashes. It covers everything below it, and takes no wildcard or ARN"
        );
        Ok(Self(name.to_owned()))
    }

    pub fn name(&self) -> &str {
        &self.0
    }

    /// The resource parts of the parameters' ARNs, as patterns. GetParametersByPath is authorized on the path itself.
    pub fn parameters(&self) -> Vec<String> {
        if !self.0.starts_with('/') {
            return Vec::new();
        }
        vec![format!("parameter{}", self.0), format!("parameter{}/*", self.0)]
    }

    /// The same for secrets. Their ARNs end in six random characters, and `db-*` would also match `db-admin`.
    pub fn secrets(&self) -> Vec<String> {
        vec![format!("secret:{}-??????", self.0), format!("secret:{}/*", self.0)]
    }

    pub fn covers(&self, name: &str) -> bool {
        name.strip_prefix(self.name()).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }
}

/// True for one or more ASCII letters, digits and characters of `punctuation`.
pub(super) fn is_word(text: &str, punctuation: &str) -> bool {
    !text.is_empty() && text.chars().all(|letter| letter.is_ascii_alphanumeric() || punctuation.contains(letter))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_and_empty_levels_are_rejected() {
        for path in ["", "/", "//", "/a//b", "/a/*", "/a?", "/${aws:username}", "arn:aws:ssm", "/a b"] {
            assert!(Scope::parse(path, "read").is_err(), "{path}");
        }
    }

    #[test]
    fn a_scope_ends_at_a_slash() {
        let scope = Scope::parse("/prod/shop/", "read").unwrap();
        let names = ["/prod/shop", "/prod/shop/a/b", "/prod/shop2", "/prod"];
        assert_eq!(names.map(|name| scope.covers(name)), [true, true, false, false]);
    }
}
