//! Copies parameters and secrets between servers that have the API of AWS: once by `lockstep import`, and continuously by
//! `lockstep mirror`. The module `vault` imports from Vault and OpenBao. The crate `transfer` plans and makes all writes.

mod import;
mod mirror;
mod servers;
mod state;
mod vault;
mod writer;

pub use import::run as import;
pub use mirror::run as mirror;
pub use vault::VaultOptions;
