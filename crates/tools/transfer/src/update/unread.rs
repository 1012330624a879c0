//! Replaces or skips parameters for a caller who may write them, but not read them.

use super::job::{Action, Job};
use crate::Error;
use crate::place::Place;
use crate::plan::Request;
use proto::ssm::v1::{ParameterTier, ParameterType};
use std::collections::BTreeSet;

impl Job<'_> {
    /// Turns the creation of each parameter that exists into a write without a condition. The job is an import that has read nothing of
    /// `place`. Such a write can make a parameter a SecureString, but never the reverse.
    ///
    /// # Errors
    /// [`Error::Destination`]
    pub async fn replace_unread(&mut self, place: &Place<'_>) -> Result<(), Error> {
        let Some(destination) = self.destination.as_ref().filter(|_| self.problems.is_empty()) else { return Ok(()) };
        let existing = self.existing().await?;
        let has_dry_run = destination.has_batches();

        for plan in &mut self.plans {
            let Request::PutParameter(request) = &mut plan.writes[0].request else { continue };
            let is_encrypted = request.r#type() == ParameterType::SecureString;
            // The write of a SecureString that names no key is the same whether it exists or not.
            let is_same = is_encrypted && request.key_id.is_none();
            let replaces = if has_dry_run { existing.contains(&plan.name) } else { is_same };
            if !replaces {
                continue;
            }

            // The key is that of new parameters. An existing one keeps its own, on which a Deny may depend.
            request.key_id = None;
            if !is_encrypted {
                request.r#type = None;
            }
            request.overwrite = Some(true);
            // Without a tier, the account's default could make the parameter advanced for good.
            request.tier.get_or_insert(ParameterTier::IntelligentTiering.into());
        }
        self.mark(place, &existing, Action::Update);
        Ok(())
    }

    /// Like [`Self::replace_unread`], but leaves out the parameters that exist.
    ///
    /// # Errors
    /// [`Error::Destination`]
    pub async fn skip_unread(&mut self, place: &Place<'_>) -> Result<(), Error> {
        if self.problems.is_empty() {
            let existing = self.existing().await?;
            self.plans.retain(|plan| !existing.contains(&plan.name));
            if self.plans.is_empty() {
                self.destination = None;
            }
            self.mark(place, &existing, Action::Skip);
        }
        Ok(())
    }

    /// The full names that a dry run finds taken.
    async fn existing(&self) -> Result<BTreeSet<String>, Error> {
        let rejections = self.dry_run().await?.into_iter();
        let existing = rejections.filter(|rejection| rejection.cause.is("ParameterAlreadyExists"));
        Ok(existing.map(|rejection| rejection.full_name).collect())
    }

    fn mark(&mut self, place: &Place<'_>, full_names: &BTreeSet<String>, action: Action) {
        for row in self.rows.iter_mut().filter(|row| full_names.contains(&place.full_name(&row.name))) {
            row.action = action;
        }
    }
}
