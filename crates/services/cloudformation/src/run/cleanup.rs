//! Deletes the resources that the stack no longer needs: the last phase of an update and of its rollback, and the only one of a deletion and
//! of the rollback of a creation.

use super::claims::settings_of;
use super::outcome::skipped;
use super::runner::{Pause, Run};
use crate::StackError;
use crate::actor::Actor;
use crate::definition::{CURRENT, Definition};
use crate::shown::Outputs;
use crate::slot::{Instance, Slot};
use proto::cloudformation::v1::{ResourceStatus as Status, StackStatus};
use provision::{Prior, managed};
use std::collections::BTreeSet;
use template::Retention;

/// The field of a slot that holds a resource.
#[derive(Clone, Copy, PartialEq)]
enum SlotField {
    Obsolete,
    Replaced,
    Live,
}

impl Slot {
    /// The next resource to delete. `is_kept` is true if the live one stays.
    fn next_to_delete(&self, is_kept: bool) -> Option<(SlotField, &Instance)> {
        if let Some(obsolete) = self.obsolete.last() {
            return Some((SlotField::Obsolete, obsolete));
        }
        if let Some(replaced) = &self.replaced {
            return Some((SlotField::Replaced, replaced));
        }
        if is_kept {
            return None;
        }
        Some((SlotField::Live, self.live.as_ref()?))
    }

    /// The logical ids that the resources to delete depend on.
    fn dependencies_of_deletions(&self, is_kept: bool) -> impl Iterator<Item = &String> {
        let all = self.obsolete.iter().chain(&self.replaced).chain(self.live.as_ref().filter(|_| !is_kept));
        all.flat_map(|instance| &instance.dependencies)
    }
}

impl Run {
    /// True if the phase must remove all resources. Other phases succeed even if they fail to delete some.
    fn is_teardown(&self) -> bool {
        matches!(self.draft.record.state(), StackStatus::DeleteInProgress | StackStatus::RollbackInProgress)
    }

    pub(super) async fn clean_up(&mut self) -> Result<(), Pause> {
        let definition = self.definition(CURRENT).await?;
        let kept = match self.is_teardown() {
            true => BTreeSet::new(),
            false => definition.stack(&self.draft)?.resources().iter().map(|resource| resource.id.clone()).collect(),
        };

        self.slots.values_mut().for_each(Slot::abandon);
        while let Some(id) = self.next_slot_to_clean(&kept) {
            let mut slot = self.slots.remove(&id).expect("the slot was found");
            self.delete_next(&id, &mut slot, &kept).await?;
            self.slots.insert(id, slot);
        }

        Ok(self.finish(&definition, &kept).await?)
    }

    /// A slot with a resource to delete, on which no other one depends.
    fn next_slot_to_clean(&mut self, kept: &BTreeSet<String>) -> Option<String> {
        let undeleted = if self.is_teardown() { self.draft.operation().undeleted.clone() } else { Vec::new() };
        let pending: Vec<_> =
            self.slots.iter().filter(|(id, slot)| slot.next_to_delete(kept.contains(*id)).is_some()).collect();
        let needed: BTreeSet<_> =
            pending.iter().flat_map(|(id, slot)| slot.dependencies_of_deletions(kept.contains(*id))).collect();

        let mut candidates = pending.iter().map(|(id, _)| *id).filter(|id| !undeleted.contains(id));
        // The resources of the old and the new template can form a cycle, which the fallback breaks. After a failed
        // deletion in a teardown there is no fallback, so that the dependencies of that resource stay.
        let fallback = candidates.clone().next().filter(|_| undeleted.is_empty());
        candidates.find(|id| !needed.contains(id)).or(fallback).cloned()
    }

    /// The live resources that stay in the stack. `slot` is that of `id`, which is taken out of `self.slots`.
    fn kept_instances<'a>(&'a self, id: &str, slot: &'a Slot, kept: &BTreeSet<String>) -> Vec<&'a Instance> {
        let slots = self.slots.iter().map(|(id, slot)| (id.as_str(), slot)).chain([(id, slot)]);
        slots.filter(|(id, _)| kept.contains(*id)).filter_map(|(_, slot)| slot.live.as_ref()).collect()
    }

    async fn delete_next(&mut self, id: &str, slot: &mut Slot, kept: &BTreeSet<String>) -> Result<(), Pause> {
        let (field, instance) = slot.next_to_delete(kept.contains(id)).expect("the slot has a resource to delete");
        let instance = instance.clone();
        // A logical id that stays may have the same physical resource, which must then not be deleted.
        let is_in_use =
            self.kept_instances(id, slot, kept).iter().any(|live| live.physical.is_same(&instance.physical));

        let kind = instance.physical.kind().aws_name;
        let (status, reason) = if is_in_use || self.is_retained(id, slot, field, &instance) {
            (Status::DeleteSkipped, String::new())
        } else {
            if !self.has_step() {
                self.pause_if_out_of_time()?;
                self.emit(id, kind, &instance.physical_id, Status::DeleteInProgress, "")?;
                self.begin_step().await?;
            }
            let shared = settings_of(self.kept_instances(id, slot, kept).into_iter());
            match self.delete(&instance, shared).await? {
                // A target is a part of its secret's value, and goes with that.
                (Status::DeleteFailed, _) if self.deletes_secret_of(&instance, kept) => {
                    (Status::DeleteComplete, String::new())
                }
                ended => ended,
            }
        };

        // A teardown that is not forced keeps an undeleted resource in its slot, for a later DeleteStack.
        let stays_in_slot = status == Status::DeleteFailed && self.is_teardown() && !self.draft.operation().is_forced;
        if status == Status::DeleteFailed && !self.draft.operation().is_forced {
            self.draft.operation().undeleted.push(id.to_owned());
        }
        self.draft.operation().step = None;

        // The status of a slot is that of its live resource.
        match field == SlotField::Live || slot.live.is_none() {
            true => self.set_status(id, slot, status, &reason)?,
            false => self.emit(id, kind, &instance.physical_id, status, &reason)?,
        }

        match field {
            _ if stays_in_slot => {}
            SlotField::Obsolete => drop(slot.obsolete.pop()),
            SlotField::Replaced => slot.replaced = None,
            SlotField::Live => slot.live = None,
        }
        self.draft.put(id, slot)?;
        Ok(self.commit().await?)
    }

