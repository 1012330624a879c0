//! ListSecretVersionIds: the versions of a secret, oldest first, in pages.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_ListSecretVersionIds.html>

use crate::limits::LIST_PAGE_MAX;
use crate::secret_id::SecretId;
use crate::secret_value::is_default_key;
use crate::service::Permitted;
use crate::tables::state::Version;
use crate::{SecretsError, SecretsManager, stages};
use operation::{Call, Conditions, page};
use proto::maybe_timestamp;
use proto::secretsmanager::v1::{ListSecretVersionIdsRequest, ListSecretVersionIdsResponse, SecretVersionsListEntry};
use state_machine::AccountId;
use std::sync::Arc;

/// AWS's name of the default key in this response.
const DEFAULT_KEY: &str = "DefaultEncryptionKey";

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: ListSecretVersionIdsRequest,
) -> Result<ListSecretVersionIdsResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let view = secrets.host.read().await?;
    let permitted = secrets.readable(&*view, &call, "secretsmanager:ListSecretVersionIds", &id, Conditions::NONE)?;
    let Permitted { mut record, arn, .. } = permitted;
    secrets.reads.add_to(id.account(), &mut record);

    let includes_deprecated = request.include_deprecated.unwrap_or_default();
    let secret_arn = arn.to_string();
    let shown = if includes_deprecated { "all" } else { "staged" };
    let scope = ["secretsmanager", "ListSecretVersionIds", secret_arn.as_str(), shown];
    let pages = secrets.host.pages(&scope);
    let from = pages.start(request.next_token.as_deref(), SecretsError::InvalidNextToken)?;
    let start = index_after(&record.versions, &from)?;
    let limit = page::limit(request.max_results, LIST_PAGE_MAX, LIST_PAGE_MAX);

    let mut versions: Vec<Version> = record
        .versions
        .into_iter()
        .skip(start)
        .filter(|version| !version.lacks_value && (includes_deprecated || !version.stages.is_empty()))
        .collect();
    let next = (versions.len() > limit).then(|| cursor(&versions[limit - 1]));
    versions.truncate(limit);

    Ok(ListSecretVersionIdsResponse {
        versions: versions.into_iter().map(|version| entry(version, &call, id.account())).collect(),
        next_token: pages.marker(next)?,
        arn: Some(secret_arn),
        name: Some(record.name),
    })
}

/// A position in the list: creation time and id of a version.
fn cursor(version: &Version) -> Vec<u8> {
    [&version.created_at.to_be_bytes(), version.version_id.as_bytes()].concat()
}

/// The number of versions up to and including the marked one, which may be deleted by now.
fn index_after(versions: &[Version], cursor: &[u8]) -> Result<usize, SecretsError> {
    if cursor.is_empty() {
        return Ok(0);
    }
    let (created_at, id) = cursor.split_first_chunk::<8>().ok_or(SecretsError::InvalidNextToken)?;
    if let Some(at) = versions.iter().position(|version| version.version_id.as_bytes() == id) {
        return Ok(at + 1);
    }
    let created_at = u64::from_be_bytes(*created_at);
    Ok(versions.iter().take_while(|version| version.created_at < created_at).count())
}

fn entry(version: Version, call: &Call, owner: &AccountId) -> SecretVersionsListEntry {
    let is_default = is_default_key(&version.kms_key_id, call, owner);
    let key = if is_default { DEFAULT_KEY.to_owned() } else { version.kms_key_id };
    SecretVersionsListEntry {
        version_id: Some(version.version_id),
        version_stages: stages::shown(version.stages),
        last_accessed_date: maybe_timestamp(version.accessed_on),
        created_date: maybe_timestamp(version.created_at),
        kms_key_ids: vec![key],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::create_secret;
    use crate::tests::{TOKEN, TOKEN_2, TOKEN_3, TestSecrets, create_request};
    use expect_test::expect;
    use proto::secretsmanager::v1::CreateSecretRequest;

    fn request() -> ListSecretVersionIdsRequest {
        ListSecretVersionIdsRequest { secret_id: Some("a".to_owned()), ..Default::default() }
    }

    fn ids(response: &ListSecretVersionIdsResponse) -> Vec<&str> {
        response.versions.iter().map(|version| version.version_id()).collect()
    }

    /// Three versions. The first one has no label.
    fn test() -> TestSecrets {
        let test = TestSecrets::new();
        test.create("a", "1");
        test.put("a", TOKEN_2, "2");
        test.put("a", TOKEN_3, "3");
        test
    }

    #[test]
    fn versions_without_a_label_are_listed_when_asked_for() {
        let test = test();
        expect![[r#"
            {
              "Versions": [
                {
                  "VersionId": "00000000-0000-4000-8000-000000000002",
                  "VersionStages": [
                    "AWSPREVIOUS"
                  ],
                  "CreatedDate": 1700000000.123,
                  "KmsKeyIds": [
                    "DefaultEncryptionKey"
                  ]
                },
                {
                  "VersionId": "00000000-0000-4000-8000-000000000003",
                  "VersionStages": [
                    "AWSCURRENT"
                  ],
                  "CreatedDate": 1700000000.123,
                  "KmsKeyIds": [
                    "DefaultEncryptionKey"
                  ]
                }
              ],
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a"
            }"#]]
        .assert_eq(&test.response(run, request()));
        let all = ListSecretVersionIdsRequest { include_deprecated: Some(true), ..request() };
        assert_eq!(ids(&test.run(run, all).expect("a page")), [TOKEN, TOKEN_2, TOKEN_3]);
    }

    #[test]
    fn the_default_key_has_one_name_here() {
        let test = TestSecrets::new();
        let create = CreateSecretRequest {
            kms_key_id: Some("alias/aws/secretsmanager".to_owned()),
            ..create_request("a", TOKEN, "1")
        };
        test.run(create_secret::run, create).expect("made");
        assert_eq!(test.run(run, request()).expect("a page").versions[0].kms_key_ids, ["DefaultEncryptionKey"]);
    }

    #[test]
    fn pages_hold_every_version_once() {
        let test = test();
        let all = ListSecretVersionIdsRequest { include_deprecated: Some(true), ..request() };
        let first = ListSecretVersionIdsRequest { max_results: Some(2), ..all.clone() };
        let first = test.run(run, first).expect("a page");
        let rest = ListSecretVersionIdsRequest { next_token: first.next_token.clone(), ..all };
        let rest = test.run(run, rest).expect("a page");
        assert_eq!((ids(&first), ids(&rest), rest.next_token.clone()), (vec![TOKEN, TOKEN_2], vec![TOKEN_3], None));
        let other = ListSecretVersionIdsRequest { next_token: first.next_token.clone(), ..request() };
        assert_eq!(test.run(run, other).expect_err("another listing").code, "InvalidNextTokenException");
    }

    #[test]
    fn a_page_goes_on_when_its_mark_is_gone() {
        let version = |id: &str, created_at| Version { version_id: id.to_owned(), created_at, ..Version::default() };
        let versions = [version("a", 1), version("c", 3)];
        let rows = [(version("a", 1), 1), (version("b", 2), 1), (version("c", 3), 2), (version("d", 4), 2)];
        for (marked, expected) in rows {
            assert_eq!(index_after(&versions, &cursor(&marked)), Ok(expected), "{}", marked.version_id);
        }
    }
}
