//! The names that make a resource a run's own.

use serde::Serialize;
use std::fmt;
use std::str::FromStr;

const ID_DIGITS: usize = 16;

/// A command that works in a sandbox, with the IAM actions of its load.
pub struct Tool {
    pub command: &'static str,
    pub parameter_actions: &'static [&'static str],
    pub secret_actions: &'static [&'static str],
    pub key_actions: &'static [&'static str],
}

impl Tool {
    /// The first part of all names, and the key of the tag on keys.
    pub(super) fn prefix(&self) -> String {
        format!("lockstep-{}", self.command)
    }
}

/// The random id of one run of `check` or `bench`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct RunId(String);

impl RunId {
    pub(super) fn generate() -> Self {
        let mut bytes = [0; 8];
        aws_lc_rs::rand::fill(&mut bytes).expect("the system has random numbers");
        Self(format!("{:0ID_DIGITS$x}", u64::from_le_bytes(bytes)))
    }

    /// The run in a name of the form `/PREFIX/RUN/…`.
    pub(super) fn of_parameter(tool: &Tool, name: &str) -> Option<Self> {
        let below_prefix = name.strip_prefix(&format!("/{}/", tool.prefix()))?;
        let (id, _) = below_prefix.split_once('/')?;
        id.parse().ok()
    }

    pub(super) fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for RunId {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let is_hex = text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
        if !is_hex || text.len() != ID_DIGITS {
            return Err("a run's id has 16 hexadecimal digits. --clean-up without an id lists the runs");
        }
        Ok(Self(text.to_owned()))
    }
}

impl fmt::Display for RunId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// The names of one run.
pub struct Names {
    pub tool: &'static Tool,
    pub id: RunId,
}

impl Names {
    /// The tag of the run's keys.
    pub fn tag(&self) -> proto::kms::v1::Tag {
        proto::kms::v1::Tag { tag_key: Some(self.tool.prefix()), tag_value: Some(self.id.to_string()) }
    }

    pub fn parameter_path(&self) -> String {
        format!("/{}", self.secret_prefix())
    }

    pub fn record(&self) -> String {
        format!("{}/record", self.parameter_path())
    }

    pub fn secret_prefix(&self) -> String {
        format!("{}/{}", self.tool.prefix(), self.id)
    }

    pub fn secret(&self, number: u32) -> String {
        format!("{}/{number}", self.secret_prefix())
    }

    pub fn clean_up_command(&self) -> String {
        format!("lockstep {} --clean-up {}", self.tool.command, self.id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOOL: Tool = Tool { command: "check", parameter_actions: &[], secret_actions: &[], key_actions: &[] };

    #[test]
    fn only_names_below_a_run_id_belong_to_a_run() {
        let names = Names { tool: &TOOL, id: RunId::generate() };
        assert_eq!(RunId::of_parameter(&TOOL, &names.record()), Some(names.id));

        for name in [
            "/lockstep-check/notes/a",
            "/lockstep-check/0123456789abcdef",
            "/lockstep-check/0123456789abcdef0/a",
            "/lockstep-checks/0123456789abcdef/a",
            "/lockstep-bench/0123456789abcdef/a",
        ] {
            assert_eq!(RunId::of_parameter(&TOOL, name), None, "{name}");
        }
    }
}
