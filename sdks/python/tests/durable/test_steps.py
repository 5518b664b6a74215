"""Steps, their values and their misuse, through the test clients."""

import asyncio
import sys
import threading
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

import anyio
import pytest
from typing_extensions import assert_type

import synod
from synod._journal import wait_gate
from synod.models import Job
from synod.testing import AsyncTestClient, TestClient, run_handler

DAY = timedelta(days=1)
TWO_TRIES: Any = {"max_attempts": 2}


@dataclass
class Charge:
    key: str
    day: date


def run(function: Callable[[None, Any], Any], *, interrupt_steps: bool = False, **options: Any) -> Job:
    handler = synod.handler("durable")(function)
    client = TestClient(handler, interrupt_steps=interrupt_steps)
    return client.wait(client.submit(handler.job(**options)))


def states(job: Job) -> dict[str, str]:
    return {entry.name: entry.state for entry in job.journal.entries} if job.journal else {}


def test_a_step_runs_once_and_every_replay_gets_an_equal_typed_value() -> None:
    charges: list[Charge] = []
    seen: list[Charge] = []

    def pay(key: str) -> Charge:
        charges.append(Charge(key, date(2026, 1, 2)))
        return charges[-1]

    def order(_: None, context: synod.Context) -> None:
        seen.append(assert_type(context.step("charge", pay), Charge))
        context.step("mail", lambda: None)
        context.sleep("cool-off", DAY)

    job = run(order, interrupt_steps=True)
    assert [attempt.state for attempt in job.attempts] == ["snoozed"] * 3 + ["succeeded"]
    assert seen == charges * 3
    assert states(job) == {"charge": "succeeded", "mail": "succeeded", "cool-off": "succeeded"}


@pytest.mark.anyio
async def test_the_async_test_client_runs_parallel_steps_of_a_task_once_each() -> None:
    started: list[int] = []
    both = asyncio.Event()

    async def meet(number: int) -> int:
        started.append(number)
        if len(started) == 2:
            both.set()
        await both.wait()
        return number

    @synod.task
    async def parallel() -> int:
        context = synod.current_async_context()
        first, second, _ = await asyncio.gather(
            context.step("one", lambda: meet(1)), context.step("two", lambda: meet(2)), context.sleep("nap", DAY)
        )
        return int(first + second)

    assert await AsyncTestClient(interrupt_steps=True).run(parallel.job()) == 3
    assert started == [1, 2]


def test_a_step_keeps_its_key_when_it_runs_again_and_a_loop_variable_named_key_is_left_alone() -> None:
    keys: list[str] = []

    def flaky(key: str) -> None:
        keys.append(key)
        if len(keys) == 1:
            raise OSError

    def handler(_: None, context: synod.Context) -> object:
        context.step("flaky", flaky)
        return context.step("own", lambda key="mine": key)

    assert run(handler, retry=TWO_TRIES).attempts[-1].result == b'"mine"'
    assert keys[0] == keys[1] and len(keys[0]) == 32


def test_a_value_that_json_changes_is_changed_in_the_first_run_too_with_a_warning() -> None:
    def handler(_: None, context: synod.Context) -> str:
        return type(context.step("id", lambda: uuid.uuid4())).__name__

    with pytest.warns(synod.SynodWarning, match="step 'id'"):
        assert run(handler).attempts[-1].result == b'"str"'


def test_progress_gives_a_job_its_tries_back() -> None:
    failed: set[str] = set()

    def fail_once(key: str) -> None:
        if key not in failed:
            failed.add(key)
            raise OSError

    def handler(_: None, context: synod.Context) -> None:
        for index in range(4):
            context.step(f"step-{index}", fail_once)
        assert (context.failures, context.is_last_try) == (0, False)

    assert run(handler, retry=TWO_TRIES).state == "succeeded"


def test_a_replay_leaves_out_the_log_lines_that_it_repeats() -> None:
    def handler(_: None, context: synod.Context) -> None:
        context.log("before")
        context.sleep("nap", DAY)
        context.log("after")

    assert [attempt.stdout_tail for attempt in run(handler).attempts] == [b"before\n", b"after\n"]


@pytest.mark.parametrize(
    ("misuse", "message"),
    [
        (lambda c: [c.step("a", int), c.step("a", int)], "used twice"),
        (lambda c: c.step("", int), "can't name"),
        (lambda c: c.wait_for_signal("a.b"), "can't name a signal"),
        (lambda c: c.step("a", lambda: c.step("b", int)), "nested"),
        (lambda c: c.step("a", lambda: c.sleep("b", DAY)), "nested"),
        (lambda c: c.step("a", 7), "needs a function"),
        (lambda c: c.step("a", lambda x, y: x), "at most the key"),
        (lambda c: c.step("a", lambda: asyncio.sleep(0)), "is async"),
        (lambda c: c.step("a", lambda: object()), "can't be stored"),
        (lambda c: c.step("a", lambda: "x" * 2**26), "more than 67108864"),
        (lambda c: c.sleep("a", 5), "timedelta"),
        (lambda c: c.sleep("a", DAY) if c.attempt == 1 else c.step("a", int), "recorded by sleep"),
        (lambda c: c.call("a", {"exec": {"command": "true"}}), "only the jobs of handlers"),
    ],
)
def test_misuse_fails_the_job_for_good_even_if_the_handler_catches_it(
    misuse: Callable[[synod.Context], object], message: str
) -> None:
    ran: list[str] = []

    def handler(_: None, context: synod.Context) -> None:
        try:
            misuse(context)
        except BaseException:
            context.step("later", lambda: ran.append("later"))

    job = run(handler, retry=TWO_TRIES)
    assert (job.state, job.failed_attempts, job.attempts[-1].error_type) == ("failed", 1, "DurableStepError")
    assert message in job.attempts[-1].message
    assert ran == []


