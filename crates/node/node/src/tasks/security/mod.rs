//! Rotation of the cluster's keys, seals and certificates, the inventory of keys, and the audit trails.

pub(crate) mod audit_upkeep;
pub(crate) mod deleted_values;
pub(crate) mod key_inventory;
pub(crate) mod membership_key;
pub(crate) mod policy_reset;
pub(crate) mod rekey;
pub(crate) mod rotation;
pub(crate) mod shares_mac;
