//! `lockstep access history`: what a person has read, and whether it has changed since. It reads no value itself.

use super::account::{Account, entries, text};
use super::reads::{Activity, Reads, parameter_name, secret_name};
use super::scope::is_word;
use super::trail;
use crate::args::AccessHistory;
use crate::output::{self, Output};
use crate::values::pages;
use anyhow::{Context as _, Result, ensure};
use client::{CallError, Client};
use jiff::Timestamp;
use proto::sign_in::v1::ListSignedInPeopleRequest;
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// A record has the second in which its call arrived. The call may then wait for a leader, and return a later version.
const READ_SECONDS_MAX: i64 = 5;

/// The length of a source identity.
const PERSON_CHARS_MAX: usize = 64;

pub(super) async fn run(arguments: &AccessHistory) -> Result<()> {
    let person = &arguments.person;
    ensure!(!person.is_empty(), "--person is empty");
    let account = Account::of(&arguments.shown.caller).await?;
    let client = &account.client;

    let mut activity = Activity::default();
    let names = names_in_records(client, person).await;
    trail::visit_calls(client, &names, |record, time| activity.add(record, time)).await?;
    let known = match activity.first_call {
        Some(time) => time,
        None => trail::time_of_a_record(client, None).await?.context("the account has no audit records")?,
    };
    let since = trail::beginning(client, known).await?;

    let mut warnings = BTreeSet::new();
    if activity.calls == 0 {
        warnings.insert(format!("no record names {person}. Check the spelling and its case"));
    }
    for role in activity.assumed_roles.iter().filter(|role| !account.owns(role)) {
        warnings.insert(format!("{person} assumed {role}. Its calls are in the records of that account"));
    }
    for user in activity.key_owners.difference(&names) {
        warnings.insert(format!(
            "{person} created an access key for the user {user}. Its calls are in that user's history"
        ));
    }
    let rows = rows(&account, &activity, &mut warnings).await;

    if arguments.shown.output == Output::Json {
        output::print_json_line(&json!({
            "person": person,
            "account": account.id,
            "region": client.region(),
            "records_since": since.to_string(),
            "calls": activity.calls,
            "values": rows,
            "warnings": warnings,
        }))?;
    } else {
        let heading = ["KIND", "NAME", "STATE", "LAST READ", "READS", "THROUGH"];
        output::print(&output::table(&heading, rows.iter().map(Row::cells)))?;
        output::note(&format!(
            "The records of account {} in {} go back to {since}.\n\
             Rotate what is current or unknown. Values are not compared: a new version may still have the old password.\n\
             A database with two users or two passwords accepts the old password until a second rotation.",
            account.id,
            client.region()
        ));
    }
    for warning in &warnings {
        output::complain(&format!("warning: {warning}"));
    }
    Ok(())
}

/// Adds the source identities of a person who is still signed in. Auditors may not list those, so a failure is ignored.
async fn names_in_records(client: &Client, person: &str) -> BTreeSet<String> {
    let request = ListSignedInPeopleRequest::default().with_person(person);
    let response = client.sign_in().list_signed_in_people(request).await;
    let people = response.map(|response| response.into_inner().people).unwrap_or_default();
    people.into_iter().chain([person.to_owned(), source_identity(person)]).collect()
}

/// The name that single sign-on gives a person, as in IAM's `sso::people`. It differs for `o'brien@example.com`.
fn source_identity(person: &str) -> String {
    let allowed = person.replace(|letter: char| !is_word(&letter.to_string(), "_+=,.@-"), "-");
    if allowed == person && (2..=PERSON_CHARS_MAX).contains(&person.len()) {
        return allowed;
    }
    let hash = crypto::sha256(person.as_bytes());
    let suffix = format!("={:016x}", u64::from_be_bytes(std::array::from_fn(|index| hash[index])));
    allowed.chars().take(PERSON_CHARS_MAX - suffix.len()).chain(suffix.chars()).collect()
}

/// What has become of a value since its last read, the most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
enum State {
    Current,
    Unknown,
    NewVersion,
    NotFound,
    NotDecrypted,
}

impl State {
    /// `written` is the time of the current version, in seconds since 1970.
    fn of(written: &Value, read: Timestamp) -> Self {
        match written.as_f64().map(|written| written as i64 - read.as_second()) {
            Some(seconds) if seconds <= 0 => Self::Current,
            Some(seconds) if seconds > READ_SECONDS_MAX => Self::NewVersion,
            _ => Self::Unknown,
        }
    }
}

