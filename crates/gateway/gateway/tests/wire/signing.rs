//! Signs test requests with SigV4, as an AWS SDK does.

use crate::world::{ACCESS_KEY_ID, DATE, REGION, SECRET, TIME};

/// The signed parts of a request, which a test may change.
#[derive(Clone)]
pub struct Signing<'a> {
    pub access_key_id: &'a str,
    pub secret: &'a str,
    pub time: &'a str,
    pub region: &'a str,
    pub service: &'a str,
    pub method: &'a str,
    pub path: &'a str,
    /// Sorted by name.
    pub query: &'a str,
    /// Headers besides `host` and `x-amz-date`, in lower case.
    pub headers: Vec<(&'a str, &'a str)>,
    /// Replaces the hash of the body, such as by `UNSIGNED-PAYLOAD`.
    pub payload_hash: Option<&'a str>,
}

impl<'a> Signing<'a> {
    /// Returns the inputs of a valid signature for `service`.
    pub fn of(service: &'a str) -> Self {
        Self {
            access_key_id: ACCESS_KEY_ID,
            secret: SECRET,
            time: TIME,
            region: REGION,
            service,
            method: "POST",
            path: "/",
            query: "",
            headers: Vec::new(),
            payload_hash: None,
        }
    }

    /// Returns the headers to send, with signature and date but without `host`.
    pub fn headers(&self, host: &str, body: &[u8]) -> Vec<(String, String)> {
        let mut signed = self.headers.clone();
        signed.extend([("host", host), ("x-amz-date", self.time)]);
        signed.sort_unstable();
        let names: Vec<_> = signed.iter().map(|(name, _)| *name).collect();
        let names = names.join(";");
        let lines: String = signed.iter().map(|(name, value)| format!("{name}:{value}\n")).collect();
        let hash = self.payload_hash.map_or_else(|| hex::encode(crypto::sha256(body)), str::to_owned);
        let (scope, signature) = self.signature(self.query, &format!("{lines}\n{names}\n{hash}"));

        let credential = format!("{}/{scope}", self.access_key_id);
        let authorization =
            format!("AWS4-HMAC-SHA256 Credential={credential}, SignedHeaders={names}, Signature={signature}");
        let mut sent =
            vec![("authorization".to_owned(), authorization), ("x-amz-date".to_owned(), self.time.to_owned())];
        sent.extend(self.headers.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
        sent
    }

    /// Returns the query string with a signature that is valid for a minute, of a request with these headers and no body.
    pub fn presigned(&self, host: &str) -> String {
        let mut signed = self.headers.clone();
        signed.push(("host", host));
        signed.sort_unstable();
        let names: Vec<_> = signed.iter().map(|(name, _)| *name).collect();
        let lines: String = signed.iter().map(|(name, value)| format!("{name}:{value}\n")).collect();

        let key = self.access_key_id;
        let region = self.region;
        let service = self.service;
        let query = format!(
            "{}&X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential={key}%2F{DATE}%2F{region}%2F{service}%2Faws4_request\
             &X-Amz-Date={}&X-Amz-Expires=60&X-Amz-SignedHeaders={}",
            self.query,
            self.time,
            names.join("%3B")
        );

        let hash = hex::encode(crypto::sha256(b""));
        let (_, signature) = self.signature(&query, &format!("{lines}\n{}\n{hash}", names.join(";")));
        format!("{query}&X-Amz-Signature={signature}")
    }

    /// Returns the scope, and the signature of a request with this query string. `rest` follows it in the canonical request.
    fn signature(&self, query: &str, rest: &str) -> (String, String) {
        let canonical = format!("{}\n{}\n{query}\n{rest}", self.method, self.path);
        let scope = format!("{DATE}/{}/{}/aws4_request", self.region, self.service);
        let digest = hex::encode(crypto::sha256(canonical.as_bytes()));
        let text = format!("AWS4-HMAC-SHA256\n{}\n{scope}\n{digest}", self.time);
        let signature = hex::encode(sign(self.secret, DATE, self.region, self.service, text.as_bytes()));
        (scope, signature)
    }
}

/// Computes HMAC-SHA256 with SigV4's derived key.
pub fn sign(secret: &str, date: &str, region: &str, service: &str, text: &[u8]) -> [u8; 32] {
    let mut key = crypto::hmac_sha256(format!("AWS4{secret}").as_bytes(), date.as_bytes());
    for part in [region, service, "aws4_request"] {
        key = crypto::hmac_sha256(&key, part.as_bytes());
    }
    crypto::hmac_sha256(&key, text)
}
