//! A step: one operation inside a transaction, with the audit record of a single call.

use crate::Values;
use crate::error::ValuesError;
use audit_record::{Event, Record};
use operation::{Body, Call, Details, Fault, Precondition, Prepared, Transaction, UsedResource};
use proto::{Encoded, Operation};
use state_machine::RequestId;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;

/// An operation with its request. It may contain a secret, so it has no Debug.
pub(crate) struct Step {
    pub service: &'static str,
    pub operation: &'static str,
    pub if_match: Option<String>,
    /// That of RollBackParameter, which also has `if_match`.
    pub restored_version: Option<u64>,
    request: Box<dyn Prepared>,
}

/// A step that has run.
pub(crate) struct Finished<'a> {
    pub step: &'a Step,
    pub call: Call,
    pub resources: Vec<UsedResource>,
    pub outcome: Result<Encoded, Fault>,
}

impl Values {
    /// The step for a request, which the gateway has checked against its model.
    pub(crate) fn step<Rq: Operation>(&self, request: &Rq) -> Result<Step, Fault> {
        self.step_by_name(Rq::SERVICE, Rq::NAME, request.encode_to_vec())
    }

    fn step_by_name(&self, service: &'static str, operation: &'static str, request: Vec<u8>) -> Result<Step, Fault> {
        let handler = self.operations.get(&(service, operation)).expect("the operation of every step is implemented");
        let request = handler.read(Body::Protobuf(request.into())).map_err(|_| {
            tracing::error!(service, operation, "failed to read the valid request of a step");
            ValuesError::Internal
        })?;
        Ok(Step { service, operation, if_match: None, restored_version: None, request })
    }

    /// Writes the audit record of a step, with its response or its error. It has the request id of the whole call.
    pub(crate) fn record(
        &self,
        finished: &Finished<'_>,
        response: Option<&Encoded>,
        error: Option<&Fault>,
    ) -> Result<(), Fault> {
        let Step { service, operation, request, .. } = finished.step;
        let event = Event {
            service,
            operation,
            request: Some(request.request()),
            response: response.filter(|_| audit_record::has_response(operation)),
            resources: Vec::new(),
            error,
        };
        self.recorder.record(&Record::with_resources(&finished.call, event, &finished.resources)).map_err(|cause| {
            tracing::error!(%cause, "failed to write the audit record of a step; withheld the response");
            ValuesError::Internal.into()
        })
    }
}

impl Step {
    /// Runs the operation as the caller of `outer` would.
    pub(crate) async fn run(&self, transaction: &Transaction, outer: &Call) -> Finished<'_> {
        let precondition = |token| Arc::new(Precondition::new(token).restoring(self.restored_version));
        let call = Call {
            event_id: operation::call_uuid(),
            // Only the id of the whole call reaches the log.
            attempt: RequestId(operation::call_uuid().into_bytes()).into(),
            precondition: self.if_match.as_deref().map(precondition),
            details: Details::staged(),
            ..outer.clone()
        };
        let outcome = transaction.run(self.request.run(call.clone())).await;

        // A step seldom waits for anything, so a thousand of them would keep the thread from other callers.
        yield_now().await;
        Finished { step: self, resources: call.details.take_resources(), call, outcome }
    }
}

/// Lets other tasks run.
async fn yield_now() {
    let mut has_yielded = false;
    poll_fn(|context| {
        if std::mem::replace(&mut has_yielded, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}