#[derive(Serialize)]
struct Row<'a> {
    kind: &'static str,
    name: &'a str,
    arn: &'a str,
    state: State,
    last_read: String,
    reads: u64,
    through: &'a BTreeSet<String>,
}

impl Row<'_> {
    fn cells(&self) -> [String; 6] {
        let through: Vec<&str> = self.through.iter().filter_map(|arn| arn.rsplit(':').next()).collect();
        let state = text(&json!(self.state)).to_owned();
        [
            self.kind.to_owned(),
            self.name.to_owned(),
            state,
            self.last_read.clone(),
            self.reads.to_string(),
            through.join(", "),
        ]
    }
}

async fn rows<'a>(account: &Account, activity: &'a Activity, warnings: &mut BTreeSet<String>) -> Vec<Row<'a>> {
    let has_parameters = activity.reads.keys().any(|arn| parameter_name(arn).is_some());
    let parameters = if has_parameters { parameters_by_arn(&account.client).await } else { Ok(BTreeMap::new()) };

    let mut rows = Vec::new();
    for (arn, reads) in &activity.reads {
        let is_secret = secret_name(arn).is_some();
        let state = if is_secret {
            let decrypted = activity.decrypted_versions.get(arn).map(Vec::as_slice).unwrap_or_default();
            secret_state(&account.client, arn, reads, decrypted).await
        } else if account.owns(arn) {
            parameters.as_ref().map(|parameters| parameter_state(parameters.get(arn), reads)).map_err(CallError::clone)
        } else {
            Ok(State::Unknown)
        };
        if let Err(cause) = &state {
            warnings.insert(format!("failed to find the current version: {cause}"));
        }
        rows.push(Row {
            kind: if is_secret { "secret" } else { "parameter" },
            name: secret_name(arn).or_else(|| parameter_name(arn)).unwrap_or_default(),
            arn,
            state: state.unwrap_or(State::Unknown),
            last_read: reads.last.to_string(),
            reads: reads.count,
            through: &reads.through,
        });
    }
    rows.sort_by_key(|row| row.state);
    rows
}

async fn parameters_by_arn(client: &Client) -> Result<BTreeMap<String, Value>, CallError> {
    let listed = pages(client, ["ssm", "DescribeParameters", "Parameters"], json!({"MaxResults": 50})).await?;
    Ok(listed.into_iter().map(|parameter| (text(&parameter["ARN"]).to_owned(), parameter)).collect())
}

fn parameter_state(parameter: Option<&Value>, reads: &Reads) -> State {
    let Some(parameter) = parameter else { return State::NotFound };
    let written = &parameter["LastModifiedDate"];
    if text(&parameter["Type"]) != "SecureString" {
        return State::of(written, reads.last);
    }
    match reads.last_decrypted {
        Some(read) => State::of(written, read),
        None if parameter["Version"].as_i64() == Some(1) => State::NotDecrypted,
        // An earlier version may have been a plain String.
        None => State::Unknown,
    }
}

/// Goes by the ids of the `decrypted` versions. If a read lacks that record, it goes by the creation of the current version.
async fn secret_state(client: &Client, arn: &str, reads: &Reads, decrypted: &[String]) -> Result<State, CallError> {
    let versions =
        match pages(client, ["secretsmanager", "ListSecretVersionIds", "Versions"], json!({"SecretId": arn})).await {
            Err(error) if error.is("ResourceNotFound") => return Ok(State::NotFound),
            versions => versions?,
        };
    let current = versions.iter().find(|version| entries(&version["VersionStages"]).contains(&json!("AWSCURRENT")));
    let Some(current) = current else { return Ok(State::Unknown) };
    if decrypted.iter().any(|id| id.as_str() == text(&current["VersionId"])) {
        return Ok(State::Current);
    }
    let is_complete = reads.count <= decrypted.len() as u64;
    Ok(if is_complete { State::NewVersion } else { State::of(&current["CreatedDate"], reads.last) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_new_only_if_the_read_cannot_have_returned_it() {
        let read = Timestamp::from_second(100).unwrap();
        let states = [json!(100.9), json!(101), json!(106), Value::Null].map(|written| State::of(&written, read));
        assert_eq!(states, [State::Current, State::Unknown, State::NewVersion, State::Unknown]);
    }
}
