//! The comment above an RPC: what it does or that it is not built, AWS's page about it, and its errors.

use super::descriptions;
use super::model::{Operation, Service};
use std::collections::BTreeSet;

/// The RPCs that no service implements: the service's signing name, and the operation.
/// `tests/python/test_operation_lists.py` compares the resulting comments with what a cluster offers.
const NOT_BUILT: &[(&str, &str)] = &[
    ("acm", "DeleteMemberCertificate"),
    ("acm", "DeleteMemberCertificateAuthority"),
    ("acm", "GetInventoryConfiguration"),
    ("acm", "GetInventoryInsights"),
    ("acm", "ListInventoryFindings"),
    ("acm", "ListInventoryRelatedResources"),
    ("acm", "ListInventoryUsages"),
    ("acm", "PutInventoryConfiguration"),
    ("acm", "RenewMemberCertificate"),
    ("acm", "RestoreMemberCertificateAuthority"),
    ("acm", "RevokeMemberCertificate"),
    ("acm", "RevokeMemberIssuedCertificate"),
    ("acm", "SearchInventory"),
    ("acm", "UpdateMemberCertificateAuthority"),
    ("acm", "UpdateMemberCertificateOptions"),
    ("acm-pca", "CreateCertificateAuthorityAssociation"),
    ("acm-pca", "DeleteCertificateAuthorityAssociation"),
    ("acm-pca", "ListCertificateAuthorityAssociations"),
    ("sts", "AssumeRoleWithSAML"),
    ("sts", "AssumeRoot"),
    ("sts", "GetCertificate"),
    ("sts", "GetDelegatedAccessToken"),
    ("sts", "GetScopedCredentials"),
    ("sts", "GetTrustBundles"),
    ("sts", "GetWebIdentityToken"),
    ("sts", "IssueWorkloadIdentityContext"),
];

/// The page about the one operation that AWS's API reference does not have.
const CREATE_SESSION_PAGE: &str =
    "https://docs.aws.amazon.com/rolesanywhere/latest/userguide/authentication-create-session.html";

/// The longest line of a comment, in characters. A link can be longer.
const LINE_CHARS_MAX: usize = 120;

/// Returns the comment as indented lines of a proto. It also becomes the documentation of the generated clients, so it is Markdown.
pub fn of(service: &Service, operation: &Operation) -> String {
    let id = service.known.id;
    let name = operation.name.as_str();
    let is_built = !NOT_BUILT.contains(&(id, name));
    let summary = match descriptions::of(id, name) {
        _ if !is_built => "Not built: every call fails with UNIMPLEMENTED.".to_owned(),
        Some(description) => description.to_owned(),
        None => format!("AWS's operation {name}."),
    };

    let mut paragraphs = vec![wrapped(&summary), format!("  // AWS's reference: <{}>\n", reference_url(service, name))];
    let codes = error_codes(service, operation);
    if is_built && !codes.is_empty() {
        paragraphs.push(wrapped(&format!("Errors in AWS's model: {}.", codes.join(", "))));
    }
    paragraphs.join("  //\n")
}

/// Returns the link to an operation's page, in the form that the documentation of AWS's SDKs has.
fn reference_url(service: &Service, operation: &str) -> String {
    if (service.known.id, operation) == ("rolesanywhere", "CreateSession") {
        return CREATE_SESSION_PAGE.to_owned();
    }
    format!("https://docs.aws.amazon.com/goto/WebAPI/{}/{operation}", service.metadata("uid"))
}

/// Returns the codes that responses have for the errors of an operation, sorted.
fn error_codes<'a>(service: &'a Service, operation: &Operation) -> Vec<&'a str> {
    let errors = service.errors().filter(|error| operation.errors.iter().any(|name| name == error.name));
    let codes: BTreeSet<_> = errors.map(|error| error.error_code()).collect();
    codes.into_iter().collect()
}

/// Breaks a paragraph into the lines of a comment.
fn wrapped(paragraph: &str) -> String {
    const LINE_START: &str = "  //";
    let mut lines = String::new();
    let mut line = LINE_START.to_owned();
    for word in paragraph.split(' ') {
        if line.len() + " ".len() + word.len() > LINE_CHARS_MAX {
            lines += &line;
            lines.push('\n');
            line = LINE_START.to_owned();
        }
        line.push(' ');
        line += word;
    }
    lines + &line + "\n"
}
