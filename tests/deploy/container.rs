//! The machines of the tests also start inside a container, as the GitHub workflow has it.

use anyhow::{Result, ensure};
use std::process::Command;
use tests::chaos::net::{self, Network};
use tests::{Machine, scratch};

const TEST: &str = "container::a_machine_has_its_own_files_despite_the_mounts_of_a_container";

/// Mounts what Docker would: a file of /etc, a read-only program, and a volume. Then it runs its arguments.
const CONTAINER: &str = r#"
echo '127.0.0.1 container' >hosts
mount --bind hosts /etc/hosts
mount --bind -o ro /bin/true /usr/sbin/nologin
mount -t tmpfs tmpfs /var/log
echo volume >/var/log/kept
"$@"
test "$(cat /etc/hosts /var/log/kept)" = "127.0.0.1 container
volume"
"#;

/// Set once the mounts exist.
const CONTAINER_VARIABLE: &str = "LOCKSTEP_TEST_CONTAINER";

#[test]
fn a_machine_has_its_own_files_despite_the_mounts_of_a_container() -> Result<()> {
    if std::env::var_os(CONTAINER_VARIABLE).is_none() {
        let directory = scratch();
        let mut container = Command::new("unshare");
        container.args(["--map-root-user", "--mount", "sh", "-euc", CONTAINER, "sh"]);
        container.arg(std::env::current_exe()?).args([TEST, "--exact", "--nocapture"]);
        let output = container.env(CONTAINER_VARIABLE, "1").current_dir(directory.path()).output()?;
        let stdout = String::from_utf8_lossy(&output.stdout);
        let stderr = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success() && stdout.contains("1 passed"), "{stdout}{stderr}");
        return Ok(());
    }
    // This further user namespace locks the mounts.
    if !net::is_inside() {
        return net::inside(TEST);
    }

    let _network = Network::new(1)?;
    let machine = Machine::start(0, "zone-a", true)?;
    machine.run("echo changed | tee -a /etc/hosts /var/log/kept /var/log/lockstep.log")?;
    machine.run("mkdir -p /etc/lockstep /var/lib/lockstep; /usr/bin/lockstep --version")?;

    let files = machine.run("cmp /bin/true /usr/sbin/nologin; cat /etc/hosts /var/log/kept")?;
    ensure!(files == "127.0.0.1 container\nchanged\nvolume\nchanged\n", "{files}");
    ensure!(machine.log() == "changed", "{}", machine.log());
    net::done();
    Ok(())
}
