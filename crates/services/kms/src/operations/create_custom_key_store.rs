//! CreateCustomKeyStore: registers a key store outside of the cluster. It can hold keys once it is connected.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_CreateCustomKeyStore.html>. A PKCS#11 module in the
//! configuration of the nodes replaces AWS's CloudHSM cluster. It needs no trust anchor certificate, so the request may
//! omit it.

use crate::custom_key_store::{check_endpoint, check_unique, invalid};
use crate::limits::KEY_STORES_MAX;
use crate::symmetric::missing_member;
use crate::tables::state::{CreateCustomKeyStoreCommand, CreateCustomKeyStoreReply};
use crate::tables::{self, ExternalProxy, FORMAT, KeyStoreRecord, SecurityModule};
use crate::{Kms, KmsError};
use operation::{Call, Permit};
use proto::kms::v1::{
    CreateCustomKeyStoreRequest, CreateCustomKeyStoreResponse, CustomKeyStoreType, XksProxyConnectivityType,
};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: CreateCustomKeyStoreRequest,
) -> Result<CreateCustomKeyStoreResponse, KmsError> {
    let (store, secret) = parse(&request, &call)?;
    let decide = |view: &dyn View| {
        let permit = kms.permit_any(view, &call, "kms:CreateCustomKeyStore")?;
        store.proxy.iter().try_for_each(|proxy| check_endpoint(view, &proxy.endpoint))?;
        let secret = kms.seal_store_secret(&call.caller.account, &store.store_id, &secret)?;
        let store = Some(KeyStoreRecord { secret, ..store.clone() });
        Ok::<_, KmsError>((permit, CreateCustomKeyStoreCommand { account: call.caller.account.to_string(), store }))
    };

    // `change_from` runs `check` after each authorization, so only an authorized caller causes a request to the store.
    let first = decide(&*kms.host.read().await?)?;
    let prepare = |decided| check(&kms, &call, decided);
    let ((), reply) = kms.host.change_from(&call, first, &decide, prepare).await?;
    Ok(CreateCustomKeyStoreResponse { custom_key_store_id: Some(reply.store_id) })
}

/// Tests that the new store is reachable, before its command is proposed.
async fn check(
    kms: &Kms,
    call: &Call,
    (permit, command): (Permit, CreateCustomKeyStoreCommand),
) -> Result<(Permit, CreateCustomKeyStoreCommand, ()), KmsError> {
    kms.check_settings(call, "CreateCustomKeyStore", command.store.as_ref().expect("it was just made")).await?;
    Ok((permit, command, ()))
}

/// The record of the new store, still without its secret, and the secret.
fn parse(request: &CreateCustomKeyStoreRequest, call: &Call) -> Result<(KeyStoreRecord, String), KmsError> {
    const RANDOM_BYTES: usize = 9;
    const DIGITS: usize = 17;

    let digits = hex::encode(crypto::random_bytes::<RANDOM_BYTES>());
    let store = KeyStoreRecord {
        format: FORMAT,
        store_id: format!("cks-{}", &digits[..DIGITS]),
        name: request.custom_key_store_name.clone().unwrap_or_default(),
        ..KeyStoreRecord::default()
    };

    let kind = request.custom_key_store_type.unwrap_or(CustomKeyStoreType::AwsCloudhsm.into());
    let has_module_members = request.cloud_hsm_cluster_id.is_some()
        || request.key_store_password.is_some()
        || request.trust_anchor_certificate.is_some();
    let has_proxy_members = request.xks_proxy_uri_endpoint.is_some()
        || request.xks_proxy_uri_path.is_some()
        || request.xks_proxy_authentication_credential.is_some()
        || request.xks_proxy_connectivity.is_some()
        || request.xks_proxy_vpc_endpoint_service_name.is_some();

    if kind == CustomKeyStoreType::ExternalKeyStore as i32 {
        if has_module_members {
            return Err(invalid("An external key store has no CloudHSM cluster."));
        }
        let (proxy, secret) = proxy(request, call)?;
        return Ok((KeyStoreRecord { proxy: Some(proxy), ..store }, secret));
    }

    if has_proxy_members {
        return Err(invalid("Only a custom key store of the type EXTERNAL_KEY_STORE has an external key store proxy."));
    }
    let module = SecurityModule {
        cluster_id: request.cloud_hsm_cluster_id.clone().ok_or_else(|| missing_member("cloudHsmClusterId"))?,
        trust_anchor_certificate: request.trust_anchor_certificate.clone().unwrap_or_default(),
    };
    let password = request.key_store_password.clone().ok_or_else(|| missing_member("keyStorePassword"))?;
    Ok((KeyStoreRecord { module: Some(module), ..store }, password))
}

