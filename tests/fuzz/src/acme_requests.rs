//! Requests of ACME clients. Every response is a success or a problem document that blames the client, and echoes no long value.

use acme::{
    Account, AccountChange, AccountKey, Authorization, AuthorizationChange, AuthorizationStatus, Backend, Binding,
    Endpoint, FORMAT, Identifier, Kind, Method, ORDER_MILLIS, Order, Problem, Request, RequestId, Server,
    SigningRequest,
};
use async_trait::async_trait;
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use crypto::{KeyPairSpec, Secret, certificate_request, generate_key_pair, hmac_sha256};
use futures::executor::block_on;
use serde_json::{Value, json};
use std::sync::{Arc, LazyLock};

pub(crate) const WORDS: &[&str] = &[
    "identifiers",
    "type",
    "dns",
    "value",
    "notBefore",
    "notAfter",
    "replaces",
    "csr",
    "status",
    "deactivated",
    "contact",
    "mailto:",
    "externalAccountBinding",
    "onlyReturnExisting",
    "certificate",
    "reason",
    "account",
    "oldKey",
    "protected",
    "payload",
    "signature",
    "alg",
    "ES256",
    "HS256",
    "kid",
    "jwk",
    "nonce",
    "url",
    "crit",
];

const BASE: &str = "https://ca.example/acme";
const MAC_KEY: &[u8] = b"a key of the endpoint";
/// 2026-01-01, in milliseconds since the epoch.
const NOW: u64 = 1_767_225_600_000;
/// Maximum length of a response to a short request. An order echoes its names, with a URL for each.
const RESPONSE_BYTES_MAX: usize = 4096;
/// The paths that an input's first byte selects, from `a` to `l`.
const PATHS: [&str; 12] = [
    "new-order",
    "account/a1",
    "order/a1/pending",
    "finalize/a1/ready",
    "finalize/a1/pending",
    "certificate/a1/ready",
    "authorization/a1/pending/0",
    "challenge/a1/pending/0/http-01",
    "key-change",
    "revoke-certificate",
    "new-account",
    "order/a2/x",
];

static KEY: LazyLock<EcdsaKeyPair> =
    LazyLock::new(|| EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).expect("a key"));
static SERVER: LazyLock<Server> = LazyLock::new(|| Server::new(Arc::new(FixedBackend)));

/// Signs a payload and sends it. The first byte selects the URL. A line before the payload has members for the protected header.
pub(crate) fn run(input: &[u8]) {
    let Some((letter, rest)) = input.split_first() else { return };
    let path = PATHS[usize::from(letter.wrapping_sub(b'a')) % PATHS.len()];
    let end = rest.iter().position(|byte| *byte == b'\n').unwrap_or(0);
    let (header_overrides, payload) = rest.split_at(end);

    // Send the raw bytes first, for the JWS parser. The fuzzer cannot sign, so only the second request gets past it.
    send(path, rest);

    let url = format!("{BASE}/e1/{path}");
    let mut header = json!({ "alg": "ES256", "url": url, "nonce": "1" });
    match path {
        "new-account" => header["jwk"] = web_key(),
        _ => header["kid"] = format!("{BASE}/e1/account/a1").into(),
    }
    if let Ok(Value::Object(header_overrides)) = serde_json::from_slice(header_overrides) {
        header.as_object_mut().expect("an object").extend(header_overrides);
    }
    send(path, signed(&header, payload).to_string().as_bytes());
}

/// Posts a body, and checks the rules that hold for every response.
fn send(path: &str, body: &[u8]) {
    let path = format!("e1/{path}");
    let request =
        Request { method: Method::Post, base: BASE, path: &path, content_type: "application/jose+json", body };
    let response = block_on(SERVER.respond(&request));
    assert!(response.status < 500, "{response:?}");
    assert_eq!(response.problem.is_some(), response.status >= 400, "{response:?}");
    assert!(response.body.len() <= RESPONSE_BYTES_MAX + 4 * body.len(), "an answer of {} bytes", response.body.len());
    assert!(response.body.is_empty() || serde_json::from_slice::<Value>(&response.body).is_ok(), "{response:?}");
}

fn encode(bytes: impl AsRef<[u8]>) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}

/// Returns the account's public key as a JWK.
fn web_key() -> Value {
    // An uncompressed point is the byte 4, and then x and y with 32 bytes each.
    let point = KEY.public_key().as_ref();
    json!({ "kty": "EC", "crv": "P-256", "x": encode(&point[1..33]), "y": encode(&point[33..]) })
}

