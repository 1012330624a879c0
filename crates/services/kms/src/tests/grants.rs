//! The permissions that grants give, and their end.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/grants.html>

use super::each_operation::Subject;
use super::{ACCOUNT, OTHER_ACCOUNT, TestKms, context, grant_request};
use crate::Kms;
use crate::grant::Action;
use crate::key::Key;
use crate::key_name::KeyPath;
use crate::operations::{
    create_alias, create_grant, decrypt, describe_key, encrypt, generate_data_key, list_grants, list_retirable_grants,
    retire_grant, revoke_grant,
};
use crate::tables;
use operation::{Call, Conditions, Fault, FaultKind};
use proto::kms::v1::GrantOperation::{self, CreateGrant, Decrypt, DescribeKey, Encrypt, GenerateDataKey, RetireGrant};
use proto::kms::v1::{
    CreateAliasRequest, CreateGrantRequest, DataKeySpec, DecryptRequest, DescribeKeyRequest, EncryptRequest,
    GenerateDataKeyRequest, GrantConstraints, ListGrantsRequest, ListRetirableGrantsRequest, RetireGrantRequest,
    RevokeGrantRequest,
};
use serde_json::json;
use state_machine::{View as _, Writes};
use std::collections::BTreeMap;
use testkit::{Listed, Watched};

/// An identity-based policy.
fn identity_policy(effect: &str, action: &str) -> String {
    let statement = format!(r#"{{"Effect": "{effect}", "Action": "{action}", "Resource": "*"}}"#);
    format!(r#"{{"Version": "2012-10-17", "Statement": {statement}}}"#)
}

/// The error code, or "ok".
fn result_code(response: Result<(), Fault>) -> &'static str {
    response.map_or_else(|fault| fault.code, |()| "ok")
}

/// Calls Encrypt with `pairs` as the encryption context. Returns the error code, or "ok".
fn use_key(test: &TestKms, call: &Call, key: &str, pairs: &[(&str, &str)]) -> &'static str {
    let request = EncryptRequest {
        key_id: Some(key.to_owned()),
        plaintext: Some(b"x".to_vec().into()),
        encryption_context: context(pairs),
        ..EncryptRequest::default()
    };
    result_code(test.run_as(call, encrypt::run, request).map(drop))
}

fn arn(test: &TestKms, key: &str) -> String {
    test.describe(key).arn.expect("named")
}

const DENIED: &str = "AccessDeniedException";

#[test]
fn a_grant_names_its_grantee_as_a_policy_does() {
    let encrypt = identity_policy("Allow", "kms:Encrypt");
    // The grantee, the account of grantee and caller, the caller's policies, and the result. The caller is ann if the
    // grantee is a user, and otherwise the session "s" of the role app.
    for (grantee, owner, policies, expected) in [
        // A user with a grant needs no policy, even in another account.
        ("user/ann", ACCOUNT, vec![], "ok"),
        ("user/ann", OTHER_ACCOUNT, vec![], "ok"),
        ("role/app", ACCOUNT, vec![], "ok"),
        ("session", ACCOUNT, vec![], "ok"),
        ("another session", ACCOUNT, vec![], DENIED),
        ("user/bob", ACCOUNT, vec![], DENIED),
        // A grant to an account needs a policy of that account for its principals.
        ("root", OTHER_ACCOUNT, vec![], DENIED),
        ("root", OTHER_ACCOUNT, vec![encrypt.as_str()], "ok"),
        // A Deny wins.
        ("user/ann", ACCOUNT, vec![&identity_policy("Deny", "kms:Encrypt")], DENIED),
    ] {
        let test = TestKms::new();
        test.create_principal(owner, "user/bob", &[]);
        let caller = if grantee.contains("user") { "user/ann" } else { "role/app" };
        let caller = test.create_principal(owner, caller, &policies);
        let named = match grantee {
            "session" => format!("arn:aws:sts::{owner}:assumed-role/app/s"),
            "another session" => format!("arn:aws:sts::{owner}:assumed-role/app/t"),
            name => format!("arn:aws:iam::{owner}:{name}"),
        };

        let key = arn(&test, &test.create_key());
        assert_eq!(use_key(&test, &test.call_by(&caller), &key, &[]), DENIED);
        test.create_grant(&key, &named, &[Encrypt]);
        assert_eq!(use_key(&test, &test.call_by(&caller), &key, &[]), expected, "{named} {policies:?}");
    }
}

