//! A server that is written to, and whether it has atomic writes.

use super::batch::{self, Rejection};
use super::outcome::{AfterFailure, Failure, Report};
use super::run::Run;
use crate::plan::{Delivery, Plan, Write};
use crate::{Note, Progress};
use api::{Api, CallError, Request};
use proto::Operation as _;
use proto::values::v1::WriteValuesRequest;
use std::sync::atomic::{AtomicBool, Ordering};

/// The server of the copies.
pub struct Destination<'a> {
    pub(crate) api: &'a dyn Api,
    /// It turns false if a call meets an older node during an upgrade.
    has_batches: AtomicBool,
    /// `None` for AWS and for an older cluster.
    pub cluster_id: Option<String>,
}

impl<'a> Destination<'a> {
    /// Asks whether the server has WriteValues. The call has no writes, so no value goes to a server that does not know it.
    ///
    /// # Errors
    /// If the server does not respond, or rejects the call for a reason that passes.
    pub async fn connect(api: &'a dyn Api) -> Result<Self, CallError> {
        let probe = api::encode(&WriteValuesRequest::default().with_dry_run(true));
        let response = match api.send(Request::new(WriteValuesRequest::SERVICE, WriteValuesRequest::NAME, &probe)).await
        {
            Ok(response) => Some(response),
            Err(error @ CallError::NoAnswer(_)) => return Err(error),
            Err(error) if error.is("Throttling") || error.is("ExpiredToken") => return Err(error),
            // Servers reject an unknown operation with various codes.
            Err(CallError::Refused { .. }) => None,
        };

        // Another server may accept any operation. Only a cluster returns an empty list, which the message cannot tell from none.
        let response = response.filter(|response| response["Results"].is_array());
        let has_batches = response.is_some();
        let response = response.as_ref().map(api::decode::<WriteValuesRequest>).transpose()?;
        let cluster_id = response.and_then(|response| response.cluster_id);
        Ok(Self { api, has_batches: AtomicBool::new(has_batches), cluster_id })
    }

    /// For jobs that are one atomic write or none. Their call fails if the server has no WriteValues.
    pub(crate) fn atomic(api: &'a dyn Api) -> Self {
        Self { api, has_batches: AtomicBool::new(true), cluster_id: None }
    }

    /// Returns the notes that say why these plans will not be one atomic write.
    pub fn notes(&self, plans: &[&Plan]) -> Vec<Note> {
        if !self.has_batches() {
            let writes: usize = plans.iter().map(|plan| plan.writes.len()).sum();
            return (writes > 1).then_some(Note::SingleCalls).into_iter().collect();
        }

        let packing = batch::pack(plans);
        let apart = packing.apart.iter().map(|&index| Note::Apart(plans[index].subject()));
        (packing.batches.len() > 1).then_some(Note::Batches).into_iter().chain(apart).collect()
    }

    /// Makes the writes. `progress` counts the plans with writes that are done.
    pub async fn write(&self, plans: &[&Plan], after_failure: AfterFailure, progress: Progress<'_>) -> Report {
        Run::new(self, plans, after_failure, progress).finish().await
    }

    /// Returns the first error of each plan, such as a denial or a quota. A server without WriteValues finds none, and no batch sees
    /// the effects of another.
    ///
    /// # Errors
    /// If a call fails as a whole.
    pub async fn dry_run(&self, plans: &[&Plan]) -> Result<Vec<Option<Failure>>, CallError> {
        let mut failures = vec![None; plans.len()];
        let packing = batch::pack(plans);
        let mut batches = packing.batches;
        batches.extend(packing.apart.into_iter().map(|index| vec![index]));

        while let Some(mut indexes) = batches.pop().filter(|_| self.has_batches()) {
            let selected: Vec<&Plan> = indexes.iter().map(|&index| plans[index]).collect();
            match self.try_batch(&selected).await {
                Ok(found) => indexes.iter().zip(found).for_each(|(&index, failure)| failures[index] = failure),
                Err(Rejection::Unsupported) => self.lose_batches(),
                Err(Rejection::TooLarge(_) | Rejection::Invalid(_)) if indexes.len() > 1 => {
                    batches.push(indexes.split_off(indexes.len() / 2));
                    batches.push(indexes);
                }
                Err(Rejection::Invalid(cause)) => {
                    failures[indexes[0]] = Some(Failure { operation: "WriteValues", cause, written: 0 });
                }
                Err(Rejection::TooLarge(cause) | Rejection::Write(_, cause) | Rejection::Other(cause)) => {
                    return Err(cause);
                }
            }
        }

        // A real run makes these writes as single calls.
        for (failure, plan) in failures.iter_mut().zip(plans) {
            failure
                .take_if(|failure| batch::needs_single_call(&failure.cause) || plan.delivery == Delivery::SingleCalls);
        }
        Ok(failures)
    }

    /// Returns the first error of each plan, in one dry run. Of a plan that is larger than a batch, it tries the first writes.
    pub(super) async fn try_batch(&self, plans: &[&Plan]) -> Result<Vec<Option<Failure>>, Rejection> {
        let mut tried: Vec<Vec<&Write>> = plans.iter().map(|plan| plan.in_one_write()).collect();
        for (writes, plan) in tried.iter_mut().zip(plans) {
            writes.truncate(batch::fitting(&plan.writes));
        }
        let writes = tried.concat();
        let results = batch::send(self.api, &writes, true).await?.results;

        let mut start = 0;
        let mut failures = Vec::new();
        for writes in tried {
            failures.push(batch::first_failure(&writes, &results[start..]));
            start += writes.len();
        }
        Ok(failures)
    }

    pub(crate) fn has_batches(&self) -> bool {
        self.has_batches.load(Ordering::Relaxed)
    }

    pub(super) fn lose_batches(&self) {
        self.has_batches.store(false, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kit::Mock;
    use futures::FutureExt as _;
    use serde_json::json;

    #[test]
    fn a_server_that_accepts_any_operation_has_no_batches() {
        for (response, expected) in [(json!({}), false), (json!({"Results": []}), true)] {
            let server = Mock::new(|_| Ok(response.clone()));
            let destination = Destination::connect(&server).now_or_never().unwrap().unwrap();
            assert_eq!(destination.has_batches(), expected, "{response}");
        }
    }
}
