//! Which files the user has accepted. An acceptance is for one path and one content, as in direnv.

use crate::files;
use anyhow::{Context as _, Result, ensure};
use rustix::fs::OFlags;
use std::fs::File;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

/// A file can have a system's whole bundle of CA certificates, which takes a quarter of this.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// A file that was read once. Its checks and its use are of the same text.
pub(super) struct Candidate {
    pub path: PathBuf,
    /// Without a byte order mark, and with LF, so that an acceptance holds for every checkout of the same commit.
    pub text: String,
}

impl Candidate {
    /// Reads a file that the user has named.
    pub fn read(path: &Path) -> Result<Self> {
        Self::of(path, open(path)?)
    }

    /// Reads a file that was found. Another user could have put it there.
    pub fn read_own(path: &Path) -> Result<Self> {
        let file = open(path)?;
        let owners = [path.symlink_metadata()?.uid(), file.metadata()?.uid()];
        ensure!(owners == [rustix::process::geteuid().as_raw(); 2], "{} belongs to another user", path.display());
        Self::of(path, file)
    }

    /// Reads a file that was found, if the user has accepted it.
    pub fn read_accepted(path: &Path) -> Result<Self> {
        let candidate = Self::read_own(path)?;
        let accepted = std::fs::read(candidate.record_path()?).ok();
        let cause = if accepted.is_some() { "has changed since you accepted it" } else { "is not accepted yet" };
        ensure!(
            accepted == Some(candidate.digest().into_bytes()),
            "{} {cause}. Run `lockstep accept` to review it",
            path.display()
        );
        Ok(candidate)
    }

    fn of(path: &Path, file: File) -> Result<Self> {
        let text = textfile::read_from(file, path, FILE_BYTES_MAX)?;
        Ok(Self { path: path.to_owned(), text: text.replace("\r\n", "\n") })
    }

    /// Replaces the acceptance of the path's earlier content.
    pub fn accept(&self) -> Result<()> {
        let path = self.record_path()?;
        files::create_parent(&path)?;
        files::replace(&path, self.digest().as_bytes())
    }

    fn digest(&self) -> String {
        outbound::sha256_hex(self.text.as_bytes())
    }

    fn record_path(&self) -> Result<PathBuf> {
        let directory = files::state_directory().context("HOME is not set, so no project file can be accepted")?;
        Ok(directory.join("accepted").join(outbound::sha256_hex(self.path.as_os_str().as_encoded_bytes())))
    }
}

/// Does not wait for a FIFO, which would stop every command below its directory.
fn open(path: &Path) -> Result<File> {
    let file = File::options().read(true).custom_flags(OFlags::NONBLOCK.bits().cast_signed()).open(path);
    let file = file.with_context(|| format!("{} cannot be read", path.display()))?;
    ensure!(file.metadata()?.is_file(), "{} is not a regular file", path.display());
    Ok(file)
}
