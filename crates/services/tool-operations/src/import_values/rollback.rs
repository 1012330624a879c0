//! RollBackValues: undoes one change of a folder of parameters.

use super::faults::{changed, fault, folder_fault};
use super::members;
use super::runner::Context;
use operation::Fault;
use proto::import_values::v1::{ChangeRow, RollBackValuesRequest, RollBackValuesResponse};
use serde_json::json;
use std::collections::BTreeMap;
use transfer::Kind;
use transfer::folder::{self, Rollback};
use transfer::place::Place;

const DELETED: &str = "If the change has deleted parameters, they are not listed and do not come back.";

pub(super) async fn run(context: Context, request: RollBackValuesRequest) -> Result<RollBackValuesResponse, Fault> {
    let api = &context.api;
    members::check_step(request.dry_run(), request.preview_token.as_deref())?;
    let place = Place::new(Kind::Parameter, request.path(), api).map_err(|error| fault(api, &error))?;
    let rollback = match Rollback::plan(&place, Some(request.change_id())).await {
        // The preview has found the change, so its parameters have been deleted since.
        Err(folder::Error::Empty | folder::Error::NoSuchChange(_)) if !request.dry_run() => {
            return Err(changed(context.is_retry));
        }
        planned => planned.map_err(|error| folder_fault(api, &error))?,
    };

    let Rollback { proposal, obstacles, .. } = &rollback;
    let has_writes = !proposal.steps.is_empty();
    let token = members::digest(&json!([proposal.fingerprint(), obstacles.keys().collect::<Vec<_>>()]));
    let mut rows = rows(&rollback, &place, request.path());
    let mut response = RollBackValuesResponse::default().with_notes(notes(&rollback));

    if request.dry_run() {
        let tried = if has_writes { proposal.dry_run(&place).await } else { Ok(Vec::new()) };
        match tried {
            Ok(failures) => {
                for (step, cause) in failures {
                    rows.get_mut(step.name.as_str()).expect("each step has a row").problem = Some(cause.to_string());
                }
            }
            Err(error @ folder::Error::TooManyWrites(_)) => response.problems.push(error.to_string()),
            Err(error) => return Err(folder_fault(api, &error)),
        }
        return Ok(response.with_rows(rows.into_values()).with_preview_token(token));
    }

    if request.preview_token() != token {
        return Err(changed(context.is_retry));
    }
    if !obstacles.is_empty() && !has_writes {
        return Err(Fault::validation("No parameter of the change can be rolled back."));
    }
    if !obstacles.is_empty() && !request.partial() {
        return Err(Fault::validation(
            "Some parameters cannot be rolled back. Specify Partial to roll back the others.",
        ));
    }
    if has_writes {
        response.change_id = proposal.commit(&place).await.map_err(|error| folder_fault(api, &error))?.change_id;
    }
    Ok(response.with_rows(rows.into_values()))
}

/// Returns the rows by full name. `path` is the place as the request has it.
fn rows<'a>(rollback: &'a Rollback, place: &Place<'_>, path: &str) -> BTreeMap<&'a str, ChangeRow> {
    let row = |name: &str, action: &str| {
        ChangeRow::default().with_path(path).with_name(place.relative_name(name)).with_action(action)
    };

    let mut rows = BTreeMap::new();
    for step in &rollback.proposal.steps {
        let mut message = row(&step.name, step.action.name());
        message.restored_version = step.restored_version.map(members::version);
        rows.insert(step.name.as_str(), message);
    }
    for (name, obstacle) in &rollback.obstacles {
        rows.insert(name.as_str(), row(name, "keep").with_obstacle(obstacle.to_string()));
    }
    rows
}

fn notes(rollback: &Rollback) -> Vec<String> {
    let mut notes: Vec<String> = rollback.proposal.notes.iter().map(ToString::to_string).collect();
    notes.extend(rollback.batches_warning());
    for (name, settings) in &rollback.kept_settings {
        notes.push(format!("Does not restore the {} of {name}.", settings.join(", ")));
    }
    notes.push(DELETED.to_owned());
    notes
}
