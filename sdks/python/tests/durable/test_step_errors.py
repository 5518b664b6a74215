"""When a step's error is stored, and what a replay makes of it."""

import asyncio
import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from typing import Any

import pytest

import synod
from synod._journal import stored_errors
from synod._journal.entries import StoredError
from synod.testing import TestClient

DAY = timedelta(days=1)


class Declined(Exception):
    def __init__(self, code: int, *, card: object) -> None:
        super().__init__(f"declined with {code}")
        self.code = code
        self.card = card


@dataclass(frozen=True)
class Frozen(Exception):
    code: int


def fail(error: Exception) -> None:
    raise error


def fail_in_first_attempt(context: synod.Context, index: int) -> int:
    if (index, context.attempt) == (0, 1):
        raise ConnectionError
    return index


@pytest.mark.parametrize(
    "error",
    [
        Declined(51, card="visa"),
        Frozen(7),
        KeyError("missing"),
        FileNotFoundError(2, "No such file", "a.txt"),
        subprocess.CalledProcessError(3, ["make"]),
        json.JSONDecodeError("bad", "{", 1),
        StopIteration(4),
    ],
)
def test_a_restored_error_has_the_same_class_message_and_attributes(error: Exception) -> None:
    restored = stored_errors.restore(stored_errors.store(error))
    assert (type(restored), str(restored), restored.args) == (type(error), str(error), error.args)
    assert vars(restored) == vars(error)


@pytest.mark.parametrize(
    "error", [UnicodeDecodeError("utf-8", b"\xff", 0, 1, "bad"), KeyError(b"x"), ValueError("x" * 9_000)]
)
def test_an_error_whose_arguments_json_cannot_hold_keeps_its_class_and_message(error: Exception) -> None:
    restored = stored_errors.restore(stored_errors.store(error))
    assert isinstance(restored, type(error))
    assert str(restored) == str(error)[:2_000]


def test_a_restored_group_has_its_inner_errors() -> None:
    if sys.version_info < (3, 11):
        pytest.skip("exception groups are built in from Python 3.11")
    group: Any = stored_errors.restore(stored_errors.store(ExceptionGroup("two", [OSError("a"), Frozen(1)])))  # noqa: F821
    assert [type(inner) for inner in group.exceptions] == [OSError, Frozen]


def test_restoring_an_error_imports_nothing() -> None:
    with pytest.raises(stored_errors.NotRestorable, match="not loaded"):
        stored_errors.restore(StoredError("NannyNag", "", '{"module":"tabnanny","class":"NannyNag"}'))
    assert "tabnanny" not in sys.modules


def test_a_caught_error_is_replayed_so_that_the_charge_never_follows_the_refund() -> None:
    events: list[str] = []

    def charge() -> None:
        events.append("charge")
        raise Declined(51, card=object())

    @synod.task
    def order() -> int:
        context = synod.current_context()
        try:
            context.step("charge", charge)
        except Declined as error:
            context.step("refund", lambda: events.append("refund"))
            return error.code
        return 0

    assert TestClient(interrupt_steps=True).run(order.job()) == 51
    assert events == ["charge", "refund"]


def test_a_failure_by_a_replayed_error_says_how_to_run_the_step_again() -> None:
    @synod.task
    def order() -> None:
        context = synod.current_context()
        try:
            context.step("charge", partial(fail, OSError()))
        except OSError:
            context.sleep("nap", DAY)
            raise

    with pytest.raises(synod.JobFailedError, match="synod job retry j1 --from charge"):
        TestClient().run(order.job())


def test_an_error_whose_class_cannot_be_restored_fails_the_job_instead_of_taking_another_branch() -> None:
    @synod.task
    def order() -> None:
        class Local(Exception):
            pass

        context = synod.current_context()
        try:
            context.step("charge", partial(fail, Local()))
        except Local:
            context.sleep("nap", DAY)

    with pytest.warns(synod.SynodWarning, match="Local"), pytest.raises(synod.JobFailedError, match="top level"):
        TestClient().run(order.job())


def fan_out_in_pool(order: list[int], context: synod.Context) -> list[int]:
    with ThreadPoolExecutor(1) as pool:
        futures = [pool.submit(context.step, str(n), partial(fail_in_first_attempt, context, n)) for n in order]
        return [future.result() for future in futures]


def test_an_error_in_a_pool_counts_as_caught_once_a_further_step_starts() -> None:
    handler = synod.handler("fan-out", retry={"max_attempts": 2})(fan_out_in_pool)
    with pytest.raises(synod.JobFailedError, match="synod job retry j1 --from 0"):
        TestClient(handler).run(handler.job([0, 1, 2]))


def test_a_step_that_fails_in_a_pool_runs_again_if_no_further_step_has_started() -> None:
    handler = synod.handler("fan-out", retry={"max_attempts": 2})(fan_out_in_pool)
    assert TestClient(handler).run(handler.job([2, 1, 0])) == [2, 1, 0]


def test_an_error_from_a_pool_is_stored_if_the_handler_compensates_in_that_pool() -> None:
    @synod.task
    def order() -> str:
        context = synod.current_context()
        with ThreadPoolExecutor(1) as pool:
            try:
                pool.submit(context.step, "charge", partial(fail_in_first_attempt, context, 0)).result()
            except ConnectionError:
                return pool.submit(context.step, "refund", lambda: "refunded").result()
        return "charged"

    assert TestClient(interrupt_steps=True).run(order.job()) == "refunded"


def test_an_error_that_ends_the_handler_is_not_caught_because_gather_goes_on() -> None:
    @synod.task(retry={"max_attempts": 2})
    async def fan_out() -> list[int]:
        context = synod.current_async_context()
        steps = [context.step(str(n), partial(fail_in_first_attempt, context, n)) for n in range(3)]
        return await asyncio.gather(*steps)

    assert TestClient().run(fan_out.job()) == [0, 1, 2]


def test_a_step_that_the_handler_has_cancelled_does_not_run_again_after_its_compensation() -> None:
    events: list[str] = []

    async def charge() -> None:
        events.append("charge")
        await asyncio.Event().wait()

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()
        try:
            await asyncio.wait_for(context.step("charge", charge), 0.05)
        except asyncio.TimeoutError:
            await context.step("refund", lambda: events.append("refund"))

    TestClient(interrupt_steps=True).run(order.job())
    assert events == ["charge", "refund"]


class Unauthorized(Exception):
    __slots__ = ("password",)
    password: str


def test_attributes_that_look_like_credentials_are_not_stored() -> None:
    error = Unauthorized("no")
    error.password = "hidden"
    vars(error).update(headers={"A": "hidden"}, api_key="hidden", sent=[{"Authorization": "hidden"}], tokens=3, url="/")
    stored = stored_errors.store(error)
    assert "hidden" not in stored.details
    assert json.loads(stored.details)["missing"] == ["headers", "api_key", "sent", "password"]
    assert vars(stored_errors.restore(stored)) == {"tokens": 3, "url": "/"}
