import shutil
from pathlib import Path

import pytest

from synod.testing import TestClient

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


def test_a_replayed_error_has_a_class_that_was_created_at_run_time(harness: Harness) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    harness.start("durable_tasks")
    assert harness.run(durable_tasks.catch_in_replay.job(is_generated=True)) == "caught in attempt 2"
    assert TestClient().run(durable_tasks.catch_in_replay.job(is_generated=True)) == "caught in attempt 2"


def test_without_the_safeguard_a_replayed_error_needs_a_class_that_its_module_holds(harness: Harness) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    harness.start("durable_tasks", "--disable-safeguards=error-classes")
    assert harness.run(durable_tasks.catch_in_replay.job(is_generated=False)) == "caught in attempt 2"
    attempt = harness.wait(harness.submit(durable_tasks.catch_in_replay.job(is_generated=True))).attempts[-1]
    assert attempt.error_type == "DurableStepError"
    assert "durable_tasks.Throttled is not loaded" in attempt.message
