//! Edits policies as text: replaces names of principals, and formats policies like KMS.

use super::json::Json;
use std::collections::HashSet;
use std::fmt::{self, Write as _};

/// A document that [`Policy::parse`](super::Policy::parse) accepts, as JSON.
#[derive(Debug, Clone, PartialEq)]
pub struct PolicyText(Json);

/// The members of policies and statements, in the order in which AWS shows them.
const MEMBERS: [&str; 12] = [
    "Version",
    "Id",
    "Statement",
    "Sid",
    "Effect",
    "Principal",
    "NotPrincipal",
    "Action",
    "NotAction",
    "Resource",
    "NotResource",
    "Condition",
];

/// Formats a document like KMS, with spaces inside brackets and around colons.
pub struct Pretty<'a>(&'a PolicyText);

impl PolicyText {
    /// Parses a document. Returns `None` if it is not JSON.
    pub fn parse(text: &str) -> Option<Self> {
        serde_json::from_str(text).ok().map(Self)
    }

    /// Replaces the names of AWS principals in `Principal` and `NotPrincipal`. `rename` returns `None` to keep a name. A list of
    /// one principal becomes a string, as in AWS.
    pub fn rename_principals(&mut self, mut rename: impl FnMut(&str) -> Option<String>) {
        let statements = member(&mut self.0, "Statement").map(items).unwrap_or_default();
        for statement in statements {
            for element in ["Principal", "NotPrincipal"] {
                let Some(names) = member(statement, element).and_then(|element| member(element, "AWS")) else {
                    continue;
                };
                for name in items(names) {
                    if let Json::Text(text) = name
                        && let Some(new) = rename(text)
                    {
                        *text = new;
                    }
                }
                unwrap_single_item(names);
            }
        }
    }

    /// Removes the Sids that an earlier statement has. Returns whether there were any.
    pub fn remove_repeated_sids(&mut self) -> bool {
        let mut sids = HashSet::new();
        let mut is_changed = false;
        for statement in member(&mut self.0, "Statement").map(items).unwrap_or_default() {
            let Json::Object(members) = statement else { continue };
            members.retain(|(name, value)| {
                let is_repeated = name == "Sid" && matches!(value, Json::Text(sid) if !sids.insert(sid.clone()));
                is_changed |= is_repeated;
                !is_repeated
            });
        }
        is_changed
    }

    /// Keeps the statements for whose index `keep` returns true. A single statement becomes a list.
    pub(super) fn retain_statements(&mut self, keep: impl Fn(usize) -> bool) {
        let Some(statements) = member(&mut self.0, "Statement") else { return };
        let kept = items(statements).iter().enumerate().filter(|(index, _)| keep(*index));
        *statements = Json::List(kept.map(|(_, statement)| statement.clone()).collect());
    }

    /// Changes the document like SNS: the members are in AWS's order, and a list of one action, resource or principal becomes a string.
    pub fn normalize(&mut self) {
        sort_members(&mut self.0);
        for statement in member(&mut self.0, "Statement").map(items).unwrap_or_default() {
            sort_members(statement);
            let Json::Object(members) = statement else { continue };
            for (name, value) in members {
                match value {
                    Json::Object(principals) if name.ends_with("Principal") => {
                        for (_, names) in principals {
                            unwrap_single_item(names);
                        }
                    }
                    value => unwrap_single_item(value),
                }
            }
        }
    }

    /// Formats the document like KMS.
    pub fn pretty(&self) -> Pretty<'_> {
        Pretty(self)
    }
}

/// Without white space.
impl fmt::Display for PolicyText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write(f, &self.0, None)
    }
}

impl fmt::Display for Pretty<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write(f, &self.0.0, Some(0))
    }
}

/// `depth` counts the objects around the value. `None` writes no white space.
fn write(f: &mut fmt::Formatter<'_>, json: &Json, depth: Option<usize>) -> fmt::Result {
    let space = if depth.is_some() { " " } else { "" };
    let new_line = |f: &mut fmt::Formatter<'_>, depth: Option<usize>| match depth {
        Some(depth) => write!(f, "\n{:1$}", "", 2 * depth),
        None => Ok(()),
    };
    match json {
        Json::Null => f.write_str("null"),
        Json::Scalar(text) => f.write_str(text),
        Json::Text(text) => quote(f, text),
        Json::List(items) => {
            f.write_char('[')?;
            for (index, item) in items.iter().enumerate() {
                f.write_str(if index > 0 { "," } else { "" })?;
                f.write_str(space)?;
                write(f, item, depth)?;
            }
            write!(f, "{space}]")
        }
        Json::Object(members) if members.is_empty() => write!(f, "{{{space}}}"),
        Json::Object(members) => {
            f.write_char('{')?;
            let inner = depth.map(|depth| depth + 1);
            for (index, (name, value)) in members.iter().enumerate() {
                f.write_str(if index > 0 { "," } else { "" })?;
                new_line(f, inner)?;
                quote(f, name)?;
                write!(f, "{space}:{space}")?;
                write(f, value, inner)?;
            }
            new_line(f, depth)?;
            f.write_char('}')
        }
    }
}

