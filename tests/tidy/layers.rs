//! The modules of `node` have no circular dependencies, not even through a third module, and none uses a directory above its own.

use crate::sources::{product, rust_files};
use std::collections::{BTreeMap, BTreeSet};
use tests::checkout;

/// The layers of the crate, from the top. A module may use its own layer and the later ones.
const LAYERS: [&str; 5] = ["process", "lifecycle", "tasks", "state", "base"];

/// The directory whose modules lie one level deeper, grouped by subject.
const GROUPED_LAYER: &str = "tasks";

/// Returns the modules of the crate that a source names, as `directory::module`.
fn used(source: &str) -> BTreeSet<String> {
    let code: String = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let mut names = BTreeSet::new();
    for (name, rest) in code.split("crate::").skip(1).flat_map(first_parts) {
        match rest.strip_prefix("::").filter(|_| LAYERS.contains(&name)) {
            Some(rest) if name == GROUPED_LAYER => {
                for (group, rest) in first_parts(rest) {
                    let modules = first_parts(rest.trim_start_matches("::"));
                    names.extend(modules.into_iter().map(|(module, _)| format!("{name}::{group}::{module}")));
                }
            }
            Some(rest) => names.extend(first_parts(rest).into_iter().map(|(module, _)| format!("{name}::{module}"))),
            None => {
                names.insert(name.to_owned());
            }
        }
    }
    names
}

/// Splits off the first segment of a path: `a::b` gives `("a", "::b")`. A list in braces gives one pair per item.
fn first_parts(path: &str) -> Vec<(&str, &str)> {
    let items = path.strip_prefix('{').map_or_else(|| vec![path], top_level).into_iter().map(str::trim);
    items
        .map(|item| item.split_at(item.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(item.len())))
        .collect()
}

/// Splits a list at its top-level commas. `list` starts after the opening brace, and is read up to the closing one.
fn top_level(list: &str) -> Vec<&str> {
    let mut depth = 0;
    let mut begin = 0;
    let mut items = Vec::new();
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
fn cycle(mut uses: BTreeMap<String, BTreeSet<String>>) -> BTreeMap<String, BTreeSet<String>> {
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
    let root = checkout().join("crates/node/node/src");
    let mut uses: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for path in rust_files(&root) {
        let place = path.strip_prefix(&root).expect("a file of the crate").with_extension("");
        let depth = if place.starts_with(GROUPED_LAYER) { 3 } else { 2 };
        let parts: Vec<_> = place.iter().take(depth).map(|name| name.to_string_lossy()).collect();
        let module = parts.join("::");
        if module != "lib" {
            let others = used(&product(&path)).into_iter().filter(|name| *name != module);
            uses.entry(module.clone()).or_default().extend(others);
        }
    }

    // Two known dependencies show that the parser works.
    assert!(uses["lifecycle::supervisor"].contains("lifecycle::start"), "the sources are read wrongly: {uses:?}");
    assert!(
        uses["tasks::cluster::cluster_api"].contains("tasks::cluster::membership"),
        "groups are read wrongly: {uses:?}"
    );

    let layer = |module: &str| LAYERS.iter().position(|layer| module.starts_with(&format!("{layer}::")));
    for (module, used) in &uses {
        assert!(layer(module).is_some(), "{module} is in none of {LAYERS:?}");
        let above: Vec<_> = used.iter().filter(|used| layer(used).is_some() && layer(used) < layer(module)).collect();
        assert!(above.is_empty(), "{module} uses {above:?}");
    }

    let cycle = cycle(uses);
    assert!(cycle.is_empty(), "modules that use each other: {cycle:?}");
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

    // No cycle: the nested `a` is `b::a`, and a comment does not count.
    assert!(
        cycle(uses(&[("a", "use crate::{b::{x, a}, c};"), ("b", "crate::c::f()"), ("c", "// crate::a")])).is_empty()
    );

    // The cycle has a, b and c. The module e only uses it.
    assert_eq!(
        cycle(uses(&[
            ("a", "use crate::b;"),
            ("b", "use crate::{X, c::{d}};"),
            ("c", "crate::a::f()"),
            ("e", "use crate::a;")
        ]))
        .len(),
        3
    );
}
