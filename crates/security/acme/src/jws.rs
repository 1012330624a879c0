//! Signed requests: JSON Web Signatures in the flattened form (RFC 7515, section 7.2.2), under the rules of RFC 8555, section 6.2.

use crate::limits::CAUSE_CHARS_MAX;
use crate::problem::ALGORITHMS;
use crate::{AccountKey, Kind, Problem, RequestId};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// A request whose signature is not verified yet.
pub(crate) struct Jws {
    pub header: Header,
    /// Empty for a POST-as-GET request.
    payload: Vec<u8>,
    /// Header and payload, as they were signed.
    signed: String,
    signature: Vec<u8>,
}

/// The protected header.
#[derive(Deserialize)]
pub(crate) struct Header {
    pub alg: String,
    pub url: String,
    #[serde(default)]
    pub nonce: Option<String>,
    #[serde(default)]
    pub jwk: Option<Value>,
    #[serde(default)]
    pub kid: Option<String>,
    /// Critical extensions. This server supports none.
    #[serde(default)]
    crit: Option<Value>,
}

#[derive(Deserialize)]
struct Flattened {
    protected: String,
    payload: String,
    signature: String,
    /// Forbidden by RFC 8555.
    #[serde(default)]
    header: Option<Value>,
    #[serde(default)]
    signatures: Option<Value>,
}

impl Jws {
    /// Reads a signed request.
    pub fn parse(body: &[u8]) -> Result<Self, Problem> {
        let unreadable = || Problem::malformed("The request is not a flattened JSON Web Signature.");
        let Flattened { protected, payload, signature, header, signatures } =
            serde_json::from_slice(body).map_err(|_| unreadable())?;
        if header.is_some() || signatures.is_some() {
            return Err(Problem::malformed("The request has an unprotected header or several signatures."));
        }

        let decode = |part: &str| BASE64_URL_SAFE_NO_PAD.decode(part).map_err(|_| unreadable());
        let header: Header = serde_json::from_slice(&decode(&protected)?).map_err(|_| unreadable())?;
        if header.crit.is_some() {
            return Err(Problem::malformed("The request has critical extensions that are not known."));
        }

        let content = decode(&payload)?;
        let signature = decode(&signature)?;
        Ok(Self { header, payload: content, signed: [protected, payload].join("."), signature })
    }

    /// Names the request by all that was signed, including its nonce and URL. The signature is left out, because anybody can
    /// derive a second one from one of ECDSA.
    pub fn request_id(&self) -> RequestId {
        *crypto::sha256(self.signed.as_bytes()).first_chunk().expect("a hash has 32 bytes")
    }

    /// The public key embedded in the header (`jwk`).
    pub fn embedded_key(&self) -> Result<AccountKey, Problem> {
        match (&self.header.jwk, &self.header.kid) {
            (Some(key), None) => AccountKey::parse(key),
            _ => Err(Problem::malformed("The protected header needs the field jwk, and no field kid.")),
        }
    }

    /// Rejects the request unless `key` signed it.
    pub fn verify(&self, key: &AccountKey) -> Result<(), Problem> {
        if !ALGORITHMS.contains(&self.header.alg.as_str()) {
            return Err(Problem::new(Kind::BadSignatureAlgorithm, "Requests are signed with ES256 or RS256."));
        }

        match key.verifies(&self.header.alg, self.signed.as_bytes(), &self.signature) {
            true => Ok(()),
            false => Err(Problem::malformed("The signature does not match the key.")),
        }
    }

    /// True if the signature is the MAC of header and payload under `key`.
    pub fn has_mac(&self, key: &[u8]) -> bool {
        // Compare hashes: the timing of a direct comparison would leak where the MACs first differ.
        let mac = crypto::hmac_sha256(key, self.signed.as_bytes());
        self.header.alg == "HS256" && crypto::sha256(&mac) == crypto::sha256(&self.signature)
    }

    /// True for a POST-as-GET request (RFC 8555, section 6.3).
    pub fn is_post_as_get(&self) -> bool {
        self.payload.is_empty()
    }

    /// Parses the payload as JSON.
    pub fn payload<T: DeserializeOwned>(&self) -> Result<T, Problem> {
        let unreadable = |cause: serde_json::Error| {
            // The cause quotes the client's input, so limit its length.
            let cause: String = cause.to_string().chars().take(CAUSE_CHARS_MAX).collect();
            Problem::malformed(format!("The payload cannot be read: {cause}."))
        };
        serde_json::from_slice(&self.payload).map_err(unreadable)
    }
}
