//! Compares the versions of a secret with those of its copy, which keeps their ids and staging labels ("stages").
//!
//! Versions without a stage are not copied, because Secrets Manager may delete them at any time.

use super::conflict::{Conflict, Difference};
use super::planner::{Planner, holder};
use super::secret::{condition, put};
use super::write::Write;
use crate::resource::{CURRENT, PREVIOUS, Version};
use proto::secretsmanager::v1::UpdateSecretVersionStageRequest;

/// A difference between the versions.
enum Change<'a> {
    /// A new version with these stages.
    Put { version: &'a Version, stages: Vec<&'a str> },
    /// A stage moves to a version that exists.
    Move { stage: &'a str, from: Option<&'a str>, to: &'a str },
}

pub(super) fn writes(planner: &mut Planner<'_>, source: &[Version]) -> Result<Vec<Write>, Conflict> {
    let copy = planner.versions();
    if let Some(difference) = change_in_copy(planner, source) {
        planner.check_overwrites(difference)?;
    }

    planner.keep_labels();
    for version in source {
        for stage in other_stages(version) {
            planner.check_label(stage, holder(copy, stage), &version.id)?;
        }
    }

    let mut writes = if planner.reverts() { removed_stages(planner, source) } else { Vec::new() };
    let mut current = holder(copy, CURRENT);
    for change in changes(source, copy) {
        match change {
            Change::Put { version, stages } => {
                let content = version.content.as_ref().expect("a source reads each version that its copy lacks");
                writes.push(put(planner, &version.id, content, &stages, current));
                // The first version of a secret becomes current, whatever its stages are.
                if stages.contains(&CURRENT) || current.is_none() {
                    current = Some(&version.id);
                }
            }
            Change::Move { stage, from, to } => {
                let request = move_stage(planner, stage, from, Some(to));
                writes.push(Write::new("stage", request).when(Some(condition(current))));
                if stage == CURRENT {
                    current = Some(to);
                }
            }
        }
    }

    let staged = source.iter().chain(copy).filter(|version| !version.labels.is_empty());
    planner.next.version = current.map(str::to_owned);
    planner.next.other_versions =
        staged.map(|version| version.id.clone()).filter(|id| Some(id.as_str()) != current).collect();
    planner.next.other_versions.sort();
    planner.next.other_versions.dedup();
    Ok(writes)
}

/// Returns what somebody may have done to the copy's current version, which the source's would undo.
fn change_in_copy(planner: &Planner<'_>, source: &[Version]) -> Option<Difference> {
    let copy = planner.versions();
    let current = holder(copy, CURRENT)?;
    let wanted = holder(source, CURRENT);
    // An import on another machine may have added a version since the record, which somebody has then rolled back.
    let is_as_recorded = planner.record.is_some_and(|record| {
        let is_known = |previous| record.other_versions.iter().any(|id| id == previous);
        record.version.as_deref() == Some(current) && holder(copy, PREVIOUS).is_none_or(is_known)
    });
    if Some(current) == wanted || is_as_recorded {
        return None;
    }
    if find(source, current).is_none() {
        return Some(Difference::Value);
    }

    // The version is from the source. An interrupted import, or one on another machine, may have written it since the record.
    let was_known = planner.record.is_some_and(|record| record.other_versions.iter().any(|id| id == current));
    // A version with only other stages, such as AWSPENDING, is still to become current.
    let has_been_current = |version: &Version| version.has(PREVIOUS) || version.labels.is_empty();
    let goes_back = wanted.and_then(|wanted| find(copy, wanted)).is_some_and(has_been_current);
    let created = |id: Option<&str>| find(copy, id?)?.created;
    let is_older = created(Some(current)).is_some() && created(holder(copy, PREVIOUS)) > created(Some(current));
    (was_known || goes_back || is_older).then_some(Difference::Rollback)
}

