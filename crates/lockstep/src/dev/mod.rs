//! `lockstep dev`: a cluster on this machine, with one process per zone and one endpoint for all of them.

mod command;
pub mod control;
mod directory;
mod event_webhooks;
mod first_request;
pub mod guard;
mod health;
mod layout;
mod limits;
mod links;
mod listeners;
mod missing_rights;
mod ports;
mod processes;
mod proxy;
mod ready;
mod regions;
pub mod registry;
pub mod relay;
mod rotation_failures;
mod run;
mod signals;
mod startup;
mod welcome;
mod zones;

pub use layout::Layout;
pub use run::run;
