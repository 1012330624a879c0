//! A backend that keeps everything in memory and issues from a certificate authority of its own.

use crate::backend::{AccountChange, AuthorizationChange};
use crate::{
    Account, AccountKey, AccountStatus, Authorization, AuthorizationStatus, Backend, Binding, CertificateId, Endpoint,
    FORMAT, Identifier, Kind, ORDER_MILLIS, Order, OrderError, Problem, RequestId, SigningRequest, certificate,
};
use async_trait::async_trait;
use crypto::Secret;
use rcgen::{CertificateParams, CertificateSigningRequestParams, Issuer, KeyPair};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};

/// The key id of the only external account binding.
pub(super) const BINDING_ID: &str = "binding-1";
pub(super) const BINDING_MAC_KEY: &[u8] = b"a key of the endpoint";
/// 2026-01-01.
pub(super) const NOW: u64 = 1_767_225_600_000;

#[derive(Default)]
pub(super) struct State {
    pub accounts: BTreeMap<String, Account>,
    pub orders: BTreeMap<String, Order>,
    // Issued and not used yet.
    nonces: BTreeSet<u64>,
    // The counter for nonces and ids.
    last_id: u64,
}

pub(super) struct Memory {
    state: Mutex<State>,
    issuer: Issuer<'static, KeyPair>,
    // The CA's certificate in PEM.
    authority: String,
}

impl Memory {
    pub fn new() -> Self {
        let key = KeyPair::generate().expect("a key");
        let params = CertificateParams::new([]).expect("no names");
        let authority = params.self_signed(&key).expect("signed").pem();
        Self { state: Mutex::default(), issuer: Issuer::new(params, key), authority }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no test panics inside")
    }

    fn next_id(&self) -> u64 {
        let mut state = self.state();
        state.last_id += 1;
        state.last_id
    }

    /// Completes every challenge that is being checked: as invalid with `error`, or as valid with `None`.
    pub fn check(&self, error: Option<OrderError>) {
        for order in self.state().orders.values_mut() {
            for authorization in &mut order.authorizations {
                if authorization.status() == AuthorizationStatus::Processing {
                    let status =
                        if error.is_none() { AuthorizationStatus::Valid } else { AuthorizationStatus::Invalid };
                    authorization.set_status(status);
                    authorization.error = error.clone();
                }
            }
        }
    }
}

#[async_trait]
impl Backend for Memory {
    fn now(&self) -> u64 {
        NOW
    }

    fn new_nonce(&self) -> Result<String, Problem> {
        let nonce = self.next_id();
        self.state().nonces.insert(nonce);
        Ok(nonce.to_string())
    }

    fn check_nonce(&self, nonce: &str) -> Result<(), Problem> {
        let is_fresh = nonce.parse().is_ok_and(|nonce: u64| self.state().nonces.remove(&nonce));
        if is_fresh { Ok(()) } else { Err(Problem::new(Kind::BadNonce, "used")) }
    }

    async fn endpoint(&self, id: &str) -> Result<Option<Endpoint>, Problem> {
        let endpoint = Endpoint { id: id.to_owned(), owner: "111122223333".to_owned(), needs_contact: id == "strict" };
        Ok(["e1", "strict"].contains(&id).then_some(endpoint))
    }

    async fn binding(&self, _: &Endpoint, id: &str) -> Result<Option<Binding>, Problem> {
        let binding =
            || Binding { id: id.to_owned(), role_arn: String::new(), mac_key: Secret::new(BINDING_MAC_KEY.to_vec()) };
        Ok((id == BINDING_ID).then(binding))
    }

    async fn account(&self, _: &Endpoint, id: &str) -> Result<Option<Account>, Problem> {
        Ok(self.state().accounts.get(id).cloned())
    }

    async fn account_of_key(&self, _: &Endpoint, key: &AccountKey) -> Result<Option<Account>, Problem> {
        Ok(self.state().accounts.values().find(|account| account.key == key.canonical()).cloned())
    }

