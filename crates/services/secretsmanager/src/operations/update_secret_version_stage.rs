//! UpdateSecretVersionStage: adds a staging label to a version, moves it from another version, or removes it.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_UpdateSecretVersionStage.html>

use crate::secret_id::SecretId;
use crate::service::Changed;
use crate::tables::SecretRecord;
use crate::tables::state::{UpdateSecretVersionStageCommand, Version};
use crate::{SecretsError, SecretsManager, rotation, stages, tables, version_validity};
use access::quota::{self, Quota};
use operation::{Call, Conditions, one};
use proto::secretsmanager::v1::{UpdateSecretVersionStageRequest, UpdateSecretVersionStageResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: UpdateSecretVersionStageRequest,
) -> Result<UpdateSecretVersionStageResponse, SecretsError> {
    run_for_rotation(secrets, call, request, String::new()).await
}

/// Like [`run`], for a function inside the node. Rejected if the rotation with this token has ended.
pub(crate) async fn run_for_rotation(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: UpdateSecretVersionStageRequest,
    rotation_token: String,
) -> Result<UpdateSecretVersionStageResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    if request.remove_from_version_id.is_none() && request.move_to_version_id.is_none() {
        return Err(SecretsError::invalid("You must provide MoveToVersionId, RemoveFromVersionId, or both."));
    }

    let stage = request.version_stage.unwrap_or_default();
    let conditions = |key: &str| if key == "secretsmanager:VersionStage" { one(&stage) } else { None };
    let action = "secretsmanager:UpdateSecretVersionStage";
    let find = |view: &dyn View| {
        secrets
            .permitted(view, &call, action, &id, Conditions::of(&conditions))?
            .changeable()?
            .if_version_matches(view, &call)
    };
    let from = request.remove_from_version_id.unwrap_or_default();
    let to = request.move_to_version_id.unwrap_or_default();
    let command = |record: &SecretRecord| UpdateSecretVersionStageCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        stage: stage.clone(),
        remove_from_version_id: from.clone(),
        move_to_version_id: to.clone(),
        rotation_token: rotation_token.clone(),
    };

    let Changed { arn, name, reply: () } = match secrets.change(&call, find, command).await {
        Err(error @ SecretsError::StageNotThere { .. }) if !to.is_empty() => {
            // For a move, AWS's message names the version that has the label. The error from apply does not.
            let view = secrets.host.read().await?;
            let versions = find(&*view)?.record.versions;
            let elsewhere = |holder: &Version| SecretsError::StageElsewhere {
                stage: stage.clone(),
                version: holder.version_id.clone(),
            };
            return Err(stages::holder(&versions, &stage).map_or(error, elsewhere));
        }
        changed => changed?,
    };
    Ok(UpdateSecretVersionStageResponse { arn: Some(arn), name: Some(name) })
}

impl Command for UpdateSecretVersionStageCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 6;
    type Reply = ();

    /// It retires a value. A rotation that has changed a password must be able to finish.
    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;
        rotation::check_token(&record, &self.rotation_token)?;

        let mut changed = record.clone();
        let limit = quota::limit(view, &account, Quota::SecretStages);
        self.relabel(&mut changed.versions, limit)?;

        let mut writes = Writes::new();
        if changed.versions != record.versions {
            changed.changed_at = at.as_millis();
            changed.revision += 1;
            if self.stage == stages::CURRENT && self.rotation_token.is_empty() {
                version_validity::outdate(&mut changed);
            }
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }
        Ok(writes.into())
    }
}

