//! The environment of every command: the cache directory, libclang for RocksDB's bindings, and packages from PyPI.
//!
//! Nothing needs root. Missing packages come from PyPI and are unpacked into the cache directory, outside the checkout.

use crate::platform::Platform;
use crate::version::{COMMIT_VARIABLE, commit_of};
use crate::{clippy, rocksdb};
use anyhow::{Context, Result, bail};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;

/// Linux keeps the files in this directory in memory.
const MEMORY: &str = "/dev/shm";
/// Free space that the tests need there: some hundred megabytes, and more for the directories of failed tests, which are kept.
const SCRATCH_BYTES: u64 = 4 << 30;
/// The version of PyPI's `libclang` that builds RocksDB's bindings.
const LIBCLANG: &str = "libclang==18.1.1";

/// Cargo's variable for the program that compiles the crates of the workspace.
pub const WORKSPACE_WRAPPER: &str = "RUSTC_WORKSPACE_WRAPPER";

/// Returns the checkout in which cargo runs this program. Several checkouts may share a build directory.
pub fn checkout() -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo runs this, and says of which package it is");
    Path::new(&package).ancestors().nth(2).expect("crates/xtask is two directories below the checkout").to_owned()
}

/// Returns the cache directory: `$LOCKSTEP_CACHE`, else `$XDG_CACHE_HOME/lockstep`, else `~/.cache/lockstep`.
pub fn cache() -> Result<PathBuf> {
    let directory = match (std::env::var_os("LOCKSTEP_CACHE"), std::env::var_os("XDG_CACHE_HOME")) {
        (Some(directory), _) => PathBuf::from(directory),
        (None, Some(directory)) => Path::new(&directory).join("lockstep"),
        (None, None) => {
            let home = std::env::var_os("HOME").context("HOME is not set: set LOCKSTEP_CACHE to a directory")?;
            Path::new(&home).join(".cache/lockstep")
        }
    };
    fs::create_dir_all(&directory).with_context(|| format!("cannot make {}", directory.display()))?;
    Ok(directory)
}

/// Returns cargo's build directory. It is outside the checkout, so that RocksDB is compiled only once.
pub fn target() -> Result<PathBuf> {
    match std::env::var_os("CARGO_TARGET_DIR") {
        Some(directory) => Ok(directory.into()),
        None => Ok(cache()?.join("target")),
    }
}

/// Returns the directory for the tests' data: in memory if there is space, unless `TMPDIR` is set. All nodes of a test
/// share the machine's disk, where another program can delay a sync for longer than an election. Scenarios simulate
/// slow, full and failing disks themselves.
pub fn scratch() -> Option<PathBuf> {
    let has_space = |space: rustix::fs::StatVfs| space.f_bavail.saturating_mul(space.f_frsize) >= SCRATCH_BYTES;
    let usable = std::env::var_os("TMPDIR").is_none() && rustix::fs::statvfs(MEMORY).is_ok_and(has_space);
    usable.then(|| PathBuf::from(MEMORY))
}

/// Returns `cargo <subcommand>` for a subcommand that compiles nothing.
pub fn plain_cargo(subcommand: &str) -> Result<Command> {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(checkout()).arg(subcommand).env("CARGO_TARGET_DIR", target()?);
    Ok(command)
}

/// Returns `cargo <subcommand>` with everything that the build needs: RocksDB's library, libclang for its bindings, and the commit.
pub fn cargo(subcommand: &str) -> Result<Command> {
    let mut command = cargo_without_rocksdb(subcommand)?;
    command.envs(rocksdb::variables());
    Ok(command)
}

/// Like [`cargo`], for the tests' build: clippy compiles the workspace, and RocksDB may be conda-forge's.
pub fn cargo_for_tests(subcommand: &str) -> Result<Command> {
    let mut command = cargo_without_rocksdb(subcommand)?;
    command.envs(rocksdb::test_variables()).envs(clippy::driver().map(|driver| (WORKSPACE_WRAPPER, driver)));
    Ok(command)
}

/// Like [`cargo`], with `--target`, and with the cross tools if that is not the host.
pub fn cargo_for(platform: Platform, subcommand: &str) -> Result<Command> {
    let mut command = if platform.is_host() { cargo(subcommand)? } else { cross_cargo(platform, subcommand)? };
    command.args(["--target", platform.tuple()]);
    Ok(command)
}

fn cross_cargo(platform: Platform, subcommand: &str) -> Result<Command> {
    platform.check_toolchain()?;
    let mut command = cargo_without_rocksdb(subcommand)?;
    command.envs(rocksdb::cross_variables(platform)?).env(platform.variable("CXX"), platform.cxx());

    let linker = format!("{}_LINKER", platform.variable("CARGO_TARGET").to_uppercase());
    let includes = format!("{} -I{}/include", compiler_include(platform)?, platform.sysroot()?.display());
    let defaults = [(linker, platform.tool("gcc")), (platform.variable("BINDGEN_EXTRA_CLANG_ARGS"), includes)];
    command.envs(defaults.into_iter().filter(|(name, _)| std::env::var_os(name).is_none()));
    Ok(command)
}

