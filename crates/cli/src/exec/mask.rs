//! `exec --mask`: tells the runner of GitHub Actions which text to hide in a job's log.
//!
//! <https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands#masking-a-value-in-a-log>

use anyhow::{Context as _, Result};
use std::io::Write as _;

/// True in a job of GitHub Actions. Anywhere else, the workflow commands would print the values.
pub(super) fn is_possible() -> bool {
    std::env::var_os("GITHUB_ACTIONS").is_some_and(|value| value == "true")
}

/// The runner reads commands from both streams. Standard output is the one that a step may send to a file or a variable.
pub(super) fn announce<'a>(values: impl Iterator<Item = &'a String>) -> Result<()> {
    let commands: String = values.map(|value| commands(value)).collect();
    std::io::stderr().lock().write_all(commands.as_bytes()).context("failed to mask the values")
}

/// The runner masks each line of the log by itself, and decodes `%0A`, `%0D` and `%25` in a command.
fn commands(value: &str) -> String {
    let lines = value.split(['\n', '\r']).map(str::trim).filter(|line| !line.is_empty());
    lines.map(|line| format!("::add-mask::{}\n", line.replace('%', "%25"))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_is_masked_and_stays_text() {
        assert_eq!(
            commands("a%0Ab\r\n\n  c\r::stop-commands::x\n"),
            "::add-mask::a%250Ab\n::add-mask::c\n::add-mask::::stop-commands::x\n"
        );
        assert_eq!(commands(" "), "");
    }
}
