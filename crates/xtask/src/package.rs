//! `cargo xtask package`: a Python wheel, an npm package and a Debian package with the binary, for machines without Rust. Also
//! the protos and the client packages.

use crate::environment::{checkout, from_pypi, note, run, target};
use crate::platform::Platform;
use crate::version::{self, VERSION};
use crate::{cargo_deb, dist, injection, manylinux, notices};
use anyhow::{Context, Result, bail, ensure};
use serde_json::json;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The name on PyPI and npm. `lockstep` on PyPI belongs to somebody else.
const NAME: &str = "lockstep-kms";
const DESCRIPTION: &str = "AWS KMS, Parameter Store and Secrets Manager, replicated by Raft";
/// PyPI's package that writes wheels.
pub const WHEEL: &str = "wheel==0.45.1";
/// The part of the wheel's metadata with the dependencies of its pytest plugin.
pub const TEST_EXTRA: &str =
    "Provides-Extra: test\nRequires-Dist: pytest>=7; extra == 'test'\nRequires-Dist: boto3>=1.28; extra == 'test'\n";
/// PyPI accepts larger files only on request: <https://docs.pypi.org/project-management/storage-limits>. The unoptimized
/// binary of the tests is not published.
const PACKAGE_BYTES_MAX: u64 = 100_000_000;

/// What every package of the program contains.
struct Contents {
    platform: Platform,
    /// The stripped program.
    binary: PathBuf,
    /// The licences of other people's code in it.
    notices: String,
}

/// Packages a binary. [`dist`] builds it, unless `--binary` names one.
pub fn package(arguments: &[String]) -> Result<()> {
    let mut binary = None;
    let mut platform = Platform::HOST;
    let mut out = target()?.join("package");
    let mut with_program = true;
    let mut with_clients = true;
    let mut words = arguments.iter();
    while let Some(word) = words.next() {
        let mut value = || words.next().with_context(|| format!("{word} needs a value"));
        match word.as_str() {
            "--binary" => binary = Some(value()?.into()),
            "--target" => platform = Platform::parse(value()?)?,
            "--out" => out = value()?.into(),
            "--no-clients" => with_clients = false,
            "--no-program" => with_program = false,
            other => {
                bail!(
                    "unknown option {other}: package [--binary FILE] [--target TUPLE] [--out DIR] [--no-clients] [--no-program]"
                )
            }
        }
    }

    if with_program {
        program(platform, binary, &out)?;
    }
    if with_clients { crate::client_packages::pack(&out) } else { Ok(()) }
}

fn program(platform: Platform, binary: Option<PathBuf>, out: &Path) -> Result<()> {
    // Fail before the long build.
    check_only_packages(out)?;
    let is_release = binary.is_none();
    let binary = binary.map_or_else(|| dist::build_for(platform), Ok)?;
    pack_for(platform, &binary, out, is_release)
}

/// Fails if the directory has anything but the output of an earlier run.
fn check_only_packages(out: &Path) -> Result<()> {
    const EXTENSIONS: [&str; 5] = [".whl", ".tgz", ".deb", ".tar.gz", ".jar"];
    if !out.exists() {
        return Ok(());
    }

    for entry in fs::read_dir(out)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let is_output = if entry.file_type()?.is_dir() {
            // An interrupted run leaves these behind.
            name == "parts" || name == "client-parts"
        } else {
            name.starts_with("lockstep") && EXTENSIONS.into_iter().any(|extension| name.ends_with(extension))
        };
        ensure!(is_output, "{} is not a package: choose an empty directory with --out", entry.path().display());
    }
    Ok(())
}

/// Removes the directory of an earlier run.
fn remove_packages(out: &Path) -> Result<()> {
    check_only_packages(out)?;
    if out.exists() {
        fs::remove_dir_all(out)?;
    }
    Ok(())
}

