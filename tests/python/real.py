"""Runs other people's programs beside a development cluster. The scripts test_real_*.py are root of their own namespaces,
whose network has loopback alone. So they can use fixed ports."""

import contextlib
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile

import zones
from databases import certify
from waiting import SECONDS_MAX, wait_for

HOME = pathlib.Path(tempfile.mkdtemp(dir=zones.FOLDER))
CA = HOME / "authority.pem"
#: For 127.0.0.1, localhost and the names of `resolve`.
CERTIFICATE, KEY = certify(HOME, CA, ["*.example.test", "*.s3.example.test"])
CONFIG = next((zones.FOLDER / "data").glob("*.toml"))
ORIGINAL = CONFIG.read_text()


def path(name):
    places = [os.environ["LOCKSTEP_TEST_CONDA"], os.environ["LOCKSTEP_TEST_DATABASES"], os.environ["PATH"], "/usr/sbin"]
    found = os.environ.get(f"LOCKSTEP_TEST_{name.upper()}") or shutil.which(name, path=":".join(places))
    assert found, f"there is no {name}: run `cargo xtask interop`"
    return found


def run(name, *words, code=0, cwd=HOME, **variables):
    """Returns what a program prints."""
    ran = subprocess.run([path(name), *map(str, words)], capture_output=True, text=True, timeout=SECONDS_MAX, cwd=cwd,
                         env={**os.environ, "HOME": str(HOME), **variables}, stdin=subprocess.DEVNULL)
    assert ran.returncode == code, ran.stdout + ran.stderr
    return ran.stdout


@contextlib.contextmanager
def serve(port, name, *words, host="127.0.0.1", as_user=False, **variables):
    """Runs a server until the end of the block. Its output goes to that of the test."""
    prefix = ["unshare", "--user", "--map-user=1000", "--map-group=1000"] if as_user else []
    process = subprocess.Popen([*prefix, path(name), *map(str, words)], cwd=HOME, env={**os.environ, "HOME": str(HOME), **variables})

    def listens():
        assert process.poll() is None, f"{name} has ended"
        socket.create_connection((host, port)).close()
        return True

    try:
        wait_for(listens)
        yield process
    finally:
        process.kill()
        process.wait()


def write(name, text):
    (HOME / name).parent.mkdir(parents=True, exist_ok=True)
    (HOME / name).write_text(text)
    return HOME / name


def resolve(*names):
    """Gives names the address 127.0.0.1."""
    subprocess.run(["mount", "--bind", write("hosts", f"127.0.0.1 localhost {' '.join(names)}\n"), "/etc/hosts"], check=True)


@contextlib.contextmanager
def configured(text, dns_port=53):
    """Starts the node again with more configuration, and with the variables of this process."""
    own = zones.Zones()
    CONFIG.write_text(ORIGINAL)
    own.configure(text, dns_port)
    try:
        yield
    finally:
        own.close()
