//! Closes an account: waits, deletes its rows, and sees them shredded. Decision 209 has the reasons.
//!
//! The state of the account is an identity, which all Regions share. Each Region keeps its own
//! [progress](crate::state::closure), and its [`leader`] runs its own [`erasure`].

mod erasure;
pub(crate) mod leader;
mod operator;
