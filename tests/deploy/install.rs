//! `lockstep server --install` on a machine that has other files of Lockstep already. `cargo xtask boot-test` has a real systemd.

use crate::files::text;
use anyhow::{Result, ensure};
use tests::chaos::net::{self, Network};
use tests::{Machine, program};

const INSTALL: &str = "lockstep server --install --init --nodes 1 --account 111122223333 --region eu-central-1";

#[test]
fn a_newer_program_is_replaced_only_with_allow_downgrade() -> Result<()> {
    if !net::is_inside() {
        return net::inside("install::a_newer_program_is_replaced_only_with_allow_downgrade");
    }

    let _network = Network::new(1)?;
    let machine = Machine::start(0, "zone-a", false)?;
    machine.run("printf '#!/bin/sh\\necho lockstep 99.0.0\\n' >/usr/bin/lockstep; chmod +x /usr/bin/lockstep")?;

    let rejected = machine.output(INSTALL)?;
    let error = String::from_utf8_lossy(&rejected.stderr);
    ensure!(!rejected.status.success() && error.contains("99.0.0") && error.contains("--allow-downgrade"), "{error}");
    machine.run("test ! -e /etc/lockstep; test \"$(/usr/bin/lockstep)\" = 'lockstep 99.0.0'")?;

    machine.run("mkdir -p /etc/needrestart/conf.d")?;
    machine.run(&format!("{INSTALL} --allow-downgrade"))?;
    machine.run(&format!("cmp /usr/bin/lockstep {}", program().display()))?;
    ensure!(machine.run("cat /etc/needrestart/conf.d/lockstep.conf")? == text("needrestart/lockstep.conf")?);
    net::done();
    Ok(())
}
