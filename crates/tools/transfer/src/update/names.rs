//! Matches the names of a source with those of its destination, and checks the result, by [`crate::variable`].
//!
//! `DB_PASSWORD` and `db/password` are one variable. If both existed, `exec` could not start, so the name that exists gets the value.

use crate::Note;
use crate::place::Place;
use crate::variable::{self, Case};
use std::collections::{BTreeMap, BTreeSet};

/// Where the values of a source go.
#[derive(Default)]
pub(super) struct Matching {
    /// The name in the destination, for each name of the source that has another one.
    renamed: BTreeMap<String, String>,
    /// By name in the source.
    pub problems: BTreeMap<String, String>,
    pub notes: Vec<Note>,
}

/// The names that have one variable.
#[derive(Default)]
struct Group<'a> {
    existing: Vec<&'a str>,
    /// Those of the source that the destination lacks.
    new: Vec<&'a str>,
    /// How many of those that exist the source has, too.
    named_existing: usize,
}

impl Matching {
    pub fn new<'a>(place: &Place<'_>, source: impl Iterator<Item = &'a str>, existing: &'a BTreeSet<String>) -> Self {
        let mut groups: BTreeMap<String, Group<'a>> = BTreeMap::new();
        for name in source {
            let group = groups.entry(variable::of(name, Case::Upper)).or_default();
            if existing.contains(name) {
                group.named_existing += 1;
            } else {
                group.new.push(name);
            }
        }
        for name in existing {
            if let Some(group) = groups.get_mut(&variable::of(name, Case::Upper)) {
                group.existing.push(name);
            }
        }

        let mut matching = Self::default();
        for (variable, group) in groups {
            matching.add(place, &variable, &group);
        }
        matching
    }

    /// Returns the name in the destination.
    pub fn destination_of(&self, name: &str) -> String {
        self.renamed.get(name).map_or(name, String::as_str).to_owned()
    }

    fn add(&mut self, place: &Place<'_>, variable: &str, group: &Group<'_>) {
        let all: Vec<String> = group.existing.iter().chain(&group.new).map(|name| (*name).to_owned()).collect();
        if all.len() == 1 {
            return;
        }

        // Here the names stay as one side already has them, which is right for programs that read them by the API.
        let has_all_in_source = group.named_existing == group.existing.len();
        // Letters outside ASCII all become underscores, so such names can have one variable and nothing else in common.
        let is_ascii = all.iter().all(|name| name.is_ascii());
        if place.has_exact_names || group.new.is_empty() || has_all_in_source || !is_ascii {
            self.notes.push(Note::SameVariable { variable: variable.to_owned(), names: all });
            return;
        }

        if let ([existing], [new]) = (&group.existing[..], &group.new[..])
            && are_in_one_branch(existing, new)
        {
            self.renamed.insert((*new).to_owned(), (*existing).to_owned());
            self.notes.push(Note::Matched { name: (*new).to_owned(), existing: (*existing).to_owned() });
            return;
        }

        let names = crate::abridged(&all, " and ");
        for name in &group.new {
            let problem = format!("{names} would be the same variable, {variable}. Use one name, or --exact-names");
            self.problems.insert((*name).to_owned(), problem);
        }
    }
}

/// True if the folder of one name contains the other name. Names in separate folders, such as `shop/api_key` and `shop-api/key`, can
/// belong to two applications.
fn are_in_one_branch(one: &str, other: &str) -> bool {
    let folder = |name: &str| name[..name.rfind('/').map_or(0, |slash| slash + 1)].to_ascii_lowercase();
    let (one, other) = (folder(one), folder(other));
    one.starts_with(&other) || other.starts_with(&one)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stands_for_none_in_a_separate_folder() {
        for (one, other, expected) in [
            ("DB_PASSWORD", "db/password", true),
            ("shop/db_password", "shop/db/password", true),
            ("Shop/A", "shop/a", true),
            ("shop/api_key", "shop-api/key", false),
            ("shop_api/key", "shop-api/key", false),
        ] {
            assert_eq!((are_in_one_branch(one, other), are_in_one_branch(other, one)), (expected, expected), "{one}");
        }
    }
}
