"""Runs a Celery application against a real cluster and real workers."""

import shutil
import signal
import socket
import subprocess
import uuid
from collections.abc import Iterator
from contextlib import closing
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from celery import chord
from celery.exceptions import ChordError, ImproperlyConfigured, TaskRevokedError, TimeLimitExceeded, WorkerLostError
from kombu.exceptions import ContentDisallowed, OperationalError

import synod
from synod.celery._tries import MAX_TRIES_PER_JOB
from synod.models import Job
from synod.testing.cluster import LocalCluster

from . import celery_tasks as tasks
from .celery_tasks import app
from .harness import HANG_LIMIT, Harness, until


class Project(Harness):
    def start_worker(self, *arguments: str) -> subprocess.Popen[bytes]:
        return self.await_registration(self.spawn("--celery=celery_tasks:app", *arguments))

    def jobs_of(self, result: Any) -> list[Job]:
        return list(self.client.list(unique_key=result.id, labels={"celery": "task"}))

    def finished_job(self, result: Any) -> Job:
        (job,) = self.jobs_of(result)
        return self.wait(job.job_id)

    def notes(self, result: Any) -> list[str]:
        path = self.directory / result.id
        return path.read_text().split() if path.exists() else []

    def release_task(self, result: Any) -> None:
        (self.directory / f"release-{result.id}").touch()


@pytest.fixture(scope="module", autouse=True)
def project(worker_cluster: LocalCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Project]:
    with closing(Project(worker_cluster, tmp_path_factory.mktemp("celery"))) as project:
        shutil.copy(Path(tasks.__file__), project.directory)
        app.conf.result_backend = f"file://{project.directory}"
        app.set_current()
        previous = synod.set_default_client(project.client)
        project.start_worker("--processes=2")
        yield project
        synod.set_default_client(previous)


def get(result: Any) -> Any:
    return result.get(timeout=HANG_LIMIT.total_seconds(), interval=0.02)


def test_health_checks_see_the_worker_which_is_ready_once(project: Project) -> None:
    node = f"celery@{socket.gethostname()}"
    assert app.control.inspect([node]).ping() == {node: {"ok": "pong"}}
    assert app.control.ping(["celery@elsewhere"], timeout=0.01) == []
    get(tasks.echo.delay(1))
    assert (project.directory / "ready").read_text() == "ready\n"


def test_an_unsupported_remote_command_names_its_counterpart() -> None:
    with pytest.raises(NotImplementedError, match="synod worker cordon"):
        app.control.cancel_consumer("celery")


def test_inspect_finds_running_scheduled_and_revoked_tasks(project: Project) -> None:
    node = f"celery@{socket.gethostname()}"
    inspect = app.control.inspect([node])
    eta = datetime(2100, 1, 2, tzinfo=timezone.utc)
    running, later = tasks.hold.delay(), tasks.echo.apply_async([7], eta=eta)
    until(lambda: project.notes(running))

    (scheduled,) = (task for task in inspect.scheduled()[node] if task["request"]["id"] == later.id)
    assert (scheduled["eta"], scheduled["request"]["args"]) == (eta.isoformat(), [7])
    found = inspect.query_task(running.id, later.id, "unknown", "")[node]
    assert {task_id: state for task_id, (state, _) in found.items()} == {running.id: "active", later.id: "scheduled"}

    later.revoke()
    app.control.broadcast("terminate", arguments={"signal": "TERM", "task_id": [running.id]})
    assert inspect.revoked()[node][-2:] == [later.id, running.id]
    assert project.finished_job(running).state == "cancelled"
    assert inspect.query_task(running.id, later.id) == {node: {}}


