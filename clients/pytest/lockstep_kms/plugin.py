"""The fixtures for pytest. Each worker of pytest-xdist has its own cluster, so resets and faults do not reach other workers."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator

import pytest

from .cluster import Cluster

#: These variables would send a client to another endpoint, or sign as somebody else.
OVERRIDING = ("AWS_ENDPOINT_URL_", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_SESSION_TOKEN",
              "AWS_SECURITY_TOKEN")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("lockstep_options", "further options of `lockstep dev`, such as --nodes 1", type="args")


class Clusters:
    """Starts the cluster of a test run at its first use, and replaces it after its clock was advanced."""

    def __init__(self, directories: pytest.TempPathFactory, options: list[str]) -> None:
        self._directories, self._options = directories, options
        self._current: Cluster | None = None

    def empty(self) -> Cluster:
        if self._current and not self._current.is_ahead:
            self._current.heal()
            self._current.reset()
        else:
            self.close()
            self._current = Cluster(self._directories.mktemp("lockstep"), self._options)
        return self._current

    def close(self) -> None:
        current, self._current = self._current, None
        if current:
            current.close()


@pytest.fixture(scope="session")
def _lockstep_clusters(tmp_path_factory: pytest.TempPathFactory, pytestconfig: pytest.Config) -> Iterator[Clusters]:
    clusters = Clusters(tmp_path_factory, pytestconfig.getini("lockstep_options"))
    yield clusters
    clusters.close()


@pytest.fixture
def lockstep(_lockstep_clusters: Clusters, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    """An empty, healthy cluster with today's date. During the test, the environment points AWS's clients at it."""
    cluster = _lockstep_clusters.empty()
    for name in [name for name in os.environ if name.startswith(OVERRIDING)]:
        monkeypatch.delenv(name)
    for name, value in cluster.environment.items():
        monkeypatch.setenv(name, value)
    # boto3 keeps the credentials of its first client.
    if "boto3" in sys.modules:
        monkeypatch.setattr("boto3.DEFAULT_SESSION", None)
    return cluster
