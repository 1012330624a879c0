//! The progress line of long commands. It is drawn on standard error, only if that is a terminal, and is cleared when dropped.

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};
use std::time::Duration;

const REDRAW_EVERY: Duration = Duration::from_millis(250);

/// Shows how many of `total` items are done.
pub fn items(action: &'static str, total: usize) -> ProgressBar {
    start(action, Some(total as u64), "{msg}: {human_pos} of {human_len}, {elapsed}")
}

/// Shows how many items are done, if the total is unknown.
pub fn count(action: &'static str) -> ProgressBar {
    start(action, None, "{msg}: {human_pos}, {elapsed}")
}

/// Shows a number of bytes, and the total if it is known.
pub fn bytes(action: &'static str, total: Option<u64>) -> ProgressBar {
    let template = match total {
        Some(_) => "{msg}: {bytes} of {total_bytes}, {elapsed}",
        None => "{msg}: {bytes}, {elapsed}",
    };
    start(action, total, template)
}

/// Shows a bar for a run of `total` seconds. The caller sets the position, and may replace the message.
pub fn seconds(action: &'static str, total: u64) -> ProgressBar {
    start(action, Some(total), "{bar:24} {pos} of {len} s  {wide_msg}")
}

/// Shows the elapsed time. The caller may replace the message.
pub fn waiting(action: &'static str) -> ProgressBar {
    start(action, None, "{msg}: {elapsed}")
}

fn start(action: &'static str, total: Option<u64>, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("the templates of this file are valid");
    let line = total.map_or_else(ProgressBar::no_length, ProgressBar::new);
    let line = line.with_style(style).with_message(action).with_finish(ProgressFinish::AndClear);
    line.tick();
    if !line.is_hidden() {
        line.enable_steady_tick(REDRAW_EVERY);
    }
    line
}
