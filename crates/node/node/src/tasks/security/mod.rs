//! Rotation of the cluster's keys, seals and certificates, and the inventory of keys.

pub(crate) mod deleted_values;
pub(crate) mod key_inventory;
pub(crate) mod policy_reset;
pub(crate) mod rekey;
pub(crate) mod rotation;
