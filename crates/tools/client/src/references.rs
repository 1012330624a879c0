//! References to parameters and secrets in a string, in the syntax of CloudFormation templates and Systems Manager documents:
//!
//! - `{{ssm:name}}`, `{{ssm:name:3}}`: a parameter, or one version of it
//! - `{{ssm-secure:name}}`: a parameter of the type SecureString, decrypted
//! - `{{resolve:secretsmanager:name}}`: the text of a secret, and
//!   `{{resolve:secretsmanager:name:SecretString:json-key:version-stage:version-id}}`: one value of it
//!
//! `resolve:` is also allowed before `ssm`, and blanks are allowed next to the braces. Other braces are left unchanged.
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/dynamic-references.html>

use crate::{CallError, Client, Consistency, ValueRead};
use proto::reference::Reference;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use zeroize::Zeroizing;

/// The reason why a string cannot be resolved, with the reference as it is in the text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReferenceError {
    /// The reference has a syntax error.
    #[error("{reference}: {reason}")]
    Invalid {
        /// The reference, as in the text.
        reference: String,
        /// The error in it.
        reason: &'static str,
    },
    /// The cluster returned an error instead of the value.
    #[error("{reference}: {cause}")]
    NoValue {
        /// The reference, as in the text.
        reference: String,
        /// The call's error.
        cause: CallError,
    },
}

/// The parameters and secrets that a string references.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Referenced {
    /// Names or ARNs, with their selectors.
    pub parameters: BTreeSet<String>,
    /// Names or ARNs.
    pub secrets: BTreeSet<String>,
}

/// Returns the parameters and secrets that a string references.
///
/// # Errors
/// [`ReferenceError::Invalid`]
pub fn referenced(mut text: &str) -> Result<Referenced, ReferenceError> {
    let mut all = Referenced::default();
    while let Some(found) = next(text)? {
        match found.reference {
            Reference::Parameter { name, .. } => all.parameters.insert(name),
            Reference::Secret { id, .. } => all.secrets.insert(id),
        };
        text = found.after;
    }
    Ok(all)
}

/// A part of a string: a reference, or the text between two of them.
#[non_exhaustive]
pub struct ResolvedPart<'a> {
    /// The part as it is in the string.
    pub source: &'a str,
    /// Its value, if it is a reference.
    pub value: Option<&'a str>,
}

/// A string with the values of its references.
pub struct ReferencedValues<'a> {
    text: &'a str,
    /// The outcome of each read, by [`read_of`] its references.
    reads: BTreeMap<Reference, Result<Text, CallError>>,
    consistency: Consistency,
}

/// The reads that several texts need, for a caller that has further reads for the same view. It is for Lockstep's own tools, and not
/// a part of the released API.
#[doc(hidden)]
pub struct ReferenceReads(BTreeMap<Reference, ValueRead>);

/// The value in a response, or why it has none.
type Text = Result<Zeroizing<String>, &'static str>;

impl Client {
    /// Returns the text with each reference replaced by its value. References inside values are not resolved. The values are read as
    /// by [`Self::read_references`].
    ///
    /// # Errors
    /// [`ReferenceError`] for the first reference without a value
    pub async fn resolve_references(&self, text: &str) -> Result<Zeroizing<String>, ReferenceError> {
        let mut resolved = Zeroizing::new(String::new());
        let collect = |part: ResolvedPart<'_>| -> Result<(), ReferenceError> {
            append(&mut resolved, part.value.unwrap_or(part.source));
            Ok(())
        };
        self.resolve_references_with(text, collect).await?;
        Ok(resolved)
    }

    /// As [`Self::resolve_references`], but passes the parts to `emit` in their order, which can escape or limit them.
    ///
    /// # Errors
    /// [`ReferenceError`] for the first reference without a value, or the first error of `emit`
    pub async fn resolve_references_with<E: From<ReferenceError>>(
        &self,
        text: &str,
        emit: impl FnMut(ResolvedPart<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        self.read_references(text).await?.resolve_with(emit)
    }

    /// Reads the values of all references from one view, as [`Self::read_values`] does. Even where that needs single calls, a value
    /// that occurs several times is read once, and all members of a secret's stage come from one version.
    ///
    /// # Errors
    /// [`ReferenceError::Invalid`]. [`ReferencedValues::resolve_with`] returns the errors of the reads.
    pub async fn read_references<'a>(&self, text: &'a str) -> Result<ReferencedValues<'a>, ReferenceError> {
        let references = ReferenceReads::of([text])?;
        let reads: Vec<ValueRead> = references.reads().collect();
        let (results, consistency) = match self.read_values(&reads).await {
            Ok(values) => (values.results, values.consistency),
            Err(cause) => (vec![Err(cause); reads.len()], Consistency::OneView),
        };
        Ok(ReferencedValues { text, ..references.values(results, consistency) })
    }
}

