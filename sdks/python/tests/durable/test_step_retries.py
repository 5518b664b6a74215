"""Steps with the options `retry` and `timeout`."""

import asyncio
import pickle
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod._journal.step_policy import StepPolicy
from synod.models import RetryPolicy
from synod.testing import TestClient, run_handler

HOUR = timedelta(hours=1)
MOMENT = timedelta(milliseconds=5)


class Busy(Exception):
    def __init__(self) -> None:
        super().__init__("try later")
        self.status = 503
        self.api_key = "hidden"


class Service:
    def __init__(self, failures: int) -> None:
        self.failures = failures
        self.keys: list[str] = []

    def call(self, key: str) -> int:
        self.keys.append(key)
        if len(self.keys) <= self.failures:
            raise Busy
        return len(self.keys)


@pytest.mark.parametrize(("initial", "attempts"), [(MOMENT, 1), (HOUR, 3)])
def test_tries_share_a_key_and_only_a_long_back_off_suspends_the_job(initial: timedelta, attempts: int) -> None:
    service = Service(failures=2)

    @synod.task
    def pay() -> int:
        return synod.current_context().step("pay", service.call, retry={"initial": initial})

    client = TestClient()
    job_id = client.submit(pay.job())
    assert client.result(job_id) == 3
    assert len(set(service.keys)) == 1
    assert len(client.get(job_id).attempts) == attempts


def test_step_failed_is_the_same_in_a_replay_even_without_the_options() -> None:
    seen = []

    @synod.task
    def pay() -> None:
        context = synod.current_context()
        try:
            context.step("pay", Service(failures=9).call, retry={} if context.attempt == 1 else None)
        except synod.StepFailed as error:
            seen.append(vars(pickle.loads(pickle.dumps(error))))
        context.sleep("nap", HOUR)

    TestClient().run(pay.job())
    expected = {"step_name": "pay", "error_name": "Busy", "message": "try later", "data": {"status": 503}, "tries": 3}
    assert seen == [expected, expected]


def test_a_manual_retry_gives_an_uncaught_step_new_tries_with_the_same_key() -> None:
    service = Service(failures=3)

    @synod.task(retry={"max_attempts": 3})
    def pay() -> int:
        return synod.current_context().step("pay", service.call, retry={"max_attempts": 2})

    client = TestClient()
    job_id = client.submit(pay.job())
    assert client.wait(job_id).attempts[-1].error_type == "StepFailed"
    assert len(service.keys) == 2
    client.retry(job_id)
    assert client.result(job_id) == 4
    assert len(set(service.keys)) == 1


@pytest.mark.parametrize("interrupt_steps", [False, True])
def test_parallel_steps_finish_their_back_offs_before_a_wait_begins(interrupt_steps: bool) -> None:
    services = [Service(failures=1), Service(failures=2)]

    @synod.task
    async def both() -> None:
        context = synod.current_async_context()
        steps = [context.step(f"pay-{index}", it.call, retry={"initial": HOUR}) for index, it in enumerate(services)]
        await asyncio.gather(context.receive("inbox"), *steps)

    client = TestClient(interrupt_steps=interrupt_steps)
    job_id = client.submit(both.job())
    client.drain()
    assert client.get(job_id).wait_reason == "message"
    assert [len(service.keys) for service in services] == [2, 3]


def test_a_timeout_cancels_an_async_function_and_the_next_try_waits_for_it() -> None:
    events = []

    async def hang() -> None:
        events.append("start")
        try:
            await asyncio.Event().wait()
        finally:
            await asyncio.sleep(0)
            events.append("end")

    @synod.task
    async def slow() -> None:
        await synod.current_async_context().step("hang", hang, retry={"max_attempts": 2}, timeout=MOMENT)

    with pytest.raises(synod.StepFailed, match="after 2 tries: timedOut"):
        run_handler(slow.job())
    assert events == ["start", "end", "start", "end"]


def test_a_plain_function_sees_its_timeout_as_a_cancellation_that_the_handler_does_not_see() -> None:
    @synod.task
    def slow() -> bool:
        context = synod.current_context()
        with pytest.raises(synod.StepFailed, match="after 1 try: timedOut"):
            context.step("hang", context.wait_cancelled, timeout=MOMENT)
        return context.cancelled

    assert TestClient().run(slow.job()) is False


def test_a_policy_grows_its_delays_up_to_the_maximum_and_stops_at_a_listed_error() -> None:
    retry: RetryPolicy = {
        "max_attempts": 5,
        "max": timedelta(seconds=5),
        "jitter_percent": 0,
        "not_retried_errors": ["Declined"],
    }
    policy = StepPolicy.parse(retry, None)
    assert [policy.delay_ms_after(tries, "Busy") for tries in range(1, 6)] == [1000, 2000, 4000, 5000, None]
    assert policy.delay_ms_after(1, "Declined") is None


@pytest.mark.parametrize(
    ("options", "advice"),
    [
        ({"retry": {"max_attempt": 2}}, "did you mean `max_attempts`"),
        ({"retry": {"max_attempts": -1}}, "from 1 to 1000"),
        ({"retry": 3}, "must be a dict"),
        ({"timeout": 5}, "must be a timedelta"),
        ({"timeout": timedelta(0)}, "must be positive"),
    ],
)
def test_an_invalid_option_fails_the_job_with_advice(options: dict[str, Any], advice: str) -> None:
    with pytest.raises(synod.DurableStepError, match=advice):
        synod.Context(job_id="j1").step("pay", lambda: 1, **options)


def test_a_step_queued_behind_a_failing_one_does_not_start_so_a_plain_retry_repairs_the_job() -> None:
    service = Service(failures=1)

    @synod.task
    async def pay() -> None:
        semaphore = asyncio.Semaphore(1)

        async def limited(name: str) -> None:
            async with semaphore:
                await synod.current_async_context().step(name, service.call, retry={"max_attempts": 1})

        await asyncio.gather(limited("first"), limited("second"))

    client = TestClient()
    job_id = client.submit(pay.job())
    assert client.wait(job_id).state == "failed"
    assert len(service.keys) == 1
    client.retry(job_id)
    assert client.wait(job_id).state == "succeeded"
