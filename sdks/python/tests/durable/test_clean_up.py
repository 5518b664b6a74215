"""Cleaning up after a cancellation, in the test client."""

import asyncio
from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.models import Job
from synod.testing import TestClient

HOUR = timedelta(hours=1)

ran: list[str] = []


@pytest.fixture(autouse=True)
def forget_steps() -> None:
    ran.clear()


def cancel_own_job() -> None:
    synod.default_client().cancel(synod.current_context().job_id)


@synod.task(clean_up_timeout=HOUR)
def book(cancel_at: str = "wait", undo_minutes: int = 1, failures: int = 0) -> str:
    context = synod.current_context()

    def undo() -> None:
        ran.append("undo")
        if ran.count("undo") <= failures:
            raise OSError("unreachable")

    try:
        context.step("hotel", lambda: ran.append("hotel"))
        if cancel_at in ("gap", "restart"):
            cancel_own_job()
        if cancel_at == "restart":
            context.restart()
        context.step("flight", lambda: cancel_own_job() if cancel_at == "step" else None)
        context.wait_for_signal("confirm")
    except synod.JobCancelled:
        context.sleep("pause", timedelta(minutes=undo_minutes))
        context.step("undo", undo, retry={"max_attempts": 1})
        raise
    return "booked"


def cancelled(client: TestClient, job: synod.HandlerJob[Any], *, force: bool = False) -> Job:
    job_id = client.submit(job)
    client.drain()
    client.cancel(job_id, force=force)
    client.drain()
    return client.get(job_id)


def ending_of(job: Job) -> tuple[str, str | None]:
    return job.state, job.clean_up.state if job.clean_up else None


@pytest.mark.parametrize("interrupt_steps", [False, True])
@pytest.mark.parametrize("cancel_at", ["wait", "step", "gap", "restart"])
def test_a_cancelled_job_undoes_its_work_once_and_is_not_resumed(cancel_at: str, interrupt_steps: bool) -> None:
    client = TestClient(interrupt_steps=interrupt_steps)
    job = cancelled(client, book.job(cancel_at))
    assert ending_of(job) == ("cancelled", "finished")
    assert ran == ["hotel", "undo"]
    assert not any(b"warning" in attempt.stdout_tail for attempt in job.attempts)
    with pytest.raises(synod.ConflictError, match="fresh=True"):
        client.retry(job.job_id)


def test_force_and_the_timeout_end_a_job_without_its_undo() -> None:
    assert ending_of(cancelled(TestClient(), book.job(), force=True)) == ("cancelled", "aborted")
    assert ending_of(cancelled(TestClient(), book.job(undo_minutes=61))) == ("cancelled", "timedOut")
    assert "undo" not in ran


def test_a_retry_resumes_a_failed_clean_up() -> None:
    client = TestClient()
    job = cancelled(client, book.job(failures=1))
    assert ending_of(job) == ("cancelled", "failed")
    client.retry(job.job_id)
    assert ending_of(client.wait(job.job_id)) == ("cancelled", "finished")
    assert ran == ["hotel", "undo", "undo"]


@pytest.mark.parametrize("force", [False, True])
def test_a_called_job_cleans_up_with_its_caller_unless_that_is_forced(force: bool) -> None:
    @synod.task(clean_up_timeout=HOUR)
    def trip() -> str:
        return synod.current_context().call("book", book.job())

    assert cancelled(TestClient(), trip.job(), force=force).state == "cancelled"
    assert ("undo" in ran) is not force


def test_parallel_steps_are_all_cancelled_and_returning_ends_the_job_as_cancelled() -> None:
    @synod.task(clean_up_timeout=HOUR)
    async def trip() -> None:
        context = synod.current_async_context()
        with suppress(synod.JobCancelled, asyncio.CancelledError, synod.Cancelled):
            await asyncio.gather(
                context.step("hotel", asyncio.Event().wait),
                context.step("flight", cancel_own_job),
                context.step("car", lambda: ran.append("car")),
            )

    job = cancelled(TestClient(), trip.job())
    assert ending_of(job) == ("cancelled", "finished")
    assert job.journal and [entry.cancelled for entry in job.journal.entries] == [True, True, True]
    assert ran == []
