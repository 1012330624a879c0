//! The custom key stores of an account: rules that several operations share, and requests to the stores.
//!
//! `docs/decisions/0057-a-key-store-encrypts-what-the-cluster-has-encrypted.md` explains their double encryption.

use crate::key_stores::{KeyStore, StorePlace, StoreRequest};
use crate::store_failure::StoreFailure;
use crate::tables::{self, ExternalProxy, KeyStoreRecord, KeyStoreState};
use crate::{Kms, KmsError};
use crypto::{CryptoError, RecordOwner};
use operation::Call;
use prost::Message as _;
use proto::Enumeration as _;
use proto::kms::v1::{ConnectionStateType, CustomKeyStoreType};
use state_machine::{AccountId, Key, Region, SealedRows, Table, Timestamp, View, cluster};

impl KeyStoreRecord {
    /// AWS's type of the store.
    pub(crate) fn kind(&self) -> CustomKeyStoreType {
        if self.proxy.is_some() { CustomKeyStoreType::ExternalKeyStore } else { CustomKeyStoreType::AwsCloudhsm }
    }

    /// AWS's connection state. Connect and disconnect are complete when their calls return.
    pub(crate) fn connection_state(&self) -> ConnectionStateType {
        match self.state() {
            KeyStoreState::Connected => ConnectionStateType::Connected,
            KeyStoreState::Disconnected => ConnectionStateType::Disconnected,
            KeyStoreState::Failed => ConnectionStateType::Failed,
        }
    }

    /// Rejects a store that is in none of these states.
    pub(crate) fn check_state(&self, states: &[KeyStoreState]) -> Result<(), KmsError> {
        if states.contains(&self.state()) {
            return Ok(());
        }
        let store_id = self.store_id.clone();
        let state = self.connection_state().aws_name().to_owned();
        Err(KmsError::KeyStoreInvalidState { store_id, state })
    }

    /// When the store got its present credential.
    pub(crate) fn credential_since(&self) -> Timestamp {
        Timestamp::from_millis(self.credential_replaced_at.max(self.created_at))
    }

    /// The store as the [`KeyStores`](crate::KeyStores) client takes it.
    pub(crate) fn to_key_store(&self, account: &AccountId) -> KeyStore {
        let place = match (&self.proxy, &self.module) {
            (Some(ExternalProxy { endpoint, path, access_key_id, .. }), _) => StorePlace::Proxy {
                endpoint: endpoint.clone(),
                path: path.clone(),
                access_key_id: access_key_id.clone(),
            },
            (None, Some(module)) => StorePlace::Module { cluster_id: module.cluster_id.clone() },
            (None, None) => unreachable!("a key store is behind a proxy or in a module"),
        };
        KeyStore {
            account: account.clone(),
            id: self.store_id.clone(),
            place,
            sealed_secret: self.secret.clone(),
            revision: self.revision,
        }
    }
}

impl Kms {
    /// Seals the secret that authenticates the cluster to a key store.
    pub(crate) fn seal_store_secret(
        &self,
        account: &AccountId,
        store_id: &str,
        secret: &str,
    ) -> Result<Vec<u8>, CryptoError> {
        self.host.vault.seal_access_key(account.as_str(), store_id, secret.as_bytes())
    }

    /// Tests the settings of a store before they are saved. A proxy behind a VPC endpoint service is tested when the
    /// store is connected.
    pub(crate) async fn check_settings(
        &self,
        call: &Call,
        operation: &'static str,
        record: &KeyStoreRecord,
    ) -> Result<(), KmsError> {
        if record.proxy.as_ref().is_some_and(|proxy| !proxy.vpc_service.is_empty()) {
            return Ok(());
        }

        let store = record.to_key_store(&call.caller.account);
        let request = StoreRequest { store: &store, call, operation, key: None };
        self.stores.check(&request).await.map_err(StoreFailure::into_settings_error)
    }
}

/// The account's key store with this id.
pub(crate) fn find(view: &dyn View, account: &AccountId, store_id: &str) -> Result<KeyStoreRecord, KmsError> {
    tables::key_store(view, account, store_id).ok_or_else(|| KmsError::KeyStoreNotFound { store: store_id.to_owned() })
}

/// Rejects a store whose name, proxy or module another store of the account uses.
pub(crate) fn check_unique(view: &dyn View, account: &AccountId, store: &KeyStoreRecord) -> Result<(), KmsError> {
    for other in tables::key_stores(view, account).iter().filter(|other| other.store_id != store.store_id) {
        if other.name == store.name {
            return Err(KmsError::KeyStoreNameInUse);
        }
        if let (Some(own), Some(other)) = (&store.module, &other.module)
            && own.cluster_id == other.cluster_id
        {
            return Err(KmsError::ModuleInUse);
        }
        if let (Some(own), Some(other)) = (&store.proxy, &other.proxy) {
            check_proxies(own, other)?;
        }
    }
    Ok(())
}

/// Public proxies may share an endpoint, but not a path. A private proxy shares neither its endpoint nor its service.
fn check_proxies(own: &ExternalProxy, other: &ExternalProxy) -> Result<(), KmsError> {
    let same_endpoint = own.endpoint == other.endpoint;
    if same_endpoint && own.path == other.path {
        return Err(KmsError::ProxyUriInUse);
    }
    if !own.vpc_service.is_empty() && own.vpc_service == other.vpc_service {
        return Err(KmsError::VpcServiceInUse);
    }
    if same_endpoint && !(own.vpc_service.is_empty() && other.vpc_service.is_empty()) {
        return Err(KmsError::ProxyEndpointInUse);
    }
    Ok(())
}

/// Rejects a proxy without TLS. Development clusters allow one.
pub(crate) fn check_endpoint(view: &dyn View, endpoint: &str) -> Result<(), KmsError> {
    if endpoint.starts_with("https://") || cluster::is_dev(view) {
        return Ok(());
    }
    Err(invalid(format!(
        "1 validation error detected: Value '{endpoint}' at 'xksProxyUriEndpoint' failed to satisfy constraint: Member must \
         satisfy regular expression pattern: ^https://[a-zA-Z0-9.-]+$"
    )))
}

/// A ValidationException.
pub(crate) fn invalid(message: impl Into<String>) -> KmsError {
    KmsError::Validation { message: message.into() }
}

/// The rows of key stores, which hold sealed secrets.
pub(crate) fn sealed_rows() -> SealedRows {
    let epochs = |row: &[u8]| crypto::record_epoch(&decode(row).secret).into_iter().collect();
    SealedRows { prefix: Key::cluster(Table::KmsKeyStores), epochs }
}

/// The sealed secret in a row of [`sealed_rows`].
pub(crate) fn sealed_records(_region: &Region, key: &[u8], row: &[u8]) -> Vec<(RecordOwner, Vec<u8>)> {
    let record = decode(row);
    // The secret is sealed like that of an access key, with the store's id as its id.
    let owner = RecordOwner::AccessKey { account: tables::account_of_store_row(key), access_key_id: record.store_id };
    vec![(owner, record.secret)]
}

fn decode(row: &[u8]) -> KeyStoreRecord {
    KeyStoreRecord::decode(row).expect("a row of key stores is a key store")
}
