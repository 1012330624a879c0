//! The policies of a node. A development cluster may allow requests that they deny: then each denial is logged, and kept in a
//! file from which `lockstep dev` makes a policy.

use crate::Config;
use access::policy::Denial;
use access::{CallerKind, Evaluator, Policies, Question, SoftPolicies};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fs::OpenOptions;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

/// Largest number of denials that are kept.
const DENIALS_MAX: usize = 10_000;

/// The requests that policies would have denied.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SoftDenial {
    /// The ARN of the user, role or other caller.
    pub principal: String,
    /// Such as `kms:Encrypt`.
    pub action: String,
    /// The ARN of the resource.
    pub resource: String,
    /// True if a statement denies it, so that no further right helps.
    pub is_explicit: bool,
}

struct Denials {
    path: PathBuf,
    seen: Mutex<BTreeSet<SoftDenial>>,
}

/// The policies that a node's configuration asks for.
pub(crate) fn policies(config: &Config) -> Arc<dyn Policies> {
    if !config.soft_policies {
        return Arc::new(Evaluator::default());
    }
    let denials = Denials { path: SoftDenial::file_in(&config.data_dir), seen: Mutex::default() };
    Arc::new(SoftPolicies::new(Box::new(move |question: &Question<'_>, denial| denials.add(question, denial))))
}

impl SoftDenial {
    /// The file of a node with this data directory.
    pub fn file_in(data_dir: &Path) -> PathBuf {
        data_dir.join("soft-denials.jsonl")
    }

    /// The denials of a node with this data directory, since the file was last removed.
    pub fn read(data_dir: &Path) -> Vec<Self> {
        let text = std::fs::read_to_string(Self::file_in(data_dir)).unwrap_or_default();
        // The last line may be cut short.
        text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
    }

    fn new(question: &Question<'_>, denial: Denial) -> Self {
        let caller = question.caller;
        let principal = match &caller.kind {
            CallerKind::Role { role } => role.to_string(),
            _ => caller.arn.clone(),
        };
        Self {
            principal,
            action: question.action.to_owned(),
            resource: question.resource.arn.to_string(),
            is_explicit: matches!(denial, Denial::Explicit(_)),
        }
    }
}

impl Denials {
    fn add(&self, question: &Question<'_>, denial: Denial) {
        let denial = SoftDenial::new(question, denial);
        gateway::add_soft_denial(format!("{} {}", denial.action, denial.resource));

        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        if seen.len() >= DENIALS_MAX || !seen.insert(denial.clone()) {
            return;
        }

        let SoftDenial { principal, action, resource, .. } = &denial;
        tracing::warn!(principal, action, resource, "policies would deny this");
        let line = serde_json::to_string(&denial).expect("strings serialise");
        let file = OpenOptions::new().create(true).append(true).open(&self.path);
        if let Err(cause) = file.and_then(|mut file| writeln!(file, "{line}")) {
            tracing::warn!(%cause, "failed to add a denial to the policy summary");
        }
    }
}
