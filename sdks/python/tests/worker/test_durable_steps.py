import shutil
from pathlib import Path

import pytest

from . import durable_tasks
from .harness import HANG_LIMIT, Harness, until


@pytest.mark.parametrize("concurrency", [1, 2])
def test_durable_tasks_resume_after_a_crash_and_after_each_kind_of_wait(harness: Harness, concurrency: int) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    harness.start("durable_tasks", f"--concurrency={concurrency}")

    job_id = harness.submit(durable_tasks.order.job())
    until(lambda: (job := harness.client.get(job_id)).wait_reason == "signal" or job.finished_at)
    harness.client.signal(f"{job_id}.approve", "yes")
    assert harness.client.result(job_id, timeout=HANG_LIMIT) == [32, 51, "yes", [2, 4]]
    assert harness.run(durable_tasks.async_order.job()) == 42

    [attempt] = harness.wait(harness.submit(durable_tasks.repeats_a_name.job())).attempts
    assert attempt.error_type == "DurableStepError"
    assert (harness.directory / "ran").read_text().split() == ["charge", "decline", "refund", "charge", "mail", "same"]
