"""Results of handlers and workflows. A real worker runs the handlers in this module."""

import asyncio
import functools
import sys
import traceback
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from typing_extensions import assert_type

import synod
from synod import errors
from synod.client import AsyncClient, Client, Workflow, wait_for_signal
from synod.testing.cluster import LocalCluster
from synod.testing.process import BackgroundProcess


@dataclass
class Box:
    size: int


@synod.handler("client-grow")
def grow(payload: Box, context: synod.Context) -> Box:
    return Box(payload.size + 1)


@synod.handler("client-look-up")
def look_up(payload: dict[str, int], context: synod.Context) -> int:
    return payload["n"]


async def read_text(payload: Any, context: synod.Context) -> str:
    return context.payload_text


@synod.handler("client-own-loop")
@functools.wraps(read_text)
def in_own_loop(*arguments: Any) -> str:
    return asyncio.run(read_text(*arguments))


hidden_coroutine = synod.handler("client-lambda")(lambda payload, context: read_text(payload, context))


@synod.handler("client-mean")
def mean() -> dict[str, Any]:
    return {"mean": float("nan")}


@synod.handler("client-read-step")
def read_step(payload: str, context: synod.Context) -> list[Any]:
    readings = []
    for results in (context.results, context.result_texts):
        try:
            readings.append(results.get(payload))
        except errors.ConflictError as error:
            readings.append(error.reason)
    return readings


@pytest.fixture(scope="module", autouse=True)
def _worker(synod_cluster: LocalCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    module = Path(__file__)
    worker = BackgroundProcess(
        [sys.executable, "-m", "synod", "worker", module.stem, "--processes=1", "--id=results"],
        {**synod_cluster.env, "PYTHONPATH": str(module.parent)},
        tmp_path_factory.mktemp("worker") / "log",
    )
    with Client(synod_cluster.addresses) as client:
        worker.wait_until_ready("the worker", lambda: any(found.worker_id == "results" for found in client.workers()))
    yield
    worker.stop()


def test_results_have_the_handlers_type(client: Client) -> None:
    assert assert_type(client.run(grow.job(Box(1))), Box) == Box(2)
    ids = client.submit_many(grow.job(Box(size)) for size in (1, 2))
    assert assert_type(client.result(ids[1]), Box) == Box(3)
    assert assert_type(client.result(str(ids[0])), Any) == {"size": 2}


@pytest.mark.anyio
async def test_results_have_the_handlers_type_with_asyncio(synod_cluster: LocalCluster) -> None:
    async with AsyncClient(synod_cluster.addresses) as client:
        assert assert_type(await client.run(grow.job(Box(1))), Box) == Box(2)


@pytest.mark.parametrize("job", [look_up.job({}), Workflow().step("each", look_up.job({}), for_each=[1, 2])])
def test_a_failure_shows_the_handlers_traceback(client: Client, job: Any) -> None:
    with pytest.raises(errors.JobFailedError) as caught:
        client.run(job)
    assert caught.value.error_type == "KeyError"
    assert "KeyError: KeyError" not in str(caught.value)
    assert 'return payload["n"]' in "".join(traceback.format_exception(caught.value))


@pytest.mark.parametrize("handler", [in_own_loop, hidden_coroutine], ids=repr)
def test_a_wrapped_async_function_runs_and_gets_the_exact_text(
    client: Client, handler: synod.Handler[Any, Any]
) -> None:
    text = "[ 0.12345678901234567890 ]"
    assert client.run({"handler": {"handler": handler.name, "payload": text.encode()}}) == text


def test_the_warning_for_a_changed_result_is_in_the_attempts_log(client: Client) -> None:
    job = client.wait(client.submit(mean.job()))
    assert job.state == "succeeded"
    assert b"SynodWarning: handler 'client-mean': result['mean'] is NaN" in job.attempts[0].stderr_tail


def test_reading_a_result_in_which_a_secret_was_masked_raises(client: Client) -> None:
    def writing(text: str) -> Any:
        return {"exec": {"command": "sh", "args": ["-c", f"printf '{text}' > $SYNOD_RESULT"]}}

    flow = (
        Workflow(env={"PASSWORD": "warehouse"}, secret_env=["PASSWORD"])
        .step("masked", writing("/exports/warehouse"))
        .step("plain", writing("[synod:secret]"))
        .step("of-masked", read_step.job("masked"), needs=["masked", "plain"], for_each=[1, 2])
        .step("of-plain", read_step.job("plain"), needs=["masked", "plain"])
    )
    job_id = client.submit(flow)
    assert client.result(job_id.step("of-masked")) == [["RESULT_MASKED"] * 2] * 2
    assert client.result(job_id.step("of-plain")) == ["[synod:secret]"] * 2
    for masked_id in (job_id.step("masked"), job_id):
        with pytest.raises(errors.ConflictError) as caught:
            client.result(masked_id)
        assert caught.value.reason == "RESULT_MASKED"


def flow_with(when: str) -> Workflow:
    job = grow.job(Box(1))
    flow = Workflow().step("a", job).step("copy", job).step("branch", job, when="a == branch")
    return flow.step("last", job, when=when, for_each=[1])


@pytest.mark.parametrize(
    "when",
    ["a.size != copy.size", "a.n == 1 or not (a.n=copy.n)", "a.day == params.day", "a.n == item.n", "a != copy"],
)
def test_a_comparison_with_an_unquoted_path_is_refused(client: Client, when: str) -> None:
    for flow in (flow_with(when), Workflow().step("nested", flow_with(when))):
        with pytest.raises(errors.InvalidArgumentError, match="put it in quotes"):
            client.submit(flow)


@pytest.mark.parametrize(
    "when", ['a.file == "copy.csv"', "a.file == data.csv", "a.file == last.csv", "a.mode == copy", "a == branch"]
)
def test_a_comparison_with_a_text_is_accepted(when: str) -> None:
    assert flow_with(when).spec["workflow"]["steps"][-1]["when"] == when


def test_a_workflow_gives_the_result_of_each_step(client: Client) -> None:
    flow = (
        Workflow(labels={"team": "data"}, env={"WORD": "hello"})
        .step("first", grow.job(Box(1)))
        .step("approve", wait_for_signal(prompt="Go on?"), needs=["first"])
        .step("each", grow.job(Box(5)), needs=["approve"], for_each=["a", Box(1)])
        .step("never", grow.job(Box(1)), needs=["first"], when="first.size > 9")
        .step("say", {"exec": {"command": "printenv", "args": ["WORD"]}}, needs=["each"], always=True)
    )
    job_id = client.submit(flow)
    assert client.result(job_id.step("first")) == Box(2)
    with pytest.warns(synod.SynodWarning, match="data is sent as Box, but arrives as dict"):
        client.signal(job_id.step("approve"), Box(7))
    assert client.result(job_id) == {
        "first": Box(2),
        "approve": {"size": 7},
        "each": [Box(6), Box(6)],
        "never": None,
        "say": None,
    }
    assert client.result(job_id.step("never")) is None
    assert [(chunk.part, chunk.data) for chunk in client.logs(job_id)] == [("say", b"hello\n")]


def test_an_array_gives_a_list_of_all_results(client: Client) -> None:
    assert client.run(grow.job(Box(1), array=120).spec) == [{"size": 2}] * 120


def test_a_rejected_step_fails_with_the_reason(client: Client) -> None:
    step = client.submit(Workflow().step("approve", wait_for_signal())).step("approve")
    client.signal(step, reject=True, reason="too risky")
    with pytest.raises(errors.JobFailedError, match="too risky"):
        client.result(step)
