//! Merges lost writes into the cluster, or reports what a merge would do. Lost writes are changes that a backup or a
//! snapshot file has, and that the cluster lacks since a restore or a failover.

use super::change::{Change, REVOCABLE};
use super::notes;
use super::plan::{Item, LostKey, Plan, Step, Steps};
use super::remainder::Reported;
use super::values::{self, LostValue, Verdict, present_row};
use crate::RestoreError;
use crate::fields::Fields;
use crate::messages::LostWrite;
use crate::messages::lost_write::State;
use crate::restore::RestoreContext;
use crate::restore::guard_comparison::{Difference, Guard};
use crate::restore::resources::{Restored, check_not_closed};
use crate::restore::values::{Comparison, PENDING};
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
    /// True if a key that only lost principals can manage goes to the present ones with their names.
    pub trusts_names: bool,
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
    /// The rows of the secrets and parameters whose values it has put.
    merged_values: BTreeSet<Vec<u8>>,
    reported: Reported,
}

/// Takes the steps of a plan, and then names what the cluster still lacks. A step that fails does not stop the others.
///
/// # Errors
/// When an audit record cannot be kept.
pub async fn merge(context: &RestoreContext<'_>, plan: Plan, mode: Mode) -> Result<Vec<LostWrite>, RestoreError> {
    let Plan { sides, steps: Steps { items, changes, mut notes } } = plan;
    // The notes let a later merge tell this one's writes from a client's. They come first, in case it is interrupted.
    if !mode.is_dry_run {
        notes::store(context.host, &notes).await?;
    }

    let mut merge = Merge {
        mode,
        has_open_revocation: mode.follows_open_revocation && !mode.ignores_revocations,
        changed: BTreeMap::new(),
        merged_values: BTreeSet::new(),
        reported: Reported::default(),
    };
    let mut writes = Vec::new();
    for item in items {
        writes.extend(merge.take(context, item).await?);
    }

    // Note the rows as this merge has left them.
    let changes: BTreeMap<&[u8], &Change> = changes.iter().map(|change| (change.row.as_slice(), change)).collect();
    notes.rows.retain(|note| merge.changed.contains_key(&note.row));
    for note in &mut notes.rows {
        let value = merge.changed[&note.row].as_deref();
        note.hashes = changes[note.row.as_slice()].next_baselines(value, note.has_fields());
        note.has_value |= note.has_fields() && merge.merged_values.contains(&note.row);
    }
    notes::store(context.host, &notes).await?;

    for item in sides.remainder(std::mem::take(&mut merge.reported)).await? {
        writes.extend(merge.take(context, item).await?);
    }
    Ok(writes)
}

const REVOCATION: &str = "revocation";
const BLOCKED_BY_REVOCATIONS: &str = "it waits until the revocations are repeated, or for --ignore-revocations";
const ONLY_DECRYPTS: &str = "its material is back, but does not replace a current one";

impl LostWrite {
    /// True for a revocation that no merge reapplies.
    pub fn is_open_revocation(&self) -> bool {
        self.kind == REVOCATION && matches!(self.state(), State::Manual | State::Failed)
    }
}

impl Step {
    /// True if it writes its row, and is no revocation.
    fn restores_row(&self) -> bool {
        self.cancels_deletion() || matches!(self, Self::Key(..) | Self::Secret(_) | Self::Parameter(_))
    }

    fn cancels_deletion(&self) -> bool {
        matches!(self, Self::CancelKeyDeletion | Self::CancelAuthorityDeletion)
    }

    fn kind(&self) -> &'static str {
        match self {
            Self::Revoke(..) | Self::RevokeByHand(_) => REVOCATION,
            Self::Key(..) | Self::CancelKeyDeletion | Self::KeyByHand(_) => "key",
            Self::Material(_) => "rotation",
            Self::Authority(..) | Self::CancelAuthorityDeletion => "ca",
            Self::Secret(_) => "secret",
            Self::Parameter(_) => "parameter",
            Self::Other(_) => "other",
        }
    }
}

