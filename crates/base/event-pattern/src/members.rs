//! The members of an object.

use std::collections::BTreeMap;
use std::mem;

/// The length of the longest list of members.
const LIST_MAX: usize = 8;

/// Values by name, in a list while they are few. A tree takes a kilobyte for its first value, and a document can have a hundred thousand objects
/// with one member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Members<T> {
    /// Sorted by name.
    Few(Vec<(String, T)>),
    Many(BTreeMap<String, T>),
}

impl<T> Default for Members<T> {
    fn default() -> Self {
        Self::Few(Vec::new())
    }
}

impl<T> Members<T> {
    pub fn get(&self, name: &str) -> Option<&T> {
        match self {
            Self::Few(list) => list.iter().find(|(own, _)| own == name).map(|(_, value)| value),
            Self::Many(tree) => tree.get(name),
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = (&String, &T)> {
        let (few, many) = match self {
            Self::Few(list) => (Some(list), None),
            Self::Many(tree) => (None, Some(tree)),
        };
        few.into_iter().flatten().map(|member| (&member.0, &member.1)).chain(many.into_iter().flatten())
    }
}

impl<T: Default> Members<T> {
    /// Returns the value of a name, which is added if it is new.
    pub fn entry(&mut self, name: &str) -> &mut T {
        if let Self::Few(list) = self
            && list.len() == LIST_MAX
            && !list.iter().any(|(own, _)| own == name)
        {
            *self = Self::Many(mem::take(list).into_iter().collect());
        }

        match self {
            Self::Few(list) => {
                let found = list.binary_search_by(|(own, _)| own.as_str().cmp(name));
                let at = found.unwrap_or_else(|at| {
                    // A `Vec` would otherwise allocate room for four members.
                    if list.is_empty() {
                        list.reserve_exact(1);
                    }
                    list.insert(at, (name.to_owned(), T::default()));
                    at
                });
                &mut list[at].1
            }
            Self::Many(tree) => tree.entry(name.to_owned()).or_default(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_are_found_by_name() {
        for count in [1, LIST_MAX, LIST_MAX + 1, 100] {
            let mut members = Members::<usize>::default();
            // In two orders, and each name twice.
            for name in (0..count).chain((0..count).rev()) {
                *members.entry(&name.to_string()) += name;
            }
            assert_eq!(matches!(members, Members::Few(_)), count <= LIST_MAX);
            assert!((0..count).all(|name| members.get(&name.to_string()) == Some(&(2 * name))));
            assert_eq!((members.get("x"), members.iter().count()), (None, count));
        }
    }

    #[test]
    fn one_member_takes_little_memory() {
        let mut members = Members::<String>::default();
        members.entry("a");
        assert!(matches!(members, Members::Few(list) if list.capacity() == 1));
    }
}
