"""What a Celery task costs, and what becomes of it under kills and beside version 0.8.

SYNOD_TEST_CELERY_TASKS=2000 is the long form of the test with kills.
"""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import urllib.request
import uuid
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import timedelta
from itertools import pairwise
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

import pytest

import synod
from synod.celery._control import run_command
from synod.celery._inspection import revoked_ids
from synod.celery._messages import TaskMessage
from synod.celery._revocations import is_revoked, purge, revocations_queue
from synod.celery._transport import publisher
from synod.celery._tries import RETRIES_THAT_KEEP_THEIR_PLACE
from synod.models import Attempt, Job, Worker
from synod.testing.cluster import LocalCluster
from synod.worker.core.supervisor import _SWEEP_INTERVAL_SECONDS

from . import celery_tries_tasks as tasks
from .celery_tries_tasks import app
from .harness import Harness, await_leader, exit_status, until

VERSION_0_8 = "bb69ad56a041f63f47447208f77b68f04a9c0da0"
BACKLOG = 200


class Project(Harness):
    def __init__(self, cluster: LocalCluster, directory: Path) -> None:
        super().__init__(cluster, directory)
        self.queue = uuid.uuid4().hex
        self._token = cluster.token
        self._url = cluster.http_urls[0]
        shutil.copy(Path(tasks.__file__), directory)
        (directory / "notes").touch()

    def start_worker(self, *arguments: str, **variables: str) -> subprocess.Popen[bytes]:
        with patch.dict(self._environment, variables):
            worker = self.spawn("--celery=celery_tries_tasks:app", f"--queues={self.queue}", *arguments)
        return self.await_registration(worker)

    def send(self, name: str, task_id: str | None = None, **kwargs: object) -> str:
        return str(app.send_task(name, kwargs=kwargs, task_id=task_id, queue=self.queue).id)

    def send_backlog(self, names: list[str]) -> list[str]:
        messages: list[TaskMessage] = []
        token = publisher.set(messages.append)
        task_ids = [self.send(name) for name in names]
        publisher.reset(token)
        for start in range(0, len(messages), BACKLOG):
            self.client.submit_many([message.job_spec() for message in messages[start : start + BACKLOG]])
        return task_ids

    def run_sender(self, code: str, **variables: str) -> None:
        program = f"from celery_tries_tasks import app; app.conf.task_default_queue = {self.queue!r}; {code}"
        subprocess.check_call([sys.executable, "-c", program], cwd=self.directory, env=self._environment | variables)

    def notes(self) -> dict[str, list[str]]:
        notes = defaultdict(list)
        for line in (self.directory / "notes").read_text().split("\n")[:-1]:
            task_id, event = line.split()
            notes[task_id].append(event)
        return notes

    def await_notes(self, tasks: int) -> None:
        until(lambda: len(self.notes()) >= tasks)

    def finished_jobs(self) -> list[Job]:
        until(lambda: not self.client.count(queue=self.queue, states=["waiting", "ready", "assigned", "running"]).total)
        return list(self.client.list(queue=self.queue))

    def metric(self, pattern: str) -> int:
        request = urllib.request.Request(f"{self._url}/metrics", headers={"Authorization": f"Bearer {self._token}"})
        with urllib.request.urlopen(request) as response:
            values = re.findall(rf"^{pattern}\S* (\d+)$", response.read().decode(), re.MULTILINE)
        assert values
        return sum(map(int, values))


@contextmanager
def open_project(cluster: LocalCluster, directory: Path) -> Iterator[Project]:
    with closing(Project(cluster, directory)) as project:
        previous = synod.set_default_client(project.client)
        try:
            yield project
        finally:
            synod.set_default_client(previous)


@pytest.fixture
def project(worker_cluster: LocalCluster, tmp_path: Path) -> Iterator[Project]:
    with open_project(worker_cluster, tmp_path) as project:
        yield project


def count_prefetched(jobs: list[Job]) -> int:
    """Counts the jobs that a worker with one slot got before the previous job had ended."""
    attempts = sorted((job.attempts[0] for job in jobs), key=lambda attempt: attempt.fencing_token)
    return sum(
        1 for first, second in pairwise(attempts) if first.finished_at and second.assigned_at < first.finished_at
    )


