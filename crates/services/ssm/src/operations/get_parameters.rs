//! GetParameters: up to ten parameters, without duplicates, sorted by name. The response lists missing parameters and
//! malformed names; they are no error.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_GetParameters.html>

use crate::requested_name::RequestedName;
use crate::{Ssm, SsmError};
use operation::Call;
use proto::ssm::v1::{GetParametersRequest, GetParametersResponse};
use std::sync::Arc;

pub(crate) async fn run(
    ssm: Arc<Ssm>,
    call: Call,
    request: GetParametersRequest,
) -> Result<GetParametersResponse, SsmError> {
    let mut response = GetParametersResponse::default();

    // The distinct names: each parsed, and as it was given, which is how InvalidParameters lists it.
    let mut all: Vec<(RequestedName, String)> = Vec::with_capacity(request.names.len());
    for name in request.names {
        let named = ssm.parse_named(&call, "ssm:GetParameters", &name).await;
        if named.as_ref().is_err_and(is_invalid_name) {
            if !response.invalid_parameters.contains(&name) {
                response.invalid_parameters.push(name);
            }
            continue;
        }
        let named = named?;
        if !all.iter().any(|(other, _)| *other == named) {
            all.push((named, name));
        }
    }

    let decrypted = request.with_decryption.unwrap_or_default();
    let view = ssm.read(&call).await?;
    // Authorize all names before any value is decrypted. One denial fails the whole call.
    let readable = all.iter().map(|(named, _)| named.check(&ssm, &view, &call, "ssm:GetParameters"));
    let readable = readable.collect::<Result<Vec<_>, SsmError>>()?;

    for ((named, name), readable) in all.into_iter().zip(readable) {
        use SsmError::{ParameterNotFound, SecretNotFound, VersionNotFound};
        match ssm.show_named(&view, &call, &named, readable, decrypted).await {
            Ok(parameter) => response.parameters.push(parameter),
            Err(ParameterNotFound | SecretNotFound { .. } | VersionNotFound { .. }) => {
                response.invalid_parameters.push(name);
            }
            Err(error) => return Err(error),
        }
    }

    response.parameters.sort_by(|a, b| (&a.name, a.version).cmp(&(&b.name, b.version)));
    Ok(response)
}

/// True if the error of [`Ssm::parse_named`] means that no parameter here can have the name.
fn is_invalid_name(error: &SsmError) -> bool {
    matches!(
        error,
        SsmError::Validation(_)
            | SsmError::HierarchyLevels
            | SsmError::IncorrectRegion { .. }
            | SsmError::IncorrectResourceType { .. }
            | SsmError::ParameterNotFound
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestSsm;
    use proto::ssm::v1::ParameterType;

    #[test]
    fn existing_parameters_are_returned_sorted_and_the_rest_is_listed() {
        let test = TestSsm::new();
        test.put("/b", ParameterType::SecureString, "2");
        test.put("/a", ParameterType::String, "1");
        test.put("/a", ParameterType::String, "3");
        let names = ["/b", "/nobody", "/a:1", "/a:9", "a"].map(str::to_owned).to_vec();
        let request = GetParametersRequest { names, with_decryption: Some(true) };
        let response = test.run(run, request).expect("a response");
        let found: Vec<String> = response
            .parameters
            .into_iter()
            .map(|p| format!("{}={}", p.name.expect("named"), p.value.expect("valued")))
            .collect();
        assert_eq!(found, ["/a=1", "/b=2", "a=3"]);
        assert_eq!(response.invalid_parameters, ["/nobody", "/a:9"]);
    }

    #[test]
    fn a_parameter_is_returned_once_and_as_requested() {
        let test = TestSsm::new();
        test.put("plain", ParameterType::String, "1");
        test.put("/slash", ParameterType::String, "1");
        let arn = "arn:aws:ssm:us-east-1:111122223333:parameter/plain";
        let elsewhere = "arn:aws:ssm:eu-west-1:111122223333:parameter/plain";
        // Columns: the requested names, the names in Parameters, and InvalidParameters.
        for (names, expected, invalid) in [
            (vec!["plain", "plain"], vec!["plain"], vec![]),
            (vec!["/plain"], vec!["/plain"], vec![]),
            (vec!["slash", "/slash", " slash "], vec!["/slash", "slash"], vec![]),
            (vec!["/plain:1", "/plain:1", "/plain"], vec!["/plain", "/plain"], vec![]),
            (vec![arn, arn], vec!["plain"], vec![]),
            (vec!["none", "none", "plain:9", "plain:9"], vec![], vec!["none", "plain:9"]),
            (vec![elsewhere, "plain", elsewhere], vec!["plain"], vec![elsewhere]),
            (vec!["a b", "plain", "/a//b", "a b"], vec!["plain"], vec!["a b", "/a//b"]),
        ] {
            let names = names.into_iter().map(str::to_owned).collect();
            let response = test.run(run, GetParametersRequest { names, with_decryption: None }).expect("a response");
            let found: Vec<_> = response.parameters.iter().map(|parameter| parameter.name()).collect();
            assert_eq!(
                (found, response.invalid_parameters),
                (expected, invalid.into_iter().map(str::to_owned).collect())
            );
        }
    }
}
