//! The backend of the cluster's ACME servers: the records of the endpoints, and their private CAs.

use crate::Acm;
use crate::acme::due_jobs::order_due_at;
use crate::acme::issue::problem;
use crate::acme::limits::NONCE_MILLIS;
use crate::acme::tables::{self, Name};
use crate::acme::{AcmeError, allowed_names, new_record};
use crate::tables::state::acme_record::Content;
use crate::tables::state::{AcmeKind, AcmePlace, AcmeRecord, AcmeRecordReply, PutAcmeRecordCommand};
use acme::{
    Account, AccountChange, AccountKey, AccountStatus, AuthorizationChange, AuthorizationStatus, Backend, Binding,
    Endpoint, FORMAT, Identifier, Kind, ORDER_MILLIS, Order, Problem, RequestId, SigningRequest,
};
use async_trait::async_trait;
use operation::{Fault, ServiceError as _};
use state_machine::{AccessVersion, Clock, ProposeError, Timestamp, View, access_version, cluster};
use std::sync::Arc;

/// The scope of nonces among the tokens of the vault.
const NONCE_SCOPE: [&str; 2] = ["acm", "acme-nonce"];
/// Maximum number of attempts for one change. Then the client has to retry.
const ATTEMPTS_MAX: u8 = 4;

/// The records of [`Acm`] for the ACME servers of a node.
pub struct AcmeBackend {
    acm: Arc<Acm>,
    clock: Arc<dyn Clock>,
}

fn unavailable(_: impl std::fmt::Debug) -> Problem {
    Problem::new(Kind::Unavailable, "The service is temporarily unavailable. Try again.")
}

/// Rejects a request to an endpoint of a suspended account.
fn check_active(view: &dyn View, owner: &str) -> Result<(), Problem> {
    access::check_active(view, owner).map_err(|denied| Problem::new(Kind::Unauthorized, denied.to_string()))
}

fn rejected(error: AcmeError) -> Problem {
    match &error {
        AcmeError::Quota { .. } => Problem::new(Kind::RateLimited, error.to_string()),
        AcmeError::NotFound { .. } => Problem::new(Kind::NotFound, "There is no such resource."),
        AcmeError::Taken { .. } => Problem::new(Kind::Malformed, error.to_string()),
        _ => unavailable(error),
    }
}

impl AcmeBackend {
    /// Serves the endpoints of `acm`.
    pub fn new(acm: Arc<Acm>, clock: Arc<dyn Clock>) -> Self {
        Self { acm, clock }
    }

    async fn read(&self) -> Result<Box<dyn View + '_>, Problem> {
        self.acm.host.read().await.map_err(unavailable)
    }

    async fn record(&self, place: &AcmePlace) -> Result<Option<Content>, Problem> {
        Ok(tables::record(&*self.read().await?, place).and_then(|record| record.content))
    }

    /// Writes the record that `decide` makes of the present one, and retries after a concurrent change.
    /// `step` gives each change of one request its own proposal id, so that the log does not take it for a retry.
    async fn put(
        &self,
        request: RequestId,
        step: u8,
        place: &AcmePlace,
        decide: impl Fn(&dyn View, Option<AcmeRecord>) -> Result<AcmeRecord, Problem> + Send + Sync,
    ) -> Result<AcmeRecord, Problem> {
        let mut id = state_machine::RequestId(request);
        id.0[15] ^= step;

        for _ in 0..ATTEMPTS_MAX {
            let (access, command) = {
                let view = self.read().await?;
                let previous = tables::record(&*view, place);
                let revision = previous.as_ref().map_or(0, |previous| previous.revision) + 1;
                let record = AcmeRecord { revision, ..decide(&*view, previous)? };
                // The outcome counts for the owner of the endpoint.
                let account = place.account();
                check_active(&*view, account.as_str())?;
                let access = vec![AccessVersion { version: access_version::read(&*view, &account), account }];
                (access, PutAcmeRecordCommand { place: Some(place.clone()), record: Some(record) })
            };

            match state_machine::propose(&*self.acm.host.replica, id, access, command).await {
                Ok(Ok(AcmeRecordReply { record, .. })) => return Ok(record.expect("a reply has its record")),
                Ok(Err(refusal)) if !refusal.starts_over => return Err(rejected(AcmeError::of_refusal(&refusal))),
                Ok(Err(_)) | Err(ProposeError::Reauthorize) => {}
                Err(cause @ ProposeError::StorageQuota) => {
                    return Err(Problem::new(Kind::RateLimited, cause.to_string()));
                }
                Err(cause) => return Err(unavailable(cause)),
            }
        }
        Err(unavailable(()))
    }

    async fn put_order(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        step: u8,
        order: &Order,
        change: impl Fn(&mut Order) + Send + Sync,
    ) -> Result<Order, Problem> {
        let place = AcmePlace::order(&endpoint.owner, &endpoint.id, &order.account_id, &order.order_id);
        let now = self.now();
        let decide = |_: &dyn View, previous: Option<AcmeRecord>| {
            let mut record = previous.ok_or_else(|| Problem::new(Kind::NotFound, "The order is gone."))?;
            if let Some(Content::Order(order)) = &mut record.content {
                change(order);
                record.due_at = order_due_at(order, now);
            }
            Ok(record)
        };

        order_of(self.put(request, step, &place, decide).await?)
    }
}

