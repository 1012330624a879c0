//! PutResourcePolicy: attaches a resource policy to a parameter, or replaces it.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_PutResourcePolicy.html>. Only parameters have
//! resource policies here, and a parameter has at most one. To replace it, the caller names its id and hash.

use crate::resource_policy::{self, check_shareable, invalid};
use crate::tables::state::{ParameterPolicy, PutParameterPolicyCommand, PutParameterPolicyReply};
use crate::tables::{self, ParameterRecord};
use crate::{Ssm, SsmError};
use crypto::random_bytes;
use operation::Call;
use proto::ssm::v1::{PutResourcePolicyRequest, PutResourcePolicyResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ssm: Arc<Ssm>,
    call: Call,
    request: PutResourcePolicyRequest,
) -> Result<PutResourcePolicyResponse, SsmError> {
    let (account, name) = resource_policy::parameter(request.resource_arn.as_deref(), &call)?;
    let document = request.policy.unwrap_or_default();
    let (former_id, former_hash) = match (request.policy_id, request.policy_hash) {
        (None, None) => (String::new(), String::new()),
        (Some(id), Some(hash)) if !id.is_empty() => (id, hash),
        _ => return Err(invalid("To update a policy, you must specify PolicyId and PolicyHash.")),
    };
    let policy_id = if former_id.is_empty() { hex::encode(random_bytes::<16>()) } else { former_id.clone() };

    let decide = |view: &dyn View| {
        let permit = ssm.permit_policy_change(view, &call, "ssm:PutResourcePolicy", &account, &name)?;
        let command = PutParameterPolicyCommand {
            account: account.to_string(),
            name: name.as_str().to_owned(),
            policy: Some(ssm.accept_policy(view, &call, &policy_id, &document)?),
            former_id: former_id.clone(),
            former_hash: former_hash.clone(),
        };
        Ok((permit, command))
    };
    let PutParameterPolicyReply { policy_id, policy_hash } = ssm.change(&call, decide).await?;
    Ok(PutResourcePolicyResponse { policy_id: Some(policy_id), policy_hash: Some(policy_hash) })
}

impl Command for PutParameterPolicyCommand {
    const KIND: u32 = kind::SSM + 6;
    type Reply = PutParameterPolicyReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<PutParameterPolicyReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let parameter = tables::parameter(view, &account, &self.name).ok_or(SsmError::SharedNotFound)?;
        self.check_previous(parameter.policy.as_ref())?;
        if self.policy.is_some() {
            check_shareable(&parameter)?;
        }

        let reply = |policy: &ParameterPolicy| PutParameterPolicyReply {
            policy_id: policy.policy_id.clone(),
            policy_hash: policy.hash(),
        };
        let reply = self.policy.as_ref().map(reply).unwrap_or_default();

        let mut writes = Writes::new();
        let row = tables::parameter_row(&account, &parameter.name);
        tables::update_policy_index(
            &mut writes,
            &account,
            &parameter.name,
            parameter.policy.as_ref(),
            self.policy.as_ref(),
        );
        writes.put_message(row, &ParameterRecord { policy: self.policy, ..parameter });
        access_version::raise(view, &mut writes, &account);
        Ok(Applied { writes, reply })
    }
}