@pytest.mark.parametrize(("name", "writes"), [("early", 1), ("late", 0)])
def test_a_task_costs_no_request_and_at_most_one_entry_for_its_start(project: Project, name: str, writes: int) -> None:
    project.start_worker()
    project.send(name, gate="release")
    project.await_notes(1)
    project.send_backlog([name] * BACKLOG)
    counters = ["synod_http_requests_total", "synod_log_applied_slot"]
    started_at = time.monotonic()
    before = {counter: project.metric(counter) for counter in counters}
    project.release()
    project.await_notes(1 + BACKLOG)
    requests, entries = (project.metric(counter) - before[counter] for counter in counters)
    sweeps = (time.monotonic() - started_at) / _SWEEP_INTERVAL_SECONDS

    jobs = project.finished_jobs()
    prefetched = count_prefetched(jobs)
    given_back = sum(len(job.attempts) - 1 for job in jobs)
    print(f"{requests} requests and {entries} entries, with {prefetched} tasks prefetched and {given_back} given back")
    assert set(map(tuple, project.notes().values())) == {("ran",)}
    journal = project.client.get(jobs[0].job_id).journal
    assert len(journal.entries if journal else ()) == writes
    # A worker makes a few requests when it starts.
    assert requests < 0.1 * BACKLOG
    # As for native jobs, each sweep may report starts, and the leader sometimes assigns in an entry of its own.
    overhead = sweeps + 2 * given_back + 0.2 * BACKLOG
    # How many starts share an entry with an end depends on the machine's speed. test_runner_needs.py checks that.
    assert entries < BACKLOG + writes * BACKLOG + overhead


