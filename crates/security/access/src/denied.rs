//! A denied authorization, with AWS's messages of AccessDenied.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html>

use crate::AuthError;
use state_machine::Arn;
use std::fmt;

/// A denied authorization.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Denied {
    /// The credential was deactivated or deleted after the signature was verified: UnrecognizedClientException.
    Credential,
    /// The operator has stopped the account of the caller or of the resource: AccessDeniedException.
    Suspended {
        /// The account's number.
        account: String,
    },
    /// No policy allows it, or one denies it: AccessDeniedException.
    Policy {
        /// The caller's ARN.
        caller: String,
        /// Such as `kms:Encrypt`.
        action: &'static str,
        /// The resource's ARN.
        resource: String,
        /// The end of AWS's message. Empty where AWS gives no reason.
        because: String,
        /// The encoded message for STS DecodeAuthorizationMessage. `None` for callers of other accounts.
        message: Option<String>,
    },
    /// As [`Denied::Policy`], without disclosing whether the resource exists.
    Undisclosed {
        /// The caller's ARN.
        caller: String,
        /// Such as `kms:Encrypt`.
        action: &'static str,
    },
    /// As [`Denied::Policy`], where AWS has another text.
    Reworded {
        /// AWS's message.
        text: String,
        /// See [`Denied::Policy::message`].
        message: Option<String>,
    },
}

impl Denied {
    /// The same denial with the text of the operation that failed because of it. Keeps the encoded message.
    #[must_use]
    pub fn reworded(self, text: impl Into<String>) -> Self {
        let message = match self {
            Denied::Credential | Denied::Suspended { .. } => return self,
            Denied::Undisclosed { .. } => None,
            Denied::Policy { message, .. } | Denied::Reworded { message, .. } => message,
        };
        Denied::Reworded { text: text.into(), message }
    }

    /// The same denial for a caller that must not learn whether the resource exists.
    #[must_use]
    pub fn undisclosed(self) -> Self {
        match self {
            Denied::Policy { caller, action, .. } => Denied::Undisclosed { caller, action },
            other => other,
        }
    }

    /// The same denial without its reason, as STS returns it.
    #[must_use]
    pub fn without_reason(mut self) -> Self {
        if let Denied::Policy { because, .. } = &mut self {
            because.clear();
        }
        self
    }

    /// The same denial with the cause for which no Allow applies. An explicit Deny keeps AWS's words.
    #[must_use]
    pub fn caused_by(mut self, cause: &str) -> Self {
        if let Denied::Policy { because, .. } = &mut self
            && because.starts_with("because no ")
        {
            *because = format!("because {cause}");
        }
        self
    }

    /// The same denial with another name of the resource.
    #[must_use]
    pub fn about(mut self, named: &str) -> Self {
        if let Denied::Policy { resource, .. } = &mut self {
            named.clone_into(resource);
        }
        self
    }

    /// The same denial for a caller of another account. It names the resource as the caller did, and does not disclose whether
    /// the resource or its policy exists.
    #[must_use]
    pub fn across_accounts(self, named: &Arn) -> Self {
        match self {
            Denied::Policy { caller, action, .. } => {
                let because = format!("because no resource-based policy allows the {action} action");
                Denied::Policy { caller, action, resource: named.to_string(), because, message: None }
            }
            other => other,
        }
    }
}

impl Denied {
    /// See [`Denied::Policy::message`].
    pub fn message(&self) -> Option<&str> {
        match self {
            Denied::Policy { message, .. } | Denied::Reworded { message, .. } => message.as_deref(),
            Denied::Credential | Denied::Suspended { .. } | Denied::Undisclosed { .. } => None,
        }
    }
}

/// Without the encoded message.
impl fmt::Display for Denied {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Denied::Credential => AuthError::UnknownKey.fmt(f),
            Denied::Suspended { account } => write!(f, "The account {account} is suspended by the cluster's operator."),
            Denied::Policy { caller, action, resource, because, .. } => {
                write!(
                    f,
                    "User: {caller} is not authorized to perform: {action}{}",
                    resource_clause(action, resource)
                )?;
                if because.is_empty() { Ok(()) } else { write!(f, " {because}") }
            }
            Denied::Undisclosed { caller, action } => write!(
                f,
                "User: {caller} is not authorized to perform: {action} on this resource because the resource does not \
                 exist in this Region, no resource-based policies allow access, or a resource-based policy explicitly \
                 denies access"
            ),
            Denied::Reworded { text, .. } => f.write_str(text),
        }
    }
}

impl std::error::Error for Denied {}

