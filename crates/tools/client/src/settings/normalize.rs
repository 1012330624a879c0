//! Rewrites a file of the AWS CLI into the stricter syntax of `aws-config`, line by line.
//!
//! botocore reads the files with Python's `configparser`, which allows indentation, `key: value` and any character in a profile's name.
//! `aws-config` rejects the first two, ignores such profiles, and does not keep line numbers.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use std::collections::BTreeMap;
use zeroize::Zeroizing;

/// A file for `aws-config`, with the line numbers of the original.
pub(super) struct Normalized {
    pub(super) text: Zeroizing<String>,
    /// By section, such as `profile ops`, and key. The names of sections are [`encoded`].
    pub(super) lines: BTreeMap<(String, String), Line>,
}

/// The place of a setting.
#[derive(Clone, Copy)]
pub(super) struct Line {
    pub(super) number: usize,
    /// True if its indentation makes it a part of the previous setting's value.
    pub(super) is_continuation: bool,
}

/// The last setting of a section so far. Lines with a deeper indentation belong to it.
#[derive(Clone, Copy)]
struct PreviousSetting {
    indentation: usize,
    /// False if nested settings follow instead.
    has_value: bool,
}

/// Rewrites a file. In the config file, sections have a type before their name (`has_types`).
pub(super) fn normalize(text: &str, has_types: bool) -> Normalized {
    let text = Zeroizing::new(text.trim_start_matches('\u{feff}').replace("\r\n", "\n"));
    let mut rewritten = Zeroizing::new(String::new());
    let mut lines = BTreeMap::new();
    let mut section = String::new();
    let mut previous: Option<PreviousSetting> = None;

    for (line, number) in text.split(['\n', '\r']).zip(1..) {
        let content = line.trim();
        let indentation = line.chars().take_while(|letter| letter.is_whitespace()).count();
        let parent = previous.filter(|previous| indentation > previous.indentation);
        let setting = content.split_once(['=', ':']).map(|(key, value)| (key.trim().to_ascii_lowercase(), value));

        if content.is_empty() || content.starts_with(['#', ';']) {
            // Comments are dropped.
        } else if let Some(parent) = parent {
            rewritten.extend([" ", content]);
            // Record settings that look indented by mistake, for errors: those below a value, and all credentials.
            if let Some((key, _)) = setting.filter(|(key, _)| parent.has_value || key.starts_with("aws_")) {
                lines.entry((section.clone(), key)).or_insert(Line { number, is_continuation: true });
            }
        } else if let Some((name, _)) = content.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            section = section_name(name.trim(), has_types);
            previous = None;
            rewritten.extend(["[", &section, "]"]);
        } else if let Some((key, value)) = setting {
            previous = Some(PreviousSetting { indentation, has_value: !value.is_empty() });
            rewritten.extend([&key, "=", value]);
            lines.insert((section.clone(), key), Line { number, is_continuation: false });
        } else {
            // An invalid line stays as it is, so that the parser reports it.
            rewritten.push_str(content);
        }
        rewritten.push('\n');
    }
    Normalized { text: rewritten, lines }
}

fn section_name(name: &str, has_types: bool) -> String {
    match name.split_once([' ', '\t']).filter(|_| has_types) {
        Some((kind, name)) => format!("{kind} {}", encoded(name.trim().trim_matches(['"', '\'']))),
        None => encoded(name),
    }
}

/// Returns the name of a section in the characters that `aws-config` allows.
pub(super) fn encoded(name: &str) -> String {
    utf8_percent_encode(name, NON_ALPHANUMERIC).to_string()
}
