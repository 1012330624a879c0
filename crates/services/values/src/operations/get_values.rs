//! GetValues: reads parameters and secrets from one view.
//!
//! The steps run in a transaction that is never committed. Each page of a list is a step, with its own authorization and record.

use crate::Values;
use crate::error::{self, ValuesError};
use crate::limits::{DENIED_READ_COST, READ_RATE};
use crate::step::Step;
use operation::{Call, Fault, FaultKind, Timestamp, Transaction};
use prost::Message as _;
use proto::values::RESPONSE_BYTES_MAX;
use proto::values::v1::{GetValuesRequest, GetValuesResponse, Read, ReadResult};
use proto::{Encoded, Operation};
use std::sync::Arc;

pub(crate) async fn run(
    values: Arc<Values>,
    call: Call,
    request: GetValuesRequest,
) -> Result<GetValuesResponse, Fault> {
    values.admit(&call, READ_RATE, request.reads.len())?;
    if let Some(index) = request.reads.iter().position(|read| operations(read) != 1) {
        return Err(ValuesError::NotOneOperation { step: "Read", number: index + 1 }.into());
    }

    let transaction = values.transactions.begin(&call).await?;
    let deadline = values.deadline();
    let mut reader = Reader { values: &values, call: &call, transaction, deadline, bytes: 0 };

    let mut response = GetValuesResponse::default();
    for read in request.reads {
        let result = match Box::pin(result(&mut reader, read)).await {
            Ok(result) => result,
            Err(Failed::Read(fault)) => ReadResult::default().with_error(error::public(&fault)),
            Err(Failed::Call(fault)) => return Err(fault),
        };
        response.results.push(result);
    }
    Ok(response)
}

/// Defines the two functions that need every member of a read. A member has the same name in the result.
macro_rules! reads {
    (single: $($single:ident),*; paged: $($paged:ident),*;) => {
        /// The number of operations that a read names.
        fn operations(read: &Read) -> usize {
            [$(read.$single.is_some(),)* $(read.$paged.is_some(),)*].into_iter().filter(|&is_named| is_named).count()
        }

        async fn result(reader: &mut Reader<'_>, read: Read) -> Result<ReadResult, Failed> {
            let mut result = ReadResult::default();
            $(if let Some(request) = read.$single {
                result.$single = Some(reader.all_pages(request, |_, _| false).await?);
            })*
            $(if let Some(request) = read.$paged {
                let response = reader.all_pages(request, |request, page| {
                    request.next_token = page.next_token.take().filter(|token| !token.is_empty());
                    request.next_token.is_some()
                });
                result.$paged = Some(response.await?);
            })*
            Ok(result)
        }
    };
}

reads! {
    single: get_parameter, get_parameters, list_tags_for_resource, get_secret_value, describe_secret, get_secret_policy;
    paged: get_parameters_by_path, get_parameter_history, describe_parameters, get_parameter_policies,
        batch_get_secret_value, list_secrets, list_secret_version_ids;
}

/// What an error ends.
enum Failed {
    Read(Fault),
    Call(Fault),
}

/// The reads of one call.
struct Reader<'a> {
    values: &'a Values,
    call: &'a Call,
    transaction: Transaction,
    deadline: Timestamp,
    /// The size of the results so far.
    bytes: usize,
}

impl Reader<'_> {
    /// Returns one response with the items of all pages. `advance` moves the token of a page to the request, if there is one.
    async fn all_pages<Rq: Operation>(
        &mut self,
        mut request: Rq,
        advance: fn(&mut Rq, &mut Rq::Output) -> bool,
    ) -> Result<Rq::Output, Failed> {
        const OWN_RESPONSE: &str = "an operation returns its own response";
        let mut all = Rq::Output::default();
        loop {
            let step = self.values.step(&request).map_err(Failed::Call)?;
            let mut page = Rq::Output::decode(self.page(&step).await?.protobuf().clone()).expect(OWN_RESPONSE);
            let has_more = advance(&mut request, &mut page);

            // Merging appends the items of a list.
            all.merge(page.encode_to_vec().as_slice()).expect(OWN_RESPONSE);
            if !has_more {
                return Ok(all);
            }
            self.values.charge(self.call, READ_RATE, 1);
        }
    }

    /// Runs and records one step.
    async fn page(&mut self, step: &Step) -> Result<Encoded, Failed> {
        if faults::planted(faults::Bug::NewViewPerStep) {
            let transaction = self.values.transactions.begin(self.call).await;
            self.transaction = transaction.map_err(|cause| Failed::Call(cause.into()))?;
        }
        let finished = step.run(&self.transaction, self.call).await;
        self.values.record(&finished, None, finished.outcome.as_ref().err()).map_err(Failed::Call)?;

        // The step itself has been counted as one value.
        let is_denied = finished.outcome.as_ref().is_err_and(|fault| fault.kind == FaultKind::Denied);
        let cost = if is_denied { DENIED_READ_COST } else { finished.resources.len() as u64 };
        self.values.charge(self.call, READ_RATE, cost.saturating_sub(1));

        self.bytes += finished.outcome.as_ref().map_or_else(|fault| fault.message.len(), |page| page.protobuf().len());
        if self.bytes > RESPONSE_BYTES_MAX || self.values.is_past(self.deadline) {
            return Err(Failed::Call(ValuesError::ReadsTooLarge.into()));
        }

        finished.outcome.map_err(|fault| match fault {
            fault if error::is_of_step(&fault) => Failed::Read(fault),
            // A retry would begin again, and exceed the rate of the key store at the same value.
            fault if error::is_throttled(&fault) => Failed::Call(ValuesError::ReadsTooLarge.into()),
            fault => Failed::Call(fault),
        })
    }
}
