//! Compares the history of a parameter with that of its copy.
//!
//! AWS keeps the last 100 versions and numbers them itself. The copy gets the same numbers, unless the source has forgotten its first
//! versions.

use super::conflict::{Conflict, Difference};
use super::planner::{Planner, holder};
use super::write::Write;
use crate::record::Record;
use crate::resource::{Content, Version};
use proto::ssm::v1::{LabelParameterVersionRequest, UnlabelParameterVersionRequest};

#[derive(Default)]
pub(super) struct Labels {
    pub removed: Vec<Write>,
    pub added: Vec<Write>,
}

/// How far a copy has come.
#[derive(Debug, PartialEq)]
struct Progress {
    /// How many of the copy's last versions equal the source's versions just before `new`.
    common: usize,
    /// The index, in the source's history, of the first version that has to be copied.
    new: usize,
}

/// Returns the versions that the copy lacks, and the writes of its labels.
pub(super) fn compare<'s>(
    planner: &mut Planner<'_>,
    source: &'s [Version],
) -> Result<(&'s [Version], Labels), Conflict> {
    let copy = planner.versions();
    let newest_number = copy.last().map_or(0, Version::number);
    // Numbers only rise, so this is another parameter than the one that was imported.
    let recorded_number = planner.record.and_then(|record| record.version.as_ref()?.parse::<u64>().ok());
    if recorded_number.is_some_and(|recorded| newest_number < recorded) {
        planner.check_overwrites(Difference::Value)?;
    }

    let found = by_history(source, copy).or_else(|| by_record(source, copy, planner.record?));
    if found.is_none() {
        planner.check_overwrites(Difference::Value)?;
    }
    let Progress { common, new } = found.unwrap_or_else(|| overwritten(source, copy));

    // Each of these versions of the source has a counterpart in the copy, or gets one.
    let numbers = copy[copy.len() - common..].iter().map(Version::number).chain(newest_number + 1..);
    let mut labels = Labels::default();
    planner.keep_labels();
    for (version, number) in source[new - common..].iter().zip(numbers) {
        labels.added.extend(add_labels(planner, version, number)?);
        planner.next.version = Some(number.to_string());
        planner.next.source_version = Some(version.id.clone());
    }

    if planner.reverts() {
        labels.removed = copy.iter().filter_map(|version| remove_labels(planner, version, source)).collect();
    }
    Ok((&source[new..], labels))
}

/// Finds the longest suffix of the copy's history that is a prefix of the source's. `None` if the histories have diverged.
fn by_history(source: &[Version], copy: &[Version]) -> Option<Progress> {
    let overlaps = |count: &usize| source.iter().zip(&copy[copy.len() - count..]).all(is_same);
    let common = (0..=source.len().min(copy.len())).rev().find(overlaps).unwrap_or_default();

    // The copy may have further, older versions only if the source has dropped its first ones.
    let is_complete = source.first().is_none_or(|first| first.number() == 1);
    (common == copy.len() || (common > 0 && !is_complete)).then_some(Progress { common, new: common })
}

/// Goes on from the versions that the last import has made equal, such as by --overwrite. `None` if the copy has changed since.
fn by_record(source: &[Version], copy: &[Version], record: &Record) -> Option<Progress> {
    let position = |versions: &[Version], id: &Option<String>| {
        versions.iter().position(|version| Some(&version.id) == id.as_ref())
    };
    let since = &copy[position(copy, &record.version)?..];
    let start = position(source, &record.source_version)?;

    let new = start + since.len();
    source.get(start..new)?.iter().zip(since).all(is_same).then_some(Progress { common: since.len(), new })
}

/// Overwriting appends only the source's newest version, unless the copy ends with it.
fn overwritten(source: &[Version], copy: &[Version]) -> Progress {
    if source.last().zip(copy.last()).is_some_and(is_same) {
        return Progress { common: 1, new: source.len() };
    }
    Progress { common: 0, new: source.len().saturating_sub(1) }
}

