//! The limits that no request shows. The sizes of requests and responses are in [`proto::values`].

use access::{NamedRate, Rate};

/// Maximum size of a transaction's commands. They can be larger than the request: a new key encrypts a secret's versions again.
pub(crate) const COMMANDS_BYTES_MAX: usize = 8 << 20;

/// The time in which a call must have run its steps. Our clients try another node after four seconds, and must learn before
/// that to send less.
pub(crate) const STEPS_MILLIS_MAX: u64 = 3_000;

/// How often a write starts over because its values or its account's permissions have changed meanwhile.
pub(crate) const ATTEMPTS_MAX: usize = 32;

/// A denied read counts as this many values. Each writes an audit record, and needs no permission.
pub(crate) const DENIED_READ_COST: u64 = 10;

/// Writes per second and account: one full call.
pub(crate) const WRITE_RATE: NamedRate = rate("WriteValues", 1_000, 1_000);

/// Values per second and account, as for GetParameter. The largest folder is the default quota of advanced parameters.
pub(crate) const READ_RATE: NamedRate = rate("GetValues", 10_000, 100_000);

/// The request rates. Each has the name of its operation.
pub const RATES: [NamedRate; 2] = [WRITE_RATE, READ_RATE];

const fn rate(operation: &'static str, per_second: u64, cost_max: u64) -> NamedRate {
    NamedRate { service: "lockstep", rate: Rate { cost_max, ..Rate::per_second(operation, per_second) } }
}
