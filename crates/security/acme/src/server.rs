//! The ACME server: routes a request by its URL, verifies its signature, and responds.

use crate::backend::AuthorizationChange;
use crate::jws::Jws;
use crate::message::Urls;
use crate::{
    Account, AccountKey, Backend, Endpoint, Kind, Order, Problem, RequestId, account, certificate, challenge,
    key_change, order, renewal,
};
use serde_json::{Value, json};
use std::sync::Arc;

/// The method of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs)]
pub enum Method {
    Get,
    Head,
    Post,
}

/// A request as it came over HTTP.
#[derive(Debug, Clone, Copy)]
pub struct Request<'a> {
    /// Its method.
    pub method: Method,
    /// The base URL of all endpoints, as the client wrote it, such as `https://localhost:8443/acme`.
    pub base: &'a str,
    /// The rest of the URL, from the endpoint's id on.
    pub path: &'a str,
    /// The header `Content-Type`.
    pub content_type: &'a str,
    /// The body.
    pub body: &'a [u8],
}

/// An HTTP response. No response may be cached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reply {
    /// The status.
    pub status: u16,
    /// Empty without a body.
    pub content_type: &'static str,
    /// Further headers, their names in lower case.
    pub headers: Vec<(&'static str, String)>,
    /// The body.
    pub body: Vec<u8>,
    /// The error, if it is one.
    pub problem: Option<Problem>,
}

impl Reply {
    pub(crate) fn of(status: u16, content_type: &'static str, body: Vec<u8>) -> Self {
        Self { status, content_type, headers: Vec::new(), body, problem: None }
    }

    pub(crate) fn json(status: u16, value: &Value) -> Self {
        Self::of(status, "application/json", value.to_string().into_bytes())
    }

    /// An error.
    pub fn of_problem(problem: Problem) -> Self {
        let body = problem.to_json().to_string().into_bytes();
        Self { problem: Some(problem.clone()), ..Self::of(problem.status(), "application/problem+json", body) }
    }

    pub(crate) fn with(mut self, name: &'static str, value: String) -> Self {
        self.headers.push((name, value));
        self
    }
}

/// A signed request whose URL and nonce are valid. Its signature has yet to be verified, usually by [`Self::account`].
pub(crate) struct SignedRequest<'a> {
    pub backend: &'a dyn Backend,
    pub endpoint: Endpoint,
    pub urls: Urls,
    pub jws: Jws,
    pub request: RequestId,
}

/// The ACME servers of a node.
pub struct Server {
    backend: Arc<dyn Backend>,
}

impl Server {
    /// Serves the endpoints of `backend`.
    pub fn new(backend: Arc<dyn Backend>) -> Self {
        Self { backend }
    }

    /// Handles a request.
    pub async fn respond(&self, request: &Request<'_>) -> Reply {
        let (id, path) = request.path.split_once('/').unwrap_or((request.path, ""));
        let urls = Urls { endpoint: [request.base, id].join("/") };
        let response = match self.route(request, id, &urls, path).await {
            Ok(response) => response,
            Err(problem) => Reply::of_problem(problem),
        };

        let wants_nonce = request.method == Method::Post || path == "new-nonce";
        let response = match self.backend.new_nonce() {
            Ok(nonce) if wants_nonce => response.with("replay-nonce", nonce),
            Err(problem) if path == "new-nonce" => Reply::of_problem(problem),
            _ => response,
        };
        response.with("link", format!("<{}>;rel=\"index\"", urls.of("directory")))
    }

    /// Routes a request to the endpoint `id`. `path` is the rest of its URL.
    async fn route(&self, request: &Request<'_>, id: &str, urls: &Urls, path: &str) -> Result<Reply, Problem> {
        let backend = &*self.backend;
        let endpoint = backend.endpoint(id).await?.ok_or_else(Problem::not_found)?;
        if request.method == Method::Post {
            let signed = SignedRequest::read(backend, endpoint, urls.clone(), request, path)?;
            return signed.respond(path).await;
        }

        if let Some(certificate_id) = path.strip_prefix("renewal-info/") {
            return renewal::show(backend, &endpoint, certificate_id).await;
        }
        match path {
            "directory" => Ok(Reply::json(200, &directory(urls))),
            "new-nonce" => {
                let status = if request.method == Method::Head { 200 } else { 204 };
                Ok(Reply::of(status, "", Vec::new()))
            }
            _ => Err(Problem::new(Kind::NoGet, "Clients send POST to this URL.")),
        }
    }
}

