//! A minimal Debian 12 under qemu, with one processor and no network. At each boot, it runs `guest.sh` from its second disk.

use super::qemu;
use crate::debian_tools::{self, BOOTSTRAP};
use crate::environment::{cache, note, run};
use crate::output::output_of;
use crate::{debian, package};
use anyhow::{Context as _, Result, ensure};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Without procps, so that the machine has no /bin/kill.
const PACKAGES: &str = "systemd-sysv,udev,dbus,adduser,ca-certificates,needrestart,faketime,linux-image-cloud-amd64";
const KERNEL_OPTIONS: &str = "root=/dev/vda rw console=ttyS0 quiet panic=1 systemd.show_status=false \
                              systemd.mask=serial-getty@ttyS0.service systemd.wants=boot-test.service";
/// Ends a machine that hangs. Emulation on a busy host can take a quarter of it.
const BOOT_TIMEOUT: &str = "60m";

/// systemd passes `phase` from the kernel's command line. A script that fails ends the machine.
const UNIT: &str = "\
[Unit]
After=multi-user.target
FailureAction=poweroff-force

[Service]
PassEnvironment=phase
ExecStart=/bin/sh -c 'mount -o ro /dev/vdb /mnt && exec bash /mnt/guest.sh >/dev/ttyS0 2>&1'
";

/// A machine whose disk lasts from one boot to the next.
pub struct Guest {
    directory: PathBuf,
    /// The cached kernel, initrd and untouched disk.
    base: PathBuf,
    qemu: PathBuf,
}

impl Guest {
    /// Fails if this machine cannot run a guest.
    pub fn check_host() -> Result<()> {
        let is_root = output_of(Command::new("id").arg("-u"))?.trim() == "0";
        ensure!(cfg!(target_arch = "x86_64") && is_root, "this test needs x86-64 and root");
        Ok(())
    }

    /// Creates the disks in `directory`. The second one has the contents of `files`.
    pub fn create(directory: &Path, files: &Path) -> Result<Self> {
        let base = base()?;
        run(Command::new("cp").arg("--sparse=always").arg(base.join("root.img")).arg(directory))?;
        make_disk(files, &directory.join("files.img"))?;
        Ok(Self { directory: directory.to_owned(), base, qemu: qemu::fetch()? })
    }

    /// Runs the machine until it resets or powers off. Returns what its console has shown.
    pub fn boot(&self, phase: &str) -> Result<String> {
        let console = format!("{phase}.log");
        let mut qemu = Command::new("timeout");
        qemu.args(["--foreground", BOOT_TIMEOUT]).arg(&self.qemu);
        qemu.args(["-accel", "tcg", "-cpu", "max", "-smp", "1", "-m", "2048"]);
        qemu.args(["-nic", "none", "-display", "none", "-no-reboot", "-serial", &format!("file:{console}")]);
        qemu.args(["-drive", "file=root.img,format=raw,if=virtio"]);
        qemu.args(["-drive", "file=files.img,format=raw,if=virtio,readonly=on"]);
        qemu.arg("-kernel").arg(self.base.join("vmlinuz")).arg("-initrd").arg(self.base.join("initrd.img"));
        qemu.args(["-append", &format!("{KERNEL_OPTIONS} phase={phase}")]);

        let console = self.directory.join(console);
        run(qemu.current_dir(&self.directory).stdin(Stdio::null()))
            .with_context(|| format!("the machine did not end by itself: see {}", console.display()))?;
        Ok(String::from_utf8_lossy(&fs::read(console)?).into_owned())
    }
}

/// Returns the directory with the kernel, the initrd and the disk. Installs Debian if they are missing.
fn base() -> Result<PathBuf> {
    let directory = cache()?.join("tools/guest");
    let stamp = directory.join("installed");
    let wanted = format!("{PACKAGES}\n{UNIT}");
    if fs::read_to_string(&stamp).is_ok_and(|installed| installed == wanted) {
        return Ok(directory);
    }

    note("installing Debian for the guest, once");
    if directory.exists() {
        fs::remove_dir_all(&directory)?;
    }
    let root = directory.join("root");
    fs::create_dir_all(&root)?;

    // The mounts of mmdebstrap end with its namespace, even if it is interrupted.
    let mut bootstrap = Command::new("unshare");
    bootstrap.arg("--mount").arg(debian_tools::path(&BOOTSTRAP)?);
    bootstrap.args(["--quiet", "--variant=minbase", "--include", PACKAGES]);
    bootstrap.args(debian::download_settings()?.iter().flat_map(|setting| ["--aptopt", setting]));
    run(bootstrap.arg("bookworm").arg(&root).arg(debian::mirror()?).stdin(Stdio::null()))?;

    package::write(&root, &[("etc/systemd/system/boot-test.service", UNIT), ("etc/hostname", "zone-a\n")])?;
    for name in ["vmlinuz", "initrd.img"] {
        fs::copy(root.join(name), directory.join(name))?;
    }
    make_disk(&root, &directory.join("root.img"))?;
    fs::remove_dir_all(root)?;
    fs::write(stamp, wanted)?;
    Ok(directory)
}

/// Writes a sparse image of a file system with the contents of a directory.
fn make_disk(contents: &Path, image: &Path) -> Result<()> {
    let mut mke2fs = Command::new("mke2fs");
    run(mke2fs.args(["-q", "-t", "ext4", "-d"]).arg(contents).arg(image).arg("6G").stdout(Stdio::null()))
}
