//! The modules of `node` have no circular dependencies, not even through a third module.

use crate::sources::{product, rust_files};
use std::collections::{BTreeMap, BTreeSet};
use tests::checkout;

/// Names that the crate's root exports from a folder, for paths such as `crate::Folder`.
const EXPORTED: &[(&str, &str)] = &[("Folder", "disk")];

/// Returns the modules of the crate that a source names, by the first part of their paths.
fn used(source: &str) -> BTreeSet<String> {
    let code: String = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let mut names = BTreeSet::new();
    for path in code.split("crate::").skip(1) {
        let list = match path.strip_prefix('{') {
            Some(list) => top_level(list),
            None => vec![path],
        };
        for item in list {
            let name: String = item.trim().chars().take_while(|char| char.is_alphanumeric() || *char == '_').collect();
            let exported = EXPORTED.iter().find(|(export, _)| *export == name);
            names.insert(exported.map_or(name, |(_, module)| (*module).to_owned()));
        }
    }
    names
}

/// Returns the items of a list in braces, without its opening brace.
fn top_level(list: &str) -> Vec<&str> {
    let (mut depth, mut begin, mut items) = (0, 0, Vec::new());
    for (at, char) in list.char_indices() {
        match char {
            '{' => depth += 1,
            '}' if depth > 0 => depth -= 1,
            ',' | '}' if depth == 0 => {
                items.push(&list[begin..at]);
                begin = at + 1;
                if char == '}' {
                    break;
                }
            }
            _ => {}
        }
    }
    items
}

/// Repeatedly removes the modules that use none of the remaining ones, or that none of them uses. The remaining modules form circles.
fn circle(mut uses: BTreeMap<String, BTreeSet<String>>) -> BTreeMap<String, BTreeSet<String>> {
    loop {
        let left: BTreeSet<String> = uses.keys().cloned().collect();
        uses.values_mut().for_each(|used| used.retain(|name| left.contains(name)));
        let is_used: BTreeSet<String> = uses.values().flatten().cloned().collect();
        uses.retain(|name, used| !used.is_empty() && is_used.contains(name));
        if uses.len() == left.len() {
            return uses;
        }
    }
}

#[test]
fn the_modules_of_node_form_no_circle() {
    let root = checkout().join("crates/node/src");
    let mut uses: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for path in rust_files(&root) {
        let place = path.strip_prefix(&root).expect("a file of the crate").with_extension("");
        let module = place.iter().next().and_then(|name| name.to_str()).expect("a name").to_owned();
        if module != "lib" {
            let others = used(&product(&path)).into_iter().filter(|name| *name != module);
            uses.entry(module.clone()).or_default().extend(others);
        }
    }
    assert!(uses["supervisor"].contains("start"), "the sources are read wrongly: {uses:?}");
    let circle = circle(uses);
    assert!(circle.is_empty(), "modules that use each other: {circle:?}");
}

#[test]
fn a_circle_is_found_through_a_third_module() {
    let uses = |edges: &[(&str, &str)]| {
        let mut uses: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for (from, to) in edges {
            uses.entry((*from).to_owned()).or_default().extend(used(to));
        }
        uses
    };
    assert!(
        circle(uses(&[("a", "use crate::{b::{x, a}, c};"), ("b", "crate::c::f()"), ("c", "// crate::a")])).is_empty()
    );
    assert_eq!(
        circle(uses(&[
            ("a", "use crate::b;"),
            ("b", "use crate::{X, c::{d}};"),
            ("c", "crate::a::f()"),
            ("e", "use crate::a;")
        ]))
        .len(),
        3
    );
}
