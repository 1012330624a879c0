//! Standard output and standard error. There are no colours, so NO_COLOR is not needed.
//!
//! Text can come from other users, so a terminal gets its control characters as escapes. Pipes and files get every byte.

use clap::ValueEnum;
use comfy_table::Table;
use comfy_table::presets::NOTHING;
use serde::Serialize;
use std::io::{IsTerminal, Write};

/// The form of a result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Output {
    /// A table, for people.
    Table,
    /// One JSON document, for programs.
    Json,
}

/// How an operator's command prints its result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum OperatorOutput {
    /// For people and shells. A single value is printed without a name.
    #[value(alias = "table")]
    Text,
    /// One JSON document.
    Json,
    /// A credential as lines for a shell's `eval`.
    Env,
}

/// Prints a line on standard output. Errors are ignored, such as a closed pipe.
pub fn say(line: &str) {
    let _ = print(line);
}

/// Prints a result on standard output.
///
/// # Errors
/// If the write fails: the disk is full, or the pipe is closed.
pub fn print(text: &str) -> std::io::Result<()> {
    write_line(std::io::stdout().lock(), text)
}

/// Prints a result without adding a line break.
///
/// # Errors
/// As [`print`].
pub fn print_bytes(bytes: &[u8]) -> std::io::Result<()> {
    let mut output = std::io::stdout().lock();
    write_bytes(&mut output, bytes)?;
    if output.is_terminal() && escape(bytes).as_bytes() != bytes {
        note("Unprintable characters are shown as escapes. A pipe or a file gets the exact bytes.");
    }
    Ok(())
}

fn write_line(mut stream: impl Write + IsTerminal, text: &str) -> std::io::Result<()> {
    write_bytes(&mut stream, format!("{text}\n").as_bytes())
}

fn write_bytes(stream: &mut (impl Write + IsTerminal), bytes: &[u8]) -> std::io::Result<()> {
    if stream.is_terminal() {
        stream.write_all(escape(bytes).as_bytes())?;
    } else {
        stream.write_all(bytes)?;
    }
    stream.flush()
}

/// Escapes control characters other than tabs and line breaks as JSON does, so that a JSON document keeps its meaning.
/// A byte that is not UTF-8 becomes `\xff`.
fn escape(bytes: &[u8]) -> String {
    let mut escaped = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        let text = chunk.valid();
        for (index, character) in text.char_indices() {
            let is_layout = matches!(character, '\n' | '\t') || text[index..].starts_with("\r\n");
            if controls_terminal(character) && !is_layout {
                escaped.push_str(&format!("\\u{:04x}", u32::from(character)));
            } else {
                escaped.push(character);
            }
        }
        escaped.extend(chunk.invalid().escape_ascii().map(char::from));
    }
    escaped
}