/// Writes the packages of a binary to a directory, in place of earlier ones. A release gets stronger compression,
/// which takes two more minutes.
pub fn pack_for(platform: Platform, binary: &Path, out: &Path, is_release: bool) -> Result<()> {
    platform.check_program(binary)?;
    let traces = injection::traces(binary)?;
    if !traces.is_empty() {
        let finding = format!("{} contains fault injection: {}", binary.display(), traces.join(", "));
        ensure!(!is_release, "{finding}");
        note(&format!("warning: {finding}. Do not publish these packages"));
    }

    let parts = out.join("parts");
    let contents = Contents { platform, binary: parts.join("lockstep"), notices: notices::text(platform)? };
    remove_packages(out)?;
    fs::create_dir_all(&parts)?;
    strip(platform, binary, &contents.binary)?;

    // All packages have the same program, so the audit of the wheel holds for the others.
    let wheel = wheel(&contents, &parts.join("wheel"), out)?;
    manylinux::audit(&wheel)?;
    npm(&contents, &parts.join("npm"), out)?;
    debian(&contents, &parts.join("debian"), out, is_release)?;
    protos(out)?;
    fs::remove_dir_all(parts)?;

    for entry in fs::read_dir(out)? {
        let entry = entry?;
        let bytes = entry.metadata()?.len();
        note(&format!("{}: {} MB", entry.path().display(), bytes / 1_000_000));
        ensure!(!is_release || bytes <= PACKAGE_BYTES_MAX, "a package exceeds the limit of {PACKAGE_BYTES_MAX} bytes");
    }
    Ok(())
}

/// Copies a program without its debug information.
pub fn strip(platform: Platform, binary: &Path, stripped: &Path) -> Result<()> {
    fs::copy(binary, stripped).with_context(|| format!("no binary at {}", binary.display()))?;
    run(Command::new(platform.tool("strip")).arg("--strip-debug").arg(stripped))
}

/// Writes files into a directory, and creates the directories in their names.
pub fn write(directory: &Path, files: &[(&str, &str)]) -> Result<()> {
    for (name, text) in files {
        let path = directory.join(name);
        fs::create_dir_all(path.parent().context("the path has no parent directory")?)?;
        fs::write(path, text)?;
    }
    Ok(())
}

/// The text of the licence.
pub fn licence() -> Result<String> {
    Ok(fs::read_to_string(checkout().join("LICENSE"))?)
}

/// pip installs the files in `scripts` as commands. pytest finds the plugin by its entry point. Returns the wheel's path.
fn wheel(contents: &Contents, directory: &Path, out: &Path) -> Result<PathBuf> {
    let version = version::for_python(VERSION);
    let scripts = format!("lockstep_kms-{version}.data/scripts");
    let info = format!("lockstep_kms-{version}.dist-info");
    let about = format!(
        "Metadata-Version: 2.1\nName: {NAME}\nVersion: {version}\nSummary: {DESCRIPTION}\nLicense: Apache-2.0\n\
         {TEST_EXTRA}\
         Description-Content-Type: text/markdown\n\n`lockstep dev` starts a cluster of three zones on loopback.\n"
    );
    let tag = format!("py3-none-{}", manylinux::promised_tag(contents.platform));
    let wheel = format!("Wheel-Version: 1.0\nGenerator: lockstep\nRoot-Is-Purelib: false\nTag: {tag}\n");
    let files =
        [("METADATA", about.as_str()), ("WHEEL", &wheel), ("LICENSE", &licence()?), (notices::FILE, &contents.notices)];
    write(&directory.join(&info), &files)?;
    write(&directory.join(info), &[("entry_points.txt", "[pytest11]\nlockstep_kms = lockstep_kms.plugin\n")])?;

    for name in ["__init__.py", "cluster.py", "plugin.py"] {
        let source = fs::read_to_string(checkout().join("clients/pytest/lockstep_kms").join(name))?;
        write(&directory.join("lockstep_kms"), &[(name, &source), ("py.typed", "")])?;
    }
    fs::create_dir_all(directory.join(&scripts))?;
    fs::copy(&contents.binary, directory.join(scripts).join("lockstep"))?;

    let mut pack = Command::new("python3");
    pack.args(["-m", "wheel", "pack"]).arg(directory).arg("--dest-dir").arg(out).env("PYTHONPATH", from_pypi(WHEEL)?);
    run(&mut pack)?;
    Ok(out.join(format!("lockstep_kms-{version}-{tag}.whl")))
}

