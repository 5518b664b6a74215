"""Signals, calls and manual retries in the test client."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest
from typing_extensions import assert_type

import synod
from synod.client._encode import encode
from synod.client._large_payloads import PayloadRefs
from synod.testing import TestClient
from synod.worker.core.child.spec import decode_spec, encode_spec

DAY = timedelta(days=1)


@synod.task
def approval(has_timeout: bool = True) -> Any:
    try:
        return synod.current_context().wait_for_signal("approve", timeout=DAY if has_timeout else None, prompt="OK?")
    except synod.SignalTimedOut:
        return "late"


@synod.task
def invert(number: int) -> float:
    return 1 / number


@synod.task
def invert_all(numbers: list[int]) -> list[float]:
    return assert_type(synod.current_context().call_all("invert", map(invert.job, numbers)), list[float])


def test_an_early_signal_is_kept() -> None:
    client = TestClient()
    job_id = client.submit(approval.job())
    assert client.signal(f"{job_id}.approve", {"by": "ann"}).outcome == "kept"
    assert client.result(job_id) == {"by": "ann"}
    assert len(client.get(job_id).attempts) == 1


def test_drain_leaves_a_job_waiting_for_its_signal() -> None:
    client = TestClient()
    job_id = client.submit(approval.job())
    client.drain()
    job = client.get(job_id)
    assert job.journal and (job.wait_reason, job.journal.waits_for) == ("signal", "approve")
    assert [it.job_id for it in client.list(awaiting_signal=True)] == [job_id]
    assert client.signal(f"{job_id}.approve", 7).outcome == "delivered"
    assert client.result(job_id) == 7
    with pytest.raises(synod.ConflictError):
        client.signal(f"{job_id}.approve", 8)


def test_waiting_for_a_job_times_its_signal_out_or_says_which_signal_is_missing() -> None:
    assert TestClient().run(approval.job()) == "late"
    with pytest.raises(synod.WaitTimeoutError, match=r"signal\('j1.approve'\)"):
        TestClient().run(approval.job(has_timeout=False))


def test_a_retry_waits_again_for_a_signal_that_was_rejected() -> None:
    client = TestClient()
    job_id = client.submit(approval.job())
    client.signal(f"{job_id}.approve", reject=True, reason="too dear")
    with pytest.raises(synod.JobFailedError, match=r"SignalRejected.*too dear"):
        client.result(job_id)
    client.retry(job_id)
    client.signal(f"{job_id}.approve", "yes")
    assert client.result(job_id) == "yes"


def test_a_step_of_a_workflow_can_wait_for_a_signal() -> None:
    client = TestClient()
    workflow = synod.Workflow()
    workflow.step("ask", approval.job())
    job_id = client.submit(workflow)
    client.drain()
    client.signal(f"{job_id}.ask.approve", 1)
    assert client.result(job_id) == {"ask": 1}


def test_a_call_creates_its_children_once_and_returns_their_results() -> None:
    client = TestClient()
    job_id = client.submit(invert_all.job([1, 2]))
    assert client.result(job_id) == [1, 0.5]
    assert len(list(client.list(parent=job_id))) == 2
    assert client.run(invert_all.job([])) == []


def test_a_failed_call_has_the_outcome_of_each_child_and_does_not_fail_drain() -> None:
    @synod.task
    def tolerant() -> list[Any]:
        try:
            return synod.current_context().call_all("invert", [invert.job(2), invert.job(0)])
        except synod.CallFailed as error:
            return [outcome.error_type or outcome.result for outcome in error.outcomes]

    client = TestClient()
    job_id = client.submit(tolerant.job())
    client.drain()
    assert client.result(job_id) == [0.5, "ZeroDivisionError"]


def test_a_retry_runs_only_the_children_that_did_not_succeed() -> None:
    client = TestClient()
    job_id = client.submit(invert_all.job([1, 0]))
    client.wait(job_id)
    client.retry(job_id)
    assert client.wait(job_id).state == "failed"
    assert [len(child.attempts) for child in client.list(parent=job_id)] == [1, 2]


def test_cancelling_a_caller_cancels_its_child() -> None:
    @synod.task
    def caller() -> None:
        synod.current_context().call("ask", approval.job())

    client = TestClient()
    job_id = client.submit(caller.job())
    client.drain()
    client.cancel(job_id)
    assert [child.state for child in client.list(parent=job_id)] == ["cancelled"]


@pytest.mark.usefixtures("own_hooks")
@pytest.mark.parametrize("is_async", [False, True])
def test_submit_middleware_sees_called_jobs_once(is_async: bool) -> None:
    @synod.task
    async def async_caller() -> None:
        await synod.current_async_context().call("invert", invert.job(1))

    client = TestClient()
    job_id = client.submit(async_caller.job() if is_async else invert_all.job([1]))
    submitted: list[str] = []

    @synod.submit_middleware
    def label(submission: synod.Submission, next: Callable[[], Any]) -> Any:
        submission.add_optional_labels({"trace": "t"})
        submitted.extend(job_ids := next())
        return job_ids

    assert client.wait(job_id).state == "succeeded"
    assert [client.get(child).spec["labels"] for child in submitted] == [{"trace": "t"}]


@pytest.mark.parametrize(
    ("options", "names", "keeps_keys"),
    [({}, "c", True), ({"from_entry": "b"}, "bc", False), ({"fresh": True}, "abc", False)],
)
def test_a_retry_keeps_or_cuts_the_journal(options: Any, names: str, keeps_keys: bool) -> None:
    runs: list[tuple[str, str]] = []

    def work(name: str, key: str) -> None:
        runs.append((name, key))
        if len(runs) == 3:
            raise OSError

    @synod.task
    def three() -> None:
        for name in "abc":
            synod.current_context().step(name, lambda key: work(name, key))  # noqa: B023

    client = TestClient()
    job_id = client.submit(three.job())
    client.wait(job_id)
    client.retry(job_id, **options)
    assert client.wait(job_id).state == "succeeded"
    assert "".join(name for name, _ in runs[3:]) == names
    assert (runs[-1] == runs[2]) == keeps_keys


def test_the_options_of_a_called_job_reach_the_workers_protocol_unchanged() -> None:
    job = invert.with_options(
        queue="slow",
        labels={"a": "b"},
        priority=-2,
        delay=DAY,
        timeout=DAY,
        mode="atLeastOnce",
        resources={"cpu": 0.5},
        constraints=["zone=a"],
        retry={"max_attempts": 2, "backoff": "fixed", "initial": DAY, "not_retried_errors": ["X"]},
    ).job(1)
    assert decode_spec(encode_spec(encode("JobSpec", job), PayloadRefs()).SerializeToString(), b"") == job.spec


def test_a_retry_from_an_entry_keeps_an_early_signal() -> None:
    @synod.task
    def late() -> Any:
        context = synod.current_context()
        context.step("first", lambda: 1)
        if context.attempt == 1:
            raise OSError
        return context.wait_for_signal("approve")

    client = TestClient()
    job_id = client.submit(late.job())
    client.signal(f"{job_id}.approve", "yes")
    assert client.wait(job_id).state == "failed"
    client.retry(job_id, from_entry="first")
    assert client.result(job_id) == "yes"


def test_a_retry_does_not_reopen_a_wait_that_an_interrupted_step_follows() -> None:
    @synod.task
    def escalate() -> str:
        context = synod.current_context()
        try:
            context.wait_for_signal("approve")
        except synod.SignalRejected:
            context.step("escalate", lambda: 1 / (context.attempt - 1))
        return "escalated"

    client = TestClient()
    job_id = client.submit(escalate.job())
    client.signal(f"{job_id}.approve", reject=True)
    assert client.wait(job_id).state == "failed"
    client.retry(job_id)
    assert client.result(job_id) == "escalated"
