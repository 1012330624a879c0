//! What a grant covers: reads or writes of a name, and of everything below it.

use anyhow::{Result, ensure};

/// The maximum length of a secret's name. The policy for such a name still fits into IAM's 6,144 characters.
const NAME_BYTES_MAX: usize = 512;

/// The policy of a write grant repeats the name more often.
const WRITTEN_NAME_BYTES_MAX: usize = 160;

/// What a grant allows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Permission {
    /// Reads of the values.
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
pub struct Grant {
    /// The names that it covers.
    pub scope: Scope,
    /// What it allows on them.
    pub permission: Permission,
}

impl Grant {
    /// Errors name the `input`, such as `--read`.
    pub fn parse(path: &str, permission: Permission, input: &str) -> Result<Self> {
        let scope = Scope::parse(path, input)?;
        ensure!(
            permission == Permission::Read || scope.name().len() <= WRITTEN_NAME_BYTES_MAX,
            "{input} takes at most {WRITTEN_NAME_BYTES_MAX} characters"
        );
        Ok(Self { scope, permission })
    }
}

/// Such as `a read grant on /prod/shop`.
impl std::fmt::Display for Grant {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a {} grant on {}", self.permission.name(), self.scope.name())
    }
}

/// A name without a trailing slash. None of its characters has a meaning in a policy.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Scope(String);

impl Scope {
    /// Errors name the `input`, such as `--path`.
    pub fn parse(path: &str, input: &str) -> Result<Self> {
        let name = path.strip_suffix('/').unwrap_or(path);
        ensure!(name.len() <= NAME_BYTES_MAX, "{input} takes at most {NAME_BYTES_MAX} characters");
        let mut levels = name.strip_prefix('/').unwrap_or(name).split('/');
        ensure!(
            levels.all(|level| is_word(level, "_+=.@-")),
            "{input} {path:?}: expected a name such as /prod/shop, with letters, digits and _+=.@- between its \
             slashes. It covers everything below it, and takes no wildcard or ARN"
        );
        Ok(Self(name.to_owned()))
    }

    /// Such as `/prod/shop`.
    pub fn name(&self) -> &str {
        &self.0
    }

    /// The resource parts of the parameters' ARNs, as patterns. GetParametersByPath is authorized on the path itself.
    pub(crate) fn parameters(&self) -> Vec<String> {
        if !self.0.starts_with('/') {
            return Vec::new();
        }
        vec![format!("parameter{}", self.0), format!("parameter{}/*", self.0)]
    }

    /// The same for secrets. Their ARNs end in six random characters, and `db-*` would also match `db-admin`.
    pub(crate) fn secrets(&self) -> Vec<String> {
        vec![format!("secret:{}-??????", self.0), format!("secret:{}/*", self.0)]
    }

    pub(crate) fn covers(&self, name: &str) -> bool {
        name.strip_prefix(self.name()).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }
}

/// True for one or more ASCII letters, digits and characters of `punctuation`.
pub fn is_word(text: &str, punctuation: &str) -> bool {
    !text.is_empty() && text.chars().all(|letter| letter.is_ascii_alphanumeric() || punctuation.contains(letter))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_and_empty_levels_are_rejected() {
        for path in ["", "/", "//", "/a//b", "/a/*", "/a?", "/${aws:username}", "arn:aws:ssm", "/a b"] {
            assert!(Scope::parse(path, "--read").is_err(), "{path}");
        }
    }

    #[test]
    fn a_scope_ends_at_a_slash() {
        let scope = Scope::parse("/prod/shop/", "--read").unwrap();
        let names = ["/prod/shop", "/prod/shop/a/b", "/prod/shop2", "/prod"];
        assert_eq!(names.map(|name| scope.covers(name)), [true, true, false, false]);
    }
}
