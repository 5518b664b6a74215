"""Clients and workers find the token of a local cluster by themselves, and send it nowhere else."""

import json
import os
import signal
import socket
import sys
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

from synod import AsyncClient, Client, _process_identity, errors
from synod._local_cluster import DEFAULT_ADDRESSES, NotServingError, local_token, without_unused_defaults
from synod.testing import LocalCluster
from synod.testing.process import BackgroundProcess
from tests.worker.harness import HANG_LIMIT, until

BRIEFLY = timedelta(seconds=1)


@pytest.fixture(params=["/proc", "ps"])
def running(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """Returns this process as `synod dev` would list it, on a host with /proc and on one without."""
    monkeypatch.setenv("SYNOD_LOCAL_DIR", str(tmp_path))
    if request.param == "ps":
        monkeypatch.setattr(_process_identity, "_PROC", tmp_path / "missing")
    identity = _process_identity.identify_process(os.getpid())
    assert identity is not None
    return {"pid": os.getpid(), "bootId": identity[0], "startTime": identity[1]}


def list_cluster(folder: Path, supervisor: object, coordinator: object, **tokens: str) -> None:
    addresses = {"address": "127.0.0.1:7401", "httpAddress": "127.0.0.1:7501"}
    servers = [{"role": "coordinator", **addresses, "process": coordinator}]
    (folder / "7400.json").write_text(json.dumps({"supervisor": supervisor, "servers": servers, **tokens}))


def test_the_token_goes_only_to_a_listed_address(running: dict[str, Any], tmp_path: Path) -> None:
    (tmp_path / "damaged.json").write_text("{")
    list_cluster(tmp_path, running, running, token="synod_owner")
    assert local_token("127.0.0.1", 7401) == local_token("localhost", 7501) == "synod_owner"
    assert local_token("127.0.0.1", 7402) == local_token("example.org", 7401) == ""
    with pytest.raises(NotServingError):
        local_token("localhost", 7501, "::1")
    assert without_unused_defaults(DEFAULT_ADDRESSES) == ["127.0.0.1:7401"]


def test_an_address_is_avoided_until_it_serves_or_its_cluster_ends(running: dict[str, Any], tmp_path: Path) -> None:
    ended = {**running, "startTime": "1"}
    list_cluster(tmp_path, running, running)
    with pytest.raises(NotServingError, match="still starting"):
        local_token("127.0.0.1", 7401)
    list_cluster(tmp_path, running, ended, token="synod_owner")
    with pytest.raises(NotServingError, match="not serving"):
        local_token("127.0.0.1", 7401)
    list_cluster(tmp_path, ended, ended, token="synod_owner")
    assert local_token("127.0.0.1", 7401) == ""
    assert without_unused_defaults(DEFAULT_ADDRESSES) == list(DEFAULT_ADDRESSES)


@pytest.mark.anyio
async def test_a_stand_in_on_a_dead_coordinators_ports_is_sent_nothing(tmp_path: Path) -> None:
    (tmp_path / "greetings.py").write_text("import synod\ngreet = synod.handler('greet')(lambda: 'hello')")
    with LocalCluster(coordinators=3, agents=0) as cluster:
        pid = cluster.pids["c1"]
        os.kill(pid, signal.SIGKILL)
        until(lambda: not Path(f"/proc/{pid}").exists())
        port = int(cluster.addresses[0].rpartition(":")[2])
        with socket.create_server(("127.0.0.1", port + 100)) as stand_in:
            client = Client(cluster.addresses[:1], deadline=BRIEFLY)
            with client, pytest.raises(errors.UnavailableError, match="not serving"):
                client.workers()
            async with AsyncClient(cluster.addresses[:1], deadline=BRIEFLY) as async_client:
                with pytest.raises(errors.UnavailableError, match="not serving"):
                    await async_client.workers()
            received = receive_all(stand_in)
        assert received
        assert set(received) == {b""}

        env = {"PATH": os.environ["PATH"], "SYNOD_LOCAL_DIR": str(cluster.directory / "local")}
        env |= {"SYNOD_ADDRESS": ",".join(cluster.addresses), "PYTHONPATH": os.pathsep.join([str(tmp_path), *sys.path])}
        command = [sys.executable, "-m", "synod", "worker", "greetings", "--processes", "1"]
        worker = BackgroundProcess(command, env, tmp_path / "worker.log")
        try:
            async with AsyncClient(cluster.addresses, deadline=HANG_LIMIT) as async_client:
                job_id = await async_client.submit({"handler": {"handler": "greet"}})
                assert await async_client.result(job_id) == "hello"
        finally:
            worker.stop()


def receive_all(server: socket.socket) -> list[bytes]:
    """Returns the first bytes of each connection that waits to be accepted."""
    server.setblocking(False)
    received: list[bytes] = []
    while True:
        try:
            connection, _ = server.accept()
        except BlockingIOError:
            return received
        with closing(connection):
            received.append(connection.recv(1024))
