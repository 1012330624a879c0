//! Resource policies, which share parameters with other accounts.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-shared-parameters.html>

use crate::limits::RESOURCE_POLICY_BYTES_MAX;
use crate::parameter_name::ParameterName;
use crate::secure_string::DEFAULT_KEY;
use crate::selector::{Reference, Selector};
use crate::tables::state::ParameterPolicy;
use crate::tables::{ParameterRecord, ParameterType, parameter_row};
use crate::{Ssm, SsmError};
use access::policy::{Malformed, PolicyKind};
use crypto::sha256;
use operation::{AcceptedPolicy, Call, Conditions, Permit};
use state_machine::{AccountId, View};

/// The parameter whose ARN a request about resource policies contains.
///
/// # Errors
/// [`SsmError::ResourcePolicyParameter`]
pub(crate) fn parameter(arn: Option<&str>, call: &Call) -> Result<(AccountId, ParameterName), SsmError> {
    let arn = arn.filter(|arn| arn.starts_with("arn:"));
    match arn.map(|arn| Reference::parse(arn, call)) {
        Some(Ok(Reference { account, name, selector: Selector::Newest, .. })) => Ok((account, name)),
        _ => Err(invalid("ResourceArn must be the ARN of a parameter.")),
    }
}

/// A ResourcePolicyInvalidParameterException.
pub(crate) fn invalid(message: &str) -> SsmError {
    SsmError::ResourcePolicyParameter(message.to_owned())
}

impl Ssm {
    /// The permission to change a parameter's policy by `action`, unless the call expects another policy.
    ///
    /// # Errors
    /// [`SsmError::Denied`], [`SsmError::Precondition`]
    pub(crate) fn permit_policy_change(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        account: &AccountId,
        name: &ParameterName,
    ) -> Result<Permit, SsmError> {
        let (parameter, permit) = self.permitted_parameter(view, call, action, account, name, Conditions::NONE)?;
        let policy = parameter.and_then(|parameter| parameter.policy);
        let current = || policy.map(|policy| self.host.shown_policy(view, call, &policy.text, &policy.as_given));
        call.check_policy(view, || parameter_row(account, name.as_str()), current)?;
        Ok(permit)
    }

    /// Reads a document. Its users and roles must exist.
    ///
    /// # Errors
    /// [`SsmError::MalformedResourcePolicy`], [`SsmError::ResourcePolicyLimit`]
    pub(crate) fn accept_policy(
        &self,
        view: &dyn View,
        call: &Call,
        policy_id: &str,
        document: &str,
    ) -> Result<ParameterPolicy, SsmError> {
        if document.len() > RESOURCE_POLICY_BYTES_MAX {
            return Err(SsmError::ResourcePolicyLimit(format!(
                "A policy can't be greater than {RESOURCE_POLICY_BYTES_MAX} bytes in size."
            )));
        }

        let accepted = self.host.accept_policy(view, call, PolicyKind::Resource, document);
        let (text, as_given) = accepted.and_then(AcceptedPolicy::into_texts).map_err(malformed)?;
        Ok(ParameterPolicy { policy_id: policy_id.to_owned(), text, as_given })
    }
}

fn malformed(error: Malformed) -> SsmError {
    let reason = match error {
        Malformed::Principal(..) => "it has a principal that does not exist.".to_owned(),
        error => error.to_string(),
    };
    SsmError::MalformedResourcePolicy { reason }
}

/// Rejects a parameter that cannot be shared.
///
/// # Errors
/// [`SsmError::ResourcePolicyParameter`]
pub(crate) fn check_shareable(parameter: &ParameterRecord) -> Result<(), SsmError> {
    let newest = parameter.newest.as_ref().expect("a parameter has a newest version");
    if !newest.advanced {
        return Err(invalid("To share a parameter, it must be in the advanced parameter tier."));
    }

    // The suffix matches both the default key's alias and the ARN of that alias.
    if newest.r#type() == ParameterType::SecureString && newest.key_id.ends_with(DEFAULT_KEY) {
        return Err(invalid("To share a SecureString parameter, it must be encrypted with a customer managed key."));
    }
    Ok(())
}

impl ParameterPolicy {
    /// `PolicyHash`, in hexadecimal. It changes with the policy.
    pub(crate) fn hash(&self) -> String {
        let parts = [&self.policy_id, &self.text, &self.as_given].map(String::as_bytes);
        hex::encode(sha256(parts.concat().as_slice()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, TestSsm, call_of, policy_allowing};

    #[test]
    fn only_parameters_have_policies_here() {
        let arn = |rest: &str| format!("arn:aws:ssm:us-east-1:{ACCOUNT}:{rest}");
        for (text, expected) in [
            (arn("parameter/a/b"), Some("/a/b")),
            (arn("parameter/a:1"), None),
            (arn("document/a"), None),
            (arn("opsitemgroup/default"), None),
            ("/a/b".to_owned(), None),
        ] {
            let found = parameter(Some(&text), &call_of(ACCOUNT)).map(|(_, name)| name.as_str().to_owned());
            assert_eq!(found.ok().as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn a_document_is_held_to_the_language_and_the_limit() {
        let test = TestSsm::new();
        for (document, expected) in [
            (policy_allowing(ACCOUNT), "ok"),
            ("{}".to_owned(), "MalformedResourcePolicyDocumentException"),
            (policy_allowing("arn:aws:iam::111122223333:role/none"), "MalformedResourcePolicyDocumentException"),
            (" ".repeat(RESOURCE_POLICY_BYTES_MAX + 1), "ResourcePolicyLimitExceededException"),
        ] {
            let response = test.service().accept_policy(&test.tables(), &test.call(ACCOUNT), "i", &document);
            let code = response.map_or_else(|error| operation::Fault::from(error).code, |_| "ok");
            assert_eq!(code, expected, "{document}");
        }
    }
}
