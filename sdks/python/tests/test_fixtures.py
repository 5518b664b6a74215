import json
import os
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import pytest

import synod
from synod.testing import LocalCluster, StartError

HOLD_CLUSTER = """
from synod.testing import LocalCluster
with LocalCluster(agents=0) as cluster:
    print(cluster.pids["c1"], flush=True)
    input()
"""


def test_a_worker_imports_what_the_test_can_and_a_plain_client_finds_the_cluster(
    synod_client: synod.Client, synod_worker: Callable[..., str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "greetings.py").write_text("import synod\ngreet = synod.handler('greet')(lambda: 'hello')")
    monkeypatch.syspath_prepend(tmp_path)
    worker_id = synod_worker("greetings")
    with synod.Client() as plain:
        job_id = plain.submit({"handler": {"handler": "greet"}})
    [attempt] = synod_client.wait(job_id).attempts
    assert (attempt.worker_id, json.loads(attempt.result)) == (worker_id, "hello")


def test_a_worker_that_cannot_start_shows_its_output(synod_worker: Callable[..., str]) -> None:
    with pytest.raises(StartError, match="no_such_module"):
        synod_worker("no_such_module")


def test_a_cluster_ignores_the_users_settings_and_leaves_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SYNOD_TLS_CA", "missing.pem")
    with LocalCluster(agents=0) as cluster, cluster.client() as client:
        assert list(client.list()) == []
        pid = cluster.pids["c1"]
    assert not cluster.directory.exists()
    assert not Path(f"/proc/{pid}").exists()


def test_a_cluster_stops_when_the_test_process_is_killed(tmp_path: Path) -> None:
    with subprocess.Popen(
        [sys.executable, "-c", HOLD_CLUSTER],
        env={**os.environ, "TMPDIR": str(tmp_path)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    ) as test:
        assert test.stdout is not None
        coordinator = Path(f"/proc/{int(test.stdout.readline())}")
        assert coordinator.exists()
        test.kill()
    # If the coordinator stays, pytest's timeout fails the test.
    while coordinator.exists():
        time.sleep(0.05)


def test_a_cluster_that_cannot_start_says_why(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(StartError, match="--no-such-option"), LocalCluster(args=["--no-such-option"]):
        pass
    monkeypatch.setenv("SYNOD_TEST_COMMAND", "no-such-command")
    with pytest.raises(StartError, match="SYNOD_TEST_COMMAND"), LocalCluster():
        pass
