//! Finds the place and the cause of a policy's syntax error, for its author. AWS's messages have neither.

use super::document::statement_positions;
use super::json::Json;
use super::statement::Statement;
use super::{Malformed, Policy, PolicyKind};

/// Why a document is not a policy. It can quote the document.
#[derive(Debug, PartialEq, Eq)]
pub struct Mistake {
    /// `None` if it is outside of the statements.
    pub statement: Option<Place>,
    /// For invalid JSON, it ends with the line and the column.
    pub cause: String,
}

/// Where a statement is. Both numbers start at 1.
#[derive(Debug, PartialEq, Eq)]
pub struct Place {
    /// Its position among the statements.
    pub number: usize,
    /// The line on which it begins.
    pub line: usize,
}

impl Mistake {
    /// Returns `None` for a document that parses.
    pub fn find(kind: PolicyKind, text: &str) -> Option<Self> {
        let malformed = Policy::parse(kind, text).err()?;
        let document: Json = match serde_json::from_str(text) {
            Ok(document) => document,
            Err(error) => return Some(Self { statement: None, cause: error.to_string() }),
        };

        let has_variables = document.items("Version") == [Json::Text("2012-10-17".to_owned())];
        let is_faulty =
            |json: &Json| Statement::parse(json.clone(), kind, has_variables).err().as_ref() == Some(&malformed);
        let statement = document.items("Statement").iter().position(is_faulty).and_then(|index| {
            let start = statement_positions(text)?.get(index)?.start;
            Some(Place { number: index + 1, line: text[..start].matches('\n').count() + 1 })
        });

        let cause = match malformed {
            Malformed::Syntax(details) => details,
            other => other.to_string(),
        };
        Some(Self { statement, cause })
    }
}

impl std::fmt::Display for Mistake {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Some(Place { number, line }) = self.statement {
            write!(f, "statement {number}, from line {line}: ")?;
        }
        f.write_str(&self.cause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_has_its_line_and_cause() {
        let valid = r#"{"Effect": "Allow", "Action": "kms:Sign", "Resource": "*"}"#;
        let second = |statement: &str| format!("{{\"Statement\": [\n{valid},\n{statement}\n]}}");
        for (text, expected) in [
            (second(valid), None),
            (
                second(&valid.replace("Effect", "Efect")),
                Some(r#"statement 2, from line 3: Statement has no element "Efect""#),
            ),
            (second(r#"{"Effect": "Deny"}"#), Some("statement 2, from line 3: Policy statement must contain actions.")),
            (second(""), Some("trailing comma at line 4 column 1")),
            (r#"{"Statement": 1}"#.to_owned(), Some("statement 1, from line 1: Statement is not an object")),
            (
                r#"{"Verison": "1", "Statement": 1}"#.to_owned(),
                Some(r#"the policy's member "Verison" is unknown or has a wrong value"#),
            ),
            ("[]".to_owned(), Some("not an object")),
        ] {
            let mistake = Mistake::find(PolicyKind::Identity, &text).map(|mistake| mistake.to_string());
            assert_eq!(mistake.as_deref(), expected, "{text}");
        }
    }
}
