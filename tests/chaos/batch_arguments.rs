//! Arguments after `--crash-points` and `--planted`: names, a seed, and the file for the results.

use anyhow::{Context as _, Result, bail};
use std::path::PathBuf;

/// The parsed arguments.
pub(crate) struct BatchArguments {
    /// The crash points or planted bugs to run. Empty means all.
    pub(crate) names: Vec<String>,
    pub(crate) seed: u64,
    /// The file to which each run appends its report, as a line of JSON.
    pub(crate) record: Option<PathBuf>,
}

impl BatchArguments {
    pub(crate) fn parse(words: &[String]) -> Result<Self> {
        let mut parsed = Self { names: Vec::new(), seed: tests::seed(), record: None };
        let mut words = words.iter();
        while let Some(word) = words.next() {
            let mut value = || words.next().with_context(|| format!("{word} wants a value"));
            match word.as_str() {
                "--seed" => parsed.seed = value()?.parse()?,
                "--record" => parsed.record = Some(value()?.into()),
                option if option.starts_with("--") => {
                    bail!("unknown option {option}: [NAME…] [--seed S] [--record FILE]")
                }
                names => parsed.names.extend(names.split(',').map(str::to_owned)),
            }
        }
        Ok(parsed)
    }
}
