//! The warnings of commands that could not read their values from one view. A server that has no such read causes none.

use crate::output;
use std::sync::Once;
use transfer::place::{Consistency, Contents, Place};

const TOO_LARGE: &str = "are too many or too large for one read";

/// Warns about the values of `exec` or `render`. `--follow` reads them again and again, so this warns only once.
pub fn note_consistency(consistency: client::Consistency) {
    static WARNING: Once = Once::new();
    if consistency == client::Consistency::TooLarge {
        WARNING.call_once(|| warn_of_single_reads("the values", TOO_LARGE));
    }
}

/// Warns about the values of `export` or `compare`.
pub fn note_place(place: &Place<'_>, contents: &Contents) {
    let reason = match contents.consistency {
        Consistency::OneView | Consistency::Unsupported => return,
        Consistency::TooLarge => TOO_LARGE,
        Consistency::Changing => "keep being created or deleted",
    };
    warn_of_single_reads(&format!("the values in {}", place.path), reason);
}

fn warn_of_single_reads(values: &str, reason: &str) {
    output::warn(&format!(
        "{values} {reason}, so they were read one by one. A concurrent change can show in only some of them."
    ));
}
