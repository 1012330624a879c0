//! Debian's qemu, unpacked into the cache directory. Installing it could remove other versions of qemu's packages.

use crate::debian;
use crate::deploy_tools::directories_of_libraries;
use crate::environment::{cache, note};
use anyhow::Result;
use std::path::PathBuf;

/// The packages with qemu's modules and firmware.
const PARTS: [&str; 3] = ["qemu-system-common", "qemu-system-data", "seabios"];

/// Returns a script that runs `qemu-system-x86_64`. Fetches the program if it is missing.
pub fn fetch() -> Result<PathBuf> {
    let directory = cache()?.join("tools/qemu");
    let script = directory.join("qemu");
    if script.exists() {
        return Ok(script);
    }

    note("fetching qemu from Debian (nothing is installed)");
    let root = directory.join("root");
    // Every machine already has its libc.
    let is_wanted = |name: &str| name.starts_with("lib") && name != "libc6" || PARTS.contains(&name);
    debian::unpack("qemu-system-x86", is_wanted, &root)?;

    let libraries = std::env::join_paths(directories_of_libraries(&root)?)?;
    let usr = root.join("usr").display().to_string();
    let variables =
        format!("LD_LIBRARY_PATH='{}' QEMU_MODULE_DIR='{usr}/lib/x86_64-linux-gnu/qemu'", libraries.display());
    let program = format!("'{usr}/bin/qemu-system-x86_64' -L '{usr}/share/qemu' -L '{usr}/share/seabios'");
    debian::write_script(&script, &format!("exec env {variables} {program} \"$@\""))?;
    Ok(script)
}
