//! Lints the public protos with buf, and checks that they break no client of a release.

use crate::environment::run;
use crate::script_linters::javascript_linter;
use anyhow::Result;

/// The program in npm's package.
pub const BUF: &str = "@bufbuild/buf/bin/buf";
/// The protos of the latest release. A checkout may have no history.
const RELEASED: &str = "tests/lint/released-protos.binpb.gz";

/// Runs `buf lint` and `buf breaking`.
pub fn lint() -> Result<()> {
    run(javascript_linter(BUF)?.args(["lint", "proto/api"]))?;
    run(javascript_linter(BUF)?.args(["breaking", "proto/api", "--against", RELEASED]))
}

/// Makes the checkout's protos the released ones, if they are compatible with those.
pub fn record() -> Result<()> {
    lint()?;
    run(javascript_linter(BUF)?.args(["build", "proto/api", "--exclude-source-info", "--output", RELEASED]))
}
