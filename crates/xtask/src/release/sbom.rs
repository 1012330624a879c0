//! The software bill of materials, in CycloneDX. Syft writes it from Cargo.lock, which also has the crates of tests and of other
//! systems, and lacks licences and native code. This module corrects both.

use crate::conda;
use crate::dependencies::{self, Crate, LIBSTDCXX_LICENCE};
use crate::environment::checkout;
use crate::output::output_of;
use crate::platform::Platform;
use crate::version::VERSION;
use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use std::process::Command;

/// conda-forge's package of Syft.
const SYFT: &str = "syft=1.44.0";

/// Returns the SBOM of a platform's whole program.
pub fn generate(platform: Platform) -> Result<String> {
    let mut syft = Command::new(conda::fetch("syft", &[SYFT])?.join("syft"));
    syft.args(["scan", "file:Cargo.lock", "--quiet", "--output", "cyclonedx-json@1.6"]).current_dir(checkout());
    syft.args(["--source-name", "lockstep", "--source-version", VERSION]).env("SYFT_CHECK_FOR_APP_UPDATE", "false");
    let mut sbom: Value = serde_json::from_str(&output_of(&mut syft)?)?;

    let mut components = linked_components(&sbom["components"], &dependencies::linked(platform)?)?;
    // A prebuilt program does not tell reliably which version it has linked.
    components.push(json!({ "type": "library", "name": "libstdc++", "licenses": licences(LIBSTDCXX_LICENCE) }));

    let rustc = output_of(Command::new("rustc").arg("--version"))?;
    let version = rustc.split(' ').nth(1).context("rustc prints no version")?;
    components.push(library("rust-std", version, "MIT OR Apache-2.0"));

    sbom["components"] = components.into();
    sbom["metadata"]["component"]["type"] = "application".into();
    // The graph of Cargo.lock has edges that exist only in tests.
    sbom.as_object_mut().context("Syft printed no object")?.remove("dependencies");
    Ok(serde_json::to_string_pretty(&sbom)?)
}

fn linked_components(scanned: &Value, crates: &[Crate]) -> Result<Vec<Value>> {
    let scanned: Vec<_> = scanned.as_array().into_iter().flatten().collect();
    let mut components = Vec::new();

    // Scanners would mistake our own crates, such as `raft`, for those of the same name on crates.io.
    for Crate { name, version, licence, native, .. } in crates.iter().filter(|linked| linked.is_third_party) {
        let component = scanned.iter().find(|component| component["name"] == *name && component["version"] == *version);
        let mut component = Value::clone(component.with_context(|| format!("Syft did not find {name} {version}"))?);
        component["licenses"] = licences(licence);
        components.push(component);
        components.extend(native.map(|native| library(native.name, native.version, native.licence)));
    }
    Ok(components)
}

fn library(name: &str, version: &str, licence: &str) -> Value {
    let purl = format!("pkg:generic/{}@{version}", name.to_lowercase());
    json!({ "type": "library", "name": name, "version": version, "purl": purl, "licenses": licences(licence) })
}

fn licences(expression: &str) -> Value {
    json!([{ "expression": expression }])
}
