//! Runs many reads with few calls: by GetValues, or as single calls where that is impossible.

use crate::ReadError;
use crate::limits::{CALLS_MAX, PAGE_ENTRIES, READS_PER_CALL};
use crate::place::view::{self, NoView, Read};
use crate::resource::{Resource, Tags};
use api::{Api, CallError};
use futures::future::join_all;
use proto::{Operation, secretsmanager::v1 as secrets, ssm::v1 as ssm};

/// The prefix of the tags that only AWS sets.
const RESERVED: &str = "aws:";

/// A value as far as it has been read. `None` if it does not exist.
pub type Described = Result<Option<Resource>, CallError>;

/// The response of one read, with the items of all pages.
pub type Response<R> = Result<<R as Operation>::Output, CallError>;

/// A read that describes a part of a value.
pub trait Part: Read {
    /// Returns by single calls what GetValues would.
    fn read_singly(&self, api: &dyn Api) -> impl Future<Output = Response<Self>> + Send {
        api::call(api, self)
    }
}

impl Part for ssm::ListTagsForResourceRequest {}
impl Part for secrets::DescribeSecretRequest {}
impl Part for secrets::GetResourcePolicyRequest {}
impl Part for secrets::GetSecretValueRequest {}

macro_rules! paged_parts {
    ($($request:ty => $items:ident,)+) => {
        $(impl Part for $request {
            async fn read_singly(&self, api: &dyn Api) -> Response<Self> {
                let request = Self { max_results: Some(PAGE_ENTRIES), ..self.clone() };
                let mut response = Self::Output::default();
                response.$items = api::pages(api, request).all(|page| page.$items).await?;
                Ok(response)
            }
        })+
    };
}

paged_parts! {
    ssm::GetParameterHistoryRequest => parameters,
    ssm::GetResourcePoliciesRequest => policies,
    secrets::ListSecretVersionIdsRequest => versions,
}

/// Reads from one server.
#[derive(Clone, Copy)]
pub struct Reader<'a> {
    api: &'a dyn Api,
    tries_get_values: bool,
    /// Concurrent single calls.
    calls_max: usize,
}

impl<'a> Reader<'a> {
    /// Creates a reader of a server that is probably a cluster.
    pub fn of_cluster(api: &'a dyn Api) -> Self {
        Self { api, tries_get_values: true, calls_max: CALLS_MAX }
    }

    /// Creates a reader that makes one call at a time, because AWS's request rates are low.
    pub fn of_aws(api: &'a dyn Api) -> Self {
        Self { api, tries_get_values: false, calls_max: 1 }
    }

    /// Returns the response of each read, in their order.
    pub async fn read<R: Part>(&self, reads: &[R]) -> Vec<Response<R>> {
        let mut responses: Vec<Response<R>> = Vec::new();
        for reads in reads.chunks(READS_PER_CALL) {
            if self.tries_get_values && outage(&responses).is_none() {
                match view::read(self.api, reads).await {
                    Ok(results) => {
                        responses.extend(results);
                        continue;
                    }
                    Err(NoView::Failed(ReadError::Call(cause))) => {
                        responses.extend(reads.iter().map(|_| Err(cause.clone())));
                        continue;
                    }
                    Err(NoView::Failed(_) | NoView::Fallback(_)) => {}
                }
            }

            for reads in reads.chunks(self.calls_max) {
                // After an outage, each of the remaining calls would wait for its own timeout.
                match outage(&responses) {
                    Some(cause) => responses.extend(reads.iter().map(|_| Err(cause.clone()))),
                    None => responses.extend(join_all(reads.iter().map(|read| read.read_singly(self.api))).await),
                }
            }
        }
        responses
    }

    /// Reads one more part of the values for which `reads` has a read. An error of `add` replaces the value.
    pub async fn extend<R: Part>(
        &self,
        values: &mut [Described],
        reads: Vec<Option<R>>,
        add: fn(&mut Resource, Response<R>) -> Result<(), CallError>,
    ) {
        let (indexes, reads): (Vec<usize>, Vec<R>) =
            reads.into_iter().enumerate().filter_map(|(index, read)| Some((index, read?))).unzip();
        let responses = self.read(&reads).await;

        for (index, response) in indexes.into_iter().zip(responses) {
            if let Ok(Some(resource)) = &mut values[index]
                && let Err(cause) = add(resource, response)
            {
                values[index] = Err(cause);
            }
        }
    }

    /// Returns what `read` makes of each value that exists, for [`Self::extend`]. It also gets the value's index.
    pub fn select<R>(values: &[Described], read: impl Fn(usize, &Resource) -> Option<R>) -> Vec<Option<R>> {
        let existing = values.iter().map(|value| value.as_ref().ok().and_then(Option::as_ref));
        existing.enumerate().map(|(index, resource)| read(index, resource?)).collect()
    }
}

/// Treats an empty member as an absent one.
pub fn non_empty(member: Option<String>) -> Option<String> {
    member.filter(|text| !text.is_empty())
}

/// Returns the tags that a caller can set, and the keys of those that only AWS sets.
pub fn split_tags(list: Vec<impl Into<(String, String)>>) -> (Tags, Vec<String>) {
    let mut tags = Tags::new();
    let mut reserved = Vec::new();
    for (key, value) in list.into_iter().map(Into::into) {
        if key.starts_with(RESERVED) {
            reserved.push(key);
        } else if !key.is_empty() {
            tags.insert(key, value);
        }
    }
    (tags, reserved)
}

fn outage<T>(responses: &[Result<T, CallError>]) -> Option<CallError> {
    let mut recent = responses.iter().rev().take(CALLS_MAX);
    recent.find_map(|response| response.as_ref().err().filter(|error| matches!(error, CallError::NoAnswer(_)))).cloned()
}
