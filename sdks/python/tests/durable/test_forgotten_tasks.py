"""A job doesn't succeed if its handler has forgotten a task whose steps have failed or were cut off."""

import asyncio
from collections.abc import Awaitable, Callable
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.models import Job
from synod.testing import TestClient

Program = Callable[[synod.AsyncContext], Awaitable[Any]]


async def turns() -> None:
    for _ in range(200):
        await asyncio.sleep(0)


def fail() -> None:
    raise LookupError("no such address")


async def fail_later() -> None:
    await turns()
    fail()


def run(program: Program, retries: int = 0) -> Job:
    @synod.task
    async def order() -> None:
        await program(synod.current_async_context())

    client = TestClient()
    job_id = client.submit(order.job())
    for _ in range(retries):
        client.wait(job_id)
        client.retry(job_id)
    return client.wait(job_id)


@pytest.mark.parametrize("retries", [0, 1])
@pytest.mark.parametrize("work", [fail, fail_later])
@pytest.mark.parametrize("has_callback", [False, True])
def test_the_error_of_a_step_in_a_forgotten_task_fails_the_job(work: Any, has_callback: bool, retries: int) -> None:
    async def program(context: synod.AsyncContext) -> None:
        tasks = {asyncio.ensure_future(context.step("mail", work))}
        if has_callback:
            next(iter(tasks)).add_done_callback(tasks.discard)
        await asyncio.sleep(0)
        await context.step("ship", lambda: None)

    job = run(program, retries)
    assert job.state == "failed"
    assert "no such address" in job.attempts[-1].message


def test_a_job_fails_if_its_return_cuts_off_a_forgotten_task() -> None:
    async def program(context: synod.AsyncContext) -> None:
        async def ship() -> None:
            await context.step("pack", turns)
            await context.step("ship", turns)

        asyncio.ensure_future(ship())  # noqa: RUF006

    job = run(program)
    assert job.state == "failed"
    assert "the handler returned before 'ship' was done" in job.attempts[-1].message


@pytest.mark.parametrize("ending", ["fails", "has another step", "waits"])
def test_the_loser_of_a_race_does_not_fail_its_job(ending: str) -> None:
    async def program(context: synod.AsyncContext) -> None:
        async def lose() -> None:
            if ending == "waits":
                await context.sleep("nap", timedelta(hours=1))
            await context.step("slow", fail_later if ending == "fails" else turns)
            await context.step("ship", fail)

        rivals = [asyncio.ensure_future(lose()), asyncio.ensure_future(context.step("fast", lambda: None))]
        await asyncio.wait(rivals, return_when=asyncio.FIRST_COMPLETED)

    assert run(program).state == "succeeded"


def test_a_job_succeeds_if_its_handler_catches_the_error_of_a_task_later() -> None:
    async def program(context: synod.AsyncContext) -> None:
        mail = asyncio.ensure_future(context.step("mail", fail))
        await context.step("ship", turns)
        with pytest.raises(LookupError):
            await mail

    assert run(program).state == "succeeded"


def test_a_job_succeeds_with_a_wait_that_its_handler_only_polls() -> None:
    async def program(context: synod.AsyncContext) -> None:
        stop = asyncio.ensure_future(context.wait_for_signal("stop"))
        await context.step("pack", turns)
        assert not stop.done()

    assert run(program).state == "succeeded"
