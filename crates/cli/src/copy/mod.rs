//! Copies parameters and secrets between servers that have the API of AWS: once by `lockstep import`, and continuously by
//! `lockstep mirror`. The module `vault` imports from Vault and OpenBao.

mod import;
#[cfg(test)]
mod kit;
mod mirror;
mod own_arn;
mod parameters;
mod route;
mod secrets;
mod step;
mod vault;

pub use import::run as import;
pub use mirror::run as mirror;
pub use vault::VaultOptions;
