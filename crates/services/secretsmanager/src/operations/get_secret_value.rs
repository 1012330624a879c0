//! GetSecretValue: the value of a version, in plaintext.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_GetSecretValue.html>. Reads do not go through
//! the log. [`crate::last_accessed`] notes them for LastAccessedDate.

use crate::secret_id::SecretId;
use crate::stages::{self, CURRENT};
use crate::tables::SecretRecord;
use crate::tables::state::Version;
use crate::{SecretsError, SecretsManager};
use operation::{Call, ValueAccess};
use proto::maybe_timestamp;
use proto::secretsmanager::v1::{GetSecretValueRequest, GetSecretValueResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: GetSecretValueRequest,
) -> Result<GetSecretValueResponse, SecretsError> {
    let view = secrets.host.read().await?;
    get(&secrets, &*view, &call, &request).await
}

/// Reads a value with the state and permissions in `view`.
pub(crate) async fn get(
    secrets: &SecretsManager,
    view: &dyn View,
    call: &Call,
    request: &GetSecretValueRequest,
) -> Result<GetSecretValueResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), call)?;
    let secret = secrets.permit_read(view, call, &id, request)?;
    let record = secret.record();
    let permit = secret.permit()?;

    let value = secrets.read_version(view, call, &permit).await?;
    let version = permit.version();
    value.record_version(call, permit.arn(), &version.version_id, ValueAccess::Read);
    let (secret_string, secret_binary) = value.into_members()?;
    secrets.reads.note(id.account(), record, version, call.time(view));

    Ok(GetSecretValueResponse {
        arn: Some(permit.arn().to_string()),
        version_id: Some(version.version_id.clone()),
        secret_binary: secret_binary.map(Into::into),
        secret_string,
        version_stages: stages::shown(version.stages.clone()),
        created_date: maybe_timestamp(version.created_at),
        name: Some(record.name.clone()),
    })
}

