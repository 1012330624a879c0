//! Puts the writes of a parameter together.

use super::conflict::Conflict;
use super::numbered;
use super::planner::{Guards, Planner, Wanted};
use super::request::Request;
use super::write::{Delivery, Write};
use crate::limits::STANDARD_BYTES_MAX;
use crate::note::{Fate, GuardName};
use crate::resource::{Content, History, Tier, ValueType, Version};
use api::Condition;
use proto::ssm::v1::{ParameterTier, PutParameterRequest};

/// The server validates such a version after its response, so a later write of the same batch would not find it.
const IMAGE: &str = "aws:ec2:image";

pub(super) fn writes(
    planner: &mut Planner<'_>,
    wanted: &Wanted<'_>,
    mut guards: Guards,
) -> Result<Vec<Write>, Conflict> {
    // Each version has its own description.
    let Wanted { history, versions, description: _, parameter_policies } = *wanted;
    let current = planner.versions().last().and_then(|version| version.content.as_ref());
    let (new, labels) = match history {
        History::Numbered => numbered::compare(planner, versions)?,
        History::NotCarried | History::Staged | History::Vault { .. } => {
            let differs = versions.iter().flat_map(|version| &version.content).any(|new| !new.is_stored_as(current));
            (if differs || guards.key.is_moved { versions } else { &[] }, numbered::Labels::default())
        }
    };

    let mut puts = puts(planner, new, history, guards.key.named.as_deref());
    if let Some(Write { request: Request::PutParameter(last), .. }) = puts.last_mut() {
        last.policies = parameter_policies.map(str::to_owned);
    }
    if let Some(creation) = puts.first_mut().filter(|_| planner.present.is_none()) {
        guards.tags.add_to_creation(creation);
    }
    note_lost_encryption(planner, current, new, &guards);

    // Only an advanced parameter that is not under the default key takes a policy, so it may need its new version first.
    let takes_policy = current.is_some_and(|current| {
        current.tier == Some(Tier::Advanced) && (!is_encrypted(current) || guards.key.present.is_some())
    });
    let late_policy = guards.policy.put.take_if(|_| !takes_policy && !puts.is_empty());
    let has_image = new.iter().flat_map(|version| &version.content).any(is_image);
    if late_policy.is_some() {
        planner.plan.delivery = Delivery::Atomic;
    } else if has_image && puts.len() + labels.added.len() > 1 {
        planner.plan.delivery = Delivery::SingleCalls;
    }

    // Labels are removed first: PutParameter fails if it would have to delete a version with a label.
    let versions = labels.removed.into_iter().chain(puts).chain(labels.added).chain(late_policy).collect();
    Ok(guards.around(&planner.plan, versions))
}

/// Returns a write for each version. Each is conditional on the one before it.
fn puts(planner: &Planner<'_>, new: &[Version], history: History, key: Option<&str>) -> Vec<Write> {
    let newest = planner.versions().last();
    let mut previous = newest.and_then(|version| version.content.as_ref());
    let mut is_advanced = previous.is_some_and(|previous| previous.tier == Some(Tier::Advanced));
    let mut writes = Vec::new();

    let contents = new.iter().flat_map(|version| &version.content);
    for (content, previous_number) in contents.zip(newest.map_or(0, Version::number)..) {
        let Content { value, value_type, tier, data_type, allowed_pattern, description } = content;
        let size = if is_encrypted(content) { value.len() } else { value.chars().count() };
        is_advanced |= *tier == Some(Tier::Advanced) || size > STANDARD_BYTES_MAX;
        let tier = if is_advanced { Some(ParameterTier::Advanced) } else { tier.map(|_| ParameterTier::Standard) };
        let mut request = PutParameterRequest {
            name: Some(planner.plan.name.clone()),
            value: Some(value.clone()),
            r#type: Some(value_type.in_request().into()),
            key_id: key.filter(|_| is_encrypted(content)).map(str::to_owned),
            overwrite: previous.map(|_| true),
            tier: tier.map(Into::into),
            ..Default::default()
        };

        if history == History::Numbered {
            request.data_type.clone_from(data_type);
            request.description = replacing(description, previous.map(|previous| &previous.description));
            request.allowed_pattern = replacing(allowed_pattern, previous.map(|previous| &previous.allowed_pattern));
        } else if previous.is_none() {
            // The source's pattern is not carried: it restricts writers, and keeps no reader out.
            request.data_type.clone_from(data_type);
            request.description.clone_from(description);
        } else if !is_advanced {
            // Without a tier, the account's default could make the parameter advanced for good.
            request.set_tier(ParameterTier::IntelligentTiering);
        }

        // A creation fails by itself if the name is taken.
        let is_numbered = previous.is_some_and(|previous| writes.is_empty() || !is_image(previous));
        let condition = is_numbered.then(|| Condition::Version(previous_number.to_string()));
        writes.push(Write::new("version", request).when(condition));
        previous = Some(content);
    }
    writes
}

/// Returns the member of a request. A version inherits the text of the previous one, unless the request clears it.
fn replacing(new: &Option<String>, previous: Option<&Option<String>>) -> Option<String> {
    let is_inherited = previous.is_some_and(|previous| previous.as_ref().is_some_and(|text| !text.is_empty()));
    Some(new.clone().unwrap_or_default()).filter(|new| is_inherited || !new.is_empty())
}

/// Names the type and the key that the copy's next versions lose.
fn note_lost_encryption(planner: &mut Planner<'_>, current: Option<&Content>, new: &[Version], guards: &Guards) {
    if !current.is_some_and(is_encrypted) || new.is_empty() {
        return;
    }
    if new.iter().flat_map(|version| &version.content).all(is_encrypted) {
        return guards.key.note_replacement(planner);
    }

    planner.note(GuardName::Type, Fate::Removed);
    if guards.key.present.is_some() {
        planner.note(GuardName::Key(guards.key.present.clone()), Fate::Removed);
    }
}

fn is_encrypted(content: &Content) -> bool {
    content.value_type == ValueType::SecureString
}

fn is_image(content: &Content) -> bool {
    content.data_type.as_deref() == Some(IMAGE)
}
