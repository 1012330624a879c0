//! Functions that rotate secrets inside the node, so that users need not deploy any: new passwords for databases, and
//! new values from webhooks.
//!
//! They do the same as AWS's own rotation functions, with the same secrets:
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/reference_available-rotation-templates.html>.
//!
//! `docs/decisions/0066-rotators-have-the-permissions-of-a-role.md` has the reasons.

mod bson;
mod database;
mod documentdb;
mod event;
mod limits;
mod login;
mod mysql;
mod network;
mod old_logins;
mod password;
mod postgresql;
mod redis;
mod redshift;
mod steps;
mod webhook;

pub use network::DatabaseRotator;

pub use webhook::WebhookRotator;
