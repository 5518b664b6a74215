"""Listens to Celery's events as monitors do, beside a real cluster and a real worker."""

import json
import os
import shutil
import signal
import uuid
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any

import pytest
from celery import Celery
from celery.events.state import State

import synod
from synod.celery._messages import task_labels
from synod.celery._transport import publisher
from synod.testing.cluster import LocalCluster

from .harness import await_leader, exit_status, until
from .test_celery import Project

NODE = "events@shop"
PLACEHOLDER = "waiting@synod"

# Like a monitor, this application knows neither the tasks nor their results.
app = Celery(broker="synod://", set_as_current=False)


def send(name: str, *args: object, **options: object) -> Any:
    return app.send_task(name, args, **options)


class Monitor:
    """Keeps the events, and the state that Flower would show."""

    def __init__(self, connection: Any) -> None:
        self.connection = connection
        self.events: list[dict[str, Any]] = []
        self.state = State()

    def receive(self, event: dict[str, Any]) -> None:
        self.events.append(event)
        self.state.event(event)

    def has(self, **fields: object) -> bool:
        with suppress(TimeoutError):
            while not any(fields.items() <= event.items() for event in self.events):
                self.connection.drain_events(timeout=0.01)
            return True
        return False

    def wait_for(self, **fields: object) -> None:
        until(lambda: self.has(**fields))

    def types_of(self, task_id: str) -> list[str]:
        """Events come in order, so a later task's success shows that all of this task's have come."""
        self.wait_for(type="task-succeeded", uuid=send("echo", 0).id)
        return [event["type"].removeprefix("task-") for event in self.events if event.get("uuid") == task_id]


@contextmanager
def listening(routing_key: str = "#") -> Iterator[Monitor]:
    with app.connection() as connection:
        receiver = app.events.Receiver(connection, routing_key=routing_key)
        with receiver.consumer_context(wakeup=True) as (own_connection, *_):
            monitor = Monitor(own_connection)
            receiver.handlers["*"] = monitor.receive
            yield monitor


@pytest.fixture(scope="module")
def cluster() -> Iterator[LocalCluster]:
    with LocalCluster(coordinators=3, agents=0) as cluster:
        yield cluster


@pytest.fixture(scope="module", autouse=True)
def project(cluster: LocalCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Project]:
    with closing(Project(cluster, tmp_path_factory.mktemp("events"))) as project:
        project.client.close()
        project.client = cluster.client()
        shutil.copy(Path(__file__).with_name("celery_tasks.py"), project.directory)
        previous = synod.set_default_client(project.client)
        project.start_worker("--processes=2", f"--hostname={NODE}")
        yield project
        synod.set_default_client(previous)


@pytest.fixture
def monitor() -> Iterator[Monitor]:
    with listening() as monitor:
        yield monitor


def test_a_success_has_its_name_arguments_and_worker_but_no_result(project: Project, monitor: Monitor) -> None:
    result = send("echo", "hi")
    (attempt,) = project.finished_job(result).attempts
    assert (attempt.result, attempt.progress_value) == (b"", None)
    assert monitor.types_of(result.id) == ["received", "started", "succeeded"]
    assert monitor.has(type="task-received", uuid=result.id, hostname=PLACEHOLDER)
    task = monitor.state.tasks[result.id]
    assert (task.name, task.args, task.kwargs, task.worker.hostname) == ("echo", "('hi',)", "{}", NODE)
    assert (task.root_id, task.routing_key, task.result) == (result.id, "celery", None)
    assert task.runtime > 0


@pytest.mark.parametrize(
    ("call", "types", "exception"),
    [
        (["fail_once"], "failed", "ValueError('out of stock')"),
        (["buy", "IndexError"], "failed", "IndexError('out of stock')"),
        (["fail_at_length"], "failed", "ValueError('\N{COLLISION SYMBOL}"),
        (["retry", 2], "retried received started retried received started succeeded", "OSError('busy')"),
        (["reject_once"], "rejected received started succeeded", None),
        (["ignore"], "", None),
    ],
    ids=["failure", "expected error", "long error", "retries", "rejection", "Ignore"],
)
def test_a_task_ends_with_the_events_that_celery_would_send(
    project: Project, monitor: Monitor, call: list[Any], types: str, exception: str | None
) -> None:
    result = send(*call)
    project.finished_job(result)
    assert monitor.types_of(result.id) == ["received", "started", *types.split()]
    task = monitor.state.tasks[result.id]
    assert task.retries == types.count("retried")
    if exception:
        assert task.exception.startswith(exception)
        assert task.traceback.startswith("Traceback (most recent call last):")


