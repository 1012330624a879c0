//! Accounts and their quotas, and where their identities live.

pub(crate) mod accounts;
pub(crate) mod home;
pub(crate) mod identity_copy;
pub(crate) mod lost_identities;
pub(crate) mod other_regions;
