//! Policy documents: their checks, and their form in responses.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_grammar.html>

use crate::limits::{MANAGED_POLICY_CHARACTERS_MAX, TRUST_POLICY_CHARACTERS_MAX, WHITE_SPACE_MAX};
use crate::tables::state::{InlinePolicy, TrustPolicy};
use crate::{Iam, IamError, tables};
use access::Directory as _;
use access::policy::{Malformed, Mistake, Policy, PolicyKind, PolicyText};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use state_machine::{AccountId, Arn, Partition, View};

/// The length for AWS's quotas, without white space.
pub(crate) fn characters(document: &str) -> usize {
    document.chars().filter(|character| !character.is_whitespace()).count()
}

/// Checks the inline policy in a request.
///
/// # Errors
/// [`IamError::MalformedPolicy`]
pub(crate) fn inline(policy: &InlinePolicy) -> Result<InlinePolicy, IamError> {
    identity(&policy.document)?;
    Ok(InlinePolicy { name: policy.name.clone(), document: compact(&policy.document)? })
}

/// Reads and checks the document of an identity-based policy.
fn identity(document: &str) -> Result<Policy, IamError> {
    let policy = parse(PolicyKind::Identity, document)?;
    policy.check_resources().map_err(malformed)?;
    Ok(policy)
}

/// Parses the document of a request. One of several lines is a person's file, so AWS's text is followed by the cause and its line.
fn parse(kind: PolicyKind, document: &str) -> Result<Policy, IamError> {
    Policy::parse(kind, document).map_err(|error| {
        let text = error.to_string();
        let mistake = document.trim().contains('\n').then(|| Mistake::find(kind, document)).flatten();
        match mistake.filter(|mistake| mistake.cause != text) {
            Some(mistake) => IamError::MalformedPolicy { reason: format!("{text} ({mistake})") },
            None => malformed(error),
        }
    })
}

/// Checks the document of a managed policy in a request.
///
/// # Errors
/// [`IamError::MalformedPolicy`], [`IamError::QuotaExceeded`]
pub(crate) fn managed(document: &str) -> Result<String, IamError> {
    identity(document)?.check_version().map_err(malformed)?;
    if characters(document) > MANAGED_POLICY_CHARACTERS_MAX {
        return Err(IamError::QuotaExceeded { quota: "PolicySize".to_owned(), max: MANAGED_POLICY_CHARACTERS_MAX });
    }
    compact(document)
}

/// Reads and checks the trust policy of a role, and returns it with the document to store. If it trusts an identity
/// provider that many customers share, it must restrict the provider's users.
fn trust(document: &str) -> Result<(Policy, String), IamError> {
    let policy = parse(PolicyKind::Trust, document)?;
    policy.check_trust().map_err(malformed)?;
    if characters(document) > TRUST_POLICY_CHARACTERS_MAX {
        let quota = "ACLSizePerRole".to_owned();
        return Err(IamError::QuotaExceeded { quota, max: TRUST_POLICY_CHARACTERS_MAX });
    }
    Ok((policy, compact(document)?))
}

/// Removes the white space between the tokens of a valid document that consists mostly of it. The quotas do not count white space, so
/// a role could otherwise store 20 MB of it.
///
/// # Errors
/// [`IamError::MalformedPolicy`] if the strings in the document consist mostly of white space.
fn compact(document: &str) -> Result<String, IamError> {
    let is_padded = |text: &str| text.chars().count() > (1 + WHITE_SPACE_MAX) * characters(text);
    if !is_padded(document) {
        return Ok(document.to_owned());
    }

    let mut is_in_string = false;
    let mut is_escaped = false;
    let mut compact = String::new();
    for character in document.chars() {
        if is_in_string || !character.is_ascii_whitespace() {
            compact.push(character);
        }
        if character == '"' && !is_escaped {
            is_in_string = !is_in_string;
        }
        is_escaped = character == '\\' && !is_escaped;
    }
    if is_padded(&compact) {
        return Err(malformed(Malformed::Syntax("the policy consists of white space".to_owned())));
    }
    Ok(compact)
}

/// A document as responses contain it: percent-encoded (RFC 3986). Clients decode it.
pub(crate) fn escaped(document: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(document, ESCAPED).collect()
}

