//! IAM's policy language: a strict parser, and the evaluation of policies. In doubt, a request is denied.
//!
//! [`Policy::parse`] reads a document once. [`decide`] decides on a request. [`explain`] decides too, and returns the result of
//! every statement. They use no clock, tables or network. [`Keys`] provides the condition keys.
//!
//! An Encrypt by a user with one statement takes 0.1 µs with a key policy of one statement, and 2 µs with one of 100.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html>

mod action;
mod bypass;
mod condition;
mod decision;
mod document;
mod element;
mod explanation;
mod ineffective;
mod json;
mod keys;
mod known_actions;
mod malformed;
mod mistake;
mod operator;
mod outsiders;
mod pattern;
mod possible;
mod principal;
mod public;
mod request;
mod resource;
mod rewrite;
mod shape;
mod shared_providers;
mod statement;
mod unknown;

pub use bypass::{BINDING_READS, BYPASSES_DENY, is_read_denied, reads_parameters};
pub use decision::{Decision, Denial, Layer, Policies, Position, decide};
pub use document::{Policy, PolicyKind};
pub use explanation::{Explanation, StatementResult, explain};
pub use ineffective::ineffective_statements;
pub use json::items;
pub(crate) use keys::{Availability, Calls, availability, is_key_of_service};
pub use malformed::Malformed;
pub use mistake::{Mistake, Place};
pub(crate) use possible::{Influence, influences, is_always_denied, possible};
pub use principal::{Principal, PrincipalKind};
pub use request::{Keys, Request, withheld};
pub use rewrite::{PolicyText, Pretty};
pub use statement::{Effect, Mismatch};
pub(crate) use unknown::Unknown;

#[cfg(test)]
mod tests;