impl UpdateSecretVersionStageCommand {
    /// Adds, moves or removes the label. An empty version id means that the request does not have this member.
    fn relabel(&self, versions: &mut [Version], limit: u64) -> Result<(), SecretsError> {
        let stage = &self.stage;
        let from = &self.remove_from_version_id;
        let to = &self.move_to_version_id;
        for named in [from, to].into_iter().filter(|named| !named.is_empty()) {
            let version = stages::version(versions, named);
            if version.is_none_or(|version| version.lacks_value && stage == stages::CURRENT) {
                return Err(SecretsError::ValueNotFound { what: format!("VersionId: {named}") });
            }
        }

        let holder = stages::holder(versions, stage).map(|version| version.version_id.clone());
        match holder {
            // Not a move: the version already has the label.
            Some(holder) if holder == *to && (from.is_empty() || *from == holder) => return Ok(()),
            Some(holder) if from.is_empty() => {
                return Err(SecretsError::StageHeld { stage: stage.clone(), version: holder });
            }
            holder if !from.is_empty() && holder.as_ref() != Some(from) => {
                return Err(SecretsError::StageNotThere { stage: stage.clone(), version: from.clone() });
            }
            _ => {}
        }

        if !to.is_empty() {
            stages::attach(versions, to, stage);
            return stages::check_number(versions, limit);
        }

        if stage == stages::CURRENT {
            return Err(SecretsError::CurrentStays);
        }
        stages::detach(versions, stage);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{TOKEN, TOKEN_2, TestSecrets};
    use expect_test::expect;

    #[test]
    fn a_label_is_moved_and_errors_match_aws() {
        let test = TestSecrets::new();
        test.create("a", "1");
        test.put("a", TOKEN_2, "2");
        let request = |stage: &str, from: Option<&str>, to: Option<&str>| UpdateSecretVersionStageRequest {
            secret_id: Some("a".to_owned()),
            version_stage: Some(stage.to_owned()),
            remove_from_version_id: from.map(str::to_owned),
            move_to_version_id: to.map(str::to_owned),
        };
        let check = |request, expected: expect_test::Expect| expected.assert_eq(&test.response(run, request));
        check(
            request("AWSCURRENT", None, Some(TOKEN)),
            expect![
                "InvalidParameterException: The parameter RemoveFromVersionId can't be empty. Staging label AWSCURRENT is currently attached to version 00000000-0000-4000-8000-000000000002, so you must explicitly reference that version in RemoveFromVersionId."
            ],
        );
        check(
            request("AWSCURRENT", Some(TOKEN), Some(TOKEN)),
            expect![
                "InvalidParameterException: When you move staging label AWSCURRENT, if you specify RemoveFromVersionId, it must be set to the version that currently has the staging label 00000000-0000-4000-8000-000000000002."
            ],
        );
        check(
            request("AWSCURRENT", Some(TOKEN_2), None),
            expect![
                "InvalidParameterException: You can only move staging label AWSCURRENT to a different secret version. It can’t be completely removed."
            ],
        );
        check(
            request("mine", Some(TOKEN), None),
            expect![
                "InvalidParameterException: The staging label mine is not attached to version 00000000-0000-4000-8000-000000000001."
            ],
        );
        check(
            request("mine", None, Some(&"0".repeat(32))),
            expect![
                "ResourceNotFoundException: Secrets Manager can't find the specified secret value for VersionId: 00000000000000000000000000000000"
            ],
        );
        check(
            request("mine", None, None),
            expect!["InvalidParameterException: You must provide MoveToVersionId, RemoveFromVersionId, or both."],
        );
        check(
            request("AWSCURRENT", Some(TOKEN_2), Some(TOKEN)),
            expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a"
            }"#]],
        );
        let stages: Vec<_> = test.record("a").expect("there").versions.into_iter().map(|v| v.stages).collect();
        assert_eq!(stages, [["AWSCURRENT"], ["AWSPREVIOUS"]]);
    }

    #[test]
    fn labels_are_held_to_their_quota() {
        let test = TestSecrets::new();
        test.create("a", "1");
        test.set_limit(Quota::SecretStages, 1);
        let request = UpdateSecretVersionStageRequest {
            secret_id: Some("a".to_owned()),
            version_stage: Some("mine".to_owned()),
            remove_from_version_id: None,
            move_to_version_id: Some(TOKEN.to_owned()),
        };
        assert_eq!(test.run(run, request).expect_err("one is the limit").code, "LimitExceededException");
    }

    #[test]
    fn the_command_is_pinned() {
        let command = UpdateSecretVersionStageCommand {
            account: "a".to_owned(),
            name: "n".to_owned(),
            suffix: "s".to_owned(),
            stage: "t".to_owned(),
            remove_from_version_id: "f".to_owned(),
            move_to_version_id: "g".to_owned(),
            rotation_token: "r".to_owned(),
        };
        expect!["0a016112016e1a01732201742a01663201673a0172"]
            .assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }

    fn versions(text: &str) -> Vec<Version> {
        let version = |line: &str| {
            let (id, stages) = line.split_once(':').expect("a colon");
            let stages = stages.split_whitespace().map(str::to_owned).collect();
            Version { version_id: id.trim().to_owned(), stages, ..Version::default() }
        };
        text.split(';').map(version).collect()
    }

    /// Runs `stage from to`, where `-` means none.
    fn check(before: &str, change: &str, after: Result<&str, SecretsError>) {
        let words: Vec<String> = change.split(' ').map(|word| word.replace('-', "")).collect();
        let [stage, from, to] = words.try_into().expect("three words");
        let command = UpdateSecretVersionStageCommand {
            stage,
            remove_from_version_id: from,
            move_to_version_id: to,
            ..UpdateSecretVersionStageCommand::default()
        };
        let mut changed = versions(before);
        let result = command.relabel(&mut changed, 3).map(|()| changed);
        assert_eq!(result, after.map(versions), "{change} in {before}");
    }

    #[test]
    fn labels_move_when_the_present_holder_is_named() {
        let held =
            |stage: &str, version: &str| SecretsError::StageHeld { stage: stage.into(), version: version.into() };
        let not_there =
            |stage: &str, version: &str| SecretsError::StageNotThere { stage: stage.into(), version: version.into() };
        let now = "a: AWSCURRENT; b: x";
        check(now, "AWSCURRENT a b", Ok("a: AWSPREVIOUS; b: x AWSCURRENT"));
        check(now, "AWSCURRENT - b", Err(held("AWSCURRENT", "a")));
        check(now, "AWSCURRENT b a", Err(not_there("AWSCURRENT", "b")));
        check(now, "AWSCURRENT - a", Ok(now));
        check(now, "AWSCURRENT a a", Ok(now));
        check(now, "AWSCURRENT a -", Err(SecretsError::CurrentStays));
        check(now, "x b a", Ok("a: AWSCURRENT x; b:"));
        check(now, "x b -", Ok("a: AWSCURRENT; b:"));
        check(now, "x a -", Err(not_there("x", "a")));
        check(now, "y - b", Ok("a: AWSCURRENT; b: x y"));
        check(now, "y a b", Err(not_there("y", "a")));
        check(now, "y - c", Err(SecretsError::ValueNotFound { what: "VersionId: c".to_owned() }));
        check("a: AWSCURRENT y; b: x", "z - b", Err(SecretsError::StageQuota));
    }
}
