"""Tells objects about forks. A child inherits no threads, and grpcio can abort in it if a thread of the parent was in a call."""

import functools
import itertools
import os
import weakref

import grpc


@functools.cache
def keep_grpc_initialized() -> grpc.Channel:
    """Creates a channel that never connects, and lasts as long as the process.

    After its last channel is closed, grpcio shuts down in the background. A fork during that time can copy a locked mutex, for which
    the child's first channel waits forever.
    """
    return grpc.insecure_channel("unused.invalid")


class ForkAware:
    """An object with threads, locks or connections."""

    def _watch_forks(self) -> None:
        _watchers[next(_numbers)] = self

    def _before_fork(self) -> None:
        """Runs in the parent, for the newest object first. A cache thus ends its stream before its client disconnects."""

    def _after_fork(self) -> None:
        """Runs in the child."""


_numbers = itertools.count()
_watchers = weakref.WeakValueDictionary[int, ForkAware]()


def _before() -> None:
    for reference in reversed(_watchers.valuerefs()):
        if watcher := reference():
            watcher._before_fork()


def _after_in_child() -> None:
    for watcher in list(_watchers.values()):
        watcher._after_fork()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before, after_in_child=_after_in_child)
