//! Merges lost writes into the cluster, or reports what a merge would do. Lost writes are changes that a backup or a
//! snapshot file has, and that the cluster lacks since a restore or a failover.

use super::histories::Change;
use super::plan::{Item, Plan, Step};
use super::values::{self, Verdict, present_row};
use crate::RestoreError;
use crate::limits;
use crate::messages::lost_write::State;
use crate::messages::{LostWrite, NoteMergedRows};
use crate::restore::RestoreContext;
use crate::restore::guard_comparison::{Difference, Guard};
use crate::restore::resources::Restored;
use crate::restore::values::Comparison;
use crate::tracked_tables::hash;
use acmpca::merge::LostAuthority;
use operation::ApiCall;
use secretsmanager::WholeSecret;
use secretsmanager::whole_value::{Absence, WholeValue};
use serde_json::{Value, json};
use ssm::WholeParameter;
use std::collections::{BTreeMap, BTreeSet};

/// The operator's choices.
#[derive(Clone, Copy)]
pub struct Mode {
    /// True if nothing is changed.
    pub is_dry_run: bool,
    /// True if keys and values come back although a revocation is left to the operator.
    pub ignores_revocations: bool,
    /// True if a newer source has left a revocation to the operator.
    pub follows_open_revocation: bool,
}

/// What became of an item.
enum Outcome {
    /// It is merged, or would be. With a remark.
    Done(String),
    Manual(String),
    Nothing,
}

struct Merge {
    mode: Mode,
    /// True while a lost revocation is not reapplied. It holds for all accounts: a policy can name any principal.
    has_open_revocation: bool,
    /// The rows that this merge has changed, as it left them.
    changed: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// The rows in which a dry run would have reapplied a revocation.
    would_change: BTreeSet<Vec<u8>>,
}

/// Takes the steps of a plan. One that fails does not stop the others.
///
/// # Errors
/// When an audit record cannot be kept.
pub async fn merge(context: &RestoreContext<'_>, plan: Plan, mode: Mode) -> Result<Vec<LostWrite>, RestoreError> {
    let Plan { items, mut notes } = plan;
    // The notes let a later merge tell this one's writes from a client's. They come first, in case it is interrupted.
    if !mode.is_dry_run {
        note(context, &notes).await?;
    }

    let mut merge = Merge {
        mode,
        has_open_revocation: mode.follows_open_revocation && !mode.ignores_revocations,
        changed: BTreeMap::new(),
        would_change: BTreeSet::new(),
    };
    let mut writes = Vec::new();
    for Item { account, name, step } in items {
        let context = context.of_account(&account);
        let kind = step.kind();
        let row = step.restored_row();
        let (state, detail) = match merge.run_step(&context, &name, step).await {
            Ok(Outcome::Nothing) => continue,
            Ok(Outcome::Done(remark)) => (if mode.is_dry_run { State::Lost } else { State::Merged }, remark),
            Ok(Outcome::Manual(reason)) => (State::Manual, reason),
            Err(cause) => (State::Failed, cause.to_string()),
        };

        if let Some(row) = row.filter(|_| state == State::Merged) {
            let value = context.host.replica().read().await?.get(&row);
            merge.changed.insert(row, value);
        }
        let is_open = matches!(state, State::Manual | State::Failed);
        merge.has_open_revocation |= kind == REVOCATION && is_open && !mode.ignores_revocations;
        if !mode.is_dry_run && state != State::Manual {
            context.log.record(kind, &name, is_open.then_some(&detail))?;
        }
        writes.push(LostWrite {
            kind: kind.to_owned(),
            account: account.to_string(),
            name,
            state: state.into(),
            detail,
        });
    }

    // Add the hashes of the rows as this merge has left them. Contested rows have no hashes, and get none.
    notes.rows.retain(|note| merge.changed.contains_key(&note.row) && !note.hashes.is_empty());
    for note in &mut notes.rows {
        note.hashes = vec![hash(merge.changed[&note.row].as_deref())];
    }
    note(context, &notes).await?;
    Ok(writes)
}

