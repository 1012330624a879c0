"""Ports for the servers of a script. No other test gets them, also not while a server starts again."""

import contextlib
import os
import socket

HOST = "127.0.0.1"
# As in tests/src/ports.rs: whoever listens on a block's first port owns the block.
FIRST, COUNT, BLOCK = 3840, 6400, 64
HELD = []


def owned():
    """Yields the ports of block after block."""
    blocks = COUNT // BLOCK
    for step in range(blocks):
        first = FIRST + (os.getpid() + step) % blocks * BLOCK
        with contextlib.suppress(OSError):
            HELD.append(socket.create_server((HOST, first)))
            yield from range(first + 1, first + BLOCK)


PORTS = owned()


def free_port():
    for port in PORTS:
        with contextlib.suppress(OSError), socket.create_server((HOST, port)), socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.bind((HOST, port))
            return port
    raise AssertionError("other programs have every port")
