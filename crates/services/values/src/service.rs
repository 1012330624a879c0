//! The state that both operations share.

use crate::limits::STEPS_MILLIS_MAX;
use crate::operations::{get_values, write_values};
use access::{NamedRate, Rates};
use audit_record::Recorder;
use operation::{Call, Fault, Handler, Handlers, Operations as _, Transactions};
use state_machine::{Clock, Timestamp};
use std::collections::HashMap;
use std::sync::Arc;

/// The atomic writes and reads of one Region.
pub struct Values {
    pub(crate) transactions: Arc<Transactions>,
    /// By service and name.
    pub(crate) operations: HashMap<(&'static str, &'static str), Box<dyn Handler>>,
    pub(crate) recorder: Arc<dyn Recorder>,
    clock: Arc<dyn Clock>,
    rates: Option<Arc<Rates>>,
}

impl Values {
    /// `operations` are those of Parameter Store and Secrets Manager. These two and KMS must have `transactions` as their replica.
    pub fn new(
        transactions: Arc<Transactions>,
        operations: impl IntoIterator<Item = Box<dyn Handler>>,
        recorder: Arc<dyn Recorder>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let operations = operations.into_iter().map(|handler| (handler.name(), handler)).collect();
        Self { transactions, operations, recorder, clock, rates: None }
    }

    /// The same service with [`crate::RATES`].
    #[must_use]
    pub fn with_rates(self, rates: Arc<Rates>) -> Self {
        Self { rates: Some(rates), ..self }
    }

    /// The operations for the gateway.
    pub fn handlers(self) -> Handlers {
        operation::handlers(Arc::new(self), |list| {
            list.add(get_values::run);
            list.add(write_values::run);
        })
    }

    /// Counts the steps of a call against its rate.
    pub(crate) fn admit(&self, call: &Call, rate: NamedRate, steps: usize) -> Result<(), Fault> {
        let Some(rates) = &self.rates else { return Ok(()) };
        Ok(rates.admit_costing(&call.caller.account, rate, steps.max(1) as u64, call.received_at)?)
    }

    /// Counts work of an admitted call that its request did not show.
    pub(crate) fn charge(&self, call: &Call, rate: NamedRate, cost: u64) {
        if let Some(rates) = &self.rates {
            rates.charge(&call.caller.account, rate, cost, self.clock.now());
        }
    }

    /// The time by which a call must have run its steps. Ask after the read barrier: a wait for a leader does not make a call too large.
    pub(crate) fn deadline(&self) -> Timestamp {
        self.clock.now().plus_millis(STEPS_MILLIS_MAX)
    }

    pub(crate) fn is_past(&self, deadline: Timestamp) -> bool {
        self.clock.now() > deadline
    }
}
