//! ListValueChanges: the history of a folder of parameters.

use super::faults::{fault, folder_fault};
use super::members;
use super::runner::Context;
use operation::Fault;
use proto::import_values::CHANGES_MAX;
use proto::import_values::v1::{ChangedParameter, ListValueChangesRequest, ListValueChangesResponse, ValueChange};
use transfer::folder::{self, Change, History, Written};
use transfer::place::Place;
use transfer::{Kind, abridged};

const DELETED: &str = "Deleted parameters have no versions, and are not listed.";

pub(super) async fn run(context: Context, request: ListValueChangesRequest) -> Result<ListValueChangesResponse, Fault> {
    let api = &context.api;
    let place = Place::new(Kind::Parameter, request.path(), api).map_err(|error| fault(api, &error))?;
    let mut response = ListValueChangesResponse::default().with_notes([DELETED.to_owned()]);
    let history = match History::read(&place).await {
        Ok(history) => history,
        Err(folder::Error::Empty) => return Ok(response),
        Err(error) => return Err(folder_fault(api, &error)),
    };

    let truncated: Vec<String> = history.truncated().map(|(name, _)| name.to_owned()).collect();
    if !truncated.is_empty() {
        let names = abridged(&truncated, ", ");
        response.notes.push(format!("The first versions of {names} are no longer stored, and are not listed."));
    }

    let changes = history.changes();
    if changes.len() > CHANGES_MAX {
        response.notes.push(format!("Only the newest {CHANGES_MAX} of {} changes are listed.", changes.len()));
    }
    Ok(response.with_changes(changes.into_iter().rev().take(CHANGES_MAX).map(|change| describe(&place, change))))
}

fn describe(place: &Place<'_>, Change { id, written_at_ms, author, parameters }: Change) -> ValueChange {
    let parameter = |Written { name, previous_version, version }: Written| {
        let mut message = ChangedParameter::default().with_name(place.relative_name(&name));
        message.version = Some(members::version(version));
        message.previous_version = previous_version.map(members::version);
        message
    };

    let mut message = ValueChange::default().with_id(id).with_parameters(parameters.into_iter().map(parameter));
    message.date = u64::try_from(written_at_ms).ok().map(proto::timestamp);
    message.author = author;
    message
}
