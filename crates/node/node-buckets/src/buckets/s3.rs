//! PutObject, GetObject, HeadObject and DeleteObject of S3, for buckets on another server.
//!
//! <https://docs.aws.amazon.com/AmazonS3/latest/API/API_PutObject.html>

use crate::limits;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use http::{Method, Request, Response, StatusCode};
use md5::{Digest as _, Md5};
use node_base::SystemClock;
use node_config::S3Bucket;
use outbound::{Call, Signer};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use state_machine::Clock as _;
use std::time::{Duration, UNIX_EPOCH};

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
    let response = send(bucket, Method::PUT, key, body, metadata, limits::BUCKET_RESPONSE_BYTES_MAX).await?;
    check_status(&response)
}

/// Reads an object; `None` if there is none.
///
/// # Errors
/// Why it was not read.
pub(super) async fn get(bucket: &S3Bucket, key: &str) -> Result<Option<Vec<u8>>, String> {
    let response = send(bucket, Method::GET, key, Vec::new(), &[], limits::BUCKET_OBJECT_BYTES_MAX).await?;
    if response.status() == StatusCode::NOT_FOUND && !is_no_bucket(response.body()) {
        return Ok(None);
    }
    check_read_status(&response).map(|()| Some(response.into_body()))
}

/// Returns true if an object exists.
///
/// # Errors
/// Why that is unknown.
pub(super) async fn has(bucket: &S3Bucket, key: &str) -> Result<bool, String> {
    let response = send(bucket, Method::HEAD, key, Vec::new(), &[], limits::BUCKET_OBJECT_BYTES_MAX).await?;
    if response.status() == StatusCode::NOT_FOUND { Ok(false) } else { check_read_status(&response).map(|()| true) }
}

/// Returns true if the server keeps versions of an object. Asking for the bucket's setting would need another permission.
///
/// # Errors
/// Why that is unknown.
pub(super) async fn is_versioned(bucket: &S3Bucket, key: &str) -> Result<bool, String> {
    let response = send(bucket, Method::HEAD, key, Vec::new(), &[], limits::BUCKET_OBJECT_BYTES_MAX).await?;
    check_read_status(&response)?;
    Ok(response.headers().get("x-amz-version-id").is_some_and(|id| id != "null"))
}

/// Deletes an object, if it exists.
///
/// # Errors
/// Why it was not deleted.
pub(super) async fn delete(bucket: &S3Bucket, key: &str) -> Result<(), String> {
    let response = send(bucket, Method::DELETE, key, Vec::new(), &[], limits::BUCKET_RESPONSE_BYTES_MAX).await?;
    if response.status() == StatusCode::NOT_FOUND { Ok(()) } else { check_status(&response) }
}

/// A missing bucket is an error, and not a missing object.
fn is_no_bucket(body: &[u8]) -> bool {
    String::from_utf8_lossy(body).contains("NoSuchBucket")
}

async fn send(
    bucket: &S3Bucket,
    method: Method,
    key: &str,
    body: Vec<u8>,
    metadata: &[(&'static str, String)],
    response_bytes_max: usize,
) -> Result<Response<Vec<u8>>, String> {
    let mut request = Request::builder().method(&method).uri(url(bucket, key));
    if method == Method::PUT {
        // Object Lock requires a checksum, and every server knows this one.
        request = request.header("content-md5", BASE64_STANDARD.encode(Md5::digest(&body)));
    }
    for (name, value) in metadata {
        request = request.header(format!("x-amz-meta-{name}"), value);
    }
    let mut request = request.body(body).map_err(|cause| cause.to_string())?;

    let now = UNIX_EPOCH + Duration::from_millis(SystemClock.now().as_millis());
    Signer { credentials: &bucket.credentials, region: &bucket.region, service: "s3" }.sign(&mut request, now)?;
    Call::new(limits::BUCKET_TIMEOUT, response_bytes_max).ca(bucket.ca.as_deref()).idempotent().ask(request).await
}

/// As `check_status`, with a hint for 403. Without s3:ListBucket, S3 returns 403 for a missing object, too.
/// It stays an error: a caller that took it for "missing" could overwrite the index of backups.
fn check_read_status(response: &Response<Vec<u8>>) -> Result<(), String> {
    let needed =
        if response.status() == StatusCode::FORBIDDEN { " (reading needs s3:GetObject and s3:ListBucket)" } else { "" };
    check_status(response).map_err(|cause| cause + needed)
}

fn check_status(response: &Response<Vec<u8>>) -> Result<(), String> {
    match response.status().is_success() {
        true => Ok(()),
        // The body names S3's error. A proxy may respond with a whole page.
        false => {
            let text: String =
                String::from_utf8_lossy(response.body()).chars().take(limits::BUCKET_ERROR_CHARS).collect();
            Err(format!("{}: {text}", response.status()))
        }
    }
}

fn url(bucket: &S3Bucket, key: &str) -> String {
    let server = bucket.url.trim_end_matches('/');
    let name = &bucket.name;
    let key = escaped(key);
    match bucket.virtual_host {
        true => format!("{}/{key}", server.replacen("://", &format!("://{name}."), 1)),
        false => format!("{server}/{name}/{key}"),
    }
}

/// A key as it is in a path.
fn escaped(key: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'/');
    utf8_percent_encode(key, ESCAPED).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};

    /// Reads a missing object with GET and with HEAD, from a server that always responds with `status`.
    async fn read_missing(status: &'static str) -> [Result<bool, String>; 2] {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("bound");
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let mut stream = BufReader::new(stream);
                let mut head = String::new();
                while !head.ends_with("\r\n\r\n") {
                    assert_ne!(stream.read_line(&mut head).await.expect("a request"), 0);
                }
                stream
                    .write_all(format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n").as_bytes())
                    .await
                    .expect("sent");
            }
        });
        let key = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(&key, "[default]\naws_access_key_id = A\naws_secret_access_key = B\n").expect("written");
        let path = key.path().display();
        let entry = format!("name = 'logs'\nurl = 'http://{address}'\nregion = 'us-east-1'\ncredentials = '{path}'");
        let bucket = toml::from_str(&entry).expect("an entry");
        [get(&bucket, "index").await.map(|object| object.is_some()), has(&bucket, "index").await]
    }

    #[tokio::test]
    async fn a_denied_read_names_list_bucket_and_is_no_missing_object() {
        assert_eq!(read_missing("404 Not Found").await, [Ok(false), Ok(false)]);
        for outcome in read_missing("403 Forbidden").await {
            let cause = outcome.expect_err("denied");
            assert!(cause.starts_with("403") && cause.contains("s3:ListBucket"), "{cause}");
        }
    }

    #[test]
    fn the_bucket_is_in_the_path_or_in_the_host() {
        let entry = "name = 'logs'\nurl = 'https://s3.example.com:9000/'\nregion = 'us-east-1'\ncredentials = '/a'\n";
        let url = |more: &str| url(&toml::from_str(&format!("{entry}{more}")).expect("an entry"), "a b/ü");
        assert_eq!(url(""), "https://s3.example.com:9000/logs/a%20b/%C3%BC");
        assert_eq!(url("virtual_host = true"), "https://logs.s3.example.com:9000/a%20b/%C3%BC");
    }
}
