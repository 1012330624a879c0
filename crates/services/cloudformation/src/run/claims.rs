//! Tracks which resource of a stack owns each [`Setting`]: something set on another resource, such as an inline policy.
//!
//! Ownership can move during an update, as when a logical id is renamed. Deleting the previous owner must then leave
//! the setting in place, and a rollback must restore its previous content.

use super::converge::Task;
use super::runner::Run;
use crate::error::StackError;
use crate::preview::learn;
use crate::slot::{Instance, Slot};
use anyhow::{bail, ensure};
use provision::{CallError, Physical, Prior, Setting, managed};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use template::{Problem, Resource, Stack};

impl Run {
    /// Makes `next` the holder of its settings. `existing` are those that the cluster has.
    ///
    /// Fails if another resource of the template needs one of them, or if one is not the stack's.
    pub(super) async fn claim(
        &mut self,
        task: &mut Task<'_>,
        next: &mut Physical,
        existing: &BTreeMap<String, Value>,
    ) -> anyhow::Result<()> {
        let settings = next.settings();
        if settings.is_empty() || faults::planted(faults::Bug::IgnoreOwners) {
            return Ok(());
        }
        if let Some(key) = self.orphaned_settings(next, &task.resource.dependencies).await?.first() {
            bail!("{key} cannot be set: the resource that this stack created was deleted.");
        }

        let exclusive: BTreeSet<_> =
            settings.into_iter().filter(|setting| setting.is_exclusive).map(|setting| setting.key).collect();
        for other in task.stack.resources() {
            let Some(live) = self.slots.get(&other.id).and_then(|slot| slot.live.as_ref()) else { continue };
            for setting in live.physical.settings().iter().filter(|setting| exclusive.contains(&setting.key)) {
                ensure!(
                    self.may_give_up(task, other, live, setting)?,
                    "{} already exists as {} in this stack.",
                    setting.key,
                    other.id
                );
            }
        }

        let holders = self.slots.values().chain([&task.slot]).flat_map(|slot| slot.in_use().chain(&slot.obsolete));
        next.claim(existing, holders.map(|holder| &holder.physical))?;

        // A rollback has to write the previous holder's content again.
        let own_id = &task.resource.id;
        // Include this task's slot only for a replacement: an update in place records its prior state itself.
        let is_replacement = task.slot.live.as_ref().is_some_and(|live| {
            task.stack
                .hashes(task.resource, task.known)
                .is_ok_and(|hashes| !live.changes_requiring_replacement(&hashes).is_empty())
        });
        let own = is_replacement.then_some((own_id, &mut task.slot));
        for (id, slot) in self.slots.iter_mut().chain(own) {
            if invalidate(slot, &exclusive) {
                let view = self.service.host.read().await.map_err(|cause| CallError::NoAnswer(cause.to_string()))?;
                let mut prior: Prior = self.draft.get(&*view, id)?.unwrap_or_default();
                prior.record_documents(existing);
                self.draft.put(id, &prior)?;
                self.draft.put(id, slot)?;
            }
        }
        Ok(())
    }

    /// The keys of the settings that involve a deleted resource among `dependencies`. Its name may now be somebody else's.
    pub(super) async fn orphaned_settings(
        &self,
        physical: &Physical,
        dependencies: &BTreeSet<String>,
    ) -> anyhow::Result<Vec<String>> {
        let settings = physical.settings();
        let mut keys = Vec::new();
        for holder in dependencies.iter().filter_map(|id| self.slots.get(id)).flat_map(Slot::in_use) {
            let involved: Vec<_> = settings.iter().filter(|setting| setting.involves(&holder.physical)).collect();
            if !involved.is_empty() && !managed::is_own(&self.account()?, &holder.physical).await? {
                keys.extend(involved.into_iter().map(|setting| setting.key.clone()));
            }
        }
        Ok(keys)
    }

    /// Release 0.2.0 let two resources have one setting. When one leaves the template, the other has to write its content again.
    pub(super) fn invalidate_duplicates(&mut self, stack: &Stack) {
        let kept: BTreeSet<_> = stack.resources().iter().map(|resource| &resource.id).collect();
        let mut keys = BTreeSet::new();
        for live in self.slots.iter().filter(|(id, _)| !kept.contains(id)).filter_map(|(_, slot)| slot.live.as_ref()) {
            let settings = live.physical.settings().into_iter();
            let held =
                settings.filter(|setting| setting.is_exclusive && !live.physical.version.is_in_doubt(setting.member));
            keys.extend(held.map(|setting| setting.key));
        }

        for (_, slot) in self.slots.iter_mut().filter(|(id, _)| kept.contains(id)) {
            invalidate(slot, &keys);
        }
    }

    /// True if a later step changes `other` so that it may no longer need the setting. If it still does, that step fails.
    fn may_give_up(
        &self,
        task: &Task<'_>,
        other: &Resource,
        live: &Instance,
        setting: &Setting,
    ) -> Result<bool, Problem> {
        // Predict what the steps before `other` will know. Only resources that are not replaced keep their attributes.
        let mut known = task.known.clone();
        for resource in task.later() {
            if resource.id == other.id {
                let hashes = task.stack.hashes(other, &known)?;
                return Ok(!live.changes_requiring_replacement(&hashes).is_empty()
                    || setting.can_end_by(&live.physical.version.changed(&hashes)));
            }
            let Some(live) = self.slots.get(&resource.id).and_then(|slot| slot.live.as_ref()) else { continue };
            if live.changes_requiring_replacement(&task.stack.hashes(resource, &known)?).is_empty() {
                learn(task.stack, resource, live, &mut known)?;
            }
        }
        Ok(false)
    }

    /// Invalidates the target attachments of a secret, so that they add their members to its new value.
    pub(super) fn invalidate_targets(&mut self, task: &Task<'_>, secret: &Physical) -> Result<(), StackError> {
        for resource in task.later() {
            if let Some(slot) = self.slots.get_mut(&resource.id)
                && let Some(target) = slot.live.as_mut().filter(|live| live.physical.is_target_of(secret))
            {
                target.physical.version.invalidate("TargetId");
                self.draft.put(&resource.id, slot)?;
            }
        }
        Ok(())
    }
}

impl Task<'_> {
    /// The resources whose steps follow.
    fn later(&self) -> impl Iterator<Item = &Resource> {
        self.stack.resources().iter().skip_while(|resource| resource.id != self.resource.id).skip(1)
    }
}

/// The keys of all settings of these resources.
pub(super) fn settings_of<'a>(instances: impl Iterator<Item = &'a Instance>) -> BTreeSet<String> {
    instances.flat_map(|instance| instance.physical.settings()).map(|setting| setting.key).collect()
}

/// Marks these settings of a slot to be written again. Returns true if the slot holds any of them.
fn invalidate(slot: &mut Slot, keys: &BTreeSet<String>) -> bool {
    let mut holds_any = false;
    for Instance { physical, .. } in slot.live.iter_mut().chain(&mut slot.replaced) {
        for setting in physical.settings().iter().filter(|setting| keys.contains(&setting.key)) {
            physical.version.invalidate(setting.member);
            holds_any = true;
        }
    }
    holds_any
}