impl Merge {
    /// Takes the step of an item. Returns its line of the report, unless there was nothing to do.
    async fn take(&mut self, context: &RestoreContext<'_>, item: Item) -> Result<Option<LostWrite>, RestoreError> {
        let Item { account, name, row, step } = item;
        let context = context.of_account(account.as_ref().unwrap_or(&context.account));
        let kind = step.kind();
        let restores_row = step.restores_row();
        let is_value = matches!(step, Step::Secret(_) | Step::Parameter(_));
        let is_call = step.cancels_deletion() || matches!(step, Step::Revoke(..));
        let (state, detail) = match self.run_step(&context, &name, step).await {
            Ok(Outcome::Nothing) => return Ok(None),
            Ok(Outcome::Done(remark)) => (if self.mode.is_dry_run { State::Lost } else { State::Merged }, remark),
            Ok(Outcome::Manual(reason)) => (State::Manual, reason),
            Err(cause) => (State::Failed, cause.to_string()),
        };

        if state == State::Lost && is_call {
            self.reported.would_change.insert(row.clone());
        }
        if state != State::Merged {
            self.reported.open.insert(row);
        } else if restores_row {
            let value = context.host.replica().read().await?.get(&row);
            self.merged_values.extend(is_value.then(|| row.clone()));
            self.changed.insert(row, value);
        }

        if !self.mode.is_dry_run && state != State::Manual {
            context.log.record(kind, &name, (state == State::Failed).then_some(&detail))?;
        }
        let account = account.map(|account| account.to_string()).unwrap_or_default();
        let write = LostWrite { kind: kind.to_owned(), account, name, state: state.into(), detail };
        self.has_open_revocation |= write.is_open_revocation() && !self.mode.ignores_revocations;
        Ok(Some(write))
    }

    async fn run_step(
        &mut self,
        context: &RestoreContext<'_>,
        name: &str,
        step: Step,
    ) -> Result<Outcome, RestoreError> {
        if step.restores_row() || matches!(step, Step::Material(_) | Step::Authority(..)) {
            check_not_closed(context.host, &context.account).await?;
        }
        let should_write = !self.mode.is_dry_run;
        match step {
            Step::Revoke(call, change) => self.revoke(context, call, *change).await,
            Step::RevokeByHand(reason) | Step::KeyByHand(reason) | Step::Other(reason) => Ok(Outcome::Manual(reason)),
            Step::Key(lost) => self.key(context, *lost).await,
            Step::Material(_) if self.has_open_revocation => Ok(Outcome::Manual(BLOCKED_BY_REVOCATIONS.to_owned())),
            Step::Material(saved) => {
                if should_write {
                    context.copy_material(&saved).await?;
                }
                Ok(Outcome::Done(ONLY_DECRYPTS.to_owned()))
            }
            Step::CancelKeyDeletion => {
                if should_write {
                    context.call_present("kms", "CancelKeyDeletion", &json!({ "KeyId": name })).await?;
                }
                Ok(Outcome::Done("by kms:CancelKeyDeletion, which leaves it disabled".to_owned()))
            }
            Step::CancelAuthorityDeletion => {
                if should_write {
                    context.host.propose(acmpca::merge::cancel_deletion(&context.account, name)).await?;
                }
                Ok(Outcome::Done("by acm-pca:RestoreCertificateAuthority".to_owned()))
            }
            Step::Authority(lost, escaping) => self.authority(context, *lost, escaping).await,
            Step::Secret(lost) => {
                // The comparison comes first. The write then fails if a client changes the value after the verdict.
                let mut comparison = compare::<WholeSecret>(context, &lost).await?;
                if let Some(id) = values::unused_version_id(&lost.change) {
                    comparison.set_version_id(id);
                }
                let verdict = values::of_secret(context, &lost.change, comparison.is_destroyed).await?;
                self.value(context, &lost, comparison, verdict).await
            }
            Step::Parameter(lost) => {
                let comparison = compare::<WholeParameter>(context, &lost).await?;
                let verdict = values::of_parameter(context, &lost.change).await?;
                self.value(context, &lost, comparison, verdict).await
            }
        }
    }

    /// The remark for a key or CA that must come back disabled. `escaping` is a principal who could escape its policy.
    fn reason_to_disable(&self, escaping: Option<String>) -> Option<String> {
        match escaping {
            Some(principal) => Some(format!("disabled, because its policy would not deny a new {principal}")),
            None => self.has_open_revocation.then(|| "disabled, because revocations are left to repeat".to_owned()),
        }
    }