#[test]
fn the_most_direct_of_several_grants_counts() {
    let test = TestKms::new();
    let user = test.create_principal(ACCOUNT, "user/ann", &[]);
    let key = test.create_key();
    // With only the account's grant, the user would need a policy.
    test.create_grant(&key, ACCOUNT, &[Encrypt]);
    assert_eq!(use_key(&test, &test.call_by(&user), &key, &[]), DENIED);
    test.create_grant(&key, &user, &[Encrypt]);
    assert_eq!(use_key(&test, &test.call_by(&user), &key, &[]), "ok");
}

#[test]
fn a_grant_permits_its_operations_under_its_constraint() {
    let equals = |pairs| GrantConstraints { encryption_context_equals: context(pairs), ..Default::default() };
    let subset = |pairs| GrantConstraints { encryption_context_subset: context(pairs), ..Default::default() };
    let dept = &[("Dept", "IT")][..];
    let dept_and_stage = &[("Dept", "IT"), ("Stage", "x")][..];

    // The grant's constraint, the request's encryption context, and the result.
    for (constraints, pairs, expected) in [
        (None, &[][..], "ok"),
        (None, dept_and_stage, "ok"),
        (Some(GrantConstraints::default()), dept_and_stage, "ok"),
        (Some(equals(dept)), dept, "ok"),
        // Names ignore case, but values do not.
        (Some(equals(dept)), &[("dept", "IT")], "ok"),
        (Some(equals(dept)), &[("Dept", "it")], DENIED),
        (Some(equals(dept)), dept_and_stage, DENIED),
        (Some(equals(dept)), &[], DENIED),
        (Some(equals(dept_and_stage)), dept, DENIED),
        (Some(subset(dept)), dept, "ok"),
        (Some(subset(dept)), dept_and_stage, "ok"),
        (Some(subset(dept)), &[("Stage", "x")], DENIED),
        (Some(subset(dept_and_stage)), dept, DENIED),
        (Some(subset(dept_and_stage)), dept_and_stage, "ok"),
    ] {
        let test = TestKms::new();
        let user = test.create_principal(ACCOUNT, "user/ann", &[]);
        let key = test.create_key();
        let request = CreateGrantRequest {
            constraints: constraints.clone(),
            ..grant_request(&key, &user, &[Encrypt, DescribeKey])
        };
        test.run(create_grant::run, request).expect("created");

        let call = test.call_by(&user);
        assert_eq!(use_key(&test, &call, &key, pairs), expected, "{constraints:?} {pairs:?}");

        // DescribeKey has no encryption context, so the constraint does not apply. GenerateDataKey is not in the grant.
        let describe = DescribeKeyRequest { key_id: Some(key.clone()), grant_tokens: vec![] };
        assert_eq!(result_code(test.run_as(&call, describe_key::run, describe).map(drop)), "ok", "{constraints:?}");
        let data_key = GenerateDataKeyRequest {
            key_id: Some(key.clone()),
            key_spec: Some(DataKeySpec::Aes256.into()),
            encryption_context: context(pairs),
            ..Default::default()
        };
        assert_eq!(result_code(test.run_as(&call, generate_data_key::run, data_key).map(drop)), DENIED);
    }
}