fn order_of(record: AcmeRecord) -> Result<Order, Problem> {
    match record.content {
        Some(Content::Order(order)) => Ok(order),
        _ => Err(Problem::new(Kind::ServerInternal, "The order cannot be read.")),
    }
}

fn account_of(record: AcmeRecord) -> Result<Account, Problem> {
    match record.content {
        Some(Content::Account(account)) => Ok(account),
        _ => Err(Problem::new(Kind::ServerInternal, "The account cannot be read.")),
    }
}

fn account_place(endpoint: &Endpoint, id: &str) -> AcmePlace {
    AcmePlace::within(&endpoint.owner, &endpoint.id, AcmeKind::Account, id)
}

#[async_trait]
impl Backend for AcmeBackend {
    fn now(&self) -> u64 {
        cluster::time(&*self.acm.host.replica.local(), self.clock.now()).as_millis()
    }

    fn new_nonce(&self) -> Result<String, Problem> {
        let now = self.clock.now().as_millis().to_be_bytes();
        self.acm.host.vault.seal_token(&NONCE_SCOPE, &now).map_err(unavailable)
    }

    fn check_nonce(&self, nonce: &str) -> Result<(), Problem> {
        let bad = || Problem::new(Kind::BadNonce, "The nonce is too old, or not one of this server.");
        let plaintext = self.acm.host.vault.open_token(&NONCE_SCOPE, nonce).map_err(|_| bad())?;
        let created_at = u64::from_be_bytes(plaintext.try_into().map_err(|_| bad())?);
        let age = self.clock.now().as_millis().saturating_sub(created_at);
        if age > NONCE_MILLIS {
            return Err(bad());
        }
        // A used nonce passes: the log deduplicates a replayed request by its id.
        Ok(())
    }

    async fn endpoint(&self, id: &str) -> Result<Option<Endpoint>, Problem> {
        let view = self.read().await?;
        let Some(owner) = tables::owner(&*view, id) else { return Ok(None) };
        check_active(&*view, &owner)?;
        let record = tables::record(&*view, &AcmePlace::endpoint(&owner, id));
        Ok(record.and_then(|record| match record.content {
            Some(Content::Endpoint(endpoint)) => {
                Some(Endpoint { id: id.to_owned(), owner, needs_contact: endpoint.needs_contact })
            }
            _ => None,
        }))
    }

    async fn binding(&self, endpoint: &Endpoint, id: &str) -> Result<Option<Binding>, Problem> {
        let place = AcmePlace::within(&endpoint.owner, &endpoint.id, AcmeKind::Binding, id);
        let Some(Content::Binding(binding)) = self.record(&place).await? else { return Ok(None) };
        let is_expired = binding.expires_at != 0 && self.now() >= binding.expires_at;
        if binding.revoked_at != 0 || is_expired {
            return Ok(None);
        }

        let mac_key = self.acm.host.vault.open_access_key(&binding.mac_key, &endpoint.owner, id);
        Ok(Some(Binding { id: id.to_owned(), role_arn: binding.role_arn, mac_key: mac_key.map_err(unavailable)? }))
    }