/// The part of AWS's text with the resource. For an action without one, IAM, KMS and Parameter Store show `*`, and Secrets Manager,
/// Certificate Manager, CloudTrail, CloudWatch, STS and tagging nothing. KMS shows nothing if the caller may not tag a new key.
fn resource_clause(action: &str, resource: &str) -> String {
    // `service` is set only for an action without a resource, whose ARN ends in `:*`.
    let service = action.split(':').next().filter(|_| resource.ends_with(":*"));
    match service {
        Some("acm" | "cloudtrail" | "secretsmanager" | "sts" | "tag") => String::new(),
        // The ARN of all alarms, `alarm:*`, is shown.
        Some("cloudwatch") if !resource.ends_with(":alarm:*") => String::new(),
        Some("kms") if action == "kms:TagResource" => String::new(),
        Some("iam") if action == "iam:ListPolicies" => " on resource: policy path /".to_owned(),
        // A malformed name was given. AWS shows the ARN here.
        Some("ssm") if matches!(action, "ssm:GetParameter" | "ssm:GetParameters") => {
            format!(" on resource: {resource}")
        }
        Some("iam" | "kms" | "ssm") => " on resource: *".to_owned(),
        _ => format!(" on resource: {resource}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The messages are AWS's: <https://github.com/aws-ia/terraform-aws-control_tower_account_factory/issues/569>,
    /// <https://github.com/terraform-aws-modules/terraform-aws-iam/issues/347>,
    /// <https://github.com/external-secrets/external-secrets/issues/1443>,
    /// <https://github.com/aws-ia/terraform-aws-eks-blueprints-addons/issues/198>,
    /// <https://github.com/github-aws-runners/terraform-aws-github-runner/pull/3067>,
    /// <https://github.com/aws-samples/landing-zone-accelerator-on-aws-for-tse-se/issues/10>
    #[test]
    fn an_action_without_a_resource_is_denied_in_the_words_of_its_service() {
        for (action, resource, expected) in [
            ("kms:CreateKey", "arn:aws:kms:us-east-1:111122223333:*", "kms:CreateKey on resource: * b"),
            (
                "ssm:DescribeParameters",
                "arn:aws:ssm:us-east-1:111122223333:*",
                "ssm:DescribeParameters on resource: * b",
            ),
            (
                "ssm:GetParameter",
                "arn:aws:ssm:us-east-1:111122223333:*",
                "ssm:GetParameter on resource: arn:aws:ssm:us-east-1:111122223333:* b",
            ),
            ("secretsmanager:ListSecrets", "arn:aws:secretsmanager:us-east-1:1:*", "secretsmanager:ListSecrets b"),
            ("acm:ListCertificates", "arn:aws:acm:us-east-1:111122223333:*", "acm:ListCertificates b"),
            ("sts:GetAccessKeyInfo", "arn:aws:sts::111122223333:*", "sts:GetAccessKeyInfo b"),
            ("cloudtrail:LookupEvents", "arn:aws:cloudtrail:us-east-1:1:*", "cloudtrail:LookupEvents b"),
            ("cloudwatch:PutMetricData", "arn:aws:cloudwatch:us-east-1:1:*", "cloudwatch:PutMetricData b"),
            (
                "cloudwatch:DescribeAlarms",
                "arn:aws:cloudwatch:us-east-1:1:alarm:*",
                "cloudwatch:DescribeAlarms on resource: arn:aws:cloudwatch:us-east-1:1:alarm:* b",
            ),
            ("iam:ListAccountAliases", "arn:aws:iam::111122223333:*", "iam:ListAccountAliases on resource: * b"),
            ("iam:ListPolicies", "arn:aws:iam::111122223333:*", "iam:ListPolicies on resource: policy path / b"),
            (
                "acm:GetCertificate",
                "arn:aws:acm:us-east-1:1:certificate/a",
                "acm:GetCertificate on resource: arn:aws:acm:us-east-1:1:certificate/a b",
            ),
        ] {
            let caller = "c".to_owned();
            let resource = resource.to_owned();
            let because = "b".to_owned();
            let denied = Denied::Policy { caller, action, resource, because, message: None };
            assert_eq!(denied.to_string(), format!("User: c is not authorized to perform: {expected}"));
        }
    }

    #[test]
    fn a_denial_in_other_words_keeps_its_explanation() {
        let caller = "c".to_owned();
        let resource = "r".to_owned();
        let because = String::new();
        let denied = Denied::Policy { caller, action: "kms:Encrypt", resource, because, message: Some("m".to_owned()) };
        let twice = denied.clone().reworded("first").reworded("second");
        assert_eq!((twice.to_string().as_str(), twice.message()), ("second", Some("m")));
        assert_eq!(denied.undisclosed().reworded("third").message(), None, "another account's denial has none");
        assert_eq!(Denied::Credential.reworded("fourth"), Denied::Credential);
    }
}
