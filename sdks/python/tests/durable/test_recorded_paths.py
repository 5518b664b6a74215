"""A replay takes the path that the handler took before, or its log says why it may not have."""

from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.testing import TestClient

HOUR = timedelta(hours=1)


@synod.task
def invert(number: int) -> float:
    return 1 / number


def log_of(job: synod.HandlerJob[Any]) -> str:
    client = TestClient()
    return "".join(attempt.stdout_tail.decode() for attempt in client.wait(client.submit(job)).attempts)


def test_a_retry_keeps_a_failed_call_after_which_a_step_was_stopped() -> None:
    def refund() -> str:
        if synod.current_context().attempt == 2:
            raise SystemExit
        return "refunded"

    @synod.task
    def order() -> str:
        context = synod.current_context()
        try:
            context.call("reserve", invert.job(0))
        except synod.CallFailed:
            return context.step("refund", refund)
        return "shipped"

    client = TestClient()
    job_id = client.submit(order.job())
    assert client.wait(job_id).state == "failed"
    [child] = client.list(parent=job_id)
    assert client.retry(child.job_id, dry_run=True).abandoned_by == child.called_by
    plan = client.retry(job_id).journal
    assert plan and plan.kept_failures == ["reserve"]
    assert client.result(job_id) == "refunded"


@pytest.mark.parametrize(
    ("replayed", "priority", "results", "warnings"),
    [([4, 1, 2], 1, [0.25, 1.0, 0.5], 0), ([4, 9, 1], 1, [0.25, 0.5, 1.0], 1), ([4, 1, 2], 2, [0.25, 1.0, 0.5], 1)],
)
def test_call_all_matches_its_jobs_in_any_order_and_warns_of_a_changed_one(
    replayed: list[int], priority: int, results: list[float], warnings: int
) -> None:
    @synod.task
    def invert_all() -> None:
        context = synod.current_context()
        numbers = [1, 2, 4] if context.attempt == 1 else replayed
        task = invert.with_options(priority=1 if context.attempt == 1 else priority)
        context.log(context.call_all("all", map(task.job, numbers)))

    log = log_of(invert_all.job())
    assert str(results) in log
    assert log.count("warning") == warnings


def test_call_all_fails_if_a_new_job_would_get_the_result_of_another() -> None:
    @synod.task
    def invert_all() -> None:
        context = synod.current_context()
        context.call_all("all", map(invert.job, [1, 2, 3] if context.attempt == 1 else [2, 3, 4]))

    with pytest.raises(synod.JobFailedError, match="'all' was recorded without the job at index 2"):
        TestClient().run(invert_all.job())


def test_an_unused_entry_is_reported_in_both_logs(caplog: pytest.LogCaptureFixture) -> None:
    @synod.task
    def changed() -> None:
        context = synod.current_context()
        if context.attempt == 1:
            context.step("fallback", lambda: 1)
        context.sleep("nap", HOUR)

    assert "unused: 'fallback'. Either a step was removed or renamed, or a race" in log_of(changed.job())
    assert "unused: 'fallback'" in caplog.text


def test_the_log_tells_of_a_step_that_a_cancellation_has_refused() -> None:
    @synod.task
    def book() -> None:
        context = synod.current_context()
        synod.default_client().cancel(context.job_id)
        context.step("undo", lambda: 1)

    assert "the step 'undo' was refused, because the job was cancelled" in log_of(book.job())


def test_a_submission_that_is_merged_into_its_own_job_fails_that_job_without_a_retry() -> None:
    @synod.task(unique_key="subscription", unique_for=timedelta(hours=1), retry={"max_attempts": 3})
    def bill() -> None:
        bill.delay()

    with TestClient() as client:
        job = client.wait(client.submit(bill.job()))
    assert [attempt.error_type for attempt in job.attempts] == ["OwnDuplicateError"]


def test_an_own_duplicate_that_asks_to_be_dropped_is_no_error() -> None:
    @synod.task(unique_key="account:7", on_duplicate="drop")
    def sync() -> bool:
        return sync.delay().duplicate

    with TestClient() as client:
        assert client.run(sync.job()) is True


def test_a_caller_that_has_only_failed_has_not_gone_on_without_its_child() -> None:
    @synod.task
    def order() -> None:
        synod.current_context().call("reserve", invert.job(0))

    client = TestClient()
    job_id = client.submit(order.job())
    assert client.wait(job_id).state == "failed"
    [child] = client.list(parent=job_id)
    assert client.retry(child.job_id, dry_run=True).abandoned_by is None


@pytest.mark.parametrize("is_secret", [False, True])
def test_the_log_has_the_error_of_a_failed_try_unless_the_payload_is_secret(is_secret: bool) -> None:
    @synod.handler("parse")
    def parse(card: str) -> None:
        with suppress(synod.StepFailed):
            synod.current_context().step("parse", lambda: int(card), retry={"max_attempts": 1})

    client = TestClient(parse)
    job_id = client.submit(parse.job("card-4711", secret_payload=is_secret))
    log = client.wait(job_id).attempts[-1].stdout_tail.decode()
    assert "ValueError" in log
    assert ("card-4711" in log) is not is_secret
