//! PutResourcePolicy: sets or replaces a secret's resource policy.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_PutResourcePolicy.html>. As in AWS, callers can
//! lock themselves out. ValidateResourcePolicy warns of this.

use crate::secret_id::SecretId;
use crate::service::{Changed, Permitted};
use crate::tables::state::PutSecretPolicyCommand;
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, secret_policy};
use operation::{Call, Conditions, one};
use proto::secretsmanager::v1::{PutResourcePolicyRequest, PutResourcePolicyResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: PutResourcePolicyRequest,
) -> Result<PutResourcePolicyResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    secret_policy::check_name(request.policy_name.as_deref())?;
    let policy = request.resource_policy.unwrap_or_default();

    let conditions = |key: &str| match key {
        "secretsmanager:BlockPublicPolicy" => request.block_public_policy.and_then(one),
        _ => None,
    };
    let find = |view: &dyn View| {
        let secret = secrets
            .permitted(view, &call, "secretsmanager:PutResourcePolicy", &id, Conditions::of(&conditions))?
            .configurable()?;
        let secret = secret.if_policy_matches(&secrets.host, view, &call)?;
        let accepted = secrets.accept_policy(view, &call, &policy)?;
        if accepted.policy.is_public() && request.block_public_policy == Some(true) {
            return Err(SecretsError::PublicPolicy);
        }
        Ok(Permitted { record: secret.record.with_policy(accepted)?, ..secret })
    };

    let command = |record: &SecretRecord| PutSecretPolicyCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        policy: record.policy.clone(),
        policy_as_given: record.policy_as_given.clone(),
    };

    let Changed { arn, name, reply: () } = secrets.change(&call, find, command).await?;
    let policy_name = Some(secret_policy::NAME.to_owned());
    Ok(PutResourcePolicyResponse { arn: Some(arn), name: Some(name), policy_name })
}

