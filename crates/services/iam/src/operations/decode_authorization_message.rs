//! STS DecodeAuthorizationMessage: decodes the message in a denial, which explains why the request was denied. It
//! requires a permission, because the message describes policies. An account can decode only its own messages.
//!
//! <https://docs.aws.amazon.com/STS/latest/APIReference/API_DecodeAuthorizationMessage.html>

use crate::identities::DENIAL_SCOPE;
use crate::{Iam, IamError};
use access::DenialReport;
use crypto::CryptoError;
use operation::{Call, Conditions, Resource, ResourceArn};
use proto::sts::v1::{DecodeAuthorizationMessageRequest, DecodeAuthorizationMessageResponse};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: DecodeAuthorizationMessageRequest,
) -> Result<DecodeAuthorizationMessageResponse, IamError> {
    let view = iam.host.read().await?;
    let account = &call.caller.account;
    let any = ResourceArn::all_global("sts", &iam.identities.partition, account, "*");
    iam.host.check(&*view, &call, "sts:DecodeAuthorizationMessage", Resource::untagged(&any), Conditions::NONE)?;

    let report = iam.denial_report(&request.encoded_message.unwrap_or_default())?;
    if report.account() != account.as_str() {
        return Err(IamError::InvalidAuthorizationMessage);
    }
    Ok(DecodeAuthorizationMessageResponse { decoded_message: Some(report.to_json()) })
}

impl Iam {
    /// Decodes the message in a denial.
    ///
    /// # Errors
    /// [`IamError::InvalidAuthorizationMessage`], or [`IamError::Crypto`] while the node is locked.
    pub fn denial_report(&self, message: &str) -> Result<DenialReport, IamError> {
        let bytes = self.host.vault.open_token(&DENIAL_SCOPE, message).map_err(|error| match error {
            CryptoError::InvalidCiphertext => IamError::InvalidAuthorizationMessage,
            error => error.into(),
        })?;
        DenialReport::from_bytes(&bytes).ok_or(IamError::InvalidAuthorizationMessage)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{ALLOW_ALL, Cluster, account, call, region};
    use access::{Caller, CallerKind, Denied, one};

    const OWNER: &str = "111122223333";
    const OTHER: &str = "444455556666";

    /// The encoded message, if any, of the denial when `caller` uses kms:Encrypt on a key of the account `owner`.
    fn message(cluster: &Cluster, caller: &Caller, owner: &str) -> Option<String> {
        let key = ResourceArn::new(operation::ResourceType::Key, &region(), &account(owner), "k");
        let mut call = call(CallerKind::Root, OWNER, "");
        call.caller = Arc::new(caller.clone());
        let conditions = |key: &str| if key == "kms:EncryptionContext:dept" { one("secret") } else { None };
        let denied = cluster.iam.host.check(
            &*cluster.view(),
            &call,
            "kms:Encrypt",
            Resource::untagged(&key),
            Conditions::of(&conditions),
        );
        let denied = denied.expect_err("it is denied");
        assert!(matches!(denied, Denied::Policy { .. }));
        denied.message().map(str::to_owned)
    }

    async fn decode(cluster: &Cluster, caller: &Caller, message: &str) -> Result<String, String> {
        let request = DecodeAuthorizationMessageRequest { encoded_message: Some(message.to_owned()) };
        Ok(cluster.run_as(caller, run, request).await?.decoded_message.expect("a message"))
    }

    #[tokio::test]
    async fn a_denial_names_the_statements_that_decided_and_no_values() {
        let cluster = Cluster::production().await;
        let admin = cluster.put_user(OWNER, "admin", ALLOW_ALL);
        let policy = |statements: &str| format!(r#"{{"Version": "2012-10-17", "Statement": [{statements}]}}"#);
        let explicit_deny = r#"{"Sid": "Closed", "Effect": "Deny", "Action": "kms:*", "Resource": "*"}"#;
        let other_action = r#"{"Effect": "Allow", "Action": "kms:Decrypt", "Resource": "*"}"#;
        // A statement whose condition on `key` does not match.
        let allow_on_condition = |key: &str| {
            let condition = format!(r#"{{"StringEquals": {{"{key}": "it"}}}}"#);
            format!(
                r#"{{"Sid": "ByDept", "Effect": "Allow", "Action": "kms:*", "Resource": "*", "Condition": {condition}}}"#
            )
        };
        // The report of that mismatch. `absent` means that the request has no value for the key.
        let condition = |key: &str, absent: bool| {
            format!(
                r#""failures":{{"items":[{{"statementId":"ByDept","effect":"ALLOW","policy":"user/ann/p","policyType":"identity-based policy","statement":2,"mismatch":"Condition","condition":{{"operator":"StringEquals","key":"{key}","absent":{absent}}}}}],"omitted":0}}"#
            )
        };

        // An explicit deny, no statement for the action, a condition with another value, and two with missing keys.
        for (statements, expected) in [
            (
                format!("{other_action}, {explicit_deny}"),
                r#""explicitDeny":true,"deniedBy":"identity-based policy","matchedStatements":{"items":[{"statementId":"Closed","effect":"DENY","policy":"user/ann/p","policyType":"identity-based policy","statement":2}]}"#.to_owned(),
            ),
            (other_action.to_owned(), r#""failures":{"items":[],"omitted":0}"#.to_owned()),
            (format!("{other_action}, {}", allow_on_condition("kms:EncryptionContext:dept")), condition("kms:EncryptionContext:dept", false)),
            (format!("{other_action}, {}", allow_on_condition("kms:ViaService")), condition("kms:ViaService", true)),
            (format!("{other_action}, {}", allow_on_condition("aws:PrincipalTag/dept")), condition("aws:PrincipalTag/dept", true)),
        ] {
            let ann = cluster.put_user(OWNER, "ann", &policy(&statements));
            let message = message(&cluster, &ann, OWNER).expect("a message");
            assert!(message.len() < 2_048, "{}", message.len());

            let decoded = decode(&cluster, &admin, &message).await.expect("the administrator may");
            // "secret" is the value in the request's encryption context.
            assert!(decoded.contains(&expected) && !decoded.contains("secret"), "{decoded}");
            let rejected = decode(&cluster, &ann, &message).await.expect_err("the user may not");
            assert!(rejected.starts_with("User: arn:aws:iam::111122223333:user/ann is not authorized"), "{rejected}");
        }
    }

    #[tokio::test]
    async fn an_account_has_messages_about_its_own_resources_alone() {
        let cluster = Cluster::production().await;
        let deny_all = ALLOW_ALL.replace("Allow", "Deny");
        let ann = cluster.put_user(OWNER, "ann", &deny_all);
        let other = cluster.put_user(OTHER, "admin", ALLOW_ALL);

        // A denial on another account's key has no message.
        assert_eq!(message(&cluster, &ann, OTHER), None);

        // For another account, a genuine message is as invalid as garbage or a truncated one.
        let message = message(&cluster, &ann, OWNER).expect("a message");
        for message in [message.as_str(), "x", &message[1..]] {
            let rejected = decode(&cluster, &other, message).await;
            assert_eq!(rejected, Err("The authorization message is invalid.".to_owned()));
        }
    }
}
