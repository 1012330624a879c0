//! Decides which records are a person's.
//!
//! A record names its origin, so one round over the trails finds most. But a record can also show something new to search for: the id
//! of a deleted user, or a session whose records name no origin. The next round searches for that, and counts only the records that
//! no earlier round has selected. So each record counts once, in any order, and a search fits into a page token.

use crate::limits::{CALL_SECONDS_MAX, SESSIONS_MAX};
use crate::record::text;
use crate::{Activity, Record};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The name of the sessions in which stacks use their roles.
const STACK_SESSION: &str = "AWSCloudFormation";
/// The origin of somebody who is no IAM user is this prefix and their name.
const PERSON_PREFIX: &str = "person:";

/// What is known of a person before the search.
#[derive(Debug, Default)]
pub struct Person {
    /// Names of users and sessions, and source identities.
    pub names: BTreeSet<String>,
    /// The unique id of the IAM user, or the account of the root user.
    pub id: Option<String>,
}

impl Person {
    /// The prefix of a user's unique id.
    pub const USER_ID_PREFIX: &'static str = "AIDA";
}

/// Where the records come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// A node's audit trails.
    Trails,
    /// LookupEvents, which cannot search for an id or an origin.
    LookupEvents,
}

/// Something that a round searches for. The source may return more records than have it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Term {
    /// A caller's name, as LookupEvents has it. In the trails also an origin with this name, and both in any case.
    Name(String),
    /// A `principalId` or `originId`.
    Id(String),
    /// The access key that signed.
    AccessKey(String),
    /// An `eventName`.
    Operation(&'static str),
}

/// The state of a search.
#[derive(Debug, Serialize, Deserialize)]
pub struct Search {
    source: Source,
    /// Without an id, only the record of a rename leads to the calls before it.
    follows_renames: bool,
    previous: Selection,
    current: Selection,
    next: Selection,
}

/// The records of one round and of all earlier ones.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct Selection {
    /// Each name, with the last second in which the person had it.
    names: BTreeMap<String, i64>,
    /// Values of `principalId` and `originId`.
    ids: BTreeSet<String>,
    access_keys: BTreeSet<String>,
    /// The origins that the role of a stack may show in place of the person's, each from which second on. One is empty.
    stack_origins: BTreeMap<String, i64>,
}

/// Whether a record is the person's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Attribution {
    Certain,
    Possible,
}

impl Search {
    /// Begins the first round.
    pub fn new(person: Person, source: Source) -> Self {
        let current = Selection {
            names: person.names.into_iter().map(|name| (name, i64::MAX)).collect(),
            ids: person.id.into_iter().collect(),
            ..Selection::default()
        };
        let follows_renames = current.ids.is_empty();
        Self { source, follows_renames, previous: Selection::default(), next: current.clone(), current }
    }

    /// What this round searches for. Pass each record that has one of these to [`Self::visit`], once.
    pub fn terms(&self) -> Vec<Term> {
        let Self { previous, current, .. } = self;
        let new_names = current.names.iter().filter(|(name, until)| previous.names.get(*name) != Some(until));
        let mut terms: Vec<Term> = new_names.map(|(name, _)| Term::Name(name.clone())).collect();
        if self.follows_renames && !terms.is_empty() {
            terms.push(Term::Operation("UpdateUser"));
        }
        if current.stack_origins != previous.stack_origins {
            terms.push(Term::Name(STACK_SESSION.to_owned()));
        }

        terms.extend(current.ids.difference(&previous.ids).cloned().map(Term::Id));
        terms.extend(current.access_keys.difference(&previous.access_keys).cloned().map(Term::AccessKey));
        terms
    }

    /// Adds a record to `activity` if it is the person's, and no earlier round has counted it.
    pub fn visit(&mut self, record: &Record, activity: &mut Activity) {
        self.follow_rename(record);

        let Some(attribution) = self.current.attribute(record, self.source) else { return };
        if attribution == Attribution::Certain {
            self.follow_call(record, activity);
        }
        if self.previous.attribute(record, self.source).is_none() {
            activity.add(record, attribution, self.is_revoked_with_person(record));
        }
    }

    /// Ends a round. Returns false if the search is complete.
    pub fn next_round(&mut self) -> bool {
        self.previous = std::mem::replace(&mut self.current, self.next.clone());
        self.previous != self.current
    }

