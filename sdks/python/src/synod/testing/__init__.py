"""Helpers for testing handlers and the programs that submit their jobs."""

from synod.testing.clients import AsyncTestClient, TestClient
from synod.testing.cluster import LocalCluster
from synod.testing.process import StartError
from synod.testing.run import run_handler, run_handler_async

__all__ = ["AsyncTestClient", "LocalCluster", "StartError", "TestClient", "run_handler", "run_handler_async"]
