//! The supported resource types, with their properties and attributes as in CloudFormation's documentation.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-template-resource-type-ref.html>

mod certificates;
mod lifecycle;
mod others;
mod stores;

pub use lifecycle::Identity;

use crate::property::Kind::{self, Text, Texts};
use std::fmt;

/// Identifies a resource type.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "CloudFormation's names")]
pub enum TypeName {
    Key,
    ReplicaKey,
    Alias,
    Parameter,
    Secret,
    SecretPolicy,
    RotationSchedule,
    User,
    Group,
    Role,
    InlinePolicy,
    UserPolicy,
    GroupPolicy,
    RolePolicy,
    ManagedPolicy,
    AccessKey,
    GroupMembers,
    IdentityProvider,
    ParameterPolicy,
    Share,
    Topic,
    TopicPolicy,
    Subscription,
    Bus,
    Rule,
    Alarm,
    Trail,
    SecretTarget,
    Authority,
    IssuedCertificate,
    Activation,
    AuthorityPermission,
    Certificate,
}

/// A resource type.
#[derive(Debug)]
pub struct ResourceType {
    /// Its identifier in code.
    pub name: TypeName,
    /// Such as `AWS::KMS::Key`.
    pub aws_name: &'static str,
    /// The property that contains the resource's name. The default name consists of the stack name and the logical id.
    pub(crate) named_by: Option<&'static str>,
    pub(crate) members: &'static [Member],
    pub(crate) attributes: &'static [(&'static str, Source)],
}

/// A property.
#[derive(Debug)]
pub struct Member {
    /// The name in CloudFormation.
    pub name: &'static str,
    pub(crate) kind: Kind,
    pub(crate) is_required: bool,
    pub(crate) rule: Rule,
    /// True if its value is always a secret.
    pub(crate) is_secret: bool,
}

/// How a property is compared with the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rule {
    /// Must be equal after the update.
    Equal,
    /// The cluster may have additional entries, because other resources add some.
    Includes,
    /// Cannot be changed after creation.
    Fixed,
    /// Only used for creation, and never compared.
    Once,
}

/// The source of an attribute's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    /// The resource's name.
    Name,
    /// An IAM ARN with this resource type.
    Arn(&'static str),
    /// A property of the resource.
    Property(&'static str),
    /// The cluster's response.
    Cluster,
    /// The cluster's response, which is a secret.
    Secret,
}

/// An optional property.
const fn optional(name: &'static str, kind: Kind) -> Member {
    Member { name, kind, is_required: false, rule: Rule::Equal, is_secret: false }
}

/// A required property.
const fn required(name: &'static str, kind: Kind) -> Member {
    Member { is_required: true, ..optional(name, kind) }
}

const fn additive_set(name: &'static str) -> Member {
    Member { rule: Rule::Includes, ..optional(name, Texts) }
}

const fn immutable(name: &'static str, kind: Kind) -> Member {
    Member { rule: Rule::Fixed, ..optional(name, kind) }
}

const fn create_only(name: &'static str, kind: Kind) -> Member {
    Member { rule: Rule::Once, ..optional(name, kind) }
}

const fn secret(member: Member) -> Member {
    Member { is_secret: true, ..member }
}

/// Key material from the resource's metadata. AWS ignores it.
pub(crate) static KEY_MATERIAL: Member = secret(optional("KeyMaterial", Text));

impl ResourceType {
    /// The type with this AWS name.
    pub fn find(aws_name: &str) -> Option<&'static Self> {
        stores::TYPES.iter().chain(&certificates::TYPES).chain(&others::TYPES).find(|known| known.aws_name == aws_name)
    }

    /// The names of its attributes, with `Ref`.
    pub fn attribute_names(&self) -> impl Iterator<Item = &'static str> {
        self.attributes.iter().map(|(name, _)| *name)
    }

    pub(crate) fn member(&self, name: &str) -> Option<&'static Member> {
        self.members.iter().find(|member| member.name == name)
    }

    pub(crate) fn attribute(&self, name: &str) -> Option<Source> {
        self.attributes.iter().find(|(known, _)| *known == name).map(|(_, source)| *source)
    }
}

impl fmt::Display for ResourceType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.aws_name)
    }
}
