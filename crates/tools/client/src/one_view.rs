//! Reads of parameters and secrets from one view of the cluster, by GetValues. Where that is impossible, they are single calls.

use crate::limits::LIST_PAGES_MAX;
use crate::{CallError, Client};
use proto::values::json_reads::{self, Rejection};
use serde_json::{Value, json};

/// One operation of [`Client::read_values`], with its request.
#[derive(Debug, Clone)]
pub struct ValueRead {
    service: &'static str,
    /// Also the name of its member in a read of GetValues.
    operation: &'static str,
    request: Value,
}

/// The outcome of [`Client::read_values`].
#[non_exhaustive]
pub struct ValuesRead {
    /// The response or the error of each read, in their order. The response of a list has the items of all pages.
    pub results: Vec<Result<Value, CallError>>,
    /// Whether they belong together.
    pub consistency: Consistency,
}

/// Whether values were read at one moment. If not, a concurrent change can show in only some of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Consistency {
    /// All values are those of one moment.
    OneView,
    /// Single calls, because the server has rejected GetValues, as AWS and nodes up to version 0.3.0 do.
    Unsupported,
    /// Single calls, because the values exceed the limits of GetValues.
    TooLarge,
}

impl ValueRead {
    /// GetParametersByPath: all parameters below a path, decrypted.
    pub fn parameters_below(path: &str) -> Self {
        Self::new("ssm", "GetParametersByPath", json!({ "Path": path, "Recursive": true, "WithDecryption": true }))
    }

    /// GetParameter: one parameter, decrypted.
    pub fn parameter(name: &str) -> Self {
        Self::new("ssm", "GetParameter", json!({ "Name": name, "WithDecryption": true }))
    }

    /// GetSecretValue: the current version of a secret.
    pub fn secret(id: &str) -> Self {
        Self::new("secretsmanager", "GetSecretValue", json!({ "SecretId": id }))
    }

    pub(crate) fn new(service: &'static str, operation: &'static str, request: Value) -> Self {
        Self { service, operation, request }
    }

    fn is_list(&self) -> bool {
        self.operation == "GetParametersByPath"
    }
}

impl Client {
    /// Runs the reads on the state of one moment, if the server can. Each needs the permissions of its operation.
    ///
    /// # Errors
    /// [`CallError`] if no node responds, or the account stays throttled. Other errors are in the results.
    pub async fn read_values(&self, reads: &[ValueRead]) -> Result<ValuesRead, CallError> {
        let consistency = match reads {
            [] => Consistency::OneView,
            [only] if !only.is_list() => Consistency::OneView,
            _ => match self.get_values(reads).await? {
                Ok(results) => return Ok(ValuesRead { results, consistency: Consistency::OneView }),
                Err(consistency) => consistency,
            },
        };

        let mut results = Vec::new();
        for read in reads {
            match self.read_to_end(read).await {
                Err(error @ CallError::NoAnswer(_)) => return Err(error),
                result => results.push(result),
            }
        }
        Ok(ValuesRead { results, consistency })
    }

    /// The inner error says why single calls are needed.
    async fn get_values(&self, reads: &[ValueRead]) -> Result<Result<Results, Consistency>, CallError> {
        let Some(request) = json_reads::request(reads.iter().map(|read| (read.operation, &read.request))) else {
            return Ok(Err(Consistency::TooLarge));
        };

        let error = match self.call("lockstep", "GetValues", &request).await {
            Ok(response) => return results_of(reads, response).map(Ok),
            Err(error) => error,
        };
        let CallError::Refused { code, .. } = &error else { return Err(error) };
        match Rejection::of(code) {
            Rejection::TooLarge => Ok(Err(Consistency::TooLarge)),
            Rejection::Transient => Err(error),
            Rejection::Unsupported => Ok(Err(Consistency::Unsupported)),
        }
    }

    async fn read_to_end(&self, read: &ValueRead) -> Result<Value, CallError> {
        let ValueRead { service, operation, .. } = *read;
        let mut request = read.request.clone();
        let mut response = self.call(service, operation, &request).await?;
        let mut token = response["NextToken"].take();

        for _ in 0..LIST_PAGES_MAX {
            if token.is_null() {
                return Ok(response);
            }
            request["NextToken"] = token;
            let mut page = self.call(service, operation, &request).await?;
            token = page["NextToken"].take();
            append_items(&mut response, page);
        }
        Err(CallError::NoAnswer(format!("{operation} has more than {LIST_PAGES_MAX} pages")))
    }
}

type Results = Vec<Result<Value, CallError>>;

fn results_of(reads: &[ValueRead], response: Value) -> Result<Results, CallError> {
    let operations = reads.iter().map(|read| read.operation);
    json_reads::results(operations, response, |code, message| CallError::Refused { code, message })
        .ok_or_else(|| CallError::NoAnswer("the response of GetValues lacks a result".to_owned()))
}

/// Appends each list of a page to that of the same name in `response`.
fn append_items(response: &mut Value, page: Value) {
    let Value::Object(members) = page else { return };
    for (name, member) in members {
        let Value::Array(items) = member else { continue };
        match &mut response[&name] {
            Value::Array(earlier) => earlier.extend(items),
            absent => *absent = Value::Array(items),
        }
    }
}
