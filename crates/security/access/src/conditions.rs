//! The condition keys that an operation adds to those of its caller and its resource.

use crate::policy::{Keys, withheld};

/// Looks up a key in AWS's spelling, such as `kms:ViaService`. Returns `None` if the request does not have the key.
type Lookup<'a> = dyn Fn(&str) -> Option<Vec<String>> + Send + Sync + 'a;

/// The condition keys of an operation. Each is supplied, withheld or absent.
#[derive(Clone, Copy)]
pub struct Conditions<'a>(Source<'a>);

#[derive(Clone, Copy)]
enum Source<'a> {
    Supplied(&'a Lookup<'a>),
    /// The beginnings of the keys.
    Withheld(&'a [&'a str]),
}

impl<'a> Conditions<'a> {
    /// For an action that has no keys of its own. A Deny that tests one of another action does not apply.
    ///
    /// An operation that authorizes an action in place of later calls does not know their keys. It needs [`Self::withholding`].
    pub const NONE: Self = Self::withholding(&[]);

    /// Supplies the keys that `lookup` knows. It is only called for keys that a policy names, so it costs nothing without conditions.
    pub const fn of(lookup: &'a Lookup<'a>) -> Self {
        Self(Source::Supplied(lookup))
    }

    /// The keys that begin with one of these strings can have any value: a condition on them holds in a Deny, and not in an Allow.
    pub const fn withholding(keys: &'a [&'a str]) -> Self {
        Self(Source::Withheld(keys))
    }

    /// The values of a key, or `None` if it is absent.
    pub fn get(self, key: &str) -> Option<Vec<String>> {
        match self.0 {
            Source::Supplied(lookup) => lookup(key),
            Source::Withheld(keys) if keys.iter().any(|start| key.starts_with(start)) => withheld(),
            Source::Withheld(_) => None,
        }
    }
}

impl Keys for Conditions<'_> {
    fn get(&self, key: &str) -> Option<Vec<String>> {
        Conditions::get(*self, key)
    }
}

/// The values of a condition key that has one value.
pub fn one(value: impl ToString) -> Option<Vec<String>> {
    Some(vec![value.to_string()])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_supplied_withheld_or_absent() {
        let lookup = |key: &str| one("a").filter(|_| key == "ssm:Overwrite");
        assert_eq!(Conditions::of(&lookup).get("ssm:Overwrite"), one("a"));

        let any_context = Conditions::withholding(&["kms:EncryptionContext"]);
        assert_eq!(any_context.get("kms:EncryptionContext:team"), withheld());
        assert_eq!(any_context.get("kms:ViaService"), None);
        assert_eq!(Conditions::NONE.get("kms:ViaService"), None);
    }
}
