//! Fetches Debian packages and unpacks them into the cache directory. It needs no root, installs nothing, and uses the mirrors in
//! apt's sources.

use crate::environment::{cache, run};
use anyhow::{Context, Result, ensure};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;

/// The public keys of Debian's releases.
const KEYRING: &str = "/usr/share/keyrings/debian-archive-keyring.gpg";

/// Unpacks a package and its dependencies that `is_wanted` selects into a new directory `root`.
pub fn unpack(package: &str, is_wanted: impl Fn(&str) -> bool, root: &Path) -> Result<()> {
    Apt::new(&cache()?.join("debian"))?.unpack(package, is_wanted, root)
}

/// Like [`unpack`], from another release of Debian. Its programs may need a newer libc than this machine has.
pub fn unpack_from(release: &str, package: &str, is_wanted: impl Fn(&str) -> bool, root: &Path) -> Result<()> {
    let directory = cache()?.join("debian");
    Apt::new(&directory)?.of_release(release, &directory.join(release))?.unpack(package, is_wanted, root)
}

/// Unpacks packages without their dependencies into a new directory `root`, from this machine's release or from another.
pub fn unpack_each(release: Option<&str>, packages: &[&str], root: &Path) -> Result<()> {
    let directory = cache()?.join("debian");
    let own = Apt::new(&directory)?;
    let apt = match release {
        Some(release) => own.of_release(release, &directory.join(release))?,
        None => own,
    };
    extract(apt.fetch(packages)?, root)
}

/// Returns the address of the mirror of Debian in apt's sources.
pub fn mirror() -> Result<String> {
    Apt::new(&cache()?.join("debian"))?.mirror()
}

/// Returns the lines of apt's configuration that say how to reach mirrors, such as a proxy.
pub fn download_settings() -> Result<Vec<String>> {
    let settings = stdout_of(Command::new("apt-config").args(["dump", "--no-empty", "Acquire"]))?;
    Ok(settings.lines().filter(|line| !line.contains("IndexTargets")).map(str::to_owned).collect())
}

fn extract(files: Vec<PathBuf>, root: &Path) -> Result<()> {
    if root.exists() {
        fs::remove_dir_all(root)?;
    }
    fs::create_dir_all(root)?;
    for file in files {
        run(Command::new("dpkg").arg("-x").arg(file).arg(root)).context("Debian's dpkg is needed")?;
    }
    Ok(())
}

/// Writes an executable shell script of one line.
pub fn write_script(path: &Path, line: &str) -> Result<()> {
    fs::write(path, format!("#!/bin/sh\n{line}\n"))?;
    run(Command::new("chmod").arg("+x").arg(path))
}

/// apt with its own lists and archives, so that it needs no root.
struct Apt {
    options: Vec<String>,
    archives: PathBuf,
    /// Two commands that update the same lists at once both fail.
    _lock: File,
}

impl Apt {
    fn new(directory: &Path) -> Result<Self> {
        let lists = directory.join("lists");
        let archives = directory.join("archives");
        fs::create_dir_all(lists.join("partial"))?;
        fs::create_dir_all(archives.join("partial"))?;
        let lock = File::create(directory.join("xtask.lock"))?;
        lock.lock()?;

        let settings = [
            format!("Dir::State::lists={}", lists.display()),
            format!("Dir::Cache={}", archives.display()),
            "Debug::NoLocking=1".to_owned(),
            "APT::Sandbox::User=root".to_owned(),
        ];
        let options = settings.into_iter().flat_map(|setting| ["-o".to_owned(), setting]).collect();
        Ok(Self { options, archives, _lock: lock })
    }

    fn mirror(&self) -> Result<String> {
        self.update()?; // only the lists tell which source is Debian's
        let arguments = ["indextargets", "--format", "$(REPO_URI)", "Created-By: Packages", "Label: Debian"];
        let mirrors = String::from_utf8(self.command("apt-get", &arguments).output()?.stdout)?;
        mirrors.lines().next().map(str::to_owned).context("apt's sources have no mirror of Debian")
    }

    /// Returns apt for another release, from the same mirror.
    fn of_release(&self, release: &str, directory: &Path) -> Result<Self> {
        let mirror = self.mirror()?;
        let mut apt = Self::new(directory)?;
        let sources = directory.join("sources.list");
        fs::write(&sources, format!("deb [signed-by={KEYRING}] {mirror} {release} main\n"))?;
        for setting in [format!("Dir::Etc::sourcelist={}", sources.display()), "Dir::Etc::sourceparts=-".to_owned()] {
            apt.options.extend(["-o".to_owned(), setting]);
        }
        Ok(apt)
    }

    fn command(&self, program: &str, arguments: &[&str]) -> Command {
        let mut command = Command::new(program);
        command.args(&self.options).args(arguments);
        command
    }

    /// Updates the lists, once in a run.
    fn update(&self) -> Result<()> {
        static UPDATED: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());
        let mut updated = UPDATED.lock().expect("nobody panics with it");
        if !updated.contains(&self.archives) {
            run(&mut self.command("apt-get", &["-qq", "update"])).context("Debian's apt-get is needed")?;
            updated.push(self.archives.clone());
        }
        Ok(())
    }

    fn unpack(&self, package: &str, is_wanted: impl Fn(&str) -> bool, root: &Path) -> Result<()> {
        extract(self.download(package, is_wanted)?, root)
    }

    /// Downloads a package and its dependencies that `is_wanted` selects, even if they are installed.
    fn download(&self, package: &str, is_wanted: impl Fn(&str) -> bool) -> Result<Vec<PathBuf>> {
        self.update()?;
        let excluded_relations = ["recommends", "suggests", "conflicts", "breaks", "replaces", "enhances"];
        let mut depends = self.command("apt-cache", &["depends", "--recurse", package]);
        depends.args(excluded_relations.map(|other| format!("--no-{other}")));
        let listed = stdout_of(&mut depends)?;

        // Skips indented lines, which repeat the dependencies of each package, and virtual packages in angle brackets.
        let names = listed.lines().filter(|line| !line.starts_with([' ', '<']));
        let names = names.filter(|name| *name == package || is_wanted(name));
        self.fetch(&names.collect::<Vec<_>>())
    }

    /// Returns the files of packages. apt downloads only those that the archives lack.
    fn fetch(&self, packages: &[&str]) -> Result<Vec<PathBuf>> {
        self.update()?;
        run(self.command("apt-get", &["-qq", "download"]).args(packages).current_dir(&self.archives))?;

        // apt omits files that exist, so this runs in a directory without any. Each line has a URI, then a file name.
        let mut list = self.command("apt-get", &["-qq", "download", "--print-uris"]);
        let listed = stdout_of(list.args(packages).current_dir(self.archives.join("partial")))?;
        Ok(listed.lines().filter_map(|line| Some(self.archives.join(line.split(' ').nth(1)?))).collect())
    }
}

fn stdout_of(command: &mut Command) -> Result<String> {
    let output = command.output()?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(String::from_utf8(output.stdout)?)
}
