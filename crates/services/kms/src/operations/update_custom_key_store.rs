//! UpdateCustomKeyStore: changes the name of a key store or its connection settings.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_UpdateCustomKeyStore.html>

use crate::custom_key_store::{self, check_endpoint, check_unique, invalid};
use crate::key_stores::StoreRequest;
use crate::store_failure::StoreFailure;
use crate::tables::state::UpdateCustomKeyStoreCommand;
use crate::tables::{self, ExternalProxy, KeyStoreRecord, KeyStoreState, SecurityModule};
use crate::{Kms, KmsError, record_details};
use operation::{Call, Permit};
use proto::kms::v1::{UpdateCustomKeyStoreRequest, UpdateCustomKeyStoreResponse, XksProxyConnectivityType};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

const OPERATION: &str = "UpdateCustomKeyStore";

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: UpdateCustomKeyStoreRequest,
) -> Result<UpdateCustomKeyStoreResponse, KmsError> {
    let decide = |view: &dyn View| {
        let permit = kms.permit_any(view, &call, "kms:UpdateCustomKeyStore")?;
        let account = &call.caller.account;
        let store_id = request.custom_key_store_id.as_deref().unwrap_or_default();
        let record = custom_key_store::find(view, account, store_id)?;
        let changed = kms.changed(&call, &request, &record)?;
        changed.proxy.iter().try_for_each(|proxy| check_endpoint(view, &proxy.endpoint))?;
        Ok::<_, KmsError>((permit, (record, changed)))
    };

    let first = decide(&*kms.host.read().await?)?;
    let prepare = |(permit, (record, changed))| check(&kms, &call, permit, record, changed);
    // Runs `decide` and `prepare` again if the store has changed before apply.
    kms.host.change_from(&call, first, &decide, prepare).await?;
    Ok(UpdateCustomKeyStoreResponse {})
}

/// Tests the new settings, unless only the name changes.
async fn check(
    kms: &Kms,
    call: &Call,
    permit: Permit,
    record: KeyStoreRecord,
    changed: KeyStoreRecord,
) -> Result<(Permit, UpdateCustomKeyStoreCommand, ()), KmsError> {
    record_details::note_store(call, &changed);
    let settings = |store: &KeyStoreRecord| (store.proxy.clone(), store.module.clone(), store.secret.clone());
    if settings(&record) != settings(&changed) {
        kms.check_settings(call, OPERATION, &changed).await?;
    }

    let cluster_id = |store: &KeyStoreRecord| store.module.as_ref().map(|module| module.cluster_id.clone());
    if cluster_id(&record) != cluster_id(&changed) {
        kms.check_related(call, &changed).await?;
    }

    // Each sealing has its own nonce, so the same credential counts as a new one, too.
    let replaces_credential = changed.proxy.is_some() && changed.secret != record.secret;
    let account = call.caller.account.to_string();
    Ok((permit, UpdateCustomKeyStoreCommand { account, store: Some(changed), replaces_credential }, ()))
}

impl Kms {
    /// Rejects a security module without the store's keys. AWS compares the certificates of its clusters.
    async fn check_related(&self, call: &Call, changed: &KeyStoreRecord) -> Result<(), KmsError> {
        let keys = tables::stored_key_rows(&call.caller.account, &changed.store_id);
        let Some((_, key_id)) = self.host.replica.local().scan(keys.as_bytes(), &[], 1).pop() else { return Ok(()) };
        let key_id = String::from_utf8(key_id).expect("a row of stored keys has the id of its KMS key");

        // One key serves as the sample: the new module has to encrypt a byte with it.
        let store = changed.to_key_store(&call.caller.account);
        let request = StoreRequest { store: &store, call, operation: OPERATION, key: None };
        match self.stores.encrypt(&request, &key_id, &[], &[0]).await {
            Ok(_) => Ok(()),
            Err(StoreFailure::KeyNotFound) => Err(KmsError::ModuleNotRelated),
            Err(failure) => Err(failure.into_settings_error()),
        }
    }

    /// The record with the changes of the request.
    fn changed(
        &self,
        call: &Call,
        request: &UpdateCustomKeyStoreRequest,
        record: &KeyStoreRecord,
    ) -> Result<KeyStoreRecord, KmsError> {
        let credential = request.xks_proxy_authentication_credential.clone();
        let changes_proxy = request.xks_proxy_uri_path.is_some() || credential.is_some() || moves_proxy(request);
        let changes_module = request.key_store_password.is_some() || request.cloud_hsm_cluster_id.is_some();
        if request.new_custom_key_store_name.is_none() && !changes_proxy && !changes_module {
            return Err(invalid("Specify at least one property of the custom key store to change."));
        }
        if changes_proxy && record.proxy.is_none() || changes_module && record.module.is_none() {
            return Err(invalid("A property in the request is not valid for the type of the custom key store."));
        }

        match changes_module || moves_proxy(request) {
            true => record.check_state(&[KeyStoreState::Disconnected])?,
            false => record.check_state(&[KeyStoreState::Disconnected, KeyStoreState::Connected])?,
        }

        let (access_key_id, secret) = match credential {
            Some(credential) => (credential.access_key_id, credential.raw_secret_access_key),
            None => (None, request.key_store_password.clone()),
        };
        let seal = |secret: String| self.seal_store_secret(&call.caller.account, &record.store_id, &secret);
        Ok(KeyStoreRecord {
            name: request.new_custom_key_store_name.clone().unwrap_or_else(|| record.name.clone()),
            secret: secret.map(seal).transpose()?.unwrap_or_else(|| record.secret.clone()),
            proxy: record.proxy.as_ref().map(|proxy| changed_proxy(request, call, proxy, access_key_id)).transpose()?,
            module: record.module.as_ref().map(|module| SecurityModule {
                cluster_id: request.cloud_hsm_cluster_id.clone().unwrap_or_else(|| module.cluster_id.clone()),
                ..module.clone()
            }),
            ..record.clone()
        })
    }
}

