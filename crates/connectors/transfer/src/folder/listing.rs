//! Lists a folder, and reads each of its parameters from the same view.

use super::Error;
use crate::limits::{DESCRIBED_MAX, VIEW_ROUNDS_MAX};
use crate::place::view::{self, NoView, Read, Results};
use crate::place::{Consistency, Place};
use crate::{CallError, ReadError};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The newest version of each parameter, by its full name.
pub(super) type Listing = BTreeMap<String, Stamp>;

/// Identifies a version. The number alone does not: a parameter that is deleted and created again counts from 1 again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Stamp {
    pub number: u64,
    /// Since the Unix epoch.
    pub written_at_ms: i64,
}

/// A folder at one moment.
pub(super) struct Snapshot {
    pub listing: Listing,
    /// The response for each parameter, by its full name.
    pub responses: BTreeMap<String, Value>,
}

impl Stamp {
    pub fn parse(entry: &Value) -> Result<Self, Error> {
        let number = entry["Version"].as_u64().ok_or_else(|| missing("Version"))?;
        let seconds = entry["LastModifiedDate"].as_f64().ok_or_else(|| missing("LastModifiedDate"))?;
        Ok(Self { number, written_at_ms: (seconds * 1_000.0).round() as i64 })
    }
}

/// Lists all parameters below the path, also those that the caller may not read.
pub(super) async fn list(place: &Place<'_>) -> Result<Listing, Error> {
    Ok(list_as_permitted(place).await?.1)
}

/// Lists the folder, and runs `read_of` each name on the same view. Fails unless all of these reads succeed.
pub(super) async fn read_each(place: &Place<'_>, read_of: fn(&str) -> Read) -> Result<Snapshot, Error> {
    let (list, mut expected) = list_as_permitted(place).await?;
    for _ in 0..VIEW_ROUNDS_MAX {
        let mut reads = vec![list.clone()];
        reads.extend(expected.keys().map(|name| read_of(name)));
        let mut results = read(place, &reads).await?;

        let listing = parse(results.remove(0))?;
        if listing.keys().eq(expected.keys()) {
            return snapshot(listing, results);
        }
        expected = listing;
    }
    Err(Error::Changing)
}

/// Runs the reads on one view.
pub(super) async fn read(place: &Place<'_>, reads: &[Read]) -> Result<Results, Error> {
    view::read(place.api, reads).await.map_err(|no_view| match no_view {
        NoView::Failed(cause) => Error::Read(cause),
        NoView::Fallback(Consistency::TooLarge) => Error::TooLarge,
        NoView::Fallback(_) => Error::Unsupported,
    })
}

/// The error for a response without a required member.
pub(super) fn missing(member: &str) -> Error {
    Error::Read(ReadError::Invalid(format!("a response lacks {member}")))
}

/// Returns the list operation that the caller may use, and its result. DescribeParameters comes first, because it reads no values.
async fn list_as_permitted(place: &Place<'_>) -> Result<(Read, Listing), Error> {
    // Policies name a path without a slash at its end.
    let path = if place.path == "/" { "/" } else { place.path.trim_end_matches('/') };
    let filters = json!([{"Key": "Path", "Option": "Recursive", "Values": [path]}]);
    let request = json!({"ParameterFilters": filters, "MaxResults": DESCRIBED_MAX});
    let mut list = Read { operation: "DescribeParameters", request };
    let mut result = read(place, std::slice::from_ref(&list)).await?.remove(0);

    if result.as_ref().is_err_and(|error| error.is("AccessDenied")) {
        list = Read { operation: "GetParametersByPath", request: json!({"Path": path, "Recursive": true}) };
        result = read(place, std::slice::from_ref(&list)).await?.remove(0);
    }
    Ok((list, parse(result)?))
}

fn parse(result: Result<Value, CallError>) -> Result<Listing, Error> {
    let response = result.map_err(ReadError::from)?;
    let mut listing = Listing::new();
    for entry in response["Parameters"].as_array().into_iter().flatten() {
        let name = entry["Name"].as_str().ok_or_else(|| missing("Name"))?;
        listing.insert(name.to_owned(), Stamp::parse(entry)?);
    }
    Ok(listing)
}

fn snapshot(listing: Listing, results: Results) -> Result<Snapshot, Error> {
    let mut responses = BTreeMap::new();
    let mut failures = Vec::new();
    for (name, result) in listing.keys().zip(results) {
        match result {
            Ok(response) => {
                responses.insert(name.clone(), response);
            }
            Err(cause) => failures.push(format!("{name}: {cause}")),
        }
    }
    if failures.is_empty() { Ok(Snapshot { listing, responses }) } else { Err(Error::Unreadable(failures)) }
}
