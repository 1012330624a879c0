//! A reference to a parameter or secret, in the syntax of CloudFormation templates and Systems Manager documents: the call that reads it, and
//! its value in the response.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/dynamic-references.html>

use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use zeroize::Zeroizing;

/// The parameter or secret of a reference.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reference {
    /// `ssm:name` or `ssm-secure:name`.
    Parameter {
        /// The name or ARN, with the selector if there is one.
        name: String,
        /// True if it may be a SecureString.
        is_secure: bool,
    },
    /// `resolve:secretsmanager:id:SecretString:json-key:stage:version`.
    Secret {
        /// The name or ARN.
        id: String,
        /// A member of its JSON object. `None` for the whole text.
        json_key: Option<String>,
        /// A version stage.
        stage: Option<String>,
        /// A version id.
        version: Option<String>,
    },
}

impl Reference {
    /// Parses the text between the braces. `None` if it is not a reference.
    pub fn parse(text: &str) -> Option<Result<Self, &'static str>> {
        let is_explicit = text.starts_with("resolve:");
        let text = text.strip_prefix("resolve:").unwrap_or(text);
        let (service, rest) = text.split_once(':')?;
        match service {
            "ssm" | "ssm-secure" if rest.is_empty() => Some(Err("the name is missing")),
            "ssm" | "ssm-secure" => {
                Some(Ok(Reference::Parameter { name: rest.to_owned(), is_secure: service == "ssm-secure" }))
            }
            "secretsmanager" if is_explicit => Some(parse_secret(rest)),
            "secretsmanager" => Some(Err("a secret is referred to as {{resolve:secretsmanager:name}}")),
            _ if is_explicit => Some(Err("CloudFormation knows ssm, ssm-secure and secretsmanager")),
            _ => None,
        }
    }

    /// The service, the operation and the request that read it.
    pub fn request(&self) -> (&'static str, &'static str, Value) {
        match self {
            Self::Parameter { name, is_secure } => {
                ("ssm", "GetParameter", json!({ "Name": name, "WithDecryption": is_secure }))
            }
            Self::Secret { id, stage, version, .. } => {
                let request = json!({ "SecretId": id, "VersionStage": stage, "VersionId": version });
                ("secretsmanager", "GetSecretValue", without_nulls(request))
            }
        }
    }

    /// Its value in the response to [`Self::request`].
    ///
    /// # Errors
    /// Why the response has none.
    pub fn value(&self, mut response: Value) -> Result<Zeroizing<String>, &'static str> {
        match self {
            Self::Parameter { is_secure: false, .. } if response["Parameter"]["Type"] == "SecureString" => {
                Err("the parameter is a SecureString, which ssm-secure reads")
            }
            Self::Parameter { .. } => {
                text_of(response["Parameter"]["Value"].take()).ok_or("the parameter has no value")
            }
            Self::Secret { json_key, .. } => {
                let secret = text_of(response["SecretString"].take()).ok_or("the secret is binary and has no text")?;
                let Some(json_key) = json_key else { return Ok(secret) };
                member(&secret, json_key)
            }
        }
    }
}

fn parse_secret(text: &str) -> Result<Reference, &'static str> {
    // An ARN has seven parts: arn:aws:secretsmanager:REGION:ACCOUNT:secret:NAME.
    let parts: Vec<&str> = text.split(':').collect();
    let id_parts = if parts[0] == "arn" { 7 } else { 1 };
    if parts.len() < id_parts || parts[0].is_empty() {
        return Err("the secret is missing");
    }

    let (id, options) = parts.split_at(id_parts);
    let option = |at: usize| options.get(at).filter(|text| !text.is_empty()).map(|text| (*text).to_owned());
    if option(0).is_some_and(|part| part != "SecretString") || options.len() > 4 {
        return Err("a secret is referred to as name:SecretString:json-key:version-stage:version-id");
    }

    let json_key = option(1);
    let stage = option(2);
    let version = option(3);
    if stage.is_some() && version.is_some() {
        return Err("a reference has a version stage or a version id, and not both");
    }
    Ok(Reference::Secret { id: id.join(":"), json_key, stage, version })
}

/// Returns the content of a string in a JSON object, and any other member as it is written. `Value` would round numbers.
fn member(secret: &str, key: &str) -> Result<Zeroizing<String>, &'static str> {
    // Editors on Windows begin a file with a byte order mark.
    let secret = secret.strip_prefix('\u{feff}').unwrap_or(secret);

    // Invalid JSON is an error. Valid JSON that is not an object only has no keys.
    serde_json::from_str::<&RawValue>(secret).map_err(|_| "the secret is no JSON")?;
    let members: BTreeMap<String, &RawValue> = serde_json::from_str(secret).unwrap_or_default();
    let written = members.get(key).ok_or("the secret has no such key")?.get();
    if !written.starts_with('"') {
        return Ok(Zeroizing::new(written.to_owned()));
    }
    serde_json::from_str(written).map(Zeroizing::new).map_err(|_| "the value has half of a surrogate pair")
}

fn text_of(value: Value) -> Option<Zeroizing<String>> {
    match value {
        Value::String(text) => Some(Zeroizing::new(text)),
        _ => None,
    }
}

fn without_nulls(mut request: Value) -> Value {
    if let Value::Object(members) = &mut request {
        members.retain(|_, value| !value.is_null());
    }
    request
}
