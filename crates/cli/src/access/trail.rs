//! A person's history at a node without GetAccessHistory: by LookupEvents, and the lists of versions.

use super::connection::Connection;
use crate::progress;
use crate::values::pages;
use access_grants::{LOST_RECORDS, entries, is_word, text};
use access_history::{
    AGE_SECONDS_MAX, Activity, History, Person, Record, Search, Source, Stored, Term, ValueKind, Versions,
};
use anyhow::{Context as _, Result};
use client::{CallError, Client};
use jiff::Timestamp;
use proto::sign_in::v1::ListSignedInPeopleRequest;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The precision of [`beginning`]. It takes up to 17 requests, of which an account may send two a second.
const PRECISION_SECONDS: i64 = 60;

/// The length of a source identity.
const PERSON_CHARS_MAX: usize = 64;

pub(super) async fn history(connection: &Connection, person: &str) -> Result<History> {
    let Connection { client, account } = connection;
    let mut activity = Activity::new(person, &account.id);
    let losses = visit_calls(client, names_in_records(client, person).await, &mut activity).await?;

    let stored = stored_values(connection, &activity).await;
    let mut history = History::of_pages([activity.into_history(|_, arn, _| stored[arn].clone())]);
    let known = time_of_a_record(client, None).await?.context("the account has no audit records")?;
    history.records_since = beginning(client, known).await?.to_string();
    history.warnings.insert(
        "searched by LookupEvents, which misses the calls under a later name of the user. A changed value counts as unknown".to_owned(),
    );
    history.warnings.extend(losses.iter().map(|loss| format!("{LOST_RECORDS}: {loss}")));
    Ok(history)
}

/// Adds the source identities of a person who is still signed in. Auditors may not list those, so a failure is ignored.
async fn names_in_records(client: &Client, person: &str) -> BTreeSet<String> {
    let request = ListSignedInPeopleRequest::default().with_person(person);
    let response = client.sign_in().list_signed_in_people(request).await;
    let people = response.map(|response| response.into_inner().people).unwrap_or_default();
    people.into_iter().chain([person.to_owned(), source_identity(person)]).collect()
}

/// The name that single sign-on of release 0.3.0 gives a person. It differs for `o'brien@example.com`.
fn source_identity(person: &str) -> String {
    let allowed = person.replace(|letter: char| !is_word(&letter.to_string(), "_+=,.@-"), "-");
    if allowed == person && (2..=PERSON_CHARS_MAX).contains(&person.len()) {
        return allowed;
    }
    let hash = crypto::sha256(person.as_bytes());
    let suffix = format!("={:016x}", u64::from_be_bytes(std::array::from_fn(|index| hash[index])));
    allowed.chars().take(PERSON_CHARS_MAX - suffix.len()).chain(suffix.chars()).collect()
}

/// Returns the losses of records that the node has named.
async fn visit_calls(client: &Client, names: BTreeSet<String>, activity: &mut Activity) -> Result<BTreeSet<String>> {
    let _line = progress::waiting("searching the audit trail");
    let mut search = Search::new(Person { names: names.clone(), id: None }, Source::LookupEvents);
    // The search for one of `names` has counted all calls of these sessions.
    let mut searched_keys: HashSet<String> = HashSet::new();
    let mut losses = BTreeSet::new();

    loop {
        let mut visited = HashSet::new();
        for term in search.terms() {
            let (key, value) = match &term {
                Term::Name(name) => ("Username", name.as_str()),
                Term::AccessKey(key) if searched_keys.contains(key) => continue,
                Term::AccessKey(key) => ("AccessKeyId", key.as_str()),
                Term::Operation(name) => ("EventName", *name),
                Term::Id(_) => unreachable!("a search by LookupEvents has no ids"),
            };
            let request = json!({"LookupAttributes": [{"AttributeKey": key, "AttributeValue": value}]});
            let mut lookup = Lookup::new(client, request);
            while let Some(records) = lookup.next_page().await? {
                for record in records.iter().filter(|record| visited.insert(record.id())) {
                    search.visit(record, activity);
                }
                if matches!(&term, Term::Name(name) if names.contains(name)) {
                    searched_keys.extend(records.iter().filter_map(Record::access_key_id).map(str::to_owned));
                }
            }
            losses.extend(lookup.losses);
        }
        if !search.next_round() {
            return Ok(losses);
        }
    }
}