def test_active_hides_masked_arguments_if_asked_and_lists_a_task_that_celery_has_not_sent(project: Project) -> None:
    masked = tasks.hold.apply_async(kwargs={"retries": 0}, kwargsrepr="{hidden}")
    job_id = project.client.submit({"handler": {"handler": "hold", "payload": b"{}"}})
    until(lambda: project.notes(masked) and project.client.get(job_id).state == "running")

    (active,) = app.control.inspect(limit=1).active(safe=True).values()
    assert {task["id"]: task["kwargs"] for task in active} == {masked.id: "{hidden}", job_id: "(not shown)"}
    project.release_task(masked)
    project.client.cancel(job_id)
    assert (project.finished_job(masked).state, project.wait(job_id).state) == ("succeeded", "cancelled")


def test_each_process_has_its_own_index_when_it_starts(project: Project) -> None:
    until(lambda: sorted((project.directory / "indexes").read_text().split()[:2]) == ["0", "1"])


@pytest.mark.parametrize("name", ["CancelledError", "SystemExit"])
def test_an_error_that_escapes_the_tracer_reaches_the_backend(project: Project, name: str) -> None:
    result = tasks.abort.delay(name)
    assert (project.finished_job(result).state, result.state) == ("failed", "FAILURE")
    assert name in repr(result.result)


@pytest.mark.parametrize("compression", [None, "gzip"])
def test_arguments_arrive_as_celerys_serializer_restores_them(compression: str | None) -> None:
    value = [datetime(2026, 1, 2, tzinfo=timezone.utc), Decimal("1.10"), 2**70, float("inf"), "ü\ud800"]
    assert get(tasks.echo.apply_async([value], compression=compression)) == value


def test_a_format_outside_accept_content_is_never_decoded(project: Project) -> None:
    result = tasks.echo.apply_async([1], serializer="pickle")
    with pytest.raises(ContentDisallowed):
        get(result)
    assert project.finished_job(result).state == "failed"


def test_a_failed_task_is_a_failed_job_that_can_be_retried_by_hand(project: Project) -> None:
    result = tasks.fail_once.delay()
    job = project.finished_job(result)
    (attempt,) = job.attempts
    assert (job.state, attempt.error_type, result.state) == ("failed", "ValueError", "FAILURE")
    assert attempt.stdout_tail == b"about to fail\n"
    assert b'raise ValueError("out of stock")' in attempt.stderr_tail

    project.client.retry(job.job_id)
    assert project.wait(job.job_id).state == "succeeded"
    assert project.notes(result) == ["ran", "ran"]


@pytest.mark.parametrize(
    ("error", "notes", "is_expected"),
    [("IndexError", ["ran"], True), ("KeyError", ["ran", "ran"], True), ("OSError", ["ran"], False)],
    ids=["in throws", "in throws, after autoretry", "not in throws"],
)
def test_an_error_in_throws_is_a_failure_for_celery_that_no_bulk_retry_repeats(
    project: Project, error: str, notes: list[str], is_expected: bool
) -> None:
    last = (tasks.buy.s(error).on_error(tasks.note_failure.s()) | tasks.echo.s()).delay()
    job = project.finished_job(last.parent)
    assert (job.state, job.attempts[-1].error_type, bool(job.expected_error)) == ("failed", error, is_expected)
    assert (last.parent.state, project.notes(last.parent)) == ("FAILURE", [*notes, error])
    assert project.jobs_of(last) == []

    retried = project.client.retry_many([job.job_id], dry_run=True)
    assert list(retried.job_ids) == ([] if is_expected else [job.job_id])


def test_a_retry_is_an_attempt_also_inside_a_chain_and_a_chord(project: Project) -> None:
    first, second = tasks.retry.si(2), tasks.retry.si(2)
    results = [first.freeze(), second.freeze()]
    assert get(chord([first | tasks.echo.s(), second])(tasks.total.s())) == 4
    for result in results:
        assert [attempt.error_type for attempt in project.finished_job(result).attempts] == ["OSError", "OSError", ""]


