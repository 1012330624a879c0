//! Packs plans into calls of WriteValues, and makes such a call.

use super::outcome::Failure;
use crate::plan::{Delivery, Plan, Write, item_json};
use api::{Api, CallError};
use proto::values::v1::{WriteResult, WriteValuesRequest, WriteValuesResponse};
use proto::values::{REQUEST_BYTES_MAX, WRITES_MAX};

/// The bytes of a request around its writes.
const FRAME_BYTES_MAX: usize = 64;

/// The size of some writes.
#[derive(Debug, Clone, Copy, Default)]
pub struct Size {
    writes: usize,
    bytes: usize,
}

/// Plans by their indexes, as they are to be sent.
#[derive(Default)]
pub(super) struct Packing {
    pub batches: Vec<Vec<usize>>,
    /// Those that take several calls each.
    pub apart: Vec<usize>,
}

/// Why a call of WriteValues has failed. Nothing was written, unless there was no response.
pub(super) enum Rejection {
    /// The server, or one of its nodes, does not have the operation.
    Unsupported,
    /// Fewer writes can succeed.
    TooLarge(CallError),
    /// The write with this index has failed.
    Write(usize, CallError),
    /// Some write does not fit the model of its operation.
    Invalid(CallError),
    Other(CallError),
}

impl Size {
    /// Adds the writes of a plan.
    pub fn add(&mut self, plan: &Plan) {
        plan.writes.iter().for_each(|write| self.add_write(write));
    }

    /// True if one call of WriteValues takes them.
    pub fn fits(&self) -> bool {
        self.writes <= WRITES_MAX && self.bytes + FRAME_BYTES_MAX <= REQUEST_BYTES_MAX
    }

    fn add_write(&mut self, write: &Write) {
        self.writes += 1;
        self.bytes += item_json(write.item()).to_string().len() + ",".len();
    }
}

/// Fills batches in the order of the plans. No plan that fits into one is split.
pub(super) fn pack(plans: &[&Plan]) -> Packing {
    let mut packing = Packing::default();
    let mut filled = Size::default();
    for (index, plan) in plans.iter().enumerate().filter(|(_, plan)| !plan.is_empty()) {
        let mut own = Size::default();
        own.add(plan);
        let waits_for_arn = plan.writes.iter().any(|write| write.unresolved.is_some());
        if plan.delivery == Delivery::SingleCalls || waits_for_arn || !own.fits() {
            packing.apart.push(index);
            continue;
        }

        filled = Size { writes: filled.writes + own.writes, bytes: filled.bytes + own.bytes };
        match packing.batches.last_mut().filter(|_| filled.fits()) {
            Some(batch) => batch.push(index),
            None => {
                packing.batches.push(vec![index]);
                filled = own;
            }
        }
    }
    packing
}

/// Returns how many of the first writes fit into one call. At least one does.
pub(super) fn fitting(writes: &[Write]) -> usize {
    let mut size = Size::default();
    let fits = |write: &&Write| {
        size.add_write(write);
        size.fits()
    };
    writes.iter().take_while(fits).count().max(1)
}

/// Calls WriteValues. The response has a result for each write.
pub(super) async fn send(api: &dyn Api, writes: &[&Write], is_dry: bool) -> Result<WriteValuesResponse, Rejection> {
    let request =
        WriteValuesRequest::default().with_writes(writes.iter().map(|write| write.item())).with_dry_run(is_dry);
    let response = api::call(api, &request).await.map_err(|error| classify(error, writes.len()))?;
    if response.results.len() != writes.len() {
        return Err(Rejection::Other(CallError::NoAnswer("the response of WriteValues lacks a result".to_owned())));
    }
    Ok(response)
}

/// Returns the first error in the results of a dry run of these writes.
pub(super) fn first_failure(writes: &[&Write], results: &[WriteResult]) -> Option<Failure> {
    let (write, error) =
        writes.iter().zip(results).find_map(|(write, result)| Some((write, result.error.as_ref()?)))?;
    let cause = api::rejected(error.code(), error.message());
    Some(Failure { operation: write.operation(), cause, written: 0 })
}

/// True for the error of a write that works only as a single call, such as one to a secret with replicas.
pub(super) fn needs_single_call(cause: &CallError) -> bool {
    cause.is("UnsupportedOperation")
}

fn classify(error: CallError, writes: usize) -> Rejection {
    if let CallError::Refused { code, message } = &error
        && let Some((number, rest)) = message.strip_prefix("Write ").and_then(|rest| rest.split_once(", "))
        && let Some((_operation, message)) = rest.split_once(':')
        && let Some(number) = number.parse::<usize>().ok().filter(|number| (1..=writes).contains(number))
    {
        let cause = api::rejected(code, message.trim_start());
        return Rejection::Write(number - 1, cause);
    }

    if error.is("UnknownOperation") || error.is("UnsupportedOperation") {
        Rejection::Unsupported
    } else if error.is("RequestEntityTooLarge") {
        Rejection::TooLarge(error)
    } else if error.is("Validation") || error.is("Serialization") {
        Rejection::Invalid(error)
    } else {
        Rejection::Other(error)
    }
}
