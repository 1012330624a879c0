//! Disk and clock faults for one process. They come from the preloaded library tests/shim/faults.c, and are controlled
//! while the process runs.
//!
//! The control file is an array of numbers in shared memory: settings, and counters that show that a fault took effect.

use super::power;
pub use super::power::Lost;
use super::tools::cache;
use anyhow::{Context, Result, bail, ensure};
use std::fs::File;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::net::IpAddr;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

/// Numbers in the control file.
const SLOTS: usize = 64;
/// `errno` of an input/output error.
pub const EIO: i64 = 5;
/// `errno` of a full disk.
pub const ENOSPC: i64 = 28;

/// Settings. The number is the position in the control file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Knob {
    SyncDelayMicros = 0,
    SyncFailuresLeft = 1,
    SyncErrno = 2,
    WriteErrno = 3,
    ClockOffsetNanos = 4,
    ClockDriftPpm = 5,
    ClockDriftSinceNanos = 6,
    Track = 7,
}

/// Counters. The number is the position in the control file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Counter {
    /// Syncs of files and directories.
    Syncs = 32,
    /// Delayed syncs.
    SyncsDelayed = 33,
    /// Failed syncs.
    SyncsFailed = 34,
    /// Syncs after a failed one.
    SyncsAfterAFailure = 35,
    /// Rejected writes.
    WritesFailed = 36,
    /// Unsynced writes.
    WritesTracked = 37,
    /// Reads of a wrong clock.
    ClockReadsShifted = 38,
}

/// The faults of one process.
pub struct Faults {
    control: File,
    path: PathBuf,
    directory: PathBuf,
    library: PathBuf,
}

impl Faults {
    /// Creates the faults for a process with its data in `directory`. `control` is the control file, which is created
    /// outside that directory.
    pub fn new(control: &Path, directory: &Path) -> Result<Self> {
        let parent = directory.parent().context("the path has no parent directory")?;
        let name = directory.file_name().context("expected the path of a directory")?;
        let directory = parent.canonicalize().with_context(|| format!("{}", parent.display()))?.join(name);
        std::fs::write(control, [0; SLOTS * 8])?;
        let file = File::options().read(true).write(true).open(control)?;
        Ok(Self { control: file, path: control.to_owned(), directory, library: library()? })
    }

    /// Environment variables of the process.
    pub fn environment(&self) -> Vec<(String, String)> {
        let text = |path: &Path| path.display().to_string();
        vec![
            ("LD_PRELOAD".to_owned(), text(&self.library)),
            ("LOCKSTEP_FAULTS_CONTROL".to_owned(), text(&self.path)),
            ("LOCKSTEP_FAULTS_FOLDER".to_owned(), text(&self.directory)),
        ]
    }

    /// Delays every sync by this time.
    pub fn slow_syncs(&self, delay: Duration) {
        self.turn(Knob::SyncDelayMicros, i64::try_from(delay.as_micros()).expect("a delay of seconds"));
    }

    /// Fails the next `count` syncs with an input/output error. Later ones succeed, as Linux does after a lost write.
    pub fn fail_syncs(&self, count: i64) {
        self.turn(Knob::SyncErrno, EIO);
        self.turn(Knob::SyncFailuresLeft, count);
    }

    /// Fails every write with this error.
    pub fn reject_writes(&self, errno: Option<i64>) {
        self.turn(Knob::WriteErrno, errno.unwrap_or(0));
    }

    /// Sets the offset of the wall clock, in milliseconds.
    pub fn shift_clock(&self, millis: i64) {
        self.turn(Knob::ClockOffsetNanos, millis * 1_000_000);
    }

    /// Sets the drift of the wall clock from now on, in millionths.
    pub fn drift_clock(&self, millionths: i64) {
        // The drift starts when the process next reads the clock.
        self.turn(Knob::ClockDriftSinceNanos, 0);
        self.turn(Knob::ClockDriftPpm, millionths);
    }

