//! The backend of an ACME server: its stored records, and the authority that issues its certificates.

use crate::{Account, AccountKey, ChallengeKind, Identifier, Order, Problem, SigningRequest};
use async_trait::async_trait;
use crypto::Secret;

/// Names a request, so that its change takes place once. Only a replay of the request has the same one.
pub type RequestId = [u8; 16];

/// An ACME server of a customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Endpoint {
    /// The id in its URLs.
    pub id: String,
    /// The AWS account that it belongs to.
    pub owner: String,
    /// Whether new accounts need a contact.
    pub needs_contact: bool,
}

/// An external account binding that is valid.
#[derive(Debug)]
pub struct Binding {
    /// Its id.
    pub id: String,
    /// The role with the permissions of its accounts.
    pub role_arn: String,
    /// The MAC key of its clients.
    pub mac_key: Secret,
}

/// A change of an account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AccountChange {
    /// It has these contacts.
    Contacts(Vec<String>),
    /// It ends.
    Deactivate,
    /// It has a new key.
    Key(AccountKey),
}

/// A client's change of an authorization.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AuthorizationChange {
    /// The client has responded to this challenge, which is checked from now on.
    Check(ChallengeKind),
    /// It gives the authorization up.
    Deactivate,
}

/// Keeps accounts and orders, and issues certificates. Every method sees all changes that were acknowledged before it began.
#[async_trait]
pub trait Backend: Send + Sync + 'static {
    /// The time, in milliseconds since the Unix epoch.
    fn now(&self) -> u64;

    /// A nonce that every node accepts for some minutes.
    ///
    /// # Errors
    /// [`crate::Kind::Unavailable`]
    fn new_nonce(&self) -> Result<String, Problem>;

    /// Verifies a nonce.
    ///
    /// # Errors
    /// [`crate::Kind::BadNonce`]
    fn check_nonce(&self, nonce: &str) -> Result<(), Problem>;

    /// The endpoint; `None` if there is none that serves.
    async fn endpoint(&self, id: &str) -> Result<Option<Endpoint>, Problem>;

    /// The binding of this id, if it can be used.
    async fn binding(&self, endpoint: &Endpoint, id: &str) -> Result<Option<Binding>, Problem>;

    /// The account of this id.
    async fn account(&self, endpoint: &Endpoint, id: &str) -> Result<Option<Account>, Problem>;

    /// The account with this key.
    async fn account_of_key(&self, endpoint: &Endpoint, key: &AccountKey) -> Result<Option<Account>, Problem>;

    /// Adds an account. Returns the existing one if its key has an account.
    async fn register(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        binding: &Binding,
        key: &AccountKey,
        contacts: Vec<String>,
    ) -> Result<Account, Problem>;

    /// Changes an account.
    async fn change_account(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        id: &str,
        change: AccountChange,
    ) -> Result<Account, Problem>;

    /// An order of the account.
    async fn order(&self, endpoint: &Endpoint, account: &str, id: &str) -> Result<Option<Order>, Problem>;

    /// The order of a certificate, by the certificate's identifier.
    async fn order_of_certificate(&self, endpoint: &Endpoint, id: &str) -> Result<Option<Order>, Problem>;

    /// Adds an order. Names that the endpoint is approved for need no challenge.
    async fn create_order(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        account: &Account,
        names: Vec<Identifier>,
        replaces: Option<String>,
    ) -> Result<Order, Problem>;

    /// Changes the authorization at `index` of an order.
    async fn change_authorization(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        order: &Order,
        index: usize,
        change: AuthorizationChange,
    ) -> Result<Order, Problem>;

    /// Issues the certificate of an order that is ready.
    async fn issue(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        account: &Account,
        order: &Order,
        csr: &SigningRequest,
    ) -> Result<Order, Problem>;

    /// Revokes the certificate of an order.
    async fn revoke(&self, endpoint: &Endpoint, request: RequestId, order: &Order, reason: u32) -> Result<(), Problem>;
}