async fn note(context: &RestoreContext<'_>, notes: &NoteMergedRows) -> Result<(), RestoreError> {
    for rows in notes.rows.chunks(limits::MERGED_ROWS_AT_ONCE) {
        context.host.propose(NoteMergedRows { fork: notes.fork, rows: rows.to_vec() }).await?;
    }
    Ok(())
}

const REVOCATION: &str = "revocation";
const BLOCKED_BY_REVOCATIONS: &str = "it waits until the revocations are repeated, or for --ignore-revocations";
const DISABLED: &str = "disabled, because revocations are left to repeat";

impl LostWrite {
    /// True for a revocation that no merge reapplies.
    pub fn is_open_revocation(&self) -> bool {
        self.kind == REVOCATION && matches!(self.state(), State::Manual | State::Failed)
    }
}

impl Step {
    fn restored_row(&self) -> Option<Vec<u8>> {
        match self {
            Self::Key(saved) => Some(saved.row()),
            Self::Secret(change, _) | Self::Parameter(change) => Some(change.row.clone()),
            _ => None,
        }
    }

    fn kind(&self) -> &'static str {
        match self {
            Self::Revoke(..) | Self::RevokeByHand(_) => REVOCATION,
            Self::Key(_) | Self::CancelDeletion | Self::Conflict | Self::MaterialAtRisk(_) => "key",
            Self::Material(_) => "rotation",
            Self::Authority(_) => "ca",
            Self::Secret(..) => "secret",
            Self::Parameter(_) => "parameter",
            Self::Other(..) => "other",
        }
    }
}

impl Merge {
    async fn run_step(
        &mut self,
        context: &RestoreContext<'_>,
        name: &str,
        step: Step,
    ) -> Result<Outcome, RestoreError> {
        let should_write = !self.mode.is_dry_run;
        match step {
            Step::Revoke(call, change) => self.revoke(context, call, change).await,
            Step::RevokeByHand(reason) => Ok(Outcome::Manual(reason.to_owned())),
            Step::Other(happened, _) => Ok(Outcome::Manual(format!("{happened} in the lost writes"))),
            Step::MaterialAtRisk(reason) => {
                Ok(Outcome::Manual(format!("{reason}. `operator restore --key --from` keeps it")))
            }
            Step::Conflict => Ok(Outcome::Manual(RestoreError::ConflictingMaterial.to_string())),
            Step::Material(_) if self.has_open_revocation => Ok(Outcome::Manual(BLOCKED_BY_REVOCATIONS.to_owned())),
            Step::Key(mut saved) => {
                // An open revocation makes the key return disabled. The plan has filtered its aliases already.
                saved.for_merge(self.has_open_revocation, |_| true);
                if should_write {
                    context.copy_key(&saved).await?;
                    context.copy_material(&saved).await?;
                }
                Ok(Outcome::Done(
                    if saved.is_disabled() { "disabled: check its aliases and who may use it" } else { "" }.to_owned(),
                ))
            }
            Step::Material(saved) => {
                if should_write {
                    context.copy_material(&saved).await?;
                }
                Ok(Outcome::Done(String::new()))
            }
            Step::CancelDeletion => {
                if should_write {
                    context.call_present("kms", "CancelKeyDeletion", &json!({ "KeyId": name })).await?;
                }
                Ok(Outcome::Done("by kms:CancelKeyDeletion, which leaves it disabled".to_owned()))
            }
            Step::Authority(lost) => self.authority(context, *lost).await,
            Step::Secret(change, forked_at) => {
                // The comparison comes first. The write then fails if a client changes the value after the verdict.
                let comparison = context.compare::<WholeSecret>(name, Absence::Lost).await?;
                let verdict = values::of_secret(context, &change, forked_at, comparison.is_destroyed).await?;
                self.value(context, &change, comparison, verdict).await
            }
            Step::Parameter(change) => {
                let comparison = context.compare::<WholeParameter>(name, Absence::Lost).await?;
                let verdict = values::of_parameter(context, &change).await?;
                self.value(context, &change, comparison, verdict).await
            }
        }
    }