    async fn account(&self, endpoint: &Endpoint, id: &str) -> Result<Option<Account>, Problem> {
        Ok(self.record(&account_place(endpoint, id)).await?.and_then(|content| match content {
            Content::Account(account) => Some(account),
            _ => None,
        }))
    }

    async fn account_of_key(&self, endpoint: &Endpoint, key: &AccountKey) -> Result<Option<Account>, Problem> {
        let name = Name::AccountKey(key.thumbprint());
        // A lookup by name uses only the endpoint of the place, so its id is empty.
        let id = tables::id_by_name(&*self.read().await?, &account_place(endpoint, ""), &name);
        match id {
            Some(id) => self.account(endpoint, &id).await,
            None => Ok(None),
        }
    }

    async fn register(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        binding: &Binding,
        key: &AccountKey,
        contacts: Vec<String>,
    ) -> Result<Account, Problem> {
        let account = Account {
            format: FORMAT,
            account_id: operation::random_uuid().to_string(),
            key: key.canonical(),
            contacts,
            binding_id: binding.id.clone(),
            role_arn: binding.role_arn.clone(),
            created_at: self.now(),
            ..Account::default()
        };
        let place = account_place(endpoint, &account.account_id);
        let record = new_record(Content::Account(account), Vec::new(), None, &());
        let record = self.put(request, 0, &place, |_, _| Ok(record.clone())).await?;

        let place = AcmePlace::within(&endpoint.owner, &endpoint.id, AcmeKind::Binding, &binding.id);
        let now = self.now();
        let use_binding = |_: &dyn View, previous: Option<AcmeRecord>| {
            let mut record = previous.ok_or_else(|| Problem::new(Kind::Unauthorized, "The binding was deleted."))?;
            if let Some(Content::Binding(binding)) = &mut record.content {
                binding.last_used_at = now;
            }
            Ok(record)
        };
        self.put(request, 1, &place, use_binding).await?;
        account_of(record)
    }

    async fn change_account(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        id: &str,
        change: AccountChange,
    ) -> Result<Account, Problem> {
        let decide = |_: &dyn View, previous: Option<AcmeRecord>| {
            let mut record = previous.ok_or_else(|| Problem::new(Kind::AccountDoesNotExist, "The account is gone."))?;
            if let Some(Content::Account(account)) = &mut record.content {
                match &change {
                    AccountChange::Contacts(contacts) => account.contacts = contacts.clone(),
                    AccountChange::Deactivate => account.set_status(AccountStatus::Deactivated),
                    AccountChange::Key(key) => account.key = key.canonical(),
                }
            }
            Ok(record)
        };
        account_of(self.put(request, 0, &account_place(endpoint, id), decide).await?)
    }

    async fn order(&self, endpoint: &Endpoint, account: &str, id: &str) -> Result<Option<Order>, Problem> {
        let place = AcmePlace::order(&endpoint.owner, &endpoint.id, account, id);
        Ok(self.record(&place).await?.and_then(|content| match content {
            Content::Order(order) => Some(order),
            _ => None,
        }))
    }

    async fn order_of_certificate(&self, endpoint: &Endpoint, id: &str) -> Result<Option<Order>, Problem> {
        let name = Name::Certificate(id.to_owned());
        let record_id = tables::id_by_name(&*self.read().await?, &account_place(endpoint, ""), &name);
        // The id of an order's record is `<account id>/<order id>`.
        match record_id.as_deref().and_then(|record_id| record_id.split_once('/')) {
            Some((account, order)) => self.order(endpoint, account, order).await,
            None => Ok(None),
        }
    }

    async fn create_order(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        account: &Account,
        names: Vec<Identifier>,
        replaces: Option<String>,
    ) -> Result<Order, Problem> {
        let id = operation::random_uuid().to_string();
        let now = self.now();
        let place = AcmePlace::order(&endpoint.owner, &endpoint.id, &account.account_id, &id);
        let decide = |view: &dyn View, _: Option<AcmeRecord>| {
            let order = Order {
                format: FORMAT,
                order_id: id.clone(),
                account_id: account.account_id.clone(),
                created_at: now,
                expires_at: now + ORDER_MILLIS,
                authorizations: allowed_names::authorize(view, endpoint, names.clone(), generate_token)?,
                replaces: replaces.clone().unwrap_or_default(),
                ..Order::default()
            };
            let due_at = order_due_at(&order, now);
            Ok(AcmeRecord { due_at, ..new_record(Content::Order(order), Vec::new(), None, &()) })
        };
        order_of(self.put(request, 0, &place, decide).await?)
    }

