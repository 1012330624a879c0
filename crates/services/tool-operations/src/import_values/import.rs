//! ImportValues: the parser and the planner of `import` and `copy`.

use super::faults::{changed, fault};
use super::members::{self, digest, name_of};
use super::runner::Context;
use crate::caller_api::CallerApi;
use crate::limits::{IMPORT_EXCERPT_CHARS, IMPORT_MARKS_MAX};
use operation::{Fault, FaultKind};
use proto::import_values::VALUES_MAX;
use proto::import_values::v1::{self, ImportValuesRequest, ImportValuesResponse};
use std::collections::{BTreeMap, BTreeSet};
use transfer::file::env::Dialect;
use transfer::file::{self, EncryptedBySops, Setting};
use transfer::place::{Layout, Place, ValueType};
use transfer::update::{self, Action, Existing, Input, Job, Options, Selection};
use transfer::{Error, ReadError};

const UNREAD: &str =
    "You may not read these parameters, so the preview cannot show their types, or tell whether they change.";
const UNCHECKED: &str = "Permissions and quotas could not be checked in advance";
const MISREAD: &str =
    "Before you delete the file, check these values, or name the dialect of the program that reads it.";

/// A job, with what only the parser knows.
struct Plan<'a> {
    job: Job<'a>,
    /// By name. A copy has none.
    origins: BTreeMap<String, Origin>,
    notes: Vec<String>,
}

struct Origin {
    line: usize,
    excerpt: String,
}

pub(super) async fn run(context: Context, request: ImportValuesRequest) -> Result<ImportValuesResponse, Fault> {
    let api = &context.api;
    members::check_step(request.dry_run(), request.preview_token.as_deref())?;
    let options = options(&request)?;
    let dialect = members::dialect(request.dialect.as_deref())?;
    let place = Place::new(members::kind(request.kind())?, request.path(), api).map_err(|error| fault(api, &error))?;

    let plan = match (&request.text, &request.source_path) {
        (Some(text), None) if request.names.is_empty() => plan_import(api, &place, text, dialect, &options).await?,
        (None, Some(source)) if options.new_type.is_none() && dialect.is_none() => {
            plan_copy(api, &place, source, &request, &options).await?
        }
        _ => {
            return Err(Fault::validation(
                "Specify either Text with ParameterType and Dialect, or SourcePath with Names.",
            ));
        }
    };
    let mut response = describe(&plan, &options);
    let token = Token::of(&place, &plan.job, &options);

    if request.dry_run() {
        add_rejections(&place, &plan.job, &mut response).await;
        return Ok(response.with_preview_token(format!("{}.{}", token.plan, token.outcome)));
    }

    let (previewed_plan, previewed_outcome) = request.preview_token().split_once('.').unwrap_or_default();
    if previewed_plan == token.plan {
        let stored = plan.job.run(&|_| {}).await.map_err(|error| fault(api, &error))?;
        stored.check().map_err(|error| fault(api, &error))?;
        response
            .notes
            .extend(stored.notes.iter().filter(|note| !plan.job.notes.contains(note)).map(ToString::to_string));
        return Ok(response.with_change_ids(stored.distinct_change_ids()));
    }

    // The change may be the work of an earlier attempt. That has succeeded if the place is as the preview has promised.
    if context.is_retry && previewed_outcome == token.outcome && plan.job.values() == 0 && plan.job.check().is_ok() {
        return Ok(response);
    }
    Err(changed(context.is_retry))
}

fn options(request: &ImportValuesRequest) -> Result<Options, Fault> {
    let existing = match (request.overwrite(), request.skip_existing()) {
        (true, true) => return Err(Fault::validation("Specify at most one of Overwrite and SkipExisting.")),
        (true, false) => Existing::Overwrite,
        (false, true) => Existing::Skip,
        (false, false) => Existing::Reject,
    };
    let new_type = match request.parameter_type.as_deref() {
        None => None,
        Some("String") => Some(ValueType::String),
        Some("StringList") => Some(ValueType::StringList),
        Some("SecureString") => Some(ValueType::SecureString),
        Some(_) => return Err(Fault::validation("ParameterType must be String, StringList or SecureString.")),
    };
    Ok(Options { existing, key: request.key_id.clone(), new_type, prunes: false })
}

async fn plan_import<'a>(
    api: &CallerApi,
    place: &Place<'a>,
    text: &str,
    dialect: Option<Dialect>,
    options: &Options,
) -> Result<Plan<'a>, Fault> {
    let text = text.trim_start_matches(textfile::BYTE_ORDER_MARK);
    let settings = parse(text, place.layout, dialect)?;
    let plan = async |names: BTreeSet<String>| {
        let inputs = settings.iter().map(|Setting { line, name, value, value_type }| Input {
            name: name.clone(),
            value: value.clone(),
            value_type: *value_type,
            origin: format!("line {line}"),
        });
        update::import(&place.clone().restricted_to(names), inputs.collect(), options, &|_| {}).await
    };

    let mut notes = if dialect.is_none() { dialect_warnings(text) } else { Vec::new() };
    let job = match plan(settings.iter().map(|setting| setting.name.clone()).collect()).await {
        Err(Error::Read { cause: ReadError::Call(cause), .. })
            if place.layout == Layout::Parameters && cause.is("AccessDenied") =>
        {
            notes.push(UNREAD.to_owned());
            let mut job = plan(BTreeSet::new()).await.map_err(|error| fault(api, &error))?;
            let resolved = match options.existing {
                Existing::Overwrite => job.replace_unread(place).await,
                Existing::Skip => job.skip_unread(place).await,
                Existing::Reject => Ok(()),
            };
            resolved.map_err(|error| fault(api, &error))?;
            job
        }
        job => job.map_err(|error| fault(api, &error))?,
    };

    let origins = settings
        .iter()
        .map(|Setting { line, name, value, .. }| (name.clone(), Origin { line: *line, excerpt: excerpt(value) }));
    Ok(Plan { job, origins: origins.collect(), notes })
}

