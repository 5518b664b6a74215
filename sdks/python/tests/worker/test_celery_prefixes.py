"""Three copies of an application on one cluster: with the prefixes shop and blog, and without a prefix.

This process is a sender of the shop, with a token for only its queues. The others act through the `celery` command.
"""

import json
import shutil
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from celery import Celery

import synod
from synod.models import JobSpec
from synod.testing.cluster import LocalCluster

from .harness import HANG_LIMIT, Harness, until

CELERY = [sys.executable, "-m", "celery"]
NODE = f"celery@{socket.gethostname()}"
PREFIXES = ("shop", "blog", "")


class Stages(Harness):
    def __init__(self, cluster: LocalCluster, directory: Path, unused_address: str) -> None:
        super().__init__(cluster, directory)
        shutil.copy(Path(__file__).with_name("celery_prefixed_tasks.py"), directory)
        self.address = cluster.addresses[0]
        self.unused_address = unused_address
        self.shop_token = self._token("submitter")
        self._shop_credentials = {"SYNOD_TOKEN": self._token("worker"), "SYNOD_SUBMIT_TOKEN": self.shop_token}
        self.shop = Celery(broker=self.url("shop"), backend=f"file://{directory}", set_as_current=False)
        self.shop.conf.task_default_queue = "mail"

    def url(self, prefix: str) -> str:
        return f"synod://{self.address},{self.address.replace('127.0.0.1', 'localhost')}?queue_prefix={prefix}"

    def variables(self, prefix: str) -> dict[str, str]:
        """Synod's own variables lead nowhere, so only the URL can have named the cluster."""
        return self._environment | {
            "CELERY_BROKER_URL": f"{self.url(prefix)}&limit_key=celery_prefixed_tasks.customer",
            "STAGE": prefix,
            "SYNOD_ADDRESS": self.unused_address,
            "SYNOD_SUBMIT_ADDRESS": f"http://{self.unused_address}",
        }

    def start_worker(self, prefix: str) -> None:
        worker_id = f"stage-{prefix or 'none'}"
        variables = self.variables(prefix) | {"SYNOD_WORKER_FLAGS": f"--id {worker_id}"}
        if prefix == "shop":
            variables |= self._shop_credentials
        self._workers[worker_id] = subprocess.Popen(
            [*CELERY, "-A", "celery_prefixed_tasks", "synod-worker", "-c", "1", "-Q", f"mail,only-{prefix}"],
            cwd=self.directory,
            env=variables,
        )
        self.await_registration(self._workers[worker_id])

    def celery(self, prefix: str, arguments: str) -> str:
        command = [*CELERY, *arguments.split()]
        return subprocess.check_output(command, cwd=self.directory, env=self.variables(prefix), text=True).strip()

    def call(self, prefix: str, flags: str = "--queue mail") -> str:
        return self.celery(prefix, f"-A celery_prefixed_tasks call report {flags}")

    def result(self, task_id: str) -> Any:
        return self.shop.AsyncResult(task_id).get(timeout=HANG_LIMIT.total_seconds(), interval=0.02)

    def states(self, task_id: str) -> dict[str, str]:
        return {job.spec["queue"]: str(job.state) for job in self.client.list(unique_key=task_id)}

    def _token(self, role: str) -> str:
        queues = "shop.mail,shop.only-shop,shop.celery.revoked"
        created = self.cli("token", "create", f"--role={role}", f"--queue={queues}", "--output=json")
        return str(json.loads(created)["token"])


@pytest.fixture(scope="module")
def running_stages(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stages]:
    # Other modules' workers would show up among those without a prefix, so the cluster is not shared.
    with LocalCluster(agents=0) as cluster, socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        unused_address = f"127.0.0.1:{unused.getsockname()[1]}"
        with closing(Stages(cluster, tmp_path_factory.mktemp("stages"), unused_address)) as stages:
            for prefix in PREFIXES:
                stages.start_worker(prefix)
            yield stages


@pytest.fixture
def stages(running_stages: Stages, monkeypatch: pytest.MonkeyPatch) -> Iterator[Stages]:
    monkeypatch.setattr("synod.celery._cluster._chosen", {"queue_prefix": "shop"})
    monkeypatch.setattr("synod._default_client.broker_addresses", None)
    with synod.Client(running_stages.address, token=running_stages.shop_token) as client:
        previous = synod.set_default_client(client)
        yield running_stages
        synod.set_default_client(previous)


@pytest.mark.parametrize("prefix", PREFIXES)
def test_each_application_runs_its_own_tasks_under_celerys_names(stages: Stages, prefix: str) -> None:
    task_id = stages.call(prefix)
    assert stages.result(task_id) == [prefix, "mail", NODE]
    (job,) = stages.client.list(unique_key=task_id)
    assert (job.spec["queue"], job.spec["limit_key"]) == (f"{prefix}.mail" if prefix else "mail", "acme")


def test_a_worker_sends_a_chains_next_task_within_its_prefix(stages: Stages) -> None:
    last = (stages.shop.signature("report") | stages.shop.signature("report")).delay()
    assert stages.result(last.id) == ["shop", "mail", NODE]


def test_a_queue_that_only_looks_prefixed_belongs_to_the_application_without_a_prefix(stages: Stages) -> None:
    task_id = stages.call("", "--queue shop.mail")
    assert stages.result(stages.shop.send_task("report").id)[0] == "shop"
    with stages.shop.connection() as connection:
        assert connection.default_channel.queue_purge("mail") == 0
    assert stages.states(task_id) == {"shop.mail": "ready"}


