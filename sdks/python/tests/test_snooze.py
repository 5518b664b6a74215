import asyncio
import sys
from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.testing import TestClient, run_handler
from synod.worker.core.attempt import StopCause
from synod.worker.core.messages import Finished
from synod.worker.core.outcome import of_handler

MINUTE = timedelta(minutes=1)


@synod.handler("poll")
def poll(snoozes: int, context: synod.Context) -> None:
    if context.attempt <= snoozes:
        context.snooze(MINUTE)


@synod.handler("poll-and-catch")
def poll_and_catch(snoozes: int, context: synod.Context) -> None:
    if context.attempt <= snoozes:
        with suppress(BaseException):
            context.snooze(MINUTE)


@synod.handler("poll-in-task")
async def poll_in_task(snoozes: int, context: synod.Context) -> None:
    async def check() -> None:
        if context.attempt <= snoozes:
            context.snooze(MINUTE)

    if sys.version_info >= (3, 11):
        async with asyncio.TaskGroup() as group:
            group.create_task(check())
    else:
        await asyncio.create_task(check())


@pytest.mark.parametrize("handler", [poll, poll_and_catch, poll_in_task])
def test_a_snooze_uses_no_try(handler: synod.Handler[int, None]) -> None:
    client = TestClient(handler)
    job = client.wait(client.submit(handler.job(1)))
    assert [(attempt.state, attempt.snooze) for attempt in job.attempts] == [("snoozed", MINUTE), ("succeeded", None)]
    assert (job.snoozed_attempts, job.failed_attempts) == (1, 0)


def test_an_at_most_once_job_fails() -> None:
    client = TestClient(poll)
    job = client.wait(client.submit(poll.job(1, mode="atMostOnce")))
    assert [(attempt.state, attempt.error_type) for attempt in job.attempts] == [("failed", "SnoozeRefused")]


def test_a_test_client_does_not_snooze_forever() -> None:
    client = TestClient(poll)
    job = client.wait(client.submit(poll.job(1000)))
    assert (job.state, job.snoozed_attempts) == ("failed", 100)


def test_run_handler_raises_the_snooze() -> None:
    with pytest.raises(synod.Snoozed) as raised:
        run_handler(poll, 1)
    assert raised.value.delay == MINUTE


def test_a_negative_delay_means_no_wait() -> None:
    with pytest.raises(synod.Snoozed) as raised:
        synod.Context(job_id="j1").snooze(-MINUTE)
    assert raised.value.delay == timedelta(0)


@pytest.mark.parametrize(("delay", "error"), [(5, TypeError), (timedelta(days=367), ValueError)])
def test_an_invalid_delay_is_an_ordinary_error(delay: Any, error: type[Exception]) -> None:
    context = synod.Context(job_id="j1")
    with pytest.raises(error):
        context.snooze(delay)
    assert context.snoozed_for is None


@pytest.mark.parametrize(("cause", "snoozes"), [("evicted", True), ("cancelled", False), ("timed_out", False)])
def test_a_snooze_outranks_a_drain_but_no_cancellation_or_timeout(cause: StopCause, snoozes: bool) -> None:
    assert of_handler(Finished(1, snooze_ms=0, saw_stop=True), cause).HasField("snooze_ms") == snoozes
