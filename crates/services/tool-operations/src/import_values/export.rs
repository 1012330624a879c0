//! ExportValues: the file of the command `export`.

use super::faults::fault;
use super::members;
use super::runner::Context;
use operation::Fault;
use proto::import_values::v1::{ExportValuesRequest, ExportValuesResponse};
use transfer::file::{self, Format, Written};
use transfer::place::{Consistency, Keep, Place};

const SINGLE_READS: &str =
    "warning: the values were read one by one. A concurrent change can show in only some of them.";

pub(super) async fn run(context: Context, request: ExportValuesRequest) -> Result<ExportValuesResponse, Fault> {
    let api = &context.api;
    let format = format(&request)?;
    let place = Place::new(members::kind(request.kind())?, request.path(), api).map_err(|error| fault(api, &error))?;
    let contents = place.read_source(Keep::Value, &|_| {}).await.map_err(|error| fault(api, &error))?;

    let Written { text, mut notes } =
        file::write(&contents.entries, format).map_err(|cause| Fault::validation(format!("{cause:#}")))?;
    if contents.consistency != Consistency::OneView {
        notes.push(SINGLE_READS.to_owned());
    }

    let count = contents.entries.len().try_into().expect("the bytes that a job reads are limited");
    Ok(ExportValuesResponse::default().with_text(text).with_count(count).with_notes(notes))
}

fn format(request: &ExportValuesRequest) -> Result<Format, Fault> {
    let dialect = members::dialect(request.dialect.as_deref())?;
    match request.format.as_deref().unwrap_or("env") {
        "env" => Ok(Format::Env(dialect)),
        "json" | "yaml" if dialect.is_some() => Err(Fault::validation("Dialect is only for the Format env.")),
        "json" => Ok(Format::Json),
        "yaml" => Ok(Format::Yaml),
        _ => Err(Fault::validation("Format must be env, json or yaml.")),
    }
}
