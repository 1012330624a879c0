//! Sends plans as one call of WriteValues. Nothing falls back to batches or single calls.

use super::batch::{self, Rejection};
use super::destination::Destination;
use super::outcome::Failure;
use crate::Error;
use crate::plan::{Plan, Write};
use api::CallError;
use proto::values::v1::WriteValuesResponse;
use proto::values::{REQUEST_BYTES_MAX, WRITES_MAX};

const UNSUPPORTED: &str = "the destination has no atomic writes";

impl Destination<'_> {
    /// Returns why these plans cannot be one atomic write.
    pub(crate) fn obstacle_to_one_write(&self, plans: &[&Plan]) -> Option<String> {
        let packing = batch::pack(plans);
        let cause = if !self.has_batches() {
            UNSUPPORTED.to_owned()
        } else if let Some(&index) = packing.apart.first() {
            format!("{} takes several calls", plans[index].subject())
        } else if packing.batches.len() > 1 {
            format!("it exceeds {WRITES_MAX} writes or {} MiB", REQUEST_BYTES_MAX >> 20)
        } else {
            return None;
        };
        Some(format!("this has to be one atomic write, but {cause}"))
    }

    /// Returns the first error of each plan, in a dry run of [`Self::write_once`].
    pub(crate) async fn try_once(&self, plans: &[&Plan]) -> Result<Vec<Option<Failure>>, CallError> {
        self.try_batch(plans).await.map_err(cause_of)
    }

    /// Makes all writes or none.
    pub(crate) async fn write_once(&self, plans: &[&Plan]) -> Result<WriteValuesResponse, Error> {
        let writes: Vec<&Write> = plans.iter().flat_map(|plan| plan.in_one_write()).collect();

        // Only an error that proves it says that nothing was written.
        batch::send(self.api, &writes, false).await.map_err(|rejection| match rejection {
            Rejection::Write(position, cause) => {
                let mut owners = plans.iter().flat_map(|plan| std::iter::repeat_n(&plan.name, plan.writes.len()));
                let name = owners.nth(position).expect("the position is that of a write");
                let failure = Failure { operation: writes[position].operation(), cause, written: 0 };
                Error::Rejected { failure: format!("{name}: {failure}"), cause: failure.cause }
            }
            Rejection::Other(cause) if !cause.is("TooManyUpdates") => Error::Unconfirmed(cause),
            rejection => {
                let cause = cause_of(rejection);
                Error::Rejected { failure: cause.to_string(), cause }
            }
        })
    }
}

fn cause_of(rejection: Rejection) -> CallError {
    match rejection {
        Rejection::Unsupported => api::rejected("UnsupportedOperationException", UNSUPPORTED),
        Rejection::TooLarge(cause)
        | Rejection::Write(_, cause)
        | Rejection::Invalid(cause)
        | Rejection::Other(cause) => cause,
    }
}
