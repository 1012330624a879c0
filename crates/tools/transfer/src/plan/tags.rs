//! Decides on the tags of a copy. A Deny can depend on a tag, on its value, or on its absence.

use super::conflict::{Conflict, Difference};
use super::planner::Planner;
use super::request::Request;
use super::write::{Plan, Write};
use crate::Kind;
use crate::limits::TAGS_MAX;
use crate::note::{Fate, GuardName};
use crate::record::digest;
use crate::resource::{Guard, MIRROR_TAG_KEY, Tags};
use proto::secretsmanager::v1::{TagResourceRequest, UntagResourceRequest};
use proto::ssm::v1::{AddTagsToResourceRequest, RemoveTagsFromResourceRequest, ResourceTypeForTagging};

static NO_TAGS: Tags = Tags::new();
const PARAMETER: Option<i32> = Some(ResourceTypeForTagging::Parameter as i32);

#[derive(Default)]
pub(super) struct Changes {
    pub set: Tags,
    removed: Vec<String>,
    /// True if the new tags fit only after the removal.
    pub needs_room: bool,
}

pub(super) fn compare(planner: &mut Planner<'_>, wanted: &Guard<Tags>) -> Result<Changes, Conflict> {
    let present = planner.guard(|copy| &copy.tags, &NO_TAGS);

    // A mirror would take any other copy with its tag for its own, and delete it.
    let mut wanted = wanted.clone();
    if let Guard::Known(tags) = &mut wanted
        && !planner.reverts()
        && let Some(mark) = tags.remove(MIRROR_TAG_KEY)
        && present.and_then(|present| present.get(MIRROR_TAG_KEY)) != Some(&mark)
    {
        planner.note(GuardName::Tag(Some(MIRROR_TAG_KEY.to_owned())), Fate::NotCarried);
    }

    match (&wanted, present) {
        (Guard::Known(wanted), Some(present)) => return carry(planner, wanted, present),
        (Guard::Known(wanted), None) if !wanted.is_empty() => {
            planner.check_overwrites(Difference::Unseen("tags"))?;
            planner.note(GuardName::Tag(None), Fate::ReplacedUnseen);
            return Ok(Changes { set: wanted.clone(), ..Changes::default() });
        }
        (Guard::NotCarried(wanted), _) => {
            let present = present.unwrap_or(&NO_TAGS);
            for (key, _) in wanted.iter().filter(|(key, value)| present.get(*key) != Some(*value)) {
                planner.note(GuardName::Tag(Some(key.clone())), Fate::NotCarried);
            }
        }
        (Guard::CannotSee, _) => planner.note(GuardName::Tag(None), Fate::Unseen),
        (Guard::Known(_) | Guard::NotApplicable, _) => {}
    }
    Ok(Changes::default())
}

fn carry(planner: &mut Planner<'_>, wanted: &Tags, present: &Tags) -> Result<Changes, Conflict> {
    let recorded = planner.record.map_or(&NO_TAGS, |record| &record.tags);
    let mut changes = Changes::default();
    for (key, value) in wanted {
        planner.next.tags.insert(key.clone(), digest(value));
        if present.get(key) == Some(value) {
            continue;
        }

        let own = present.get(key).map(|value| digest(value));
        let difference = if own.is_some() { Difference::Tag(key.clone()) } else { Difference::MissingTag(key.clone()) };
        planner.check_guard(own.as_deref(), recorded.get(key).map(String::as_str), difference)?;
        if key != MIRROR_TAG_KEY || own.is_some() {
            planner.note_new_guard(GuardName::Tag(Some(key.clone())), own.is_some());
        }
        changes.set.insert(key.clone(), value.clone());
    }

    for key in present.keys().filter(|key| !wanted.contains_key(*key)) {
        let tag = GuardName::Tag(Some(key.clone()));
        if planner.reverts() {
            planner.note(tag, Fate::Removed);
            changes.removed.push(key.clone());
        } else if let Some(imported) = recorded.get(key) {
            // An import needs no permission to remove a tag.
            planner.keep_imported(tag);
            planner.next.tags.insert(key.clone(), imported.clone());
        } else if key != MIRROR_TAG_KEY {
            planner.keep_other(tag, Fate::OnlyHere);
        }
    }
    changes.needs_room = wanted.len() + changes.removed.len() > TAGS_MAX;
    Ok(changes)
}

impl Changes {
    /// Moves the tags into the write that creates the copy.
    pub fn add_to_creation(&mut self, creation: &mut Write) {
        if self.set.is_empty() {
            return;
        }
        let tags = std::mem::take(&mut self.set);
        match &mut creation.request {
            Request::PutParameter(request) => request.tags = list(&tags),
            Request::CreateSecret(request) => request.tags = list(&tags),
            other => unreachable!("{} creates no copy", other.operation()),
        }
        creation.parts.push("tag");
    }

    pub fn addition(&self, plan: &Plan) -> Option<Write> {
        let id = Some(plan.name.clone());
        let request: Request = match plan.kind {
            Kind::Parameter => {
                AddTagsToResourceRequest { resource_type: PARAMETER, resource_id: id, tags: list(&self.set) }.into()
            }
            Kind::Secret => TagResourceRequest { secret_id: id, tags: list(&self.set) }.into(),
        };
        (!self.set.is_empty()).then(|| Write::new("tag", request))
    }

    pub fn removal(&self, plan: &Plan) -> Option<Write> {
        let id = Some(plan.name.clone());
        let tag_keys = self.removed.clone();
        let request: Request = match plan.kind {
            Kind::Parameter => {
                RemoveTagsFromResourceRequest { resource_type: PARAMETER, resource_id: id, tag_keys }.into()
            }
            Kind::Secret => UntagResourceRequest { secret_id: id, tag_keys }.into(),
        };
        (!self.removed.is_empty()).then(|| Write::new("removed tag", request))
    }
}

fn list<Tag: From<(String, String)>>(tags: &Tags) -> Vec<Tag> {
    tags.clone().into_iter().map(Tag::from).collect()
}