/// The entry point of clients (RFC 8555, section 7.1.1).
fn directory(urls: &Urls) -> Value {
    json!({
        "newNonce": urls.of("new-nonce"),
        "newAccount": urls.of("new-account"),
        "newOrder": urls.of("new-order"),
        "revokeCert": urls.of("revoke-certificate"),
        "keyChange": urls.of("key-change"),
        "renewalInfo": urls.of("renewal-info"),
        "meta": { "externalAccountRequired": true },
    })
}

impl<'a> SignedRequest<'a> {
    /// Parses a signed request, and checks its URL and nonce. Does not verify the signature.
    fn read(
        backend: &'a dyn Backend,
        endpoint: Endpoint,
        urls: Urls,
        request: &Request<'_>,
        path: &str,
    ) -> Result<Self, Problem> {
        if request.content_type != "application/jose+json" {
            let detail = "The content type of a signed request is application/jose+json.";
            return Err(Problem::new(Kind::NotSigned, detail));
        }

        let jws = Jws::parse(request.body)?;
        if jws.header.url != urls.of(path) {
            return Err(Problem::new(Kind::Unauthorized, "The request was signed for another URL."));
        }

        backend.check_nonce(jws.header.nonce.as_deref().unwrap_or_default())?;
        let request = jws.request_id();
        Ok(Self { backend, endpoint, urls, jws, request })
    }

    async fn respond(&self, path: &str) -> Result<Reply, Problem> {
        // These two can be signed by a key without an account, so they verify the signature themselves.
        match path {
            "new-account" => return account::register(self).await,
            "revoke-certificate" => return certificate::revoke(self).await,
            _ => {}
        }

        let account = self.account().await?;
        let parts: Vec<&str> = path.split('/').collect();
        match parts[..] {
            ["new-order"] => order::create(self, &account).await,
            ["key-change"] => key_change::run(self, account).await,
            ["account", id] if id == account.account_id => account::update(self, account).await,
            // In all paths below, the second segment is the id of the owning account.
            [_, id, ..] if id != account.account_id => {
                Err(Problem::new(Kind::Unauthorized, "The resource belongs to another account."))
            }
            ["order", _, id] => order::show(self, &account, id).await,
            ["finalize", _, id] => order::finalize(self, &account, id).await,
            ["certificate", _, id] => order::certificate(self, &account, id).await,
            ["authorization", _, id, index] => challenge::authorization(self, &account, id, index).await,
            ["challenge", _, id, index, kind] => challenge::challenge(self, &account, id, index, kind).await,
            _ => Err(Problem::not_found()),
        }
    }

    /// Verifies the signature, and returns the account that made it. The account's URL may name any node of the
    /// cluster.
    pub async fn account(&self) -> Result<Account, Problem> {
        let kid = self.jws.header.kid.as_deref().filter(|_| self.jws.header.jwk.is_none());
        let kid =
            kid.ok_or_else(|| Problem::malformed("The protected header needs the field kid, and no field jwk."))?;

        let id = kid.rsplit_once(&format!("/{}/account/", self.endpoint.id)).map(|(_, id)| id);
        let unknown = || Problem::new(Kind::AccountDoesNotExist, "There is no such account.");
        let account = self.backend.account(&self.endpoint, id.ok_or_else(unknown)?).await?.ok_or_else(unknown)?;

        self.jws.verify(&AccountKey::stored(&account.key))?;
        account::check_valid(&account)?;
        Ok(account)
    }

    /// An order of the account.
    pub async fn order(&self, account: &Account, id: &str) -> Result<Order, Problem> {
        self.backend.order(&self.endpoint, &account.account_id, id).await?.ok_or_else(Problem::not_found)
    }

    pub async fn change_authorization(
        &self,
        order: &Order,
        index: usize,
        change: AuthorizationChange,
    ) -> Result<Order, Problem> {
        self.backend.change_authorization(&self.endpoint, self.request, order, index, change).await
    }
}