impl PutParameterPolicyCommand {
    /// Fails if the current policy is not the one in the request.
    fn check_previous(&self, previous: Option<&ParameterPolicy>) -> Result<(), SsmError> {
        match previous {
            None if self.former_id.is_empty() => Ok(()),
            Some(_) if self.former_id.is_empty() => {
                Err(SsmError::ResourcePolicyLimit("Only one policy can be attached to a parameter.".to_owned()))
            }
            Some(previous) if previous.policy_id == self.former_id => {
                if previous.hash() == self.former_hash {
                    Ok(())
                } else {
                    Err(SsmError::ResourcePolicyConflict)
                }
            }
            _ => Err(SsmError::ResourcePolicyNotFound),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{delete_resource_policy, get_parameter, get_resource_policies};
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestSsm, arn_of, policy_allowing};
    use operation::{Fault, FaultKind};
    use proto::ssm::v1::{
        DeleteResourcePolicyRequest, GetParameterRequest, GetResourcePoliciesRequest, GetResourcePoliciesResponseEntry,
        ParameterType,
    };
    use serde_json::json;

    /// How a request names the policy that it replaces or deletes.
    #[derive(Debug, Clone)]
    struct Revision {
        policy_id: Option<String>,
        policy_hash: Option<String>,
    }

    const NO_POLICY: Revision = Revision { policy_id: None, policy_hash: None };

    fn put(test: &TestSsm, policy: &str, previous: &Revision) -> Result<Revision, Fault> {
        let Revision { policy_id, policy_hash } = previous.clone();
        let resource_arn = Some(arn_of("/a"));
        let policy = Some(policy.to_owned());
        let response = test.run(run, PutResourcePolicyRequest { resource_arn, policy, policy_id, policy_hash })?;
        Ok(Revision { policy_id: response.policy_id, policy_hash: response.policy_hash })
    }

    fn policies(test: &TestSsm) -> Vec<GetResourcePoliciesResponseEntry> {
        let request = GetResourcePoliciesRequest { resource_arn: Some(arn_of("/a")), ..Default::default() };
        test.run(get_resource_policies::run, request).expect("read").policies
    }

    fn delete(test: &TestSsm, revision: &Revision) -> Result<(), Fault> {
        let Revision { policy_id, policy_hash } = revision.clone();
        let resource_arn = Some(arn_of("/a"));
        let request = DeleteResourcePolicyRequest { resource_arn, policy_id, policy_hash, deletion_mode: None };
        test.run(delete_resource_policy::run, request).map(drop)
    }

    #[test]
    fn a_policy_is_replaced_and_deleted_by_its_id_and_hash() {
        let test = TestSsm::new();
        test.put_advanced("/a", ParameterType::String, "v", None);
        assert_eq!(policies(&test), []);
        let code = |response: Result<Revision, Fault>| response.expect_err("rejected").code;
        let first = put(&test, &policy_allowing(ACCOUNT), &NO_POLICY).expect("put");
        let second = put(&test, &policy_allowing(OTHER_ACCOUNT), &first).expect("replaced");
        assert_eq!(first.policy_id, second.policy_id);
        assert_ne!(first.policy_hash, second.policy_hash);
        let policy = Some(policy_allowing(OTHER_ACCOUNT));
        let Revision { policy_id, policy_hash } = second.clone();
        assert_eq!(policies(&test), [GetResourcePoliciesResponseEntry { policy_id, policy_hash, policy }]);

        let unknown = Revision { policy_id: Some("other".to_owned()), ..second.clone() };
        assert_eq!(code(put(&test, &policy_allowing(ACCOUNT), &NO_POLICY)), "ResourcePolicyLimitExceededException");
        assert_eq!(code(put(&test, &policy_allowing(ACCOUNT), &first)), "ResourcePolicyConflictException");
        assert_eq!(code(put(&test, &policy_allowing(ACCOUNT), &unknown)), "ResourcePolicyNotFoundException");
        let without_hash = Revision { policy_hash: None, ..second.clone() };
        assert_eq!(
            code(put(&test, &policy_allowing(ACCOUNT), &without_hash)),
            "ResourcePolicyInvalidParameterException"
        );
        assert_eq!(delete(&test, &first).expect_err("outdated").code, "ResourcePolicyConflictException");
        assert_eq!(delete(&test, &unknown).expect_err("unknown").code, "ResourcePolicyNotFoundException");
        delete(&test, &second).expect("deleted");
        assert_eq!(policies(&test), []);
        assert_eq!(delete(&test, &second).expect_err("gone").code, "ResourcePolicyNotFoundException");
    }

    #[test]
    fn standard_parameters_and_those_under_the_aws_managed_key_cannot_be_shared() {
        let test = TestSsm::new();
        let attach_policy =
            || put(&test, &policy_allowing(ACCOUNT), &NO_POLICY).map_or_else(|fault| fault.code, |_| "ok");
        assert_eq!(attach_policy(), "ResourceNotFoundException");
        test.put("/a", ParameterType::SecureString, "v");
        assert_eq!(attach_policy(), "ResourcePolicyInvalidParameterException", "the standard tier");
        test.put_advanced("/a", ParameterType::SecureString, "v", None);
        assert_eq!(attach_policy(), "ResourcePolicyInvalidParameterException", "AWS's own key");
        test.put_advanced("/a", ParameterType::SecureString, "v", Some(test.create_key()));
        assert_eq!(attach_policy(), "ok");
        test.put_advanced("/a", ParameterType::SecureString, "w", Some(test.create_key()));
        assert_eq!(policies(&test).len(), 1, "a new version keeps the policy");
    }

    #[test]
    fn a_change_that_was_decided_under_a_previous_policy_is_rejected() {
        let test = TestSsm::new();
        test.put_advanced("/a", ParameterType::String, "v", None);
        let deny = policy_allowing("*").replace("Allow", "Deny").replace("ssm:*", "ssm:*Tag*");
        let previous = put(&test, &policy_allowing(ACCOUNT), &NO_POLICY).expect("put");
        // This node lags. Its own tables still have the previous policy.
        test.freeze_local();
        put(&test, &deny, &previous).expect("replaced");
        let tag = json!({"ResourceType": "Parameter", "ResourceId": "/a", "Tags": [{"Key": "k", "Value": "v"}]});
        let tag = || testkit::one("AddTagsToResource", &test.service(), test.call(ACCOUNT), tag.clone());
        assert_eq!(tag().expect_err("rejected").kind, FaultKind::Reauthorize);
        test.thaw_local();
        assert_eq!(tag().expect_err("rejected").kind, FaultKind::Denied);

        // The same after the parameter was deleted.
        test.freeze_local();
        let delete = || testkit::one("DeleteParameter", &test.service(), test.call(ACCOUNT), json!({"Name": "/a"}));
        delete().expect("deleted");
        assert_eq!(delete().expect_err("rejected").kind, FaultKind::Reauthorize);
        test.thaw_local();
        test.put("/a", ParameterType::String, "w");
        let read = GetParameterRequest { name: Some("/a".to_owned()), with_decryption: None };
        assert_eq!(test.run(get_parameter::run, read).expect("read").parameter.expect("there").value(), "w");
    }

    #[test]
    fn the_command_is_pinned() {
        let text = |text: &str| text.to_owned();
        let command = PutParameterPolicyCommand {
            account: text("a"),
            name: text("n"),
            policy: Some(ParameterPolicy { policy_id: text("i"), text: text("t"), as_given: text("g") }),
            former_id: text("f"),
            former_hash: text("h"),
        };
        expect_test::expect!["0a016112016e1a090a01691201741a01672201662a0168"]
            .assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
