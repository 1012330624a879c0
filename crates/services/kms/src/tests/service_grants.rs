//! Grants to service principals, and the constraint SourceArn.

use super::{ACCOUNT, OTHER_ACCOUNT, TestKms};
use operation::Call;
use serde_json::{Value, json};

const SERVICE: &str = "secretsmanager.amazonaws.com";
const SOURCE: &str = "arn:aws:secretsmanager:us-east-1:444455556666:secret:a-AbCdEf";

fn run(test: &TestKms, call: Call, operation: &str, body: Value) -> Result<Value, &'static str> {
    testkit::one(operation, &test.service(), call, body).map_err(|fault| fault.code)
}

/// A call that a service makes for the other account, with `source` as its `aws:SourceArn`.
fn call_by_service(test: &TestKms, service: &str, source: Option<&str>) -> Call {
    let call = Call::by_service(service, &test.call(ACCOUNT).region, OTHER_ACCOUNT.parse().expect("one"), test.now());
    Call { source_arn: source.map(|arn| arn.parse().expect("an ARN")), ..call.delegated() }
}

/// A CreateGrant request for [`SERVICE`], limited to [`SOURCE`] and the encryption context `a=b`.
fn grant(key: &str) -> Value {
    json!({
        "KeyId": key, "GranteeServicePrincipal": SERVICE, "RetiringServicePrincipal": SERVICE, "Operations": ["Encrypt", "DescribeKey"],
        "Constraints": {"SourceArn": SOURCE, "EncryptionContextSubset": {"a": "b"}},
    })
}

/// A cluster, and the ARN of a key.
fn with_key() -> (TestKms, String) {
    let test = TestKms::new();
    let key = test.describe(&test.create_key()).arn.expect("named");
    (test, key)
}

#[test]
fn a_grant_permits_its_service_for_its_resource_until_the_service_retires_it() {
    let (test, key) = with_key();
    let encrypt = |call, value| {
        let body = json!({"KeyId": key, "Plaintext": "eA==", "EncryptionContext": {"a": value}});
        run(&test, call, "Encrypt", body).is_ok()
    };
    let describe = |call| run(&test, call, "DescribeKey", json!({"KeyId": key})).is_ok();

    let grantee = call_by_service(&test, "secretsmanager", Some(SOURCE));
    assert!(!encrypt(grantee.clone(), "b"));
    let created = run(&test, test.call(ACCOUNT), "CreateGrant", grant(&key)).expect("created");
    assert!(encrypt(grantee.clone(), "b") && describe(grantee.clone()) && !encrypt(grantee.clone(), "c"));

    // Denied: another source, no source, another service, and a user's call through the right service.
    for other in [
        call_by_service(&test, "secretsmanager", Some(&SOURCE.replace(":a-", ":b-"))),
        call_by_service(&test, "secretsmanager", None),
        call_by_service(&test, "acm", Some(SOURCE)),
        test.call(OTHER_ACCOUNT).through("secretsmanager", 0),
    ] {
        assert!(!encrypt(other.clone(), "b") && !describe(other.clone()), "{other:?}");
    }

    // Only the retiring service can retire the grant. It needs no source for that.
    let retire = |call| run(&test, call, "RetireGrant", json!({"KeyId": key, "GrantId": created["GrantId"]})).map(drop);
    assert_eq!(retire(call_by_service(&test, "acm", None)), Err("AccessDeniedException"));
    assert_eq!(retire(call_by_service(&test, "secretsmanager", None)), Ok(()));
    assert!(!encrypt(grantee, "b"));
}

#[test]
fn a_source_arn_limits_a_grant_to_an_account() {
    let (test, key) = with_key();
    let constraints = json!({"SourceArn": SOURCE});
    let body =
        json!({"KeyId": key, "GranteePrincipal": OTHER_ACCOUNT, "Operations": ["Encrypt"], "Constraints": constraints});
    run(&test, test.call(ACCOUNT), "CreateGrant", body).expect("created");

    let encrypt = |call| run(&test, call, "Encrypt", json!({"KeyId": key, "Plaintext": "eA=="})).is_ok();
    assert!(encrypt(call_by_service(&test, "secretsmanager", Some(SOURCE))) && !encrypt(test.call(OTHER_ACCOUNT)));
}

#[test]
fn listings_find_the_grants_of_a_service_and_policies_see_them() {
    let (test, key) = with_key();
    let keys = ["kms:GranteeServicePrincipal", "kms:RetiringServicePrincipal", "kms:GrantConstraintSourceArn"];
    let asked =
        test.asked(&keys, || drop(run(&test, test.call(ACCOUNT), "CreateGrant", grant(&key)).expect("created")));
    assert!(
        asked[0].ends_with(&format!("{}={SERVICE} {}={SERVICE} {}={SOURCE}", keys[0], keys[1], keys[2])),
        "{asked:?}"
    );

    let list =
        |account, operation, body| run(&test, test.call(account), operation, body).expect("listed")["Grants"].clone();
    let listed = list(ACCOUNT, "ListGrants", json!({"KeyId": key, "GranteeServicePrincipal": SERVICE}));
    for member in ["GranteePrincipal", "GranteeServicePrincipal", "RetiringServicePrincipal", "Constraints"] {
        assert_eq!(listed[0][member], grant(&key)[member], "{member}");
    }
    assert_eq!(
        list(ACCOUNT, "ListGrants", json!({"KeyId": key, "GranteeServicePrincipal": "acm.amazonaws.com"})),
        json!([])
    );

    // An account does not see the service's grants on keys of another account.
    assert_eq!(list(ACCOUNT, "ListRetirableGrants", json!({"RetiringServicePrincipal": SERVICE})), listed);
    assert_eq!(list(OTHER_ACCOUNT, "ListRetirableGrants", json!({"RetiringServicePrincipal": SERVICE})), json!([]));
}

#[test]
fn such_grants_wait_for_the_end_of_an_upgrade() {
    let test = TestKms::new();
    test.set_feature_level(state_machine::feature_level::SERVICE_GRANTS - 1);
    assert_eq!(run(&test, test.call(ACCOUNT), "CreateGrant", grant(&test.create_key())), Err("ValidationException"));
}
