//! This package has no code. Cargo gives a dependency only the features that the selected packages ask for, so the tests of one crate
//! would compile many dependencies a second time. `cargo xtask test -p NAME` also selects this package, which asks for all of them.
