//! Delivery to the outside: webhooks, functions and subscribers.

pub(crate) mod event_targets;
pub(crate) mod invoke;
pub(crate) mod rotation_functions;
pub(crate) mod sending;
pub(crate) mod sns_endpoints;
