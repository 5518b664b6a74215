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
        assert (job.state, job.lost_attempts) == ("succeeded", 0)

    harness.release()
    for job_id in job_ids[:201]:
        harness.wait(job_id)
    assert sorted(map(int, (harness.directory / "runs").read_text().split())) == sorted(numbers)
