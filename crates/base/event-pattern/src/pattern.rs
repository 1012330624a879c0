//! A pattern, and matching it with an event.

use crate::condition::{Test, Value};
use crate::event::{Event, Node};
use crate::json::Malformed;
use crate::members::Members;
use crate::parse;
use std::cell::Cell;

/// Maximum number of steps for one event. An event that needs more does not match. A step takes up to ten nanoseconds, like the
/// comparison of a value with a test. An event can have a hundred thousand values, and a pattern a thousand tests for them.
const STEPS_MAX: usize = 1_000_000;

/// An event pattern.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pattern {
    pub(crate) conditions: Conditions,
    /// Paths of fields that may be absent.
    pub(crate) absences: Vec<Vec<String>>,
}

/// The conditions on an object. All must be satisfied.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Conditions {
    /// The object in the member satisfies these conditions.
    pub objects: Members<Conditions>,
    /// A value of the member matches one of the tests.
    pub values: Members<Tests>,
    /// One alternative of each list is satisfied.
    pub alternatives: Vec<Vec<Conditions>>,
}

/// The tests of a field.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Tests {
    pub any: Vec<Test>,
    /// The index in [`Pattern::absences`], if the field may be absent.
    pub absence: Option<usize>,
}

impl Pattern {
    /// Reads a pattern.
    ///
    /// # Errors
    /// [`Malformed`]
    pub fn parse(document: &str) -> Result<Self, Malformed> {
        parse::pattern(document)
    }

    /// Returns true if the event matches.
    pub fn matches(&self, event: &Event) -> bool {
        self.matches_in_steps(event).0
    }

    /// Like [`Self::matches`]. Also returns the number of steps, each of up to ten nanoseconds.
    pub fn matches_in_steps(&self, event: &Event) -> (bool, usize) {
        let mut matching = Matching { absent: Vec::new(), steps_left: Cell::new(STEPS_MAX) };
        matching.absent = self.absences.iter().map(|path| !matching.has_field(&event.0, path)).collect();
        let matches = matching.satisfies(&event.0, &self.conditions);
        (matches, STEPS_MAX - matching.steps_left.get())
    }

    /// Returns the strings that a field such as `detail.state` has in matching events, with `*` for every test other than equality. `None`
    /// if the pattern does not restrict the field.
    pub fn texts(&self, field: &str) -> Option<Vec<String>> {
        texts(&self.conditions, &field.split('.').collect::<Vec<_>>())
    }
}

fn texts(conditions: &Conditions, path: &[&str]) -> Option<Vec<String>> {
    let (name, rest) = path.split_first()?;
    if let Some(inner) = conditions.objects.get(name)
        && let Some(allowed) = texts(inner, rest)
    {
        return Some(allowed);
    }
    if rest.is_empty()
        && let Some(tests) = conditions.values.get(name)
    {
        return Some(tests.texts());
    }

    // An `$or` restricts the field only if each of its alternatives does.
    conditions.alternatives.iter().find_map(|alternatives| {
        let per_alternative: Option<Vec<Vec<String>>> = alternatives.iter().map(|inner| texts(inner, path)).collect();
        per_alternative.map(|allowed| allowed.concat())
    })
}

impl Tests {
    fn texts(&self) -> Vec<String> {
        let any = || "*".to_owned();
        let text = |test: &Test| match test {
            Test::Text(text) | Test::Address(text, _) => text.clone(),
            _ => any(),
        };
        self.any.iter().map(text).chain(self.absence.map(|_| any())).collect()
    }
}

/// One comparison of a pattern with an event.
struct Matching {
    /// Whether each field of [`Pattern::absences`] is absent.
    absent: Vec<bool>,
    /// The remaining steps.
    steps_left: Cell<usize>,
}

impl Matching {
    /// True if the path has a value, also inside lists. Also true if no steps are left, which ends the search. The
    /// result is then irrelevant, because nothing matches without steps.
    fn has_field(&self, node: &Node, path: &[String]) -> bool {
        if !self.spend(1) {
            return true;
        }
        let is_in_node = match path.split_first() {
            None => !node.values.is_empty(),
            Some((name, rest)) => node.members.get(name).is_some_and(|member| self.has_field(member, rest)),
        };
        is_in_node || node.entries.iter().any(|entry| self.has_field(entry, path))
    }

    /// Returns true if an object satisfies all conditions. In a list, one object must satisfy all of them.
    fn satisfies(&self, node: &Node, conditions: &Conditions) -> bool {
        self.members_satisfy(node, conditions) || node.entries.iter().any(|entry| self.satisfies(entry, conditions))
    }

    /// Returns true if the members of an object satisfy all conditions.
    fn members_satisfy(&self, node: &Node, conditions: &Conditions) -> bool {
        let has_value = |(name, tests): (&String, &Tests)| {
            tests.absence.is_some_and(|field| self.absent[field]) || self.has_value(member(node, name), tests)
        };
        self.spend(1)
            && conditions.values.iter().all(has_value)
            && conditions.objects.iter().all(|(name, inner)| self.satisfies(member(node, name), inner))
            && conditions.alternatives.iter().all(|list| list.iter().any(|inner| self.members_satisfy(node, inner)))
    }

    fn has_value(&self, node: &Node, tests: &Tests) -> bool {
        let accepts = |test: &Test, value: &Value| self.spend(test.steps(value)) && test.accepts(value);
        let matches = |value: &Value| self.spend(1) && tests.any.iter().any(|test| accepts(test, value));
        self.spend(1) && node.values.iter().any(matches)
    }

    /// Takes steps from the budget. If too few are left, empties it and returns false, so that later calls fail, too.
    fn spend(&self, steps: usize) -> bool {
        let steps_left = self.steps_left.get().checked_sub(steps);
        self.steps_left.set(steps_left.unwrap_or_default());
        steps_left.is_some()
    }
}

fn member<'a>(node: &'a Node, name: &str) -> &'a Node {
    static NONE: Node = Node { values: Vec::new(), members: Members::Few(Vec::new()), entries: Vec::new() };
    node.members.get(name).unwrap_or(&NONE)
}
