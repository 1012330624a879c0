//! The format of `cases.toml`.

use super::inputs::Input;
use crate::sweeps::plan::Members;
use crate::sweeps::rules::{Patterns, read_toml};
use anyhow::Result;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The contents of `cases.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Cases {
    /// Operations and commands that change no resource.
    pub(super) read_only: Patterns,
    /// The others without a case, each with its reason.
    pub(super) exempt: BTreeMap<String, String>,
    /// Facts that are never compared.
    pub(super) volatile: Patterns,
    /// The scripts that share a cluster and its forks.
    pub(super) together: Vec<Script>,
    /// Those with a cluster of their own.
    pub(super) alone: Vec<Script>,
}

/// Writes to the resources of one fixture. Each starts from the state that the previous one has left.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Script {
    /// The reads of the other sweeps that show these writes.
    #[serde(default)]
    pub(super) shown_by: Patterns,
    /// Sections for the configuration of the node that takes the writes.
    #[serde(default)]
    pub(super) configuration: String,
    /// True if it needs a cluster in `eu-west-1`.
    #[serde(default)]
    pub(super) has_other_region: bool,
    /// True if it needs a development cluster.
    #[serde(default)]
    pub(super) is_development: bool,
    /// Writes that the cluster has already lost when the script begins.
    #[serde(default)]
    pub(super) lost_earlier: Vec<Step>,
    pub(super) steps: Vec<Step>,
}

/// A call, and what to expect of a merge that follows its loss.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Step {
    /// An operation such as `kms:CreateKey`, or a command such as `operator credential create`.
    pub(super) call: String,
    /// The members that differ from the operation's first request in the other sweeps.
    #[serde(default)]
    pub(super) request: Members,
    #[serde(default)]
    pub(super) by_other_account: bool,
    /// The arguments of a command.
    #[serde(default)]
    pub(super) arguments: Vec<String>,
    /// The node that gets the command. It starts when it is first named.
    #[serde(default)]
    pub(super) node: usize,
    /// True for a call that fails until an election or some work in the background has ended.
    #[serde(default)]
    pub(super) retries: bool,
    /// Starts or stops the other Region before the call.
    pub(super) other_region_runs: Option<bool>,
    /// What to compute before the call.
    pub(super) input: Option<Input>,
    /// Placeholders, and the JSON pointers to their values in the response. `NAME_base64` has the encoded value.
    #[serde(default)]
    pub(super) keep: BTreeMap<String, String>,
    /// A call after the write that changes nothing, and keeps placeholders for the reads.
    pub(super) then: Option<Box<Step>>,
    /// Further reads that show the write.
    #[serde(default)]
    pub(super) reads: Vec<Read>,
    /// The fact that ends a write that goes on in the background.
    pub(super) until: Option<String>,

    /// True for a call that is not lost, but prepares the next case.
    #[serde(default)]
    pub(super) prepares: bool,
    /// True if a promotion loses the write, and not a restore. Such a case ends its script.
    #[serde(default)]
    pub(super) by_promotion: bool,

    /// Why no read shows the write. The merge must have a line for it.
    pub(super) unseen: Option<String>,
    /// Why the merge may drop the write without a line.
    pub(super) harmless: Option<String>,
    /// Facts in which the repeated write may differ from the lost one.
    #[serde(default)]
    pub(super) may_differ: Patterns,
    /// A fact that holds only once the merge has repeated the write.
    pub(super) repeated_as: Option<String>,
    /// The error of the same call after the merge, for a repeated write that no read shows.
    pub(super) then_fails_with: Option<String>,
    /// The name that a line of the merge must have.
    pub(super) named: Option<String>,
}

/// An operation or command that reads. The fields are those of [`Step`].
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Read {
    pub(super) call: String,
    #[serde(default)]
    pub(super) request: Members,
    #[serde(default)]
    pub(super) arguments: Vec<String>,
    /// The JSON pointer to the part of the response that counts. Default: all.
    #[serde(default)]
    pub(super) part: String,
}

impl Cases {
    pub(super) fn read() -> Result<Self> {
        read_toml("lost_writes/cases.toml")
    }
}

impl Script {
    /// Returns the case with this index, and the steps that prepare it.
    pub(super) fn case(&self, index: usize) -> Option<(&Step, &[Step])> {
        self.steps.split_inclusive(|step| !step.prepares).nth(index)?.split_last()
    }
}

/// Returns true for the label of a command, and false for that of an operation.
pub(super) fn is_command(label: &str) -> bool {
    !label.contains(':')
}