/// The proxy of an external key store, and its secret access key.
fn proxy(request: &CreateCustomKeyStoreRequest, call: &Call) -> Result<(ExternalProxy, String), KmsError> {
    let credential = request.xks_proxy_authentication_credential.clone();
    let credential = credential.ok_or_else(|| missing_member("xksProxyAuthenticationCredential"))?;
    let connectivity = request.xks_proxy_connectivity.ok_or_else(|| missing_member("xksProxyConnectivity"))?;
    let is_private = connectivity == XksProxyConnectivityType::VpcEndpointService as i32;
    let service = request.xks_proxy_vpc_endpoint_service_name.clone();
    if is_private != service.is_some() {
        return Err(invalid(
            "XksProxyVpcEndpointServiceName is required with the XksProxyConnectivity VPC_ENDPOINT_SERVICE alone.",
        ));
    }

    let owner = request.xks_proxy_vpc_endpoint_service_owner.clone();
    let owner = owner.unwrap_or_else(|| call.caller.account.to_string());
    let proxy = ExternalProxy {
        endpoint: request.xks_proxy_uri_endpoint.clone().ok_or_else(|| missing_member("xksProxyUriEndpoint"))?,
        path: request.xks_proxy_uri_path.clone().ok_or_else(|| missing_member("xksProxyUriPath"))?,
        access_key_id: credential.access_key_id.unwrap_or_default(),
        vpc_service: service.unwrap_or_default(),
        vpc_service_owner: if is_private { owner } else { String::new() },
    };
    Ok((proxy, credential.raw_secret_access_key.unwrap_or_default()))
}

impl Command for CreateCustomKeyStoreCommand {
    const KIND: u32 = kind::KMS + 40;
    type Reply = CreateCustomKeyStoreReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CreateCustomKeyStoreReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let store = self.store.expect("a command carries its store");
        if tables::key_stores(view, &account).len() >= KEY_STORES_MAX {
            return Err(KmsError::KeyStoreQuota.into());
        }
        check_unique(view, &account, &store)?;

