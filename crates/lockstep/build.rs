//! Records the optimization level, so that an unoptimized server can log a warning. On Linux, links RocksDB's C++ library
//! statically, so that the program also loads on systems with an older one (decision 185).

use std::env;
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-changed=arc4random.c");
    println!("cargo::rustc-env=LOCKSTEP_OPT_LEVEL={}", env::var("OPT_LEVEL")?);

    let target = env::var("TARGET")?;
    let has_rocksdb = env::var_os("CARGO_FEATURE_SERVER").is_some();
    if has_rocksdb
        && target.ends_with("-linux-gnu")
        && let Err(cause) = link_static_libstdcxx(&target)
    {
        println!("cargo::warning=libstdc++ is linked dynamically: {cause}");
    }
    Ok(())
}

/// librocksdb-sys passes `-lstdc++`, on which `-static-libstdc++` has no effect. But the linker searches our directory before the
/// compiler's, and finds a linker script there that names the static library.
fn link_static_libstdcxx(target: &str) -> Result<(), Box<dyn Error>> {
    let compiler = compiler(target)?;
    let output = Command::new(&compiler).arg("-print-file-name=libstdc++.a").output();
    let printed = String::from_utf8(output.map_err(|cause| format!("cannot start {compiler}: {cause}"))?.stdout)?;
    let library = printed.trim();
    if !Path::new(library).is_file() {
        return Err(format!("{compiler} has no libstdc++.a").into());
    }
    // An upgrade of the compiler replaces or moves it.
    println!("cargo::rerun-if-changed={library}");

    let directory = PathBuf::from(env::var("OUT_DIR")?);
    let object = directory.join("arc4random.o");
    let status =
        Command::new(&compiler).args(["-xc", "-O2", "-fPIC", "-c", "arc4random.c", "-o"]).arg(&object).status()?;
    if !status.success() {
        return Err(format!("failed to compile arc4random.c: {status}").into());
    }

    fs::write(directory.join("libstdc++.a"), format!("INPUT(\"{}\" \"{library}\")\n", object.display()))?;
    println!("cargo::rustc-link-search=native={}", directory.display());
    Ok(())
}

/// Returns the compiler of RocksDB, whose headers the library must match.
fn compiler(target: &str) -> Result<String, Box<dyn Error>> {
    let variable = format!("CXX_{}", target.replace('-', "_"));
    println!("cargo::rerun-if-env-changed={variable}");
    println!("cargo::rerun-if-env-changed=CXX");

    if let Ok(compiler) = env::var(&variable) {
        return Ok(compiler);
    }
    if env::var("HOST")? != target {
        return Err(format!("{variable} is not set").into());
    }
    Ok(env::var("CXX").unwrap_or_else(|_| "c++".to_owned()))
}
