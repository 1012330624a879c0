//! `lockstep-faulty`, the build with crash points and planted bugs. The product contains neither. For complete runs use
//! `cargo xtask chaos --crash-points` and `--planted`.

mod callers;
mod check;
mod crashes;
mod forks;
mod guards;
mod keyring;
mod migration;
mod planted;
mod product;
mod promotion;
mod rejoin;
mod reverts;
mod stacks;
mod upgrade;
