//! ChangeValues: the edits of several paths, as one atomic write.

use super::faults::{changed, fault};
use super::members::{self, name_of};
use super::runner::Context;
use crate::caller_api::CallerApi;
use operation::Fault;
use proto::import_values::v1::{self, ChangeRow, ChangeValuesRequest, ChangeValuesResponse};
use serde_json::json;
use transfer::place::{Place, ValueType};
use transfer::update::{self, Action, Changes, Edit, Operation, Rejection, Seen};
use transfer::{Error, Kind};

pub(super) async fn run(context: Context, request: ChangeValuesRequest) -> Result<ChangeValuesResponse, Fault> {
    let api = &context.api;
    members::check_step(request.dry_run(), request.preview_token.as_deref())?;
    let kind = members::kind(request.kind())?;
    let edits = request.edits.iter().map(|edit| parse(api, kind, edit)).collect::<Result<Vec<_>, _>>()?;

    let changes = update::change(&edits).await.map_err(|error| fault(api, &error))?;
    let mut response = describe(&request, &changes);
    let token = token(&edits, &changes, &response.notes);

    if request.dry_run() {
        match changes.job.dry_run().await {
            Ok(rejections) => add_rejections(&mut response, &edits, &changes, &rejections),
            // The response has them.
            Err(Error::Problems(_)) => {}
            Err(error) => return Err(fault(api, &error)),
        }
        return Ok(response.with_preview_token(token));
    }

    if !changes.conflicts.is_empty() || request.preview_token() != token {
        return Err(changed(context.is_retry));
    }
    let stored = changes.job.run(&|_| {}).await.map_err(|error| fault(api, &error))?;
    response.change_id = stored.distinct_change_ids().pop();
    Ok(response)
}

fn parse<'a>(api: &'a CallerApi, kind: Kind, edit: &v1::Edit) -> Result<Edit<'a>, Fault> {
    let place = |path: &str| Place::new(kind, path, api).map_err(|error| fault(api, &error));
    let has_value = edit.value.is_some() || edit.value_type.is_some();
    let has_source = edit.source_path.is_some() || edit.source_seen.is_some();

    let operation = match edit.action() {
        "put" if edit.value.is_some() && !has_source => {
            let value_type = edit.value_type.as_deref().map(value_type).transpose()?;
            Operation::Put { value: edit.value().to_owned(), value_type }
        }
        "copy" if edit.source_path.is_some() && !has_value => {
            Operation::Copy { from: place(edit.source_path())?, seen: edit.source_seen.as_ref().map(seen) }
        }
        "delete" if !has_value && !has_source => Operation::Delete,
        _ => return Err(Fault::validation("An edit is put with Value, copy with SourcePath, or delete with neither.")),
    };
    Ok(Edit { place: place(edit.path())?, name: edit.name().to_owned(), seen: edit.seen.as_ref().map(seen), operation })
}

fn value_type(name: &str) -> Result<ValueType, Fault> {
    serde_json::from_value(name.into())
        .map_err(|_| Fault::validation("ValueType must be String, StringList, SecureString or Json."))
}

fn seen(message: &v1::Seen) -> Seen {
    // A time in JSON is a float, so it may be just below its millisecond.
    let milliseconds = |time: proto::Timestamp| time.seconds * 1_000 + (i64::from(time.nanos) + 500_000) / 1_000_000;
    Seen { version: message.version().to_owned(), written_at_ms: message.last_modified_date.map(milliseconds) }
}

fn describe(request: &ChangeValuesRequest, changes: &Changes<'_>) -> ChangeValuesResponse {
    let mut response = ChangeValuesResponse::default()
        .with_notes(changes.job.notes.iter().map(ToString::to_string))
        .with_problems(changes.problems.iter().cloned());

    for (index, (edit, row)) in request.edits.iter().zip(&changes.job.rows).enumerate() {
        let mut message = ChangeRow::default().with_path(edit.path()).with_name(&row.name);
        message.action = Some(name_of(row.action));
        message.value_type = (row.action != Action::Delete && row.problem.is_none()).then(|| name_of(row.value_type));
        message.problem.clone_from(&row.problem);
        message.is_conflict = changes.conflicts.contains(&index).then_some(true);
        response.rows.push(message);
    }
    response
}

/// Gives each row that writes a rejected parameter or secret the cause, such as a denial or a quota.
fn add_rejections(
    preview: &mut ChangeValuesResponse,
    edits: &[Edit<'_>],
    changes: &Changes<'_>,
    rejections: &[Rejection],
) {
    for ((edit, row), message) in edits.iter().zip(&changes.job.rows).zip(&mut preview.rows) {
        let name = edit.resource_name();
        let rejection =
            rejections.iter().find(|rejection| rejection.full_name == name && row.action != Action::Unchanged);
        message.problem = rejection.map(|rejection| rejection.cause.to_string());
    }
}

/// A digest of all that the job does, and of all that it has read. Only the caller gets it, who has sent or may read these values.
fn token(edits: &[Edit<'_>], changes: &Changes<'_>, notes: &[String]) -> String {
    let names: Vec<String> = edits.iter().map(Edit::resource_name).collect();
    let actions: Vec<Action> = changes.job.rows.iter().map(|row| row.action).collect();
    members::digest(&json!([names, actions, changes.job.fingerprint, notes]))
}
