//! What the command has seen, and the exit code that follows from it.

use crate::access::account::{Account, text};
use crate::access::history;
use crate::args::Offboard;
use crate::output::{self, Output};
use access_history::{History, Row, State};
use anyhow::Result;
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeSet;
use std::fmt::Display;
use std::process::ExitCode;

/// The exit code while something is valid or unknown.
const ACCESS_REMAINS: u8 = 3;

const NOT_CHECKED: [&str; 7] = [
    "other Regions: run `lockstep access history` there, and this command wherever identities are managed",
    "other accounts: the person's identities there, and what their sessions read or created there",
    "calls before the oldest audit record, and sessions from release 0.3.0 or older that no record shows",
    "calls and sessions by credentials that the person created for others, or was given",
    "policies and resource shares that the person changed: `lockstep access who` lists the readers of a value",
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
pub(super) struct Finding {
    kind: Kind,
    id: String,
    state: Validity,
    /// `--accept` names it. That never changes its state.
    accepted: bool,
    detail: String,
}

impl Finding {
    pub fn valid(kind: Kind, id: &str, detail: impl Into<String>) -> Self {
        Self { kind, id: id.to_owned(), state: Validity::Valid, accepted: false, detail: detail.into() }
    }

    pub fn unknown(kind: Kind, id: &str, detail: impl Into<String>) -> Self {
        Self { state: Validity::Unknown, ..Self::valid(kind, id, detail) }
    }

    pub fn ended(kind: Kind, id: &str, detail: impl Into<String>) -> Self {
        Self { state: Validity::Ended, ..Self::valid(kind, id, detail) }
    }

    /// What the command can end by itself cannot be accepted.
    fn is_acceptable(&self) -> bool {
        self.state != Validity::Ended && !matches!(self.kind, Kind::AccessKey | Kind::Grant | Kind::Sessions)
    }

    fn cells(&self) -> [String; 4] {
        let state = word(self.state) + if self.accepted { ", accepted" } else { "" };
        [word(self.kind), self.id.clone(), state, self.detail.clone()]
    }
}

/// The result, as `--output json` prints it.
#[derive(Default, Serialize)]
pub(super) struct Report {
    person: String,
    account: String,
    region: String,
    pub dry_run: bool,
    /// The number of findings that have neither ended nor been accepted.
    remaining: usize,
    findings: Vec<Finding>,
    /// `None` if the search failed.
    values: Option<Vec<Row>>,
    records_since: Option<String>,
    not_checked: &'static [&'static str],
    warnings: BTreeSet<String>,
    errors: Vec<String>,
    #[serde(skip)]
    accepted_ids: BTreeSet<String>,
}

impl Report {
    pub fn new(account: &Account, arguments: &Offboard) -> Self {
        Self {
            person: arguments.person.clone(),
            account: account.id.clone(),
            region: account.client.region().to_owned(),
            dry_run: arguments.dry_run,
            not_checked: &NOT_CHECKED,
            accepted_ids: arguments.accept.iter().cloned().collect(),
            ..Self::default()
        }
    }

    /// Notes a failed step. The other steps still run, so that as much access as possible ends.
    pub fn check<T>(&mut self, action: &str, result: Result<T, impl Display>) -> Option<T> {
        result.map_err(|cause| self.errors.push(format!("failed to {action}: {cause:#}"))).ok()
    }

    pub fn warn(&mut self, warning: String) {
        self.warnings.insert(warning);
    }

    pub fn has(&self, kind: Kind, id: &str) -> bool {
        self.findings.iter().any(|finding| finding.kind == kind && finding.id == id)
    }

    pub fn add(&mut self, mut finding: Finding) {
        finding.accepted = finding.is_acceptable() && self.accepted_ids.contains(&finding.id);
        self.remaining += usize::from(finding.state != Validity::Ended && !finding.accepted);
        self.findings.push(finding);
    }

    /// Adds the values that the person knows, and the limits of that knowledge.
    pub fn add_history(&mut self, history: History) {
        for value in &history.values {
            let id = format!("{}:{}", value.kind, value.name);
            match value.state {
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

    pub fn finish(mut self, form: Output) -> Result<ExitCode> {
        for id in &self.accepted_ids {
            if !self.findings.iter().any(|finding| finding.accepted && finding.id == *id) {
                self.warnings.insert(format!("--accept {id} matches nothing that can be accepted"));
            }
        }

        match form {
            Output::Json => output::print_json_line(&self)?,
            Output::Table => self.print_tables()?,
        }
        for warning in &self.warnings {
            output::complain(&format!("warning: {warning}"));
        }
        for error in &self.errors {
            output::complain(error);
        }

        if !self.errors.is_empty() {
            return Ok(ExitCode::FAILURE);
        }
        if self.remaining > 0 {
            output::note(&format!(
                "Still valid or unknown: {}. End each and run the command again. For one that you have checked \
                 yourself, add --accept ID.",
                self.remaining
            ));
            return Ok(ACCESS_REMAINS.into());
        }
        let has_accepted = self.findings.iter().any(|finding| finding.accepted);
        let exception = if has_accepted { ", except for what you have accepted" } else { "" };
        output::note(&format!("No known access remains{exception}. Versions were compared, not passwords."));
        Ok(ExitCode::SUCCESS)
    }

    fn print_tables(&self) -> std::io::Result<()> {
        if let Some(values) = self.values.as_ref().filter(|values| !values.is_empty()) {
            output::print(&format!("{}\n", history::table(values)))?;
        }
        output::print(&output::table(&["KIND", "ID", "STATE", "DETAIL"], self.findings.iter().map(Finding::cells)))?;
        if let Some(since) = &self.records_since {
            output::note(&format!("The records of account {} in {} go back to {since}.", self.account, self.region));
        }
        output::note(&format!("Not checked:\n  {}", self.not_checked.join("\n  ")));
        Ok(())
    }
}

/// A variant as JSON names it.
fn word(variant: impl Serialize) -> String {
    text(&json!(variant)).to_owned()
}
