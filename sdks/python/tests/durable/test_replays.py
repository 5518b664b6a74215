"""A replay takes the branch of the first run, or fails the job."""

import asyncio
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from functools import partial
from typing import Any

import pytest

import synod
from synod.testing import TestClient

DAY = timedelta(days=1)


class Declined(Exception):
    response: object = None


class DriverError(Exception):
    __slots__ = ("code",)
    code: str


def fail(error: Exception) -> None:
    raise error


def decisions(decide: Callable[[synod.AsyncContext], Awaitable[Any]]) -> list[Any]:
    """Returns what `decide` yields in the first run, and in the replay after a sleep."""
    seen: list[Any] = []

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()
        seen.append(await decide(context))
        await context.sleep("nap", DAY)

    TestClient().run(order.job())
    return seen


@pytest.mark.parametrize("attribute", ["response", "args"])
def test_reading_an_attribute_that_was_not_stored_fails_the_job(attribute: str) -> None:
    error = Declined(object())
    error.response = object()

    async def decide(context: synod.AsyncContext) -> Any:
        try:
            await context.step("charge", partial(fail, error))
        except Declined as caught:
            return repr(caught), getattr(caught, attribute, None)

    with pytest.raises(synod.JobFailedError, match=f"reads `{attribute}` of the replayed error of step 'charge'"):
        decisions(decide)


def test_a_replayed_error_has_its_cause_with_the_slots_of_that_cause() -> None:
    def insert() -> None:
        cause = DriverError()
        cause.code = "23505"
        raise Declined from cause

    async def decide(context: synod.AsyncContext) -> Any:
        try:
            await context.step("insert", insert)
        except Declined as error:
            return isinstance(error.__cause__, DriverError) and error.__cause__.code

    assert decisions(decide) == ["23505", "23505"]


@pytest.mark.parametrize("winner", [lambda: None, partial(fail, Declined())], ids=["result", "error"])
@pytest.mark.parametrize("names", [("slow", "fast"), ("fast", "slow")])
def test_a_replayed_race_has_its_first_winner(winner: Callable[[], None], names: tuple[str, str]) -> None:
    async def decide(context: synod.AsyncContext) -> Any:
        is_decided = asyncio.Event()
        functions: dict[str, Any] = {"slow": is_decided.wait, "fast": winner}
        tasks = {asyncio.create_task(context.step(name, functions[name])): name for name in names}
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        is_decided.set()
        await asyncio.gather(*tasks, return_exceptions=True)
        return [tasks[task] for task in done]

    assert decisions(decide) == [["fast"], ["fast"]]


def test_an_error_that_the_handler_takes_from_a_future_is_stored_before_its_compensation() -> None:
    events: list[str] = []

    def charge() -> None:
        events.append("charge")
        raise Declined

    @synod.task(retry={"max_attempts": 2})
    def order() -> None:
        context = synod.current_context()
        with ThreadPoolExecutor(1) as pool:
            if pool.submit(context.step, "charge", charge).exception():
                pool.submit(context.step, "refund", lambda: events.append("refund")).result()
        if context.attempt == 1:
            raise ConnectionError

    TestClient().run(order.job())
    assert events == ["charge", "refund"]
