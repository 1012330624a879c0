//! Changes of the membership: admission, promotion, removal; and the members' status.

pub(crate) mod addresses;
pub(crate) mod feature_level;
pub(crate) mod join_tokens;
pub(crate) mod reconciler;
pub(crate) mod recovery;
pub(crate) mod removal;
pub(crate) mod status;
pub(crate) mod transfer;
mod voter_change;
pub(crate) mod voter_health;
mod voter_removal;
