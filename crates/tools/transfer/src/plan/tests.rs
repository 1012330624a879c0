//! The planner as a whole: which side's change is followed, in which order, and what is named.

use super::*;
use crate::resource::{Content, Guard, History, Policy, Resource, Tier, ValueType, Version};
use crate::{Kind, Records};

const SOURCE_ARN: &str = "arn:aws:secretsmanager:eu-west-1:111122223333:secret:a-AbCdEf";
const COPY_ARN: &str = "arn:aws:secretsmanager:us-east-1:444455556666:secret:a-GhIjKl";

/// Returns versions of a parameter with these values, the first with this number.
pub fn numbered(first: u64, values: &str) -> Vec<Version> {
    let version = |(value, number): (char, u64)| Version {
        id: number.to_string(),
        content: Some(Content { value: value.to_string(), ..Content::default() }),
        ..Version::default()
    };
    values.chars().zip(first..).map(version).collect()
}

/// Reads `1:AWSCURRENT,blue 2:`. A higher id is a later version.
pub fn staged(text: &str) -> Vec<Version> {
    let version = |text: &str| {
        let (id, stages) = text.split_once(':').expect("an id and stages");
        let labels = stages.split_terminator(',').map(str::to_owned).collect();
        Version { id: id.to_owned(), labels, created: id.parse().ok(), content: Some(Content::default()) }
    };
    text.split_whitespace().map(version).collect()
}

