//! The command that writes the rows of a plan, and changes the version of their account.

use crate::copy::{command, versions};
use crate::limits::COPY_COMMAND_BYTES;
use crate::tables::state::reconcile_identities_command::Action;
use crate::tables::state::{AccountVersionRecord, MergedCopy, ReconcileIdentitiesCommand, RowState};
use crate::{Iam, IamError};
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, feature_level, kind,
};
use std::collections::BTreeMap;

/// Proposes the commands for one account. Each is rejected if anything else has changed the account since `revision`.
pub(in crate::copy) struct Proposer<'a> {
    pub iam: &'a Iam,
    pub account: &'a AccountId,
    pub revision: u64,
}

impl Proposer<'_> {
    pub async fn propose(&mut self, action: Action, rows: Vec<RowState>) -> Result<(), IamError> {
        let account = self.account.to_string();
        let command = ReconcileIdentitiesCommand { account, revision: self.revision, rows, action: Some(action) };
        self.iam.propose(command).await?;
        self.revision += 1;
        Ok(())
    }
}

/// Packs steps into as few commands as their size allows.
pub(in crate::copy) fn batches(steps: Vec<Vec<RowState>>) -> Vec<Vec<RowState>> {
    let mut batches: Vec<Vec<RowState>> = Vec::new();
    let mut bytes = 0;
    for step in steps {
        let step_bytes: usize = step.iter().map(RowState::encoded_len).sum();
        bytes += step_bytes;
        match batches.last_mut() {
            Some(batch) if bytes <= COPY_COMMAND_BYTES => batch.extend(step),
            _ => {
                batches.push(step);
                bytes = step_bytes;
            }
        }
    }
    batches
}

impl Command for ReconcileIdentitiesCommand {
    const KIND: u32 = kind::IAM + 92;
    const LEVEL: u32 = feature_level::IDENTITY_VERSIONS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut record = versions::of(view, &account);
        if record.revision != self.revision {
            return Err(IamError::CopiedMeanwhile.into());
        }

        let mut writes = Writes::new();
        let last_states: BTreeMap<_, _> = self.rows.iter().map(|row| (&row.key, row)).collect();
        for state in last_states.into_values() {
            command::delete(view, &mut writes, &account, &state.key, state.value.is_some());
            if let Some(row) = state.row() {
                command::put(&mut writes, &account, row);
            }
        }
        if !self.rows.is_empty() {
            access_version::raise(view, &mut writes, &account);
        }

        match self.action.expect("a command has an action") {
            Action::Hold(_) => {
                versions::put(&mut writes, &account, AccountVersionRecord { is_shared: true, is_held: true, ..record });
            }
            Action::Release(version) => versions::follow(view, &mut writes, &account, Some(version)),
            Action::Merge(merged) => {
                note_merge(view, &mut writes, &account, &mut record, merged);
                versions::put(&mut writes, &account, record);
            }
        }
        command::raise_revision(view, &mut writes);
        Ok(writes.into())
    }
}

fn note_merge(
    view: &dyn View,
    writes: &mut Writes,
    account: &AccountId,
    record: &mut AccountVersionRecord,
    merged: MergedCopy,
) {
    let changed = versions::changed_rows(view, writes, account);
    versions::raise(view, writes, account, record, &changed);

    for base in &merged.base_rows {
        versions::set_base(writes, account, base, &RowState::read(view, &base.key).without_secret());
    }
    if merged.moves_base {
        record.merged_version.clone_from(&merged.version);
    }

    if merged.is_complete {
        if merged.moves_base {
            record.base_version.clone_from(&merged.version);
        }
        record.version.get_or_insert_default().join(&merged.version.unwrap_or_default());
    }
}
