from datetime import timedelta

from . import tasks
from .harness import Harness


def test_only_children_import_the_modules_and_they_have_no_grpc(harness: Harness) -> None:
    probe = "import os, sys, tasks; tasks.append_line('imports', (os.getpid(), 'grpc' in sys.modules))"
    (harness.directory / "probe.py").write_text(probe)
    harness.start("probe")
    assert (harness.directory / "imports").read_text() == f"({harness.run(tasks.pid.job())}, False)\n"


def test_a_payload_may_be_larger_than_the_sockets_buffer(harness: Harness) -> None:
    harness.start()
    assert harness.run(tasks.length.job("x" * 260_000)) == 260_000


def test_a_handler_can_use_multiprocessing(harness: Harness) -> None:
    harness.start()
    for start_method in ["fork", "spawn", "forkserver"]:
        assert harness.run(tasks.use_pool.job(start_method)) == [1, 2]


def test_a_handler_sees_its_spec_in_the_clients_types(harness: Harness) -> None:
    harness.start()
    spec = harness.run(tasks.own_spec.job(labels={"team": "shop"}, mode="atLeastOnce", timeout=timedelta(hours=1)))
    assert "'labels': {'team': 'shop'}" in spec
    assert "'mode': 'atLeastOnce'" in spec
    assert "'timeout': datetime.timedelta(seconds=3600)" in spec