async fn plan_copy<'a>(
    api: &CallerApi,
    place: &Place<'a>,
    source: &str,
    request: &ImportValuesRequest,
    options: &Options,
) -> Result<Plan<'a>, Fault> {
    let source = Place::new(place.kind(), source, api).map_err(|error| fault(api, &error))?;
    let selection = Selection { only: request.names.iter().cloned().collect(), ..Selection::default() };
    let job = update::copy(&source, place, &selection, options, &|_| {}).await.map_err(|error| fault(api, &error))?;
    if job.rows.len() > VALUES_MAX {
        return Err(Fault::validation(format!(
            "The source has more than {VALUES_MAX} values. Use the lockstep command."
        )));
    }
    Ok(Plan { job, origins: BTreeMap::new(), notes: Vec::new() })
}

fn parse(text: &str, layout: Layout, dialect: Option<Dialect>) -> Result<Vec<Setting>, Fault> {
    let invalid = |message: String| Fault::new(FaultKind::Invalid, "InvalidTextException", message);

    // The parsers need about 100 bytes for each token, and every token is next to one of these marks.
    if text.bytes().filter(|byte| b"\r\n,:?[]{}&*!'\"".contains(byte)).count() > IMPORT_MARKS_MAX {
        return Err(invalid(format!(
            "the file has more than {IMPORT_MARKS_MAX} line ends, quotes and separators. Use the lockstep command"
        )));
    }
    let cause = match file::parse_up_to(text, layout, dialect, VALUES_MAX) {
        Ok(settings) => return Ok(settings),
        Err(cause) => cause,
    };

    if cause.is::<EncryptedBySops>() {
        return Err(invalid(format!("{cause:#}. Decrypt it with sops -d")));
    }
    let readers = if dialect.is_none() { file::readers(text, layout, VALUES_MAX) } else { Vec::new() };
    if readers.is_empty() {
        return Err(invalid(format!("{cause:#}")));
    }
    Err(invalid(format!(
        "{cause:#}. If the file is for one of these, name it as the dialect: {}",
        Dialect::list(&readers)
    )))
}

fn dialect_warnings(text: &str) -> Vec<String> {
    let mut notes: Vec<String> = file::warnings(text).iter().map(|warning| format!("warning: {warning}")).collect();
    if !notes.is_empty() {
        notes.push(MISREAD.to_owned());
    }
    notes
}

fn excerpt(value: &str) -> String {
    match value.char_indices().nth(IMPORT_EXCERPT_CHARS) {
        Some((end, _)) => format!("{}…", &value[..end]),
        None => value.to_owned(),
    }
}

fn describe(Plan { job, origins, notes }: &Plan<'_>, options: &Options) -> ImportValuesResponse {
    let is_plain = |value_type| matches!(value_type, ValueType::String | ValueType::StringList);
    let rows = job.rows.iter().map(|row| {
        let origin = origins.get(&row.name);
        let shows_value = options.new_type.is_some_and(is_plain) && is_plain(row.value_type);

        let mut message = v1::Row::default().with_name(&row.name);
        message.action = Some(name_of(row.action));
        message.value_type = Some(name_of(row.value_type));
        message.tier = row.tier.map(name_of);
        message.excerpt = origin.filter(|_| shows_value).map(|origin| origin.excerpt.clone());
        message.line = origin.and_then(|origin| origin.line.try_into().ok());
        message.problem.clone_from(&row.problem);
        message
    });

    let notes = notes.iter().cloned().chain(job.notes.iter().map(ToString::to_string));
    let mut response = ImportValuesResponse::default().with_rows(rows).with_notes(notes);
    if job.rows.iter().all(|row| row.problem.is_none())
        && let Err(Error::Problems(problems)) = job.check()
    {
        response.problems = problems;
    }
    response
}

/// Adds what the services would reject, such as a denial or a quota, to a preview that has no other problem.
async fn add_rejections(place: &Place<'_>, job: &Job<'_>, preview: &mut ImportValuesResponse) {
    let rejections = match job.dry_run().await {
        Ok(rejections) => rejections,
        Err(Error::Problems(_)) => return,
        Err(error) => return preview.notes.push(format!("{UNCHECKED}: {error}")),
    };
    for rejection in rejections {
        let name = rejection.full_name.strip_prefix(&place.path).filter(|_| place.layout != Layout::Members);
        match name.and_then(|name| preview.rows.binary_search_by(|row| row.name().cmp(name)).ok()) {
            Some(index) => preview.rows[index].problem = Some(rejection.cause.to_string()),
            None => preview.problems.push(format!("{}: {}", rejection.full_name, rejection.cause)),
        }
    }
}

/// Digests of a preview. They depend on values, which only the caller gets, who has sent or read them.
struct Token {
    /// Of all that the job does, and of all that it has read for that.
    plan: String,
    /// Of the names, and of which of them end without the source's value.
    outcome: String,
}

impl Token {
    fn of(place: &Place<'_>, job: &Job<'_>, options: &Options) -> Self {
        let notes: Vec<String> = job.notes.iter().map(ToString::to_string).collect();
        let actions: Vec<_> = job.rows.iter().map(|row| (&row.name, row.action)).collect();
        let left_out: Vec<_> =
            job.rows.iter().map(|row| (&row.name, matches!(row.action, Action::Skip | Action::Empty))).collect();
        Self {
            plan: digest(&serde_json::json!([place.path, options.key, job.fingerprint, actions, notes])),
            outcome: digest(&serde_json::json!([place.path, left_out])),
        }
    }
}
