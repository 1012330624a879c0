//! All actions of Lockstep's services, also those that only AWS implements. Any other name in these services is misspelt.

use super::pattern::Budget;
use super::shape::Shape;
use crate::{ResourceType, actions};
use std::collections::BTreeSet;
use std::sync::LazyLock;

const UNIMPLEMENTED: &str = include_str!("unimplemented_actions.txt");

/// An action of one of Lockstep's services.
pub(super) struct KnownAction {
    /// In lower case, such as `kms:decrypt`.
    pub(super) name: String,
    /// The types of resources on which it is authorized. Empty if Lockstep does not implement it.
    pub(super) types: &'static [ResourceType],
    shape: Shape,
}

impl KnownAction {
    /// All of them.
    pub(super) fn all() -> &'static [Self] {
        static ALL: LazyLock<Vec<KnownAction>> = LazyLock::new(|| {
            let mut all: Vec<_> = actions::rows().map(|(name, types)| KnownAction::new(&name, types)).collect();
            for line in UNIMPLEMENTED.lines().filter(|line| !line.starts_with('#')) {
                let (service, names) = line.split_once(' ').expect("a line begins with a service");
                let names = names.split(' ').map(|name| format!("{service}:{name}"));
                let missing = names.filter(|name| actions::resource_types(name).is_empty());
                all.extend(missing.map(|name| KnownAction::new(&name, &[])));
            }
            all
        });
        &ALL
    }

    fn new(name: &str, types: &'static [ResourceType]) -> Self {
        let name = name.to_ascii_lowercase();
        Self { shape: Shape::default().text(&name), name, types }
    }

    /// Such as `kms`.
    pub(super) fn service(&self) -> &str {
        service_of(&self.name)
    }

    /// True if the pattern matches it. Meaningless once `budget` is used up.
    pub(super) fn is_matched_by(&self, pattern: &ActionPattern, budget: &Budget) -> bool {
        if !budget.take(1) || !self.name.starts_with(&pattern.text[..pattern.fixed_bytes]) {
            return false;
        }
        match &pattern.text[pattern.fixed_bytes..] {
            "" => self.name == pattern.text,
            "*" => true,
            _ => self.shape.overlaps(&pattern.text, budget),
        }
    }
}

/// An item of Action or NotAction.
pub(super) struct ActionPattern {
    /// In lower case.
    text: String,
    /// The length of the text before the first wildcard.
    fixed_bytes: usize,
}

impl ActionPattern {
    pub(super) fn new(text: &str) -> Self {
        Self { text: text.to_ascii_lowercase(), fixed_bytes: text.find(['*', '?']).unwrap_or(text.len()) }
    }

    /// True for `*`.
    pub(super) fn is_everything(&self) -> bool {
        self.text == "*"
    }

    /// True if it has white space, as no action of any service does.
    pub(super) fn has_space(&self) -> bool {
        self.text.contains(char::is_whitespace)
    }

    /// True if it may match an action of a service that Lockstep does not have, such as S3.
    pub(super) fn may_match_other_services(&self) -> bool {
        static SERVICES: LazyLock<BTreeSet<&str>> =
            LazyLock::new(|| KnownAction::all().iter().map(KnownAction::service).collect());
        !self.has_space() && !SERVICES.contains(service_of(&self.text))
    }
}

fn service_of(action: &str) -> &str {
    action.split_once(':').map_or(action, |(service, _)| service)
}
