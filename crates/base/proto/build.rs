//! Compiles the public API: messages with redacting Debug, and gRPC clients.
//!
//! Servers are not generated: the gateway dispatches every operation through one path.

#[path = "build/empty_lists.rs"]
mod empty_lists;
#[path = "build/extensible.rs"]
mod extensible;
#[path = "build/paging.rs"]
mod paging;
#[path = "build/redaction.rs"]
mod redaction;
#[path = "build/tags.rs"]
mod tags;

use std::io::Write as _;
use std::path::{Path, PathBuf};

const ROOT: &str = "../../../proto/api";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo::rerun-if-changed={ROOT}");
    println!("cargo::rerun-if-changed=build");
    let mut compiler = protox::Compiler::new([ROOT])?;
    compiler.include_imports(true).include_source_info(true).open_files(protos(Path::new(ROOT))?)?;
    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    std::fs::write(out.join("descriptors.bin"), compiler.encode_file_descriptor_set())?;

    let mut files = compiler.file_descriptor_set();
    empty_lists::add(&mut files);
    let redacted = redaction::redacted_fields(&compiler);
    std::fs::write(out.join("redaction.rs"), redaction::debug_impls(&files, &redacted))?;
    std::fs::write(out.join("tags.rs"), tags::conversions(&files))?;

    // Messages with sensitive fields get the Debug of redaction.rs instead of a derived one.
    let hidden = redaction::messages_of(&redacted);
    let mut builder = tonic_prost_build::configure().build_server(false).btree_map(".").bytes(".").skip_debug(hidden);
    let pool = compiler.descriptor_pool();
    let extensible = extensible::names(&pool)?;
    for name in &extensible {
        builder = builder.type_attribute(format!(".{name}"), "#[non_exhaustive]");
    }
    builder.compile_fds(files)?;

    for message in extensible.iter().filter_map(|name| pool.get_message_by_name(name)) {
        append(&out, message.package_name(), &extensible::setters(&message))?;
    }
    for service in pool.services() {
        let paged: String = service.methods().filter_map(|method| paging::implementation(&method)).collect();
        append(&out, service.package_name(), &paged)?;
    }
    Ok(())
}

/// Adds Rust source to the module that prost has just written for a package.
fn append(out: &Path, package: &str, source: &str) -> std::io::Result<()> {
    let mut module = std::fs::File::options().append(true).open(out.join(format!("{package}.rs")))?;
    module.write_all(source.as_bytes())
}

/// Returns every proto below a directory, sorted, with relative paths.
fn protos(root: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let mut directories = vec![root.to_owned()];
    while let Some(directory) = directories.pop() {
        for entry in std::fs::read_dir(directory)? {
            let path = entry?.path();
            if path.is_dir() {
                directories.push(path);
            } else if path.extension().is_some_and(|extension| extension == "proto") {
                found.push(path.strip_prefix(root).expect("it was found below the root").to_owned());
            }
        }
    }
    found.sort();
    Ok(found)
}
