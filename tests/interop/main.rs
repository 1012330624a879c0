//! Lockstep with other people's servers and libraries. `cargo xtask interop` runs these tests.

mod grpc_clients;
mod load_balancers;
mod production;
