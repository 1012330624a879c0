//! A person's history at a node without GetAccessHistory: by LookupEvents, and the lists of versions.

use super::connection::Connection;
use crate::progress;
use access_grants::{LOST_RECORDS, is_word};
use access_history::{
    AGE_SECONDS_MAX, Activity, History, Person, Record, Search, Source, Stored, Term, ValueKind, Versions,
};
use anyhow::{Context as _, Result};
use client::{CallError, Client};
use jiff::Timestamp;
use proto::cloudtrail::v1::{LookupAttribute, LookupAttributeKey, LookupEventsRequest, LookupEventsResponse};
use proto::secretsmanager::v1::ListSecretVersionIdsRequest;
use proto::sign_in::v1::ListSignedInPeopleRequest;
use proto::ssm::v1::{DescribeParametersRequest, ParameterMetadata};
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
                Term::Name(name) => (LookupAttributeKey::Username, name.as_str()),
                Term::AccessKey(key) if searched_keys.contains(key) => continue,
                Term::AccessKey(key) => (LookupAttributeKey::AccessKeyId, key.as_str()),
                Term::Operation(name) => (LookupAttributeKey::EventName, *name),
                Term::Id(_) => unreachable!("a search by LookupEvents has no ids"),
            };
            let attribute =
                LookupAttribute { attribute_key: Some(key.into()), attribute_value: Some(value.to_owned()) };
            let request = LookupEventsRequest { lookup_attributes: vec![attribute], ..Default::default() };
            let mut pages = api::pages(client, request);
            while let Some(page) = pages.next().await? {
                losses.extend(pages.audit_loss().map(str::to_owned));
                let records = parse_records(&page)?;
                for record in records.iter().filter(|record| visited.insert(record.id())) {
                    search.visit(record, activity);
                }
                if matches!(&term, Term::Name(name) if names.contains(name)) {
                    searched_keys.extend(records.iter().filter_map(Record::access_key_id).map(str::to_owned));
                }
            }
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
    let request = DescribeParametersRequest { max_results: Some(50), ..Default::default() };
    let listed = api::pages(client, request).all(|page| page.parameters).await?;
    let stored = |parameter: &ParameterMetadata| current(parameter.version().to_string(), parameter.last_modified_date);
    Ok(listed.iter().map(|parameter| (parameter.arn().to_owned(), stored(parameter))).collect())
}

async fn stored_secret(client: &Client, arn: &str) -> Stored {
    let request = ListSecretVersionIdsRequest { secret_id: Some(arn.to_owned()), ..Default::default() };
    let versions = match api::pages(client, request).all(|page| page.versions).await {
        Ok(versions) => versions,
        Err(error) if error.is("ResourceNotFound") => return Stored::Missing,
        Err(error) => return Stored::Unknown(error.to_string()),
    };
    match versions.iter().find(|version| version.version_stages.iter().any(|stage| stage == "AWSCURRENT")) {
        Some(version) => current(version.version_id().to_owned(), version.created_date),
        None => Stored::Unknown(format!("{arn} has none")),
    }
}

fn current(version: String, written_at: Option<proto::Timestamp>) -> Stored {
    let in_use_since = written_at.unwrap_or_default().seconds;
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
    let end_time = end.map(|seconds| proto::Timestamp { seconds, nanos: 0 });
    let mut pages = api::pages(client, LookupEventsRequest { end_time, ..Default::default() });
    while let Some(page) = pages.next().await? {
        if let Some(record) = parse_records(&page)?.last() {
            return Ok(Some(record.time()));
        }
    }
    Ok(None)
}

fn parse_records(page: &LookupEventsResponse) -> Result<Vec<Record>> {
    let records = page.events.iter().map(|event| Record::parse(event.cloud_trail_event()));
    records.collect::<serde_json::Result<_>>().context("failed to parse an audit record")
}
