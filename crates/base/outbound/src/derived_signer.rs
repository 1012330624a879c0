//! AWS Signature Version 4 with a signing key that the caller keeps. `aws-sigv4` needs the secret access key, which must not leave the
//! crate `crypto` if it is in the cluster's tables. The crate `client` also signs gRPC messages with it.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html>

use aws_lc_rs::digest::{SHA256, digest};

/// The signed parts of a POST request. There is no query, and no character of the path needs an escape.
#[derive(Debug, Clone, Copy)]
pub struct SignedPost<'a> {
    /// The Region in the signature.
    pub region: &'a str,
    /// The service's name in the signature.
    pub service: &'a str,
    /// The path of the URL.
    pub path: &'a str,
    /// The value of the header `X-Amz-Date`, such as `20221110T120000Z`.
    pub date: &'a str,
    /// The signed headers in lower case, sorted by name. They include `host` and `x-amz-date`.
    pub headers: &'a [(&'a str, &'a str)],
    /// The [`sha256_hex`] of the body.
    pub body_hash: &'a str,
}

impl SignedPost<'_> {
    /// Returns the value of the header `Authorization`. `hmac` is HMAC-SHA256 under the key for the day, the Region and the service.
    pub fn authorization(&self, access_key_id: &str, hmac: impl FnOnce(&[u8]) -> [u8; 32]) -> String {
        let Self { region, service, path, date, headers, body_hash } = self;
        let names = headers.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(";");
        let lines: String = headers.iter().map(|(name, value)| format!("{name}:{value}\n")).collect();
        let canonical = format!("POST\n{path}\n\n{lines}\n{names}\n{body_hash}");

        // The scope has only the day, as YYYYMMDD.
        let scope = format!("{}/{region}/{service}/aws4_request", &date[..8]);
        let to_sign = format!("AWS4-HMAC-SHA256\n{date}\n{scope}\n{}", sha256_hex(canonical.as_bytes()));
        let signature = hex::encode(hmac(to_sign.as_bytes()));
        format!("AWS4-HMAC-SHA256 Credential={access_key_id}/{scope}, SignedHeaders={names}, Signature={signature}")
    }
}

/// Returns the SHA-256 digest in lower-case hex, as SigV4 writes it.
pub fn sha256_hex(bytes: &[u8]) -> String {
    hex::encode(digest(&SHA256, bytes))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Signer;
    use aws_lc_rs::hmac;
    use aws_sigv4::sign::v4::generate_signing_key;
    use std::time::{Duration, UNIX_EPOCH};

    #[test]
    fn the_header_matches_the_aws_library() {
        const SECRET: &str = "FYtE5EFA5FT0mCc3DrGUe2sti527BitkQ0Zr9MO9fvE";
        let region = "us-east-1";
        let service = "kms-xks-proxy";
        let noon = UNIX_EPOCH + Duration::from_secs(1_668_081_600);

        // `Signer` uses `aws-sigv4`, and produces the expected header.
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, format!("[default]\naws_access_key_id = AKID\naws_secret_access_key = {SECRET}\n"))
            .unwrap();
        let mut request =
            http::Request::post("https://xks.example.com/kms/xks/v1/health").body(b"{}".to_vec()).unwrap();
        Signer { credentials: file.path(), region, service }.sign(&mut request, noon).unwrap();

        // Sign the same request with only the derived key.
        let key = hmac::Key::new(hmac::HMAC_SHA256, generate_signing_key(SECRET, noon, region, service).as_ref());
        let host = "xks.example.com";
        let path = "/kms/xks/v1/health";
        let date = "20221110T120000Z";
        let headers = &[("host", host), ("x-amz-date", date)];
        let body_hash = &sha256_hex(b"{}");
        let post = SignedPost { region, service, path, date, headers, body_hash };
        let authorization = post.authorization("AKID", |text| hmac::sign(&key, text).as_ref().try_into().unwrap());
        assert_eq!(request.headers()["authorization"], authorization);
    }
}
