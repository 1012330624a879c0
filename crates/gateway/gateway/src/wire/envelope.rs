//! The envelope of a result or an error of AWS Query: XML, or JSON for clients that ask for it.
//!
//! <https://docs.aws.amazon.com/STS/latest/APIReference/CommonErrors.html>

use super::status;
use crate::call::pipeline::Reply;
use crate::failure::{self, Failure};
use crate::server::request::RawRequest;
use http::{HeaderName, HeaderValue};
use operation::{Fault, FaultKind};
use proto::Encoded;
use proto::walk::{element, escape};
use serde_json::json;

/// The format of a response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Envelope {
    /// The default.
    Xml,
    /// For requests with `Accept: application/json`. Programs that verify tokens of EKS send them.
    Json,
}

impl Envelope {
    /// Returns the content type of the response.
    pub fn content_type(self) -> &'static str {
        match self {
            Self::Xml => "text/xml",
            Self::Json => "application/json",
        }
    }

    /// Returns the element with the result of an operation. Operations without an output in AWS's model have none. An
    /// output without members is an empty element, which botocore expects.
    pub fn result(self, (service, operation): (&str, &str), response: &Encoded) -> Vec<u8> {
        if !response.has_members() && !proto::has_output(service, operation) {
            return Vec::new();
        }
        match self {
            Self::Xml => format!("<{operation}Result>{}</{operation}Result>", response.xml()).into_bytes(),
            // `success` appends `ResponseMetadata` after the comma.
            Self::Json => [format!(r#""{operation}Result":"#).as_bytes(), &response.json(), b","].concat(),
        }
    }

    /// Returns the response with the result of an operation.
    pub fn success(self, response: &Reply, result: &[u8]) -> String {
        let operation = response.target.operation();
        let id = &response.request_id;
        let result = String::from_utf8_lossy(result);
        if self == Self::Json {
            return format!(r#"{{"{operation}Response":{{{result}"ResponseMetadata":{{"RequestId":"{id}"}}}}}}"#);
        }

        let mut out = format!("<{operation}Response{}>{result}", namespace(response));
        element(&mut out, "ResponseMetadata", |out| text_element(out, "RequestId", id));
        out.push_str(&format!("</{operation}Response>"));
        out
    }

    /// Returns the response with an error.
    pub fn error(self, response: &Reply, failure: &Failure) -> String {
        let kind = at_fault(response, failure);
        let code = code(&failure.fault);
        let text = message(&failure.fault);
        let id = &response.request_id;
        if self == Self::Json {
            return json!({"Error": {"Code": code, "Message": text, "Type": kind}, "RequestId": id}).to_string();
        }

        let mut out = format!("<ErrorResponse{}>", namespace(response));
        element(&mut out, "Error", |out| {
            text_element(out, "Type", kind);
            text_element(out, "Code", code);
            text_element(out, "Message", text);
        });
        text_element(&mut out, "RequestId", id);
        out.push_str("</ErrorResponse>");
        out
    }
}

/// Returns an error for clients of S3.
///
/// <https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html>
pub(crate) fn s3_error(failure: &Failure, request_id: &str) -> String {
    let mut out = String::new();
    element(&mut out, "Error", |out| {
        text_element(out, "Code", failure.fault.code);
        text_element(out, "Message", &failure.fault.message);
        text_element(out, "RequestId", request_id);
    });
    out
}

/// True if a client of another protocol also needs the AWS Query code of an error. Clients of services that once had only AWS
/// Query need it, such as those of CloudWatch.
///
/// <https://smithy.io/2.0/aws/protocols/aws-query-protocol.html#aws-protocols-awsquerycompatible-trait>
#[derive(Debug, Clone, Copy)]
pub(crate) struct QueryMode(bool);

impl QueryMode {
    /// Reads the header of the request.
    pub fn of(raw: &RawRequest) -> Self {
        Self(raw.header("x-amzn-query-mode") == Some("true"))
    }

    /// Returns the header of an error.
    pub fn error(self, response: &Reply) -> Option<(HeaderName, HeaderValue)> {
        let failure = response.outcome.as_ref().err().filter(|_| self.0)?;
        let text = format!("{};{}", code(&failure.fault), at_fault(response, failure));
        Some((HeaderName::from_static("x-amzn-query-error"), HeaderValue::from_str(&text).ok()?))
    }
}

/// Returns who is at fault, in AWS's words.
fn at_fault(response: &Reply, failure: &Failure) -> &'static str {
    let is_ours = status::query(response.target.service(), failure).is_server_error();
    if is_ours { "Receiver" } else { "Sender" }
}

fn text_element(out: &mut String, name: &str, text: &str) {
    element(out, name, |out| escape(out, text));
}

fn namespace(response: &Reply) -> String {
    let service = response.target.service().and_then(proto::service);
    service.map_or_else(String::new, |info| format!(" xmlns=\"{}\"", info.xml_namespace))
}

/// Returns the name of an error in AWS JSON and in CBOR. CloudWatch has other codes for AWS Query, which Lockstep uses everywhere else.
/// The SDK for Go finds the type of an error by this name.
pub(crate) fn type_name(service: Option<&str>, code: &'static str) -> &'static str {
    if service != Some("monitoring") {
        return code;
    }
    match code {
        "InternalServiceError" => "InternalServiceFault",
        "InvalidFormat" => "InvalidFormatFault",
        "InvalidParameterCombination" => "InvalidParameterCombinationException",
        "InvalidParameterValue" => "InvalidParameterValueException",
        "LimitExceeded" => "LimitExceededFault",
        "MissingParameter" => "MissingRequiredParameterException",
        "ValidationError" => "ValidationException",
        other => other,
    }
}

/// Returns this protocol's names of the errors that all services share.
fn code(fault: &Fault) -> &'static str {
    match fault.code {
        "AccessDeniedException" => "AccessDenied",
        // STS has an error with the same code in its model, for tokens of identity providers.
        "ExpiredTokenException" if fault.kind == FaultKind::Unauthenticated => "ExpiredToken",
        "IncompleteSignatureException" => "IncompleteSignature",
        "InvalidSignatureException" => "SignatureDoesNotMatch",
        "MissingAuthenticationTokenException" => "MissingAuthenticationToken",
        "ServiceUnavailableException" => "ServiceUnavailable",
        "ThrottlingException" => "Throttling",
        "UnrecognizedClientException" => "InvalidClientTokenId",
        "ValidationException" => "ValidationError",
        failure::SERIALIZATION => "MalformedInput",
        failure::UNKNOWN_OPERATION => "InvalidAction",
        other => other,
    }
}

/// Returns the message of an error. This protocol has its own text for requests without a signature.
///
/// AWS: <https://github.com/cert-manager/aws-privateca-issuer/issues/40>
fn message(fault: &Fault) -> &str {
    match fault.code {
        "MissingAuthenticationTokenException" => "Request is missing Authentication Token",
        _ => &fault.message,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use access::AuthError;

    #[test]
    fn rejected_signatures_have_aws_query_codes() {
        for (cause, expected) in [
            (AuthError::Missing, "MissingAuthenticationToken"),
            (AuthError::Algorithm { algorithm: "x".to_owned() }, "IncompleteSignature"),
            (AuthError::Mismatch, "SignatureDoesNotMatch"),
            (AuthError::UnknownKey, "InvalidClientTokenId"),
            (AuthError::ExpiredToken, "ExpiredToken"),
            (AuthError::Unavailable, "ServiceUnavailable"),
        ] {
            assert_eq!(code(&Failure::from(cause).fault), expected);
        }
        let of_provider = Fault::new(FaultKind::Invalid, "ExpiredTokenException", "");
        assert_eq!(code(&of_provider), "ExpiredTokenException");
    }
}
