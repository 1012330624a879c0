//! Lockstep with other people's servers. `cargo xtask interop` runs these tests.

mod load_balancers;
