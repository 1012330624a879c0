//! Request rate limits, with AWS's values.
//!
//! <https://docs.aws.amazon.com/acm/latest/userguide/acm-limits.html#api-rate-limits>

use operation::{Rate, Region};

/// The permitted calls per second of an operation.
pub(crate) fn rate(_region: &Region, operation: &'static str) -> Option<Rate> {
    let calls = match operation {
        "GetAccountConfiguration" | "ImportCertificate" | "PutAccountConfiguration" | "ResendValidationEmail" => 1,
        "ListCertificates" => 8,
        "DeleteCertificate"
        | "DescribeCertificate"
        | "ExportCertificate"
        | "GetCertificate"
        | "ListTagsForCertificate" => 10,
        "CreateAcmeEndpoint"
        | "CreateAcmeExternalAccountBinding"
        | "DeleteAcmeEndpoint"
        | "DeleteAcmeExternalAccountBinding"
        | "RevokeAcmeAccount"
        | "RevokeAcmeExternalAccountBinding"
        | "UpdateAcmeEndpoint" => 20,
        "DescribeAcmeAccount"
        | "DescribeAcmeDomainValidation"
        | "DescribeAcmeEndpoint"
        | "DescribeAcmeExternalAccountBinding"
        | "GetAcmeExternalAccountBindingCredentials"
        | "ListAcmeAccounts"
        | "ListAcmeDomainValidations"
        | "ListAcmeEndpoints"
        | "ListAcmeExternalAccountBindings" => 30,
        // Every machine with a certificate calls it every five minutes, and all do so at once when a node is gone.
        "FollowCertificate" => 1_000,
        _ => 5,
    };
    Some(Rate::per_second(operation, calls))
}
