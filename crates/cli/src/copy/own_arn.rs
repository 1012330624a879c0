//! Rewrites the policy of a secret for its copy. The copy's ARN has another suffix, and perhaps another Region and account, so a Deny
//! on the source's ARN would not cover it.

use anyhow::{Context as _, Result, ensure};
use regex::{Captures, Regex};
use serde_json::Value;
use std::sync::LazyLock;

/// A string in JSON, and the colon that makes it a key.
static STRING: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"("(?:[^"\\]|\\.)*")(\s*:)?"#).expect("the pattern is valid"));
/// The keys whose values name the secret. Elsewhere, a pattern that matches its ARN is meant for a principal or a source.
const KEYS: [&str; 3] = ["Resource", "NotResource", "secretsmanager:SecretId"];
/// A wildcard or a variable of a policy, or else one character.
static PIECE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(?s)\$\{[^}]*\}|.").expect("the pattern is valid"));

/// The ARNs of a secret and of its copy.
#[derive(Clone, Copy)]
pub struct Arns<'a> {
    pub source: &'a str,
    pub copy: &'a str,
}

/// Returns the policy in which each ARN that covers the source covers the copy. All other bytes stay, because parsing would round numbers.
///
/// # Errors
/// If the policy would mean something else for the copy, and no replacement corrects that.
pub fn rewrite(policy: &str, arns: Arns<'_>) -> Result<String> {
    let mut rewritten = String::new();
    let mut copied_bytes = 0;
    let mut names_secret = false;
    for found in STRING.captures_iter(policy) {
        let json = found.get(1).expect("the first group always matches");
        let string: String = serde_json::from_str(json.as_str()).context("the resource policy is not JSON")?;
        let is_key = found.get(2).is_some();
        if is_key {
            names_secret = KEYS.iter().any(|key| key.eq_ignore_ascii_case(&string));
        } else if names_secret && let Some(arn) = replacement(&string, arns)? {
            rewritten += &policy[copied_bytes..json.start()];
            rewritten += &Value::from(arn).to_string();
            copied_bytes = json.end();
        }
    }
    Ok(rewritten + &policy[copied_bytes..])
}

/// Returns the ARN that replaces a pattern, if one does.
fn replacement<'a>(pattern: &str, arns: Arns<'a>) -> Result<Option<&'a str>> {
    // Conditions can also name a secret by its ARN without the suffix.
    if Some(pattern) == without_suffix(arns.source) {
        return Ok(without_suffix(arns.copy));
    }

    let matcher = matcher(pattern)?;
    let covers_source = matcher.is_match(arns.source);
    if covers_source == matcher.is_match(arns.copy) {
        return Ok(None);
    }

    // A variable covers the source only for some callers, whereas the copy's ARN would cover it for all.
    let is_replaceable = covers_source && !pattern.contains("${");
    ensure!(
        is_replaceable,
        "its resource policy cannot be copied: {pattern} covers only one of the secret and its copy"
    );
    Ok(Some(arns.copy))
}

fn without_suffix(arn: &str) -> Option<&str> {
    Some(arn.rsplit_once('-')?.0)
}

/// Returns the expression for every ARN that a pattern can match, whatever its variables are.
fn matcher(pattern: &str) -> Result<Regex> {
    let expression = PIECE.replace_all(pattern, |piece: &Captures<'_>| match &piece[0] {
        "?" => ".".to_owned(),
        piece if piece == "*" || piece.starts_with("${") => ".*".to_owned(),
        character => regex::escape(character),
    });
    Regex::new(&format!("^{expression}$")).context("a pattern of the resource policy is too long")
}

#[cfg(test)]
mod tests {
    use super::*;

    const ARNS: Arns<'_> = Arns {
        source: "arn:aws:secretsmanager:eu-west-1:111122223333:secret:app/db-AbCdEf",
        copy: "arn:aws:secretsmanager:us-east-1:444455556666:secret:app/db-GhIjKl",
    };

    fn rewritten(resource: &str) -> Result<String> {
        let policy = rewrite(&format!("{{\"Resource\": [\"{resource}\"],\r\n \"N\": 1.10}}"), ARNS)?;
        let resource =
            policy.strip_prefix("{\"Resource\": [\"").and_then(|rest| rest.strip_suffix("\"],\r\n \"N\": 1.10}"));
        Ok(resource.expect("the other bytes stay").to_owned())
    }

    #[test]
    fn what_covers_only_the_source_becomes_the_arn_of_the_copy() {
        for resource in [
            ARNS.source,
            "arn:aws:secretsmanager:eu-west-1:111122223333:secret:app\\/db-AbCdEf",
            "arn:aws:secretsmanager:eu-west-1:111122223333:secret:app/db-??????",
            "arn:aws:secretsmanager:*:111122223333:secret:app/*",
            "*-AbCdEf",
        ] {
            assert_eq!(rewritten(resource).unwrap(), ARNS.copy, "{resource}");
        }

        let partial = rewritten("arn:aws:secretsmanager:eu-west-1:111122223333:secret:app/db").unwrap();
        assert_eq!(partial, "arn:aws:secretsmanager:us-east-1:444455556666:secret:app/db");
    }

    #[test]
    fn what_covers_both_or_neither_stays() {
        for resource in [
            "*",
            "arn:aws:secretsmanager:*:*:secret:app/db-*",
            "arn:aws:secretsmanager:*:*:secret:${aws:username}/*",
            "arn:aws:secretsmanager:eu-west-1:111122223333:secret:app/db2-AbCdEf",
            "arn:aws:iam::111122223333:user/shop",
        ] {
            assert_eq!(rewritten(resource).unwrap(), resource);
        }
    }

    #[test]
    fn only_conditions_on_the_secret_change() {
        let policy = |id: &str| {
            let principal = r#""aws:PrincipalArn" : ["arn:aws:*:*:111122223333:*"]"#;
            format!(
                r#"{{"Resource": "*", "Condition": {{"ArnLike": {{"secretsmanager:secretid": "{id}", {principal}}}}}}}"#
            )
        };
        assert_eq!(rewrite(&policy(ARNS.source), ARNS).unwrap(), policy(ARNS.copy));
    }

    #[test]
    fn a_pattern_that_cannot_keep_its_meaning_is_an_error() {
        for resource in [
            "arn:aws:secretsmanager:us-east-1:*:secret:*",
            "arn:aws:secretsmanager:eu-west-1:111122223333:secret:${aws:username}/*",
        ] {
            assert!(rewritten(resource).unwrap_err().to_string().contains(resource));
        }
    }
}
