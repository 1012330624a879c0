//! Command line of `cargo xtask chaos`.

use anyhow::{Context as _, Result, bail};
use std::path::PathBuf;
use std::time::Duration;
use tests::chaos::Length;
use tests::chaos::scenarios::{self, Make};

const USAGE: &str = "\
chaos [options]
  --minutes M          goes on for so long (default: every scenario once)
  --seed S             the first run's choices; the next run has the next number (default: from the commit)
  --scenario F1,F7     only these (default: all but `kills`)
  --cycles N           goes on until so many faults were seen; the scenario is `kills` unless others are named
  --short              the short form of each, as in the tests
  --record FILE        appends a line of JSON for each run
  --program FILE       what runs instead of lockstep, such as lockstep-faulty
  --env [NODE:]NAME=VALUE   a variable of each node's process, or of one node's (0 is the first)
  --list               says what there is
chaos --crash-points [POINT,...] [--seed S] [--record FILE]   a crash at every crash point
chaos --planted [BUG,...] [--seed S] [--record FILE]          every planted bug has to be noticed
chaos --list-crash-points | --list-planted | --list-simulated  their names, and the bugs that are left to the simulation";

/// The parsed command line. [`USAGE`] describes the options.
pub(crate) struct Arguments {
    pub(crate) minutes: Option<Duration>,
    pub(crate) seed: u64,
    pub(crate) length: Length,
    pub(crate) record: Option<PathBuf>,
    pub(crate) program: Option<PathBuf>,
    /// The node, name and value of each `--env`. Without a node, all nodes get the variable.
    pub(crate) environment: Vec<(Option<usize>, String, String)>,
    /// The minimum number of faults that must take effect, over all runs.
    pub(crate) cycles: usize,
    pub(crate) list: bool,
    /// True in the child process that runs inside Linux namespaces.
    pub(crate) inside: bool,
    /// The names given with `--scenario`.
    named: Vec<String>,
}

impl Arguments {
    pub(crate) fn parse(mut words: impl Iterator<Item = String>) -> Result<Self> {
        let mut arguments = Self {
            minutes: None,
            seed: tests::seed(),
            length: Length::Full,
            record: None,
            program: None,
            environment: Vec::new(),
            cycles: 0,
            list: false,
            inside: false,
            named: Vec::new(),
        };

        while let Some(word) = words.next() {
            let mut value = || words.next().with_context(|| format!("{word} wants a value\n{USAGE}"));
            match word.as_str() {
                "--minutes" => arguments.minutes = Some(Duration::from_secs_f64(value()?.parse::<f64>()? * 60.0)),
                "--seed" => arguments.seed = value()?.parse()?,
                "--scenario" => arguments.named.extend(value()?.split(',').map(str::to_owned)),
                "--cycles" => arguments.cycles = value()?.parse()?,
                "--short" => arguments.length = Length::Short,
                "--record" => arguments.record = Some(value()?.into()),
                "--program" => arguments.program = Some(value()?.into()),
                "--env" => arguments.environment.push(variable(&value()?)?),
                "--inside" => arguments.inside = true,
                "--list" => arguments.list = true,
                other => bail!("unknown option {other}\n{USAGE}"),
            }
        }

        if arguments.cycles > 0 && arguments.named.is_empty() {
            arguments.named.push(scenarios::KILLS.to_owned());
        }
        Ok(arguments)
    }

    /// Returns the constructors of the named scenarios. Without names, of all except `kills`.
    pub(crate) fn scenarios(&self) -> Result<Vec<Make>> {
        let all = scenarios::all();
        if self.named.is_empty() {
            return Ok(all.into_iter().filter(|make| make().name() != scenarios::KILLS).collect());
        }

        let find = |name: &String| {
            let found = all.iter().find(|make| make().name().eq_ignore_ascii_case(name));
            found.copied().with_context(|| format!("no scenario is called {name}; --list says what there is"))
        };
        self.named.iter().map(find).collect()
    }
}

/// Parses `[NODE:]NAME=VALUE` into its three parts.
fn variable(text: &str) -> Result<(Option<usize>, String, String)> {
    let (name, value) = text.split_once('=').with_context(|| format!("{text} is not [NODE:]NAME=VALUE"))?;
    Ok(match name.split_once(':') {
        Some((node, name)) => (Some(node.parse()?), name.to_owned(), value.to_owned()),
        None => (None, name.to_owned(), value.to_owned()),
    })
}