#[test]
fn a_large_encryption_context_costs_few_reads() {
    let test = TestKms::new();
    let user = test.create_principal(ACCOUNT, "user/ann", &[]);
    let key_id = test.create_key();
    let grant = |name: &str, operation| {
        let constraints = GrantConstraints { encryption_context_subset: context(&[(name, "x")]), ..Default::default() };
        let request =
            CreateGrantRequest { constraints: Some(constraints), ..grant_request(&key_id, &user, &[operation]) };
        test.run(create_grant::run, request).expect("created");
    };
    ["0500", "2500", "other"].into_iter().for_each(|name| grant(name, Decrypt));

    let pairs: BTreeMap<_, _> = (0..3_000).map(|number| (format!("{number:04}"), "x".to_owned())).collect();
    let call = test.call_by(&user);
    let grantee = |tables: &Watched| {
        let key = Key::find(tables, KeyPath::parse(&key_id, &call).expect("a key id")).expect("created");
        let action = Action { name: "kms:Encrypt", context: Some(&pairs) };
        test.service().grantee(tables, &call, &key, action, Conditions::NONE)
    };

    // No grant allows Encrypt. Finding that out must not take a scan for each of the 3,000 pairs.
    let tables = Watched::new(test.tables());
    assert_eq!(grantee(&tables), None);
    assert!(tables.prefixes().len() < 20, "{} scans", tables.prefixes().len());

    // A grant for the very last pair is still found.
    grant("2999", Encrypt);
    assert!(grantee(&Watched::new(test.tables())).is_some());
}

#[test]
fn only_a_grant_that_permits_the_request_is_read() {
    let test = TestKms::new();
    let user = test.create_principal(ACCOUNT, "user/ann", &[]);
    let key_id = test.create_key();
    let dept = ("Dept", "the longest value");
    let id = |id| ("Id", id);
    for constraints in [
        GrantConstraints { encryption_context_subset: context(&[dept, id("1")]), ..Default::default() },
        GrantConstraints { encryption_context_equals: context(&[dept]), ..Default::default() },
    ] {
        let request =
            CreateGrantRequest { constraints: Some(constraints), ..grant_request(&key_id, &user, &[Encrypt]) };
        test.run(create_grant::run, request).expect("created");
    }

    // Delete the grants' records but not their index rows, so that reading either grant panics.
    let mut tables = test.tables();
    let mut writes = Writes::new();
    let grants = tables::grant_rows(&ACCOUNT.parse().expect("an account"), &key_id);
    for (row, _) in tables.scan(grants.as_bytes(), &[], 10) {
        writes.delete(row);
    }
    tables.commit(&writes);

    // This context shares a pair with both constraints, and satisfies neither.
    let call = test.call_by(&user);
    let pairs = context(&[dept, id("2")]);
    let key = Key::find(&tables, KeyPath::parse(&key_id, &call).expect("a key id")).expect("created");
    let action = Action { name: "kms:Encrypt", context: Some(&pairs) };
    assert_eq!(test.service().grantee(&tables, &call, &key, action, Conditions::NONE), None);
}