@pytest.mark.parametrize("prefix", PREFIXES)
def test_a_probe_without_an_application_sees_only_the_workers_of_its_prefix(stages: Stages, prefix: str) -> None:
    replies = json.loads(stages.celery(prefix, "inspect active_queues --json --timeout 0.1"))
    names = {node: sorted(queue["name"] for queue in queues) for node, queues in replies.items()}
    assert names == {NODE: ["mail", f"only-{prefix}"]}


def test_only_its_own_application_counts_lists_purges_and_revokes_a_task(stages: Stages) -> None:
    task = stages.shop.send_task("report", countdown=3600)
    for other in ("blog", ""):
        stages.celery(other, f"control revoke {task.id} --timeout 0.1")
        stages.celery(other, "purge -f -Q mail,shop.mail")
        assert task.id not in stages.celery(other, f"inspect query_task {task.id} --json --timeout 0.1")
    assert stages.states(task.id)["shop.mail"] == "waiting"
    inspect = stages.shop.control.inspect([NODE])
    assert task.id not in inspect.revoked()[NODE]
    assert [it["request"]["id"] for it in inspect.scheduled()[NODE]] == [task.id]
    with stages.shop.connection() as connection:
        assert connection.default_channel.queue_declare("mail", passive=True).message_count == 1

    task.revoke()
    until(lambda: task.state == "REVOKED")
    assert task.id in inspect.revoked()[NODE]


def test_a_revocation_stops_a_later_task_only_within_its_prefix(stages: Stages) -> None:
    foreign, own = str(uuid4()), str(uuid4())
    stages.celery("", f"control revoke {foreign} --timeout 0.1")
    stages.shop.control.revoke(own)
    assert stages.result(stages.shop.send_task("report", task_id=foreign).id)[0] == "shop"
    revoked = stages.shop.send_task("report", task_id=own)
    until(lambda: revoked.state == "REVOKED")


def test_only_the_applications_own_workers_can_end_its_revocations(stages: Stages) -> None:
    task_id = str(uuid4())
    stages.shop.control.revoke(task_id)
    (revocation,) = stages.client.list(unique_key=task_id)
    handler = revocation.spec["handler"]["handler"]
    assert [worker.worker_id for worker in stages.client.workers() if handler in worker.handlers] == ["stage-shop"]


def test_a_listener_gets_only_the_events_of_its_prefix(stages: Stages) -> None:
    # The cluster would hide the other queues from the shop's own token.
    synod.set_default_client(stages.client)
    events: list[dict[str, Any]] = []
    with stages.shop.connection() as connection:
        receiver = stages.shop.events.Receiver(connection, handlers={"*": events.append})
        with receiver.consumer_context() as (own_connection, *_):
            for other in ("blog", ""):
                (job,) = stages.client.list(unique_key=stages.call(other))
                stages.wait(job.job_id)
            stages.wait(stages.client.submit(scheduled_job("blog.mail", {"celery.queue/blog.mail": "mail"})))
            own = stages.shop.send_task("report")

            def has_succeeded() -> bool:
                with suppress(TimeoutError):
                    own_connection.drain_events(timeout=0.01)
                return any(event["type"] == "task-succeeded" and event["uuid"] == own.id for event in events)

            until(has_succeeded)
    assert {(event["uuid"], event["queue"]) for event in events if "uuid" in event} == {(own.id, "mail")}
    assert {event["hostname"] for event in events if "uuid" not in event} <= {NODE}


def scheduled_job(queue: str, labels: dict[str, str]) -> JobSpec:
    return {"handler": {"handler": "report", "payload": b"{}"}, "queue": queue, "worker_labels": labels}


@pytest.mark.parametrize(
    ("queue", "labels"), [("shop.mail", {"celery.queue/shop.mail": "mail"}), ("default", {"celery.prefix": "blog"})]
)
def test_a_schedules_job_reaches_the_workers_of_its_label(stages: Stages, queue: str, labels: dict[str, str]) -> None:
    job = stages.wait(stages.client.submit(scheduled_job(queue, labels)))
    assert job.state == "succeeded"
    assert {attempt.worker_id for attempt in job.attempts} == {"stage-shop" if queue == "shop.mail" else "stage-blog"}


def test_a_worker_with_a_prefix_doesnt_run_an_unlabelled_job_from_outside_that_prefix(stages: Stages) -> None:
    stages.cli("worker", "cordon", "stage-none")
    try:
        job = stages.wait(stages.client.submit(scheduled_job("default", {})))
    finally:
        stages.cli("worker", "undrain", "stage-none")
    assert job.state == "failed"
    assert "may belong to another application" in job.attempts[-1].message


@pytest.mark.parametrize(
    ("command", "backend_is_broker", "advice"),
    [
        ("synod worker --celery celery_prefixed_tasks", False, "give the URL's hosts in --address"),
        ("celery -A celery_prefixed_tasks synod-worker", True, "Keep the old result backend"),
    ],
)
def test_a_worker_doesnt_start_on_the_wrong_cluster_or_with_synod_as_its_result_backend(
    stages: Stages, command: str, backend_is_broker: bool, advice: str
) -> None:
    variables = stages.variables("shop") | ({"CELERY_RESULT_BACKEND": stages.url("shop")} if backend_is_broker else {})
    arguments = [sys.executable, "-m", *command.split()]
    outcome = subprocess.run(arguments, cwd=stages.directory, env=variables, capture_output=True, text=True)
    assert outcome.returncode == 1
    assert advice in outcome.stderr.splitlines()[-1]
