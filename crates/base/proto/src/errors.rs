//! The errors of AWS's model, with their HTTP status and each service's spelling of the member with the message.

use crate::generated;

/// An error as the model describes it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ErrorShape {
    /// AWS's code, such as `NotFoundException`.
    pub code: &'static str,
    /// The HTTP status.
    pub http_status: u16,
    /// `message` or `Message`.
    pub message_member: &'static str,
    /// True if AWS calls it the server's fault.
    pub fault: bool,
}

/// Returns an error of a service by its code. `None` for errors that all services share and no model lists, such as
/// `ValidationException`.
pub fn lookup(service: &str, code: &str) -> Option<&'static ErrorShape> {
    let errors = all(service);
    let at = errors.binary_search_by_key(&code, |error| error.code).ok()?;
    errors.get(at)
}

/// Returns every error of a service, sorted by code.
pub fn all(service: &str) -> &'static [ErrorShape] {
    match service {
        "kms" => &generated::kms::errors::ERRORS,
        "ssm" => &generated::ssm::errors::ERRORS,
        "secretsmanager" => &generated::secretsmanager::errors::ERRORS,
        "sts" => &generated::sts::errors::ERRORS,
        "iam" => &generated::iam::errors::ERRORS,
        "ram" => &generated::ram::errors::ERRORS,
        "rolesanywhere" => &generated::rolesanywhere::errors::ERRORS,
        "acm" => &generated::acm::errors::ERRORS,
        "acm-pca" => &generated::acmpca::errors::ERRORS,
        "cloudformation" => &generated::cloudformation::errors::ERRORS,
        "cloudtrail" => &generated::cloudtrail::errors::ERRORS,
        "events" => &generated::events::errors::ERRORS,
        "sns" => &generated::sns::errors::ERRORS,
        "monitoring" => &generated::cloudwatch::errors::ERRORS,
        "tagging" => &generated::tagging::errors::ERRORS,
        _ => &[],
    }
}