    /// Records unsynced writes for [`Faults::cut_power`]. Call it before the process starts.
    pub fn track_writes(&self) {
        self.turn(Knob::Track, 1);
    }

    /// Ends all faults. Unsynced writes are still recorded.
    pub fn heal(&self) {
        for knob in [
            Knob::SyncDelayMicros,
            Knob::SyncFailuresLeft,
            Knob::WriteErrno,
            Knob::ClockOffsetNanos,
            Knob::ClockDriftPpm,
        ] {
            self.turn(knob, 0);
        }
    }

    /// Resets the counters.
    ///
    /// # Panics
    /// If the control file cannot be written.
    pub fn count_anew(&self) {
        let zeroes = [0; (SLOTS - Counter::Syncs as usize) * 8];
        self.control.write_all_at(&zeroes, Counter::Syncs as u64 * 8).expect("the control file is there");
    }

    /// Returns the counter since the creation of the control file, or since the last [`Faults::count_anew`].
    ///
    /// # Panics
    /// If the control file cannot be read.
    pub fn count(&self, counter: Counter) -> u64 {
        let mut bytes = [0; 8];
        self.control.read_exact_at(&mut bytes, counter as u64 * 8).expect("the control file is there");
        u64::from_ne_bytes(bytes)
    }

    /// Undoes the unsynced writes of a killed process.
    pub fn cut_power(&self) -> Result<Lost> {
        power::cut(&PathBuf::from(format!("{}.undo", self.path.display())), &self.directory)
    }

    fn turn(&self, knob: Knob, value: i64) {
        self.control.write_all_at(&value.to_ne_bytes(), knob as u64 * 8).expect("the control file is there");
    }
}

/// Returns the compiled library. Each version of its source is compiled once.
fn library() -> Result<PathBuf> {
    compiled("faults.c", include_str!("../../shim/faults.c"), "so", &["-shared", "-fPIC", "-ldl", "-lpthread"])
}

/// Compiles a source of tests/shim into the cache directory, once.
fn compiled(name: &str, source: &str, extension: &str, flags: &[&str]) -> Result<PathBuf> {
    let mut hasher = DefaultHasher::new();
    (source, flags).hash(&mut hasher);
    let directory = cache()?.join("shim");
    let target = directory.join(format!("{name}-{:016x}.{extension}", hasher.finish()));
    if target.exists() {
        return Ok(target);
    }
    std::fs::create_dir_all(&directory)?;
    // Another test may compile it at the same time, so the result is renamed into place.
    let aside = tempfile::Builder::new().tempdir_in(&directory)?;
    let from = aside.path().join(name);
    let to = aside.path().join("compiled");
    std::fs::write(&from, source)?;
    let mut compiler = Command::new("cc");
    compiler.args(["-O2", "-Wall", "-Wextra", "-Werror", "-o"]).arg(&to).arg(&from).args(flags);
    let output = compiler.output().context("a C compiler is needed: Debian's gcc")?;
    if !output.status.success() {
        bail!("{name}: {}", String::from_utf8_lossy(&output.stderr));
    }
    std::fs::rename(to, &target)?;
    ensure!(target.exists(), "{} is gone", target.display());
    Ok(target)
}

/// Returns the variables that make a process open its connections from a loopback address of its own.
pub(super) fn connect_from(source: IpAddr) -> Result<[(String, String); 2]> {
    let code = include_str!("../../shim/source_address.c");
    let library = compiled("source_address.c", code, "so", &["-shared", "-fPIC"])?;
    Ok([
        ("LD_PRELOAD".to_owned(), library.display().to_string()),
        ("LOCKSTEP_SOURCE_ADDRESS".to_owned(), source.to_string()),
    ])
}

/// Returns a library that uses libc's own allocator, to preload or to load as a PKCS#11 module.
pub fn own_allocator() -> Result<PathBuf> {
    let code = include_str!("../../shim/own_allocator.c");
    compiled("own_allocator.c", code, "so", &["-shared", "-fPIC", "-ldl"])
}

#[cfg(test)]
#[path = "shim_tests.rs"]
mod tests;
