//! Runs the user's editor on a private file that never reaches a disk.

use crate::watchdog::Watchdog;
use crate::{files, output};
use anyhow::{Context as _, Result, ensure};
use std::io::IsTerminal as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// `f_type` of tmpfs.
#[cfg(target_os = "linux")]
const TMPFS_MAGIC: u64 = 0x0102_1994;

/// A file to edit. It is removed when this is dropped, and if the process dies.
pub(super) struct Editor {
    directory: TempDir,
    path: PathBuf,
    _watchdog: Watchdog,
}

impl Editor {
    pub fn create(file_name: &str, content: &[u8]) -> Result<Self> {
        // The whole directory is private, because editors keep their swap files beside the file.
        let private = std::fs::Permissions::from_mode(0o700);
        let directory =
            tempfile::Builder::new().prefix("lockstep-").permissions(private).tempdir_in(memory_directory()?)?;
        let watchdog = Watchdog::removing(directory.path()).context("failed to start sh")?;
        let path = directory.path().join(file_name);
        files::replace(&path, content)?;
        Ok(Self { directory, path, _watchdog: watchdog })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Opens the file, and again while `validate` fails and the user wants to. So the file can be invalid afterwards.
    pub async fn run(&self, validate: impl Fn(&Path) -> Result<()>) -> Result<()> {
        let editor =
            ["VISUAL", "EDITOR"].into_iter().find_map(|name| std::env::var(name).ok().filter(|text| !text.is_empty()));
        let command_line = format!("{} \"$1\"", editor.as_deref().unwrap_or("vi"));
        loop {
            let status =
                tokio::process::Command::new("sh").args(["-c", &command_line, "sh"]).arg(&self.path).status().await?;
            ensure!(status.success(), "nothing was stored: the editor ended with {status}");
            if !validate(&self.path).is_err_and(|cause| wants_retry(&cause, &self.path)) {
                return Ok(());
            }
        }
    }

    /// Removes the file if it was saved. Otherwise keeps it, and names it in the error.
    pub fn finish<T>(self, saved: Result<T>) -> Result<T> {
        saved.with_context(|| {
            let _ = self.directory.keep();
            format!("your edit is kept in {} until you delete it", self.path.display())
        })
    }
}

/// Returns a directory on a tmpfs, so that the value is not written to a disk.
#[cfg(target_os = "linux")]
fn memory_directory() -> Result<PathBuf> {
    let is_memory = |path: &PathBuf| rustix::fs::statfs(path).is_ok_and(|found| found.f_type as u64 == TMPFS_MAGIC);
    let mut places = std::env::var_os("XDG_RUNTIME_DIR").map(PathBuf::from).into_iter().chain(["/dev/shm".into()]);
    places
        .find(is_memory)
        .context("neither XDG_RUNTIME_DIR nor /dev/shm is a tmpfs, and the value must not reach a disk")
}

#[cfg(not(target_os = "linux"))]
fn memory_directory() -> Result<PathBuf> {
    configured_ram_disk(std::env::var_os("XDG_RUNTIME_DIR"))
}

/// Returns the directory in `XDG_RUNTIME_DIR`. On macOS, a RAM disk has an ordinary file system, so the user's choice
/// is not verified.
#[cfg(any(test, not(target_os = "linux")))]
fn configured_ram_disk(variable: Option<std::ffi::OsString>) -> Result<PathBuf> {
    match variable {
        Some(directory) if !directory.is_empty() => Ok(PathBuf::from(directory)),
        _ => anyhow::bail!(
            "XDG_RUNTIME_DIR is not set. Point it at a RAM disk, so that the value is not written to disk"
        ),
    }
}

/// On a terminal, shows the error and offers the editor again.
fn wants_retry(cause: &anyhow::Error, path: &Path) -> bool {
    if !std::io::stdin().is_terminal() || !std::io::stderr().is_terminal() {
        return false;
    }
    output::complain(&format!("{cause:#}"));
    output::confirm(&format!("Edit {} again?", path.display())).unwrap_or(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn configured_ram_disk_requires_xdg_runtime_dir() {
        assert_eq!(configured_ram_disk(Some("/Volumes/ram".into())).unwrap(), Path::new("/Volumes/ram"));
        for unset in [None, Some(std::ffi::OsString::new())] {
            let error = configured_ram_disk(unset).unwrap_err().to_string();
            assert!(error.contains("Point it at a RAM disk"), "{error}");
        }
    }
}