#[test]
fn a_grantee_can_only_grant_its_own_permissions() {
    let equals = |pairs| Some(GrantConstraints { encryption_context_equals: context(pairs), ..Default::default() });
    let subset = |pairs| Some(GrantConstraints { encryption_context_subset: context(pairs), ..Default::default() });
    let dept = &[("Dept", "IT")][..];
    let dept_and_stage = &[("Dept", "IT"), ("Stage", "x")][..];

    // The constraint of ann's own grant, then the operations and constraint of the grant that she creates. Hers allows
    // Encrypt, Decrypt and CreateGrant. The new constraint must be at least as strict as hers.
    for (parent, operations, child, expected) in [
        (None, &[Encrypt][..], None, "ok"),
        (None, &[Encrypt, CreateGrant], subset(dept), "ok"),
        (None, &[Encrypt, GenerateDataKey], None, DENIED),
        (subset(dept), &[Encrypt], None, DENIED),
        (subset(dept), &[Encrypt], subset(dept), "ok"),
        (subset(dept), &[Encrypt], subset(dept_and_stage), "ok"),
        (subset(dept), &[Encrypt], equals(dept), "ok"),
        (subset(dept_and_stage), &[Encrypt], subset(dept), DENIED),
        (equals(dept), &[Encrypt], equals(dept), "ok"),
        (equals(dept), &[Encrypt], subset(dept), DENIED),
        (equals(dept), &[Encrypt], equals(dept_and_stage), DENIED),
    ] {
        let test = TestKms::new();
        let user = test.create_principal(ACCOUNT, "user/ann", &[]);
        let key = test.create_key();
        let granted = grant_request(&key, &user, &[Encrypt, Decrypt, CreateGrant]);
        let granted = CreateGrantRequest { constraints: parent.clone(), ..granted };
        test.run(create_grant::run, granted).expect("created");

        let passed_on = CreateGrantRequest { constraints: child.clone(), ..grant_request(&key, ACCOUNT, operations) };
        let response = test.run_as(&test.call_by(&user), create_grant::run, passed_on).map(drop);
        assert_eq!(result_code(response), expected, "{parent:?} {operations:?} {child:?}");
    }
}

#[test]
fn an_ended_grant_permits_nothing_on_any_node() {
    for (owner, ends) in
        [(ACCOUNT, "revoked"), (ACCOUNT, "retired"), (OTHER_ACCOUNT, "revoked"), (OTHER_ACCOUNT, "retired")]
    {
        let test = TestKms::new();
        let user = test.create_principal(owner, "user/ann", &[]);
        let key = arn(&test, &test.create_key());
        let grant = test.create_grant(&key, &user, &[Encrypt, CreateGrant]);
        assert_eq!(use_key(&test, &test.call_by(&user), &key, &[]), "ok");

        // The node of the user lags. Its own tables still have the grant.
        test.freeze_local();
        let key_id = Some(key.clone());
        let grant_id = grant.grant_id;
        if ends == "revoked" {
            test.run(revoke_grant::run, RevokeGrantRequest { key_id, grant_id, dry_run: None }).expect("revoked");
        } else {
            let token = RetireGrantRequest { grant_token: grant.grant_token, ..Default::default() };
            test.run(retire_grant::run, token).expect("retired");
        }

        // A read waits for the read barrier, and sees that the grant has ended.
        assert_eq!(use_key(&test, &test.call_by(&user), &key, &[]), DENIED, "{owner} {ends}");
        // A write is authorized on the stale tables, so apply must reject it.
        let pass_on = || test.run_as(&test.call_by(&user), create_grant::run, grant_request(&key, ACCOUNT, &[Encrypt]));
        assert_eq!(pass_on().expect_err("decided too early").kind, FaultKind::Reauthorize, "{owner} {ends}");
        test.thaw_local();
        assert_eq!(pass_on().expect_err("ended").code, DENIED, "{owner} {ends}");
    }
}

#[test]
fn a_grant_is_not_for_another_user_of_the_same_name() {
    let test = TestKms::new();
    let user = test.create_principal(ACCOUNT, "user/ann", &[]);
    let key = test.create_key();
    test.create_grant(&key, &user, &[Encrypt]);
    let grantee = || {
        let listed = test.run(list_grants::run, ListGrantsRequest { key_id: Some(key.clone()), ..Default::default() });
        listed.expect("listed").grants[0].grantee_principal.clone().expect("shown")
    };

    assert_eq!((use_key(&test, &test.call_by(&user), &key, &[]), grantee()), ("ok", user.clone()));

    // This replaces ann by a user with another unique id. The grant then shows the old id, which begins with AIDA.
    test.create_principal(ACCOUNT, "user/ann", &[]);
    assert_eq!(use_key(&test, &test.call_by(&user), &key, &[]), DENIED);
    assert!(grantee().starts_with("AIDA"), "{}", grantee());
}