/// True for control characters, and for those of Unicode that reorder the text after them.
fn controls_terminal(character: char) -> bool {
    character.is_control() || matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Prints entries of a list. Each is a row of the table, and an object with the heading's names in lower case.
///
/// # Errors
/// As [`print`].
pub fn print_list<const N: usize>(
    form: Output,
    heading: [&str; N],
    rows: Vec<[serde_json::Value; N]>,
) -> std::io::Result<()> {
    use serde_json::{Map, Value};
    if form == Output::Json {
        let object =
            |row: [Value; N]| heading.iter().map(|name| name.to_ascii_lowercase()).zip(row).collect::<Map<_, _>>();
        return print_json_line(&rows.into_iter().map(object).collect::<Vec<_>>());
    }

    fn cell(value: Value) -> String {
        match value {
            Value::Null => String::new(),
            Value::String(text) => text,
            Value::Array(all) => all.into_iter().map(cell).collect::<Vec<_>>().join(", "),
            other => other.to_string(),
        }
    }

    print(&table(&heading, rows.into_iter().map(|row| row.map(cell))))
}

/// Prints an explanation on standard error. Other crates and nodes begin the line of a warning with `warning: `. Such a line gets
/// the prefix of [`warn`].
pub fn note(text: &str) {
    let _ = write_line(std::io::stderr().lock(), &with_short_denials(&with_warning_prefix(text)));
}

fn with_warning_prefix(text: &str) -> String {
    let prefixed =
        |line: &str| if line.starts_with("warning: ") { format!("lockstep: {line}") } else { line.to_owned() };
    text.split_inclusive('\n').map(prefixed).collect()
}

/// Prints a line on standard error. Control characters become blanks, because the text may come from files and other machines.
pub fn complain(line: &str) {
    let _ = writeln!(std::io::stderr().lock(), "lockstep: {}", printable(&with_short_denials(line)));
}

/// Prints a warning on standard error, after `lockstep: warning: `. Control characters become blanks, as in [`complain`].
pub fn warn(text: &str) {
    complain(&format!("warning: {text}"));
}

/// Only a terminal gets the short form, because scripts pass the whole error to `explain`.
fn with_short_denials(text: &str) -> String {
    let shortened = if std::io::stderr().is_terminal() { crate::denial::shorten(text) } else { None };
    shortened.unwrap_or_else(|| crate::denial::with_advice(text))
}

/// Replaces control characters other than line breaks, and removes the colon before an empty cause. Some errors of
/// AWS, such as ParameterNotFound, have no message.
fn printable(text: &str) -> String {
    let clean = |line: &str| line.trim_end_matches(": ").replace(controls_terminal, " ");
    text.split('\n').map(clean).collect::<Vec<_>>().join("\n")
}

/// Asks on the terminal, and returns true for a yes.
///
/// # Errors
/// Without a terminal.
pub fn confirm(question: &str) -> anyhow::Result<bool> {
    let stdin = std::io::stdin();
    anyhow::ensure!(
        stdin.is_terminal(),
        "nothing was changed: there is no terminal to ask on. Run the command again with --yes"
    );
    write_bytes(&mut std::io::stderr(), format!("{question} [y/N] ").as_bytes())?;
    let mut response = String::new();
    stdin.read_line(&mut response)?;
    Ok(["y", "yes"].contains(&response.trim().to_lowercase().as_str()))
}

/// Prints a document on standard output, in one line.
///
/// # Errors
/// If the write fails.
pub fn print_json_line(document: &impl Serialize) -> std::io::Result<()> {
    print(&serde_json::to_string(document).expect("strings, numbers and lists serialize"))
}

/// Prints a document on standard output.
pub fn say_json(document: &impl Serialize) {
    say(&serde_json::to_string_pretty(document).expect("strings, numbers and lists serialize"));
}

/// Returns rows in columns, under a heading. Control characters become blanks, because the text may come from files and other
/// machines.
pub fn table<R: IntoIterator<Item = String>>(heading: &[&str], rows: impl IntoIterator<Item = R>) -> String {
    let mut table = Table::new();
    table.load_style(NOTHING);
    if !heading.is_empty() {
        table.set_header(heading.iter().copied());
    }
    for row in rows {
        table.add_row(row.into_iter().map(|cell| cell.replace(controls_terminal, " ")));
    }
    table.trim_fmt()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escape_keeps_only_text_and_layout() {
        assert_eq!(escape("é\t\r\n\\".as_bytes()), "é\t\r\n\\");
        assert_eq!(escape("\u{1b}[m\r\u{9b}\u{202e}".as_bytes()), r"\u001b[m\u000d\u009b\u202e");
        assert_eq!(escape(b"a\x9bz"), r"a\x9bz");
    }

    #[test]
    fn an_empty_cause_leaves_no_colon() {
        assert_eq!(printable("/nope: ParameterNotFound: "), "/nope: ParameterNotFound");
        assert_eq!(printable("errors:\na: \nb:\u{1b}c"), "errors:\na\nb: c");
    }

    #[test]
    fn a_warning_in_a_note_gets_the_prefix() {
        assert_eq!(
            with_warning_prefix("Done.\nwarning: a\nno warning: b"),
            "Done.\nlockstep: warning: a\nno warning: b"
        );
    }

    #[test]
    fn a_table_sends_the_terminal_no_commands() {
        let shown = table(&[], [["saved_by".to_owned(), "zone\u{1b}]0;title\u{7}\u{9b}2J\r-a".to_owned()]]);
        assert_eq!(shown.trim(), "saved_by  zone ]0;title  2J -a");
    }
}
