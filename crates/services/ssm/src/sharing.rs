//! Parameters shared with other accounts, through AWS RAM or by a resource policy.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-shared-parameters.html>

use crate::resource_policy::{self, check_shareable};
use crate::tables::{self, ParameterRecord, canonical};
use crate::{Ssm, SsmError};
use operation::share::SharedResource;
use operation::{Call, Conditions, Fault, Permit};
use state_machine::{AccountId, View, Writes, access_version, scan_all};

/// The resource policy of a parameter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParameterPolicy {
    /// 32 hexadecimal digits.
    pub id: String,
    /// The parameter.
    pub resource: SharedResource,
    /// The document, with the ARNs of users and roles that still exist.
    pub document: String,
    /// The last change of the parameter, in milliseconds since the Unix epoch. The policy's own date is not stored.
    pub modified_at: u64,
}

/// The parameter as a RAM resource.
pub(crate) fn resource(account: &AccountId, name: &str) -> SharedResource {
    SharedResource::new(account, "ssm", format!("parameter{}", canonical(name)))
}

/// The parameter that is shared, if it exists.
pub(crate) fn parameter(view: &dyn View, resource: &SharedResource) -> Option<ParameterRecord> {
    tables::parameter(view, &resource.owner, resource.name.strip_prefix("parameter")?)
}

/// True if the resource is a parameter that can be shared.
pub fn is_shareable(view: &dyn View, resource: &SharedResource) -> bool {
    parameter(view, resource).is_some_and(|parameter| check_shareable(&parameter).is_ok())
}

/// Removes the policy with this id from its parameter, in the apply of a command that shares the parameter through RAM.
/// Returns false if it does not exist.
pub fn end_policy(view: &dyn View, writes: &mut Writes, account: &AccountId, policy_id: &str) -> bool {
    let Some(parameter) = tables::parameter_with_policy(view, account, policy_id) else { return false };
    let row = tables::parameter_row(account, &parameter.name);
    tables::update_policy_index(writes, account, &parameter.name, parameter.policy.as_ref(), None);
    writes.put_message(row, &ParameterRecord { policy: None, ..parameter });

    // Apply then rejects proposals that were authorized under the removed policy.
    access_version::raise(view, writes, account);
    true
}

impl Ssm {
    /// The permission to share the parameter with this ARN, which is the permission to change its policy.
    ///
    /// # Errors
    /// If the parameter cannot be shared, or the caller may not share it.
    pub fn permit_sharing(&self, view: &dyn View, call: &Call, arn: &str) -> Result<(Permit, SharedResource), Fault> {
        Ok(self.permit_shared(view, call, arn)?)
    }

    fn permit_shared(&self, view: &dyn View, call: &Call, arn: &str) -> Result<(Permit, SharedResource), SsmError> {
        let (account, name) = resource_policy::parameter(Some(arn), call)?;
        let (found, permit) =
            self.permitted_parameter(view, call, "ssm:PutResourcePolicy", &account, &name, Conditions::NONE)?;
        check_shareable(&found.ok_or(SsmError::SharedNotFound)?)?;
        Ok((permit, resource(&account, name.as_str())))
    }

    /// The resource policies of the account's parameters.
    pub fn parameter_policies(&self, view: &dyn View, call: &Call) -> Vec<ParameterPolicy> {
        let account = &call.caller.account;
        let policy = |(_, name): (Vec<u8>, Vec<u8>)| {
            let name = String::from_utf8(name).expect("a parameter has a name");
            let parameter = tables::parameter(view, account, &name).expect("a parameter with a policy exists");
            let policy = parameter.policy.expect("the parameter has its policy");
            ParameterPolicy {
                document: self.host.shown_policy(view, call, &policy.text, &policy.as_given),
                id: policy.policy_id,
                resource: resource(account, &name),
                modified_at: parameter.newest.map(|newest| newest.modified_at).unwrap_or_default(),
            }
        };
        scan_all(view, tables::policy_rows(account).as_bytes()).into_iter().map(policy).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestSsm, arn_of, policy_allowing};
    use operation::Principal;
    use operation::share::{Recipient, ShareId};
    use proto::ssm::v1::ParameterType;
    use serde_json::{Value, json};

