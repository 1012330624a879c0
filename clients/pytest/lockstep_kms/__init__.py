"""Development clusters for tests. The fixtures for pytest are in `lockstep_kms.plugin`."""

from .cluster import Cluster, Node

__all__ = ["Cluster", "Node"]
