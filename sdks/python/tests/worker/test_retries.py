import shutil
import time
from datetime import timedelta
from pathlib import Path

import pytest

import synod
from synod.worker.safeguards.timeout_errors.in_child import Interrupts, install

from . import slow_tasks
from .harness import HANG_LIMIT, Harness


def start(harness: Harness, *arguments: str) -> None:
    shutil.copy(Path(slow_tasks.__file__), harness.directory)
    harness.start("slow_tasks", *arguments)


def test_a_soft_timeout_ends_blocking_calls_and_the_handler_can_return_a_result(harness: Harness) -> None:
    start(harness)
    assert harness.run(slow_tasks.block_softly.job("sleep")) == "partial"
    assert harness.run(slow_tasks.block_softly.job("socket")) == "partial"
    assert harness.run(slow_tasks.await_softly.job()) == "partial"


def test_a_soft_timeout_reaches_threads_and_tasks_in_a_shared_process(harness: Harness) -> None:
    start(harness, "--concurrency=2")
    assert harness.run(slow_tasks.block_softly.job("loop")) == "partial"
    assert harness.run(slow_tasks.await_softly.job()) == "partial"


def test_a_timeout_interrupts_a_sleeping_handler_so_that_finally_runs() -> None:
    cleaned = []

    @synod.handler("sleepy")
    def sleepy(_: None, context: synod.Context) -> None:
        try:
            context.request_cancel("timed_out")
            time.sleep(HANG_LIMIT.total_seconds())
        finally:
            cleaned.append(True)

    install()
    context = synod.Context(job_id="j1")
    with pytest.raises(synod.Cancelled):
        Interrupts(context, grace_seconds=0.1).invoke(sleepy, None, context)
    assert cleaned == [True]


def test_the_timeout_of_a_job_schedules_an_interrupt_for_a_handler_without_a_soft_timeout(harness: Harness) -> None:
    start(harness)
    job = slow_tasks.await_interrupt_timer.job(timeout=timedelta(milliseconds=100), kill_grace=timedelta(hours=1))
    assert harness.outcomes(harness.submit(job)) == ["timedOut"]


def test_a_handler_that_looks_for_its_cancellation_is_not_interrupted() -> None:
    @synod.handler("tidy")
    def tidy(_: None, context: synod.Context) -> str:
        assert not context.cancelled
        context.request_cancel("timed_out")
        [timer] = interrupts._timers
        timer.join(HANG_LIMIT.total_seconds())
        return "tidied up"

    context = synod.Context(job_id="j1")
    interrupts = Interrupts(context, grace_seconds=0)
    assert interrupts.invoke(tidy, None, context) == "tidied up"


def test_retry_for_applies_to_jobs_by_name_and_makes_other_failures_final(harness: Harness) -> None:
    start(harness)
    by_name = harness.wait(harness.client.submit({"handler": {"handler": "flaky", "payload": b'"connection"'}}))
    assert [attempt.message for attempt in by_name.attempts] == [
        f"ConnectionError: {is_last_try}" for is_last_try in (False, False, True)
    ]
    assert harness.outcomes(harness.submit(slow_tasks.flaky.job("other"))) == ["failed"]
    assert harness.outcomes(harness.submit(slow_tasks.flaky.job("crash"))) == ["failed"]
    slow = slow_tasks.oversleep.job(timeout=timedelta(milliseconds=100), kill_grace=timedelta(seconds=1), retry={})
    assert harness.outcomes(harness.submit(slow)) == ["timedOut"]