    /// The unique ids of the users who are known to have had the person's name.
    pub fn user_ids(&self) -> impl Iterator<Item = &String> {
        self.next.ids.iter().filter(|id| id.starts_with(Person::USER_ID_PREFIX))
    }

    /// True if the record's origin is one that a revocation of the person names. Another name that the search has found is not.
    fn is_revoked_with_person(&self, record: &Record) -> bool {
        let name = record.origin().and_then(|origin| origin.strip_prefix(PERSON_PREFIX));
        self.next.has_origin_of(record, self.source) && name.is_none_or(|name| self.next.has_name(name, record))
    }

    fn follow_rename(&mut self, record: &Record) {
        if !self.follows_renames || record.operation() != "UpdateUser" || record.has_failed() {
            return;
        }
        if !self.current.has_name(text(&record.request()["newUserName"]), record) {
            return;
        }

        // The request can spell the name in another case than the user's ARN and records do.
        let names_in_arns = record.resources().filter_map(|arn| arn.rsplit('/').next());
        for name in names_in_arns.chain(record.request()["userName"].as_str()) {
            let until = self.next.names.entry(name.to_owned()).or_default();
            *until = record.time().as_second().max(*until);
        }
    }

    fn follow_call(&mut self, record: &Record, activity: &mut Activity) {
        if let Some(id) = record.user_id() {
            activity.history.user_ids.insert(id.to_owned());
            if self.source == Source::Trails {
                self.next.ids.insert(id.to_owned());
            }
        }

        let is_web_identity = record.identity()["type"] == "WebIdentityUser";
        let has_person_as_origin = record.origin().is_some_and(|origin| origin.starts_with(PERSON_PREFIX));
        activity.history.has_sign_in |= is_web_identity || has_person_as_origin;

        // Somebody who signs in can get another name at the provider, and keeps the subject.
        if is_web_identity && self.source == Source::Trails {
            let subject = record.response()["subjectFromWebIdentityToken"].as_str();
            self.next.ids.extend(subject.map(|subject| format!("{PERSON_PREFIX}{subject}")));
            self.next.ids.extend(record.identity()["principalId"].as_str().map(str::to_owned));
            self.next.ids.extend(record.origin().map(str::to_owned));
        }

        // Even a session with an origin is followed: during an upgrade, an older node records its calls without one.
        if let Some(key) = record.issued_key().filter(|key| !self.next.access_keys.contains(*key)) {
            if self.source == Source::LookupEvents || self.next.access_keys.len() < SESSIONS_MAX {
                self.next.access_keys.insert(key.to_owned());
            } else {
                activity.history.warnings.insert(format!(
                    "the person has more than {SESSIONS_MAX} sessions. Calls of the others are missing if their records name no origin"
                ));
            }
        }

        if record.changes_a_stack() {
            let other_origin = record.origin().filter(|_| !self.next.has_origin_of(record, self.source));
            for origin in other_origin.into_iter().chain([""]) {
                let since = self.next.stack_origins.entry(origin.to_owned()).or_insert(i64::MAX);
                *since = (record.time().as_second() - CALL_SECONDS_MAX).min(*since);
            }
        }
    }
}

impl Selection {
    fn attribute(&self, record: &Record, source: Source) -> Option<Attribution> {
        let is_certain = record.names().any(|name| self.has_name(name, record))
            || self.ids.contains(text(&record.identity()["principalId"]))
            || self.has_origin_of(record, source)
            || record.access_key_id().is_some_and(|key| self.access_keys.contains(key));
        if is_certain {
            return Some(Attribution::Certain);
        }

        let since = self.stack_origins.get(record.origin().unwrap_or_default())?;
        let is_possible = record.session_name() == Some(STACK_SESSION) && record.time().as_second() >= *since;
        is_possible.then_some(Attribution::Possible)
    }

    /// IAM and revocations ignore the case of names.
    fn has_name(&self, name: &str, record: &Record) -> bool {
        self.names.iter().any(|(own, until)| own.eq_ignore_ascii_case(name) && record.time().as_second() <= *until)
    }

    fn has_origin_of(&self, record: &Record, source: Source) -> bool {
        let Some(origin) = record.origin().filter(|_| source == Source::Trails) else { return false };
        self.ids.contains(origin) || origin.strip_prefix(PERSON_PREFIX).is_some_and(|name| self.has_name(name, record))
    }
}
