//! Compares the versions of a secret of Vault with those of its copy.
//!
//! The id of each version is `vault-NUMBER-ORIGIN-RANDOM`. So the current version alone says where an import resumes, and whether
//! somebody else has written since.

use super::conflict::{Conflict, Difference};
use super::planner::{Planner, holder};
use super::secret::put;
use super::write::Write;
use crate::resource::{CURRENT, History, Version};

/// The version number of a value of KV 1. Those of KV 2 begin at 1.
pub const UNVERSIONED: u64 = 0;

/// `source` has at least one version.
pub(super) fn writes(planner: &mut Planner<'_>, source: &[Version], origin: u64) -> Result<Vec<Write>, Conflict> {
    let current = planner.versions().iter().find(|version| version.has(CURRENT));
    let new = match current {
        Some(current) => versions_after(planner, current, source, origin)?,
        None => source,
    };

    let mut current = current.map(|current| current.id.clone());
    let mut writes = Vec::new();
    for version in new {
        let id = version_id(version.number(), origin);
        let content = version.content.as_ref().expect("Vault returns each version with its value");
        writes.push(put(planner, &id, content, &[], current.as_deref()));
        current = Some(id);
    }
    planner.next.version = current;
    Ok(writes)
}

/// Checks that the copy has no value of a secret whose current version Vault has deleted.
pub(super) fn check_deleted(planner: &Planner<'_>, history: History) -> Result<(), Conflict> {
    let (History::Vault { origin }, Some(copy)) = (history, planner.present) else { return Ok(()) };
    let is_imported = holder(&copy.versions, CURRENT).is_some_and(|id| version_number(id, origin).is_some());
    if is_imported && !copy.is_deleted { Err(Conflict::DeletedInVault) } else { Ok(()) }
}

/// Returns the versions of Vault that follow the copy's `current` one.
pub(crate) fn successors<'s>(current: &Version, source: &'s [Version], origin: u64) -> &'s [Version] {
    match version_number(&current.id, origin) {
        Some(UNVERSIONED) if !is_newest(current, source) => source,
        Some(number) => &source[source.partition_point(|version| version.number() <= number)..],
        None => &[],
    }
}

/// Returns the versions to write over `current`.
fn versions_after<'s>(
    planner: &Planner<'_>,
    current: &Version,
    source: &'s [Version],
    origin: u64,
) -> Result<&'s [Version], Conflict> {
    // Vault's numbers order the versions that were written in the same millisecond.
    let position = |version: &Version| (version.created, version_number(&version.id, origin));
    let is_rolled_back = planner.versions().iter().any(|version| position(version) > position(current));

    let successors = successors(current, source, origin);
    if !successors.is_empty() && !is_rolled_back {
        return Ok(successors);
    }
    if is_newest(current, source) {
        return Ok(&[]);
    }
    planner.check_overwrites(Difference::Origin)?;
    Ok(&source[source.len() - 1..])
}

/// True if `current` has the value of the source's last version.
fn is_newest(current: &Version, source: &[Version]) -> bool {
    let newest = source.last().and_then(|newest| newest.content.as_ref());
    newest.is_some_and(|newest| newest.is_stored_as(current.content.as_ref()))
}

/// The random part lets a version be written again: after a change in KV 1, or with --overwrite.
fn version_id(number: u64, origin: u64) -> String {
    let random = uuid::Uuid::new_v4().simple().to_string();
    format!("vault-{number}-{origin:016x}-{}", &random[..12])
}

/// Returns Vault's number of a version that was imported from `origin`.
fn version_number(id: &str, origin: u64) -> Option<u64> {
    let (number, _) = id.strip_prefix("vault-")?.split_once(&format!("-{origin:016x}-"))?;
    number.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_ids_are_valid_tokens_and_name_their_origin() {
        for number in [UNVERSIONED, 10, u64::MAX] {
            let id = version_id(number, 7);
            assert!((32..=64).contains(&id.len()), "{id}");
            assert_eq!(version_number(&id, 7), Some(number));
            assert_eq!(version_number(&id, 8), None);
        }
    }
}
