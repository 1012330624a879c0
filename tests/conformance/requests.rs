//! A valid request for every operation of AWS JSON, and an account with the resources that the requests name.

mod account;
mod entrance;
mod members;
mod operation;

pub(crate) use account::{Account, UNKNOWN};
pub(crate) use entrance::{Entrance, FIRST_WRITE, Outcome, Outcomes};
pub(crate) use members::{Kind, members};
pub(crate) use operation::Operation;