fn cargo_without_rocksdb(subcommand: &str) -> Result<Command> {
    let mut command = plain_cargo(subcommand)?;
    if std::env::var_os("LIBCLANG_PATH").is_none() {
        command.env("LIBCLANG_PATH", libclang()?).env("BINDGEN_EXTRA_CLANG_ARGS", compiler_include(Platform::HOST)?);
    }
    if std::env::var_os(COMMIT_VARIABLE).is_none() {
        command.envs(commit_of(&checkout()).map(|commit| (COMMIT_VARIABLE, commit)));
    }
    Ok(command)
}

/// Returns shell commands that set the variables of a `cargo` command, so that plain `cargo` shares its dependencies.
pub fn exports(mut cargo: Command) -> Result<String> {
    // An exported commit id would be stale after the next commit. Clippy would make optimized builds slower.
    cargo.env_remove(COMMIT_VARIABLE).env_remove(WORKSPACE_WRAPPER);
    let variables = cargo.get_envs().filter_map(|(name, value)| Some((name.to_str()?, value?.to_str()?)));
    Ok(variables.map(|(name, value)| format!("export {name}='{}'\n", value.replace('\'', r"'\''"))).collect())
}

/// Runs a command. Returns an error if it fails.
pub fn run(command: &mut Command) -> Result<()> {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let shown = words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ");
    let status = command.status().with_context(|| format!("cannot start {shown}"))?;
    if !status.success() {
        bail!("{shown} failed: {status}");
    }
    Ok(())
}

/// Prints a message to standard error.
#[allow(clippy::print_stderr)]
pub fn note(text: &str) {
    eprintln!("xtask: {text}");
}

/// Creates an empty Python environment.
pub fn make_venv(directory: &Path) -> Result<()> {
    run(Command::new("python3").args(["-m", "venv", "--clear"]).arg(directory))
        .context("python3 -m venv failed: install Debian's python3-venv")
}

/// Returns the directory with libclang.so, for RocksDB's bindings.
fn libclang() -> Result<PathBuf> {
    Ok(from_pypi(LIBCLANG)?.join("clang/native"))
}

/// Returns the directory of a PyPI package `name==version`. The package is fetched if it is missing, without its dependencies.
pub fn from_pypi(package: &str) -> Result<PathBuf> {
    /// All packages are fetched with one Python environment.
    static ENVIRONMENT: Mutex<()> = Mutex::new(());
    let _locked = ENVIRONMENT.lock().expect("nobody panics with it");

    let name = package.split("==").next().expect("a split has a first part");
    let directory = cache()?.join(name);
    let stamp = cache()?.join(name).join("package.installed");
    if fs::read_to_string(&stamp).is_ok_and(|installed| installed == package) {
        return Ok(directory);
    }

    note(&format!("fetching {package} from PyPI"));
    let venv = cache()?.join("python/fetch");
    if !Command::new(venv.join("bin/pip")).arg("--version").output().is_ok_and(|output| output.status.success()) {
        make_venv(&venv)?;
    }

    let pip = ["-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--upgrade", package, "--target"];
    run(Command::new(venv.join("bin/python")).args(pip).arg(&directory))?;
    fs::write(stamp, package)?;
    Ok(directory)
}

/// Returns the option for gcc's headers, because PyPI's libclang has none.
fn compiler_include(platform: Platform) -> Result<String> {
    Ok(format!("-I{}", platform.compiler_file("include")?.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// Returns all packages that a selection needs through these kinds of dependencies, with their features.
    fn packages(selection: &[&str], kinds: &str) -> BTreeSet<String> {
        let mut tree = plain_cargo("tree").unwrap();
        tree.args(selection).args(["--offline", "--prefix", "none", "--format", "{p} [{f}]", "--edges", kinds]);
        let output = tree.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let lines = String::from_utf8(output.stdout).unwrap();
        lines.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    }

    /// If tests need a dependency with other features, it is compiled twice, and so is everything that depends on it.
    #[test]
    fn tests_are_compiled_with_the_programs_dependencies() {
        let programs = packages(&["--workspace"], "normal");
        let tests = packages(&["--workspace"], "normal,dev");
        assert!(programs.len() > 200, "{programs:?}");
        let twice: Vec<_> = programs.difference(&tests).collect();
        assert!(twice.is_empty(), "tests turn on more features of {twice:?}");
    }

    #[test]
    fn the_tests_of_one_crate_share_the_dependencies_of_the_workspace() {
        let workspace = packages(crate::builds::Build::Quick.packages(), "normal,dev,no-proc-macro");
        let selection = ["--package=kms", "--package=workspace-features", "--features=workspace-features/xtask"];
        let single = packages(&selection, "normal,dev,no-proc-macro");

        // No unit test needs these two, so their features may differ.
        let is_needed = |line: &&String| !line.starts_with("tests ") && !line.starts_with("workspace-features ");
        let twice: Vec<_> = single.difference(&workspace).filter(is_needed).collect();
        assert!(twice.is_empty(), "tests/features/Cargo.toml lacks features of {twice:?}");
    }
}