def test_an_at_most_once_job_fails_before_its_step_runs() -> None:
    job = run(lambda _, context: context.step("a", pytest.fail), mode="atMostOnce")
    assert "atMostOnce" in job.attempts[-1].message


@pytest.mark.parametrize("goes_on", [True, False])
def test_a_forgotten_await_fails_the_job_before_the_next_step(goes_on: bool) -> None:
    async def handler(_: None, context: synod.Context) -> None:
        context.sleep("nap", DAY)
        if goes_on:
            await context.step("mail", lambda: asyncio.sleep(0))

    job = run(handler)
    assert "'nap' was never awaited" in job.attempts[-1].message
    assert states(job) == {}


@pytest.mark.parametrize("is_tested", [True, False])
def test_no_step_runs_after_a_wait_that_was_assigned_without_await(is_tested: bool) -> None:
    ran: list[str] = []

    async def handler(_: None, context: synod.AsyncContext) -> None:
        answer: object = context.wait_for_signal("approve")
        if is_tested and answer:
            ran.append("branch")
        await context.step("ship", lambda: ran.append("ship"))

    assert "'approve' was never awaited" in run(handler).attempts[-1].message
    assert ran == []


def test_an_anyio_task_group_can_start_and_cancel_a_step() -> None:
    async def handler(_: None, context: synod.AsyncContext) -> None:
        async with anyio.create_task_group() as group:
            group.start_soon(context.step, "endless", anyio.sleep_forever)
            await context.step("quick", lambda: anyio.sleep(0))
            group.cancel_scope.cancel()

    job = run(handler)
    assert (job.state, states(job)) == ("succeeded", {"quick": "succeeded", "endless": "failed"})


def test_two_waits_at_once_are_refused() -> None:
    async def handler(_: None, context: synod.AsyncContext) -> None:
        await asyncio.gather(context.sleep("a", DAY), context.wait_for_signal("b"))

    assert "call_all" in run(handler).attempts[-1].message


def test_a_wait_in_a_thread_of_a_step_fails_instead_of_hanging(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(wait_gate, "_UNKNOWN_CALLER_SECONDS", 0.01)

    def handler(_: None, context: synod.Context) -> None:
        with ThreadPoolExecutor() as pool:
            context.step("outer", lambda: pool.submit(context.sleep, "inner", DAY).result())

    assert "may be nested" in run(handler).attempts[-1].message


def test_a_handler_that_swallows_its_suspension_is_suspended_and_runs_no_further_step() -> None:
    ran: list[int] = []

    def handler(_: None, context: synod.Context) -> str:
        try:
            try:
                context.sleep("nap", DAY)
            finally:
                context.step("clean-up", lambda: ran.append(context.attempt))
        except BaseException:
            return "swallowed"
        return "woke"

    assert run(handler).attempts[-1].result == b'"woke"'
    assert ran == [2]


def test_a_wait_in_a_pool_lets_a_running_step_finish_first() -> None:
    ran: list[int] = []
    started = threading.Event()

    def work() -> None:
        started.set()
        ran.append(1)

    def handler(_: None, context: synod.Context) -> None:
        with ThreadPoolExecutor() as pool:
            step = pool.submit(context.step, "work", work)
            started.wait()
            pool.submit(context.sleep, "nap", DAY).result()
            step.result()

    assert [attempt.state for attempt in run(handler).attempts] == ["snoozed", "succeeded"]
    assert ran == [1]


def test_a_suspension_passes_through_a_task_group_without_cancelling_a_running_step() -> None:
    if sys.version_info < (3, 11):
        pytest.skip("asyncio has task groups from Python 3.11")
    ran: list[int] = []

    async def work() -> None:
        ran.append(1)
        await asyncio.sleep(0.01)

    async def handler(_: None, context: synod.AsyncContext) -> None:
        async with asyncio.TaskGroup() as group:
            group.create_task(context.sleep("nap", DAY))
            group.create_task(context.step("work", work))

    assert [attempt.state for attempt in run(handler).attempts] == ["snoozed", "succeeded"]
    assert ran == [1]


@pytest.mark.usefixtures("own_hooks")
def test_middleware_and_listeners_see_a_suspension_as_a_snooze() -> None:
    seen: list[object] = []

    @synod.middleware
    def observe(context: synod.Context, next: Callable[[], Any]) -> Any:
        try:
            return next()
        except BaseException as error:
            seen.append((isinstance(error, Exception), context.will_retry(error), context.suspended_on))
            raise

    synod.on_attempt("finished")(lambda event: seen.append(event.outcome))
    run(lambda _, context: context.sleep("nap", DAY))
    assert seen == [(False, True, "nap"), "snoozed", "succeeded"]


def test_a_context_that_is_built_by_hand_runs_steps_and_skips_sleeps() -> None:
    @synod.handler("plain")
    def plain(_: None, context: synod.Context) -> int:
        context.sleep("nap", DAY)
        return context.step("seven", lambda: 7)

    context = synod.Context(job_id="mine")
    assert plain.function(None, context) == 7
    assert [run_handler(plain, None, context) for _ in range(2)] == [7, 7]
