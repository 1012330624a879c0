//! Reads a list and the values that it names from one view of a cluster, by GetValues.

use super::Place;
use crate::limits::VIEW_ROUNDS_MAX;
use crate::{Api, CallError, ReadError, Request};
use proto::values::json_reads::{self, Rejection};
use serde_json::Value;

/// Whether the values of a place were read at one moment. If not, a concurrent change can show in only some of them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Consistency {
    /// All values are those of one moment.
    #[default]
    OneView,
    /// Single calls, because the server has rejected GetValues, as AWS and nodes up to version 0.3.0 do.
    Unsupported,
    /// Single calls, because the values exceed the limits of GetValues.
    TooLarge,
    /// Single calls, because names were added or removed during every attempt.
    Changing,
}

/// An operation of GetValues, with its request.
#[derive(Clone, PartialEq)]
pub(crate) struct Read {
    pub operation: &'static str,
    pub request: Value,
}

/// Why there is no view.
pub(crate) enum NoView {
    /// Single calls can read the values.
    Fallback(Consistency),
    Failed(ReadError),
}

impl<E: Into<ReadError>> From<E> for NoView {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

/// The response or the error of each read, in their order.
pub(crate) type Results = Vec<Result<Value, CallError>>;

/// Returns the response of `list`, and the results of the reads that `reads_of` derives from that very response.
pub(crate) async fn read_listed(
    place: &Place<'_>,
    list: &Read,
    reads_of: impl Fn(&Value) -> Vec<Read>,
) -> Result<(Value, Results), NoView> {
    let mut reads = vec![list.clone()];
    for _ in 0..VIEW_ROUNDS_MAX {
        let mut results = read(place.api, &reads).await?;
        let listed = results.remove(0)?;
        let needed = reads_of(&listed);
        if needed == reads[1..] {
            return Ok((listed, results));
        }
        reads.splice(1.., needed);
    }
    Err(NoView::Fallback(Consistency::Changing))
}

/// Runs the reads on one view.
pub(crate) async fn read(api: &dyn Api, reads: &[Read]) -> Result<Results, NoView> {
    if reads.is_empty() {
        return Ok(Vec::new());
    }
    let request = json_reads::request(reads.iter().map(|read| (read.operation, &read.request)));
    let request = request.ok_or(NoView::Fallback(Consistency::TooLarge))?;

    let error = match api.send(Request::new("lockstep", "GetValues", &request)).await {
        Ok(response) => return Ok(results_of(reads, response)?),
        Err(error) => error,
    };
    let CallError::Refused { code, .. } = &error else { return Err(error.into()) };
    Err(match Rejection::of(code) {
        Rejection::TooLarge => NoView::Fallback(Consistency::TooLarge),
        Rejection::Transient => error.into(),
        Rejection::Unsupported => NoView::Fallback(Consistency::Unsupported),
    })
}

fn results_of(reads: &[Read], response: Value) -> Result<Results, ReadError> {
    let operations = reads.iter().map(|read| read.operation);
    json_reads::results(operations, response, |code, message| CallError::Refused { code, message })
        .ok_or_else(|| ReadError::Invalid("the response of GetValues lacks a result".to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Kind;
    use crate::place::Keep;
    use futures::FutureExt as _;
    use serde_json::json;
    use std::sync::atomic::{AtomicUsize, Ordering};

    /// Has one more secret after each of the first `changes` calls. The value of each is their number.
    struct Growing {
        changes: usize,
        calls: AtomicUsize,
        rejection: Option<&'static str>,
    }

    #[async_trait::async_trait]
    impl Api for Growing {
        async fn send(&self, request: Request<'_>) -> Result<Value, CallError> {
            let count = 1 + self.calls.fetch_add(1, Ordering::Relaxed).min(self.changes);
            let listed: Vec<Value> = (0..count).map(|number| json!({"Name": format!("app/{number}")})).collect();
            let respond = |operation: &str| match operation {
                "ListSecrets" => json!({"SecretList": listed}),
                _ => json!({"SecretString": count.to_string(), "VersionId": "v"}),
            };
            if request.operation != "GetValues" {
                return Ok(respond(request.operation));
            }
            if let Some(code) = self.rejection {
                return Err(CallError::Refused { code: code.to_owned(), message: String::new() });
            }

            let reads = request.body["Reads"].as_array().unwrap();
            let operations = reads.iter().flat_map(|read| read.as_object().unwrap().keys());
            Ok(json!({"Results": operations.map(|name| json!({name: respond(name)})).collect::<Vec<_>>()}))
        }

        fn region(&self) -> &'static str {
            "us-east-1"
        }
    }

    fn read_secrets(changes: usize, rejection: Option<&'static str>) -> Option<(Consistency, Vec<String>)> {
        let api = Growing { changes, calls: AtomicUsize::new(0), rejection };
        let place = Place::new(Kind::Secret, "app/", &api).unwrap();
        let contents = place.read(Keep::Value, &|_| {}).now_or_never().unwrap().ok()?;
        Some((contents.consistency, contents.entries.into_values().map(|entry| entry.value).collect()))
    }

    #[test]
    fn a_read_is_repeated_until_the_list_belongs_to_the_values() {
        assert_eq!(read_secrets(2, None), Some((Consistency::OneView, vec!["3".to_owned(); 3])));
        assert_eq!(read_secrets(VIEW_ROUNDS_MAX, None).unwrap().0, Consistency::Changing);
    }

    #[test]
    fn only_a_lasting_rejection_leads_to_single_calls() {
        let consistency = |code| read_secrets(0, Some(code)).map(|(consistency, _)| consistency);
        assert_eq!(consistency("UnknownOperationException"), Some(Consistency::Unsupported));
        assert_eq!(consistency("LimitExceededException"), Some(Consistency::TooLarge));
        assert_eq!(consistency("ThrottlingException"), None);
    }
}
