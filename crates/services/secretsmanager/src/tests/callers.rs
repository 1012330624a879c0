//! Runs every operation as callers without permission: another account, a root user with a disabled credential, and the
//! owner with the ARN of a deleted secret.

use super::{ACCOUNT, FUNCTION, OTHER_ACCOUNT, TOKEN, TOKEN_2, TOKEN_3, TestSecrets, open_to};
use crate::SecretsManager;
use crate::tables::{Order, SecretRecord};
use operation::Call;
use serde_json::{Value, json};
use testkit::{Listed, Replies};

/// A request that succeeds for the owner.
pub(super) fn body(operation: &str, id: &str) -> Value {
    match operation {
        "CreateSecret" => json!({"Name": NAME, "SecretString": "new", "ClientRequestToken": TOKEN_2}),
        "PutSecretValue" => {
            json!({"SecretId": id, "SecretString": "new", "ClientRequestToken": TOKEN_2})
        }
        "UpdateSecret" => json!({"SecretId": id, "Description": "new"}),
        "UpdateSecretVersionStage" => {
            json!({"SecretId": id, "VersionStage": "new", "MoveToVersionId": TOKEN})
        }
        "RotateSecret" => json!({"SecretId": id, "ClientRequestToken": TOKEN_3, "RotationLambdaARN": FUNCTION}),
        "TagResource" => json!({"SecretId": id, "Tags": [{"Key": "new", "Value": "new"}]}),
        "UntagResource" => json!({"SecretId": id, "TagKeys": ["old"]}),
        "DeleteSecret" => json!({"SecretId": id, "ForceDeleteWithoutRecovery": true}),
        "BatchGetSecretValue" => json!({"SecretIdList": [id]}),
        "DestroySecretVersion" | "ProbeSecretLogin" => json!({"SecretId": id, "VersionId": TOKEN}),
        "Watch" => json!({"SecretIds": [id]}),
        "PutResourcePolicy" | "ValidateResourcePolicy" => json!({"SecretId": id, "ResourcePolicy": open_to("*")}),
        "ReplicateSecretToRegions" => json!({"SecretId": id, "AddReplicaRegions": [{"Region": "eu-west-1"}]}),
        "RemoveRegionsFromReplication" => json!({"SecretId": id, "RemoveReplicaRegions": ["eu-west-1"]}),
        "AssociateCrossAccountReplica" | "DisassociateCrossAccountReplica" => {
            json!({"SecretId": id, "CrossAccountReplicaARN": REPLICA})
        }
        "ListSecrets" | "GetRandomPassword" => json!({}),
        _ => json!({"SecretId": id}),
    }
}

/// Runs every operation.
fn call_each(test: &TestSecrets, call: &dyn Fn() -> Call, id: &str) -> Replies {
    testkit::each(|operation: &Listed<SecretsManager>| {
        let body = body(operation.name, id);
        operation.run(test.service(), call(), body)
    })
}

const NAME: &str = "app/canary";
/// A secret of a third account.
const REPLICA: &str = "arn:aws:secretsmanager:us-east-1:777788889999:secret:replica-AbCdEf";
const VALUE: &str = "canary-value";
/// Operations that name no secret, and so concern the caller's own account.
const NAMELESS: [&str; 3] = ["CreateSecret", "GetRandomPassword", "ListSecrets"];

/// A test with a secret, and the secret's ARN.
fn test() -> (TestSecrets, String) {
    let test = TestSecrets::new();
    let arn = test.create(NAME, VALUE);
    (test, arn)
}

/// The rows of the owner's secrets, and the record of the test secret.
fn rows(test: &TestSecrets) -> (Vec<state_machine::Row>, Option<SecretRecord>) {
    let account = ACCOUNT.parse().expect("an account");
    (state_machine::scan_all(&test.tables(), Order::Name.rows(&account).as_bytes()), test.record(NAME))
}

#[test]
fn no_operation_reaches_a_secret_of_another_account_by_its_arn() {
    let (test, arn) = test();
    let before = rows(&test);
    for (operation, response) in call_each(&test, &|| test.call(OTHER_ACCOUNT), &arn) {
        assert!(!format!("{response:?}").contains(VALUE), "{operation}");
        match response {
            Ok(response) if operation == "BatchGetSecretValue" => {
                assert_eq!(response["Errors"][0]["ErrorCode"], "AccessDeniedException");
            }
            Ok(response) => {
                assert!(NAMELESS.contains(&operation), "{operation}");
                assert!(!response.to_string().contains(ACCOUNT), "{operation}");
            }
            Err(fault) => assert_eq!(fault.code, "AccessDeniedException", "{operation} {fault:?}"),
        }
    }
    assert_eq!(rows(&test), before);
}