    async fn change_authorization(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        order: &Order,
        place: usize,
        change: AuthorizationChange,
    ) -> Result<Order, Problem> {
        let change = |order: &mut Order| {
            let authorization = &mut order.authorizations[place];
            match change {
                AuthorizationChange::Deactivate => authorization.set_status(AuthorizationStatus::Deactivated),
                AuthorizationChange::Check(kind) if authorization.status() == AuthorizationStatus::Pending => {
                    authorization.challenge = kind.name().to_owned();
                    authorization.set_status(AuthorizationStatus::Processing);
                }
                AuthorizationChange::Check(_) => {}
            }
        };
        self.put_order(endpoint, request, 0, order, change).await
    }

    async fn issue(
        &self,
        endpoint: &Endpoint,
        request: RequestId,
        account: &Account,
        order: &Order,
        csr: &SigningRequest,
    ) -> Result<Order, Problem> {
        let now = Timestamp::from_millis(self.now());
        let (call, authority) = {
            let view = self.read().await?;
            let settings = self.acm.settings(&*view, endpoint)?;
            let algorithm = settings.check_key(csr)?;
            // The domain validations may have been deleted since the order was made.
            let to_identifier = |authorization: &acme::Authorization| Identifier {
                name: authorization.name.clone(),
                wildcard: authorization.wildcard,
            };
            allowed_names::authorize(
                &*view,
                endpoint,
                order.authorizations.iter().map(to_identifier).collect(),
                String::new,
            )?;
            let call = self.acm.role_call(&*view, endpoint, account, request, now)?;
            self.acm.check_may_issue(&*view, &call, order, algorithm, &settings.certificate_tags)?;
            (call, settings.authority)
        };

        let issued = self.acm.issue_for(&call, &authority, order, csr).await;
        self.acm.measure_issuance(&call, endpoint, issued.is_ok());
        let issued = issued.map_err(|fault: Fault| problem(&fault))?;

        let change = |order: &mut Order| {
            order.certificate = issued.chain.clone();
            order.certificate_id = issued.certificate_id.clone();
            order.issuer = authority.clone();
        };
        self.put_order(endpoint, request, 1, order, change).await
    }

    async fn revoke(&self, endpoint: &Endpoint, request: RequestId, order: &Order, reason: u32) -> Result<(), Problem> {
        let now = Timestamp::from_millis(self.now());
        let gone = || Problem::new(Kind::Unauthorized, "The account of this certificate is gone.");
        let account = self.account(endpoint, &order.account_id).await?.ok_or_else(gone)?;
        let (call, authority) = {
            let view = self.read().await?;
            let call = self.acm.role_call(&*view, endpoint, &account, request, now)?;
            self.acm.check_may_revoke(&*view, &call, order)?;
            // The endpoint may have another authority by now.
            let authority = if order.issuer.is_empty() {
                self.acm.settings(&*view, endpoint)?.authority
            } else {
                order.issuer.clone()
            };
            (call, authority)
        };

        // It may already be revoked, by the authority's owner or by an earlier request whose response was lost.
        let revoked = match self.acm.revoke_for(&call, &authority, order, reason).await.map_err(|fault| problem(&fault))
        {
            Err(problem) if problem.kind != Kind::AlreadyRevoked => return Err(problem),
            revoked => revoked,
        };

        // Record the revocation in both cases. The client still gets `AlreadyRevoked` afterwards.
        let change = |order: &mut Order| {
            order.revoked_at = now.as_millis();
            order.revocation_reason = reason;
        };
        self.put_order(endpoint, request, 1, order, change).await?;
        revoked
    }
}

/// The token of an authorization: 128 random bits (RFC 8555, section 8).
fn generate_token() -> String {
    crypto::random_bytes::<16>().map(|byte| format!("{byte:02x}")).concat()
}
