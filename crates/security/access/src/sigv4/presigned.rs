//! Presigned URLs: requests with the signature in the query string.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-authentication-methods.html>
//!
//! `docs/decisions/0027-a-presigned-url-holds-for-fifteen-minutes.md` has the reasons.

use super::authorization::{ALGORITHM, Authorization};
use super::canonical;
use super::request::SignedRequest;
use crate::{AuthError, limits};

const SIGNATURE: &str = "X-Amz-Signature";

/// Required parameters of a presigned URL, in the order of AWS's error text.
const REQUIRED: [&str; 5] = ["X-Amz-Algorithm", "X-Amz-Credential", SIGNATURE, "X-Amz-SignedHeaders", "X-Amz-Date"];

/// Optional parameters.
const OPTIONAL: [&str; 2] = ["X-Amz-Expires", "X-Amz-Security-Token"];

/// The decoded signature parameters of a presigned URL.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Presigned {
    credential: String,
    signature: String,
    signed_headers: String,
    /// As sent. A valid one is `YYYYMMDDTHHMMSSZ`.
    pub date: String,
    pub token: Option<String>,
    /// The query string as sent, without the signature. The signature covers it.
    pub query: String,
}

impl Presigned {
    /// Parses the query string of `request`. Returns `None` if it has no signature.
    pub fn of(request: &SignedRequest) -> Result<Option<Self>, AuthError> {
        if !has_signature_parameter(request.query) {
            return Ok(None);
        }
        if request.values("authorization").next().is_some() {
            return Err(AuthError::SignedTwice);
        }
        if !request.may_be_presigned {
            return Err(AuthError::QueryAuthentication);
        }

        let [algorithm, credential, signature, signed_headers, date] = read(request.query, REQUIRED)?;
        let [expires, token] = read(request.query, OPTIONAL)?;
        let given = [&algorithm, &credential, &signature, &signed_headers, &date];
        let missing = REQUIRED.into_iter().zip(given).filter(|(_, value)| value.is_none()).map(|(name, _)| name);
        let (Some(algorithm), Some(credential), Some(signature), Some(signed_headers), Some(date)) =
            (&algorithm, &credential, &signature, &signed_headers, &date)
        else {
            return Err(AuthError::IncompleteQuery { missing: missing.collect() });
        };

        if algorithm != ALGORITHM {
            return Err(AuthError::Algorithm { algorithm: algorithm.clone() });
        }
        check_expires(expires)?;

        let covered = request.query.split('&').filter(|pair| decoded_name(pair) != SIGNATURE);
        Ok(Some(Self {
            credential: credential.clone(),
            signature: signature.clone(),
            signed_headers: signed_headers.clone(),
            date: date.clone(),
            token,
            query: covered.collect::<Vec<_>>().join("&"),
        }))
    }

    /// The parameters in the form of the header `Authorization`.
    pub fn authorization(&self) -> Result<Authorization<'_>, AuthError> {
        Authorization::new(&self.credential, &self.signed_headers, &self.signature)
    }
}

/// True if a query string has any part of a signature, in any case.
fn has_signature_parameter(query: &str) -> bool {
    let signature_parts = ["X-Amz-Algorithm", "X-Amz-Credential", SIGNATURE];
    let mut names = query.split('&').filter(|pair| !pair.is_empty()).map(decoded_name);
    names.any(|name| signature_parts.iter().any(|part| name.eq_ignore_ascii_case(part)))
}

fn decoded_name(pair: &str) -> String {
    decoded(pair.split('=').next().unwrap_or_default())
}

fn decoded(text: &str) -> String {
    String::from_utf8_lossy(&canonical::decode(text)).into_owned()
}

/// The values of parameters. An empty value counts as missing. Duplicates are rejected, because signer and reader could use
/// different ones.
fn read<const N: usize>(query: &str, names: [&'static str; N]) -> Result<[Option<String>; N], AuthError> {
    let mut values = [const { None }; N];
    for pair in query.split('&') {
        let name = decoded_name(pair);
        let value = pair.split_once('=').map_or("", |(_, value)| value);
        let Some(index) = names.iter().position(|known| *known == name) else { continue };
        if values[index].replace(decoded(value)).is_some() {
            return Err(AuthError::ParameterNotSingle { parameter: names[index] });
        }
    }
    Ok(values.map(|value| value.filter(|value| !value.is_empty())))
}

/// Checks the lifetime that the signer gave the URL, in seconds. It must be valid, but is otherwise ignored, as in STS: see
/// [`limits::PRESIGNED_MINUTES_MAX`].
fn check_expires(expires: Option<String>) -> Result<(), AuthError> {
    match expires {
        Some(text) if !text.parse::<u32>().is_ok_and(|seconds| limits::PRESIGNED_SECONDS.contains(&seconds)) => {
            Err(AuthError::Expires { expires: text })
        }
        _ => Ok(()),
    }
}
