//! The output of operator commands. Standard output has only the result, for pipes and variables. Explanations go to standard
//! error.

use anyhow::{Context as _, Result};
use cli::output::{OperatorOutput, note, print, table};
use node::v1::IdentityRegion;
use serde_json::{Value, json};

/// The result of a command.
#[derive(Debug)]
pub(super) struct Reply {
    /// The whole result, for programs.
    pub(super) document: Value,
    /// The result for people and shells. It may be empty.
    pub(super) text: String,
    /// An explanation for people. It may be empty.
    pub(super) explanation: String,
    /// True if a check found something. The exit code is 3 then.
    pub(super) has_finding: bool,
}

impl Reply {
    /// One value.
    pub(super) fn value(document: Value, value: impl ToString, explanation: impl Into<String>) -> Self {
        Self { document, text: value.to_string(), explanation: explanation.into(), has_finding: false }
    }

    /// The result of a check that found something.
    pub(super) fn with_finding(self) -> Self {
        Self { has_finding: true, ..self }
    }

    /// Adds which other Regions have a change. One that has not confirmed it is a finding.
    pub(super) fn with_other_regions(mut self, regions: &[IdentityRegion]) -> Self {
        let mut entries = Vec::new();
        for IdentityRegion { region, doubt } in regions {
            let doubt = Some(doubt).filter(|doubt| !doubt.is_empty());
            self.explanation += &match doubt {
                None => format!("\n{region} has the change, too."),
                Some(doubt) => format!("\nwarning: not confirmed in {region}: {doubt}"),
            };
            self.has_finding |= doubt.is_some();
            entries.push(json!({ "region": region, "doubt": doubt }));
        }
        self.document["other_regions"] = entries.into();
        self
    }

    /// Adds warnings, if there are any. They do not change the exit code.
    pub(super) fn with_warnings(mut self, warnings: &[String]) -> Self {
        if warnings.is_empty() {
            return self;
        }
        let mut lines: Vec<String> = self.explanation.lines().map(str::to_owned).collect();
        lines.extend(warnings.iter().map(|warning| format!("warning: {warning}")));
        self.explanation = lines.join("\n");
        self.document["warnings"] = json!(warnings);
        self
    }

    /// A change without a result.
    pub(super) fn done(document: Value, explanation: impl Into<String>) -> Self {
        Self::value(document, "", explanation)
    }

    /// Several values, each on a line with its name. Times, whose names end in `_ms`, are shown by RFC 3339.
    pub(super) fn fields(document: Value, explanation: impl Into<String>) -> Self {
        let text = lines(&document);
        Self::value(document, text, explanation)
    }

    /// Prints the result in the chosen form.
    ///
    /// # Errors
    /// If the write to standard output fails. A credential that was not printed must not look like a success.
    pub(super) fn print(&self, output: OperatorOutput) -> Result<()> {
        let text = match output {
            OperatorOutput::Json => serde_json::to_string_pretty(&self.document)?,
            OperatorOutput::Text => self.text.clone(),
            OperatorOutput::Env => exports(&self.document).context("the node sent no credential")?,
        };
        if !text.is_empty() {
            print(&text).context("the command succeeded, but its result cannot be written to standard output")?;
        }
        if output != OperatorOutput::Json && !self.explanation.is_empty() {
            note(&self.explanation);
        }
        Ok(())
    }
}

fn lines(document: &Value) -> String {
    let fields = document.as_object().expect("responses are objects");
    let row = |(name, value): (&String, &Value)| {
        if let Some(name) = name.strip_suffix("_ms")
            && let Some(millis) = value.as_i64()
            && let Ok(time) = jiff::Timestamp::from_millisecond(millis)
        {
            return [name.to_owned(), time.to_string()];
        }
        [name.clone(), value.as_str().map_or_else(|| value.to_string(), str::to_owned)]
    };
    table(&[], fields.iter().map(row))
}

/// Returns lines for a shell's `eval`. They set the credential for the AWS CLI and SDKs, and unset the session token of an
/// earlier credential.
fn exports(document: &Value) -> Option<String> {
    let id = quoted(document["access_key_id"].as_str()?);
    let secret = quoted(document["secret_access_key"].as_str()?);
    Some(format!("export AWS_ACCESS_KEY_ID={id}\nexport AWS_SECRET_ACCESS_KEY={secret}\nunset AWS_SESSION_TOKEN"))
}

/// Quotes a string as one word of a POSIX shell.
fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[test]
    fn people_get_a_time_by_rfc_3339() {
        let response = Reply::fields(json!({ "saved_at_ms": 1_797_817_477_462_u64, "rows": 140 }), "");
        for expected in ["saved_at", "2026-12-21T01:44:37.462Z", "140"] {
            assert!(response.text.split_whitespace().any(|word| word == expected), "{}", response.text);
        }
    }

    #[test]
    fn a_shell_gets_the_credential_as_it_is() {
        for secret in ["wJalr/K7+bPx", "a'b", "$(id)`id`", "a b\\"] {
            let document = json!({ "access_key_id": "AKIA", "secret_access_key": secret, "account": "1" });
            let script = exports(&document).expect("a credential")
                + "\nprintf '%s %s %s' \"$AWS_ACCESS_KEY_ID\" \"$AWS_SECRET_ACCESS_KEY\" \"${AWS_SESSION_TOKEN-none}\"";
            let shell =
                Command::new("sh").args(["-euc", &script]).env("AWS_SESSION_TOKEN", "old").output().expect("sh");
            assert_eq!(String::from_utf8_lossy(&shell.stdout), format!("AKIA {secret} none"));
        }
        assert_eq!(exports(&json!({ "token": "t" })), None);
    }
}
