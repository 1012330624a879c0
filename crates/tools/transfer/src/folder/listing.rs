//! Lists a folder, and reads each of its parameters from the same view.

use super::Error;
use crate::ReadError;
use crate::place::view::{self, NoView, Read, Results};
use crate::place::{Consistency, Place, parameters};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The newest version of each parameter, by its full name.
pub(crate) type Listing = BTreeMap<String, Stamp>;

/// Identifies a version. The number alone does not: a parameter that is deleted and created again counts from 1 again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Stamp {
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
pub(crate) async fn list(place: &Place<'_>) -> Result<Listing, Error> {
    let (listed, _) = read_listed(place, |_| Vec::new()).await?;
    parse(&listed)
}

/// Lists the folder, and runs `read_of` each name on the same view. Fails unless all of these reads succeed.
pub(super) async fn read_each(place: &Place<'_>, read_of: fn(&str) -> Read) -> Result<Snapshot, Error> {
    let reads_of =
        |listed: &Value| -> Vec<Read> { parameters::listed_names(listed).into_iter().map(read_of).collect() };
    let (listed, results) = read_listed(place, reads_of).await?;

    let mut responses = BTreeMap::new();
    let mut failures = Vec::new();
    let mut first_cause = None;
    for (name, result) in parameters::listed_names(&listed).into_iter().zip(results) {
        match result {
            Ok(response) => {
                responses.insert(name.to_owned(), response);
            }
            Err(cause) => {
                failures.push(format!("{name}: {cause}"));
                first_cause.get_or_insert(cause);
            }
        }
    }
    match first_cause {
        None => Ok(Snapshot { listing: parse(&listed)?, responses }),
        Some(cause) => Err(Error::Unreadable { failures, cause }),
    }
}

/// Runs the reads on one view.
pub(super) async fn read(place: &Place<'_>, reads: &[Read]) -> Result<Results, Error> {
    view::read(place.api, reads).await.map_err(without_fallback)
}

/// The error for a response without a required member.
pub(super) fn missing(member: &str) -> Error {
    Error::Read(ReadError::Invalid(format!("a response lacks {member}")))
}

/// Uses the list operation that the caller may use. DescribeParameters comes first, because it reads no values.
async fn read_listed(place: &Place<'_>, reads_of: impl Fn(&Value) -> Vec<Read>) -> Result<(Value, Results), Error> {
    match view::read_listed(place, &parameters::describe_all(place), &reads_of).await {
        Err(NoView::Failed(ReadError::Call(cause))) if cause.is("AccessDenied") => {}
        described => return described.map_err(without_fallback),
    }

    let request = json!({"Path": parameters::bare_path(place), "Recursive": true});
    let list = Read { operation: "GetParametersByPath", request };
    view::read_listed(place, &list, &reads_of).await.map_err(without_fallback)
}

fn without_fallback(no_view: NoView) -> Error {
    match no_view {
        NoView::Failed(cause) => Error::Read(cause),
        NoView::Fallback(Consistency::TooLarge) => Error::TooLarge,
        NoView::Fallback(Consistency::Changing) => Error::Changing,
        NoView::Fallback(_) => Error::Unsupported,
    }
}

fn parse(listed: &Value) -> Result<Listing, Error> {
    let mut listing = Listing::new();
    for entry in listed["Parameters"].as_array().into_iter().flatten() {
        let name = entry["Name"].as_str().ok_or_else(|| missing("Name"))?;
        listing.insert(name.to_owned(), Stamp::parse(entry)?);
    }
    Ok(listing)
}