impl ReferenceReads {
    /// # Errors
    /// [`ReferenceError::Invalid`]
    pub fn of<'a>(texts: impl IntoIterator<Item = &'a str>) -> Result<Self, ReferenceError> {
        let mut requests = BTreeMap::new();
        for mut rest in texts {
            while let Some(found) = next(rest)? {
                let (service, operation, request) = found.reference.request();
                requests
                    .entry(read_of(&found.reference))
                    .or_insert_with(|| ValueRead::new(service, operation, request));
                rest = found.after;
            }
        }
        Ok(Self(requests))
    }

    /// The reads for [`Client::read_values`].
    pub fn reads(&self) -> impl Iterator<Item = ValueRead> {
        self.0.values().cloned()
    }

    /// Takes the results of [`Self::reads`]. [`ReferencedValues::resolve_in`] then resolves each of the texts.
    pub fn values(self, results: Vec<Result<Value, CallError>>, consistency: Consistency) -> ReferencedValues<'static> {
        let mut by_arn = BTreeMap::new();
        let mut reads = BTreeMap::new();
        for (reference, result) in self.0.into_keys().zip(results) {
            let text = result.map(|response| first_text(&reference, response, &mut by_arn));
            reads.insert(reference, text);
        }
        ReferencedValues { text: "", reads, consistency }
    }
}

impl ReferencedValues<'_> {
    /// Whether the values are those of one moment.
    pub fn consistency(&self) -> Consistency {
        self.consistency
    }

    /// Passes the parts of the string to `emit` in their order.
    ///
    /// # Errors
    /// [`ReferenceError`] for the first reference without a value, or the first error of `emit`
    pub fn resolve_with<E: From<ReferenceError>>(
        &self,
        emit: impl FnMut(ResolvedPart<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        self.resolve_in(self.text, emit)
    }

    /// As [`Self::resolve_with`], for one of the texts of [`ReferenceReads`].
    #[doc(hidden)]
    pub fn resolve_in<E: From<ReferenceError>>(
        &self,
        text: &str,
        mut emit: impl FnMut(ResolvedPart<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut known = BTreeMap::<Reference, Zeroizing<String>>::new();
        let mut rest = text;
        while let Some(found) = next(rest)? {
            emit(ResolvedPart { source: found.before, value: None })?;
            if !known.contains_key(&found.reference) {
                known.insert(found.reference.clone(), self.value(&found)?);
            }
            emit(ResolvedPart { source: found.text, value: Some(known[&found.reference].as_str()) })?;
            rest = found.after;
        }
        emit(ResolvedPart { source: rest, value: None })
    }

    fn value(&self, found: &Found<'_>) -> Result<Zeroizing<String>, ReferenceError> {
        let reference = || found.text.to_owned();
        let invalid = |reason: &'static str| ReferenceError::Invalid { reference: reference(), reason };
        let text = match &self.reads[&read_of(&found.reference)] {
            Ok(text) => text.clone().map_err(invalid)?,
            Err(cause) => return Err(ReferenceError::NoValue { reference: reference(), cause: cause.clone() }),
        };
        match found.reference {
            Reference::Parameter { .. } => Ok(text),
            Reference::Secret { .. } => found.reference.value(json!({ "SecretString": *text })).map_err(invalid),
        }
    }
}

/// Returns the reference to what has to be read for this one. All members of a secret share a read.
fn read_of(reference: &Reference) -> Reference {
    let mut whole = reference.clone();
    if let Reference::Secret { json_key, stage, .. } = &mut whole {
        *json_key = None;
        stage.take_if(|stage| stage == "AWSCURRENT");
    }
    whole
}

/// Returns the value in a response. Only the response shows that a name and an ARN are the same secret. Single calls can return two
/// versions of it, so the first counts for both.
fn first_text(read: &Reference, response: Value, by_arn: &mut BTreeMap<Reference, Text>) -> Text {
    let mut resolved = read.clone();
    if let (Reference::Secret { id, .. }, Some(arn)) = (&mut resolved, response["ARN"].as_str()) {
        arn.clone_into(id);
    }
    let text = read.value(response);
    by_arn.entry(resolved).or_insert(text).clone()
}

/// Appends to a secret text. If the text has to move in memory, the old copy is erased.
fn append(text: &mut Zeroizing<String>, more: &str) {
    if text.capacity() - text.len() < more.len() {
        let mut longer = Zeroizing::new(String::with_capacity(2 * (text.len() + more.len())));
        longer.push_str(text);
        *text = longer;
    }
    text.push_str(more);
}

/// A reference and the text around it.
struct Found<'a> {
    before: &'a str,
    /// The reference with its braces.
    text: &'a str,
    reference: Reference,
    after: &'a str,
}

/// Returns the first reference of a string.
fn next(text: &str) -> Result<Option<Found<'_>>, ReferenceError> {
    let mut from = 0;
    while let Some(first) = text[from..].find("{{").map(|at| from + at) {
        let Some(close) = text[first..].find("}}").map(|at| first + at) else { break };
        // The innermost braces count, for `{{{` and for a second `{{` before the first `}}`.
        let begin = first + text[first..close].rfind("{{").unwrap_or_default();
        let end = close + 2;
        let whole = &text[begin..end];
        if let Some(reference) = Reference::parse(text[begin + 2..close].trim()) {
            let reference =
                reference.map_err(|reason| ReferenceError::Invalid { reference: whole.to_owned(), reason })?;
            check_closed(&text[..begin])?;
            return Ok(Some(Found { before: &text[..begin], text: whole, reference, after: &text[end..] }));
        }
        from = end;
    }
    check_closed(text).map(|()| None)
}

