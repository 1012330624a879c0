//! The result of a search. It is written as the JSON of the commands.

use crate::{Credential, Session, State};
use serde::Serialize;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

/// A person's history, or one page of it.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub struct History {
    /// The time of one of the account's oldest records, in ISO 8601. Only the last page has it.
    pub records_since: String,
    /// True if none of the account's records has expired. Only the last page of a node of release 0.5.0 or later says.
    pub covers_account: Option<bool>,
    /// True if some calls began with a sign-in, a web identity or a client certificate.
    pub has_sign_in: bool,
    /// The number of the person's records.
    pub calls: u64,
    /// The unique id of each IAM user who has or had the person's name.
    pub user_ids: BTreeSet<String>,
    /// What the person has read or written.
    pub values: Vec<Row>,
    /// What the person has created or exported.
    pub credentials: Vec<Credential>,
    /// The sessions of roles, also expired ones.
    pub sessions: Vec<Session>,
    /// What the history does not cover.
    pub warnings: BTreeSet<String>,
}

/// A value in a history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Row {
    /// `secret` or `parameter`.
    pub kind: String,
    /// The name. That of a parameter begins with a slash.
    pub name: String,
    /// The ARN.
    pub arn: String,
    /// Whether it has to be rotated.
    pub state: State,
    /// The time of the last read or write, in ISO 8601.
    pub last_read: String,
    /// The number of reads.
    pub reads: u64,
    /// The ARNs of the users and roles that made the calls.
    pub through: BTreeSet<String>,
    /// The number of writes.
    pub writes: u64,
}

impl History {
    /// Joins all pages. The most urgent values come first.
    pub fn of_pages(pages: impl IntoIterator<Item = Self>) -> Self {
        let mut whole = Self::default();
        let mut rows: BTreeMap<String, Row> = BTreeMap::new();
        for page in pages {
            let Self {
                records_since,
                covers_account,
                has_sign_in,
                calls,
                user_ids,
                values,
                credentials,
                sessions,
                warnings,
            } = page;
            whole.records_since = records_since;
            whole.covers_account = covers_account;
            whole.has_sign_in |= has_sign_in;
            whole.calls += calls;
            whole.user_ids.extend(user_ids);
            whole.credentials.extend(credentials);
            whole.sessions.extend(sessions);
            whole.warnings.extend(warnings);
            for row in values {
                match rows.entry(row.arn.clone()) {
                    Entry::Occupied(known) => known.into_mut().merge(row),
                    Entry::Vacant(new) => {
                        new.insert(row);
                    }
                }
            }
        }

        whole.values = rows.into_values().collect();
        whole.values.sort_by_key(|row| row.state);
        whole.credentials.sort();
        whole.credentials.dedup();
        Session::deduplicate(&mut whole.sessions);
        whole
    }
}

impl Row {
    fn merge(&mut self, other: Self) {
        self.state = self.state.min(other.state);
        self.reads += other.reads;
        self.writes += other.writes;
        self.through.extend(other.through);
        if other.last_read > self.last_read {
            self.last_read = other.last_read;
        }
    }
}