fn is_same((source, copy): (&Version, &Version)) -> bool {
    let (Some(source), Some(copy)) = (&source.content, &copy.content) else { return false };
    // A copy can be advanced although its source is not.
    let Content { value, value_type, tier: _, data_type, allowed_pattern, description } = source;
    let texts =
        [(data_type, &copy.data_type), (allowed_pattern, &copy.allowed_pattern), (description, &copy.description)];

    let is_equal = |(one, other): (&Option<String>, &Option<String>)| {
        one.as_deref().unwrap_or_default() == other.as_deref().unwrap_or_default()
    };
    *value == copy.value && *value_type == copy.value_type && texts.into_iter().all(is_equal)
}

/// Returns the write that gives the copy's version `number` the labels of the source's `version`, unless it has them.
fn add_labels(planner: &mut Planner<'_>, version: &Version, number: u64) -> Result<Option<Write>, Conflict> {
    let target = number.to_string();
    let mut missing = Vec::new();
    for label in &version.labels {
        let holder = holder(planner.versions(), label);
        planner.check_label(label, holder, &target)?;
        if holder != Some(target.as_str()) {
            missing.push(label.clone());
        }
    }

    let name = Some(planner.plan.name.clone());
    let request = LabelParameterVersionRequest { name, parameter_version: Some(number.cast_signed()), labels: missing };
    Ok((!request.labels.is_empty()).then(|| Write::new("label", request)))
}

/// Returns the write that removes the labels of the copy's `version` that no version of the source has.
fn remove_labels(planner: &Planner<'_>, version: &Version, source: &[Version]) -> Option<Write> {
    let request = UnlabelParameterVersionRequest {
        name: Some(planner.plan.name.clone()),
        parameter_version: Some(version.number().cast_signed()),
        labels: version.labels.iter().filter(|label| holder(source, label).is_none()).cloned().collect(),
    };
    (!request.labels.is_empty()).then(|| Write::new("removed label", request))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::tests::numbered as versions;

    #[test]
    fn a_copy_goes_on_where_it_ended() {
        for (first, source, copy, common) in [
            (1, "abc", "", Some(0)),
            (1, "abc", "a", Some(1)),
            (1, "abc", "abc", Some(3)),
            (1, "aaa", "aa", Some(2)),
            // The source has forgotten its first version.
            (2, "bcd", "abc", Some(2)),
            (2, "bcd", "abcd", Some(3)),
            // The copy was changed.
            (1, "ab", "abx", None),
            (1, "ab", "aba", None),
            (1, "ab", "x", None),
            (9, "ab", "x", None),
        ] {
            let expected = common.map(|common| Progress { common, new: common });
            assert_eq!(by_history(&versions(first, source), &versions(1, copy)), expected, "{source} {copy}");
        }
    }

    #[test]
    fn a_copy_is_overwritten_once() {
        // The source was deleted and created again, or the copy was changed.
        for (source, copy, expected) in [("n", "abn", (1, 1)), ("ab", "abxb", (1, 2)), ("ab", "abx", (0, 1))] {
            let Progress { common, new } = overwritten(&versions(1, source), &versions(1, copy));
            assert_eq!((common, new), expected, "{source} {copy}");
        }
    }

    #[test]
    fn a_record_continues_an_overwritten_copy() {
        let record = Record { version: Some("4".into()), source_version: Some("2".into()), ..Record::default() };
        for (source, copy, expected) in [
            ("ab", "abxb", Some((1, 2))),
            ("abcd", "abxb", Some((1, 2))),
            ("abcd", "abxbc", Some((2, 3))),
            ("abcd", "abxby", None),
            ("ab", "abxbb", None),
            ("abcd", "abxy", None),
        ] {
            let found = by_record(&versions(1, source), &versions(1, copy), &record);
            assert_eq!(found.map(|Progress { common, new }| (common, new)), expected, "{source} {copy}");
        }
    }
}
