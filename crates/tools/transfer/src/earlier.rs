//! Plans the writes that store earlier values of parameters again, for the rollback of one name and of a folder.
//!
//! The new version must open neither the earlier value nor the following ones. Only a node knows the keys of the ciphertexts, so it
//! selects the key, by RollBackParameter. For any other server, the names of the keys have to decide.

use crate::describe::Reader;
use crate::execute::Destination;
use crate::note::{Fate, GuardName};
use crate::plan::{Differences, Home, Mode, Plan, Request, is_same_key, plan};
use crate::resource::{Content, History, Resource, ValueType, Version, customer_key};
use crate::{Error, Failure, Kind, Records};
use api::{Api, CallError};
use proto::ssm::v1::{GetParameterHistoryRequest, GetParameterHistoryResponse, ParameterType};

/// An earlier value that is to become the current one. It has no Debug.
pub struct Earlier {
    /// The full name of the parameter.
    pub name: String,
    /// In plaintext.
    pub value: String,
    /// The version that has the value.
    pub restored: VersionType,
    /// The version that the write expects to replace.
    pub current: VersionType,
}

/// A version of a parameter, with its type.
#[derive(Debug, Clone, Copy)]
pub struct VersionType {
    /// From 1.
    pub number: u64,
    /// True for a SecureString.
    pub is_encrypted: bool,
}

/// Why the value of the version with this number stays in the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Exposure {
    /// The parameter is no longer a SecureString.
    #[error("version {0} is a SecureString, and would be stored unencrypted")]
    Plaintext(u64),
    /// Each of the two keys may deny a reader whom the other admits.
    #[error("version {0} has another customer managed key than the current version")]
    OtherKey(u64),
}

/// Returns a plan for each value, in their order. It has one write, and its notes name a key that could not be compared.
///
/// # Errors
/// If the server does not respond, or throttles the caller.
pub async fn plans(api: &dyn Api, values: &[Earlier]) -> Result<Vec<Result<Plan, Exposure>>, CallError> {
    let mut planned: Vec<_> = values.iter().map(|earlier| plan_write(api, earlier)).collect();
    let (encrypted, mut results): (Vec<&Earlier>, Vec<&mut Result<Plan, Exposure>>) =
        values.iter().zip(&mut planned).filter(|(earlier, plan)| earlier.restored.is_encrypted && plan.is_ok()).unzip();
    if encrypted.is_empty() {
        return Ok(planned);
    }

    let tried: Vec<&Plan> = results.iter().filter_map(|result| result.as_ref().ok()).collect();
    if let Some(failures) = try_at_node(api, &tried).await? {
        for ((earlier, result), failure) in encrypted.iter().zip(results).zip(failures) {
            let (Some(failure), Ok(plan)) = (failure, &mut *result) else { continue };
            if failure.cause.is("KeyConflict") {
                *result = Err(Exposure::OtherKey(earlier.restored.number));
            } else {
                // The real write gets this error, too. A dry run does not show it, and must not vouch for the keys.
                plan.note(GuardName::Key(None), Fate::NotCompared);
            }
        }
        return Ok(planned);
    }

    let read =
        |earlier: &&Earlier| GetParameterHistoryRequest { name: Some(earlier.name.clone()), ..Default::default() };
    for (earlier, result) in encrypted.iter().zip(&mut results) {
        let history = Reader::of_cluster(api).read(&[read(earlier)]).await.remove(0);
        let history = match history {
            Err(cause) if cause.is("AccessDenied") => GetParameterHistoryResponse::default(),
            history => history?,
        };
        let Ok(plan) = &mut **result else { continue };
        if let Err(exposure) = select_key_by_name(plan, earlier, &history) {
            **result = Err(exposure);
        }
    }
    Ok(planned)
}

/// Makes the write of one such plan, and returns the new version.
///
/// # Errors
/// [`Error::Call`], [`Error::Rejected`], [`Error::Unconfirmed`]. A server without conditional writes rejects it.
pub async fn store(api: &dyn Api, plan: &Plan) -> Result<i64, Error> {
    let write = &plan.writes[0];
    let version = match &write.request {
        Request::PutParameter(request) if write.restored_version.is_none() => {
            api::call_if(api, request, write.condition.as_ref()).await.map_err(Error::Call)?.version
        }
        _ => Destination::atomic(api).write_once(&[plan]).await?.results[0].version,
    };
    api::required(version, "Version").map_err(Error::Unconfirmed)
}

/// Plans a write that keeps the parameter's type, tier and other settings.
fn plan_write(api: &dyn Api, Earlier { name, value, restored, current }: &Earlier) -> Result<Plan, Exposure> {
    if restored.is_encrypted && !current.is_encrypted {
        return Err(Exposure::Plaintext(restored.number));
    }

    let value_type = if current.is_encrypted { ValueType::SecureString } else { ValueType::String };
    let resource = |id: String, value: &str| {
        let content = Some(Content { value: value.to_owned(), value_type, ..Content::default() });
        let versions = vec![Version { id, content, ..Version::default() }];
        Resource { versions, ..Resource::new(Kind::Parameter, name, History::NotCarried) }
    };
    // No parameter is empty, so the value counts as a change.
    let present = resource(current.number.to_string(), "");
    let mode = Mode { differences: Differences::Overwrite, key: None, home: Home::in_region(api.region()) };
    let mut plan = plan(&resource(String::new(), value), Some(&present), &Records::new(), &mode)
        .expect("a source without guards has no conflict with a parameter that it overwrites");

    plan.writes[0].restored_version = restored.is_encrypted.then_some(restored.number);
    put_of(&mut plan).r#type = None;
    Ok(plan)
}