/// <https://docs.aws.amazon.com/kms/latest/developerguide/grant-delete.html>
#[test]
fn only_principals_of_the_grant_may_retire_it() {
    let retire = identity_policy("Allow", "kms:RetireGrant");
    // The caller, the account of all three users, the grant's operations, the caller's policies, and the result.
    for (caller, owner, operations, policies, expected) in [
        ("user/retiring", ACCOUNT, &[Encrypt][..], vec![], "ok"),
        ("user/retiring", ACCOUNT, &[Encrypt], vec![identity_policy("Deny", "kms:*")], DENIED),
        ("user/retiring", OTHER_ACCOUNT, &[Encrypt], vec![], "ok"),
        ("user/grantee", ACCOUNT, &[Encrypt], vec![], DENIED),
        ("user/grantee", ACCOUNT, &[Encrypt, RetireGrant], vec![], "ok"),
        ("user/grantee", OTHER_ACCOUNT, &[Encrypt, RetireGrant], vec![], "ok"),
        // The account that issued the grant can delegate its right to retire it.
        ("user/bystander", ACCOUNT, &[Encrypt], vec![], DENIED),
        ("user/bystander", ACCOUNT, &[Encrypt], vec![retire.clone()], "ok"),
        ("user/bystander", OTHER_ACCOUNT, &[Encrypt], vec![retire], DENIED),
    ] {
        let test = TestKms::new();
        let policies: Vec<_> = policies.iter().map(String::as_str).collect();
        let [retiring, grantee, _] = ["user/retiring", "user/grantee", "user/bystander"]
            .map(|name| test.create_principal(owner, name, if name == caller { &policies } else { &[] }));
        let key = arn(&test, &test.create_key());
        let request =
            CreateGrantRequest { retiring_principal: Some(retiring), ..grant_request(&key, &grantee, operations) };
        let grant = test.run(create_grant::run, request).expect("created");

        let call = || test.call_by(&format!("arn:aws:iam::{owner}:{caller}"));
        let by_id = RetireGrantRequest { key_id: Some(key), grant_id: grant.grant_id, ..Default::default() };
        let dry_run = RetireGrantRequest { dry_run: Some(true), ..by_id.clone() };
        let of_dry_run = if expected == "ok" { "DryRunOperationException" } else { expected };
        assert_eq!(result_code(test.run_as(&call(), retire_grant::run, dry_run).map(drop)), of_dry_run);

        let response = test.run_as(&call(), retire_grant::run, by_id).map(drop);
        assert_eq!(result_code(response), expected, "{caller} of {owner} {operations:?} {policies:?}");
    }
}

#[test]
fn retirable_grants_are_listed_for_their_principal_on_keys_of_all_accounts() {
    let test = TestKms::new();
    let user =
        test.create_principal(OTHER_ACCOUNT, "user/ann", &[&identity_policy("Allow", "kms:ListRetirableGrants")]);
    let mut ids = Vec::new();
    for owner in [ACCOUNT, OTHER_ACCOUNT, ACCOUNT] {
        let call = || test.call(owner);
        let request = grant_request(&test.create_key_as(&call()), owner, &[Encrypt]);
        let grant = CreateGrantRequest { retiring_principal: Some(user.clone()), ..request.clone() };
        ids.extend(test.run_as(&call(), create_grant::run, grant).expect("created").grant_id);
        test.run_as(&call(), create_grant::run, request).expect("nobody's to retire");
    }
    ids.sort();

    // Ann's three grants come on two pages.
    let list = |marker: Option<String>| {
        let request = ListRetirableGrantsRequest {
            retiring_principal: Some(user.clone()),
            limit: Some(2),
            marker,
            ..Default::default()
        };
        test.run_as(&test.call_by(&user), list_retirable_grants::run, request).expect("listed")
    };
    let first = list(None);
    let last = list(first.next_marker.clone());
    assert_eq!((first.truncated, last.truncated), (Some(true), Some(false)));
    let found: Vec<_> = first.grants.into_iter().chain(last.grants).filter_map(|grant| grant.grant_id).collect();
    assert_eq!(found, ids);

    // Principals of other accounts are not looked up.
    for name in ["user/ann", "user/none"] {
        let retiring_principal = Some(format!("arn:aws:iam::{OTHER_ACCOUNT}:{name}"));
        let request = ListRetirableGrantsRequest { retiring_principal, ..Default::default() };
        assert_eq!(test.run(list_retirable_grants::run, request).expect_err("rejected").code, DENIED, "{name}");
    }

    // A request can name a service principal instead, but not both.
    let retiring_service_principal = Some("dynamodb.us-east-1.amazonaws.com".to_owned());
    let request = ListRetirableGrantsRequest { retiring_service_principal, ..Default::default() };
    let of_both = ListRetirableGrantsRequest { retiring_principal: Some(user.clone()), ..request.clone() };
    assert_eq!(test.run(list_retirable_grants::run, of_both).expect_err("two").code, "ValidationException");
    let of_service = test.run(list_retirable_grants::run, request).expect("listed");
    assert_eq!((of_service.grants, of_service.truncated), (vec![], Some(false)));
}

