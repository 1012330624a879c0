//! Lists what a program can rely on in a crate, one fact a line, from rustdoc's JSON.
//!
//! <https://docs.rs/rustdoc-types>

use super::syntax::Syntax;
use serde_json::Value;
use std::collections::BTreeSet;

/// Begins the line of a type that cannot gain a member.
pub const EXHAUSTIVE: &str = "exhaustive ";
/// Traits that stable Rust cannot name.
const UNSTABLE_TRAITS: [&str; 4] = ["Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"];

struct Listing<'a> {
    index: &'a Value,
    syntax: Syntax<'a>,
    lines: BTreeSet<String>,
}

/// Returns the sorted lines of a crate.
pub fn of(document: &Value) -> String {
    let syntax = Syntax { paths: &document["paths"] };
    let mut listing = Listing { index: &document["index"], syntax, lines: BTreeSet::new() };
    let root = listing.item(&document["root"]);
    listing.add(text(&root["name"]), root);
    listing.lines.into_iter().map(|line| line + "\n").collect()
}

/// Returns the lines of `client`, with each type that it exports from `api` as if it defined that type. Programs see no difference.
pub fn inline(client: &str, api: &str) -> String {
    let mut lines: Vec<String> = client.lines().map(str::to_owned).collect();
    for export in client.lines() {
        let Some((path, source)) = export.split_once(" = ").filter(|(_, source)| source.starts_with("api::")) else {
            continue;
        };
        lines.retain(|line| line != export);

        // The first path of a line is its subject.
        let is_of_type = |line: &&str| {
            let subject = line.find("api::").and_then(|start| line[start..].strip_prefix(source));
            subject.is_some_and(|rest| !rest.starts_with(char::is_alphanumeric))
        };
        lines.extend(api.lines().filter(is_of_type).map(str::to_owned));
        lines.iter_mut().for_each(|line| *line = line.replace(source, path));
    }
    lines.sort();
    lines.into_iter().map(|line| line + "\n").collect()
}

