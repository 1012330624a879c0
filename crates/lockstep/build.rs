//! Records the optimization level, so that an unoptimized server can log a warning. On Linux, links RocksDB's C++ library
//! statically, so that the program also loads on systems with an older one (decision 185), and lets it allocate with mimalloc
//! (decision 9).

use std::env;
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-env=LOCKSTEP_OPT_LEVEL={}", env::var("OPT_LEVEL")?);

    let target = env::var("TARGET")?;
    let has_rocksdb = env::var_os("CARGO_FEATURE_SERVER").is_some();
    if has_rocksdb && target.ends_with("-linux-gnu") {
        // A shared libstdc++ or RocksDB could pass mimalloc's blocks to glibc's `free`.
        match link_static_libstdcxx(&target) {
            Ok(()) if is_rocksdb_static() => redirect_operator_new(&target)?,
            Ok(()) => {}
            Err(cause) => println!("cargo::warning=libstdc++ is linked dynamically: {cause}"),
        }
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
    let object = compile(&compiler, "arc4random.c")?;
    fs::write(directory.join("libstdc++.a"), format!("INPUT(\"{}\" \"{library}\")\n", object.display()))?;
    println!("cargo::rustc-link-search=native={}", directory.display());
    Ok(())
}

/// Returns whether librocksdb-sys links RocksDB statically. It does so unless it is pointed to a shared library.
fn is_rocksdb_static() -> bool {
    println!("cargo::rerun-if-env-changed=ROCKSDB_LIB_DIR");
    println!("cargo::rerun-if-env-changed=ROCKSDB_STATIC");

    env::var_os("ROCKSDB_LIB_DIR").is_none() || env::var_os("ROCKSDB_STATIC").is_some()
}

/// Links `operator_new.c` into the binaries. Tests of the library have no mimalloc.
fn redirect_operator_new(target: &str) -> Result<(), Box<dyn Error>> {
    let object = compile(&compiler(target)?, "operator_new.c")?;
    println!("cargo::rustc-link-arg-bins={}", object.display());
    for symbol in ["_Znwm", "_Znam", "free", "malloc_usable_size"] {
        println!("cargo::rustc-link-arg-bins=-Wl,--wrap={symbol}");
    }
    Ok(())
}

/// Compiles a C file of this crate, and returns the path of its object.
fn compile(compiler: &str, source: &str) -> Result<PathBuf, Box<dyn Error>> {
    println!("cargo::rerun-if-changed={source}");

    let object = PathBuf::from(env::var("OUT_DIR")?).join(source).with_extension("o");
    let status = Command::new(compiler).args(["-xc", "-O2", "-fPIC", "-c", source, "-o"]).arg(&object).status()?;
    if !status.success() {
        return Err(format!("failed to compile {source}: {status}").into());
    }
    Ok(object)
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
