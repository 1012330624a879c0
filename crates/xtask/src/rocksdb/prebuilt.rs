//! conda-forge's RocksDB for development clusters and tests. It saves compiling ours, but has no fast CRC32, so optimized builds and
//! packages never use it.
//!
//! Its static library is merged with the libraries that it calls. Programs then link it as they link ours, and need nothing from
//! conda-forge at run time.

use super::{LIBRARY, Sources, locked_version};
use crate::conda;
use crate::environment::{cache, checkout, note, run};
use crate::output::output_of;
use crate::platform::Platform;
use anyhow::{Context as _, Result, ensure};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The version of RocksDB. It must be that of librocksdb-sys, whose headers make the bindings.
const VERSION: &str = "11.8.1";
/// The build of that version. Another one may call other libraries.
const BUILD: &str = "h5280e37_1_default";
/// The version of libstdc++ with which it was compiled. Debian 12's lacks some of its functions.
const LIBSTDCXX: &str = "14.4.0";

/// conda-forge has no static Snappy, so this compiles the copy in librocksdb-sys. That one lacks an overload of later versions.
const SNAPPY: &str = r#"
#include "snappy.cc"
#include "snappy-sinksource.cc"
namespace snappy {
size_t Compress(Source* source, Sink* sink) { return Compress(source, sink, CompressionOptions()); }
}
"#;
/// A program that links only if the merged library is complete.
const PROBE: &str =
    "extern void* rocksdb_options_create(void);\nint main(void) { return !rocksdb_options_create(); }\n";

/// Returns the directory of the library, which is fetched if it is missing. Returns `None` on machines that cannot have it.
pub fn library() -> Result<Option<PathBuf>> {
    let lock = fs::read_to_string(checkout().join("Cargo.lock"))?;
    let is_locked_version = locked_version(&lock)?.ends_with(&format!("+{VERSION}"));
    if Platform::HOST != Platform::X86_64 || !is_locked_version {
        return Ok(None);
    }

    let directory = cache()?.join("rocksdb-conda");
    fs::create_dir_all(&directory)?;
    let lock = File::create(directory.join("lock"))?;
    lock.lock()?;

    let stamp = directory.join("librocksdb.stamp");
    let wanted = format!("{VERSION} {BUILD} {LIBSTDCXX}\n{SNAPPY}");
    if fs::read_to_string(&stamp).is_ok_and(|merged| merged == wanted) {
        return Ok(Some(directory));
    }
    if !conda::is_available() {
        return Ok(None);
    }

    // A failure is remembered. Otherwise each command could choose another library, and compile the program again.
    let failure = directory.join("failed");
    let has_failed = fs::read_to_string(&failure).is_ok_and(|failed| failed == wanted);
    ensure!(!has_failed, "it failed before; remove {} to try it again", failure.display());

    let work = directory.join("work");
    let merged = merge(&work);
    if merged.is_err() {
        fs::write(&failure, &wanted)?;
    }

    fs::rename(merged?, directory.join(LIBRARY))?;
    fs::write(&stamp, &wanted)?;
    fs::remove_dir_all(work)?;
    Ok(Some(directory))
}

/// Fetches the packages, and merges their libraries in the directory `work`. Returns the path of the result.
fn merge(work: &Path) -> Result<PathBuf> {
    let rocksdb = format!("rocksdb={VERSION}={BUILD}");
    let libstdcxx = format!("libstdcxx-devel_linux-64={LIBSTDCXX}");
    let libraries = conda::fetch("rocksdb", &[&rocksdb, &libstdcxx, "zlib", "zstd-static"])?.with_file_name("lib");
    note("preparing conda-forge's RocksDB");

    let _ = fs::remove_dir_all(work);
    fs::create_dir_all(work)?;
    let tool = |program: &str| {
        let mut command = Command::new(program);
        command.current_dir(work);
        command
    };

    // The archiver's scripts cannot quote paths, so they get copies with plain names.
    let mut script = format!("create {LIBRARY}\n");
    let static_libstdcxx = format!("gcc/x86_64-conda-linux-gnu/{LIBSTDCXX}/libstdc++.a");
    for (number, name) in [LIBRARY, "libzstd.a", "libz.a", &static_libstdcxx].into_iter().enumerate() {
        let part = format!("part{number}.a");
        run(tool("strip").arg("--strip-debug").arg(libraries.join(name)).args(["-o", &part]))?;
        script += &format!("addlib {part}\n");
    }

    let sources = Sources::find(Platform::HOST)?.librocksdb_sys;
    fs::write(work.join("all.cc"), SNAPPY)?;
    let mut compiler = Command::new(Platform::HOST.cxx());
    compiler.current_dir(work);
    compiler.args(["-std=c++11", "-O1", "-fPIC", "-w", "-DNDEBUG", "-c", "all.cc", "-o", "snappy.o"]);
    run(compiler.arg("-I").arg(sources.join("snappy")).arg("-I").arg(&sources))?;

    fs::write(work.join("script"), script + "addmod snappy.o\nsave\nend\n")?;
    run(tool("ar").arg("-M").stdin(File::open(work.join("script"))?))?;

    // The upgrade tests build 0.3.0, whose mimalloc defines the operators `new` and `delete`. The linker would find them twice.
    let members = output_of(tool("ar").args(["t", LIBRARY]))?;
    let operators = members.lines().filter(|member| member.starts_with("new_op") || member.starts_with("del_op"));
    run(tool("ar").args(["d", LIBRARY]).args(operators))?;

    // Programs get LZ4 from the crate lz4-sys.
    fs::write(work.join("probe.c"), PROBE)?;
    run(tool("cc").args(["probe.c", LIBRARY]).arg(libraries.join("liblz4.so")).args(["-lstdc++", "-lm"]))
        .context("the library does not link on this machine")?;
    Ok(work.join(LIBRARY))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// With another version, builds still work, but compile RocksDB themselves.
    #[test]
    fn the_package_has_the_locked_version() {
        let lock = fs::read_to_string(checkout().join("Cargo.lock")).unwrap();
        assert_eq!(locked_version(&lock).unwrap().split_once('+').unwrap().1, VERSION);
    }
}
