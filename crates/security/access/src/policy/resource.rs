//! The elements Resource and NotResource.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_resource.html>

use super::malformed::Malformed;
use super::pattern::{Pattern, Syntax};

/// The types of S3's resources that belong to a Region. Buckets do not.
///
/// <https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazons3.html>
const REGIONAL_S3_TYPES: [&str; 6] =
    ["accesspoint", "access-grants", "async-request", "job", "storage-lens", "storage-lens-group"];

/// Parses a resource: `*`, or an ARN with a service. A `*` may match colons, as AWS documents.
/// `variables` is true if the policy's version supports policy variables, such as `${aws:username}`.
pub(super) fn parse(text: &str, variables: bool) -> Result<Pattern, Malformed> {
    if text != "*" {
        let not_an_arn = || Malformed::Resource(text.to_owned());
        let (_partition, rest) =
            text.strip_prefix("arn:").and_then(|rest| rest.split_once(':')).ok_or_else(not_an_arn)?;
        // AWS's error messages call the service "vendor".
        let (vendor, _) = rest.split_once(':').ok_or(Malformed::ResourceVendor)?;
        if vendor.is_empty() || vendor.contains(['*', '?']) {
            return Err(Malformed::ResourceVendor);
        }

        // Variables are allowed only after the fifth colon.
        let has_early_variable = text.split(':').take(5).any(|part| part.contains("${"));
        if variables && has_early_variable {
            return Err(Malformed::Syntax(format!("Resource {text:?} has a variable before its fifth colon")));
        }
    }

    Pattern::parse(text, Syntax { wildcards: true, variables })
        .ok_or_else(|| Malformed::Syntax(format!("Resource {text:?} has a variable that is not written as AWS's")))
}

/// For an ARN with fewer than six fields, such as `arn:aws:kms:us-east-1`, the pattern in which the missing ones match everything.
pub(super) fn completed(pattern: &Pattern) -> Option<Pattern> {
    // A pattern with a variable has all fields: `parse` rejects a variable in the first five.
    let text = pattern.text_without_variables()?;
    let is_short = text != "*" && text.splitn(6, ':').nth(5).is_none_or(str::is_empty);
    if !is_short {
        return None;
    }

    // After a final colon, the field is missing too.
    let start = text.strip_suffix(':').unwrap_or(&text);
    Pattern::parse(&format!("{start}:*"), Syntax { wildcards: true, variables: false })
}

/// Checks the partition and the Region of a valid resource.
pub(super) fn check(text: &str) -> Result<(), Malformed> {
    let parts: Vec<&str> = text.splitn(6, ':').collect();
    // `*` and shortened ARNs, such as `arn:aws:kms:*`, are not checked.
    let &[_, partition, service, region, _, name] = &parts[..] else { return Ok(()) };
    if partition != "aws" && !partition.starts_with("aws-") && !partition.contains(['*', '?']) {
        return Err(Malformed::Partition(partition.to_owned(), text.to_owned()));
    }

    // IAM resources and S3 buckets are global, so their ARNs must not name a Region.
    let type_name = name.split(['/', ':']).next().unwrap_or_default();
    match service {
        _ if region.is_empty() || region.contains(['*', '?']) => Ok(()),
        "iam" => Err(Malformed::RegionOfIam(text.to_owned())),
        "s3" if !REGIONAL_S3_TYPES.contains(&type_name) => Err(Malformed::RegionOfBucket(text.to_owned())),
        _ => Ok(()),
    }
}
