//! Puts the writes of a secret together.

use super::conflict::{Conflict, Difference};
use super::planner::{Guards, Planner, Wanted, holder};
use super::request::Request;
use super::write::Write;
use super::{staged, vault};
use crate::record::digest;
use crate::resource::{CURRENT, Content, History, ValueType, Version};
use api::Condition;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use proto::secretsmanager::v1::{
    CreateSecretRequest, PutSecretValueRequest, RestoreSecretRequest, UpdateSecretRequest,
};

pub(super) fn writes(
    planner: &mut Planner<'_>,
    wanted: &Wanted<'_>,
    mut guards: Guards,
) -> Result<Vec<Write>, Conflict> {
    let Wanted { history, versions, description, parameter_policies: _ } = *wanted;
    let mut versions = match history {
        History::Staged => staged::writes(planner, versions)?,
        History::Vault { origin } => vault::writes(planner, versions, origin)?,
        History::NotCarried | History::Numbered => replace_current(planner, versions, guards.key.is_moved),
    };
    let description = description.filter(|description| !description.is_empty());
    let describing = if history == History::Staged { describe(planner, description)? } else { None };

    let name = Some(planner.plan.name.clone());
    let mut writes = Vec::new();
    if let Some(present) = planner.present {
        if present.is_deleted {
            writes.push(Write::new("secret", RestoreSecretRequest { secret_id: name.clone() }));
        }
        writes.extend(describing);
        if guards.key.is_moved {
            guards.key.note_replacement(planner);
            let request =
                UpdateSecretRequest { secret_id: name, kms_key_id: guards.key.named.clone(), ..Default::default() };
            writes.push(Write::new("key", request));
        }
    } else {
        let description = description.map(str::to_owned);
        let request =
            CreateSecretRequest { name, description, kms_key_id: guards.key.named.clone(), ..Default::default() };
        let mut creation = Write::new("secret", request);
        guards.tags.add_to_creation(&mut creation);
        // With its value, a creation needs no permission for PutSecretValue. But a policy has to come before the value.
        if history == History::NotCarried && guards.policy.put.is_none() {
            versions.drain(..).for_each(|version| add_value(&mut creation, version.request));
        }
        writes.push(creation);
    }

    writes.extend(guards.around(&planner.plan, versions));
    Ok(writes)
}

/// Returns the write of a version with this id, if `current` is still the id of the current one. Without `stages`, it becomes current.
pub(super) fn put(planner: &Planner<'_>, id: &str, content: &Content, stages: &[&str], current: Option<&str>) -> Write {
    // The other fields are those of parameters.
    let Content { value, value_type, tier: _, data_type: _, allowed_pattern: _, description: _ } = content;
    let mut request = PutSecretValueRequest {
        secret_id: Some(planner.plan.name.clone()),
        client_request_token: Some(id.to_owned()),
        version_stages: stages.iter().copied().map(str::to_owned).collect(),
        ..Default::default()
    };
    if *value_type == ValueType::Binary {
        let bytes = BASE64_STANDARD.decode(value).expect("a binary value was encoded when it was read");
        request.secret_binary = Some(bytes.into());
    } else {
        request.secret_string = Some(value.clone());
    }
    Write::new("version", request).when(Some(condition(current)))
}

pub(super) fn condition(current: Option<&str>) -> Condition {
    current.map_or(Condition::Absent, |id| Condition::Version(id.to_owned()))
}

/// The previous key still decrypts the versions that exist, so a move to another key also takes a new version.
fn replace_current(planner: &Planner<'_>, wanted: &[Version], is_key_moved: bool) -> Vec<Write> {
    let current = planner.versions().iter().find(|version| version.has(CURRENT));
    let stored = current.and_then(|version| version.content.as_ref());
    let contents = wanted.iter().flat_map(|version| &version.content);
    let new = contents.filter(|content| is_key_moved || !content.is_stored_as(stored));

    let current = holder(planner.versions(), CURRENT);
    new.map(|content| put(planner, &uuid::Uuid::new_v4().to_string(), content, &[], current)).collect()
}

/// Returns the write that gives a copy the description of its source, unless it has it.
fn describe(planner: &mut Planner<'_>, wanted: Option<&str>) -> Result<Option<Write>, Conflict> {
    planner.next.description = wanted.map(digest);
    let Some(copy) = planner.present else { return Ok(None) };
    let present = copy.description.as_deref().filter(|description| !description.is_empty());
    if present == wanted {
        return Ok(None);
    }

    // A description keeps no reader out, so it is replaced unless the record shows a change here.
    if planner.record.is_some_and(|record| record.description != present.map(digest)) {
        planner.check_overwrites(Difference::Description)?;
    }
    let secret_id = Some(planner.plan.name.clone());
    let description = Some(wanted.unwrap_or_default().to_owned());
    Ok(Some(Write::new("description", UpdateSecretRequest { secret_id, description, ..Default::default() })))
}

fn add_value(creation: &mut Write, put: Request) {
    let (Request::CreateSecret(request), Request::PutSecretValue(put)) = (&mut creation.request, put) else {
        unreachable!("only the version of a new secret is merged");
    };
    request.client_request_token = put.client_request_token;
    request.secret_string = put.secret_string;
    request.secret_binary = put.secret_binary;
    creation.parts.push("version");
}
