//! Encrypts a database under another disk key while it is in use. See decision 216.

mod mirrored;
mod old_files;
mod run;
mod turns;

pub(super) use mirrored::{Cursors, Mirrored};
pub(super) use run::Rekey;
#[cfg(test)]
pub(super) use run::RekeyStep;
pub(super) use turns::Turns;
