//! `DeletionPolicy` and `UpdateReplacePolicy`.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-attribute-deletionpolicy.html>

use crate::Problem;
use serde::{Deserialize, Serialize};

/// What happens to a resource that leaves its stack.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Retention {
    /// It is deleted.
    #[default]
    Delete,
    /// It stays.
    Retain,
    /// It stays, unless the operation that created it is rolled back.
    RetainExceptOnCreate,
}

/// The policies of a resource.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policies {
    /// `DeletionPolicy`
    pub deletion: Retention,
    /// `UpdateReplacePolicy`
    pub replacement: Retention,
}

impl Retention {
    /// Reads the value of the attribute `name`. An empty one is `AWS::NoValue`.
    pub(crate) fn parse(line: usize, name: &str, text: &str) -> Result<Self, Problem> {
        match text {
            "" | "Delete" => Ok(Self::Delete),
            "Retain" => Ok(Self::Retain),
            "RetainExceptOnCreate" => Ok(Self::RetainExceptOnCreate),
            _ => Err(Problem::new(line, format!("{name} is Delete, Retain or RetainExceptOnCreate"))),
        }
    }
}
