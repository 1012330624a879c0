//! Lists a folder, and reads each of its parameters from the same view.

use super::Error;
use crate::ReadError;
use crate::limits::READS_PER_CALL;
use crate::place::view::{self, NoView, Read, Results};
use crate::place::{Consistency, Place, parameters};
use api::CallError;
use proto::Timestamp;
use proto::ssm::v1::{
    DescribeParametersResponse, GetParameterRequest, GetParameterResponse, GetParametersByPathResponse,
    ParameterMetadata,
};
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
pub(super) struct Snapshot<T> {
    pub listing: Listing,
    /// The response for each parameter, by its full name.
    pub responses: BTreeMap<String, T>,
    /// The list. If the caller may not describe parameters, it has only names, versions and times.
    pub listed: Vec<ParameterMetadata>,
}

impl Stamp {
    pub fn parse(version: Option<i64>, written_at: Option<Timestamp>) -> Result<Self, Error> {
        let number = version.and_then(|number| u64::try_from(number).ok()).ok_or_else(|| missing("Version"))?;
        let Timestamp { seconds, nanos } = written_at.ok_or_else(|| missing("LastModifiedDate"))?;
        Ok(Self { number, written_at_ms: seconds * 1_000 + i64::from(nanos) / 1_000_000 })
    }
}

/// Lists all parameters below the path, also those that the caller may not read.
pub(crate) async fn list(place: &Place<'_>) -> Result<Listing, Error> {
    let (listed, _) = read_listed(place, |_| None::<GetParameterRequest>).await?;
    parse(&listed)
}

/// Lists the folder, and runs `read_of` each name on the same view. Fails unless all of these reads succeed.
pub(super) async fn read_each<R: Read>(
    place: &Place<'_>,
    read_of: fn(&str) -> R,
) -> Result<Snapshot<R::Output>, Error> {
    let (listed, results) = read_listed(place, |name| Some(read_of(name))).await?;
    let responses = all_or_error(listed.iter().map(ParameterMetadata::name), results)?;
    Ok(Snapshot { listing: parse(&listed)?, responses, listed })
}

/// Returns the responses by the names of their parameters, unless a read has failed.
pub(super) fn all_or_error<'n, T>(
    names: impl Iterator<Item = &'n str>,
    results: Vec<Result<T, CallError>>,
) -> Result<BTreeMap<String, T>, Error> {
    let mut responses = BTreeMap::new();
    let mut failures = Vec::new();
    let mut first_cause = None;
    for (name, result) in names.zip(results) {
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
    first_cause.map_or(Ok(responses), |cause| Err(Error::Unreadable { failures, cause }))
}

/// Reads stored versions, in as many calls as their size needs. They never change, so the calls need no common view. `shrink` drops
/// from each response what need not stay in memory.
pub(super) async fn read_versions<R: Read>(
    place: &Place<'_>,
    reads: &[R],
    shrink: fn(&mut R::Output),
) -> Result<Results<R>, Error> {
    let mut results: Results<R> = Vec::new();
    let mut reads_max = READS_PER_CALL;
    while results.len() < reads.len() {
        let count = reads_max.min(reads.len() - results.len());
        match view::read(place.api, &reads[results.len()..][..count]).await {
            Ok(mut part) => {
                part.iter_mut().flatten().for_each(shrink);
                results.append(&mut part);
            }
            Err(NoView::Fallback(Consistency::TooLarge)) if count > 1 => reads_max = count / 2,
            Err(no_view) => return Err(without_fallback(no_view)),
        }
    }
    Ok(results)
}

/// The read of a value in plaintext. `name` can end with the number of a version.
pub(super) fn read_value(name: &str) -> GetParameterRequest {
    GetParameterRequest { name: Some(name.to_owned()), with_decryption: Some(true) }
}

/// Returns the value in the response to [`read_value`].
pub(super) fn value_of(response: GetParameterResponse) -> Result<String, Error> {
    response.parameter.and_then(|parameter| parameter.value).ok_or_else(|| missing("Value"))
}

/// The error for a response without a required member.
pub(super) fn missing(member: &str) -> Error {
    Error::Read(ReadError::Invalid(format!("a response lacks {member}")))
}

/// Uses the list operation that the caller may use. DescribeParameters comes first, because it reads no values.
async fn read_listed<R: Read>(
    place: &Place<'_>,
    read_of: impl Fn(&str) -> Option<R>,
) -> Result<(Vec<ParameterMetadata>, Results<R>), Error> {
    let reads_of =
        |page: &DescribeParametersResponse| page.parameters.iter().filter_map(|entry| read_of(entry.name())).collect();
    match view::read_listed(place.api, &parameters::describe_all(place), reads_of).await {
        Ok((page, results)) => return Ok((page.parameters, results)),
        Err(NoView::Failed(ReadError::Call(cause))) if cause.is("AccessDenied") => {}
        Err(no_view) => return Err(without_fallback(no_view)),
    }

    let reads_of =
        |page: &GetParametersByPathResponse| page.parameters.iter().filter_map(|entry| read_of(entry.name())).collect();
    let (page, results) =
        view::read_listed(place.api, &parameters::get_all(place), reads_of).await.map_err(without_fallback)?;
    let listed = page.parameters.into_iter().map(|entry| ParameterMetadata {
        name: entry.name,
        version: entry.version,
        last_modified_date: entry.last_modified_date,
        ..Default::default()
    });
    Ok((listed.collect(), results))
}

fn without_fallback(no_view: NoView) -> Error {
    match no_view {
        NoView::Failed(cause) => Error::Read(cause),
        NoView::Fallback(Consistency::TooLarge) => Error::TooLarge,
        NoView::Fallback(Consistency::Changing) => Error::Changing,
        NoView::Fallback(_) => Error::Unsupported,
    }
}

fn parse(listed: &[ParameterMetadata]) -> Result<Listing, Error> {
    let mut listing = Listing::new();
    for entry in listed {
        let name = entry.name.clone().ok_or_else(|| missing("Name"))?;
        listing.insert(name, Stamp::parse(entry.version, entry.last_modified_date)?);
    }
    Ok(listing)
}