impl<'a> Listing<'a> {
    /// Null for a private item, and for one of another crate.
    fn item(&self, id: &Value) -> &'a Value {
        &self.index[id.to_string()]
    }

    fn items(&self, ids: &Value) -> Vec<&'a Value> {
        entries(ids).map(|id| self.item(id)).collect()
    }

    /// Adds an item under one of its public paths.
    fn add(&mut self, path: &str, item: &Value) {
        let (kind, inner) = variant(&item["inner"]);
        match kind {
            "module" => self.add_module(path, inner),
            "struct" | "enum" => self.add_type(path, item),
            "trait" => self.add_trait(path, inner),
            _ => drop(self.lines.insert(format!("{path}{}", self.signature(item)))),
        }
    }

    fn add_module(&mut self, path: &str, module: &Value) {
        for item in self.items(&module["items"]) {
            let Some(export) = item["inner"].get("use") else {
                self.add(&format!("{path}::{}", text(&item["name"])), item);
                continue;
            };

            let target = self.item(&export["id"]);
            let exported = format!("{path}::{}", text(&export["name"]));
            if target["crate_id"] != 0 {
                self.lines.insert(format!("{exported} = {}", text(&export["source"])));
            } else {
                self.add(if export["is_glob"] == true { path } else { &exported }, target);
            }
        }
    }

    fn add_type(&mut self, path: &str, item: &Value) {
        let (kind, inner) = variant(&item["inner"]);
        let head = format!("{kind} {path}{}", self.syntax.generics(&inner["generics"]));
        if is_exhaustive(item) {
            self.lines.insert(format!("{EXHAUSTIVE}{head}{}", self.shape(item)));
        } else {
            self.lines.insert(head);
            self.add_members(path, item);
        }

        for implementation in self.items(&inner["impls"]) {
            self.add_implementation(path, &implementation["inner"]["impl"]);
        }
    }

    /// Gives each field or variant its own line, so that more can be added.
    fn add_members(&mut self, path: &str, item: &Value) {
        for member in self.items(member_ids(item)).into_iter().filter(|member| !member.is_null()) {
            let path = format!("{path}::{}", text(&member["name"]));
            if is_exhaustive(member) {
                self.add(&path, member);
            } else {
                self.add_members(&path, member);
                self.lines.insert(path);
            }
        }
    }

    fn add_implementation(&mut self, path: &str, implementation: &Value) {
        let implemented = &implementation["trait"];
        let is_unstable = UNSTABLE_TRAITS.contains(&text(&implemented["path"]));
        if is_unstable || implementation["is_negative"] == true || !implementation["blanket_impl"].is_null() {
            return;
        }

        let generics = self.syntax.generics(&implementation["generics"]);
        let subject = self.syntax.of(&implementation["for"]);
        let mut items = self.items(&implementation["items"]);
        if implemented.is_null() {
            for item in items {
                self.lines.insert(format!("{path}::{} in impl{generics} {subject}", self.member(item)));
            }
        } else {
            // The trait determines the signatures of everything else.
            items.retain(|item| item["inner"].get("assoc_type").is_some());
            let name = self.syntax.path(implemented);
            self.lines.insert(format!("{path}: impl{generics} {name} for {subject} {{{}}}", self.members(&items)));
        }
    }

    /// The required items share a line, because a further one breaks implementations.
    fn add_trait(&mut self, path: &str, definition: &Value) {
        let (provided, required): (Vec<_>, Vec<_>) = self.items(&definition["items"]).into_iter().partition(|item| {
            let (_, inner) = variant(&item["inner"]);
            inner["has_body"] == true || inner["value"].is_string()
        });

        let generics = self.syntax.generics(&definition["generics"]);
        let bounds = self.syntax.bounds(&definition["bounds"]);
        self.lines.insert(format!("trait {path}{generics}: {bounds} {{{}}}", self.members(&required)));
        for item in provided {
            self.lines.insert(format!("{path}::{}", self.member(item)));
        }
    }

    /// Returns all fields or variants.
    fn shape(&self, item: &Value) -> String {
        let ids = member_ids(item);
        let rest = if is_exhaustive(item) { "" } else { ", .." };
        if ids.is_null() { rest.to_owned() } else { format!(" {{{}{rest}}}", self.members(&self.items(ids))) }
    }

    fn members(&self, items: &[&Value]) -> String {
        let mut members: Vec<String> = items.iter().map(|item| self.member(item)).collect();
        members.sort();
        members.join(", ")
    }

    fn member(&self, item: &Value) -> String {
        format!("{}{}", text(&item["name"]), self.signature(item))
    }

    /// Returns what follows an item's name.
    fn signature(&self, item: &Value) -> String {
        let (kind, inner) = variant(&item["inner"]);
        match kind {
            "function" => format!(": {}", self.syntax.function(inner)),
            "struct_field" => format!(": {}", self.syntax.of(inner)),
            "variant" => match inner["discriminant"]["value"].as_str() {
                Some(number) => format!("{} = {number}", self.shape(item)),
                None => self.shape(item),
            },
            _ => format!(": {kind} {}{}", self.syntax.of(&inner["type"]), self.syntax.bounds(&inner["bounds"])),
        }
    }
}

/// Returns the ids of the fields or variants. Null for a unit struct or variant.
fn member_ids(item: &Value) -> &Value {
    let (_, inner) = variant(&item["inner"]);
    let (_, fields) = variant(&inner["kind"]);
    inner.get("variants").or(fields.get("fields")).unwrap_or(fields)
}

/// True if another crate can name all members in a pattern without a wildcard.
fn is_exhaustive(item: &Value) -> bool {
    let (_, inner) = variant(&item["inner"]);
    let (_, fields) = variant(&inner["kind"]);
    let has_private_members = inner["has_stripped_variants"] == true
        || fields["has_stripped_fields"] == true
        || entries(fields).any(Value::is_null);
    !has_private_members && !entries(&item["attrs"]).any(|attribute| attribute == "non_exhaustive")
}

/// Splits an enum, as serde writes it, into the name of its variant and the content.
pub fn variant(value: &Value) -> (&str, &Value) {
    match value.as_object().and_then(|object| object.iter().next()) {
        Some((name, content)) => (name, content),
        None => (text(value), &Value::Null),
    }
}

/// Returns the entries of a list; none for other values.
pub fn entries(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns a string; empty for other values.
pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