/// Whether the request changes the address of the proxy, which requires a disconnected store.
fn moves_proxy(request: &UpdateCustomKeyStoreRequest) -> bool {
    request.xks_proxy_uri_endpoint.is_some()
        || request.xks_proxy_connectivity.is_some()
        || request.xks_proxy_vpc_endpoint_service_name.is_some()
        || request.xks_proxy_vpc_endpoint_service_owner.is_some()
}

fn changed_proxy(
    request: &UpdateCustomKeyStoreRequest,
    call: &Call,
    proxy: &ExternalProxy,
    access_key_id: Option<String>,
) -> Result<ExternalProxy, KmsError> {
    let was_private = !proxy.vpc_service.is_empty();
    let is_private = request
        .xks_proxy_connectivity
        .map_or(was_private, |connectivity| connectivity == XksProxyConnectivityType::VpcEndpointService as i32);
    if is_private != was_private && request.xks_proxy_uri_endpoint.is_none() {
        return Err(invalid("Another XksProxyConnectivity needs another XksProxyUriEndpoint."));
    }

    let service = request.xks_proxy_vpc_endpoint_service_name.clone();
    let is_service_missing = is_private && !was_private && service.is_none();
    let is_service_unexpected = !is_private && service.is_some();
    if is_service_missing || is_service_unexpected {
        return Err(invalid(
            "XksProxyVpcEndpointServiceName is required with the XksProxyConnectivity VPC_ENDPOINT_SERVICE alone.",
        ));
    }

    let owner = request.xks_proxy_vpc_endpoint_service_owner.clone();
    let owner = owner.or_else(|| was_private.then(|| proxy.vpc_service_owner.clone()));
    Ok(ExternalProxy {
        endpoint: request.xks_proxy_uri_endpoint.clone().unwrap_or_else(|| proxy.endpoint.clone()),
        path: request.xks_proxy_uri_path.clone().unwrap_or_else(|| proxy.path.clone()),
        access_key_id: access_key_id.unwrap_or_else(|| proxy.access_key_id.clone()),
        vpc_service: if is_private { service.unwrap_or_else(|| proxy.vpc_service.clone()) } else { String::new() },
        vpc_service_owner: match is_private {
            true => owner.unwrap_or_else(|| call.caller.account.to_string()),
            false => String::new(),
        },
    })
}

impl Command for UpdateCustomKeyStoreCommand {
    const KIND: u32 = kind::KMS + 42;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let changed = self.store.expect("a command carries its store");
        let record = custom_key_store::find(view, &account, &changed.store_id)?;
        // The command has the whole record, and would overwrite any change since it was read.
        if record.revision != changed.revision {
            return Err(KmsError::Moved.into());
        }
        check_unique(view, &account, &changed)?;

