//! Fuzzes the readers and writers of settings files: `.env` in each dialect, JSON and YAML.

use std::collections::BTreeMap;
use transfer::file::env::Dialect;
use transfer::file::{self, Format, Setting};
use transfer::place::{Entry, Layout};

pub(crate) const WORDS: &[&str] = &[
    "export ",
    "${A}",
    "${A:-b}",
    "$(a)",
    "$'",
    " #",
    "\\n",
    "\\u2028",
    "\\ud83d\\ude00",
    "---",
    ": |",
    ": >-",
    "null",
    "kind: Secret",
    "stringData:",
];

/// The input is a file, in any encoding.
pub(crate) fn run(input: &[u8]) {
    let Ok(text) = textfile::decode(input) else { return };

    let readers = [(Layout::Parameters, None), (Layout::Members, None)];
    for (layout, dialect) in readers.into_iter().chain(Dialect::ALL.map(|dialect| (Layout::Parameters, Some(dialect))))
    {
        if let Ok(settings) = file::parse(&text, layout, dialect) {
            check_exports(&settings, dialect);
        }
    }
    check_warnings(&text);
}

/// Checks that JSON and YAML keep every value, and that a `.env` file keeps those that it does not reject.
fn check_exports(settings: &[Setting], dialect: Option<Dialect>) {
    // The names are replaced, because a `.env` file renames some, and others would mark the export of another program.
    let numbered = settings.iter().enumerate();
    let values: BTreeMap<_, _> =
        numbered.map(|(index, setting)| (format!("V{index}"), setting.value.clone())).collect();
    let entry = |value: &String| Entry { value: value.clone(), ..Entry::default() };
    let entries = values.iter().map(|(name, value)| (name.clone(), entry(value))).collect();

    let formats = match dialect {
        Some(_) => vec![Format::Env(dialect)],
        None => [Format::Json, Format::Yaml, Format::Env(None)]
            .into_iter()
            .chain(Dialect::ALL.map(|dialect| Format::Env(Some(dialect))))
            .collect(),
    };
    for format in formats {
        let (written, reader) = match (file::write(&entries, format), format) {
            (Ok(written), Format::Env(dialect)) => (written, dialect),
            (Ok(written), _) => (written, None),
            (Err(_), Format::Env(_)) => continue,
            (Err(cause), _) => panic!("{format:?} rejects a value: {cause}"),
        };
        let text = textfile::decode(written.text.as_bytes()).expect("an export is text");
        assert_eq!(read(&text, reader), Ok(values.clone()), "{format:?}: {:?}", written.text);
    }
}

/// Checks that all dialects read a `.env` file alike, unless it gets a warning.
fn check_warnings(text: &str) {
    // This first line makes it a `.env` file.
    let text = format!("FIRST=1\n{text}");
    let warnings = file::warnings(&text);
    let Ok(values) = read(&text, None) else { return };

    if warnings.is_empty() {
        for dialect in Dialect::QUOTING {
            // A program that rejects the file tells its user so.
            let Ok(in_dialect) = read(&text, Some(dialect)) else { continue };
            assert_eq!(in_dialect, values, "{dialect:?} differs without a warning");
        }
    }
}

fn read(text: &str, dialect: Option<Dialect>) -> Result<BTreeMap<String, String>, String> {
    let settings = file::parse(text, Layout::Parameters, dialect).map_err(|cause| cause.to_string())?;
    Ok(settings.into_iter().map(|setting| (setting.name, setting.value)).collect())
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let files = [
        "# shop\nexport HOST=db # primary\nPASSWORD='a\"b'\r\nURL=\"pg://${HOST}/\\n$$\"\nEMPTY=\n",
        "A=\"first\nsecond\"\nB=`b`\nC = 'it'\\''s'\n",
        r#"{"db": {"port": 5432, "hosts": ["a", "b"]}, "debug": null, "note": "\u00e9\n"}"#,
        "---\ndb:\n  port: 007\n  key: |\n    one\n    two\nlist:\n  - {a: 'b'}\n  - \"c\"\n",
        "apiVersion: v1\nkind: Secret\ndata:\n  a: Yg==\nstringData:\n  c: d\n",
        r#"{"request_id": "1", "lease_id": "", "lease_duration": 0, "data": {"data": {"a": "b"}, "metadata": {"version": 1}}}"#,
        r#"[{"key": "A", "value": "b"}]"#,
    ];
    let in_utf16 = "\u{feff}A=é\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    files.into_iter().map(|text| text.as_bytes().to_vec()).chain([in_utf16]).collect()
}
