//! `--follow`: keeps a command running, and updates its result when a parameter or secret changes.

mod changes;
mod child;
mod job;
mod retry;
mod terminal;

pub use changes::Changes;
pub use child::{ChildOutcome, supervise};
pub use retry::{is_throttled, jittered, retry_while_throttled};
