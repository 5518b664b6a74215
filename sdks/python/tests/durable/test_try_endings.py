"""A step with `retry` follows its own policy, however a try ends."""

import asyncio
import sys
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import timedelta

import pytest

import synod
from synod.models import RetryPolicy
from synod.testing import TestClient

HOUR = timedelta(hours=1)


def swallow_retry(context: synod.Context) -> None:
    with suppress(synod.Retry):
        context.retry()


def retry_in_thread(context: synod.Context) -> None:
    with ThreadPoolExecutor() as pool:
        pool.submit(context.retry, HOUR, OSError()).result()


def time_out_softly(context: synod.Context) -> None:
    raise synod.SoftTimeout


@pytest.mark.parametrize("job_tries", [1, 9])
@pytest.mark.parametrize(
    ("end_try", "error_name"),
    [
        (lambda context: int("not listed in retry_for"), "ValueError"),
        (lambda context: context.retry(), "RetryRefused"),
        (lambda context: context.retry(HOUR, OSError()), "OSError"),
        (lambda context: sys.exit(1), "SystemExit"),
        (swallow_retry, "RetryRefused"),
        (retry_in_thread, "OSError"),
        (time_out_softly, "SoftTimeout"),
    ],
)
def test_a_step_gets_exactly_its_own_tries(
    end_try: Callable[[synod.Context], object], error_name: str, job_tries: int
) -> None:
    keys = []

    def work(key: str) -> None:
        keys.append(key)
        end_try(synod.current_context())

    @synod.task(retry={"max_attempts": job_tries}, retry_for=(OSError,))
    def fetch() -> str:
        try:
            synod.current_context().step("work", work, retry={"max_attempts": 5})
        except synod.StepFailed as error:
            return error.error_name
        return "succeeded"

    assert TestClient().run(fetch.job()) == error_name
    assert len(keys) == 5


@pytest.mark.parametrize("timeout", [None, HOUR])
def test_parallel_async_steps_each_get_the_delay_that_they_ask_for(timeout: timedelta | None) -> None:
    lines: list[str] = []
    context = synod.AsyncContext(job_id="j1", write_log=lines.append)
    retry: RetryPolicy = {"max": timedelta(seconds=1), "jitter_percent": 0, "not_retried_errors": ["OSError"]}

    async def run_step(name: str, delays: list[timedelta | None]) -> None:
        async def ask() -> None:
            await asyncio.sleep(0)
            if delays:
                context.retry(delays.pop(), OSError("busy"))

        await context.step(name, ask, retry=retry, timeout=timeout)

    async def run_both() -> None:
        await asyncio.gather(run_step("a", [HOUR]), run_step("b", [None]))

    asyncio.run(run_both())
    assert sorted(lines) == [
        "try 1 of step 'a' failed, and the next is in 3600 s: OSError: busy",
        "try 1 of step 'b' failed, and the next is in 1 s: OSError: busy",
    ]
    assert context.retry_request is None


def test_a_snooze_costs_no_try() -> None:
    @synod.task
    def poll() -> bool:
        context = synod.current_context()
        return context.step("poll", lambda: context.attempt == 3 or context.snooze(HOUR), retry={"max_attempts": 1})

    assert TestClient().run(poll.job())


def test_a_handler_can_catch_a_soft_timeout_that_hits_a_try() -> None:
    @synod.task
    def crawl() -> int:
        context = synod.current_context()
        with suppress(synod.SoftTimeout):
            context.step("crawl", lambda: time_out_softly(context), retry={})
        return context.attempt

    assert TestClient().run(crawl.job()) == 1


def test_a_try_that_hangs_past_its_timeout_is_named_in_the_log() -> None:
    is_named = threading.Event()

    def write_log(line: str) -> None:
        if "'hang' has passed its timeout" in line:
            is_named.set()

    context = synod.Context(job_id="j1", write_log=write_log)
    with pytest.raises(synod.StepFailed, match="timedOut"):
        context.step("hang", is_named.wait, timeout=timedelta(milliseconds=1))