fn npm(contents: &Contents, directory: &Path, out: &Path) -> Result<()> {
    let processor = match contents.platform {
        Platform::X86_64 => "x64",
        Platform::Arm64 => "arm64",
    };
    // npm has one file for each name and version.
    let name = if contents.platform.is_host() { NAME.to_owned() } else { format!("{NAME}-linux-{processor}") };
    let manifest = json!({
        "name": name, "version": VERSION, "description": DESCRIPTION, "license": "Apache-2.0",
        "bin": { "lockstep": "bin/lockstep" }, "os": ["linux"], "cpu": [processor], "libc": ["glibc"],
    });
    write(directory, &[("package/package.json", &manifest.to_string()), ("package/LICENSE", &licence()?)])?;
    write(&directory.join("package"), &[(notices::FILE, &contents.notices)])?;
    fs::create_dir_all(directory.join("package/bin"))?;
    fs::copy(&contents.binary, directory.join("package/bin/lockstep"))?;

    let mut tar = Command::new("tar");
    tar.args(["--owner=0", "--group=0", "-czf"]).arg(out.join(format!("{name}-{VERSION}.tgz")));
    run(tar.arg("-C").arg(directory).arg("package"))
}

/// The public protos, with `buf.yaml` and the service config.
fn protos(out: &Path) -> Result<()> {
    let name = format!("lockstep-protos-{VERSION}");
    let mut tar = Command::new("tar");
    tar.args(["--owner=0", "--group=0", "--exclude=*.lock", "-czf"]).arg(out.join(format!("{name}.tar.gz")));
    tar.arg(format!("--transform=s,^proto/api,{name},;s,^LICENSE,{name}/&,"));
    run(tar.arg("-C").arg(checkout()).args(["proto/api", "LICENSE"]))
}

/// deploy/debian/Cargo.toml lists the other files. cargo-deb expects the binary in cargo's build directory.
fn debian(contents: &Contents, directory: &Path, out: &Path, is_release: bool) -> Result<()> {
    let platform = contents.platform;
    let built = if platform.is_host() { directory.to_owned() } else { directory.join(platform.tuple()) };
    write(&built.join("release"), &[(notices::FILE, &contents.notices)])?;
    fs::copy(&contents.binary, built.join("release/lockstep"))?;

    let mut deb = cargo_deb::command(&checkout(), VERSION, directory)?;
    deb.arg("--output").arg(out);
    if !platform.is_host() {
        deb.args(["--variant", "cross", "--target", platform.tuple()]);
    }
    if !is_release {
        deb.arg("--fast");
    }
    run(&mut deb)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Without the variables of `cargo xtask env`, cargo compiles RocksDB for an hour.
    #[test]
    fn the_image_is_built_with_the_environment_and_profile_of_packages() {
        let recipe = fs::read_to_string(checkout().join("deploy/Dockerfile")).unwrap().replace("\\\n", " ");
        let words = recipe.split_whitespace().collect::<Vec<_>>().join(" ");
        let build = format!(
            "cargo xtask env --release >/tmp/env && . /tmp/env && cargo build --locked {} ",
            dist::BUILD.join(" ")
        );
        // The compiled library is kept for the next build of the image.
        for line in [build.as_str(), "ENV LOCKSTEP_CACHE=/cache ", "--mount=type=cache,target=/cache "] {
            assert!(words.contains(line), "deploy/Dockerfile lacks `{line}`");
        }
    }

    #[test]
    fn a_directory_with_other_files_is_not_removed() {
        let out = std::env::temp_dir().join(format!("lockstep-package-test-{}", std::process::id()));
        write(&out, &[("lockstep-kms-0.1.0.tgz", ""), ("parts/lockstep", ""), ("notes.txt", "")]).unwrap();
        assert!(remove_packages(&out).unwrap_err().to_string().contains("notes.txt is not a package"));

        fs::remove_file(out.join("notes.txt")).expect("the file is still there");
        remove_packages(&out).unwrap();
        assert!(!out.exists());
    }
}
