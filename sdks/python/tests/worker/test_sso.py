"""Clients and workers that have an identity token file and the CA's certificate, but no certificate of their own."""

import asyncio
import os
import shlex
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

import synod
from synod import errors
from synod.client._settings import resolve_settings
from synod.models import AccessToken, JobSpec, SsoProvider, SsoRule, TokenRole
from synod.testing.cluster import _free_base_port
from synod.testing.process import BackgroundProcess, StartError
from synod.worker.options import parse_options

from .harness import HANG_LIMIT, until
from .token_issuer import SUBJECT, TokenIssuer

COORDINATOR = Path(__file__).resolve().parents[4] / "dist/apps/coordinator/main.cjs"
LATER: JobSpec = {"exec": {"command": "true"}, "delay": timedelta(hours=1)}
SHORT = timedelta(seconds=6)

StartWorker = Callable[..., BackgroundProcess]


@dataclass
class Cluster:
    admin: synod.Client
    issuer: TokenIssuer
    url: str
    token_address: str
    ca: str

    def set_rule(self, role: TokenRole, ttl: timedelta = timedelta(hours=1)) -> None:
        rule: SsoRule = {"claims": {"sub": SUBJECT}, "role": role, "all_queues": True, "ttl": ttl}
        provider: SsoProvider = {"name": "pods", "issuer": self.issuer.url, "audience": "synod", "rules": [rule]}
        self.admin.sso.set([provider])

    def client(self, **credentials: Any) -> synod.Client:
        return synod.Client(self.url, tls_ca=self.ca, **credentials)

    def only_session(self) -> AccessToken:
        (session,) = self.admin.sso.sessions()
        return session

    def await_renewal(self) -> None:
        before = self.only_session()
        until(lambda: self.only_session().expires_at != before.expires_at)
        assert self.only_session().id == before.id


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    folder = tmp_path_factory.mktemp("sso")
    base = _free_base_port(coordinators=1)
    address, token_address = f"127.0.0.1:{base}", f"127.0.0.1:{base + 1}"
    ca = str(folder / "ca/ca.pem")
    env = {"PATH": os.environ["PATH"], "HOME": str(folder)}
    tls = [f"--tls-ca={ca}", f"--tls-cert={folder}/c1/c1.pem", f"--tls-key={folder}/c1/c1.key"]

    def cli(*arguments: str) -> str:
        command = [*shlex.split(os.environ["SYNOD_TEST_COMMAND"]), *arguments]
        return subprocess.check_output(command, cwd=folder, env=env, text=True).strip()

    cli("tls", "init", "--out=ca")
    cli("tls", "issue", "--ca=ca", "--role=coordinator", "--name=c1", "--host=127.0.0.1", "--out=c1")
    options = [f"--listen={address}", f"--token-listen={token_address}", f"--initial-members=c1={address}"]
    with ExitStack() as cleanup:
        command = ["node", str(COORDINATOR), "--id=c1", "--access=tokens", f"--data={folder}/data", *options, *tls]
        cleanup.callback(BackgroundProcess(command, env, folder / "log").stop)
        issuer = cleanup.enter_context(TokenIssuer())
        cleanup.callback(issuer.shutdown)
        url = f"https://127.0.0.1:{base + 100}"
        with synod.Client(url, tls_ca=ca, token="", deadline=HANG_LIMIT, connect_deadline=HANG_LIMIT) as anonymous:
            anonymous.sso.providers()
        token = cli("token", "bootstrap", "--data=data", f"--address={address}", *tls)
        admin = cleanup.enter_context(synod.Client(url, tls_ca=ca, token=token))
        until(lambda: any(0 < it.feature_level == it.max_feature_level for it in admin.cluster_status().members))
        yield Cluster(admin, issuer, url, token_address, ca)


@pytest.fixture
def file(cluster: Cluster, tmp_path: Path) -> Path:
    """An identity token file, on a cluster that has no sessions."""
    cluster.admin.sso.disable()
    return cluster.issuer.write_token(tmp_path / "token")


