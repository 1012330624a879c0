//! Checks the linearizability of an endless history on a key, which cannot be replaced as a parameter can.
//!
//! This is just-in-time linearization (Lowe, "Testing for linearizability", 2017). It keeps every configuration that the calls so
//! far allow, and forgets a call at its response. Writes with an unknown outcome never end, but equal ones are interchangeable once
//! they have begun. So they are only counted, and each can still take effect exactly once.
//!
//! It needs a resource with few states and few distinct writes. Others need [`super::linear`], which looks ahead to later reads.

use super::sequential::State;
use crate::history::{Call, Outcome, Record};
use crate::limits::CONFIGURATIONS_MAX;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Why a check cannot go on.
#[derive(Debug)]
pub enum Failure {
    /// No order of the calls explains this response.
    Violated(Box<Record>),
    /// Too many writes overlap.
    TooComplex,
}

/// The configurations of one resource.
pub struct Frontier {
    configurations: Vec<Configuration>,
    /// Calls that a later one may overlap.
    open: BTreeMap<CallId, Record>,
    /// The distinct writes with an unknown outcome.
    unknown: Vec<Call>,
    calls: u64,
}

/// Sorts calls by their responses.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CallId {
    ended: u64,
    number: u64,
}

#[derive(Clone)]
struct Configuration {
    state: State,
    /// The open calls that have not taken effect.
    waiting: BTreeSet<CallId>,
    /// How often each of `Frontier::unknown` can still take effect.
    spare: Vec<u32>,
}

impl Configuration {
    /// True if it allows every future that `other` allows.
    fn covers(&self, other: &Self) -> bool {
        self.state == other.state
            && self.waiting == other.waiting
            && self.spare.iter().zip(&other.spare).all(|(own, others)| own >= others)
    }
}

impl Frontier {
    /// Starts in this state.
    pub fn new(state: State) -> Self {
        let first = Configuration { state, waiting: BTreeSet::new(), spare: Vec::new() };
        Self { configurations: vec![first], open: BTreeMap::new(), unknown: Vec::new(), calls: 0 }
    }

    /// Adds a call with its outcome. Calls must come in the order of their starts.
    ///
    /// # Errors
    /// [`Failure`], for a call that ended before this one began.
    pub fn add(&mut self, record: &Record) -> Result<(), Failure> {
        self.advance(record.invoked)?;
        match record.outcome {
            Some(Outcome::Answered(_)) => {
                self.calls += 1;
                let id = CallId { ended: record.ended.expect("a response has a time"), number: self.calls };
                self.open.insert(id, record.clone());
                for configuration in &mut self.configurations {
                    configuration.waiting.insert(id);
                }
            }
            Some(Outcome::Failed(_)) => {}
            Some(Outcome::Unknown(_)) | None => self.add_unknown(&record.call),
        }
        Ok(())
    }

    /// Checks the last responses.
    ///
    /// # Errors
    /// [`Failure`]
    pub fn finish(mut self) -> Result<(), Failure> {
        self.advance(u64::MAX)
    }

    fn add_unknown(&mut self, call: &Call) {
        let index = self.unknown.iter().position(|known| known == call).unwrap_or(self.unknown.len());
        if index == self.unknown.len() {
            self.unknown.push(call.clone());
        }
        for configuration in &mut self.configurations {
            configuration.spare.resize(self.unknown.len(), 0);
            configuration.spare[index] += 1;
        }
    }

    /// Checks and forgets the calls that ended before `time`.
    fn advance(&mut self, time: u64) -> Result<(), Failure> {
        while let Some(id) = self.open.keys().next().copied().filter(|id| id.ended < time) {
            self.linearize(id)?;
            let record = self.open.remove(&id).expect("the call is open");
            if self.configurations.is_empty() {
                return Err(Failure::Violated(Box::new(record)));
            }
        }
        Ok(())
    }

    /// Continues each configuration in all ways, until this call has taken effect.
    fn linearize(&mut self, id: CallId) -> Result<(), Failure> {
        let mut queue = VecDeque::from(std::mem::take(&mut self.configurations));
        let mut tried: Vec<Configuration> = Vec::new();
        while let Some(mut configuration) = queue.pop_front() {
            // A read that fits changes nothing, so there is no reason to try it later.
            configuration.waiting.retain(|waiting| {
                let record = &self.open[waiting];
                record.call.changes() || state_after(&configuration.state, record).is_none()
            });
            if tried.iter().any(|earlier| earlier.covers(&configuration)) {
                continue;
            }
            if tried.len() == CONFIGURATIONS_MAX {
                return Err(Failure::TooComplex);
            }

            tried.push(configuration.clone());
            if configuration.waiting.contains(&id) {
                queue.extend(self.successors(&configuration));
            } else {
                self.configurations.retain(|kept| !configuration.covers(kept));
                self.configurations.push(configuration);
            }
        }
        Ok(())
    }

    /// Returns the configurations after one more write.
    fn successors(&self, configuration: &Configuration) -> Vec<Configuration> {
        let mut successors = Vec::new();
        for id in &configuration.waiting {
            if let Some(state) = state_after(&configuration.state, &self.open[id]) {
                let mut next = Configuration { state, ..configuration.clone() };
                next.waiting.remove(id);
                successors.push(next);
            }
        }

        for (index, call) in self.unknown.iter().enumerate() {
            let (_, state) = configuration.state.apply(call);
            if configuration.spare[index] > 0 && state != configuration.state {
                let mut next = Configuration { state, ..configuration.clone() };
                next.spare[index] -= 1;
                successors.push(next);
            }
        }
        successors
    }
}

/// `None` if the call's response does not fit the state.
fn state_after(state: &State, record: &Record) -> Option<State> {
    let (reply, next) = state.apply(&record.call);
    (record.reply() == Some(&reply)).then_some(next)
}