/// The response reveals neither the secret's existence nor its random suffix, for any form of the ARN.
#[test]
fn a_stranger_gets_the_same_response_whether_or_not_the_secret_exists() {
    let (test, arn) = test();
    let partial = arn.rsplit_once('-').expect("an ARN has a suffix").0.to_owned();
    for existing_arn in [partial.clone(), format!("{partial}-ZZZZZZ"), arn.clone()] {
        // `existing_arn` has the secret's name. Apart from the name, the responses to both ARNs must be equal.
        let missing_arn = existing_arn.replace(NAME, "app/nobody");
        let responses_for_missing = call_each(&test, &|| test.call(OTHER_ACCOUNT), &missing_arn);
        for (operation, response) in call_each(&test, &|| test.call(OTHER_ACCOUNT), &existing_arn) {
            if !NAMELESS.contains(&operation) {
                let expected = format!("{:?}", responses_for_missing[operation]).replace("app/nobody", NAME);
                assert_eq!(format!("{response:?}"), expected, "{operation} of {existing_arn}");
            }
        }
    }
}

#[test]
fn every_operation_rejects_an_invalid_name_alike() {
    let (test, _) = test();
    let before = test.tables();
    let responses = testkit::each(|operation: &Listed<SecretsManager>| {
        let mut body = body(operation.name, "two words");
        if operation.name == "CreateSecret" {
            body["Name"] = json!("two words");
        }
        operation.run(test.service(), test.call(ACCOUNT), body)
    });
    for (operation, response) in responses {
        if ["GetRandomPassword", "ListSecrets"].contains(&operation) {
            continue;
        }
        let fault = response.expect_err(operation);
        assert_eq!(fault.code, "ValidationException", "{operation}");
        assert_eq!(
            fault.message,
            "Invalid name. Must be a valid name containing alphanumeric characters, or any of the following: -/_+=.@!"
        );
    }
    assert_eq!(test.tables(), before);
}

/// The secret with the ARN was deleted. Another secret has a name that looks like the end of this ARN.
#[test]
fn no_operation_reaches_a_secret_by_the_arn_of_a_deleted_one() {
    let test = TestSecrets::new();
    let previous = test.create("x", "former");
    let force = json!({"SecretId": previous, "ForceDeleteWithoutRecovery": true});
    testkit::one("DeleteSecret", &test.service(), test.call(ACCOUNT), force).expect("deleted");
    // The second secret is named `x-<suffix>`, so its partial ARN equals the full ARN of the deleted one.
    let (_, name) = previous.rsplit_once(':').expect("an ARN has colons");
    test.create(name, VALUE);
    let before = test.record(name);

    for (operation, response) in call_each(&test, &|| test.call(ACCOUNT), &previous) {
        assert!(!format!("{response:?}").contains(VALUE), "{operation}");
        match response {
            Ok(response) if operation == "BatchGetSecretValue" => {
                assert_eq!(response["Errors"][0]["ErrorCode"], "ResourceNotFoundException");
            }
            // Immediate deletion of a missing secret succeeds.
            Ok(response) if operation == "DeleteSecret" => assert_eq!(response["Name"], "x"),
            // A secret can be watched before it exists.
            Ok(response) if operation == "Watch" => assert!(!response.to_string().contains(name)),
            Ok(_) => assert!(NAMELESS.contains(&operation), "{operation}"),
            Err(fault) => assert_eq!(fault.code, "ResourceNotFoundException", "{operation} {fault:?}"),
        }
    }
    assert_eq!(test.record(name), before);

    // `call_each` forced the deletion. A deletion with a recovery window must not find the second secret either.
    let delete = json!({"SecretId": previous});
    let fault = testkit::one("DeleteSecret", &test.service(), test.call(ACCOUNT), delete);
    assert_eq!(fault.expect_err("deleted before").code, "ResourceNotFoundException");
    assert_eq!(test.record(name), before);
}

#[test]
fn a_name_is_of_the_callers_own_account() {
    let (test, _) = test();
    let before = rows(&test);
    for (operation, response) in call_each(&test, &|| test.call(OTHER_ACCOUNT), NAME) {
        let response_text = format!("{response:?}");
        assert!(!response_text.contains(VALUE) && !response_text.contains(ACCOUNT), "{operation} {response_text}");
    }
    assert_eq!(rows(&test), before);
}

#[test]
fn no_operation_serves_a_credential_that_is_off() {
    let (test, arn) = test();
    let before = test.tables();
    for (operation, response) in call_each(&test, &|| test.call_by_inactive(), &arn) {
        assert_eq!(response.map_err(|fault| fault.code), Err("UnrecognizedClientException"), "{operation}");
    }
    assert_eq!(test.tables(), before);
}