@pytest.mark.parametrize(("times", "options"), [(MAX_TRIES_PER_JOB, {}), (1, {"args": [0]}), (1, {"queue": "feeds"})])
def test_a_retry_that_does_not_fit_its_job_continues_in_another(project: Project, times: int, options: Any) -> None:
    result = tasks.retry.delay(times, **options)
    # The result backend is no witness here. On any broker, Celery stores RETRY after it has sent the next try, and so
    # can overwrite that try's SUCCESS.
    until(lambda: project.notes(result) == [str(times)])
    assert [project.wait(job.job_id).state for job in project.jobs_of(result)] == ["succeeded", "succeeded"]


def test_an_id_that_is_sent_twice_makes_two_jobs_and_a_purge_removes_both() -> None:
    for value in (1, 2):
        tasks.echo.apply_async([value], task_id="twice", queue="unserved:queue")
    with app.connection() as connection:
        assert connection.default_channel.queue_declare("unserved:queue", passive=True).message_count == 2
        assert connection.default_channel.queue_purge("unserved:queue") == 2


def test_a_routing_key_reaches_its_bound_queue_or_is_refused(project: Project) -> None:
    result = tasks.echo.apply_async([1], exchange="news", routing_key="feed.rss", priority=3)
    spec = project.finished_job(result).spec
    assert (spec["queue"], spec["priority"]) == ("feeds", -3)
    with pytest.raises(ImproperlyConfigured, match="No queue is bound"):
        tasks.echo.apply_async([1], exchange="news", routing_key="weather")


def test_a_crash_reaches_the_backend_and_the_task_runs_again_only_by_hand(project: Project) -> None:
    result = tasks.crash_once.delay()
    with pytest.raises(WorkerLostError, match="SIGKILL"):
        get(result)
    job = project.finished_job(result)
    assert (job.state, project.notes(result)) == ("failed", ["ran"])
    project.client.retry(job.job_id)
    assert project.wait(job.job_id).state == "succeeded"


@pytest.mark.parametrize("name", ["crash_once_late", "reject_once"])
def test_a_task_that_celery_requeues_is_redelivered_in_its_job(project: Project, name: str) -> None:
    result = app.send_task(name)
    assert get(result) is True
    assert project.finished_job(result).state == "succeeded"


def test_both_time_limits_raise_celerys_errors() -> None:
    soft, hard = tasks.catch_soft_limit.apply_async(soft_time_limit=1), app.send_task("hold_gil", time_limit=None)
    assert get(soft) == "caught"
    with pytest.raises(TimeLimitExceeded):
        get(hard)


def test_an_expired_task_is_revoked_without_running(project: Project) -> None:
    result = tasks.fail_once.apply_async(countdown=0.2, expires=0.01)
    project.finished_job(result)
    assert (result.state, project.notes(result)) == ("REVOKED", ["expired"])


def test_a_rate_limit_spans_the_processes_and_holds_none_of_them(project: Project) -> None:
    results = [tasks.limited.delay() for _ in range(3)]
    until(lambda: sorted(project.jobs_of(it)[0].state for it in results) == ["succeeded", "waiting", "waiting"])
    assert get(tasks.echo.delay(1)) == 1


def test_revoking_spares_a_running_try_but_not_its_retry(project: Project) -> None:
    result = tasks.hold.delay(retries=1)
    until(lambda: project.notes(result))
    result.revoke()
    (active,) = app.control.inspect(limit=1).active().values()
    assert (result.id, {"retries": 1}) in [(task["id"], task["kwargs"]) for task in active]
    project.release_task(result)
    project.finished_job(result)
    assert (result.state, project.notes(result)) == ("REVOKED", ["ran", "revoked"])


def test_a_revocation_stops_the_tries_whose_countdown_outlasts_it(project: Project) -> None:
    day_seconds = 86_400
    retrying, unsent = tasks.hold.delay(retries=1, countdown=day_seconds), app.AsyncResult(str(uuid.uuid4()))
    until(lambda: project.notes(retrying))
    app.control.revoke([retrying.id, unsent.id])
    tasks.echo.apply_async([1], task_id=unsent.id, countdown=day_seconds)
    project.release_task(retrying)
    until(lambda: project.jobs_of(retrying)[0].state == "waiting")

    for result in (retrying, unsent):
        (revocation,) = project.client.list(queue="celery.revoked", unique_key=result.id)
        project.client.change(revocation.job_id, delay=timedelta(0))
        assert project.wait(revocation.job_id).state == "succeeded"
        assert project.jobs_of(result)[0].state == "cancelled"
        with pytest.raises(TaskRevokedError):
            get(result)