/// `tag` is the value of its one tag, and `policy` the Sid of a policy that names `arn`. Each is absent if it is empty.
fn secret(arn: &str, versions: &str, tag: &str, policy: &str) -> Resource {
    let document = format!(r#"{{"Sid": "{policy}", "Resource": "{arn}"}}"#);
    Resource {
        arn: Some(arn.to_owned()),
        versions: staged(versions),
        tags: Guard::Known((!tag.is_empty()).then(|| ("team".to_owned(), tag.to_owned())).into_iter().collect()),
        policies: Guard::Known((!policy.is_empty()).then_some(Policy { document, handle: None }).into_iter().collect()),
        ..Resource::new(Kind::Secret, "a", History::Staged)
    }
}

fn parameter(values: &str, label: &str) -> Resource {
    let mut versions = numbered(1, values);
    versions[0].labels.extend((!label.is_empty()).then(|| label.to_owned()));
    Resource { versions, tags: Guard::Known([].into()), ..Resource::new(Kind::Parameter, "/a", History::Numbered) }
}

fn mode(differences: Differences) -> Mode {
    Mode {
        differences,
        key: None,
        home: Home { account: Some("444455556666".to_owned()), ..Home::in_region("us-east-1") },
    }
}

fn records_after(source: &Resource) -> Records {
    plan(source, None, &Records::new(), &mode(Differences::Reject)).unwrap().record.into_iter().collect()
}

/// Returns the name of a write's member in WriteValues.
fn member(write: &Write) -> String {
    item_json(write.request.item()).as_object().unwrap().keys().next().unwrap().clone()
}

/// Returns the operations, or the conflict.
fn outcome(source: &Resource, copy: Option<&Resource>, records: &Records, differences: Differences) -> String {
    match plan(source, copy, records, &mode(differences)) {
        Ok(plan) => plan.writes.iter().map(member).collect::<Vec<_>>().join(" "),
        Err(conflict) => conflict.to_string(),
    }
}

#[test]
fn a_record_tells_which_side_has_changed() {
    const BOTH: &str = "2:AWSCURRENT 1:AWSPREVIOUS";
    const BACK: &str = "1:AWSCURRENT 2:AWSPREVIOUS";
    const NEWER: &str = "3:AWSCURRENT 2:AWSPREVIOUS 1:";
    let records = records_after(&secret(SOURCE_ARN, BOTH, "x", "x"));
    let policy = "has another resource policy here, or none";
    let tag = "has another value of the tag \"team\" here";
    let no_tag = "lacks the tag \"team\" here";
    let either = "was rolled back, here or in the source";

    for (source, copy, with_record, without) in [
        ([BOTH, "x", "x"], [BOTH, "x", "x"], "", ""),
        // The source has changed.
        ([BOTH, "y", "x"], [BOTH, "x", "x"], "TagResource", tag),
        ([BOTH, "x", "y"], [BOTH, "x", "x"], "PutSecretPolicy", policy),
        ([BACK, "x", "x"], [BOTH, "x", "x"], "UpdateSecretVersionStage", either),
        ([NEWER, "x", "x"], [BOTH, "x", "x"], "PutSecretValue", "PutSecretValue"),
        ([BOTH, "", ""], [BOTH, "x", "x"], "", ""),
        // The copy has changed, and the source has a newer version.
        ([NEWER, "x", "x"], [BOTH, "y", "x"], tag, tag),
        ([NEWER, "x", "x"], [BOTH, "", "x"], no_tag, no_tag),
        ([NEWER, "x", "x"], [BOTH, "x", "y"], policy, policy),
        ([NEWER, "x", "x"], [BOTH, "x", ""], policy, policy),
        ([NEWER, "x", "x"], [BACK, "x", "x"], "was rolled back here", either),
        ([NEWER, "x", "x"], ["9:AWSCURRENT 2:AWSPREVIOUS", "x", "x"], "was changed here", "was changed here"),
        // An import has stopped between two versions.
        (["4:AWSCURRENT 3:AWSPREVIOUS", "x", "x"], [NEWER, "x", "x"], "PutSecretValue", "PutSecretValue"),
    ] {
        let case = format!("{source:?} {copy:?}");
        let source = secret(SOURCE_ARN, source[0], source[1], source[2]);
        let copy = secret(COPY_ARN, copy[0], copy[1], copy[2]);
        assert_eq!(outcome(&source, Some(&copy), &records, Differences::Reject), with_record, "{case}");
        assert_eq!(outcome(&source, Some(&copy), &Records::new(), Differences::Reject), without, "{case}");
        assert!(plan(&source, Some(&copy), &records, &mode(Differences::Overwrite)).is_ok(), "{case}");
    }
}

#[test]
fn a_new_value_conflicts_with_a_guard_that_may_be_a_leftover() {
    const NEWER: &str = "2:AWSCURRENT 1:AWSPREVIOUS";
    let bare = secret(SOURCE_ARN, "1:AWSCURRENT", "", "");
    let changed = secret(SOURCE_ARN, NEWER, "", "");

    for (tag, policy, guard) in [("x", "", "tag \"team\""), ("", "x", "resource policy")] {
        let copy = secret(COPY_ARN, "1:AWSCURRENT", tag, policy);
        let rebuilt_from = |records: &Records| -> Records {
            plan(&bare, Some(&copy), records, &mode(Differences::Reject)).unwrap().record.into_iter().collect()
        };
        let imported = records_after(&secret(SOURCE_ARN, "1:AWSCURRENT", tag, policy));
        let outdated = records_after(&secret(SOURCE_ARN, "0:AWSCURRENT", "", ""));
        let conflict = format!("has a new value in the source, which lacks the {guard} that it has here");

        for records in [Records::new(), rebuilt_from(&Records::new()), rebuilt_from(&imported), imported, outdated] {
            assert_eq!(outcome(&changed, Some(&copy), &records, Differences::Reject), conflict);
            let overwritten = plan(&changed, Some(&copy), &records, &mode(Differences::Overwrite)).unwrap();
            assert_eq!(overwritten.summary(), "1 version");
            assert!(matches!(&overwritten.notes[..], [note] if note.to_string().contains(guard)));
        }

        for added_here in [records_after(&bare), rebuilt_from(&records_after(&bare))] {
            let copied = plan(&changed, Some(&copy), &added_here, &mode(Differences::Reject)).unwrap();
            assert_eq!((copied.versions(), copied.notes.len()), (1, 1));
        }
    }
}

#[test]
fn a_guard_that_an_existing_copy_gets_is_named() {
    let copy = secret(COPY_ARN, "1:AWSCURRENT", "", "");
    for (tag, policy, guard) in [("x", "", "tag \"team\""), ("", "x", "resource policy")] {
        let source = secret(SOURCE_ARN, "1:AWSCURRENT", tag, policy);
        let notes = |copy| plan(&source, copy, &Records::new(), &mode(Differences::Overwrite)).unwrap().notes;
        assert!(matches!(&notes(Some(&copy))[..], [note] if note.to_string().contains(&format!("gets the {guard}"))));
        assert_eq!(notes(None), []);
    }
}

#[test]
fn only_a_mirror_writes_its_tag() {
    let tags = Guard::Known([("lockstep:mirror".to_owned(), "true".to_owned())].into());
    let source = Resource { tags, ..parameter("a", "") };
    let planned = |differences| plan(&source, None, &Records::new(), &mode(differences)).unwrap();
    assert_eq!(planned(Differences::Revert).tags, 1);

    let imported = planned(Differences::Overwrite);
    assert_eq!(imported.tags, 0);
    assert!(imported.notes[0].to_string().contains("\"lockstep:mirror\" is not carried"));
}

#[test]
fn a_record_keeps_what_was_deleted_here() {
    let records = records_after(&parameter("a", "prod"));
    let source = parameter("ab", "prod");
    let check = |copy: Option<&Resource>| outcome(&source, copy, &records, Differences::Reject);
    assert_eq!(check(None), "was deleted here");
    assert_eq!(check(Some(&parameter("a", ""))), "has the label \"prod\" on another version here, or on none");
    assert_eq!(check(Some(&parameter("a", "prod"))), "PutParameter");
}

#[test]
fn guards_come_first_and_their_removals_last() {
    let none = Records::new();
    let source = secret(SOURCE_ARN, "2:AWSCURRENT", "x", "x");
    assert_eq!(outcome(&source, None, &none, Differences::Reject), "CreateSecret PutSecretPolicy PutSecretValue");

    let bare = secret(COPY_ARN, "1:AWSCURRENT", "", "");
    assert_eq!(outcome(&source, Some(&bare), &none, Differences::Revert), "TagResource PutSecretPolicy PutSecretValue");

    let open = secret(SOURCE_ARN, "2:AWSCURRENT", "", "");
    let guarded = Resource { is_deleted: true, ..secret(COPY_ARN, "1:AWSCURRENT,blue", "x", "x") };
    let expected = "RestoreSecret UpdateSecretVersionStage PutSecretValue UntagResource DeleteSecretPolicy";
    assert_eq!(outcome(&open, Some(&guarded), &none, Differences::Revert), expected);
    assert_eq!(outcome(&open, Some(&guarded), &none, Differences::Overwrite), "RestoreSecret PutSecretValue");

    let labelled = parameter("a", "old");
    assert_eq!(
        outcome(&parameter("ab", ""), Some(&labelled), &none, Differences::Revert),
        "UnlabelParameterVersion PutParameter"
    );
}

#[test]
fn only_a_condition_on_its_own_arn_waits_for_the_secret() {
    let policy_write = |document: String| {
        let mut source = secret(SOURCE_ARN, "1:AWSCURRENT", "", "");
        source.policies = Guard::Known(vec![Policy { document, handle: None }]);
        plan(&source, None, &Records::new(), &mode(Differences::Reject)).unwrap().writes.remove(1)
    };
    let early = policy_write(format!(r#"{{"Resource": "{SOURCE_ARN}"}}"#));
    assert!(early.unresolved.is_none());
    assert_eq!(
        early.request.policy().unwrap(),
        r#"{"Resource": "arn:aws:secretsmanager:us-east-1:444455556666:secret:a-??????"}"#
    );

    let condition = |arn: &str| format!(r#"{{"StringEquals": {{"secretsmanager:SecretId": "{arn}"}}}}"#);
    let late = policy_write(condition(SOURCE_ARN));
    assert_eq!(late.resolved(COPY_ARN).unwrap().request.policy().unwrap(), condition(COPY_ARN));
}

#[test]
fn lost_encryption_is_named() {
    let mut source = parameter("ab", "");
    let mut copy = Resource { key: Guard::Known(Some("strict".to_owned())), ..parameter("a", "") };
    for side in [&mut source, &mut copy] {
        let first = side.versions[0].content.as_mut().unwrap();
        first.value_type = ValueType::SecureString;
        first.tier = Some(Tier::Standard);
    }

    let notes = plan(&source, Some(&copy), &Records::new(), &mode(Differences::Reject)).unwrap().notes;
    let expected = ["type SecureString", "own KMS key strict"]
        .map(|guard| format!("warning: parameter /a: the copy's {guard} is not carried over: it is removed"));
    assert_eq!(notes.iter().map(ToString::to_string).collect::<Vec<_>>(), expected);
}

#[test]
fn a_deny_that_names_the_sources_account_or_region_is_named() {
    for (statement, is_named) in [
        (r#""Effect": "Deny", "Principal": {"AWS": "arn:aws:iam::111122223333:user/bob"}"#, true),
        (r#""Effect": "Deny", "Condition": {"StringEquals": {"aws:RequestedRegion": "eu-west-1"}}"#, true),
        (r#""Effect": "Allow", "Principal": {"AWS": "111122223333"}"#, false),
        (r#""Effect": "Deny", "Principal": "*""#, false),
    ] {
        let document = format!(r#"{{"Statement": [{{{statement}, "Resource": "{SOURCE_ARN}"}}]}}"#);
        let policies = Guard::Known(vec![Policy { document, handle: None }]);
        let source = Resource { policies, ..secret(SOURCE_ARN, "1:AWSCURRENT", "", "") };
        let notes = plan(&source, None, &Records::new(), &mode(Differences::Reject)).unwrap().notes;
        let has_note = notes.iter().any(|note| note.to_string().contains("names the source's account or Region"));
        assert_eq!(has_note, is_named, "{statement}");
    }
}