/// Returns the changes in a safe order: only the source's previous and current versions ever get AWSCURRENT.
fn changes<'a>(source: &'a [Version], copy: &'a [Version]) -> Vec<Change<'a>> {
    let mut changes = Vec::new();
    let mut existing: Vec<&str> = copy.iter().map(|version| version.id.as_str()).collect();

    let mut from = holder(copy, CURRENT);
    if holder(source, CURRENT) != from {
        // AWSPREVIOUS goes to the version that loses AWSCURRENT. So a missing previous version is put as current first.
        for stage in [PREVIOUS, CURRENT] {
            let Some(version) = source.iter().find(|version| version.has(stage)) else { continue };
            if !existing.contains(&version.id.as_str()) {
                from = Some(&version.id);
                existing.push(&version.id);
                changes.push(Change::Put { version, stages: vec![CURRENT] });
            } else if stage == CURRENT {
                changes.push(Change::Move { stage, from, to: &version.id });
            }
        }
    }

    // Then the other stages, such as AWSPENDING and those of users.
    for version in source {
        let id = version.id.as_str();
        let missing: Vec<&str> = other_stages(version).filter(|stage| holder(copy, stage) != Some(id)).collect();
        if existing.contains(&id) {
            changes.extend(missing.into_iter().map(|stage| Change::Move { stage, from: holder(copy, stage), to: id }));
        } else if !missing.is_empty() {
            changes.push(Change::Put { version, stages: missing });
        }
    }
    changes
}

/// Returns the writes that remove the stages of a copy that no version of the source has.
fn removed_stages(planner: &Planner<'_>, source: &[Version]) -> Vec<Write> {
    let mut writes = Vec::new();
    for version in planner.versions() {
        for stage in other_stages(version).filter(|stage| holder(source, stage).is_none()) {
            writes.push(Write::new("removed stage", move_stage(planner, stage, Some(&version.id), None)));
        }
    }
    writes
}

fn move_stage(
    planner: &Planner<'_>,
    stage: &str,
    from: Option<&str>,
    to: Option<&str>,
) -> UpdateSecretVersionStageRequest {
    UpdateSecretVersionStageRequest {
        secret_id: Some(planner.plan.name.clone()),
        version_stage: Some(stage.to_owned()),
        remove_from_version_id: from.map(str::to_owned),
        move_to_version_id: to.map(str::to_owned),
    }
}

fn other_stages(version: &Version) -> impl Iterator<Item = &str> {
    version.labels.iter().map(String::as_str).filter(|stage| ![CURRENT, PREVIOUS].contains(stage))
}

fn find<'v>(versions: &'v [Version], id: &str) -> Option<&'v Version> {
    versions.iter().find(|version| version.id == id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::tests::staged as versions;

    fn check(source: &str, copy: &str, expected: &[&str]) {
        let shown = |change: Change<'_>| match change {
            Change::Put { version, stages } => format!("{} {}", version.id, stages.join(",")),
            Change::Move { stage, from, to } => format!("{stage} {}>{to}", from.unwrap_or_default()),
        };
        let found: Vec<_> = changes(&versions(source), &versions(copy)).into_iter().map(shown).collect();
        assert_eq!(found, expected, "{source} from {copy}");
    }

    #[test]
    fn versions_become_current_in_their_order() {
        check("3:AWSCURRENT 2:AWSPREVIOUS", "", &["2 AWSCURRENT", "3 AWSCURRENT"]);
        check("3:AWSCURRENT 2:AWSPREVIOUS", "2:AWSCURRENT", &["3 AWSCURRENT"]);
        check("3:AWSCURRENT 2:AWSPREVIOUS", "3:AWSCURRENT 2:AWSPREVIOUS", &[]);
        check("4:AWSCURRENT 3:AWSPREVIOUS", "2:AWSCURRENT 1:AWSPREVIOUS", &["3 AWSCURRENT", "4 AWSCURRENT"]);
        // The previous version became the current one again.
        check("2:AWSCURRENT 3:AWSPREVIOUS", "3:AWSCURRENT 2:AWSPREVIOUS", &["AWSCURRENT 3>2"]);
        check("2:AWSCURRENT 3:AWSPREVIOUS", "1:AWSCURRENT 2:AWSPENDING", &["3 AWSCURRENT", "AWSCURRENT 3>2"]);
    }

    #[test]
    fn a_version_with_another_stage_never_is_current() {
        check("1:AWSCURRENT 2:AWSPENDING", "", &["1 AWSCURRENT", "2 AWSPENDING"]);
        check("1:AWSCURRENT,blue", "", &["1 AWSCURRENT", "blue >1"]);
        check("1:AWSCURRENT 2:AWSPENDING", "1:AWSCURRENT,AWSPENDING", &["2 AWSPENDING"]);
        check("1:AWSCURRENT,blue 2:AWSPREVIOUS", "1:AWSCURRENT 2:AWSPREVIOUS,blue", &["blue 2>1"]);
    }
}
