//! The value of [`BYPASSES_DENY`] in a review.

use super::Check;
use super::actor::Actor;
use crate::one;
use crate::policy::{BINDING_READS, BYPASSES_DENY, reads_parameters, withheld};
use std::collections::BTreeSet;

/// Whether a call would bypass a Deny on its parameter.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) enum Bypass {
    Never,
    Always,
    /// It depends on these condition keys.
    Depends(BTreeSet<String>),
}

impl Bypass {
    /// The values of the condition key.
    pub(super) fn values(&self) -> Option<Vec<String>> {
        match self {
            Self::Never => one(false),
            Self::Always => one(true),
            Self::Depends(_) => withheld(),
        }
    }
}

impl Check {
    pub(super) fn bypass(&self, actor: &Actor) -> Bypass {
        if let Some(assumed) = &self.assumed_bypass {
            return assumed.clone();
        }
        // That of a write depends on the request, and on a key.
        let unknown = || Bypass::Depends([BYPASSES_DENY.to_owned()].into());
        if !reads_parameters(self.action) {
            return unknown();
        }

        let parameter = self.returned.as_deref().unwrap_or(self);
        let denies = BINDING_READS.map(|action| parameter.denies_of(action, actor, &parameter.arn));
        let denies: Vec<_> = denies.into_iter().flatten().collect();
        if denies.is_empty() {
            return Bypass::Never;
        }
        if parameter.is_read_denied(actor) {
            return Bypass::Always;
        }

        let keys: BTreeSet<String> = denies.iter().flat_map(|deny| &deny.open_keys).map(|&key| key.into()).collect();
        if keys.is_empty() { unknown() } else { Bypass::Depends(keys) }
    }
}