        let mut writes = Writes::new();
        let store_id = store.store_id.clone();
        let store = KeyStoreRecord { created_at: at.as_millis(), revision: 1, ..store };
        tables::put_key_store(&mut writes, &account, None, &store);
        Ok(Applied { writes, reply: CreateCustomKeyStoreReply { store_id } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StoreFailure;
    use crate::tests::{TestKms, module_request, proxy_request};
    use expect_test::{Expect, expect};
    use proto::kms::v1::ConnectionStateType;

    fn check(test: &TestKms, request: CreateCustomKeyStoreRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    #[test]
    fn a_new_store_is_not_connected_and_hides_its_secret() {
        let test = TestKms::new();
        for request in [proxy_request("a"), module_request("b")] {
            let response = test.run(run, request).expect("created");
            let id = response.custom_key_store_id.expect("named");
            assert!(id.starts_with("cks-") && id.len() == 21, "{id}");
            assert_eq!(test.key_store(&id).connection_state, Some(ConnectionStateType::Disconnected.into()));
        }
        for secret in ["SECRETSECRET", "password-1"] {
            assert!(!test.written_anywhere(secret), "{secret}");
        }
    }

    #[test]
    fn a_retry_makes_one_store() {
        let test = TestKms::new();
        let call = test.call(crate::tests::ACCOUNT);
        let first = test.run_as(&call, run, proxy_request("a")).expect("created");
        let again = test.run_as(&call, run, proxy_request("a")).expect("created");
        assert_eq!(first, again);
    }

    #[test]
    fn a_store_that_cannot_be_reached_is_not_made() {
        let test = TestKms::new();
        let before = test.state();
        test.stores().fail(Some(StoreFailure::WrongCredential));
        check(
            &test,
            proxy_request("a"),
            expect![
                "XksProxyIncorrectAuthenticationCredentialException: The external key store proxy rejected the request because it could not authenticate AWS KMS. Verify the credentials for your external key store and update if necessary."
            ],
        );
        assert_eq!(test.state(), before);
    }

    #[test]
    fn names_and_endpoints_of_other_stores_are_rejected() {
        let test = TestKms::new();
        test.run(run, proxy_request("a")).expect("created");
        test.run(run, module_request("b")).expect("created");
        let endpoint = |endpoint: &str| Some(format!("https://{endpoint}"));
        check(
            &test,
            CreateCustomKeyStoreRequest { xks_proxy_uri_endpoint: endpoint("other"), ..proxy_request("a") },
            expect!["CustomKeyStoreNameInUseException: The account has a custom key store with this name already."],
        );
        check(
            &test,
            proxy_request("c"),
            expect!["XksProxyUriInUseException: Another external key store uses this endpoint and path."],
        );
        check(
            &test,
            module_request("c"),
            expect!["CloudHsmClusterInUseException: Another custom key store uses this cluster."],
        );
        let private = CreateCustomKeyStoreRequest {
            xks_proxy_connectivity: Some(XksProxyConnectivityType::VpcEndpointService.into()),
            xks_proxy_vpc_endpoint_service_name: Some("com.amazonaws.vpce.us-east-1.vpce-svc-1".to_owned()),
            xks_proxy_uri_path: Some("/other/kms/xks/v1".to_owned()),
            ..proxy_request("private")
        };
        check(
            &test,
            private.clone(),
            expect![
                "XksProxyUriEndpointInUseException: Another external key store uses this endpoint, and one of the two has a VPC endpoint service."
            ],
        );
        test.run(run, CreateCustomKeyStoreRequest { xks_proxy_uri_endpoint: endpoint("p1"), ..private.clone() })
            .expect("created");
        let name = Some("private-2".to_owned());
        check(
            &test,
            CreateCustomKeyStoreRequest {
                custom_key_store_name: name,
                xks_proxy_uri_endpoint: endpoint("p2"),
                ..private
            },
            expect![
                "XksProxyVpcEndpointServiceInUseException: Another external key store uses this VPC endpoint service."
            ],
        );
    }

    #[test]
    fn an_account_has_ten_stores() {
        let test = TestKms::new();
        let request = |number: usize| CreateCustomKeyStoreRequest {
            xks_proxy_uri_endpoint: Some(format!("https://proxy-{number}")),
            ..proxy_request(&number.to_string())
        };
        for number in 0..KEY_STORES_MAX {
            test.run(run, request(number)).expect("created");
        }
        check(
            &test,
            request(KEY_STORES_MAX),
            expect!["LimitExceededException: The account has reached its quota of custom key stores."],
        );
    }

    #[test]
    fn each_type_has_its_own_members() {
        let test = TestKms::new();
        check(
            &test,
            CreateCustomKeyStoreRequest { xks_proxy_uri_path: None, ..proxy_request("a") },
            expect![
                "ValidationException: 1 validation error detected: Value null at 'xksProxyUriPath' failed to satisfy constraint: Member must not be null"
            ],
        );
        check(
            &test,
            CreateCustomKeyStoreRequest { key_store_password: Some("1234567".to_owned()), ..proxy_request("a") },
            expect!["ValidationException: An external key store has no CloudHSM cluster."],
        );
        check(
            &test,
            CreateCustomKeyStoreRequest { custom_key_store_type: None, ..proxy_request("a") },
            expect![
                "ValidationException: Only a custom key store of the type EXTERNAL_KEY_STORE has an external key store proxy."
            ],
        );
        check(
            &test,
            CreateCustomKeyStoreRequest {
                xks_proxy_uri_endpoint: Some("http://localhost:1".to_owned()),
                ..proxy_request("a")
            },
            expect![
                "ValidationException: 1 validation error detected: Value 'http://localhost:1' at 'xksProxyUriEndpoint' failed to satisfy constraint: Member must satisfy regular expression pattern: ^https://[a-zA-Z0-9.-]+$"
            ],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let proxy = ExternalProxy { endpoint: "e".to_owned(), path: "p".to_owned(), ..ExternalProxy::default() };
        let store = KeyStoreRecord {
            format: FORMAT,
            store_id: "s".to_owned(),
            name: "n".to_owned(),
            revision: 3,
            secret: vec![4],
            proxy: Some(proxy),
            ..KeyStoreRecord::default()
        };
        let command = CreateCustomKeyStoreCommand { account: "a".to_owned(), store: Some(store) };
        expect!["0a0161121508011201731a016e28034201044a060a0165120170"]
            .assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
