//! AWS's validation: one message has all violations of a request, and no sensitive values.

use prost::Message;
use proto::{
    Encoded, Operation, Unreadable, cloudwatch, events, from_json, from_protobuf, iam, kms, secretsmanager, ssm,
};

/// Returns the error text for a request in JSON, or `ok`.
fn message<T: Operation>(json: &str) -> String {
    verdict(from_json::<T>(json.as_bytes()).map(drop))
}

fn verdict(read: Result<(), Unreadable>) -> String {
    match read {
        Ok(()) => "ok".to_owned(),
        Err(Unreadable::Invalid(invalid)) => invalid.to_string(),
        Err(malformed) => panic!("{malformed:?}"),
    }
}

/// Checks that the request has exactly these violations, in this order.
fn check<T: Operation>(json: &str, failures: &[&str]) {
    let expected = match failures {
        [] => "ok".to_owned(),
        [only] => format!("1 validation error detected: {only}"),
        all => format!("{} validation errors detected: {}", all.len(), all.join("; ")),
    };
    assert_eq!(message::<T>(json), expected, "{json}");
}

const KEY_ID_SHORT: &str =
    "Value '' at 'keyId' failed to satisfy constraint: Member must have length greater than or equal to 1";
const KEY_ID_NULL: &str = "Value null at 'keyId' failed to satisfy constraint: Member must not be null";
const PLAINTEXT_NULL: &str = "Value null at 'plaintext' failed to satisfy constraint: Member must not be null";

