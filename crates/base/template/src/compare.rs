//! The difference between the desired and the current state of a resource.

use crate::Problem;
use crate::known::Attributes;
use crate::property::{Kind, canonical};
use crate::types::{Identity, Member, Rule};
use crate::wanted::{Desired, Goal, Wanted};
use serde_json::{Map, Value as Json};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

const REPLICA_KEEPS_KEY: &str =
    "the KmsKeyId of a replica cannot be changed. Remove its Region, and add it again in the next update";

/// The current state of a resource in the cluster. It may contain secrets, so it has no Debug.
#[derive(Clone, Default)]
pub struct Found {
    /// Attributes that only the cluster knows.
    pub attributes: Attributes,
    /// The members in their normal form. Tags, named policies and sets are objects.
    pub members: BTreeMap<&'static str, Json>,
}

/// The change that a resource needs.
#[derive(Debug)]
pub enum Change {
    /// It is up to date.
    Nothing,
    /// It does not exist. The edits contain its members.
    Create(Vec<Edit>),
    /// Some members differ.
    Update(Vec<Edit>),
}

/// The change of one member.
pub struct Edit {
    /// The member, such as `Description`.
    pub name: &'static str,
    /// The new value. `None` while it depends on a missing resource.
    pub value: Option<Json>,
    /// True if the value must not be displayed.
    pub is_secret: bool,
    /// New or changed entries, if the member is an object.
    pub added: Vec<(String, Json)>,
    /// Removed entries, if the member is an object.
    pub removed: Vec<String>,
}

impl fmt::Debug for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)?;
        self.added.iter().try_for_each(|(name, _)| write!(f, " +{name}"))?;
        self.removed.iter().try_for_each(|name| write!(f, " -{name}"))
    }
}

/// Compares a resource with its state in the cluster. Members that the template omits stay unchanged.
///
/// # Errors
/// If a member differs that cannot be changed, or that needs a secret which the cluster shows only once.
pub fn compare(wanted: &Wanted<'_>, found: Option<&Found>) -> Result<Change, Problem> {
    let mut edits: Vec<Edit> = Vec::new();
    for Desired { member, line, goal } in wanted.members.iter().filter(|desired| !wanted.is_name(desired.member)) {
        let others = wanted.added_by_others.get(member.name);
        let problem = |text: &str| Problem::new(*line, text).within(member.name).within(&wanted.resource.id);
        match (goal, found) {
            (Goal::Withheld, None) => {
                let text =
                    "the secret access key was shown once. Delete the access key, and the next run makes a new one";
                return Err(problem(text));
            }
            (Goal::Withheld, Some(_)) => {}
            (Goal::Later, Some(_)) if matches!(member.rule, Rule::Once | Rule::Fixed) => {}
            (Goal::Later, _) => edits.push(Edit::new(member.name, None)),
            (Goal::Value(value), None) => edits.push(edit(member, value, &Json::Null, None)),
            (Goal::Value(value), Some(found)) => {
                let live = found.members.get(member.name);
                let is_equal = live.is_some_and(|live| is_equal(member.kind, value, live));
                match member.rule {
                    Rule::Once => {}
                    Rule::Fixed if is_equal || live.is_none() => {}
                    Rule::Fixed => return Err(problem("this cannot be changed after the resource was created")),
                    Rule::Equal
                        if member.kind == Kind::Replicas && live.is_some_and(|live| has_other_key_id(value, live)) =>
                    {
                        return Err(problem(REPLICA_KEEPS_KEY));
                    }
                    Rule::Equal | Rule::Includes => {
                        let edit = edit(member, value, live.unwrap_or(&Json::Null), others);
                        let is_done = if member.kind.has_entries() { edit.is_empty() } else { is_equal };
                        if !is_done {
                            edits.push(edit);
                        }
                    }
                }
            }
        }
    }

    edits.iter_mut().for_each(|edit| edit.is_secret = wanted.secrets.contains(edit.name));
    Ok(match found {
        None => Change::Create(edits),
        Some(_) if edits.is_empty() => Change::Nothing,
        Some(_) => Change::Update(edits),
    })
}

/// Compares a resource of a managed stack with its state in the cluster, in the properties that have changed since [`Wanted::previous`]. It
/// removes only entries that the stack has added.
///
/// # Errors
/// If a member has changed that cannot be changed.
pub fn compare_versions(wanted: &Wanted<'_>, found: &Found) -> Result<Vec<Edit>, Problem> {
    wanted.check_known()?;
    let kind = wanted.resource.kind;
    let mut edits = Vec::new();
    for Desired { member, line, goal } in
        wanted.members.iter().filter(|desired| !kind.is_replaced_by(desired.member.name))
    {
        let is_changed = wanted.is_changed(member.name);
        let live = found.members.get(member.name);
        // Skip unchanged properties, except those of an attachment, which is written as a whole.
        if !is_changed && kind.identity() != Identity::Attachment {
            continue;
        }
        let Goal::Value(value) = goal else { continue };

        let mut edit = edit(member, value, live.unwrap_or(&Json::Null), None);
        // Remove only the entries that the previous template had, and not all that the cluster has in addition.
        let may_exist =
            |name: &&String| member.rule == Rule::Includes || live.is_some_and(|live| live.get(*name).is_some());
        let previous = wanted.previous.entries(member.name).filter(|_| member.kind.has_entries());
        edit.removed = previous.filter(|name| value.get(*name).is_none()).filter(may_exist).cloned().collect();

        let is_same = live.map_or(value.is_null(), |live| is_equal(member.kind, value, live));
        let is_needed = match member.rule {
            Rule::Fixed if is_same || live.is_none() => false,
            Rule::Fixed => {
                let text = "this cannot be changed after the resource was created";
                return Err(Problem::new(*line, text).within(member.name).within(&wanted.resource.id));
            }
            Rule::Once => is_changed && !is_same,
            _ if member.kind.has_entries() => !edit.is_empty(),
            // `is_same` only says that the cluster has all wanted parts. It may also have some that were removed.
            _ if matches!(member.kind, Kind::RotationRules | Kind::Object(_) | Kind::List(_)) => is_changed || !is_same,
            _ => !is_same,
        };
        if is_needed {
            edits.push(Edit { is_secret: wanted.secrets.contains(member.name), ..edit });
        }
    }
    Ok(edits)
}

