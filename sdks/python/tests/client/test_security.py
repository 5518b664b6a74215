import asyncio
import os
import shlex
import shutil
import socket
import subprocess
import sys
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import httpx
import pytest

from synod import errors
from synod.client import AsyncClient, Client
from synod.models import JobSpec
from synod.testing.cluster import LocalCluster
from synod.testing.process import BackgroundProcess
from synod.worker.options import parse_options

COORDINATOR = Path(__file__).resolve().parents[4] / "dist/apps/coordinator/main.cjs"
LATER: JobSpec = {"exec": {"command": "true"}, "delay": timedelta(hours=1)}


def free_grpc_port() -> int:
    """Find a free port whose HTTP port is free too, below the range of outgoing connections."""
    for port in range(11_000 + os.getpid() % 500, 11_900):
        try:
            with socket.create_server(("127.0.0.1", port)), socket.create_server(("127.0.0.1", port + 100)):
                return port
        except OSError:
            continue
    raise AssertionError("no free port")


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def has_raised_its_feature_level(client: Client) -> bool:
    """Until a new cluster has done so, it doesn't record who submits a job."""
    return any(0 < member.feature_level == member.max_feature_level for member in client.cluster_status().members)


@pytest.fixture(scope="module")
def tls_env(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, str]]:
    """Run a coordinator that requires client certificates, and give the variables with which `ann` reaches it."""
    folder = tmp_path_factory.mktemp("tls")
    for args in (
        "init --out ca",
        "issue --ca ca --role coordinator --name c1 --host 127.0.0.1 --out c1",
        "issue --ca ca --role client --name ann --out ann",
    ):
        subprocess.run([*shlex.split(os.environ["SYNOD_TEST_COMMAND"]), "tls", *args.split()], cwd=folder, check=True)

    def files_of(name: str) -> dict[str, str]:
        return {
            "SYNOD_TLS_CA": str(folder / "ca/ca.pem"),
            "SYNOD_TLS_CERT": str(folder / name / f"{name}.pem"),
            "SYNOD_TLS_KEY": str(folder / name / f"{name}.key"),
        }

    port = free_grpc_port()
    address = f"127.0.0.1:{port}"
    options = ["--id=c1", f"--listen={address}", f"--initial-members=c1={address}", f"--data={folder}/data"]
    coordinator = BackgroundProcess(
        ["node", str(COORDINATOR), "--access=open", *options],
        {"PATH": os.environ["PATH"], **files_of("c1")},
        folder / "log",
    )
    coordinator.wait_until_ready("the coordinator", lambda: is_listening(port + 100))
    ca, cert, key = files_of("ann").values()
    with Client(address, tls_ca=ca, tls_cert=cert, tls_key=key) as client:
        coordinator.wait_until_ready("the feature level", lambda: has_raised_its_feature_level(client))
    yield {"SYNOD_ADDRESS": address, **files_of("ann")}
    coordinator.stop()


def test_a_client_certificate_identifies_the_caller(tls_env: dict[str, str]) -> None:
    with (
        Client(
            tls_env["SYNOD_ADDRESS"],
            tls_ca=Path(tls_env["SYNOD_TLS_CA"]),
            tls_cert=tls_env["SYNOD_TLS_CERT"],
            tls_key=tls_env["SYNOD_TLS_KEY"],
        ) as client,
        client.events(types=["jobSubmitted"], with_jobs=True) as events,
    ):
        job_id = client.submit(LATER)
        assert "ann" in client.get(job_id).principal
        event = next(events)
        assert event.job is not None
        assert event.job_id == event.job.job_id == job_id


def test_tls_connections_survive_a_fork(tls_env: dict[str, str]) -> None:
    subprocess.run([sys.executable, Path(__file__).with_name("forking_program.py")], env=tls_env, check=True)


def test_a_server_of_an_unknown_authority_is_refused(tls_env: dict[str, str]) -> None:
    address, cert, key = tls_env["SYNOD_ADDRESS"], tls_env["SYNOD_TLS_CERT"], tls_env["SYNOD_TLS_KEY"]
    with pytest.raises(errors.UnauthenticatedError, match="tls_ca"):
        Client(address, tls_cert=cert, tls_key=key).submit(LATER)
    with pytest.raises(errors.UnauthenticatedError, match="tls_ca"):
        asyncio.run(AsyncClient(address, tls_cert=cert, tls_key=key).submit(LATER))