def test_revoking_with_terminate_stops_a_running_task(project: Project) -> None:
    result = tasks.hold.delay()
    until(lambda: project.notes(result))
    result.revoke(terminate=True)
    until(lambda: project.notes(result) == ["ran", "terminated"])
    assert (result.state, project.finished_job(result).state) == ("REVOKED", "cancelled")


def test_cancelling_a_job_ends_the_chord_that_waits_for_it(project: Project) -> None:
    member = tasks.echo.s(1).set(countdown=3_600)
    waiting = member.freeze()
    result = chord([member, tasks.echo.s(2)])(tasks.total.s())
    project.client.cancel(project.jobs_of(waiting)[0].job_id)
    with pytest.raises(ChordError):
        get(app.AsyncResult(result.id))


def test_a_job_with_plain_arguments_runs_as_a_task_with_retries(project: Project) -> None:
    job_id = project.client.submit({"handler": {"handler": "retry", "payload": b'{"args": [1]}'}})
    assert project.outcomes(job_id) == ["failed", "succeeded"]
    job_id = project.client.submit({"handler": {"handler": "retry", "payload": b'{"times": 1}'}})
    assert project.wait(job_id).attempts[-1].error_type == "InvalidPayload"


def test_a_job_with_plain_arguments_is_refused_by_a_worker_of_other_queues(project: Project) -> None:
    def run(**options: Any) -> Job:
        handler = {"handler": "echo", "payload": b'{"args": [1]}'}
        spec: Any = {"handler": handler, **options}
        return project.wait(project.client.submit(spec))

    assert "doesn't consume the queue production" in run(queue="production").attempts[-1].message
    assert run(queue="feeds").state == "succeeded"
    assert run(queue="production", worker_labels={"celery.queue/feeds": "feeds"}).state == "succeeded"


def test_an_unreachable_cluster_raises_kombus_error() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{unused.getsockname()[1]}"
        previous = synod.set_default_client(synod.Client(url, connect_deadline=timedelta(milliseconds=1)))
        try:
            with pytest.raises(OperationalError):
                tasks.echo.delay(1)
        finally:
            synod.set_default_client(previous)


def test_a_lost_worker_repeats_only_what_celery_would_and_stops_nothing(project: Project) -> None:
    project.client.queues.set("far", lost_after=timedelta(seconds=3))
    cancelled = tasks.echo.apply_async([1], queue="far")
    project.client.cancel(project.jobs_of(cancelled)[0].job_id)
    worker = project.start_worker("--queues=far", "--concurrency=4")
    with pytest.raises(TaskRevokedError):
        get(cancelled)
    early = tasks.hold.apply_async(queue="far")
    retrying = tasks.hold.apply_async([1], queue="far")
    late = tasks.hold_late.apply_async(queue="far")
    until(lambda: all(map(project.notes, (early, retrying, late))))

    worker.send_signal(signal.SIGSTOP)
    unstarted = tasks.echo.apply_async([1], queue="far")
    project.start_worker("--queues=far", "--concurrency=4")
    assert get(unstarted) == 1
    for result in (early, retrying):
        assert project.finished_job(result).attempts[-1].error_type == "WorkerLostError"
        assert result.state == "FAILURE"
    until(lambda: project.notes(late) == ["ran", "ran"])

    worker.send_signal(signal.SIGCONT)
    worker_id = project.finished_job(early).attempts[0].worker_id
    until(lambda: project.client.worker(worker_id).state == "online")
    for result in (early, retrying, late):
        project.release_task(result)
    until(lambda: all(app.AsyncResult(result.id).successful() for result in (early, retrying, late)))
    assert project.notes(early) == ["ran"]