/// The version that a request selects by id, by label, by both, or by neither.
pub(crate) fn select<'a>(
    record: &'a SecretRecord,
    version_id: Option<&str>,
    stage: Option<&str>,
) -> Result<&'a Version, SecretsError> {
    let not_found = |what: String| SecretsError::ValueNotFound { what };
    let Some(version_id) = version_id else {
        let stage = stage.unwrap_or(CURRENT);
        let holder = stages::holder(&record.versions, stage).filter(|version| !version.lacks_value);
        return holder.ok_or_else(|| not_found(format!("staging label: {stage}")));
    };

    let version = stages::version(&record.versions, version_id).filter(|version| !version.lacks_value);
    let Some(version) = version else {
        record.check_not_destroyed(version_id)?;
        let was_deleted = record.deleted_versions.iter().any(|deleted| deleted == version_id);
        let deleted = || SecretsError::VersionDeleted { version: version_id.to_owned() };
        return Err(if was_deleted { deleted() } else { not_found(format!("VersionId: {version_id}")) });
    };

    match stage {
        Some(stage) if !version.stages.iter().any(|held| held == stage) => Err(SecretsError::StageOfOtherVersion),
        _ => Ok(version),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::create_secret;
    use crate::tables;
    use crate::tests::{ACCOUNT, TOKEN, TOKEN_2, TestSecrets, create_request};
    use expect_test::{Expect, expect};
    use proto::secretsmanager::v1::CreateSecretRequest;
    use serde_json::json;

    fn request(id: &str, version_id: Option<&str>, stage: Option<&str>) -> GetSecretValueRequest {
        GetSecretValueRequest {
            secret_id: Some(id.to_owned()),
            version_id: version_id.map(str::to_owned),
            version_stage: stage.map(str::to_owned),
        }
    }

    fn check(test: &TestSecrets, request: GetSecretValueRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    #[test]
    fn a_value_is_selected_by_label_by_version_and_by_neither() {
        let test = TestSecrets::new();
        let arn = test.create("a", "1");
        test.put("a", TOKEN_2, "2");
        check(
            &test,
            request("a", None, None),
            expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a",
              "VersionId": "00000000-0000-4000-8000-000000000002",
              "SecretString": "2",
              "VersionStages": [
                "AWSCURRENT"
              ],
              "CreatedDate": 1700000000.123
            }"#]],
        );
        let value = |id: &str, version, stage| {
            test.run(run, request(id, version, stage)).expect("found").secret_string.expect("text")
        };
        assert_eq!(value("a", None, Some("AWSPREVIOUS")), "1");
        assert_eq!(value(&arn, Some(TOKEN), None), "1");
        assert_eq!(value(&arn[..arn.len() - 7], Some(TOKEN_2), Some("AWSCURRENT")), "2");
    }

    #[test]
    fn bytes_come_back_as_bytes() {
        let test = TestSecrets::new();
        let bytes = vec![0, 0xff, 1];
        let binary = CreateSecretRequest {
            secret_string: None,
            secret_binary: Some(bytes.clone().into()),
            ..create_request("b", TOKEN, "")
        };
        test.run(create_secret::run, binary).expect("made");
        let found = test.run(run, request("b", None, None)).expect("found");
        assert_eq!((found.secret_binary.map(Vec::from), found.secret_string), (Some(bytes), None));
    }

    #[test]
    fn errors_match_aws() {
        let test = TestSecrets::new();
        test.create("a", "1");
        check(
            &test,
            request("nobody", None, None),
            expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret."],
        );
        check(
            &test,
            request("a", None, Some("AWSPREVIOUS")),
            expect![
                "ResourceNotFoundException: Secrets Manager can't find the specified secret value for staging label: AWSPREVIOUS"
            ],
        );
        check(
            &test,
            request("a", Some(TOKEN_2), None),
            expect![
                "ResourceNotFoundException: Secrets Manager can't find the specified secret value for VersionId: 00000000-0000-4000-8000-000000000002"
            ],
        );
        check(
            &test,
            request("a", Some(TOKEN), Some("AWSPREVIOUS")),
            expect![
                "InvalidRequestException: You provided a VersionStage that is not associated to the provided VersionId."
            ],
        );
        check(
            &test,
            request("arn:aws:secretsmanager:eu-west-1:111122223333:secret:a", None, None),
            expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret."],
        );
        check(
            &test,
            request("arn:aws:secretsmanager:us-east-1:444455556666:secret:a", None, None),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: secretsmanager:GetSecretValue on resource: arn:aws:secretsmanager:us-east-1:444455556666:secret:a-<suffix> because no resource-based policy allows the secretsmanager:GetSecretValue action"
            ],
        );
        let bare = CreateSecretRequest { name: Some("bare".to_owned()), ..CreateSecretRequest::default() };
        test.run(create_secret::run, bare).expect("made");
        check(
            &test,
            request("bare", None, None),
            expect![
                "ResourceNotFoundException: Secrets Manager can't find the specified secret value for staging label: AWSCURRENT"
            ],
        );
    }

    #[test]
    fn a_value_decrypts_with_its_key_its_arn_and_its_version_alone() {
        let test = TestSecrets::new();
        let key = test.create_key();
        let keyed =
            |name: &str| CreateSecretRequest { kms_key_id: Some(key.clone()), ..create_request(name, TOKEN, "canary") };
        for name in ["a", "b"] {
            test.run(create_secret::run, keyed(name)).expect("made");
        }
        let call = test.call(ACCOUNT);
        let tables = test.tables();
        let stolen = tables::version(&tables, &call.caller.account, "a", TOKEN).and_then(|row| row.value);
        let stolen = stolen.expect("a value");
        test.put("a", TOKEN_2, "other");
        let decrypts_as = |name: &str, version: &str| {
            test.commit(|writes| {
                tables::put_version(writes, &call.caller.account, name, version, Some(stolen.clone()))
            });
            test.run(run, request(name, Some(version), None)).is_ok()
        };
        assert_eq!([decrypts_as("a", TOKEN), decrypts_as("b", TOKEN), decrypts_as("a", TOKEN_2)], [true, false, false]);

        test.kms("DisableKey", json!({ "KeyId": key }));
        let fault = test.run(run, request("a", None, None)).expect_err("disabled");
        assert_eq!(fault.code, "DecryptionFailure");
        assert!(fault.message.starts_with("Secrets Manager can't decrypt the secret value: arn:"), "{}", fault.message);
        let cause = format!("{key} is disabled. (Service: AWSKMS; Status Code: 400; Error Code: DisabledException)");
        assert!(fault.message.ends_with(&cause), "{}", fault.message);
    }
}