@pytest.fixture
def start_worker(cluster: Cluster, file: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[StartWorker]:
    monkeypatch.chdir(file.parent)
    env = {
        "PYTHONPATH": os.pathsep.join([str(Path(__file__).parent), *sys.path]),
        "SYNOD_ADDRESS": cluster.token_address,
        "SYNOD_SUBMIT_ADDRESS": cluster.url,
        "SYNOD_TLS_CA": cluster.ca,
        "SYNOD_IDENTITY_TOKEN_FILE": str(file),
    }

    def start(*flags: str) -> BackgroundProcess:
        command = [sys.executable, "-m", "synod", "worker", "signed_in_tasks", "--processes=1", *flags]
        worker = BackgroundProcess(command, env, file.with_name("worker.log"))
        cleanup.callback(worker.stop)
        worker.wait_until_ready("the worker", lambda: "is connected" in worker.output())
        return worker

    with ExitStack() as cleanup:
        yield start
        Path("release").touch()


def test_a_worker_runs_one_job_through_three_renewals_a_new_key_and_a_change_of_the_rules(
    cluster: Cluster, file: Path, start_worker: StartWorker
) -> None:
    cluster.set_rule("worker", SHORT)
    worker = start_worker()
    job_id = cluster.admin.submit({"handler": {"handler": "long"}})
    until(Path("started").exists)
    first = cluster.only_session()
    cluster.await_renewal()
    cluster.issuer.rotate_key()
    cluster.issuer.write_token(file)
    for _ in range(3):
        cluster.await_renewal()
    assert worker.output().count("is connected") == 1

    cluster.set_rule("worker")
    until(lambda: worker.output().count("is connected") > 1)
    assert cluster.only_session().id != first.id
    Path("release").touch()
    assert [attempt.state for attempt in cluster.admin.wait(job_id, timeout=HANG_LIMIT).attempts] == ["succeeded"]
    assert cluster.issuer.token not in worker.output()


def test_a_worker_takes_its_id_again_after_it_was_killed(cluster: Cluster, start_worker: StartWorker) -> None:
    cluster.set_rule("worker")
    os.kill(start_worker("--id=mailer-0").pid, 9)
    start_worker("--id=mailer-0")
    job_id = cluster.admin.submit({"handler": {"handler": "call_cluster"}})
    job = cluster.admin.wait(job_id, timeout=HANG_LIMIT)
    assert (job.state, job.attempts[-1].worker_id) == ("succeeded", "mailer-0")


@pytest.mark.parametrize("flags", [[], ["--preload"]])
def test_the_recycled_processes_of_a_worker_share_one_session(
    cluster: Cluster, start_worker: StartWorker, flags: list[str]
) -> None:
    cluster.set_rule("worker")
    start_worker("--max-jobs-per-process=1", *flags)
    pids = {cluster.admin.run({"handler": {"handler": "call_cluster"}}, timeout=HANG_LIMIT) for _ in range(3)}
    assert len(pids) == 3
    # The other session is the supervisor's.
    assert len(cluster.admin.sso.sessions()) == 2


def test_clients_share_a_session_and_their_calls_and_streams_outlast_its_end(cluster: Cluster, file: Path) -> None:
    async def submit_several() -> None:
        async with synod.AsyncClient(cluster.url, tls_ca=cluster.ca, identity_token_file=file) as client:
            await asyncio.gather(*(client.submit(LATER) for _ in range(5)))

    cluster.set_rule("submitter")
    asyncio.run(submit_several())
    with cluster.client(identity_token_file=file) as client, client.events(types=["jobSubmitted"]) as events:
        assert cluster.admin.sso.revoke_sessions(SUBJECT).ended_sessions == 1
        job_id = cluster.admin.submit(LATER)
        assert next(events).job_id == job_id
        assert cluster.admin.sso.revoke_sessions(SUBJECT).ended_sessions == 1
        asyncio.run(submit_several())
        assert cluster.only_session().subject == SUBJECT


def test_a_failed_renewal_warns_once_and_is_repeated_without_any_call(
    cluster: Cluster, file: Path, recwarn: pytest.WarningsRecorder
) -> None:
    cluster.set_rule("submitter", SHORT)
    with cluster.client(identity_token_file=file) as client:
        client.submit(LATER)
        file.unlink()
        until(lambda: len(recwarn))
        client.submit(LATER)
        cluster.issuer.write_token(file)
        cluster.await_renewal()
    assert ["lasts until it expires" in str(warning.message) for warning in recwarn] == [True]


def test_the_client_manages_providers_and_sessions(cluster: Cluster, file: Path) -> None:
    cluster.set_rule("reader", timedelta(minutes=5))
    (provider,) = cluster.admin.sso.get()
    assert provider["rules"][0]["ttl"] == timedelta(minutes=5)
    provider["for_"] = "programs"
    assert cluster.admin.sso.set([provider]).warnings == []
    assert cluster.admin.sso.get() == [provider]
    with cluster.client(token="") as anonymous:
        assert [(it.name, it.for_people) for it in anonymous.sso.providers()] == [("pods", False)]
        session = anonymous.sso.exchange(file.read_text())
        assert session.ttl == timedelta(minutes=5)
        assert session.token not in repr(session)
        assert anonymous.sso.exchange(file.read_text(), renew=session.token) == session
        with pytest.raises(errors.NotFoundError):
            anonymous.sso.begin_sign_in("other")
        with pytest.raises(errors.InvalidArgumentError, match="handle"):
            anonymous.sso.finish_sign_in("unknown")
    assert cluster.admin.sso.set([provider]).ended_sessions == 0
    with cluster.client(token=session.token) as client:
        client.sso.sign_out()
    assert cluster.admin.sso.sessions() == []


def test_a_missing_or_empty_file_is_named_in_the_error(cluster: Cluster, file: Path, start_worker: StartWorker) -> None:
    file.write_text("\n")
    with cluster.client(identity_token_file=file) as client:
        with pytest.raises(errors.UnauthenticatedError, match="token is empty"):
            client.workers()
        file.unlink()
        with pytest.raises(errors.UnauthenticatedError, match="token can't be read"):
            client.workers()
    with pytest.raises(StartError, match=r"(?s)status 1.*token can't be read"):
        start_worker()


def test_a_file_may_have_a_byte_order_mark_and_windows_line_ends(cluster: Cluster, file: Path) -> None:
    cluster.set_rule("reader")
    file.write_text(f"{file.read_text().strip()}\r\n", encoding="utf-8-sig")
    with cluster.client(identity_token_file=file) as client:
        client.workers()


def test_a_token_that_is_given_in_place_of_its_file_stays_out_of_the_error(cluster: Cluster, file: Path) -> None:
    token = file.read_text().strip()
    with cluster.client(identity_token_file=token) as client, pytest.raises(errors.UnauthenticatedError) as raised:
        client.workers()
    assert "not the token" in str(raised.value)
    assert token not in str(raised.value)


def test_a_client_that_is_given_the_token_port_is_told_so(cluster: Cluster, file: Path) -> None:
    client = synod.Client(
        cluster.token_address, tls_ca=cluster.ca, identity_token_file=file, connect_deadline=SHORT / 6
    )
    with client, pytest.raises(errors.UnavailableError, match="not --token-listen"):
        client.workers()


@pytest.mark.parametrize(
    ("token", "file", "variables", "expected"),
    [
        (None, None, {"SYNOD_TOKEN": "variable", "SYNOD_IDENTITY_TOKEN_FILE": "/variable"}, ("variable", "")),
        (None, None, {"SYNOD_IDENTITY_TOKEN_FILE": "/variable"}, ("", "/variable")),
        (None, "/option", {"SYNOD_TOKEN": "variable"}, ("", "/option")),
        ("option", "/option", {}, ("option", "")),
    ],
)
def test_an_option_precedes_a_variable_and_a_token_precedes_a_file(
    token: str | None,
    file: str | None,
    variables: dict[str, str],
    expected: tuple[str, str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(os, "environ", variables)
    client = resolve_settings(
        None, token=token, identity_token_file=file, tls_ca=None, tls_cert=None, tls_key=None, insecure=None
    )
    assert (client.token, client.identity_token_file) == expected
    flags = [f"--{name}={value}" for name, value in (("token", token), ("identity-token-file", file)) if value]
    worker = parse_options(["worker", "tasks", *flags], variables)
    assert (worker.token or "", worker.identity_token_file or "") == expected
