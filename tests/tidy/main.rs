//! Rules that are checked by reading the sources: dependencies, forbidden words in code that applies changes, the first
//! line of a file.

mod edges;
mod families;
mod layers;
mod pages;
mod points;
mod replicas;
mod sources;
mod version;

use std::path::Path;

/// Returns the names of the crates of AWS's services.
fn services() -> Vec<String> {
    let entries = std::fs::read_dir(tests::checkout().join("crates/services")).expect("there are services");
    let names: Vec<String> = entries.map(|entry| crate_of(&entry.expect("an entry").path())).collect();
    assert!(names.len() >= 4, "{names:?}");
    names
}

/// Returns the name of the crate that contains an absolute path.
fn crate_of(path: &Path) -> String {
    let root = path.ancestors().find(|directory| directory.join("Cargo.toml").exists()).expect("a path in a crate");
    root.file_name().expect("a name").to_string_lossy().into_owned()
}
