"""A wait beside a branch that runs steps."""

import asyncio
from concurrent.futures import Future
from contextlib import suppress
from typing import Any

import pytest

import synod
from synod._journal import wait_gate
from synod._journal.entries import Answer, SignalWrite, Write
from synod.testing import TestClient, journals

ANSWER_TURNS = 100


def delay_answers(monkeypatch: pytest.MonkeyPatch, signal_written: asyncio.Event) -> None:
    """Lets the store answer only after many turns of the event loop."""

    def write(store: Any, write: Write) -> Future[Answer]:
        future: Future[Answer] = Future()
        answer = store.answer(write)
        if isinstance(write, SignalWrite):
            signal_written.set()

        def answer_after(turns: int) -> None:
            if turns == 0:
                future.set_result(answer)
            else:
                asyncio.get_running_loop().call_soon(answer_after, turns - 1)

        answer_after(ANSWER_TURNS)
        return future

    monkeypatch.setattr(journals._Store, "write", write)


@pytest.mark.parametrize("starts_late", [False, True])
def test_a_job_is_suspended_only_after_a_parallel_chain_of_steps(
    monkeypatch: pytest.MonkeyPatch, starts_late: bool
) -> None:
    signal_written = asyncio.Event()
    delay_answers(monkeypatch, signal_written)

    async def chain(context: synod.AsyncContext) -> None:
        if starts_late:
            await signal_written.wait()
        await context.step("render", lambda: 1)
        with suppress(ZeroDivisionError):
            await context.step("upload", lambda: 1 / 0)
        await context.step("email", lambda: 1)

    @synod.task
    async def branches() -> None:
        context = synod.current_async_context()
        await asyncio.gather(chain(context), context.wait_for_signal("approve"))

    client = TestClient()
    job_id = client.submit(branches.job())
    client.drain()
    job = client.get(job_id)
    assert job.journal and job.wait_reason == "signal"
    states = {entry.name: entry.state for entry in job.journal.entries}
    assert states == {"render": "succeeded", "upload": "failed", "email": "succeeded", "approve": "waiting"}


def test_the_log_names_the_step_that_holds_up_a_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(wait_gate, "_HELD_UP_SECONDS", 0)

    @synod.task
    async def held_up() -> None:
        context = synod.current_async_context()

        async def slow() -> None:
            for _ in range(ANSWER_TURNS):
                await asyncio.sleep(0)

        await asyncio.gather(context.wait_for_signal("go"), context.step("slow", slow))

    client = TestClient()
    job_id = client.submit(held_up.job())
    client.drain()
    log = client.get(job_id).attempts[0].stdout_tail
    assert log.count(b"the wait 'go' has been held up for 0 s by the running step 'slow'") == 1