impl Command for PutSecretPolicyCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 10;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    /// After apply, the previous policy permits nothing: reads have a read barrier, and changes that were authorized by
    /// it are rejected because of their access version.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::configurable_secret(view, &account, &self.name, &self.suffix)?;
        let mut writes = Writes::new();
        let policy = self.policy;
        let policy_as_given = self.policy_as_given;
        if (&record.policy, &record.policy_as_given) != (&policy, &policy_as_given) || !record.restrictions().is_empty()
        {
            let changed = SecretRecord {
                policy,
                policy_as_given,
                changed_at: at.as_millis(),
                ..record.clone().without_restrictions()
            };
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
            access_version::raise(view, &mut writes, &account);
        } else {
            crate::replica_divergence::resend(view, &mut writes, at, &account, &record);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{delete_resource_policy, get_resource_policy, restore_secret};
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestSecrets, open_to};
    use expect_test::expect;
    use operation::FaultKind;
    use proto::secretsmanager::v1::{DeleteResourcePolicyRequest, GetResourcePolicyRequest, RestoreSecretRequest};
    use serde_json::json;

    fn request(policy: &str) -> PutResourcePolicyRequest {
        let secret_id = Some("a".to_owned());
        let resource_policy = Some(policy.to_owned());
        PutResourcePolicyRequest { secret_id, resource_policy, ..PutResourcePolicyRequest::default() }
    }

    #[test]
    fn a_policy_is_put_read_and_deleted() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let get = || GetResourcePolicyRequest { secret_id: Some("a".to_owned()), policy_name: None };
        let delete = || DeleteResourcePolicyRequest { secret_id: Some("a".to_owned()), policy_name: None };
        let document = format!(" {}", open_to(ACCOUNT));
        expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a",
              "PolicyName": "default"
            }"#]]
        .assert_eq(&test.response(run, request(&document)));
        assert_eq!(test.run(get_resource_policy::run, get()).expect("read").resource_policy, Some(document));
        expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a",
              "PolicyName": "default"
            }"#]]
        .assert_eq(&test.response(delete_resource_policy::run, delete()));
        expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a",
              "PolicyName": "default"
            }"#]]
        .assert_eq(&test.response(get_resource_policy::run, get()));
        test.run(delete_resource_policy::run, delete()).expect("as often as you like");
    }

    #[test]
    fn errors_match_aws() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let public = open_to("*");
        let blocked = PutResourcePolicyRequest { block_public_policy: Some(true), ..request(&public) };
        expect![
            "PublicPolicyException: You can not attach a resource policy that grants Public access to your secret."
        ]
        .assert_eq(&test.response(run, blocked.clone()));
        test.run(run, request(&public)).expect("public policies are blocked on demand");
        let own = PutResourcePolicyRequest { resource_policy: Some(open_to(ACCOUNT)), ..blocked };
        test.run(run, own).expect("not public");
        expect!["MalformedPolicyDocumentException: This resource policy contains a syntax error."]
            .assert_eq(&test.response(run, request("{")));
        expect!["MalformedPolicyDocumentException: This resource policy contains an unsupported principal."]
            .assert_eq(&test.response(run, request(&open_to("111"))));
        let other = PutResourcePolicyRequest { policy_name: Some("other".to_owned()), ..request(&public) };
        expect!["InvalidParameterException: You can attach and delete only the policy with the name default."]
            .assert_eq(&test.response(run, other));
        let unknown = PutResourcePolicyRequest { secret_id: Some("b".to_owned()), ..request(&public) };
        expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret."]
            .assert_eq(&test.response(run, unknown));
    }

    #[test]
    fn a_secret_that_waits_for_its_deletion_keeps_its_policy_to_itself() {
        let test = TestSecrets::new();
        test.create("a", "1");
        test.run(run, request(&open_to(ACCOUNT))).expect("put");
        let responses = |expected: &str| {
            for operation in ["PutResourcePolicy", "GetResourcePolicy", "DeleteResourcePolicy", "ListResourcePolicies"]
            {
                let mut body = json!({"SecretId": "a"});
                if operation == "PutResourcePolicy" {
                    body["ResourcePolicy"] = json!(open_to(ACCOUNT));
                }
                let response = testkit::one(operation, &test.service(), test.call(ACCOUNT), body);
                assert_eq!(response.map_or_else(|fault| fault.code, |_| "ok"), expected, "{operation}");
            }
        };
        testkit::one("DeleteSecret", &test.service(), test.call(ACCOUNT), json!({"SecretId": "a"})).expect("marked");
        responses("InvalidRequestException");
        test.run(restore_secret::run, RestoreSecretRequest { secret_id: Some("a".to_owned()) }).expect("restored");
        assert_eq!(test.record("a").expect("there").policy, open_to(ACCOUNT));
        responses("ok");
    }

    #[test]
    fn no_change_is_authorized_by_the_previous_policy() {
        let test = TestSecrets::new();
        let arn = test.create("a", "1");
        test.run(run, request(&open_to(OTHER_ACCOUNT))).expect("put");
        // This node lags. Its own tables still have the previous policy.
        test.freeze_local();
        test.run(run, request(&open_to(ACCOUNT))).expect("put");
        let tag = json!({"SecretId": arn, "Tags": [{"Key": "k", "Value": "v"}]});
        let tag = || testkit::one("TagResource", &test.service(), test.call(OTHER_ACCOUNT), tag.clone());
        assert_eq!(tag().expect_err("refused").kind, FaultKind::Reauthorize);
        test.thaw_local();
        assert_eq!(tag().expect_err("refused").kind, FaultKind::Denied);
    }

    #[test]
    fn the_command_is_pinned() {
        let account = "a".to_owned();
        let name = "n".to_owned();
        let suffix = "s".to_owned();
        let command =
            PutSecretPolicyCommand { account, name, suffix, policy: "p".to_owned(), policy_as_given: "g".to_owned() };
        expect!["0a016112016e1a01732201702a0167"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
