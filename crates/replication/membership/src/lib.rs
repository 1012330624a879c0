//! Decisions about members, keyrings and sites, without I/O. `node` gathers their inputs and acts on them, and `tests/models`
//! explores them in every order of events.

pub mod keyring;
pub mod nodes;
pub mod promotion;
pub mod reconciler;
pub mod rejoin;
pub mod removal;
pub mod voters;
