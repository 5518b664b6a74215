from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from synod.testing.cluster import LocalCluster

from .harness import Harness


@pytest.fixture(scope="package")
def worker_cluster() -> Iterator[LocalCluster]:
    with LocalCluster(agents=0) as cluster:
        yield cluster


@pytest.fixture
def harness(worker_cluster: LocalCluster, tmp_path: Path) -> Iterator[Harness]:
    with closing(Harness(worker_cluster, tmp_path)) as harness:
        yield harness
