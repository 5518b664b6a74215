"""`--max-jobs-per-process` and `--max-memory`."""

import os
from collections import Counter

import pytest

from . import tasks, untidy
from .harness import Harness, until


def test_a_task_that_leaks_runs_2000_times_and_no_job_is_lost_or_runs_twice(harness: Harness) -> None:
    harness.start("--processes=2", "--concurrency=8", "--max-memory=150Mi")

    job_ids = harness.client.submit_many(tasks.leak.job(number, queue="leaks") for number in range(2_000))

    harness.wait(job_ids[-1])
    jobs = [job if job.state == "succeeded" else harness.wait(job.job_id) for job in harness.client.list(queue="leaks")]
    assert [[attempt.state for attempt in job.attempts] for job in jobs] == [["succeeded"]] * 2_000
    runs = [line.split() for line in (harness.directory / "runs").read_text().splitlines()]
    assert sorted(int(number) for number, _ in runs) == list(range(2_000))
    # 600 leaks alone fill the limit, and seven more attempts may have started by then.
    assert max(Counter(pid for _, pid in runs).values()) <= 607


@pytest.mark.parametrize("concurrency", [1, 3])
def test_a_process_runs_exactly_its_number_of_jobs(harness: Harness, concurrency: int) -> None:
    harness.start("--max-jobs-per-process=2", f"--concurrency={concurrency}")
    job_ids = [harness.submit(tasks.pid.job()) for _ in range(4)]
    assert [harness.outcomes(job_id) for job_id in job_ids] == [["succeeded"]] * 4
    assert list(Counter(harness.client.result(job_id) for job_id in job_ids).values()) == [2, 2]


def test_long_attempts_in_replaced_processes_finish_and_hold_up_no_other_job(harness: Harness) -> None:
    harness.start("--max-jobs-per-process=1", "--concurrency=3")
    held = [harness.submit_and_await_start(tasks.hold.job(name)) for name in "ab"]
    assert harness.run(tasks.length.job("abc")) == 3
    harness.release()
    assert [harness.outcomes(job_id) for job_id in held] == [["succeeded"]] * 2


def test_a_replaced_process_finishes_its_background_work(harness: Harness) -> None:
    harness.start("--max-jobs-per-process=1")
    harness.run(tasks.finish_later.job())
    harness.release()
    until((harness.directory / "finished").exists)


@pytest.mark.parametrize("what", ["fork server pool", "idle pool of a library"])
def test_helpers_and_idle_pools_do_not_keep_a_replaced_process_alive(harness: Harness, what: str) -> None:
    harness.start("untidy", "--max-memory=1Mi")
    pid = harness.run(untidy.succeed_after.job(what))
    until(lambda: not os.path.exists(f"/proc/{pid}"))


def test_a_limit_below_the_imports_warns_once_and_jobs_still_run(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    harness.start("--max-memory=1Mi")
    assert harness.run(tasks.pid.job()) != harness.run(tasks.pid.job())
    assert harness.stop_and_read(capfd).count("After its imports alone") == 1
