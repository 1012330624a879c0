//! The content of messages in audit records and in XML.

use proto::iam::v1::{
    AccessKey, CreateAccessKeyResponse, GetPolicyResponse, GetUserResponse, ListUsersResponse, Policy, User,
};
use proto::kms::v1::{
    CreateGrantRequest, CreateKeyRequest, CreateKeyResponse, EncryptRequest, GenerateDataKeyResponse, GrantConstraints,
    KeyMetadata, Tag,
};
use proto::secretsmanager::v1::{CreateSecretRequest, RestoreSecretResponse};
use proto::ssm::v1::{GetParametersResponse, Parameter};
use proto::sts::v1::{AssumeRoleResponse, Credentials};
use proto::{Encoded, Model};
use std::collections::BTreeMap;

fn text(text: &str) -> Option<String> {
    Some(text.to_owned())
}

/// Asserts that an audit record shows the message as this JSON.
#[track_caller]
fn check(message: &impl Model, shown: &str) {
    let mut json = Vec::new();
    Encoded::of(message).write_record(&mut json);
    assert_eq!(String::from_utf8(json).unwrap(), shown);
}

#[test]
fn records_hold_no_plaintext_ciphertext_values_or_tokens() {
    let request = EncryptRequest {
        key_id: text("k"),
        plaintext: Some(b"secret".to_vec().into()),
        encryption_context: BTreeMap::from([("Plaintext".to_owned(), "shown".to_owned())]),
        grant_tokens: vec!["t".to_owned()],
        ..Default::default()
    };
    check(&request, r#"{"keyId":"k","encryptionContext":{"Plaintext":"shown"}}"#);

    let response = GenerateDataKeyResponse {
        key_id: text("k"),
        plaintext: Some(b"secret".to_vec().into()),
        ciphertext_blob: Some(b"blob".to_vec().into()),
        ..Default::default()
    };
    check(&response, r#"{"keyId":"k"}"#);

    let parameter = Parameter { name: text("n"), value: text("secret"), version: Some(1), ..Default::default() };
    let response = GetParametersResponse { parameters: vec![parameter], invalid_parameters: vec!["x".to_owned()] };
    check(&response, r#"{"parameters":[{"name":"n","version":1}],"invalidParameters":["x"]}"#);

    let request = CreateSecretRequest {
        name: text("n"),
        secret_string: text("s"),
        client_request_token: text("t"),
        ..Default::default()
    };
    check(&request, r#"{"name":"n","clientRequestToken":"t"}"#);
}

#[test]
fn names_in_records_start_in_lower_case_at_every_depth() {
    let tag = Tag { tag_key: text("Team"), tag_value: text("Red") };
    check(
        &CreateKeyRequest { tags: vec![tag], ..Default::default() },
        r#"{"tags":[{"tagKey":"Team","tagValue":"Red"}]}"#,
    );

    let constraints = GrantConstraints {
        encryption_context_subset: BTreeMap::from([("Department".to_owned(), "IT".to_owned())]),
        ..Default::default()
    };
    check(
        &CreateGrantRequest { constraints: Some(constraints), ..Default::default() },
        r#"{"constraints":{"encryptionContextSubset":{"Department":"IT"}}}"#,
    );

    check(&RestoreSecretResponse { arn: text("a"), ..Default::default() }, r#"{"arn":"a"}"#);
    let key_metadata = Some(KeyMetadata { aws_account_id: text("1"), ..Default::default() });
    check(&CreateKeyResponse { key_metadata }, r#"{"keyMetadata":{"aWSAccountId":"1"}}"#);
}

#[test]
fn times_in_records_are_texts() {
    for (seconds, shown) in [(1_660_171_107, "Aug 10, 2022, 10:38:27 PM"), (1_747_806_465, "May 21, 2025, 5:47:45 AM")]
    {
        let expiration = Some(prost_types::Timestamp { seconds, nanos: 1 });
        let credentials = Some(Credentials { expiration, ..Default::default() });
        let response = AssumeRoleResponse { credentials, ..Default::default() };
        check(&response, &format!(r#"{{"credentials":{{"expiration":"{shown}"}}}}"#));
    }
}

#[test]
fn members_become_elements_by_their_types() {
    let expiration = Some(prost_types::Timestamp { seconds: 1_795_286_943, nanos: 999_000_000 });
    let credentials = Credentials { access_key_id: text("<&>"), expiration, ..Default::default() };
    let response =
        AssumeRoleResponse { credentials: Some(credentials), packed_policy_size: Some(3), ..Default::default() };
    let expected = "<Credentials><AccessKeyId>&lt;&amp;&gt;</AccessKeyId><Expiration>2026-11-21T18:49:03Z</Expiration>\
                    </Credentials><PackedPolicySize>3</PackedPolicySize>";
    assert_eq!(Encoded::of(&response).xml(), expected);
}

#[test]
fn elements_of_empty_lists_are_written_where_aws_writes_them() {
    for (response, expected) in [
        (Encoded::of(&ListUsersResponse::default()), "<Users></Users>"),
        (Encoded::of(&GetUserResponse { user: Some(User::default()) }), "<User></User>"),
        (Encoded::of(&GetPolicyResponse { policy: Some(Policy::default()) }), "<Policy></Policy>"),
        (
            Encoded::of(&GetPolicyResponse { policy: Some(Policy { empty_tags: true, ..Policy::default() }) }),
            "<Policy><Tags></Tags></Policy>",
        ),
    ] {
        assert_eq!(response.xml(), expected);
    }
}

#[test]
fn records_hold_no_secret_access_key() {
    let access_key =
        AccessKey { access_key_id: text("AKID"), secret_access_key: text("secret"), ..AccessKey::default() };
    let response = CreateAccessKeyResponse { access_key: Some(access_key) };
    check(&response, r#"{"accessKey":{"accessKeyId":"AKID"}}"#);
    assert!(!format!("{response:?}").contains("secret\""), "{response:?}");
}