def test_a_running_client_uses_renewed_tls_files_and_ignores_unusable_ones(
    tls_env: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    for args in ("init --out .", "issue --ca . --role client --name old --out ."):
        subprocess.run([*shlex.split(os.environ["SYNOD_TEST_COMMAND"]), "tls", *args.split()], cwd=tmp_path, check=True)
    monkeypatch.chdir(tmp_path)
    address = tls_env["SYNOD_ADDRESS"]
    async_client = AsyncClient(address, tls_ca="ca.pem", tls_cert="old.pem", tls_key="old.key")
    with Client(address, tls_ca="ca.pem", tls_cert="old.pem", tls_key="old.key") as client:
        monkeypatch.chdir("/")
        with pytest.raises(errors.UnauthenticatedError):
            client.submit(LATER)

        for variable, name in (("CA", "ca.pem"), ("CERT", "old.pem"), ("KEY", "old.key")):
            shutil.copyfile(tls_env[f"SYNOD_TLS_{variable}"], tmp_path / name)
        job_id = client.submit(LATER)
    assert "ann" in asyncio.run(async_client.get(job_id)).principal

    # Each event loop opens its own connections.
    (tmp_path / "old.key").write_text("hello")
    assert asyncio.run(async_client.get(job_id)).job_id == job_id
    assert "the old ones stay" in caplog.text


def test_a_missing_client_certificate_is_reported(tls_env: dict[str, str]) -> None:
    address, ca = tls_env["SYNOD_ADDRESS"], tls_env["SYNOD_TLS_CA"]
    with pytest.raises(errors.UnauthenticatedError):
        Client(address, tls_ca=ca).get("j1")
    with pytest.raises(errors.UnauthenticatedError):
        asyncio.run(AsyncClient(address, tls_ca=ca).get("j1"))


def test_a_workers_tls_flags_serve_its_default_client_in_any_directory(
    tls_env: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    flags = [f"--tls-{name}={os.path.relpath(tls_env[f'SYNOD_TLS_{name.upper()}'])}" for name in ("ca", "cert", "key")]
    arguments = parse_options(["worker", "tasks", "--address", tls_env["SYNOD_ADDRESS"], *flags], {}).client_arguments
    monkeypatch.chdir(tmp_path)
    with Client(**arguments) as client:
        assert client.get(client.submit(LATER)).state == "waiting"


def test_tokens_are_sent_with_calls_and_streams(monkeypatch: pytest.MonkeyPatch) -> None:
    with LocalCluster(agents=0) as cluster:
        with Client(cluster.addresses, token="") as anonymous:
            with pytest.raises(errors.UnauthenticatedError):
                anonymous.submit(LATER)
            with pytest.raises(errors.UnauthenticatedError):
                next(anonymous.events())

        monkeypatch.setenv("SYNOD_TOKEN", cluster.env["SYNOD_TOKEN"])
        with Client(cluster.addresses) as admin, admin.events(types=["jobSubmitted"]) as events:
            job_id = admin.submit(LATER)
            assert next(events).job_id == job_id

        created = httpx.post(
            f"{cluster.http_urls[0]}/v1/tokens",
            json={"role": "reader", "name": "dashboard"},
            headers={"Authorization": f"Bearer {cluster.token}"},
            timeout=None,
            trust_env=False,
        )
        with Client(cluster.addresses, token=created.json()["token"]) as reader:
            assert reader.get(job_id).state == "waiting"
            with pytest.raises(errors.PermissionDeniedError):
                reader.cancel(job_id)


@pytest.mark.parametrize(
    ("settings", "hint"),
    [
        ({"address": "coordinator.invalid:7401"}, "without TLS"),
        ({"address": "localhost"}, "host:port"),
        ({"address": "grpc://localhost:1"}, "host:port"),
        ({"address": "https://coordinator..invalid"}, "host name"),
        ({"address": "http://localhost:1/a\r\nb"}, "host:port"),
        ({"address": []}, "empty"),
        ({"token": "a\nb"}, "token"),
        ({"tls_ca": "missing.pem"}, "missing.pem"),
        ({"tls_cert": "ann.pem"}, "tls_key"),
        ({"deadline": 5}, "timedelta"),
        ({"deadline": "1500"}, "deadline: must be a timedelta.*, not str"),
        ({"address": 7401}, "address: must be a str or a list, not int"),
        ({"address": [7401]}, r"address\[0\]: must be a str, not int"),
        ({"token": b"secret"}, "token: must be a str, not bytes"),
        ({"tls_ca": True}, "tls_ca: must be the path of a file, not bool"),
    ],
)
def test_bad_settings_are_refused_before_any_connection(settings: dict[str, Any], hint: str) -> None:
    with pytest.raises(errors.InvalidArgumentError, match=hint):
        Client(**settings)