#[test]
fn required_members_and_lengths() {
    check::<kms::v1::EncryptRequest>(r#"{"KeyId":"a","Plaintext":"AA=="}"#, &[]);
    check::<kms::v1::EncryptRequest>("{}", &[KEY_ID_NULL, PLAINTEXT_NULL]);
    check::<kms::v1::EncryptRequest>(r#"{"KeyId":""}"#, &[KEY_ID_SHORT, PLAINTEXT_NULL]);
    check::<kms::v1::EncryptRequest>(r#"{"KeyId":null,"Plaintext":"AA=="}"#, &[KEY_ID_NULL]);
}

#[test]
fn lengths_count_characters() {
    let of = |character: &str, count: usize| format!(r#"{{"Description":"{}"}}"#, character.repeat(count));
    check::<kms::v1::CreateKeyRequest>(&of("é", 8192), &[]);
    assert!(message::<kms::v1::CreateKeyRequest>(&of("é", 8193)).ends_with(
        "at 'description' failed to satisfy constraint: Member must have length less than or equal to 8192"
    ));
}

#[test]
fn a_shown_value_is_cut() {
    let json = format!(r#"{{"KeyId":"{}"}}"#, "é".repeat(100_000));
    let message = message::<kms::v1::DescribeKeyRequest>(&json);
    assert!(message.starts_with("1 validation error detected: Value 'éé"));
    assert!(message.len() < 5_000, "{}", message.len());
}

/// Returns the length of the error text, and the members in it.
fn error_length_and_members<T: Operation>(json: &str) -> (usize, String) {
    let message = message::<T>(json);
    let places = message.split(" failed to satisfy constraint").filter_map(|text| text.rsplit_once(" at '"));
    let members: Vec<_> = places.map(|(_, member)| member.trim_end_matches('\'')).collect();
    (message.len(), members.join(" "))
}

#[test]
fn entries_of_an_overlong_list_are_not_checked() {
    let tags = |count: usize| format!(r#"{{"ResourceId":"r","Tags":[{}]}}"#, vec!["{}"; count].join(","));
    let (_, members) = error_length_and_members::<ssm::v1::AddTagsToResourceRequest>(&tags(2));
    assert_eq!(members, "resourceType tags.1.member.key tags.1.member.value tags.2.member.key tags.2.member.value");

    // Above its maximum length, only the list is reported, and none of its entries.
    let (bytes, members) = error_length_and_members::<ssm::v1::AddTagsToResourceRequest>(&tags(300_000));
    assert!(bytes < 1_000, "{bytes}");
    assert_eq!(members, "resourceType tags");
    let names = format!(r#"{{"Names":[{}]}}"#, vec![r#""""#; 300_000].join(","));
    let (bytes, members) = error_length_and_members::<ssm::v1::DeleteParametersRequest>(&names);
    assert!(bytes < 10_000, "{bytes}");
    assert_eq!(members, "names");
}

#[test]
fn the_size_of_an_error_is_bounded() {
    // Of more than 2,000 violations, the error lists 32 (`VIOLATIONS_MAX`).
    let tags = |tag: &str| format!(r#"{{"ResourceId":"r","Tags":[{}]}}"#, vec![tag; 1_000].join(","));
    let (bytes, members) = error_length_and_members::<ssm::v1::AddTagsToResourceRequest>(&tags("{}"));
    assert!(bytes < 5_000, "{bytes}");
    assert_eq!(members.split(' ').count(), 32);

    // The error also stays short if the violations quote long values.
    let long = format!(r#"{{"Key":"{}","Value":""}}"#, "é".repeat(1_000));
    let (bytes, _) = error_length_and_members::<ssm::v1::AddTagsToResourceRequest>(&tags(&long));
    assert!(bytes < 20_000, "{bytes}");
}

#[test]
fn sensitive_values_are_left_out() {
    // The base64 of 4,098 bytes.
    let long = "QUJD".repeat(1366);
    check::<kms::v1::EncryptRequest>(
        &format!(r#"{{"KeyId":"a","Plaintext":"{long}"}}"#),
        &["Value at 'plaintext' failed to satisfy constraint: Member must have length less than or equal to 4096"],
    );
    check::<secretsmanager::v1::PutSecretValueRequest>(
        &format!(r#"{{"SecretId":"s","SecretString":"{}"}}"#, "c".repeat(65_537)),
        &["Value at 'secretString' failed to satisfy constraint: Member must have length less than or equal to 65536"],
    );
    check::<kms::v1::DecryptRequest>(
        r#"{"CiphertextBlob":""}"#,
        &["Value 'java.nio.HeapByteBuffer[pos=0 lim=0 cap=0]' at 'ciphertextBlob' failed to satisfy constraint: \
           Member must have length greater than or equal to 1"],
    );
}

#[test]
fn numbers_have_ranges() {
    let failure = |value: i32, text: &str| format!("Value '{value}' at 'limit' failed to satisfy constraint: {text}");
    check::<kms::v1::ListKeysRequest>(r#"{"Limit":1000}"#, &[]);
    for (value, text) in [
        (0, "Member must have value greater than or equal to 1"),
        (-1, "Member must have value greater than or equal to 1"),
        (1001, "Member must have value less than or equal to 1000"),
    ] {
        check::<kms::v1::ListKeysRequest>(&format!(r#"{{"Limit":{value}}}"#), &[&failure(value, text)]);
    }
}

#[test]
fn patterns_match_from_end_to_end() {
    let failure = |value: &str| {
        format!(
            "Value '{value}' at 'aliasName' failed to satisfy constraint: \
             Member must satisfy regular expression pattern: ^[a-zA-Z0-9:/_-]+$"
        )
    };
    let request = |name: &str| format!(r#"{{"AliasName":"{name}","TargetKeyId":"k"}}"#);
    check::<kms::v1::CreateAliasRequest>(&request("alias/a_B-9:x"), &[]);
    for name in ["alias/ü", "a b", " alias/a", "a!"] {
        check::<kms::v1::CreateAliasRequest>(&request(name), &[&failure(name)]);
    }
    check::<kms::v1::CreateAliasRequest>(&request("a\\n"), &[&failure("a\n")]);
    let short =
        "Value '' at 'aliasName' failed to satisfy constraint: Member must have length greater than or equal to 1";
    check::<kms::v1::CreateAliasRequest>(&request(""), &[short, &failure("")]);
}

#[test]
fn a_pattern_without_anchors_matches_from_end_to_end_too() {
    check::<kms::v1::GetKeyPolicyRequest>(r#"{"KeyId":"k","PolicyName":"default"}"#, &[]);
    for name in ["default!", " default", "défault"] {
        let failure = format!(
            "Value '{name}' at 'policyName' failed to satisfy constraint: \
             Member must satisfy regular expression pattern: [\\w]+"
        );
        check::<kms::v1::GetKeyPolicyRequest>(&format!(r#"{{"KeyId":"k","PolicyName":"{name}"}}"#), &[&failure]);
    }
}

#[test]
fn a_pattern_with_look_around_means_not_blank() {
    let request = |policy: &str| format!(r#"{{"ResourceArn":"{}","Policy":"{policy}"}}"#, "a".repeat(20));
    check::<ssm::v1::PutResourcePolicyRequest>(&request("{\\n}"), &[]);
    assert!(message::<ssm::v1::PutResourcePolicyRequest>(&request(" \\n")).contains("at 'policy' failed"));
}

#[test]
fn unknown_enumeration_values_are_reported_with_all_else() {
    let unknown = |value: &str| {
        format!(
            "Value '{value}' at 'encryptionAlgorithm' failed to satisfy constraint: Member must satisfy enum value set: \
             [RSAES_OAEP_SHA_1, RSAES_OAEP_SHA_256, SM2PKE, SYMMETRIC_DEFAULT]"
        )
    };
    for value in ["NOVEL", "", "symmetric_default", "ENCRYPTION_ALGORITHM_SPEC_SYMMETRIC_DEFAULT"] {
        let json = format!(r#"{{"EncryptionAlgorithm":"{value}","KeyId":"","Plaintext":"AA=="}}"#);
        check::<kms::v1::EncryptRequest>(&json, &[KEY_ID_SHORT, &unknown(value)]);
    }
}

#[test]
fn several_unknown_values_keep_their_texts() {
    let message = message::<kms::v1::CreateKeyRequest>(r#"{"Origin":"O","KeySpec":"S","KeyUsage":"U"}"#);
    for (value, member) in [("O", "origin"), ("S", "keySpec"), ("U", "keyUsage")] {
        let failure = format!(
            "Value '{value}' at '{member}' failed to satisfy constraint: Member must satisfy enum value set: ["
        );
        assert!(message.contains(&failure), "{message}");
    }
    assert!(message.starts_with("3 validation errors detected: "), "{message}");
}

#[test]
fn unknown_numbers_on_grpc_fail_too() {
    for number in [0, 77, -1, i32::MIN] {
        let sent = kms::v1::EncryptRequest {
            key_id: Some("a".to_owned()),
            plaintext: Some(vec![1].into()),
            encryption_algorithm: Some(number),
            ..Default::default()
        };
        let message = verdict(from_protobuf::<kms::v1::EncryptRequest>(sent.encode_to_vec().into()).map(drop));
        let expected = format!("1 validation error detected: Value '{number}' at 'encryptionAlgorithm' failed");
        assert!(message.starts_with(&expected), "{message}");
    }
}

#[test]
fn a_request_with_too_many_messages_is_not_decoded() {
    let read = |parts: &[&[u8]]| from_protobuf::<kms::v1::TagResourceRequest>(parts.concat().into()).map(drop);
    // Each pair of bytes is an empty tag in field 2. Up to 50,000 (`MESSAGES_MAX`) are decoded and then validated.
    let tags = |count| [0x12_u8, 0].repeat(count);
    assert!(matches!(read(&[&tags(50_000)]), Err(Unreadable::Invalid(_))));
    assert!(matches!(read(&[&tags(50_001)]), Err(Unreadable::Malformed(_))));

    // An unknown field in front does not stop the counting.
    let unknown = [0xfd_u8, 0x3f, 1, 2, 3, 4]; // a field of four bytes
    assert!(matches!(read(&[&unknown, &tags(50_000)]), Err(Unreadable::Invalid(_))));
    assert!(matches!(read(&[&unknown, &tags(50_001)]), Err(Unreadable::Malformed(_))));
}

#[test]
fn structures_in_lists_are_named_as_aws_names_them() {
    let long = "k".repeat(129);
    check::<kms::v1::TagResourceRequest>(
        &format!(r#"{{"KeyId":"a","Tags":[{{"TagKey":"k","TagValue":"v"}},{{"TagKey":"{long}"}}]}}"#),
        &[
            &format!(
                "Value '{long}' at 'tags.2.member.tagKey' failed to satisfy constraint: \
                 Member must have length less than or equal to 128"
            ),
            "Value null at 'tags.2.member.tagValue' failed to satisfy constraint: Member must not be null",
        ],
    );
}

#[test]
fn a_string_in_a_list_fails_as_the_list() {
    check::<ssm::v1::GetParametersRequest>(
        r#"{"Names":["a",""]}"#,
        &["Value '[a, ]' at 'names' failed to satisfy constraint: Member must satisfy constraint: \
           [Member must have length less than or equal to 2048, Member must have length greater than or equal to 1]"],
    );
    let eleven = format!("[{}]", ["\"a\""; 11].join(","));
    check::<ssm::v1::GetParametersRequest>(
        &format!(r#"{{"Names":{eleven}}}"#),
        &["Value '[a, a, a, a, a, a, a, a, a, a, a]' at 'names' failed to satisfy constraint: \
           Member must have length less than or equal to 10"],
    );
}

#[test]
fn unknown_values_in_a_list_fail_as_the_list() {
    let request = r#"{"KeyId":"a","GranteePrincipal":"arn:aws:iam::1:root","Operations":["Decrypt","Steal"]}"#;
    let message = message::<kms::v1::CreateGrantRequest>(request);
    let expected = "1 validation error detected: Value '[Decrypt, Steal]' at 'operations' failed to satisfy constraint: \
                    Member must satisfy constraint: [Member must satisfy enum value set: [CreateGrant, GetPublicKey, ";
    assert!(message.starts_with(expected), "{message}");
}

#[test]
fn an_empty_list_is_not_an_absent_one() {
    check::<ssm::v1::GetParametersRequest>(
        "{}",
        &["Value null at 'names' failed to satisfy constraint: Member must not be null"],
    );
    check::<ssm::v1::GetParametersRequest>(
        r#"{"Names":[]}"#,
        &["Value '[]' at 'names' failed to satisfy constraint: Member must have length greater than or equal to 1"],
    );
    check::<secretsmanager::v1::ReplicateSecretToRegionsRequest>(
        r#"{"SecretId":"a","AddReplicaRegions":[]}"#,
        &["Value '[]' at 'addReplicaRegions' failed to satisfy constraint: \
           Member must have length greater than or equal to 1"],
    );
    check::<kms::v1::TagResourceRequest>(r#"{"KeyId":"a","Tags":[]}"#, &[]);
}

#[test]
fn protobuf_is_checked_in_any_order_and_with_unknown_fields() {
    let key_id = kms::v1::EncryptRequest { key_id: Some("a".to_owned()), ..Default::default() }.encode_to_vec();
    let plaintext = kms::v1::EncryptRequest { plaintext: Some(vec![1].into()), ..Default::default() }.encode_to_vec();
    let unknown = [0xa5, 0x1f, 1, 2, 3, 4]; // field 500 with four bytes
    let long = kms::v1::EncryptRequest { key_id: Some("a".repeat(2049)), ..Default::default() }.encode_to_vec();
    let too_long = "at 'keyId' failed to satisfy constraint: Member must have length less than or equal to 2048";

    for (parts, expected) in [
        ([&key_id, &plaintext[..], &[]], "ok"),
        ([&plaintext, &key_id, &[]], "ok"),
        ([&unknown, &plaintext, &key_id], "ok"),
        // If a field is repeated, its last value counts.
        ([&long, &plaintext, &key_id], "ok"),
        ([&key_id, &plaintext, &long], too_long),
        ([&plaintext, &[], &[]], KEY_ID_NULL),
    ] {
        let found = verdict(from_protobuf::<kms::v1::EncryptRequest>(parts.concat().into()).map(drop));
        assert!(found.ends_with(expected), "{found}");
    }
}

/// Audit records and authorization read the untyped form. It must agree with the typed one, even for odd encodings.
#[test]
fn both_forms_of_a_message_have_the_same_map() {
    let request =
        kms::v1::EncryptRequest { key_id: Some("a".to_owned()), plaintext: Some(vec![1].into()), ..Default::default() };
    for (entries, expected) in [
        (&b"\x1a\x06\x0a\x01k\x12\x01v\x1a\x06\x0a\x01k\x12\x01w"[..], "w"), // the same key twice
        (b"\x1a\x06\x12\x01v\x0a\x01k", "v"),                                // the value before the key
        (b"\x1a\x09\x0a\x01a\x0a\x01k\x12\x01v", "v"),                       // an entry with two keys
    ] {
        let bytes = [&request.encode_to_vec()[..], entries].concat();
        let (typed, untyped) = from_protobuf::<kms::v1::EncryptRequest>(bytes.into()).unwrap();
        assert_eq!(typed.encryption_context.get("k").map(String::as_str), Some(expected));
        assert_eq!(untyped.json(), Encoded::of(&typed).json());
    }
}

/// NaN and the infinities are written as strings. It is up to the services to reject them, with AWS's errors.
#[test]
fn numbers_that_json_lacks_are_texts() {
    for (value, text) in [(f64::NAN, "NaN"), (f64::INFINITY, "Infinity"), (f64::NEG_INFINITY, "-Infinity")] {
        let datum = cloudwatch::v1::MetricDatum { value: Some(value), values: vec![1.0, value], ..Default::default() };
        let sent = cloudwatch::v1::PutMetricDataRequest { metric_data: vec![datum], ..Default::default() };
        let json = Encoded::of(&sent).json();
        assert_eq!(
            String::from_utf8_lossy(&json),
            format!(r#"{{"MetricData":[{{"Value":"{text}","Values":[1.0,"{text}"]}}]}}"#)
        );
    }
}

#[test]
fn protobuf_has_no_times_that_json_lacks() {
    // 253,402,300,800 is the first second of the year 10000.
    for (seconds, nanos, is_valid) in
        [(0, 1, true), (253_402_300_800, 0, false), (i64::MIN, 0, false), (0, -1, false), (0, i32::MAX, false)]
    {
        let time = Some(prost_types::Timestamp { seconds, nanos });
        let sent = events::v1::PutEventsRequest {
            entries: vec![events::v1::PutEventsRequestEntry { time, ..Default::default() }],
            ..Default::default()
        };
        let found = verdict(from_protobuf::<events::v1::PutEventsRequest>(sent.encode_to_vec().into()).map(drop));
        assert_eq!(found == "ok", is_valid, "{found}");
    }
}

#[test]
fn patterns_of_iam_know_letters_beyond_ascii() {
    let role_accepts = |member: &str, value: &str| {
        let role = serde_json::json!({ "RoleName": "r", "AssumeRolePolicyDocument": "{}", member: value });
        message::<iam::v1::CreateRoleRequest>(&role.to_string()) == "ok"
    };
    let tag = |key: &str| {
        let user = serde_json::json!({ "UserName": "u", "Tags": [{ "Key": key, "Value": "" }] });
        message::<iam::v1::CreateUserRequest>(&user.to_string()) == "ok"
    };

    for (is_valid, expected, what) in [
        (role_accepts("Path", "/"), true, "the root's path"),
        (role_accepts("Path", "/team/a/"), true, "a path"),
        (role_accepts("Path", "/team"), false, "a path without its end"),
        (role_accepts("Path", "/té/"), false, "a path beyond ASCII"),
        (role_accepts("RoleName", "a+=,.@-_b"), true, "a name"),
        (role_accepts("RoleName", "a b"), false, "a name with a blank"),
        (role_accepts("RoleName", "é"), false, "a name beyond ASCII"),
        (role_accepts("AssumeRolePolicyDocument", "\t\r\n{\"a\":\"ÿ\"}"), true, "a document in Latin-1"),
        (role_accepts("AssumeRolePolicyDocument", "{\"a\":\"Ā\"}"), false, "a document beyond Latin-1"),
        (role_accepts("AssumeRolePolicyDocument", ""), false, "no document"),
        (role_accepts("Description", ""), true, "an empty description"),
        (role_accepts("Description", "\u{a0}"), false, "a description with a hard blank"),
        (tag("Schlüssel 鍵:/=+-@1"), true, "a tag's key"),
        (tag("a;b"), false, "a tag's key with a semicolon"),
    ] {
        assert_eq!(is_valid, expected, "{what}");
    }
}

#[test]
fn iam_has_its_own_error_messages() {
    let long = format!(r#"{{"UserName":"{}","Path":"a"}}"#, "a".repeat(65));
    for (request, text) in [
        (
            r#"{"Path":"a"}"#,
            "1 validation error detected: Value null at 'userName' failed to satisfy constraint: Member must not be null",
        ),
        (
            &long,
            "1 validation error detected: Value at 'userName' failed to satisfy constraint: Member must have length less \
             than or equal to 64",
        ),
        (
            r#"{"UserName":"a b"}"#,
            "The specified value for userName is invalid. It must contain only alphanumeric characters and/or the \
             following: +=,.@_-",
        ),
        (
            r#"{"UserName":"a","Path":"a"}"#,
            "The specified value for path is invalid. It must begin and end with / and contain only alphanumeric \
             characters and/or / characters.",
        ),
    ] {
        let Err(Unreadable::Invalid(invalid)) = from_json::<iam::v1::CreateUserRequest>(request.as_bytes()) else {
            panic!("{request} is invalid");
        };
        assert_eq!(invalid.text_of_iam(), text);
    }
}
