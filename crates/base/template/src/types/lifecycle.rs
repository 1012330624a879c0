//! How a stack treats each type: what identifies a resource, which changes replace it, and what a removed property returns to.
//!
//! It follows "Update requires" in the reference of each type.

use super::{Member, ResourceType, TypeName};
use serde_json::{Value as Json, json};

/// What identifies a resource in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Identity {
    /// A name that no other resource of the type can have.
    Name,
    /// An id that the cluster chooses.
    Id,
    /// Nothing: it is a setting of other resources, such as a secret's policy.
    Attachment,
}

impl ResourceType {
    /// What identifies its resources.
    pub fn identity(&self) -> Identity {
        use TypeName::*;
        match self.name {
            Alias | Parameter | Secret | User | Group | Role | ManagedPolicy | IdentityProvider | Topic | Bus
            | Rule | Alarm | Trail => Identity::Name,
            Key | ReplicaKey | AccessKey | Share | Subscription | Authority | IssuedCertificate | Certificate => {
                Identity::Id
            }
            SecretPolicy | RotationSchedule | SecretTarget | InlinePolicy | UserPolicy | GroupPolicy | RolePolicy
            | GroupMembers | ParameterPolicy | TopicPolicy | Activation | AuthorityPermission => Identity::Attachment,
        }
    }

    /// True if a resource without a name in the template gets a generated one.
    pub(crate) fn generates_name(&self, is_given: impl Fn(&str) -> bool) -> bool {
        self.identity() == Identity::Name && self.named_by.is_some_and(|member| !is_given(member))
    }

    /// True if a stack creates a new resource when this member changes.
    pub fn is_replaced_by(&self, member: &str) -> bool {
        use TypeName::*;
        // Besides these members, a change of the name replaces the resource.
        let others: &[&str] = match self.name {
            IssuedCertificate => return true,
            Share => return member == "PermissionArns",
            ReplicaKey => &["PrimaryKeyArn"],
            Role => &["Path"],
            ManagedPolicy => &["Description", "Path"],
            UserPolicy => &["UserName"],
            GroupPolicy => &["GroupName"],
            RolePolicy => &["RoleName"],
            AccessKey => &["Serial"],
            Subscription => &["Endpoint", "Protocol"],
            Rule => &["EventBusName"],
            AuthorityPermission => &["Principal", "SourceAccount"],
            Authority => return !["RevocationConfiguration", "Tags"].contains(&member),
            Certificate => return !["CertificateTransparencyLoggingPreference", "Tags"].contains(&member),
            _ => &[],
        };
        self.named_by == Some(member) || others.contains(&member)
    }

    /// The value that a member gets when it is removed from a stack's template, in its normal form. With null, the handler leaves it out.
    /// `None` if it keeps its value.
    pub(crate) fn default(&self, member: &Member) -> Option<Json> {
        Some(match member.name {
            _ if member.kind.has_entries() => json!({}),
            "Description" | "DisplayName" | "AllowedPattern" | "S3KeyPrefix" => json!(""),
            "Enabled" | "AllowExternalPrincipals" => json!(true),
            "EnableKeyRotation"
            | "MultiRegion"
            | "RawMessageDelivery"
            | "EnableLogFileValidation"
            | "IsMultiRegionTrail"
            | "IncludeGlobalServiceEvents" => {
                json!(false)
            }
            "KeySpec" => json!("SYMMETRIC_DEFAULT"),
            "KeyUsage" => json!("ENCRYPT_DECRYPT"),
            "Origin" => json!("AWS_KMS"),
            "RotationPeriodInDays" => json!(365),
            "KmsKeyId" => json!("alias/aws/secretsmanager"),
            "Path" => json!("/"),
            "Policies" => json!("[]"),
            "MaxSessionDuration" => json!(3600),
            "Status" if self.name == TypeName::AccessKey => json!("Active"),
            "Status" => json!("ACTIVE"),
            "SignatureVersion" => json!("1"),
            "FilterPolicy" | "RevocationConfiguration" => json!({}),
            "FilterPolicyScope" => json!("MessageAttributes"),
            "Subscription" => json!([]),
            "CertificateTransparencyLoggingPreference" => json!("ENABLED"),
            "Tier" | "SecretString" | "GenerateSecretString" | "KeyMaterial" | "RotationRules" => return None,
            _ => Json::Null,
        })
    }
}
