//! Runs many reads with few calls: by GetValues, or as single calls where that is impossible.

use crate::limits::{CALLS_MAX, PAGE_ENTRIES, PAGES_MAX, READS_PER_CALL};
use crate::place::view::{self, NoView, Read};
use crate::resource::{Resource, Tags};
use crate::{Api, CallError, ReadError, Request};
use futures::future::join_all;
use serde_json::Value;

/// The prefix of the tags that only AWS sets.
const RESERVED: &str = "aws:";

/// A value as far as it has been read. `None` if it does not exist.
pub type Described = Result<Option<Resource>, CallError>;

/// The response of one read, with the items of all pages.
pub type Response = Result<Value, CallError>;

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
    pub async fn read(&self, reads: &[Read]) -> Vec<Response> {
        let mut responses: Vec<Response> = Vec::new();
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
                    None => responses.extend(join_all(reads.iter().map(|read| single(self.api, read))).await),
                }
            }
        }
        responses
    }

    /// Reads one more part of the values for which `reads` has a read. An error of `add` replaces the value.
    pub async fn extend(
        &self,
        values: &mut [Described],
        reads: Vec<Option<Read>>,
        add: fn(&mut Resource, Response) -> Result<(), CallError>,
    ) {
        let (indexes, reads): (Vec<usize>, Vec<Read>) =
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
    pub fn select(values: &[Described], read: impl Fn(usize, &Resource) -> Option<Read>) -> Vec<Option<Read>> {
        let existing = values.iter().map(|value| value.as_ref().ok().and_then(Option::as_ref));
        existing.enumerate().map(|(index, resource)| read(index, resource?)).collect()
    }
}

/// Returns a response with the items of all pages.
pub async fn all_pages(api: &dyn Api, service: &str, operation: &str, mut request: Value) -> Response {
    request["MaxResults"] = PAGE_ENTRIES.into();
    let mut all = Value::Null;
    for _ in 0..PAGES_MAX {
        let Value::Object(mut page) = api.send(Request::new(service, operation, &request)).await? else { break };
        let token = page.remove("NextToken");
        for (name, member) in page {
            match (&mut all[&name], member) {
                (Value::Array(earlier), Value::Array(items)) => earlier.extend(items),
                (absent, member) => *absent = member,
            }
        }
        match token {
            Some(Value::String(next)) if !next.is_empty() => request["NextToken"] = next.into(),
            _ => return Ok(all),
        }
    }
    Err(CallError::NoAnswer(format!("{operation} has not returned its last page")))
}

/// Returns a member that is a string, unless it is empty.
pub fn text(value: &Value, member: &str) -> Option<String> {
    value[member].as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

/// Reads a list of tags. AWS sets those that begin with `aws:` itself.
pub fn tags(list: &Value) -> Tags {
    let tags = list.as_array().into_iter().flatten();
    let pairs = tags.filter_map(|tag| Some((text(tag, "Key")?, text(tag, "Value").unwrap_or_default())));
    pairs.filter(|(key, _)| !key.starts_with(RESERVED)).collect()
}

/// Returns the keys that [`tags`] leaves out.
pub fn reserved_tags(list: &Value) -> Vec<String> {
    let keys = list.as_array().into_iter().flatten().filter_map(|tag| text(tag, "Key"));
    keys.filter(|key| key.starts_with(RESERVED)).collect()
}

async fn single(api: &dyn Api, read: &Read) -> Response {
    let request = &read.request;
    match read.operation {
        "GetParameterHistory" => all_pages(api, "ssm", read.operation, request.clone()).await,
        "GetParameterPolicies" => all_pages(api, "ssm", "GetResourcePolicies", request.clone()).await,
        "ListTagsForResource" => api.send(Request::new("ssm", read.operation, request)).await,
        "ListSecretVersionIds" => all_pages(api, "secretsmanager", read.operation, request.clone()).await,
        "GetSecretPolicy" => api.send(Request::new("secretsmanager", "GetResourcePolicy", request)).await,
        "DescribeSecret" | "GetSecretValue" => api.send(Request::new("secretsmanager", read.operation, request)).await,
        other => unreachable!("no value is described by {other}"),
    }
}

fn outage(responses: &[Response]) -> Option<CallError> {
    let mut recent = responses.iter().rev().take(CALLS_MAX);
    recent.find_map(|response| response.as_ref().err().filter(|error| matches!(error, CallError::NoAnswer(_)))).cloned()
}
