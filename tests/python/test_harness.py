"""The parts that all scripts rely on: no test is skipped, and a free port is free for every server."""

import pathlib
import socket
import subprocess
import sys

import ports
import pytest
from domain_owner import Dns

SKIPS = {
    "call": "def test_it(): pytest.skip('no database')",
    "mark": "@pytest.mark.skipif(True, reason='no nginx')\ndef test_it(): pass",
    "fixture": "@pytest.fixture\ndef part(): pytest.skip('no module')\ndef test_it(part): pass",
    "module": "pytest.importorskip('no_such_module')",
    "no_parameters": "@pytest.mark.parametrize('part', [])\ndef test_it(part): pass",
    "expected_failure": "@pytest.mark.xfail\ndef test_it(): assert False",
}


def test_every_kind_of_skip_fails(tmp_path):
    for kind, source in SKIPS.items():
        (tmp_path / f"test_{kind}.py").write_text(f"import pytest\n{source}\n")
    settings = pathlib.Path(__file__).with_name("pytest.ini")
    options = ["-q", "-p", "no:cacheprovider", "--continue-on-collection-errors", "--noconftest", "-c", settings]
    ran = subprocess.run([sys.executable, "-m", "pytest", *options, tmp_path], capture_output=True, text=True)
    assert ran.returncode == pytest.ExitCode.TESTS_FAILED, ran.stdout + ran.stderr
    assert ran.stdout.splitlines()[-1].startswith("2 failed, 4 errors in "), ran.stdout


def test_a_dns_server_starts_on_a_port_whose_last_connection_is_in_time_wait():
    port = ports.free_port()
    with socket.create_server((ports.HOST, port)) as previous, socket.create_connection((ports.HOST, port)) as client:
        previous.accept()[0].close()  # The side that closes first waits.
        assert client.recv(1) == b""
    Dns(port).close()


def test_a_port_that_is_taken_for_udp_is_not_free(monkeypatch):
    taken, free = ports.free_port(), ports.free_port()
    monkeypatch.setattr(ports, "PORTS", iter([taken, free]))
    with socket.socket(type=socket.SOCK_DGRAM) as other:
        other.bind((ports.HOST, taken))
        assert ports.free_port() == free