#[test]
fn a_grantee_decrypts_ciphertexts_of_others_and_manages_nothing() {
    let test = TestKms::new();
    let user = test.create_principal(OTHER_ACCOUNT, "user/ann", &[]);
    let key = test.create_key();
    let blob = test.encrypt(&key, b"x", &context(&[("a", "b")]));
    let request = || DecryptRequest {
        ciphertext_blob: Some(blob.clone().into()),
        encryption_context: context(&[("a", "b")]),
        ..Default::default()
    };
    let decrypt = || result_code(test.run_as(&test.call_by(&user), decrypt::run, request()).map(drop));
    assert_eq!(decrypt(), DENIED);

    // Try every value of `GrantOperation`, so that ann gets all that grants can give on this key.
    let all: Vec<_> = (1..=19).filter_map(|number| GrantOperation::try_from(number).ok()).collect();
    let valid = |operation: &GrantOperation| {
        test.run(create_grant::run, grant_request(&key, &user, &[*operation, DescribeKey])).is_ok()
    };
    assert_eq!(all.iter().filter(|operation| valid(operation)).count(), 11, "of a symmetric key");
    assert_eq!(decrypt(), "ok");

    // None of these grants lets her manage the key.
    let alias = CreateAliasRequest { alias_name: Some("alias/a".to_owned()), target_key_id: Some(arn(&test, &key)) };
    assert_eq!(result_code(test.run_as(&test.call_by(&user), create_alias::run, alias).map(drop)), DENIED);
}

#[test]
fn an_invalid_grant_token_or_id_is_rejected() {
    let codes = testkit::each(|operation: &Listed<Kms>| {
        let forged = [("GrantTokens", json!(["forged"])), ("GrantId", json!("forged"))];
        let (member, text) = forged.into_iter().find(|(member, _)| operation.takes(member))?;
        let test = TestKms::new();
        let mut request = Subject::new(&test, operation.name).example(operation);
        request[member] = text;
        let response = operation.run(test.service(), test.call(ACCOUNT), request);
        Some(response.err().map_or("ok", |fault| fault.code))
    });

    let codes: Vec<_> = codes.into_iter().filter_map(|(operation, code)| Some((operation, code?))).collect();
    // This many operations take a grant token or a grant id.
    assert_eq!(codes.len(), 20);
    for (operation, code) in codes {
        let expected = match operation {
            "ListGrants" | "RetireGrant" | "RevokeGrant" => "InvalidGrantIdException",
            // AWS lists no such error for it.
            "DescribeKey" => "ok",
            _ => "InvalidGrantTokenException",
        };
        assert_eq!(code, expected, "{operation}");
    }
}
