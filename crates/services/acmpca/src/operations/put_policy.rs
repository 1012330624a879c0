//! PutPolicy: shares an authority with other accounts.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_PutPolicy.html>. AWS takes policies that allow some actions on the
//! one authority, and no others.

use crate::authority_arn::AuthorityArn;
use crate::limits::POLICY_BYTES_MAX;
use crate::tables::state::PutPolicyCommand;
use crate::{AcmPca, Authority, PcaError, sharing, tables};
use access::policy::{Malformed, PolicyKind, PolicyText, items};
use operation::{Call, Conditions};
use proto::acmpca::v1::{PutPolicyRequest, PutPolicyResponse};
use serde_json::Value;
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, access_version, kind};
use std::sync::Arc;

/// The actions that a policy can permit.
const ACTIONS: [&str; 7] = [
    "acm-pca:DescribeCertificateAuthority",
    "acm-pca:GetCertificate",
    "acm-pca:GetCertificateAuthorityCertificate",
    "acm-pca:IssueCertificate",
    "acm-pca:ListPermissions",
    "acm-pca:ListTags",
    "acm-pca:RevokeCertificate",
];

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: PutPolicyRequest,
) -> Result<PutPolicyResponse, PcaError> {
    let name = AuthorityArn::parse(request.resource_arn.as_deref(), &call)?;
    let document = request.policy.unwrap_or_default();
    check(&document, &name)?;

    let distinct = with_distinct_sids(&document);
    let command = |view: &dyn View, _: &Authority| {
        let text = distinct.as_ref().unwrap_or(&document);
        let accepted = pca.host.accept_policy(view, &call, PolicyKind::Resource, text).map_err(invalid)?;
        let (policy, mut policy_as_given) = accepted.into_texts().map_err(invalid)?;
        if distinct.is_some() {
            policy_as_given.clone_from(&document);
        }

        let account = name.account.to_string();
        let authority_id = name.id.clone();
        Ok(PutPolicyCommand { account, authority_id, policy, policy_as_given })
    };
    pca.change(&call, "acm-pca:PutPolicy", &name, Conditions::NONE, command).await?;
    Ok(PutPolicyResponse {})
}

fn invalid(cause: Malformed) -> PcaError {
    PcaError::InvalidPolicy(format!("InvalidPolicy: {cause}"))
}

/// The document without repeated Sids, which AWS accepts here. `None` if it has none, or cannot be parsed.
fn with_distinct_sids(document: &str) -> Option<String> {
    let mut text = PolicyText::parse(document)?;
    text.remove_repeated_sids().then(|| text.to_string())
}

/// Checks AWS's additional rules for the policy of an authority.
fn check(document: &str, name: &AuthorityArn) -> Result<(), PcaError> {
    let reject = |rule: &str| Err(PcaError::InvalidPolicy(format!("InvalidPolicy: {rule}")));
    if document.len() > POLICY_BYTES_MAX {
        return reject("The policy is too long.");
    }

    let policy = proto::read_document(document.as_bytes()).unwrap_or_default();
    let is_for_sharing = |statement: &Value| {
        let all = |member: &str, is_valid: &dyn Fn(&str) -> bool| {
            let values = items(&statement[member]);
            !values.is_empty() && values.iter().all(|value| value.as_str().is_some_and(is_valid))
        };
        statement["Effect"] == "Allow"
            && all("Action", &|action| ACTIONS.contains(&action))
            && all("Resource", &|resource| resource == name.arn.as_str())
    };

    if items(&policy["Statement"]).iter().all(is_for_sharing) {
        return Ok(());
    }
    reject("The supplied policy does not match RAM managed permissions")
}

impl Command for PutPolicyCommand {
    const KIND: u32 = kind::ACMPCA + 12;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        tables::change(view, &self.account, &self.authority_id, |record, writes| {
            record.check_not_deleted()?;
            // DeletePolicy proposes an empty policy, which also ends the shares of AWS RAM.
            if self.policy.is_empty() {
                sharing::resource(&account, &self.authority_id).unshare(view, writes);
            }
            record.policy = self.policy;
            record.policy_as_given = self.policy_as_given;
            access_version::raise(view, writes, &account);
            Ok(())
        })
    }
}