/// Fails if a reference begins in `text`. Callers pass text without complete references, so it would be unclosed.
fn check_closed(text: &str) -> Result<(), ReferenceError> {
    const BEGINNINGS: [&str; 4] = ["resolve:", "ssm:", "ssm-secure:", "secretsmanager:"];
    let mut opened = text.split("{{").skip(1).map(|rest| rest.trim_start_matches(['{', ' ']));
    let Some(unclosed) = opened.find(|rest| BEGINNINGS.iter().any(|word| rest.starts_with(word))) else {
        return Ok(());
    };
    let word = unclosed.split(char::is_whitespace).next().unwrap_or_default();
    Err(ReferenceError::Invalid { reference: format!("{{{{{word}"), reason: "the closing }} is missing" })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns every reference of a string in a short form.
    fn references(mut text: &str) -> Result<Vec<String>, String> {
        let mut found = Vec::new();
        while let Some(next) = next(text).map_err(|cause| cause.to_string())? {
            found.push(match next.reference {
                Reference::Parameter { name, is_secure: false } => format!("parameter {name}"),
                Reference::Parameter { name, is_secure: true } => format!("secure {name}"),
                Reference::Secret { id, json_key, stage, version } => {
                    let options = [json_key, stage, version].map(Option::unwrap_or_default).join("|");
                    format!("secret {id} {options}")
                }
            });
            text = next.after;
        }
        Ok(found)
    }

    #[test]
    fn the_grammar_is_cloudformations() {
        let arn = "arn:aws:secretsmanager:us-east-1:111122223333:secret:db-AbCdEf";
        for (text, expected) in [
            ("a {{ssm:/a/b}} b {{ ssm:c:3 }}", vec!["parameter /a/b", "parameter c:3"]),
            ("{{ssm-secure:/a}}{{resolve:ssm:b:1}}", vec!["secure /a", "parameter b:1"]),
            ("{{resolve:ssm-secure:b:1}}", vec!["secure b:1"]),
            ("{{resolve:secretsmanager:db}}", vec!["secret db ||"]),
            ("{{resolve:secretsmanager:db:SecretString:user:AWSPREVIOUS}}", vec!["secret db user|AWSPREVIOUS|"]),
            ("{{resolve:secretsmanager:db:SecretString:user::v1}}", vec!["secret db user||v1"]),
            ("{{resolve:secretsmanager:db::::}}", vec!["secret db ||"]),
            ("{{{ssm:a}}} {{ {{ssm:b}}", vec!["parameter a", "parameter b"]),
            ("{{ user }} {{other:a}} {ssm:a} {{other:a", vec![]),
        ] {
            assert_eq!(references(text).expect(text), expected, "{text}");
        }
        let named = references(&format!("{{{{resolve:secretsmanager:{arn}:SecretString:user}}}}")).expect("an ARN");
        assert_eq!(named, [format!("secret {arn} user||")]);
    }

    #[test]
    fn unclosed_braces_are_read_once() {
        assert_eq!(references(&format!("{}ssm:a}}}}", "{{".repeat(1_000_000))), Ok(vec!["parameter a".to_owned()]));
    }

    #[test]
    fn mistakes_name_the_reference() {
        for (text, expected) in [
            ("a {{ssm:}}", "{{ssm:}}: the name is missing"),
            ("a={{ssm:/a}\nb=1", "{{ssm:/a}: the closing }} is missing"),
            ("a={{ resolve:ssm:a\nb={{ssm:b}}", "{{resolve:ssm:a: the closing }} is missing"),
            (
                "{{secretsmanager:a}}",
                "{{secretsmanager:a}}: a secret is referred to as {{resolve:secretsmanager:name}}",
            ),
            ("{{resolve:secretsmanager:}}", "{{resolve:secretsmanager:}}: the secret is missing"),
            (
                "{{resolve:secretsmanager:a:SecretString:k:s:v}}",
                "{{resolve:secretsmanager:a:SecretString:k:s:v}}: a reference has a version stage or a version id, and not both",
            ),
            (
                "{{resolve:secretsmanager:a:SecretBinary}}",
                "{{resolve:secretsmanager:a:SecretBinary}}: a secret is referred to as \
                 name:SecretString:json-key:version-stage:version-id",
            ),
            ("{{resolve:s3:a}}", "{{resolve:s3:a}}: CloudFormation knows ssm, ssm-secure and secretsmanager"),
        ] {
            assert_eq!(references(text).expect_err(text), expected);
        }
    }

    #[test]
    fn a_secret_text_grows() {
        let mut text = Zeroizing::new(String::new());
        (0..9).for_each(|_| append(&mut text, "abc"));
        assert_eq!(*text, "abc".repeat(9));
    }
}