/// Returns a JWS in its flattened JSON form.
fn signed(header: &Value, payload: &[u8]) -> Value {
    let protected = encode(header.to_string());
    let payload = encode(payload.trim_ascii_start());
    let signature = KEY.sign(&SystemRandom::new(), format!("{protected}.{payload}").as_bytes()).expect("signed");
    json!({ "protected": protected, "payload": payload, "signature": encode(signature) })
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let (private_key, _) = generate_key_pair(KeyPairSpec::P256).expect("a key");
    let csr = certificate_request(&private_key, &["a.example".to_owned()]).expect("a request");
    let finalize = json!({ "csr": encode(csr) }).to_string();
    let register =
        json!({ "contact": ["mailto:a@b.example"], "externalAccountBinding": external_account_binding() }).to_string();
    let key_change = json!({ "account": format!("{BASE}/e1/account/a1"), "oldKey": web_key() }).to_string();
    let header = json!({ "alg": "ES256", "url": format!("{BASE}/e1/key-change"), "jwk": web_key() });

    // One payload for each of `PATHS`, in that order.
    let payloads = [
        r#"{"identifiers":[{"type":"dns","value":"a.example"},{"type":"dns","value":"*.b.example"}]}"#,
        r#"{"contact":["mailto:c@d.example"]}"#,
        "",
        &finalize,
        &finalize,
        "",
        r#"{"status":"deactivated"}"#,
        "{}",
        &signed(&header, key_change.as_bytes()).to_string(),
        r#"{"certificate":"MAA","reason":1}"#,
        &register,
        "",
    ];

    let mut seeds: Vec<_> =
        payloads.iter().zip(b'a'..).map(|(text, letter)| [&[letter], text.as_bytes()].concat()).collect();
    seeds.push(b"a{\"nonce\":\"2\",\"crit\":null}\n{}".to_vec());
    seeds
}

/// Returns an external account binding (RFC 8555, section 7.3.4), which proves that the client has the MAC key.
fn external_account_binding() -> Value {
    let protected = encode(json!({ "alg": "HS256", "kid": "b1", "url": format!("{BASE}/e1/new-account") }).to_string());
    let payload = encode(web_key().to_string());
    let mac = hmac_sha256(MAC_KEY, format!("{protected}.{payload}").as_bytes());
    json!({ "protected": protected, "payload": payload, "signature": encode(mac) })
}

/// A backend whose records never change: an account, an order that waits for a challenge, and one that is ready.
struct FixedBackend;

fn account() -> Account {
    let key = AccountKey::parse(&web_key()).expect("a key").canonical();
    Account { format: FORMAT, account_id: "a1".to_owned(), key, ..Account::default() }
}

fn order(id: &str, names: Vec<Identifier>) -> Order {
    let status = if id == "ready" { AuthorizationStatus::Valid } else { AuthorizationStatus::Pending };
    let authorization = |Identifier { name, wildcard }| Authorization {
        name,
        wildcard,
        token: "token".to_owned(),
        status: status.into(),
        ..Authorization::default()
    };
    Order {
        format: FORMAT,
        order_id: id.to_owned(),
        account_id: "a1".to_owned(),
        created_at: NOW,
        expires_at: NOW + ORDER_MILLIS,
        authorizations: names.into_iter().map(authorization).collect(),
        ..Order::default()
    }
}

#[async_trait]
impl Backend for FixedBackend {
    fn now(&self) -> u64 {
        NOW
    }

    fn new_nonce(&self) -> Result<String, Problem> {
        Ok("1".to_owned())
    }

    fn check_nonce(&self, nonce: &str) -> Result<(), Problem> {
        if nonce == "1" { Ok(()) } else { Err(Problem::new(Kind::BadNonce, "used")) }
    }

    async fn endpoint(&self, id: &str) -> Result<Option<Endpoint>, Problem> {
        let endpoint = || Endpoint { id: id.to_owned(), owner: "111122223333".to_owned(), needs_contact: false };
        Ok((id == "e1").then(endpoint))
    }

    async fn binding(&self, _: &Endpoint, id: &str) -> Result<Option<Binding>, Problem> {
        let binding = || Binding { id: id.to_owned(), role_arn: String::new(), mac_key: Secret::new(MAC_KEY.to_vec()) };
        Ok((id == "b1").then(binding))
    }

    async fn account(&self, _: &Endpoint, id: &str) -> Result<Option<Account>, Problem> {
        Ok((id == "a1").then(account))
    }

    async fn account_of_key(&self, _: &Endpoint, _: &AccountKey) -> Result<Option<Account>, Problem> {
        Ok(None)
    }

    async fn register(
        &self,
        _: &Endpoint,
        _: RequestId,
        _: &Binding,
        _: &AccountKey,
        contacts: Vec<String>,
    ) -> Result<Account, Problem> {
        Ok(Account { contacts, ..account() })
    }

    async fn change_account(&self, _: &Endpoint, _: RequestId, _: &str, _: AccountChange) -> Result<Account, Problem> {
        Ok(account())
    }

    async fn order(&self, _: &Endpoint, _: &str, id: &str) -> Result<Option<Order>, Problem> {
        let name = Identifier::parse("a.example").expect("a name");
        Ok(["pending", "ready"].contains(&id).then(|| order(id, vec![name])))
    }

    async fn order_of_certificate(&self, _: &Endpoint, _: &str) -> Result<Option<Order>, Problem> {
        Ok(None)
    }

    async fn create_order(
        &self,
        _: &Endpoint,
        _: RequestId,
        _: &Account,
        names: Vec<Identifier>,
        _: Option<String>,
    ) -> Result<Order, Problem> {
        assert!(!names.is_empty() && names.is_sorted());
        Ok(order("pending", names))
    }

    async fn change_authorization(
        &self,
        _: &Endpoint,
        _: RequestId,
        order: &Order,
        _: usize,
        _: AuthorizationChange,
    ) -> Result<Order, Problem> {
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
        assert_eq!(csr.names(), ["a.example"]);
        Ok(order.clone())
    }

    async fn revoke(&self, _: &Endpoint, _: RequestId, _: &Order, _: u32) -> Result<(), Problem> {
        Ok(())
    }
}
