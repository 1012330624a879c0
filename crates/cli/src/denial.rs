//! Shortens denials for a terminal. The encoded authorization message has about a thousand characters, and would hide the reason.
//! `explain` needs it, so it goes to a file. Only the cluster can decrypt it.

use crate::files;
use std::path::PathBuf;

/// The text before the encoded message.
const MESSAGE_PREFIX: &str = " Encoded authorization failure message: ";

/// Replaces the encoded messages in `text` by the commands that explain the first one. Returns `None` if there is none, or if it
/// cannot be saved.
pub fn shorten(text: &str) -> Option<String> {
    let (reasons, message) = split(text)?;
    let path = message_path()?;
    files::create_parent(&path).ok()?;
    files::replace(&path, message.as_bytes()).ok()?;

    let path = shell_word(path.to_str()?);
    Some(format!(
        "{reasons}\nTo see the statements that decided, run one of these. The second needs a node's machine or a development cluster.\n  \
         aws sts decode-authorization-message --encoded-message file://{path}\n  \
         lockstep explain \"$(cat {path})\""
    ))
}

/// Returns the text without its encoded messages, and the first of them.
fn split(text: &str) -> Option<(String, &str)> {
    let mut parts = text.split(MESSAGE_PREFIX);
    let mut reasons = parts.next()?.to_owned();
    let mut first_message = None;
    for part in parts {
        let is_encoded = |character: char| character.is_ascii_alphanumeric() || "-_".contains(character);
        let (message, rest) = part.split_at(part.find(|character| !is_encoded(character)).unwrap_or(part.len()));
        first_message.get_or_insert(message);
        reasons.push_str(rest);
    }
    Some((reasons, first_message?))
}

fn message_path() -> Option<PathBuf> {
    let directory = |variable: &str| std::env::var_os(variable).map(PathBuf::from).filter(|path| path.is_absolute());
    let state = directory("XDG_STATE_HOME").or_else(|| Some(directory("HOME")?.join(".local/state")))?;
    Some(state.join("lockstep/last-denial"))
}

fn shell_word(text: &str) -> String {
    if text.chars().all(|character| character.is_ascii_alphanumeric() || "/._-".contains(character)) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn split_removes_every_encoded_message() {
        let text = format!("a: denied.{MESSAGE_PREFIX}Ac8-_\nb: denied.{MESSAGE_PREFIX}Bd9 (again)");
        assert_eq!(split(&text), Some(("a: denied.\nb: denied. (again)".to_owned(), "Ac8-_")));
        assert_eq!(split("a: not found"), None);
    }
}