def test_a_worker_takes_its_queues_in_turn_also_after_it_has_prefetched(project: Project) -> None:
    others = [f"{project.queue}-mail", f"{project.queue}-feeds"]
    project.send_backlog(["late"] * 20)
    project.send("late", gate="release")
    backlog = project.send_backlog(["late"] * BACKLOG)
    project.start_worker(f"--queues={','.join([project.queue, *others])}")
    project.await_notes(21)
    later = [app.send_task("late", queue=queue).id for queue in others for _ in range(5)]
    project.release()
    project.await_notes(21 + BACKLOG + len(later))

    order = list(project.notes())
    assert max(map(order.index, later)) < order.index(backlog[BACKLOG // 2])
    assert max(order.index(later[0]), order.index(later[5])) < min(order.index(later[4]), order.index(later[9]))
    project.finished_jobs()


def test_a_prefetch_multiplier_of_1_turns_prefetching_off(project: Project) -> None:
    project.send_backlog(["late"] * 40)
    project.send("late", gate="release")
    last = project.send("late")
    project.start_worker(PREFETCH_MULTIPLIER="1")
    project.await_notes(41)
    (job,) = project.client.list(unique_key=last)
    assert not job.attempts
    project.release()
    project.finished_jobs()


@pytest.mark.parametrize("name", ["early", "late"])
def test_a_revocation_stops_a_later_task_a_prefetched_one_and_a_retry(project: Project, name: str) -> None:
    later, ahead, prefetched, retried = (uuid.uuid4().hex for _ in range(4))
    app.control.revoke(later)
    project.send(name, later)
    project.send(name, retried, retries=1, revokes=retried)
    project.send_backlog([name] * 40)
    project.send(name, ahead, gate="release")
    project.send(name, prefetched)
    project.start_worker()
    until(lambda: project.notes()[ahead])
    app.control.revoke(prefetched)
    (project.directory / "release").touch()
    until(lambda: project.notes()[prefetched])
    project.finished_jobs()
    notes = project.notes()
    assert [notes[later], notes[prefetched], notes[retried]] == [["revoked"], ["revoked"], ["ran", "revoked"]]
    failed = list(project.client.list(queue=project.queue, states=["failed"]))
    assert {job.spec["unique_key"] for job in failed if job.expected_error} == {later, retried}
    (job,) = project.client.list(queue=project.queue, unique_key=prefetched)
    assert (job.state, job.attempts) == ("cancelled", [])


@pytest.mark.parametrize("event", ["crash", "shutdown", "wait", "purge"])
def test_prefetched_tasks_are_not_harmed_by_what_happens_to_the_running_one(project: Project, event: str) -> None:
    project.send_backlog(["early"] * 40)
    ahead = project.send("early", gate="release", crashes=event == "crash")
    behind = project.send_backlog(["early"] * 8)
    worker = project.start_worker()
    until(lambda: ahead in project.notes())
    if event == "purge":
        assert purge(project.queue) == len(behind)
    elif event == "shutdown":
        worker.terminate()
    if event in ("shutdown", "wait"):
        project.start_worker()
        until(lambda: behind[-1] in project.notes())
    project.release()
    jobs = project.finished_jobs()
    notes = project.notes()
    assert notes[ahead] == (["ran", "WorkerLostError"] if event == "crash" else ["ran"])
    assert [notes[task_id] for task_id in behind] == [[] if event == "purge" else ["ran"]] * len(behind)
    assert {len(job.attempts) for job in jobs if job.spec["unique_key"] in behind} == {0 if event == "purge" else 1}


@pytest.mark.parametrize("slots", [["--processes=2"], ["--concurrency=2"]])
def test_a_worker_that_is_killed_in_a_backlog_fails_only_the_tasks_that_it_runs(
    project: Project, slots: list[str]
) -> None:
    # A worker that comes back under its id shows at once that its attempts are lost.
    arguments = ["--celery=celery_tries_tasks:app", f"--queues={project.queue}", f"--id={project.queue}", *slots]
    others = project.send_backlog(["early"] * 40)
    running = [project.send("early", gate="release") for _ in range(2)]
    others += project.send_backlog(["early"] * 10)
    worker = project.spawn(*arguments)
    until(lambda: project.notes().keys() >= set(running))
    finished = len(project.notes()) - len(running)
    until(lambda: project.client.count(queue=project.queue, states=["succeeded"]).total == finished)
    worker.kill()
    exit_status(worker)
    project.spawn(*arguments)
    project.finished_jobs()
    assert project.notes() == {
        **{task_id: ["ran"] for task_id in others},
        **{task_id: ["ran", "WorkerLostError"] for task_id in running},
    }


@pytest.mark.parametrize("slots", ["--processes=1", "--concurrency=2"])
def test_a_task_runs_later_if_its_process_dies_after_the_record_and_before_the_task(
    project: Project, slots: str
) -> None:
    project.start_worker(slots)
    task_id = project.send("interrupted")
    (job,) = project.finished_jobs()
    assert [attempt.error_type for attempt in job.attempts] == ["notStarted", ""]
    assert project.notes()[task_id] == ["decoding", "redelivered"]


def test_a_task_runs_later_if_a_cold_shutdown_comes_after_the_record_and_before_the_task(project: Project) -> None:
    worker = project.start_worker()
    task_id = project.send("interrupted", gate="release")
    project.await_notes(1)
    worker.send_signal(signal.SIGQUIT)
    assert exit_status(worker) == 0
    project.release()
    project.start_worker()
    project.finished_jobs()
    assert project.notes()[task_id] == ["decoding", "redelivered"]


def test_a_task_runs_later_if_its_worker_is_killed_in_a_receiver_of_task_received(project: Project) -> None:
    project.client.queues.set(project.queue, lost_after=timedelta(seconds=5))
    worker = project.start_worker(RECEIVER_GATE="release")
    task_id = project.send("early")
    project.await_notes(1)
    worker.kill()
    project.start_worker(RECEIVER_GATE=".")
    project.finished_jobs()
    assert project.notes()[task_id] == ["received", "received", "ran"]


@pytest.mark.parametrize("victim", ["worker", "process"])
def test_a_retry_survives_a_kill_that_follows_it_and_waits_for_its_countdown(project: Project, victim: str) -> None:
    # A worker that comes back under its id shows at once that its attempts are lost.
    arguments = ["--celery=celery_tries_tasks:app", f"--queues={project.queue}", f"--id={project.queue}"]
    task_id = project.send("lingering", countdown=3600, crashes=victim == "process")
    worker = project.spawn(*arguments)
    project.await_notes(1)
    if victim == "worker":
        worker.kill()
        exit_status(worker)
        project.spawn(*arguments)
    until(lambda: [job for job in project.client.list(unique_key=task_id, states=["waiting"]) if len(job.attempts) > 1])
    (job,) = project.client.list(unique_key=task_id)
    assert job.waits_until
    assert job.waits_until - job.submitted_at > timedelta(minutes=59)
    assert project.notes()[task_id] == ["asked"]

    project.client.retry(job.job_id)
    project.finished_jobs()
    assert project.notes()[task_id] == ["asked", "retried"]


def test_a_task_that_keeps_retrying_lets_a_waiting_task_go_first(project: Project) -> None:
    retries = RETRIES_THAT_KEEP_THEIR_PLACE + 3
    polling, waiting = project.send("early", retries=retries), project.send("early")
    project.start_worker(PREFETCH_MULTIPLIER="1")
    project.await_notes(2)
    until(lambda: len(project.notes()[polling]) == retries + 1)
    order = [line.split()[0] for line in (project.directory / "notes").read_text().splitlines()]
    assert order.index(waiting) <= RETRIES_THAT_KEEP_THEIR_PLACE + 1
    # Once no task waits, the retries stay in their job again.
    assert len(list(project.client.list(unique_key=polling))) <= 2


def test_a_task_that_keeps_retrying_stays_in_its_job_while_its_queue_is_at_its_cap(project: Project) -> None:
    retries = RETRIES_THAT_KEEP_THEIR_PLACE + 1
    project.client.queues.set(project.queue, max_unfinished=2)
    polling, _ = project.send("early", retries=retries), project.send("early")
    project.start_worker(PREFETCH_MULTIPLIER="1")
    assert [job.state for job in project.finished_jobs()] == ["succeeded"] * 2
    assert project.notes()[polling] == ["ran"] * (retries + 1)


def test_a_job_that_celery_has_not_sent_ends_only_with_the_last_retry_of_its_task(project: Project) -> None:
    retries = RETRIES_THAT_KEEP_THEIR_PLACE + 1
    handler: Any = {"handler": "early", "payload": json.dumps({"kwargs": {"retries": retries}}).encode()}
    job_id = project.client.submit({"handler": handler, "queue": project.queue})
    project.send("early")
    project.start_worker(PREFETCH_MULTIPLIER="1")
    job = project.wait(job_id)
    assert (job.state, len(job.attempts)) == ("succeeded", retries + 1)


def test_a_job_that_celery_has_not_sent_never_succeeds_because_its_task_retries_differently(project: Project) -> None:
    def run(**options: object) -> Job:
        handler: Any = {"handler": "counting_down", "payload": json.dumps({"kwargs": {"left": 2, **options}}).encode()}
        return project.wait(project.client.submit({"handler": handler, "queue": project.queue}))

    project.start_worker()
    job = run(priority=5)
    assert (job.state, len(job.attempts), job.attempts[-1].error_type) == ("failed", 3, "LookupError")
    assert list(project.notes().values()) == [["left=2", "left=1", "left=0", "LookupError"]]

    other_queue = uuid.uuid4().hex
    job = run(queue=other_queue)
    [next_job] = project.client.list(queue=other_queue)
    assert (job.state, next_job.state) == ("failed", "ready")
    assert f"continues as job {next_job.job_id}" in job.attempts[-1].message


def test_a_retry_of_a_task_whose_id_is_a_uuid_keeps_its_job_and_its_key(project: Project) -> None:
    app.send_task("early", kwargs={"retries": 1}, task_id=uuid.uuid4(), queue=project.queue, limit_key="acme")
    project.start_worker()
    (job,) = project.finished_jobs()
    assert (job.state, job.spec["limit_key"], len(job.attempts)) == ("succeeded", "acme", 2)


def test_the_list_of_revoked_ids_leaves_out_a_report_that_waits(project: Project) -> None:
    task_id = uuid.uuid4().hex
    app.control.revoke(task_id)
    report: Any = {"handler": "celery.report_cancellation"}
    project.client.submit({"handler": report, "queue": revocations_queue(), "delay": timedelta(hours=1)})
    assert revoked_ids()[-1] == task_id


def test_a_task_has_no_open_start_while_it_waits_for_a_rate_limit_that_was_set_late(project: Project) -> None:
    project.start_worker()
    project.send("set_limit")
    first, second = project.send("early"), project.send("early")
    until(lambda: list(project.client.list(unique_key=second, states=["waiting"])))
    assert project.notes() == {first: ["ran"]}
    (job,) = project.client.list(unique_key=second)
    journal = project.client.get(job.job_id).journal
    assert journal
    assert [entry.name for entry in journal.entries] == ["start of try 1", "try 1"]


def test_revoking_a_group_takes_the_sender_a_few_requests(project: Project) -> None:
    *task_ids, spared_id = project.send_backlog(["late"] * BACKLOG)
    unsent_ids = [uuid.uuid4().hex for _ in range(1_000)]
    results = app.GroupResult(results=[app.AsyncResult(task_id) for task_id in [*unsent_ids, *task_ids, task_ids[0]]])
    before = project.metric("synod_http_requests_total")
    results.revoke()
    assert project.metric("synod_http_requests_total") - before < 20

    assert project.client.count(queue=project.queue, states=["cancelled"]).total == len(task_ids)
    assert [is_revoked(task_id) for task_id in (unsent_ids[0], task_ids[-1], spared_id)] == [True, True, False]
    # The other tests share the cluster, and read its revocations and cancelled tasks.
    project.client.cancel_many(queue=revocations_queue(), unique_keys=unsent_ids)
    project.client.delete_many(queue=project.queue)


def test_cancellations_in_another_queue_cost_a_worker_no_requests(project: Project) -> None:
    def revoke_and_await_report() -> None:
        result = app.send_task("late", countdown=3600, queue=project.queue)
        result.revoke()
        until(lambda: project.notes()[result.id] == ["revoked"])

    project.start_worker()
    revoke_and_await_report()
    before = project.metric("synod_http_requests_total")
    other = uuid.uuid4().hex
    project.client.submit_many({"handler": {"handler": "unknown"}, "queue": other} for _ in range(BACKLOG))
    project.client.cancel_many(queue=other)
    revoke_and_await_report()
    assert project.metric("synod_http_requests_total") - before < BACKLOG / 2


@pytest.mark.parametrize(("method", "task_ids"), [("active", ["1", "2"]), ("reserved", ["3"])])
def test_the_tasks_beyond_a_workers_capacity_are_reserved_and_not_active(method: str, task_ids: list[str]) -> None:
    def assigned(token: int) -> Job:
        message = TaskMessage(headers={"id": token, "task": "late"}, properties={}, queue="q", body="[[], {}, {}]")
        return Job(spec=message.job_spec(), attempts=[Attempt(worker_id="w", fencing_token=token)])

    worker = Worker(worker_id="w", host="h", state="online", capacity=2, labels={"celery.queue/q": "q"})
    client = Mock(workers=lambda: [worker], list=lambda **_: map(assigned, [3, 1, 2]))
    with patch("synod.default_client", return_value=client):
        (reply,) = run_command({"method": method, "arguments": {}, "reply_to": {}, "destination": None})
    listed: Any = reply["celery@h"]
    assert [task["id"] for task in listed] == task_ids


def test_a_task_that_has_waited_for_its_rate_limit_is_not_redelivered(project: Project) -> None:
    project.send_backlog(["limited"] * 3)
    project.start_worker()
    project.finished_jobs()
    assert list(project.notes().values()) == [["ran"]] * 3


def test_a_hard_limit_unwinds_the_task_and_reaches_both_methods_of_its_request(project: Project) -> None:
    task_id = project.send("overrun")
    project.start_worker()
    (job,) = project.finished_jobs()
    assert job.attempts[-1].error_type == "TimeLimitExceeded"
    assert project.notes()[task_id] == ["finally", "TimeLimitExceeded", "on_failure", "on_timeout"]


def test_version_0_8_shares_a_queue_and_its_tasks_finish_on_a_new_worker(project: Project) -> None:
    released = project.released_library(VERSION_0_8)
    project.client.queues.set(project.queue, lost_after=timedelta(seconds=5))
    project.run_sender(
        "app.control.revoke('revoked-by-0.8');"
        "app.send_task('early', ['release'], task_id='early');"
        "app.send_task('late', ['release', 1], task_id='late');"
        "app.send_task('early', countdown=3600, task_id='sent-by-0.8')",
        PYTHONPATH=released,
    )
    old = project.start_worker("--concurrency=4", PYTHONPATH=released)
    shared = [project.send("late", retries=1)]
    project.await_notes(3)
    project.start_worker()
    shared += [project.send(name, retries=1) for name in ["early", "late"] * 10]
    until(lambda: project.client.count(queue=project.queue, states=["succeeded"]).total == len(shared))

    old.kill()
    exit_status(old)
    project.release()
    project.send("late", "revoked-by-0.8")
    (delayed,) = project.client.list(unique_key="sent-by-0.8")
    project.client.retry(delayed.job_id)
    project.finished_jobs()
    assert project.notes() == {
        **{task_id: ["ran", "ran"] for task_id in shared},
        "early": ["ran", "WorkerLostError"],
        "late": ["ran", "redelivered", "ran"],
        "sent-by-0.8": ["ran"],
        "revoked-by-0.8": ["revoked"],
    }


def test_kills_and_silences_lose_no_task_and_repeat_only_those_with_acks_late(tmp_path: Path) -> None:
    count = int(os.environ.get("SYNOD_TEST_CELERY_TASKS", "200"))
    rounds, slots = 1 + count // 1_000, 2
    cluster = LocalCluster(coordinators=3, agents=0, args=["--restart"])
    with cluster, open_project(cluster, tmp_path) as project:
        project.client.queues.set(project.queue, lost_after=timedelta(seconds=5))
        task_ids = project.send_backlog(["early", "late"] * count)
        stride = len(task_ids) // (5 * rounds + 1)

        def await_progress() -> None:
            project.await_notes(min(len(project.notes()) + stride, len(task_ids)))

        def leader() -> int:
            return cluster.pids[await_leader(project.client)]

        # A worker that comes back under its id shows at once that its attempts are lost.
        arguments = ["--celery=celery_tries_tasks:app", f"--queues={project.queue}", f"--processes={slots}", "--id=w"]
        for _ in range(rounds):
            worker = project.spawn(*arguments)
            await_progress()
            os.kill(leader(), signal.SIGKILL)
            await_progress()
            worker.kill()
            exit_status(worker)

            worker = project.spawn(*arguments)
            await_progress()
            with suspended(leader()):
                await_progress()
            with suspended(worker.pid):
                until(lambda: not project.client.count(queue=project.queue, states=["assigned", "running"]).total)
            await_progress()
            worker.terminate()
            assert exit_status(worker) == 0
        project.spawn(*arguments)
        project.await_notes(len(task_ids))
        jobs = project.finished_jobs()

    notes = project.notes()
    failed = [job for job in jobs if job.state != "succeeded"]
    print(f"{len(failed)} tasks failed, and {sum('redelivered' in it for it in notes.values())} were redelivered")
    assert all(lost <= slots for lost in Counter(job.attempts[-2].worker_incarnation for job in failed).values())
    assert all("WorkerLostError" in notes[job.spec["unique_key"]] for job in failed)
    for early in task_ids[::2]:
        assert sorted(notes[early]) in (["ran"], ["WorkerLostError", "ran"], ["WorkerLostError"])
    for late in task_ids[1::2]:
        assert set(notes[late]) in ({"ran"}, {"ran", "redelivered"}, {"redelivered"})
        assert notes[late].count("ran") <= 1


@contextmanager
def suspended(pid: int) -> Iterator[None]:
    """To its peers, a suspended process is like one behind a partition."""
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)
