//! PutKeyPolicy: replaces the policy of a key.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_PutKeyPolicy.html>. After the response, the previous policy
//! permits nothing: reads use the new policy because of their read barrier, and apply rejects changes that were
//! authorized by the previous one because of their access version.

use crate::key::Key;
use crate::key_name::{KeyName, KeyPath};
use crate::key_policy::AcceptedPolicy;
use crate::tables::KeyRecord;
use crate::tables::state::PutKeyPolicyCommand;
use crate::{Kms, KmsError, key_policy, key_state, tables};
use operation::{Call, Conditions, one};
use proto::kms::v1::{PutKeyPolicyRequest, PutKeyPolicyResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: PutKeyPolicyRequest,
) -> Result<PutKeyPolicyResponse, KmsError> {
    let name = KeyName::Key(KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?);
    let bypass = request.bypass_policy_lockout_safety_check.unwrap_or_default();
    let conditions = |condition: &str| match condition {
        // Policies in AWS's developer guide use the `Null` operator to match requests without this member.
        "kms:BypassPolicyLockoutSafetyCheck" => request.bypass_policy_lockout_safety_check.and_then(one),
        _ => key_policy::name_condition(request.policy_name.as_deref(), condition),
    };

    let policy = request.policy.clone().unwrap_or_default();
    let decide = |view: &dyn View| {
        let (key, permit) = kms.permitted_key(view, &call, "kms:PutKeyPolicy", &name, Conditions::of(&conditions))?;
        key_policy::check_name(request.policy_name.as_deref())?;
        let row = || tables::key_row(&key.account, &key.record.key_id);
        call.check_policy(view, row, || Some(kms.shown_policy(view, &call, &key)))?;

        let AcceptedPolicy { text: policy, principals: policy_principals } = kms.accept_policy(view, &call, &policy)?;
        let key = Key { record: KeyRecord { policy, policy_principals, ..key.record }, ..key };
        if !bypass {
            kms.check_lockout(view, &call, &key)?;
        }

        let account = key.account.to_string();
        let KeyRecord { key_id, policy, policy_principals, .. } = key.record;
        Ok((permit, PutKeyPolicyCommand { account, key_id, policy, policy_principals }))
    };

    kms.change(&call, decide).await?;
    Ok(PutKeyPolicyResponse {})
}

impl Command for PutKeyPolicyCommand {
    const KIND: u32 = kind::KMS + 17;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = key_state::key_in_any_state(view, &self.account, &self.key_id)?;
        let mut writes = Writes::new();
        let policy = self.policy;
        let policy_principals = self.policy_principals;
        tables::put_key(&mut writes, &account, &KeyRecord { policy, policy_principals, ..record });
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{disable_key, get_key_policy};
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestKms};
    use expect_test::expect;
    use proto::kms::v1::{DisableKeyRequest, GetKeyPolicyRequest};

    fn request(key_id: &str, policy: &str) -> PutKeyPolicyRequest {
        let key_id = Some(key_id.to_owned());
        let policy = Some(policy.to_owned());
        PutKeyPolicyRequest { key_id, policy, ..PutKeyPolicyRequest::default() }
    }

    fn open_to(account: &str) -> String {
        format!(
            r#"{{ "Statement":{{"Effect":"Allow","Principal":{{"AWS":["{account}"]}},"Action":["kms:*"],"Resource":"*"}}}}"#
        )
    }

    #[test]
    fn a_policy_is_read_back_in_the_layout_of_aws() {
        let test = TestKms::new();
        let key = test.create_key();
        test.schedule_deletion(&key, 7);
        test.run(run, request(&key, &open_to(ACCOUNT))).expect("put");
        let read = GetKeyPolicyRequest { key_id: Some(key), policy_name: None };
        expect![[r#"
            {
              "Statement" : {
                "Effect" : "Allow",
                "Principal" : {
                  "AWS" : "111122223333"
                },
                "Action" : [ "kms:*" ],
                "Resource" : "*"
              }
            }"#]]
        .assert_eq(test.run(get_key_policy::run, read).expect("read").policy());
    }

    #[test]
    fn a_policy_that_locks_out_its_caller_is_rejected() {
        let test = TestKms::new();
        let key = test.create_key();
        let locked = request(&key, &open_to(OTHER_ACCOUNT));
        expect!["MalformedPolicyDocumentException: The new key policy will not allow you to update the key policy in the future."]
            .assert_eq(&test.response(run, locked.clone()));
        let knowingly = PutKeyPolicyRequest { bypass_policy_lockout_safety_check: Some(true), ..locked };
        test.run(run, knowingly).expect("put");
        expect!["AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:PutKeyPolicy on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:PutKeyPolicy action"]
            .assert_eq(&test.response(run, request(&key, &open_to(ACCOUNT))));
    }

    #[test]
    fn a_policy_may_permit_changes_of_the_default_policy_alone() {
        let test = TestKms::new();
        for (name, is_accepted) in [("default", true), ("AWS_RAM", false)] {
            let condition = format!(r#""Condition": {{"StringEquals": {{"kms:PolicyName": "{name}"}}}}, "Effect""#);
            let policy = open_to(ACCOUNT).replace(r#""Effect""#, &condition);
            let response = test.run(run, request(&test.create_key(), &policy));
            assert_eq!(response.is_ok(), is_accepted, "{name}: {response:?}");
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let key = test.create_key();
        expect!["MalformedPolicyDocumentException: "].assert_eq(&test.response(run, request(&key, "{}")));
        expect!["LimitExceededException: The key policy is longer than 32768 bytes."]
            .assert_eq(&test.response(run, request(&key, &" ".repeat(32_769))));
        let other = PutKeyPolicyRequest { policy_name: Some("other".to_owned()), ..request(&key, &open_to(ACCOUNT)) };
        expect!["NotFoundException: No such policy exists"].assert_eq(&test.response(run, other));
        let managed = test.describe("alias/aws/ssm").key_id.expect("named");
        let fault = test.run(run, request(&managed, &open_to(ACCOUNT))).expect_err("AWS's own");
        assert_eq!(fault.code, "AccessDeniedException");
        let shared =
            PutKeyPolicyRequest { policy_name: Some("AWS_RAM".to_owned()), ..request(&key, &open_to(ACCOUNT)) };
        expect!["ValidationException: The AWS_RAM policy can only be managed by the RAM service"]
            .assert_eq(&test.response(run, shared));
    }

    #[test]
    fn no_change_is_authorized_by_the_previous_policy() {
        let test = TestKms::new();
        let key = test.create_key();
        // This node lags. Its own tables still have the previous policy.
        test.freeze_local();
        let locked = request(&key, &open_to(OTHER_ACCOUNT));
        let locked = PutKeyPolicyRequest { bypass_policy_lockout_safety_check: Some(true), ..locked };
        test.run(run, locked).expect("put");
        let fault = test.run(disable_key::run, DisableKeyRequest { key_id: Some(key) }).expect_err("rejected");
        assert_eq!(fault.kind, operation::FaultKind::Reauthorize);
    }

    #[test]
    fn the_command_is_pinned() {
        let command = PutKeyPolicyCommand {
            account: "a".to_owned(),
            key_id: "k".to_owned(),
            policy: "p".to_owned(),
            policy_principals: vec![],
        };
        expect!["0a016112016b1a0170"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
