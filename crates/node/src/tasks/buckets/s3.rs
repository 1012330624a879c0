//! PutObject, GetObject, HeadObject and DeleteObject of S3, for buckets on another server.
//!
//! <https://docs.aws.amazon.com/AmazonS3/latest/API/API_PutObject.html>. Requests have the bucket in their path, as every server with S3's
//! API takes them.

use crate::SystemClock;
use crate::base::config::S3Bucket;
use crate::base::{access_key, limits};
use aws_sigv4::http_request::{
    PayloadChecksumKind, PercentEncodingMode, SignableBody, SignableRequest, SigningSettings, UriPathNormalizationMode,
    sign,
};
use aws_sigv4::sign::v4;
use http::{Method, Request, Response, StatusCode};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use replica::Clock as _;
use std::error::Error;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

type Failure = Box<dyn Error + Send + Sync>;

/// Writes an object with metadata.
///
/// # Errors
/// Why it was not written.
pub(super) async fn put(
    bucket: &S3Bucket,
    key: &str,
    body: Vec<u8>,
    metadata: &[(&'static str, String)],
) -> Result<(), String> {
    let answer = send(bucket, (Method::PUT, key), body, metadata, limits::BUCKET_ANSWER_BYTES_MAX).await?;
    accepted(&answer)
}

/// Reads an object; `None` if there is none.
///
/// # Errors
/// Why it was not read.
pub(super) async fn get(bucket: &S3Bucket, key: &str) -> Result<Option<Vec<u8>>, String> {
    let answer = send(bucket, (Method::GET, key), Vec::new(), &[], limits::BUCKET_OBJECT_BYTES_MAX).await?;
    if answer.status() == StatusCode::NOT_FOUND && !is_no_bucket(answer.body()) {
        return Ok(None);
    }
    accepted(&answer).map(|()| Some(answer.into_body()))
}

/// Returns true if an object exists.
///
/// # Errors
/// Why that is unknown.
pub(super) async fn has(bucket: &S3Bucket, key: &str) -> Result<bool, String> {
    let answer = send(bucket, (Method::HEAD, key), Vec::new(), &[], limits::BUCKET_OBJECT_BYTES_MAX).await?;
    if answer.status() == StatusCode::NOT_FOUND { Ok(false) } else { accepted(&answer).map(|()| true) }
}

/// Deletes an object, if it exists.
///
/// # Errors
/// Why it was not deleted.
pub(super) async fn delete(bucket: &S3Bucket, key: &str) -> Result<(), String> {
    let answer = send(bucket, (Method::DELETE, key), Vec::new(), &[], limits::BUCKET_ANSWER_BYTES_MAX).await?;
    if answer.status() == StatusCode::NOT_FOUND { Ok(()) } else { accepted(&answer) }
}

/// A missing bucket is an error, and not a missing object.
fn is_no_bucket(body: &[u8]) -> bool {
    String::from_utf8_lossy(body).contains("NoSuchBucket")
}

async fn send(
    bucket: &S3Bucket,
    object: (Method, &str),
    body: Vec<u8>,
    metadata: &[(&'static str, String)],
    answer_bytes_max: usize,
) -> Result<Response<Vec<u8>>, String> {
    let sending = async {
        let now = UNIX_EPOCH + Duration::from_millis(SystemClock.now().as_millis());
        let request = request(bucket, object, body, metadata, now)?;
        Ok::<_, Failure>(http_client::send(request, None, answer_bytes_max).await?)
    };
    let sent = tokio::time::timeout(limits::BUCKET_TIMEOUT, sending).await;
    sent.map_err(|_| "no answer in time".to_owned())?.map_err(|cause| cause.to_string())
}

fn accepted(answer: &Response<Vec<u8>>) -> Result<(), String> {
    match answer.status().is_success() {
        true => Ok(()),
        // The text names S3's error. A proxy may answer with a whole page.
        false => {
            let text: String =
                String::from_utf8_lossy(answer.body()).chars().take(limits::BUCKET_ERROR_CHARS).collect();
            Err(format!("{}: {text}", answer.status()))
        }
    }
}

/// The signed request.
fn request(
    bucket: &S3Bucket,
    (method, key): (Method, &str),
    body: Vec<u8>,
    metadata: &[(&'static str, String)],
    now: SystemTime,
) -> Result<Request<Vec<u8>>, Failure> {
    let url = format!("{}/{}/{}", bucket.url.trim_end_matches('/'), bucket.name, escaped(key));
    let metadata: Vec<_> = metadata.iter().map(|(name, value)| (format!("x-amz-meta-{name}"), value)).collect();
    let headers = || metadata.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let identity = access_key::read(&bucket.credentials)?.into();
    let mut settings = SigningSettings::default();
    settings.percent_encoding_mode = PercentEncodingMode::Single;
    settings.payload_checksum_kind = PayloadChecksumKind::XAmzSha256;
    settings.uri_path_normalization_mode = UriPathNormalizationMode::Disabled;
    let signing = v4::SigningParams::builder().identity(&identity).region(&bucket.region).name("s3").time(now);
    let signing = signing.settings(settings).build()?.into();
    let signable = SignableRequest::new(method.as_str(), &url, headers(), SignableBody::Bytes(&body))?;
    let (instructions, _signature) = sign(signable, &signing)?.into_parts();
    let request = headers().fold(Request::builder().method(method.clone()).uri(&url), |request, (name, value)| {
        request.header(name, value)
    });
    let signed = instructions.headers().fold(request, |request, (name, value)| request.header(name, value));
    Ok(signed.body(body)?)
}

/// A key as it is in a path.
fn escaped(key: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'/');
    utf8_percent_encode(key, ESCAPED).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A request that boto3 signed with the same key at the same time.
    #[test]
    fn a_request_is_signed_as_aws_sdks_do() {
        let folder = tempfile::tempdir().expect("a folder");
        let credentials = folder.path().join("credentials");
        let text = "[default]\naws_access_key_id = AKIDEXAMPLE\naws_secret_access_key = wJalrXUtnFEMI/K7MDENG=\n";
        std::fs::write(&credentials, text).expect("written");
        let bucket = S3Bucket {
            name: "logs".to_owned(),
            url: "http://127.0.0.1:9000/".to_owned(),
            region: "us-east-1".to_owned(),
            credentials,
            accounts: None,
        };
        let now = UNIX_EPOCH + Duration::from_secs(1_440_938_160);
        let signed = request(&bucket, (Method::PUT, "a b/ü"), b"x".to_vec(), &[("signature", "ab".to_owned())], now)
            .expect("signed");
        assert_eq!(signed.uri(), "http://127.0.0.1:9000/logs/a%20b/%C3%BC");
        let authorization = signed.headers()["authorization"].to_str().expect("a text");
        assert_eq!(
            authorization,
            "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/s3/aws4_request, SignedHeaders=host;x-amz-content-sha256;x-amz-date;x-amz-meta-signature, Signature=3ec4bc2d0c183d76dc8543b55d6e5fd22fbc9f4abe5b33736e725e910002d587"
        );
    }
}
