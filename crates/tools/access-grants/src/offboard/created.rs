//! The credentials that the person has created or exported. Others may depend on them, so they are only checked.

use super::person::access_keys;
use super::report::{Finding, Kind, Report};
use crate::account::Account;
use access_history::{Credential, CredentialKind};
use api::CallError;
use proto::cloudtrail::v1::{LookupAttribute, LookupAttributeKey, LookupEventsRequest};
use proto::iam::v1::GetAccessKeyLastUsedRequest;
use proto::kms::v1::ListGrantsRequest;

/// GetAccessKeyLastUsed has the same error code for an unknown key as for a denial.
const NO_SUCH_KEY: &str = "The account has no access key with this id.";

pub(super) async fn review(account: &Account, person: &str, credentials: &[Credential], report: &mut Report) {
    for Credential { kind, id, owner, .. } in credentials {
        let unchecked = |kind, cause| Finding::unknown(kind, id, format!("of {owner}. Failed to check it: {cause}"));
        let finding = match kind {
            CredentialKind::AccessKey if report.has(Kind::AccessKey, id) => continue,
            CredentialKind::AccessKey => {
                let is_own = owner.eq_ignore_ascii_case(person);
                access_key(account, id, is_own).await.unwrap_or_else(|cause| unchecked(Kind::CreatedAccessKey, cause))
            }
            CredentialKind::KeyGrant => {
                key_grant(account, id, owner).await.unwrap_or_else(|cause| unchecked(Kind::CreatedKeyGrant, cause))
            }
            CredentialKind::Certificate => {
                Finding::unknown(Kind::CreatedCertificate, id, "the person may have its private key. Revoke it")
            }
            CredentialKind::Other => {
                let id = if owner.is_empty() { id.clone() } else { format!("{id}:{owner}") };
                Finding::unknown(Kind::CreatedOther, &id, "check that this call left the person no access")
            }
        };
        report.add(finding);
    }
}

async fn access_key(account: &Account, id: &str, is_own: bool) -> Result<Finding, CallError> {
    let kind = Kind::CreatedAccessKey;
    // The key is found by its id, because its user may have been renamed.
    match account.call(&GetAccessKeyLastUsedRequest { access_key_id: Some(id.to_owned()) }).await {
        Err(CallError::Refused { message, .. }) if message == NO_SUCH_KEY => {}
        response => {
            let last_use = response?;
            let user = last_use.user_name();
            if user.is_empty() {
                return Ok(Finding::unknown(kind, id, "of the root user. Replace it, and delete it"));
            }
            if access_keys(account, user).await?.get(id) != Some(&false) {
                return Ok(Finding::valid(kind, id, format!("of the user {user}. Treat it as leaked")));
            }
        }
    }

    // The reads and role sessions of another user's key outlive it, and are not in the person's history.
    if !is_own && let Some(usage) = past_usage(account, id).await? {
        let advice = format!("no longer works, but {usage}. Check its reads and role sessions");
        return Ok(Finding::unknown(kind, id, advice));
    }
    Ok(Finding::ended(kind, id, "inactive or deleted"))
}

/// `None` if the audit records show that an access key was not used.
async fn past_usage(account: &Account, id: &str) -> Result<Option<&'static str>, CallError> {
    let attribute = LookupAttribute {
        attribute_key: Some(LookupAttributeKey::AccessKeyId.into()),
        attribute_value: Some(id.to_owned()),
    };
    let request =
        LookupEventsRequest { lookup_attributes: vec![attribute], max_results: Some(1), ..Default::default() };
    let mut pages = api::pages(account.api(), request);
    let page = pages.next().await?.expect("a list has a first page");
    if !page.events.is_empty() || !pages.is_done() {
        return Ok(Some("was used"));
    }
    Ok(pages.audit_loss().map(|_| "the records of its use may be lost"))
}

async fn key_grant(account: &Account, id: &str, key: &str) -> Result<Finding, CallError> {
    let kind = Kind::CreatedKeyGrant;
    let request =
        ListGrantsRequest { key_id: Some(key.to_owned()), grant_id: Some(id.to_owned()), ..Default::default() };
    let listed = match account.call(&request).await {
        Err(error) if error.is("NotFound") && key.starts_with(&account.arn("kms", "key/")) => {
            return Ok(Finding::ended(kind, id, "its key was deleted"));
        }
        response => response?,
    };
    Ok(match listed.grants.first() {
        Some(grant) => Finding::valid(kind, id, format!("lets {} use {key}", grant.grantee_principal())),
        None => Finding::ended(kind, id, "revoked or retired"),
    })
}
