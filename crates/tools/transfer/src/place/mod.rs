//! A place that holds named values: a path of parameters, a prefix of secrets, or the members of one JSON secret.

mod entry;
mod location;
pub mod members;
pub(crate) mod parameters;
pub(crate) mod secrets;
pub(crate) mod view;

pub use crate::resource::{Tier, ValueType};
pub(crate) use entry::Write;
pub use entry::{Contents, Entry, Keep};
pub use location::{Layout, Place, is_name_character};
pub use view::Consistency;
