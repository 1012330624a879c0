//! Event patterns of EventBridge. They select the events of a rule.
//!
//! Follows <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-create-pattern-operators.html>, and AWS's own matcher where
//! the page is silent: <https://github.com/aws/event-ruler>. A match takes linear time in the size of the event, and a limited
//! number of steps.

mod address;
mod condition;
mod event;
mod json;
mod members;
mod number;
mod parse;
mod pattern;
mod wildcard;

pub use event::Event;
pub use json::{Malformed, check_json, check_json_start};
pub use pattern::Pattern;
