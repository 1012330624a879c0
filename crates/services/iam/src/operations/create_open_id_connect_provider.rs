//! CreateOpenIDConnectProvider: registers an identity provider in the account, so that roles can trust it.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreateOpenIDConnectProvider.html>. If the request has no
//! thumbprint, AWS reads it from the issuer. Here the provider then has none.

use crate::limits::PROVIDERS_PER_ACCOUNT_MAX;
use crate::tables::state::CreateProviderCommand;
use crate::tables::{self, FORMAT, ProviderRecord};
use crate::{Iam, IamError, oidc_provider, table_size, tags};
use operation::{Call, Conditions, Resource};
use proto::iam::v1::{CreateOpenIdConnectProviderRequest, CreateOpenIdConnectProviderResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: CreateOpenIdConnectProviderRequest,
) -> Result<CreateOpenIdConnectProviderResponse, IamError> {
    IamError::reject_unsupported("ContextProvider", request.context_provider.is_some())?;
    IamError::reject_unsupported("IdentityCenterInstanceArn", request.identity_center_instance_arn.is_some())?;

    let account = &call.caller.account;
    let provider = ProviderRecord {
        url: oidc_provider::parse_url(request.url)?,
        client_ids: oidc_provider::parse_client_ids(request.client_id_list)?,
        thumbprints: oidc_provider::parse_thumbprints(request.thumbprint_list)?,
        tags: tags::parse(request.tags)?,
        ..ProviderRecord::default()
    };
    let arn = iam.provider_arn(account, &provider.url);

    let decide = |view: &dyn View| {
        let actions = ["iam:CreateOpenIDConnectProvider", "iam:TagOpenIDConnectProvider"];
        let resource = Resource::untagged(&arn);
        let permit = iam.host.permit_new(view, &call, actions, resource, &provider.tags, Conditions::NONE)?;
        Ok((permit, CreateProviderCommand { account: account.to_string(), provider: Some(provider.clone()) }))
    };
    iam.change(&call, decide).await?;

    let open_id_connect_provider_arn = Some(arn.to_string());
    let tags = oidc_provider::shown_tags(provider.tags);
    Ok(CreateOpenIdConnectProviderResponse { open_id_connect_provider_arn, tags })
}

impl Command for CreateProviderCommand {
    const KIND: u32 = kind::IAM + 60;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let provider = self.provider.expect("a command has a provider");
        if tables::provider(view, &account, &provider.url).is_some() {
            return Err(IamError::ProviderExists { url: provider.url }.into());
        }

        let quota = "OpenIdConnectProvidersPerAccount";
        let max = PROVIDERS_PER_ACCOUNT_MAX;
        table_size::check_quota(view, &account, Table::IamProviders, quota, max)?;

        let mut writes = Writes::new();
        let record = ProviderRecord { format: FORMAT, created_at: at.as_millis(), ..provider };
        writes.put_message(tables::provider_key(&account, &record.url), &record);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oidc_provider::Change;
    use crate::operations::{
        delete_open_id_connect_provider, get_open_id_connect_provider, list_open_id_connect_providers,
        update_open_id_connect_provider_thumbprint,
    };
    use crate::tables::state::{ChangeProviderCommand, DeleteProviderCommand, UpdateThumbprintsCommand};
    use crate::tables::{TagKeyList, TagList};
    use crate::testing::Cluster;
    use access::Tag;
    use expect_test::expect;
    use prost::Message as _;
    use proto::iam::v1::{
        DeleteOpenIdConnectProviderRequest, GetOpenIdConnectProviderRequest, ListOpenIdConnectProvidersRequest,
        UpdateOpenIdConnectProviderThumbprintRequest,
    };

    const OWNER: &str = "111122223333";
    const ARN: &str = "arn:aws:iam::111122223333:oidc-provider/oidc.example.com/id/1";

    fn request(url: &str, thumbprints: &[&str]) -> CreateOpenIdConnectProviderRequest {
        let client_id_list = ["sts.amazonaws.com", "b", "b"].map(str::to_owned).to_vec();
        let thumbprint_list = thumbprints.iter().map(|thumbprint| (*thumbprint).to_owned()).collect();
        CreateOpenIdConnectProviderRequest {
            url: Some(url.to_owned()),
            client_id_list,
            thumbprint_list,
            ..Default::default()
        }
    }

    #[tokio::test]
    async fn invalid_and_duplicate_provider_urls_are_rejected() {
        let cluster = Cluster::development().await;
        let invalid = || Err("Invalid Open ID Connect Provider URL".to_owned());
        let of = |owner: &str| Ok(format!("arn:aws:iam::{owner}:oidc-provider/oidc.example.com/id/1"));
        let url = "https://oidc.example.com/id/1";
        let six = ["aa"; 6];
        for (owner, url, thumbprints, expected) in [
            (OWNER, "oidc.example.com", &[][..], invalid()),
            (OWNER, "http://oidc.example.com", &[], invalid()),
            (OWNER, "https:///id", &[], invalid()),
            (OWNER, "https://oidc.example.com/?a", &[], invalid()),
            (OWNER, url, &["xx"], Err("Thumbprints must be hexadecimal.".to_owned())),
            (OWNER, url, &six, Err("Thumbprint list must contain fewer than 5 entries.".to_owned())),
            (OWNER, url, &["AA"], of(OWNER)),
            (OWNER, url, &[], Err(format!("Provider with url {url} already exists."))),
            ("444455556666", url, &[], of("444455556666")),
        ] {
            let response = cluster.run(owner, run, request(url, thumbprints)).await;
            let arn = response.map(|response| response.open_id_connect_provider_arn.unwrap_or_default());
            assert_eq!(arn, expected, "{url} {thumbprints:?}");
        }
    }

