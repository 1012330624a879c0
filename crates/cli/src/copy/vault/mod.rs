//! `lockstep import --from-vault`: copies the secrets of a KV engine of Vault or OpenBao into Secrets Manager.

mod import;
mod kv;
mod limits;
mod names;
mod options;
mod report;
mod server;
mod tags;
mod variables;

pub use import::run;
pub use options::VaultOptions;
