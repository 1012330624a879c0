//! What an offboarding has seen.

use super::steps::Offboarding;
use crate::account::Account;
use access_history::{History, Row, State};
use serde::Serialize;
use serde_json::json;
use std::collections::{BTreeSet, HashMap};
use std::fmt::Display;

const NOT_CHECKED: [&str; 7] = [
    "other Regions: run `lockstep access history` there, and offboard the person wherever identities are managed",
    "other accounts: the person's identities there, and what their sessions read or created there",
    "calls before the oldest audit record, and sessions from release 0.3.0 or older that no record shows",
    "calls and sessions by credentials that the person created for others, or was given",
    "whether a change of the person has left access behind: `lockstep access who` lists the readers of a value",
    "whether a new version has another password, and whether one that was replaced by hand still works",
    "the identity provider, and the person's access to the nodes' machines",
];

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Kind {
    AccessKey,
    Grant,
    Sessions,
    UntracedSessions,
    OtherAccount,
    OtherRegion,
    MissingRecords,
    SignIn,
    RenamedUser,
    CreatedAccessKey,
    CreatedKeyGrant,
    CreatedCertificate,
    CreatedOther,
    Value,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Validity {
    Valid,
    Unknown,
    Ended,
}

/// One way in which the person has or had access.
#[derive(Serialize)]
pub struct Finding {
    kind: Kind,
    /// What the caller names to accept it.
    pub id: String,
    state: Validity,
    /// The caller has accepted it. That never changes its state.
    pub accepted: bool,
    /// How it ends or has ended, for people.
    pub detail: String,
}

impl Finding {
    pub(super) fn valid(kind: Kind, id: &str, detail: impl Into<String>) -> Self {
        Self { kind, id: id.to_owned(), state: Validity::Valid, accepted: false, detail: detail.into() }
    }

    pub(super) fn unknown(kind: Kind, id: &str, detail: impl Into<String>) -> Self {
        Self { state: Validity::Unknown, ..Self::valid(kind, id, detail) }
    }

    pub(super) fn ended(kind: Kind, id: &str, detail: impl Into<String>) -> Self {
        Self { state: Validity::Ended, ..Self::valid(kind, id, detail) }
    }

    /// What an offboarding can end by itself cannot be accepted.
    pub fn is_acceptable(&self) -> bool {
        self.state != Validity::Ended && !matches!(self.kind, Kind::AccessKey | Kind::Grant | Kind::Sessions)
    }

    /// Such as `access-key`.
    pub fn kind_name(&self) -> String {
        word(self.kind)
    }

    /// `valid`, `unknown` or `ended`.
    pub fn state_name(&self) -> String {
        word(self.state)
    }
}

/// The result, as `--output json` prints it.
#[derive(Default, Serialize)]
pub struct Report {
    person: String,
    account: String,
    region: String,
    pub(super) dry_run: bool,
    /// The number of findings that have neither ended nor been accepted.
    pub remaining: usize,
    /// All of them, also those that have ended.
    pub findings: Vec<Finding>,
    /// What the person has read or written. `None` if the search failed.
    pub values: Option<Vec<Row>>,
    /// The time of the oldest audit record, in ISO 8601. `None` if the search failed.
    pub records_since: Option<String>,
    /// What no offboarding sees, for people.
    pub not_checked: &'static [&'static str],
    /// For people.
    pub warnings: BTreeSet<String>,
    /// The steps that failed. With one, the findings are incomplete.
    pub errors: Vec<String>,
    #[serde(skip)]
    accepted_ids: BTreeSet<String>,
}

impl Report {
    pub(super) fn new(account: &Account, arguments: &Offboarding<'_>) -> Self {
        Self {
            person: arguments.person.to_owned(),
            account: account.id.clone(),
            region: account.region().to_owned(),
            dry_run: arguments.dry_run,
            not_checked: &NOT_CHECKED,
            accepted_ids: arguments.accepted.iter().cloned().collect(),
            ..Self::default()
        }
    }

    /// Notes a failed step. The other steps still run, so that as much access as possible ends.
    pub(super) fn check<T>(&mut self, action: &str, result: Result<T, impl Display>) -> Option<T> {
        result.map_err(|cause| self.errors.push(format!("failed to {action}: {cause:#}"))).ok()
    }

    pub(super) fn warn(&mut self, warning: String) {
        self.warnings.insert(warning);
    }

    pub(super) fn has(&self, kind: Kind, id: &str) -> bool {
        self.findings.iter().any(|finding| finding.kind == kind && finding.id == id)
    }

    pub(super) fn add(&mut self, mut finding: Finding) {
        finding.accepted = finding.is_acceptable() && self.accepted_ids.contains(&finding.id);
        self.remaining += usize::from(finding.state != Validity::Ended && !finding.accepted);
        self.findings.push(finding);
    }

    /// Adds the values that the person knows, and the limits of that knowledge.
    pub(super) fn add_history(&mut self, history: History) {
        let mut name_counts: HashMap<(&str, &str), usize> = HashMap::new();
        for value in &history.values {
            *name_counts.entry((&value.kind, &value.name)).or_default() += 1;
        }

        for value in &history.values {
            // A deleted secret has the name of its successor. Accepting one must not accept the other.
            let is_unique = name_counts[&(value.kind.as_str(), value.name.as_str())] == 1;
            let id = format!("{}:{}", value.kind, if is_unique { &value.name } else { &value.arn });
            match value.state {
                State::Unknown if value.kind == "secret" => {
                    self.add(Finding::unknown(
                        Kind::Value,
                        &id,
                        "rotate it, and replace any member that a rotation copies",
                    ));
                }
                State::Current => self.add(Finding::valid(Kind::Value, &id, "rotate it")),
                State::Unknown => self.add(Finding::unknown(Kind::Value, &id, "rotate it")),
                State::NotFound => self.add(Finding::unknown(Kind::Value, &id, "deleted, but it may still be in use")),
                State::NewVersion | State::NotDecrypted => {}
            }
        }

        let replaced = history.values.iter().filter(|value| value.state == State::NewVersion).count();
        if replaced > 0 {
            self.warn(format!("values whose new version was not compared, and may have the same password: {replaced}"));
        }
        self.values = Some(history.values);
        self.records_since = Some(history.records_since);
        self.warnings.extend(history.warnings);
    }

    /// Says what a run without errors has done and covered. It cannot know that no access remains.
    pub fn summary(&self) -> String {
        let Self { person, account, region, .. } = self;
        let done = match self.dry_run {
            true => format!("Read the keys and grants of {person}, and changed nothing."),
            false => format!("Ended the keys, sessions and grants of {person}, and read the keys and grants back."),
        };
        let since = self.records_since.as_deref().unwrap_or("an unknown time");
        let accepted = self.findings.iter().filter(|finding| finding.accepted).count();
        format!(
            "{done} Searched the records of account {account} in {region} since {since}. Open findings: {}. Accepted: {accepted}.",
            self.remaining
        )
    }

    pub(super) fn warn_of_unmatched_ids(&mut self) {
        for id in &self.accepted_ids {
            if !self.findings.iter().any(|finding| finding.accepted && finding.id == *id) {
                self.warnings.insert(format!("--accept {id} matches nothing that can be accepted"));
            }
        }
    }
}

/// A variant as JSON names it.
fn word(variant: impl Serialize) -> String {
    json!(variant).as_str().expect("a variant without fields is a string").to_owned()
}