    fn run(test: &TestSsm, account: &str, operation: &str, body: Value) -> Result<Value, &'static str> {
        testkit::one(operation, &test.service(), test.call(account), body).map_err(|fault| fault.code)
    }

    /// Shares parameters with the other account through RAM.
    fn share(test: &TestSsm, names: &[&str]) {
        let tables = test.tables();
        let owner = ACCOUNT.parse().expect("an account");
        let arn = format!("arn:aws:iam::{OTHER_ACCOUNT}:root").parse().expect("an ARN");
        let recipient = Recipient { principal: Principal { arn, id: OTHER_ACCOUNT.to_owned() }, has_access: true };
        let share = ShareId { owner, id: "share".to_owned() };
        test.commit(|writes| {
            share.set_recipients(&tables, writes, &[recipient]);
            for name in names {
                share.add_resource(writes, &resource(&share.owner, name), &["ssm:GetParameter"], "", test.now());
            }
        });
    }

    /// A page of the parameters that are shared with the other account.
    struct SharedPage {
        arns: Vec<Value>,
        next_token: Value,
    }

    fn list_shared(test: &TestSsm, mut body: Value) -> SharedPage {
        body["Shared"] = json!(true);
        let response = run(test, OTHER_ACCOUNT, "DescribeParameters", body).expect("listed");
        let parameters = response["Parameters"].as_array().expect("a list");
        let arns = parameters.iter().map(|parameter| parameter["ARN"].clone()).collect();
        SharedPage { arns, next_token: response["NextToken"].clone() }
    }

    #[test]
    fn a_shared_parameter_is_read_and_listed_until_it_is_deleted() {
        let test = TestSsm::new();
        for name in ["/a", "b", "/c"] {
            test.put_advanced(name, ParameterType::String, "v", None);
        }
        share(&test, &["/a", "/b"]);
        let read = |name: &str| run(&test, OTHER_ACCOUNT, "GetParameter", json!({"Name": arn_of(name)}));
        assert_eq!(read("/a").map(|response| response["Parameter"]["Value"].clone()), Ok(json!("v")));
        assert_eq!(read("/c").map(drop), Err("AccessDeniedException"));

        let first = list_shared(&test, json!({"MaxResults": 1}));
        assert_eq!(first.arns, [json!(arn_of("/a"))]);
        let second = list_shared(&test, json!({"NextToken": first.next_token}));
        assert_eq!(second.arns, [json!(arn_of("/b"))]);
        let filtered = list_shared(&test, json!({"ParameterFilters": [{"Key": "Name", "Values": ["b"]}]}));
        assert_eq!(filtered.arns, [json!(arn_of("/b"))]);

        // A new parameter of the same name is not shared.
        run(&test, ACCOUNT, "DeleteParameter", json!({"Name": "/a"})).expect("deleted");
        test.put_advanced("/a", ParameterType::String, "w", None);
        assert_eq!(read("/a").map(drop), Err("AccessDeniedException"));
        assert_eq!(list_shared(&test, json!({})).arns, [json!(arn_of("/b"))]);
    }

    #[test]
    fn policies_are_found_by_their_ids_until_they_end() {
        let test = TestSsm::new();
        let list = || test.service().parameter_policies(&test.tables(), &test.call(ACCOUNT));
        let put = |name: &str| {
            test.put_advanced(name, ParameterType::String, "v", None);
            run(
                &test,
                ACCOUNT,
                "PutResourcePolicy",
                json!({"ResourceArn": arn_of(name), "Policy": policy_allowing(OTHER_ACCOUNT)}),
            )
        };
        let policy_id = put("/a").expect("put")["PolicyId"].clone();
        put("/b").expect("put");
        assert_eq!(list().len(), 2);
        run(&test, ACCOUNT, "DeleteParameter", json!({"Name": "/b"})).expect("deleted");
        let [policy] = list().try_into().expect("one is left");
        assert_eq!((json!(policy.id), policy.resource.name.as_str()), (policy_id, "parameter/a"));
        let tables = test.tables();
        let account = ACCOUNT.parse().expect("an account");
        let mut writes = Writes::new();
        assert!(!end_policy(&tables, &mut writes, &account, "other"));
        assert!(end_policy(&tables, &mut writes, &account, &policy.id));
        test.commit(|own| own.extend(writes));
        assert_eq!(list(), []);
        assert_eq!(
            run(&test, OTHER_ACCOUNT, "GetParameter", json!({"Name": arn_of("/a")})),
            Err("AccessDeniedException")
        );
    }
}