    #[tokio::test]
    async fn a_provider_is_read_changed_and_deleted_by_its_account() {
        let cluster = Cluster::development().await;
        cluster.run(OWNER, run, request("https://oidc.example.com/id/1", &["AA"])).await.expect("a provider");
        let arn = || Some(ARN.to_owned());
        let get = async |owner: &str| {
            let request = GetOpenIdConnectProviderRequest { open_id_connect_provider_arn: arn() };
            let found = cluster.run(owner, get_open_id_connect_provider::run, request).await?;
            Ok((found.url.unwrap_or_default(), found.client_id_list.join(" "), found.thumbprint_list.join(" ")))
        };
        let found = |thumbprint: &str| {
            Ok(("oidc.example.com/id/1".to_owned(), "b sts.amazonaws.com".to_owned(), thumbprint.to_owned()))
        };
        assert_eq!(get(OWNER).await, found("aa"));
        let stranger: Result<_, String> = get("444455556666").await;
        assert!(stranger.is_err_and(|text| text.contains("is not authorized to perform")));
        let update = update_open_id_connect_provider_thumbprint::run;
        let thumbprint_list = vec!["BB".to_owned()];
        let update_request =
            UpdateOpenIdConnectProviderThumbprintRequest { open_id_connect_provider_arn: arn(), thumbprint_list };
        cluster.run(OWNER, update, update_request.clone()).await.expect("updated");
        assert_eq!(get(OWNER).await, found("bb"));

        let list = async |owner: &str| {
            let request = ListOpenIdConnectProvidersRequest {};
            let listed = cluster.run(owner, list_open_id_connect_providers::run, request).await.expect("a list");
            listed.open_id_connect_provider_list.into_iter().filter_map(|entry| entry.arn).collect::<Vec<_>>()
        };
        assert_eq!((list(OWNER).await, list("444455556666").await), (vec![ARN.to_owned()], vec![]));
        // The second deletion also succeeds.
        for _ in 0..2 {
            let request = DeleteOpenIdConnectProviderRequest { open_id_connect_provider_arn: arn() };
            cluster.run(OWNER, delete_open_id_connect_provider::run, request).await.expect("deleted");
            let gone = format!("OpenIDConnect Provider not found for arn {ARN}");
            assert_eq!(get(OWNER).await, Err(gone.clone()));
            assert_eq!(cluster.run(OWNER, update, update_request.clone()).await.map(drop), Err(gone));
        }
    }

    #[tokio::test]
    async fn the_tags_of_a_provider_are_sorted_by_key() {
        let cluster = Cluster::development().await;
        let tag = |key: &str| proto::iam::v1::Tag { key: Some(key.to_owned()), value: Some(String::new()) };
        let tags = ["b", "a"].map(tag).to_vec();
        let create = CreateOpenIdConnectProviderRequest { tags, ..request("https://oidc.example.com/id/1", &[]) };
        let response = cluster.run(OWNER, run, create).await.expect("a provider");
        let get = GetOpenIdConnectProviderRequest { open_id_connect_provider_arn: Some(ARN.to_owned()) };
        let found = cluster.run(OWNER, get_open_id_connect_provider::run, get).await.expect("the provider");
        let sorted = ["a", "b"].map(tag).to_vec();
        assert_eq!((response.tags, found.tags), (sorted.clone(), sorted));
    }

    #[test]
    fn the_record_and_its_commands_are_pinned() {
        let provider = ProviderRecord {
            format: FORMAT,
            url: "a/b".to_owned(),
            client_ids: vec!["c".to_owned()],
            thumbprints: vec!["aa".to_owned()],
            created_at: 1_700_000_000_000,
            tags: vec![Tag { key: "k".to_owned(), value: "v".to_owned() }],
        };
        let account = OWNER.to_owned();
        let url = "a/b".to_owned();
        let create = CreateProviderCommand { account: account.clone(), provider: Some(provider) };
        expect!["0a0c313131313232323233333333121d08011203612f621a0163220261612880d095ffbc3132060a016b120176"]
            .assert_eq(&hex::encode(create.encode_to_vec()));
        let update =
            UpdateThumbprintsCommand { account: account.clone(), url: url.clone(), thumbprints: vec!["aa".to_owned()] };
        expect!["0a0c3131313132323232333333331203612f621a026161"].assert_eq(&hex::encode(update.encode_to_vec()));
        let tags = TagList { tags: vec![Tag { key: "k".to_owned(), value: "v".to_owned() }] };
        for (change, expected) in [
            (Change::AddClientId("c".to_owned()), expect!["0a01311201751a0163"]),
            (Change::RemoveClientId("c".to_owned()), expect!["0a0131120175220163"]),
            (Change::Tag(tags), expect!["0a01311201752a080a060a016b120176"]),
            (Change::Untag(TagKeyList { keys: vec!["k".to_owned()] }), expect!["0a013112017532030a016b"]),
        ] {
            let change = ChangeProviderCommand { account: "1".to_owned(), url: "u".to_owned(), change: Some(change) };
            expected.assert_eq(&hex::encode(change.encode_to_vec()));
        }
        expect!["0a0c3131313132323232333333331203612f62"]
            .assert_eq(&hex::encode(DeleteProviderCommand { account, url }.encode_to_vec()));
        let kinds = [
            CreateProviderCommand::KIND,
            UpdateThumbprintsCommand::KIND,
            DeleteProviderCommand::KIND,
            ChangeProviderCommand::KIND,
        ];
        assert_eq!(kinds, [160, 161, 162, 163]);
        let key = tables::provider_key(&OWNER.parse().expect("an account"), "a/b");
        expect!["183131313132323232333333330001612f620001"].assert_eq(&hex::encode(key.as_bytes()));
    }
}
