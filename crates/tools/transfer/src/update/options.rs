//! The options that `import` and `copy` share.

use crate::resource::ValueType;
use crate::{Error, Kind};

/// How a place is updated.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// What becomes of a value that differs.
    pub existing: Existing,
    /// The KMS key of new secrets and SecureStrings. Those that exist keep their key.
    pub key: Option<String>,
    /// The type of new parameters whose input has none. The default is SecureString.
    pub new_type: Option<ValueType>,
    /// Whether the names that the source lacks are deleted, in one atomic write with all other changes.
    pub prunes: bool,
}

/// What becomes of a value that exists, and differs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Existing {
    /// It is a problem, so nothing is stored.
    #[default]
    Reject,
    /// It gets a new version.
    Overwrite,
    /// It stays.
    Skip,
}

impl Options {
    /// Checks that the options fit each other.
    ///
    /// # Errors
    /// [`Error::InvalidOptions`]
    pub fn check(&self, kind: Kind) -> Result<(), Error> {
        match (kind, self.new_type) {
            (Kind::Secret, Some(_)) => Err(Error::InvalidOptions("--type is only for parameters")),
            (Kind::Parameter, Some(new_type)) if new_type != ValueType::SecureString && self.key.is_some() => {
                Err(Error::InvalidOptions("--key is only for the type SecureString"))
            }
            _ => Ok(()),
        }
    }
}
