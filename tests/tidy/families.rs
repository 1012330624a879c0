//! Each directory of `crates` is a layer, and no crate depends on one above its own. ARCHITECTURE.md draws the layers.

use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;
use tests::checkout;

/// From the bottom.
const LAYERS: [&str; 12] = [
    "base",
    "security",
    "replication",
    "framework",
    "tools",
    "services",
    "connectors",
    "gateway",
    "node",
    "cli",
    "lockstep",
    "xtask",
];

/// A crate below `crates`.
struct Package {
    /// Index in [`LAYERS`].
    layer: usize,
    /// Also those of its tests and its build script.
    dependencies: Vec<String>,
}

fn packages() -> BTreeMap<String, Package> {
    let metadata = crate::edges::metadata();
    let text = |value: &Value| value.as_str().expect("a string").to_owned();
    let crates = Path::new(&text(&metadata["workspace_root"])).join("crates");
    let mut packages = BTreeMap::new();
    for package in metadata["packages"].as_array().expect("a list") {
        let manifest = text(&package["manifest_path"]);
        let Ok(place) = Path::new(&manifest).strip_prefix(&crates) else { continue };
        let layer = LAYERS.iter().position(|layer| place.starts_with(layer));
        let layer = layer.unwrap_or_else(|| panic!("{} is in none of {LAYERS:?}", place.display()));

        let edges = package["dependencies"].as_array().expect("a list");
        let dependencies = edges.iter().map(|edge| text(&edge["name"])).collect();
        packages.insert(text(&package["name"]), Package { layer, dependencies });
    }
    packages
}

#[test]
fn no_dependency_runs_upwards() {
    let packages = packages();
    assert!(packages["kms"].dependencies.contains(&"crypto".to_owned()), "the manifests are read wrongly");

    let mut upwards = Vec::new();
    for (name, package) in &packages {
        for dependency in &package.dependencies {
            if packages.get(dependency).is_some_and(|used| used.layer > package.layer) {
                upwards.push(format!("{name} uses {dependency}"));
            }
        }
    }
    assert!(upwards.is_empty(), "{upwards:?}: the layers are, from the bottom, {LAYERS:?}");
}

#[test]
fn the_drawing_has_each_crate_in_its_layer() {
    let page = std::fs::read_to_string(checkout().join("ARCHITECTURE.md")).expect("the page");
    let (_, section) = page.split_once("## Layers").expect("the section");
    let drawing = section.split("```").nth(1).expect("a drawing");

    // A line that begins with a layer's name starts that layer. It may go on in indented lines.
    let mut layer = "";
    let mut drawn = BTreeMap::new();
    for line in drawing.lines() {
        let mut words = line.split_whitespace();
        if !line.starts_with(' ') {
            let Some(first) = words.next() else { continue };
            layer = first.trim_end_matches('/');
            if !first.ends_with('/') {
                drawn.insert(first.to_owned(), layer);
            }
        }
        drawn.extend(words.map(|name| (name.to_owned(), layer)));
    }

    let actual: BTreeMap<_, _> = packages().into_iter().map(|(name, package)| (name, LAYERS[package.layer])).collect();
    assert_eq!(drawn, actual);
}
