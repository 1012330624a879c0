"""Forks directly after a call, many times. Each child makes a call of its own."""

import os
import signal

from lockstep_kms_client import Client
from waiting import SECONDS_MAX

FORKS = 60

client = Client()
for number in range(FORKS):
    client.sts.GetCallerIdentity()
    # A channel that the application has closed has the same effect as one that the fork closes.
    if number % 2:
        client.close()
        client = Client()

    if not (child := os.fork()):
        signal.alarm(int(SECONDS_MAX))
        client.sts.GetCallerIdentity()
        os._exit(0)
    _, status = os.waitpid(child, 0)
    assert status == 0, f"child {number} has ended with status {status}"