/// A trust policy as AWS returns it: an account is named by the ARN of its root user, also if the request had the account id.
///
/// AWS: <https://github.com/DataDog/stratus-red-team/issues/174>,
/// <https://github.com/hashicorp/terraform-provider-aws/pull/3832>
pub(crate) fn with_account_arns(partition: &Partition, document: String) -> String {
    let Some(mut text) = PolicyText::parse(&document) else { return document };
    let mut is_changed = false;
    text.rename_principals(|name| {
        let account: AccountId = name.parse().ok()?;
        is_changed = true;
        Some(account.root_arn(partition).to_string())
    });
    if !is_changed {
        return document;
    }

    let shown = text.to_string();
    // Numbers such as `1e300` are written out. They could make a page of roles very long.
    if shown.len() > 3 * document.len() { document } else { shown }
}

pub(crate) fn malformed(error: Malformed) -> IamError {
    IamError::MalformedPolicy { reason: error.to_string() }
}

impl Iam {
    /// Reads a trust policy. Its users and roles are stored by their unique ids, so that later ones of the same name
    /// are not trusted. Missing users and roles are rejected. Those of accounts outside this cluster cannot be checked.
    ///
    /// # Errors
    /// [`IamError::MalformedPolicy`], [`IamError::QuotaExceeded`]
    pub(crate) fn validate_trust_policy(
        &self,
        view: &dyn View,
        owner: &AccountId,
        document: &str,
    ) -> Result<TrustPolicy, IamError> {
        let (policy, document) = trust(document)?;
        if let Some(unknown) = policy.users_and_roles().find(|principal| !self.may_exist(view, owner, principal)) {
            return Err(malformed(Malformed::Principal("AWS".to_owned(), unknown.to_owned())));
        }

        let mut text = PolicyText::parse(&document).expect("a policy is JSON");
        // `as_given` stays empty if no principal is replaced.
        let mut as_given = String::new();
        text.rename_principals(|name| {
            let id = self.identities.principal_id(view, &name.parse().ok()?)?;
            document.clone_into(&mut as_given);
            Some(id)
        });

        let text = if as_given.is_empty() { document.clone() } else { text.to_string() };
        // Unique ids are shorter than ARNs. The text grows when a number such as `1e300` is written out.
        if text.len() > document.len() {
            return Err(malformed(Malformed::Syntax("a number is too long".to_owned())));
        }
        Ok(TrustPolicy { text, as_given })
    }

    /// False if the principal is malformed, or missing from an account of this cluster.
    fn may_exist(&self, view: &dyn View, owner: &AccountId, principal: &str) -> bool {
        // Anything but an ARN is the unique id of a deleted user or role. AWS shows it, and accepts it in requests.
        let Ok(arn) = principal.parse::<Arn>() else { return true };
        let Ok(account) = arn.account().parse::<AccountId>() else { return false };
        if account != *owner && tables::account(view, &account).is_none() {
            return true;
        }

        let Some((kind, rest)) = arn.resource().split_once('/') else { return false };
        let name = rest.rsplit('/').next().unwrap_or_default();
        let partition = &self.identities.partition;
        match kind {
            "user" => tables::user(view, &account, name)
                .is_some_and(|user| tables::user_arn(partition, &account, &user).as_str() == principal),
            "role" => tables::role(view, &account, name)
                .is_some_and(|role| format!("{}{}", role.path, role.name) == format!("/{rest}")),
            "assumed-role" => tables::role(view, &account, rest.split('/').next().unwrap_or_default()).is_some(),
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_of_several_lines_gets_the_line_of_its_mistake() {
        let reason = |document: &str| identity(document).err().map(|error| error.to_string());
        let file = "{\"Statement\": [\n{\"Efect\": \"Allow\"}]}";
        let located = r#"Syntax errors in policy. (statement 1, from line 2: Statement has no element "Efect")"#;
        assert_eq!(reason(file).as_deref(), Some(located));
        assert_eq!(reason(&file.replace('\n', "")).as_deref(), Some("Syntax errors in policy."));
    }

    #[test]
    fn a_document_of_white_space_is_stored_without_it() {
        let statement =
            r#"{"Effect":"Allow","Action":"a:b","Resource":"*","Condition":{"StringEquals":{"a:b":"x \\\" y\\\\"}}}"#;
        let short = format!(r#"{{"Version":"2012-10-17","Statement":{statement}}}"#);
        let spaced = |spaces: usize| short.replace(":{", &format!(":\n{}{{", " ".repeat(spaces)));
        let put = |document: &str| inline(&InlinePolicy { name: "p".to_owned(), document: document.to_owned() });
        for (spaces, is_kept) in [(0, true), (100, true), (10_000, false)] {
            let given = spaced(spaces);
            let stored = put(&given).expect("a policy").document;
            assert_eq!(&stored, if is_kept { &given } else { &short }, "{spaces}");
        }
        let long_text = short.replace("x ", &" ".repeat(10_000));
        assert!(matches!(put(&long_text), Err(IamError::MalformedPolicy { .. })));
    }
}
