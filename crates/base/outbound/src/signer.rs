//! AWS Signature Version 4 for requests to other servers.

use crate::access_key;
use aws_sigv4::http_request::{
    PayloadChecksumKind, PercentEncodingMode, SignableBody, SignableRequest, SigningSettings, UriPathNormalizationMode,
    sign,
};
use aws_sigv4::sign::v4;
use http::Request;
use std::error::Error;
use std::path::Path;
use std::time::SystemTime;

/// Signs requests to one service.
#[derive(Debug, Clone, Copy)]
pub struct Signer<'a> {
    /// A file of the form of `~/.aws/credentials`. It is read for each request, so that a new access key takes effect.
    pub credentials: &'a Path,
    /// The server's Region.
    pub region: &'a str,
    /// The service's name in signatures, such as `s3`.
    pub service: &'a str,
}

impl Signer<'_> {
    /// Signs the URL, all headers and the body.
    ///
    /// # Errors
    /// What is wrong with the file or the request, for the operator.
    pub fn sign(&self, request: &mut Request<Vec<u8>>, now: SystemTime) -> Result<(), String> {
        self.add_signature(request, now).map_err(|cause| cause.to_string())
    }

    fn add_signature(&self, request: &mut Request<Vec<u8>>, now: SystemTime) -> Result<(), Box<dyn Error>> {
        let identity = access_key::read(self.credentials)?.into();
        let mut settings = SigningSettings::default();
        if self.service == "s3" {
            settings.percent_encoding_mode = PercentEncodingMode::Single;
            settings.payload_checksum_kind = PayloadChecksumKind::XAmzSha256;
            settings.uri_path_normalization_mode = UriPathNormalizationMode::Disabled;
        }
        let signing = v4::SigningParams::builder().identity(&identity).region(self.region).name(self.service);
        let signing = signing.time(now).settings(settings).build()?.into();

        let headers = request.headers().iter().map(|(name, value)| value.to_str().map(|value| (name.as_str(), value)));
        let headers: Vec<_> = headers.collect::<Result<_, _>>()?;
        let url = request.uri().to_string();
        let body = SignableBody::Bytes(request.body());
        let signable = SignableRequest::new(request.method().as_str(), url, headers.into_iter(), body)?;
        let (instructions, _signature) = sign(signable, &signing)?.into_parts();

        for (name, value) in instructions.headers() {
            // Inserted by hand, because the library's own method panics for an access key with a control character.
            request.headers_mut().insert(http::HeaderName::try_from(name)?, value.try_into()?);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::{Duration, UNIX_EPOCH};

    /// A request that boto3 signed with the same key at the same time.
    #[test]
    fn a_request_is_signed_as_aws_sdks_do() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let text = "[default]\naws_access_key_id = AKIDEXAMPLE\naws_secret_access_key = wJalrXUtnFEMI/K7MDENG=\n";
        std::fs::write(&file, text).unwrap();
        let request = Request::put("http://127.0.0.1:9000/logs/a%20b/%C3%BC").header("x-amz-meta-signature", "ab");
        let mut request = request.body(b"x".to_vec()).unwrap();
        let signer = Signer { credentials: file.path(), region: "us-east-1", service: "s3" };
        signer.sign(&mut request, UNIX_EPOCH + Duration::from_secs(1_440_938_160)).unwrap();
        assert_eq!(
            request.headers()["authorization"],
            "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/s3/aws4_request, SignedHeaders=host;x-amz-content-sha256;x-amz-date;x-amz-meta-signature, Signature=3ec4bc2d0c183d76dc8543b55d6e5fd22fbc9f4abe5b33736e725e910002d587"
        );
    }
}