        let mut writes = Writes::new();
        let credential_replaced_at =
            if self.replaces_credential { at.as_millis() } else { changed.credential_replaced_at };
        let changed = KeyStoreRecord { revision: record.revision + 1, credential_replaced_at, ..changed };
        tables::put_key_store(&mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{create_custom_key_store, create_key};
    use crate::tests::{EMPTY_MODULE, TestKms, module_request};
    use expect_test::{Expect, expect};
    use proto::kms::v1::{CreateKeyRequest, OriginType, XksProxyAuthenticationCredentialType};

    fn request(store_id: &str) -> UpdateCustomKeyStoreRequest {
        UpdateCustomKeyStoreRequest { custom_key_store_id: Some(store_id.to_owned()), ..Default::default() }
    }

    fn check(test: &TestKms, request: UpdateCustomKeyStoreRequest, expected: Expect) {
        let store = request.custom_key_store_id.clone().expect("named");
        expected.assert_eq(&test.response(run, request).replace(&store, "<store>"));
    }

    #[test]
    fn name_path_and_credential_change_while_the_store_is_connected() {
        let test = TestKms::new();
        let store = test.create_key_store("a");
        test.connect(&store);
        let credential = XksProxyAuthenticationCredentialType {
            access_key_id: Some("NEWNEWNEWNEWNEWNEWNEW".to_owned()),
            raw_secret_access_key: Some("ANOTHERSECRET".repeat(4)),
        };
        let changes = UpdateCustomKeyStoreRequest {
            new_custom_key_store_name: Some("b".to_owned()),
            xks_proxy_uri_path: Some("/new/kms/xks/v1".to_owned()),
            xks_proxy_authentication_credential: Some(credential),
            ..request(&store)
        };
        check(&test, changes, expect!["{}"]);
        let described = test.key_store(&store);
        let proxy = described.xks_proxy_configuration.expect("a proxy");
        assert_eq!(
            (described.custom_key_store_name.as_deref(), proxy.uri_path.as_deref(), proxy.access_key_id.as_deref()),
            (Some("b"), Some("/new/kms/xks/v1"), Some("NEWNEWNEWNEWNEWNEWNEW"))
        );
        assert!(!test.written_anywhere("ANOTHERSECRET"));
    }

    #[test]
    fn the_endpoint_changes_while_the_store_is_disconnected() {
        let test = TestKms::new();
        let store = test.create_key_store("a");
        let endpoint = Some("https://elsewhere".to_owned());
        let changes = UpdateCustomKeyStoreRequest { xks_proxy_uri_endpoint: endpoint, ..request(&store) };
        test.connect(&store);
        check(
            &test,
            changes.clone(),
            expect![
                "CustomKeyStoreInvalidStateException: The connection state of the custom key store <store> is CONNECTED, which is not valid for this operation."
            ],
        );
        test.disconnect(&store);
        test.stores().fail(Some(StoreFailure::Unreachable));
        check(
            &test,
            changes.clone(),
            expect![
                "XksProxyUriUnreachableException: AWS KMS cannot communicate with the external key store proxy. This might be a transient network issue. If you see this error repeatedly, verify that your external key store proxy is active and is connected to the network, and that its endpoint URI is correct in your external key store."
            ],
        );
        test.stores().fail(None);
        check(&test, changes, expect!["{}"]);
    }

    #[test]
    fn another_module_must_have_the_keys() {
        let test = TestKms::new();
        let store = test.run(create_custom_key_store::run, module_request("a")).expect("created");
        let store = store.custom_key_store_id.expect("named");
        let moved = |cluster_id: &str| UpdateCustomKeyStoreRequest {
            cloud_hsm_cluster_id: Some(cluster_id.to_owned()),
            ..request(&store)
        };
        check(&test, moved(EMPTY_MODULE), expect!["{}"]);
        check(&test, moved("cluster-abcdefghijk"), expect!["{}"]);
        test.connect(&store);
        let key = CreateKeyRequest {
            origin: Some(OriginType::AwsCloudhsm.into()),
            custom_key_store_id: Some(store.clone()),
            ..CreateKeyRequest::default()
        };
        test.run(create_key::run, key).expect("created");
        test.disconnect(&store);
        check(
            &test,
            moved(EMPTY_MODULE),
            expect!["CloudHsmClusterNotRelatedException: The cluster does not have the keys of this custom key store."],
        );
        check(&test, moved("cluster-abcdefghijl"), expect!["{}"]);
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let store = test.create_key_store("a");
        test.create_key_store("b");
        check(
            &test,
            request(&store),
            expect!["ValidationException: Specify at least one property of the custom key store to change."],
        );
        let password = Some("1234567".to_owned());
        check(
            &test,
            UpdateCustomKeyStoreRequest { key_store_password: password, ..request(&store) },
            expect![
                "ValidationException: A property in the request is not valid for the type of the custom key store."
            ],
        );
        let name = Some("b".to_owned());
        check(
            &test,
            UpdateCustomKeyStoreRequest { new_custom_key_store_name: name.clone(), ..request(&store) },
            expect!["CustomKeyStoreNameInUseException: The account has a custom key store with this name already."],
        );
        check(
            &test,
            UpdateCustomKeyStoreRequest { new_custom_key_store_name: name, ..request("cks-1") },
            expect!["CustomKeyStoreNotFoundException: The custom key store <store> does not exist."],
        );
        let connectivity = Some(XksProxyConnectivityType::VpcEndpointService.into());
        check(
            &test,
            UpdateCustomKeyStoreRequest { xks_proxy_connectivity: connectivity, ..request(&store) },
            expect!["ValidationException: Another XksProxyConnectivity needs another XksProxyUriEndpoint."],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let store = KeyStoreRecord { store_id: "s".to_owned(), revision: 2, ..KeyStoreRecord::default() };
        let command = |replaces_credential| {
            let account = "a".to_owned();
            let store = Some(store.clone());
            UpdateCustomKeyStoreCommand { account, store, replaces_credential }
        };
        let check = |command: &UpdateCustomKeyStoreCommand, golden: Expect| {
            golden.assert_eq(&hex::encode(prost::Message::encode_to_vec(command)));
        };
        check(&command(false), expect!["0a016112051201732802"]);
        check(&command(true), expect!["0a0161120512017328021801"]);
    }
}
