from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest

import synod
from synod import Cancelled, Context
from synod.testing import TestClient


def test_progress_is_one_log_line_between_0_and_100_percent() -> None:
    lines: list[str] = []
    context = Context(job_id="j1", write_log=lines.append)
    context.progress(1 / 3, "a\r\nb")
    context.progress(-1)
    context.progress(7)
    context.progress(float("nan"))
    assert lines == ["[progress 33.3%] a b", "[progress 0%]", "[progress 100%]", "[progress 0%]"]


def test_a_cancellation_wakes_a_waiting_thread() -> None:
    context = Context(job_id="j1")
    assert not context.wait_cancelled(timedelta(0))
    with ThreadPoolExecutor() as threads:
        waiting = threads.submit(context.wait_cancelled)
        context.request_cancel()
        assert waiting.result()


def test_the_first_reason_counts() -> None:
    context = Context(job_id="j1")
    context.raise_if_cancelled()
    context.request_cancel("timed_out")
    context.request_cancel("stopped")
    with pytest.raises(Cancelled, match="timed_out"):
        context.raise_if_cancelled()


def test_each_remaining_callback_runs_once_even_if_another_fails() -> None:
    calls: list[str] = []
    context = Context(job_id="j1")
    context.on_cancel(lambda: 1 / 0)
    context.on_cancel(lambda: calls.append("early"))
    remove = context.on_cancel(lambda: calls.append("removed"))
    remove()
    context.request_cancel()
    context.request_cancel()
    context.on_cancel(lambda: calls.append("late"))
    assert calls == ["early", "late"]


def test_a_test_client_counts_failures_but_not_snoozes() -> None:
    seen: list[tuple[int | None, bool | None]] = []

    @synod.handler("flaky", retry={"max_attempts": 2})
    def flaky(_payload: None, context: synod.Context) -> None:
        seen.append((context.failures, context.is_last_try))
        if context.attempt == 1:
            context.snooze(timedelta(0))
        raise OSError("out of paper")

    with pytest.raises(synod.JobFailedError):
        TestClient(flaky).run(flaky.job(None))
    assert seen == [(0, False), (0, False), (1, True)]


def test_progress_carries_a_value_and_the_attempt_keeps_the_last_one() -> None:
    @synod.task(name="count_rows")
    def count_rows() -> None:
        context = synod.current_context()
        context.progress(0.1, value=0)
        context.progress(0.5, "half", {"rows": 5})
        context.progress(1)
        with pytest.raises(ValueError, match="4098 bytes"):
            context.progress(1, value="é" * 2048)

    with TestClient(count_rows) as client:
        job = client.wait(client.submit(count_rows.job()))
        updates = [(update.text, update.value) for update in client.progress(job.job_id)]
    assert updates == [("", 0), ("half", {"rows": 5}), ("", None)]
    assert (job.state, job.attempts[0].progress_value) == ("succeeded", '{"rows":5}')
