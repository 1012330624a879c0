//! The command line of `cargo xtask release`.

use crate::platform::Platform;
use anyhow::{Context as _, Result, bail, ensure};
use std::path::{PathBuf, absolute};

const USAGE: &str = "release [--out DIR] [--no-clients] [[--target TUPLE] [--binary FILE] [--client-binary FILE]]...";

/// What to release, and where to write it.
pub struct Options {
    /// Never empty.
    pub targets: Vec<Target>,
    /// The directory for the files, instead of the default.
    pub out: Option<PathBuf>,
    /// Whether to build the packages for Python, Node, Go and Java.
    pub with_clients: bool,
}

/// A platform, and those of its programs that are already built.
pub struct Target {
    /// Where the programs run.
    pub platform: Platform,
    /// The whole program.
    pub binary: Option<PathBuf>,
    /// The client-only program.
    pub client_binary: Option<PathBuf>,
}

impl Target {
    fn new(platform: Platform) -> Self {
        Self { platform, binary: None, client_binary: None }
    }
}

impl Options {
    /// A program belongs to the preceding `--target`, or else to this machine. Without either, all platforms are built.
    pub fn parse(arguments: &[String]) -> Result<Self> {
        let mut options = Self { targets: Vec::new(), out: None, with_clients: true };
        let mut words = arguments.iter();
        while let Some(word) = words.next() {
            let mut value = || words.next().with_context(|| format!("{word} needs a value"));
            match word.as_str() {
                "--target" => options.add_target(Platform::parse(value()?)?)?,
                "--binary" => set_program(&mut options.last_target().binary, value()?)?,
                "--client-binary" => set_program(&mut options.last_target().client_binary, value()?)?,
                "--out" => options.out = Some(absolute(value()?)?),
                "--no-clients" => options.with_clients = false,
                other => bail!("unknown option {other}: {USAGE}"),
            }
        }

        if options.targets.is_empty() {
            options.targets.extend(Platform::ALL.map(Target::new));
        }
        Ok(options)
    }

    fn add_target(&mut self, platform: Platform) -> Result<()> {
        let is_new = self.targets.iter().all(|target| target.platform != platform);
        ensure!(is_new, "{} is selected twice: put --target before its programs", platform.tuple());
        self.targets.push(Target::new(platform));
        Ok(())
    }

    fn last_target(&mut self) -> &mut Target {
        if self.targets.is_empty() {
            self.targets.push(Target::new(Platform::HOST));
        }
        self.targets.last_mut().expect("there is a target now")
    }
}

fn set_program(program: &mut Option<PathBuf>, file: &str) -> Result<()> {
    ensure!(program.is_none(), "{file} is a second program for one platform: put --target before it");
    let path = absolute(file)?;
    ensure!(path.is_file(), "no program at {file}");
    *program = Some(path);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Options> {
        Options::parse(&line.split_whitespace().map(str::to_owned).collect::<Vec<_>>())
    }

    #[test]
    fn a_program_belongs_to_the_preceding_target() {
        let line = "--target x86_64-unknown-linux-gnu --target aarch64-unknown-linux-gnu --binary /bin/sh";
        let prebuilt: Vec<_> = parse(line).unwrap().targets.iter().map(|target| target.binary.is_some()).collect();
        assert_eq!(prebuilt, [false, true]);

        assert_eq!(parse("").unwrap().targets.len(), Platform::ALL.len());
        assert_eq!(parse("--binary /bin/sh").unwrap().targets.len(), 1);
    }

    #[test]
    fn bad_options_are_rejected() {
        for (line, expected) in [
            ("--out", "--out needs a value"),
            ("--publish", "unknown option --publish"),
            ("--binary missing", "no program at missing"),
            ("--binary /bin/sh --binary /bin/sh", "a second program"),
            ("--target x86_64-unknown-linux-gnu --target x86_64-unknown-linux-gnu", "selected twice"),
        ] {
            let error = parse(line).err().unwrap().to_string();
            assert!(error.contains(expected), "{line}: {error}");
        }
    }
}
