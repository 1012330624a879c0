//! RetireGrant: deletes a grant. The grant itself determines who may retire it.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/grant-delete.html>

use crate::key::Key;
use crate::key_name::{KeyName, KeyPath};
use crate::symmetric::check_dry_run;
use crate::tables::state::DeleteGrantCommand;
use crate::tables::{self, GrantRecord};
use crate::{Kms, KmsError, conditions, grant, grant_token};
use access::Denied;
use operation::{Call, Conditions, Permit, Resource, one, tag};
use proto::kms::v1::{RetireGrantRequest, RetireGrantResponse};
use state_machine::View;
use std::sync::Arc;

const ACTION: &str = "kms:RetireGrant";

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: RetireGrantRequest,
) -> Result<RetireGrantResponse, KmsError> {
    let named = named_grant(&kms, &call, &request)?;
    let account = named.account.parse().expect("read above");
    let path = KeyPath::new(&call.region, &account, &named.key_id);

    // Like AWS, does not reveal whether the grant exists.
    let unknown = || {
        let caller = call.caller.arn.clone();
        KmsError::Denied(Denied::Undisclosed { caller, action: ACTION })
    };
    let decide = |view: &dyn View| {
        let key = Key::find(view, path.clone()).ok_or_else(unknown)?;
        let grant = tables::grant(view, &account, &named.key_id, &named.grant_id).ok_or_else(unknown)?;
        let permit = permit(&kms, view, &call, &key, &grant)?;
        check_dry_run(request.dry_run)?;
        Ok((permit, named.clone()))
    };

    let response = kms.change(&call, decide).await;
    response.map_err(|error| match error {
        // The grant or its key was deleted between the authorization and apply.
        KmsError::GrantNotFound { .. } | KmsError::KeyNotFound { .. } => unknown(),
        error => error,
    })?;
    call.details.set("grantId", named.grant_id);
    Ok(RetireGrantResponse {})
}

/// The grant in the request, named by its token, or by its key and its id.
fn named_grant(kms: &Kms, call: &Call, request: &RetireGrantRequest) -> Result<DeleteGrantCommand, KmsError> {
    match (&request.grant_token, &request.key_id, &request.grant_id) {
        (Some(token), None, None) => grant_token::read(kms, token),
        (None, Some(key_id), Some(grant_id)) => {
            let KeyPath { account, key_id, .. } = KeyPath::parse(key_id, call)?;
            grant::check_id(grant_id)?;
            Ok(DeleteGrantCommand { account: account.to_string(), key_id, grant_id: grant_id.clone() })
        }
        _ => {
            let message = "You must specify either a grant token, or both a key ARN and a grant ID.".to_owned();
            Err(KmsError::Validation { message })
        }
    }
}

/// The permission to retire a grant. The retiring principal has it, and the grantee if the grant includes RetireGrant.
/// The accounts of the key and of the grant's creator can give it to their users and roles by IAM policies. The key
/// policy has no effect.
fn permit(kms: &Kms, view: &dyn View, call: &Call, key: &Key, grant: &GrantRecord) -> Result<Permit, Denied> {
    let grantee = grant.grantee.as_ref().filter(|_| grant.operations & grant::bit("RetireGrant") != 0);
    let principals = grant.retiring.iter().chain(grantee).map(|principal| principal.id.as_str());
    let allowed_ids: Vec<_> = principals.chain([grant.issuing_account.as_str(), key.account.as_str()]).collect();
    let grantee =
        kms.identities(view, &call.caller).into_iter().find(|identity| allowed_ids.contains(&identity.as_str()));

    let name = KeyName::Key(KeyPath::new(&call.region, &key.account, &key.record.key_id));
    let tag = |tag_key: &str| tag::values(&key.record.tags, tag_key);
    let resource = Resource { tag: &tag, grantee: grantee.as_deref(), ..Resource::untagged(&key.arn) };
    let constraint = grant.constraint.as_ref();
    let conditions = |condition: &str| match condition {
        "kms:GrantConstraintType" => one(if constraint?.is_exact { grant::EXACT } else { grant::SUBSET }),
        _ => conditions::of_key(view, call, &name, Some(key), condition)
            .or_else(|| conditions::of_context(&constraint?.pairs, condition)),
    };
    let permit = kms.host.permit(view, call, ACTION, resource, Conditions::of(&conditions));
    permit.map_err(|denied| if key.account == call.caller.account { denied } else { denied.undisclosed() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestKms};
    use expect_test::{Expect, expect};
    use proto::kms::v1::GrantOperation;

    #[test]
    fn a_grant_is_retired_by_its_id_and_the_id_of_its_key() {
        let test = TestKms::new();
        let key = test.create_key();
        let grant_id = test.create_grant(&key, ACCOUNT, &[GrantOperation::Encrypt]).grant_id;
        let request =
            || RetireGrantRequest { key_id: Some(key.clone()), grant_id: grant_id.clone(), ..Default::default() };
        test.run(run, request()).expect("retired");
        assert_eq!(test.run(run, request()).expect_err("no such grant").code, "AccessDeniedException");
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let key = test.create_key();
        let grant = test.create_grant(&key, ACCOUNT, &[GrantOperation::Encrypt]);
        let arn = test.describe(&key).arn;
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        let by_id = |key_id: Option<String>, grant_id: &str| RetireGrantRequest {
            key_id,
            grant_id: Some(grant_id.to_owned()),
            ..Default::default()
        };
        let token = |token: &str| RetireGrantRequest { grant_token: Some(token.to_owned()), ..Default::default() };
        check(
            by_id(arn, &"0".repeat(64)),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:RetireGrant on this resource because the resource does not exist in this Region, no resource-based policies allow access, or a resource-based policy explicitly denies access"
            ],
        );
        let by_alias = by_id(Some("alias/a".to_owned()), grant.grant_id());
        check(by_alias, expect!["InvalidArnException: Key Aliases are not supported for this operation."]);
        check(
            by_id(None, grant.grant_id()),
            expect!["ValidationException: You must specify either a grant token, or both a key ARN and a grant ID."],
        );
        check(
            RetireGrantRequest::default(),
            expect!["ValidationException: You must specify either a grant token, or both a key ARN and a grant ID."],
        );
        check(
            token("forged"),
            expect![
                "InvalidGrantTokenException: The request was rejected because the specified grant token is not valid."
            ],
        );
        let fault = test.run_as(&test.call(OTHER_ACCOUNT), run, token(grant.grant_token())).expect_err("a stranger");
        assert_eq!(fault.code, "AccessDeniedException");
        test.run(run, token(grant.grant_token())).expect("retired");
        check(
            token(grant.grant_token()),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:RetireGrant on this resource because the resource does not exist in this Region, no resource-based policies allow access, or a resource-based policy explicitly denies access"
            ],
        );
    }
}
