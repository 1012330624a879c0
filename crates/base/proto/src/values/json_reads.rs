//! The caller's side of GetValues in JSON. The client and the planner of transfers share it. It is not a part of the public API.

use super::{READS_MAX, REQUEST_BYTES_MAX};
use serde_json::{Value, json};

/// What a caller does after a server has rejected the whole call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rejection {
    /// The values exceed the limits. Single calls can read them.
    TooLarge,
    /// Fail. The cause passes, so single calls could succeed and mix values on a cluster that has GetValues.
    Transient,
    /// Make single calls. Servers reject an unknown operation with various codes, and an invalid read gets its error there too.
    Unsupported,
}

impl Rejection {
    /// Classifies an error code.
    pub fn of(code: &str) -> Self {
        match code.trim_end_matches("Exception") {
            "LimitExceeded" => Self::TooLarge,
            "Throttling" | "ExpiredToken" => Self::Transient,
            _ => Self::Unsupported,
        }
    }
}

/// Returns the request for these operations and their requests, or `None` if it exceeds the limits.
pub fn request<'a>(reads: impl Iterator<Item = (&'a str, &'a Value)>) -> Option<Value> {
    let members: Vec<Value> = reads.map(|(operation, request)| json!({ operation: request })).collect();
    if members.len() > READS_MAX {
        return None;
    }
    Some(json!({ "Reads": members })).filter(|request| request.to_string().len() <= REQUEST_BYTES_MAX)
}

/// Returns the response or the error of each operation, or `None` if one has neither. `error` takes a code and a message.
pub fn results<'a, E>(
    operations: impl ExactSizeIterator<Item = &'a str>,
    mut response: Value,
    error: impl Fn(String, String) -> E,
) -> Option<Vec<Result<Value, E>>> {
    let results = response["Results"].as_array_mut().filter(|results| results.len() == operations.len())?;

    let mut parsed = Vec::new();
    for (operation, result) in operations.zip(results) {
        let text = |name: &str| result["Error"][name].as_str().unwrap_or_default().to_owned();
        if result["Error"].is_object() {
            parsed.push(Err(error(text("Code"), text("Message"))));
        } else {
            parsed.push(Ok(result.get_mut(operation)?.take()));
        }
    }
    Some(parsed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_result_is_noticed() {
        let parse =
            |list| results(["GetParameter", "GetSecretValue"].into_iter(), json!({"Results": list}), |code, _| code);
        let found = json!({"GetParameter": {"Parameter": {}}});
        let denied = json!({"Error": {"Code": "AccessDeniedException", "Message": "m"}});

        let expected = vec![Ok(json!({"Parameter": {}})), Err("AccessDeniedException".to_owned())];
        assert_eq!(parse(json!([found, denied])), Some(expected));
        for list in [json!([found]), json!([found, {}]), json!([found, found]), json!(null)] {
            assert_eq!(parse(list.clone()), None, "{list}");
        }
    }
}
