//! The operations, one for each file.

pub(crate) mod get_values;
pub(crate) mod write_values;