/// Returns the error of each plan in a dry run. `None` if the server has no RollBackParameter.
async fn try_at_node(api: &dyn Api, plans: &[&Plan]) -> Result<Option<Vec<Option<Failure>>>, CallError> {
    let destination = Destination::connect(api).await?;
    if !destination.has_batches() {
        return Ok(None);
    }
    // A node of version 0.4.0 finds no operation in such a write.
    match destination.try_once(&plans[..1]).await {
        Err(cause) if cause.is("Validation") && cause.to_string().contains("exactly one operation") => return Ok(None),
        tried => tried?,
    };
    destination.dry_run(plans).await.map(Some)
}

/// Turns the write into a PutParameter. `history` is empty if the caller may not read it.
fn select_key_by_name(
    plan: &mut Plan,
    earlier: &Earlier,
    history: &GetParameterHistoryResponse,
) -> Result<(), Exposure> {
    plan.writes[0].restored_version = None;
    let key_of = |version: VersionType| {
        let entry = history.parameters.iter().find(|entry| entry.version == Some(version.number.cast_signed()));
        entry.map(|entry| customer_key(entry.key_id.clone()))
    };
    let (Some(restored_key), Some(current_key)) = (key_of(earlier.restored), key_of(earlier.current)) else {
        plan.note(GuardName::Key(None), Fate::NotCompared);
        return Ok(());
    };
    let Some(restored_key) = restored_key else { return Ok(()) };

    match current_key {
        None => {
            let put = put_of(plan);
            put.set_type(ParameterType::SecureString);
            put.key_id = Some(restored_key.clone());
        }
        Some(current_key) if current_key == restored_key || is_same_key(&current_key, &restored_key) => {}
        Some(_) => return Err(Exposure::OtherKey(earlier.restored.number)),
    }
    if restored_key.contains("alias/") {
        plan.note(GuardName::Key(Some(restored_key)), Fate::Aliased);
    }
    Ok(())
}

fn put_of(plan: &mut Plan) -> &mut proto::ssm::v1::PutParameterRequest {
    let Request::PutParameter(request) = &mut plan.writes[0].request else { unreachable!("the plan stores a version") };
    request
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kit::Mock;
    use crate::plan::item_json;
    use futures::FutureExt as _;
    use serde_json::json;

    /// Plans a rollback from version 2 to 1, with the errors of a node of version 0.4.0. Without keys, the history is denied. Returns
    /// the key that the write names and its notes, or the exposure.
    fn by_names(keys: Option<[&str; 2]>) -> String {
        let node = Mock::new(|request: api::Request<'_>| match (request.operation, keys) {
            ("WriteValues", _) if request.body.get("Writes").is_none() => Ok(json!({"Results": []})),
            ("WriteValues", _) => Err(api::rejected("ValidationException", "Write 1 must name exactly one operation.")),
            (_, None) => Ok(json!({"Results": [{"Error": {"Code": "AccessDeniedException", "Message": "no"}}]})),
            (_, Some([first, second])) => {
                let versions = json!([{"Version": 1, "KeyId": first}, {"Version": 2, "KeyId": second}]);
                Ok(json!({"Results": [{"GetParameterHistory": {"Parameters": versions}}]}))
            }
        });
        let [restored, current] = [1, 2].map(|number| VersionType { number, is_encrypted: true });
        let earlier = Earlier { name: "/a".to_owned(), value: "v".to_owned(), restored, current };

        match plans(&node, &[earlier]).now_or_never().unwrap().unwrap().remove(0) {
            Ok(plan) => {
                let write = item_json(plan.writes[0].item());
                assert_eq!((&write["PutParameter"]["Value"], &write["IfMatch"]), (&json!("v"), &json!("2")));
                format!(
                    "{}, {} notes",
                    write["PutParameter"]["KeyId"].as_str().unwrap_or("inherited"),
                    plan.notes.len()
                )
            }
            Err(exposure) => format!("{exposure:?}"),
        }
    }

    #[test]
    fn an_older_node_gets_the_key_by_its_name() {
        for (keys, expected) in [
            (Some(["alias/aws/ssm", "strict"]), "inherited, 0 notes"),
            (Some(["strict", "alias/aws/ssm"]), "strict, 0 notes"),
            (Some(["strict", "strict"]), "inherited, 0 notes"),
            (Some(["strict", "other"]), "OtherKey(1)"),
            (Some(["alias/a", "alias/a"]), "inherited, 1 notes"),
            (Some(["alias/a", "alias/aws/ssm"]), "alias/a, 1 notes"),
            (None, "inherited, 1 notes"),
        ] {
            assert_eq!(by_names(keys), expected, "{keys:?}");
        }
    }
}