def test_a_crash_is_one_failure(project: Project, monitor: Monitor) -> None:
    result = send("crash_once")
    project.finished_job(result)
    assert [it for it in monitor.types_of(result.id) if it != "started"] == ["received", "failed"]
    assert monitor.state.tasks[result.id].exception.startswith("WorkerLostError(")


def test_a_retry_with_other_arguments_comes_before_the_job_that_overtakes_it(
    project: Project, monitor: Monitor
) -> None:
    result = send("retry_with_less", 1)
    until(lambda: any(job.state == "succeeded" for job in project.jobs_of(result)))
    project.release_task(result)
    until(lambda: all(job.state == "succeeded" for job in project.jobs_of(result)))
    assert monitor.types_of(result.id) == ["received", "started", "retried", "received", "started", "succeeded"]
    task = monitor.state.tasks[result.id]
    assert (task.state, task.retries, task.exception) == ("SUCCESS", 1, "KeyError('busy')")


def test_a_new_job_is_reported_even_if_the_old_one_never_ends(
    monitor: Monitor, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("synod.celery._continuations._MAX_HOLD_SECONDS", 0)
    previous = publisher.set(lambda message: message.submit_after("ended-long-ago"))
    result = send("echo", 1)
    publisher.reset(previous)
    monitor.wait_for(type="task-succeeded", uuid=result.id)


def test_a_task_is_revoked_once_whether_it_waits_runs_or_expires(project: Project, monitor: Monitor) -> None:
    waiting, running = send("echo", 1, countdown=600), send("hold")
    expired = send("echo", 1, expires=-1)
    monitor.wait_for(type="task-started", uuid=running.id, hostname=NODE)
    waiting.revoke()
    running.revoke(terminate=True)
    for result in (waiting, running, expired):
        project.finished_job(result)
        assert [it for it in monitor.types_of(result.id) if it != "started"] == ["received", "revoked"]
    assert monitor.has(uuid=waiting.id, terminated=False, hostname=PLACEHOLDER)
    assert monitor.has(uuid=running.id, terminated=True, signum=signal.SIGTERM, hostname=NODE)
    assert monitor.has(uuid=expired.id, expired=True)


def test_an_id_that_is_a_uuid_is_its_text_in_events_and_remote_commands(project: Project, monitor: Monitor) -> None:
    ids = {name: uuid.uuid4() for name in ("task_id", "root_id", "parent_id", "group_id")}
    running, waiting = send("hold", **ids), send("echo", 1, task_id=uuid.uuid4(), countdown=600)
    texts = {"uuid": str(running.id), "root_id": str(ids["root_id"]), "parent_id": str(ids["parent_id"])}
    monitor.wait_for(type="task-started", **texts)
    inspect = app.control.inspect([NODE])
    assert [task["id"] for task in inspect.active()[NODE]] == [str(running.id)]
    assert str(waiting.id) in [task["request"]["id"] for task in inspect.scheduled()[NODE]]
    state, task = inspect.query_task(running.id)[NODE][str(running.id)]
    assert (state, task["id"]) == ("active", str(running.id))

    waiting.revoke()
    running.revoke(terminate=True)
    for result in (waiting, running):
        monitor.wait_for(type="task-revoked", uuid=str(result.id))
        assert str(result.id) in inspect.revoked()[NODE]


def test_stored_and_secret_payloads_are_not_shown(project: Project, monitor: Monitor) -> None:
    large = send("echo", "x" * 2_000_000)
    payload = json.dumps({"args": ["hunter2"]}).encode()
    secret = project.client.submit({"handler": {"handler": "echo", "payload": payload, "secret_payload": True}})
    project.wait(secret)
    project.finished_job(large)
    assert monitor.types_of(large.id) == ["received", "started", "succeeded"]
    hidden = [task for task in monitor.state.tasks.values() if task.args == "(not shown)"]
    assert [(task.name, task.state) for task in hidden] == [("echo", "SUCCESS")] * 2
    assert "hunter2" not in str(monitor.events)


def test_a_secret_payload_is_masked_in_the_error_of_a_failed_task(project: Project, monitor: Monitor) -> None:
    payload = json.dumps({"args": ["hunter2"]}).encode()
    job_id = project.client.submit({"handler": {"handler": "abort", "payload": payload, "secret_payload": True}})
    [attempt] = project.wait(job_id).attempts
    until(lambda: monitor.has(type="task-failed", exception="KeyError('[synod:secret]')"))
    assert "hunter2" not in f"{attempt} {monitor.events}"


def test_a_task_that_celery_has_not_sent_appears_under_its_own_id(project: Project, monitor: Monitor) -> None:
    payload = json.dumps({"args": [1]}).encode()
    project.wait(project.client.submit({"handler": {"handler": "retry", "payload": payload}, "labels": task_labels()}))
    monitor.wait_for(type="task-succeeded", name="retry")
    (task,) = monitor.state.tasks.values()
    assert monitor.types_of(task.id) == ["received", "started", "retried", "received", "started", "succeeded"]
    assert (project.notes(task), task.args) == (["1"], "[1]")


def test_a_sender_decides_on_task_sent_and_a_routing_key_selects_events(monkeypatch: pytest.MonkeyPatch) -> None:
    with listening("task.sent") as monitor:
        send("echo", 1)
        monkeypatch.setitem(app.conf, "task_send_sent_event", True)
        result = send("echo", 2)
        monitor.wait_for(uuid=result.id, queue="celery")
    assert [event["type"] for event in monitor.events] == ["task-sent"]


def test_an_event_of_the_application_warns_once() -> None:
    with pytest.warns(synod.SynodWarning, match="task-progress") as caught:
        for percent in (10, 20):
            app.tasks["celery.map"].send_event("task-progress", percent=percent)
    assert len(caught) == 1


def test_a_worker_answers_with_the_fields_that_flowers_page_reads(project: Project, monitor: Monitor) -> None:
    held, inspect = send("hold"), app.control.inspect([NODE])
    monitor.wait_for(type="task-started", uuid=held.id)
    assert {"acknowledged", "worker_pid"} <= inspect.active(safe=True)[NODE][0].keys()
    project.release_task(held)
    assert {"broker", "total", "uptime"} <= inspect.stats()[NODE].keys()
    flags = {"exclusive", "durable", "no_ack", "auto_delete"}
    binding = {"exchange", "routing_key", "alias", "queue_arguments", "binding_arguments"}
    assert flags | binding <= inspect.active_queues()[NODE][0].keys()


def test_workers_come_and_go(project: Project, monitor: Monitor) -> None:
    monitor.wait_for(type="worker-heartbeat", hostname=NODE)
    assert app.control.broadcast("enable_events", reply=True, limit=1)[0][NODE]["ok"]
    worker = project.start_worker("--hostname=second@shop")
    monitor.wait_for(type="worker-online", hostname="second@shop")
    worker.terminate()
    assert exit_status(worker) == 0
    monitor.wait_for(type="worker-offline", hostname="second@shop")
    assert [it.hostname for it in monitor.state.alive_workers()] == [NODE]


def test_a_listener_sees_only_the_queues_of_its_token(cluster: LocalCluster, project: Project) -> None:
    token = json.loads(project.cli("token", "create", "--role=reader", "--queue=feeds", "--output=json"))["token"]
    with synod.Client(cluster.http_urls, token=token) as viewer:
        synod.set_default_client(viewer)
        try:
            with listening() as monitor:
                for queue in ("celery", "feeds"):
                    spec: Any = {"handler": {"handler": "ignore"}, "queue": queue}
                    project.wait(project.client.submit(spec))
                monitor.wait_for(type="task-started", queue="feeds", hostname=NODE)
        finally:
            synod.set_default_client(project.client)
    assert not monitor.has(queue="celery")


def test_a_gap_is_logged_and_the_listener_goes_on(
    monitor: Monitor, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    """A real gap takes 200,000 events or a restart of all coordinators."""
    (listener,) = (it for channel in monitor.connection.transport.channels for it in channel._listeners.values())

    def fail_once(_: object) -> None:
        monkeypatch.undo()
        raise synod.OutOfRangeError("too old")

    monkeypatch.setattr(listener, "_translate", fail_once)
    lost = send("echo", 1)
    until(lambda: "events are lost" in caplog.text and listener._cursor)
    assert "received" not in monitor.types_of(lost.id)


@pytest.mark.release
def test_no_event_is_lost_or_repeated_when_the_leader_is_killed(cluster: LocalCluster, project: Project) -> None:
    """Runs last, because the cluster keeps only two coordinators."""
    leader = await_leader(project.client)
    with synod.Client(cluster.http_urls[int(leader[1:]) - 1 :] + cluster.http_urls, token=cluster.token) as client:
        synod.set_default_client(client)
        with listening() as monitor:
            results = [send("retry", 1) for _ in range(10)]
            os.kill(cluster.pids[leader], signal.SIGKILL)
            results += [send("retry", 1) for _ in range(10)]
            for result in results:
                monitor.wait_for(type="task-succeeded", uuid=result.id)
        synod.set_default_client(project.client)
    for result in results:
        types = [event["type"].removeprefix("task-") for event in monitor.events if event.get("uuid") == result.id]
        assert types == ["received", "started", "retried", "received", "started", "succeeded"]
