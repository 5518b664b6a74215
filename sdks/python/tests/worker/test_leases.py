import os
import signal
from contextlib import closing
from datetime import timedelta
from pathlib import Path

import pytest

from synod.testing.cluster import LocalCluster

from . import tasks
from .harness import Harness, await_leader, until


def test_a_handler_that_holds_the_gil_for_three_leases_keeps_its_job(harness: Harness) -> None:
    harness.start()
    job = harness.wait(harness.submit(tasks.hold_gil.job(30, lost_after=timedelta(seconds=10))))
    assert [(attempt.state, attempt.result) for attempt in job.attempts] == [("succeeded", b"0")]


@pytest.mark.parametrize("fault", [signal.SIGSTOP, signal.SIGKILL], ids=lambda fault: fault.name)
def test_a_native_loop_and_its_daemon_are_gone_before_the_job_starts_elsewhere(harness: Harness, fault: int) -> None:
    supervisor = harness.start()
    job_id = harness.submit_and_await_start(tasks.spin.job(lost_after=timedelta(seconds=6)))
    harness.start()
    assert not harness.lock_is_free()

    supervisor.send_signal(fault)

    first, second = harness.wait(job_id).attempts
    assert (first.state, second.state, second.result) == ("lost", "succeeded", b"true")
    assert first.worker_id != second.worker_id


@pytest.mark.parametrize("suspended", ["supervisor", "coordinator"])
def test_a_worker_works_again_after_its_lease_has_lapsed(
    harness: Harness, worker_cluster: LocalCluster, suspended: str
) -> None:
    supervisor = harness.start()
    job_id = harness.submit_and_await_start(tasks.spin.job(lost_after=timedelta(seconds=6)))
    pid = supervisor.pid if suspended == "supervisor" else worker_cluster.pids["c1"]

    os.kill(pid, signal.SIGSTOP)
    try:
        until(harness.lock_is_free)
    finally:
        os.kill(pid, signal.SIGCONT)

    assert harness.outcomes(job_id) == ["lost", "succeeded"]


def test_an_attempt_without_a_lease_dies_with_the_supervisor(harness: Harness) -> None:
    supervisor = harness.start()
    harness.submit_and_await_start(tasks.spin.job(mode="atLeastOnce"))
    assert not harness.lock_is_free()
    supervisor.kill()
    until(harness.lock_is_free)


@pytest.mark.release
def test_each_of_2000_jobs_runs_once_although_the_leader_is_killed(tmp_path: Path) -> None:
    with LocalCluster(coordinators=3, agents=0) as cluster, closing(Harness(cluster, tmp_path)) as harness:
        client = harness.client
        job_ids = client.submit_many(tasks.record.job(number, wait_for_worker=True) for number in range(2_000))
        leader = await_leader(client)
        # Ids are hashed to coordinators. These three cover all of them, so one session is with the leader.
        for worker_id in ["a", "b", "g"]:
            harness.spawn("tasks", f"--id={worker_id}", "--concurrency=10")
        until(lambda: len(client.workers()) == 3 and (tmp_path / "started").exists())

        harness.release()
        os.kill(cluster.pids[leader], signal.SIGKILL)

        harness.wait(job_ids[-1])
        until(lambda: not any(client.list(states=["waiting", "ready", "assigned", "running"])))
        assert {job.job_id: job.state for job in client.list()} == dict.fromkeys(job_ids, "succeeded")
        assert sorted(map(int, (tmp_path / "runs").read_text().split())) == list(range(2_000))