/// The current version of each value, by its ARN. The API does not say which others are out of use.
async fn stored_values(connection: &Connection, activity: &Activity) -> BTreeMap<String, Stored> {
    let has_parameters = activity.values().any(|(kind, _)| kind == ValueKind::Parameter);
    let parameters = if has_parameters { stored_parameters(&connection.client).await } else { Ok(BTreeMap::new()) };

    let mut values = BTreeMap::new();
    for (kind, arn) in activity.values() {
        let stored = match (kind, &parameters) {
            (ValueKind::Secret, _) => stored_secret(&connection.client, arn).await,
            (ValueKind::Parameter, _) if !connection.account.owns(arn) => {
                Stored::Unknown("a parameter belongs to another account".to_owned())
            }
            (ValueKind::Parameter, Ok(parameters)) => parameters.get(arn).cloned().unwrap_or(Stored::Missing),
            (ValueKind::Parameter, Err(cause)) => Stored::Unknown(cause.to_string()),
        };
        values.insert(arn.to_owned(), stored);
    }
    values
}

async fn stored_parameters(client: &Client) -> Result<BTreeMap<String, Stored>, CallError> {
    let listed = pages(client, ["ssm", "DescribeParameters", "Parameters"], json!({"MaxResults": 50})).await?;
    let stored = |parameter: &Value| current(parameter["Version"].to_string(), &parameter["LastModifiedDate"]);
    Ok(listed.iter().map(|parameter| (text(&parameter["ARN"]).to_owned(), stored(parameter))).collect())
}

async fn stored_secret(client: &Client, arn: &str) -> Stored {
    let versions =
        match pages(client, ["secretsmanager", "ListSecretVersionIds", "Versions"], json!({"SecretId": arn})).await {
            Ok(versions) => versions,
            Err(error) if error.is("ResourceNotFound") => return Stored::Missing,
            Err(error) => return Stored::Unknown(error.to_string()),
        };
    match versions.iter().find(|version| entries(&version["VersionStages"]).contains(&json!("AWSCURRENT"))) {
        Some(version) => current(text(&version["VersionId"]).to_owned(), &version["CreatedDate"]),
        None => Stored::Unknown(format!("{arn} has none")),
    }
}

fn current(version: String, written_at: &Value) -> Stored {
    let in_use_since = written_at.as_f64().unwrap_or_default() as i64;
    Stored::Found(Versions { in_use: [version].into(), ended: BTreeSet::new(), in_use_since })
}

/// The time of one of the account's oldest records, by bisection. `known` is the time of any record.
async fn beginning(client: &Client, known: Timestamp) -> Result<Timestamp> {
    let _line = progress::waiting("searching for the oldest record");
    let mut oldest = known;
    let mut empty_until = known.as_second() - AGE_SECONDS_MAX;
    while oldest.as_second() - empty_until > PRECISION_SECONDS {
        let middle = empty_until + (oldest.as_second() - empty_until) / 2;
        match time_of_a_record(client, Some(middle)).await? {
            Some(time) => oldest = time,
            None => empty_until = middle,
        }
    }
    Ok(oldest)
}

/// The time of some record up to `end`, which is in seconds since 1970. `None` if there is no such record.
async fn time_of_a_record(client: &Client, end: Option<i64>) -> Result<Option<Timestamp>> {
    let mut lookup = Lookup::new(client, json!({"EndTime": end}));
    while let Some(records) = lookup.next_page().await? {
        if let Some(record) = records.last() {
            return Ok(Some(record.time()));
        }
    }
    Ok(None)
}

/// The pages of LookupEvents. Any of them can be empty.
struct Lookup<'a> {
    client: &'a Client,
    /// `None` after the last page.
    request: Option<Value>,
    /// The lost records that the pages so far may lack.
    losses: BTreeSet<String>,
}

impl<'a> Lookup<'a> {
    fn new(client: &'a Client, request: Value) -> Self {
        Self { client, request: Some(request), losses: BTreeSet::new() }
    }

    async fn next_page(&mut self) -> Result<Option<Vec<Record>>> {
        let Some(mut request) = self.request.take() else { return Ok(None) };
        let page = self.client.call("cloudtrail", "LookupEvents", &request).await?;
        self.losses.extend(page["AuditLoss"].as_str().map(str::to_owned));
        if page["NextToken"].is_string() {
            request["NextToken"] = page["NextToken"].clone();
            self.request = Some(request);
        }

        let records: serde_json::Result<Vec<Record>> =
            entries(&page["Events"]).iter().map(|event| Record::parse(text(&event["CloudTrailEvent"]))).collect();
        records.map(Some).context("failed to parse an audit record")
    }
}
