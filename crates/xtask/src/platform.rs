//! The platforms of the packages, and their tools. Cross tools have Debian's names.

use crate::output::output_of;
use anyhow::{Context as _, Result, ensure};
use std::ffi::OsString;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Linux with glibc, on one kind of processor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Platform {
    /// Intel and AMD.
    X86_64,
    /// Graviton, and containers on Macs.
    Arm64,
}

impl Platform {
    /// Every platform.
    pub const ALL: [Self; 2] = [Self::X86_64, Self::Arm64];
    /// The platform of this machine.
    pub const HOST: Self = if cfg!(target_arch = "aarch64") { Self::Arm64 } else { Self::X86_64 };

    /// Parses the value of `--target`.
    pub fn parse(tuple: &str) -> Result<Self> {
        let platform = Self::ALL.into_iter().find(|platform| platform.tuple() == tuple);
        platform.with_context(|| format!("unknown target {tuple}: use {}", Self::ALL.map(Self::tuple).join(" or ")))
    }

    /// Returns Rust's name of the target.
    pub fn tuple(self) -> &'static str {
        match self {
            Self::X86_64 => "x86_64-unknown-linux-gnu",
            Self::Arm64 => "aarch64-unknown-linux-gnu",
        }
    }

    /// Returns the processor as `uname -m` prints it.
    pub fn processor(self) -> &'static str {
        match self {
            Self::X86_64 => "x86_64",
            Self::Arm64 => "aarch64",
        }
    }

    /// Returns false for a cross build.
    pub fn is_host(self) -> bool {
        self == Self::HOST
    }

    /// Returns the name of a program of GCC or binutils.
    pub fn tool(self, name: &str) -> String {
        if self.is_host() { name.to_owned() } else { format!("{}-linux-gnu-{name}", self.processor()) }
    }

    /// Returns the name of a variable such as `CXX` that build scripts read only for this target.
    pub fn variable(self, name: &str) -> String {
        format!("{name}_{}", self.tuple().replace('-', "_"))
    }

    /// Returns the C++ compiler that librocksdb-sys would use.
    pub fn cxx(self) -> OsString {
        let default = if self.is_host() {
            std::env::var_os("CXX").unwrap_or_else(|| "c++".into())
        } else {
            self.tool("g++").into()
        };
        std::env::var_os(self.variable("CXX")).unwrap_or(default)
    }

    /// Fails if Rust's standard library or the C++ compiler is missing.
    pub fn check_toolchain(self) -> Result<()> {
        let tuple = self.tuple();
        let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
        let library = printed_path(Command::new(rustc).args(["--print", "target-libdir", "--target", tuple]))?;
        ensure!(library.is_dir(), "Rust has no library for {tuple}: run `rustup target add {tuple}`");

        let has_compiler = Command::new(self.cxx()).arg("--version").output().is_ok();
        ensure!(has_compiler, "{} is missing: install Debian's {}", self.cxx().display(), self.compiler_package());
        Ok(())
    }

    /// Returns the path of a file or directory that comes with GCC.
    pub fn compiler_file(self, name: &str) -> Result<PathBuf> {
        let gcc = self.tool("gcc");
        printed_path(Command::new(&gcc).arg(format!("-print-file-name={name}")))
            .with_context(|| format!("{gcc} is missing: install Debian's {}", self.compiler_package()))
    }

    /// Returns the directory with `lib` and `include` of the cross compiler's glibc.
    pub fn sysroot(self) -> Result<PathBuf> {
        let libc = self.compiler_file("libc.so.6")?.canonicalize().context("the cross compiler has no glibc")?;
        libc.ancestors().nth(2).map(Path::to_owned).context("glibc is not in a directory `lib`")
    }

    fn compiler_package(self) -> String {
        if self.is_host() {
            return "build-essential".to_owned();
        }
        format!("g++-{}-linux-gnu", self.processor().replace('_', "-"))
    }

    /// Fails unless a file is a program for this platform.
    pub fn check_program(self, path: &Path) -> Result<()> {
        // An ELF header has the number of the processor in its bytes 18 and 19.
        let machine: u16 = match self {
            Self::X86_64 => 62,
            Self::Arm64 => 183,
        };
        let mut header = Vec::new();
        let file = File::open(path).with_context(|| format!("no binary at {}", path.display()))?;
        file.take(20).read_to_end(&mut header)?;

        let is_program = header.starts_with(b"\x7fELF") && header.ends_with(&machine.to_le_bytes());
        ensure!(is_program, "{} is not a program for {}", path.display(), self.tuple());
        Ok(())
    }
}

fn printed_path(command: &mut Command) -> Result<PathBuf> {
    Ok(output_of(command)?.trim().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_belongs_to_one_platform() {
        let program = std::env::current_exe().unwrap();
        for platform in Platform::ALL {
            assert_eq!(platform.check_program(&program).is_ok(), platform.is_host(), "{platform:?}");
        }
    }
}
