//! `valueVersions`: the versions of parameters and secrets that a call has returned or written.

use super::json::Object;
use operation::{Fault, FaultKind, UsedResource, ValueAccess, ValueVersion};

/// A version with the ARN of its value.
pub(super) type Listed<'a> = (&'a str, &'a ValueVersion);

/// The versions for the record of the caller's account, or for that of an `owner`. A failed call has returned nothing, but one whose
/// outcome is unknown may have written.
pub(super) fn listed<'a>(used: &'a [UsedResource], error: Option<&Fault>, owner: Option<&str>) -> Vec<Listed<'a>> {
    let counts = |version: &&ValueVersion| match error.map(|fault| fault.kind) {
        None => true,
        Some(FaultKind::Unavailable | FaultKind::Internal) => version.access == ValueAccess::Write,
        Some(_) => false,
    };

    let mut listed = Vec::new();
    for resource in used.iter().filter(|resource| owner.is_none_or(|owner| resource.arn.account() == owner)) {
        listed.extend(resource.versions.iter().filter(counts).map(|version| (resource.arn.as_str(), version)));
    }
    listed
}

/// Writes the member, unless the list is empty.
pub(super) fn write(details: &mut Object<'_>, versions: &[Listed<'_>]) {
    if versions.is_empty() {
        return;
    }

    let out = details.member("valueVersions");
    let mut separator = b'[';
    for (arn, version) in versions {
        out.push(separator);
        separator = b',';
        let mut entry = Object::begin(out);
        entry.text("ARN", arn);
        if let Some(id) = &version.id {
            entry.text("version", id);
        }
        entry.unescaped("type", version.value_type);
        let access = match version.access {
            ValueAccess::Read => "Read",
            ValueAccess::ReadCiphertext => "ReadCiphertext",
            ValueAccess::Write => "Write",
        };
        entry.unescaped("access", access);
        entry.end();
    }
    out.push(b']');
}
