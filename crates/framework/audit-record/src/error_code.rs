//! `errorCode` in the record of a failed call. It is not always the code in the response.
//!
//! CloudTrail records every denial as `AccessDenied`. It records other errors by their name in AWS's model, which differs from
//! the code in the services that use AWS Query. Recorded examples: <https://traildiscover.cloud>.

use std::borrow::Cow;

/// Errors whose name in the model is not their code followed by `Exception`: service, code and name.
const IRREGULAR_NAMES: [(&str, &str, &str); 12] = [
    ("iam", "NotSupportedService", "ServiceNotSupportedException"),
    ("iam", "ReportExpired", "CredentialReportExpiredException"),
    ("iam", "ReportInProgress", "CredentialReportNotReadyException"),
    ("iam", "ReportNotPresent", "CredentialReportNotPresentException"),
    ("monitoring", "InternalServiceError", "InternalServiceFault"),
    ("monitoring", "InvalidFormat", "InvalidFormatFault"),
    ("monitoring", "InvalidNextToken", "InvalidNextToken"),
    ("monitoring", "LimitExceeded", "LimitExceededFault"),
    ("monitoring", "MissingParameter", "MissingRequiredParameterException"),
    ("monitoring", "ResourceNotFound", "ResourceNotFound"),
    ("monitoring", "ValidationError", "ValidationException"),
    ("sns", "ParameterValueInvalid", "InvalidParameterValueException"),
];

/// Returns `errorCode` for the error `code` of a service such as `iam`.
pub(crate) fn recorded(service: &str, code: &'static str) -> Cow<'static, str> {
    if ["AccessDeniedException", "AuthorizationError"].contains(&code) {
        return "AccessDenied".into();
    }
    if let Some((.., name)) = IRREGULAR_NAMES.iter().find(|(of, known, _)| (*of, *known) == (service, code)) {
        return (*name).into();
    }

    // Services with AWS Query omit "Exception" from their codes. Restore it, but only for errors in the model.
    let has_query_codes = ["iam", "monitoring", "sns", "sts"].contains(&service);
    let is_shortened =
        has_query_codes && !code.ends_with("Exception") && proto::errors::lookup(service, code).is_some();
    if is_shortened { format!("{code}Exception").into() } else { code.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_denial_is_access_denied_in_every_service() {
        for service in proto::all_services() {
            assert_eq!(recorded(service.name, "AccessDeniedException"), "AccessDenied", "{}", service.name);
        }
        assert_eq!(recorded("sns", "AuthorizationError"), "AccessDenied");
    }

    #[test]
    fn other_errors_have_their_name_in_the_model() {
        for (service, code, expected) in [
            // As in published records.
            ("iam", "NoSuchEntity", "NoSuchEntityException"),
            ("iam", "MalformedPolicyDocument", "MalformedPolicyDocumentException"),
            ("kms", "IncorrectKeyException", "IncorrectKeyException"),
            ("sns", "NotFound", "NotFoundException"),
            // By the same rule.
            ("iam", "DeleteConflict", "DeleteConflictException"),
            ("iam", "InvalidAuthenticationCode", "InvalidAuthenticationCodeException"),
            ("iam", "ReportNotPresent", "CredentialReportNotPresentException"),
            ("monitoring", "InvalidParameterValue", "InvalidParameterValueException"),
            ("monitoring", "LimitExceeded", "LimitExceededFault"),
            ("monitoring", "ResourceNotFound", "ResourceNotFound"),
            ("ssm", "ParameterAlreadyExists", "ParameterAlreadyExists"),
            ("sts", "ExpiredTokenException", "ExpiredTokenException"),
            ("sts", "InvalidIdentityToken", "InvalidIdentityTokenException"),
            // No model has these.
            ("iam", "InvalidClientTokenId", "InvalidClientTokenId"),
            ("secretsmanager", "FunctionFailed", "FunctionFailed"),
        ] {
            assert_eq!(recorded(service, code), expected, "{service}");
        }
    }

    #[test]
    fn irregular_names_are_those_of_errors_in_the_model() {
        for (service, code, _) in IRREGULAR_NAMES {
            assert!(proto::errors::lookup(service, code).is_some(), "{service} {code}");
        }
    }
}
