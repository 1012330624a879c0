//! CloudFormation templates: parses, resolves and sorts them, and compares them with a cluster. The crate calls no
//! service: the crate `provision` reads the resources and makes the changes.
//!
//! [`Template::parse`] rejects unsupported parts, with their lines. [`Stack::new`] sets the parameters and evaluates the
//! conditions. For each resource in turn, the caller resolves [`Stack::references`], gets the desired members from [`Stack::wanted`] and the
//! edits from [`compare`], and tells [`Stack::learn`] what the cluster has chosen.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/template-anatomy.html>
//!
//! `docs/decisions/0050-templates-are-cloudformations.md` has the reasons.

mod budget;
mod compare;
mod document;
mod dynamic;
mod evaluate;
mod expression;
mod flow;
mod for_each;
mod function;
mod inputs;
mod known;
mod limits;
mod order;
mod parameter;
mod problem;
mod property;
mod retention;
mod rule;
mod secret_inputs;
mod selection;
mod shape;
mod stack;
mod summary;
mod template;
mod types;
mod value;
mod version;
mod wanted;

pub use compare::{Change, Edit, Found, check_changeable, compare, compare_versions, is_same_policy};
pub use dynamic::is_public_reference;
pub use flow::{Destinations, Flow, SecretSource};
pub use inputs::Environment;
pub use known::{Attribute, Attributes, Known, Resolved};
pub use limits::TEMPLATE_BYTES_MAX;
pub use problem::Problem;
pub use retention::{Policies, Retention};
pub use secret_inputs::{SecretInput, SecretOrigin, VALUE_PROPERTIES};
pub use stack::{Output, Stack};
pub use summary::{Declaration, IamUse};
pub use template::{Resource, Template, UnknownTypes};
pub use types::{Identity, Member, ResourceType, TypeName};
pub use version::{Hashes, Version};
pub use wanted::Wanted;