fn quote(f: &mut fmt::Formatter<'_>, text: &str) -> fmt::Result {
    f.write_str(&serde_json::to_string(text).expect("a text is JSON"))
}

fn member<'a>(json: &'a mut Json, name: &str) -> Option<&'a mut Json> {
    let Json::Object(members) = json else { return None };
    members.iter_mut().find(|(found, _)| found == name).map(|(_, value)| value)
}

fn sort_members(json: &mut Json) {
    if let Json::Object(members) = json {
        members.sort_by_key(|(name, _)| MEMBERS.iter().position(|known| known == name));
    }
}

/// Replaces a list of one item by the item.
fn unwrap_single_item(json: &mut Json) {
    if let Json::List(list) = json
        && list.len() == 1
    {
        *json = list.remove(0);
    }
}

/// The items of a list, or a single value as a list.
fn items(json: &mut Json) -> &mut [Json] {
    match json {
        Json::List(items) => items,
        json => std::slice::from_mut(json),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::expect;

    const POLICY: &str = r#"{"Version":"2012-10-17","Statement":[
        {"Sid":"a \"b\"\u00e9","Effect":"Allow","Principal":{"AWS":["ann"],"Service":["ann"]},"Action":["kms:*"],
         "Condition":{"Bool":{"aws:SecureTransport":true},"NumericLessThan":{"x":1.5},"StringEquals":{}},"Resource":"*"},
        {"NotPrincipal":{"AWS":["ann","bob"]},"Resource":[]},{"Principal":"*"}]}"#;

    #[test]
    fn principals_are_renamed_where_a_statement_names_them_and_nowhere_else() {
        let mut text = PolicyText::parse(POLICY).expect("JSON");
        text.rename_principals(|name| (name == "ann").then(|| "AIDA".to_owned()));
        expect![[r#"{"Version":"2012-10-17","Statement":[{"Sid":"a \"b\"é","Effect":"Allow","Principal":{"AWS":"AIDA","Service":["ann"]},"Action":["kms:*"],"Condition":{"Bool":{"aws:SecureTransport":true},"NumericLessThan":{"x":1.5},"StringEquals":{}},"Resource":"*"},{"NotPrincipal":{"AWS":["AIDA","bob"]},"Resource":[]},{"Principal":"*"}]}"#]]
            .assert_eq(&text.to_string());
        assert_eq!(PolicyText::parse(&text.to_string()), Some(text.clone()));
        assert_eq!(PolicyText::parse(&text.pretty().to_string()), Some(text));
    }

    #[test]
    fn a_normalized_policy_is_that_of_sns() {
        let mut text = PolicyText::parse(POLICY).expect("JSON");
        text.normalize();
        expect![[r#"{"Version":"2012-10-17","Statement":[{"Sid":"a \"b\"é","Effect":"Allow","Principal":{"AWS":"ann","Service":"ann"},"Action":"kms:*","Resource":"*","Condition":{"Bool":{"aws:SecureTransport":true},"NumericLessThan":{"x":1.5},"StringEquals":{}}},{"NotPrincipal":{"AWS":["ann","bob"]},"Resource":[]},{"Principal":"*"}]}"#]]
            .assert_eq(&text.to_string());
    }

    #[test]
    fn the_layout_is_that_of_kms() {
        let text = PolicyText::parse(POLICY).expect("JSON");
        expect![[r#"
            {
              "Version" : "2012-10-17",
              "Statement" : [ {
                "Sid" : "a \"b\"é",
                "Effect" : "Allow",
                "Principal" : {
                  "AWS" : [ "ann" ],
                  "Service" : [ "ann" ]
                },
                "Action" : [ "kms:*" ],
                "Condition" : {
                  "Bool" : {
                    "aws:SecureTransport" : true
                  },
                  "NumericLessThan" : {
                    "x" : 1.5
                  },
                  "StringEquals" : { }
                },
                "Resource" : "*"
              }, {
                "NotPrincipal" : {
                  "AWS" : [ "ann", "bob" ]
                },
                "Resource" : [ ]
              }, {
                "Principal" : "*"
              } ]
            }"#]]
        .assert_eq(&text.pretty().to_string());
    }
}