    /// Deletes a resource, but not the settings in `shared`. Returns its status and the reason.
    async fn delete(&mut self, instance: &Instance, mut shared: BTreeSet<String>) -> Result<(Status, String), Pause> {
        let deleting = async {
            shared.extend(self.orphaned_settings(&instance.physical, &instance.dependencies).await?);
            managed::delete(&self.account()?, &instance.physical, &shared).await?;
            self.follow_target(&instance.physical).await
        };
        match deleting.await {
            Ok(()) => Ok((Status::DeleteComplete, String::new())),
            Err(cause) => self.pause_if_retryable(&cause).map(|()| (Status::DeleteFailed, format!("{cause:#}"))),
        }
    }

    /// True if `target` is the target attachment of a secret that this phase deletes.
    fn deletes_secret_of(&mut self, target: &Instance, kept: &BTreeSet<String>) -> bool {
        let retained = self.draft.operation().skipped.clone();
        let leaving = self.slots.iter().filter(|(id, _)| !kept.contains(*id) && !retained.contains(id));
        let mut resources = leaving.filter_map(|(_, slot)| slot.live.as_ref());
        resources
            .any(|live| target.physical.is_target_of(&live.physical) && live.policies.deletion == Retention::Delete)
    }

    fn is_retained(&mut self, id: &str, slot: &Slot, field: SlotField, instance: &Instance) -> bool {
        let state = self.draft.record.state();
        let operation = self.draft.operation();
        let is_failed_creation = state == StackStatus::DeleteInProgress && !operation.action.ends_with("DeleteStack");
        let is_rollback = is_failed_creation
            || matches!(state, StackStatus::RollbackInProgress | StackStatus::UpdateRollbackCompleteCleanupInProgress);
        match field {
            _ if state == StackStatus::DeleteInProgress && operation.skipped.iter().any(|retained| retained == id) => {
                true
            }
            SlotField::Replaced if state == StackStatus::UpdateCompleteCleanupInProgress => {
                slot.live.as_ref().unwrap_or(instance).policies.replacement != Retention::Delete
            }
            // It was created by the operation that is undone.
            _ if is_rollback || field == SlotField::Obsolete => {
                instance.policies.deletion == Retention::Retain && !operation.retains_except_on_create
            }
            _ => instance.policies.deletion != Retention::Delete,
        }
    }

    /// Commits the operation's final status.
    async fn finish(&mut self, definition: &Definition, kept: &BTreeSet<String>) -> Result<(), StackError> {
        let undeleted = self.draft.operation().undeleted.join(", ");
        let (status, reason) = match (self.draft.record.state(), undeleted.is_empty()) {
            (StackStatus::DeleteInProgress, true) => (StackStatus::DeleteComplete, String::new()),
            (StackStatus::RollbackInProgress, true) => (StackStatus::RollbackComplete, String::new()),
            (StackStatus::UpdateCompleteCleanupInProgress, true) => (StackStatus::UpdateComplete, skipped(definition)),
            (StackStatus::UpdateCompleteCleanupInProgress, false) => (
                StackStatus::UpdateComplete,
                "Update successful. One or more resources could not be deleted.".to_owned(),
            ),
            (StackStatus::UpdateRollbackCompleteCleanupInProgress, _) => {
                (StackStatus::UpdateRollbackComplete, String::new())
            }
            (state, _) => {
                let failed = if state == StackStatus::DeleteInProgress {
                    StackStatus::DeleteFailed
                } else {
                    StackStatus::RollbackFailed
                };
                (failed, format!("The following resource(s) failed to delete: [{undeleted}]."))
            }
        };

        let now = self.refresh_time().as_millis();
        self.draft.delete::<Actor>("");
        self.draft.delete_all::<Prior>(&*self.service.host.read().await?);
        match status {
            StackStatus::DeleteComplete => self.erase(now).await?,
            StackStatus::RollbackComplete => self.draft.record.imports.clear(),
            StackStatus::UpdateComplete | StackStatus::UpdateRollbackComplete => {
                self.slots.keys().filter(|id| !kept.contains(*id)).for_each(|id| self.draft.delete::<Slot>(id));
                self.draft.record.imports.clone_from(&definition.imports);
            }
            _ => {}
        }

        self.draft.set_status(status, &reason)?;
        self.commit().await
    }

    /// Erases the data of a deleted stack, except its events and the statuses of its resources, which contain no secrets.
    async fn erase(&mut self, now: u64) -> Result<(), StackError> {
        let view = self.service.host.read().await?;
        self.draft.delete_all::<Definition>(&*view);
        self.draft.delete_all::<Outputs>(&*view);
        for change_set in self.draft.all(&*view)?.values() {
            crate::change_set::delete(&mut self.draft, change_set);
        }
        self.draft.record.imports.clear();
        self.draft.record.deleted_at = now;
        Ok(())
    }
}
