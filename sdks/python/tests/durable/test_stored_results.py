"""Replays whose results are in the value store, and what the test clients accept."""

import asyncio
import json
from collections.abc import Callable
from concurrent.futures import Future
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod._journal.entries import Entry, ValueProblem, ValueRef
from synod._journal.local_store import LocalStore
from synod._journal.stored_results import StoredResults
from synod.testing import TestClient
from synod.worker.core.child.stored_inputs import with_items
from synod.worker.guarded_journal import create_guarded_journal

MIB = 1024 * 1024
LARGE = "größe 🙂" * 100_000

Download = Future[bytes | ValueProblem]


def stored_step(name: str, size_bytes: int = 100) -> Entry:
    return Entry(name, "step", "succeeded", value_ref=ValueRef(f"hash-{name}", size_bytes))


def replay_of(entries: list[Entry], download: Callable[[ValueRef], Download]) -> Any:
    context = synod.Context(job_id="j1")
    store = LocalStore("j1")
    store.entries, store.stored_results = entries, StoredResults(entries, download)
    context._journal = create_guarded_journal(context, store)
    return context


def arrived(outcome: bytes | ValueProblem) -> Download:
    download: Download = Future()
    download.set_result(outcome)
    return download


@pytest.mark.anyio
async def test_a_slow_download_lets_neither_a_later_result_nor_a_new_step_overtake_it() -> None:
    download: Download = Future()
    context = replay_of([stored_step("slow"), Entry("quick", "step", "succeeded", "2")], lambda _: download)
    order: list[str] = []

    async def step(name: str) -> int:
        result: int = await context.step(name, lambda: 3)
        order.append(name)
        return result

    steps = asyncio.gather(step("quick"), step("new"), step("slow"))
    for _ in range(500):
        await asyncio.sleep(0)
    assert order == []
    download.set_result(b"1")
    assert list(await steps) == [2, 3, 1]
    assert order == ["slow", "quick", "new"]


@pytest.mark.anyio
async def test_a_replay_reads_only_32_mib_ahead_even_if_the_handler_asks_for_all_steps_at_once() -> None:
    requested: list[ValueRef] = []

    def download(ref: ValueRef) -> Download:
        requested.append(ref)
        return arrived(b"1")

    async def step(index: int) -> int:
        await context.step(str(index), int)
        return len(requested) - index - 1

    context = replay_of([stored_step(str(index), 10 * MIB) for index in range(20)], download)
    assert max(await asyncio.gather(*map(step, range(20)))) == 3
    assert len(requested) == 20


@pytest.mark.parametrize(
    ("kind", "exit_type"), [("unavailable", synod.Snoozed), ("valueDamaged", synod.DurableStepError)]
)
def test_a_store_problem_in_a_replay_ends_the_attempt_even_if_the_handler_catches_it(
    kind: Any, exit_type: type[BaseException]
) -> None:
    context = replay_of([stored_step("fetch")], lambda _: arrived(ValueProblem(kind, "the cause")))
    for name in ("fetch", "later"):
        with pytest.raises(exit_type):
            context.step(name, pytest.fail, retry={"max_attempts": 3})
    message = context._journal.waits_for_value_store or str(context._journal.misuse)
    assert message.startswith("the result of step 'fetch' (SHA-256 hash-fetch)")
    assert message.endswith("the cause")


def test_stored_items_join_their_list_without_any_change_to_json() -> None:
    others = '1.10000000000000000001,{"a":[1, "\\ud83d,"]}'
    items = {0: ' {"n": 1e400} \n', 3: "plain text\n", 4: '"\\ud83d"'}
    assert with_items(f"[null,{others},null,null]", items) == f'[{{"n": 1e400}},{others},"plain text","\\ud83d"]'


@synod.task
def echo(text: str) -> str:
    return text


@synod.task
def loop(text: str = "") -> int:
    context = synod.current_context()
    if not text:
        context.restart(LARGE)
    sizes = [len(context.step(str(index), lambda: "x" * 60_000)) for index in range(20)]
    context.sleep("pause", timedelta(seconds=1))
    return sum(sizes) + sum(map(len, context.call_all("echoes", [echo.job(text), *[echo.job("y" * 60_000)] * 5])))


@synod.task
def count_results() -> int:
    return len(json.dumps(synod.current_context().results))


def test_a_test_client_accepts_large_payloads_results_and_journals() -> None:
    client = TestClient()
    assert client.run(loop.job()) == 25 * 60_000 + len(LARGE)
    assert client.run(synod.group([echo.job("x" * MIB)] * 3, then=count_results.job())) > 3 * MIB
    client.schedules.set("large", job=echo.job(LARGE))
    assert client.result(client.schedules.trigger("large").job_id) == LARGE
    ref = client.upload_value(json.dumps({"text": LARGE}).encode())
    assert client.run({"handler": {"handler": echo.name, "payload_ref": ref}}) == LARGE


def test_a_test_client_refuses_for_each_over_a_stored_result() -> None:
    flow = synod.Workflow().step("list", echo.job("line\n" * 20_000)).step("each", echo.job(""), for_each="list")
    with pytest.raises(synod.JobFailedError, match="value store"):
        TestClient().run(flow)