/// Rejects the changes of a managed stack that a comparison with the cluster would not notice.
///
/// # Errors
/// If the material of a key or the key of a replica changes.
pub fn check_changeable(wanted: &Wanted<'_>, found: &Found) -> Result<(), Problem> {
    let line = wanted.resource.line;
    if wanted.is_changed("KeyMaterial")
        && found.members.contains_key("KeyMaterial")
        && !wanted.previous.is_in_doubt("KeyMaterial")
    {
        return Err(Problem::new(line, "the material of a key cannot be changed").within("KeyMaterial"));
    }

    for (region, key) in wanted.value("ReplicaRegions").and_then(Json::as_object).into_iter().flatten() {
        let previous = wanted.previous.members.get("ReplicaRegions").and_then(|replicas| replicas.get(region));
        if previous.is_some_and(|previous| key_id(previous) != key_id(key)) {
            return Err(Problem::new(line, REPLICA_KEEPS_KEY).within("ReplicaRegions"));
        }
    }
    Ok(())
}

/// True if a replica has another key than the wanted one. An alias and a key id cannot be compared, so they count as
/// equal, unless the replica has the default key.
fn has_other_key_id(wanted: &Json, live: &Json) -> bool {
    let mut keys =
        wanted.as_object().into_iter().flatten().filter_map(|(region, key)| key_id(key).zip(key_id(&live[region])));
    keys.any(|(key, other)| match (key.split_once("alias/"), other.split_once("alias/")) {
        (Some((_, alias)), Some((_, other))) => alias != other,
        (None, None) => key != other,
        (None, Some((_, other))) => other == "aws/secretsmanager",
        (Some(_), None) => false,
    })
}

impl Edit {
    fn new(name: &'static str, value: Option<Json>) -> Self {
        Self { name, value, is_secret: false, added: vec![], removed: vec![] }
    }

    fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty()
    }
}

/// Returns the edit from `live` to `value`. The entries in `others` belong to other resources, and are not removed.
fn edit(member: &Member, value: &Json, live: &Json, others: Option<&BTreeSet<String>>) -> Edit {
    let kind = member.kind;
    let rule = member.rule;
    let mut edit = Edit::new(member.name, Some(value.clone()));
    if kind.has_entries() {
        let none = Map::new();
        let new = value.as_object().unwrap_or(&none);
        let old = live.as_object().unwrap_or(&none);
        let differs =
            |(name, value): &(&String, &Json)| !old.get(*name).is_some_and(|live| is_equal(kind, value, live));
        edit.added = new.iter().filter(differs).map(|(name, value)| (name.clone(), value.clone())).collect();
        let is_surplus =
            |name: &&String| !new.contains_key(*name) && !others.is_some_and(|others| others.contains(*name));
        if rule != Rule::Includes {
            edit.removed = old.keys().filter(is_surplus).cloned().collect();
        }
    }
    edit
}

/// True if two policies are equivalent, regardless of notation.
pub fn is_same_policy(one: &Json, other: &Json) -> bool {
    canonical(one) == canonical(other)
}

/// Compares two values or entries of a member.
fn is_equal(kind: Kind, one: &Json, other: &Json) -> bool {
    match kind {
        Kind::Policy | Kind::NamedPolicies => is_same_policy(one, other),
        Kind::KeyId => key_id(one) == key_id(other),
        Kind::RotationRules | Kind::Object(_) | Kind::List(_) => is_subset(one, other),
        Kind::Decimal => one.as_f64() == other.as_f64(),
        // Only the Region counts. A change of a replica's key is rejected separately.
        Kind::Replicas => true,
        _ => one == other,
    }
}

/// True if `live` has everything that is wanted. The cluster adds defaults, and members that follow from the given ones.
fn is_subset(wanted: &Json, live: &Json) -> bool {
    match (wanted, live) {
        (Json::Object(members), _) => members.iter().all(|(name, value)| is_subset(value, &live[name])),
        (Json::Array(list), Json::Array(live)) => {
            list.len() == live.len() && list.iter().zip(live).all(|(wanted, live)| is_subset(wanted, live))
        }
        _ => wanted == live,
    }
}

/// The key id in a key's ARN, or the text itself.
fn key_id(value: &Json) -> Option<&str> {
    let text = value.as_str()?;
    Some(text.split_once(":key/").map_or(text, |(_, id)| id))
}
