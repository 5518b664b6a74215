import uuid

import pytest

from . import tasks
from .harness import Harness, until


def test_short_jobs_that_wait_behind_a_long_one_move_to_another_worker(harness: Harness) -> None:
    # The first jobs are short, so the worker prefetches. Job 500 then blocks its only process.
    numbers = [*range(200), 500, *range(200, 300)]
    harness.start()
    job_ids = harness.client.submit_many(tasks.record.job(number) for number in numbers)
    until((harness.directory / "started").exists)

    harness.start()
    for job_id in job_ids[201:]:
        job = harness.wait(job_id)
        assert [attempt.state for attempt in job.attempts] == ["succeeded"]

    harness.release()
    for job_id in job_ids[:201]:
        harness.wait(job_id)
    assert sorted(map(int, (harness.directory / "runs").read_text().split())) == sorted(numbers)


def test_no_prefetched_job_starts_after_a_pause_or_leaves_a_trace(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    queue = uuid.uuid4().hex
    numbers = [*range(100), 500, *range(100, 200)]
    harness.start()
    job_ids = harness.client.submit_many(tasks.record.job(number, queue=queue) for number in numbers)
    until((harness.directory / "started").exists)

    harness.client.queues.pause(queue)
    harness.release()
    harness.wait(job_ids[100])
    assert harness.client.count(queue=queue, states=["ready"]).total == 100
    assert (harness.directory / "runs").read_text().split()[-1] == "500"

    harness.client.queues.resume(queue)
    assert {tuple(harness.outcomes(job_id)) for job_id in job_ids} == {("succeeded",)}
    assert list(map(int, (harness.directory / "runs").read_text().split())) == numbers
    assert "was lost" not in harness.stop_and_read(capfd)
