//! The template of `render`: reads it, and fills in its values. Errors name its file and line.

use super::escape::Escaper;
use crate::args::{Escape, Render};
use crate::files;
use crate::one_view::note_consistency;
use anyhow::{Context as _, Result, anyhow, ensure};
use client::{Client, ReferenceError, Referenced, ResolvedPart};

/// Both texts are held in memory. The limits are far above the size of configuration files.
const TEMPLATE_BYTES_MAX: usize = 16 << 20;
const RESULT_BYTES_MAX: usize = 64 << 20;

/// A template whose references have valid syntax.
pub struct Template {
    name: String,
    text: String,
    escape: Option<Escape>,
    /// The parameters and secrets that it needs.
    pub referenced: Referenced,
}

impl Template {
    /// Reads the file, and checks its syntax.
    pub fn read(arguments: &Render) -> Result<Self> {
        let name = files::name(&arguments.file).display().to_string();
        let bytes = files::read(&arguments.file, TEMPLATE_BYTES_MAX)?;
        // The output keeps all that is not a reference, a byte order mark of UTF-8 included.
        let text = textfile::decode_verbatim(&bytes).with_context(|| name.clone())?.as_str().to_owned();
        let referenced =
            client::referenced(&text).map_err(|cause| anyhow!("{name}, line {}: {cause}", line_of(&cause, &text)))?;
        Ok(Self { name, text, escape: arguments.escape, referenced })
    }

    /// Returns the text with the current values.
    pub async fn render(&self, client: &Client) -> Result<String> {
        let mut result = String::new();
        let mut escaper = self.escape.map(Escaper::new);
        let mut line = 1;

        let append = |part: ResolvedPart<'_>| -> Result<()> {
            match (&mut escaper, part.value) {
                (Some(escaper), Some(value)) => {
                    result.push_str(&escaper.escape(value).with_context(|| part.source.to_owned())?)
                }
                (Some(escaper), None) => {
                    escaper.advance(part.source);
                    result.push_str(part.source);
                }
                (None, value) => result.push_str(value.unwrap_or(part.source)),
            }
            ensure!(result.len() <= RESULT_BYTES_MAX, "the result has more than the limit of {RESULT_BYTES_MAX} bytes");
            line += part.source.matches('\n').count();
            Ok(())
        };
        let values = client.read_references(&self.text).await?;
        note_consistency(values.consistency());
        let resolved = values.resolve_with(append);
        resolved.with_context(|| format!("{}, line {line}", self.name))?;
        Ok(result)
    }
}

/// Returns the line of a syntax error, from 1.
fn line_of(error: &ReferenceError, text: &str) -> usize {
    let (ReferenceError::Invalid { reference, .. } | ReferenceError::NoValue { reference, .. }) = error;
    // The error has only the first word of an unclosed reference, which can also be the beginning of a valid one.
    let word = reference.trim_start_matches('{');
    let line = text.lines().position(|line| line.contains(word) && client::referenced(line).is_err());
    1 + line.unwrap_or_else(|| text[..text.find(word).unwrap_or_default()].matches('\n').count())
}
