//! Reads a list and the values that it names from one view of a cluster, by GetValues.

use crate::ReadError;
use crate::limits::VIEW_ROUNDS_MAX;
use api::{Api, CallError};
use proto::values::json_reads::Rejection;
use proto::values::{READS_MAX, REQUEST_BYTES_MAX, v1};
use proto::{Encoded, Operation, secretsmanager::v1 as secrets, ssm::v1 as ssm};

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

/// The request of an operation that GetValues has.
pub(crate) trait Read: Operation + PartialEq {
    /// Returns it as an item of GetValues.
    fn item(&self) -> v1::Read;

    /// Returns the response in the result of that item.
    fn response(result: v1::ReadResult) -> Option<Self::Output>;
}

macro_rules! reads {
    ($($member:ident: $request:ty,)+) => {
        $(impl Read for $request {
            fn item(&self) -> v1::Read {
                let mut item = v1::Read::default();
                item.$member = Some(self.clone());
                item
            }

            fn response(result: v1::ReadResult) -> Option<Self::Output> {
                result.$member
            }
        })+
    };
}

reads! {
    describe_parameters: ssm::DescribeParametersRequest,
    get_parameter: ssm::GetParameterRequest,
    get_parameter_history: ssm::GetParameterHistoryRequest,
    get_parameter_policies: ssm::GetResourcePoliciesRequest,
    get_parameters: ssm::GetParametersRequest,
    get_parameters_by_path: ssm::GetParametersByPathRequest,
    list_tags_for_resource: ssm::ListTagsForResourceRequest,
    describe_secret: secrets::DescribeSecretRequest,
    get_secret_policy: secrets::GetResourcePolicyRequest,
    get_secret_value: secrets::GetSecretValueRequest,
    list_secret_version_ids: secrets::ListSecretVersionIdsRequest,
    list_secrets: secrets::ListSecretsRequest,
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
pub(crate) type Results<R> = Vec<Result<<R as Operation>::Output, CallError>>;

/// Returns the response of `list`, and the results of the reads that `reads_of` derives from that very response.
pub(crate) async fn read_listed<L: Read, R: Read>(
    api: &dyn Api,
    list: &L,
    reads_of: impl Fn(&L::Output) -> Vec<R>,
) -> Result<(L::Output, Results<R>), NoView> {
    let mut reads = Vec::new();
    for _ in 0..VIEW_ROUNDS_MAX {
        let items = std::iter::once(list.item()).chain(reads.iter().map(R::item)).collect();
        let mut results = get_values(api, items).await?;
        let listed = response_of::<L>(results.remove(0))??;
        let results = responses_of::<R>(results)?;

        let needed = reads_of(&listed);
        if needed == reads {
            return Ok((listed, results));
        }
        reads = needed;
    }
    Err(NoView::Fallback(Consistency::Changing))
}

/// Runs the reads on one view.
pub(crate) async fn read<R: Read>(api: &dyn Api, reads: &[R]) -> Result<Results<R>, NoView> {
    if reads.is_empty() {
        return Ok(Vec::new());
    }
    let results = get_values(api, reads.iter().map(R::item).collect()).await?;
    Ok(responses_of::<R>(results)?)
}

/// Returns a result for each item.
async fn get_values(api: &dyn Api, items: Vec<v1::Read>) -> Result<Vec<v1::ReadResult>, NoView> {
    let request = v1::GetValuesRequest::default().with_reads(items);
    if request.reads.len() > READS_MAX || Encoded::of(&request).json().len() > REQUEST_BYTES_MAX {
        return Err(NoView::Fallback(Consistency::TooLarge));
    }

    let error = match api::call(api, &request).await {
        Ok(response) if response.results.len() == request.reads.len() => return Ok(response.results),
        Ok(_) => return Err(missing_result().into()),
        Err(error) => error,
    };
    let CallError::Refused { code, .. } = &error else { return Err(error.into()) };
    Err(match Rejection::of(code) {
        Rejection::TooLarge => NoView::Fallback(Consistency::TooLarge),
        Rejection::Transient => error.into(),
        Rejection::Unsupported => NoView::Fallback(Consistency::Unsupported),
    })
}

fn responses_of<R: Read>(results: Vec<v1::ReadResult>) -> Result<Results<R>, ReadError> {
    results.into_iter().map(response_of::<R>).collect()
}

/// The inner error is that of the read.
fn response_of<R: Read>(result: v1::ReadResult) -> Result<Result<R::Output, CallError>, ReadError> {
    match &result.error {
        Some(error) => Ok(Err(api::rejected(error.code(), error.message()))),
        None => R::response(result).map(Ok).ok_or_else(missing_result),
    }
}

fn missing_result() -> ReadError {
    ReadError::Invalid("the response of GetValues lacks a result".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Kind;
    use crate::place::{Keep, Place};
    use api::Request;
    use futures::FutureExt as _;
    use serde_json::{Value, json};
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
                return Err(api::rejected(code, ""));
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
