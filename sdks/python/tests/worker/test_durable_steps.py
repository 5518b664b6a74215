import shutil
from datetime import timedelta
from pathlib import Path

import pytest

import synod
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


def test_a_worker_receives_messages_restarts_and_retries_a_step_as_a_test_client_does(
    harness: Harness, monkeypatch: pytest.MonkeyPatch
) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    monkeypatch.chdir(harness.directory)
    harness.start("durable_tasks")
    for client in (harness.client, TestClient()):
        job_id = client.send(durable_tasks.cart.job([]), "add", 1).job_id
        assert not client.send(durable_tasks.cart.job([]), "add", 2).created
        client.send(job_id, "pay", idempotency_key="pay")
        assert client.result(job_id, timeout=HANG_LIMIT) == ["Declined 2", [4, 2]]
        assert client.send(job_id, "pay", idempotency_key="pay").replayed
        journal = client.get(job_id).journal
        assert journal and journal.restarts == 2
        assert [entry.name for entry in journal.entries if entry.caught] == ["pay"]


def test_a_job_that_is_cancelled_during_a_step_cleans_up_unless_that_is_forced(harness: Harness) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    harness.start("durable_tasks")
    plain, asynchronous = durable_tasks.booking.job(), durable_tasks.async_booking.job()
    for booking, ending in [(plain, "finished"), (asynchronous, "finished"), (plain, "aborted")]:
        job_id = harness.submit_and_await_start(booking)
        harness.client.cancel(job_id, force=ending == "aborted")
        job = harness.wait(job_id)
        assert job.clean_up and (job.state, job.clean_up.state) == ("cancelled", ending)
    assert (harness.directory / "ran").read_text().split() == ["undo", "undo"]


def test_a_step_that_returns_after_the_final_timeout_is_undone_and_its_job_fails(harness: Harness) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    harness.start("durable_tasks")
    booking = durable_tasks.booking.with_options(timeout=timedelta(milliseconds=200)).job()
    with pytest.raises(synod.JobFailedError) as failure:
        harness.run(booking)
    assert failure.value.error_type == "timedOut"
    assert (harness.directory / "ran").read_text().split() == ["undo"]


@pytest.mark.parametrize("concurrency", [1, 2])
def test_a_crash_during_a_step_with_retry_fails_only_that_try(harness: Harness, concurrency: int) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    harness.start("durable_tasks", f"--concurrency={concurrency}")
    assert harness.run(durable_tasks.convert.job(crashes=1)) == "converted in attempt 2"
    if concurrency == 1:
        assert harness.run(durable_tasks.convert.job(crashes=9)) == "ProcessCrashed 2"
        assert harness.outcomes(harness.submit(durable_tasks.crash_after_step.job())) == ["failed"]


def test_the_timeout_of_a_job_fails_the_running_tries_and_keeps_their_back_offs(harness: Harness) -> None:
    shutil.copy(Path(durable_tasks.__file__), harness.directory)
    harness.start("durable_tasks")
    job_id = harness.submit(durable_tasks.hang_twice.job())
    until(lambda: (job := harness.client.get(job_id)).wait_reason == "stepBackOff" or job.finished_at)
    journal = harness.client.get(job_id).journal
    assert journal is not None
    tries = [(entry.state, entry.tries, entry.error and entry.error.type) for entry in journal.entries]
    assert tries == [("waiting", 1, "timedOut")] * 2