    async fn key(&self, context: &RestoreContext<'_>, lost: LostKey) -> Result<Outcome, RestoreError> {
        let LostKey { mut saved, escaping, heirs } = lost;
        if let Some(heirs) = heirs.as_ref().filter(|_| !self.mode.trusts_names) {
            return Ok(Outcome::Manual(format!(
                "only a previous {heirs} can manage it. --trust-names gives it to the present one"
            )));
        }

        let reason = self.reason_to_disable(escaping);
        // The plan has filtered its aliases already.
        saved.for_merge(reason.is_some(), |_| true);
        if !self.mode.is_dry_run {
            context.copy_key(&saved).await?;
            context.copy_material(&saved).await?;
        }
        let reason = reason.unwrap_or_else(|| "disabled: check its aliases and who may use it".to_owned());
        let mut remarks = Vec::from_iter(heirs.map(|heirs| format!("its policy names the present {heirs}")));
        remarks.extend(saved.is_disabled().then_some(reason));
        Ok(Outcome::Done(remarks.join("; ")))
    }

    async fn revoke(
        &mut self,
        context: &RestoreContext<'_>,
        call: ApiCall,
        change: Change,
    ) -> Result<Outcome, RestoreError> {
        if !self.mode.is_dry_run {
            // Access must be as the plan saw it, or as this merge last left it. Otherwise a client has changed it.
            let read = |value: &Option<Vec<u8>>| Fields::read(&change.tracked, value.as_deref().unwrap_or_default());
            let expected = read(self.changed.get(&change.row).unwrap_or(&change.present));
            let changed = expected.differences(&read(&present_row(context, &change).await?));
            if changed.iter().any(|path| REVOCABLE.contains(&path.as_str())) {
                return Ok(Outcome::Manual("it was changed during the merge".to_owned()));
            }
            reapply_revocation(context, &call).await?;
            self.changed.insert(change.row.clone(), present_row(context, &change).await?);
        }
        Ok(Outcome::Done(format!("by {}", call.action)))
    }

    async fn authority(
        &self,
        context: &RestoreContext<'_>,
        mut lost: LostAuthority,
        escaping: Option<String>,
    ) -> Result<Outcome, RestoreError> {
        let issued = lost.lost.certificates.iter().filter(|certificate| certificate.issued.is_some()).count();
        let revoked = lost.lost.certificates.iter().filter(|certificate| certificate.revoked.is_some()).count();
        let mut remark = format!("certificates: {issued} issued, {revoked} revoked");
        if let Some(reason) = self.reason_to_disable(escaping).filter(|_| lost.lost.authority.is_some()) {
            lost.disable();
            remark = format!("{remark}; {reason}");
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
        lost: &LostValue,
        comparison: Comparison<V>,
        verdict: Verdict,
    ) -> Result<Outcome, RestoreError> {
        match verdict {
            Verdict::Nothing => return Ok(Outcome::Nothing),
            Verdict::Manual(reason) => return Ok(Outcome::Manual(reason.to_owned())),
            Verdict::Merge => {}
        }

        if let Some(principal) = &lost.escaping {
            return Ok(Outcome::Manual(format!(
                "its policy restricts the lost {principal}. Create that, and merge again; or use `operator restore --from`"
            )));
        }

        // A merge does not choose between two keys or types, even where either would be safe.
        let is_obstacle = |difference: &&Difference| match difference.guard {
            Guard::Policy if self.reported.would_change.contains(&lost.change.row) => false,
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

        let Restored { outcome, mut differences, .. } = context.write(comparison, false).await?;
        differences.insert(0, outcome.to_owned());
        let remark = differences.join("; ");
        Ok(if outcome == PENDING { Outcome::Manual(remark) } else { Outcome::Done(remark) })
    }
}

/// Compares a lost value with the cluster's, after its Deny statements have moved to the cluster's principals.
async fn compare<V: WholeValue>(context: &RestoreContext<'_>, lost: &LostValue) -> Result<Comparison<V>, RestoreError> {
    if lost.change.past.as_ref() != Some(&lost.record) {
        context.past.replace(&lost.change.row, &lost.record)?;
    }
    context.compare(&lost.change.name, Absence::Lost).await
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