    async fn register(
        &self,
        _: &Endpoint,
        _: RequestId,
        binding: &Binding,
        key: &AccountKey,
        contacts: Vec<String>,
    ) -> Result<Account, Problem> {
        let account = Account {
            format: FORMAT,
            account_id: format!("a{}", self.next_id()),
            key: key.canonical(),
            contacts,
            binding_id: binding.id.clone(),
            ..Account::default()
        };
        self.state().accounts.insert(account.account_id.clone(), account.clone());
        Ok(account)
    }

    async fn change_account(
        &self,
        _: &Endpoint,
        _: RequestId,
        id: &str,
        change: AccountChange,
    ) -> Result<Account, Problem> {
        let mut state = self.state();
        let account = state.accounts.get_mut(id).expect("an account");
        match change {
            AccountChange::Contacts(contacts) => account.contacts = contacts,
            AccountChange::Deactivate => account.set_status(AccountStatus::Deactivated),
            AccountChange::Key(key) => account.key = key.canonical(),
        }
        Ok(account.clone())
    }

    async fn order(&self, _: &Endpoint, account: &str, id: &str) -> Result<Option<Order>, Problem> {
        Ok(self.state().orders.get(id).filter(|order| order.account_id == account).cloned())
    }

    async fn order_of_certificate(&self, _: &Endpoint, id: &str) -> Result<Option<Order>, Problem> {
        Ok(self.state().orders.values().find(|order| order.certificate_id == id).cloned())
    }

    async fn create_order(
        &self,
        _: &Endpoint,
        _: RequestId,
        account: &Account,
        names: Vec<Identifier>,
        replaces: Option<String>,
    ) -> Result<Order, Problem> {
        let authorization = |Identifier { name, wildcard }| {
            // Stands for a domain that was validated in advance, whose names need no challenge.
            let is_approved = name.ends_with("approved.example");
            let status = if is_approved { AuthorizationStatus::Valid } else { AuthorizationStatus::Pending };
            Authorization {
                name,
                wildcard,
                token: "token".to_owned(),
                status: status.into(),
                ..Authorization::default()
            }
        };
        let order = Order {
            format: FORMAT,
            order_id: format!("o{}", self.next_id()),
            account_id: account.account_id.clone(),
            created_at: NOW,
            expires_at: NOW + ORDER_MILLIS,
            authorizations: names.into_iter().map(authorization).collect(),
            replaces: replaces.unwrap_or_default(),
            ..Order::default()
        };
        self.state().orders.insert(order.order_id.clone(), order.clone());
        Ok(order)
    }

    async fn change_authorization(
        &self,
        _: &Endpoint,
        _: RequestId,
        order: &Order,
        index: usize,
        change: AuthorizationChange,
    ) -> Result<Order, Problem> {
        let mut state = self.state();
        let order = state.orders.get_mut(&order.order_id).expect("an order");
        match change {
            AuthorizationChange::Check(kind) => {
                order.authorizations[index].challenge = kind.name().to_owned();
                order.authorizations[index].set_status(AuthorizationStatus::Processing);
            }
            AuthorizationChange::Deactivate => {
                order.authorizations[index].set_status(AuthorizationStatus::Deactivated);
            }
        }
        Ok(order.clone())
    }

    async fn issue(
        &self,
        _: &Endpoint,
        _: RequestId,
        _: &Account,
        order: &Order,
        csr: &SigningRequest,
    ) -> Result<Order, Problem> {
        let mut request = CertificateSigningRequestParams::from_der(&csr.der().into()).expect("a signing request");
        request.params.use_authority_key_identifier_extension = true;
        let certificate = request.signed_by(&self.issuer).expect("issued").pem();
        let der = certificate::leaf(&certificate).expect("a certificate");
        let mut state = self.state();
        let order = state.orders.get_mut(&order.order_id).expect("an order");
        order.certificate_id = CertificateId::of(&der).expect("an identifier").as_str().to_owned();
        order.certificate = certificate + &self.authority;
        Ok(order.clone())
    }

    async fn revoke(&self, _: &Endpoint, _: RequestId, order: &Order, _: u32) -> Result<(), Problem> {
        self.state().orders.get_mut(&order.order_id).expect("an order").revoked_at = NOW;
        Ok(())
    }
}
