//! ACME flows from registration to revocation, and the errors on the way.

use super::client::{Client, Signer, encode, header, text};
use super::memory::{BINDING_ID, BINDING_MAC_KEY};
use crate::{CertificateId, Method, OrderError, certificate};
use rcgen::KeyPair;
use serde_json::{Value, json};

/// The HTTP status and the type of an error, without its prefix.
pub(super) fn error((status, body): (u16, Value)) -> (u16, String) {
    let kind = text(&body["type"]).strip_prefix("urn:ietf:params:acme:error:").expect("a type of ACME");
    (status, kind.to_owned())
}

fn rejected(status: u16, kind: &str) -> (u16, String) {
    (status, kind.to_owned())
}

#[test]
fn a_client_gets_renews_and_revokes_a_certificate() {
    let mut client = Client::new();
    let (status, directory) = client.get(&client.url("directory"));
    assert_eq!((status, text(&directory["newOrder"])), (200, client.url("new-order").as_str()));
    client.register();

    // A new order cannot be finalized yet.
    let names = ["*.a.example", "a.example"];
    let (url, order) = client.order(&names);
    assert_eq!(order["status"], "pending");
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
    assert_eq!(error(client.finalize(&order, &names, &key)), rejected(403, "orderNotReady"));

    // Respond to one challenge for each name, and let the backend pass them all.
    for authorization in order["authorizations"].as_array().expect("a list") {
        let (_, authorization) = client.post_json(text(authorization), None);
        let offered: Vec<_> = authorization["challenges"].as_array().expect("a list").iter().collect();
        let is_wildcard = authorization["wildcard"] == true;
        assert_eq!(offered.len(), if is_wildcard { 1 } else { 3 }, "a wildcard is proved by DNS alone");
        let (status, challenge) = client.post_json(text(&offered[0]["url"]), Some(&json!({})));
        assert_eq!((status, text(&challenge["status"])), (200, "processing"));
    }
    client.backend.check(None);
    assert_eq!(client.post_json(&url, None).1["status"], "ready");

    // The CSR must have the names of the order.
    assert_eq!(error(client.finalize(&order, &["b.example"], &key)), rejected(400, "badCSR"));
    let (status, order) = client.finalize(&order, &names, &key);
    assert_eq!((status, text(&order["status"])), (200, "valid"));
    let chain = client.post(text(&order["certificate"]), None);
    assert_eq!(chain.content_type, "application/pem-certificate-chain");
    let chain = String::from_utf8(chain.body).expect("PEM");
    assert_eq!(chain.matches("BEGIN CERTIFICATE").count(), 2);

    // Renewal information needs no signature.
    let leaf = certificate::leaf(&chain).expect("a certificate");
    let id = CertificateId::of(&leaf).expect("an identifier");
    let (status, info) = client.get(&client.url(&format!("renewal-info/{}", id.as_str())));
    assert_eq!(status, 200);
    assert!(text(&info["suggestedWindow"]["start"]) < text(&info["suggestedWindow"]["end"]), "{info}");

    // Another account cannot revoke it. Reason 1 is keyCompromise, and 8 (removeFromCRL) is not accepted.
    let revoke = json!({ "certificate": encode(&leaf), "reason": 1 });
    let other = {
        let mut other = Client::of(client.backend.clone());
        other.register();
        other
    };
    let url = client.url("revoke-certificate");
    assert_eq!(error(other.post_json(&url, Some(&revoke))), rejected(403, "unauthorized"));
    assert_eq!(
        error(client.post_json(&url, Some(&json!({ "certificate": encode(&leaf), "reason": 8 })))).1,
        "badRevocationReason"
    );
    let owner = Client { signer: Signer::of(&key), account: None, ..Client::of(client.backend.clone()) };
    assert_eq!(owner.post_json(&url, Some(&revoke)).0, 200, "the certificate's own key may revoke it");
    assert_eq!(error(client.post_json(&url, Some(&revoke))), rejected(400, "alreadyRevoked"));
}

#[test]
fn an_account_needs_a_binding() {
    let mut client = Client::new();
    let url = client.url("new-account");
    let try_with = |client: &Client, proof: Option<Value>| {
        let mut payload = json!({ "termsOfServiceAgreed": true });
        if let Some(proof) = proof {
            payload["externalAccountBinding"] = proof;
        }
        error(client.post_json(&url, Some(&payload)))
    };

    // No binding, an unknown key id, a wrong MAC key, and the binding of another client.
    assert_eq!(try_with(&client, None), rejected(403, "externalAccountRequired"));
    assert_eq!(try_with(&client, Some(client.proof("other", BINDING_MAC_KEY))), rejected(403, "unauthorized"));
    assert_eq!(try_with(&client, Some(client.proof(BINDING_ID, b"guessed"))), rejected(403, "unauthorized"));
    let stolen = Client::new().proof(BINDING_ID, BINDING_MAC_KEY);
    assert_eq!(try_with(&client, Some(stolen)), rejected(403, "unauthorized"), "the proof is for one key");

    let existing = json!({ "onlyReturnExisting": true });
    assert_eq!(error(client.post_json(&url, Some(&existing))), rejected(400, "accountDoesNotExist"));

    // Once it is registered, the account is found by its key alone.
    client.register();
    let again = Client { account: None, ..client };
    let response = again.post(&url, Some(&existing));
    assert_eq!(response.status, 200);
    assert!(header(&response, "location").contains("/e1/account/"));
}

