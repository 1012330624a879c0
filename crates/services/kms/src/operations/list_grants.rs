//! ListGrants: the grants of a key, in pages. The request can select one grantee or one grant.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_ListGrants.html>

use crate::key_name::{KeyName, KeyPath};
use crate::limits::{LIST_GRANTS_PAGE_DEFAULT, LIST_GRANTS_PAGE_MAX};
use crate::{Kms, KmsError, grant, tables};
use operation::page::{self, Page};
use operation::{Call, Conditions};
use proto::kms::v1::{ListGrantsRequest, ListGrantsResponse};
use std::sync::Arc;

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: ListGrantsRequest) -> Result<ListGrantsResponse, KmsError> {
    let path = KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    if let Some(grant_id) = &request.grant_id {
        grant::check_id(grant_id)?;
    }
    let service = request.grantee_service_principal.as_deref();
    grant::check_principal("Grantee", request.grantee_principal.as_deref(), service)?;

    let view = kms.host.read().await?;
    let conditions = |condition: &str| grant::is_for_service(&call, condition);
    kms.checked_key(&*view, &call, "kms:ListGrants", &KeyName::Key(path.clone()), Conditions::of(&conditions))?;
    let KeyPath { account, key_id, .. } = &path;

    let grantee = match request.grantee_principal.as_deref() {
        None => service.map(str::to_owned),
        Some(name) => {
            let principal = kms.principal(&*view, &call, name);
            Some(principal.ok_or_else(|| KmsError::InvalidPrincipal { arn: name.to_owned() })?.id)
        }
    };

    let scope = ["kms", "ListGrants", path.arn.as_str(), grantee.as_deref().unwrap_or_default()];
    let pages = kms.host.pages(&scope);
    let limit = page::limit(request.limit, LIST_GRANTS_PAGE_DEFAULT, LIST_GRANTS_PAGE_MAX);
    let from = pages.start(request.marker.as_deref(), KmsError::InvalidMarker)?;

    let (grant_ids, next) = match (request.grant_id, &grantee) {
        (Some(grant_id), _) => (vec![grant_id], None),
        (None, Some(grantee)) => {
            let Page { rows, next } = page::read(&*view, &tables::grantee_rows(account, key_id, grantee), &from, limit);
            (rows.iter().map(|(row, _)| tables::grant_id_of_grantee_row(row)).collect(), next)
        }
        (None, None) => {
            let Page { rows, next } = page::read(&*view, &tables::grant_rows(account, key_id), &from, limit);
            (rows.iter().map(|(row, _)| tables::grant_id_of_row(row)).collect(), next)
        }
    };

    let grants = grant_ids.into_iter().filter_map(|grant_id| tables::grant(&*view, account, key_id, &grant_id));
    // A grant that was selected by its id may have another grantee than the requested one.
    let wanted = grants.filter(|grant| grantee.is_none() || grantee.as_ref() == grant.grantee.as_ref().map(|g| &g.id));
    Ok(ListGrantsResponse {
        grants: wanted.map(|grant| kms.grant_entry(&*view, &call, &path, &grant)).collect(),
        truncated: Some(next.is_some()),
        next_marker: pages.marker(next)?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestKms, context, grant_request};
    use expect_test::expect;
    use proto::kms::v1::{CreateGrantRequest, GrantConstraints, GrantOperation, ListGrantsResponse};

    fn request(key_id: &str) -> ListGrantsRequest {
        ListGrantsRequest { key_id: Some(key_id.to_owned()), ..ListGrantsRequest::default() }
    }

    fn ids(response: &ListGrantsResponse) -> Vec<String> {
        response.grants.iter().filter_map(|grant| grant.grant_id.clone()).collect()
    }

    #[test]
    fn a_grant_is_shown_as_aws_does() {
        let test = TestKms::new();
        let key = test.create_key();
        expect![[r#"
            {
              "Grants": [],
              "Truncated": false
            }"#]]
        .assert_eq(&test.response(run, request(&key)));
        let constraint =
            GrantConstraints { encryption_context_equals: context(&[("Dept", "IT")]), ..Default::default() };
        let operations = [
            GrantOperation::DescribeKey,
            GrantOperation::RetireGrant,
            GrantOperation::Encrypt,
            GrantOperation::Decrypt,
        ];
        let grant = CreateGrantRequest {
            constraints: Some(constraint),
            retiring_principal: Some(OTHER_ACCOUNT.to_owned()),
            ..grant_request(&key, ACCOUNT, &operations)
        };
        test.run(crate::operations::create_grant::run, grant).expect("created");
        expect![[r#"
            {
              "Grants": [
                {
                  "KeyId": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
                  "GrantId": "<material id>",
                  "Name": "",
                  "CreationDate": 1700000000.123,
                  "GranteePrincipal": "arn:aws:iam::111122223333:root",
                  "RetiringPrincipal": "arn:aws:iam::444455556666:root",
                  "IssuingAccount": "arn:aws:iam::111122223333:root",
                  "Operations": [
                    "Decrypt",
                    "Encrypt",
                    "RetireGrant",
                    "DescribeKey"
                  ],
                  "Constraints": {
                    "EncryptionContextEquals": {
                      "Dept": "IT"
                    }
                  }
                }
              ],
              "Truncated": false
            }"#]]
        .assert_eq(&test.response(run, request(&key)));
    }

    #[test]
    fn grants_come_in_pages_by_id_and_are_found_by_id_and_grantee() {
        let test = TestKms::new();
        let key = test.create_key();
        let ann = test.create_principal(ACCOUNT, "user/ann", &[]);
        let mut all: Vec<_> = [&ann, ACCOUNT, &ann, ACCOUNT, &ann]
            .iter()
            .map(|grantee| test.create_grant(&key, grantee, &[GrantOperation::Encrypt]).grant_id.expect("given"))
            .collect();
        let anns = [all[0].clone(), all[2].clone(), all[4].clone()];
        all.sort();
        for (grantee_principal, expected) in [(None, all.clone()), (Some(ann.clone()), anns.to_vec())] {
            let mut found = Vec::new();
            let mut marker = None;
            loop {
                let grantee_principal = grantee_principal.clone();
                let page = ListGrantsRequest { limit: Some(2), marker, grantee_principal, ..request(&key) };
                let page = test.run(run, page).expect("a page");
                assert!(page.grants.len() <= 2);
                found.extend(ids(&page));
                marker = page.next_marker;
                if marker.is_none() {
                    break;
                }
            }
            let mut expected = expected;
            expected.sort();
            assert_eq!(found, expected, "{grantee_principal:?}");
        }
        let unknown = "0".repeat(64);
        for (grant_id, grantee, expected) in [
            (&anns[0], None, 1),
            (&anns[0], Some(&ann), 1),
            (&anns[0], Some(&ACCOUNT.to_owned()), 0),
            (&unknown, None, 0),
        ] {
            let grant_id = Some(grant_id.clone());
            let grantee_principal = grantee.cloned();
            let response = test.run(run, ListGrantsRequest { grant_id, grantee_principal, ..request(&key) });
            assert_eq!(ids(&response.expect("listed")).len(), expected);
        }
        let grantee_service_principal = Some("dynamodb.us-east-1.amazonaws.com".to_owned());
        let of_service = ListGrantsRequest { grantee_service_principal, ..request(&key) };
        let of_both = ListGrantsRequest { grantee_principal: Some(ann), ..of_service.clone() };
        assert_eq!(test.run(run, of_both).expect_err("two grantees").code, "ValidationException");
        let listed = test.run(run, of_service).expect("listed");
        assert_eq!(listed, ListGrantsResponse { truncated: Some(false), ..Default::default() });
    }
}
