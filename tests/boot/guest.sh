#!/bin/bash
# Runs as root in the machine of `cargo xtask boot-test`, once at each boot. `phase` names the function to run.
# A failed check does not end the script, so that one run shows every failure.

export HOME=/root DEBIAN_FRONTEND=noninteractive
export AWS_REGION=eu-central-1 AWS_ENDPOINT_URL=https://127.0.0.1:8443 AWS_CA_BUNDLE=/etc/lockstep/ca.pem
# Ubuntu's default: needrestart restarts services without asking.
export NEEDRESTART_MODE=a

readonly ACCOUNT=111122223333
readonly WAIT_SECONDS=600
readonly OWN_UNIT=/etc/systemd/system/lockstep.service
readonly EXEMPTION=/etc/needrestart/conf.d/lockstep.conf

first_boot() {
  check "the machine has no /bin/kill" test ! -e /bin/kill
  check "the package installs" dpkg --install /mnt/current.deb
  check "the package starts no node" is_stopped
  check "the program runs under faketime" faketime '+1 day' lockstep --version

  check "--install --init creates a cluster" create_cluster
  check "a secret is stored" store first
  check "systemctl reload reaches the node" reloads

  finish
  systemctl reboot
}

after_reboot() {
  check "the node starts at boot" is_ready
  check "it stopped cleanly before the reboot" stopped_cleanly_in_previous_boot
  check "the secret survives a reboot" has first
  check "another secret is stored" store second

  # The kernel resets the machine at once, and loses all that it has not written.
  finish
  echo b >/proc/sysrq-trigger
}

after_power_cut() {
  check "the node starts after a power cut" is_ready
  check "both secrets survive a power cut" has first second

  removal
  upgrade
  unit_of_an_earlier_install

  finish
  systemctl poweroff
}

removal() {
  sha256sum /etc/lockstep/* >/root/sums
  check "the package is removed" dpkg --remove lockstep
  check "removal stops the node" is_stopped
  check "the package is purged" dpkg --purge lockstep
  check "purging disables the unit" test ! -L /etc/systemd/system/multi-user.target.wants/lockstep.service
  check "the configuration and the seal key stay" sha256sum --check /root/sums

  check "the package installs again" dpkg --install /mnt/current.deb
  check "--install starts the node again" lockstep server --install
  check "the node is ready again" is_ready
  check "both secrets survive a purge" has first second
}

upgrade() {
  systemctl stop lockstep
  dpkg --purge lockstep
  rm -r /etc/lockstep /var/lib/lockstep

  check "the previous release installs" dpkg --install /mnt/previous.deb
  check "it creates a cluster" create_cluster
  check "it stores a secret" store third

  local pid
  pid=$(main_pid)
  check "apt upgrades the package" apt-get install --yes /mnt/current.deb
  check "neither the upgrade nor needrestart restarts the node" runs_as "$pid"
  check "systemctl reload reaches the previous program" reloads

  mv $EXEMPTION /root/
  needrestart -l
  mv /root/lockstep.conf $EXEMPTION
  check "without the exemption, needrestart restarts the node" runs_installed_program
  check "the upgraded node is ready" is_ready
  check "the secret survives the upgrade" has third
}

# `--install` of 0.3.0 wrote such a unit, which hides that of a package.
unit_of_an_earlier_install() {
  sed 's|^ExecReload=.*|ExecReload=/bin/kill -HUP $MAINPID|' /lib/systemd/system/lockstep.service >$OWN_UNIT
  systemctl daemon-reload
  check "the unit of 0.3.0 cannot reload" fails systemctl reload lockstep

  local pid
  pid=$(main_pid)
  check "--install runs beside the node" lockstep server --install
  check "--install does not restart the node" runs_as "$pid"
  check "--install repairs the reload" reloads
}

# Runs a command, and prints one line. After a failure, it also prints the command's output and the node's log.
check() {
  local claim=$1
  shift
  if "$@" >/run/check.out 2>&1; then
    echo "ok: $claim"
  else
    echo "FAILED: $claim"
    cat /run/check.out
    journalctl --unit lockstep --lines 15 --no-pager
  fi
}

# Prints the last line of a phase. stty waits until the console has sent it.
finish() {
  echo "finished: $phase"
  stty --file /dev/ttyS0 drain onlcr
}

fails() {
  ! "$@"
}

eventually() {
  local deadline=$((SECONDS + WAIT_SECONDS))
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    sleep 2
  done
}

create_cluster() {
  lockstep server --install --init --nodes 1 --account $ACCOUNT --region $AWS_REGION --address 127.0.0.1 &&
    lockstep operator credential create --account $ACCOUNT --output env >/root/credential
}

client() (
  source /root/credential && lockstep "$@"
)

store() {
  client secret put "$1" "value of $1"
}

has() {
  local name
  for name; do
    [ "$(client secret get "$name")" = "value of $name" ] || return 1
  done
}

main_pid() {
  systemctl show --property MainPID --value lockstep
}

runs_as() {
  [ "$1" != 0 ] && [ "$(main_pid)" = "$1" ]
}

runs_installed_program() {
  [ "/proc/$(main_pid)/exe" -ef /usr/bin/lockstep ]
}

is_ready() {
  systemctl is-active lockstep && eventually lockstep status --ready
}

is_stopped() {
  ! grep --line-regexp --no-messages lockstep /proc/[0-9]*/comm | grep . && ! systemctl is-active lockstep
}

stopped_cleanly_in_previous_boot() {
  journalctl --boot -1 --unit lockstep | grep 'lockstep.service: Deactivated successfully'
}

reload_count() {
  journalctl --boot --unit lockstep | grep --count 'reloaded the configuration'
}

has_reloaded_more_than() {
  (($(reload_count) > $1))
}

reloads() {
  local pid count
  pid=$(main_pid)
  count=$(reload_count)
  systemctl reload lockstep && eventually has_reloaded_more_than "$count" && runs_as "$pid"
}

"$phase"
