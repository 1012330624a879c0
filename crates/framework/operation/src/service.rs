//! The interface of a service to the program that runs, tests or restores all services.
//!
//! `docs/decisions/0001-service-crate.md` has the reasons.

use crate::tag::TaggedRows;
use crate::{Call, Countdown, CountdownsOf, Fault, Handlers, Jobs};
use access::{Rate, RateOf};
use crypto::RecordOwner;
use state_machine::{AccountId, Machine, Region, SealedRows, View};
use std::sync::Arc;

/// A service. The trait contains everything that other crates need, so that nothing can be forgotten.
pub trait Service: Send + Sync + Sized + 'static {
    /// The name in actions and ARNs, such as `kms`.
    const NAME: &'static str;

    /// Registers its commands.
    fn register(machine: &mut Machine);

    /// Lists its operations. Operations in AWS's model that are not listed return UnknownOperationException.
    fn operations(list: &mut impl Operations<Self>);

    /// The operations for the gateway: `operation::handlers(self.clone(), Self::operations)`. A default implementation
    /// would be compiled in the crate that starts the services, and not in the service's own crate.
    fn handlers(self: &Arc<Self>) -> Handlers;

    /// AWS's rate limit of an operation in a Region, per account. `None` means unlimited.
    fn rate(_region: &Region, _operation: &'static str) -> Option<Rate> {
        None
    }

    /// The rates that the service itself enforces, when an operation knows its resource.
    fn inner_rates() -> Vec<Rate> {
        Vec::new()
    }

    /// Registers background jobs.
    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        let _none = jobs;
    }

    /// The metrics of CloudWatch that count the time until resources of an account expire: of the `resource` with this id or
    /// ARN, or else of all.
    fn countdowns(_view: &dyn View, _account: &AccountId, _resource: Option<&str>) -> Vec<Countdown> {
        Vec::new()
    }

    /// The types of resources that the tagging API finds.
    fn tagged() -> Vec<TaggedRows> {
        Vec::new()
    }

    /// The rows with records sealed by the keyring. They are sealed again before an old key of the keyring is retired.
    fn sealed() -> Vec<SealedRecords> {
        Vec::new()
    }
}

/// The list to which a service adds its operations.
pub trait Operations<S: Send + Sync + 'static> {
    /// Adds the operation with the request type `Rq`.
    ///
    /// # Panics
    /// If the operation was already added.
    fn add<Rq, E, F, Fut>(&mut self, run: F)
    where
        Rq: proto::Operation,
        E: Into<Fault>,
        F: Fn(Arc<S>, Call, Rq) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Result<Rq::Output, E>> + Send + 'static;
}

/// A kind of row with sealed records.
pub struct SealedRecords {
    /// The rows, and how to read the epochs of their records.
    pub rows: SealedRows,
    /// Reads the records in a row.
    pub records: RecordsOf,
}

/// Returns the sealed records of a row with their owners. The arguments are the Region, the row key and the value.
pub type RecordsOf = fn(&Region, &[u8], &[u8]) -> Vec<(RecordOwner, Vec<u8>)>;

/// The static declarations of a service.
pub struct Declared {
    /// [`Service::NAME`]
    pub name: &'static str,
    /// [`Service::register`]
    pub register: fn(&mut Machine),
    /// The names of the operations in [`Service::operations`].
    pub operations: fn() -> Vec<&'static str>,
    /// [`Service::rate`]
    pub rate: RateOf,
    /// [`Service::inner_rates`]
    pub inner_rates: fn() -> Vec<Rate>,
    /// [`Service::countdowns`]
    pub countdowns: CountdownsOf,
    /// [`Service::tagged`]
    pub tagged: fn() -> Vec<TaggedRows>,
    /// [`Service::sealed`]
    pub sealed: fn() -> Vec<SealedRecords>,
}

impl Declared {
    /// The declarations of `S`.
    pub const fn of<S: Service>() -> Self {
        Self {
            name: S::NAME,
            register: S::register,
            operations: || {
                let mut names = Names(Vec::new());
                S::operations(&mut names);
                names.0
            },
            rate: S::rate,
            inner_rates: S::inner_rates,
            countdowns: S::countdowns,
            tagged: S::tagged,
            sealed: S::sealed,
        }
    }
}

/// A list that keeps only the names of operations.
struct Names(Vec<&'static str>);

impl<S: Send + Sync + 'static> Operations<S> for Names {
    fn add<Rq: proto::Operation, E, F, Fut>(&mut self, _run: F) {
        self.0.push(Rq::NAME);
    }
}

/// The services running on a node.
#[derive(Default)]
pub struct Running {
    /// Their names, in the order of their addition.
    pub names: Vec<&'static str>,
    /// Their operations.
    pub handlers: Handlers,
    /// Their background jobs.
    pub jobs: Jobs,
}

impl Running {
    /// Adds a service.
    #[must_use]
    pub fn with<S: Service>(mut self, service: &Arc<S>) -> Self {
        self.names.push(S::NAME);
        self.handlers.extend(service.handlers());
        service.jobs(&mut self.jobs);
        self
    }
}