    async fn revoke(
        &mut self,
        context: &RestoreContext<'_>,
        call: ApiCall,
        change: Change,
    ) -> Result<Outcome, RestoreError> {
        if self.mode.is_dry_run {
            self.would_change.insert(change.row);
        } else {
            // The row must be as the plan saw it, or as this merge last left it. Otherwise a client has changed it.
            if present_row(context, &change).await? != *self.changed.get(&change.row).unwrap_or(&change.present) {
                return Ok(Outcome::Manual("it was changed during the merge".to_owned()));
            }
            reapply_revocation(context, &call).await?;
            self.changed.insert(change.row.clone(), present_row(context, &change).await?);
        }
        Ok(Outcome::Done(format!("by {}", call.action)))
    }

    async fn authority(&self, context: &RestoreContext<'_>, mut lost: LostAuthority) -> Result<Outcome, RestoreError> {
        let issued = lost.lost.certificates.iter().filter(|certificate| certificate.issued.is_some()).count();
        let revoked = lost.lost.certificates.iter().filter(|certificate| certificate.revoked.is_some()).count();
        let mut remark = format!("certificates: {issued} issued, {revoked} revoked");
        if self.has_open_revocation && lost.lost.authority.is_some() {
            lost.disable();
            remark = format!("{remark}; {DISABLED}");
        }

        if !self.mode.is_dry_run {
            kms::saved_key(&*context.host.replica().local(), &lost.account, &lost.key_id)
                .ok_or(RestoreError::MissingCaKey)?;
            for command in lost.commands() {
                context.host.propose(command).await?;
            }
        }
        Ok(Outcome::Done(remark))
    }

    /// Merges a secret or parameter, if the verdict and its guards allow it.
    async fn value<V: WholeValue>(
        &self,
        context: &RestoreContext<'_>,
        change: &Change,
        comparison: Comparison<V>,
        verdict: Verdict,
    ) -> Result<Outcome, RestoreError> {
        match verdict {
            Verdict::Nothing => return Ok(Outcome::Nothing),
            Verdict::Manual(reason) => return Ok(Outcome::Manual(reason.to_owned())),
            Verdict::Merge => {}
        }

        // A merge does not choose between two keys or types, even where either would be safe.
        let is_obstacle = |difference: &&Difference| match difference.guard {
            Guard::Policy if self.would_change.contains(&change.row) => false,
            Guard::Key if !comparison.is_missing() => true,
            _ => difference.may_expose,
        };
        let obstacles = comparison.differences.iter().filter(is_obstacle);
        let obstacles: Vec<&str> = obstacles.map(|difference| difference.text.as_str()).collect();
        if !obstacles.is_empty() {
            let obstacles = obstacles.join("; ");
            return Ok(Outcome::Manual(format!(
                "{obstacles}. Change that, and merge again or use `operator restore --from`"
            )));
        }
        if self.has_open_revocation {
            return Ok(Outcome::Manual(BLOCKED_BY_REVOCATIONS.to_owned()));
        }
        if self.mode.is_dry_run {
            context.check_level(&comparison)?;
            return Ok(Outcome::Done(String::new()));
        }

        let Restored { outcome, mut differences } = context.write(comparison, false).await?;
        differences.insert(0, outcome.to_owned());
        Ok(Outcome::Done(differences.join("; ")))
    }
}

/// Reapplies a revocation in the running cluster.
async fn reapply_revocation(context: &RestoreContext<'_>, call: &ApiCall) -> Result<(), RestoreError> {
    let request: Value = call.members.iter().cloned().collect();
    // The API lets only the root user itself change its access keys.
    if call.action == "iam:UpdateAccessKey" && request["UserName"].is_null() {
        let id = request["AccessKeyId"].as_str().expect("the call names its key");
        return context.host.disable_access_key(id).await.map_err(RestoreError::Host);
    }

    let (service, operation) = call.action.split_once(':').expect("an action begins with its service");
    context.call_present(service, operation, &request).await.map(drop).map_err(RestoreError::from)
}
