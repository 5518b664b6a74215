import asyncio
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.testing import AsyncTestClient, TestClient, run_handler, run_handler_async


@synod.handler("divide", queue="maths")
def divide(pair: tuple[int, int]) -> float:
    return pair[0] / pair[1]


@synod.handler("echo")
async def echo(payload: Any) -> Any:
    return payload


@synod.handler("flaky")
def flaky(failures: int, context: synod.Context) -> int:
    context.log(f"attempt {context.attempt}")
    if context.attempt <= failures:
        raise ConnectionError("try again")
    return context.attempt


@synod.handler("inputs")
def inputs(payload: None, context: synod.Context) -> dict[str, Any]:
    return {**context.params, **context.results}


@pytest.fixture
def client() -> TestClient:
    return TestClient(divide, echo, flaky, inputs)


def test_run_handler_passes_values_through_json_and_exceptions_unchanged() -> None:
    with pytest.warns(synod.SynodWarning):
        assert run_handler(echo, {1: (2, 3)}) == {"1": [2, 3]}
    assert run_handler(inputs, None, synod.Context(job_id="j", result_texts={"build": "[1]"})) == {"build": [1]}
    with pytest.raises(ZeroDivisionError):
        run_handler(divide, (1, 0))


def test_a_failure_has_the_handlers_traceback(client: TestClient) -> None:
    with pytest.raises(synod.JobFailedError) as raised:
        client.run(divide.job((1, 0)))
    assert raised.value.error_type == "ZeroDivisionError"
    assert "pair[0] / pair[1]" in raised.value.traceback


def test_an_unprintable_error_fails_its_job_and_keeps_its_cause() -> None:
    class Unprintable(Exception):
        def __str__(self) -> str:
            raise RuntimeError("no text")

    @synod.handler("fail")
    def fail() -> None:
        raise Unprintable from KeyError("id")

    client = TestClient(fail)
    assert client.wait(client.submit(fail.job())).attempts[0].message == "Unprintable; caused by KeyError: 'id'"


def test_a_result_that_a_worker_would_refuse_for_its_size_is_refused() -> None:
    with pytest.raises(synod.InvalidResult, match="more than 67108864"):
        run_handler(echo, "x" * 2**26)


@pytest.mark.parametrize(
    ("options", "state", "attempts"),
    [
        ({}, "failed", 1),
        ({"retry": {}}, "succeeded", 3),
        ({"retry": {"max_attempts": 2}}, "failed", 2),
        ({"retry": {"not_retried_errors": ["ConnectionError"]}}, "failed", 1),
    ],
)
def test_the_retry_policy_is_followed(client: TestClient, options: Any, state: str, attempts: int) -> None:
    job = client.wait(client.submit(flaky.job(2, **options)))
    assert (job.state, len(job.attempts)) == (state, attempts)
    assert job.attempts[-1].stdout_tail == f"attempt {attempts}\n".encode()


def test_jobs_can_be_inspected_and_cancelled_until_they_are_drained(client: TestClient) -> None:
    first, second = client.submit_many(divide.job((n, 2), delay=timedelta(days=1)) for n in (1, 2))
    client.submit({"exec": {"command": "true"}})
    assert [job.job_id for job in client.list(queue="maths", states=["ready"])] == [second, first]
    assert client.get(first).spec["delay"] == timedelta(days=1)
    client.cancel(second)
    client.drain()
    assert [job.state for job in client.list()] == ["ready", "cancelled", "succeeded"]
    assert client.result(first) == 0.5


def test_drain_runs_the_on_failure_job_and_then_reports_the_failure(client: TestClient) -> None:
    failed = client.submit(divide.job((1, 0), on_failure=echo.job("alarm")))
    with pytest.raises(synod.JobFailedError):
        client.drain()
    assert [job.state for job in client.list(labels={"synod.failed-job": failed})] == ["succeeded"]


def test_an_on_failure_job_gets_the_parameters_of_the_job_that_failed(client: TestClient) -> None:
    job = divide.job((1, 0), params=[{"name": "region"}], param_values={"region": "us"}, on_failure=echo.job("alarm"))
    failed = client.submit(job)
    with pytest.raises(synod.JobFailedError):
        client.drain()
    [follow_up] = client.list(labels={"synod.failed-job": failed})
    assert follow_up.spec["param_values"] == {"region": "us"}


def test_parameters_have_their_declared_types(client: TestClient) -> None:
    job = inputs.job(
        params=[{"name": "n", "type": "integer"}, {"name": "dry", "type": "boolean", "default": False}],
        param_values={"n": 7},
    )
    assert client.run(job) == {"n": 7, "dry": False}


def test_what_cannot_run_here_is_refused_at_once(client: TestClient) -> None:
    with pytest.raises(synod.InvalidArgumentError, match="timedelta"):
        client.submit(echo.job(1, delay=5))  # type: ignore[call-overload]
    with pytest.raises(LookupError, match="no handler 'echo'"):
        TestClient().run(echo.job(1))
    with pytest.raises(NotImplementedError):
        client.run(synod.Workflow().step("one", {"exec": {"command": "true"}}))
    with pytest.raises(NotImplementedError):
        client.queues.get("mail")
    with pytest.raises(NotImplementedError):
        next(client.events())


@pytest.mark.anyio
async def test_an_async_test_runs_both_kinds_of_handler() -> None:
    assert await run_handler_async(echo, 1) == 1
    async with AsyncTestClient(divide, echo) as client:
        await client.submit(echo.job("a"))
        assert await client.run(divide.job((1, 2))) == 0.5
        await client.drain()
        assert [job.state async for job in client.list()] == ["succeeded", "succeeded"]
        with pytest.raises(NotImplementedError):
            await client.workers()


@pytest.mark.anyio
async def test_cancelling_a_job_cancels_its_handlers_task() -> None:
    started = asyncio.Event()

    @synod.handler("endless")
    async def endless() -> None:
        started.set()
        await asyncio.Event().wait()

    client = AsyncTestClient(endless)
    job_id = await client.submit(endless.job())
    waiting = asyncio.create_task(client.wait(job_id))
    await started.wait()
    await client.cancel(job_id)
    assert (await waiting).state == "cancelled"


def test_only_finished_jobs_are_deleted_and_their_keys_stay(client: TestClient) -> None:
    job = divide.job((1, 1))
    first, pending = client.submit(job, idempotency_key="k"), client.submit(job)
    client.wait(first)
    client.delete(first)
    with pytest.raises(synod.NotFoundError):
        client.get(first)
    with pytest.raises(synod.ConflictError):
        client.delete(pending)
    assert client.submit(job, idempotency_key="k") == first
    later = client.wait(client.submit(job))
    assert client.delete_many(queue="maths").job_ids == [later.job_id]
    assert [listed.job_id for listed in client.list()] == [pending]
