//! How long each test takes, and when it last passed on this machine. Runs start the slowest tests first, and CI plans with both.
//!
//! Every run records them in the build directory. A new machine has only the times in the checkout.

use crate::environment::{checkout, target};
use crate::nextest::Test;
use anyhow::{Context as _, Result, bail};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use xmlparser::{Token, Tokenizer};

/// The times in the checkout. Each line has seconds, a tab and a test.
const COMMITTED: &str = ".config/test-times.tsv";
/// Quicker tests are left out there.
const COMMITTED_TIME_MIN: Duration = Duration::from_secs(1);
/// Number of tests that `cargo xtask times` prints.
const PRINTED: usize = 50;

/// What is known about one test.
#[derive(Debug, Clone, Copy, PartialEq)]
struct Timing {
    /// Its duration beside other tests.
    time: Duration,
    /// Unix time of its last pass on this machine.
    passed_at: Option<u64>,
}

/// Timings by [`Test::id`].
#[derive(Debug, Default, PartialEq)]
pub struct Times(BTreeMap<String, Timing>);

impl Times {
    /// Returns this machine's times, and the checkout's for the tests that have not passed here.
    pub fn load() -> Result<Self> {
        let mut times = Self::read(&checkout().join(COMMITTED))?;
        times.0.extend(Self::read(&recorded()?)?.0);
        Ok(times)
    }

    /// Returns the duration of a test.
    pub fn of(&self, test: &Test) -> Option<Duration> {
        self.0.get(&test.id()).map(|timing| timing.time)
    }

    /// Returns the Unix time at which a test last passed on this machine.
    pub fn passed_at(&self, test: &Test) -> Option<u64> {
        self.0.get(&test.id())?.passed_at
    }

    fn read(path: &Path) -> Result<Self> {
        match fs::read_to_string(path) {
            Err(cause) if cause.kind() == ErrorKind::NotFound => Ok(Self::default()),
            text => Self::parse(&text?).with_context(|| format!("failed to read {}", path.display())),
        }
    }

    /// Parses lines of seconds, a test and perhaps a Unix time, with tabs between them.
    pub fn parse(text: &str) -> Result<Self> {
        let mut times = Self::default();
        for line in text.lines() {
            let mut columns = line.split('\t');
            let time = Duration::try_from_secs_f64(columns.next().unwrap_or_default().parse()?)?;
            let id = columns.next().with_context(|| format!("no test in `{line}`"))?;
            let passed_at = columns.next().map(str::parse).transpose()?;
            times.0.insert(id.to_owned(), Timing { time, passed_at });
        }
        Ok(times)
    }
}

/// Adds the tests that passed in nextest's JUnit report to this machine's record, and removes the report.
pub fn record(report: &Path) -> Result<()> {
    let xml = fs::read_to_string(report).with_context(|| format!("nextest wrote no {}", report.display()))?;
    fs::remove_file(report)?;

    // Several runs may end at once.
    let path = recorded()?;
    let lock = File::create(path.with_extension("lock"))?;
    lock.lock()?;

    let mut times = Times::read(&path)?;
    for (id, time) in passed_tests(&xml)? {
        times.0.insert(id, Timing { time, passed_at: Some(unix_time()) });
    }

    let mut text = String::new();
    for (id, timing) in times.0 {
        text += &format!("{:.2}\t{id}\t{}\n", timing.time.as_secs_f64(), timing.passed_at.unwrap_or_default());
    }
    let pending = path.with_extension("new");
    fs::write(&pending, text)?;
    Ok(fs::rename(pending, path)?)
}

/// `cargo xtask times [--write]`.
#[allow(clippy::print_stdout)]
pub fn command(arguments: &[String]) -> Result<()> {
    let mut times: Vec<_> = Times::load()?.0.into_iter().map(|(id, timing)| (id, timing.time)).collect();
    let line = |(id, time): &(String, Duration)| format!("{:.0}\t{id}\n", time.as_secs_f64());
    match arguments {
        [] => {
            times.sort_by_key(|(_, time)| std::cmp::Reverse(*time));
            print!("{}", times.iter().take(PRINTED).map(line).collect::<String>());
        }
        [option] if option == "--write" => {
            times.retain(|(_, time)| *time >= COMMITTED_TIME_MIN);
            fs::write(checkout().join(COMMITTED), times.iter().map(line).collect::<String>())?;
        }
        _ => bail!("unknown options: times [--write]"),
    }
    Ok(())
}

/// Returns the seconds since 1970.
#[allow(clippy::disallowed_methods, reason = "runs are planned by the real clock")]
pub fn unix_time() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

fn recorded() -> Result<PathBuf> {
    Ok(target()?.join("test-times.tsv"))
}

/// Returns the id and the duration of each `testcase` that has not failed.
fn passed_tests(xml: &str) -> Result<Vec<(String, Duration)>> {
    // The attributes of each test. A failure is an element inside of its test, and removes it again.
    let mut cases: Vec<BTreeMap<&str, &str>> = Vec::new();
    let mut is_in_start_tag = false;
    for token in Tokenizer::from(xml) {
        match token? {
            Token::ElementStart { local, .. } => {
                is_in_start_tag = local.as_str() == "testcase";
                match local.as_str() {
                    "testcase" => cases.push(BTreeMap::new()),
                    "failure" | "error" | "skipped" => _ = cases.pop(),
                    _ => {}
                }
            }
            Token::Attribute { local, value, .. } if is_in_start_tag => {
                cases.last_mut().context("an attribute has an element")?.insert(local.as_str(), value.as_str());
            }
            _ => {}
        }
    }

    let mut tests = Vec::new();
    for case in cases {
        let attribute = |name: &str| case.get(name).with_context(|| format!("a testcase has no {name}"));
        let time = Duration::try_from_secs_f64(attribute("time")?.parse()?)?;
        tests.push((format!("{} {}", attribute("classname")?, attribute("name")?), time));
    }
    Ok(tests)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_tests_that_passed_are_recorded() {
        let xml = r#"<?xml version="1.0" encoding="UTF-8"?>
            <testsuites name="nextest-run" time="9.0"><testsuite name="tests::chaos" tests="3">
                <testcase name="a::first" classname="tests::chaos" time="1.500"></testcase>
                <testcase name="broken" classname="tests::chaos" time="2.000">
                    <failure type="test failure">&lt;testcase&gt;</failure><system-out>text</system-out>
                </testcase>
                <testcase name="last" classname="tests::chaos" time="3.000"/>
            </testsuite></testsuites>"#;
        let expected = [
            ("tests::chaos a::first".to_owned(), Duration::from_millis(1_500)),
            ("tests::chaos last".to_owned(), Duration::from_secs(3)),
        ];
        assert_eq!(passed_tests(xml).unwrap(), expected);
    }

    #[test]
    fn the_times_in_the_checkout_count_as_no_pass_on_this_machine() {
        let times = Times::read(&checkout().join(COMMITTED)).unwrap();
        assert!(!times.0.is_empty());
        assert!(times.0.values().all(|timing| timing.passed_at.is_none()));
    }
}
