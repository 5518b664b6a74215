"""Helpers for testing handlers and the programs that submit their jobs."""

from synod.testing.cluster import LocalCluster
from synod.testing.process import StartError

__all__ = ["LocalCluster", "StartError"]
