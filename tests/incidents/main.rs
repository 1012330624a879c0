//! What goes wrong in production, on real processes. A node that cannot do its job has to say so, and name the fix. `cargo xtask
//! interop` runs these tests.

mod addresses;
mod bucket;
mod bystander;
mod clocks;
mod isolated_copy;
mod log;
mod lost_writes;
mod node;
mod operators;
mod proxies;
mod rates;
mod reload;
mod resources;
mod runaway_account;
mod seals;
mod shutdown;
mod sites;
mod stream_limits;
mod vault_tokens;