#[test]
fn an_endpoint_can_ask_for_contacts() {
    let client = Client { endpoint: "strict", ..Client::new() };
    for (contacts, expected) in [
        (json!([]), "invalidContact"),
        (json!(["tel:1"]), "unsupportedContact"),
        (json!(["mailto:a@b.example,c@d.example"]), "invalidContact"),
        (json!(["mailto:a"]), "invalidContact"),
    ] {
        let payload = json!({ "contact": contacts });
        assert_eq!(error(client.post_json(&client.url("new-account"), Some(&payload))).1, expected, "{contacts}");
    }
}

#[test]
fn a_request_is_taken_once_and_for_its_own_url_only() {
    let mut client = Client::new();
    client.register();
    let url = client.url("new-order");
    let payload = json!({ "identifiers": [{ "type": "dns", "value": "approved.example" }] });
    let request = client.signer.sign(&client.header(&url), Some(&payload));
    assert_eq!(client.send(Method::Post, &url, &request).status, 201);
    let repeated = client.send(Method::Post, &url, &request);
    assert_eq!(repeated.problem.as_ref().map(|problem| problem.name()), Some("badNonce"));
    // Panics unless the error has a fresh nonce for a retry.
    header(&repeated, "replay-nonce");

    // Signed for another URL.
    let elsewhere = client.signer.sign(&client.header(&client.url("key-change")), Some(&payload));
    let misled = client.send(Method::Post, &url, &elsewhere);
    assert_eq!(misled.problem.map(|problem| problem.name()), Some("unauthorized"));

    // Signed with a key that is not the account's.
    let stranger =
        Client { signer: Signer::new(), account: client.account.clone(), ..Client::of(client.backend.clone()) };
    assert_eq!(error(stranger.post_json(&url, Some(&payload))), rejected(400, "malformed"));

    // Bodies that are no JWS, a wrong method, and an unknown endpoint.
    for body in [json!({}), json!([]), json!({ "protected": "", "payload": "", "signature": "" }), json!(1)] {
        assert_eq!(client.send(Method::Post, &url, &body).status, 400, "{body}");
    }
    assert_eq!(client.get(&client.url("new-order")).0, 405);
    assert_eq!(client.get("https://ca.example/acme/none/directory").0, 404);
}

#[test]
fn an_approved_name_needs_no_challenge_and_a_failed_one_ends_the_order() {
    let mut client = Client::new();
    client.register();
    assert_eq!(client.order(&["www.approved.example"]).1["status"], "ready");

    // Another name needs a challenge. Its failure shows in the order and in the authorization.
    let (url, order) = client.order(&["a.example"]);
    let authorization = text(&order["authorizations"][0]).to_owned();
    let (_, shown) = client.post_json(&authorization, None);
    client.post_json(text(&shown["challenges"][0]["url"]), Some(&json!({})));
    client.backend.check(Some(OrderError { kind: "connection".to_owned(), detail: "refused".to_owned() }));
    let (_, order) = client.post_json(&url, None);
    assert_eq!((text(&order["status"]), text(&order["error"]["detail"])), ("invalid", "refused"));
    let (_, shown) = client.post_json(&authorization, None);
    assert_eq!(shown["challenges"][0]["error"]["type"], "urn:ietf:params:acme:error:connection");

    // Only DNS names can be ordered.
    let names = json!({ "identifiers": [{ "type": "ip", "value": "10.0.0.1" }] });
    assert_eq!(error(client.post_json(&client.url("new-order"), Some(&names))).1, "unsupportedIdentifier");
}

#[test]
fn an_account_changes_its_key_and_ends() {
    let mut client = Client::new();
    client.register();
    let account = client.account.clone().expect("registered");
    let url = client.url("key-change");
    let next = Signer::new();
    let inner = |old: &Value| {
        let header = json!({ "alg": "ES256", "url": url, "jwk": next.web_key() });
        next.sign(&header, Some(&json!({ "account": account, "oldKey": old })))
    };

    // `oldKey` must be the account's current key.
    assert_eq!(error(client.post_json(&url, Some(&inner(&next.web_key())))), rejected(400, "malformed"));
    let change = inner(&client.signer.web_key());
    assert_eq!(client.post_json(&url, Some(&change)).0, 200);
    assert_eq!(error(client.post_json(&account, None)), rejected(400, "malformed"), "the old key is gone");

    // The new key can update and deactivate the account.
    client.signer = next;
    let contact = json!({ "contact": ["mailto:new@b.example"] });
    assert_eq!(client.post_json(&account, Some(&contact)).1["contact"][0], "mailto:new@b.example");
    assert_eq!(client.post_json(&account, Some(&json!({ "status": "deactivated" }))).1["status"], "deactivated");
    assert_eq!(error(client.post_json(&account, None)), rejected(403, "unauthorized"));
}
